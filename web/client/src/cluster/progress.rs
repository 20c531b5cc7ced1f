//! Shows the progress of long work.

use gloo_timers::future::TimeoutFuture;

use super::Cluster;
use model::{Update, Work};

impl Cluster {
    /// The long-running work in progress, if any.
    pub fn progress(&self) -> Option<Work> {
        self.0.work.borrow().clone()
    }

    /// Shows that long work is in progress until the result is dropped.
    pub(crate) fn work(&self, what: &str) -> AtWork {
        self.note_work(what.into(), None);
        AtWork(self.clone())
    }

    /// Shows the progress of long work, and lets the page draw it.
    pub(crate) async fn set_work(&self, what: &str, done: Option<f64>) {
        self.note_work(what.into(), done);
        TimeoutFuture::new(0).await;
    }

    pub(crate) fn note_work(&self, what: String, done: Option<f64>) {
        *self.0.work.borrow_mut() = Some(Work { what, done });
        self.tell(Update::Progress);
    }
}

/// Long work in progress.
pub struct AtWork(Cluster);

impl Drop for AtWork {
    fn drop(&mut self) {
        *self.0.0.work.borrow_mut() = None;
        self.0.tell(Update::Progress);
    }
}
