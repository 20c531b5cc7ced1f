//! Turns actions into the steps of a plan. It follows what they do to the cluster, and replaces the ids of nodes by roles.

use std::collections::{BTreeMap, BTreeSet};

use super::links::{LinkFaults, groups};
use model::account::list::{Outcome, Situation};
use model::api::status::NODES_MAX;
use model::archive::ARCHIVE;
use model::experiments::repeat::{Action, Node, Plan, Step, Verb};
use model::experiments::write_rate::WriteRate;
use model::settings::Settings;
use model::{Change, ClusterAction, DiskFault, Faults, FaultyLink, LinkFault, Place, Stored};

/// How long the cluster runs before the first step, and at least after the last one, in milliseconds.
const MARGIN_MS: f64 = 5_000.0;
/// Longer gaps between two steps are shortened to this many milliseconds.
pub const GAP_MAX_MS: f64 = 30_000.0;
/// Times are rounded to this many milliseconds. Within that time, the same action on several nodes is one step.
const GRAIN_MS: f64 = 100.0;
/// After this many milliseconds, every tab knows of a change of the settings or of the writes.
const SETTLED_MS: f64 = 1_000.0;

/// Something that the link leaves out, or repeats differently.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Remark {
    /// Something was done before the time that the link covers.
    Earlier,
    /// The list of actions no longer has the first ones.
    Dropped,
    /// The original began without a leader, which a new cluster can't.
    NoLeader,
    Lesson,
    Load,
    ClosedTab,
    MovedNode,
    FrozenNode,
    Snapshot,
    Archive,
    DamagedWal,
    /// The repair of a fault that no step causes.
    StrayRepair,
    /// It is unknown whether an action has taken effect.
    Unanswered,
    /// The steps don't lead to the members that the cluster has.
    OtherMembers,
}

/// How a step names the other ends of the links that it changes.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Naming {
    /// As "the rest", if it can.
    Brief,
    /// One by one. A node without a name then has no faulty link, so "a follower" always finds such a node.
    Explicit,
}

pub(super) struct Draft {
    naming: Naming,
    /// Whether a run would take another node for a step's follower than the one that was meant.
    is_ambiguous: bool,
    plan: Plan,
    remarks: BTreeSet<Remark>,
    /// The cluster after the last step.
    settings: Settings,
    writes: Option<WriteRate>,
    faults: Faults,
    members: BTreeSet<u64>,
    leader: u64,
    /// How later steps name the nodes that a step has named.
    names: BTreeMap<u64, Node>,
    /// When the pauses end that have a limit. All times are in Unix milliseconds.
    resumptions: BTreeMap<u64, f64>,
    /// When something was last done in a lesson, unless a step has come since.
    lesson_ms: Option<f64>,
    /// When the settings or the writes last changed.
    changed_ms: f64,
    /// When the next step happened, and when the last one did. That is `None` until the plan has begun.
    at_ms: f64,
    last_ms: Option<f64>,
    /// The time of the last step in the plan, before rounding.
    planned_ms: f64,
}

/// The plan's frame: its beginning, the time between its steps, and its end.
impl Draft {
    /// Of these settings, it takes only those that can't change while a cluster runs.
    pub fn new(settings: &Settings, naming: Naming) -> Self {
        let settings = Settings {
            nodes: settings.nodes,
            archive: settings.archive,
            durability: settings.durability,
            ..Settings::default()
        };
        Self {
            naming,
            is_ambiguous: false,
            plan: Plan {
                settings: settings.clone(),
                writes: None,
                steps: Vec::new(),
                duration_ms: 0,
                is_shortened: false,
            },
            remarks: BTreeSet::new(),
            settings,
            writes: None,
            faults: Faults::default(),
            members: BTreeSet::new(),
            leader: 0,
            names: BTreeMap::new(),
            resumptions: BTreeMap::new(),
            lesson_ms: None,
            changed_ms: 0.0,
            at_ms: 0.0,
            last_ms: None,
            planned_ms: 0.0,
        }
    }

    pub fn has_begun(&self) -> bool {
        self.last_ms.is_some()
    }

    pub fn remark(&mut self, remark: Remark) {
        self.remarks.insert(remark);
    }

    /// Begins shortly before a moment. The first steps give the new cluster the members and the faults of the situation.
    pub fn begin(&mut self, at_ms: f64, situation: &Situation) {
        self.at_ms = at_ms - MARGIN_MS;
        (self.last_ms, self.lesson_ms) = (Some(self.at_ms), None);
        (self.writes, self.leader) = (situation.writes, situation.leader);
        // A new cluster's leader is one of its first voters.
        let mut voters = situation.voters.clone();
        voters.sort_by_key(|id| *id != situation.leader);
        let (first, further) = voters.split_at(voters.len().min(NODES_MAX as usize));
        self.members.extend(first);
        self.settings = self.settings_of(situation);
        if !first.is_empty() {
            self.settings.nodes = first.len() as u64;
        }
        (self.plan.settings, self.plan.writes) = (self.settings.clone(), self.writes);
        further.iter().for_each(|id| self.add_member(*id, false));
        situation
            .learners
            .iter()
            .for_each(|id| self.add_member(*id, true));
        if situation.leader == 0 && situation.faults != Faults::default() {
            self.remark(Remark::NoLeader);
        }
        self.reach(&situation.faults);
    }

    pub fn skip_lesson(&mut self, at_ms: f64) {
        self.remark(Remark::Lesson);
        self.lesson_ms = Some(at_ms);
    }

    /// Goes on to the time of the next action. Adds the steps for what has changed without an action of the list, such as the
    /// settings in a new tab's URL.
    pub fn go_to(&mut self, at_ms: f64, situation: &Situation) {
        let mut due = Vec::from_iter(
            self.resumptions
                .extract_if(.., |_, due_ms| *due_ms <= at_ms),
        );
        due.sort_by(|one, other| one.1.total_cmp(&other.1));
        for (id, due_ms) in due {
            self.at_ms = due_ms;
            self.add(&ClusterAction::Resume(id));
        }
        self.leader = situation.leader;
        if let Some(lesson_ms) = self.lesson_ms.take() {
            self.at_ms = lesson_ms;
            self.reach(&situation.faults);
        }
        self.at_ms = at_ms;
        if at_ms - self.changed_ms > SETTLED_MS {
            self.configure(&Change::to(&self.settings_of(situation)));
            self.set_writes(situation.writes);
        }
    }

    pub fn finish(&mut self, now_ms: f64, now: &Situation) {
        if !now.is_guided {
            self.go_to(now_ms, now);
        }
        if !now.voters.is_empty() && !self.members.iter().eq(&now.members()) {
            self.remark(Remark::OtherMembers);
        }
        self.at_ms = now_ms;
        self.plan.duration_ms = self.advance(MARGIN_MS).next_multiple_of(1_000);
    }

    pub fn is_ambiguous(&self) -> bool {
        self.is_ambiguous
    }

    pub fn into_parts(self) -> (Plan, BTreeSet<Remark>) {
        (self.plan, self.remarks)
    }

    fn settings_of(&self, situation: &Situation) -> Settings {
        let all = Change::to(&Settings::default()).then(situation.settings.clone());
        self.settings
            .changed(&all)
            .unwrap_or_else(|_| self.settings.clone())
    }

    fn push(&mut self, action: Action) {
        let at_ms = self.advance(0.0);
        self.plan.steps.push(Step { at_ms, action });
    }

    /// Moves the plan's time on by the gap since the last step, and returns that time.
    fn advance(&mut self, least_ms: f64) -> u32 {
        let gap_ms = self.since_last_step_ms();
        self.plan.is_shortened |= gap_ms > GAP_MAX_MS;
        self.planned_ms += gap_ms.clamp(least_ms, GAP_MAX_MS);
        self.last_ms = self.last_ms.map(|last_ms| last_ms.max(self.at_ms));
        ((self.planned_ms / GRAIN_MS).round() * GRAIN_MS) as u32
    }

    fn since_last_step_ms(&self) -> f64 {
        self.at_ms - self.last_ms.unwrap_or(self.at_ms)
    }
}

/// The steps for each entry of the list.
impl Draft {
    pub fn add_asked(&mut self, action: &ClusterAction, outcome: Outcome) {
        use ClusterAction as Do;
        match (action, outcome) {
            // Their tab reports what has become of the node.
            (Do::CloseTab(_) | Do::MoveToTab(_), _) => {}
            (&Do::Add { learner, .. }, Outcome::Succeeded { node: Some(id) }) => {
                self.add_member(id, learner)
            }
            (Do::Replace(_), Outcome::Succeeded { node }) => {
                self.add(action);
                self.members.extend(node);
            }
            (&(Do::Restart(id) | Do::StartHere(id)), Outcome::LostDisk) => {
                self.add(action);
                self.faults.lost.push(id);
            }
            (_, Outcome::LostDisk | Outcome::Failed) => {}
            (_, Outcome::Succeeded { .. }) => self.add(action),
            // The same timeout would end the link's run.
            (
                Do::Add { .. }
                | Do::Promote(_)
                | Do::Remove(_)
                | Do::Replace(_)
                | Do::TransferLeader(_),
                _,
            ) => {
                self.remark(Remark::Unanswered);
            }
            (_, Outcome::Pending | Outcome::TimedOut) => {
                self.remark(Remark::Unanswered);
                self.add(action);
            }
        }
    }

    pub fn add_end_of_tab(&mut self, id: u64) {
        let disk = self.faults.disk(id);
        // In a room, a node that its disk has made fail looks the same.
        if self.members.contains(&id)
            && !self.faults.is_down(id)
            && !disk.full
            && disk.fail_next == 0
        {
            self.remark(Remark::ClosedTab);
            self.add(&ClusterAction::Crash(id));
        }
    }

    /// A start needs a step if it came with a new tab. An automatic restart will come about again.
    pub fn add_start(&mut self, id: u64) {
        if self.faults.crashed.contains(&id) && self.settings.revives(self.members.len()) {
            self.faults.forget(id);
        } else if self.faults.down().contains(&id) {
            self.add(&ClusterAction::Restart(id));
        }
    }

    /// A node's pause and the fault of its disk end with its worker.
    pub fn add_new_worker(&mut self, id: u64) {
        if !self.faults.is_down(id) {
            let mut after = self.faults.clone();
            after.forget(id);
            self.reach(&after);
        }
    }

    /// Adds the steps after which the members have these faults.
    fn reach(&mut self, faults: &Faults) {
        for action in self.faults.actions_to(faults) {
            self.add(&action);
        }
    }

    /// Decides for each action whether a link can repeat it.
    fn add(&mut self, action: &ClusterAction) {
        let members = Vec::from_iter(self.members.iter().copied());
        match *action {
            ClusterAction::Crash(id) => self.take_down(Verb::Crash, id, |it| &mut it.crashed),
            ClusterAction::ShutDown(id) => {
                self.take_down(Verb::ShutDown, id, |it| &mut it.shut_down)
            }
            ClusterAction::Wipe(id) | ClusterAction::WipeIfDown(id) => {
                self.take_down(Verb::Wipe, id, |it| &mut it.lost)
            }
            ClusterAction::Restart(id) | ClusterAction::StartHere(id)
                if self.names.contains_key(&id) =>
            {
                self.strike(Verb::Restart, id);
                self.faults.forget(id);
            }
            ClusterAction::Pause { node, ms } => {
                self.strike(Verb::Pause, node);
                self.faults.paused.retain(|id| *id != node);
                self.faults.paused.push(node);
                self.resumptions.remove(&node);
                self.resumptions
                    .extend(ms.map(|ms| (node, self.at_ms + ms)));
            }
            ClusterAction::Resume(id) if self.faults.paused.contains(&id) => {
                self.strike(Verb::Resume, id);
                self.faults.paused.retain(|other| *other != id);
                self.resumptions.remove(&id);
            }
            // A node that runs can be resumed too.
            ClusterAction::Resume(_) => {}
            ClusterAction::Restart(_) | ClusterAction::StartHere(_) => {
                self.remark(Remark::StrayRepair)
            }
            ClusterAction::Disk { node, fault } => self.set_disk(node, fault),
            ClusterAction::Damage { node: ARCHIVE, .. }
            | ClusterAction::BreakArchive
            | ClusterAction::RepairArchive
            | ClusterAction::WipeArchive
            | ClusterAction::Restore(_) => self.remark(Remark::Archive),
            ClusterAction::Damage { node, what, place } => {
                if (what, place) == (Stored::Wal, Place::Middle) {
                    self.remark(Remark::DamagedWal);
                }
                let verb = match what {
                    Stored::Wal => Verb::DamageWal,
                    Stored::Snapshot => Verb::DamageSnapshot,
                };
                self.strike(verb, node);
            }
            ClusterAction::Links(ref links) => self.set_links(&self.faults.links.clone(), links),
            ClusterAction::Flap { node, flapping } => {
                let links = FaultyLink::around(node, &members, LinkFault::flapping(flapping));
                self.add(&ClusterAction::Links(links));
            }
            ClusterAction::Partition(ref groups) => {
                self.set_links(&[], &FaultyLink::partition(groups, &members))
            }
            ClusterAction::HealAll => self.set_links(&[], &[]),
            ClusterAction::TransferLeader(id) => self.strike(Verb::Lead, id),
            ClusterAction::Promote(id) => self.strike(Verb::Promote, id),
            ClusterAction::Remove(id) => self.remove(Verb::Remove, id),
            ClusterAction::Replace(id) => self.remove(Verb::Replace, id),
            ClusterAction::Configure(ref change) => self.configure(change),
            ClusterAction::KeepWriting(rate) => self.set_writes(rate),
            ClusterAction::Snapshot(_) => self.remark(Remark::Snapshot),
            ClusterAction::ContinueWithRest => self.remark(Remark::OtherMembers),
            // Their steps depend on their outcomes.
            ClusterAction::Add { .. }
            | ClusterAction::CloseTab(_)
            | ClusterAction::MoveToTab(_) => {}
        }
    }

    fn take_down(&mut self, verb: Verb, id: u64, list: fn(&mut Faults) -> &mut Vec<u64>) {
        self.strike(verb, id);
        self.faults.forget(id);
        self.resumptions.remove(&id);
        if self.members.contains(&id) {
            list(&mut self.faults).push(id);
        }
    }

    /// Adds a step for a member. It joins the last step if that has just done the same to other nodes, because another run could
    /// elect a different leader in between.
    fn strike(&mut self, verb: Verb, id: u64) {
        if !self.members.contains(&id) {
            return;
        }
        let is_together = self.since_last_step_ms() < GRAIN_MS
            && matches!(
                verb,
                Verb::Crash | Verb::ShutDown | Verb::Restart | Verb::Pause | Verb::Wipe
            );
        let (mut name, step) = (self.name(id), self.plan.steps.len().saturating_sub(1));
        let is_in_last = matches!(name, Node::OfStep { step: named_by, .. } if named_by == step);
        match self.plan.steps.last_mut().map(|step| &mut step.action) {
            Some(Action::Nodes(last, names)) if *last == verb && is_together && !is_in_last => {
                if names.contains(&name) && name == Node::Leader {
                    name = self.names.get(&id).copied().unwrap_or(Node::Follower);
                }
                let place = names.len();
                if name == Node::Follower || !names.contains(&name) {
                    names.push(name);
                    self.keep_name(id, name, Node::OfStep { step, place });
                }
            }
            _ => self.push_naming(Action::Nodes(verb, vec![name]), &[id]),
        }
    }

    fn set_disk(&mut self, id: u64, fault: DiskFault) {
        if self.members.contains(&id)
            && (fault.kind().is_some() || self.faults.disk(id).kind().is_some())
        {
            let name = self.name(id);
            self.push_naming(Action::Disk(name, fault), &[id]);
            self.faults.disks.retain(|(node, _)| *node != id);
            self.faults.disks.extend(fault.kind().map(|_| (id, fault)));
        }
    }

    /// Afterwards, the links have the `changed` faults, or else the `kept` ones.
    fn set_links(&mut self, kept: &[FaultyLink], changed: &[FaultyLink]) {
        let mut links = kept.to_vec();
        FaultyLink::overlay(&mut links, changed.iter().copied());
        links.retain(|link| {
            let is_between_members =
                self.members.contains(&link.from) && self.members.contains(&link.to);
            is_between_members && link.from != link.to && link.fault != LinkFault::default()
        });
        let [before, after] = [&self.faults.links, &links].map(|links| {
            // A flapping link begins anew in each run.
            LinkFaults::from_iter(
                links
                    .iter()
                    .map(|it| ((it.from, it.to), it.fault.without_phase())),
            )
        });
        if after.is_empty() && !before.is_empty() {
            self.push(Action::HealAll);
        } else {
            let members = Vec::from_iter(self.members.iter().copied());
            for mut group in groups(&before, &after, &members) {
                if self.naming == Naming::Explicit {
                    group.list_rest(&members);
                }
                let (ids, fault) = (group.ids(), group.fault);
                let names = Vec::from_iter(ids.iter().map(|id| self.name(*id)));
                self.push_naming(Action::Links(group.ways(&names), fault), &ids);
                let changed = group.directions(&members).into_iter();
                FaultyLink::overlay(
                    &mut self.faults.links,
                    changed.map(|(from, to)| FaultyLink { from, to, fault }),
                );
                self.faults
                    .links
                    .retain(|link| link.fault != LinkFault::default());
            }
        }
        self.faults.links = links;
    }

    fn add_member(&mut self, id: u64, is_learner: bool) {
        if self.members.insert(id) {
            self.push_naming(Action::AddLearner, &[id]);
        }
        if !is_learner {
            self.strike(Verb::Promote, id);
        }
    }

    fn remove(&mut self, verb: Verb, id: u64) {
        self.strike(verb, id);
        self.members.remove(&id);
        self.names.remove(&id);
        self.resumptions.remove(&id);
        self.faults.forget(id);
        self.faults
            .links
            .retain(|link| link.from != id && link.to != id);
    }

    fn configure(&mut self, change: &Change) {
        let change = self.settings.less(change);
        if let Ok(settings) = self.settings.changed(&change)
            && !change.is_empty()
        {
            (self.settings, self.changed_ms) = (settings, self.at_ms);
            self.push(Action::Configure(change));
        }
    }

    fn set_writes(&mut self, writes: Option<WriteRate>) {
        if std::mem::replace(&mut self.writes, writes) != writes {
            self.changed_ms = self.at_ms;
            self.push(Action::Writes(writes));
        }
    }
}

/// The names of nodes.
impl Draft {
    /// A node that a step has named keeps that name. But whoever strikes a healthy leader means the leader, whichever node that
    /// is in another run.
    fn name(&mut self, id: u64) -> Node {
        match self.names.get(&id) {
            Some(name) if id != self.leader || self.faults.concerns(id) => *name,
            _ if id == self.leader => Node::Leader,
            _ => {
                self.is_ambiguous |= self.has_healthier_follower(id);
                Node::Follower
            }
        }
    }

    /// A run takes the [healthiest](model::experiments::repeat::cast) follower, even if an earlier step has named that one.
    fn has_healthier_follower(&self, id: u64) -> bool {
        let faults = &self.faults;
        let faulty_links = |id| {
            faults
                .links
                .iter()
                .filter(|link| link.from == id || link.to == id)
                .count()
        };
        let fits =
            |id: u64| id != self.leader && !faults.is_down(id) && !faults.paused.contains(&id);
        self.members
            .iter()
            .any(|other| fits(*other) && faulty_links(*other) < faulty_links(id))
    }

    /// Adds a step that names these nodes, in this order.
    fn push_naming(&mut self, action: Action, ids: &[u64]) {
        let (step, names) = (self.plan.steps.len(), action.nodes());
        for (place, id) in ids.iter().enumerate() {
            let name = names.get(place).copied().unwrap_or(Node::Follower);
            self.keep_name(*id, name, Node::OfStep { step, place });
        }
        self.push(action);
    }

    /// If a step has named a node only by its role, later steps refer to its `place` in that step.
    fn keep_name(&mut self, id: u64, name: Node, place: Node) {
        if matches!(name, Node::Leader | Node::Follower) {
            self.names.insert(id, place);
        }
    }
}
