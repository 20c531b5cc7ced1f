//! Compares the picture of a node's memory and disk with the simulated node, its disk, and what a
//! replay of that disk gives. `crash_points.rs` does this around every crash.

use model::worker::inside::{DiskPage, DiskQuery, Memory, PAIRS_MAX, Pair};
use tabraft::kv::{Command, Op, Store};
use tabraft::node::Input;
use tabraft::sim::World;
use tabraft::sim::host::Host;
use tabraft::wal::{self, Record, Snapshot, Tables};
use tabraft::wire::{EntryKind, LogEntry, NodeId};
use view_model::inside::memory::MemoryPicture;
use view_model::inside::recovery::Step;
use view_model::inside::row::{Axis, Row};
use view_model::inside::source::Source;
use view_model::inside::{Picture, Reading, Viewport};

use crate::steer::{CLUSTER, Steered, settings};

fn read(host: &Host) -> Reading {
    Reading {
        memory: Memory::of_simulated(host, None),
        disk: Some(DiskPage::from_tables(
            CLUSTER,
            host.id,
            host.life(),
            &host.disk.tables,
            DiskQuery::default(),
        )),
        ..Reading::default()
    }
}

fn picture(reading: &Reading, step: Option<Step>) -> Picture {
    Picture::new(
        reading,
        Viewport {
            step,
            width: 700.0,
            rows: 8,
            ..Viewport::default()
        },
    )
}

/// Checks all nodes after each event.
pub fn watch_all(world: &World) {
    world
        .hosts
        .values()
        .for_each(|host| check_present(host, &read(host)));
}

/// Checks a node after its planned crash, after its restart, and when it has applied more than it recovered.
pub fn watch_crash(id: NodeId) -> impl FnMut(&World) {
    let (mut left, mut seen) = (None, Vec::new());
    move |world| {
        let Some(host) = world.hosts.get(&id).filter(|_| world.crash_point.is_none()) else {
            return;
        };
        let (life, tables) = left.get_or_insert_with(|| (host.life(), host.disk.tables.clone()));
        let stage = host
            .node()
            .map(|node| node.applied() > node.recovery().hard_state.commit);
        if seen.contains(&stage) || host.life() > *life + 1 {
            return;
        }
        seen.push(stage);
        let reading = read(host);
        check_present(host, &reading);
        if stage.is_some() && tables.records.last().is_some_and(|(seq, _)| *seq > 1) {
            check_recovery(host, &reading, tables);
        }
    }
}

fn check_present(host: &Host, reading: &Reading) {
    let picture = picture(reading, None);
    check_records(&picture, &host.disk.tables);
    assert_eq!(picture.snapshots.len(), host.disk.tables.snapshots.len());
    for (drawn, (index, bytes)) in picture
        .snapshots
        .iter()
        .rev()
        .zip(&host.disk.tables.snapshots)
    {
        let (snapshot, content) = (
            Snapshot::decode(bytes).unwrap(),
            drawn.row.content.as_ref().unwrap(),
        );
        assert_eq!(
            (drawn.row.index, content.term, drawn.row.bytes),
            (*index, snapshot.term, bytes.len() as u64)
        );
        assert_eq!(
            (&content.voters, &content.learners),
            (&snapshot.membership.voters, &snapshot.membership.learners)
        );
        assert_eq!(drawn.last_column, picture.axis.column(*index));
        check_pairs(content.data.keys, &content.data.pairs, &snapshot.store);
    }
    let writing = picture.wal.rows.iter().find(|row| row.seq.is_none());
    let in_flight = host
        .disk
        .record_in_flight()
        .map(|bytes| Record::decode(bytes).unwrap());
    assert_eq!(
        writing.and_then(|row| row.hard_state),
        in_flight.map(|record| record.hard_state)
    );
    assert_eq!(picture.memory.is_some(), host.node().is_some());
    if let Some((memory, node)) = picture.memory.zip(host.node()) {
        check_entries(
            &memory.log,
            picture.axis,
            &Vec::from_iter(node.log().iter().cloned().map(LogEntry::from)),
        );
        for cell in memory.log.cells.iter().filter(|cell| cell.index.is_some()) {
            assert_eq!(cell.class == "committed", cell.index <= Some(node.commit()));
        }
        check_data(&memory, node.applied(), node.store());
    }
}

/// `tables` are what the crash has left.
fn check_recovery(host: &Host, reading: &Reading, tables: &Tables) {
    let recovered = wal::replay(CLUSTER, host.id, tables).unwrap();
    let committed = recovered.clone().committed();
    for step in Step::ALL {
        let picture = picture(reading, Some(step));
        let memory = picture.memory.as_ref().unwrap();
        match step {
            Step::Snapshot | Step::Wal => {
                check_data(memory, recovered.snapshot.0, &recovered.store)
            }
            Step::Apply => check_data(memory, committed.index, &committed.store),
            Step::CatchUp => {}
        }
        if matches!(step, Step::Wal | Step::Apply) {
            check_records(&picture, tables);
            assert_eq!(memory.log.hard_state, Some(recovered.hard_state));
            let first = host.node().unwrap().recovered_state().unwrap().first_index;
            assert!(first <= recovered.snapshot.0 + 1);
            let kept = recovered
                .entries
                .partition_point(|entry| entry.index < first);
            check_entries(&memory.log, picture.axis, &recovered.entries[kept..]);
        }
        for (pair, source) in &memory.pairs {
            let has = |store: &Store| {
                store
                    .get(&pair.key)
                    .is_some_and(|value| value == &pair.value)
            };
            let writes = |entry: &LogEntry| {
                entry.index > recovered.snapshot.0
                    && put(entry) == Some(format!("{} = {}", pair.key, pair.value))
            };
            let is_true = match source {
                Some(Source::Snapshot | Source::Fallback) => has(&recovered.store),
                Some(Source::Wal) => recovered.entries.iter().any(writes),
                Some(_) => {
                    !has(&committed.store) || host.node().unwrap().installed_snapshot().is_some()
                }
                None => step == Step::CatchUp,
            };
            assert!(is_true, "{step:?}: {pair:?} isn't from {source:?}");
        }
    }
}

fn check_records(picture: &Picture, tables: &Tables) {
    let rows = Vec::from_iter(picture.wal.rows.iter().filter(|row| row.seq.is_some()));
    let stored = &tables.records[picture.wal.older as usize..];
    assert!(!rows.is_empty() && rows.len() == stored.len());
    for (row, (seq, bytes)) in rows.iter().zip(stored) {
        let record = Record::decode(bytes).unwrap();
        assert_eq!(
            (row.seq, row.hard_state),
            (Some(*seq), Some(record.hard_state))
        );
        check_entries(row, picture.axis, &record.entries);
    }
}

/// Each entry is drawn in its column, or counted beside the axis.
fn check_entries(row: &Row, axis: Axis, entries: &[LogEntry]) {
    let cells = Vec::from_iter(row.cells.iter().filter(|cell| cell.index.is_some()));
    let outside = row
        .cells
        .iter()
        .filter(|cell| cell.class == "outside")
        .map(|cell| cell.text.parse::<usize>().unwrap());
    assert_eq!(cells.len() + outside.sum::<usize>(), entries.len());
    for (cell, entry) in cells
        .iter()
        .zip(entries.iter().filter(|entry| entry.index >= axis.from))
    {
        let drawn = cell.entry.as_ref().unwrap();
        assert_eq!(
            (cell.columns.0, drawn.term),
            (axis.column(entry.index), entry.term)
        );
        assert!(
            put(entry).map_or(drawn.key.is_none(), |text| drawn.text.ends_with(&text)),
            "{drawn:?}"
        );
    }
}

fn put(entry: &LogEntry) -> Option<String> {
    match Command::decode(&entry.data).filter(|_| entry.kind == EntryKind::Normal)? {
        Command::Write {
            op: Op::Put { key, value },
            ..
        } => Some(format!("{key} = {}", String::from_utf8_lossy(&value))),
        _ => None,
    }
}

fn check_data(memory: &MemoryPicture, applied: u64, store: &Store) {
    assert_eq!(memory.applied, applied);
    check_pairs(
        memory.keys,
        &Vec::from_iter(memory.pairs.iter().map(|(pair, _)| pair.clone())),
        store,
    );
}

fn check_pairs(keys: u64, pairs: &[Pair], store: &Store) {
    assert_eq!(keys, store.len() as u64);
    assert!(pairs.iter().all(|pair| {
        store
            .get(&pair.key)
            .is_some_and(|value| value == &pair.value)
    }));
    let mut pairs = pairs.to_vec();
    pairs.sort_by(|a, b| a.key.cmp(&b.key));
    pairs.truncate(PAIRS_MAX);
    assert_eq!(
        Vec::from_iter(
            pairs
                .iter()
                .map(|pair| (pair.key.clone(), pair.value.clone().into()))
        ),
        store.scan("", PAIRS_MAX)
    );
}

#[test]
fn each_value_names_its_source_also_after_a_damaged_snapshot() {
    for (is_damaged, source_of_x) in [(false, Source::Snapshot), (true, Source::Wal)] {
        let mut cluster = Steered::led(settings(1), 3);
        for key in ["x", "y", "z"] {
            cluster.put(key, "1");
        }
        cluster.run(500);
        cluster.world.input(3, Input::Snapshot);
        cluster.put("y", "2");
        cluster.run(500);
        cluster.world.crash(3, false);
        cluster.put("z", "3");
        let tables = &mut cluster.world.hosts.get_mut(&3).unwrap().disk.tables;
        tables.snapshots[1].1[20] ^= u8::from(is_damaged);
        let tables = tables.clone();
        cluster.world.start(3);
        cluster.run(1_000);

        let host = &cluster.world.hosts[&3];
        let reading = read(host);
        check_recovery(host, &reading, &tables);
        let sources = picture(&reading, None)
            .memory
            .unwrap()
            .pairs
            .into_iter()
            .filter_map(|(_, source)| source);
        assert_eq!(
            Vec::from_iter(sources),
            [source_of_x, Source::Wal, Source::Leader]
        );
        let newest = picture(&reading, Some(Step::Snapshot)).snapshots.remove(0);
        assert_eq!(
            (newest.row.damage.is_some(), newest.is_loaded),
            (is_damaged, !is_damaged)
        );
    }
}

#[test]
fn a_value_that_was_written_again_is_not_from_the_snapshot() {
    let mut cluster = Steered::led(settings(1), 3);
    cluster.put("x", "1");
    cluster.run(500);
    cluster.world.input(3, Input::Snapshot);
    cluster.run(500);
    cluster.world.crash(3, false);
    cluster.world.start(3);
    cluster.put("x", "1");
    for _ in 0..40 {
        cluster.put("y", "2");
    }
    cluster.run(1_000);
    let pairs = picture(&read(&cluster.world.hosts[&3]), None)
        .memory
        .unwrap()
        .pairs;
    assert_eq!(
        pairs.iter().find(|(pair, _)| pair.key == "x").unwrap().1,
        None
    );
}
