//! What happens in a cluster, as data. Tabs and workers send it to each other, and each page turns
//! it into an [`Event`] with a sentence for users.

mod codes;

use std::sync::Arc;

use serde::{Deserialize, Serialize};

pub use self::codes::{EventCode, EventKind};
use crate::api::faults::{DiskFault, FaultyLink, Stored};
use crate::api::status::Role;
use crate::archive::ArchiveState;
use crate::settings::{Setting, labels};
use crate::{ApiError, Code, label};

/// Something that happened to a node, or in a page.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Occurrence {
    /// The node changed its role or its leader.
    Role {
        role: Role,
        leader: u64,
    },
    /// A leader gave up leadership because it was frozen.
    SteppedDown {
        ticks: u64,
    },
    SnapshotTaken {
        index: u64,
        first_index: u64,
    },
    SnapshotInstalled {
        index: u64,
    },
    /// A change of the members was applied.
    Members {
        index: u64,
        voters: Vec<u64>,
        learners: Vec<u64>,
        /// The old voters of a joint configuration.
        #[serde(default)]
        outgoing: Vec<u64>,
    },
    Removed {
        index: u64,
    },
    /// The node continued from its disk.
    Recovered {
        records: u64,
        entries: u64,
        snapshots: u64,
        kib: u64,
        read_ms: f64,
        replay_ms: f64,
    },
    /// The leader's host ended; `succeeds` if this node takes its place.
    LeaderEnded {
        leader: u64,
        succeeds: bool,
    },
    Salvaged {
        leader: u64,
        entries: u64,
    },
    NotSalvaged {
        leader: u64,
        reason: String,
    },
    /// Its worker was terminated on request.
    Crashed,
    /// It gave up.
    Failed {
        problem: String,
        /// The epoch that ended with that. `None` if the node failed to start.
        epoch: Option<u64>,
    },
    /// It was started again after it had failed.
    Restarted,
    /// It was frozen for so long that it was started again.
    Overslept {
        ms: f64,
        epoch: Option<u64>,
    },
    /// Its host ended, and another tab started it again.
    Revived,
    NotRevived {
        reason: String,
    },
    Disk(DiskFault),
    Wiped {
        is_member: bool,
    },
    /// One bit of what is stored was flipped.
    Corrupted {
        what: Stored,
        at: u64,
    },
    Links {
        cut: u64,
        flapping: u64,
        impaired: u64,
    },
    /// Settings and their new values.
    Configured(Vec<(String, String)>),
    /// An etcd endpoint answers, or no longer does.
    Endpoint {
        problem: Option<Code>,
        sentence: String,
    },
    Problem(ApiError),
    /// The tab with this name has ended. The node ran there last.
    TabClosed(String),
    Paused,
    Resumed,
    /// It was told to stop, and has done so. The event has the time of the request.
    Stopped,
    /// The same, because another tab wants to host it.
    HandedOver,
    /// The tab with this name, which hosted the node, has returned after a reload.
    TabReloaded(String),
    /// Somebody has broken, repaired, damaged or wiped the archive.
    Archive(ArchiveState),
    /// These new nodes have the archive's state up to this index.
    Restored {
        nodes: Vec<u64>,
        index: u64,
    },
    /// Going back to one page has switched *Keep writing* off.
    CounterStopped,
    /// The links were faulty before this tab's reload, and no other tab has kept their faults.
    HealedByReload,
}

/// An event. Events are in the order in which this tab received them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Event {
    /// The position in this tab's list. `events({since})` returns the events after it.
    pub seq: u64,
    pub at_ms: f64,
    /// The node that it is about, or 0 for the page itself.
    pub node: u64,
    pub kind: EventKind,
    /// A sentence for users.
    pub text: String,
    pub term: u64,
    /// Missing in saved runs.
    #[serde(skip)]
    pub code: Option<EventCode>,
    /// Only for `recovered`; missing in saved runs.
    #[serde(skip)]
    pub recovery: Option<Recovery>,
    /// Only for `disk` and `disk-full`; missing in saved runs.
    #[serde(skip)]
    pub fault: Option<DiskFault>,
    /// Only for the kind `problem`; missing in saved runs.
    #[serde(skip)]
    pub problem_code: Option<Code>,
    /// What the sentence says, as typed data. Missing in saved runs.
    #[serde(skip)]
    pub what: Option<Arc<Occurrence>>,
}

/// How long a node took to continue from its disk, in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Recovery {
    pub read_ms: f64,
    pub replay_ms: f64,
}

impl Event {
    /// The event for an occurrence. The page gives it its number.
    pub fn of(node: u64, term: u64, at_ms: f64, what: &Occurrence) -> Self {
        Self {
            seq: 0,
            at_ms,
            node,
            kind: what.kind(),
            text: what.sentence(node, term),
            term,
            code: Some(what.code()),
            recovery: what.recovery(),
            problem_code: match what {
                Occurrence::Problem(error) => Some(error.code),
                Occurrence::Endpoint { problem, .. } => *problem,
                _ => None,
            },
            fault: match what {
                Occurrence::Disk(fault) => Some(*fault),
                _ => None,
            },
            what: Some(Arc::new(what.clone())),
        }
    }
}

impl Occurrence {
    /// Says how many links are faulty.
    pub fn links(faults: &[FaultyLink]) -> Self {
        let cut = faults.iter().filter(|link| link.fault.is_cut()).count() as u64;
        let flapping = faults.iter().filter(|link| link.fault.flaps()).count() as u64;
        let impaired = faults.len() as u64 - cut - flapping;
        Self::Links {
            cut,
            flapping,
            impaired,
        }
    }

    fn kind(&self) -> EventKind {
        match self {
            Self::Role { .. } | Self::SteppedDown { .. } => EventKind::Role,
            Self::SnapshotTaken { .. } | Self::SnapshotInstalled { .. } => EventKind::Snapshot,
            Self::Members { .. } | Self::Removed { .. } | Self::Restored { .. } => EventKind::Conf,
            Self::Recovered { .. } => EventKind::Recovered,
            Self::Disk(_) | Self::Wiped { .. } | Self::Corrupted { .. } | Self::Archive(_) => {
                EventKind::Disk
            }
            Self::Links { .. } | Self::HealedByReload => EventKind::Link,
            Self::Configured(_) | Self::CounterStopped => EventKind::Page,
            Self::Endpoint {
                problem: Some(_), ..
            }
            | Self::Problem(_) => EventKind::Problem,
            _ => EventKind::Host,
        }
    }

    fn code(&self) -> EventCode {
        match self {
            Self::Role { .. } => EventCode::Role,
            Self::SteppedDown { .. } => EventCode::SteppedDown,
            Self::SnapshotTaken { .. } => EventCode::SnapshotTaken,
            Self::SnapshotInstalled { .. } => EventCode::SnapshotInstalled,
            Self::Members { .. } => EventCode::Members,
            Self::Removed { .. } => EventCode::Removed,
            Self::Recovered { .. } => EventCode::Recovered,
            Self::LeaderEnded { .. } => EventCode::LeaderEnded,
            Self::Salvaged { .. } => EventCode::Salvaged,
            Self::NotSalvaged { .. } => EventCode::NotSalvaged,
            Self::Crashed => EventCode::Crashed,
            Self::Failed { .. } => EventCode::Failed,
            Self::Restarted => EventCode::Restarted,
            Self::Overslept { .. } => EventCode::Overslept,
            Self::Revived => EventCode::Revived,
            Self::NotRevived { .. } => EventCode::NotRevived,
            Self::Disk(DiskFault { full: true, .. }) => EventCode::DiskFull,
            Self::Disk(_) => EventCode::Disk,
            Self::Wiped { .. } => EventCode::Wiped,
            Self::Corrupted { .. } => EventCode::Corrupted,
            Self::Links { .. } | Self::HealedByReload => EventCode::Links,
            Self::CounterStopped => EventCode::CounterStopped,
            Self::Configured(_) => EventCode::Configured,
            Self::Endpoint { .. } => EventCode::Endpoint,
            Self::Problem(_) => EventCode::Problem,
            Self::TabClosed(_) => EventCode::TabClosed,
            Self::TabReloaded(_) => EventCode::TabReloaded,
            Self::Paused => EventCode::Paused,
            Self::Archive(_) => EventCode::Archive,
            Self::Restored { .. } => EventCode::Restored,
            Self::Resumed => EventCode::Resumed,
            Self::Stopped => EventCode::Stopped,
            Self::HandedOver => EventCode::HandedOver,
        }
    }

    fn recovery(&self) -> Option<Recovery> {
        match *self {
            Self::Recovered {
                read_ms, replay_ms, ..
            } => Some(Recovery { read_ms, replay_ms }),
            _ => None,
        }
    }

    pub fn sentence(&self, node: u64, term: u64) -> String {
        match self {
            Self::Role { role, leader } => match role {
                Role::Leader => format!("Node {node} leads in term {term}."),
                Role::Candidate => format!("Node {node} is a candidate in term {term}."),
                Role::Unknown => format!("Node {node} is in term {term}."),
                Role::Precandidate => {
                    format!("Node {node} is looking for votes (pre-vote).")
                }
                _ if *leader != 0 => format!("Node {node} follows node {leader} in term {term}."),
                _ => format!("Node {node} knows no leader in term {term}."),
            },
            Self::SteppedDown { ticks } => {
                format!("Node {node} was frozen for {ticks} ticks, so it stepped down as leader.")
            }
            Self::SnapshotTaken { index, first_index } => format!(
                "Node {node} took a snapshot at index {index}. Its log now begins at {first_index}."
            ),
            Self::SnapshotInstalled { index } => {
                format!("Node {node} installed the leader's snapshot at index {index}.")
            }
            Self::Members {
                index,
                voters,
                learners,
                outgoing,
            } => format!(
                "Node {node} applied a membership change at index {index}: {}{}; {}.",
                members("voter", voters),
                if outgoing.is_empty() {
                    String::new()
                } else {
                    format!(", jointly with the old {}", members("voter", outgoing))
                },
                members("learner", learners)
            ),
            Self::Removed { index } => {
                format!("Node {node} was removed from the cluster at index {index}.")
            }
            Self::Recovered {
                records,
                entries,
                snapshots,
                kib,
                read_ms,
                replay_ms,
            } => format!(
                "Node {node} read {} with {} and {} ({kib} KiB) in {read_ms:.0} ms and replayed \
                 them in {replay_ms:.0} ms.",
                count(*records, "WAL record", "WAL records"),
                count(*entries, "entry", "entries"),
                count(*snapshots, "snapshot", "snapshots"),
            ),
            Self::LeaderEnded { leader, .. } => {
                format!("Node {node} learned that its last leader, node {leader}, is down.")
            }
            Self::Salvaged { leader, entries } => match entries {
                0 => format!("Node {node} read node {leader}'s log and was missing nothing."),
                _ => format!(
                    "Node {node} recovered {} from node {leader}'s disk.",
                    count(*entries, "entry", "entries")
                ),
            },
            Self::NotSalvaged { leader, reason } => {
                format!("Node {node} recovered no entries from node {leader}'s disk: {reason}.")
            }
            Self::TabClosed(tab) => {
                format!("Tab {tab} of node {node} was closed.")
            }
            Self::TabReloaded(tab) => format!("Tab {tab} of node {node} was reloaded."),
            Self::Archive(state) => format!("The archive is now {}.", state.word()),
            Self::Restored { nodes, index } => format!(
                "The archive was restored up to index {index}, into the new {}.",
                members("node", nodes)
            ),
            Self::Crashed => format!("Node {node} crashed."),
            Self::Paused => format!("Node {node} was paused."),
            Self::Resumed => format!("Node {node} was resumed."),
            Self::Stopped => format!("Node {node} was told to shut down."),
            Self::HandedOver => format!("Node {node} was told to move to another tab."),
            Self::Failed { problem, .. } => format!("Node {node} failed. {problem}"),
            Self::Restarted => format!("Node {node} restarted after a failure."),
            Self::Overslept { ms, .. } => format!(
                "Node {node} was frozen for {} s, so it restarts from its disk.",
                (ms / 100.0).round() / 10.0
            ),
            Self::Revived => {
                format!("Node {node} was restarted automatically.")
            }
            Self::NotRevived { reason } => {
                format!("Node {node} could not be restarted. {reason}")
            }
            Self::Disk(fault) => disk_sentence(node, fault),
            Self::Wiped { is_member: true } => {
                format!("Node {node}'s disk was wiped, so it has forgotten its vote.")
            }
            Self::Wiped { is_member: false } => format!("Node {node}'s disk was wiped."),
            Self::Corrupted { what, at } => {
                let what = match what {
                    Stored::Wal => "WAL record",
                    Stored::Snapshot => "snapshot at index",
                };
                format!("One bit of node {node}'s {what} {at} was flipped.")
            }
            Self::Links {
                cut,
                flapping,
                impaired,
            } => links_sentence(*cut, *flapping, *impaired),
            Self::Configured(changes) => {
                let changes = changes
                    .iter()
                    .map(|(name, value)| match Setting::named(name) {
                        Some(setting) => format!("“{}” ({name}={value})", labels::label(setting)),
                        None => format!("{name}={value}"),
                    });
                let changes: Vec<String> = changes.collect();
                format!("Settings changed: {}.", changes.join(", "))
            }
            Self::CounterStopped => concat!(
                "Going back to one page switched “",
                label!(keep_writing),
                "” off."
            )
            .to_owned(),
            Self::HealedByReload => "All links were healed when this page loaded.".to_owned(),
            Self::Endpoint { sentence, .. } => sentence.clone(),
            Self::Problem(error) => error.message.clone(),
        }
    }
}

fn links_sentence(cut: u64, flapping: u64, impaired: u64) -> String {
    let kinds = [
        (cut, "cut"),
        (flapping, "flapping"),
        (impaired, "slow or unreliable"),
    ];
    let mut kinds = kinds.into_iter().filter(|(count, _)| *count > 0);
    let first = match kinds.next() {
        None => return "All links work.".to_owned(),
        Some((1, kind)) => format!("A one-way link is {kind}"),
        Some((count, kind)) => format!("{count} one-way links are {kind}"),
    };
    kinds.fold(first, |text, (count, kind)| {
        format!("{text}, and {count} {kind}")
    }) + "."
}

fn disk_sentence(node: u64, fault: &DiskFault) -> String {
    let mut parts = Vec::new();
    if fault.delay_ms > 0.0 {
        parts.push(format!("delays every write by {} ms", fault.delay_ms));
    }
    match fault.fail_next {
        0 => {}
        1 => parts.push("fails the next write".to_owned()),
        many => parts.push(format!("fails the next {many} writes")),
    }
    if fault.full {
        parts.push("is full".to_owned());
    }
    if parts.is_empty() {
        format!("Node {node}'s disk works normally.")
    } else {
        format!("Node {node}'s disk {}.", parts.join(" and "))
    }
}

/// "1 entry", "2 entries"
fn count(many: u64, one: &str, more: &str) -> String {
    match many {
        1 => format!("1 {one}"),
        _ => format!("{many} {more}"),
    }
}

/// "voters 1, 2, 3", "learner 4", "no learners".
fn members(kind: &str, ids: &[u64]) -> String {
    match ids {
        [] => format!("no {kind}s"),
        [id] => format!("{kind} {id}"),
        [first, rest @ ..] => rest.iter().fold(format!("{kind}s {first}"), |list, id| {
            format!("{list}, {id}")
        }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn event(what: &Occurrence) -> Event {
        Event::of(2, 5, 1_000.0, what)
    }

    #[test]
    fn an_event_has_a_kind_and_a_sentence() {
        let role = |role, leader| Occurrence::Role { role, leader };
        let cases = [
            (role(Role::Leader, 2), "role", "Node 2 leads in term 5."),
            (
                role(Role::Follower, 3),
                "role",
                "Node 2 follows node 3 in term 5.",
            ),
            (
                role(Role::Learner, 0),
                "role",
                "Node 2 knows no leader in term 5.",
            ),
            (
                Occurrence::Salvaged {
                    leader: 1,
                    entries: 1,
                },
                "host",
                "Node 2 recovered 1 entry from node 1's disk.",
            ),
            (
                Occurrence::Links {
                    cut: 2,
                    flapping: 0,
                    impaired: 1,
                },
                "link",
                "2 one-way links are cut, and 1 slow or unreliable.",
            ),
            (
                Occurrence::Disk(DiskFault {
                    delay_ms: 5.0,
                    full: true,
                    ..DiskFault::default()
                }),
                "disk",
                "Node 2's disk delays every write by 5 ms and is full.",
            ),
            (
                Occurrence::Problem(ApiError::bad_argument("So.")),
                "problem",
                "So.",
            ),
        ];
        for (what, kind, sentence) in cases {
            let event = event(&what);
            assert_eq!((event.kind.name(), &*event.text), (kind, sentence));
            assert_eq!((event.node, event.term), (2, 5));
        }
    }
}
