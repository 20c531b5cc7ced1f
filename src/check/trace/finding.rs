//! What a run did that Raft forbids.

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
        self <= Self::EqualStates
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
                 conflict with new ones"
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
