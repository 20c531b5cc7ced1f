//! Remembers changes that didn't finish in time.
//!
//! A call that runs out of time may have started a node, or proposed a change that is committed
//! later. When the caller repeats the call, it continues where the first one stopped. It doesn't
//! start a second node, and doesn't fail because the change has already been made.

use crate::{ApiError, Code};

/// How many are remembered. The oldest is forgotten first.
const UNFINISHED_MAX: usize = 100;
/// How long a repeated call returns the result of a change that has finished since, in
/// milliseconds.
const RESULT_MS: f64 = 60_000.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Begun {
    Add { id: u64, learner: bool },
    Replace { old: u64, new: u64, votes: bool },
    Promote(u64),
    Remove(u64),
}

impl Begun {
    /// The node that is being added or changed.
    pub fn node(self) -> u64 {
        match self {
            Self::Add { id, .. } | Self::Promote(id) | Self::Remove(id) => id,
            Self::Replace { new, .. } => new,
        }
    }

    /// The call that continues it.
    fn call(self) -> String {
        match self {
            Self::Add { id, learner: false } => format!("addNode({id})"),
            Self::Add { id, learner: true } => format!("addNode({id}, {{learner: true}})"),
            Self::Replace { old, .. } => format!("replace({old})"),
            Self::Promote(id) => format!("promote({id})"),
            Self::Remove(id) => format!("removeNode({id})"),
        }
    }
}

/// The changes that a tab began but didn't see finish, each with the time when it gave up.
#[derive(Default)]
pub struct Unfinished(Vec<(f64, Begun)>);

impl Unfinished {
    /// Remembers a change unless it would always fail again, and says in the error how to continue.
    pub(super) fn add(&mut self, now_ms: f64, begun: Begun, error: ApiError) -> ApiError {
        use Code::*;
        if let AlreadyMember | BadArgument | Damaged | ForeignData | Forgotten | IdUsed
        | LastVoter | NotMember | Removed = error.code
        {
            return error;
        }
        self.0.retain(|(_, known)| *known != begun);
        if self.0.len() == UNFINISHED_MAX {
            self.0.remove(0);
        }
        self.0.push((now_ms, begun));
        ApiError {
            message: format!("{} To continue, try again.", error.message),
            remedy: Some(begun.call().into()),
            node: Some(begun.node()),
            past: error.past.map(|past| past + " To continue, try again."),
            ..error
        }
    }

    /// Removes the newest change that `wanted` accepts, so that only one call continues it.
    pub(super) fn take(&mut self, wanted: impl Fn(f64, Begun) -> bool) -> Option<Begun> {
        let found = self.0.iter().rposition(|(ms, begun)| wanted(*ms, *begun));
        found.map(|at| self.0.remove(at).1)
    }

    /// A call without an id continues an addition that isn't done, or was given up only recently.
    pub(super) fn take_addition(
        &mut self,
        now_ms: f64,
        wanted: Option<u64>,
        as_learner: bool,
        is_done: impl Fn(u64) -> bool,
    ) -> Option<Begun> {
        self.take(|ms, begun| match begun {
            Begun::Add { id, learner } if learner == as_learner => wanted
                .map_or(now_ms - ms < RESULT_MS || !is_done(id), |wanted| {
                    wanted == id
                }),
            _ => false,
        })
    }

    /// Forgets the unfinished changes of all other nodes.
    pub(super) fn retain(&mut self, is_kept: impl Fn(u64) -> bool) {
        self.0.retain(|(_, begun)| is_kept(begun.node()));
    }
}

#[test]
fn only_the_newest_are_remembered() {
    let mut unfinished = Unfinished::default();
    for id in (0..200).chain([150]) {
        unfinished.add(0.0, Begun::Remove(id), ApiError::late(id));
    }
    assert_eq!(unfinished.0.len(), UNFINISHED_MAX);
    assert_eq!(unfinished.take(|_, _| true), Some(Begun::Remove(150)));
    assert_eq!(
        unfinished.take(|_, begun| [99, 150].contains(&begun.node())),
        None
    );
}
