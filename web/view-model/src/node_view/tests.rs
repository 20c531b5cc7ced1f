use super::outside::{headline, next_window};
use super::own::{Host, OwnState};
use crate::history::commands::KnownCommands;
use crate::nodes::look::{Look, is_deposed};
use crate::summary::Badge;
use model::cluster::state::ClusterState;
use model::cluster::windows::WindowStatus;
use model::recording::point::Ending;
use model::{NodeStatus, Progress, Role, State, Status};

const HOST: Host = Host {
    is_starting: false,
    is_unknown: false,
    is_wiped: false,
    ending: Ending::Crashed,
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
        "Node 3 has entry 8. This leader doesn't know yet which entries node 2 has."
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
    assert_eq!(said(&[1, 7], Badge::Healthy).unwrap(), "1 of 3 windows");
    assert_eq!(
        said(&[1, 2, 3], Badge::Healthy).unwrap(),
        "Close the leader's window."
    );
    assert_eq!(said(&[1, 2, 3], Badge::NoQuorum), None);
}
