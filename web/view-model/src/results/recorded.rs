//! Makes rows from the recording: faults, repairs and changes of members, and what they did to the majority and to each node.

use std::collections::VecDeque;

use super::Results;
use super::disks::{blocking_disks, fault_at};
use super::links::LinkChange;
use super::majority::can_commit;
use super::reported::Report;
use super::row::{Cause, Down, Effect, Members, Row};
use crate::history::History;
use crate::replay::outage::{has_majority, leader_at};
use model::recording::point::{Detail, Ending, NodeEvent, NodeState, Point, What};
use model::{NodeStatus, Role, State, Status};

impl Results {
    pub(super) fn read_point(
        &mut self,
        point: &Point,
        history: &History,
        reports: &VecDeque<Report>,
    ) {
        let Point { at_ms, node, .. } = *point;
        match &point.what {
            What::Ended(ending) => self.read_end(point, *ending, history, reports),
            What::Started => self.read_start(point, history, reports),
            What::Paused => self.read_pause(point, history, reports),
            What::Links(_) if !point.is_routine => self.read_links(at_ms, history, reports),
            What::Wiped if is_member(&before(history, at_ms), node) => {
                self.add(at_ms, Cause::Wiped { node }, reports);
            }
            What::Became => self.read_role(point, history, reports),
            What::Refused(refused) => self.read_refusal(point, refused, history),
            What::Committed { .. } => self.read_commit(point),
            &What::Event(NodeEvent::SnapshotInstalled { index }) => {
                self.read_snapshot(point, index, history, reports);
            }
            _ => {}
        }
        if matches!(point.what, What::Started | What::Paused | What::Links(_)) {
            self.note_majority(history, reports, at_ms);
        }
        if let Some(status) = &point.checkpoint {
            self.add_members(at_ms, Members::of(status), history, reports);
        }
    }

    fn read_end(
        &mut self,
        point: &Point,
        ending: Ending,
        history: &History,
        reports: &VecDeque<Report>,
    ) {
        let Point { at_ms, node, .. } = *point;
        let earlier = history.points.until(at_ms.next_down());
        let first_of_tab = earlier.take_while(|other| other.ends_with(point)).last();
        if let Some(first) = first_of_tab
            && let Some(row) = self.row_of_end(first.node, first.at_ms, history)
            && let Cause::Down { nodes, leader, .. } = &mut self.rows[row].cause
        {
            if !nodes.contains(&node) {
                nodes.push(node);
            }
            *leader = leader.or(is_leader(&before(history, first.at_ms), node).then_some(node));
            return;
        }
        let how = if history.infers_points {
            Down::Silent
        } else {
            Down::Ended(ending)
        };
        if let Some(row) = self.add_down(at_ms, node, how, history, reports) {
            self.add_harm(row, at_ms, history, reports);
        }
    }

    /// Adds the row for a node that goes down, or completes it. Its tab and the recording both report that, in either order.
    pub(super) fn add_down(
        &mut self,
        at_ms: f64,
        node: u64,
        how: Down,
        history: &History,
        reports: &VecDeque<Report>,
    ) -> Option<usize> {
        if let Some(row) = self.row_of_end(node, at_ms, history)
            && let Cause::Down { how: known, .. } = &mut self.rows[row].cause
        {
            // A tab knows more than the recording, unless the node has crashed before it could shut down.
            if !matches!(how, Down::Ended(Ending::Unknown | Ending::Stopped)) {
                *known = how;
            }
            return Some(row);
        }
        let status = before(history, at_ms);
        let cause = Cause::Down {
            nodes: vec![node],
            how,
            leader: is_leader(&status, node).then_some(node),
        };
        // A node that was removed shuts down by itself.
        is_member(&status, node).then(|| self.add(at_ms, cause, reports))
    }

    /// The row for the end of the epoch that a node has at a moment.
    pub(super) fn row_of_end(&self, node: u64, at_ms: f64, history: &History) -> Option<usize> {
        let epoch_at = |at_ms| Some(history.points.lanes.at(node, at_ms)?.position.epoch);
        let epoch = epoch_at(at_ms).filter(|_| !history.infers_points)?;
        let row = self.newest(
            |row| matches!(&row.cause, Cause::Down { nodes, .. } if nodes.contains(&node)),
        )?;
        (epoch_at(self.rows[row].at_ms) == Some(epoch)).then_some(row)
    }

    fn read_start(&mut self, point: &Point, history: &History, reports: &VecDeque<Report>) {
        let Point { at_ms, node, .. } = *point;
        let earlier = history.points.lanes.at(node, at_ms.next_down());
        let has_ended = earlier.is_some_and(|known| known.ending.is_some());
        if history.infers_points {
            if has_ended {
                self.add(at_ms, Cause::Answers { node }, reports);
            }
            return;
        }
        // A new node has no log. Without a recorded end, only a later term shows that the node has run before.
        let has_run = |state: NodeState| state.last > 0 && (has_ended || state.term > 1);
        // Such a start can also begin a saved recording, or a simulation that has copied real disks.
        let knows_beginning = self.since_ms.is_finite() && !history.is_fine;
        if !point.state.is_some_and(has_run) || !has_ended && !knows_beginning {
            return;
        }
        let recovery = match point.detail.as_deref() {
            Some(Detail::Recovered(recovery)) => Some(*recovery),
            _ => None,
        };
        let is_usual = recovery.is_none_or(|recovery| recovery.damaged_snapshot.is_none());
        if let Some(row) = self.row_of_end(node, at_ms.next_down(), history)
            && is_usual
            && self.returns_by_itself(row, point, history, reports)
        {
            self.add_ended_faults(row, point, history, reports);
            let tab = history.tab_of(node, at_ms);
            return self.add_effect(row, at_ms, Effect::Returned { node, tab });
        }
        let row = self.add(at_ms, Cause::Restarted { node, recovery }, reports);
        self.add_relief(row, &[node], history, reports);
    }

    /// If the row is about a move, adds the faults that the node has left behind in its old tab.
    fn add_ended_faults(
        &mut self,
        row: usize,
        start: &Point,
        history: &History,
        reports: &VecDeque<Report>,
    ) {
        let Point { at_ms, node, .. } = *start;
        let Row {
            at_ms: asked_ms,
            cause: Cause::Down {
                how: Down::Moved, ..
            },
            ..
        } = self.rows[row]
        else {
            return;
        };
        let state = before(history, asked_ms).node(node).map(|old| old.state);
        if state == Some(State::Paused) {
            self.add_effect(row, at_ms, Effect::Unpaused(node));
        }
        // A move waits for a hanging disk, so the visitor may have repaired the disk after asking for the move.
        let end = history.points.lanes.at(node, at_ms.next_down());
        let end_ms = end.map_or(asked_ms, |end| end.at_ms);
        let has_fault = |old: &NodeStatus| {
            fault_at(old, history, reports, end_ms.next_down())
                .kind()
                .is_some()
        };
        let status = before(history, end_ms);
        if status.node(node).is_some_and(has_fault) {
            self.add_effect(row, at_ms, Effect::DiskFaultEnded(node));
        }
    }

    /// Whether a node's start follows from its end in this row, so that it needs no row of its own.
    fn returns_by_itself(
        &self,
        row: usize,
        start: &Point,
        history: &History,
        reports: &VecDeque<Report>,
    ) -> bool {
        let row = &self.rows[row];
        let mut later = history.points.lanes.after(start.node, start.at_ms);
        let next_end = later.find(|known| known.ending.is_some());
        let while_it_runs = row.at_ms..next_end.map_or(f64::INFINITY, |end| end.at_ms);
        let is_revival = |report: &Report| {
            report.is_revival_of(start.node) && while_it_runs.contains(&report.at_ms)
        };
        matches!(
            row.cause,
            Cause::Down {
                how: Down::Moved | Down::Frozen(_),
                ..
            }
        ) || reports.iter().any(is_revival)
    }

    fn read_pause(&mut self, point: &Point, history: &History, reports: &VecDeque<Report>) {
        let Point { at_ms, node, .. } = *point;
        match point.state.map(|state| state.state) {
            Some(State::Paused) => {
                let is_leader = is_leader(&before(history, at_ms), node);
                let row = self.add(at_ms, Cause::Paused { node, is_leader }, reports);
                self.add_harm(row, at_ms, history, reports);
            }
            Some(State::Running) => {
                let row = self.add(at_ms, Cause::Resumed { node }, reports);
                self.add_relief(row, &[node], history, reports);
            }
            _ => {}
        }
    }

    fn read_links(&mut self, at_ms: f64, history: &History, reports: &VecDeque<Report>) {
        let faults = [at_ms.next_down(), at_ms].map(|at_ms| history.faults_at(at_ms));
        let Some(change) = LinkChange::new(&before(history, at_ms), &faults[0], &faults[1]) else {
            return;
        };
        let (cuts, mut rejoined) = (!change.cut.is_empty(), change.rejoined.clone());
        rejoined.extend(change.steadied_node);
        // A node that only lacked its link to the leader was on no other side, but has campaigned all the same.
        let hears_leader_again =
            |(from, to): &(u64, u64)| (Some(*from) == change.leader).then_some(*to);
        let reconnected = Vec::from_iter(change.healed.iter().filter_map(hears_leader_again));
        let row = self.add(at_ms, Cause::Links(change), reports);
        if cuts {
            self.add_harm(row, at_ms, history, reports);
        }
        self.add_relief(row, &rejoined, history, reports);
        self.add_later_terms(row, &reconnected, history);
    }

    /// Adds what a fault has done to the leader and the majority.
    fn add_harm(&mut self, row: usize, at_ms: f64, history: &History, reports: &VecDeque<Report>) {
        // A member that doesn't answer this page may still reach the others.
        if history.infers_points {
            return;
        }
        let old = leader_at(history, at_ms.next_down());
        let hung = blocking_disks(history, reports, at_ms);
        if let Some(leader) = old {
            let status = before(history, at_ms);
            let term = status.node(leader).map_or(0, |node| node.term);
            if leader_at(history, at_ms) != old {
                self.add_effect(row, at_ms, Effect::LostLeader { leader, term });
            } else if hung.is_none() {
                self.add_effect(row, at_ms, Effect::KeptMajority { leader });
            }
        }
        if let Some(hung) = hung {
            self.add_effect(row, at_ms, Effect::TooFewDisks { hung });
        }
        if !has_majority(history, at_ms) && has_majority(history, at_ms.next_down()) {
            self.add_effect(row, at_ms, Effect::NoMajority);
        }
    }

    /// Adds what a repair has done to the majority, and what the nodes that it brings back have missed.
    fn add_relief(
        &mut self,
        row: usize,
        returning: &[u64],
        history: &History,
        reports: &VecDeque<Report>,
    ) {
        let at_ms = self.rows[row].at_ms;
        let could_commit = |at_ms| can_commit(history, reports, at_ms);
        if let Some(hung) = blocking_disks(history, reports, at_ms) {
            self.add_effect(row, at_ms, Effect::TooFewDisks { hung });
        } else if could_commit(at_ms) && !could_commit(at_ms.next_down()) {
            self.add_effect(row, at_ms, Effect::MajorityBack);
        }
        let status = history.status_at(at_ms, "").unwrap_or_default();
        let members = || status.nodes.iter().filter(|node| node.member);
        let commit = members().map(|node| node.commit).max().unwrap_or(0);
        for old in members().filter(|node| returning.contains(&node.id)) {
            let (node, term) = (old.id, old.term);
            if old.role == Role::Leader && members().any(|other| other.term > term) {
                self.add_effect(row, at_ms, Effect::StillLeads { node, term });
            }
            if old.commit < commit {
                self.add_effect(row, at_ms, Effect::Behind { node, commit });
            }
        }
        self.add_later_terms(row, returning, history);
    }

    /// Adds which of these nodes have a later term than a leader at the time of a repair.
    fn add_later_terms(&mut self, row: usize, ids: &[u64], history: &History) {
        let at_ms = self.rows[row].at_ms;
        let status = history.status_at(at_ms, "").unwrap_or_default();
        let members = || status.nodes.iter().filter(|node| node.member);
        for &NodeStatus { id: node, term, .. } in members().filter(|node| ids.contains(&node.id)) {
            if members().any(|other| other.role == Role::Leader && other.term < term) {
                self.add_effect(row, at_ms, Effect::Ahead { node, term });
            }
        }
    }

    /// The newest row about a node, if the node was behind then, with the commit index that it had to reach.
    fn row_of_return(&self, id: u64) -> Option<(usize, u64)> {
        let row = self.newest(|row| row.cause.concerns(id))?;
        self.rows[row].effects().find_map(|effect| match *effect {
            Effect::Behind { node, commit } if node == id => Some((row, commit)),
            _ => None,
        })
    }

    /// The commit index with which a node caught up after the repair in this row.
    fn caught_up_at(&self, row: usize, id: u64) -> Option<u64> {
        self.rows[row].effects().find_map(|effect| match *effect {
            Effect::CaughtUp { node, commit } if node == id => Some(commit),
            _ => None,
        })
    }

    fn read_commit(&mut self, point: &Point) {
        let (node, commit) = (point.node, point.state.map_or(0, |state| state.commit));
        if let Some((row, goal)) = self.row_of_return(node)
            && commit >= goal
            && self.caught_up_at(row, node).is_none()
        {
            self.add_effect(row, point.at_ms, Effect::CaughtUp { node, commit });
        }
    }

    fn read_snapshot(
        &mut self,
        point: &Point,
        index: u64,
        history: &History,
        reports: &VecDeque<Report>,
    ) {
        let Point { at_ms, node, .. } = *point;
        // A snapshot raises the commit index to its own. So a node that had caught up below that has fallen behind again.
        let is_part_of_return = |row: &usize| {
            self.caught_up_at(*row, node)
                .is_none_or(|commit| commit >= index)
        };
        let row = self.row_of_return(node).map(|(row, _)| row);
        let row = row.filter(is_part_of_return);
        let row = row.or_else(|| self.row_of_unreliable_link(history, node, at_ms));
        let row = row.unwrap_or_else(|| self.add(at_ms, Cause::Unknown, reports));
        self.add_effect(row, at_ms, Effect::Installed { node, index });
    }

    /// Adds a row if these members are newer than all that were known, and differ from them.
    pub(super) fn add_members(
        &mut self,
        at_ms: f64,
        after: Members,
        history: &History,
        reports: &VecDeque<Report>,
    ) {
        let lanes = &history.points.lanes;
        let status = before(history, at_ms);
        let recorded = lanes
            .ids()
            .filter(|id| is_member(&status, *id))
            .filter_map(|id| {
                let (_, checkpoint) = lanes.at(id, at_ms.next_down())?.checkpoint.as_ref()?;
                Some(Members::of(checkpoint))
            });
        let listed = self.rows.iter().filter_map(|row| match &row.cause {
            Cause::Members { after, .. } => Some(after.clone()),
            _ => None,
        });
        // The nodes that a restore creates have another log, whose indexes can't be compared.
        let is_related = |known: &Members| known.ids().any(|id| after.has(id));
        let known = recorded.chain(listed).filter(is_related);
        let Some(before) = known.max_by_key(|known| known.index) else {
            return;
        };
        let is_same = (&before.voters, &before.learners) == (&after.voters, &after.learners);
        if is_same || after.index <= before.index {
            return;
        }
        let (commit, new) = (after.index, after.ids().filter(|id| !before.has(*id)));
        let behind = Vec::from_iter(new.map(|node| Effect::Behind { node, commit }));
        let row = self.add(at_ms, Cause::Members { before, after }, reports);
        for effect in behind {
            self.add_effect(row, at_ms, effect);
        }
    }
}

/// The cluster just before a moment.
pub(super) fn before(history: &History, at_ms: f64) -> Status {
    history.status_at(at_ms.next_down(), "").unwrap_or_default()
}

pub(super) fn is_member(status: &Status, id: u64) -> bool {
    status.node(id).is_some_and(|node| node.member)
}

/// Whether a node is the leader. An old leader that hasn't heard of its successor isn't.
fn is_leader(status: &Status, id: u64) -> bool {
    let is_newest = |term| {
        let mut leaders = status.nodes.iter().filter(|node| node.role == Role::Leader);
        leaders.all(|leader| leader.term <= term)
    };
    status
        .node(id)
        .is_some_and(|node| node.is_hosted() && node.role == Role::Leader && is_newest(node.term))
}
