//! The deaths of the endurance run, from the ends of hosts that the page has recorded.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::writes::Writes;
use crate::Status;
use crate::recording::point::{Ending, Point, What};

const ENDS_MAX: usize = 64;

/// The last hosts that have ended, each as its node and epoch, and whether it has ended in order.
#[derive(Default)]
pub struct Ends(VecDeque<((u64, u64), bool)>);

impl Ends {
    /// A page first notices an end, and may learn its cause later.
    pub fn add(&mut self, point: &Point) {
        let What::Ended(ending) = point.what else {
            return;
        };
        let (host, is_orderly) = ((point.node, point.turn.epoch), ending == Ending::Stopped);
        match self.0.iter_mut().find(|(known, _)| *known == host) {
            Some((_, was_orderly)) => *was_orderly |= is_orderly,
            None => self.0.push_front((host, is_orderly)),
        }
        self.0.truncate(ENDS_MAX);
    }

    /// How often a node has died since this host ran it.
    fn deaths(&self, host: &RunningNode, status: &Status) -> usize {
        let ended = host.epoch..status.node(host.id).map_or(u64::MAX, |node| node.epoch);
        let recorded = self
            .0
            .iter()
            .filter(|((id, epoch), _)| *id == host.id && ended.contains(epoch));
        // No page records the end of the last tab.
        let is_unrecorded =
            !ended.is_empty() && recorded.clone().all(|((_, epoch), _)| *epoch != host.epoch);
        recorded.filter(|(_, is_orderly)| !is_orderly).count() + usize::from(is_unrecorded)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    Leader,
    Follower,
    Both,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Death {
    pub nodes: Vec<u64>,
    /// Their positions among the members. A restore changes the ids.
    pub lanes: Vec<usize>,
    pub kind: Kind,
    /// Whether the run has caused it, and whether it has also wiped the disks.
    pub planned: bool,
    pub wiped: bool,
    /// The downtime, if it is known.
    pub wait_ms: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Snapshot {
    pub node: u64,
    pub lane: usize,
    pub index: u64,
    /// The number of crashes before this snapshot was taken.
    pub after_deaths: usize,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct RunningNode {
    id: u64,
    epoch: u64,
    snapshot_index: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Deaths {
    /// How many the run should have.
    target: usize,
    deaths: Vec<Death>,
    snapshots: Vec<Snapshot>,
    /// The members and their leader when the cluster last worked.
    hosts: Vec<RunningNode>,
    leader: u64,
    /// The nodes that the run is killing, until they are back, and whether it wipes them.
    victims: Vec<u64>,
    wipes: bool,
}

impl Deaths {
    pub fn new(target: usize) -> Self {
        Self {
            target,
            ..Self::default()
        }
    }

    pub fn plan(&mut self, victims: &[u64], wipes: bool) {
        (self.victims, self.wipes) = (victims.to_vec(), wipes);
    }

    /// The cluster works: notes what has happened since it last did. Of several deaths, the first gets the wait.
    pub fn on_working(&mut self, status: &Status, ends: &Ends, mut wait_ms: Option<u64>) {
        for (lane, host) in self.hosts.iter().enumerate() {
            if let Some(node) = status
                .node(host.id)
                .filter(|node| node.snapshot_index > host.snapshot_index)
            {
                self.snapshots.push(Snapshot {
                    node: node.id,
                    lane,
                    index: node.snapshot_index,
                    after_deaths: self.deaths.len(),
                });
            }
        }
        // A restore also ends the node that has kept its disk, and that node may notice first.
        let is_shut_out =
            |id| self.wipes && !self.victims.is_empty() && !self.victims.contains(&id);
        let deaths = |host: &RunningNode| {
            if is_shut_out(host.id) {
                0
            } else {
                ends.deaths(host, status)
            }
        };
        let mut counts = Vec::from_iter(self.hosts.iter().map(deaths));
        self.add(&mut counts, true, &mut wait_ms);
        while self.add(&mut counts, false, &mut wait_ms) {}
        let members = status.nodes.iter().filter(|node| node.member);
        self.hosts = members
            .map(|node| RunningNode {
                id: node.id,
                epoch: node.epoch,
                snapshot_index: node.snapshot_index,
            })
            .collect();
        self.leader = status.leader;
    }

    /// The run ends before its last victims are back.
    pub fn on_given_up(&mut self) {
        self.add(&mut vec![1; self.hosts.len()], true, &mut None);
    }

    /// Makes one death of the lanes that have any left in `counts`. Returns whether there was one.
    fn add(&mut self, counts: &mut [usize], planned: bool, wait_ms: &mut Option<u64>) -> bool {
        let victims = std::mem::take(&mut self.victims);
        let has_died = |lane: &usize| {
            counts[*lane] > 0 && (!planned || victims.contains(&self.hosts[*lane].id))
        };
        let lanes = Vec::from_iter((0..counts.len()).filter(has_died));
        let nodes = Vec::from_iter(lanes.iter().map(|lane| self.hosts[*lane].id));
        let kind = match nodes[..] {
            [] => return false,
            [id] if id == self.leader => Kind::Leader,
            [_] => Kind::Follower,
            _ => Kind::Both,
        };
        lanes.iter().for_each(|lane| counts[*lane] -= 1);
        self.deaths.push(Death {
            nodes,
            lanes,
            kind,
            planned,
            wiped: planned && self.wipes,
            wait_ms: wait_ms.take(),
        });
        true
    }
}

/// What the board shows, and scripts get. Scripts see the names in camel case, such as `medianWaitMs`.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Figures {
    /// The number of crashes that was asked for.
    pub target: usize,
    /// The nodes' ids.
    pub nodes: Vec<u64>,
    /// One for each crash. Shutting a node down, or moving it to another tab, doesn't count.
    pub deaths: Vec<Death>,
    pub snapshots: Vec<Snapshot>,
    /// The common beginning of the keys that this run has written.
    pub prefix: String,
    /// How many writes were acknowledged, and how many of them have been read back.
    pub acknowledged: u64,
    pub checked: u64,
    /// The keys of the acknowledged writes that are gone or have another value.
    pub missing: Vec<String>,
    /// The median and the longest of the known downtimes.
    pub median_wait_ms: Option<u64>,
    pub longest_wait_ms: Option<u64>,
}

impl Figures {
    pub fn new(writes: &Writes, deaths: &Deaths) -> Self {
        let mut waits = Vec::from_iter(deaths.deaths.iter().filter_map(|death| death.wait_ms));
        waits.sort_unstable();
        Self {
            target: deaths.target,
            nodes: deaths.hosts.iter().map(|host| host.id).collect(),
            deaths: deaths.deaths.clone(),
            snapshots: deaths.snapshots.clone(),
            prefix: writes.prefix.clone(),
            acknowledged: writes.acknowledged,
            checked: writes.checked,
            missing: writes
                .missing
                .iter()
                .map(|number| writes.key(*number))
                .collect(),
            median_wait_ms: waits
                .get(waits.len() / 2)
                .map(|upper| (upper + waits[(waits.len() - 1) / 2]).div_ceil(2)),
            longest_wait_ms: waits.last().copied(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Ending::{Crashed, Stopped, TabClosed, Unknown};
    use super::*;
    use crate::NodeStatus;

    /// Nodes 1 and 2 ran in epoch 1. Returns the nodes of each death, whether it was planned, and its wait.
    fn deaths(
        victims: &[u64],
        recorded: &[(u64, u64, Ending)],
        hosts: [(u64, u64); 2],
    ) -> Vec<(Vec<u64>, bool, Option<u64>)> {
        let status = |hosts: [(u64, u64); 2]| Status {
            nodes: hosts
                .map(|(id, epoch)| NodeStatus {
                    epoch,
                    ..NodeStatus::unknown(id)
                })
                .into(),
            ..Status::default()
        };
        let (mut deaths, mut ends) = (Deaths::default(), Ends::default());
        deaths.on_working(&status([(1, 1), (2, 1)]), &ends, None);
        deaths.plan(victims, false);
        for &(id, epoch, ending) in recorded {
            ends.add(&Point::new(0.0, id, epoch, What::Ended(ending)));
        }
        // The second look must add nothing.
        for _ in 0..2 {
            deaths.on_working(&status(hosts), &ends, Some(90));
        }
        deaths
            .deaths
            .into_iter()
            .map(|death| (death.nodes, death.planned, death.wait_ms))
            .collect()
    }

    #[test]
    fn deaths_that_coincide_share_one_wait() {
        let ends = [(1, 1, Crashed), (2, 1, TabClosed), (2, 2, Crashed)];
        assert_eq!(
            deaths(&[1], &ends, [(1, 2), (2, 3)]),
            [
                (vec![1], true, Some(90)),
                (vec![2], false, None),
                (vec![2], false, None)
            ]
        );
    }

    #[test]
    fn a_stop_or_a_skipped_epoch_is_no_death() {
        assert_eq!(
            deaths(&[], &[(1, 1, Unknown), (1, 1, Stopped)], [(1, 4), (2, 1)]),
            []
        );
    }

    #[test]
    fn a_node_that_a_restore_shuts_out_has_not_died() {
        assert_eq!(
            deaths(&[2], &[(2, 1, Crashed), (1, 1, Stopped)], [(3, 3), (4, 3)]),
            [(vec![2], true, Some(90))]
        );
    }

    #[test]
    fn a_killed_browser_is_one_death() {
        assert_eq!(
            deaths(&[], &[], [(1, 2), (2, 2)]),
            [(vec![1, 2], false, Some(90))]
        );
    }
}
