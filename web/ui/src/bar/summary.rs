//! Chooses the sentence about the moment that is shown.

use leptos::prelude::*;

use crate::shown::Shown;
use model::State;
use model::point::Ending;
use view_model::summary::{self, Faults, Summary};

/// `is_offline` says whether this device has lost its connection to a room.
pub fn describe(shown: Shown, is_offline: bool) -> Summary {
    if shown.simulation(|moment| !moment.violation.is_empty()) {
        return summary::broken();
    }
    if shown.foreign.get() {
        return shown.status(summary::from_trace);
    }
    if is_offline && !shown.is_past() {
        return summary::offline();
    }
    if !shown.capabilities.control {
        return shown.status(summary::machines::sentence);
    }
    shown.status(|status| {
        let is_down = |node: &model::NodeStatus| node.state == State::Stopped;
        let marked = status
            .nodes
            .iter()
            .any(is_down)
            .then(|| shown.with_wiped(status));
        let status = marked.as_ref().unwrap_or(status);
        let stopped = status.nodes.iter().filter(|node| is_down(node));
        let ended = |how| {
            stopped
                .clone()
                .map(|node| node.id)
                .filter(move |id| shown.ending(*id) == how)
        };
        let crashed = &ended(Ending::Crashed).collect::<Vec<_>>();
        let closed = &ended(Ending::TabClosed).collect::<Vec<_>>();
        shown.faults(|links| {
            summary::sentence(
                status,
                &Faults {
                    links,
                    crashed,
                    closed,
                },
            )
            .while_starting(status, &shown.starting())
        })
    })
}
