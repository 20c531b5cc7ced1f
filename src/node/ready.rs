//! Drives raft-rs's asynchronous Ready loop. Each Ready says what raft-rs wants done. This module
//! adds entries and votes to the next disk batch (`persist.rs`) and sends messages.
//!
//! A leader sends its messages at once, while its own disk write is still in progress (Raft thesis,
//! section 10.2.1). A follower's messages promise votes or entries, so they wait until everything
//! collected before them is durable. The exceptions are heartbeat responses (see `heartbeats.rs`), a
//! successor's vote requests (see `succession.rs`), and a follower's questions for reads.

use raft::{ProgressState, StateRole};

use super::{MESSAGE_BYTES_MAX, Node, Output};
use crate::edition::{self, Change};
use crate::wire::{Address, Body, NodeId, RaftKind, RaftMessage};

/// Messages that must wait until a Ready is durable.
pub(super) struct Held {
    ready: u64,
    messages: Vec<RaftMessage>,
}

/// The last append sent to a follower: when it was sent, which entries it covered (those after
/// index `after`, up to `last`), and its commit index.
#[derive(Clone, Copy)]
pub(super) struct LastAppend {
    tick: u64,
    term: u64,
    after: u64,
    last: u64,
    commit: u64,
}

impl LastAppend {
    /// Whether the append was sent in this term and ended at or before index `last`.
    pub(super) fn ends_by(&self, term: u64, last: u64) -> bool {
        self.term == term && self.last <= last
    }
}

impl Node {
    /// The main loop, which runs after each input. It does everything that raft-rs wants done now, until nothing is left.
    fn run_ready_loop(&mut self) {
        let mut may_apply = self.begin_turn();
        while self.step(&mut may_apply) || self.watch_succession() {}
        self.send_raft();
        self.end_turn(may_apply);
    }

    /// Returns how many entries may be applied in this turn.
    pub(super) fn begin_turn(&mut self) -> u64 {
        self.watch_succession();
        self.propose_postponed();
        self.config.limits.apply_per_turn.max(1)
    }

    /// Handles a Ready, applies entries or offers a snapshot. Returns `false` if nothing was due.
    pub(super) fn step(&mut self, may_apply: &mut u64) -> bool {
        self.set_election_timeout();
        self.ask_reads();
        if self.raw.has_ready() {
            self.on_ready();
            return true;
        }
        self.apply(may_apply) || self.offer_snapshot()
    }

    pub(super) fn end_turn(&mut self, may_apply: u64) {
        self.tell_changes();
        let more_reads = self.answer_reads();
        self.send_replies();
        self.start_persist();
        let more_entries = may_apply == 0 && !self.committed.is_empty();
        if (more_entries || more_reads) && !self.again {
            self.again = true;
            self.outputs.push_back(Output::Again);
        }
    }

    fn on_ready(&mut self) {
        let mut ready = self.raw.ready();
        if self.raw.raft.state == StateRole::Leader {
            self.disk.led_term = self.raw.raft.term;
        }
        let mut messages = RaftMessage::outgoing(ready.take_messages());
        // A sole voter becomes leader before its term is durable. Its learners must not hear of the
        // term yet, because after a crash the voter could lead the same term again.
        if self.disk.term == self.raw.raft.term {
            self.unsent.append(&mut messages);
        }
        messages.extend(RaftMessage::outgoing(ready.take_persisted_messages()));
        for state in ready.take_read_states() {
            self.on_read_state(&state);
        }
        if !ready.snapshot().is_empty() {
            self.on_snapshot(ready.snapshot());
        }
        if !ready.entries().is_empty() {
            self.raw.mut_store().append(ready.entries());
            self.disk.add_entries(ready.entries());
        }
        if let Some(hard_state) = ready.hs() {
            self.raw.mut_store().hard_state = hard_state.clone();
            self.disk.next.dirty = true;
            self.disk.next.is_due |= ready.must_sync();
        }
        self.answer_heartbeats(&mut messages);
        self.ask_read_index_early(&mut messages);
        self.request_votes_early(&mut messages);
        self.committed.extend(ready.take_committed_entries());
        self.held.push_back(Held {
            ready: ready.number(),
            messages,
        });
        self.raw.advance_append_async(ready);
        self.release_if_settled();
    }

    /// A follower's question about the commit index promises nothing, so it skips the disk.
    fn ask_read_index_early(&mut self, messages: &mut Vec<RaftMessage>) {
        if !edition::replays_without(Change::ReadIndexSkipsDisk) {
            let is_question = |message: &mut RaftMessage| message.kind == RaftKind::ReadIndex;
            self.unsent.extend(messages.extract_if(.., is_question));
        }
    }

    /// Replaces the log in memory with a leader's snapshot. The state machine follows when the
    /// snapshot is durable.
    fn on_snapshot(&mut self, message: &raft::eraftpb::Snapshot) {
        let metadata = message.get_metadata();
        let at = (metadata.index, metadata.term);
        let decoded = self.admitted_snapshot.take();
        // Every snapshot is decoded before raft-rs gets it, and nothing else happens until it is
        // processed.
        let Some(decoded) = decoded.filter(|snapshot| (snapshot.index, snapshot.term) == at) else {
            unreachable!("raft-rs has a snapshot at {at:?} that was not admitted");
        };
        self.committed.clear();
        self.raw.mut_store().install(message);
        self.disk.install(decoded, message.data.to_vec());
    }

    /// The number of the newest Ready that is not durable yet, if there is one.
    pub(super) fn newest_held(&self) -> Option<u64> {
        self.held.back().map(|held| held.ready)
    }

    /// Releases the held messages if everything is durable.
    pub(super) fn release_if_settled(&mut self) {
        if self.disk.is_settled()
            && let Some(ready) = self.newest_held()
        {
            self.release(ready);
        }
    }

    /// Releases the messages of all Readies up to this one, because they are durable.
    pub(super) fn release(&mut self, ready: u64) {
        self.raw.on_persist_ready(ready);
        while let Some(held) = self.held.pop_front_if(|held| held.ready <= ready) {
            self.unsent.extend(held.messages);
        }
    }

    /// Sends the Raft messages of this turn, in one envelope per peer, or more if they are large.
    /// They are sorted by peer, because raft-rs iterates over its peers in a hash order that
    /// differs between machines.
    pub(super) fn send_raft(&mut self) {
        let mut messages = std::mem::take(&mut self.unsent);
        for message in &mut messages {
            self.assert_promise_is_durable(message);
            if self.rules.is_paper {
                self.shorten_probe(message);
            }
        }
        messages.retain(|message| self.is_news(message));
        messages.sort_by_key(|message| message.to);
        for snapshot in messages.extract_if(.., |m| m.kind == RaftKind::Snapshot) {
            self.send_snapshot(snapshot);
        }
        let mut rest = messages.into_iter().peekable();
        while let Some(first) = rest.next() {
            let to: NodeId = first.to;
            let mut bytes = first.entry_bytes();
            let mut bundle = vec![first];
            while let Some(next) = rest.next_if(|message| {
                bytes += message.entry_bytes();
                message.to == to && bytes <= MESSAGE_BYTES_MAX
            }) {
                bundle.push(next);
            }
            self.send(Address::Node(to), Body::Raft(bundle));
        }
    }

    /// Returns `false` for appends that tell a follower nothing new.
    ///
    /// After each heartbeat response, raft-rs sends an append if the follower has not acknowledged
    /// the whole log. With many reads, this happens many times between two writes. One empty append
    /// per tick is enough to detect lost messages, unless the commit index has advanced. The same
    /// holds for repeated probes.
    fn is_news(&mut self, message: &RaftMessage) -> bool {
        if message.kind != RaftKind::Append {
            return true;
        }
        let last = message.entries.last().map_or(message.index, |it| it.index);
        let append = LastAppend {
            tick: self.tick,
            term: message.term,
            after: message.index,
            last,
            commit: message.commit,
        };
        let progress = self.raw.raft.prs().get(message.to);
        let probes = progress.is_some_and(|it| it.state == ProgressState::Probe);
        let repeats = self.last_appends.get(&message.to).is_some_and(|before| {
            let same_time = (before.tick, before.term) == (append.tick, append.term);
            let same_content = match message.entries.is_empty() {
                true => (before.last, before.commit) == (append.last, append.commit),
                false => probes && before.last > before.after && before.after == append.after,
            };
            same_time && same_content
        });
        if !repeats {
            self.last_appends.insert(message.to, append);
        }
        !repeats
    }

    /// Runs the main loop. Only simulations that were saved with the first edition need another one.
    pub(super) fn settle(&mut self) {
        if edition::replays_without(Change::SuccessionInSameTurn) {
            self.run_first_edition_loop();
        } else {
            self.run_ready_loop();
        }
    }
}
