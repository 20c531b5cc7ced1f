//! Editions: how nodes and simulated clients behaved in earlier builds.
//!
//! A saved simulated run contains only its seed and what people did. To open it, the simulator
//! repeats it and compares a hash of every byte. So every `Change` that alters those bytes begins
//! a new edition, and a run is repeated without the changes that came after it.
//!
//! Only simulations go back. A release of the page or of a node's worker can't.

use crate::switch::Switch;

/// The edition of this build.
pub const CURRENT: u8 = 7;

/// What an edition has changed in this crate. Edition 5 also differs in the page's simulation, where
/// messages survive their sender.
#[derive(Clone, Copy)]
pub(crate) enum Change {
    /// What a successor decides leaves in the same turn.
    SuccessionInSameTurn,
    /// A follower asks for a read's index without waiting for its disk.
    ReadIndexSkipsDisk,
    /// A leader sends no entries to silent followers.
    SilentFollowers,
    /// A change of members that raft-rs has dropped doesn't count as pending.
    DroppedProposal,
    /// A candidate keeps early votes only if they are for its term.
    EarlyVotesOfTerm,
    /// A follower that wakes up may vote at once.
    VoteAfterSleep,
    /// A durable term or vote doesn't restart the timer of a node that has a leader.
    TimerKeepsRunning,
    /// Scenarios use [`crate::client`].
    RealClient,
    /// In scenarios, clients hear of leaders late, or find them by themselves.
    LateNews,
    /// In scenarios, idle nodes get several ticks at once, and clients take breaks.
    IdleNodes,
    /// A leader hands over to a voter that it still hears, if there is one.
    HandoverSkipsSilent,
    /// Without pre-vote, a node tells its term to a candidate that it doesn't know as a voter.
    NewVoterLearnsTerm,
    /// A node that starts leaves the entries that it had compacted on its disk.
    CompactsAtStart,
    /// A node that is told to keep fewer entries compacts its log at once.
    CompactsWhenConfigured,
    /// With the paper's rules, a leader whose disk hangs doesn't hand over.
    PaperHasNoDiskHandover,
    /// Some scenarios have flapping links, and some switch that handover off.
    FlappingAndHandoverInScenarios,
}

thread_local! {
    static EDITION: Switch<u8> = const { Switch::new(CURRENT) };
}

/// Makes everything in this thread behave as in this edition.
pub fn set(edition: u8) {
    EDITION.with(|current| current.set(edition));
}

/// The edition of this thread.
pub fn get() -> u8 {
    EDITION.with(Switch::get)
}

/// Whether this thread repeats a run from before a change.
pub(crate) fn replays_without(change: Change) -> bool {
    match change {
        Change::PaperHasNoDiskHandover | Change::FlappingAndHandoverInScenarios => get() < 7,
        Change::CompactsWhenConfigured => get() < 6,
        Change::CompactsAtStart => get() < 5,
        Change::LateNews
        | Change::IdleNodes
        | Change::HandoverSkipsSilent
        | Change::NewVoterLearnsTerm => get() < 4,
        Change::RealClient => get() < 3,
        _ => get() < 2,
    }
}
