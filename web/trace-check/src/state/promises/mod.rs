//! Checks Raft's promises, line by line, with what all nodes have written so far.
//!
//! - this file: what is known of all nodes together
//! - [`elections`]: terms, votes and leaders
//! - [`logs`]: equal entries, and what a node must keep
//! - [`commits`]: what is committed, and who has stored it
//! - [`states`]: what applying the entries has led to

mod commits;
mod elections;
mod logs;
mod states;

use std::collections::{BTreeMap, HashMap, VecDeque};

use super::cluster::{Change, Cluster};
use super::reading::Survey;
use crate::Place;
use crate::finding::{Breach, Findings, Question, Rule};
use crate::log::Entry;
use crate::node::{Node, Role, named};
use crate::read::Recording;
use crate::read::report::Report;

/// How many commits may wait for the nodes' next lines, to see who has stored them.
const WAITING_MAX: usize = 64;
/// How far back the first entry is searched that a leader lacks.
const SEARCHED_MAX: usize = 1_000;

const ENDED: &str = "It ended in between: was all of that on its disk?";
const KILLED: &str = "Does a killed node go on printing? Print `instance` to settle it.";

/// What is known of all nodes of a run together.
#[derive(Default)]
pub struct Known {
    /// How many nodes print anything in the run.
    size: usize,
    /// Who has led each term, and the first line that says so.
    leaders: BTreeMap<u64, Vec<(usize, Place)>>,
    /// The first vote of each node in each term.
    votes: HashMap<(usize, u64), (String, Place)>,
    /// The term and index of each candidate's last entry, by its name and term.
    candidates: HashMap<(String, u64), ((u64, u64), Place)>,
    /// The highest term of each node.
    highest: HashMap<usize, (u64, Place)>,
    /// The last entry that each node has called committed.
    own: HashMap<usize, (u64, Place)>,
    /// Every entry, by index and term.
    entries: HashMap<(u64, u64), Stored>,
    /// The last index of each term that a node has ever had, by node and term.
    held: HashMap<(usize, u64), u64>,
    committed: BTreeMap<u64, Committed>,
    /// The index up to which each node's log was compared with that.
    compared: HashMap<usize, u64>,
    /// The highest commit index of any node.
    commit: u64,
    /// The last index that was committed in each term. It grows with the terms.
    newest: BTreeMap<u64, u64>,
    waiting: VecDeque<Waiting>,
    /// The hash of the state after each index, and who said it first.
    states: HashMap<u64, (u64, usize, Place)>,
}

impl Known {
    pub fn new(size: usize) -> Self {
        Self {
            size,
            ..Self::default()
        }
    }
}

/// An entry in a log.
#[derive(Clone, Copy)]
struct Stored {
    command: u64,
    /// The term of the entry before it, if that is known.
    term_before: Option<u64>,
    /// The first node that had it, and whether others have it, too.
    node: usize,
    place: Place,
    is_shared: bool,
}

#[derive(Clone, Copy)]
struct Committed {
    entry: Entry,
    /// The earliest known term in which it was committed.
    by: u64,
    node: usize,
    place: Place,
}

/// An entry that a leader counts as committed. The nodes' next lines show whether they have it.
struct Waiting {
    index: u64,
    term: u64,
    leader: usize,
    place: Place,
    stored: usize,
    missing: usize,
    /// How many nodes hadn't printed anything yet.
    silent: usize,
    open: Vec<usize>,
}

/// Everything that the checks of a line look at, and where they put what they find.
pub struct Checks<'a> {
    pub recording: &'a Recording,
    pub survey: &'a Survey,
    pub cluster: &'a Cluster,
    /// Why a line that isn't there proves nothing, if it doesn't.
    pub gaps: Question,
    pub known: &'a mut Known,
    pub findings: &'a mut Findings,
}

impl<'a> Checks<'a> {
    /// Checks a node after a line.
    pub fn check(&mut self, report: &Report, change: &Change) {
        let node = self.node(change.who);
        // Programs print the state of dead nodes, too, while a new one already runs under the same name.
        if node.role == Some(Role::Down) {
            return;
        }
        self.check_terms_grow(change.who);
        self.walk_vote(change);
        if let (Some(Role::Leader), Some(term)) = (node.role, node.term) {
            self.check_leader_append_only(change, term);
            let leaders = self.known.leaders.entry(term).or_default();
            if leaders.iter().all(|(leader, _)| *leader != change.who) {
                leaders.push((change.who, node.place));
                self.check_election_safety(term);
                self.check_leader_completeness(change.who);
            }
        }
        self.check_snapshot_keeps_indices(change);
        if let Some(log) = node.log.as_ref().filter(|_| !change.is_midway) {
            self.check_committed_stays(change, log);
            self.check_cuts_only_conflicts(change, log);
            self.check_log_matching(change, log);
            self.walk_commits(change, log);
            self.walk_waiting(change.who, log);
        }
        self.check_applied_is_committed(change);
        if !change.is_midway {
            self.check_equal_states(change.who, report);
        }
    }

    fn node(&self, who: usize) -> &'a Node {
        &self.cluster.nodes[who]
    }

    fn name(&self, who: usize) -> String {
        named(&self.node(who).name)
    }

    fn line(&self, place: Place) -> String {
        self.recording.line(place)
    }

    fn shown(&self, index: u64) -> i64 {
        self.cluster.reading.shown(index)
    }

    /// A node's name, and its latest line.
    fn latest(&self, who: usize) -> (String, String) {
        (self.name(who), self.line(self.node(who).place))
    }

    /// A breach in a node's latest line.
    fn breach(&self, rule: impl Into<Rule>, who: usize, key: u64) -> Breach {
        Breach::new(rule, self.node(who).place, key)
    }

    /// Why a node may go back on what it said in a line. What it wrote before it ended may never have been on its disk;
    /// then it also can't have told anybody.
    fn excuse(&self, who: usize, said: Place) -> Question {
        let has_ended = self.cluster.private[who].ended > said;
        let killed = self.cluster.may_be_killed(who).then_some(KILLED);
        killed.or(has_ended.then_some(ENDED))
    }

    fn is_voter(&self, who: usize, leader: usize) -> bool {
        let node = self.node(who);
        match &self.node(leader).voters {
            Some(voters) => voters.contains(&node.name),
            None => node.role != Some(Role::Learner),
        }
    }
}
