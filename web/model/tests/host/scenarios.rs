//! One test for each decision of a worker. The rules of `rules.rs` are checked in all of them.

use model::protocol::messages::{CommandResult, FromWorker, NodeCommand, TabMessage, WorkerCall};
use model::recording::event::Occurrence;
use model::recording::point::What;
use model::worker::host::backlog::{OPENING_MAX, PAUSED_MAX};
use model::worker::host::publisher::{Audience, Subscription};
use model::worker::host::{Event, Phase, Shutdown};
use model::{ApiError, Code, DiskFault, FaultyLink, LinkFault, NodeStatus};
use tabraft::client::Operation;
use tabraft::wire::{Ask, MemberChange};

use crate::world::{REOPEN_MS, STEP_DOWN_MS, Setup, World};

/// A cluster that has acknowledged a write and come to rest, and its leader.
fn cluster(nodes: u64) -> (World, u64) {
    cluster_with(Setup::new(nodes))
}

fn cluster_with(setup: Setup) -> (World, u64) {
    let mut world = World::new(setup);
    let leader = world.put_and_wait();
    world.run_for(500);
    world.published.clear();
    (world, leader)
}

impl World {
    /// Writes a key with a disk that takes this long, and returns the key while that disk write is in progress.
    fn begin_slow_write(&mut self, node: u64, delay_ms: f64) -> String {
        let fault = NodeCommand::Disk(DiskFault::delay(delay_ms));
        self.call(node, WorkerCall::Command(fault));
        let (key, last) = (self.put(), self.node(node).log().last());
        self.run_until(|world| world.node(node).marks().last > last);
        key
    }

    fn update(&mut self, node: u64, links: Vec<FaultyLink>) {
        let (live, conditions) = (self.setup.live, self.setup.conditions);
        self.call(node, WorkerCall::Update(links, live, conditions));
    }

    fn phase(&self, node: u64) -> Phase {
        self.workers[&node].host.phase()
    }

    fn has_ended(&self, node: u64) -> bool {
        self.ends.contains_key(&node)
    }

    fn is_stopped_by(&self, node: u64, call: u64) -> bool {
        matches!(self.ends.get(&node), Some(FromWorker::Reply(number, Ok(_))) if *number == call)
    }

    fn failure(&self, node: u64) -> &ApiError {
        match &self.ends[&node] {
            FromWorker::Failed(error) => error,
            other => panic!("node {node} ended with {other:?}"),
        }
    }

    /// The nodes that have announced such an event.
    fn announcers(&self, is_wanted: impl Fn(&Occurrence) -> bool) -> Vec<u64> {
        Vec::from_iter(self.published.iter().filter_map(|(node, _, message)| {
            matches!(message, TabMessage::Event { what, .. } if is_wanted(what)).then_some(*node)
        }))
    }

    fn statuses(&self, of: u64, to: Audience) -> Vec<&NodeStatus> {
        Vec::from_iter(
            self.published
                .iter()
                .filter_map(|published| match published {
                    (node, audience, TabMessage::Status(status, ..))
                        if (*node, *audience) == (of, to) =>
                    {
                        Some(&**status)
                    }
                    _ => None,
                }),
        )
    }

    fn has_recorded(&self, node: u64, is_wanted: impl Fn(&What) -> bool) -> bool {
        self.published.iter().any(|(from, _, message)| {
            matches!(message, TabMessage::Points(points) if *from == node && points.iter().any(|point| is_wanted(&point.what)))
        })
    }
}

#[test]
fn a_message_is_handled_during_a_disk_write() {
    let (mut world, node) = cluster(1);
    let first = world.begin_slow_write(node, 100.0);
    let second = world.put();
    world.run_for(20);
    world.probe(node);
    let report = &world.probed[0];
    assert_eq!(report.last_index, report.commit + 2);
    assert!(!world.acknowledged.contains(&first));
    world.run_until(|world| world.acknowledged.contains(&second));
}

#[test]
fn messages_that_arrive_while_the_disk_opens_are_answered_up_to_a_limit() {
    let (mut world, node) = cluster(1);
    world.crash(node);
    world.start_after_probes(node, 2 * OPENING_MAX);
    assert_eq!(world.probed.len(), OPENING_MAX);
}

#[test]
fn a_paused_node_gets_its_inputs_later_in_their_order() {
    let (mut world, node) = cluster(1);
    world.begin_slow_write(node, 100.0);
    world.call(node, WorkerCall::Pause);
    world.probe(node);
    world.run_for(200);
    world.probe(node);
    assert!(world.probed.is_empty());
    world.call(node, WorkerCall::Resume);
    // The write ended between the two probes.
    assert_eq!(world.probed[0].commit + 1, world.probed[1].commit);
}

#[test]
fn a_flood_during_a_pause_loses_messages_but_not_the_end_of_a_write() {
    let (mut world, node) = cluster(1);
    world.begin_slow_write(node, 100.0);
    world.call(node, WorkerCall::Pause);
    (0..PAUSED_MAX + 100).for_each(|_| world.probe(node));
    world.run_for(200);
    let commit = world.node(node).commit();
    world.call(node, WorkerCall::Resume);
    assert_eq!(world.probed.len(), PAUSED_MAX);
    assert_eq!(world.node(node).commit(), commit + 1);
}

#[test]
fn a_leader_hands_over_before_it_shuts_down() {
    let (mut world, leader) = cluster(3);
    let call = world.call(leader, WorkerCall::Stop);
    assert_eq!(world.phase(leader), Phase::HandingOver { call });
    assert!(world.run_until(|world| world.is_stopped_by(leader, call)) < 100);
    assert!(world.leader().is_some());
    assert_eq!(
        world.announcers(|what| matches!(what, Occurrence::LeaderEnded { .. })),
        [0; 0]
    );
}

#[test]
fn a_handover_without_a_successor_times_out_and_answers_the_last_call() {
    let (mut world, leader) = cluster(3);
    world.is_partitioned = true;
    world.call(leader, WorkerCall::Stop);
    world.run_for(500);
    let call = world.call(leader, WorkerCall::Stop);
    let waited_ms = world.run_until(|world| world.is_stopped_by(leader, call));
    assert!((1_500..1_520).contains(&waited_ms), "{waited_ms}");
}

#[test]
fn a_leader_hands_over_across_slow_links() {
    let mut setup = Setup::new(3);
    setup.conditions.tick_ms = 500;
    let (mut world, leader) = cluster_with(setup);
    let fault = LinkFault {
        delay_ms: 1_200.0,
        ..LinkFault::default()
    };
    for from in 1..=3 {
        let links = Vec::from_iter((1..=3).map(|to| FaultyLink { from, to, fault }));
        world.update(from, links);
    }
    let call = world.call(leader, WorkerCall::Stop);
    world.run_until(|world| world.is_stopped_by(leader, call));
    assert!(world.leader().is_some());
}

#[test]
fn a_shutdown_waits_for_its_write_and_reports_a_disk_that_hangs() {
    let (mut world, node) = cluster(1);
    let key = world.begin_slow_write(node, 5_000.0);
    let call = world.call(node, WorkerCall::Stop);
    world.run_for(4_500);
    assert_eq!(
        world.phase(node),
        Phase::FinishingWrite(Shutdown::Requested { call })
    );
    let problem = world
        .statuses(node, Audience::All)
        .last()
        .unwrap()
        .problem_code;
    assert_eq!(problem, Some(Code::StorageStuck));
    world.run_until(|world| world.is_stopped_by(node, call));
    assert!(world.has_recorded(node, |what| *what == What::Stored));
    assert!(!world.acknowledged.contains(&key));
}

#[test]
fn a_paused_leader_shuts_down_without_a_handover_and_without_its_backlog() {
    let (mut world, leader) = cluster(3);
    world.begin_slow_write(leader, 100.0);
    world.call(leader, WorkerCall::Pause);
    world.probe(leader);
    let call = world.call(leader, WorkerCall::Stop);
    assert_eq!(
        world.phase(leader),
        Phase::FinishingWrite(Shutdown::Requested { call })
    );
    world.run_until(|world| world.is_stopped_by(leader, call));
    assert!(world.probed.is_empty());
}

#[test]
fn a_removed_node_shuts_down() {
    let (mut world, leader) = cluster(3);
    let follower = leader % 3 + 1;
    let removal = Ask::ChangeMembership(vec![MemberChange::Remove(follower)]);
    world.ask(Operation::Other(removal));
    world.run_until(|world| world.has_ended(follower));
    assert_eq!(world.failure(follower).code, Code::Removed);
}

#[test]
fn a_removed_node_reports_its_removal_even_if_it_is_told_to_stop() {
    let (mut world, leader) = cluster(3);
    let follower = leader % 3 + 1;
    let slow = NodeCommand::Disk(DiskFault::delay(300.0));
    world.call(follower, WorkerCall::Command(slow));
    let removal = Ask::ChangeMembership(vec![MemberChange::Remove(follower)]);
    world.ask(Operation::Other(removal));
    world.run_until(|world| !world.node(follower).membership().has(follower));
    // The node is writing a snapshot when it learns that it may go.
    world.call(follower, WorkerCall::Command(NodeCommand::Snapshot));
    world.run_until(|world| world.phase(follower) != Phase::Running);
    world.call(follower, WorkerCall::Stop);
    world.run_until(|world| world.has_ended(follower));
    assert_eq!(world.failure(follower).code, Code::Removed);
}

#[test]
fn a_lost_lock_ends_a_paused_node_without_waiting_for_its_write() {
    let (mut world, node) = cluster(1);
    world.begin_slow_write(node, 5_000.0);
    world.call(node, WorkerCall::Pause);
    world.steal_lock(node);
    assert!(world.run_until(|world| world.has_ended(node)) < 10);
    let failure = world.failure(node);
    assert_eq!((failure.code, &failure.record), (Code::LockLost, &None));
}

#[test]
fn a_leader_that_lost_its_lock_while_it_slept_ends_without_waking() {
    let (mut world, leader) = cluster(3);
    world.freeze(leader, 2 * STEP_DOWN_MS as u64);
    let lost = ApiError::new(Code::LockLost, "");
    world.send_event(leader, Event::Fatal(lost));
    world.run_until(|world| world.has_ended(leader));
    assert_eq!(world.failure(leader).code, Code::LockLost);
    assert_eq!(world.counts["fatal event after a sleep"], 1);
    let stepped_down = world.announcers(|what| matches!(what, Occurrence::SteppedDown { .. }));
    assert!(stepped_down.is_empty());
}

#[test]
fn a_failed_write_ends_the_node_and_names_its_record() {
    for code in [Code::StorageFull, Code::LostEpoch] {
        let (mut world, node) = cluster(1);
        let full = DiskFault {
            full: true,
            ..DiskFault::default()
        };
        world.call(node, WorkerCall::Command(NodeCommand::Disk(full)));
        world.disks.get_mut(&node).unwrap().epoch += u64::from(code == Code::LostEpoch);
        world.put();
        world.run_until(|world| world.has_ended(node));
        assert_eq!(world.failure(node).code, code);
        assert!(world.failure(node).record.is_some());
        assert!(world.has_recorded(node, |what| matches!(what, What::Ended(_))));
    }
}

#[test]
fn the_length_of_a_sleep_decides_what_a_leader_does() {
    for sleep in [World::freeze, World::suspend] {
        let after = |ms: f64| {
            let (mut world, node) = cluster(1);
            sleep(&mut world, node, ms as u64);
            world.run_for(ms as u64 + 10);
            let stepped_down =
                world.announcers(|what| matches!(what, Occurrence::SteppedDown { .. }));
            let has_overslept = matches!(world.ends.get(&node), Some(FromWorker::Overslept { .. }));
            (!stepped_down.is_empty(), has_overslept)
        };
        assert_eq!(after(STEP_DOWN_MS / 2.0), (false, false));
        assert_eq!(after(STEP_DOWN_MS * 2.0), (true, false));
        assert_eq!(after(REOPEN_MS * 2.0), (false, true));
    }
}

#[test]
fn a_long_pause_deposes_a_leader_even_if_the_tick_changes_meanwhile() {
    let (mut world, node) = cluster(1);
    world.call(node, WorkerCall::Pause);
    world.run_for(2 * REOPEN_MS as u64);
    world.setup.conditions.tick_ms = 40;
    world.call(
        node,
        WorkerCall::Update(Vec::new(), world.setup.live, world.setup.conditions),
    );
    world.call(node, WorkerCall::Resume);
    assert_eq!((world.phase(node), world.leader()), (Phase::Running, None));
}

#[test]
fn one_follower_takes_over_at_once_from_a_crashed_leader() {
    let (mut world, leader) = cluster(5);
    world.crash(leader);
    assert!(world.run_until(|world| world.leader().is_some()) < 50);
    let successor = world.leader().unwrap();
    world.run_for(500);
    assert_eq!(
        world.announcers(|what| matches!(what, Occurrence::LeaderEnded { .. })),
        [successor]
    );
    assert_eq!(world.log_reads, [8]);
    assert_eq!(world.locks.wanted_by(successor), [0; 0]);
}

#[test]
fn a_successor_reads_back_until_the_crashed_leaders_log_meets_its_own() {
    let (mut world, leader) = cluster(3);
    world.is_partitioned = true;
    let keys = Vec::from_iter((0..12).map(|_| {
        world.run_for(15);
        world.put()
    }));
    world.run_for(15);
    let last = world.node(leader).log().last();
    world.crash(leader);
    world.run_until(|world| {
        !world
            .announcers(|what| matches!(what, Occurrence::Salvaged { .. }))
            .is_empty()
    });
    assert_eq!(world.log_reads, [8, 32]);
    assert!(
        world
            .workers
            .keys()
            .any(|id| world.node(*id).marks().last == last)
    );
    world.is_partitioned = false;
    world.run_until(|world| keys.iter().all(|key| world.acknowledged.contains(key)));
}

#[test]
fn a_paused_follower_leaves_the_succession_to_the_next() {
    for paused in 1..=4 {
        let (mut world, leader) = cluster(5);
        world.call((leader + paused - 1) % 5 + 1, WorkerCall::Pause);
        world.crash(leader);
        assert!(world.run_until(|world| world.leader().is_some()) < 200);
    }
}

#[test]
fn a_follower_that_was_away_during_a_failover_starts_no_election_when_it_returns() {
    for is_frozen in [false, true] {
        for away in 1..=4 {
            let (mut world, leader) = cluster(5);
            let (away, term) = ((leader + away - 1) % 5 + 1, world.node(leader).term());
            if is_frozen {
                // It gets the crashed leader's lock before any message of the new leader.
                let (to, fault) = (away, LinkFault::CUT);
                for from in 1..=5 {
                    world.update(from, vec![FaultyLink { from, to, fault }]);
                }
                world.freeze(away, 2_000);
            } else {
                world.call(away, WorkerCall::Pause);
            }
            world.crash(leader);
            world.run_for(1_900);
            assert!(world.leader().is_some());
            // Nothing tells it of the new leader, apart from what is in its backlog.
            world.is_partitioned = true;
            if !is_frozen {
                world.call(away, WorkerCall::Resume);
            }
            world.run_for(200);
            assert_ne!(
                world.node(away).stored_vote(),
                (term + 1, away),
                "{is_frozen}"
            );
        }
    }
}

#[test]
fn a_restarted_leader_is_watched_again_in_the_term_in_which_a_follower_noticed_its_crash() {
    let mut setup = Setup::new(3);
    setup.live.succession = false;
    setup.conditions.rules.pre_vote = false;
    setup.conditions.rules.check_quorum = false;
    let (mut world, leader) = cluster_with(setup);
    let (candidate, voter) = (leader % 3 + 1, (leader + 1) % 3 + 1);
    let next_term = world.node(leader).term() + 1;
    world.is_partitioned = true;
    world.call(voter, WorkerCall::Pause);
    world.run_until(|world| world.node(candidate).term() == next_term);
    world.crash(leader);
    world.run_for(30);
    world.is_partitioned = false;
    world.call(voter, WorkerCall::Resume);
    world.start(leader);
    world.call(leader, WorkerCall::Campaign);
    world.run_until(|world| world.node(candidate).leader() == leader);
    assert_eq!(world.node(candidate).term(), next_term);
    assert_eq!(world.locks.wanted_by(candidate), [leader]);
}

#[test]
fn a_successor_keeps_the_lock_if_the_crashed_leaders_log_shows_a_later_term() {
    let (mut world, leader) = cluster(3);
    let term = world.node(leader).term();
    // The leader steps down, wins the next term, and crashes before anybody else knows that it has won.
    world.call(leader, WorkerCall::Pause);
    world.is_partitioned = true;
    world.run_for(2 * STEP_DOWN_MS as u64);
    world.call(leader, WorkerCall::Resume);
    world.run_for(1);
    world.is_partitioned = false;
    world.call(leader, WorkerCall::Campaign);
    // Its last votes are on their way when the network fails.
    world.run_until(|world| {
        world
            .workers
            .keys()
            .any(|id| *id != leader && world.node(*id).stored_vote() == (term + 1, leader))
    });
    world.is_partitioned = true;
    world.run_until(|world| world.node(leader).is_leader());
    assert_eq!(world.node(leader).term(), term + 1);
    world.run_for(20);
    world.crash(leader);
    world.run_for(400);
    assert_eq!(world.log_reads, [8]);
}

#[test]
fn without_instant_failover_followers_wait_for_their_timeout() {
    let mut setup = Setup::new(3);
    setup.live.succession = false;
    let (mut world, leader) = cluster_with(setup);
    world.crash(leader);
    assert!(world.run_until(|world| world.leader().is_some()) > 400);
    // Each follower has read the log.
    assert_eq!(world.log_reads, [8, 8]);
}

#[test]
fn a_snapshot_call_is_answered_when_the_snapshot_is_durable() {
    let (mut world, node) = cluster(1);
    let index = world.node(node).applied();
    world.call(node, WorkerCall::Pause);
    let call = world.call(node, WorkerCall::Command(NodeCommand::Snapshot));
    world.run_for(100);
    world.call(node, WorkerCall::Resume);
    world.run_until(|world| world.replies.contains_key(&call));
    assert_eq!(world.replies[&call], Ok(CommandResult::Index(index)));
    assert_eq!(world.disks[&node].tables.snapshots.last().unwrap().0, index);
}

#[test]
fn a_snapshot_call_fails_if_the_newest_snapshot_is_missing() {
    let (mut world, node) = cluster(1);
    let take = |world: &mut World| {
        let call = world.call(node, WorkerCall::Command(NodeCommand::Snapshot));
        world.run_until(|world| world.replies.contains_key(&call));
        world.replies[&call].clone().map_err(|error| error.code)
    };
    let taken = take(&mut world);
    assert!(taken.is_ok());
    assert_eq!(take(&mut world), taken);
    world.disks.get_mut(&node).unwrap().tables.snapshots.pop();
    assert_eq!(take(&mut world), Err(Code::Damaged));
}

#[test]
fn the_snapshot_interval_depends_only_on_the_settings_and_the_last_snapshot() {
    let (mut world, node) = cluster(1);
    let interval = |world: &World| world.node(node).snapshot_progress()[0].1;
    while world.node(node).store().len() < 3_000 {
        (0..499).for_each(|_| _ = world.put());
        world.put_and_wait();
    }
    let keys = world.node(node).store().len() as u64;
    let call = world.call(node, WorkerCall::Command(NodeCommand::Snapshot));
    world.put_and_wait();
    assert!(world.replies.contains_key(&call));
    assert_eq!(interval(&world), 4 * keys);

    world.update(node, Vec::new());
    assert_eq!(interval(&world), 4 * keys, "after a change of the links");
    world.crash(node);
    world.start(node);
    assert_eq!(interval(&world), 4 * keys, "after a restart");
}

#[test]
fn a_message_on_a_cut_link_is_recorded_as_lost() {
    let (mut world, leader) = cluster(3);
    let (to, fault) = (leader % 3 + 1, LinkFault::CUT);
    let cut = vec![FaultyLink {
        from: leader,
        to,
        fault,
    }];
    world.call(
        leader,
        WorkerCall::Update(cut, world.setup.live, world.setup.conditions),
    );
    world.put_and_wait();
    world.run_for(100);
    assert_eq!(
        world.node(to).marks().last + 1,
        world.node(leader).marks().last
    );
    assert!(world.has_recorded(leader, |what| matches!(what, What::Lost(_))));
}

#[test]
fn only_subscribers_get_frequent_statuses_and_only_after_a_change() {
    let (mut world, node) = cluster(1);
    let statuses_after_writes = |world: &mut World, writes| {
        world.published.clear();
        for round in 0..5 {
            if round < writes {
                world.put();
            }
            world.run_for(150);
        }
        world.statuses(node, Audience::Subscribers).len()
    };
    assert_eq!(statuses_after_writes(&mut world, 5), 0);
    world.send_event(
        node,
        Event::Subscription(Subscription::Status { for_ms: 2_000.0 }),
    );
    assert!(statuses_after_writes(&mut world, 5) >= 3);
    world.run_for(300);
    assert_eq!(statuses_after_writes(&mut world, 0), 0);
    world.run_for(500);
    assert_eq!(statuses_after_writes(&mut world, 5), 0);
}
