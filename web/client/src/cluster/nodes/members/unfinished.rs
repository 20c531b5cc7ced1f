//! Remembers membership changes that didn't finish in time.
//!
//! A call that runs out of time may have started a node, or asked the leader for a change that is made
//! later. When the caller repeats the call, it continues where the first one stopped. It doesn't start a
//! second node, and doesn't fail because the change has already been made.

use crate::cluster::nodes::Nodes;
use browser::clock::wall_ms;
use model::{ApiError, Code};

/// How many are remembered. The oldest is forgotten first.
const UNFINISHED_MAX: usize = 100;
/// How long a repeated call still returns the result of a change that has finished since, in milliseconds.
const ANSWER_MS: f64 = 60_000.0;

/// A change that was started.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Begun {
    Add { id: u64, learner: bool },
    Replace { id: u64, new: u64, votes: bool },
    Promote(u64),
    Remove(u64),
}

impl Begun {
    /// The node that is being added or changed.
    fn node(self) -> u64 {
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
            Self::Replace { id, .. } => format!("replace({id})"),
            Self::Promote(id) => format!("promote({id})"),
            Self::Remove(id) => format!("removeNode({id})"),
        }
    }
}

/// Changes that this tab started but didn't see finish, and when their calls gave up, in milliseconds.
#[derive(Default)]
pub struct Unfinished(Vec<(f64, Begun)>);

impl Unfinished {
    fn leave(&mut self, now_ms: f64, begun: Begun) {
        self.0.retain(|(_, known)| *known != begun);
        if self.0.len() == UNFINISHED_MAX {
            self.0.remove(0);
        }
        self.0.push((now_ms, begun));
    }

    /// Removes and returns the newest change that `wanted` accepts, so that only one call continues it.
    fn take(&mut self, wanted: impl Fn(f64, Begun) -> bool) -> Option<Begun> {
        let found = self.0.iter().rposition(|(ms, begun)| wanted(*ms, *begun));
        found.map(|at| self.0.remove(at).1)
    }
}

impl Nodes {
    /// Finds the unfinished change that the same call had started.
    pub(crate) fn take_up(&self, wanted: impl Fn(Begun) -> bool) -> Option<Begun> {
        let mut unfinished = self.0.unfinished.borrow_mut();
        unfinished.take(|_, begun| wanted(begun))
    }

    /// The node that a call of `addNode` without an id should continue with. This tab has started to add
    /// it, and it either isn't done or was done only recently. `is_done` tells which.
    pub(crate) fn take_up_addition(
        &self,
        as_learner: bool,
        is_done: impl Fn(u64) -> bool,
    ) -> Option<u64> {
        let now = wall_ms();
        let wanted = |ms: f64, begun: Begun| match begun {
            Begun::Add { id, learner } => {
                learner == as_learner && (now - ms < ANSWER_MS || !is_done(id))
            }
            _ => false,
        };
        let mut unfinished = self.0.unfinished.borrow_mut();
        unfinished.take(wanted).map(Begun::node)
    }

    /// Remembers an unfinished change, and adds to the error how to continue.
    pub(crate) fn left(&self, begun: Begun, error: ApiError) -> ApiError {
        if is_final(&error) {
            return error;
        }
        self.0.unfinished.borrow_mut().leave(wall_ms(), begun);
        ApiError {
            message: format!(
                "{} To continue, try again; in a script, call {}.",
                error.message,
                begun.call()
            ),
            node: Some(begun.node()),
            ..error
        }
    }

    /// Returns the result of a call that was continuing a change. If it failed early, the change is still
    /// unfinished.
    ///
    /// # Errors
    /// Those of the call.
    pub(crate) fn still_begun<T>(
        &self,
        begun: Option<Begun>,
        done: Result<T, ApiError>,
    ) -> Result<T, ApiError> {
        match (done, begun) {
            (Err(error), Some(begun)) if error.node.is_none() => Err(self.left(begun, error)),
            (done, _) => done,
        }
    }

    /// Forgets unfinished changes of a node that has been changed by another call.
    pub(crate) fn forget_unfinished(&self, id: u64) {
        let mut unfinished = self.0.unfinished.borrow_mut();
        unfinished.0.retain(|(_, begun)| begun.node() != id);
    }
}

/// Whether the same call would always fail again.
fn is_final(error: &ApiError) -> bool {
    const CODES: [Code; 9] = [
        Code::AlreadyMember,
        Code::BadArgument,
        Code::Damaged,
        Code::ForeignData,
        Code::Forgotten,
        Code::IdUsed,
        Code::LastVoter,
        Code::NotMember,
        Code::Removed,
    ];
    CODES.contains(&error.code)
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    #[test]
    fn what_was_left_is_taken_up_once() {
        let mut unfinished = Unfinished::default();
        let (four, five) = (Begun::Promote(4), Begun::Promote(5));
        unfinished.leave(1.0, four);
        unfinished.leave(2.0, five);
        unfinished.leave(3.0, four);
        assert_eq!(unfinished.take(|_, _| true), Some(four));
        assert_eq!(unfinished.take(|_, _| true), Some(five));
        assert_eq!(unfinished.take(|_, _| true), None);
        for id in 0..200 {
            unfinished.leave(0.0, Begun::Remove(id));
        }
        assert_eq!(unfinished.0.len(), UNFINISHED_MAX);
        assert_eq!(unfinished.take(|_, it| it == Begun::Remove(99)), None);
    }
}
