//! Finds the departure and the arrival of each message in the columns.

use std::collections::{BTreeMap, BTreeSet};

use super::View;
use super::columns::{Columns, Placed};
use model::recording::message::{CLIENT, Message};
use model::recording::point::What;
use model::recording::turn::Stamp;

/// How many points after the columns are searched for late arrivals.
const SEARCHED: usize = 4_096;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    Arrived,
    Lost,
    /// The columns don't show what became of it.
    Unknown,
}

pub struct Arrow<'a> {
    pub message: &'a Message,
    /// Its departure or, if that isn't there, its end.
    pub first: Placed<'a>,
    /// The positions of its departure and its end, in columns.
    pub from: Option<f64>,
    pub to: Option<f64>,
    /// The time of its end.
    pub end_ms: Option<f64>,
    pub fate: Fate,
    /// Whether a client has sent the same request before.
    pub is_retry: bool,
}

pub fn arrows<'a>(view: &View<'_>, columns: &Columns<'a>) -> Vec<Arrow<'a>> {
    let mut arrows = Vec::<Arrow<'a>>::new();
    let mut departures = BTreeMap::<_, Vec<usize>>::new();
    let mut folded = BTreeMap::new();
    let mut requests = BTreeSet::new();
    // Where the replies that end a request have left.
    let mut answered = BTreeMap::new();
    for placed in columns.points.iter().copied() {
        let point = placed.point;
        let (message, fate) = match &point.what {
            What::Sent(message) => (message, Fate::Unknown),
            What::Received(message) => (message, Fate::Arrived),
            What::Lost(message) => (message, Fate::Lost),
            _ => continue,
        };
        let position = placed.position();
        // The first attempt counts even if it isn't drawn.
        let is_retry =
            message.request != 0 && message.agrees.is_none() && !requests.insert(message.request);
        if !placed.is_drawn {
            // A fold may hide one end of a message whose other end is drawn.
            let in_fold = placed.is_in_fold.then_some(position);
            if point.node == message.from {
                folded.extend(in_fold.map(|position| (message.id(), position)));
            } else if let Some(&place) = departures.get(&message.id()).and_then(|sent| sent.last())
                && arrows[place].fate == Fate::Unknown
            {
                (arrows[place].fate, arrows[place].to) = (fate, in_fold);
            }
            continue;
        }
        if message.request != 0 && message.agrees == Some(true) {
            answered.entry(message.request).or_insert(position);
        }
        let new = Arrow {
            message,
            first: placed,
            from: None,
            to: None,
            end_ms: None,
            fate,
            is_retry,
        };
        let sent = departures.entry(message.id()).or_default();
        if point.node == message.from {
            sent.extend((fate == Fate::Unknown).then_some(arrows.len()));
            arrows.push(Arrow {
                from: Some(position),
                ..new
            });
            continue;
        }
        let ended = |arrow: &Arrow<'a>| Arrow {
            to: Some(position),
            end_ms: Some(point.at_ms),
            fate,
            ..*arrow
        };
        // Other programs and older runs don't name departures. There, the last one is the likeliest.
        let open = sent.iter().rfind(|place| arrows[**place].to.is_none());
        match (open, sent.last()) {
            (Some(&place), _) => arrows[place] = ended(&arrows[place]),
            // The network has duplicated it. A simulation may send at the time zero.
            (None, Some(&place)) if message.sent != Stamp::default() || view.history.is_fine => {
                arrows.push(ended(&arrows[place]))
            }
            (None, _) => {
                // A client doesn't ask again after it has its answer. So this attempt has left before that arrived.
                let answer = answered
                    .get(&message.request)
                    .filter(|_| message.from == CLIENT);
                let from = folded.get(&message.id()).or(answer).copied();
                let from = from.or(has_left_before(columns, message).then_some(f64::NEG_INFINITY));
                arrows.push(ended(&Arrow { from, ..new }))
            }
        }
    }
    for arrow in arrows
        .iter_mut()
        .filter(|arrow| arrow.fate == Fate::Unknown)
    {
        arrow.fate = fate_without_end(view, arrow);
    }
    arrows
}

/// Whether a message was sent before the first of the columns.
fn has_left_before(columns: &Columns<'_>, message: &Message) -> bool {
    let is_known = message.from != CLIENT && message.sent != Stamp::default();
    let first = columns.points.first();
    is_known && first.is_some_and(|first| message.sent.ms() < first.point.at_ms)
}

fn fate_without_end(view: &View<'_>, arrow: &Arrow<'_>) -> Fate {
    let (history, message, sent_ms) = (view.history, arrow.message, arrow.first.point.at_ms);
    // A simulation says itself what becomes of a message.
    if history.is_fine {
        return Fate::Unknown;
    }
    let receiver = history.points.lanes.at(message.to, sent_ms);
    if receiver.is_some_and(|known| known.ending.is_some()) {
        // A node that is starting keeps its messages, and a slow link may deliver them later.
        let starts_again = history
            .points
            .lanes
            .after(message.to, sent_ms)
            .next()
            .is_some();
        let mut later = history.points.after(sent_ms).take(SEARCHED);
        let arrives = starts_again
            && !history.infers_points
            && later.any(|point| point.node == message.to && point.is_of(message));
        return if arrives { Fate::Unknown } else { Fate::Lost };
    }
    // Clients record nothing, and few other programs say when a reply arrives.
    if message.to == CLIENT || history.infers_points {
        Fate::Arrived
    } else {
        Fate::Unknown
    }
}
