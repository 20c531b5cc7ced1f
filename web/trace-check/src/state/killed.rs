//! Recognizes lines that a killed node may have printed. A test kills a node by cutting it off, so it still runs beside
//! its successor, and under the same name.

use std::collections::{HashMap, VecDeque};

use crate::log::{Entry, NO_COMMAND};
use crate::node::{Role, Vote};
use crate::read::report::Report;

/// How many killed instances of a node are remembered.
const INSTANCES_MAX: usize = 64;

#[derive(Default)]
pub struct Killed {
    nodes: HashMap<String, Instances>,
}

#[derive(Default)]
struct Instances {
    living: Option<State>,
    /// Each one's state when it was killed, and the latest that it may have.
    killed: VecDeque<(State, State)>,
}

#[derive(Clone)]
struct State {
    term: u64,
    role: Option<Role>,
    vote: Option<Vote>,
    commit: Option<i64>,
    last: Option<Entry>,
    /// Whether replies may still be on their way to it.
    waits: bool,
}

impl Killed {
    /// Whether a killed instance of the node could have printed this. Leaving out a line of the living one does no harm:
    /// it only says what an earlier line has said, or that it campaigns.
    pub fn may_print(&mut self, report: &Report, role: Option<Role>) -> bool {
        let (Some(instances), Some(now)) =
            (self.nodes.get_mut(report.name()), State::of(report, role))
        else {
            return false;
        };
        let is_own = now
            .vote
            .as_ref()
            .is_none_or(|vote| matches!(vote, Vote::Node(vote) if vote == report.name()));
        // The lines that were taken for its own may have been the living one's, so it may still be where it was killed.
        let may_be = |(first, latest): &&mut (State, State)| {
            [first, latest]
                .iter()
                .any(|state| state.leads_to(&now, latest.term + 1, is_own))
        };
        let found = instances
            .killed
            .iter_mut()
            .rev()
            .find(may_be)
            .filter(|_| !report.starts());
        let Some((_, latest)) = found else {
            return false;
        };
        if now.term >= latest.term {
            let (waits, last) = (
                latest.waits && latest.term == now.term,
                now.last.or(latest.last),
            );
            *latest = State { waits, last, ..now };
        }
        true
    }

    /// Notes a line of the living instance.
    pub fn note(&mut self, report: &Report, role: Option<Role>) {
        if let Some(now) = State::of(report, role) {
            let instances = self.nodes.entry(report.name().to_owned()).or_default();
            let last = now
                .last
                .or(instances.living.as_ref().and_then(|state| state.last));
            instances.living = Some(State { last, ..now });
        }
    }

    pub fn kill(&mut self, name: &str) {
        if let Some(instances) = self.nodes.get_mut(name) {
            instances
                .killed
                .extend(instances.living.take().map(|state| (state.clone(), state)));
            if instances.killed.len() > INSTANCES_MAX {
                instances.killed.pop_front();
            }
        }
    }

    pub fn has_killed(&self, name: &str) -> bool {
        self.nodes
            .get(name)
            .is_some_and(|node| !node.killed.is_empty())
    }
}

impl State {
    fn of(report: &Report, role: Option<Role>) -> Option<Self> {
        Some(Self {
            term: report.term?,
            role,
            vote: report.vote.clone(),
            commit: report.commit,
            last: report
                .log
                .as_ref()
                .and_then(|list| list.entries.last().copied()),
            waits: role != Some(Role::Follower),
        })
    }

    /// Whether a node that is cut off can get from this state to the next.
    fn leads_to(&self, next: &Self, term_max: u64, votes_for_itself: bool) -> bool {
        // A snapshot may leave only a placeholder of the last entry.
        let is_same = |entry: Entry| {
            self.last.is_some_and(|own| {
                own == entry || own.term == entry.term && entry.command == NO_COMMAND
            })
        };
        let has_same_log = next.last.is_none_or(is_same);
        let stays = next.term == self.term && next.vote == self.vote;
        let keeps_role = next.role == self.role || next.role == Some(Role::Candidate) || self.waits;
        let campaigns = (self.term + 1..=term_max).contains(&next.term)
            && next.role != Some(Role::Leader)
            && (votes_for_itself || next.vote == self.vote);
        let completes_step =
            next.term == self.term && next.role == Some(Role::Candidate) && votes_for_itself;
        let steps_down = self.waits && next.term > self.term && next.role == Some(Role::Follower);
        let commits = next.commit == self.commit || self.waits && next.commit > self.commit;
        has_same_log
            && commits
            && (stays && keeps_role || campaigns || completes_step || steps_down)
    }
}
