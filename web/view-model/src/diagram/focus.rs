//! Finds the points that belong to an entry, or that led to a finding.

use std::collections::{BTreeMap, BTreeSet};

use crate::history::History;
use model::Role;
use model::recording::message::MessageKind;
use model::recording::point::{Point, What};

/// How many points after a finding still belong to it, because they show the damage.
const AFTER: usize = 24;
/// How many points before it are shown if nothing more is known.
const BEFORE: usize = 16;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Focus {
    /// The entry that it is about.
    pub index: Option<u64>,
    /// The times of its points, as bits. These have the same order.
    times: BTreeSet<u64>,
}

impl Focus {
    /// Every step of the entries at an index: from the client's request to the last commit.
    pub fn on_entry(history: &History, index: u64) -> Self {
        Self::of_entry(history.points.iter(), index)
    }

    /// What led to a finding: the steps of its entry, who led and who ended meanwhile, and the
    /// last election.
    pub fn on_finding(history: &History, at_ms: f64, index: Option<u64>) -> Self {
        let all = &history.points;
        let end = all.count_until(at_ms);
        let mut focus = index.map_or_else(Self::default, |index| {
            Self::of_entry(all.iter().take(end + AFTER), index)
        });
        let since_ms = focus.span_ms().map_or(at_ms, |(first_ms, _)| first_ms);
        let term = all
            .until(at_ms)
            .find_map(|it| it.became(Role::Leader).or(it.became(Role::Candidate)))
            .map(|it| it.term);
        for point in all.until(at_ms) {
            let is_of_election = match &point.what {
                What::Became => point.state.map(|it| it.term) == term,
                _ => point
                    .message()
                    .is_some_and(|it| it.kind == MessageKind::Vote && Some(it.term) == term),
            };
            let is_turn = point.became(Role::Leader).is_some()
                || matches!(point.what, What::Ended(_) | What::Started);
            if is_of_election || is_turn && point.at_ms >= since_ms {
                focus.add(point);
            }
        }
        let count = if index.is_some() || !focus.times.is_empty() {
            1
        } else {
            BEFORE
        };
        all.until(at_ms)
            .take(count)
            .for_each(|point| focus.add(point));
        focus
    }

    fn of_entry<'a>(points: impl Iterator<Item = &'a Point>, index: u64) -> Self {
        let points = Vec::from_iter(points.filter(|point| point.what != What::Changed));
        let steps = [requests, log_changes, replication].map(|find| find(&points, index));
        Self {
            index: Some(index),
            times: steps
                .iter()
                .flatten()
                .map(|point| point.at_ms.to_bits())
                .collect(),
        }
    }

    fn add(&mut self, point: &Point) {
        self.times.insert(point.at_ms.to_bits());
    }

    pub fn has(&self, point: &Point) -> bool {
        self.times.contains(&point.at_ms.to_bits())
    }

    /// The times of its first and its last point. `None` if nothing of it was recorded.
    pub fn span_ms(&self) -> Option<(f64, f64)> {
        Some((
            f64::from_bits(*self.times.first()?),
            f64::from_bits(*self.times.last()?),
        ))
    }
}

/// The client's request from which a leader made the entry, its first attempt at each other node, and the reply.
fn requests<'a>(points: &[&'a Point], index: u64) -> Vec<&'a Point> {
    let proposals =
        (0..points.len()).filter(|at| points[*at].is_of_leader() && points[*at].appends(index));
    let proposed = Vec::from_iter(proposals.filter_map(|at| {
        let before = points[..at]
            .iter()
            .rfind(|point| point.node == points[at].node)?;
        let request = before
            .arrival()
            .filter(|message| message.is_request(MessageKind::Client) && !message.is_get())?;
        // Only a simulation records the departure at the client.
        let departure = points[..at].iter().rfind(|point| {
            request.sent != Default::default() && point.node == request.from && point.is_of(request)
        });
        Some((departure.unwrap_or(before).at_ms, request))
    }));
    let mut attempts = BTreeSet::new();
    let is_step = |point: &&'a Point| match point
        .message()
        .filter(|message| message.kind == MessageKind::Client)
    {
        Some(reply) if reply.agrees.is_some() => reply.has_entry(index),
        Some(attempt) => proposed.iter().any(|(since_ms, request)| {
            let is_same = attempt.is_same(request)
                || request.request != 0 && attempt.request == request.request;
            is_same
                && point.at_ms >= *since_ms
                && attempts.insert((since_ms.to_bits(), point.node, attempt.to))
        }),
        None => false,
    };
    points.iter().copied().filter(is_step).collect()
}

/// Where nodes add, salvage, store, replace and commit the entry.
fn log_changes<'a>(points: &[&'a Point], index: u64) -> Vec<&'a Point> {
    // The turn in which each node has appended it, until it is stored.
    let mut unstored = BTreeMap::new();
    let mut last_indices = BTreeMap::new();
    let is_step = |point: &&'a Point| {
        let last_before = point
            .state
            .and_then(|state| last_indices.insert(point.node, state.last));
        match point.what {
            What::Appended { first, .. }
                if point.appends(index) || (first..=last_before.unwrap_or(0)).contains(&index) =>
            {
                unstored.insert(point.node, point.turn);
                true
            }
            What::Stored => {
                point.state.is_some_and(|state| state.stored >= index)
                    && unstored.remove(&point.node).is_some()
            }
            _ => {
                point.commits(index)
                    || point.is_salvage() && unstored.get(&point.node) == Some(&point.turn)
            }
        }
    };
    points.iter().copied().filter(is_step).collect()
}

/// The appends that carry the entry, and their responses. A later leader commits it together with the first
/// entry of its own term, so the appends of that entry count, too.
fn replication<'a>(points: &[&'a Point], index: u64) -> Vec<&'a Point> {
    let winners = points.iter().filter_map(|point| point.became(Role::Leader));
    let heirs =
        Vec::from_iter(winners.filter(|leader| leader.commit < index && index <= leader.last));
    let mut found = BTreeSet::new();
    let is_step = |point: &&'a Point| {
        let Some(message) = point
            .message()
            .filter(|message| message.kind == MessageKind::Append)
        else {
            return false;
        };
        let (term, (first, last)) = point
            .answered_request()
            .map_or((message.term, message.entries), |request| {
                (request.term, request.entries)
            });
        let carries = (first..=last).contains(&index)
            || heirs.iter().any(|leader| {
                leader.term == term && (first..=last).contains(&leader.last.saturating_add(1))
            });
        // Only its sender knows what a response answers.
        if message.agrees.is_some() && point.departure().is_none() && message.fields.is_some() {
            return found.contains(&message.id());
        }
        found.extend(carries.then(|| message.id()));
        carries
    };
    points.iter().copied().filter(is_step).collect()
}
