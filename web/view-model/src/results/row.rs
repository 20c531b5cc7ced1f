//! A row of the list, as typed values that tests can check.

use std::mem::discriminant;
use std::sync::Arc;

use tabraft::node::facts::{RaisedTerm, Recovery};

use super::downtime::Downtime;
use super::latency::Latency;
use super::links::LinkChange;
use super::saved::SavedText;
use super::words::changed_settings;
use crate::history::History;
use crate::paper::differences::Difference;
use crate::replay::failover::Failover;
use crate::write_result::UnansweredWrite;
use model::archive::ArchiveState;
use model::recording::point::Ending;
use model::settings::Settings;
use model::{DiskFault, NodeStatus, Stored};

/// Identifies a row for as long as it is in the list. Rows that were added later have higher ids.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RowId(u64);

impl RowId {
    pub(super) fn advance(&mut self) -> Self {
        self.0 += 1;
        *self
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    pub id: RowId,
    /// The number that the list and the timeline show. It counts the rows in the order of time, from 1 after *Clear*.
    pub number: u32,
    /// When the cause happened, in Unix milliseconds.
    pub at_ms: f64,
    pub cause: Cause,
    /// The consequences, each with its time, oldest first.
    pub effects: Vec<(f64, Effect)>,
    pub downtime: Downtime,
    pub latency: Option<Latency>,
    /// The settings that were in force just after the cause, if they are known.
    pub settings: Option<Arc<Settings>>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Cause {
    /// One node has gone down, or all nodes of a tab.
    Down {
        nodes: Vec<u64>,
        how: Down,
        /// The one of them that was the leader.
        leader: Option<u64>,
    },
    Restarted {
        node: u64,
        /// What it found on its disk. Older recordings don't have that.
        recovery: Option<Recovery>,
    },
    /// A [silent](Down::Silent) node answers again.
    Answers {
        node: u64,
    },
    StartFailed {
        node: u64,
        problem: String,
    },
    Paused {
        node: u64,
        is_leader: bool,
    },
    Resumed {
        node: u64,
    },
    Links(LinkChange),
    Disk {
        node: u64,
        fault: DiskFault,
    },
    Corrupted {
        node: u64,
        what: Stored,
        /// The record's number or the snapshot's index.
        at: u64,
    },
    Wiped {
        node: u64,
    },
    Snapshot {
        node: u64,
        index: u64,
    },
    Archive(ArchiveState),
    Restored {
        nodes: Vec<u64>,
        index: u64,
    },
    Members {
        before: Members,
        after: Members,
    },
    Settings {
        before: Arc<Settings>,
        after: Arc<Settings>,
        experiment: Option<Experiment>,
    },
    Series(SeriesKind),
    Write(UnansweredWrite),
    /// Going back to one page has switched *Keep writing* off.
    CounterStopped,
    /// No tab has kept the faults of the links through a reload.
    HealedByReload,
    /// The recording doesn't link the row's first consequence to a cause in the list.
    Unknown,
    /// The row is from a saved recording, which has its sentences.
    Saved(Arc<SavedText>),
}

/// How nodes have gone down.
#[derive(Clone, Debug, PartialEq)]
pub enum Down {
    Ended(Ending),
    /// It was shut down, because another tab wants to run it.
    Moved,
    /// Its worker has given up, for this reason.
    Failed(String),
    /// The browser had frozen it for this many milliseconds.
    Frozen(f64),
    /// It has stopped answering, and nothing else is known. So it is with etcd.
    Silent,
}

/// The guided experiment with which settings have changed, by its title.
#[derive(Clone, Debug, PartialEq)]
pub enum Experiment {
    /// It has set conditions of its own.
    Sets(String),
    /// It has brought the visitor's own settings back.
    Restores(String),
}

/// Many faults that get one row together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SeriesKind {
    Measurement,
    Endurance,
}

/// The members as of a log index.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Members {
    pub index: u64,
    pub voters: Vec<u64>,
    pub learners: Vec<u64>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Just after the fault, this leader still reached a majority.
    KeptMajority {
        leader: u64,
    },
    /// Because of the fault, the leader of this term could no longer commit.
    LostLeader {
        leader: u64,
        term: u64,
    },
    /// Because of the fault, no running node reached a majority.
    NoMajority,
    /// Just after the cause, there was a majority only together with these nodes, whose disks were hanging.
    TooFewDisks {
        hung: Vec<u64>,
    },
    /// The disk that was made to hang was the leader's.
    LeaderHangs,
    /// Because of the repair, a running node reached a majority again.
    MajorityBack,
    /// The majority that the cause had cost has returned, through a later repair.
    MajorityReturned,
    Elected(Election),
    /// This crash has started an instant failover, whose time is in the row of the earlier fault that began the downtime.
    StartedFailover {
        winner: u64,
    },
    SteppedDown {
        node: u64,
        /// Whether it left its role without having heard of a later term.
        is_by_itself: bool,
    },
    /// At the repair, the node still led this term, although another node led a later one.
    StillLeads {
        node: u64,
        term: u64,
    },
    /// At the repair, the node had this term, and a leader had an earlier one.
    Ahead {
        node: u64,
        term: u64,
    },
    /// The leader has stepped down for the later term with which a node came back.
    Deposed {
        leader: u64,
        by: u64,
    },
    /// At the repair, the node didn't know that the entries up to this index were committed.
    Behind {
        node: u64,
        commit: u64,
    },
    CaughtUp {
        node: u64,
        commit: u64,
    },
    Installed {
        node: u64,
        index: u64,
    },
    /// The node runs again, in the tab with this name, and nobody had to restart it. The name may be empty.
    Returned {
        node: u64,
        tab: String,
    },
    /// The node was paused until it moved.
    Unpaused(u64),
    /// The node's disk had a fault until the node moved.
    DiskFaultEnded(u64),
    /// The node has done something that the paper's figure 2 doesn't have.
    Differs(Difference, u64),
    /// A series has ended, at the time that its tab has reported.
    Ended,
    /// A series no longer ran at this time. When it ended is unknown, because its tab has closed without a report.
    Gone,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Election {
    pub winner: u64,
    pub term: u64,
    /// `None` if the winner's campaign isn't recorded.
    pub failover: Option<Failover>,
    /// The old leader, if it had stepped down for a later term that nobody won.
    pub deposed: Option<u64>,
    /// Whether the old leader has recorded that it passed on the lead because its disk hung.
    pub is_disk_handover: bool,
    /// How an election timeout has ended the old leader's term. `None` if it ended otherwise, or the recording doesn't say.
    pub forced: Option<Forced>,
    /// Whether the old leader passed on the lead while its disk was hanging.
    pub has_hung_disk: bool,
    /// The settings in force, unless they are unknown or the timing has changed during the failover.
    pub settings: Option<Arc<Settings>>,
}

/// How a running leader has lost its role to another node's election timeout.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Forced {
    /// The old leader.
    pub leader: u64,
    /// The node whose election timeout ran out, and when it became a candidate.
    pub by: u64,
    pub campaign_ms: f64,
    /// Whether it had asked the others before it began its term.
    pub has_pre_vote: bool,
    /// When the old leader stepped down for that candidate's term, and the message that told it. `None` if the candidate
    /// won without that.
    pub deposal: Option<(f64, RaisedTerm)>,
}

impl Election {
    /// Since when no leader could commit, if that is recorded.
    pub fn lost_ms(&self) -> Option<f64> {
        let deposed_ms = || Some(self.forced?.deposal?.0);
        self.failover
            .as_ref()
            .and_then(Failover::lost_ms)
            .or_else(deposed_ms)
    }
}

impl Row {
    pub fn effects(&self) -> impl Iterator<Item = &Effect> {
        self.effects.iter().map(|(_, effect)| effect)
    }

    /// Whether it is a change of settings that has had no consequences.
    pub fn is_only_settings(&self) -> bool {
        matches!(self.cause, Cause::Settings { .. }) && self.effects.is_empty()
    }

    /// Its elections, each with the time of the victory, oldest first.
    pub fn elections(&self) -> impl DoubleEndedIterator<Item = (f64, &Election)> {
        self.effects
            .iter()
            .filter_map(|(at_ms, effect)| match effect {
                Effect::Elected(election) => Some((*at_ms, election)),
                _ => None,
            })
    }

    /// Its last election.
    pub fn election(&self) -> Option<&Election> {
        Some(self.elections().next_back()?.1)
    }

    /// Whether it has an election. Of a saved row, that is only known if the election can be replayed.
    pub fn has_election(&self) -> bool {
        match &self.cause {
            Cause::Saved(saved) => saved.replay_ms.is_some(),
            _ => self.election().is_some(),
        }
    }

    pub fn failover(&self) -> Option<&Failover> {
        self.election()?.failover.as_ref()
    }

    /// When its last election was won, if the recording still has all events for the replay.
    pub fn replayable_ms(&self, history: &History) -> Option<f64> {
        if let Cause::Saved(saved) = &self.cause {
            return saved.replay_ms;
        }
        let failover = self.failover()?;
        (history.points.dropped_ms() < failover.began_ms).then_some(failover.won_ms)
    }

    /// The node whose memory and disk show what the row says.
    pub fn node_to_inspect(&self) -> Option<u64> {
        match self.cause {
            Cause::Restarted { node, .. }
            | Cause::StartFailed { node, .. }
            | Cause::Corrupted { node, .. }
            | Cause::Snapshot { node, .. } => Some(node),
            _ => self.installer(),
        }
    }

    /// The node that has installed the leader's snapshot.
    pub fn installer(&self) -> Option<u64> {
        self.effects().find_map(|effect| match *effect {
            Effect::Installed { node, .. } => Some(node),
            _ => None,
        })
    }

    /// Its facts as browser tests read them.
    pub fn claims(&self) -> String {
        match &self.cause {
            Cause::Write(write) => write.row().claims,
            Cause::Settings { before, after, .. } => {
                let changed = changed_settings(before, after).into_iter();
                changed
                    .map(|it| format!("{}={} ", it.name, it.get(after)))
                    .collect()
            }
            cause => format!("{cause:?} {:?}", Vec::from_iter(self.effects())),
        }
    }

    pub(super) fn last_ms(&self) -> f64 {
        self.effects.last().map_or(self.at_ms, |(at_ms, _)| *at_ms)
    }
}

impl Cause {
    /// Whether both could be the same cause, read twice.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        discriminant(self) == discriminant(other)
    }

    /// Whether somebody has asked for it, in any tab.
    pub(super) fn is_by_visitor(&self) -> bool {
        match self {
            Self::Down { how, .. } => match how {
                Down::Ended(ending) => *ending != Ending::Unknown,
                Down::Moved => true,
                Down::Failed(_) | Down::Frozen(_) | Down::Silent => false,
            },
            Self::Answers { .. } | Self::StartFailed { .. } | Self::Unknown => false,
            _ => true,
        }
    }

    /// Whether it has changed if this node runs, or whom the node reaches.
    pub(super) fn concerns(&self, id: u64) -> bool {
        match self {
            Self::Down { nodes, .. } => nodes.contains(&id),
            Self::Restarted { node, .. } | Self::Paused { node, .. } | Self::Resumed { node } => {
                *node == id
            }
            Self::Links(change) => change.concerns(id),
            Self::Members { before, after } => before.has(id) != after.has(id),
            Self::Series(_) => true,
            _ => false,
        }
    }
}

impl Members {
    pub(super) fn of(node: &NodeStatus) -> Self {
        Self {
            index: node.applied,
            voters: node.voters.clone(),
            learners: node.learners.clone(),
        }
    }

    pub fn has(&self, id: u64) -> bool {
        self.voters.contains(&id) || self.learners.contains(&id)
    }

    pub fn ids(&self) -> impl Iterator<Item = u64> {
        self.voters.iter().chain(&self.learners).copied()
    }
}
