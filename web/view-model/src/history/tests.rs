//! Tests what is recorded, and what is thinned out.

use super::*;
use model::recording::point::Ending;
use model::{LinkFault, State};

/// Three running nodes, one of which leads. None leads if `leader` is 0.
pub fn led(leader: u64, term: u64) -> Status {
    let node = |id| NodeStatus {
        state: State::Running,
        role: if id == leader {
            Role::Leader
        } else {
            Role::Follower
        },
        term,
        ..NodeStatus::unknown(id)
    };
    Status {
        cluster: "demo".to_owned(),
        quorum: 2,
        leader,
        term,
        nodes: (1..=3).map(node).collect(),
    }
}

pub fn cut(from: u64, to: u64) -> FaultyLink {
    FaultyLink {
        from,
        to,
        fault: LinkFault::CUT,
    }
}

#[test]
fn a_sample_holds_until_the_next() {
    let mut history = History::default();
    assert!(history.at(0.0).is_none() && history.first_ms().is_none());
    history.record(1_000.0, &led(1, 1), &[]);
    // Too early, unchanged, changed, and with a clock that was set back.
    history.record(1_100.0, &led(2, 2), &[]);
    history.record(2_000.0, &led(1, 1), &[]);
    history.record(2_000.0, &led(2, 2), &[]);
    history.record(1_000.0, &led(2, 2), &[cut(1, 2)]);
    history.record(2_500.0, &led(2, 2), &[cut(1, 2)]);
    let times: Vec<_> = history
        .samples
        .iter()
        .map(|s| (s.at_ms, s.until_ms))
        .collect();
    assert_eq!(
        times,
        [(1_000.0, 2_000.0), (2_000.0, 2_000.0), (2_500.0, 2_500.0)]
    );
    let leader = |at| history.at(at).map(|s| s.status("demo"));
    assert_eq!(leader(0.0), Some(led(1, 1)));
    assert_eq!(leader(1_999.0), Some(led(1, 1)));
    assert_eq!(leader(2_000.0), Some(led(2, 2)));
    assert_eq!(leader(9_999.0), Some(led(2, 2)));
    let held: Vec<_> = history
        .between(1_500.0, 3_000.0)
        .map(|(s, from, to)| (s.leader, from, to))
        .collect();
    assert_eq!(
        held,
        [
            (1, 1_500.0, 2_000.0),
            (2, 2_000.0, 2_500.0),
            (2, 2_500.0, 3_000.0)
        ]
    );
}

#[test]
fn nobody_knows_what_was_while_nobody_looked() {
    let mut history = History::default();
    history.record(0.0, &led(1, 1), &[]);
    history.record(1_000.0, &led(1, 1), &[]);
    history.record(1_000.0 + GAP_MS, &led(1, 1), &[]);
    let ends: Vec<f64> = history
        .between(0.0, 100_000.0)
        .map(|(_, _, to)| to)
        .collect();
    assert_eq!(ends, [1_000.0, 100_000.0]);
    assert_eq!(history.between(5_000.0, 6_000.0).count(), 0);
}

#[test]
fn what_did_not_change_is_shared() {
    let mut history = History::default();
    let mut status = led(1, 1);
    history.record(0.0, &status, &[cut(1, 2)]);
    status.nodes[0].commit = 7;
    history.record(300.0, &status, &[cut(1, 2)]);
    let (a, b) = (&history.samples[0], &history.samples[1]);
    assert!(!Arc::ptr_eq(&a.nodes[0], &b.nodes[0]));
    assert!(Arc::ptr_eq(&a.nodes[1], &b.nodes[1]));
    assert!(Arc::ptr_eq(&a.faults, &b.faults));
}

#[test]
fn memory_is_bounded_and_changes_stay_longest() {
    let mut history = History::default();
    let mut status = led(1, 1);
    // An hour under load, with a new leader every five minutes.
    for i in 0..14_400_u64 {
        let term = 1 + i / 1_200;
        if status.term != term {
            status = led(1 + term % 3, term);
        }
        status.nodes[1].commit = i;
        history.record(i as f64 * EVERY_MS, &status, &[]);
        assert!(history.samples.len() <= SAMPLES_MAX);
    }
    let mut terms: Vec<u64> = history.samples.iter().map(|s| s.term).collect();
    terms.dedup();
    assert_eq!(terms, (1..=12).collect::<Vec<u64>>());
    assert_eq!(history.first_ms(), Some(0.0));
    // If every sample is a change, the oldest go.
    for i in 0..5_000_u64 {
        let now = 4e6 + i as f64 * EVERY_MS;
        history.record(now, &led(1 + i % 3, 100 + i), &[]);
        assert!(history.samples.len() <= SAMPLES_MAX);
    }
    assert!(history.first_ms() > Some(4e6));
}

#[test]
fn a_tab_that_freezes_after_its_last_points_is_shown_as_frozen() {
    let mut script = crate::replay::tests::Script::new();
    script.write(5);
    let mut status = led(1, 2);
    status.nodes[0].state = State::Paused;
    status.nodes[0].problem_code = Some(model::Code::TabAsleep);
    let present = script.history.fold(status, moment::PRESENT);
    assert_eq!((present.leader, present.nodes[0].state), (0, State::Paused));
}

#[test]
fn lanes_are_bounded_whatever_the_points_name() {
    let mut points = Points::default();
    for node in 1..=2 * lanes::NODES_MAX as u64 {
        points.push(Point::new(1.0, node, 1, What::Wiped));
        points.push(Point::new(
            1.0,
            model::recording::message::CLIENT,
            0,
            What::Gap,
        ));
    }
    assert_eq!(points.lanes.ids().count(), lanes::NODES_MAX);
    assert_eq!(points.lanes.after(1, 0.0).count(), 2);
}

#[test]
fn a_simulation_begins_when_all_its_nodes_have_started() {
    let mut history = History {
        is_fine: true,
        ..History::default()
    };
    for (node, at_ms) in [(1, 1_000.25), (2, 1_000.5), (3, 1_001.0), (4, 1_001.25)] {
        history
            .points
            .push(Point::new(at_ms, node, 1, What::Started));
    }
    assert_eq!(history.set_up_ms(), Some(1_001.0));
}

#[test]
fn a_wiped_node_that_refuses_to_start_has_failed_and_has_no_log() {
    use model::recording::point::{Ending, What};
    let mut script = crate::replay::tests::Script::new();
    script.add(3, What::Started, |_| {});
    script.add(3, What::Ended(Ending::Stopped), |_| {});
    script.add(3, What::Wiped, |_| {});
    let mut status = led(1, 2);
    let node = &mut status.nodes[2];
    (node.epoch, node.last_index) = (1, 4);
    (node.state, node.problem_code) = (model::State::Failed, Some(model::Code::Forgotten));
    let node = &script.history.fold(status, moment::PRESENT).nodes[2];
    assert_eq!((node.state, node.last_index), (model::State::Failed, 0));
}

#[test]
fn a_crashed_leader_may_have_stored_what_it_has_sent() {
    use model::recording::point::{Ending, What};
    let mut script = crate::replay::tests::Script::new();
    let marked = |history: &History| {
        let status = history.status_at(moment::PRESENT, "").unwrap();
        Vec::from_iter(
            status
                .nodes
                .iter()
                .filter(|it| it.as_of.may_have_more)
                .map(|it| it.id),
        )
    };
    script.add(3, What::Ended(Ending::Crashed), |_| {});
    script.add(1, What::Ended(Ending::Crashed), |_| {});
    assert_eq!(marked(&script.history), [0_u64; 0]);
    script.append(2, 5, 2);
    assert_eq!(marked(&script.history), [1]);
}

#[test]
fn a_wipe_without_an_epoch_follows_the_last_one() {
    let mut script = crate::replay::tests::Script::new();
    script.add(3, What::Started, |_| {});
    script.add(3, What::Ended(Ending::Stopped), |_| {});
    script
        .history
        .add_points(vec![Point::new(9_000.0, 3, 0, What::Wiped)]);
    assert!(script.history.is_wiped(3, moment::PRESENT));
}

#[test]
fn a_term_that_was_never_stored_ends_with_its_node() {
    let mut script = crate::replay::tests::Script::new();
    let stored = script.history.points.iter().last().unwrap().state;
    script.add(3, What::Became, |it| (it.term, it.vote) = (3, 2));
    let end = Point::new(3_000.0, 3, 0, What::Ended(Ending::Unknown));
    script.history.add_points(vec![
        end.clone(),
        Point {
            state: stored,
            ..end
        },
    ]);
    let node = &script.history.status_at(moment::PRESENT, "").unwrap().nodes[2];
    assert_eq!((node.is_hosted(), node.term, node.vote), (false, 2, 0));
}

#[test]
fn a_reading_ends_with_a_write_that_the_page_has_not_noticed() {
    let mut script = crate::replay::tests::Script::new();
    let mut apply = |index, digest| {
        script.add(1, What::Changed, |it| {
            (it.applied, it.digest) = (index, digest)
        });
        script.now_ms
    };
    let times = [apply(2, 7), apply(3, 7), apply(4, 8)];
    let mut history = script.history;
    history
        .readings
        .add(times[0], Default::default(), Vec::new(), false);
    let holds = times.map(|at_ms| matches!(history.keys_at(at_ms), readings::Then::Was(_)));
    assert_eq!(holds, [true, true, false]);
}

#[test]
fn a_frozen_node_runs_from_its_next_point_on() {
    let mut script = crate::replay::tests::Script::new();
    let mut status = led(1, 2);
    status.nodes[0].state = State::Paused;
    status.nodes[0].problem_code = Some(model::Code::TabAsleep);
    script.history.record(3_000.0, &status, &[]);
    script.now_ms = 4_000.0;
    script.append(1, 5, 2);
    let state = |at_ms| script.history.status_at(at_ms, "").unwrap().nodes[0].state;
    assert_eq!(
        [4_000.0, 4_001.0].map(state),
        [State::Paused, State::Running]
    );
}

#[test]
fn a_moment_is_sampled_while_a_running_node_has_a_gap() {
    let mut script = crate::replay::tests::Script::new();
    script.add(1, What::Gap, |_| {});
    script.add(1, What::Ended(Ending::Crashed), |_| {});
    let is_sampled = |ago_ms| script.history.is_sampled(script.now_ms - ago_ms);
    assert_eq!([2.0, 1.0, 0.0].map(is_sampled), [false, true, false]);
}

/// Nodes 1 and 2 in tab A, and node 3 in tab B.
fn two_tabs() -> History {
    let (mut history, mut status) = (History::default(), led(1, 2));
    for (node, tab) in status.nodes.iter_mut().zip(["A", "A", "B"]) {
        node.tab = tab.to_owned();
        history.add_points(vec![Point {
            state: Some((&*node).into()),
            checkpoint: Some(node.clone().into()),
            ..Point::new(1_000.0, node.id, 0, What::Started)
        }]);
    }
    history.record(1_001.0, &status, &[]);
    history
}

/// Both tabs are found closed after second 4.
fn closed_tabs() -> History {
    let mut history = two_tabs();
    let end = |(id, at_ms)| Point::new(at_ms, id, 0, What::Ended(Ending::TabClosed));
    history.add_points([(1, 4_000.0), (2, 4_000.0), (3, 4_500.0)].map(end).into());
    history
}

fn hosted_at(history: &History, at_ms: f64) -> Vec<u64> {
    let nodes = history.status_at(at_ms, "").unwrap().nodes;
    nodes
        .iter()
        .filter(|node| node.is_hosted())
        .map(|node| node.id)
        .collect()
}

#[test]
fn the_nodes_of_a_tab_end_together_even_if_the_causes_are_reported_one_by_one() {
    let mut history = two_tabs();
    for (id, at_ms, ending) in [
        (1, 3_000.0, Ending::Unknown),
        (2, 3_500.0, Ending::Unknown),
        (1, 4_000.0, Ending::TabClosed),
        (2, 4_000.0, Ending::TabClosed),
    ] {
        history.add_points(vec![Point::new(at_ms, id, 0, What::Ended(ending))]);
    }
    assert_eq!(hosted_at(&history, 2_999.0), [1, 2, 3]);
    assert_eq!(hosted_at(&history, 3_001.0), [3]);
}

#[test]
fn the_nodes_of_a_tab_end_with_the_first_that_anybody_has_missed() {
    let mut history = closed_tabs();
    history.add_points(vec![Point::new(
        3_000.0,
        2,
        0,
        What::Ended(Ending::Unknown),
    )]);
    assert_eq!(hosted_at(&history, 2_999.0), [1, 2, 3]);
    assert_eq!(hosted_at(&history, 3_000.0), [3]);
}

#[test]
fn a_tab_has_not_ended_while_one_of_its_nodes_still_records() {
    let mut history = closed_tabs();
    history.add_points(vec![Point::new(4_100.0, 2, 0, What::Stored)]);
    assert_eq!(hosted_at(&history, 4_050.0), [2, 3]);
    assert_eq!(
        [4_050.0, 4_200.0].map(|at_ms| history.tab_end_ms(1, at_ms)),
        [None, Some(4_000.0)]
    );
}

#[test]
fn a_disk_fault_is_sampled_at_once() {
    let (mut history, mut status) = (History::default(), led(1, 2));
    history.record(1_000.0, &status, &[]);
    status.nodes[1].disk_fault.delay_ms = 250.0;
    history.record(1_001.0, &status, &[]);
    assert_eq!(history.samples.len(), 2);
}
