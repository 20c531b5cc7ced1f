//! Finds refusals in the record.

use tabraft::node::{Reason, Refused};
use tabraft::wire::RaftKind;

use crate::history::History;
use model::message::{Message, MessageKind};
use model::point::What;

/// How many points are searched.
const SEARCHED: usize = 600;

/// The last refusal of each node that hasn't changed since, so that the views show what decided it. Newest first.
pub fn standing(history: &History, at_ms: f64) -> Vec<(u64, Refused)> {
    let (mut found, mut settled) = (Vec::new(), Vec::new());
    let mut is_latest = true;
    for point in history.points.until(at_ms).take(SEARCHED) {
        is_latest &= !matches!(point.what, What::Became | What::Ended(_) | What::Note(_));
        match point.what {
            _ if settled.contains(&point.node) => continue,
            // This reason is about another node, too.
            What::Refused(Refused {
                reason: Reason::LeaderIsAlive(_),
                ..
            }) if !is_latest => {}
            What::Refused(refused) => found.push((point.node, refused)),
            What::Became | What::Appended { .. } | What::Ended(_) | What::Gap => {}
            _ => continue,
        }
        settled.push(point.node);
    }
    found
}

/// Why a request was refused, or why a reply says no. `at_ms` is one of the message's points, or a moment of its way.
pub fn of_message(history: &History, message: &Message, at_ms: f64) -> Option<Refused> {
    let index = message.fields?.index;
    if message.agrees.is_none() {
        let later = history
            .points
            .after(at_ms.next_down())
            .take(SEARCHED)
            .filter(|point| point.node == message.to);
        let since_arrival = later
            .skip_while(|point| !matches!(&point.what, What::Received(it) if it.is_same(message)));
        let mut turn = since_arrival.take_while(
            |point| !matches!(&point.what, What::Received(it) if it.sent != message.sent),
        );
        return turn.find_map(|point| match point.what {
            What::Refused(it)
                if (it.from, it.term, it.index) == (message.from, message.term, index)
                    && is_same_call(&it, message) =>
            {
                Some(it)
            }
            _ => None,
        });
    }
    let earlier = history
        .points
        .until(at_ms)
        .take(SEARCHED)
        .filter(|point| point.node == message.from);
    let is_answered = |it: &Refused| match it.reason {
        Reason::LaterTerm(term) => (term, 0) == (message.term, index),
        Reason::MissingEntry | Reason::OtherTerm(_) => (it.term, it.index) == (message.term, index),
        Reason::LeaderIsAlive(_) | Reason::NoLog => false,
        _ => it.term == message.term || message.kind == MessageKind::PreVote,
    };
    earlier
        .skip_while(|point| !point.is_of(message))
        .find_map(|point| match point.what {
            What::Refused(it)
                if message.agrees == Some(false)
                    && it.from == message.to
                    && is_same_call(&it, message)
                    && is_answered(&it) =>
            {
                Some(it)
            }
            _ => None,
        })
}

fn is_same_call(refused: &Refused, message: &Message) -> bool {
    match refused.kind {
        RaftKind::RequestVote => message.kind == MessageKind::Vote,
        RaftKind::RequestPreVote => message.kind == MessageKind::PreVote,
        _ => !message.is_about_votes(),
    }
}
