//! Sends snapshots to followers that are too far behind.
//!
//! raft-rs decides which follower needs a snapshot and creates the message. The snapshot itself
//! travels in one of two ways:
//!
//! - If nodes can read each other's disks, the message only says that the snapshot is
//!   [`Part::Stored`], and the follower's host reads it from the leader's disk.
//! - Otherwise, or if it is no longer there, the leader sends it in [`Part::Chunk`]s of
//!   [`CHUNK_BYTES`]. It sends each chunk after the previous one was acknowledged. So nothing piles
//!   up, and heartbeats and appends can go in between.
//!
//! raft-rs must be told how each transfer ends. Otherwise the leader would wait forever for a
//! follower that stopped while it installed a snapshot (etcd#10225).

use bytes::Bytes;
use raft::{ProgressState, SnapshotStatus};

use super::admit::{Rejection, admit};
use super::facts::RaisedTerm;
use super::{ELECTION_TICKS, Node, Output};
use crate::frame::Kind;
use crate::wal::Snapshot;
use crate::wire::{
    Address, Body, Membership, NodeId, Part, RaftKind, RaftMessage, SnapshotAnswer, SnapshotMessage,
};

/// Maximum bytes of a snapshot in one envelope. A channel carries that many in a few milliseconds.
pub const CHUNK_BYTES: usize = 256 << 10;
/// Ticks without an answer after which a part is sent again.
const RESEND_TICKS: usize = 4;
/// Ticks without an answer after which the transfer counts as failed.
const LOST_TICKS: usize = 4 * ELECTION_TICKS;
/// Maximum size of a framed snapshot.
const BODY_BYTES_MAX: u64 = Kind::Snapshot.payload_max() as u64 + 64;

/// A snapshot that this leader is sending to one follower.
pub(super) struct Outgoing {
    /// The message without the snapshot's body.
    message: RaftMessage,
    /// Empty if the follower reads the snapshot from the leader's disk.
    body: Bytes,
    /// How many bytes the follower has received.
    have: usize,
    /// Ticks since the follower's last answer.
    silent: usize,
}

/// A snapshot that this follower is receiving.
pub(super) struct Incoming {
    from: NodeId,
    message: RaftMessage,
    /// The size in bytes, or `None` if the host reads it from the leader's disk.
    total: Option<u64>,
    bytes: Vec<u8>,
}

impl Incoming {
    fn is(&self, from: NodeId, message: &RaftMessage, total: Option<u64>) -> bool {
        (self.from, &self.message, self.total) == (from, message, total)
    }
}

impl Node {
    /// Provides snapshots for the followers that raft-rs wanted one for, and sends them at once. If
    /// it waited for raft-rs to ask again, they might be gone by then. Returns whether there were
    /// any.
    pub(super) fn offer_snapshot(&mut self) -> bool {
        let mut wanted = self.raw.store().take_wanted();
        wanted.retain(|id| self.is_leader() && self.raw.raft.prs().get(*id).is_some());
        let mut offered = false;
        for id in wanted {
            let reads_store = self.config.shared_store && !self.unreadable.contains(&id);
            let snapshot = if reads_store {
                self.stored_snapshot(id)
            } else {
                self.whole_snapshot()
            };
            // The log would not use any other snapshot, and would ask for one again forever.
            if let Some(snapshot) = snapshot.filter(|snapshot| snapshot.membership.has(id)) {
                self.raw
                    .mut_store()
                    .offer_snapshot(id, snapshot.into_raft());
                self.raw.raft.send_append(id);
                offered = true;
            }
        }
        offered
    }

    /// Returns the newest durable snapshot without its body, if the log continues from it and it
    /// has the current members. Otherwise takes a new snapshot, and raft-rs asks again later.
    ///
    /// An older snapshot might list `to` as a member because the id was used before. The follower
    /// would then vote under that old membership until it reads in the log that it was removed.
    fn stored_snapshot(&mut self, to: NodeId) -> Option<SnapshotMessage> {
        let (at, membership) = (self.disk.snapshot, &self.disk.snapshot_membership);
        let has_all = at.0 >= self.disk.membership_index && membership.has(to);
        if has_all && at.0 + 1 >= self.raw.store().first() {
            return Some(message_of(at, membership.clone(), Bytes::new()));
        }
        self.take_snapshot();
        None
    }

    /// Returns a snapshot of everything applied so far.
    fn whole_snapshot(&self) -> Option<SnapshotMessage> {
        let (at, membership, body) = self.encode_snapshot()?;
        Some(message_of(at, membership, Bytes::from(body)))
    }

    /// Starts sending a snapshot.
    pub(super) fn send_snapshot(&mut self, mut message: RaftMessage) {
        let Some(snapshot) = &mut message.snapshot else {
            return;
        };
        let (to, body) = (message.to, std::mem::take(&mut snapshot.body));
        let outgoing = Outgoing {
            message,
            body,
            have: 0,
            silent: 0,
        };
        self.outgoing.insert(to, outgoing);
        self.send_part(to);
    }

    fn send_part(&mut self, to: NodeId) {
        let Some(outgoing) = self.outgoing.get(&to) else {
            return;
        };
        let (message, body) = (Box::new(outgoing.message.clone()), &outgoing.body);
        let part = if body.is_empty() {
            Part::Stored
        } else if outgoing.have < body.len() {
            let end = body.len().min(outgoing.have + CHUNK_BYTES);
            Part::Chunk {
                total: body.len() as u64,
                offset: outgoing.have as u64,
                bytes: body.slice(outgoing.have..end),
            }
        } else {
            // The follower has everything and is installing it.
            return;
        };
        self.send(Address::Node(to), Body::Snapshot { message, part });
    }

    /// Handles a follower's answer about its snapshot.
    pub(super) fn on_snapshot_answer(&mut self, from: NodeId, index: u64, answer: SnapshotAnswer) {
        let Some(outgoing) = self.outgoing.get_mut(&from) else {
            return;
        };
        let sent = outgoing.message.snapshot.as_ref();
        if sent.is_none_or(|snapshot| snapshot.index != index) {
            return;
        }
        outgoing.silent = 0;
        match answer {
            SnapshotAnswer::Have(have) => {
                let have = usize::try_from(have).unwrap_or(usize::MAX);
                // Ignore late and repeated answers.
                if have <= outgoing.body.len() && have != outgoing.have {
                    outgoing.have = have;
                    self.send_part(from);
                }
            }
            SnapshotAnswer::NotFound | SnapshotAnswer::Damaged => {
                self.unreadable.insert(from);
                self.end_transfer(from, SnapshotStatus::Failure);
            }
            SnapshotAnswer::Installed => {
                self.unreadable.remove(&from);
                self.end_transfer(from, SnapshotStatus::Finish);
            }
        }
    }

    /// Ends a transfer. The next one may use a newer snapshot.
    fn end_transfer(&mut self, to: NodeId, status: SnapshotStatus) {
        self.outgoing.remove(&to);
        self.raw.mut_store().drop_snapshot(to);
        self.raw.report_snapshot(to, status);
    }

    /// Ends the transfer to a follower that has restarted. It may have lost what it had received,
    /// or installed the snapshot without reporting it.
    pub(super) fn begin_transfer_anew(&mut self, to: NodeId) {
        if self.outgoing.contains_key(&to) {
            self.end_transfer(to, SnapshotStatus::Failure);
        }
    }

    /// Called every tick. Repeats parts that were not answered, gives up transfers without an
    /// answer for [`LOST_TICKS`], and drops an incoming snapshot from an earlier term.
    pub(super) fn watch_transfers(&mut self) {
        let term = self.raw.raft.term;
        self.incoming
            .take_if(|incoming| incoming.message.term < term);
        let leads = self.is_leader();
        let progress = self.raw.raft.prs();
        self.outgoing.retain(|id, _| {
            let state = progress.get(*id).map(|progress| progress.state);
            leads && state == Some(ProgressState::Snapshot)
        });
        let followers: Vec<NodeId> = self.outgoing.keys().copied().collect();
        self.raw.mut_store().keep_snapshots_for(&followers);
        if !leads {
            self.unreadable.clear();
        }
        for id in followers {
            let Some(outgoing) = self.outgoing.get_mut(&id) else {
                continue;
            };
            outgoing.silent += 1;
            if outgoing.silent >= LOST_TICKS {
                self.end_transfer(id, SnapshotStatus::Failure);
            } else if outgoing.silent % RESEND_TICKS == 0 {
                self.send_part(id);
            }
        }
    }

    /// Handles a part of a leader's snapshot, or the message that it can be read from the leader's
    /// disk.
    pub(super) fn on_snapshot_part(&mut self, from: NodeId, message: RaftMessage, part: Part) {
        let snapshot = message.snapshot.as_ref();
        let Some(snapshot) = snapshot.filter(|_| message.kind == RaftKind::Snapshot) else {
            return self.reject(Rejection::Unsound);
        };
        let (index, has_body) = (snapshot.index, !snapshot.body.is_empty());
        if let Err(rejection) = admit(&message, from, &self.raw.raft) {
            return self.reject(rejection);
        }
        if has_body || !part_is_sound(&part) {
            return self.reject(Rejection::Unsound);
        }
        if message.term < self.raw.raft.term {
            return;
        }
        if index <= self.raw.raft.raft_log.committed {
            // A snapshot that is committed but not applied is still being written to disk.
            let answer = match part {
                _ if index <= self.applied => SnapshotAnswer::Installed,
                Part::Chunk { total, .. } => SnapshotAnswer::Have(total),
                Part::Stored => SnapshotAnswer::Have(0),
            };
            return self.answer_snapshot(from, index, answer);
        }
        match part {
            Part::Stored => self.fetch(from, message, index),
            Part::Chunk {
                total,
                offset,
                bytes,
            } => self.gather(from, message, (total, offset), &bytes),
        }
    }

    fn fetch(&mut self, from: NodeId, message: RaftMessage, index: u64) {
        let under_way = self.incoming.as_ref();
        if under_way.is_some_and(|incoming| incoming.is(from, &message, None)) {
            return;
        }
        self.incoming = Some(Incoming {
            from,
            message,
            total: None,
            bytes: Vec::new(),
        });
        self.outputs.push_back(Output::Fetch { from, index });
    }

    fn gather(
        &mut self,
        from: NodeId,
        message: RaftMessage,
        (total, offset): (u64, u64),
        bytes: &[u8],
    ) {
        let index = message.snapshot.as_ref().map_or(0, |s| s.index);
        let under_way = self.incoming.as_ref();
        if !under_way.is_some_and(|incoming| incoming.is(from, &message, Some(total))) {
            self.incoming = Some(Incoming {
                from,
                message,
                total: Some(total),
                bytes: Vec::new(),
            });
        }
        let Some(incoming) = &mut self.incoming else {
            return;
        };
        if offset == incoming.bytes.len() as u64 {
            incoming.bytes.extend_from_slice(bytes);
        }
        let have = incoming.bytes.len() as u64;
        self.answer_snapshot(from, index, SnapshotAnswer::Have(have));
        if have == total
            && let Some(incoming) = self.incoming.take()
        {
            self.take_in(incoming);
        }
    }

    /// Handles the host's answer to [`Output::Fetch`].
    pub(super) fn on_fetched(&mut self, from: NodeId, index: u64, body: Option<Vec<u8>>) {
        let asked = self.incoming.take_if(|incoming| {
            let snapshot = incoming.message.snapshot.as_ref();
            let this_one = snapshot.is_some_and(|snapshot| snapshot.index == index);
            incoming.from == from && incoming.total.is_none() && this_one
        });
        let Some(mut incoming) = asked else {
            return;
        };
        match body {
            Some(body) => {
                incoming.bytes = body;
                self.take_in(incoming);
            }
            None => self.answer_snapshot(from, index, SnapshotAnswer::NotFound),
        }
    }

    /// Passes a completely received snapshot to raft-rs, if it matches its message.
    fn take_in(&mut self, incoming: Incoming) {
        let Incoming {
            from,
            mut message,
            bytes,
            ..
        } = incoming;
        let Some(claimed) = &mut message.snapshot else {
            return;
        };
        let index = claimed.index;
        let cluster = self.config.cluster;
        let decoded = Snapshot::decode(&bytes).ok().filter(|decoded| {
            decoded.cluster == cluster
                && (decoded.index, decoded.term) == (claimed.index, claimed.term)
                && decoded.membership == claimed.membership
        });
        // The log may have grown in the meantime.
        let admitted = admit(&message, from, &self.raw.raft).is_ok();
        let Some(decoded) = decoded.filter(|_| admitted) else {
            return self.answer_snapshot(from, index, SnapshotAnswer::Damaged);
        };
        if let Some(claimed) = &mut message.snapshot {
            claimed.body = Bytes::from(bytes);
        }
        self.admitted_snapshot = Some(decoded);
        let (raised, old_term) = (RaisedTerm::by(&message), self.term());
        if self.raw.step(message.into_raft()).is_err() {
            self.dropped.misaddressed += 1;
        }
        self.note_raised_term(raised, old_term);
        self.settle();
        self.admitted_snapshot = None;
        self.installing = Some((from, index));
    }

    /// Tells the leader that its snapshot is installed.
    pub(super) fn tell_installed(&mut self, index: u64) {
        if let Some((from, _)) = self.installing.take_if(|(_, of)| *of == index) {
            self.answer_snapshot(from, index, SnapshotAnswer::Installed);
        }
    }

    fn answer_snapshot(&mut self, to: NodeId, index: u64, answer: SnapshotAnswer) {
        self.send(Address::Node(to), Body::SnapshotAnswer { index, answer });
    }
}

fn message_of(at: (u64, u64), membership: Membership, body: Bytes) -> SnapshotMessage {
    SnapshotMessage {
        index: at.0,
        term: at.1,
        membership,
        body,
    }
}

fn part_is_sound(part: &Part) -> bool {
    match part {
        Part::Stored => true,
        Part::Chunk {
            total,
            offset,
            bytes,
        } => {
            let end = offset.checked_add(bytes.len() as u64);
            (1..=BODY_BYTES_MAX).contains(total)
                && (1..=CHUNK_BYTES).contains(&bytes.len())
                && end.is_some_and(|end| end <= *total)
        }
    }
}
