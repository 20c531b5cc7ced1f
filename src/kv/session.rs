//! Client sessions. They apply every write exactly once, however often it is retried across leaders
//! (Raft thesis, section 6.3).
//!
//! A session keeps the answer to each write until the client confirms that it has received it. A
//! retry gets the stored answer and is not applied again. The writes of a session may arrive in any
//! order, because a client has many in flight and may retry each of them separately.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::command::{Outcome, Refusal};
use super::store::Applied;
use super::{SESSION_WINDOW_MAX, SESSIONS_MAX};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Session {
    /// Answers to writes below this sequence number have been discarded.
    answered_below: u64,
    /// Index of the last entry that used the session.
    used_at: u64,
    answers: BTreeMap<u64, Applied>,
}

/// All sessions. The key is the index of the entry that opened the session.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sessions(BTreeMap<u64, Session>);

/// What to do with a write, based on its sequence number.
pub enum Admission {
    /// Not applied before.
    New,
    /// Already applied, with this result.
    Again(Applied),
    Refused(Refusal),
}

/// What the session table knows about one write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WriteState {
    /// The write was applied, with this result.
    Applied(Applied),
    /// The write has not been applied. It would be applied if it were committed now.
    Awaited,
    /// The client no longer waits for the write, so any further copy is ignored. The table doesn't say whether it was applied before.
    Ended,
    /// The table has no such session.
    NoSession,
}

impl Sessions {
    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Opens a session with the id `index`. If there are too many, drops the one that was idle for
    /// longest.
    pub fn open(&mut self, index: u64) {
        if self.0.len() >= SESSIONS_MAX
            && let Some(idle) = self
                .0
                .iter()
                .min_by_key(|(_, s)| s.used_at)
                .map(|(id, _)| *id)
        {
            self.0.remove(&idle);
        }
        let session = Session {
            answered_below: 1,
            used_at: index,
            answers: BTreeMap::new(),
        };
        self.0.insert(index, session);
    }

    /// Looks up write `seq` of a session. Also discards the answers that the client has confirmed.
    pub fn admit(&mut self, session: u64, seq: u64, answered_below: u64, index: u64) -> Admission {
        let Some(session) = self.0.get_mut(&session) else {
            return Admission::Refused(Refusal::SessionExpired);
        };
        session.used_at = index;
        if answered_below > session.answered_below {
            session.answered_below = answered_below;
            session.answers = session.answers.split_off(&answered_below);
        }
        if seq < session.answered_below {
            return Admission::Refused(Refusal::Answered);
        }
        if let Some(applied) = session.answers.get(&seq) {
            return Admission::Again(*applied);
        }
        if session.answers.len() >= SESSION_WINDOW_MAX {
            return Admission::Refused(Refusal::WindowFull);
        }
        Admission::New
    }

    pub(super) fn write_state(&self, session: u64, seq: u64) -> WriteState {
        let Some(session) = self.0.get(&session) else {
            return WriteState::NoSession;
        };
        match session.answers.get(&seq) {
            Some(applied) => WriteState::Applied(*applied),
            None if seq < session.answered_below => WriteState::Ended,
            None => WriteState::Awaited,
        }
    }

    /// Stores the answer to a write for which [`Sessions::admit`] returned [`Admission::New`].
    pub fn keep(&mut self, session: u64, seq: u64, applied: Applied) {
        if let Some(session) = self.0.get_mut(&session) {
            let earlier = session.answers.insert(seq, applied);
            debug_assert_eq!(earlier, None, "write {seq} was applied twice");
            debug_assert!(seq >= session.answered_below);
            debug_assert!(session.answers.len() <= SESSION_WINDOW_MAX);
        }
    }
}

impl From<Refusal> for Outcome {
    fn from(refusal: Refusal) -> Self {
        Outcome::Refused(refusal)
    }
}
