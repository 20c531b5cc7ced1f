//! What a node does while its disk is slow or hangs.
//!
//! - It doesn't campaign until everything it has promised is durable. It also allows more time for
//!   an election, because its votes, and probably those of the others, wait for disks.
//! - A leader that can't write what the others have committed can't answer clients. It transfers
//!   leadership, unless its host has switched that off.

use super::disk::Disk;
use super::{ELECTION_TICKS, Node};
use crate::edition::{self, Change};
use crate::planted::{self, Bug};
use crate::wire::NodeId;

/// Ticks after which a write counts as hanging, if the others have committed the same entries in
/// the meantime.
const HUNG_TICKS: u64 = 4 * ELECTION_TICKS as u64;
/// Maximum number of ticks that a slow disk adds to the election timeout.
pub(super) const PATIENCE_TICKS: usize = 10 * ELECTION_TICKS;

/// How long writes take, in ticks.
#[derive(Debug, Default)]
pub(super) struct Pace {
    /// The slowest recent write.
    slowest: u64,
}

impl Pace {
    pub fn note(&mut self, ticks: u64) {
        let longest = PATIENCE_TICKS as u64 / 2;
        self.slowest = self.slowest.max(ticks.min(longest));
    }

    /// Lowers the recorded time step by step, so that a slow disk is forgotten within a few
    /// seconds.
    pub fn age(&mut self, tick: u64) {
        if tick.is_multiple_of(ELECTION_TICKS as u64) {
            self.slowest = self.slowest * 3 / 4;
        }
    }
}

impl Disk {
    /// Ticks since the current write began, or 0 if there is none.
    fn writes_for(&self, tick: u64) -> u64 {
        let begun = self.in_flight.as_ref().map(|batch| batch.begun_tick);
        begun.map_or(0, |begun| tick - begun)
    }
}

impl Node {
    /// Ticks that recent slow writes add to the election timeout. An election takes two disk writes, the candidate's and
    /// the voters'.
    pub fn extra_timeout_ticks(&self) -> usize {
        let slowest = self.disk.pace.slowest;
        if slowest < 2 {
            return 0;
        }
        2 * slowest as usize
    }

    /// Restarts the election timeout when a new term or vote is durable, because the election only
    /// begins then. If there is a leader already, its messages restart it.
    pub(super) fn begin_election_timeout(&mut self) {
        let knows_leader = self.raw.raft.leader_id != raft::INVALID_ID;
        if !self.is_leader()
            && self.kept_timeout().is_none()
            && (!knows_leader || edition::replays_without(Change::TimerKeepsRunning))
        {
            self.raw.raft.election_elapsed = 0;
        }
    }

    /// Sets whether a leader whose disk hangs transfers leadership. It does by default, but never with the paper's rules.
    pub fn set_disk_handover(&mut self, is_on: bool) {
        self.disk_handover = is_on;
    }

    /// Whether that transfer is switched on, and the rules allow it.
    pub fn has_disk_handover(&self) -> bool {
        self.disk_handover
            && (!self.rules.is_paper || edition::replays_without(Change::PaperHasNoDiskHandover))
    }

    /// Transfers leadership if the disk hangs and the others keep committing without it.
    pub(super) fn give_way_if_disk_hangs(&mut self) {
        let (raft, log) = (&self.raw.raft, &self.raw.raft.raft_log);
        let hangs = self.disk.writes_for(self.tick) >= HUNG_TICKS && log.committed > log.persisted;
        let may = self.has_disk_handover() && self.is_leader() && raft.lead_transferee.is_none();
        if !hangs || !may || planted::is(Bug::HungLeaderStays) {
            return;
        }
        let has_all = |id: &NodeId| {
            raft.prs()
                .get(*id)
                .is_some_and(|it| it.matched >= log.committed)
        };
        let mut able = self.membership().voters;
        able.retain(|id| *id != self.config.id && has_all(id));
        // raft-rs gives up a transfer after an election timeout. Then try the next voter.
        let turn = self.tick as usize / ELECTION_TICKS;
        if let Some(next) = turn.checked_rem(able.len()).map(|place| able[place]) {
            self.facts.is_disk_handover = true;
            self.raw.transfer_leader(next);
        }
    }
}
