//! Client requests. They are checked, proposed or forwarded, and answered when their entry is
//! applied.

use std::collections::BTreeMap;

use raft::ReadState;
use raft::eraftpb::{Entry, Message, MessageType};

use super::apply::conf_change;
use super::reads::READS_MAX;
use super::{ELECTION_TICKS, Node, capacity};
use crate::edition::{self, Change};
use crate::kv::command::check_key;
use crate::kv::page::{Query, Values};
use crate::kv::{Applied, Command, Outcome, Refusal};
use crate::planted::{self, Bug, Rule};
use crate::wire::{
    Address, Answer, Ask, Body, ClientId, MemberChange, RaftMessage, Read, Reply, Request,
};

/// Maximum number of writes that may wait on one leader for their entries to be applied.
const WAITERS_MAX: usize = 16_384;
/// Ticks after which a client is told to retry a read elsewhere.
const READ_EXPIRY_TICKS: u64 = 4 * ELECTION_TICKS as u64;
/// Maximum number of committed entries that a learner may lack when it is promoted.
const LEARNER_GAP_MAX: u64 = 1_000;

/// Maximum bytes of answers to linearizable reads per turn. The last answer may exceed it.
const ANSWERS_BYTES_MAX: usize = 4 << 20;

/// Whether a request may still be forwarded.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Hop {
    /// Received from its client. May be forwarded to the leader.
    First,
    /// Already forwarded once.
    Last,
}

/// Maximum number of envelopes with writes that may wait until this node leads. Clients put at
/// most 1 MiB, or a single write, in an envelope.
const POSTPONED_MAX: usize = 32;

/// Writes that reached this node while it was taking over from a dead leader. They wait until it
/// leads.
#[derive(Default)]
pub(super) struct PostponedWrites(Vec<(ClientId, Vec<Request>)>);

/// The client waiting for each entry, by index.
#[derive(Default)]
pub(super) struct Waiters(BTreeMap<u64, Waiter>);

struct Waiter {
    term: u64,
    client: ClientId,
    /// The id of the client's request.
    id: u64,
}

impl Node {
    pub(super) fn on_requests(&mut self, client: ClientId, requests: Vec<Request>, hop: Hop) {
        let mut replies = Vec::new();
        let mut writes = Vec::new();
        for request in requests {
            match self.triage(client, request) {
                Triage::ReadQueued => {}
                Triage::Answered(reply) => replies.push(reply),
                Triage::Proposal(request) => writes.push(request),
            }
        }
        let leader = self.raw.raft.leader_id;
        if writes.is_empty() {
        } else if self.is_leader() {
            self.propose(client, writes, &mut replies);
        } else if self.is_succeeding() && self.postponed.0.len() < POSTPONED_MAX {
            self.postponed.0.push((client, writes));
        } else if hop == Hop::First && leader != 0 && !self.rules.is_paper {
            let requests = writes;
            self.send(Address::Node(leader), Body::Forwarded { client, requests });
        } else {
            replies.extend(writes.into_iter().map(retry));
        }
        self.reply(client, replies);
    }

    /// Answers a request if that is possible right away. Otherwise queues a read, or returns a
    /// write to be proposed.
    fn triage(&mut self, client: ClientId, request: Request) -> Triage {
        let id = request.id;
        let answered = |answer| Triage::Answered(Reply { id, answer });
        let checked = match &request.ask {
            Ask::Write { op, .. } => op.check(),
            Ask::Get { key, .. } => check_key(key),
            _ => Ok(()),
        };
        if let Err(refusal) = checked {
            return answered(Answer::Refused(refusal));
        }
        if let Some(answer) = self.look_up(&request.ask) {
            return answered(answer);
        }
        match &request.ask {
            Ask::OpenSession | Ask::Write { .. } | Ask::ChangeMembership(_) => {
                Triage::Proposal(request)
            }
            // Only linearizable reads are left.
            _ if (planted::is(Bug::LeaseRead)
                || planted::omitted() == Some(Rule::ConfirmedRead))
                && self.is_leader() =>
            {
                answered(self.read(&request.ask))
            }
            _ if self.reads.len() >= READS_MAX => answered(Answer::Refused(Refusal::Busy)),
            _ => {
                self.reads.push(client, request, self.tick);
                Triage::ReadQueued
            }
        }
    }

    /// Answers what the node can answer from its own state without changing it: its status and
    /// stale reads.
    pub fn look_up(&self, ask: &Ask) -> Option<Answer> {
        match ask {
            Ask::Status => Some(Answer::Status(Box::new(self.report()))),
            _ if ask.read() == Some(Read::Stale) => Some(self.read(ask)),
            _ => None,
        }
    }

    fn read(&self, ask: &Ask) -> Answer {
        match ask {
            Ask::Get { key, .. } => Answer::Value(self.store.get(key).cloned()),
            Ask::Scan { prefix, limit, .. } => {
                Answer::Page(Query::new(prefix, *limit, Values::Whole).read(&self.store))
            }
            Ask::Page { query, .. } => Answer::Page(query.read(&self.store)),
            _ => Answer::Refused(Refusal::Malformed),
        }
    }

    /// Proposes all writes in one step, so that they share messages and a disk write.
    fn propose(&mut self, client: ClientId, requests: Vec<Request>, replies: &mut Vec<Reply>) {
        let mut entries = Vec::with_capacity(requests.len());
        let mut proposed = Vec::with_capacity(requests.len());
        let mut room = self.room();
        for request in requests {
            if self.waiters.0.len() + entries.len() >= WAITERS_MAX {
                let answer = Answer::Refused(Refusal::Busy);
                replies.push(Reply {
                    id: request.id,
                    answer,
                });
                continue;
            }
            match request.ask {
                Ask::ChangeMembership(changes) => {
                    self.propose_membership(client, request.id, &changes, replies);
                }
                ask => {
                    if let Some(command) = command(ask) {
                        entries.push(Entry {
                            data: room.encode(command).into(),
                            ..Entry::default()
                        });
                        proposed.push(request.id);
                    }
                }
            }
        }
        if entries.is_empty() {
            return;
        }
        let first = self.raw.raft.raft_log.last_index() + 1;
        let term = self.raw.raft.term;
        let mut message = Message::default();
        message.set_msg_type(MessageType::MsgPropose);
        message.from = self.config.id;
        message.set_entries(entries.into());
        if self.raw.raft.step(message).is_ok() {
            for (index, id) in (first..).zip(proposed) {
                self.waiters.0.insert(index, Waiter { term, client, id });
            }
        } else {
            // Leadership is being transferred, or too many bytes are uncommitted.
            let answer = |id| Reply {
                id,
                answer: Answer::Retry,
            };
            replies.extend(proposed.into_iter().map(answer));
        }
    }

    /// Proposes the writes that waited for this node to lead. If it isn't going to lead, returns
    /// them to their clients.
    ///
    /// When it wins an election, raft-rs creates an append for each follower that contains only the
    /// empty entry of the new term. It sends no more until the follower answers. This method
    /// discards those appends, as if they were lost, and has raft-rs create them again with as many
    /// of the waiting writes as fit. The writes then need no extra round trip and no disk write of
    /// their own.
    pub(super) fn propose_postponed(&mut self) {
        if self.postponed.0.is_empty() || (self.is_succeeding() && !self.is_leader()) {
            return;
        }
        for (client, writes) in std::mem::take(&mut self.postponed.0) {
            let mut replies = Vec::new();
            if self.is_leader() {
                self.propose(client, writes, &mut replies);
            } else {
                replies.extend(writes.into_iter().map(retry));
            }
            self.reply(client, replies);
        }
        if self.is_leader() {
            let raft = &mut self.raw.raft;
            let is_append = |message: &Message| message.get_msg_type() == MessageType::MsgAppend;
            raft.msgs.retain(|message| !is_append(message));
            let followers: Vec<u64> = raft.prs().iter().map(|(id, _)| *id).collect();
            for id in followers {
                if let Some(progress) = raft.mut_prs().get_mut(id) {
                    progress.resume();
                }
            }
            raft.bcast_append();
        }
    }

    fn propose_membership(
        &mut self,
        client: ClientId,
        id: u64,
        changes: &[MemberChange],
        replies: &mut Vec<Reply>,
    ) {
        let refused = |refusal| Reply {
            id,
            answer: Answer::Refused(refusal),
        };
        if let Err(refusal) = self.check_changes(changes) {
            return replies.push(refused(refusal));
        }
        let context = postcard::to_vec(changes).unwrap_or_default();
        let index = self.raw.raft.raft_log.last_index() + 1;
        let term = self.raw.raft.term;
        let change = conf_change(changes);
        let pending = self.raw.raft.pending_conf_index;
        let proposed = self.raw.propose_conf_change(context, change).is_ok();
        // raft-rs notes the change before it finds that too many bytes are uncommitted. The next one
        // would then look accepted.
        if !proposed && !edition::replays_without(Change::DroppedProposal) {
            self.raw.raft.pending_conf_index = pending;
        }
        // raft-rs appends an empty entry in place of a change that isn't possible now.
        let taken = proposed && self.raw.raft.pending_conf_index == index;
        if taken {
            self.waiters.0.insert(index, Waiter { term, client, id });
        } else {
            replies.push(refused(Refusal::ConfChangePending));
        }
    }

    /// Checks the changes against the current membership.
    ///
    /// A new voter must already be a learner and have most of the log. Otherwise every quorum that
    /// includes it would have to wait (Raft thesis, section 4.2.1), and a node with an empty log
    /// doesn't even vote.
    fn check_changes(&self, changes: &[MemberChange]) -> Result<(), Refusal> {
        let conf = self.membership();
        let mut voters = conf.voters.clone();
        for change in changes {
            match *change {
                MemberChange::AddVoter(0) | MemberChange::AddLearner(0) => {
                    return Err(Refusal::ConfChange);
                }
                MemberChange::AddVoter(id) if conf.voters.contains(&id) => {
                    return Err(Refusal::AlreadyMember(id));
                }
                MemberChange::AddLearner(id) if conf.learners.contains(&id) => {
                    return Err(Refusal::AlreadyMember(id));
                }
                MemberChange::AddVoter(id) if conf.learners.contains(&id) => {
                    let matched = self.raw.raft.prs().get(id).map_or(0, |pr| pr.matched);
                    if matched + LEARNER_GAP_MAX < self.commit() || matched == 0 {
                        return Err(Refusal::LearnerBehind);
                    }
                    voters.push(id);
                }
                MemberChange::AddVoter(id) => return Err(Refusal::NotMember(id)),
                MemberChange::AddLearner(id) => voters.retain(|voter| *voter != id),
                MemberChange::Remove(id) if !conf.has(id) => return Err(Refusal::NotMember(id)),
                MemberChange::Remove(id) => voters.retain(|voter| *voter != id),
            }
        }
        match (changes.is_empty(), voters.is_empty()) {
            (true, _) => Err(Refusal::ConfChange),
            (_, true) => Err(Refusal::LastVoter),
            _ => Ok(()),
        }
    }

    /// Answers the client that waits for the entry at `index`. If the applied entry has a different
    /// term, the client's entry was overwritten, and the client must retry.
    pub(super) fn answer_waiter(&mut self, index: u64, term: u64, applied: Option<Applied>) {
        let Some(waiter) = self.waiters.0.remove(&index) else {
            return;
        };
        let answer = match applied {
            Some(applied) if waiter.term == term => match applied.outcome {
                Outcome::Refused(refusal) => Answer::Refused(capacity::for_client(refusal)),
                _ => Answer::Applied(applied),
            },
            _ => Answer::Retry,
        };
        let reply = Reply {
            id: waiter.id,
            answer,
        };
        self.reply(waiter.client, vec![reply]);
    }

    /// Tells all waiting clients to retry. A node that no longer leads can't know what will
    /// become of its proposals. Sessions make the retries safe.
    pub(super) fn give_back_waiters(&mut self) {
        for (_, waiter) in std::mem::take(&mut self.waiters.0) {
            let reply = Reply {
                id: waiter.id,
                answer: Answer::Retry,
            };
            self.reply(waiter.client, vec![reply]);
        }
    }

    /// Starts a ReadIndex round if one is due.
    pub(super) fn ask_reads(&mut self) {
        let raft = &self.raw.raft;
        let standing = (raft.term, raft.leader_id, raft.commit_to_current_term());
        if let Some(round) = self.reads.next_round(self.tick, standing) {
            let context = (self.config.id, self.config.epoch, round);
            let context = postcard::to_vec(&context).unwrap_or_default();
            self.raw.read_index(context);
        }
    }

    /// Passes a follower's ReadIndex request to raft-rs, with a number added to its context.
    ///
    /// raft-rs distinguishes requests only by their contexts. If the network delivered a request
    /// twice, late answers to the heartbeats of the first delivery would confirm the second one.
    pub(super) fn on_read_index(&mut self, request: RaftMessage) -> raft::Result<()> {
        let number = self.reads.number_request();
        let mut request = request.into_raft();
        if let Some(entry) = request.entries.first_mut() {
            let mut context = entry.data.to_vec();
            context.extend(postcard::to_vec(&number).unwrap_or_default());
            entry.data = context.into();
        }
        self.raw.step(request)
    }

    pub(super) fn on_read_state(&mut self, state: &ReadState) {
        // The leader has added a number to a follower's context.
        let context = postcard::take_from_bytes::<(u64, u64, u64)>(&state.request_ctx);
        if let Ok(((id, epoch, round), _)) = context
            && (id, epoch) == (self.config.id, self.config.epoch)
        {
            self.reads.confirm(round, state.index);
        }
    }

    /// Answers the reads whose confirmed index is applied. Stops after [`ANSWERS_BYTES_MAX`] bytes,
    /// so that large answers don't delay heartbeats. Returns whether there may be more for another
    /// turn.
    pub(super) fn answer_reads(&mut self) -> bool {
        let applied = match planted::is(Bug::ReadBeforeApply) {
            true => u64::MAX,
            false => self.applied,
        };
        let mut bytes = 0;
        while bytes < ANSWERS_BYTES_MAX {
            let Some((client, request)) = self.reads.pop_ready(applied) else {
                return false;
            };
            let answer = self.read(&request.ask);
            bytes += answer_bytes(&answer);
            let id = request.id;
            self.reply(client, vec![Reply { id, answer }]);
        }
        true
    }

    pub(super) fn expire_requests(&mut self) {
        let Some(before) = self.tick.checked_sub(READ_EXPIRY_TICKS) else {
            return;
        };
        while let Some((client, request)) = self.reads.pop_older(before) {
            self.reply(client, vec![retry(request)]);
        }
    }

    /// Queues replies. Each client gets all replies of a turn in one envelope.
    fn reply(&mut self, client: ClientId, replies: Vec<Reply>) {
        if !replies.is_empty() {
            self.replies.entry(client).or_default().extend(replies);
        }
    }

    pub(super) fn send_replies(&mut self) {
        let leader = self.raw.raft.leader_id;
        for (client, replies) in std::mem::take(&mut self.replies) {
            self.send(Address::Client(client), Body::Replies { leader, replies });
        }
    }
}

fn answer_bytes(answer: &Answer) -> usize {
    match answer {
        Answer::Value(Some(value)) => value.len(),
        Answer::Page(page) => page.bytes(),
        _ => 0,
    }
}

enum Triage {
    ReadQueued,
    Answered(Reply),
    Proposal(Request),
}

fn command(ask: Ask) -> Option<Command> {
    match ask {
        Ask::OpenSession => Some(Command::Open),
        Ask::Write {
            session,
            seq,
            answered_below,
            op,
        } => Some(Command::Write {
            session,
            seq,
            answered_below,
            op,
        }),
        _ => None,
    }
}

fn retry(request: Request) -> Reply {
    Reply {
        id: request.id,
        answer: Answer::Retry,
    }
}
