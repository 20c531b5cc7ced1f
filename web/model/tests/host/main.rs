//! Runs the [`Host`](model::worker::host::Host) of each node against a simulated browser, and checks the worker's rules after
//! every event.
//!
//! `HOST_SEEDS=10000` sets the number of random runs, and `HOST_SEED=17` repeats one.

mod locks;
mod rules;
mod saving_work;
mod scenarios;
mod world;

use std::collections::BTreeMap;

use model::protocol::messages::{NodeCommand, WorkerCall};
use model::worker::host::{Event, Phase};
use model::{ApiError, Code, DiskFault};
use tabraft::node::Rules;
use world::{Setup, World};

fn number_from(name: &str) -> Option<u64> {
    Some(std::env::var(name).ok()?.parse().expect(name))
}

#[test]
fn random_events_keep_the_rules() {
    if let Some(seed) = number_from("HOST_SEED") {
        return println!("{:#?}", run(seed).counts);
    }
    let mut total = BTreeMap::<_, u64>::new();
    for seed in 0..number_from("HOST_SEEDS").unwrap_or(300) {
        let world = std::panic::catch_unwind(|| run(seed));
        for (name, count) in world.unwrap_or_else(|_| panic!("HOST_SEED={seed}")).counts {
            *total.entry(name).or_default() += count;
        }
    }
    println!("{total:#?}");
    for name in [
        "fatal event after a sleep",
        "fatal event during a shutdown",
        "fatal event while paused",
        "handover timed out",
        "leader crashed",
        "leader crashed while paused",
        "overslept",
        "shutdown during a write",
        "shutdown while paused",
        "snapshot fetched",
        "stepped down after a pause",
        "stepped down after a sleep",
        "write ended while paused",
    ] {
        assert!(total.contains_key(name), "never: {name}");
    }
}

fn run(seed: u64) -> World {
    let mut random = fastrand::Rng::with_seed(seed);
    let mut setup = Setup::new(random.choice([1, 2, 3, 3, 3, 5]).unwrap());
    setup.seed = seed;
    setup.has_archive = random.u8(..4) == 0;
    setup.live.salvage = random.u8(..4) > 0;
    setup.live.succession = random.u8(..4) > 0;
    setup.live.limits.snapshot_entries = random.u64(5..60);
    setup.live.limits.catchup_entries = random.u64(..8);
    setup.live.limits.apply_per_turn = random.u64(1..20);
    if random.u8(..8) == 0 {
        setup.conditions.rules = Rules::PAPER;
    }
    let mut world = World::new(setup);
    for _ in 0..25 {
        // Bursts make events overlap, and the time between them lets the cluster elect a leader.
        let leader = world.leader().filter(|_| random.bool());
        let victim = leader.unwrap_or(random.u64(1..=world.setup.nodes));
        for _ in 0..random.u8(1..8) {
            let other = random.u64(1..=world.setup.nodes);
            disturb(
                &mut world,
                if random.u8(..4) > 0 { victim } else { other },
                &mut random,
            );
            world.run_for(random.choice([0, 1, 3, 10, 60, 1_500]).unwrap());
        }
        heal(&mut world, |_| random.u8(..4) > 0);
        world.run_for(random.u64(..2_000));
    }
    settle(&mut world);
    world
}

fn disturb(world: &mut World, node: u64, random: &mut fastrand::Rng) {
    let command = WorkerCall::Command;
    world.put();
    world.probe(node);
    match random.u8(..16) {
        0..2 => _ = world.call(node, WorkerCall::Pause),
        2 => _ = world.call(node, WorkerCall::Resume),
        3..5 => _ = world.call(node, WorkerCall::Stop),
        5..7 => world.crash(node),
        7 => world.freeze(node, random.u64(..5_000)),
        8 => world.suspend(node, random.u64(1_000..5_000)),
        9 => world.steal_lock(node),
        10 => {
            let closed = ApiError::new(Code::StorageClosed, "");
            world.send_event(node, Event::Fatal(closed));
        }
        11 => {
            let fault = DiskFault {
                full: random.u8(..3) == 0,
                ..DiskFault::delay(random.f64() * 400.0)
            };
            world.call(node, command(NodeCommand::Disk(fault)));
        }
        12 => _ = world.call(node, command(NodeCommand::Snapshot)),
        13 => _ = world.call(node, WorkerCall::Campaign),
        14 => {
            let (live, conditions) = (world.setup.live, world.setup.conditions);
            world.call(node, WorkerCall::Update(Vec::new(), live, conditions));
        }
        _ => world.send_event(node, Event::Message(vec![random.u8(..); 40])),
    }
}

fn heal(world: &mut World, mut is_chosen: impl FnMut(u64) -> bool) {
    for node in (1..=world.setup.nodes).filter(|node| is_chosen(*node)) {
        if !world.workers.contains_key(&node) {
            world.start(node);
        }
        world.call(node, WorkerCall::Resume);
        world.call(
            node,
            WorkerCall::Command(NodeCommand::Disk(DiskFault::default())),
        );
    }
}

/// Once the faults are over, each shutdown ends, each lock is released, and all nodes have every acknowledged write.
fn settle(world: &mut World) {
    let thaws = world.workers.values().map(|worker| worker.frozen_until_ms);
    world.run_for(thaws.max().unwrap_or(0).saturating_sub(world.now_ms));
    for _ in 0..3 {
        heal(world, |_| true);
        world.run_for(6_000);
    }
    let leader = world.put_and_wait();
    world.run_for(1_000);
    let watches = world.setup.live.succession || world.setup.live.salvage;
    for id in 1..=world.setup.nodes {
        let host = &world.workers[&id].host;
        assert_eq!(
            host.phase(),
            Phase::Running,
            "node {id} is still shutting down"
        );
        for key in &world.acknowledged {
            assert!(
                host.node().store().get(key).is_some(),
                "node {id} lacks {key}"
            );
        }
        let watched = Vec::from_iter((watches && id != leader).then_some(leader));
        assert_eq!(
            world.locks.wanted_by(id),
            watched,
            "node {id} has the wrong locks"
        );
    }
}
