//! Messages that the page must show: a bad URL parameter, no IndexedDB, storage full, ...

use std::cell::RefCell;

use super::updates::Updates;
use model::api::notice::{Cause, Notice};
use model::{ApiError, Update};

/// Each is shown until the user dismisses it, or until its cause is gone.
pub struct Notices {
    updates: &'static Updates,
    list: RefCell<Vec<Notice>>,
}

impl Notices {
    pub(super) fn new(updates: &'static Updates) -> Self {
        Self {
            updates,
            list: RefCell::default(),
        }
    }

    pub fn list(&self) -> Vec<Notice> {
        self.list.borrow().clone()
    }

    pub fn add_error(&self, error: &ApiError) {
        self.add(Cause::Error(error.code), &error.message);
    }

    pub fn add(&self, cause: Cause, text: &str) {
        let notice = Notice {
            cause,
            text: text.to_owned(),
        };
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
            .extract_if(.., |notice| notice.cause == cause)
            .count();
        if removed > 0 {
            self.updates.publish(Update::Notices);
        }
    }
}
