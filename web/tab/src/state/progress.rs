//! Shows the progress of long work.

use std::cell::RefCell;

use gloo_timers::future::TimeoutFuture;

use super::updates::Updates;
use model::{Update, Work};

pub struct Progress {
    updates: &'static Updates,
    work: RefCell<Option<Work>>,
}

/// Ends the work when it is dropped.
pub(crate) struct WorkGuard<'a>(&'a Progress);

impl Progress {
    pub(super) fn new(updates: &'static Updates) -> Self {
        Self {
            updates,
            work: RefCell::default(),
        }
    }

    pub fn get(&self) -> Option<Work> {
        self.work.borrow().clone()
    }

    pub(crate) fn begin(&self, what: &str) -> WorkGuard<'_> {
        self.set(what.into(), None);
        WorkGuard(self)
    }

    pub(crate) fn set(&self, what: String, done: Option<f64>) {
        self.work.replace(Some(Work { what, done }));
        self.updates.publish(Update::Progress);
    }

    /// Sets it, and lets the page draw it.
    pub(crate) async fn show(&self, what: &str, done: Option<f64>) {
        self.set(what.into(), done);
        TimeoutFuture::new(0).await;
    }
}

impl Drop for WorkGuard<'_> {
    fn drop(&mut self) {
        self.0.work.take();
        self.0.updates.publish(Update::Progress);
    }
}
