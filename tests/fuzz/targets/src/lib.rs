//! The fuzz targets: everything that reads bytes from outside. It must not panic on any input, and
//! it must be able to continue from whatever it accepts.
//!
//! A fuzzer would hardly ever guess a frame's checksum. So the inputs are payloads, and the frames
//! are added here. In an input with several parts, each part begins with a byte of flags and two
//! bytes of length (see [`parts`]).
//!
//! The core's tests replay the corpus with the same functions.

use model::experiments::repeat::link::{Link, query_and_fragment, run_name};
use model::experiments::repeat::{self, Node as Role, Plan};
use model::settings::{self, Settings};
use tabraft::check::edn;
use tabraft::check::linear::check;
use tabraft::check::text;
use tabraft::frame::{self, Kind};
use tabraft::node::{Config, Input, Limits, Node, Output};
use tabraft::wal::{self, Record, Snapshot, Tables, WriteBatch};
use tabraft::wire::{Envelope, Membership};
use trace_check::Recording;

pub const CLUSTER: u64 = 0xc1;
/// Flag of a part that is used as it is, without a frame around it.
pub const RAW: u8 = 1;
/// Flag of a part that is a snapshot, not a record.
pub const SNAPSHOT: u8 = 2;
/// Maximum number of parts that are read from an input.
const PARTS_MAX: usize = 64;

/// A function that gets an input.
pub type Target = fn(&[u8]);

/// All targets, with the names of their corpora.
pub const TARGETS: [(&str, Target); 8] = [
    ("wal", wal),
    ("snapshot", snapshot),
    ("envelope", envelope),
    ("backup", backup),
    ("parameters", parameters),
    ("repeat", repeat),
    ("history", history),
    ("trace", trace),
];

/// Puts a payload into a valid frame.
pub fn sealed(kind: Kind, payload: &[u8]) -> Vec<u8> {
    let sealed = frame::seal(kind, |mut buffer| {
        buffer.extend_from_slice(payload);
        Ok::<_, !>(buffer)
    });
    match sealed {
        Ok(bytes) => bytes,
    }
}

/// Splits an input into its parts, each with its flags. A part that claims to be longer than the
/// rest of the input ends with it.
pub fn parts(mut data: &[u8]) -> Vec<(u8, &[u8])> {
    let mut parts = Vec::new();
    while let [flags, low, high, rest @ ..] = data {
        let length = usize::from(u16::from_le_bytes([*low, *high])).min(rest.len());
        let (part, after) = rest.split_at(length);
        parts.push((*flags, part));
        data = after;
        if parts.len() == PARTS_MAX {
            break;
        }
    }
    parts
}

fn framed(kind: Kind, flags: u8, part: &[u8]) -> Vec<u8> {
    if flags & RAW == 0 {
        sealed(kind, part)
    } else {
        part.to_vec()
    }
}

/// A disk with records and snapshots. If a node can start from it, it must also be able to
/// continue.
pub fn wal(data: &[u8]) {
    let mut tables = Tables::default();
    for (flags, part) in parts(data) {
        if flags & SNAPSHOT == 0 {
            let bytes = framed(Kind::Record, flags, part);
            let next = tables.records.last().map_or(1, |(seq, _)| seq + 1);
            let seq = match Record::decode(&bytes) {
                Ok(record) => {
                    assert_eq!(Record::decode(&record.encode()).as_ref(), Ok(&record));
                    record.seq
                }
                Err(_) => next,
            };
            // No record can follow the largest sequence number.
            if seq < u64::MAX && tables.records.last().is_none_or(|(last, _)| *last < seq) {
                tables.records.push((seq, bytes));
            }
        } else {
            let bytes = framed(Kind::Snapshot, flags, part);
            let index = Snapshot::decode(&bytes).map_or(0, |snapshot| snapshot.index);
            tables.snapshots.retain(|(at, _)| *at != index);
            tables.snapshots.push((index, bytes));
            tables.snapshots.sort_by_key(|(at, _)| *at);
        }
    }
    if let Some(mut replica) = Replica::start(tables, 1) {
        replica.tick(50);
        replica.restart();
    }
}

pub fn snapshot(data: &[u8]) {
    // This almost always fails because of the checksum. Success is not an error, though.
    drop(Snapshot::decode(data));
    let bytes = sealed(Kind::Snapshot, data);
    let outline = wal::snapshot::Outline::new(&bytes).map(|outline| {
        (
            outline.index,
            std::collections::BTreeMap::from_iter(outline.pairs()).len(),
        )
    });
    if let Ok(snapshot) = Snapshot::decode(&bytes) {
        assert_eq!(outline, Some((snapshot.index, snapshot.store.len())));
        assert_eq!(Snapshot::decode(&snapshot.encode()), Ok(snapshot));
    }
}

/// A backup that somebody restores. A node of the new cluster must be able to start from it.
pub fn backup(data: &[u8]) {
    drop(wal::Backup::decode(data));
    let Ok(backup) = wal::Backup::decode(&sealed(Kind::Backup, data)) else {
        return;
    };
    let file = backup.encode();
    assert_eq!(wal::Backup::decode(&file).as_ref(), Ok(&backup));
    assert_eq!(wal::backup::Origin::of_file(&file), Some(backup.origin()));
    let backup = backup.state;
    let mut tables = Tables::default();
    tables.write(&wal::found(CLUSTER, 1, Membership::of_voters([1]), &backup));
    let mut replica = Replica::start(tables, 1).unwrap_or_else(|| {
        unreachable!("a replica can't start from the backup: {backup:?}");
    });
    replica.tick(30);
    assert_eq!(replica.node.store().len(), backup.store.len());
    replica.restart();
}

/// Envelopes for one of three nodes. Time passes and writes complete between them.
pub fn envelope(data: &[u8]) {
    let mut tables = Tables::default();
    tables.write(&wal::bootstrap(
        CLUSTER,
        1,
        Membership::of_voters([1, 2, 3]),
    ));
    let Some(mut replica) = Replica::start(tables, 1) else {
        return;
    };
    for (flags, part) in parts(data) {
        let decoded = Envelope::decode(&framed(Kind::Envelope, flags, part));
        if let Ok(envelope) = decoded {
            let again = Envelope::decode(&envelope.encode());
            assert_eq!(again.as_ref(), Ok(&envelope));
            replica.input(Input::Receive(envelope));
        }
        if flags & 4 != 0 {
            replica.input(Input::Campaign);
        }
        if flags & 8 == 0 {
            replica.written();
        }
        replica.tick(usize::from(flags >> 4));
    }
    replica.restart();
}

/// The parameters of a URL, one on each line: a name, an equals sign and a value.
pub fn parameters(data: &[u8]) {
    let text = String::from_utf8_lossy(data);
    let address = settings::address::Address::read(&format!("?{}", text.replace('\n', "&")));
    // Neither may panic.
    drop((address.settings(), address.write()));
    let pairs = text.lines().map(|line| {
        let (name, value) = line.split_once('=').unwrap_or((line, ""));
        (name.to_owned(), value.to_owned())
    });
    let pairs: Vec<(String, String)> = pairs.collect();
    let (settings, notices) = Settings::from_parameters(pairs.clone());
    assert!(notices.len() <= pairs.len());
    for setting in &settings::ALL {
        // A value outside the setting's range would be refused here.
        let value = setting.get(&settings);
        assert_eq!(setting.set(&mut settings.clone(), &value), Ok(()));
    }
    assert_eq!(
        settings::cluster_name(&settings.cluster).as_ref(),
        Ok(&settings.cluster)
    );
    for endpoint in &settings.endpoints {
        assert!(endpoint.starts_with("http"));
        assert!(!endpoint.contains(['@', ',']) && !endpoint.ends_with('/'));
    }
    // Each parameter alone must be accepted, or named in a notice.
    for (name, value) in pairs {
        let (mut alone, mut notices) = Settings::from_parameters([(name.clone(), value.clone())]);
        let unclear_target = alone.unclear_target.take();
        assert!(notices.is_empty() || alone == Settings::default());
        notices.extend(unclear_target);
        // Messages shorten a long name.
        let name = String::from_iter(name.chars().take(100));
        assert!(notices.iter().all(|notice| notice.contains(&name)));
    }
}

/// The steps of a link that repeats an experiment.
pub fn repeat(data: &[u8]) {
    let open = |link: &str| Link::of_address(&settings::address::Address::read(link));
    let url = format!("#repeat={}", String::from_utf8_lossy(data));
    let link = match open(&url).expect("the link has a plan") {
        Ok(link) => link,
        // The message has no room for a text of the sender's.
        Err(why) => return assert!(why.chars().count() < 250, "{why}"),
    };
    link.plans().into_iter().for_each(check_plan);
    if let Link::Pair(pair) = &link {
        assert!(pair.iter().all(|run| run.name == run_name(&run.name)));
    }
    // Written out in full, a link can be too long.
    if let Ok(text) = link.write() {
        assert_eq!(open(&query_and_fragment(&text)), Some(Ok(link)));
    }
}

fn check_plan(plan: &Plan) {
    assert_eq!(plan.settings.cluster, Settings::default().cluster);
    assert!(plan.steps.len() <= repeat::STEPS_MAX && plan.duration_ms <= repeat::DURATION_MAX_MS);
    assert!(plan.steps.is_sorted_by_key(|step| step.at_ms));
    for (position, step) in plan.steps.iter().enumerate() {
        assert!(step.at_ms <= plan.duration_ms);
        for node in step.action.nodes() {
            if let Role::OfStep { step, place } = node {
                assert!(step < position && place < plan.steps[step].action.places());
            }
        }
    }
}

/// A node and its disk.
struct Replica {
    node: Node,
    tables: Tables,
    writing: Option<WriteBatch>,
    lives: u64,
}

impl Replica {
    /// Returns `None` if a node can't start from the disk.
    fn start(tables: Tables, lives: u64) -> Option<Self> {
        let recovered = wal::replay(CLUSTER, 1, &tables).ok()?;
        let config = Config {
            cluster: CLUSTER,
            id: 1,
            epoch: lives,
            seed: 1,
            shared_store: true,
            limits: Limits {
                snapshot_entries: 4,
                snapshot_bytes: 1 << 20,
                catchup_entries: 2,
                ..Limits::default()
            },
        };
        let mut replica = Self {
            node: Node::new(config, recovered).ok()?,
            tables,
            writing: None,
            lives,
        };
        replica.outputs();
        Some(replica)
    }

    fn input(&mut self, input: Input) {
        self.node.handle(input);
        self.outputs();
    }

    fn tick(&mut self, times: usize) {
        for _ in 0..times {
            self.input(Input::Tick);
            self.written();
        }
    }

    fn written(&mut self) {
        if let Some(batch) = self.writing.take() {
            self.tables.write(&batch);
            self.input(Input::Persisted(batch.seq));
        }
    }

    /// A node must be able to start from what it has written.
    fn restart(self) {
        let again = Self::start(self.tables, self.lives + 1);
        assert!(again.is_some(), "the replica can't start from its own disk");
    }

    fn outputs(&mut self) {
        while let Some(output) = self.node.poll() {
            match output {
                Output::Persist(batch) => {
                    assert!(self.writing.is_none(), "one batch at a time");
                    self.writing = Some(batch);
                }
                Output::Send { to: _, body } => {
                    let bytes = self.node.envelope(body).encode();
                    assert!(Envelope::decode(&bytes).is_ok());
                }
                Output::Again => self.node.handle(Input::Again),
                Output::Fetch { from: _, index: _ } | Output::Event(_) => {}
            }
        }
    }
}

/// A history from a file. Writing its operations and reading them again changes nothing.
pub fn history(data: &[u8]) {
    let Ok(history) = edn::read(&String::from_utf8_lossy(data)) else {
        return;
    };
    check(&history.operations, history.initial, 10_000);
    let again = edn::write(&history.operations, 1);
    // Larger numbers of clients share their processes.
    let is_written = history.operations.iter().all(|it| it.client < 1 << 32);
    if !history.operations.is_empty() && is_written {
        let read = edn::read(&again).expect("its own history is unreadable");
        assert_eq!(read.operations.len(), history.operations.len());
    }
}

/// The same text is the run of one node and that of another, as if each had a file of its own.
pub fn trace(data: &[u8]) {
    let Ok(text) = text::decode(data, true) else {
        return;
    };
    for texts in [&[&*text][..], &[&*text, &*text]] {
        let recording = Recording::of(vec!["1".to_owned(); texts.len()], texts);
        let verdict = recording.judge();
        let mut replay = recording.replay(&verdict);
        while let Some(told) = replay.next() {
            assert!(told.node < replay.nodes().len());
        }
    }
}
