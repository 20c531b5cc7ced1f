//! Handles incoming envelopes. They are checked and processed, or dropped and counted.

use super::admit::{Rejection, admit};
use super::facts::{AnsweredRequest, CampaignCause, RaisedTerm, span};
use super::requests::Hop;
use super::{Node, Reason};
use crate::wire::{Address, Body, Envelope, NodeId, RaftKind, RaftMessage};

impl Node {
    pub(super) fn on_envelope(&mut self, envelope: Envelope) {
        if envelope.cluster != self.config.cluster {
            self.dropped.foreign += 1;
            return;
        }
        match (envelope.from, envelope.body) {
            (Address::Node(from), Body::Raft(messages)) => {
                for message in messages {
                    self.on_raft(from, message);
                }
            }
            (Address::Client(client), Body::Requests(requests)) => {
                self.on_requests(client, requests, Hop::First);
            }
            (Address::Node(_), Body::Forwarded { client, requests }) => {
                self.on_requests(client, requests, Hop::Last);
            }
            (Address::Node(from), Body::Hello) => self.on_hello(from),
            (Address::Node(from), Body::Snapshot { message, part }) => {
                self.on_snapshot_part(from, *message, part);
            }
            (Address::Node(from), Body::SnapshotAnswer { index, answer }) => {
                self.on_snapshot_answer(from, index, answer);
            }
            (Address::Node(from), Body::NotMember { applied }) => self.on_not_member(from, applied),
            _ => self.dropped.misaddressed += 1,
        }
    }

    pub(super) fn on_raft(&mut self, from: NodeId, mut message: RaftMessage) {
        self.skip_omitted_check(&mut message);
        // Snapshots arrive in parts, as `Body::Snapshot`.
        let admitted = match message.kind {
            RaftKind::Snapshot => Err(Rejection::Unsound),
            _ => admit(&message, from, &self.raw.raft),
        };
        let refused = self.would_refuse(&message);
        if let Some(refused) = refused.filter(|it| admitted.is_ok() || it.reason == Reason::NoLog) {
            self.refusals.add(refused);
        }
        if let Err(rejection) = admitted {
            return self.reject(rejection);
        }
        self.note_heard(from);
        if !self.fits_into_record(&message) {
            return;
        }
        if self.keeps_vote(&message) || self.keeps_refused_vote(&message) {
            return;
        }
        let request = AnsweredRequest::new(message.term, span(&message.entries), refused);
        let (kind, position) = (message.kind, self.raw.raft.msgs.len());
        self.answer_stale_term(&message);
        let wants_vote = matches!(
            message.kind,
            RaftKind::RequestVote | RaftKind::RequestPreVote
        );
        if wants_vote && self.knows_no_member(from) {
            self.tell_not_member(from);
        }
        let timer = self.timer().filter(|_| self.rules.is_paper);
        let (raised, old_term) = (RaisedTerm::by(&message), self.term());
        let stepped = match message.kind {
            RaftKind::HeartbeatResponse => self.on_heartbeat_answer(message),
            RaftKind::ReadIndex => self.on_read_index(message),
            RaftKind::RequestVote | RaftKind::RequestPreVote | RaftKind::Append => {
                self.step_request(message, refused.is_some())
            }
            RaftKind::TimeoutNow => self.step_with_cause(CampaignCause::Transfer(from), |node| {
                node.raw.step(message.into_raft())
            }),
            _ => self.raw.step(message.into_raft()),
        };
        self.note_raised_term(raised, old_term);
        self.note_response(kind, request, position);
        if let Some(timer) = timer {
            self.keep_timer(timer);
        }
        self.commit_by_count();
        // raft-rs refuses messages from nodes that are not members. Most of them are late
        // answers.
        if stepped.is_err() {
            self.dropped.misaddressed += 1;
        }
    }

    pub(super) fn reject(&mut self, rejection: Rejection) {
        match rejection {
            Rejection::Foreign => self.dropped.foreign += 1,
            Rejection::Misaddressed => self.dropped.misaddressed += 1,
            Rejection::Unsound => self.dropped.unsound += 1,
        }
    }

    /// Whether `id` is not a member, as far as this node has applied the log.
    pub(super) fn knows_no_member(&self, id: NodeId) -> bool {
        let membership = self.membership();
        !membership.voters.is_empty() && !membership.has(id)
    }

    pub(super) fn tell_not_member(&mut self, id: NodeId) {
        let applied = self.applied;
        self.send(Address::Node(id), Body::NotMember { applied });
    }
}
