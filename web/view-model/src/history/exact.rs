//! The status at an exact moment.
//!
//! Samples are taken a few times per second, but an election takes milliseconds. Points know every
//! change of a role or a log. So the status of a moment is its sample, corrected by the points. All
//! views of the past get it from here, and so agree with the diagram.

use std::cmp::Ordering;

use super::History;
use model::point::NodeState;
use model::{NodeStatus, Role, State, Status};

/// A sample has what happened at least this many milliseconds before it.
const LAG_MS: f64 = 1_000.0;
/// How many samples before and after a moment are searched for a node's log.
const AROUND: usize = 8;

impl History {
    /// `cluster` is the cluster's name. `None` if nothing was recorded.
    pub fn status_at(&self, at_ms: f64, cluster: &str) -> Option<Status> {
        let sample = self.at(at_ms)?;
        let mut status = sample.status(cluster);
        let ids: Vec<u64> = status.nodes.iter().map(|node| node.id).collect();
        let states = self.points.states(at_ms, &ids);
        // Of a node that was idle since this page opened, the end is the only point.
        let has_just_ended = |id: u64| {
            let ended_ms = self.points.ended_ms(id, at_ms);
            ended_ms.is_some_and(|ms| sample.at_ms < ms + LAG_MS)
        };
        if self.infers_points || states.is_empty() && !ids.iter().copied().any(has_just_ended) {
            return Some(status);
        }
        for node in &mut status.nodes {
            let Some((since_ms, state)) = states.get(&node.id) else {
                if node.state == State::Running && has_just_ended(node.id) {
                    node.state = State::Stopped;
                }
                continue;
            };
            // The page knows more about nodes that have failed or fallen asleep.
            let is_failure = node.state == State::Failed && state.state == State::Stopped;
            if sample.at_ms < since_ms + LAG_MS && !is_failure && node.state != state.state {
                (node.state, node.problem_code) = (state.state, None);
                node.problem.clear();
                node.tab = self.tab_of(
                    node.id,
                    at_ms
                        + if state.state == State::Stopped {
                            0.0
                        } else {
                            LAG_MS
                        },
                );
            }
            self.correct(node, state, at_ms);
        }
        let leads = |node: &&NodeStatus| node.role == Role::Leader && node.state == State::Running;
        let leader = status
            .nodes
            .iter()
            .filter(leads)
            .max_by_key(|node| node.term);
        let (leader, led) = leader.map_or((0, 0), |node| (node.id, node.term));
        for node in &mut status.nodes {
            node.leader = if node.term == led { leader } else { 0 };
        }
        status.leader = leader;
        status.term = status.nodes.iter().map(|node| node.term).max().unwrap_or(0);
        Some(status)
    }

    fn correct(&self, node: &mut NodeStatus, state: &NodeState, at_ms: f64) {
        if (node.role, node.term) != (state.role, state.term) {
            node.progress.clear();
        }
        if node.term_at(state.last) != Some(state.last_term) {
            match self.same_log(state, at_ms) {
                Some(same) => node.terms.clone_from(&same.terms),
                None => {
                    let begins = node.last_index.saturating_add(1).min(state.last);
                    node.terms.retain(|(first, _)| *first < begins);
                    if node
                        .terms
                        .last()
                        .is_none_or(|(_, term)| *term != state.last_term)
                    {
                        node.terms.push((begins, state.last_term));
                    }
                }
            }
        }
        node.terms.retain(|(first, _)| *first <= state.last);
        (node.role, node.term, node.vote) = (state.role, state.term, state.vote);
        if node.commit != state.commit {
            node.applied = state.commit;
        }
        (node.last_index, node.commit) = (state.last, state.commit);
        for follower in &mut node.progress {
            follower.matched = follower.matched.min(state.last);
        }
    }

    /// A node from about this moment whose log goes on from the one in `state`, or is that one.
    fn same_log(&self, state: &NodeState, at_ms: f64) -> Option<&NodeStatus> {
        let next = self.samples.partition_point(|sample| sample.at_ms <= at_ms);
        let around = self
            .samples
            .range(next.saturating_sub(AROUND)..)
            .take(2 * AROUND);
        let mut nodes = around.flat_map(|sample| &sample.nodes).map(AsRef::as_ref);
        // Logs are the same up to an entry that they share.
        nodes.find(|it: &&NodeStatus| it.term_at(state.last) == Some(state.last_term))
    }

    /// The term of an entry in the log of a node that was in this state at this moment.
    pub fn term_in(&self, state: &NodeState, index: u64, at_ms: f64) -> Option<u64> {
        match index.cmp(&state.last) {
            Ordering::Less => self.same_log(state, at_ms)?.term_at(index),
            Ordering::Equal => Some(state.last_term),
            Ordering::Greater => None,
        }
    }

    /// The tab in which a node ran at a moment, or last before it. Empty if that isn't known.
    pub fn tab_of(&self, id: u64, at_ms: f64) -> String {
        let earlier = self
            .samples
            .iter()
            .rev()
            .skip_while(|sample| sample.at_ms > at_ms);
        let mut tabs = earlier
            .filter_map(|sample| sample.node(id))
            .map(|node| &node.tab);
        tabs.find(|tab| !tab.is_empty())
            .cloned()
            .unwrap_or_default()
    }
}
