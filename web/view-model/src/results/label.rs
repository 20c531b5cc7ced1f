//! The two or three words that stand beside a row's mark in the timeline.

use super::links::LinkChange;
use super::row::{Cause, Down, Effect, Row, SeriesKind};
use super::words::changed_settings;
use crate::settings::{form, labels};
use crate::text::node_names::name;
use model::recording::point::Ending;
use model::settings::Settings;
use model::{DiskFaultKind, Stored};

pub(super) fn label(row: &Row) -> String {
    let plain = str::to_owned;
    match &row.cause {
        Cause::Down { nodes, how, .. } => about(
            nodes,
            match how {
                Down::Ended(Ending::Crashed | Ending::TabClosed) => "crashed",
                Down::Ended(Ending::Stopped) => "shut down",
                Down::Ended(Ending::Unknown) => "down",
                Down::Moved => "moved",
                Down::Failed(_) => "failed",
                Down::Frozen(_) => "frozen",
                Down::Silent => "silent",
            },
        ),
        Cause::Restarted { node, .. } => about(&[*node], "restarted"),
        Cause::Answers { node } => about(&[*node], "answers"),
        Cause::StartFailed { node, .. } => about(&[*node], "failed"),
        Cause::Paused { node, .. } => about(&[*node], "paused"),
        Cause::Resumed { node } => about(&[*node], "resumed"),
        Cause::Links(change) => links(change),
        Cause::Disk { node, fault } => {
            let state = match fault.kind() {
                None => "repaired",
                Some(DiskFaultKind::Hung) => "hangs",
                Some(DiskFaultKind::Full) => "full",
                Some(DiskFaultKind::Slow) => "slow",
                Some(DiskFaultKind::FailsNext) => "fails",
            };
            format!("disk {} {state}", name(*node))
        }
        Cause::Corrupted { what, .. } => plain(match what {
            Stored::Wal => "WAL corrupted",
            Stored::Snapshot => "snapshot corrupted",
        }),
        Cause::Wiped { node } => format!("disk {} erased", name(*node)),
        Cause::Snapshot { .. } => plain("snapshot taken"),
        Cause::Archive(state) => format!("archive {}", state.word()),
        Cause::Restored { .. } => plain("cluster restored"),
        Cause::Members { before, after } => {
            let added = Vec::from_iter(after.ids().filter(|id| !before.has(*id)));
            let removed = Vec::from_iter(before.ids().filter(|id| !after.has(*id)));
            match (&added[..], &removed[..]) {
                ([_, ..], []) => about(&added, "added"),
                ([], [_, ..]) => about(&removed, "removed"),
                _ => plain("voters changed"),
            }
        }
        Cause::Settings { before, after, .. } => settings(before, after),
        Cause::Series(SeriesKind::Measurement) => plain("measurement"),
        Cause::Series(SeriesKind::Endurance) => plain("endurance run"),
        Cause::Write(_) => plain("write unanswered"),
        Cause::CounterStopped => plain("writing stopped"),
        Cause::HealedByReload => plain("links healed"),
        Cause::Unknown => consequence(row),
        Cause::Saved(saved) => saved.text.label.clone(),
    }
}

/// "node 3 crashed", or "2 nodes crashed".
fn about(ids: &[u64], what: &str) -> String {
    match ids {
        [id] => format!("node {} {what}", name(*id)),
        _ => format!("{} nodes {what}", ids.len()),
    }
}

fn links(change: &LinkChange) -> String {
    if let Some(node) = change.flapping_node {
        return about(&[node], "flaps");
    }
    let words = match &change.sides[..] {
        [alone, _] if alone.len() == 1 => return about(alone, "cut off"),
        [_, ..] => "network split",
        [] if change.is_repair() => "links healed",
        [] if !change.flapping.is_empty() => "links flap",
        [] if change.impaired.is_empty() => "links cut",
        [] => "links faulty",
    };
    words.to_owned()
}

fn settings(before: &Settings, after: &Settings) -> String {
    let [setting] = changed_settings(before, after)[..] else {
        return "settings changed".to_owned();
    };
    let state = match form::is_on(setting, after) {
        Some(true) => "on",
        Some(false) => "off",
        None => "changed",
    };
    match labels::label(setting) {
        long if long.split(' ').count() > 2 => "setting changed".to_owned(),
        short => format!("{} {state}", short.to_lowercase()),
    }
}

/// A row without a cause is named after its first consequence.
fn consequence(row: &Row) -> String {
    let elections = row.elections().count();
    match row.effects().next() {
        _ if elections > 1 => format!("{elections} elections"),
        Some(Effect::Elected(election)) => about(&[election.winner], "elected"),
        Some(Effect::SteppedDown { .. }) => "leader stepped down".to_owned(),
        _ => "snapshot installed".to_owned(),
    }
}
