use super::outside::{headline, link_fault, next_window};
use super::own::{OwnState, WorkerState};
use super::step_down::{Leadership, StepDown};
use super::suggestion::{Observed, Suggestion};
use crate::history::commands::KnownCommands;
use crate::nodes::look::{Look, is_deposed};
use crate::summary::{Badge, Claim, Summary};
use model::cluster::state::ClusterState;
use model::cluster::windows::WindowStatus;
use model::recording::event::EventCode;
use model::recording::event::EventKind;
use model::recording::point::Ending;
use model::settings::Settings;
use model::{Event, FaultyLink, LinkFault, NodeStatus, Progress, Role, State, Status};

const HOST: WorkerState = WorkerState {
    is_starting: false,
    is_unknown: false,
    is_wiped: false,
    ending: Ending::Crashed,
    step_down: None,
};

fn report(id: u64, role: Role, term: u64, last_index: u64) -> NodeStatus {
    NodeStatus {
        state: State::Running,
        role,
        term,
        epoch: 1,
        first_index: 2,
        last_index,
        commit: last_index - 1,
        applied: last_index - 1,
        terms: vec![(2, term)],
        voters: vec![1, 2, 3],
        ..NodeStatus::unknown(id)
    }
}

/// The status in the page that hosts node 1.
fn status(reports: &[NodeStatus], crashed: &[u64]) -> Status {
    let mut state = ClusterState::default();
    state.record.members = vec![1, 2, 3];
    for report in reports {
        state.on_status(0.0, "B-00".to_owned(), report.clone());
    }
    for id in crashed {
        state.on_ended(*id, None);
    }
    state.status("demo", &[1])
}

fn own(status: &Status, id: u64) -> OwnState {
    OwnState::new(status.node(id).unwrap(), HOST, &KnownCommands::default())
}

#[test]
fn no_other_node_changes_a_nodes_own_state() {
    for seed in 0..2_000 {
        let mut random = fastrand::Rng::with_seed(seed);
        let reports = [1, 2, 3].map(|id| {
            let role = random
                .choice([
                    Role::Leader,
                    Role::Follower,
                    Role::Candidate,
                    Role::Precandidate,
                ])
                .unwrap();
            NodeStatus {
                leader: random.u64(0..=3),
                state: random.choice([State::Running, State::Paused]).unwrap(),
                // The others may have removed it.
                voters: (1..=3)
                    .filter(|voter| *voter == id || random.bool())
                    .collect(),
                ..report(id, role, random.u64(1..5), random.u64(2..20))
            }
        });
        let crashed = Vec::from_iter((1..=3).filter(|_| random.u8(..4) == 0));
        assert_eq!(
            own(&status(&reports, &crashed), 1),
            own(&status(&reports[..1], &crashed), 1),
            "seed {seed}"
        );
    }
}

#[test]
fn a_deposed_leader_shows_what_it_believes() {
    let mut old = report(1, Role::Leader, 2, 9);
    old.progress = [(1, 9), (2, 0), (3, 8)]
        .map(|(id, matched)| Progress {
            id,
            matched,
            next: 10,
        })
        .to_vec();
    let status = status(
        &[
            old,
            report(2, Role::Leader, 3, 12),
            report(3, Role::Follower, 3, 12),
        ],
        &[],
    );
    assert!(is_deposed(&status, 1));
    let own = own(&status, 1);
    assert_eq!((own.look, own.term), (Look::Leader, 2));
    assert_eq!(
        own.sentence,
        "Node 3 has the log up to entry 8. Node 2 hasn't confirmed any entry to this leader yet."
    );
    assert!(
        own.entries
            .iter()
            .map(|entry| (entry.index, entry.is_committed))
            .eq([(6, true), (7, true), (8, true), (9, false)])
    );
}

#[test]
fn a_crash_leaves_the_stored_log_and_a_move_leaves_nothing() {
    let mut node = report(1, Role::Leader, 2, 9);
    node.as_of.unstored = 2;
    let status = status(&[node, report(2, Role::Follower, 2, 9)], &[1]);
    let (crashed, moved) = (own(&status, 1), own(&status, 2));
    assert_eq!(
        (crashed.word, crashed.entries.last().unwrap().index),
        ("crashed", 7)
    );
    assert_eq!((moved.word, moved.entries.len()), ("moved", 0));
}

#[test]
fn each_node_gets_a_window_before_one_is_closed() {
    let reports = [1, 2, 3].map(|id| report(id, Role::Follower, 2, 9));
    let windows = |open: &[u64]| WindowStatus {
        open: open.to_vec(),
        ..WindowStatus::default()
    };
    let next = |open, crashed| next_window(&status(&reports, crashed), &windows(open));
    assert_eq!(
        [next(&[1], &[]), next(&[1], &[3]), next(&[1, 2, 3], &[3])],
        [Some(2), Some(3), None]
    );
    let said = |open, badge| headline(1, &status(&reports, &[]), badge, &windows(open), None);
    assert!(
        said(&[1, 7], Badge::Healthy)
            .unwrap()
            .starts_with("1 of 3 windows is open.")
    );
    assert_eq!(said(&[1, 2, 3], Badge::Healthy), None);
    assert_eq!(said(&[1, 2, 3], Badge::NoQuorum), None);
}

#[test]
fn a_paused_leader_still_believes_that_it_leads() {
    let sentence = |role| {
        let paused = NodeStatus {
            state: State::Paused,
            ..report(1, role, 2, 9)
        };
        own(&status(&[paused], &[]), 1).sentence
    };
    assert_eq!(
        sentence(Role::Leader),
        "Node 1 is frozen, and still believes that it leads."
    );
    assert_eq!(
        sentence(Role::Follower),
        "Node 1 is frozen, and keeps its memory."
    );
}

#[test]
fn a_step_down_is_explained_only_by_complete_reports() {
    use EventCode::{Role as RoleChanged, SteppedDown};
    let leadership = Leadership::of(&report(1, Role::Leader, 5, 9)).unwrap();
    // Each event is a node, a code and a term. The newest comes first.
    let end = |node: &NodeStatus, events: &[(u64, EventCode, u64)]| {
        let events = Vec::from_iter(events.iter().map(|&(node, code, term)| Event {
            seq: 0,
            at_ms: 0.0,
            node,
            kind: EventKind::Role,
            text: String::new(),
            term,
            code: Some(code),
            recovery: None,
            fault: None,
            problem_code: None,
            what: None,
        }));
        leadership.end(node, events.iter())
    };
    let follower = report(1, Role::Follower, 5, 9);
    let awake = [
        (1, RoleChanged, 5),
        (2, SteppedDown, 0),
        (1, RoleChanged, 5),
        (1, RoleChanged, 5),
        (1, RoleChanged, 4),
        (1, SteppedDown, 0),
    ];
    assert_eq!(end(&follower, &awake), Some(StepDown::NoMajority));
    let frozen = [
        (1, RoleChanged, 5),
        (1, SteppedDown, 0),
        (1, RoleChanged, 4),
    ];
    assert_eq!(end(&follower, &frozen), Some(StepDown::Frozen));
    // The oldest events were dropped, or the newest one hasn't arrived yet.
    assert_eq!(end(&follower, &awake[..4]), None);
    assert_eq!(end(&follower, &awake[1..]), None);

    let still_leading = report(1, Role::Leader, 5, 9);
    let deposed = report(1, Role::Follower, 6, 9);
    let restarted = NodeStatus {
        epoch: 2,
        ..follower.clone()
    };
    let removed = NodeStatus {
        voters: vec![2, 3],
        ..follower
    };
    for node in [still_leading, deposed, restarted, removed] {
        assert_eq!(end(&node, &awake), None, "{node:?}");
    }
}

#[test]
fn a_link_that_is_cut_one_way_names_its_direction() {
    let label = |cut: &[(u64, u64)]| {
        let links = cut.iter().map(|&(from, to)| FaultyLink {
            from,
            to,
            fault: LinkFault::CUT,
        });
        link_fault(1, &[1, 2, 3], &Vec::from_iter(links)).unwrap()
    };
    assert_eq!(label(&[(1, 2), (2, 1)]), "can't reach node 2");
    assert_eq!(label(&[(2, 1)]), "can't hear node 2");
    assert_eq!(label(&[(1, 2), (3, 1)]), "some links are cut");
}

#[test]
fn the_setting_for_two_leaders_ends_when_their_fault_is_repaired() {
    let reports = [
        report(1, Role::Leader, 2, 9),
        report(2, Role::Leader, 3, 9),
        report(3, Role::Follower, 3, 9),
    ];
    let status = status(&reports, &[]);
    let summary = |badge, claims| Summary {
        badge,
        claims,
        help: None,
        hint: None,
    };
    let healthy = summary(Badge::Healthy, Vec::new());
    let split = summary(
        Badge::Degraded,
        vec![Claim::CutOff {
            ids: vec![1],
            leader: 2,
        }],
    );
    let is_done = |suggestion: Suggestion, summary, settings| {
        suggestion.is_done(Observed {
            status: &status,
            summary,
            settings,
            failover: None,
        })
    };
    let press = |suggestion: Suggestion, settings: &Settings| {
        let prompt = suggestion.prompt(Observed {
            status: &status,
            summary: &healthy,
            settings,
            failover: None,
        });
        Some(settings.changed(&prompt?.button?.1).unwrap())
    };

    let usual = Settings::default();
    let changed = press(Suggestion::TwoLeaders, &usual).unwrap();
    assert!(!changed.rules().check_quorum);
    assert_eq!(press(Suggestion::TwoLeaders, &changed), None);
    // With check quorum, the old leader is about to step down.
    assert!(!is_done(Suggestion::TwoLeaders, &split, &usual));
    assert!(is_done(Suggestion::TwoLeaders, &split, &changed));

    let keeps_settings = |suggestion: Suggestion, summary| {
        suggestion.keeps_settings(Observed {
            status: &status,
            summary,
            settings: &changed,
            failover: None,
        })
    };
    assert!(keeps_settings(Suggestion::TwoLeaders, &healthy));
    assert!(keeps_settings(Suggestion::TwoLeaders.next(), &split));
    assert!(!keeps_settings(Suggestion::TwoLeaders.next(), &healthy));

    assert_eq!(
        headline(1, &status, Badge::Degraded, &WindowStatus::default(), None).unwrap(),
        "Nodes 1 and 2 both believe that they lead. Node 2 has the newest term."
    );
}
