//! Messages that the page must show: a bad URL parameter, no IndexedDB, storage full, ...

use std::cell::RefCell;

use super::updates::Updates;
use model::Update;

/// A cause that goes away without the user's help.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cause {
    /// Another tab is deleting everything.
    Reset,
    /// etcd requires this page to sign in.
    SignIn,
    /// The room can't be reached, or has no cluster yet.
    Room,
    /// This member could not be started.
    Start(u64),
}

/// Each is shown until the user dismisses it, or until its cause is gone.
pub struct Notices {
    updates: &'static Updates,
    list: RefCell<Vec<(String, Option<Cause>)>>,
}

impl Notices {
    pub(super) fn new(updates: &'static Updates) -> Self {
        Self {
            updates,
            list: RefCell::default(),
        }
    }

    pub fn list(&self) -> Vec<String> {
        self.list
            .borrow()
            .iter()
            .map(|(sentence, _)| sentence.clone())
            .collect()
    }

    pub fn add(&self, sentence: String) {
        self.insert((sentence, None));
    }

    pub(crate) fn add_with_cause(&self, cause: Cause, sentence: &str) {
        self.insert((sentence.to_owned(), Some(cause)));
    }

    fn insert(&self, notice: (String, Option<Cause>)) {
        let mut list = self.list.borrow_mut();
        if !list.contains(&notice) {
            list.push(notice);
        }
        self.updates.publish(Update::Notices);
    }

    pub fn dismiss(&self, position: usize) {
        let mut list = self.list.borrow_mut();
        if position < list.len() {
            list.remove(position);
        }
        self.updates.publish(Update::Notices);
    }

    pub(crate) fn remove_cause(&self, cause: Cause) {
        let removed = self
            .list
            .borrow_mut()
            .extract_if(.., |(_, other)| *other == Some(cause))
            .count();
        if removed > 0 {
            self.updates.publish(Update::Notices);
        }
    }
}
