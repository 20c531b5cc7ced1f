//! Checks Raft's promises, line by line, with what all nodes have written so far.
//!
//! - this file: what is known of all nodes together, and what was found
//! - [`elections`]: terms, votes and leaders
//! - [`logs`]: equal entries, and what a node must keep
//! - [`commits`]: what is committed, and who has stored it
//! - [`states`]: what applying the entries has led to

mod commits;
mod elections;
mod logs;
mod states;

use std::collections::{BTreeMap, HashMap, HashSet, VecDeque};

use super::finding::{Finding, Promise};
use super::line::Role;
use super::{Place, Trace};

/// The most findings that are kept. One mistake often leads to many.
const FINDINGS_MAX: usize = 100;
const DOUBTS_MAX: usize = 5;
/// How many commits may wait for the nodes' next lines, to see who has stored them.
const WAITING_MAX: usize = 64;

/// What is known of all nodes together.
#[derive(Default)]
pub struct Promises {
    /// Who has led each term, and the first line that says so.
    leaders: BTreeMap<u64, Vec<(usize, Place)>>,
    /// The votes, by node and term.
    votes: HashMap<(usize, u64), (String, Place)>,
    /// The highest term of each node.
    highest: HashMap<usize, (u64, Place)>,
    /// The last entry that each node has called committed.
    own: HashMap<usize, (u64, Place)>,
    /// Every entry, by index and term.
    entries: HashMap<(u64, u64), Stored>,
    committed: BTreeMap<u64, Committed>,
    /// The last index that was committed in each term.
    newest: BTreeMap<u64, u64>,
    waiting: VecDeque<Waiting>,
    /// The hash of the state after each index, and who said it first.
    states: HashMap<u64, (u64, usize, Place)>,
    /// What was found already.
    told: HashSet<(Promise, u64, u64)>,
    pub findings: Vec<Finding>,
    /// What may be right, because the node has ended in between.
    pub doubts: Vec<Finding>,
}

/// An entry in a log.
struct Stored {
    command: u64,
    /// The term of the entry before it, if that is known.
    term_before: Option<u64>,
    /// The first node that had it, and whether others have it, too.
    node: usize,
    place: Place,
    is_shared: bool,
}

struct Committed {
    term: u64,
    command: u64,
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
    missing: Vec<usize>,
    open: Vec<usize>,
}

/// What a node's line has changed.
pub struct Before {
    pub role: Option<Role>,
    pub term: Option<u64>,
    pub commit: Option<u64>,
    /// The last index of its log, and the index up to which its log is the same as before.
    pub last: u64,
    pub same: u64,
    /// Whether the line changes the members. A node may print what it committed before together with that.
    pub changes_members: bool,
}

impl Trace {
    /// Checks a node after a line.
    pub(super) fn check(&mut self, who: usize, before: &Before) {
        let node = &self.nodes[who];
        // Programs print the state of dead nodes, too, while a new one already runs under the same name.
        if node.role == Some(Role::Down) {
            return;
        }
        self.check_term(who, before);
        self.check_vote(who);
        self.check_leader(who, before);
        if self.nodes[who].log.is_some() {
            self.check_own(who, before);
            self.check_entries(who, before);
            self.check_committed(who, before);
            self.check_majority(who);
        }
        let node = &self.nodes[who];
        if let (Some(applied), Some(commit)) = (node.applied, node.commit)
            && applied > commit
        {
            let what = format!(
                "{} has applied index {}, but committed only up to {} ({})",
                self.name(who),
                self.shown(applied),
                self.shown(commit),
                self.line(node.place)
            );
            self.found(
                Promise::AppliedIsCommitted,
                (who as u64, 0),
                what,
                node.place,
            );
        }
    }

    fn found(&mut self, promise: Promise, subject: (u64, u64), what: String, place: Place) {
        self.found_at(None, promise, subject, what, place);
    }

    /// The same for an entry of the log.
    fn found_at(
        &mut self,
        index: Option<u64>,
        promise: Promise,
        subject: (u64, u64),
        what: String,
        place: Place,
    ) {
        let promises = &mut self.promises;
        let is_new = promises.told.insert((promise, subject.0, subject.1));
        if is_new && promises.findings.len() < FINDINGS_MAX {
            promises.findings.push(Finding {
                promise,
                what,
                place,
                index,
            });
        }
    }

    /// Notes that a node has gone back on something. What it wrote before it ended may never have been on its disk; then
    /// it also can't have told anybody.
    fn found_since(
        &mut self,
        said: Place,
        promise: Promise,
        subject: (u64, u64),
        what: String,
        who: usize,
    ) {
        let node = &self.nodes[who];
        if node.ended < said {
            return self.found(promise, subject, what, node.place);
        }
        let place = node.place;
        let subject = (promise, subject.0, subject.1);
        if self.promises.told.insert(subject) && self.promises.doubts.len() < DOUBTS_MAX {
            self.promises.doubts.push(Finding {
                promise,
                what: format!("{what}. It ended in between: was all of that on its disk?"),
                place,
                index: None,
            });
        }
    }
}
