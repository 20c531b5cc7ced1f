//! Faster failover. The host may learn that another node died long before a timeout expires.
//! This module also handles a host that was asleep itself.
//!
//! None of this goes beyond plain Raft:
//!
//! - The salvaged end of a dead leader's log is an append message that arrives late.
//! - A successor campaigns as in a leadership transfer (Raft thesis, section 3.10), so the
//!   followers' leases (section 6.4.1, `check_quorum`) don't delay it.
//! - A restarted node announces itself. The leader answers with an append message, which it may
//!   send at any time.

use bytes::Bytes;
use raft::eraftpb::{Message, MessageType};
use raft::{ProgressState, StateRole};

use super::admit::may_campaign;
use super::facts::CampaignCause;
use super::{ELECTION_TICKS, Event, Node};
use crate::edition::{self, Change};
use crate::wal::salvage::{Unsalvageable, salvage};
use crate::wire::{Address, Body, NodeId, RaftKind, RaftMessage};

/// How raft-rs marks a vote request that ignores leases.
pub(super) const CAMPAIGN_TRANSFER: &[u8] = b"CampaignTransfer";

/// A campaign to replace a dead leader.
#[derive(Clone, Copy)]
pub(super) struct Succession {
    leader: NodeId,
    /// The term that the dead leader led.
    term: u64,
    /// Ticks since the host learned of the death.
    ticks: usize,
    /// Whether the campaign has started.
    begun: bool,
}

/// The votes of a successor's campaign that are sent while its own vote is being stored.
#[derive(Default)]
pub(super) struct EarlyVotes {
    /// The newest term in which votes were requested before this node's own vote was durable.
    requested_in: u64,
    /// Answers that must wait until it is. At most one per voter.
    answers: Vec<RaftMessage>,
}

impl Node {
    /// Adds the end of a dead leader's log to this one, as if the leader's last append message had
    /// just arrived.
    pub(super) fn on_salvage(&mut self, leader: NodeId, records: &[(u64, Vec<u8>)]) {
        let (cluster, from) = (self.config.cluster, self.commit());
        let tail = match salvage(cluster, leader, records, from) {
            Ok(tail) => tail,
            Err(reason) => {
                let reason = reason.to_string();
                return self.emit(Event::NotSalvaged { leader, reason });
            }
        };
        if tail.term < self.term() {
            let reason = format!("it led term {}, which is over", tail.term);
            return self.emit(Event::NotSalvaged { leader, reason });
        }
        let last = self.raw.raft.raft_log.last_index();
        let message = RaftMessage {
            kind: RaftKind::Append,
            to: self.config.id,
            from: leader,
            term: tail.term,
            index: tail.previous.0,
            log_term: tail.previous.1,
            entries: tail.entries.into(),
            commit: tail.commit,
            ..RaftMessage::empty()
        };
        self.on_raft(leader, message);
        let entries = self.raw.raft.raft_log.last_index().saturating_sub(last);
        if entries > 0 {
            self.facts.salvage = Some(super::facts::Salvage {
                leader,
                term: tail.term,
                entries: (last + 1, last + entries),
            });
        }
        self.emit(Event::Salvaged { leader, entries });
    }

    /// Whether these records, the newest of a dead leader's log, go back far enough for
    /// [`Input::Salvage`](super::Input::Salvage). If not, the host must read more of them.
    pub fn reaches_back(&self, leader: NodeId, records: &[(u64, Vec<u8>)]) -> bool {
        let salvaged = salvage(self.config.cluster, leader, records, self.commit());
        !matches!(salvaged, Err(Unsalvageable::OutOfReach { .. }))
    }

    /// Campaigns to replace a leader that is known to be dead.
    pub(super) fn on_succeed(&mut self, leader: NodeId) {
        let raft = &self.raw.raft;
        let has_other_leader = raft.leader_id != leader && raft.leader_id != raft::INVALID_ID;
        if has_other_leader || !raft.promotable() {
            return;
        }
        self.succession = Some(Succession {
            leader,
            term: raft.term,
            ticks: 0,
            begun: false,
        });
        self.take_place();
    }

    /// Starts or restarts the successor's campaign as soon as it is allowed.
    pub(super) fn take_place(&mut self) {
        let Some(succession) = self.succession else {
            return;
        };
        let raft = &mut self.raw.raft;
        if !may_campaign(raft) {
            return;
        }
        if raft.state != StateRole::Follower {
            raft.become_follower(raft.term, raft::INVALID_ID);
        }
        let mut message = Message::default();
        message.set_msg_type(MessageType::MsgTimeoutNow);
        message.from = succession.leader;
        message.to = self.config.id;
        message.term = raft.term;
        let term = raft.term;
        // raft-rs returns an error if it refuses to campaign.
        let stepped = raft.step(message).is_ok();
        if stepped && self.raw.raft.term > term {
            self.campaigns += 1;
            self.facts.campaign_cause = Some(CampaignCause::Succession(succession.leader));
            if let Some(succession) = &mut self.succession {
                succession.begun = true;
            }
        }
    }

    /// Moves a successor's vote requests out of `messages`, which wait for the disk. The others then
    /// store their votes while this node stores its own.
    ///
    /// If this node crashes before its vote is durable, it may campaign in the same term again,
    /// and an answer to the first request may count then. So its log must already be durable: the
    /// second campaign then has at least the entries that the first one promised.
    pub(super) fn request_votes_early(&mut self, messages: &mut Vec<RaftMessage>) {
        let raft = &self.raw.raft;
        let log = &raft.raft_log;
        let campaigns =
            raft.state == StateRole::Candidate && self.succession.is_some_and(|s| s.begun);
        if !campaigns || log.persisted != log.last_index() {
            return;
        }
        self.early_votes.requested_in = raft.term;
        let is_request = |message: &mut RaftMessage| message.kind == RaftKind::RequestVote;
        self.unsent.extend(messages.extract_if(.., is_request));
    }

    /// Keeps a vote that arrives while this candidate's own vote is not durable. With a majority,
    /// the candidate would lead, and after a crash it could vote for another candidate in the same
    /// term. Returns whether the message was kept.
    pub(super) fn keeps_vote(&mut self, message: &RaftMessage) -> bool {
        let raft = &self.raw.raft;
        // An answer to an earlier campaign would replace that to this one.
        let is_current =
            message.term == raft.term || edition::replays_without(Change::EarlyVotesOfTerm);
        let early = message.kind == RaftKind::RequestVoteResponse
            && is_current
            && raft.state == StateRole::Candidate
            && !self.disk.is_durable_in(raft.term);
        if early {
            let answers = &mut self.early_votes.answers;
            answers.retain(|answer| answer.from != message.from);
            answers.push(message.clone());
        }
        early
    }

    /// Counts the votes that were kept, because this node's own vote is durable now.
    pub(super) fn count_early_votes(&mut self) {
        for answer in std::mem::take(&mut self.early_votes.answers) {
            self.on_raft(answer.from, answer);
        }
    }

    /// Ends the succession once there is a new leader, whether it is this node or another. Otherwise
    /// tries to campaign. Returns whether there is something new to send or store.
    pub(super) fn watch_succession(&mut self) -> bool {
        let (leader_id, term) = (self.raw.raft.leader_id, self.raw.raft.term);
        self.succession.take_if(|s| {
            leader_id != raft::INVALID_ID && (leader_id != s.leader || term != s.term)
        });
        if self.succession.is_some_and(|s| !s.begun) {
            self.take_place();
            return self.succession.is_some_and(|s| s.begun);
        }
        false
    }

    pub(super) fn tick_succession(&mut self) {
        if let Some(succession) = &mut self.succession {
            succession.ticks += 1;
        }
        self.succession.take_if(|s| s.ticks > ELECTION_TICKS);
    }

    /// Whether this node is taking over from a dead leader.
    pub fn is_succeeding(&self) -> bool {
        self.succession.is_some()
    }

    /// Tells all members that this node has restarted.
    pub(super) fn say_hello(&mut self) {
        let me = self.config.id;
        let mut members = self.membership().members();
        members.retain(|id| *id != me);
        for id in members {
            self.send(Address::Node(id), Body::Hello);
        }
    }

    /// Makes a learner announce itself if it hears from no leader. A voter would request votes
    /// instead, and be told if it is no longer a member.
    pub(super) fn look_for_leader(&mut self) {
        let raft = &self.raw.raft;
        let elapsed = raft.election_elapsed;
        let long = elapsed > 0 && elapsed.is_multiple_of(2 * ELECTION_TICKS);
        if long && !raft.promotable() && self.membership().has(self.config.id) {
            self.say_hello();
        }
    }

    /// Handles a node that has restarted or can't find a leader. A leader sends it what it
    /// missed. A successor repeats its vote request if the node has not voted yet.
    pub(super) fn on_hello(&mut self, from: NodeId) {
        if self.knows_no_member(from) {
            return self.tell_not_member(from);
        }
        let tracker = self.raw.raft.prs();
        if tracker.get(from).is_none() {
            return;
        }
        let voted = tracker.votes().contains_key(&from);
        if self.is_leader() {
            self.last_appends.remove(&from);
            self.begin_transfer_anew(from);
            self.probe(from);
        } else if self.succession.is_some_and(|s| s.begun) && !voted {
            self.ask_again(from);
        }
    }

    /// Sends a restarted node what it missed. Messages on their way to it were lost, but it
    /// still has everything it acknowledged. A node that needs a snapshot gets a heartbeat.
    fn probe(&mut self, id: NodeId) {
        let raft = &mut self.raw.raft;
        let Some(progress) = raft.mut_prs().get_mut(id) else {
            return;
        };
        match progress.state {
            ProgressState::Replicate => progress.become_probe(),
            ProgressState::Probe => progress.resume(),
            ProgressState::Snapshot => return self.raw.ping(),
        }
        raft.send_append(id);
    }

    /// Repeats the vote request of [`Node::take_place`] in the same term, because the first one was
    /// lost.
    fn ask_again(&mut self, of: NodeId) {
        let raft = &self.raw.raft;
        // Before the first request there is nothing to repeat.
        let asked =
            self.disk.is_durable_in(raft.term) || self.early_votes.requested_in == raft.term;
        if raft.state != StateRole::Candidate || !asked || !raft.prs().conf().voters().contains(of)
        {
            return;
        }
        let (commit, commit_term) = raft.raft_log.commit_info();
        let question = RaftMessage {
            kind: RaftKind::RequestVote,
            to: of,
            from: self.config.id,
            term: raft.term,
            index: raft.raft_log.last_index(),
            log_term: raft.raft_log.last_term(),
            commit,
            commit_term,
            context: Bytes::from_static(CAMPAIGN_TRANSFER),
            ..RaftMessage::empty()
        };
        self.send(Address::Node(of), Body::Raft(vec![question]));
    }

    /// Handles a host that was asleep for `ticks` ticks. What this node knows about the cluster
    /// is at least that old.
    ///
    /// A follower may vote at once, because it hasn't heard from its leader for that long. But it
    /// campaigns only later, because messages of a leader may be waiting for it. Browsers slow hidden
    /// tabs down, so a host may wake late again and again. The node then waits only once.
    pub(super) fn on_woke(&mut self, ticks: u64) {
        let limits = self.config.limits;
        let raft = &mut self.raw.raft;
        if ticks >= limits.step_down_ticks && raft.state == StateRole::Leader {
            raft.become_follower(raft.term, raft::INVALID_ID);
            self.emit(Event::SteppedDown { ticks });
        } else if ticks >= limits.sit_out_ticks && raft.state != StateRole::Leader {
            if edition::replays_without(Change::VoteAfterSleep) {
                raft.election_elapsed = 0;
                return;
            }
            let slept = usize::try_from(ticks).unwrap_or(usize::MAX);
            raft.election_elapsed = raft.election_elapsed.saturating_add(slept);
            self.rests_for = Some(match self.rests_for {
                Some(left) => left.saturating_sub(slept),
                None => raft.randomized_election_timeout(),
            });
        }
    }

    /// Whether this node doesn't campaign yet after a sleep. Called once per tick.
    pub(super) fn rests(&mut self) -> bool {
        // It has heard from a leader.
        if self.raw.raft.election_elapsed == 0 {
            self.rests_for = None;
        }
        let Some(left) = &mut self.rests_for else {
            return false;
        };
        *left = left.saturating_sub(1);
        *left > 0
    }
}
