//! The paper's rules keep every guarantee, and give the paper's answers. `PAPER_SEEDS=100000` runs that many seeds.

use tabraft::node::{Input, Limits, Node, Reason, Role, Rules};
use tabraft::sim::campaign::Scenario;
use tabraft::sim::disk::Durability;
use tabraft::sim::network::LinkFault;
use tabraft::sim::origin::Origin;
use tabraft::sim::{Settings, World};
use tabraft::wire::{Address, Ask, Body, Envelope, MemberChange, Request};

const FIGURE_7: &str = "1114455666 111445566 1114 11144556666 111445566677 1114444 11122233333";

fn empty(tick_ms: Option<u64>) -> World {
    World::new(Settings {
        seed: 1,
        cluster: 0xc1,
        limits: Limits::default(),
        tick_ms,
        origin: Origin::default(),
        durability: Durability::Strict,
    })
}

fn world(rules: Rules, logs: &str, tick_ms: Option<u64>) -> World {
    let terms = |log: &str| log.bytes().map(|digit| u64::from(digit - b'0')).collect();
    let mut world = empty(tick_ms);
    world.set_rules(rules);
    world.add_logs(&Vec::from_iter(logs.split(' ').map(terms)));
    world
}

/// Five nodes, of which node 1 leads term 2.
fn led(rules: Rules) -> World {
    let mut world = world(rules, "1 1 1 1 1", Some(50));
    world.expire_timer(1);
    world.run(400);
    assert!(node(&world, 1).is_leader());
    world
}

fn node(world: &World, id: u64) -> &Node {
    assert_eq!(world.replicas.violations(), [""; 0]);
    world.hosts[&id].node().unwrap()
}

fn split_off(world: &mut World, side: &[u64]) {
    let cut = LinkFault {
        loss_pct: 100,
        duplicate_pct: 0,
        delay_ms: 0,
        jitter_ms: 0,
        flapping: None,
    };
    for &a in side {
        for b in (1..=5).filter(|id| !side.contains(id)) {
            world.network.faulty.extend([((a, b), cut), ((b, a), cut)]);
        }
    }
    world.run(5_000);
}

#[test]
fn every_guarantee_holds() {
    let seeds = std::env::var("PAPER_SEEDS").map_or(1_500, |text| text.parse().unwrap());
    let failure = |seed| {
        Some((seed, Scenario::of(seed).play_with(Rules::PAPER).violation?))
            .inspect(|it| println!("{it:?}"))
    };
    // The seeds before these run with production rules.
    let half = |first: u64| Vec::from_iter((first..5_000 + seeds).step_by(2).filter_map(failure));
    let failures = std::thread::scope(|scope| {
        let odd = scope.spawn(|| half(5_001));
        [half(5_000), odd.join().unwrap()].concat()
    });
    assert_eq!(failures, []);
}

#[test]
fn pre_vote_and_the_check_of_the_quorum_can_be_switched_singly() {
    for seed in 0..80 {
        let mut rules = Rules::PAPER;
        (rules.is_paper, rules.pre_vote, rules.check_quorum) =
            (seed & 1 > 0, seed & 2 > 0, seed & 4 > 0);
        assert_eq!(
            Scenario::of(seed).play_with(rules).violation,
            None,
            "seed {seed}, {rules:?}"
        );
    }
}

#[test]
fn a_leader_without_a_majority_leads_until_it_hears_of_a_later_term() {
    for rules in [Rules::PAPER, Rules::PRODUCTION] {
        let mut world = led(rules);
        split_off(&mut world, &[1, 2]);
        assert_eq!(node(&world, 1).is_leader(), rules.is_paper);
        world.network.faulty.clear();
        world.run(300);
        assert_eq!(node(&world, 1).role(), Role::Follower);
    }
}

#[test]
fn followers_that_were_split_off_depose_the_leader() {
    for rules in [Rules::PAPER, Rules::PRODUCTION] {
        let mut world = led(rules);
        split_off(&mut world, &[4, 5]);
        assert_eq!(node(&world, 5).term() > 5, rules.is_paper);
        world.network.faulty.clear();
        world.run(100);
        assert_eq!(node(&world, 1).term() > 5, rules.is_paper);
    }
}

#[test]
fn without_pre_vote_a_new_voter_learns_the_term_of_a_voter_that_does_not_know_it() {
    let mut rules = Rules::PRODUCTION;
    rules.pre_vote = false;
    let mut world = world(rules, "1 1 1", Some(50));
    world.expire_timer(1);
    world.run(400);
    world.network.partition(&[1, 2], &[3]);
    world.add_joiner(4);
    for (id, change) in (1..).zip([MemberChange::AddLearner(4), MemberChange::AddVoter(4)]) {
        let ask = Ask::ChangeMembership(vec![change]);
        let envelope = Envelope {
            cluster: 0xc1,
            from: Address::Client(1),
            body: Body::Requests(vec![Request { id, ask }]),
        };
        world.send(envelope, Address::Node(1));
        world.run(60_000);
    }
    assert_eq!(node(&world, 4).membership().voters, [1, 2, 3, 4]);
    // Only node 4 reaches a majority, and that includes node 3.
    world.crash(1, false);
    let has_won = (0..600).any(|_| {
        world.run(50);
        node(&world, 4).is_leader()
    });
    assert!(has_won);
}

#[test]
fn only_a_timeout_starts_an_election() {
    let mut world = world(Rules::PAPER, "1 1 1", None);
    world.input(1, Input::Campaign);
    world.input(1, Input::Succeed(2));
    assert_eq!(node(&world, 1).term(), 1);
}

#[test]
fn in_figure_7_four_nodes_can_win_and_the_others_stay_candidates() {
    for id in 1..=7 {
        let mut world = world(Rules::PAPER, FIGURE_7, None);
        world.expire_timer(id);
        world.run(1_000);
        let log = |id| Vec::from_iter(node(&world, id).log().iter());
        if [1, 2, 4, 5].contains(&id) {
            assert!(node(&world, id).is_leader() && (1..=7).all(|other| log(other) == log(id)));
        } else {
            assert_eq!(node(&world, id).role(), Role::Candidate);
            let (_, refused) = node(&world, 5).refusals().last().unwrap();
            assert_eq!(refused.reason, Reason::NewerLog { index: 12, term: 7 });
        }
    }
}

#[test]
fn only_the_copy_of_a_leader_leads_on() {
    let real = led(Rules::PRODUCTION);
    let mut copy = empty(Some(50));
    copy.add_copies(
        real.hosts
            .iter()
            .map(|(id, host)| (*id, host.disk.tables.clone()))
            .collect(),
    );
    copy.resume_copies(&[2, 1], &[]);
    for ms in [0, 3_000] {
        copy.run(ms);
        assert!(
            (1..=5)
                .map(|id| node(&copy, id))
                .all(|it| (it.leader(), it.term(), it.commit()) == (1, 2, 2))
        );
    }
}

#[test]
fn only_a_granted_vote_restarts_the_election_timer() {
    let mut world = world(Rules::PAPER, "1 1 11 11 11", None);
    for id in [2, 3, 3, 3] {
        world.input(id, Input::Tick);
    }
    let before = node(&world, 3).election();
    world.expire_timer(1);
    world.run(1_000);
    let [voter, refuser] = [2, 3].map(|id| node(&world, id));
    assert_eq!((voter.term(), voter.election().elapsed), (2, 0));
    assert_eq!((refuser.term(), refuser.election()), (2, before));
    assert_eq!(before.elapsed, 3);
}
