//! What the status line can say, and the words for it.

use serde::{Deserialize, Serialize};

use crate::nodes::look::failure;
use crate::text::node_names::{are, name, nodes, with_verb};
use model::archive::ArchiveState;
use model::label;
use model::settings::SlowLinks;
use model::{ApiError, Code, DiskFaultKind};
use tabraft::text::shortened;

/// Maximum length of a node's problem in the status line, in characters. The node's menu shows all of it.
const PROBLEM_SHOWN: usize = 200;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Claim {
    /// It reaches a majority that accepts its entries.
    Leads {
        node: u64,
        term: u64,
    },
    /// The same for a leader that is about to lose its term or its majority.
    CanCommit {
        node: u64,
        term: u64,
    },
    CannotCommit {
        node: u64,
        term: u64,
    },
    /// Each node that could win an election still hears this leader.
    PreventsElection {
        node: u64,
    },
    NeedsLeader,
    Candidates {
        ids: Vec<u64>,
        term: u64,
    },
    PreCandidates {
        ids: Vec<u64>,
    },
    Absent {
        ids: Vec<u64>,
        why: Absence,
    },
    TooFew {
        running: usize,
        voters: usize,
        missing: usize,
    },
    /// Too few voters have their data.
    MajorityLost(Left),
    /// No voter has working links to a majority.
    Partitioned,
    /// Those that have are behind their voters.
    LogsTooOld,
    CutOff {
        ids: Vec<u64>,
        leader: u64,
    },
    /// How many more voters can fail.
    Spare(usize),
    StuckDisks {
        ids: Vec<u64>,
    },
    /// Pairs of nodes.
    CutLinks(usize),
    ImpairedLinks(usize),
    FlappingLinks(usize),
    /// All links of this node flap, and no others.
    FlappingNode {
        node: u64,
    },
    /// This leader has its majority only while flapping links are up.
    NeedsFlappingLinks {
        node: u64,
    },
    CatchingUp {
        ids: Vec<u64>,
    },
    Page(Observation),
}

/// What new nodes could continue with after the majority was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Left {
    /// A disk or the archive isn't empty. Only reading them shows which has the most, and how much of a damaged one is intact.
    Data,
    Nothing,
}

/// Why a node doesn't run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Absence {
    TabClosed,
    Crashed,
    Stopped,
    /// This page doesn't know whether it has crashed.
    Down,
    TabAsleep,
    Paused,
    Failed(Code),
    LostData,
    Starting,
}

/// What the page does or has been told. It draws no conclusion about the nodes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Observation {
    NoReports,
    Unheard {
        ids: Vec<u64>,
    },
    StartingNodes,
    CheckFailed,
    Offline,
    /// This page has failed to join its cluster. A notice says why.
    NotOpened,
    /// What etcd or the run of another program says.
    ReportedLeader {
        node: u64,
        term: u64,
    },
    NoReportedLeader,
    LeaderHidden,
    /// etcd's alarms.
    QuotaAlarm,
    CorruptionAlarm,
    Silent {
        ids: Vec<u64>,
    },
    /// What the page has found in the archive after a majority was lost.
    Archive(ArchiveState),
    ArchiveIsAhead,
    /// A leader has yet to fill it.
    ArchiveRefills(ArchiveState),
    /// With the leader's words, unless it is simply broken.
    ArchiveFails(Option<String>),
    Restoring {
        ids: Vec<u64>,
    },
    /// A restore also replaces the nodes that have their disks.
    ReplacesAll,
    TooFewDisks,
    /// The settings of all links.
    LinkDelay {
        ms: f64,
    },
    LinkLoss {
        percent: f64,
    },
    SlowLinks(SlowLinks),
    DiskFault {
        ids: Vec<u64>,
        kind: DiskFaultKind,
    },
    UnreadDamage {
        ids: Vec<u64>,
        /// Whether the other voters that have their disks are too few for a majority.
        is_needed: bool,
    },
    /// What a failed node has reported: the cause and, if one is known, the repair.
    Failure {
        node: u64,
        problem: String,
    },
}

/// The next thing worth trying.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Hint {
    CompareLogs,
    HealSlowLinks,
    CatchUp(u64),

    Promote(u64),
}

impl Claim {
    pub fn sentence(&self) -> String {
        match self {
            Self::Leads { node, term } => format!("Node {node} leads in term {term}."),
            Self::CanCommit { node, term } => {
                format!("Node {node} can still commit in term {term}.")
            }
            Self::CannotCommit { node, term } => {
                format!("Node {node} still leads term {term}, but has no majority.")
            }
            Self::PreventsElection { node } => {
                format!("Node {node}'s heartbeats keep others from taking over.")
            }
            Self::NeedsLeader => "Writes need a new leader.".to_owned(),
            Self::Candidates { ids, term } => format!(
                "{} in term {term}.",
                with_verb(ids, "is a candidate", "are candidates")
            ),
            Self::PreCandidates { ids } => {
                are(ids, "looking for votes (pre-vote).")
            }
            Self::Absent { ids, why } => match why {
                Absence::TabClosed => {
                    with_verb(ids, "crashed with its tab.", "crashed, and have no tab left.")
                }
                Absence::Crashed => with_verb(ids, "has", "have") + " crashed.",
                Absence::Stopped => are(ids, "stopped."),
                Absence::Starting => are(ids, "starting."),
                Absence::Down => are(ids, "down."),
                Absence::TabAsleep => are(
                    ids,
                    "in a tab that doesn't answer. Show that tab to wake it.",
                ),
                Absence::Paused => are(ids, "paused."),
                Absence::Failed(Code::StorageMiscounted) => "The browser has miscounted this site's storage. Quit it and start it again. Don't clear the site's data.".to_owned(),
Absence::Failed(code) => format!(
                    "{} failed: {}.",
                    with_verb(ids, "has", "have"),
                    failure(*code)
                ),
                Absence::LostData => with_verb(ids, "can't restart from its disk.", "can't restart from their disks."),
            },
            Self::TooFew {
                running,
                voters,
                missing,
            } => {
                let is = if *running == 1 { "is" } else { "are" };
                format!("{running} of {voters} voters {is} running. Writes need {missing} more.")
            }
            Self::MajorityLost(Left::Data) => {
                "New nodes can continue with the newest data that can still be read. Any writes that it lacks are lost.".to_owned()
            }
            Self::MajorityLost(Left::Nothing) => {
                "New nodes can start empty. All committed writes are lost.".to_owned()
            }
            Self::Partitioned => "Links are cut, so no voter reaches a majority.".to_owned(),
            Self::LogsTooOld => {
                "Links are cut. The voters that reach a majority can't be elected, because their logs are out of date."
                    .to_owned()
            }
            Self::CutOff { ids, leader } => are(ids, &format!("cut off from the leader, node {leader}.")),
            Self::Spare(0) => "If another voter fails, writes stop.".to_owned(),
            Self::Spare(1) => "One more voter can fail.".to_owned(),
            Self::Spare(count) => format!("{count} more voters can fail."),
            Self::StuckDisks { ids } => {
                with_verb(ids, "waits for its disk.", "wait for their disks.")
            }
            Self::CutLinks(1) => "A link is cut.".to_owned(),
            Self::CutLinks(count) => format!("{count} links are cut."),
            Self::ImpairedLinks(1) => "A link is slow or unreliable.".to_owned(),
            Self::ImpairedLinks(count) => format!("{count} links are slow or unreliable."),
            Self::FlappingLinks(1) => "A link flaps.".to_owned(),
            Self::FlappingLinks(count) => format!("{count} links flap."),
            Self::FlappingNode { node } => format!("Node {node}'s network flaps."),
            Self::NeedsFlappingLinks { node } => format!("Node {node} can commit only while a flapping link is up."),
            Self::CatchingUp { ids } => are(ids, "catching up."),
            Self::Page(observation) => observation.sentence(),
        }
    }
}

impl Observation {
    fn sentence(&self) -> String {
        match self {
            Self::Archive(ArchiveState::Complete) => {
                "The archive has every acknowledged write.".to_owned()
            }
            Self::Archive(ArchiveState::Newer) => ApiError::newer_data("the archive").message,
            Self::Archive(state) => format!("The archive is {}.", state.word()),
            Self::ArchiveIsAhead => "The nodes' disks have lost committed entries.".to_owned(),
            Self::ArchiveRefills(state) => format!(
                "The archive is {} until the leader has filled it.",
                state.word()
            ),
            Self::ArchiveFails(None) => {
                "The archive is broken, so replies to reads and writes wait.".to_owned()
            }
            Self::ArchiveFails(Some(problem)) => problem.clone(),
            Self::Restoring { ids } => format!(
                "The old nodes are shut out. {} from the archive.",
                with_verb(ids, "continues", "continue")
            ),
            Self::ReplacesAll => "A restore replaces all nodes.".to_owned(),
            Self::DiskFault { ids, kind } => match kind {
                DiskFaultKind::Hung => disks(ids, "hangs.", "hang."),
                DiskFaultKind::Full => disks(ids, "is full.", "are full."),
                DiskFaultKind::Slow => disks(ids, "is slow.", "are slow."),
                DiskFaultKind::FailsNext => disks(
                    ids,
                    "will fail its next write.",
                    "will fail their next write.",
                ),
            },
            Self::UnreadDamage { ids, is_needed } => {
                let then = match (is_needed, ids.len()) {
                    (false, _) => "A node checks its disk when it starts.",
                    (true, 1) => "If that node stops, the majority may be lost for good.",
                    (true, _) => "If too many of them stop, the majority may be lost for good.",
                };
                format!("{} damaged. {then}", disks(ids, "was", "were"))
            }
            Self::Failure { problem, .. } => shortened(problem, PROBLEM_SHOWN),
            Self::TooFewDisks => {
                "Writes wait until a majority of the voters' disks work.".to_owned()
            }
            Self::LinkDelay { ms } => format!("Links have {ms} ms of delay."),
            Self::LinkLoss { percent } => format!("Links lose {percent} % of messages."),
            Self::SlowLinks(links) => links.sentence(),
            Self::NoReports => "No node has reported yet.".to_owned(),
            Self::Unheard { ids } => format!("This tab has not heard from {} yet.", nodes(ids)),
            Self::StartingNodes => "The nodes are starting.".to_owned(),
            Self::CheckFailed => {
                "A check of Raft's guarantees has failed, so time has stopped.".to_owned()
            }
            Self::Offline => "This device can't see which nodes run.".to_owned(),
            Self::NotOpened => "This tab could not open the cluster.".to_owned(),
            Self::ReportedLeader { node, term } => {
                format!("Node {} leads in term {term}.", name(*node))
            }
            Self::NoReportedLeader => "No node says that it leads.".to_owned(),
            Self::LeaderHidden => "etcd doesn't tell this page which node leads.".to_owned(),
            Self::QuotaAlarm => {
                "etcd refuses puts, because it has reached its storage quota (alarm NOSPACE)."
                    .to_owned()
            }
            Self::CorruptionAlarm => {
                "etcd refuses requests, because its members' data differs (alarm CORRUPT)."
                    .to_owned()
            }
            Self::Silent { ids } => with_verb(ids, "doesn't", "don't") + " answer this page.",
        }
    }
}

/// "Node 1's disk hangs.", "The disks of nodes 1 and 3 hang."
fn disks(ids: &[u64], singular: &str, plural: &str) -> String {
    match ids {
        [id] => format!("Node {id}'s disk {singular}"),
        _ => format!("The disks of {} {plural}", nodes(ids)),
    }
}

impl Hint {
    pub fn sentence(self) -> String {
        match self {
            Self::CompareLogs => {
                "Write a key and compare the logs. Then heal the links.".to_owned()
            }
            Self::HealSlowLinks => {
                "Heal the slow links. A candidate needs its votes before its next timeout."
                    .to_owned()
            }
            Self::CatchUp(id) => {
                format!("Write a key. Then bring node {id} back, and watch it catch up.")
            }

            Self::Promote(id) => format!("Click node {id} and press “{}”.", label!(promote)),
        }
    }
}
