//! A worker saves flushes, heartbeats and wake-ups during writes, and what must not suffer from that.

use model::DiskFault;
use model::protocol::messages::{NodeCommand, TabMessage, WorkerCall};
use model::recording::point::What;
use model::worker::host::Event;
use model::worker::host::publisher::Subscription;
use tabraft::node::COMMIT_DELAY_MS;

use crate::world::{Setup, Work, World};

const NODES: [u64; 3] = [1, 2, 3];

/// An idle cluster of three, and its leader.
fn idle_cluster(seed: u64) -> (World, u64) {
    let mut world = World::new(Setup {
        seed,
        ..Setup::new(3)
    });
    let leader = world.put_and_wait();
    world.run_for(4_000 + seed * 7);
    world.published.clear();
    (world, leader)
}

impl World {
    fn write_steadily(&mut self, writes: u64, every_ms: u64) -> Work {
        self.work = Work::default();
        for _ in 0..writes {
            self.put();
            self.run_for(every_ms);
        }
        std::mem::take(&mut self.work)
    }

    fn published_events(&self, node: u64, is_wanted: impl Fn(&What) -> bool) -> usize {
        let points = self.published.iter().flat_map(|published| match published {
            (from, _, TabMessage::Points(points)) if *from == node => &points[..],
            _ => &[],
        });
        points.filter(|point| is_wanted(&point.what)).count()
    }

    /// Writes a key, and returns the index that all nodes know to be committed then.
    fn commit_everywhere(&mut self) -> u64 {
        let leader = self.put_and_wait();
        let commit = self.node(leader).commit();
        self.run_until(|world| NODES.iter().all(|id| world.node(*id).commit() == commit));
        commit
    }
}

#[test]
fn steady_writes_take_one_flush_on_each_node_and_no_heartbeats() {
    let (mut world, _) = idle_cluster(0);
    // At first, the leader wakes up to publish its recorded events. Then it is too busy to record them.
    world.write_steadily(400, 50);
    let work = world.write_steadily(100, 50);
    assert_eq!(work.flushes, 300);
    assert!(work.heartbeats < 20 && work.timers <= 110, "{work:?}");
}

#[test]
fn one_write_a_second_leaves_the_nodes_idle() {
    let (mut world, _) = idle_cluster(0);
    let work = world.write_steadily(20, 1_000);
    assert_eq!(work.flushes, 60);
    // Nodes that are awake have 1,600 heartbeats and responses, and 1,200 timers.
    assert!(work.heartbeats <= 500 && work.timers <= 250, "{work:?}");
}

#[test]
fn followers_soon_learn_of_a_commit_and_store_it_after_the_delay() {
    for seed in 0..20 {
        let (mut world, _) = idle_cluster(seed);
        let began_ms = world.now_ms;
        let commit = world.commit_everywhere();
        assert!(world.now_ms - began_ms < 140, "seed {seed}");
        let is_stored = |world: &World| NODES.iter().all(|id| world.stored_commit(*id) == commit);
        let stored_ms = world.run_until(is_stored);
        assert!(stored_ms < u64::from(COMMIT_DELAY_MS) + 350, "seed {seed}");
    }
}

#[test]
fn a_pause_and_a_shutdown_store_the_commit_index() {
    for call in [WorkerCall::Pause, WorkerCall::Stop] {
        for node in NODES {
            let (mut world, _) = idle_cluster(0);
            let commit = world.commit_everywhere();
            assert!(world.stored_commit(node) < commit);
            world.call(node, call.clone());
            world.run_for(150);
            assert!(world.stored_commit(node) >= commit, "{call:?} {node}");
        }
    }
}

#[test]
fn followers_with_slow_disks_keep_their_leader_during_steady_writes() {
    let (mut world, leader) = idle_cluster(0);
    let term = world.node(leader).term();
    // A leader that still records its events wakes at each tick anyway.
    world.write_steadily(400, 50);
    world.stop_discovery();
    for follower in NODES.into_iter().filter(|id| *id != leader) {
        let fault = NodeCommand::Disk(DiskFault::delay(1_500.0));
        world.call(follower, WorkerCall::Command(fault));
    }
    world.write_steadily(200, 50);
    assert!(world.node(leader).is_leader());
    assert_eq!(world.node(leader).term(), term);
}

#[test]
fn the_election_timeout_after_steady_writes_has_its_usual_length() {
    for seed in 0..20 {
        let (mut world, leader) = idle_cluster(seed);
        world.write_steadily(400, 50);
        world.call(leader, WorkerCall::Pause);
        let has_timed_out = |world: &World| NODES.iter().any(|id| world.node(*id).leader() == 0);
        // The last entries left 50 ms ago, and a timeout lasts 10 to 19 ticks of any phase.
        let waited_ms = 50 + world.run_until(has_timed_out);
        assert!((450..=1_010).contains(&waited_ms), "{seed}: {waited_ms}");
    }
}

#[test]
fn the_events_of_a_write_are_published_within_a_tick() {
    for seed in 0..20 {
        let (mut world, leader) = idle_cluster(seed);
        world.put_and_wait();
        // The slower follower may need this long to store the entry.
        world.run_for(15 + 50);
        for node in NODES {
            let sent = world.published_events(node, |what| matches!(what, What::Sent(_)));
            let least = if node == leader { 3 } else { 1 };
            assert!(sent >= least, "seed {seed}, node {node}");
        }
    }
}

#[test]
fn followers_publish_all_events_of_steady_writes_without_delay() {
    for seed in 0..10 {
        let (mut world, leader) = idle_cluster(seed);
        for writes in 1..=100 {
            world.write_steadily(1, 50);
            for follower in NODES.into_iter().filter(|id| *id != leader) {
                let is_append = |what: &What| matches!(what, What::Appended { .. });
                let appends = world.published_events(follower, is_append);
                assert!(appends + 1 >= writes, "seed {seed}: {appends} of {writes}");
            }
        }
    }
}

#[test]
fn a_follower_publishes_within_two_ticks_although_its_leader_is_silent() {
    for seed in 0..20 {
        let (mut world, leader) = idle_cluster(seed);
        world.put_and_wait();
        world.freeze(leader, 300);
        world.run_for(100);
        for follower in NODES.into_iter().filter(|id| *id != leader) {
            let is_append = |what: &What| matches!(what, What::Appended { .. });
            assert_eq!(
                world.published_events(follower, is_append),
                1,
                "seed {seed}"
            );
        }
    }
}

#[test]
fn a_leader_that_is_too_busy_to_record_reports_its_status_ten_times_a_second() {
    let (mut world, leader) = idle_cluster(0);
    world.write_steadily(400, 50);
    let subscription = Subscription::Status { for_ms: 5_000.0 };
    world.send_event(leader, Event::Subscription(subscription));
    world.published.clear();
    world.write_steadily(60, 50);
    let statuses = world
        .published
        .iter()
        .filter(|(node, _, message)| *node == leader && matches!(message, TabMessage::Status(..)));
    assert!(statuses.count() >= 27);
}
