//! Tests that this version opens what released ones have stored. `tests/released/<commit>` has what a build
//! stored, and what was in it. The browser tests open the same data in the page.

use std::fs;
use std::path::{Path, PathBuf};

use base64::prelude::{BASE64_STANDARD, Engine};
use model::archive::{Head, is_damaged, remains};
use model::experiments::ledger::Ledger;
use model::experiments::measure::row::Row;
use model::experiments::repeat::link::{Link, query_and_fragment};
use model::outcome::is_give_up;
use model::settings::address::Address;
use serde_json::Value;
use tabraft::check::edn::read;
use tabraft::check::linear::{Verdict, check};
use tabraft::kv::Command;
use tabraft::wal::backup::Origin;
use tabraft::wal::{Backup, Record, Snapshot, Tables, replay};

/// One released build's files.
struct Released {
    folder: PathBuf,
    origin: Value,
    expected: Value,
}

fn json(path: &Path) -> Value {
    let text = fs::read(path).expect("the file is missing");
    serde_json::from_slice(&text).expect("the file isn't JSON")
}

fn all() -> Vec<Released> {
    let folder = crate::workspace().join("tests/released");
    let folders = fs::read_dir(folder).expect("there are no released builds");
    let folders = folders.map(|it| it.expect("an unreadable folder").path());
    let all: Vec<Released> = folders
        .filter(|it| it.is_dir())
        .map(|folder| Released {
            origin: json(&folder.join("origin.json")),
            expected: json(&folder.join("expected.json")),
            folder,
        })
        .collect();
    assert!(!all.is_empty());
    all
}

impl Released {
    /// The stored rows of a node.
    fn tables(&self, database: &str) -> Tables {
        let stores = &self.origin["databases"][database]["stores"];
        let rows = |name: &str| {
            let rows = stores[name].as_array().expect("a store is missing");
            rows.iter()
                .map(|row| {
                    let key = row[0].as_u64().expect("a key isn't a number");
                    let bytes = row[1]["bytes"].as_str().expect("a value isn't bytes");
                    (key, BASE64_STANDARD.decode(bytes).expect("no base64"))
                })
                .collect()
        };
        Tables {
            records: rows("wal"),
            snapshots: rows("snapshots"),
        }
    }

    fn identity(&self, cluster: &str) -> u64 {
        let meta = &self.origin["databases"][cluster]["stores"]["meta"][0][1];
        let hex = meta["identity"].as_str().expect("there is no identity");
        u64::from_str_radix(hex, 16).expect("the identity isn't hexadecimal")
    }
}

/// Each node recovers everything that was committed.
#[test]
fn nodes_start_from_released_disks() {
    for released in all() {
        let kept = &released.expected["kept"];
        let cluster = released.identity("tabraft:kept");
        for id in 1..=3 {
            let tables = released.tables(&format!("tabraft:kept:{id}"));
            let state = replay(cluster, id, &tables).expect("damaged").committed();
            // A leader that is stopped hands over, which adds an empty entry. Any other would change the digest.
            let applied = kept["applied"].as_u64().expect("there is no index");
            assert!(state.index >= applied, "node {id} ends at {}", state.index);
            assert_eq!(Some(state.store.len() as u64), kept["keys"].as_u64());
            let digest = format!("{:016x}", state.store.digest());
            assert_eq!(Some(&*digest), kept["digest"].as_str());
        }
    }
}

/// A format that changes without a new version would damage data that was written before. So what a released
/// build wrote is written again, byte by byte, if the version is still the same.
#[test]
fn formats_have_not_changed() {
    const VERSION_AT: usize = 5;
    let (mut records, mut snapshots) = (0, 0);
    for released in all() {
        let databases = released.origin["databases"].as_object().expect("databases");
        let nodes = databases.keys().filter(|it| it.matches(':').count() == 2);
        for database in nodes {
            let tables = released.tables(database);
            for (seq, bytes) in &tables.records {
                let again = Record::decode(bytes).expect("a damaged record").encode();
                if again[VERSION_AT] == bytes[VERSION_AT] {
                    assert_eq!(again, *bytes, "record {seq} of {database}");
                    records += 1;
                }
            }
            for (index, bytes) in &tables.snapshots {
                let again = Snapshot::decode(bytes)
                    .expect("a damaged snapshot")
                    .encode();
                if again[VERSION_AT] == bytes[VERSION_AT] {
                    assert_eq!(again, *bytes, "snapshot {index} of {database}");
                    snapshots += 1;
                }
            }
        }
    }
    assert!(
        records > 0 && snapshots > 0,
        "{records} records, {snapshots} snapshots"
    );
}

#[test]
fn released_archives_and_ledgers_open() {
    let mut all = all();
    all.retain(|released| released.expected["archived"].is_object());
    assert!(!all.is_empty());
    for released in all {
        let row = |database: &str, store: &str, key: &str| {
            let rows = released.origin["databases"][database]["stores"][store].as_array();
            rows.unwrap().iter().find(|row| row[0] == key).unwrap()[1].clone()
        };
        let head = row("tabraft:archived:archive", "owner", "head");
        let head = BASE64_STANDARD
            .decode(head["bytes"].as_str().unwrap())
            .unwrap();
        let head = Head::decode(&head).unwrap().expect("a lost archive");
        let tables = released.tables("tabraft:archived:archive");
        assert!(!is_damaged(Some(&head), &tables));
        let state = remains(head.content.unwrap().cluster, tables).unwrap();
        let keys = released.expected["archived"]["keys"].as_object().unwrap();
        for (key, value) in keys {
            assert_eq!(
                state.store.get(key).map(|found| &found[..]),
                value.as_str().map(str::as_bytes)
            );
        }
        let ledger: Ledger =
            serde_json::from_value(row("tabraft:archived", "meta", "ledger")).unwrap();
        assert_eq!(
            keys[&ledger.key()],
            ledger.stored_count().unwrap().to_string()
        );
    }
}

/// The logs of this cluster have an entry that cancels a write to `city`. Its operation must never be carried out.
#[test]
fn a_released_cancellation_changes_no_data() {
    let folder = crate::workspace().join("tests/released/e73ef3f");
    let origin = json(&folder.join("cancelled.json"));
    let released = Released {
        expected: Value::Null,
        folder,
        origin,
    };
    let cluster = released.identity("tabraft:cancelled");
    for id in 1..=3 {
        let tables = released.tables(&format!("tabraft:cancelled:{id}"));
        let recovered = replay(cluster, id, &tables).expect("damaged");
        let has_cancellation = recovered.entries.iter().any(|entry| {
            let command = Command::decode(&entry.data);
            entry.index <= recovered.hard_state.commit
                && matches!(command, Some(Command::Write { session, seq, .. }) if is_give_up(session, seq))
        });
        assert!(has_cancellation, "node {id}");
        let store = recovered.committed().store;
        assert_eq!(store.get("city").unwrap(), "Rome");
        assert_eq!(
            released.origin["digest"],
            format!("{:016x}", store.digest())
        );
    }
}

#[test]
fn released_backups_open() {
    for released in all() {
        let bytes = fs::read(released.folder.join("backup.tbrf")).expect("there is no backup");
        let backup = Backup::decode(&bytes).expect("a damaged backup");
        let keys = released.expected["backup"]["keys"].as_u64();
        assert_eq!(Some(backup.state.store.len() as u64), keys);
        assert_eq!(Origin::of_file(&bytes), Some(backup.origin()));
    }
}

#[test]
fn released_histories_are_judged() {
    for released in all() {
        let text =
            fs::read_to_string(released.folder.join("history.edn")).expect("there is no history");
        let history = read(&text).expect("an unreadable history");
        let verdict = check(&history.operations, history.initial, 10_000_000);
        let operations = history.operations.len();
        assert!(operations > 500, "{operations} operations");
        assert_eq!(verdict, Verdict::Linearizable { operations });
    }
}

/// Each link was copied from the page after an experiment. `steps` has the lines of its card in that build, after one for the start.
#[test]
fn released_links_repeat_the_same_steps() {
    let links = json(&crate::workspace().join("tests/released/f72d7d9f/repeat_links.json"));
    for released in links.as_array().unwrap() {
        let link = released["link"].as_str().unwrap();
        let opened = Link::of_address(&Address::read(link)).unwrap().unwrap();
        let lines = released["steps"].as_array().unwrap();
        assert_eq!(opened.plan(0).steps.len(), lines.len() - 1);
        assert_eq!(query_and_fragment(&opened.write().unwrap()), link);
    }
}

/// Whether `now` has all that `then` had.
fn contains(now: &Value, then: &Value) -> bool {
    match then {
        Value::Object(fields) => fields
            .iter()
            .all(|(name, value)| now.get(name).is_some_and(|now| contains(now, value))),
        Value::Array(items) => (0..)
            .zip(items)
            .all(|(place, item)| contains(&now[place], item)),
        Value::Number(number) => now.as_f64() == number.as_f64(),
        _ => now == then,
    }
}

#[test]
fn released_rows_keep_every_field() {
    let files = Vec::from_iter(
        all()
            .into_iter()
            .map(|released| released.folder.join("measured.json"))
            .filter(|file| file.exists()),
    );
    assert!(!files.is_empty());
    for then in files.iter().map(|file| json(file)) {
        let rows: Vec<Row> = serde_json::from_value(then.clone()).unwrap();
        assert!(contains(&serde_json::to_value(rows).unwrap(), &then));
    }
}
