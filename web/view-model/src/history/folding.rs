//! Folds elections that fail again and again. They would push what led to them out of the diagram.

use std::collections::VecDeque;

use super::points::Points;
use model::Role;
use model::recording::point::{Point, What};

/// How many points are searched.
const SEARCHED: usize = 4_096;

/// Whether a point is hidden because it repeats an election.
pub fn is_folded(point: &Point) -> bool {
    point.is_routine && is_of_campaign(point)
}

/// Whether a fold hides what has just happened at a moment.
pub fn is_in_fold(points: &Points, at_ms: f64) -> bool {
    let mut earlier = points.until(at_ms).take(SEARCHED);
    let last = earlier
        .find(|point| is_folded(point) || !point.is_heartbeat() && point.what != What::Changed);
    last.is_some_and(is_folded)
}

fn is_of_campaign(point: &Point) -> bool {
    match point.what {
        What::Became => point.became(Role::Leader).is_none(),
        What::Stored | What::Refused(_) => true,
        _ => point.message().is_some_and(|it| it.is_about_votes()),
    }
}

fn asks_for_vote(point: &Point) -> bool {
    point.message().is_some_and(|it| {
        it.is_about_votes() && it.agrees.is_none() && it.from == point.node && it.fields.is_some()
    })
}

/// Call this after each new point. Of the campaigns since anything else happened, the first and the last three stay.
pub(super) fn fold(points: &mut VecDeque<Point>) {
    let begins_campaign = |at: usize| {
        asks_for_vote(&points[at])
            && !(at > 0 && asks_for_vote(&points[at - 1]) && points[at - 1].turn == points[at].turn)
    };
    if !begins_campaign(points.len() - 1) {
        return;
    }
    let is_between = |point: &Point| {
        !is_folded(point)
            && (is_of_campaign(point) || point.is_heartbeat() || point.what == What::Changed)
    };
    let first = points.len()
        - points
            .iter()
            .rev()
            .take(SEARCHED)
            .take_while(|point| is_between(point))
            .count();
    let campaigns = Vec::from_iter((first..points.len()).filter(|at| begins_campaign(*at)));
    let kept = usize::from(first == 0 || !is_folded(&points[first - 1]));
    if let [from, .., to, _, _] = campaigns[kept..] {
        points
            .range_mut(from..to)
            .filter(|point| is_of_campaign(point))
            .for_each(|point| point.is_routine = true);
    }
}
