//! Each node's lane: its role, and the faults of its links and its disk.

use serde::{Deserialize, Serialize};

use crate::history::History;
use crate::map::impairment::ImpairmentKind;
use crate::text::node_names::nodes;
use crate::time_bar::axis::Span;
use crate::time_bar::bands::{self, Phase, Stretch};
use model::recording::point::Ending;
use model::{DiskFaultKind, FaultyLink, Flapping, LinkFault};

/// Kept runs store it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Lane {
    pub id: u64,
    pub phases: Vec<Stretch<Phase>>,
    pub link_faults: Vec<Stretch<Fault>>,
    pub disk_faults: Vec<Stretch<Fault>>,
    /// Why the node was down, for each phase that begins at one of these times.
    endings: Vec<(f64, Ending)>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Fault {
    /// A few words, such as "cut off" or "slow disk".
    pub words: String,
    /// When its links are down, if flapping in one rhythm is all that is wrong with them.
    pub flapping: Option<Flapping>,
}

/// A strip below a node's role, for one kind of fault.
#[derive(Clone, Copy, PartialEq)]
pub enum Track {
    Links,
    Disk,
}

impl Lane {
    /// The kinds of faults that the node had. Each has its own track, so that none hides another.
    pub fn tracks(&self) -> impl Iterator<Item = (Track, &[Stretch<Fault>])> {
        let all = [
            (Track::Links, &self.link_faults[..]),
            (Track::Disk, &self.disk_faults),
        ];
        all.into_iter().filter(|(_, faults)| !faults.is_empty())
    }

    /// The words on a phase, from the longest to the shortest. The drawing takes the first that fit.
    pub fn labels(&self, phase: &Stretch<Phase>) -> Vec<String> {
        let ending = self.endings.iter().find(|(ms, _)| *ms == phase.from_ms);
        let words = match (phase.what, ending) {
            (Phase::Leads { term }, _) => {
                return vec![
                    format!("leader, term {term}"),
                    format!("term {term}"),
                    term.to_string(),
                ];
            }
            (Phase::Runs, _) => return Vec::new(),
            (Phase::Asks { .. }, _) => "candidate",
            (Phase::PreVotes, _) => "pre-vote",
            (Phase::Learns, _) => "learner",
            (Phase::Paused, _) => "paused",
            (Phase::Failed, _) => "failed",
            (Phase::Stopped, Some((_, Ending::Crashed | Ending::TabClosed))) => "crashed",
            (Phase::Stopped, Some((_, Ending::Stopped))) => "shut down",
            (Phase::Stopped, _) => "down",
        };
        vec![words.to_owned()]
    }
}

/// A lane for each node that was a member, or ran, during a span.
pub fn lanes(history: &History, span: Span) -> Vec<Lane> {
    let states = fault_states(history, span);
    let lane = |id| {
        let phases = bands::phases(history, id, span);
        let down = phases.iter().filter(|phase| phase.what == Phase::Stopped);
        // A sample can show a node as down a moment before its end is recorded.
        let ending =
            |phase: &Stretch<Phase>| (phase.from_ms, history.ending(id, phase.to_ms.next_down()));
        let faults = |of: fn(&Faults, u64) -> Option<Fault>| {
            Stretch::joined(states.iter().filter_map(|state| {
                Some(Stretch {
                    what: of(&state.what, id)?,
                    from_ms: state.from_ms,
                    to_ms: state.to_ms,
                })
            }))
        };
        Lane {
            id,
            endings: down.map(ending).collect(),
            link_faults: faults(Faults::of_links),
            disk_faults: faults(Faults::of_disk),
            phases,
        }
    };
    let all = bands::node_ids(history, span).into_iter().map(lane);
    all.filter(|lane| !lane.phases.is_empty()).collect()
}

/// The injected faults at one moment.
#[derive(PartialEq)]
struct Faults {
    members: Vec<u64>,
    /// The links between members, without what all links have. That is a setting.
    links: Vec<FaultyLink>,
    disks: Vec<(u64, DiskFaultKind)>,
}

fn fault_states(history: &History, span: Span) -> Vec<Stretch<Faults>> {
    let mut states = Vec::new();
    for (sample, from_ms, to_ms) in history.between(span.from_ms, span.to_ms) {
        let members = sample.nodes.iter().filter(|node| node.member);
        let running = sample.nodes.iter().filter(|node| node.is_hosted());
        let disks = running.filter_map(|node| Some((node.id, node.disk_fault.kind()?)));
        let changes_ms = history.points.lanes.link_changes_ms(from_ms, to_ms);
        let times_ms = Vec::from_iter([from_ms].into_iter().chain(changes_ms).chain([to_ms]));
        states.extend(times_ms.array_windows().map(|&[from_ms, to_ms]| {
            let members = Vec::from_iter(members.clone().map(|node| node.id));
            let mut links = FaultyLink::split(&history.faults_at(from_ms)).0;
            links.retain(|link| members.contains(&link.from) && members.contains(&link.to));
            let disks = disks.clone().collect();
            let what = Faults {
                members,
                links,
                disks,
            };
            Stretch {
                what,
                from_ms,
                to_ms,
            }
        }));
    }
    Stretch::joined(states.into_iter())
}

impl Faults {
    fn of_disk(&self, id: u64) -> Option<Fault> {
        let words = match self.disks.iter().find(|(node, _)| *node == id)?.1 {
            DiskFaultKind::Hung => "hanging disk",
            DiskFaultKind::Full => "full disk",
            DiskFaultKind::Slow => "slow disk",
            DiskFaultKind::FailsNext => "failing disk",
        };
        Some(Fault {
            words: words.to_owned(),
            flapping: None,
        })
    }

    fn of_links(&self, id: u64) -> Option<Fault> {
        // If all links of a node are faulty, only its lane shows them. Any other faulty link is shown at both ends.
        let mut peers = self.peers(id);
        peers.retain(|peer| self.is_hub(id) || !self.is_hub(*peer));
        let is_shown =
            |link: &&FaultyLink| other_end(link, id).is_some_and(|peer| peers.contains(&peer));
        let faults = Vec::from_iter(self.links.iter().filter(is_shown).map(|link| link.fault));
        let flapping = faults.first()?.flapping;
        let is_all = |flapping: &Flapping| {
            faults
                .iter()
                .all(|fault| *fault == LinkFault::flapping(*flapping))
        };
        Some(Fault {
            words: link_words(&faults, &peers, self.is_hub(id)),
            flapping: flapping.filter(is_all),
        })
    }

    /// Whether all links of a node are faulty. In a pair, that says nothing about either node.
    fn is_hub(&self, id: u64) -> bool {
        self.members.len() > 2 && self.peers(id).len() == self.members.len() - 1
    }

    /// The members with which a node has a link that is faulty in some direction.
    fn peers(&self, id: u64) -> Vec<u64> {
        let is_peer = |peer: &u64| {
            self.links
                .iter()
                .any(|link| other_end(link, id) == Some(*peer))
        };
        self.members.iter().copied().filter(is_peer).collect()
    }
}

/// `faults` has one entry for each faulty direction between a node and these `peers`.
fn link_words(faults: &[LinkFault], peers: &[u64], are_all_peers: bool) -> String {
    let kind = if faults.iter().all(LinkFault::flaps) {
        "flapping"
    } else if faults
        .iter()
        .all(|fault| ImpairmentKind::from_fault(fault) == ImpairmentKind::Slow)
    {
        "slow"
    } else if !faults.iter().all(LinkFault::is_cut) {
        "faulty"
    } else if faults.len() < 2 * peers.len() {
        "partly cut"
    } else if are_all_peers {
        return "cut off".to_owned();
    } else {
        return format!("cut off from {}", nodes(peers));
    };
    match peers {
        _ if are_all_peers => format!("{kind} network"),
        [_] => format!("{kind} link to {}", nodes(peers)),
        _ => format!("{kind} links to {}", nodes(peers)),
    }
}

fn other_end(link: &FaultyLink, id: u64) -> Option<u64> {
    let ends = [(link.from, link.to), (link.to, link.from)];
    ends.into_iter()
        .find_map(|(one, other)| (one == id).then_some(other))
}
