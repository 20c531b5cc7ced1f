//! The cluster at one moment of the record. All views get it from here, also for the present.
//!
//! A node's points say what it is. Its status in a sample adds what they leave out, such as the size
//! of its log, and stands in for them during a gap. Both name their turn, so the later one wins.

use std::sync::Arc;

use super::History;
use super::lanes::Known;
use super::marks::{Mark, MarkKind};
use super::readings::Then;
use crate::nodes::log_range::is_log_unknown;
use model::recording::point::{Ending, NodeState, Point, What};
use model::{DiskFault, FaultyLink, NodeStatus, Progress, Role, State, Status};

/// The moment after all points.
pub const PRESENT: f64 = f64::INFINITY;

impl History {
    /// `cluster` is the cluster's name. `None` if nothing was recorded.
    pub fn status_at(&self, at_ms: f64, cluster: &str) -> Option<Status> {
        let sample = self.at(at_ms)?;
        let mut status = sample.status(cluster);
        for node in &mut status.nodes {
            // A node that has had a turn since the sample is awake.
            let state = self.points.lanes.at(node.id, at_ms).and_then(|it| it.state);
            if state.is_some_and(|(turn, _)| turn.stamp.ms() > sample.at_ms) {
                node.problem_code
                    .take_if(|code| *code == model::Code::TabAsleep);
            }
        }
        Some(self.fold(status, at_ms))
    }

    /// Brings a sampled status to a moment.
    pub fn fold(&self, mut status: Status, at_ms: f64) -> Status {
        if self.infers_points {
            return status;
        }
        let lanes = &self.points.lanes;
        for id in lanes.ids() {
            if lanes
                .at(id, at_ms)
                .is_some_and(|known| known.ending.is_none())
            {
                list(&mut status, id);
            }
        }
        for node in &mut status.nodes {
            *node = self.node_at(node, at_ms);
            node.as_of.is_damaged = self.is_damaged(node, at_ms);
            node.as_of.has_unread_damage =
                node.is_hosted() && self.was_damaged_since_start(node, at_ms);
        }
        for at in 0..status.nodes.len() {
            status.nodes[at].as_of.may_have_more =
                self.may_have_more(&status.nodes[at], &status, at_ms);
        }
        let with_members = status.nodes.iter().filter(|node| !node.voters.is_empty());
        if let Some(newest) = with_members.max_by_key(|node| node.applied) {
            status.quorum = newest.quorum().needed() as u64;
            let members = [&newest.voters[..], &newest.outgoing, &newest.learners].concat();
            for id in &members {
                if let Some(new) = list(&mut status, *id) {
                    *new = self.node_at(new, at_ms);
                }
            }
            for node in &mut status.nodes {
                node.member = members.contains(&node.id);
            }
        }
        let leads = |node: &&NodeStatus| node.role == Role::Leader && node.state == State::Running;
        let leader = status
            .nodes
            .iter()
            .filter(leads)
            .max_by_key(|node| node.term);
        status.leader = leader.map_or(0, |node| node.id);
        status.term = status.nodes.iter().map(|node| node.term).max().unwrap_or(0);
        status
    }

    fn was_damaged_since_start(&self, node: &NodeStatus, at_ms: f64) -> bool {
        let damages = |mark: &Mark| {
            (mark.node, mark.kind) == (node.id, MarkKind::Damaged)
                && mark.at_ms <= at_ms
                && self
                    .points
                    .lanes
                    .at(node.id, mark.at_ms)
                    .is_some_and(|then| then.position.epoch >= node.epoch)
        };
        self.marks.iter().any(damages)
    }

    /// A status names damage only from a failed start until the node is removed.
    fn is_damaged(&self, node: &NodeStatus, at_ms: f64) -> bool {
        if node.is_hosted() || is_log_unknown(node) {
            return false;
        }
        let earlier = self
            .samples
            .iter()
            .rev()
            .skip_while(|sample| sample.at_ms > at_ms);
        let since_end = earlier.map_while(|sample| {
            sample
                .node(node.id)
                .filter(|then| !then.is_hosted() && then.epoch >= node.epoch)
        });
        self.was_damaged_since_start(node, at_ms)
            || since_end
                .chain([node])
                .any(|then| then.problem_code == Some(model::Code::Damaged))
    }

    /// Whether a node may have got entries after its last report: before its end, or during a gap. A simulation reports everything.
    fn may_have_more(&self, node: &NodeStatus, status: &Status, at_ms: f64) -> bool {
        if self.is_fine || is_log_unknown(node) {
            return false;
        }
        let lanes = &self.points.lanes;
        if node.is_hosted() {
            // For the present, the next report comes soon.
            return at_ms < PRESENT && lanes.at(node.id, at_ms).is_some_and(|known| known.is_gap);
        }
        let is_abrupt = |known: &&Known| known.ending.is_some_and(|it| it != Ending::Stopped);
        let Some(end) = lanes.at(node.id, at_ms).filter(is_abrupt) else {
            return false;
        };
        let next = node.last_index.saturating_add(1);
        let mut before = lanes
            .ids()
            .filter_map(|id| lanes.at(id, end.at_ms.next_down()));
        let was_under_way =
            before.any(|known| known.is_gap || known.state.is_some_and(|(_, it)| it.last >= next));
        let has_sent = |other: &NodeStatus| other.term_at(next) == Some(node.term);
        was_under_way || node.role == Role::Leader && status.nodes.iter().any(has_sent)
    }

    /// Brings the sampled status of one node to a moment.
    fn node_at(&self, sampled: &NodeStatus, at_ms: f64) -> NodeStatus {
        let (id, lanes) = (sampled.id, &self.points.lanes);
        let (epoch, disk_fault) = (sampled.epoch, sampled.disk_fault);
        let unknown = NodeStatus {
            member: sampled.member,
            ..NodeStatus::unknown(id)
        };
        let next = lanes.after(id, at_ms).next();
        let is_ahead = next.is_some_and(|next| next.position <= sampled.as_of.turn);
        let known = lanes.at(id, at_ms);
        // The page may have taken the end of an earlier epoch for that of this one.
        let lacks_end = sampled.state == State::Stopped
            && known.is_some_and(|known| {
                let can_stand_in = known.checkpoint.is_some() && !known.is_gap
                    || known.position.epoch < sampled.epoch;
                can_stand_in && known.position < sampled.as_of.turn
            });
        let sampled = if is_ahead || lacks_end {
            &unknown
        } else {
            sampled
        };
        let mut node = match known.filter(|known| known.position.epoch >= sampled.as_of.turn.epoch)
        {
            // The status may still have figures from before the wipe.
            Some(known) if known.is_wiped && sampled.epoch > 0 => match sampled.problem_code {
                Some(model::Code::Forgotten) => NodeStatus {
                    state: sampled.state,
                    problem_code: sampled.problem_code,
                    problem: sampled.problem.clone(),
                    ..unknown.clone()
                },
                _ => unknown.clone(),
            },
            Some(known) if !known.is_wiped => combine(sampled, known),
            _ => sampled.clone(),
        };
        // What a leader knows of its followers isn't in its points. For the present, it comes soon.
        if at_ms < PRESENT && (node.last_index, node.commit) != (sampled.last_index, sampled.commit)
        {
            node.progress.clear();
        }
        // Old figures must not contradict a new commit index.
        let is_current = |progress: &&Progress| progress.matched >= node.commit;
        let current = node
            .progress
            .iter()
            .filter(is_current)
            .map(|progress| progress.id);
        if node.commit > sampled.commit && !node.quorum().is_majority(&Vec::from_iter(current)) {
            node.progress.clear();
        }
        // Only samples have it.
        node.disk_fault = if node.is_hosted() && node.epoch == epoch {
            disk_fault
        } else {
            DiskFault::default()
        };
        if !node.is_hosted() {
            keep_stored(&mut node);
        } else if is_log_unknown(&node) && node.term == 0 {
            // The page has only seen its lock.
            node.role = Role::Unknown;
        }
        node
    }

    /// What is known of the keys at a moment. A hidden or busy page notices writes late, so the record decides
    /// whether a reading still holds.
    pub fn keys_at(&self, at_ms: f64) -> Then<'_> {
        let then = self.readings.at(at_ms);
        let Then::Was(reading) = then else {
            return then;
        };
        let source_at = |at_ms| {
            let nodes = self.status_at(at_ms, "")?.nodes.into_iter();
            let sources = nodes.filter(|node| reading.source.node.is_none_or(|id| id == node.id));
            sources.max_by_key(|node| node.applied)
        };
        let has_changed = |(read, now): (NodeStatus, NodeStatus)| {
            read.applied != now.applied && (now.digest.is_empty() || read.digest != now.digest)
        };
        if source_at(reading.from_ms)
            .zip(source_at(at_ms))
            .is_some_and(has_changed)
        {
            Then::HadBeen(reading, self.readings.after(at_ms))
        } else {
            then
        }
    }

    /// How many points only [restate](super::lanes::Lanes::restate) what was known when the record begins. What happened
    /// between them is missing.
    pub fn restated_count(&self) -> usize {
        let is_restated = |point: &&Point| {
            Some(point.at_ms) <= self.first_ms()
                && (point.is_end()
                    || matches!(
                        point.what,
                        What::Changed | What::Gap | What::Wiped | What::Links(_)
                    ))
        };
        self.points.iter().take_while(is_restated).count()
    }

    /// The faulty links at a moment.
    pub fn faults_at(&self, at_ms: f64) -> Arc<[FaultyLink]> {
        let sampled = || Some(&self.at(at_ms)?.faults);
        let links = self.points.lanes.links_at(at_ms).or_else(sampled);
        links.cloned().unwrap_or_default()
    }

    /// What the faulty links do at that very moment: a flapping one is either cut, or has only its other faults.
    pub fn links_in_effect(&self, at_ms: f64) -> Vec<FaultyLink> {
        let in_effect = |link: &FaultyLink| FaultyLink {
            fault: link.fault.at(at_ms),
            ..*link
        };
        self.faults_at(at_ms).iter().map(in_effect).collect()
    }

    /// Whether the link from one node to another is cut at a moment, or flaps and is down.
    pub fn is_cut(&self, way: (u64, u64), at_ms: f64) -> bool {
        self.faults_at(at_ms)
            .iter()
            .any(|link| (link.from, link.to) == way && link.fault.is_down_at(at_ms))
    }

    /// Why a node doesn't run at a moment.
    pub fn ending(&self, id: u64, at_ms: f64) -> Ending {
        let known = self.points.lanes.at(id, at_ms);
        known
            .and_then(|known| known.ending)
            .unwrap_or(Ending::Unknown)
    }

    /// Whether only samples say what some node is at a moment. Nodes take them at different times, so a
    /// follower may seem to be ahead of its leader.
    pub fn is_sampled(&self, at_ms: f64) -> bool {
        let lanes = &self.points.lanes;
        let mut known = lanes.ids().filter_map(|id| lanes.at(id, at_ms));
        !self.is_fine && known.any(|known| known.is_gap && known.ending.is_none())
    }

    pub fn is_wiped(&self, id: u64, at_ms: f64) -> bool {
        self.points
            .lanes
            .at(id, at_ms)
            .is_some_and(|known| known.is_wiped)
    }

    /// The term of an entry in a node's log at one of its points.
    pub fn term_at(&self, id: u64, index: u64, at_ms: f64) -> Option<u64> {
        if self.infers_points {
            // The sample comes just after the points that are made from it.
            let next = self.samples.partition_point(|sample| sample.at_ms < at_ms);
            let sample = self.samples.get(next).or(self.samples.back())?;
            return sample.node(id)?.term_at(index);
        }
        self.node_at(self.at(at_ms)?.node(id)?, at_ms)
            .term_at(index)
    }

    /// The tab in which a node ran at a moment, or last before it. Empty if that isn't known.
    pub fn tab_of(&self, id: u64, at_ms: f64) -> String {
        let known = self.points.lanes.at(id, at_ms);
        let checkpoint = known.and_then(|known| known.checkpoint.as_ref());
        let earlier = self
            .samples
            .iter()
            .rev()
            .skip_while(|sample| sample.at_ms > at_ms);
        let mut statuses = checkpoint
            .map(|(_, status)| status.as_ref())
            .into_iter()
            .chain(earlier.filter_map(|sample| sample.node(id)));
        let hosted = statuses.find(|node| !node.tab.is_empty());
        hosted.map(|node| node.tab.clone()).unwrap_or_default()
    }
}

/// Adds a node to a status and returns it, unless it is there already.
fn list(status: &mut Status, id: u64) -> Option<&mut NodeStatus> {
    let place = status
        .nodes
        .binary_search_by_key(&id, |node| node.id)
        .err()?;
    status.nodes.insert(place, NodeStatus::unknown(id));
    Some(&mut status.nodes[place])
}

/// What a sample and the points say together. The sample isn't from a later epoch than the points.
fn combine(sampled: &NodeStatus, known: &Known) -> NodeStatus {
    let sampled_turn = sampled.as_of.turn;
    let mut node = match &known.checkpoint {
        Some((turn, checkpoint)) if *turn > sampled_turn => checkpoint.as_ref().clone(),
        _ => sampled.clone(),
    };
    if let Some((_, state)) = known.state.filter(|(turn, _)| *turn >= sampled_turn) {
        set_state(&mut node, &state);
    }
    // The page knows whether a node has failed or its tab is asleep. But only a point ends a node.
    let is_current = known.state.is_none_or(|(turn, _)| turn <= sampled_turn);
    node.state = match (known.ending, sampled.state) {
        (Some(_), State::Failed) => State::Failed,
        (Some(_), _) => State::Stopped,
        // A tab may freeze after points that are newer than its last status.
        (None, state) if sampled.problem_code == Some(model::Code::TabAsleep) => state,
        (None, state) if is_current && (state != State::Stopped || known.is_gap) => state,
        (None, _) => known.state.map_or(sampled.state, |(_, state)| state.state),
    };
    (node.problem_code, node.problem) = if node.state == sampled.state {
        (sampled.problem_code, sampled.problem.clone())
    } else {
        (None, String::new())
    };
    let recorded_tab = known
        .checkpoint
        .as_ref()
        .map_or("", |(_, status)| &status.tab);
    // In a room, the page names a node's device.
    let is_device = sampled.on_device;
    node.tab = match recorded_tab {
        _ if !node.is_hosted() && !is_device => String::new(),
        tab if tab.is_empty() || is_device => sampled.tab.clone(),
        tab => tab.to_owned(),
    };
    node.here = sampled.here && node.is_hosted() && node.tab == sampled.tab;
    (node.member, node.removed, node.on_device) = (sampled.member, sampled.removed, is_device);
    node
}

fn set_state(node: &mut NodeStatus, state: &NodeState) {
    if (node.role, node.term) != (state.role, state.term) {
        node.progress.clear();
    }
    (node.role, node.term, node.vote, node.leader) =
        (state.role, state.term, state.vote, state.leader);
    // Only a status says where a log begins.
    if is_log_unknown(node) {
        return;
    }
    node.first_index = node.first_index.min(state.last.saturating_add(1));
    node.terms.retain(|(first, _)| *first <= state.last);
    let last_term = node.terms.last().map(|(_, term)| *term);
    if state.last >= node.first_index.max(1) && last_term != Some(state.last_term) {
        // Without a checkpoint, nobody knows where this term began, unless the snapshot has it.
        let is_one_term = last_term.is_none() && node.snapshot_term == state.last_term;
        let first = if is_one_term {
            node.first_index
        } else {
            state.last
        };
        node.terms = vec![(first, state.last_term)];
    }
    if state.digest != 0 {
        (node.keys, node.digest) = (state.keys, format!("{:016x}", state.digest));
    } else if node.applied != state.applied {
        node.digest.clear();
    }
    (node.last_index, node.commit, node.applied) = (state.last, state.commit, state.applied);
    node.as_of.unstored = state.last.saturating_sub(state.stored);
}

/// Of a node that has ended, only what it has stored is left.
fn keep_stored(node: &mut NodeStatus) {
    let unstored = std::mem::take(&mut node.as_of.unstored);
    if unstored > 0 {
        let stored = node.last_index.saturating_sub(unstored);
        node.last_index = stored;
        node.first_index = node.first_index.min(stored + 1);
        node.commit = node.commit.min(stored);
        node.terms.retain(|(first, _)| *first <= stored);
    }
}
