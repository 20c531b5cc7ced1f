//! Changes plans as the card does.

use crate::repeat::check::{Problem, problems};
use crate::repeat::difference::contrast;
use crate::repeat::edit::{Edit, apply, for_card};
use crate::repeat::fields::{Input, Key, Part, fields};
use crate::repeat::kind::KINDS;
use crate::repeat::names::Names;
use crate::repeat::words;
use model::experiments::repeat::Plan;
use model::experiments::repeat::cast::Cast;
use model::experiments::repeat::link::Link;

struct Card(Link);

impl Card {
    fn new(plan: &str) -> Self {
        Self(Link::parse(&format!("1/{plan}")).unwrap())
    }

    fn plan(&self) -> &Plan {
        self.0.plan(0)
    }

    fn edit(&mut self, edit: Edit) -> Result<Option<Part>, String> {
        let (text, part) = apply(&self.0, 0, &edit)?;
        self.0 = Link::parse(&text).unwrap();
        Ok(part)
    }

    /// Types into the field with this test id, or chooses from it by the label.
    fn enter(&mut self, part: Part, hook: &str, text: &str) -> Result<Option<Part>, String> {
        let all = fields(self.plan(), part);
        let field = all
            .iter()
            .find(|field| field.key.hook() == format!("plan-{hook}"))
            .unwrap();
        let value = match &field.input {
            Input::List(choices) => {
                &choices
                    .iter()
                    .find(|it| it.label == text)
                    .expect(text)
                    .value
            }
            _ => text,
        };
        self.edit(Edit::Enter(part, field.key, value.to_owned()))
    }

    fn lines(&self) -> Vec<String> {
        words::steps(self.plan())
            .into_iter()
            .map(|line| line.text)
            .collect()
    }
}

#[test]
fn a_node_has_one_name_in_the_whole_plan() {
    let card = Card::new(
        "nodes=5,seconds=9/1:crash:leader,follower/2:restart:step1.2/3:impair:leader-step2:delay_ms=120\
         /4:pause:follower/5:add/6:promote:step5/7:restart:step1",
    );
    assert_eq!(
        card.lines(),
        [
            "Crash leader L and follower X",
            "Restart follower X",
            "Give the link between the leader and follower X 120 ms delay",
            "Pause follower Y",
            "Add new node N as a learner",
            "Promote new node N",
            "Restart leader L",
        ]
    );
    let mut cast = Cast::default();
    cast.push(vec![3, 1]);
    let names = Names::new(card.plan());
    assert_eq!(
        names.letters(&cast),
        [(3, "L".to_owned()), (1, "X".to_owned())]
    );
    assert_eq!(
        names.sentence(&cast),
        "Leader L is node 3, and follower X is node 1."
    );
}

#[test]
fn later_steps_follow_another_victim() {
    let mut card =
        Card::new("seconds=9/1:pause:follower/2:resume:step1/3:crash:follower/4:restart:step3");
    card.enter(Part::Step(2), "node-0", "the leader").unwrap();
    assert_eq!(card.lines()[2..], ["Crash leader L", "Restart leader L"]);
    card.enter(Part::Step(2), "node-0", "follower X").unwrap();
    assert_eq!(
        card.lines()[2..],
        ["Crash follower X", "Restart follower X"]
    );
    // A step that only refers to a node changes alone.
    card.enter(Part::Step(2), "node-0", "another follower")
        .unwrap();
    assert_eq!(
        card.lines()[2..],
        ["Crash follower Y", "Restart follower X"]
    );
}

#[test]
fn nodes_keep_their_identity_when_steps_move_or_go() {
    let mut card = Card::new(
        "seconds=9/1:heal/2:crash:leader/3:pause:follower/4:restart:step2/5:resume:step3",
    );
    card.edit(Edit::Delete(0)).unwrap();
    let before = card.plan().clone();
    assert_eq!(
        card.enter(Part::Step(0), "time", "12,5 s"),
        Ok(Some(Part::Step(3)))
    );
    assert_eq!(
        card.lines(),
        [
            "Pause follower X",
            "Restart leader L",
            "Resume follower X",
            "Crash leader L"
        ]
    );
    assert_eq!(card.plan().duration_ms, 17_500);
    card.enter(Part::Step(3), "time", "2").unwrap();
    assert_eq!(card.plan().steps, before.steps);
}

#[test]
fn a_new_step_repairs_the_last_one() {
    let mut card = Card::new("seconds=5");
    for _ in 0..3 {
        card.edit(Edit::Add).unwrap();
    }
    card.enter(Part::Step(2), "kind", "Delay messages").unwrap();
    card.enter(Part::Step(2), "delay", "0.3 s").unwrap();
    card.enter(Part::Step(2), "to-0", "leader L").unwrap();
    card.enter(Part::Step(2), "direction", "only this one")
        .unwrap();
    card.edit(Edit::Add).unwrap();
    card.enter(Part::Start, "pre-vote", "").unwrap();
    card.enter(Part::Start, "nodes", "5").unwrap();
    assert_eq!(
        card.plan().write(),
        "1/nodes=5,pre_vote=off,seconds=25/5:crash:leader/10:restart:step1/15:impair:follower-to-step1:delay_ms=300/20:heal"
    );
}

#[test]
fn repeated_presses_restart_each_node_once() {
    let mut card = Card::new("nodes=5,seconds=5/1:stop:leader/3:restart:step1");
    for _ in 0..8 {
        card.edit(Edit::Add).unwrap();
    }
    let faults = Vec::from_iter(card.lines().into_iter().step_by(2));
    let nodes = [
        "leader L",
        "follower X",
        "follower Y",
        "follower Z",
        "leader M",
    ];
    assert_eq!(faults, nodes.map(|node| format!("Shut down {node}")));
    assert_eq!(
        (card.plan().steps[9].at_ms, card.plan().duration_ms),
        (19_000, 21_000)
    );
    assert!(problems(card.plan()).iter().all(Option::is_none));
    // One of the four other nodes leads by then.
    card.enter(Part::Step(8), "node-0", "another follower")
        .unwrap();
    assert_eq!(problems(card.plan())[8], Some(Problem::NoFreshFollower));
}

#[test]
fn own_actions_begin_with_their_first_fault() {
    let for_card = |plan| for_card(Card::new(plan).plan().clone()).write();
    assert_eq!(
        for_card(
            "seconds=40/5:set:pre_vote=off/9:writes:1/21.5:crash:leader/25:set:tick_ms=20/30:restart:step3"
        ),
        "1/nodes=3,pre_vote=off,writes=1,seconds=24/5:crash:leader/8.5:set:tick_ms=20/13.5:restart:step1"
    );
    assert_eq!(
        for_card("seconds=10/5:set:pre_vote=off"),
        "1/nodes=3,writes=20,seconds=10/5:set:pre_vote=off"
    );
}

#[test]
fn a_refused_change_says_why() {
    let mut card = Card::new("archive=on,seconds=9/5:impair:leader-rest:delay_ms=9");
    for (part, hook, typed, why) in [
        (Part::End, "time", "4", "from 5 to 600 s"),
        (Part::Step(0), "time", "soon", "from 0 to 600 s"),
        (Part::Step(0), "delay", "0", "more than 0"),
        (
            Part::Start,
            "durability",
            "relaxed",
            "must flush every write",
        ),
    ] {
        let refusal = card.enter(part, hook, typed).unwrap_err();
        assert!(refusal.contains(why), "{refusal}");
    }
    let refusal = std::iter::repeat_with(|| card.edit(Edit::Add))
        .take(200)
        .find_map(Result::err);
    assert!(refusal.unwrap().contains("at most 100"));
}

/// Whatever is chosen or typed, the link gives back the plan that the card shows, and the field shows what was chosen.
#[test]
fn any_plan_of_the_card_survives_its_link() {
    let mut kinds = std::collections::BTreeSet::new();
    for seed in 0..60 {
        let (mut random, mut card) = (fastrand::Rng::with_seed(seed), Card::new("seconds=9"));
        for _ in 0..80 {
            let steps = card.plan().steps.len();
            let part = match random.usize(..steps + 2) {
                position if position < steps => Part::Step(position),
                position if position == steps => Part::Start,
                _ => Part::End,
            };
            let field = random.choice(fields(card.plan(), part)).unwrap();
            let edit = match (random.u8(..10), &field.input) {
                (0 | 1, _) => Edit::Add,
                (2, _) => Edit::Delete(random.usize(..=steps)),
                (_, Input::List(choices)) => Edit::Enter(
                    part,
                    field.key,
                    random.choice(choices).unwrap().value.clone(),
                ),
                _ => Edit::Enter(part, field.key, format!("{:.4}", 120.0 * random.f64())),
            };
            let before = card.plan().write();
            let context = format!("seed {seed}: {edit:?} in {before}");
            match (card.edit(edit.clone()), edit) {
                (Ok(_), Edit::Enter(part, Key::Kind, kind)) => {
                    assert_eq!(fields(card.plan(), part)[1].value, kind, "{context}");
                    kinds.insert(kind);
                }
                // A list offers nothing that a link can't store.
                (Err(why), _) if matches!(field.input, Input::List(_)) => {
                    assert!(why.contains("archive"), "{context}: {why}")
                }
                _ => {}
            }
            let plan = card.plan();
            assert_eq!(Plan::parse(&plan.write()).as_ref(), Ok(plan), "{context}");
            assert_eq!(problems(plan).len(), words::steps(plan).len());
            for field in (0..plan.steps.len())
                .map(Part::Step)
                .chain([Part::Start])
                .flat_map(|it| fields(plan, it))
            {
                if let Input::List(choices) = &field.input {
                    assert!(
                        choices.iter().any(|it| it.value == field.value),
                        "{context}: {field:?}"
                    );
                }
            }
        }
    }
    assert_eq!(kinds.len(), KINDS.len());
}

#[test]
fn a_step_that_cannot_work_is_marked() {
    for (plan, why) in [
        ("/1:restart:follower", "Follower X is already running"),
        ("/1:crash:leader/2:pause:step1", "Leader L is down"),
        ("/1:resume:leader", "The leader isn't paused"),
        ("/1:wipe:follower/2:restart:step1", "has an erased disk"),
        ("/1:remove:follower/2:crash:step1", "no longer a member"),
        (
            "/1:crash:follower/2:crash:follower,follower",
            "Too few followers",
        ),
        (
            "/1:crash:follower,follower/5:crash:leader",
            "There is no leader",
        ),
        ("/1:crash:follower,follower/1:add", "needs a majority"),
        ("/1:promote:follower", "already a voter"),
        ("/1:add/2:lead:step1", "is a learner"),
        ("/1:pause:follower/2:cut:step1-step1", "names a node twice"),
        (
            ",nodes=2/1:crash:follower/2:restart:step1",
            "already running",
        ),
    ] {
        let mut found = problems(Card::new(&format!("seconds=9{plan}")).plan());
        let last = found.pop().flatten().as_ref().map(Problem::text);
        assert!(
            last.as_ref().is_some_and(|it| it.contains(why)),
            "{plan}: {last:?}"
        );
        assert!(
            !found
                .iter()
                .any(|it| matches!(it, Some(Problem::Impossible(_)))),
            "{plan}: {found:?}"
        );
    }
    for plan in [
        "/1:crash:leader/2:restart:step1/3:stop:follower/4:restart:step3",
        "/1:crash:follower,follower/1.2:crash:leader",
        "/1:disk:follower:full=1/3:restart:step1",
        "/1:wipe:follower/2:replace:step1/3:crash:follower/8:crash:leader",
        "/1:add/2:promote:step1/3:lead:step1/4:remove:follower",
        ",nodes=2/1:stop:follower/2:restart:step1",
    ] {
        let found = problems(Card::new(&format!("seconds=9{plan}")).plan());
        assert!(
            !found
                .iter()
                .any(|it| matches!(it, Some(Problem::Impossible(_)))),
            "{plan}: {found:?}"
        );
    }
}

#[test]
fn a_plan_is_described_by_how_it_differs() {
    let rolling = "seconds=9/1:crash:leader/2:restart:step1/3:crash:follower/4:restart:step3";
    let differences = |from: &str, to: &str| {
        let [old, new] =
            [rolling.to_owned(), rolling.replace(from, to)].map(|plan| Card::new(&plan));
        [
            contrast(new.plan(), old.plan()),
            contrast(old.plan(), new.plan()),
        ]
        .map(|it| it.all().join(", "))
    };
    assert_eq!(differences("=9", "=9,pre_vote=on"), ["", ""]);
    assert_eq!(
        differences("=9", "=9,nodes=5,pre_vote=off"),
        ["5 nodes, without pre-vote", "3 nodes, with pre-vote"]
    );
    assert_eq!(
        differences("crash", "stop")[0],
        "“Shut down” instead of “Crash” in steps 1 and 3"
    );
    assert_eq!(
        differences("crash:follower", "crash:leader"),
        ["“Crash leader M” at 3 s", "“Crash follower X” at 3 s"]
    );
    assert_eq!(
        differences("step3", "step3/5:heal"),
        [
            "with “Heal all links” at 5 s",
            "without “Heal all links” at 5 s"
        ]
    );
    assert_eq!(
        differences(
            "=9",
            "=9,succession=off,salvage=off,revive=manual,disk_handover=off,pre_vote=off"
        ),
        [
            "preset “Ordinary servers”, without pre-vote",
            "preset “Browser tabs”, with pre-vote"
        ]
    );
}
