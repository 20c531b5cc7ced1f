//! A checker that tries every order. It is slow, but simple enough to trust. The real checker is
//! compared with it.

use bytes::Bytes;
use tabraft::check::linear::{Call, Operation, Return};

type State = Option<Bytes>;

/// Whether any order explains the history of one key, which was absent at first.
pub fn explains(history: &[Operation]) -> bool {
    step(history, &mut vec![false; history.len()], &None)
}

fn step(history: &[Operation], done: &mut [bool], state: &State) -> bool {
    let left = |n: usize, done: &[bool]| !done[n] && history[n].returned.is_some();
    if !(0..history.len()).any(|n| left(n, done)) {
        return true;
    }
    for n in 0..history.len() {
        // This operation can't be next if another one that is left returned before it was invoked.
        let before = |m: usize| {
            let returned = history[m].returned.as_ref();
            left(m, done) && returned.is_some_and(|r| r.at < history[n].invoked)
        };
        if done[n] || (0..history.len()).any(before) {
            continue;
        }
        let (answer, next) = apply(&history[n].call, state);
        let fits = history[n]
            .returned
            .as_ref()
            .is_none_or(|returned| returned.answer == answer);
        if fits {
            done[n] = true;
            if step(history, done, &next) {
                return true;
            }
            done[n] = false;
        }
    }
    false
}

/// Returns the answer that a single copy of the data gives, and its new state.
pub fn apply(call: &Call, state: &State) -> (Return, State) {
    match call {
        Call::Put { value } => (Return::Put, Some(value.clone())),
        Call::Delete => {
            let existed = state.is_some();
            (Return::Deleted { existed }, None)
        }
        Call::Cas { expected, value } if expected == state => {
            (Return::Swapped(true), Some(value.clone()))
        }
        Call::Cas { .. } => (Return::Swapped(false), state.clone()),
        Call::Get => (Return::Value(state.clone()), state.clone()),
    }
}
