//! The facts of the diagram's list, which browser cases read in `data-claims`.

use model::recording::message::Message;
use model::recording::point::{Point, What};

pub fn of(point: &Point) -> String {
    let node = point.node;
    let message = |verb, it: &Message| {
        format!(
            "{verb} {:?} node={node} to={} last={}",
            it.kind, it.to, it.entries.1
        )
    };
    match (&point.what, point.state) {
        (What::Sent(it), _) => message("Sent", it),
        (What::Received(it), _) => message("Received", it),
        (What::Lost(it), _) => message("Lost", it),
        (What::Appended { first, .. }, _) => format!("Appended node={node} first={first}"),
        (What::Stored, Some(state)) => format!("Stored node={node} last={}", state.stored),
        (What::Committed { .. }, Some(state)) => {
            format!("Committed node={node} last={}", state.commit)
        }
        (What::Became, Some(state)) => format!("{:?} term={} node={node}", state.role, state.term),
        (What::Ended(ending), _) => format!("{ending:?} node={node}"),
        (What::GapEnd, _) => format!("GapEnd node={node}"),
        _ => String::new(),
    }
}
