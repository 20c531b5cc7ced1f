//! Follows the nodes of a run line by line, in one reading.

use std::sync::Arc;

use super::NODES_MAX;
use super::killed::Killed;
use super::reading::{Layout, Reading};
use super::runs::Step;
use crate::Place;
use crate::log::{Entry, Log};
use crate::node::{Node, Role, Told, Vote};
use crate::read::entries::List;
use crate::read::report::Report;

/// How many lines a node may print in the middle of one step: one for each field that it stores, and one to spare.
const STEP_LINES_MAX: u64 = 5;

#[derive(Default)]
pub struct Cluster {
    pub reading: Reading,
    pub nodes: Vec<Node>,
    /// For each node.
    pub private: Vec<Private>,
    killed: Killed,
    /// From where on logs are unknown in this run, and in any run.
    pub is_blind: bool,
    pub blind_since: Option<Place>,
    /// The first line that was left out because a killed node may have printed it, and how many.
    pub left_out: Option<(Place, u64)>,
    /// The first line whose list was cut where its terms decrease.
    pub disorder: Option<Place>,
    /// The first line with a node too many.
    pub overflow: Option<Place>,
}

/// What only the checks need to know about a node.
#[derive(Clone, Default)]
pub struct Private {
    /// Where it ended for the last time.
    pub ended: Place,
    instance: Option<u64>,
    /// The list that its log was made from, and the snapshot before it.
    pub list: Option<(Arc<List>, Option<u64>)>,
    /// The role and vote of an earlier term, while its lines still have them.
    stale_role: Option<Role>,
    stale_vote: Option<Vote>,
    lines_in_term: u64,
    /// Whether its log has moved, so that nothing can be said about its indices.
    pub has_moved: bool,
}

/// What a line has changed about a node, and what was known before.
#[derive(Default)]
pub struct Change {
    pub who: usize,
    pub place: Place,
    pub role: Option<Role>,
    pub term: Option<u64>,
    pub vote: Option<Vote>,
    pub commit: Option<u64>,
    pub applied: Option<u64>,
    /// The last index of its log, and the index up to which its log is the same as before.
    pub last: u64,
    pub same: u64,
    /// The entry that came after `same`.
    pub removed: Option<Entry>,
    /// An entry that a snapshot has moved, and its old and new index.
    pub moved: Option<(Entry, u64, u64)>,
    /// Whether the line changes the members. A node may print what it committed before together with that.
    pub changes_members: bool,
    pub restarts: bool,
    /// Whether the line's log was left out, because it may be half changed.
    pub is_midway: bool,
    /// A later term whose leader it may follow already.
    pub acts_in: Option<u64>,
}

impl Cluster {
    pub fn new(reading: Reading) -> Self {
        Self {
            reading,
            ..Self::default()
        }
    }

    pub fn begin_run(&mut self) {
        for node in self.nodes.drain(..) {
            self.killed.kill(&node.name);
        }
        self.private.clear();
        self.is_blind = false;
    }

    /// Whether lines under this name may be those of a killed instance.
    pub fn may_be_killed(&self, who: usize) -> bool {
        self.reading.killed_print && self.killed.has_killed(&self.nodes[who].name)
    }

    /// Whether the lines say who votes.
    pub fn names_members(&self) -> bool {
        let mut nodes = self.nodes.iter();
        nodes.any(|node| node.voters.is_some() || node.role == Some(Role::Learner))
    }

    /// Takes over what a line says about the node `name`. `None` if it was left out.
    pub fn adopt(&mut self, name: &str, step: &Step) -> Option<Change> {
        let report = step.report;
        let role = self.reading.roles.of(report);
        if self.reading.killed_print && !report.is_down() && self.killed.may_print(report, role) {
            self.left_out.get_or_insert((report.place, 0)).1 += 1;
            return None;
        }
        let who = self.find(name, report.place)?;
        let [commit, applied] = [report.commit, report.applied]
            .map(|field| field.map(|index| self.reading.index(index)));
        let (node, private) = (&mut self.nodes[who], &mut self.private[who]);
        let is_other = report.instance.is_some()
            && private.instance.replace(report.instance?) != report.instance;
        // The commit index isn't stored, so it begins again.
        let forgets =
            commit.is_some() && commit < node.commit && report.commit <= report.before.max(Some(0));
        let was_down = node.role == Some(Role::Down);
        let has_run = node.place != Place::default();
        let restarts =
            has_run && !report.is_down() && (was_down || is_other || forgets || report.starts());
        if restarts && !was_down || report.is_down() {
            private.ended = report.place;
            self.killed.kill(name);
        }
        if self.reading.killed_print && !report.is_down() {
            self.killed.note(report, role);
        }
        // It is committed, trimmed and renumbered in any order. A list with only the changes mustn't be left out.
        let snapshot = report.before.map(|index| self.reading.index(index));
        let is_untrimmed = matches!((&private.list, &report.log), (Some((old, before)), Some(new))
            if Arc::ptr_eq(old, new) && new.entries.len() > 1 && snapshot > *before);
        let is_midway = self.reading.has_half_steps
            && (step.precedes_snapshot || is_untrimmed)
            && !restarts
            && node.term.is_some()
            && (role != Some(Role::Leader) || (role, report.term) == (node.role, node.term))
            && self.reading.layout != Layout::Changes;
        let last = node.log.as_ref().map_or(0, Log::last);
        let mut change = Change {
            who,
            place: std::mem::replace(&mut node.place, report.place),
            role: node.role,
            term: node.term,
            vote: node.vote.clone(),
            commit: node.commit,
            applied: node.applied,
            last,
            same: last,
            changes_members: report.voters.is_some() && report.voters != node.voters,
            restarts,
            is_midway,
            acts_in: step
                .next_term
                .filter(|term| self.reading.has_half_steps && Some(*term) > report.term),
            ..Change::default()
        };
        self.adopt_role_and_vote(who, report);
        let node = &mut self.nodes[who];
        node.term = report.term.or(node.term);
        if change.changes_members {
            node.voters.clone_from(&report.voters);
        }
        if !is_midway {
            node.commit = commit.or(node.commit);
            node.applied = applied.or(node.applied);
            self.adopt_log(report, &mut change);
        }
        if self.private[who].stale_role.is_some() && self.really_leads(who) {
            self.nodes[who].role = self.private[who].stale_role.take();
        }
        Some(change)
    }

    /// In a new term, a node has voted for nobody yet and doesn't lead. With half steps, a role or vote that stays is left out.
    fn adopt_role_and_vote(&mut self, who: usize, report: &Report) {
        let (role, may_be_killed) = (self.reading.roles.of(report), self.may_be_killed(who));
        let (node, private) = (&mut self.nodes[who], &mut self.private[who]);
        let was = node.role;
        node.role.take_if(|role| *role == Role::Down);
        if report.term.is_some() && report.term != node.term {
            if self.reading.has_half_steps {
                // The line before may have been a killed node's.
                let has_led = was.or(private.stale_role) == Some(Role::Leader)
                    || was == Some(Role::Candidate) && may_be_killed;
                private.stale_role = has_led.then_some(Role::Leader);
                private.stale_vote = node.vote.take().or(private.stale_vote.take());
            }
            (node.role, node.vote, private.lines_in_term) = (None, None, 0);
        }
        private.lines_in_term += 1;
        private.stale_role.take_if(|stale| role != Some(*stale));
        // A candidate does vote for itself again.
        let is_own = matches!(&report.vote, Some(Vote::Node(name)) if *name == node.name);
        let campaigns = is_own && role == Some(Role::Candidate) && was != role;
        if campaigns || report.vote.is_some() && report.vote != private.stale_vote {
            private.stale_vote = None;
            node.vote.clone_from(&report.vote);
        }
        node.role = role.filter(|_| private.stale_role.is_none()).or(node.role);
    }

    /// Whether a leader that has kept its role in a new term can't be just stepping down: it has printed more lines than a step
    /// has, or has an entry of that term that no other node can have sent.
    fn really_leads(&self, who: usize) -> bool {
        let node = &self.nodes[who];
        let tip = node.log.as_ref().and_then(Log::tip);
        let has_appended = tip.is_some_and(|(index, entry)| {
            let lacks = |log: &Log| log.before < index && log.at(index) != Some(&entry);
            let mut others = self.nodes.iter().filter(|other| other.name != node.name);
            Some(entry.term) == node.term
                && others
                    .all(|other| other.term <= node.term && other.log.as_ref().is_some_and(lacks))
        });
        has_appended || self.private[who].lines_in_term > STEP_LINES_MAX
    }

    fn find(&mut self, name: &str, place: Place) -> Option<usize> {
        let known = self.nodes.iter().position(|node| node.name == name);
        if known.is_none() && self.nodes.len() == NODES_MAX {
            self.overflow.get_or_insert(place);
            return None;
        }
        known.or_else(|| {
            self.nodes.push(Node {
                name: name.to_owned(),
                ..Node::default()
            });
            self.private.push(Private::default());
            Some(self.nodes.len() - 1)
        })
    }
}

impl Change {
    /// What the line said, besides the state.
    pub fn told(&self, report: &Report) -> Told {
        Told {
            node: self.who,
            place: report.place,
            time_ms: report.time_ms,
            event: report.event.clone(),
            message: report.message.as_deref().cloned(),
        }
    }
}
