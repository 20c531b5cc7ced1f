//! What a run did that Raft forbids.

use std::collections::HashSet;

use super::Place;

/// A broken promise, and where the file shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    pub promise: Promise,
    /// Names the nodes, terms, indices and lines.
    pub what: String,
    /// The line that completes it.
    pub place: Place,
    /// The entry that it is about, counted from 1.
    pub index: Option<u64>,
}

/// What Raft promises (the paper's figure 3), and the rules that nodes follow for that (figure 2).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Promise {
    ElectionSafety,
    LeaderAppendOnly,
    LogMatching,
    LeaderCompleteness,
    StateMachineSafety,
    EqualStates,
    CommittedStays,
    OneVote,
    TermsGrow,
    AppliedIsCommitted,
    MajorityStores,
    OwnTermCounts,
}

impl Promise {
    /// Whether clients can notice it, or other nodes depend on it. The rules only lead to that.
    pub fn is_guarantee(self) -> bool {
        matches!(
            self,
            Self::ElectionSafety
                | Self::LeaderAppendOnly
                | Self::LogMatching
                | Self::LeaderCompleteness
                | Self::StateMachineSafety
                | Self::EqualStates
        )
    }

    /// What Raft demands.
    pub fn demand(self) -> &'static str {
        match self {
            Self::ElectionSafety => "A term has at most one leader (Election Safety).",
            Self::LeaderAppendOnly => "A leader only appends to its own log (Leader Append-Only).",
            Self::LogMatching => {
                "If two logs have an entry with the same index and term, they are equal up to it (Log Matching)."
            }
            Self::LeaderCompleteness => {
                "A leader has all entries that were committed in earlier terms (Leader Completeness)."
            }
            Self::StateMachineSafety => {
                "All nodes apply the same entry at an index (State Machine Safety)."
            }
            Self::EqualStates => {
                "Nodes that have applied the same entries have the same state (section 2)."
            }
            Self::CommittedStays => {
                "A node keeps what it has committed, also when it restarts (figure 2, log[] is persistent)."
            }
            Self::OneVote => {
                "A node votes for at most one candidate in a term (figure 2, votedFor)."
            }
            Self::TermsGrow => "A node's term never decreases (figure 2, currentTerm).",
            Self::AppliedIsCommitted => {
                "A node applies only what is committed (figure 2, lastApplied)."
            }
            Self::MajorityStores => {
                "An entry is committed when a majority has stored it (figure 2, commitIndex)."
            }
            Self::OwnTermCounts => {
                "A leader counts copies only of entries of its own term; earlier ones are committed with them (section 5.4.2)."
            }
        }
    }

    /// The mistakes that usually cause it.
    pub fn causes(self) -> &'static str {
        match self {
            Self::ElectionSafety => {
                "a node votes twice in a term, forgets its vote in a restart, or a candidate counts votes of an earlier term"
            }
            Self::LeaderAppendOnly => {
                "a leader handles AppendEntries of an old leader without comparing terms, or two threads change the log at once"
            }
            Self::LogMatching => {
                "a follower appends entries without comparing prevLogIndex and prevLogTerm with its log, or keeps entries that \
                 conflict with new ones; or a leader sends entries with the wrong prevLogIndex"
            }
            Self::LeaderCompleteness => {
                "nodes vote without comparing lastLogTerm and lastLogIndex, or count an entry as stored that they lose again"
            }
            Self::StateMachineSafety => {
                "an entry was committed too early, a leader without it was elected, or a follower advances commitIndex over \
                 entries that its leader hasn't confirmed"
            }
            Self::EqualStates => {
                "a snapshot lacks a part of the state, entries are skipped or applied twice around a snapshot, or \
                 applying depends on a clock, on chance or on the order of a map"
            }
            Self::CommittedStays => {
                "not everything that changes in the log is on disk before the node answers, or a follower cuts off entries \
                 that don't conflict"
            }
            Self::OneVote => {
                "votedFor isn't compared, is reset without a new term, or isn't on disk before the node answers"
            }
            Self::TermsGrow => {
                "currentTerm isn't on disk before the node answers, or an old message's term is taken over"
            }
            Self::AppliedIsCommitted => {
                "lastApplied moves with the log's end, not with commitIndex"
            }
            Self::MajorityStores => {
                "the majority is computed wrongly, a refusal counts as success, or one node's answers count twice"
            }
            Self::OwnTermCounts => {
                "the leader doesn't compare the entry's term with currentTerm before it advances commitIndex"
            }
        }
    }
}

/// What a check looks for: a promise itself, or one of the rules of figure 2 that keep it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Rule {
    Keeps(Promise),
    MajorityVotes,
    NoVoteForOlderLog,
    VoteStays,
    AcknowledgedStays,
    CutsOnlyConflicts,
    SnapshotKeepsIndices,
    /// Log Matching, between the requests of one leader.
    LeaderSendsOneLog,
}

impl From<Promise> for Rule {
    fn from(promise: Promise) -> Self {
        Self::Keeps(promise)
    }
}

impl Rule {
    /// The promise that depends on it.
    pub fn promise(self) -> Promise {
        match self {
            Self::Keeps(promise) => promise,
            Self::MajorityVotes => Promise::ElectionSafety,
            Self::NoVoteForOlderLog => Promise::LeaderCompleteness,
            Self::VoteStays => Promise::OneVote,
            Self::LeaderSendsOneLog => Promise::LogMatching,
            Self::AcknowledgedStays | Self::CutsOnlyConflicts | Self::SnapshotKeepsIndices => {
                Promise::CommittedStays
            }
        }
    }

    pub fn is_guarantee(self) -> bool {
        matches!(self, Self::Keeps(_) | Self::LeaderSendsOneLog) && self.promise().is_guarantee()
    }

    /// What Raft demands.
    pub fn demand(self) -> &'static str {
        match self {
            Self::Keeps(promise) => promise.demand(),
            Self::LeaderSendsOneLog => Promise::LogMatching.demand(),
            Self::MajorityVotes => {
                "A candidate leads once a majority has voted for it in its term (figure 2, candidates)."
            }
            Self::NoVoteForOlderLog => {
                "A node votes only for a log that is at least as up to date as its own (section 5.4.1)."
            }
            Self::VoteStays => {
                "A node keeps its vote until the term ends, also when it restarts (figure 2, votedFor is persistent)."
            }
            Self::AcknowledgedStays => {
                "A node keeps what it has acknowledged, unless a later leader replaces it (figure 2, AppendEntries)."
            }
            Self::CutsOnlyConflicts => {
                "A follower deletes entries only if they conflict with new ones (figure 2, AppendEntries)."
            }
            Self::SnapshotKeepsIndices => {
                "A snapshot replaces the entries up to its index. The others keep their indices (section 7)."
            }
        }
    }

    /// The mistakes that usually cause it.
    pub fn causes(self) -> &'static str {
        match self {
            Self::Keeps(promise) => promise.causes(),
            Self::LeaderSendsOneLog => {
                "the leader computes prevLogIndex or its entries wrongly after a snapshot, or sends a slice of a log that still changes"
            }
            Self::MajorityVotes => {
                "a candidate counts a late reply from an earlier term, counts a refusal, or computes the majority wrongly"
            }
            Self::NoVoteForOlderLog => {
                "a voter compares the lengths of the logs before their last terms, or has lost entries that it acknowledged"
            }
            Self::VoteStays => {
                "votedFor isn't written to disk or read from it, or is reset without a new term"
            }
            Self::AcknowledgedStays => {
                "a follower cuts its log for a late AppendEntries or InstallSnapshot, or its log isn't on disk before it answers"
            }
            Self::CutsOnlyConflicts => {
                "a follower cuts its log after prevLogIndex for every AppendEntries, also for a late one"
            }
            Self::SnapshotKeepsIndices => {
                "the log is trimmed by one entry too many or too few, or with the old lastIncludedIndex"
            }
        }
    }
}

/// A finding, and the rule that it is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    pub rule: Rule,
    pub finding: Finding,
    /// The first line of its test.
    pub(super) run: Place,
}

/// The most findings that are kept. One mistake often leads to many.
const FINDINGS_MAX: usize = 100;

/// What the checks have found so far.
#[derive(Debug, Default)]
pub(super) struct Findings {
    /// What the lines prove.
    pub violations: Vec<Violation>,
    pub doubts: Vec<Doubt>,
    /// How many checks have failed, with repetitions.
    pub count: u64,
    /// The first line of the test that is being checked.
    pub run: Place,
    reported: HashSet<(Rule, Place, u64)>,
}

/// The breaches of a rule that the lines suggest but don't prove. They become one remark.
#[derive(Debug)]
pub(super) struct Doubt {
    pub first: Violation,
    pub question: &'static str,
    pub count: u64,
}

/// What the lines leave open, if anything.
pub(super) type Question = Option<&'static str>;

/// A failed check.
pub(super) struct Breach {
    rule: Rule,
    place: Place,
    key: u64,
    index: Option<u64>,
    question: Question,
}

impl Breach {
    /// Breaches with the same rule and `key`, such as a term or a node, are reported once.
    pub fn new(rule: impl Into<Rule>, place: Place, key: u64) -> Self {
        Self {
            rule: rule.into(),
            place,
            key,
            index: None,
            question: None,
        }
    }

    /// Names the entry that it is about, counted from 1.
    pub fn entry(mut self, index: u64) -> Self {
        self.index = Some(index);
        self
    }

    /// With an open question, it is only a doubt.
    pub fn unless(self, question: Question) -> Self {
        Self { question, ..self }
    }
}

impl Findings {
    pub fn add(&mut self, breach: Breach, what: String) {
        let (rule, run) = (breach.rule, self.run);
        let finding = Finding {
            promise: rule.promise(),
            what,
            place: breach.place,
            index: breach.index,
        };
        let violation = Violation { rule, finding, run };
        let Some(question) = breach.question else {
            self.count += 1;
            // Many broken rules must not take the place of the first broken guarantee.
            let is_first = self.violations.iter().all(|known| known.rule != rule);
            let has_room = is_first || self.violations.len() < FINDINGS_MAX;
            if has_room && self.reported.insert((rule, run, breach.key)) {
                self.violations.push(violation);
            }
            return;
        };
        match self.doubts.iter_mut().find(|old| old.first.rule == rule) {
            Some(doubt) => doubt.count += 1,
            None => self.doubts.push(Doubt {
                first: violation,
                question,
                count: 1,
            }),
        }
    }
}
