//! Tests how the recorded steps of elections become scenes.

use super::*;
use crate::history::tests::led;
use model::event::Occurrence;

fn step(at_ms: f64, node: u64, term: u64, what: ElectionAct) -> ElectionStep {
    ElectionStep {
        at_ms,
        node,
        term,
        what,
    }
}

fn asks(to: u64, pre: bool) -> ElectionAct {
    let lost = false;
    ElectionAct::Asked { to, pre, lost }
}

fn answers(to: u64, pre: bool, granted: bool) -> ElectionAct {
    ElectionAct::Answered {
        to,
        pre,
        granted,
        lost: false,
    }
}

/// Node 2 asks whether it could win term 6.
fn wonders(at_ms: f64) -> [ElectionStep; 4] {
    [
        step(at_ms, 2, 6, asks(1, true)),
        step(at_ms, 2, 6, asks(3, true)),
        step(at_ms, 2, 5, ElectionAct::Became(Role::Precandidate)),
        step(at_ms + 1.0, 3, 6, answers(2, true, true)),
    ]
}

/// Node 2 wins a term with the vote of node 3.
fn wins(at_ms: f64, term: u64) -> [ElectionStep; 5] {
    [
        step(at_ms, 2, term, ElectionAct::Became(Role::Candidate)),
        step(at_ms + 1.0, 2, term, asks(1, false)),
        step(at_ms + 1.0, 2, term, asks(3, false)),
        step(at_ms + 3.0, 3, term, answers(2, false, true)),
        step(at_ms + 5.0, 2, term, ElectionAct::Became(Role::Leader)),
    ]
}

fn scenes_of(all: &Elections, history: &History, events: &[Event]) -> Vec<Scene> {
    let events = events.iter().cloned().map(Arc::new).collect();
    all.last(Known {
        history,
        events: &events,
        voters: 3,
        cluster: "test",
    })
}

fn words(scenes: &[Scene]) -> Vec<&str> {
    scenes.iter().map(|scene| scene.words.as_str()).collect()
}

#[test]
fn an_election_has_a_scene_for_each_step() {
    let mut all = Elections::default();
    assert!(all.add(&wins(12.0, 6)));
    // Reported later, but earlier in time.
    assert!(!all.add(&wonders(10.0)));
    let scenes = scenes_of(&all, &History::default(), &[]);
    assert_eq!(
        words(&scenes),
        [
            "Node 2 knows no leader.",
            "Node 2 asks the others whether they would vote for it.",
            "Node 3 would vote for node 2.",
            "Node 2 starts term 6, votes for itself and asks for more votes.",
            "Node 3 votes for node 2.",
            "2 of 3 votes are a majority: node 2 leads in term 6.",
        ]
    );
    assert_eq!(scenes[3].messages.len(), 2);
    assert_eq!(scenes[4].votes[&2], [2, 3]);
    let roles = [1, 3, 5].map(|at| (scenes[at].nodes[&2].role, scenes[at].nodes[&2].term));
    assert_eq!(
        roles,
        [
            (Role::Precandidate, 5),
            (Role::Candidate, 6),
            (Role::Leader, 6)
        ]
    );
    assert_eq!((scenes[4].nodes[&3].term, scenes[4].nodes[&3].vote), (6, 2));
    assert_eq!(scenes[5].after_ms, 7.0);
}

#[test]
fn what_was_long_before_is_left_out() {
    let mut all = Elections::default();
    // Alone, node 2 asks again and again.
    for second in 0..9 {
        all.add(&wonders(f64::from(second) * 1_000.0)[..2]);
    }
    all.add(&wonders(9_000.0)[..2]);
    all.add(&wonders(9_000.0)[3..]);
    all.add(&wins(9_002.0, 6));
    let scenes = scenes_of(&all, &History::default(), &[]);
    assert_eq!((scenes.len(), scenes[0].at_ms), (6, 9_000.0));
    assert_eq!(scenes[1].nodes[&2].role, Role::Precandidate);
    // This page has missed how node 3 became leader.
    assert!(all.add(&[step(9_900.0, 3, 7, ElectionAct::Became(Role::Leader))]));
    assert_eq!(scenes_of(&all, &History::default(), &[]), []);
    let none = Elections::default();
    assert_eq!(scenes_of(&none, &History::default(), &[]), []);
}

#[test]
fn the_cause_comes_first() {
    let crashed = Event::of(1, 0, 990.0, &Occurrence::Crashed);
    let ended = Occurrence::LeaderEnded {
        leader: 1,
        succeeds: true,
    };
    let heard = Event::of(2, 5, 995.0, &ended);
    let mut after = led(0, 5);
    after.nodes[0].state = State::Stopped;
    let (mut history, mut calm) = (History::default(), History::default());
    history.record(0.0, &led(1, 5), &[]);
    history.marks.on_event(&crashed);
    history.record(1_100.0, &after, &[]);
    calm.record(0.0, &led(1, 5), &[]);

    let mut at_once = Elections::default();
    at_once.add(&wins(1_000.0, 6));
    let scenes = scenes_of(&at_once, &history, &[heard]);
    assert_eq!(
        scenes[0].words,
        "Node 1, the leader, has crashed. The browser tells node 2 at once, so it skips its election timeout."
    );
    assert_eq!(scenes[0].nodes[&1].state, State::Stopped);
    let scenes = scenes_of(&at_once, &calm, &[]);
    assert_eq!(
        scenes[0].words,
        "Node 1, the leader, asks node 2 to take over, so it skips its election timeout."
    );
    assert_eq!(scenes[0].nodes[&1].role, Role::Leader);
    // The leader no longer runs, but nobody knows whether that was the cause.
    let scenes = scenes_of(&at_once, &history, &[]);
    assert!(scenes[0].words.starts_with("Node 2 starts term 6"));

    let mut late = Elections::default();
    late.add(&wonders(1_900.0));
    late.add(&wins(1_902.0, 6));
    assert_eq!(
        scenes_of(&late, &history, &[])[0].words,
        "Node 1, the leader, has crashed. Node 2 hears nothing from it until its election timeout ends."
    );
    assert_eq!(
        scenes_of(&late, &calm, &[])[0].words,
        "Node 2 hears nothing from node 1, the leader, until its election timeout ends."
    );
}

/// Who leads in each scene.
fn leaders(scenes: &[Scene]) -> Vec<Vec<u64>> {
    let leads = |node: &NodeThen| (node.state, node.role) == (State::Running, Role::Leader);
    let of = |scene: &Scene| {
        let leaders = scene.nodes.iter().filter(|(_, node)| leads(node));
        leaders.map(|(id, _)| *id).collect()
    };
    scenes.iter().map(of).collect()
}

#[test]
fn nobody_leads_after_a_crash_or_before_a_victory() {
    let ended = Occurrence::LeaderEnded {
        leader: 1,
        succeeds: true,
    };
    let heard = [Event::of(2, 5, 995.0, &ended)];
    let crashed = Event::of(1, 0, 990.0, &Occurrence::Crashed);
    let (mut history, mut all) = (History::default(), Elections::default());
    history.record(0.0, &led(1, 5), &[]);
    history.marks.on_event(&crashed);
    // The clocks of the nodes are ahead of the page's.
    all.add(&wins(5_000.0, 6));
    let wanted = [vec![], vec![], vec![], vec![2]];
    // The history doesn't show the crash yet.
    let scenes = scenes_of(&all, &history, &heard);
    assert_eq!(leaders(&scenes), wanted);
    // Node 1 already runs again.
    history.record(1_100.0, &led(2, 6), &[]);
    let scenes = scenes_of(&all, &history, &heard);
    assert_eq!(leaders(&scenes), wanted);
    let cause = &scenes[0].words;
    assert!(cause.starts_with("Node 1, the leader, has crashed."));

    // Node 2 led before, and lost its majority for a while.
    let (mut history, mut all) = (History::default(), Elections::default());
    history.record(0.0, &led(2, 5), &[]);
    all.add(&wonders(1_000.0));
    all.add(&wins(1_002.0, 6));
    let leaders = leaders(&scenes_of(&all, &history, &[]));
    assert_eq!(leaders.concat(), [2]);
}

#[test]
fn a_refusal_has_a_reason_if_it_is_known() {
    let mut all = Elections::default();
    all.add(&[
        step(10.0, 2, 6, ElectionAct::Became(Role::Candidate)),
        step(10.0, 3, 6, ElectionAct::Became(Role::Candidate)),
        step(11.0, 2, 6, asks(1, false)),
        step(11.0, 3, 6, asks(1, false)),
        step(12.0, 1, 6, answers(2, false, true)),
        step(12.5, 3, 6, answers(2, false, false)),
        step(13.0, 1, 6, answers(3, false, false)),
    ]);
    all.add(&wins(700.0, 7));
    let scenes = scenes_of(&all, &History::default(), &[]);
    assert_eq!(
        words(&scenes)[2..4],
        [
            "Node 1 votes for node 2. Node 2 gets no vote from node 3: it voted for itself.",
            "Node 3 gets no vote from node 1: it already voted for node 2.",
        ]
    );
    // Node 1 has just entered the term. Node 3 may have been in it for long.
    let steps = [
        step(1.0, 1, 6, ElectionAct::Became(Role::Follower)),
        step(2.0, 1, 6, answers(2, false, false)),
        step(3.0, 3, 6, answers(2, false, false)),
    ];
    let why = [1, 2].map(|at| Refusal::from_steps(&steps, at));
    assert_eq!(why, [Refusal::HasNewerLog, Refusal::Unknown]);
}
