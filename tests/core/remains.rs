//! Damages one record or snapshot on each disk of a simulated cluster, and checks what backups and new nodes then get.

use std::collections::BTreeMap;

use fastrand::Rng;
use tabraft::wal::{Damage, HardState, Reach, Record, Remains, Snapshot, Tables, replay};
use tabraft::wire::{EntryKind, LogEntry, Membership, NodeId};

use crate::steer::{CLUSTER, Steered, put, settings};

/// A cluster that has crashed after random writes, snapshots, and leaders that were cut off with entries of their own.
fn crashed_cluster(rng: &mut Rng) -> Steered {
    let mut settings = settings(rng.u64(..));
    settings.limits.snapshot_entries = rng.u64(4..40);
    settings.limits.catchup_entries = rng.u64(0..20);
    settings.limits.fold_records = rng.u64(3..20);
    let mut cluster = Steered::led(settings, 3);
    for round in 0..rng.u64(1..5) {
        cluster.world.network.heal();
        cluster.puts(&format!("round{round}/"), rng.u64(1..12));
        cluster.run(rng.u64(0..120));
        if let Some(leader) = cluster.leader().filter(|_| rng.bool()) {
            cluster.isolate(leader);
            for _ in 0..rng.u64(1..4) {
                let write = cluster.next_write(Some(put("discarded", "1")));
                cluster.ask(leader, write);
                cluster.run(20);
            }
            cluster.run(2_000);
            cluster.puts("later/", rng.u64(1..4));
        }
    }
    for id in 1..=3 {
        cluster.world.crash(id, false);
    }
    cluster
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Victim {
    Record(usize),
    Snapshot(usize),
}

/// Flips a bit in any row, or deletes a record. Nobody can notice the loss of the newest record, so that one stays.
fn damage(tables: &mut Tables, rng: &mut Rng) -> Victim {
    let records = tables.records.len();
    let row = rng.usize(..records + tables.snapshots.len());
    if row + 1 < records && rng.u8(..4) == 0 {
        tables.records.remove(row);
        return Victim::Record(row);
    }
    let (victim, (_, bytes)) = match row.checked_sub(records) {
        None => (Victim::Record(row), &mut tables.records[row]),
        Some(row) => (Victim::Snapshot(row), &mut tables.snapshots[row]),
    };
    let byte = rng.usize(..bytes.len());
    bytes[byte] ^= 1 << rng.u8(..8);
    victim
}

/// What a disk should yield. It is worked out from the intact disk and the place of the damage.
struct Expected {
    snapshot: Snapshot,
    entries: Vec<LogEntry>,
    commit: u64,
}

impl Expected {
    /// `None` if no snapshot is left.
    fn new(intact: &Tables, victim: Victim) -> Option<Self> {
        let mut snapshots = intact.snapshots.iter().enumerate().rev();
        let (_, (_, bytes)) = snapshots.find(|(row, _)| victim != Victim::Snapshot(*row))?;
        let snapshot = Snapshot::decode(bytes).unwrap();
        let sides = match victim {
            Victim::Record(row) => vec![&intact.records[row + 1..], &intact.records[..row]],
            Victim::Snapshot(_) => vec![&intact.records[..]],
        };
        for records in sides {
            let mut log = BTreeMap::new();
            let mut commit = 0;
            for (_, bytes) in records {
                let record = Record::decode(bytes).unwrap();
                commit = record.hard_state.commit;
                for entry in record.entries {
                    log.split_off(&entry.index);
                    log.insert(entry.index, entry);
                }
            }
            let follows = match (log.get(&snapshot.index), log.get(&(snapshot.index + 1))) {
                (Some(entry), _) => entry.term == snapshot.term,
                (None, Some(next)) => next.term == snapshot.term || commit >= snapshot.index,
                (None, None) => false,
            };
            if follows {
                return Some(Self {
                    entries: log.split_off(&(snapshot.index + 1)).into_values().collect(),
                    commit: commit.max(snapshot.index),
                    snapshot,
                });
            }
        }
        Some(Self {
            entries: Vec::new(),
            commit: snapshot.index,
            snapshot,
        })
    }

    fn whole(&self) -> Snapshot {
        after(self.snapshot.clone(), &self.entries)
    }

    /// Whether it has the cluster's committed log up to this entry.
    fn has(&self, committed: &LogEntry) -> bool {
        committed.index <= self.snapshot.index || self.entries.contains(committed)
    }
}

fn after(mut state: Snapshot, entries: &[LogEntry]) -> Snapshot {
    for entry in entries {
        assert_eq!(entry.index, state.index + 1, "the log has a gap");
        if entry.kind == EntryKind::Normal && !entry.data.is_empty() {
            state.store.apply(entry.index, entry.term, &entry.data);
        }
        (state.index, state.term) = (entry.index, entry.term);
    }
    state
}

/// The digest covers every command that has led to the state.
fn summary(state: &Snapshot) -> (u64, u64, u64) {
    (state.term, state.index, state.store.digest())
}

/// The state of every new cluster.
fn beginning() -> Snapshot {
    Snapshot {
        index: 1,
        term: 1,
        membership: Membership::of_voters([1, 2, 3]),
        ..Snapshot::nothing(CLUSTER)
    }
}

#[test]
fn recovery_keeps_the_best_disks_snapshot_and_the_unbroken_log_after_it() {
    let mut seen = BTreeMap::<&str, u32>::new();
    for seed in 0..60 {
        let mut rng = Rng::with_seed(seed);
        let cluster = crashed_cluster(&mut rng);
        // The first entry has index 2.
        let committed = cluster.world.replicas.committed();
        for round in 0..20 {
            let mut reaches = Vec::new();
            let mut disks = Vec::new();
            for (&id, host) in &cluster.world.hosts {
                let intact = &host.disk.tables;
                let mut tables = intact.clone();
                let victim = damage(&mut tables, &mut rng);
                let case = format!("seed {seed}, round {round}, node {id}, {victim:?}");
                if let Victim::Record(_) = victim {
                    assert!(replay(CLUSTER, id, &tables).is_err(), "{case}: it starts");
                }
                let found = Remains::read(CLUSTER, id, &tables);
                let Some(expected) = Expected::new(intact, victim) else {
                    assert!(matches!(found, Err(Damage::Snapshot { .. })), "{case}");
                    *seen.entry("no snapshot is left").or_default() += 1;
                    continue;
                };
                let found = found.unwrap_or_else(|damage| panic!("{case}: {damage}"));
                let whole = summary(&found.clone().whole());
                assert_eq!(whole, summary(&expected.whole()), "{case}");
                let truth = after(beginning(), &committed[..expected.commit as usize - 1]);
                let backup = found.clone().committed();
                assert_eq!(summary(&backup), summary(&truth), "{case}");
                let before = Remains::read(CLUSTER, id, intact).unwrap().whole();
                let has_lost = whole != summary(&before);
                assert!(found.is_cut || !has_lost, "{case}: it doesn't say so");
                let outcome = match (&found.damage, has_lost) {
                    (None, _) => "the node can start",
                    (Some(_), true) => "entries are lost",
                    (Some(_), false) => "the damage costs nothing",
                };
                *seen.entry(outcome).or_default() += 1;
                reaches.push(found.reach());
                disks.push(expected);
            }
            let Some(best) = Reach::best(&reaches) else {
                assert!(disks.is_empty());
                continue;
            };
            let commit = disks.iter().map(|disk| disk.commit).max().unwrap();
            let known = committed[..commit as usize - 1].last();
            let has_known = |disk: &&Expected| known.is_none_or(|entry| disk.has(entry));
            let ends = disks.iter().filter(has_known);
            let newest = ends.map(|disk| summary(&disk.whole())).max();
            let chosen = summary(&disks[best].whole());
            assert_eq!(Some(chosen), newest, "seed {seed}, round {round}");
        }
    }
    assert!(
        seen.len() == 4 && seen.values().all(|count| *count >= 20),
        "{seen:?}"
    );
}

const NODE: NodeId = 1;

/// A record, by its commit index and the index and term of each entry.
type Written<'a> = (u64, &'a [(u64, u64)]);

/// Reads a disk with a snapshot at this index and term, and these records. `None` stands for a damaged record.
fn read((index, term): (u64, u64), records: &[Option<Written<'_>>]) -> Remains {
    let snapshot = Snapshot {
        index,
        term,
        ..beginning()
    };
    let entry = |&(index, term): &(u64, u64)| LogEntry {
        index,
        term,
        kind: EntryKind::Normal,
        data: Default::default(),
        context: Default::default(),
    };
    let row = |(seq, written): (u64, &Option<Written<'_>>)| {
        let record = written.map(|(commit, entries)| Record {
            cluster: CLUSTER,
            node: NODE,
            seq,
            from_seq: seq,
            oldest_seq: 1,
            hard_state: HardState {
                term: 9,
                vote: 0,
                commit,
            },
            led_term: 0,
            entries: entries.iter().map(entry).collect(),
            membership: None,
            snapshot: None,
        });
        (seq, record.map_or_else(Vec::new, |record| record.encode()))
    };
    let tables = Tables {
        records: (1..).zip(records).map(row).collect(),
        snapshots: vec![(index, snapshot.encode())],
    };
    Remains::read(CLUSTER, NODE, &tables).unwrap()
}

/// The damaged record has replaced entry 3, so the commit index after it isn't about the entry 3 before it.
#[test]
fn a_commit_after_the_damage_does_not_count_for_entries_before_it() {
    let records = [
        Some((2, &[(2, 2), (3, 2)][..])),
        None,
        Some((4, &[(4, 3)][..])),
    ];
    let remains = read((1, 1), &records);
    assert!(remains.is_cut);
    assert_eq!(remains.clone().committed().index, 2);
    assert_eq!(remains.whole().index, 3);
}

/// Entry 6 has followed an entry 5 of term 3, which the damaged record has replaced.
#[test]
fn an_entry_of_another_branch_does_not_follow_the_snapshot() {
    let remains = read((5, 2), &[Some((4, &[(6, 3)])), None]);
    assert_eq!(remains.whole().index, 5);
}

#[test]
fn discarded_entries_of_a_later_term_lose_against_committed_ones() {
    let committed = read((5, 2), &[None]);
    let discarded = read((4, 2), &[Some((4, &[(5, 3), (6, 3)]))]);
    assert_eq!(
        Reach::best(&[committed.reach(), discarded.reach()]),
        Some(0)
    );
}

#[test]
fn an_applied_index_counts_as_committed_only_on_an_intact_disk() {
    let mut cluster = Steered::led(settings(1), 3);
    cluster.puts("key/", 5);
    let leader = cluster.leader().unwrap();
    cluster.isolate(leader);
    let write = cluster.next_write(Some(put("last", "1")));
    cluster.ask(leader, write);
    cluster.run(40);
    let mut tables = cluster.world.hosts[&leader].disk.tables.clone();
    let keys = |tables: &Tables, applied| {
        let mut remains = Remains::read(CLUSTER, leader, tables).unwrap();
        remains.note_applied(applied);
        remains.committed().store.len()
    };
    assert_eq!([keys(&tables, 0), keys(&tables, u64::MAX)], [5, 6]);
    tables.records.push((u64::MAX >> 12, b"damage".to_vec()));
    assert_eq!(keys(&tables, u64::MAX), 5);
}
