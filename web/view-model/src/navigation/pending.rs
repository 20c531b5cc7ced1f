//! What a replay waits for between its election or write and the moment when it is offered.

use super::page::{Page, Subject};
use super::{Navigation, Timer};

/// How long the nodes and the browser get to report what has just happened, in milliseconds. Nothing says that their reports
/// are complete, so a replay always waits this long.
const REPORTS_MS: u64 = 500;

/// A replay whose scenes haven't been made yet.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pending {
    pub subject: Subject,
    /// Whether it is about the first election that this tab has seen.
    pub is_first_election: bool,
    /// Runs while the nodes report.
    timer: Option<Timer>,
}

/// At most one election and one write are pending. A newer one replaces the older one of its kind.
#[derive(Default)]
pub(super) struct PendingReplays {
    pub election: Option<Pending>,
    pub write: Option<Pending>,
}

impl PendingReplays {
    pub fn on_timer(&mut self, timer: Timer) {
        for pending in self.election.iter_mut().chain(&mut self.write) {
            pending.timer.take_if(|own| *own == timer);
        }
    }
}

impl Navigation {
    pub(super) fn new_pending(&mut self, subject: Subject, is_first_election: bool) -> Pending {
        Pending {
            subject,
            is_first_election,
            timer: Some(self.start_timer(REPORTS_MS)),
        }
    }

    /// Offers the replays that have nothing left to wait for.
    pub(super) fn advance_pending(&mut self, page: &dyn Page) {
        let PendingReplays { election, write } = &mut self.replays.pending;
        let due = [election, write].map(|slot| slot.take_if(|pending| pending.timer.is_none()));
        for pending in due.into_iter().flatten() {
            self.offer_replay(pending, page);
        }
    }
}
