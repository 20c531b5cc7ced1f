use tabraft::sim::flapping::Flapping;

use super::cast::Cast;
use super::link::{Link, NAME_MAX, Named, query_and_fragment, run_name};
use super::visit::{Queue, Visit};
use super::*;
use crate::settings::address::Address;
use crate::settings::{Durability, Revive};
use crate::{FaultyLink, NodeStatus, Role, State, Status};

/// A link of version 1 with every action. People have such links, so never change this one or its meaning.
const VERSION_1: &str = "?begin#repeat=1/nodes=5,durability=relaxed,tick_ms=70,revive=manual,writes=20,seconds=60.5,shortened=1\
    /0:disk:leader:delay_ms=200,fail_next=2,full=1/1.5:disk:step1/5:set:pre_vote=off,tick_ms=50\
    /10:impair:follower-rest:down_ms=2000,up_ms=1500/11:cut:leader,follower-rest/12:heal:rest-to-step5.2\
    /13:impair:leader-to-step4:loss_pct=0.5,duplicate_pct=2,delay_ms=30,jitter_ms=4/14:heal/15:writes:0/16:add\
    /17:promote:step10/18:crash:leader,follower/19:restart:step12,step12.2/20:stop:leader/21:pause:follower/22:resume:step15\
    /23:wipe:step14/24:replace:step14/25:damage_wal:follower/26:damage_snapshot:follower/27:lead:follower/28:remove:leader&end";

/// The same for a pair. The second name is "<b>Café & cure</b>".
const VERSION_2: &str = "?begin#repeat=2/nodes=3,pre_vote=off,seconds=20/5:crash:leader/6:restart:step1\
    /versus/name=PGI-Q2Fmw6kgJiBjdXJlPC9iPg/nodes=5,writes=1,seconds=9&end";

fn open_link(link: &str) -> Result<Link, String> {
    Link::of_address(&Address::read(link)).expect("the link has a plan")
}

fn open(link: &str) -> Result<Plan, String> {
    Ok(open_link(link)?.plan(0).clone())
}

fn refusal(steps: &str) -> String {
    open(&format!("?begin#repeat=1/seconds=60/{steps}&end")).unwrap_err()
}

fn of_step(number: usize, place: usize) -> Node {
    let step = number - 1;
    Node::OfStep { step, place }
}

#[test]
fn a_link_of_version_1_keeps_its_meaning() {
    use Node::{Follower, Leader};
    let plan = open(VERSION_1).unwrap();
    let settings = Settings {
        nodes: 5,
        durability: Durability::Relaxed,
        tick_ms: 70,
        revive: Revive::Manual,
        ..Settings::default()
    };
    assert_eq!(plan.settings, settings);
    assert_eq!(
        (plan.writes, plan.duration_ms, plan.is_shortened),
        (Some(WriteRate::Fast), 60_500, true)
    );
    let links = |from: &[Node], to: &[Node], is_two_way, fault| {
        let (from, to) = (from.to_vec(), to.to_vec());
        Action::Links(
            Ways {
                from,
                to,
                is_two_way,
            },
            fault,
        )
    };
    let one = |verb, node| Action::Nodes(verb, vec![node]);
    let bad_disk = DiskFault {
        delay_ms: 200.0,
        fail_next: 2,
        full: true,
    };
    let bad_link = LinkFault {
        loss_pct: 0.5,
        duplicate_pct: 2.0,
        delay_ms: 30.0,
        jitter_ms: 4.0,
        flapping: None,
    };
    let actions = [
        Action::Disk(Leader, bad_disk),
        Action::Disk(of_step(1, 0), DiskFault::default()),
        Action::Configure(Change::of(&[("pre_vote", "off"), ("tick_ms", "50")])),
        links(
            &[Follower],
            &[],
            true,
            LinkFault::flapping(Flapping::new(2_000, 1_500)),
        ),
        links(&[Leader, Follower], &[], true, LinkFault::CUT),
        links(&[], &[of_step(5, 1)], false, LinkFault::default()),
        links(&[Leader], &[of_step(4, 0)], false, bad_link),
        Action::HealAll,
        Action::Writes(None),
        Action::AddLearner,
        one(Verb::Promote, of_step(10, 0)),
        Action::Nodes(Verb::Crash, vec![Leader, Follower]),
        Action::Nodes(Verb::Restart, vec![of_step(12, 0), of_step(12, 1)]),
        one(Verb::ShutDown, Leader),
        one(Verb::Pause, Follower),
        one(Verb::Resume, of_step(15, 0)),
        one(Verb::Wipe, of_step(14, 0)),
        one(Verb::Replace, of_step(14, 0)),
        one(Verb::DamageWal, Follower),
        one(Verb::DamageSnapshot, Follower),
        one(Verb::Lead, Follower),
        one(Verb::Remove, Leader),
    ];
    assert_eq!(
        Vec::from_iter(plan.steps.iter().map(|step| step.action.clone())),
        actions
    );
    assert_eq!(
        [0, 1, 21].map(|step| plan.steps[step].at_ms),
        [0, 1_500, 28_000]
    );
    let text = Link::from(plan).write().unwrap();
    assert_eq!(query_and_fragment(&text), VERSION_1);
}

#[test]
fn a_link_of_version_2_keeps_its_meaning() {
    let named = |plan, name: &str| Named {
        plan: Plan::parse(plan).unwrap(),
        name: name.to_owned(),
    };
    let pair = Link::Pair(Box::new([
        named(
            "1/pre_vote=off,seconds=20/5:crash:leader/6:restart:step1",
            "",
        ),
        named("1/nodes=5,writes=1,seconds=9", "<b>Café & cure</b>"),
    ]));
    assert_eq!(query_and_fragment(&pair.write().unwrap()), VERSION_2);
    assert_eq!(open_link(VERSION_2), Ok(pair));
}

#[test]
fn a_name_is_one_short_line() {
    assert_eq!(run_name(" a\n\u{0}b "), "a  b");
    assert_eq!(run_name(&"é".repeat(999)).chars().count(), NAME_MAX);
}

/// A link leaves out the settings that have their defaults. If a default changes, version 1 must keep the one in this list.
#[test]
fn version_1_keeps_its_defaults() {
    let spelled_out = "1/seconds=1,nodes=3,archive=off,durability=strict,tick_ms=50,snapshot_entries=10000,\
        snapshot_bytes=67108864,catchup_entries=5000,salvage=on,succession=on,revive=auto,disk_handover=on,sit_out_ticks=6,step_down_ticks=200,\
        reopen_ticks=1200,rules=production,pre_vote=auto,check_quorum=auto,link_delay_ms=0,link_loss_pct=0";
    assert_eq!(
        Plan::parse(spelled_out).unwrap(),
        Plan::parse("1/seconds=1").unwrap()
    );
}

#[test]
fn a_link_with_anything_but_steps_is_refused() {
    for (steps, why) in [
        ("1:put:city=Oslo", "Step 1 is invalid: “put” is unknown"),
        (
            "1:heal/2:eval:alert(1)",
            "Step 2 is invalid: “eval” is unknown",
        ),
        ("<script>alert(1)</script>", "is no step"),
        ("1:set:key=city", "a link can't set “key”"),
        ("1:set:cluster=demo", "a link can't set “cluster”"),
        ("1:set:endpoints=x", "a link can't set “endpoints”"),
        ("1:set:nodes=5", "nodes can't change while the cluster runs"),
        ("1:set:tick_ms=1", "tick_ms must be a whole number from 10"),
        ("1:crash:2", "“2” is no node"),
        ("1:crash", "“crash” has the wrong number of arguments"),
        ("1:restart:step1", "no earlier step has the node step1"),
        (
            "1:crash:leader/2:restart:step1.2",
            "no earlier step has the node step1.2",
        ),
        ("1:cut:rest-rest", "are no links"),
        (
            "1:impair:leader-rest:down_ms=2000",
            "must both be at least 50",
        ),
        (
            "1:disk:leader:delay_ms=NaN",
            "delay_ms must be a number from 0 to 60000",
        ),
        ("1:writes:1000", "must be 0, 1 or 20"),
        ("2:heal/1:heal", "before that of the previous step"),
        ("61:heal", "after the end"),
    ] {
        assert!(refusal(steps).contains(why), "{steps}: {}", refusal(steps));
    }
    for (link, why) in [
        (
            "#repeat=1/seconds=5,cluster=demo",
            "a link can't set “cluster”",
        ),
        (
            "?cluster=demo#repeat=1/seconds=5",
            "can't have the parameter “cluster”",
        ),
        (
            "#repeat=1/seconds=5&open=x",
            "can't have the parameter “open”",
        ),
        (
            "?room=abc#repeat=1/seconds=5",
            "can't have the parameter “room”",
        ),
        ("#repeat=3/anything", "needs a newer version"),
        ("#repeat=2/seconds=5", "lacks its second run"),
        (
            "#repeat=2/name=_w/seconds=5/versus/seconds=5",
            "name of a run is damaged",
        ),
        (
            "#repeat=2/seconds=5/versus/seconds=5/versus/seconds=5",
            "is no step",
        ),
        (
            "#repeat=2/seconds=5/1:crash:leader/versus/seconds=5/2:restart:step1",
            "no earlier step",
        ),
        ("#repeat=", "must begin with its version"),
        ("#repeat=1/nodes=3", "lacks the duration"),
        ("?begin#repeat=1/seconds=5/1:heal", "lost its end"),
    ] {
        let refusal = open(link).unwrap_err();
        assert!(refusal.contains(why), "{link}: {refusal}");
    }
    assert!(open("?utm_source=mail&host=2#repeat=1/seconds=5").is_ok());
}

#[test]
fn a_link_has_limits() {
    let with_steps = |count| Link::parse(&format!("1/seconds=600{}", "/1:heal".repeat(count)));
    assert!(with_steps(STEPS_MAX).is_ok());
    assert_eq!(
        with_steps(STEPS_MAX + 1).unwrap_err(),
        "It has 101 steps, but a link can have at most 100."
    );
    assert!(with_steps(100_000).unwrap_err().contains("longer than"));
    assert!(
        Plan::parse("1/seconds=601")
            .unwrap_err()
            .contains("from 0 to 600 seconds")
    );
}

#[test]
fn a_tab_that_changes_its_url_keeps_the_plan_in_the_fragment() {
    let mut address = Address::read(VERSION_1);
    address.set("host", "1");
    let written = address.write();
    assert!(written.starts_with("?begin&host=1#repeat="), "{written}");
    assert_eq!(open(&written), open(VERSION_1));
}

#[test]
fn undo_always_leads_back_to_the_link() {
    let mut visit = Visit::new("link");
    (0..200).for_each(|number| visit.change(number.to_string()));
    visit.undo();
    assert_eq!(visit.steps, "198");
    let mut presses = 0;
    while visit.can_undo() {
        visit.undo();
        presses += 1;
    }
    assert_eq!((visit.steps.as_str(), presses), ("link", 49));
}

#[test]
fn a_new_run_is_compared_with_the_baseline() {
    let one = Queue::of_link(&open_link(VERSION_1).unwrap());
    let mut visit = Visit::default();
    visit.on_kept(1, &one, None);
    assert_eq!((visit.experiment, visit.ticked.len()), (Some(1), 0));
    visit.on_kept(2, &one, Some(1));
    assert_eq!(visit.ticked, [1, 2]);
    visit.on_kept(3, &one, Some(2));
    assert_eq!(visit.ticked, [2, 3]);
    visit.toggle(1);
    assert_eq!(visit.ticked, [1, 2]);

    // The runs of a pair are compared with each other.
    let pair = Queue::of_link(&open_link(VERSION_2).unwrap());
    visit.on_kept(4, &pair, Some(1));
    visit.on_kept(5, &pair.next().unwrap(), Some(2));
    assert_eq!((visit.experiment, visit.ticked), (Some(1), vec![4, 5]));
}

fn cluster(size: u64, leader: u64) -> Status {
    let node = |id| NodeStatus {
        state: State::Running,
        role: if id == leader {
            Role::Leader
        } else {
            Role::Follower
        },
        voters: Vec::from_iter(1..=size),
        ..NodeStatus::unknown(id)
    };
    Status {
        leader,
        nodes: (1..=size).map(node).collect(),
        ..Status::default()
    }
}

#[test]
fn roles_follow_whichever_node_leads() {
    for leader in 1..=5 {
        let (status, mut cast) = (cluster(5, leader), Cast::default());
        let roles = [Node::Follower, Node::Leader, Node::Follower];
        let ids = cast.choose(&roles, &status, &[]).unwrap();
        assert!(ids[1] == leader && ids[0] != leader && ids[2] != leader && ids[0] != ids[2]);
        cast.push(ids.clone());
        let later = cast
            .choose(&[Node::Follower, of_step(1, 2)], &status, &[])
            .unwrap();
        assert!(
            !ids.contains(&later[0]) && later[1] == ids[2],
            "{ids:?} {later:?}"
        );
    }
}

#[test]
fn a_follower_is_a_healthy_one_if_there_is_any() {
    let follower = |status: &Status, faults: &[FaultyLink]| {
        Cast::default().choose(&[Node::Follower], status, faults)
    };
    let mut status = cluster(3, 3);
    let cut_off = FaultyLink::around(1, &[1, 2, 3], LinkFault::CUT);
    assert_eq!(follower(&status, &cut_off), Ok(vec![2]));
    status.nodes[0].disk_fault = DiskFault::delay(200.0);
    assert_eq!(follower(&status, &[]), Ok(vec![2]));
    status.nodes[1].state = State::Stopped;
    assert_eq!(follower(&status, &[]), Ok(vec![1]));
}

#[test]
fn a_role_that_no_node_fits_has_a_reason() {
    let (mut status, mut cast) = (cluster(2, 1), Cast::default());
    cast.push(vec![1]);
    let why = |roles: &[Node], status: &Status| cast.choose(roles, status, &[]).unwrap_err();
    assert_eq!(
        why(&[Node::Follower; 2], &status),
        "Too few followers are running."
    );
    assert!(why(&[Node::Leader, of_step(1, 0)], &status).contains("node 1 has two of its roles"));
    status.nodes[0].state = State::Paused;
    assert_eq!(why(&[Node::Leader], &status), "The cluster has no leader.");
}

#[test]
fn the_rest_are_the_members_that_a_step_does_not_name() {
    let directions =
        |text: &str, named: &[u64]| match &Plan::parse(&format!("1/seconds=1/0:cut:{text}"))
            .unwrap()
            .steps[0]
            .action
        {
            Action::Links(ways, _) => ways.directions(named, &[1, 2, 3]),
            other => panic!("{other:?}"),
        };
    assert_eq!(directions("rest-to-leader", &[2]), [(1, 2), (3, 2)]);
    assert_eq!(directions("leader-to-follower", &[2, 3]), [(2, 3)]);
    assert_eq!(
        directions("leader,follower-rest", &[2, 3]),
        [(2, 1), (1, 2), (3, 1), (1, 3)]
    );
}
