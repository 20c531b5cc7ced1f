//! The log stays bounded under constant writes, and nothing is deleted before its replacement is
//! durable.

use tabraft::node::{Input, Limits};
use tabraft::sim::World;
use tabraft::sim::client::{Client, Plan};
use tabraft::sim::network::Weather;
use tabraft::wal::{Record, replay};

use super::often;
use crate::steer::{CLUSTER, Steered, settings};

/// A client that writes constantly.
fn writer(seed: u64) -> Client {
    let plan = Plan {
        operations: 1_500,
        in_flight: 8,
        reads_pct: 0,
        keys: 10,
        patience_ms: 400,
        think_ms: 0,
    };
    Client::new(7, seed, plan)
}

fn all_done(world: &World) -> bool {
    world.clients.values().all(Client::is_done)
}

/// Checks that memory has no more entries than the limits allow, and that each disk has at most two
/// snapshots and the entries since the older one. A few messages may add some more at once.
fn assert_bounded(world: &World, limits: Limits) {
    const AT_ONCE: u64 = 20;
    for node in world.hosts.values().filter_map(|host| host.node()) {
        let entries = node.log().last() + 1 - node.log().first();
        let most = limits.snapshot_entries + limits.catchup_entries + AT_ONCE;
        // A node that was restarted has the entries that its disk had.
        assert!(
            entries <= most.max(2 * limits.snapshot_entries + 2 * AT_ONCE),
            "{entries} entries"
        );
        let tables = &world.hosts[&node.id()].disk.tables;
        assert!(tables.snapshots.len() <= 2);
        let records = tables.records.len() as u64;
        // Each record with an entry may be followed by one that has only a commit index.
        let most = 2 * (2 * limits.snapshot_entries + 2 * AT_ONCE);
        assert!(records <= most, "{records} records on {}", node.id());
        let told = node.report();
        if world.hosts[&node.id()].disk.in_flight().is_none() {
            let bytes: usize = tables.records.iter().map(|(_, bytes)| bytes.len()).sum();
            assert_eq!((records, bytes as u64), (told.wal_records, told.wal_bytes));
        }
    }
}

#[test]
fn the_log_is_bounded_under_endless_writes() {
    for shared_store in [false, true] {
        let mut settings = often(5, 30);
        settings.limits.catchup_entries = 10;
        settings.origin.shared_store = shared_store;
        let mut cluster = Steered::led(settings, 3);
        cluster.world.add_client(writer(5));
        for round in 0..2_000 {
            cluster.run(10);
            assert_bounded(&cluster.world, settings.limits);
            match round % 100 {
                20 => cluster.world.crash(3, true),
                40 => cluster.world.start(3),
                50 => cluster.world.pause(2),
                80 => cluster.world.resume(2),
                _ => {}
            }
            if all_done(&cluster.world) {
                break;
            }
        }
        assert!(all_done(&cluster.world));
        cluster.world.start(3);
        cluster.world.resume(2);
        cluster.all_is_there();
    }
}

/// Small records are combined into a few large ones, even if nodes crash in between, and nothing
/// is written more than twice.
#[test]
fn small_records_are_folded() {
    let mut settings = often(3, 10_000);
    settings.limits.fold_records = 16;
    let mut cluster = Steered::led(settings, 3);
    for round in 0..40 {
        cluster.puts(&format!("{round}"), 10);
        let id = 1 + round % 3;
        cluster.world.crash(id, round % 2 == 0);
        cluster.run(1_000);
        cluster.world.start(id);
        cluster.run(100);
    }
    for id in 1..=3 {
        let disk = &cluster.world.hosts[&id].disk;
        let (written, left) = (disk.begun, disk.tables.records.len() as u64);
        assert!(written > 300, "{id} wrote only {written}");
        // What remains are records with a membership, which end a run, and runs that are still too
        // short.
        assert!(left < written / 16 + 2 * 16, "{id} has {left} of {written}");
        let log = cluster.node(id).log();
        let recovered = replay(CLUSTER, id, &disk.tables).expect("damaged disk");
        assert_eq!(
            recovered.base.0 + recovered.entries.len() as u64,
            log.last()
        );
    }
    cluster.all_is_there();
}

/// A node that restarts with a long log can vote and accept entries before it has applied that
/// log.
#[test]
fn a_replica_answers_before_it_has_applied() {
    let mut settings = settings(4);
    settings.limits.apply_per_turn = 1;
    let mut cluster = Steered::led(settings, 3);
    cluster.puts("k", 200);
    cluster.run(1_000);
    let leader = cluster.leader().expect("no leader");
    let followers: Vec<u64> = (1..=3).filter(|id| *id != leader).collect();
    let (voter, other) = (followers[0], followers[1]);
    cluster.world.crash(voter, true);
    cluster.world.crash(leader, true);
    cluster.run(3_000);
    // Applying takes no virtual time. Messages and writes must not take any either, or everything
    // would be applied before they are done.
    cluster.world.network.weather = Weather::CALM;
    cluster.world.start(voter);
    let behind = |cluster: &Steered| {
        let node = cluster.node(voter);
        (node.applied(), node.commit())
    };
    let (applied, commit) = behind(&cluster);
    assert!(applied < commit, "{applied} of {commit}");
    cluster.world.input(other, Input::Campaign);
    while !cluster.node(other).is_leader() {
        cluster.world.step();
        let (applied, commit) = behind(&cluster);
        assert!(applied < commit, "all was applied before the election");
    }
    cluster.world.start(leader);
    cluster.put("and", "on");
    cluster.all_is_there();
}

#[test]
fn large_entries_bring_a_snapshot_sooner() {
    let mut settings = settings(1);
    settings.limits.snapshot_bytes = 100_000;
    let mut cluster = Steered::led(settings, 3);
    let large = "x".repeat(10_000);
    for round in 0..60 {
        cluster.put(&format!("{}", round % 3), &large);
        for id in 1..=3 {
            assert!(cluster.node(id).log().bytes() <= 2 * 110_000);
            assert!(cluster.node(id).report().wal_bytes <= 3 * 110_000);
        }
    }
    for id in 1..=3 {
        let index = cluster.node(id).snapshot().0;
        assert!(index > 40, "{id} took its last snapshot at {index}");
    }
}

/// New limits take effect at once, also on what is already there.
#[test]
fn limits_change_while_it_runs() {
    let mut cluster = Steered::led(settings(1), 3);
    cluster.puts("k", 40);
    assert_eq!(cluster.node(2).snapshot().0, 1);
    let small = Limits {
        snapshot_entries: 10,
        catchup_entries: 3,
        ..Limits::default()
    };
    cluster.world.configure(small);
    cluster.run(50);
    for id in 1..=3 {
        let (snapshot, first) = (
            cluster.node(id).snapshot().0,
            cluster.node(id).log().first(),
        );
        assert!(snapshot > 40, "{id} has snapshot {snapshot}");
        assert_eq!(first, snapshot - 2, "three entries are kept");
    }
    cluster.world.configure(Limits::default());
    let before = cluster.node(1).snapshot();
    cluster.puts("k", 40);
    assert_eq!(cluster.node(1).snapshot(), before);
    cluster.all_is_there();
}

/// While a snapshot is being written to disk, the log stays complete, in memory and on disk. If the
/// snapshot never gets there, nothing is missing.
#[test]
fn nothing_is_compacted_before_the_snapshot_is_durable() {
    for survives in [false, true] {
        let mut cluster = Steered::led(often(1, 1_000), 3);
        cluster.puts("k", 20);
        cluster.run(200);
        let first = cluster.node(1).log().first();
        let before = cluster.world.hosts[&1].disk.tables.clone();
        cluster.world.hosts.get_mut(&1).expect("no host").disk.held = true;
        cluster.world.input(1, Input::Snapshot);
        cluster.run(30);
        assert!(cluster.world.hosts[&1].disk.in_flight().is_some());
        assert_eq!(cluster.node(1).log().first(), first);
        assert_eq!(cluster.world.hosts[&1].disk.tables, before);
        cluster.world.crash(1, survives);
        cluster.world.start(1);
        let snapshot = cluster.node(1).snapshot().0;
        assert_eq!(snapshot > 1, survives, "snapshot {snapshot}");
        cluster.put("and", "on");
        cluster.all_is_there();
    }
}

/// A disk has two snapshots and the log since the older one, so a node can do without the newer
/// one.
#[test]
fn recovery_works_without_a_damaged_newest_snapshot() {
    let mut cluster = Steered::led(often(1, 8), 3);
    cluster.puts("k", 60);
    cluster.run(200);
    for id in 1..=3 {
        cluster.world.crash(id, true);
        let tables = &mut cluster.world.hosts.get_mut(&id).expect("gone").disk.tables;
        assert_eq!(tables.snapshots.len(), 2);
        let (index, newest) = tables.snapshots.last_mut().expect("no snapshot");
        newest[40] ^= 1;
        let index = *index;
        let recovered = replay(CLUSTER, id, tables).expect("can't use the older one");
        assert_eq!(recovered.fell_back_from, Some(index));
        // The older snapshot needs the oldest record that is left, so no record was kept for too
        // long.
        let (_, oldest) = &tables.records[0];
        let oldest = Record::decode(oldest).expect("damaged record");
        assert!(
            oldest
                .entries
                .last()
                .is_none_or(|entry| entry.index > recovered.base.0)
        );
    }
    (1..=3).for_each(|id| cluster.world.start(id));
    cluster.put("and", "on");
    cluster.all_is_there();
}

#[test]
fn compacted_entries_stay_on_the_disk_after_a_restart() {
    let mut settings = settings(1);
    (
        settings.limits.snapshot_entries,
        settings.limits.catchup_entries,
    ) = (5, 2);
    let mut cluster = Steered::led(settings, 3);
    for round in 0..15 {
        cluster.put("x", &round.to_string());
        cluster.run(500);
        let before = cluster.node(3).report();
        cluster.world.crash(3, true);
        cluster.world.start(3);
        let after = cluster.node(3).report();
        assert_eq!(
            (after.first_index, after.wal_records),
            (before.first_index, before.wal_records)
        );
    }
    assert!(cluster.node(3).log().first() > 10);
}

#[test]
fn keeping_fewer_entries_compacts_at_once() {
    let mut settings = often(3, 20);
    settings.limits.catchup_entries = 1_000;
    let mut cluster = Steered::led(settings, 3);
    cluster.puts("key", 30);
    cluster.run(1_000);
    let first = |cluster: &Steered| cluster.world.hosts[&1].node().unwrap().log().first();
    assert_eq!(first(&cluster), 2);
    settings.limits.catchup_entries = 0;
    cluster.world.configure(settings.limits);
    let snapshot = cluster.world.hosts[&1].node().unwrap().snapshot().0;
    assert!(snapshot > 2 && first(&cluster) == snapshot + 1);
    cluster.all_is_there();
}
