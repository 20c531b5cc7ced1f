//! Handles a worker's sleep, which happens when its tab is frozen or the computer sleeps.

use tabraft::node::Input;

use super::replica::Replica;
use super::to_page::send;
use browser::clock;
use model::protocol::messages::FromWorker;

impl Replica {
    /// Tells the node how much time it has missed, before it handles anything else. Returns `false` if that
    /// was so long that the node has ended and must be reopened from its disk.
    pub(super) fn wake(&self) -> bool {
        let slept_ms = self.slept_ms();
        let settings = self.0.settings.get();
        let ticks = self.ticks_in(slept_ms);
        if ticks
            < settings
                .limits
                .sit_out_ticks
                .min(settings.limits.step_down_ticks)
        {
            return true;
        }
        if ticks >= settings.reopen_ticks {
            self.end();
            self.0.disk.close();
            send(&FromWorker::Overslept { ms: slept_ms });
            return false;
        }
        self.woke(ticks);
        true
    }

    /// Like [`Replica::wake`], but after a pause that the user asked for. The worker was awake, so the
    /// node needn't be reopened, however long the pause was.
    pub(super) fn wake_from_pause(&self) {
        let ticks = self.ticks_in(self.slept_ms());
        self.woke(ticks);
    }

    /// Whether the node slept so long that it must be reopened from its disk.
    pub(super) fn has_overslept(&self) -> bool {
        self.ticks_in(self.slept_ms()) >= self.0.settings.get().reopen_ticks
    }

    /// Milliseconds since the node last got its ticks, apart from what an idle node waits on purpose.
    fn slept_ms(&self) -> f64 {
        let missed_ms = clock::missed_sleep_ms();
        clock::ticking_ms() - self.0.reacted_ms.get() - self.0.ticker.borrow().extra_ms()
            + missed_ms
    }

    fn ticks_in(&self, ms: f64) -> u64 {
        (ms / f64::from(self.0.tick_ms.get())) as u64
    }

    fn woke(&self, ticks: u64) {
        self.0.reacted_ms.set(clock::ticking_ms());
        self.0.node.borrow_mut().handle(Input::Woke { ticks });
        self.act();
    }
}
