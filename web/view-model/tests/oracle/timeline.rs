//! Checks the timeline's lanes against what the nodes really were.

use model::State;
use model::recording::point::{Point, What};
use tabraft::wire::Role;
use view_model::history::History;
use view_model::time_bar::axis::Span;
use view_model::time_bar::bands::Phase;
use view_model::timeline::Timeline;

use crate::claims::facts_between;
use crate::ensure;
use crate::truth::{Fact, Truth};

fn fits(phase: Phase, fact: &Fact) -> bool {
    let (role, term) = (fact.node.role, fact.node.term);
    match phase {
        Phase::Paused => fact.state == State::Paused,
        _ if fact.state != State::Running => false,
        Phase::Leads { term: shown } => (role, term) == (Role::Leader, shown),
        Phase::Asks { term: shown } => (role, term) == (Role::Candidate, shown),
        Phase::PreVotes => role == Role::PreCandidate,
        Phase::Runs => role == Role::Follower,
        Phase::Learns => role == Role::Learner,
        Phase::Stopped | Phase::Failed => false,
    }
}

/// Looks at each lane halfway between any two recorded events of its node.
pub fn check_lanes(truth: &Truth, history: &History) -> Result<(), String> {
    let span = Span {
        from_ms: history.first_ms().unwrap_or_default(),
        to_ms: history.points.last_ms(),
    };
    for lane in Timeline::new(history, &[], span).lanes {
        let id = lane.id;
        let points = Vec::from_iter(history.points.iter().filter(|point| point.node == id));
        let is_comparable = |[before, after]: &&[&Point; 2]| {
            before.turn != after.turn && !matches!(before.what, What::Gap | What::Wiped)
        };
        for [before, after] in points.array_windows().filter(is_comparable) {
            let at_ms = before.at_ms.midpoint(after.at_ms);
            let mut phases = lane.phases.iter();
            let Some(shown) = phases.find(|phase| (phase.from_ms..phase.to_ms).contains(&at_ms))
            else {
                continue;
            };
            let is_true = if before.is_end() {
                matches!(shown.what, Phase::Stopped | Phase::Failed)
            } else {
                let until = (!after.is_end()).then_some(after.turn);
                let facts = facts_between(truth, id, Some(before.turn), until);
                facts.iter().any(|fact| fits(shown.what, fact))
            };
            ensure!(
                is_true,
                "the lane of node {id} shows {shown:?} between {before:?} and {after:?}"
            );
        }
    }
    Ok(())
}
