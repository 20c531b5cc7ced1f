//! Instant failover: lets a follower take over when its leader crashes.
//!
//! Every worker holds a lock for as long as it runs, and followers queue for their leader's. When the leader's worker or its
//! process ends for any reason, the browser passes the lock to the first follower in the queue. This is the successor. There
//! is only one, so votes aren't split. It reads what the crashed leader had stored but not yet sent, campaigns, and keeps the
//! lock until there is a leader or it has tried for long enough. Then the next follower in the queue checks whether there is
//! anything left to do.

use tabraft::node::{ELECTION_TICKS, Input, Role};
use tabraft::wire::NodeId;

use super::{Action, Host};
use crate::ApiError;
use crate::recording::event::Occurrence;
use crate::recording::turn::Cause;

/// How many records of a crashed leader's log to read at first. This is multiplied by four until the records reach back to
/// what this node knows to be committed. Followers usually lack only the last few.
const TAIL_RECORDS: u32 = 8;
const TAIL_RECORDS_MAX: u32 = 1 << 14;

/// How long to wait after a new leader appears before anything reads a log, in milliseconds. Until then, the disk has more
/// urgent work.
pub const QUIET_MS: u32 = 100;

#[derive(Default)]
pub(super) struct Succession {
    stage: Stage,
    /// The last leader that crashed, and the term that it led. Nobody leads that term again, so waiting for the same crash
    /// once more would end at once.
    crashed: Option<(NodeId, u64)>,
    /// The last message from the leader that the node follows. It names the leader's epoch.
    heard: Option<Cause>,
    /// Until then, news of a crash may be so old that another node has taken over.
    out_of_date_until_ms: f64,
}

#[derive(Clone, Copy, Default, PartialEq)]
enum Stage {
    #[default]
    Idle,
    /// The worker queues for the lock of this term's leader. The leader's worker of this epoch has the lock now, or has already ended.
    Watching {
        leader: NodeId,
        term: u64,
        epoch: Option<u64>,
    },
    /// The worker has the lock, in this stage and the next. With the setting `salvage`, it reads this many records of the log.
    Preparing {
        leader: NodeId,
        count: u32,
    },
    Campaigning {
        leader: NodeId,
    },
}

impl Succession {
    pub(super) fn hear(&mut self, cause: Option<Cause>, leader: NodeId) {
        self.heard = cause.filter(|cause| cause.node == leader).or(self.heard);
    }
}

impl Host {
    /// Waits for the crash of the current leader only. While there is no leader, keeps waiting for that of the last one.
    pub(super) fn watch_leader(&mut self) {
        let (leader, term) = (self.node.leader(), self.node.term());
        let watched = match self.succession.stage {
            Stage::Watching { leader, term, .. } => Some((leader, term)),
            // The crashed leader's log can show that it led a later term than this node knew.
            Stage::Preparing {
                leader: crashed, ..
            }
            | Stage::Campaigning { leader: crashed }
                if crashed == leader =>
            {
                return;
            }
            _ => None,
        };
        let follows = !matches!(self.node.role(), Role::Leader | Role::Learner);
        if !follows || !(self.settings.succession || self.settings.salvage) {
            if watched.is_some() {
                self.unwatch_leader(0);
            }
            return;
        }
        let is_known = [watched, self.succession.crashed].contains(&Some((leader, term)));
        if is_known || [0, self.node.id()].contains(&leader) {
            return;
        }
        self.unwatch_leader(if watched.is_some() { 0 } else { QUIET_MS });
        let heard = self.succession.heard.filter(|heard| heard.node == leader);
        let epoch = heard.map(|heard| heard.turn.epoch);
        self.succession.stage = Stage::Watching {
            leader,
            term,
            epoch,
        };
        let opens_log = self.settings.salvage;
        self.act(Action::WatchLeader { leader, opens_log });
    }

    fn unwatch_leader(&mut self, after_ms: u32) {
        if std::mem::take(&mut self.succession.stage) != Stage::Idle {
            self.act(Action::UnwatchLeader { after_ms });
        }
    }

    pub(super) fn on_leader_crashed(&mut self, crashed: NodeId) {
        let Stage::Watching {
            leader,
            term,
            epoch,
        } = self.succession.stage
        else {
            return;
        };
        if leader != crashed {
            return;
        }
        if let Some(epoch) = epoch {
            self.observe_crash(leader, epoch);
        }
        self.succession.crashed = Some((leader, term));
        if !self.is_out_of_date() {
            let succeeds = self.settings.succession;
            self.announce(Occurrence::LeaderEnded { leader, succeeds });
        }
        self.prepare(leader, TAIL_RECORDS);
    }

    /// Whether the node may have missed a later leader. It then leaves the campaign to the next follower, or to its timer.
    fn is_out_of_date(&self) -> bool {
        self.is_paused || self.now.ticking_ms < self.succession.out_of_date_until_ms
    }

    /// After a sleep or a pause, the lock's grant and the messages of a later leader arrive in any order.
    pub(super) fn note_missed_ticks(&mut self, ticks: u64) {
        if ticks >= ELECTION_TICKS as u64 {
            self.succession.out_of_date_until_ms = self.now.ticking_ms + f64::from(QUIET_MS);
        }
    }

    fn prepare(&mut self, leader: NodeId, count: u32) {
        self.succession.stage = Stage::Preparing { leader, count };
        if self.settings.salvage {
            self.act(Action::ReadLog { count });
        } else {
            self.succeed(leader);
        }
    }

    /// The end of a crashed leader's log may have entries that no follower got. Reads further back until those records
    /// connect to the node's own log.
    pub(super) fn on_log_read(
        &mut self,
        owner: NodeId,
        records: Result<Vec<(u64, Vec<u8>)>, ApiError>,
        is_whole: bool,
    ) {
        // Another leader may have appeared during the read.
        let Stage::Preparing { leader, count } = self.succession.stage else {
            return;
        };
        if leader != owner {
            return;
        }
        match records {
            Ok(records) => {
                let has_more = !is_whole && count < TAIL_RECORDS_MAX;
                if has_more && !self.node.reaches_back(leader, &records) {
                    return self.prepare(leader, 4 * count);
                }
                self.submit(Input::Salvage { leader, records });
            }
            Err(error) => self.announce_unreadable(leader, "log", &error),
        }
        self.succeed(leader);
    }

    fn succeed(&mut self, leader: NodeId) {
        if !self.settings.succession {
            self.unwatch_leader(0);
            return self.watch_leader();
        }
        if !self.is_out_of_date() {
            self.submit(Input::Succeed(leader));
        }
        self.succession.stage = Stage::Campaigning { leader };
        self.end_succession_if_decided();
    }

    /// Releases the crashed leader's lock soon after there is a leader, or when this node has given up. If it did so at once,
    /// the next follower in the queue might not know the new leader yet, and would read the crashed leader's log too.
    pub(super) fn end_succession_if_decided(&mut self) {
        if matches!(self.succession.stage, Stage::Campaigning { .. }) && !self.node.is_succeeding()
        {
            self.unwatch_leader(QUIET_MS);
            self.watch_leader();
        }
    }
}
