//! What only the node knows about its steps: why it campaigns, which message raised its term, which request a response
//! answers, what it has written, and what it found on its disk. Hosts record these facts, so that views needn't guess.
//! They have no effect on the node.

use std::collections::VecDeque;

use bytes::Bytes;
use raft::StateRole;
use serde::{Deserialize, Serialize};

use super::{Node, Refused};
use crate::wal::{HardState, Record, Recovered};
use crate::wire::{LogEntry, NodeId, RaftKind, RaftMessage};

/// How many responses a node remembers.
const RESPONSES_MAX: usize = 64;
/// How many pairs of its recovered state a node remembers.
pub const RECOVERED_PAIRS_MAX: usize = 12;

/// Why a node began an election, or the pre-vote before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CampaignCause {
    /// Its election timeout ended (section 5.2).
    Timeout,
    /// Its host asked it to, with [`Input::Campaign`](super::Input::Campaign).
    Host,
    /// This leader transferred its leadership (Raft thesis, section 3.10).
    Transfer(NodeId),
    /// Its host reported the death of this leader, with [`Input::Succeed`](super::Input::Succeed).
    Succession(NodeId),
}

/// The message from which a node learned of a later term.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RaisedTerm {
    pub from: NodeId,
    pub kind: RaftKind,
    pub term: u64,
}

impl RaisedTerm {
    pub(super) fn by(message: &RaftMessage) -> Self {
        Self {
            from: message.from,
            kind: message.kind,
            term: message.term,
        }
    }
}

/// The request that a response answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct AnsweredRequest {
    pub term: u64,
    /// The indices of its first and its last entry. Zeros if it had none.
    pub entries: (u64, u64),
    pub refused: Option<Refused>,
}

impl AnsweredRequest {
    pub fn new(term: u64, entries: (u64, u64), refused: Option<Refused>) -> Self {
        Self {
            term,
            entries,
            refused,
        }
    }
}

/// A response to an append or to a request for a vote. It leaves when what it promises is durable.
#[derive(Clone, Copy, Debug)]
pub struct Response {
    /// Responses are numbered from 1 since the node started. Equal ones leave in this order.
    pub number: u64,
    pub request: AnsweredRequest,
    kind: RaftKind,
    /// Receiver, term, index, and whether it refuses.
    fields: (NodeId, u64, u64, bool),
}

impl Response {
    pub fn matches(&self, message: &RaftMessage) -> bool {
        self.kind == message.kind
            && self.fields == (message.to, message.term, message.index, message.reject)
    }
}

/// What a write has added to the disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DiskWrite {
    /// The sequence number of its WAL record.
    pub seq: u64,
    pub hard_state: HardState,
    /// The indices of the first and the last new entry. Zeros if there is none.
    pub entries: (u64, u64),
    /// The index of the snapshot that was written with it.
    pub snapshot: Option<u64>,
}

impl DiskWrite {
    pub(super) fn new(record: &Record) -> Self {
        Self {
            seq: record.seq,
            hard_state: record.hard_state,
            entries: span(&record.entries),
            snapshot: record.snapshot.map(|(index, _)| index),
        }
    }
}

/// What a node found on its disk when it started.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Recovery {
    /// The index of the newest intact snapshot, or 0.
    pub snapshot: u64,
    /// The index of a newer snapshot that was damaged.
    pub damaged_snapshot: Option<u64>,
    /// The number of WAL records.
    pub records: u64,
    pub hard_state: HardState,
    pub last_index: u64,
}

/// A node's memory when it had applied everything that its disk said was committed.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct RecoveredState {
    pub first_index: u64,
    pub keys: u64,
    /// The first [`RECOVERED_PAIRS_MAX`] pairs, in key order.
    pub pairs: Vec<(String, Bytes)>,
}

/// The entries that a node has taken from a dead leader's disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Salvage {
    pub leader: NodeId,
    /// The term that it led.
    pub term: u64,
    /// The first and the last index.
    pub entries: (u64, u64),
}

pub(super) struct Facts {
    pub salvage: Option<Salvage>,
    pub installed_snapshot: Option<u64>,
    recovered_state: Option<RecoveredState>,
    pub campaign_cause: Option<CampaignCause>,
    raised_term: Option<RaisedTerm>,
    pub last_write: Option<DiskWrite>,
    pub is_disk_handover: bool,
    recovery: Recovery,
    responses: VecDeque<Response>,
}

impl Facts {
    pub fn new(recovered: &Recovered) -> Self {
        Self {
            salvage: None,
            installed_snapshot: None,
            recovered_state: None,
            campaign_cause: None,
            raised_term: None,
            last_write: None,
            is_disk_handover: false,
            recovery: Recovery {
                snapshot: recovered.snapshot.0,
                damaged_snapshot: recovered.fell_back_from,
                records: recovered.extents.len() as u64,
                hard_state: recovered.hard_state,
                last_index: recovered.base.0 + recovered.entries.len() as u64,
            },
            responses: VecDeque::new(),
        }
    }
}

/// The first and the last index, or zeros.
pub(super) fn span(entries: &[LogEntry]) -> (u64, u64) {
    let ends = entries.first().zip(entries.last());
    ends.map_or((0, 0), |(first, last)| (first.index, last.index))
}

impl Node {
    /// Why its last campaign began.
    pub fn campaign_cause(&self) -> Option<CampaignCause> {
        self.facts.campaign_cause
    }

    /// Whether its last transfer of leadership began because its disk hung, and not because its host asked for it.
    pub fn is_disk_handover(&self) -> bool {
        self.facts.is_disk_handover
    }

    /// The last message that has raised its term since it started.
    pub fn raised_term(&self) -> Option<RaisedTerm> {
        self.facts.raised_term
    }

    /// Notes a message that raft-rs has just handled, if the node has taken its term.
    pub(super) fn note_raised_term(&mut self, message: RaisedTerm, old_term: u64) {
        if old_term < message.term && message.term == self.term() {
            self.facts.raised_term = Some(message);
        }
    }

    /// Its last complete write.
    pub fn last_write(&self) -> Option<DiskWrite> {
        self.facts.last_write
    }

    pub fn recovery(&self) -> Recovery {
        self.facts.recovery
    }

    /// `None` until it has applied that far.
    pub fn recovered_state(&self) -> Option<&RecoveredState> {
        self.facts.recovered_state.as_ref()
    }

    pub(super) fn note_recovered_state(&mut self) {
        if self.applied == self.facts.recovery.hard_state.commit
            && self.facts.recovered_state.is_none()
        {
            self.facts.recovered_state = Some(RecoveredState {
                first_index: self.log().first(),
                keys: self.store.len() as u64,
                pairs: self.store.scan("", RECOVERED_PAIRS_MAX),
            });
        }
    }

    /// The write that its host hasn't reported as durable yet.
    pub fn write_in_progress(&self) -> Option<DiskWrite> {
        Some(self.disk.in_flight.as_ref()?.write)
    }

    /// The index of the last snapshot that it has received from a leader since it started.
    pub fn installed_snapshot(&self) -> Option<u64> {
        self.facts.installed_snapshot
    }

    /// Its last salvage that added entries.
    pub fn last_salvage(&self) -> Option<Salvage> {
        self.facts.salvage
    }

    /// Whether it has been leader since it started.
    pub fn has_led(&self) -> bool {
        self.is_leader() || self.disk.led_term > self.facts.recovery.hard_state.term
    }

    /// The responses after the one with this number, oldest first. Only the last 64 are kept.
    pub fn responses_after(&self, number: u64) -> impl Iterator<Item = Response> {
        let all = &self.facts.responses;
        all.range(all.partition_point(|response| response.number <= number)..)
            .copied()
    }

    /// Runs a step of raft-rs. If that begins a campaign, notes its cause.
    pub(super) fn step_with_cause<T>(
        &mut self,
        cause: CampaignCause,
        step: impl FnOnce(&mut Self) -> T,
    ) -> T {
        let before = (self.term(), self.raw.raft.msgs.len());
        let was_leader = self.is_leader();
        let result = step(self);
        let raft = &self.raw.raft;
        // A repeated pre-vote changes neither role nor term.
        let has_begun = raft.term > before.0 || !was_leader && raft.msgs.len() > before.1;
        if has_begun && raft.state != StateRole::Follower {
            self.facts.campaign_cause = Some(cause);
        }
        result
    }

    /// Notes the response to a request, if raft-rs has one at this position of its outgoing messages.
    pub(super) fn note_response(
        &mut self,
        kind: RaftKind,
        request: AnsweredRequest,
        position: usize,
    ) {
        let kind = match kind {
            RaftKind::RequestVote => RaftKind::RequestVoteResponse,
            RaftKind::RequestPreVote => RaftKind::RequestPreVoteResponse,
            RaftKind::Append => RaftKind::AppendResponse,
            RaftKind::Heartbeat if request.refused.is_some() => RaftKind::AppendResponse,
            _ => return,
        };
        let Some(message) = self.raw.raft.msgs.get(position) else {
            return;
        };
        let all = &mut self.facts.responses;
        let number = all.back().map_or(1, |last| last.number + 1);
        if all.len() == RESPONSES_MAX {
            all.pop_front();
        }
        let fields = (message.to, message.term, message.index, message.reject);
        all.push_back(Response {
            number,
            request,
            kind,
            fields,
        });
    }
}
