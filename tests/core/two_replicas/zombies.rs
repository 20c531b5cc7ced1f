//! Two hosts run the same node. The one that opened the disk last owns it, and the other can't
//! write a byte.

use tabraft::node::Input;
use tabraft::wal::{Record, replay};

use super::of;
use crate::steer::{CLUSTER, COMBOS, Steered, leads, put};

#[test]
fn a_running_replica_is_not_started_again() {
    let mut cluster = Steered::led(of(COMBOS[3], true), 2);
    let life = cluster.world.hosts[&2].life();
    cluster.world.story.listen();
    cluster.world.start(2);
    let lines = cluster.world.story.take_lines();
    assert_eq!(lines, ["2 is already running"]);
    assert_eq!(cluster.world.hosts[&2].life(), life);
    cluster.put("still", "one");
}

/// What the old host wrote before it lost the disk is there, and nothing that it tried to write
/// later.
#[test]
fn a_zombie_leader_writes_nothing() {
    for combo in COMBOS {
        for replicas in [2, 3] {
            let mut cluster = Steered::led(of(combo, true), replicas);
            cluster.puts("before", 5);
            cluster.run(100);
            let epoch = cluster.world.hosts[&1].life();
            cluster.world.take_over(1, true);
            assert!(cluster.world.is_haunted(1));
            assert_eq!(cluster.world.hosts[&1].life(), epoch + 1);
            let before = cluster.world.hosts[&1].disk.tables.clone();
            // The old host still leads, as far as it and its followers know. It is asked to write.
            let write = cluster.next_write(Some(put("by whom", "?")));
            let asked = cluster.ask(1, write.clone());
            cluster.until("the old host has ended", |world| !world.is_haunted(1));
            assert!(
                cluster
                    .answer(asked)
                    .is_none_or(|a| a == tabraft::wire::Answer::Retry)
            );
            let after = &cluster.world.hosts[&1].disk.tables;
            assert_eq!(after.records[..before.records.len()], before.records[..]);
            for (seq, bytes) in &after.records[before.records.len()..] {
                let record = Record::decode(bytes).expect("damaged record");
                assert_eq!(record.seq, *seq);
            }
            replay(CLUSTER, 1, after).expect("damaged disk");
            let answer = cluster.done(write);
            assert!(matches!(answer, tabraft::wire::Answer::Applied(_)));
            cluster.put("and", "on");
            cluster.all_is_there();
        }
    }
}

/// A frozen tab wakes up after another tab has taken over its node and the others have
/// continued.
#[test]
fn a_zombie_that_slept_is_refused() {
    for combo in COMBOS {
        let mut cluster = Steered::led(of(combo, true), 3);
        cluster.puts("before", 5);
        cluster.world.pause(1);
        cluster.until("another leads", |world| leads(world, 2) || leads(world, 3));
        cluster.puts("meanwhile", 5);
        // Another host takes over while the old one sleeps. When that wakes up, it still believes
        // that it leads.
        cluster.world.take_over(1, true);
        assert!(cluster.world.is_haunted(1));
        cluster.world.input(1, Input::Tick);
        let stale = crate::steer::leader(&cluster.world).expect("no leader");
        assert_ne!(stale, 1);
        cluster.puts("after", 5);
        cluster.world.thaw(1);
        cluster.until("the old host has ended", |world| !world.is_haunted(1));
        cluster.all_is_there();
    }
}
