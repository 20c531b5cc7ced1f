//! Says what the requests carry that wait for the player.

use tabraft::sim::World;

use super::goal::entry_words;
use crate::points::arriving;
use model::lessons::puzzle::{Move, Request};
use model::recording::message::{Message, MessageKind, entries_label};

/// One for each of these moves that delivers something.
pub fn waiting(world: &World, possible: &[Move]) -> Vec<Request> {
    let mut events = Vec::from_iter(world.agenda.coming());
    events.sort_by_key(|(_, id, _)| *id);
    let messages = Vec::from_iter(events.iter().flat_map(|(.., event)| arriving(event, true)));
    let delivered_by = |next: &Move| {
        let on_link = messages
            .iter()
            .filter(|it| it.agrees.is_none() && Move::Deliver(it.from, it.to) == *next);
        summarize(world, &Vec::from_iter(on_link))
    };
    possible.iter().filter_map(delivered_by).collect()
}

fn summarize(world: &World, messages: &[&Message]) -> Option<Request> {
    let with_entries = || messages.iter().filter(|it| it.entries != (0, 0));
    // The one that matters most.
    let message = with_entries()
        .min_by_key(|it| it.entries)
        .or_else(|| messages.iter().find(|it| it.kind == MessageKind::Read))
        .or(messages.last())?;
    let (sender, fields) = (world.hosts[&message.from].node()?, message.fields?);
    let term = format!("term {}", message.term);
    let entry = format!("{} (t{})", fields.index, fields.log_term);
    let lines = match message.kind {
        MessageKind::Vote => [term, format!("last: {entry}")],
        MessageKind::Append => {
            let first = message.entries.0;
            let entries = match with_entries().map(|it| it.entries.1).max() {
                None => "no entries".to_owned(),
                Some(last) if last - first > 1 => entries_label(first, last),
                Some(last) => {
                    Vec::from_iter((first..=last).map(|index| entry_words(sender, index)))
                        .join(", ")
                }
            };
            [entries, format!("after {entry}")]
        }
        _ => [message.label.clone(), term],
    };
    Some(Request {
        from: message.from,
        to: message.to,
        is_vote: message.kind == MessageKind::Vote,
        lines,
    })
}
