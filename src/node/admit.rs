//! Checks on incoming Raft messages. raft-rs trusts its peers and panics on messages that a correct
//! peer never sends. This module drops such messages first.

use raft::{Raft, StateRole};

use super::log::Log;
use crate::wire::{MemberChange, NUMBER_MAX, NodeId, RaftKind, RaftMessage};

/// Why a message was dropped. The node's report counts each reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rejection {
    /// From another cluster or protocol version.
    Foreign,
    /// For another node, or from a false sender.
    Misaddressed,
    /// Its fields contradict each other or this node's log.
    Unsound,
}

/// Checks a Raft message against itself and against the log, where raft-rs doesn't. `from` is the
/// sender named by the envelope.
///
/// # Errors
/// Why the message must not be passed to raft-rs.
pub fn admit(message: &RaftMessage, from: NodeId, raft: &Raft<Log>) -> Result<(), Rejection> {
    if message.to != raft.id || message.from != from || from == raft.id || from == 0 {
        return Err(Rejection::Misaddressed);
    }
    let numbers = [
        message.term,
        message.log_term,
        message.index,
        message.commit,
        message.commit_term,
        message.reject_hint,
    ];
    let term_fits = match message.kind {
        // raft-rs forwards reads without a term.
        RaftKind::ReadIndex => message.term == 0,
        RaftKind::TransferLeader => true,
        _ => message.term > 0,
    };
    // raft-rs lets a follower request a snapshot. tabraft never uses this.
    let sound = numbers.iter().all(|number| *number < NUMBER_MAX)
        && message.request_snapshot == 0
        && term_fits
        && is_sound(message, raft);
    sound.then_some(()).ok_or(Rejection::Unsound)
}

fn is_sound(message: &RaftMessage, raft: &Raft<Log>) -> bool {
    let last = raft.raft_log.last_index();
    match message.kind {
        RaftKind::Append => append_is_sound(message),
        // raft-rs commits up to the heartbeat's index without a check. A correct leader never sends
        // an index beyond what the follower has.
        RaftKind::Heartbeat => message.term < raft.term || message.commit <= last,
        RaftKind::Snapshot => message.snapshot.as_ref().is_some_and(|snapshot| {
            (1..NUMBER_MAX).contains(&snapshot.index)
                && (1..=message.term).contains(&snapshot.term)
                && snapshot.membership.is_sound()
        }),
        // The read's context travels in an entry that belongs to no log.
        RaftKind::ReadIndex | RaftKind::ReadIndexResp => {
            matches!(&message.entries[..], [context] if (context.index, context.term) == (0, 0))
        }
        // A follower can't have more entries than the leader of its term has.
        RaftKind::AppendResponse => message.term != raft.term || message.index <= last,
        // A candidate requests votes only when its whole log is durable. A response before that
        // answers a request that was never sent.
        RaftKind::RequestVoteResponse => {
            raft.state != StateRole::Candidate || raft.raft_log.persisted == last
        }
        // A joining node with an empty log may have used the same id before, and may already
        // have voted in this term.
        RaftKind::RequestVote | RaftKind::RequestPreVote => last > 0,
        // A follower would forward this message, and raft-rs panics when it forwards a message that
        // has a term.
        RaftKind::TransferLeader => raft.state == StateRole::Leader,
        RaftKind::TimeoutNow => may_campaign(raft),
        _ => true,
    }
}

/// Whether raft-rs may start an election now. It must not in two cases:
///
/// - A leader's snapshot is still being written to disk. Before it campaigns, raft-rs looks for
///   conf changes among the entries that are committed but not applied, and the log doesn't have
///   those entries then.
/// - This node is the only voter and has entries that are not durable. It would become leader at
///   once.
pub fn may_campaign(raft: &Raft<Log>) -> bool {
    let log = &raft.raft_log;
    let sees_conf_changes = log.applied + 1 >= log.first_index();
    // This includes joint memberships, which raft-rs doesn't treat as a single voter.
    let voters = raft.prs().conf().voters().ids();
    let sole_voter = voters.iter().all(|id| id == raft.id);
    sees_conf_changes && (!sole_voter || log.persisted == log.last_index())
}

/// Whether the entries are consecutive and continue from the entry before them. raft-rs takes index
/// 0 with term 0 as a match for any log, so nothing may follow it.
fn append_is_sound(message: &RaftMessage) -> bool {
    let mut before = (message.index, message.log_term);
    let follow = message.entries.iter().all(|entry| {
        let follows = entry.index == before.0 + 1 && entry.term >= before.1;
        before = (entry.index, entry.term);
        let readable = entry.context.is_empty() || decode_changes(&entry.context).is_some();
        follows && readable
    });
    follow && message.index > 0 && message.log_term > 0 && before.1 <= message.term
}

/// Decodes the membership changes of a conf change entry from the entry's context. Returns `None`
/// if the bytes are not valid.
///
/// The entry's data holds the same change as protobuf. Only raft-rs on the leader that proposed it
/// reads that.
pub fn decode_changes(context: &[u8]) -> Option<Vec<MemberChange>> {
    postcard::from_bytes_exact(context).ok()
}
