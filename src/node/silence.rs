//! Followers that a leader no longer hears, such as those in frozen tabs.
//!
//! A browser keeps every message for a frozen tab. raft-rs would send it a whole window of large
//! entries, so this leader treats it as unreachable after an election timeout: then it gets only
//! heartbeats until it answers.

use raft::ProgressState;

use super::{ELECTION_TICKS, Node};
use crate::edition::{self, Change};
use crate::wire::NodeId;

impl Node {
    /// Notes a message from another node.
    pub(super) fn note_heard(&mut self, from: NodeId) {
        if self.is_leader() {
            self.heard.insert(from, (self.raw.raft.term, self.tick));
        }
    }

    /// Whether this leader has heard from a follower within an election timeout.
    pub(super) fn hears(&self, id: NodeId) -> bool {
        self.heard.get(&id).is_some_and(|&(term, tick)| {
            term == self.raw.raft.term && self.tick - tick < ELECTION_TICKS as u64
        })
    }

    /// Sends followers no more entries if they have been silent for an election timeout.
    pub(super) fn give_up_on_silent(&mut self) {
        if !self.is_leader() || edition::replays_without(Change::SilentFollowers) {
            return;
        }
        let (me, term, tick) = (self.config.id, self.raw.raft.term, self.tick);
        let followers = self.raw.raft.prs().iter();
        let replicated = followers.filter(|(_, it)| it.state == ProgressState::Replicate);
        let mut silent: Vec<NodeId> = replicated.map(|(id, _)| *id).collect();
        silent.retain(|id| {
            // The time before this leader's term doesn't count.
            let heard = self.heard.entry(*id).or_insert((term, tick));
            if heard.0 != term {
                *heard = (term, tick);
            }
            *id != me && tick - heard.1 >= ELECTION_TICKS as u64
        });
        silent.sort_unstable();
        silent
            .into_iter()
            .for_each(|id| self.raw.report_unreachable(id));
        let tracker = self.raw.raft.prs();
        self.heard.retain(|id, _| tracker.get(*id).is_some());
    }
}
