//! Describes points: in a label for the diagram, and in a sentence for tooltips and screen readers.

use crate::text::node_names::name;
use model::recording::event::Occurrence;
use model::recording::message::{CLIENT, entries_label};
use model::recording::point::{Detail, Ending, NodeEvent, Point, What};
use model::{Role, State};

fn who(id: u64) -> String {
    if id == CLIENT {
        "the client".to_owned()
    } else {
        format!("node {}", name(id))
    }
}

pub fn sentence(point: &Point) -> String {
    let (role, term, vote) = point
        .state
        .map_or((Role::Unknown, 0, 0), |it| (it.role, it.term, it.vote));
    let (last, stored, commit) = point
        .state
        .map_or((0, 0, 0), |it| (it.last, it.stored, it.commit));
    let does = match &point.what {
        What::Note(sentence) => return sentence.clone(),
        What::Refused(refused) => return model::recording::refusal::sentence(point.node, refused),
        What::Links(links) => return Occurrence::links(links).sentence(CLIENT, 0),
        What::Gap if point.node == CLIENT => {
            return "From here on, not all messages are recorded.".to_owned();
        }
        What::Lost(it) => {
            return format!(
                "“{}” from {} to {} is lost.",
                it.label,
                who(it.from),
                who(it.to)
            );
        }
        What::Sent(it) => format!("sends “{}” to {}", it.label, who(it.to)),
        What::Received(it) => format!("gets “{}” from {}", it.label, who(it.from)),
        What::Event(event) => match event {
            NodeEvent::SnapshotTaken { index } => format!("takes a snapshot at index {index}"),
            NodeEvent::SnapshotInstalled { index } => {
                format!("installs the leader's snapshot at index {index}")
            }
            NodeEvent::MembersChanged { index } => {
                format!("applies the change of members at index {index}")
            }
            NodeEvent::Removed { index } => format!("learns of its removal at index {index}"),
            NodeEvent::Salvaged { leader } => {
                format!("reads entries from the disk of node {leader}, the old leader")
            }
        },
        What::Started => match point.detail.as_deref() {
            Some(Detail::Recovered(found)) if found.last_index > 1 => format!(
                "starts with the entries up to {} from its disk",
                found.last_index
            ),
            _ => "starts".to_owned(),
        },
        What::Changed => "goes on".to_owned(),
        What::Wiped => "loses its disk, which is wiped".to_owned(),
        What::Ended(Ending::Crashed) => "crashes".to_owned(),
        What::Ended(Ending::TabClosed) => "crashes with its tab".to_owned(),
        What::Ended(_) => "goes down".to_owned(),
        What::Paused if is_paused(point) => "is paused".to_owned(),
        What::Paused => "is resumed".to_owned(),
        What::Became => match role {
            Role::Leader => format!("leads in term {term}"),
            Role::Candidate => format!("is a candidate in term {term}"),
            Role::Precandidate => "is looking for votes (pre-vote)".to_owned(),
            _ if vote != 0 => format!("is in term {term} and has voted for node {}", name(vote)),
            _ => match point.raised_term() {
                Some(raised) => format!("learns of term {term} from node {}", name(raised.from)),
                None => format!("is in term {term}"),
            },
        },
        What::Appended { .. } if installs_snapshot(point) => {
            format!("replaces its log with a snapshot, and has everything up to {last}")
        }
        What::Appended {
            first,
            replaces: true,
            ..
        } => format!("replaces its entries from {first} on"),
        What::Appended { first, .. } => format!("adds {} to its log", entries_label(*first, last)),
        What::Stored => match point.detail.as_deref() {
            Some(Detail::Wrote(write)) => match (write.snapshot, write.entries) {
                (Some(index), _) => format!("has stored a snapshot at index {index}"),
                (_, (0, _)) => "has stored its term, vote and commit index".to_owned(),
                (_, (first, last)) => format!("has stored {}", entries_label(first, last)),
            },
            _ => format!("has the entries up to {stored} on its disk"),
        },
        What::Committed { .. } => format!("knows that the entries up to {commit} are committed"),
        What::Gap => "is too busy to record its messages".to_owned(),
        What::GapEnd => "records its messages again".to_owned(),
    };
    let sentence = format!("{} {does}.", who(point.node));
    sentence[..1].to_ascii_uppercase() + &sentence[1..]
}

/// Why a lane is empty.
pub fn ending(ending: Ending) -> &'static str {
    match ending {
        Ending::Crashed => "crashed",
        Ending::TabClosed => "tab closed",
        Ending::Stopped => "stopped",
        Ending::Unknown => "down",
    }
}

fn installs_snapshot(point: &Point) -> bool {
    let log_start = point.checkpoint.as_ref().map(|node| node.first_index);
    matches!(point.what, What::Appended { first, .. } if log_start > Some(first))
}

fn is_paused(point: &Point) -> bool {
    point.state.is_some_and(|it| it.state == State::Paused)
}

/// The text beside a mark, and how much it matters: 0 is placed first. `entry` is the index and the
/// term of the entry that the point is shown for. `replaces` says whether an old entry is overwritten.
pub fn label(point: &Point, entry: Option<(u64, u64)>, replaces: bool) -> Option<(u8, String)> {
    if point.is_salvage() {
        return Some((0, "from the leader's disk".to_owned()));
    }
    match point.what {
        What::Event(NodeEvent::SnapshotTaken { index }) => {
            return Some((1, format!("snapshot at {index}")));
        }
        What::Event(NodeEvent::SnapshotInstalled { .. }) => {
            return Some((2, "snapshot installed".to_owned()));
        }
        _ => {}
    }
    if point.refuses_heartbeat() {
        return Some((4, "old heartbeat".to_owned()));
    }
    let state = point.state?;
    let leads = state.role == Role::Leader;
    let entry = entry.map(|(index, term)| format!("{index} of term {term}"));
    Some(match (&point.what, entry) {
        (What::Became, _) if leads => (0, format!("leads term {}", state.term)),
        (What::Became, _) if state.role == Role::Candidate => (4, format!("term {}", state.term)),
        _ if installs_snapshot(point) => (1, "from a snapshot".to_owned()),
        (What::Appended { .. }, Some(entry)) if replaces => (0, format!("replaced by {entry}")),
        (What::Appended { first, .. }, None) if replaces => (0, format!("replaces from {first}")),
        (What::Appended { .. }, Some(entry)) => {
            (if leads { 1 } else { 2 }, format!("adds {entry}"))
        }
        (What::Committed { .. }, Some(entry)) if leads => (0, format!("commits {entry}")),
        (What::Committed { .. }, None) if leads => (1, format!("{} committed", state.commit)),
        (What::Paused, _) if is_paused(point) => (1, "paused".to_owned()),
        (What::Paused, _) => (1, "resumed".to_owned()),
        (What::Started, _) => (5, "starts".to_owned()),
        (What::Gap, _) => (1, "not recorded".to_owned()),
        _ => return None,
    })
}
