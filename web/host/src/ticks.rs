//! Gives the node its ticks, when the [`Ticker`] says so.

use gloo_timers::callback::Timeout;
use tabraft::node::Input;
use tabraft::node::ticker::{Awaited, Ticker};

use super::replica::Replica;
use browser::clock::ticking_ms;
use model::recording::turn::Turn;

/// Nodes often start at once, and get a new tick at once. If they then ticked in step, they would split more votes.
pub(super) fn with_random_phase(tick_ms: u32) -> Ticker {
    Ticker::new(
        ticking_ms() - js_sys::Math::random() * f64::from(tick_ms),
        tick_ms,
    )
}

impl Replica {
    pub(super) fn set_timer(&self) {
        // With lossy links, fewer heartbeats would mean more elections.
        let may_wait = !self.0.net.has_faults() && self.0.backlog.borrow().is_none();
        let awaited = match may_wait {
            true => Awaited::by(&self.0.node.borrow()),
            false => Awaited::Tick,
        };
        let wait_ms = self.0.ticker.borrow_mut().plan(ticking_ms(), awaited);
        let me = self.clone();
        if let Some(life) = &mut *self.0.life.borrow_mut() {
            life.timer = Some(Timeout::new(wait_ms, move || me.on_timer()));
        }
    }

    pub(super) fn set_tick_ms(&self, tick_ms: u32) {
        if self.0.tick_ms.replace(tick_ms) != tick_ms {
            self.0.ticker.replace(with_random_phase(tick_ms));
            self.0.reacted_ms.set(ticking_ms());
            self.set_timer();
        }
    }

    fn on_timer(&self) {
        // While paused, ignore ticks, because a frozen tab's timers don't accumulate either.
        let runs = self.0.backlog.borrow().is_none() && self.lives() && self.wake();
        let ticks = self.0.ticker.borrow_mut().on_timer(ticking_ms());
        if runs {
            self.tick_silently(ticks - 1);
            self.step(Input::Tick, None);
            // The last request may have come while an older snapshot was being written. So ask again.
            if !self.0.awaiting_snapshot.borrow().is_empty() {
                self.input(Input::Snapshot);
            }
        }
        self.after_ticks();
    }

    /// Handles an input. If the node is idle, it first gets the ticks that it is owed.
    pub(super) fn step_on_time(&self, input: Input, sent: Option<Turn>) {
        let owed = self
            .0
            .ticker
            .borrow_mut()
            .on_input(ticking_ms(), &self.0.node.borrow(), &input);
        let Some(owed) = owed else {
            return self.step(input, sent);
        };
        self.tick_silently(owed);
        self.step(input, sent);
        // A node that has got work reports with its next tick, as a busy one does. Otherwise pages would
        // draw the first step of a write while the write needs the processor.
        if self.0.ticker.borrow().is_idle() {
            self.after_ticks();
        } else {
            self.set_timer();
        }
    }

    /// Gives ticks whose heartbeats aren't sent.
    fn tick_silently(&self, ticks: u32) {
        self.0.reacted_ms.set(ticking_ms());
        self.0.drops_heartbeats.set(true);
        (0..ticks).for_each(|_| self.step(Input::Tick, None));
        self.0.drops_heartbeats.set(false);
    }

    fn after_ticks(&self) {
        self.0.net.forget_clients();
        self.publish_points_if_due();
        self.publish_if_due();
        self.set_timer();
    }
}
