//! Notices that the worker has slept, which happens when its tab is frozen or the computer sleeps.

use tabraft::node::Input;

use super::{Event, Host, Phase};
use crate::protocol::messages::{FromWorker, WorkerCall};

impl Host {
    /// Tells the node how much time it has missed. After a very long sleep the node ends instead, and the page restarts it
    /// from its disk.
    pub(super) fn wake_before(&mut self, event: &Event) {
        self.ticked_ms -= self.now.missed_sleep_ms;
        // Waking can send messages, which must not happen any more after these events.
        let is_fatal = matches!(event, Event::Fatal(_) | Event::WriteFailed(_));
        if is_fatal || self.is_paused || self.phase == Phase::Ended {
            return;
        }
        let (ticks, limits) = (self.missed_ticks(), self.settings.limits);
        if ticks < limits.sit_out_ticks.min(limits.step_down_ticks) {
            return;
        }
        // The page must not restart a node that is shutting down.
        let stays =
            self.phase == Phase::Running && !matches!(event, Event::Call(_, WorkerCall::Stop));
        if stays && ticks >= self.settings.reopen_ticks {
            let ms = self.slept_ms();
            return self.end(FromWorker::Overslept { ms });
        }
        self.wake();
    }

    /// A pause ends with this, too. The worker was awake then, so no pause is so long that the node must be restarted.
    pub(super) fn wake(&mut self) {
        let ticks = self.missed_ticks();
        self.ticked_ms = self.now.ticking_ms;
        self.note_missed_ticks(ticks);
        self.run_turn(Input::Woke { ticks }, None);
    }

    fn missed_ticks(&self) -> u64 {
        (self.slept_ms() / f64::from(self.tick_ms)) as u64
    }

    /// The time since the node last got its ticks, apart from what an idle node waits on purpose.
    fn slept_ms(&self) -> f64 {
        self.now.ticking_ms - self.ticked_ms - self.ticker.extra_ms()
    }
}
