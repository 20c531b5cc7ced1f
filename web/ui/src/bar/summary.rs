//! Chooses the sentence about the moment that is shown.

use leptos::prelude::*;

use crate::shown::Shown;
use model::State;

use view_model::summary::{self, Badge, Faults, Observation, Summary};

/// `is_offline` says whether this device has lost its connection to a room.
pub fn describe(shown: Shown, is_offline: bool) -> Summary {
    if shown.simulation(|moment| !moment.violation.is_empty()) {
        return Summary::of_page(Badge::Broken, Observation::CheckFailed);
    }
    if shown.foreign.get() {
        return shown.status(summary::from_trace);
    }
    if is_offline && !shown.is_past() {
        return Summary::of_page(Badge::Offline, Observation::Offline);
    }
    if !shown.capabilities.control {
        return shown.status(summary::machines::describe);
    }
    shown.status(|status| {
        let is_down = |node: &model::NodeStatus| node.state == State::Stopped;
        let marked = status
            .nodes
            .iter()
            .any(is_down)
            .then(|| shown.with_wiped(status));
        let status = marked.as_ref().unwrap_or(status);
        let (ending, starting) = (&|id| shown.ending(id), &shown.starting());
        shown.faults(|links| {
            summary::describe(
                status,
                &Faults {
                    links,
                    ending,
                    starting,
                },
            )
        })
    })
}
