//! Chooses the sentence about the moment that is shown.

use leptos::prelude::*;

use crate::state::shown::Shown;
use model::settings::Settings;
use tab::kinds::room::server::Room;
use view_model::summary::{self, Absence, Badge, Claim, Faults, Help, Left, Observation, Summary};

pub fn follow(
    has_no_cluster: RwSignal<bool>,
    shown: Shown,
    room: Option<Memo<Room>>,
    is_informed: RwSignal<bool>,
    settings: RwSignal<Settings>,
) -> Memo<Summary> {
    Memo::new(move |_| {
        if has_no_cluster.get() && !shown.viewing.get() {
            return Summary::of_page(Badge::Offline, Observation::NotOpened);
        }
        let is_offline = room.is_some_and(|room| !room.read().is_connected);
        let mut summary = describe(shown, is_offline, is_informed.get() && !shown.is_past());
        // The record has no settings.
        if shown.capabilities.control && !shown.is_past() && !shown.viewing.get() {
            shown.status(|status| summary.add_link_settings(status, &settings.read()));
        }
        // A simulation can't give old data to new nodes, but it can start empty ones.
        if shown.capabilities.time && matches!(summary.help, Some(Help::Continue(_))) {
            summary = summary.without_tabs();
            summary.claims.push(Claim::MajorityLost(Left::Nothing));
            summary.help = Some(Help::Continue(Left::Nothing));
            return summary;
        }
        if !shown.capabilities.disks {
            summary.help.take_if(|help| {
                matches!(help, Help::Replace(_)) && room.is_some_and(|room| !room.read().is_teacher)
            });
            return summary.without_tabs();
        }
        // What new nodes could do depends on the archive.
        if shown.archive().is_none() && (shown.has_archive.get() || shown.viewing.get()) {
            summary = summary.without_tabs();
        }
        // A node whose tab was closed needs another step.
        let is_unexplained = |claim: &Claim| {
            matches!(
                claim,
                Claim::Absent {
                    why: Absence::Down,
                    ..
                }
            )
        };
        if !is_informed.get()
            && summary.help != Some(Help::Restore)
            && summary.claims.iter().any(is_unexplained)
        {
            summary.help = None;
        }
        if let Some(Help::Reopen(id)) = summary.help
            && shown.windows().reopens_as_window(id)
        {
            summary.help = Some(Help::OpenWindow(id));
        }
        summary
    })
}

fn describe(shown: Shown, is_offline: bool, is_informed: bool) -> Summary {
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
        let is_down = |node: &model::NodeStatus| !node.is_hosted();
        let marked = status
            .nodes
            .iter()
            .any(is_down)
            .then(|| shown.with_wiped(status));
        let status = marked.as_ref().unwrap_or(status);
        let (ending, starting) = (&|id| shown.ending(id), &shown.starting());
        let describe = if is_informed {
            summary::diagnose
        } else {
            summary::describe
        };
        shown.faults(|links| {
            describe(
                status,
                &Faults {
                    links,
                    ending,
                    starting,
                    archive: shown.archive().as_ref(),
                },
            )
        })
    })
}
