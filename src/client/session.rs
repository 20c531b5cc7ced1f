//! The client's half of a session: it numbers the writes. [`crate::kv::session`] is the other half.

use std::collections::VecDeque;

use super::window::REQUESTS_MAX;
use crate::planted::{self, ClientBug};

#[derive(Default)]
pub(super) struct Session {
    state: State,
    /// The lowest sequence number whose call hasn't ended. Nodes keep their answers from there on.
    finished_below: u64,
    /// For each write from there on, whether its call has ended.
    finished: VecDeque<bool>,
    /// How many sessions there have been.
    pub opened: u64,
}

#[derive(Clone, Copy, Default, PartialEq)]
enum State {
    #[default]
    Closed,
    Opening,
    Open(u64),
}

impl Session {
    /// Returns whether a session must be requested, which then counts as done.
    pub fn begin_opening(&mut self) -> bool {
        let is_needed = self.state == State::Closed;
        if is_needed {
            self.state = State::Opening;
        }
        is_needed
    }

    pub fn is_opening(&self) -> bool {
        self.state == State::Opening
    }

    /// Whether the call of any write in this session hasn't ended.
    pub fn has_open_writes(&self) -> bool {
        !self.finished.is_empty()
    }

    pub fn open(&mut self, id: u64) {
        debug_assert!(self.is_opening(), "no session was requested");
        debug_assert!(!self.has_open_writes());
        self.state = State::Open(id);
        self.finished_below = 1;
        self.opened += 1;
    }

    pub fn close(&mut self) {
        self.state = State::Closed;
        self.finished.clear();
    }

    /// Closes the session, unless it has been replaced already.
    pub fn expire(&mut self, id: u64) {
        if self.state == State::Open(id) {
            self.close();
        }
    }

    /// Whether the next write would be so far ahead of the oldest that nodes can't keep all
    /// answers.
    pub fn is_full(&self) -> bool {
        self.finished.len() >= REQUESTS_MAX
    }

    /// The session and the sequence number for a new write. `None` if it must wait.
    pub fn next_write(&mut self) -> Option<(u64, u64)> {
        let State::Open(id) = self.state else {
            return None;
        };
        (!self.is_full()).then(|| {
            self.finished.push_back(false);
            (id, self.finished_below + self.finished.len() as u64 - 1)
        })
    }

    /// A write was answered or given up. It is never sent again.
    pub fn finish_write(&mut self, session: u64, seq: u64) {
        if self.state == State::Open(session)
            && let Some(offset) = seq.checked_sub(self.finished_below)
            && let Some(finished) = self.finished.get_mut(offset as usize)
        {
            *finished = true;
            if planted::is_in_client(ClientBug::ConfirmsOpenWrites) {
                self.finished
                    .range_mut(..offset as usize)
                    .for_each(|earlier| *earlier = true);
            }
            while self.finished.pop_front_if(|finished| *finished).is_some() {
                self.finished_below += 1;
            }
        }
    }

    /// Which answers of a session the nodes may discard. None, if it has been replaced.
    pub fn finished_below(&self, session: u64) -> u64 {
        if self.state == State::Open(session) {
            self.finished_below
        } else {
            0
        }
    }
}
