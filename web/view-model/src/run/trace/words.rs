//! Says what a line of another program's run has changed.

use trace_check::{Fate, Message};

use crate::text::node_names;
use model::{NodeStatus, Role, State};

/// "term 3", "candidate", "votes for 2". `first` is the first index at which the log has changed.
/// `shown` turns an index into one of the program.
pub fn changes(
    was: &NodeStatus,
    is: &NodeStatus,
    first: u64,
    shown: impl Fn(u64) -> i64,
) -> Vec<String> {
    let entries = |from: u64, to: u64| {
        if from == to {
            format!("entry {}", shown(from))
        } else {
            format!("entries {} to {}", shown(from), shown(to))
        }
    };
    let (is_new_term, is_down) = (is.term != was.term, is.state == State::Stopped);
    let is_new_role = (is.role != was.role || is.state != was.state) && is.role != Role::Unknown;
    let (removed, added) = (first.max(was.first_index), first.max(is.first_index));
    let index =
        |name: &str, was: u64, is: u64| (was != is).then(|| format!("{name} {}", shown(is)));
    let changes = [
        is_new_term.then(|| format!("term {}", is.term)),
        is_down.then(|| "down".to_owned()),
        (is_new_role && !is_down).then(|| format!("{:?}", is.role).to_ascii_lowercase()),
        (is.vote != 0 && (is.vote != was.vote || is_new_term))
            .then(|| format!("votes for {}", node_names::name(is.vote))),
        index("snapshot up to", was.snapshot_index, is.snapshot_index),
        (removed..=was.last_index)
            .next()
            .filter(|from| *from > 0)
            .map(|from| format!("removes {}", entries(from, was.last_index))),
        (added..=is.last_index)
            .next()
            .filter(|from| *from > 0)
            .map(|from| format!("appends {}", entries(from, is.last_index))),
        index("commit index", was.commit, is.commit),
        index("applied up to", was.applied, is.applied),
    ];
    changes.into_iter().flatten().collect()
}

/// "sends “MsgApp” to node 2". `node` is the node that the line is about.
pub fn message(message: &Message, node: &str) -> String {
    let is_for_it = message.fate == Fate::Received || message.to.as_deref() == Some(node);
    let (does, way, other) = match (is_for_it, message.fate) {
        (true, Fate::Lost) => ("never gets", "from", &message.from),
        (true, _) => ("gets", "from", &message.from),
        (false, Fate::Lost) => ("loses", "to", &message.to),
        (false, _) => ("sends", "to", &message.to),
    };
    format!(
        "{does} “{}” {way} node {}",
        message.kind,
        other.as_deref().unwrap_or("?")
    )
}
