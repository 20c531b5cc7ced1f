//! Finds the points that belong to an entry, or that led to a finding.

use std::collections::{BTreeMap, BTreeSet};

use crate::history::History;
use model::Role;
use model::message::{CLIENT, Message, MessageKind};
use model::point::{Point, What};

/// How many points after a finding still belong to it, because they show the damage.
const AFTER: usize = 24;
/// How many points before it are shown if nothing more is known.
const BEFORE: usize = 16;
/// How many appends of one entry are remembered until their replies leave.
const UNANSWERED_MAX: usize = 64;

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
        let mut focus = Self {
            index: Some(index),
            times: BTreeSet::new(),
        };
        // Who has yet to store it, and whose answer is on its way.
        let (mut unstored, mut answered) = (BTreeSet::new(), BTreeSet::new());
        let mut unanswered = Unanswered::default();
        let mut request = [None::<&Point>; 2];
        let mut last_indices = BTreeMap::new();
        // The client's request, and the nodes that have got it.
        let (mut own_request, mut attempts) = (0, BTreeSet::new());
        // A later leader commits it together with the first entry of its own term.
        let mut first_entries = BTreeMap::new();
        // No message explains a salvaged entry, but a note in the same turn does.
        let (mut salvages, mut appending_turns) = (Vec::new(), Vec::new());
        for point in points {
            salvages.extend(point.is_salvage().then_some(point));
            let (node, state) = (point.node, point.state);
            let has_entry = state.is_some_and(|it| index <= it.last);
            let had_entry = state
                .and_then(|it| last_indices.insert(node, it.last))
                .is_some_and(|last| index <= last);
            let belongs = match &point.what {
                What::Appended {
                    first, replaces, ..
                } if *first <= index && (has_entry || *replaces && had_entry) => {
                    // A follower's entries don't come from the requests that it got.
                    let leads = state.is_some_and(|it| it.role == Role::Leader);
                    let own = std::mem::take(&mut request).into_iter().flatten();
                    for (point, it) in own.filter_map(|point| Some((point, point.message()?))) {
                        if leads && it.to == node {
                            focus.add(point);
                            own_request = it.request;
                            attempts.insert((point.node, it.to));
                        }
                    }
                    unstored.insert(node);
                    appending_turns.push((node, point.turn));
                    true
                }
                What::Appended { .. } | What::Became => {
                    request = [None; 2];
                    let won = point.became(Role::Leader);
                    let inherits = won.filter(|it| it.commit < index && has_entry);
                    first_entries.extend(inherits.map(|it| (it.term, it.last.saturating_add(1))));
                    false
                }
                What::Stored => {
                    state.is_some_and(|it| it.stored >= index) && unstored.remove(&node)
                }
                What::Committed { first } => {
                    *first <= index && state.is_some_and(|it| index <= it.commit)
                }
                What::Sent(it) | What::Received(it) | What::Lost(it) => {
                    let carries = it.has_entry(index)
                        || first_entries
                            .get(&it.term)
                            .is_some_and(|first| it.has_entry(*first));
                    match (it.kind, it.agrees) {
                        (MessageKind::Client, None) if !it.is_get() => {
                            request[usize::from(node != CLIENT)] = Some(point);
                            own_request != 0
                                && it.request == own_request
                                && attempts.insert((node, it.to))
                        }
                        (MessageKind::Append, None) if carries => {
                            if matches!(point.what, What::Received(_)) {
                                unanswered.add(it);
                            }
                            true
                        }
                        // It answers an earlier append.
                        (MessageKind::Append, Some(true)) if (1..index).contains(&it.entries.1) => {
                            false
                        }
                        (MessageKind::Append, Some(_))
                            if it.from == node && unanswered.take(it) =>
                        {
                            answered.insert(it.id());
                            true
                        }
                        (MessageKind::Append, Some(_)) => {
                            it.to == node && answered.remove(&it.id())
                        }
                        (kind, _) => kind == MessageKind::Client && it.has_entry(index),
                    }
                }
                _ => false,
            };
            if belongs {
                focus.add(point);
            }
        }
        for point in salvages {
            if appending_turns.contains(&(point.node, point.turn)) {
                focus.add(point);
            }
        }
        focus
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

/// The appends with an entry that have arrived and have no reply yet, oldest first.
#[derive(Default)]
struct Unanswered<'a>(Vec<&'a Message>);

impl<'a> Unanswered<'a> {
    fn add(&mut self, append: &'a Message) {
        if self.0.len() == UNANSWERED_MAX {
            self.0.remove(0);
        }
        self.0.push(append);
    }

    /// Removes the append that this reply answers. Returns whether there was one.
    fn take(&mut self, reply: &Message) -> bool {
        let index = |message: &Message| message.fields.map(|fields| fields.index);
        // A refusal names the index before its append, unless it is about the term.
        let refused = index(reply).filter(|index| reply.agrees == Some(false) && *index > 0);
        let position = self.0.iter().position(|append| {
            (append.from, append.to) == (reply.to, reply.from)
                && (refused.is_none() || refused == index(append))
        });
        position.map(|position| self.0.remove(position)).is_some()
    }
}
