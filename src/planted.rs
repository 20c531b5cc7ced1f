//! Deliberate bugs, planted one at a time to test that the checks catch each of them (`make
//! sim-mutants`). Only simulations call [`plant`]. A release build fails if the page or a node's
//! worker contains a way to do so.
//!
//! Most are mistakes of the simulated host (`src/sim/sabotage.rs`). Only those that a host can't
//! make are in a node's own code.

use crate::switch::Switch;

/// A mistake that an implementation of Raft could make.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Bug {
    /// A leader counts its own entries as durable before they are.
    AcknowledgesBeforeComplete,
    /// A follower sends responses before what they promise is durable.
    AnswersBeforeDurable,
    /// A follower answers a heartbeat before the heartbeat's term is durable.
    TermNotDurable,
    VoteNotPersisted,
    /// A leader answers linearizable reads without asking a quorum.
    LeaseRead,
    /// Reads are answered once they are confirmed, even if their index is not applied yet.
    ReadBeforeApply,
    /// A damaged last record is cut off like a torn write.
    DamagedTailCut,
    /// Old records are deleted one transaction before the snapshot that replaces them is written.
    CompactsBeforeDurable,
    /// A snapshot contains the previous snapshot's membership.
    SnapshotWithoutMembership,
    SnapshotWithoutSessions,
    /// A node's own snapshot replaces a newer one that is being installed.
    OlderSnapshotWins,
    /// After a restart, entries that the snapshot covers are applied again.
    AppliesTwice,
    /// Retries are treated as new writes.
    NoDeduplication,
    /// The log of any dead node is treated as a leader's log.
    SalvagesFollower,
    /// A node votes although it has lost everything it knew.
    ForgottenVotes,
    /// A membership is used before the commit index that covers it is durable.
    MembershipBeforeDurable,
    /// A removed node stops while the others still count its vote.
    RemovedEndsAtOnce,
    /// A follower's heartbeat responses wait for its disk.
    HeartbeatWaitsForDisk,
    /// A leader keeps leading although its disk hangs.
    HungLeaderStays,
    /// A folded record lacks the first entry of the records it replaces.
    FoldForgets,
    /// A host starts without raising the epoch.
    EpochNotRaised,
    /// A transaction doesn't check who owns the disk.
    EpochNotChecked,
}

impl Bug {
    pub const ALL: &[Bug] = &[
        Bug::AcknowledgesBeforeComplete,
        Bug::AnswersBeforeDurable,
        Bug::TermNotDurable,
        Bug::VoteNotPersisted,
        Bug::LeaseRead,
        Bug::ReadBeforeApply,
        Bug::DamagedTailCut,
        Bug::CompactsBeforeDurable,
        Bug::SnapshotWithoutMembership,
        Bug::SnapshotWithoutSessions,
        Bug::OlderSnapshotWins,
        Bug::AppliesTwice,
        Bug::NoDeduplication,
        Bug::SalvagesFollower,
        Bug::ForgottenVotes,
        Bug::MembershipBeforeDurable,
        Bug::RemovedEndsAtOnce,
        Bug::HeartbeatWaitsForDisk,
        Bug::HungLeaderStays,
        Bug::FoldForgets,
        Bug::EpochNotRaised,
        Bug::EpochNotChecked,
    ];
}

/// What a bug teaches.
#[derive(Clone, Copy, Debug)]
pub struct Lesson {
    /// What the implementation does wrong.
    pub mistake: &'static str,
    /// What Raft promises, and this implementation breaks.
    pub promise: &'static str,
    /// The seed of a simulated run in which a check finds it.
    pub seed: u64,
}

impl Bug {
    pub fn lesson(self) -> Lesson {
        let (mistake, promise, seed) = match self {
            Self::AcknowledgesBeforeComplete => (
                "A leader counts an entry as stored before it is on its disk.",
                "Whatever is committed is on the disks of a majority.",
                0,
            ),
            Self::AnswersBeforeDurable => (
                "A node answers before its disk has stored what it promises.",
                "A node keeps its promises, even if it crashes.",
                0,
            ),
            Self::TermNotDurable => (
                "A node answers a heartbeat before it has stored the new term.",
                "A node never returns to an earlier term.",
                2,
            ),
            Self::VoteNotPersisted => (
                "A node votes, but does not store its vote.",
                "A node votes at most once in each term, even if it restarts.",
                0,
            ),
            Self::LeaseRead => (
                "A leader answers reads without asking whether it still leads.",
                "A linearizable read returns the newest value.",
                78,
            ),
            Self::ReadBeforeApply => (
                "A node answers a read before it has applied everything that was committed by then.",
                "A linearizable read returns the newest value.",
                4,
            ),
            Self::DamagedTailCut => (
                "A node drops a damaged record at the end of its log, as if it had never been complete.",
                "A node keeps what it has acknowledged, or refuses to start.",
                27,
            ),
            Self::CompactsBeforeDurable => (
                "A node deletes old records before the snapshot that replaces them is stored.",
                "A node can always restart from its disk.",
                71,
            ),
            Self::SnapshotWithoutMembership => (
                "A snapshot has the members of the one before.",
                "All nodes agree on who is a member.",
                3,
            ),
            Self::SnapshotWithoutSessions => (
                "A snapshot lacks which writes were already applied.",
                "All nodes have the same data at the same entry.",
                0,
            ),
            Self::OlderSnapshotWins => (
                "A node replaces a snapshot from its leader by an older one of its own.",
                "A node never forgets what it has stored.",
                5,
            ),
            Self::AppliesTwice => (
                "After a restart, a node applies entries again that its snapshot contains.",
                "Each entry is applied exactly once.",
                0,
            ),
            Self::NoDeduplication => (
                "A write that a client sends again is applied again.",
                "Each write is applied exactly once, however often it is sent.",
                0,
            ),
            Self::SalvagesFollower => (
                "A node takes over the log of any crashed node, as if it had been the leader.",
                "Only the elected leader decides what the log contains.",
                2,
            ),
            Self::ForgottenVotes => (
                "A node that has lost its disk votes again.",
                "A node votes at most once in each term.",
                84,
            ),
            Self::MembershipBeforeDurable => (
                "A node uses new members before it has stored that the change is committed.",
                "A node never returns to earlier members.",
                0,
            ),
            Self::RemovedEndsAtOnce => (
                "A removed node stops while the others still need its vote.",
                "A majority of the members is enough to continue.",
                0,
            ),
            Self::HeartbeatWaitsForDisk => (
                "A node answers heartbeats only after its disk has written.",
                "Slow disks alone do not cost a leader its position.",
                3,
            ),
            Self::HungLeaderStays => (
                "A leader stays, although its disk no longer writes anything.",
                "If one disk fails, the cluster continues.",
                42,
            ),
            Self::FoldForgets => (
                "A node merges old records, and forgets their first entry.",
                "A node keeps what it has acknowledged.",
                0,
            ),
            Self::EpochNotRaised => (
                "A new host starts a node without locking out the one before.",
                "Only one host at a time writes to a disk.",
                0,
            ),
            Self::EpochNotChecked => (
                "A disk accepts writes from a host that was replaced.",
                "Only one host at a time writes to a disk.",
                0,
            ),
        };
        Lesson {
            mistake,
            promise,
            seed,
        }
    }

    /// The bug with this name, such as `LeaseRead`.
    pub fn named(name: &str) -> Option<Self> {
        let is_it = |it: &&Self| format!("{it:?}") == name;
        Self::ALL.iter().find(is_it).copied()
    }
}

/// A mistake that a [client](crate::client) could make.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ClientBug {
    /// A retry gets a new sequence number, so nodes take it for a new write.
    NewSequenceForRetry,
    /// The answer to a write also confirms earlier ones that are still in flight.
    ConfirmsOpenWrites,
    /// A write that has timed out is reported as never sent.
    TimeoutMeansNotSent,
}

impl ClientBug {
    pub const ALL: &[Self] = &[
        Self::NewSequenceForRetry,
        Self::ConfirmsOpenWrites,
        Self::TimeoutMeansNotSent,
    ];
}

/// A rule of Raft that a puzzle takes out of the nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Rule {
    OneVote,
    StoredVote,
    StoredLog,
    ElectionRestriction,
    TermsBeforeLength,
    ConsistencyCheck,
    CommitOwnTerm,
    ConfirmedRead,
}

thread_local! {
    static PLANTED: Switch<Option<Bug>> = const { Switch::new(None) };
    static OMITTED: Switch<Option<Rule>> = const { Switch::new(None) };
    static IN_CLIENT: Switch<Option<ClientBug>> = const { Switch::new(None) };
}

/// Plants a bug in this thread, replacing the one before. `None` removes it.
pub fn plant(bug: Option<Bug>) {
    PLANTED.with(|planted| planted.set(bug));
}

/// The same for the clients of this thread.
pub fn plant_in_client(bug: Option<ClientBug>) {
    IN_CLIENT.with(|planted| planted.set(bug));
}

/// Takes a rule out of the nodes of this thread, and restores the one before.
pub fn omit(rule: Option<Rule>) {
    OMITTED.with(|omitted| omitted.set(rule));
}

pub(crate) fn omitted() -> Option<Rule> {
    OMITTED.with(Switch::get)
}

/// Whether this bug is planted in this thread.
pub fn is(bug: Bug) -> bool {
    PLANTED.with(Switch::get) == Some(bug)
}

/// Whether any [`Bug`] is planted in this thread, or a [`Rule`] omitted.
pub(crate) fn is_any() -> bool {
    PLANTED.with(Switch::get).is_some() || omitted().is_some()
}

pub(crate) fn is_in_client(bug: ClientBug) -> bool {
    IN_CLIENT.with(Switch::get) == Some(bug)
}
