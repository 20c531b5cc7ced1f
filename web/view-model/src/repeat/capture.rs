//! Makes the plan of a link from the rows of the list, and says what the link can't repeat.
//!
//! The plan begins shortly before the first row, with the settings and the faults of that moment. It has only what somebody
//! asked for: the consequences must come about again by themselves.

use std::collections::BTreeSet;

use super::journal::Journal;
use super::links::{Faults, groups};
use super::roles::{Mark, Roles};
use crate::history::History;
use crate::results::conditions::settings_before;
use crate::results::links::LinkChange;
use crate::results::row::{Cause, Down, Effect, Members, Row};
use model::api::status::NODES_MAX;
use model::experiments::repeat::{Action, Node, Plan, Step, Verb};
use model::experiments::write_rate::WriteRate;
use model::recording::point::Ending;
use model::settings::Settings;
use model::{Change, DiskFault, FaultyLink, LinkFault, State, Status, Stored};

/// How long the cluster runs before the first step, and at least after the last one, in milliseconds.
const MARGIN_MS: f64 = 5_000.0;
/// Longer gaps between two steps are shortened to this many milliseconds.
pub const GAP_MAX_MS: f64 = 30_000.0;
/// Times are rounded to this many milliseconds, and crashes within that time count as one step.
const GRAIN_MS: f64 = 100.0;

/// Something that the link leaves out, or repeats differently.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Remark {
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
}

#[derive(Clone, Debug, PartialEq)]
pub struct Capture {
    pub plan: Plan,
    pub remarks: BTreeSet<Remark>,
}

impl Capture {
    /// `rows` are oldest first, and `settings` are those in force at `now_ms`.
    pub fn new(
        rows: &[Row],
        history: &History,
        journal: &Journal,
        settings: &Settings,
        now_ms: f64,
    ) -> Self {
        let restarted = Vec::from_iter(rows.iter().filter_map(|row| match row.cause {
            Cause::Restarted { node, .. } => Some(node),
            _ => None,
        }));
        let (lessons, rows): (Vec<&Row>, Vec<&Row>) =
            rows.iter().partition(|row| is_of_lesson(row, journal));
        let first_ms = rows.first().map_or(now_ms, |row| row.at_ms);
        let began_ms = first_ms - MARGIN_MS;
        let settings = rows
            .first()
            .and_then(|row| settings_before(row))
            .unwrap_or(settings);
        let mut draft = Draft::new(history, settings, journal.at(began_ms).writes, began_ms);
        draft.add_standing_faults(first_ms.next_down(), &restarted);
        let mut entries = journal.after(began_ms).peekable();
        for row in rows.iter().map(Some).chain([None]) {
            let at_ms = row.map_or(now_ms, |row| row.at_ms);
            while let Some((at_ms, entry)) = entries.next_if(|(since_ms, _)| *since_ms <= at_ms) {
                if !entry.has_lesson {
                    draft.set_writes(at_ms, entry.writes);
                }
            }
            if let Some(row) = row {
                draft.add_row(row);
            }
        }
        let mut capture = draft.finish(now_ms);
        let has_load = journal.after(began_ms).any(|(_, entry)| entry.has_load);
        if has_load || journal.at(began_ms).has_load {
            capture.remarks.insert(Remark::Load);
        }
        if !lessons.is_empty() {
            capture.remarks.insert(Remark::Lesson);
        }
        capture
    }
}

fn is_of_lesson(row: &Row, journal: &Journal) -> bool {
    match row.cause {
        Cause::Series(_)
        | Cause::Settings {
            experiment: Some(_),
            ..
        } => true,
        _ => journal.at(row.at_ms).has_lesson,
    }
}

/// The plan so far, with the state of the cluster after its last step.
struct Draft<'a> {
    history: &'a History,
    capture: Capture,
    roles: Roles,
    settings: Settings,
    writes: Option<WriteRate>,
    links: Faults,
    /// When the next step happened, in Unix milliseconds, and the cluster just before it.
    at_ms: f64,
    status: Status,
    /// When the last step happened, and the cluster just before it.
    last_ms: f64,
    last_status: Status,
    /// The time of the last step in the plan, before rounding.
    planned_ms: f64,
}

impl<'a> Draft<'a> {
    fn new(
        history: &'a History,
        settings: &Settings,
        writes: Option<WriteRate>,
        began_ms: f64,
    ) -> Self {
        let usual = Settings {
            nodes: settings.nodes,
            archive: settings.archive,
            durability: settings.durability,
            ..Settings::default()
        };
        let settings = usual.changed(&Change::to(settings)).unwrap_or(usual);
        let plan = Plan {
            settings: settings.clone(),
            writes,
            steps: Vec::new(),
            duration_ms: 0,
            is_shortened: false,
        };
        Self {
            history,
            capture: Capture {
                plan,
                remarks: BTreeSet::new(),
            },
            roles: Roles::default(),
            settings,
            writes,
            links: Faults::new(),
            at_ms: began_ms,
            status: Status::default(),
            last_ms: began_ms,
            last_status: Status::default(),
            planned_ms: 0.0,
        }
    }

    /// Adds the members and the faults that the cluster had at this moment, as steps at the start.
    /// `restarted` are the nodes whose restart has a row.
    fn add_standing_faults(&mut self, at_ms: f64, restarted: &[u64]) {
        self.status = self.history.status_at(at_ms, "").unwrap_or_default();
        // A node that came up without a row was only starting with its page.
        for node in &mut self.status.nodes {
            let mut later = self.history.points.lanes.after(node.id, at_ms);
            if !node.is_hosted()
                && !restarted.contains(&node.id)
                && later.any(|known| known.ending.is_none())
            {
                node.state = State::Running;
            }
        }
        let voters = self.status.newest_quorum().voters();
        if !voters.is_empty() {
            self.capture.plan.settings.nodes = (voters.len() as u64).min(NODES_MAX);
        }
        let members = Vec::from_iter(self.status.nodes.iter().filter(|node| node.member).cloned());
        // The new cluster has a leader. If the original had none, then one of its absent nodes stands for it.
        if self.status.leader == 0 {
            let absent = members
                .iter()
                .find(|node| node.state != State::Running && voters.contains(&node.id));
            self.status.leader = absent.map_or(0, |node| node.id);
        }
        for node in members.iter().filter(|node| !voters.contains(&node.id)) {
            self.add_learner(node.id);
        }
        for node in members
            .iter()
            .filter(|node| node.is_hosted() && node.disk_fault.kind().is_some())
        {
            self.set_disk(node.id, node.disk_fault);
        }
        let links = FaultyLink::split(&self.history.faults_at(at_ms)).0;
        self.set_links(links.iter().map(|link| ((link.from, link.to), link.fault)));
        let paused = self
            .status
            .ids(|node| node.member && node.state == State::Paused);
        self.strike(Verb::Pause, &paused);
        self.strike(
            Verb::Crash,
            &self.status.ids(|node| node.member && !node.is_hosted()),
        );
        self.strike(
            Verb::Wipe,
            &self
                .status
                .ids(|node| node.member && node.has_lost_its_disk()),
        );
    }

    fn add_row(&mut self, row: &Row) {
        self.at_ms = row.at_ms;
        self.status = self
            .history
            .status_at(row.at_ms.next_down(), "")
            .unwrap_or_default();
        match &row.cause {
            Cause::Down { nodes, how, leader } => self.add_down(row, nodes, how, *leader),
            Cause::Restarted { node, .. } | Cause::StartFailed { node, .. } => {
                self.bring_back(Verb::Restart, *node);
                if matches!(row.cause, Cause::Restarted { .. }) {
                    self.forget_crash(*node);
                }
            }
            Cause::Paused { node, is_leader } => {
                self.status.leader = if *is_leader { *node } else { 0 };
                self.strike(Verb::Pause, &[*node]);
            }
            &Cause::Resumed { node } => {
                self.bring_back(Verb::Resume, node);
                self.roles
                    .unmark(|id, mark| (id, mark) == (node, Mark::Absent));
            }
            Cause::Links(change) => self.add_links(change),
            Cause::Disk { node, fault } => self.set_disk(*node, *fault),
            Cause::Corrupted { node, what, .. } => {
                let verb = match what {
                    Stored::Wal => Verb::DamageWal,
                    Stored::Snapshot => Verb::DamageSnapshot,
                };
                self.capture
                    .remarks
                    .extend((verb == Verb::DamageWal).then_some(Remark::DamagedWal));
                self.act(verb, &[*node], Mark::Disk);
            }
            Cause::Wiped { node } => self.strike(Verb::Wipe, &[*node]),
            Cause::Members { before, after } => self.change_members(before, after),
            Cause::Settings { after, .. } => self.configure(after),
            Cause::Snapshot { .. } => self.remark(Remark::Snapshot),
            Cause::Archive(_) | Cause::Restored { .. } => self.remark(Remark::Archive),
            Cause::Unknown => self.add_transfer(row),
            _ => {}
        }
    }

    fn add_down(&mut self, row: &Row, nodes: &[u64], how: &Down, leader: Option<u64>) {
        self.status.leader = leader.unwrap_or(0);
        match how {
            Down::Ended(Ending::Stopped) => self.strike(Verb::ShutDown, nodes),
            Down::Ended(ending) => {
                self.capture
                    .remarks
                    .extend((*ending != Ending::Crashed).then_some(Remark::ClosedTab));
                self.crash(nodes);
            }
            Down::Moved => self.remark(Remark::MovedNode),
            Down::Frozen(_) => self.remark(Remark::FrozenNode),
            // That follows from a fault of its disk, whose step still names the node.
            Down::Failed(_) | Down::Silent => {}
        }
        for effect in row.effects() {
            if let Effect::Returned { node, .. } = *effect
                && !matches!(how, Down::Failed(_))
            {
                self.forget_crash(node);
            }
        }
    }

    /// Crashes in quick succession become one step. In between, another run could elect a different leader.
    fn crash(&mut self, nodes: &[u64]) {
        let step = self.capture.plan.steps.len().saturating_sub(1);
        let is_soon = self.at_ms - self.last_ms < GRAIN_MS;
        let last = self
            .capture
            .plan
            .steps
            .last_mut()
            .map(|step| &mut step.action);
        let Some(Action::Nodes(Verb::Crash, names)) = last.filter(|_| is_soon) else {
            return self.strike(Verb::Crash, nodes);
        };
        // The id 0 stands for the nodes that the step has already.
        let mut ids = vec![0; names.len()];
        for &id in nodes {
            let is_leader = id == self.last_status.leader || id == self.status.leader;
            let name = self.roles.name(
                id,
                Mark::Absent,
                is_leader && !names.contains(&Node::Leader),
            );
            if !matches!(name, Node::OfStep { step: named_by, .. } if named_by == step) {
                ids.push(id);
                names.push(name);
            }
        }
        self.roles.mark(step, &ids, names, Mark::Absent);
    }

    /// A disk's injected fault ends with the node's worker.
    fn forget_crash(&mut self, node: u64) {
        self.roles
            .unmark(|id, mark| id == node && matches!(mark, Mark::Absent | Mark::Disk));
    }

    fn strike(&mut self, verb: Verb, ids: &[u64]) {
        self.act(verb, ids, Mark::Absent);
    }

    /// Adds a step for these nodes, unless there are none, and marks them.
    fn act(&mut self, verb: Verb, ids: &[u64], mark: Mark) {
        if !ids.is_empty() {
            let names = self.names(ids, mark);
            self.push_marking(Action::Nodes(verb, names), ids, mark);
        }
    }

    fn bring_back(&mut self, verb: Verb, id: u64) {
        match self.roles.marked(id, Mark::Absent) {
            Some(name) => self.push(Action::Nodes(verb, vec![name])),
            None => self.remark(Remark::StrayRepair),
        }
    }

    fn set_disk(&mut self, node: u64, fault: DiskFault) {
        let name = self.names(&[node], Mark::Disk)[0];
        self.push_marking(Action::Disk(name, fault), &[node], Mark::Disk);
        if fault.kind().is_none() {
            self.roles
                .unmark(|id, mark| (id, mark) == (node, Mark::Disk));
        }
    }

    fn add_links(&mut self, change: &LinkChange) {
        self.status.leader = change.leader.unwrap_or(0);
        let cut = change.cut.iter().map(|way| (*way, LinkFault::CUT));
        let healed = change.healed.iter().map(|way| (*way, LinkFault::default()));
        let others = change.flapping.iter().chain(&change.impaired).copied();
        self.set_links(cut.chain(healed).chain(others));
    }

    fn set_links(&mut self, changes: impl Iterator<Item = ((u64, u64), LinkFault)>) {
        let members = self.status.ids(|node| node.member);
        let before = self.links.clone();
        for (way, fault) in changes {
            // A flapping link begins anew in each run.
            let flapping = fault.flapping.map(|flapping| flapping.since(0));
            self.links.insert(way, LinkFault { flapping, ..fault });
        }
        self.links.retain(|(from, to), fault| {
            *fault != LinkFault::default() && members.contains(from) && members.contains(to)
        });
        if self.links.is_empty() && !before.is_empty() {
            self.push(Action::HealAll);
        } else {
            for group in groups(&before, &self.links, &members) {
                let ids = group.ids();
                let action = Action::Links(group.ways(&self.names(&ids, Mark::Links)), group.fault);
                self.push_marking(action, &ids, Mark::Links);
            }
        }
        let is_faulty = |id| self.links.keys().any(|(from, to)| *from == id || *to == id);
        self.roles
            .unmark(|id, mark| mark == Mark::Links && !is_faulty(id));
    }

    /// A transfer without a recorded cause is one that somebody has asked for.
    fn add_transfer(&mut self, row: &Row) {
        let Some((election, old)) = row
            .election()
            .zip(row.failover().and_then(|it| it.transferred_by()))
        else {
            return;
        };
        if !election.is_disk_handover {
            self.status.leader = old;
            self.push(Action::Nodes(
                Verb::Lead,
                self.names(&[election.winner], Mark::Links),
            ));
        }
    }

    fn change_members(&mut self, before: &Members, after: &Members) {
        for id in after.ids().filter(|id| !before.has(*id)) {
            self.add_learner(id);
        }
        let promoted = Vec::from_iter(
            after
                .voters
                .iter()
                .copied()
                .filter(|id| !before.voters.contains(id)),
        );
        let removed = Vec::from_iter(before.ids().filter(|id| !after.has(*id)));
        // A leader hands over before it is removed, and will do so again.
        let last = self.capture.plan.steps.last().map(|step| &step.action);
        if matches!(last, Some(Action::Nodes(Verb::Lead, _)))
            && removed.contains(&self.last_status.leader)
            && self.at_ms - self.last_ms < MARGIN_MS
        {
            self.status.leader = self.last_status.leader;
            self.capture.plan.steps.pop();
        }
        let [promoted_names, removed_names] =
            [&promoted, &removed].map(|ids| self.names(ids, Mark::Learner));
        let steps = &mut self.capture.plan.steps;
        let last_step = steps.len().saturating_sub(1);
        if let Some(last) = steps
            .last_mut()
            .filter(|last| last.action == Action::AddLearner)
            && promoted_names
                == [Node::OfStep {
                    step: last_step,
                    place: 0,
                }]
            && removed.len() == 1
        {
            last.action = Action::Nodes(Verb::Replace, removed_names);
        } else {
            for (verb, names) in [
                (Verb::Promote, promoted_names),
                (Verb::Remove, removed_names),
            ] {
                if !names.is_empty() {
                    self.push(Action::Nodes(verb, names));
                }
            }
        }
        self.roles.unmark(|id, mark| {
            removed.contains(&id) || mark == Mark::Learner && promoted.contains(&id)
        });
    }

    fn add_learner(&mut self, id: u64) {
        self.push(Action::AddLearner);
        let step = self.capture.plan.steps.len() - 1;
        self.roles
            .mark(step, &[id], &[Node::Follower], Mark::Learner);
    }

    fn configure(&mut self, after: &Settings) {
        let change = self.settings.less(&Change::to(after));
        if let Ok(settings) = self.settings.changed(&change)
            && !change.is_empty()
        {
            self.settings = settings;
            self.push(Action::Configure(change));
        }
    }

    fn set_writes(&mut self, at_ms: f64, writes: Option<WriteRate>) {
        if std::mem::replace(&mut self.writes, writes) == writes {
            return;
        }
        // Writes that began before anything else happened run from the start.
        if self.planned_ms == 0.0 && at_ms - self.last_ms < MARGIN_MS {
            self.capture.plan.writes = writes;
        } else {
            self.at_ms = at_ms;
            self.push(Action::Writes(writes));
        }
    }

    fn names(&self, ids: &[u64], mark: Mark) -> Vec<Node> {
        let name = |id: &u64| self.roles.name(*id, mark, *id == self.status.leader);
        ids.iter().map(name).collect()
    }

    fn remark(&mut self, remark: Remark) {
        self.capture.remarks.insert(remark);
    }

    fn push_marking(&mut self, action: Action, ids: &[u64], mark: Mark) {
        self.roles
            .mark(self.capture.plan.steps.len(), ids, &action.nodes(), mark);
        self.push(action);
    }

    fn push(&mut self, action: Action) {
        let at_ms = self.advance(0.0);
        self.capture.plan.steps.push(Step { at_ms, action });
        self.last_status = self.status.clone();
    }

    /// Moves the plan's time on by the gap since the last step, and returns that time.
    fn advance(&mut self, least_ms: f64) -> u32 {
        let gap_ms = self.at_ms - self.last_ms;
        self.capture.plan.is_shortened |= gap_ms > GAP_MAX_MS;
        self.planned_ms += gap_ms.clamp(least_ms, GAP_MAX_MS);
        self.last_ms = self.at_ms;
        ((self.planned_ms / GRAIN_MS).round() * GRAIN_MS) as u32
    }

    fn finish(mut self, now_ms: f64) -> Capture {
        self.at_ms = now_ms;
        self.capture.plan.duration_ms = self.advance(MARGIN_MS).next_multiple_of(1_000);
        self.capture
    }
}
