//! Messages that the page must show: a bad URL parameter, no IndexedDB, storage full, ...

use super::Cluster;
use model::Update;

/// Shown until the user dismisses it, or until its cause is gone.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Notice {
    sentence: String,
    cause: Option<Cause>,
}

/// A cause that goes away without the user's help.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Cause {
    /// Another tab is deleting everything.
    Reset,
    /// etcd requires this page to sign in.
    SignIn,
    /// The room can't be reached, or has no cluster yet.
    Room,
}

impl From<String> for Notice {
    fn from(sentence: String) -> Self {
        Self {
            sentence,
            cause: None,
        }
    }
}

impl Cluster {
    pub fn notices(&self) -> Vec<String> {
        let notices = self.0.notices.borrow();
        notices.iter().map(|it| it.sentence.clone()).collect()
    }

    pub fn dismiss_notice(&self, n: usize) {
        let mut notices = self.0.notices.borrow_mut();
        if n < notices.len() {
            notices.remove(n);
        }
        drop(notices);
        self.tell(Update::Notices);
    }

    pub fn notice(&self, sentence: String) {
        self.add_notice(sentence.into());
    }

    /// Shows a notice until [`Cluster::end_notice`] is called with its cause.
    pub(super) fn notice_while(&self, cause: Cause, sentence: &str) {
        self.add_notice(Notice {
            sentence: sentence.to_owned(),
            cause: Some(cause),
        });
    }

    /// Hides the notices with this cause.
    pub(super) fn end_notice(&self, cause: Cause) {
        let mut notices = self.0.notices.borrow_mut();
        notices.retain(|it| it.cause != Some(cause));
        drop(notices);
        self.tell(Update::Notices);
    }

    /// Shows a notice, unless the same one is shown already.
    fn add_notice(&self, notice: Notice) {
        let mut notices = self.0.notices.borrow_mut();
        if !notices.contains(&notice) {
            notices.push(notice);
        }
        drop(notices);
        self.tell(Update::Notices);
    }
}
