//! Finds refusals in the record.

use tabraft::node::{Reason, Refused};
use tabraft::wire::RaftKind;

use crate::history::History;
use model::Role;
use model::recording::message::{Message, MessageKind};
use model::recording::point::What;

/// How many points are searched.
const SEARCHED: usize = 600;

/// The last refusal of each node that has neither changed nor been sent another request since. Newest first.
pub fn standing(history: &History, at_ms: f64) -> Vec<(u64, Refused)> {
    let (mut found, mut settled) = (Vec::new(), Vec::new());
    let mut is_latest = true;
    let state = |id| history.points.lanes.at(id, at_ms)?.state;
    let campaigns = |id| state(id).is_some_and(|(_, state)| state.role == Role::Candidate);
    for point in history.points.until(at_ms).take(SEARCHED) {
        is_latest &= !matches!(point.what, What::Became | What::Ended(_) | What::Event(_));
        let requests = [MessageKind::Vote, MessageKind::PreVote, MessageKind::Append];
        let request = point
            .message()
            .filter(|message| message.agrees.is_none() && requests.contains(&message.kind));
        settled.extend(
            request
                .map(|request| request.to)
                .filter(|node| !settled.contains(node)),
        );
        match point.what {
            _ if settled.contains(&point.node) => continue,
            // Some reasons are about another node, too.
            What::Refused(refused) => match refused.reason {
                Reason::LeaderIsAlive(_) if !is_latest => {}
                Reason::VotedFor(_) | Reason::TermHasLeader(_) if !campaigns(refused.from) => {}
                _ => found.push((point.node, refused)),
            },
            What::Became | What::Appended { .. } | What::Ended(_) | What::Gap => {}
            _ => continue,
        }
        settled.push(point.node);
    }
    found
}

/// Why a request was refused, or why a reply says no. `at_ms` is one of the message's points, or a moment of its way.
pub fn of_message(history: &History, message: &Message, at_ms: f64) -> Option<Refused> {
    if message.agrees.is_some() {
        let mut earlier = history.points.until(at_ms).take(SEARCHED);
        let departure = earlier.find(|point| point.node == message.from && point.is_of(message))?;
        return departure.answered_request()?.refused;
    }
    let request = (message.from, message.term, message.fields?.index);
    let later = history.points.after(at_ms.next_down()).take(SEARCHED);
    later
        .filter(|point| point.node == message.to)
        .skip_while(|point| {
            !point
                .arrival()
                .is_some_and(|arrival| arrival.is_same(message))
        })
        .take_while(|point| {
            point
                .arrival()
                .is_none_or(|arrival| arrival.sent == message.sent)
        })
        .filter_map(|point| match point.what {
            What::Refused(refused) => Some(refused),
            _ => None,
        })
        .find(|refused| {
            (refused.from, refused.term, refused.index) == request && is_same_call(refused, message)
        })
}

fn is_same_call(refused: &Refused, message: &Message) -> bool {
    match refused.kind {
        RaftKind::RequestVote => message.kind == MessageKind::Vote,
        RaftKind::RequestPreVote => message.kind == MessageKind::PreVote,
        _ => !message.is_about_votes(),
    }
}
