//! Members are added and removed. Tests how a removed member learns of it, and which nodes may
//! not vote.

use tabraft::kv::Refusal;
use tabraft::node::{Event, Input, Role};
use tabraft::wire::{
    Address, Answer, Ask, Body, Envelope, MemberChange, NodeId, RaftKind, RaftMessage,
};

use super::often;
use crate::steer::{CLUSTER, COMBOS, SOON, Steered, leads, origin, removed, settings};

fn refused(refusal: Refusal) -> Answer {
    Answer::Refused(refusal)
}

#[test]
fn a_removed_follower_learns_of_it_and_the_others_continue() {
    let mut cluster = Steered::led(settings(1), 3);
    cluster.changed(&[MemberChange::Remove(3)]);
    cluster.until("3 knows it was removed", |world| removed(world, 3));
    cluster.world.crash(3, false);
    cluster.puts("after", 5);
    cluster.all_is_there();
    assert_eq!(cluster.node(1).membership().voters, [1, 2]);
}

#[test]
fn a_removed_leader_learns_of_it_and_another_leads() {
    for combo in COMBOS {
        let mut settings = settings(1);
        settings.origin = origin(combo);
        let mut cluster = Steered::led(settings, 3);
        cluster.puts("before", 5);
        cluster.changed(&[MemberChange::Remove(1)]);
        cluster.until("1 knows it was removed", |world| removed(world, 1));
        assert!(cluster.world.hosts[&1].node().is_none(), "1 still runs");
        cluster.puts("after", 5);
        cluster.all_is_there();
        assert_eq!(cluster.node(2).membership().voters, [2, 3]);
    }
}

/// The others no longer send it anything. They tell it about the removal when it requests votes or
/// announces itself.
#[test]
fn a_replica_removed_while_away_is_told() {
    for (was_leader, restarted, learner) in [
        (false, false, false),
        (false, true, false),
        (true, false, false),
        (true, true, false),
        (false, false, true),
        (false, true, true),
    ] {
        let mut cluster = Steered::led(often(1, 5), 4);
        if learner {
            cluster.changed(&[MemberChange::AddLearner(4)]);
            cluster.all_is_there();
        }
        let gone: NodeId = if was_leader { 1 } else { 4 };
        cluster.isolate(gone);
        if was_leader {
            let other = |world: &_| [2, 3, 4].iter().any(|id| leads(world, *id));
            cluster.until("another leads", other);
        }
        cluster.changed(&[MemberChange::Remove(gone)]);
        cluster.puts("after", 20);
        assert!(!removed(&cluster.world, gone));
        if restarted {
            cluster.world.crash(gone, false);
            cluster.world.start(gone);
        }
        cluster.world.network.heal();
        cluster.until("it knows it was removed", |world| removed(world, gone));
        cluster.all_is_there();
    }
}

/// A node that has applied less has old information, possibly from before this one was added.
#[test]
fn outdated_news_of_a_removal_is_ignored() {
    let mut cluster = Steered::led(settings(1), 3);
    cluster.isolate(3);
    cluster.world.add_joiner(4);
    cluster.isolate(3);
    cluster.add(4);
    cluster.puts("more", 3);
    let (theirs, mine) = (cluster.node(3).applied(), cluster.node(4).applied());
    assert!(theirs < mine);
    for applied in [theirs, mine] {
        let not_member = Envelope {
            cluster: CLUSTER,
            from: Address::Node(3),
            body: Body::NotMember { applied },
        };
        cluster.world.input(4, Input::Receive(not_member));
        cluster.sound();
        assert!(!removed(&cluster.world, 4), "4 believed one at {applied}");
    }
    // The same without a forged message: node 3 comes back, and 4 requests its vote.
    cluster.world.crash(1, false);
    cluster.world.network.heal();
    cluster.world.network.partition(&[2], &[3, 4]);
    cluster.world.input(4, Input::Campaign);
    cluster.run(2_000);
    assert!(!removed(&cluster.world, 4));
    cluster.world.network.heal();
    cluster.world.start(1);
    cluster.all_is_there();
}

fn ask_for_vote(kind: RaftKind, to: NodeId, from: NodeId, term: u64, last: (u64, u64)) -> Input {
    Input::Receive(Envelope {
        cluster: CLUSTER,
        from: Address::Node(from),
        body: Body::Raft(vec![RaftMessage {
            kind,
            to,
            from,
            term,
            index: last.0,
            log_term: last.1,
            ..RaftMessage::empty()
        }]),
    })
}

/// A member that lost its disk starts again as a joining node. It may already have voted in the
/// same term, so it grants no vote until a leader's snapshot has brought it past what it forgot.
#[test]
fn a_replica_without_data_does_not_vote() {
    let mut cluster = Steered::led(settings(1), 3);
    cluster.puts("k", 5);
    cluster.run(200);
    cluster.world.crash(3, true);
    cluster.world.wipe(3);
    cluster.world.network.partition(&[1], &[2, 3]);
    cluster.world.start(3);
    let report = cluster.node(2).report();
    let last = (report.last_index, report.term);
    for kind in [RaftKind::RequestPreVote, RaftKind::RequestVote] {
        for term in report.term..report.term + 3 {
            cluster.world.input(3, ask_for_vote(kind, 3, 2, term, last));
            cluster.run(50);
            assert_eq!(cluster.node(3).report().vote, 0, "{kind:?} in term {term}");
            assert_eq!(cluster.world.hosts[&3].disk.durable.vote, 0);
        }
    }
    // So node 2 is never elected, although it has everything. It can't reach 1, and 3 refuses
    // because it may already have voted for another node.
    cluster.run(SOON / 3);
    assert!(!cluster.node(2).is_leader());
    cluster.world.network.heal();
    cluster.until("3 has installed a leader's snapshot", |world| {
        super::catch_up::installed(world, 3)
    });
    cluster.all_is_there();
    // Now node 3 votes like any other.
    cluster.world.crash(1, false);
    cluster.until("a replica leads with 3's vote", |world| {
        leads(world, 2) || leads(world, 3)
    });
}

/// A node is removed, wiped and added again with the same id. It starts as a learner, from a
/// snapshot.
#[test]
fn a_removed_id_comes_back() {
    for round in 0..3 {
        let mut cluster = Steered::led(often(round, 5), 3);
        for again in 0..3 {
            cluster.changed(&[MemberChange::Remove(3)]);
            cluster.until("3 knows it was removed", |world| removed(world, 3));
            cluster.world.events.clear();
            cluster.world.crash(3, again % 2 == 0);
            cluster.puts("without", 4 * round);
            cluster.world.wipe(3);
            cluster.world.start(3);
            assert_eq!(cluster.node(3).role(), Role::Learner);
            cluster.add(3);
            cluster.put("with", "3");
            cluster.all_is_there();
            assert_eq!(cluster.get(3, "with").as_deref(), Some("3"));
        }
        // With node 2 down, a majority of the three needs 3.
        cluster.world.crash(2, false);
        cluster.put("by", "1 and 3");
        cluster.world.start(2);
        cluster.all_is_there();
        let life = cluster.world.hosts[&3].life();
        assert!(life >= 4, "each life should have its own number: {life}");
    }
}

/// The newest snapshot on the leader's disk is from the node's earlier life, and the log after
/// it contains the removal.
#[test]
fn a_replica_added_again_gets_no_snapshot_from_its_earlier_life() {
    let mut settings = settings(1);
    settings.origin.shared_store = true;
    let mut cluster = Steered::led(settings, 3);
    cluster.world.add_joiner(4);
    cluster.changed(&[MemberChange::AddLearner(4)]);
    cluster.all_is_there();
    for _ in 0..2 {
        cluster.changed(&[MemberChange::Remove(4)]);
        cluster.until("4 knows it was removed", |world| removed(world, 4));
        cluster.world.crash(4, false);
        cluster.world.events.clear();
        cluster.world.wipe(4);
        cluster.world.start(4);
        cluster.changed(&[MemberChange::AddLearner(4)]);
        cluster.put("with", "4");
        cluster.all_is_there();
        assert!(!removed(&cluster.world, 4), "4 believes it was removed");
    }
}

#[test]
fn a_learner_is_promoted_only_when_it_has_most_of_the_log() {
    let mut cluster = Steered::led(settings(1), 3);
    cluster.world.add_joiner(4);
    cluster.isolate(4);
    let promote = [MemberChange::AddVoter(4)];
    assert_eq!(cluster.change(&promote), refused(Refusal::NotMember(4)));
    cluster.changed(&[MemberChange::AddLearner(4)]);
    let again = cluster.change(&[MemberChange::AddLearner(4)]);
    assert_eq!(again, refused(Refusal::AlreadyMember(4)));
    // The learner has no entries yet.
    assert_eq!(cluster.change(&promote), refused(Refusal::LearnerBehind));
    cluster.world.network.heal();
    cluster.all_is_there();
    // The learner misses more than a thousand entries.
    cluster.isolate(4);
    let writes: Vec<u64> = (0..1_005)
        .map(|_| {
            let write = cluster.next_write(Some(super::put("k", "v")));
            cluster.ask(1, write)
        })
        .collect();
    cluster.run(500);
    assert!(cluster.answer(writes[1_000]).is_some());
    assert_eq!(cluster.change(&promote), refused(Refusal::LearnerBehind));
    cluster.world.network.heal();
    cluster.all_is_there();
    assert!(matches!(cluster.change(&promote), Answer::Applied(_)));
}

#[test]
fn the_last_voter_stays() {
    let mut cluster = Steered::led(settings(1), 2);
    for last in [
        vec![MemberChange::Remove(1), MemberChange::Remove(2)],
        vec![MemberChange::AddLearner(1), MemberChange::Remove(2)],
    ] {
        assert_eq!(cluster.change(&last), refused(Refusal::LastVoter));
    }
    cluster.changed(&[MemberChange::Remove(2)]);
    for last in [MemberChange::Remove(1), MemberChange::AddLearner(1)] {
        assert_eq!(cluster.change(&[last]), refused(Refusal::LastVoter));
    }
    cluster.put("still", "here");
}

#[test]
fn one_change_at_a_time() {
    let mut cluster = Steered::led(settings(1), 3);
    for joiner in [4, 5] {
        cluster.world.add_joiner(joiner);
    }
    // The leader is cut off, so the first change can't be committed yet.
    cluster.isolate(1);
    let first = cluster.ask(1, Ask::ChangeMembership(vec![MemberChange::AddLearner(4)]));
    cluster.run(20);
    let second = cluster.ask(1, Ask::ChangeMembership(vec![MemberChange::AddLearner(5)]));
    cluster.run(20);
    assert_eq!(cluster.answer(first), None);
    let pending = refused(Refusal::ConfChangePending);
    assert_eq!(cluster.answer(second), Some(pending));
    cluster.world.network.heal();
    cluster.until("the first change is made", |world| {
        world.hosts[&1]
            .node()
            .is_some_and(|node| node.membership().learners == [4])
    });
    cluster.run(20);
    assert!(matches!(cluster.answer(first), Some(Answer::Applied(_))));
    cluster.changed(&[MemberChange::AddLearner(5)]);
    cluster.all_is_there();
    let told = cluster.told(1, |event| matches!(event, Event::MembershipChanged { .. }));
    assert!(told);
}
