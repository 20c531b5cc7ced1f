//! A cluster without Raft: it carries out actions, elects a leader when one is possible, and records what the nodes would.

use std::collections::BTreeMap;

use model::account::list::Situation;
use model::experiments::write_rate::WriteRate;
use model::recording::message::CLIENT;
use model::recording::point::{Ending, Point, What};
use model::settings::Settings;
use model::{
    Change, ClusterAction, DiskFault, Faults, FaultyLink, LinkFault, NodeStatus, Role, State,
    Status,
};

pub const STEP_MS: f64 = 25.0;
const ELECTION_MS: f64 = 600.0;
/// The cluster takes a [`Look`] when nothing has been done to it for this long.
const QUIET_MS: f64 = 1_000.0;

pub struct Node {
    pub state: State,
    pub is_voter: bool,
    pub is_stopped: bool,
    pub epoch: u64,
    pub tab: usize,
    disk: DiskFault,
    /// How it has looked so far. Elections go by that, so they don't depend on ids.
    past: Vec<String>,
}

/// The members, their faults, the settings and the writes, without any ids.
#[derive(Clone, Debug, PartialEq)]
pub struct Look(Vec<String>, Change, Option<WriteRate>);

pub struct Cluster {
    pub now_ms: f64,
    pub nodes: BTreeMap<u64, Node>,
    pub links: Vec<FaultyLink>,
    pub settings: Settings,
    pub writes: Option<WriteRate>,
    pub looks: Vec<Look>,
    /// What the tabs haven't been told yet.
    pub points: Vec<Point>,
    leader: u64,
    term: u64,
    next_id: u64,
    acted_ms: f64,
    /// Since when another node could have been elected.
    electable_ms: f64,
    stamp_ms: f64,
}

impl Cluster {
    pub fn new(settings: Settings, leader: u64, now_ms: f64) -> Self {
        let mut cluster = Self {
            now_ms,
            nodes: BTreeMap::new(),
            links: Vec::new(),
            writes: None,
            looks: Vec::new(),
            points: Vec::new(),
            leader,
            term: 2,
            next_id: 1,
            acted_ms: now_ms,
            electable_ms: now_ms,
            stamp_ms: 0.0,
            settings,
        };
        (0..cluster.settings.nodes).for_each(|_| _ = cluster.add(true));
        cluster.record_members();
        cluster
    }

    pub fn status(&self) -> Status {
        let ids = |is_voter| {
            Vec::from_iter(
                self.nodes
                    .iter()
                    .filter(|it| it.1.is_voter == is_voter)
                    .map(|it| *it.0),
            )
        };
        let node = |(&id, node): (&u64, &Node)| NodeStatus {
            state: node.state,
            role: match id == self.leader {
                true => Role::Leader,
                false if node.is_voter => Role::Follower,
                false => Role::Learner,
            },
            term: self.term,
            epoch: node.epoch,
            last_index: 1,
            member: true,
            voters: ids(true),
            learners: ids(false),
            disk_fault: node.disk,
            ..NodeStatus::unknown(id)
        };
        Status {
            quorum: ids(true).len() as u64 / 2 + 1,
            leader: if self.runs(self.leader) {
                self.leader
            } else {
                0
            },
            term: self.term,
            nodes: self.nodes.iter().map(node).collect(),
            ..Status::default()
        }
    }

    pub fn situation(&self) -> Situation {
        let status = self.status();
        let stopped = status.ids(|node| self.nodes[&node.id].is_stopped);
        let faults = Faults::new(&status, &self.links, &stopped);
        Situation {
            writes: self.writes,
            ..Situation::new(&status, faults, &self.settings)
        }
    }

    pub fn runs(&self, id: u64) -> bool {
        self.nodes
            .get(&id)
            .is_some_and(|node| node.state == State::Running)
    }

    fn reaches_majority(&self, id: u64) -> bool {
        let works = |from, to| !FaultyLink::in_force(&self.links, from, to).is_cut();
        let voters = Vec::from_iter(self.nodes.iter().filter(|it| it.1.is_voter).map(|it| *it.0));
        let reached = voters
            .iter()
            .filter(|it| self.runs(**it) && works(id, **it) && works(**it, id));
        self.runs(id) && voters.contains(&id) && 2 * reached.count() > voters.len()
    }

    pub fn has_majority(&self) -> bool {
        self.nodes.keys().any(|id| self.reaches_majority(*id))
    }

    pub fn can_commit(&self) -> bool {
        self.reaches_majority(self.leader)
    }

    pub fn step(&mut self) {
        self.now_ms += STEP_MS;
        if self.can_commit() || !self.has_majority() {
            self.electable_ms = self.now_ms;
        } else if self.now_ms - self.electable_ms >= ELECTION_MS {
            let able = self
                .nodes
                .keys()
                .copied()
                .filter(|id| self.reaches_majority(*id));
            self.lead(
                able.min_by_key(|id| (self.look_of(*id), self.nodes[id].past.clone()))
                    .unwrap(),
            );
        }
        if self.now_ms - self.acted_ms == QUIET_MS {
            self.take_look();
        }
    }

    /// A link that begins now can't know how the nodes have looked before.
    pub fn forget_past(&mut self) {
        self.looks.clear();
        self.nodes.values_mut().for_each(|node| node.past.clear());
        self.take_look();
    }

    fn take_look(&mut self) {
        let mut nodes = Vec::from_iter(self.nodes.keys().map(|id| self.look_of(*id)));
        let own = nodes.clone();
        nodes.sort();
        let look = Look(
            nodes,
            Settings::default().less(&Change::to(&self.settings)),
            self.writes,
        );
        if self.looks.last() != Some(&look) {
            self.looks.push(look);
            self.nodes
                .values_mut()
                .zip(own)
                .for_each(|(node, look)| node.past.push(look));
        }
    }

    fn look_of(&self, id: u64) -> String {
        let Node {
            state,
            is_voter,
            is_stopped,
            disk,
            ..
        } = self.nodes[&id];
        let own = self
            .links
            .iter()
            .filter(|link| link.from == id || link.to == id);
        let word = |it: &FaultyLink| {
            (
                it.from == id,
                it.fault.is_cut(),
                [it.from, it.to].contains(&self.leader),
            )
        };
        let mut links = Vec::from_iter(own.map(word));
        links.sort();
        let leads = id == self.leader;
        format!(
            "{state:?} leads={leads} voter={is_voter} stopped={is_stopped} disk={} {links:?}",
            disk.delay_ms
        )
    }

    /// Returns the node that a change of members was about, or else 0. `None` if the action is refused.
    pub fn act(&mut self, action: &ClusterAction) -> Option<u64> {
        self.acted_ms = self.now_ms;
        let ids = Vec::from_iter(self.nodes.keys().copied());
        let state = |id: &u64| Some(self.nodes.get(id)?.state);
        match action {
            ClusterAction::Crash(id) if state(id)? != State::Stopped => {
                self.end(*id, Ending::Crashed)
            }
            ClusterAction::ShutDown(id) if state(id)? != State::Stopped => {
                self.end(*id, Ending::Stopped)
            }
            ClusterAction::Restart(id) if state(id)? == State::Stopped => self.start(*id),
            ClusterAction::Pause { node, .. } if state(node)? == State::Running => {
                self.set(*node, State::Paused, What::Paused)
            }
            ClusterAction::Resume(id) if state(id)? == State::Paused => {
                self.set(*id, State::Running, What::Paused)
            }
            ClusterAction::Disk { node, fault } if state(node)? != State::Stopped => {
                self.nodes.get_mut(node)?.disk = *fault
            }
            ClusterAction::Links(links) => self.set_links(self.links.clone(), links),
            ClusterAction::Partition(groups) => {
                self.set_links(Vec::new(), &FaultyLink::partition(groups, &ids))
            }
            ClusterAction::HealAll => self.set_links(Vec::new(), &[]),
            ClusterAction::Configure(change) => {
                self.settings = self.settings.changed(change).unwrap()
            }
            ClusterAction::KeepWriting(rate) => self.writes = *rate,
            ClusterAction::TransferLeader(id)
                if self.can_commit() && self.reaches_majority(*id) =>
            {
                self.lead(*id)
            }
            ClusterAction::Add { learner, .. } if self.can_commit() => {
                let id = self.add(!learner);
                self.record_members();
                return Some(id);
            }
            ClusterAction::Promote(id)
                if self.can_commit() && self.runs(*id) && !self.nodes[id].is_voter =>
            {
                self.nodes.get_mut(id)?.is_voter = true;
                self.record_members();
            }
            ClusterAction::Remove(id)
                if self.can_commit() && *id != self.leader && ids.len() > 3 =>
            {
                self.nodes.remove(id)?;
                self.links.retain(|link| link.from != *id && link.to != *id);
                self.record_members();
            }
            _ => return None,
        }
        Some(0)
    }

    pub fn end(&mut self, id: u64, ending: Ending) {
        self.acted_ms = self.now_ms;
        let node = self.nodes.get_mut(&id).unwrap();
        (node.is_stopped, node.disk) = (ending == Ending::Stopped, DiskFault::default());
        self.set(id, State::Stopped, What::Ended(ending));
    }

    pub fn start(&mut self, id: u64) {
        self.acted_ms = self.now_ms;
        let node = self.nodes.get_mut(&id).unwrap();
        (node.is_stopped, node.epoch) = (false, node.epoch + 1);
        node.past
            .push(format!("started, leads={}", self.leader == id));
        self.leader *= u64::from(self.leader != id);
        self.set(id, State::Running, What::Started);
    }

    fn add(&mut self, is_voter: bool) -> u64 {
        let id = self.next_id;
        self.next_id += 1;
        let (state, disk, past) = (State::Running, DiskFault::default(), Vec::new());
        self.nodes.insert(
            id,
            Node {
                state,
                is_voter,
                is_stopped: false,
                epoch: 1,
                tab: id as usize % 3,
                disk,
                past,
            },
        );
        id
    }

    fn record_members(&mut self) {
        for id in Vec::from_iter(self.nodes.keys().copied().filter(|id| self.runs(*id))) {
            self.record(id, What::GapEnd);
        }
    }

    fn lead(&mut self, id: u64) {
        let old = std::mem::replace(&mut self.leader, id);
        self.term += 1;
        if old != id && self.runs(old) {
            self.record(old, What::Became);
        }
        self.record(id, What::Became);
    }

    fn set(&mut self, id: u64, state: State, what: What) {
        self.nodes.get_mut(&id).unwrap().state = state;
        self.record(id, what);
    }

    fn set_links(&mut self, mut links: Vec<FaultyLink>, changed: &[FaultyLink]) {
        FaultyLink::overlay(&mut links, changed.iter().copied());
        links.retain(|link| link.fault != LinkFault::default());
        self.links = links;
        self.record(CLIENT, What::Links(self.links.clone()));
    }

    fn record(&mut self, id: u64, what: What) {
        self.stamp_ms = self.now_ms.max(self.stamp_ms + 0.125);
        let status = self.status();
        let node = status.node(id);
        let state = node
            .filter(|_| !matches!(what, What::Ended(_)))
            .map(Into::into);
        let point = Point::new(self.stamp_ms, id, node.map_or(0, |node| node.epoch), what);
        let checkpoint = node.filter(|_| state.is_some()).cloned().map(Into::into);
        self.points.push(Point {
            state,
            checkpoint,
            ..point
        });
    }
}
