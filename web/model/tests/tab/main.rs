//! Runs two to four [`Tab`](model::tab::Tab)s in a simulated browser, while visitors act in all of them at once, and checks
//! the rules in `rules.rs`.
//!
//! `TAB_SEEDS=10000` sets the number of random runs, and `TAB_SEED=17` repeats one. A run that fails prints its steps.

mod locks;
mod other_kinds;
mod rules;
mod scenarios;
mod workers;
mod world;

use std::collections::BTreeMap;

use locks::{Mode, Name};
use model::cluster::state::ClusterRecord;
use model::protocol::messages::{FromWorker, NodeCall};
use model::settings::{Hosting, Revive};
use model::tab::Command;
use model::{ApiError, Code};
use world::{Agent, PageId, World};

fn number_from(name: &str) -> Option<u64> {
    Some(std::env::var(name).ok()?.parse().expect(name))
}

fn call(node: u64, call: NodeCall) -> Command {
    Command::Call {
        node,
        call,
        timeout_ms: None,
    }
}

#[test]
fn random_visitors_keep_the_rules() {
    if let Some(seed) = number_from("TAB_SEED") {
        return println!("{}", run(seed).steps.join("\n"));
    }
    let mut total = BTreeMap::<_, u64>::new();
    for seed in 0..number_from("TAB_SEEDS").unwrap_or(150) {
        let world = std::panic::catch_unwind(|| run(seed));
        for (name, count) in &world.unwrap_or_else(|_| panic!("TAB_SEED={seed}")).counts {
            *total.entry(*name).or_default() += count;
        }
    }
    println!("{total:#?}");
    for name in [
        "a command timed out",
        "a node had to stay paused",
        "a node had to stay stopped",
        "a spare took a node",
    ] {
        assert!(total.contains_key(name), "never: {name}");
    }
}

fn run(seed: u64) -> World {
    let mut random = fastrand::Rng::with_seed(!seed);
    let revive = random.choice([Revive::Auto, Revive::All, Revive::All, Revive::Manual]);
    let mut world = World::new(seed, random.u64(2..=3), revive.unwrap());
    let first = world.open(Hosting::Auto);
    for node in world.record.to_run() {
        world.give(first, Command::Host(node));
    }
    for _ in 0..3 {
        world.slow_percent = random.choice([0, 3, 20]).unwrap();
        // Most of the actions are about one node, so that they overlap.
        let victim = random.choice(world.record.members.clone()).unwrap();
        for _ in 0..random.u8(3..20) {
            while world.pages.len() < 2 {
                open_page(&mut world, victim);
            }
            let other = random
                .choice(Vec::from_iter(world.disks.keys().copied()))
                .unwrap();
            let page = random
                .choice(Vec::from_iter(world.pages.keys().copied()))
                .unwrap();
            let node = if random.u8(..4) > 0 { victim } else { other };
            if random.u8(..5) < 3 {
                command(&mut world, page, node);
            } else {
                disturb(&mut world, page, node);
            }
            world.run_for(random.choice([0, 1, 3, 10, 30, 100, 1_000]).unwrap());
        }
        if world.pages.is_empty() {
            world.open(Hosting::Auto);
        }
        world.settle();
        if random.bool() {
            world.start_all();
        }
    }
    world.start_all();
    world.settle();
    world
}

fn open_page(world: &mut World, node: u64) {
    if world.random.bool() && world.record.members.contains(&node) {
        let page = world.open(Hosting::Nodes(vec![node]));
        world.give(page, Command::TakeOver(node));
    } else {
        let host = world
            .random
            .choice([Hosting::Auto, Hosting::Auto, Hosting::None]);
        world.open(host.unwrap());
    }
}

/// What a visitor can press.
fn command(world: &mut World, page: PageId, node: u64) {
    if world.is_frozen(page) {
        return;
    }
    let command = match world.random.u8(..14) {
        0..3 => call(node, NodeCall::Crash),
        3..6 => Command::Stop(node),
        6..8 => Command::Start(node),
        8 => match world.pages[&page].tab.cluster().open_tab_of(node) {
            Some(tab) => Command::StartIn(node, tab.clone()),
            None => Command::Start(node),
        },
        9 => Command::TakeOver(node),
        10 => call(node, NodeCall::Pause { ms: None }),
        11 => call(node, NodeCall::Pause { ms: Some(2_000.0) }),
        12 => call(node, NodeCall::Resume),
        _ => call(node, NodeCall::Sync),
    };
    world.give(page, command);
}

/// What happens to tabs, workers, disks and the members.
fn disturb(world: &mut World, page: PageId, node: u64) {
    let is_awake = |agent: &Agent| matches!(agent, Agent::Worker(of, _) if !world.is_frozen(*of));
    let (host, is_frozen) = (world.host_of(node).filter(is_awake), world.is_frozen(page));
    let is_killed = is_frozen || world.random.bool();
    match (world.random.u8(..20), host) {
        (0..3, _) if world.pages.len() < 4 => open_page(world, node),
        (3..5, _) => world.close(page, is_killed),
        (5..7, _) => {
            // A reloaded page takes its nodes back. It has read the record before it decides that.
            let (hosted, host) = (
                world.pages[&page].tab.here(),
                world.pages[&page].host.clone(),
            );
            world.close(page, is_killed);
            let (page, to_run) = (world.open(host), world.record.to_run());
            world.run_for(10);
            for node in hosted.into_iter().filter(|node| to_run.contains(node)) {
                world.give(page, Command::Host(node));
            }
        }
        (7..11, _) => {
            let ms = world.random.choice([20, 300, 3_000, 8_000]).unwrap();
            world.freeze(page, ms);
        }
        (11..13, _) => {
            let ms = world.random.u64(..9_000);
            world.note(format!("the disk of node {node} hangs for {ms} ms"));
            world.disks.get_mut(&node).unwrap().hangs_until_ms = world.now_ms + ms;
        }
        (13, Some(host)) => {
            world.give_up(
                host,
                FromWorker::Failed(ApiError::new(Code::StorageFull, "")),
            );
        }
        (14, Some(host)) => world.give_up(host, FromWorker::Overslept { ms: 60_000.0 }),
        (15, Some(host)) => {
            world.note(format!("the browser ends {host:?}"));
            world.fall_silent(host);
        }
        (16, _) => {
            world.note(format!("a script steals the lock of node {node}"));
            world.request(Agent::Thief, Name::Node(node), Mode::Steal, None);
        }
        (17, _) if !is_frozen && world.disks.len() < 5 => {
            let node = world.record.next_id;
            world.note(format!("node {node} is added"));
            world.record.take_off(node);
            world.record.members.push(node);
            world.disks.insert(node, Default::default());
            world.announce_record(page);
            world.give(page, Command::Host(node));
        }
        (18, _) if !is_frozen && world.record.members.len() > 2 => {
            world.note(format!("node {node} is removed"));
            world.record.take_off(node);
            ClusterRecord::put_on(&mut world.record.removed, node);
            world.announce_record(page);
        }
        (19, _) if world.random.u8(..4) == 0 => {
            world.note(format!("the disk of node {node} is damaged"));
            world.disks.get_mut(&node).unwrap().is_lost = true;
        }
        _ => {}
    }
}
