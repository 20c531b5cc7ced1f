//! Says exactly what a verb will destroy.

use super::allowed_verbs::AllowedVerbs;
use super::verb::Verb;
use crate::text::figures::grouped;
use crate::text::node_names::with_verb;
use model::worker::inside::DiskPage;
use model::{State, label};
use tabraft::wire::Quorum;

/// What a verb will destroy, or `None` if it can be undone.
pub fn warning(verb: Verb, of: &AllowedVerbs) -> Option<String> {
    let id = of.id;
    let text = match verb {
        Verb::Remove => format!("Remove node {id}? {}", losing(of)),
        Verb::Replace => format!(
            "Replace node {id}? It is removed for good. A new node starts in this tab and copies \
             the data from the others."
        ),
        Verb::Wipe if of.member => format!(
            "Erase node {id}'s disk? The node loses its log, snapshots and vote. It can never \
             run again."
        ),
        Verb::Wipe => {
            format!("Erase node {id}'s disk? The node was removed, so the cluster loses nothing.")
        }
        Verb::DamageWalLast | Verb::DamageWalMiddle => {
            let which = if verb == Verb::DamageWalLast {
                "the last record"
            } else {
                "a record in the middle"
            };
            let then = match of.state {
                State::Running | State::Paused => {
                    "If the node stops while that record is on its disk, it can never run again."
                }
                State::Stopped | State::Failed => {
                    "The node is down, so it can then never run again."
                }
            };
            format!("Corrupt {which} of node {id}'s write-ahead log for good? {then}")
        }
        Verb::DamageSnapshot => format!(
            "Corrupt node {id}'s newest snapshot for good? Without an older snapshot and the log \
             after it, the node can never start again."
        ),
        // Each of these can be undone.
        Verb::Crash
        | Verb::Stop
        | Verb::Start
        | Verb::Pause
        | Verb::Resume
        | Verb::OpenTab
        | Verb::TransferLeader
        | Verb::Promote
        | Verb::Snapshot
        | Verb::Save
        | Verb::SlowDisk { .. }
        | Verb::HangDisk
        | Verb::FullDisk
        | Verb::FailNextWrite
        | Verb::RepairDisk => return None,
    };
    Some(match verb {
        Verb::Remove | Verb::Replace => text,
        _ => with_lost_majority(text, of),
    })
}

/// The warning for [`Verb::DamageSnapshot`], once the node's whole `disk` has been read and checked for damage.
///
/// Recovery needs an intact snapshot and the WAL after it. A node deletes a part of its WAL only together with the
/// snapshots that need it, so any intact older snapshot is enough.
pub fn snapshot_warning(of: &AllowedVerbs, disk: &DiskPage) -> String {
    let question = format!("Corrupt node {}'s newest snapshot for good?", of.id);
    if disk.damage.is_some() {
        return format!("{question} Its disk is already too damaged to start from.");
    }
    let mut older = disk.snapshots.iter().rev().skip(1);
    match older.find(|row| row.content.is_some()) {
        Some(row) => format!(
            "{question} The node can recover from its older snapshot, at index {}, and the log after it.",
            grouped(row.index)
        ),
        None => with_lost_majority(
            format!(
                "{question} The node has no intact older snapshot. It can never start again, unless it takes a new \
                 snapshot before it stops."
            ),
            of,
        ),
    }
}

/// Whether a verb that has a [`warning`] can cost the majority, and so acknowledged writes.
pub fn risks_majority(verb: Verb, of: &AllowedVerbs) -> bool {
    !matches!(verb, Verb::Remove | Verb::Replace)
        && (of.is_disk_needed || !of.damaged_others.is_empty())
}

fn with_lost_majority(text: String, of: &AllowedVerbs) -> String {
    if of.is_disk_needed {
        format!(
            "{text} Without its disk, the majority is lost for good, and only new nodes can continue. \
             They may lack acknowledged writes."
        )
    } else if !of.damaged_others.is_empty() {
        format!(
            "{text} {}. If none of these nodes can start again, the majority is lost for good. Only new nodes can then \
             continue, and they may lack acknowledged writes.",
            with_verb(
                &of.damaged_others,
                "already has a damaged disk",
                "already have damaged disks"
            )
        )
    } else {
        text
    }
}

/// What remains after a removal.
fn losing(of: &AllowedVerbs) -> String {
    let stays = concat!(
        "Its disk stays under ",
        label!(inspect),
        " until you erase it."
    );
    if of.learner {
        return format!("It is a learner and will no longer get the log. {stays}");
    }
    let left = of.voters.saturating_sub(1);
    let need = Quorum::majority_of(left);
    let votes = match left {
        0 | 1 => "One voter remains and decides alone.".to_owned(),
        2 => "Two voters remain, and writes need both.".to_owned(),
        _ => format!("{left} voters remain, and writes need {need} of them."),
    };
    let leads = if of.leader == of.id {
        " It leads, so it hands over first."
    } else {
        ""
    };
    format!("It will no longer be a member.{leads} {votes} {stays}")
}
