//! Tests that a cluster stays available whenever it can have a leader: with slow or hanging disks,
//! and when members are removed at a bad moment.

use tabraft::node::{INFLIGHT_MAX, Input};
use tabraft::wire::{Ask, MemberChange};

use crate::steer::{Steered, leads, removed, settings};

/// The removed node applies its removal first. The other one crashes before it has stored that
/// the removal is committed, so it restarts as one of two voters.
#[test]
fn the_last_voter_leads_after_the_other_was_removed() {
    let mut cluster = Steered::led(settings(1), 2);
    cluster.put("before", "1");
    cluster.world.network.slow_disks.insert(1);
    cluster.ask(1, Ask::ChangeMembership(vec![MemberChange::Remove(2)]));
    cluster.until("replica 2 has applied its removal", |world| {
        let node = world.hosts[&2].node();
        removed(world, 2) || node.is_some_and(|node| !node.membership().has(2))
    });
    cluster.run(100);
    cluster.world.crash(1, false);
    cluster.world.start(1);
    cluster.until("replica 1 leads", |world| leads(world, 1));
    cluster.until("2 knows that it was removed", |world| removed(world, 2));
    cluster.world.network.heal();
    cluster.put("after", "1");
    cluster.all_is_there();
}

#[test]
fn a_leader_hands_over_to_a_voter_that_it_hears() {
    for (silent, other) in [(2, 3), (3, 2)] {
        let mut cluster = Steered::led(settings(1), 3);
        cluster.all_is_there();
        cluster.isolate(silent);
        cluster.run(2_000);
        cluster.world.input(1, Input::TransferLeader(None));
        cluster.until("the other voter leads", |world| leads(world, other));
    }
}

/// A node that was removed while it was cut off learns of its removal from the others.
#[test]
fn a_replica_removed_while_cut_off_ends_when_it_is_back() {
    let mut cluster = Steered::led(settings(2), 3);
    cluster.isolate(3);
    cluster.changed(&[MemberChange::Remove(3)]);
    cluster.run(2_000);
    assert!(!removed(&cluster.world, 3));
    cluster.world.network.heal();
    cluster.until("3 knows that it was removed", |world| removed(world, 3));
    cluster.put("after", "1");
    cluster.all_is_there();
}

/// A follower that lags behind doesn't know the new learner yet, and tells it that it is not a
/// member.
#[test]
fn a_learner_that_installs_its_first_snapshot_does_not_think_it_was_removed() {
    let mut cluster = Steered::led(settings(3), 3);
    cluster.puts("k", 20);
    for sender in [1, 2] {
        cluster.world.network.cut(sender, 3);
    }
    cluster.world.add_joiner(4);
    cluster.world.network.slow_disks.insert(4);
    cluster.ask(1, Ask::ChangeMembership(vec![MemberChange::AddLearner(4)]));
    cluster.until("replica 4 is installing its snapshot", |world| {
        world.hosts[&4].disk.installs()
    });
    for sender in [1, 2] {
        cluster.world.network.cut(sender, 4);
    }
    let host = cluster.world.hosts.get_mut(&4).expect("no host 4");
    host.disk.hangs = true;
    cluster.run(5_000);
    assert!(!removed(&cluster.world, 4));
    cluster.world.heal();
    cluster.put("after", "1");
    cluster.all_is_there();
}

/// Entries that a follower can't write yet stay in its memory, so the leader must limit them. Reads
/// must not make the leader send more.
#[test]
fn a_follower_with_a_hung_disk_is_sent_a_bounded_number_of_appends() {
    let mut cluster = Steered::led(settings(4), 3);
    cluster.put("before", "1");
    cluster
        .world
        .hosts
        .get_mut(&3)
        .expect("no host 3")
        .disk
        .hangs = true;
    for number in 0..2 * INFLIGHT_MAX {
        cluster.put("k", &format!("{number}"));
        if number % 2 == 0 {
            cluster.get(1, "k");
        }
    }
    let waits = cluster.node(3).log().last() - cluster.world.hosts[&3].disk.durable.last_index;
    assert!(waits > 0, "the follower was sent nothing");
    assert!(waits <= INFLIGHT_MAX as u64 + 1, "{waits} entries wait");
    cluster.world.heal();
    cluster.all_is_there();
}
