//! Turns the message that a line is about into points.

use trace_check::{Call, CallKind, Fate, Told};

use super::Reader;
use model::recording::message::{Message, MessageKind, entries_label};
use model::recording::point::{Point, What};
use model::recording::turn::Stamp;
use tabraft::text::shortened;

/// The longest name of a message to show, in characters.
const KIND_MAX: usize = 18;

impl Reader<'_> {
    /// What arrives before the line's node changes, and what leaves it afterwards.
    pub(super) fn message_points(&self, told: &Told) -> (Option<Point>, Option<Point>) {
        let Some(said) = &told.message else {
            return (None, None);
        };
        let own = || self.id_of(&self.replay.nodes()[told.node].name, told.node);
        let id = |name: &Option<String>| name.as_ref().map_or_else(own, |name| self.id_named(name));
        let (from, to, call) = (id(&said.from), id(&said.to), self.replay.call());
        if from == to || from == 0 || to == 0 {
            return (None, None);
        }
        let message = match call {
            Some(call) => self.of_call(from, to, call, call.agrees),
            None => named(from, to, &said.kind),
        };
        let point = |node, what| Point::new(self.at_ms, node, 0, what);
        // The line with a reply also says that the request has arrived.
        let request = call.filter(|call| call.agrees.is_some() && said.fate == Fate::Sent);
        let request =
            request.map(|call| point(from, What::Received(self.of_call(to, from, call, None))));
        match said.fate {
            Fate::Received => (Some(point(to, What::Received(message))), None),
            Fate::Sent => (request, Some(point(from, What::Sent(message)))),
            Fate::Lost if message.agrees.is_some() || to == own() => {
                (Some(point(to, What::Lost(message))), None)
            }
            Fate::Lost => (None, Some(point(from, What::Lost(message)))),
        }
    }

    /// A call's request, or with `agrees` its reply.
    fn of_call(&self, from: u64, to: u64, call: Call, agrees: Option<bool>) -> Message {
        let from_1 = |index: i64| index.saturating_add(1 - self.verdict.shown(1)).max(0) as u64;
        let entries = call
            .entries
            .map(|(first, last)| (from_1(first), from_1(last)));
        let (kind, request, yes) = match (call.kind, entries) {
            (CallKind::PreVote, _) => (
                MessageKind::PreVote,
                "could I win?".to_owned(),
                "would vote",
            ),
            (CallKind::Vote, _) => (MessageKind::Vote, "vote for me?".to_owned(), "yes"),
            (CallKind::Append, Some((first, last))) => {
                (MessageKind::Append, entries_label(first, last), "ok")
            }
            (CallKind::Append, None) => (MessageKind::Heartbeat, "heartbeat".to_owned(), "here"),
            (CallKind::Snapshot, _) => (MessageKind::Other, "snapshot".to_owned(), "ok"),
        };
        let label = agrees.map_or(request, |agrees| if agrees { yes } else { "no" }.to_owned());
        Message {
            from,
            to,
            kind,
            agrees,
            term: call.term,
            entries: entries.unwrap_or_default(),
            label,
            sent: Stamp::default(),
            request: 0,
            fields: None,
            operation: None,
        }
    }
}

/// A message of which only the program's name for it is known.
fn named(from: u64, to: u64, name: &str) -> Message {
    let is_heartbeat = name.to_ascii_lowercase().contains("heartbeat");
    Message {
        from,
        to,
        kind: if is_heartbeat {
            MessageKind::Heartbeat
        } else {
            MessageKind::Other
        },
        agrees: None,
        term: 0,
        entries: (0, 0),
        label: shortened(if name.is_empty() { "message" } else { name }, KIND_MAX),
        sent: Stamp::default(),
        request: 0,
        fields: None,
        operation: None,
    }
}
