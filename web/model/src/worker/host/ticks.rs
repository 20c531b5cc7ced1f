//! Gives the node its ticks when the [`Ticker`] says so. An idle node gets several at once.

use fastrand::Rng;
use tabraft::node::Input;
use tabraft::node::ticker::{Awaited, Ticker};

use super::{Action, Host, Now};
use crate::recording::turn::Cause;

/// Nodes often start at once, and get a new tick at once. If they then ticked in step, they would split more votes.
pub(super) fn with_random_phase(now: Now, tick_ms: u32, random: &mut Rng) -> Ticker {
    Ticker::new(now.ticking_ms - random.f64() * f64::from(tick_ms), tick_ms)
}

impl Host {
    pub(super) fn on_timer(&mut self) {
        let ticks = self.ticker.on_timer(self.now.ticking_ms);
        // A paused node loses its ticks, because a frozen tab's timers don't accumulate either.
        if !self.is_paused {
            self.tick_silently(ticks - 1);
            self.run_turn(Input::Tick, None);
            // The last call may have come while an older snapshot was being written. So ask again.
            if !self.snapshot_calls.is_empty() {
                self.submit(Input::Snapshot);
            }
        }
        self.publish_if_due();
        self.set_timer();
    }

    /// Gives the node an input. An idle node first gets the ticks that it is owed.
    pub(super) fn run_turn_after_owed_ticks(&mut self, input: Input, cause: Option<Cause>) {
        let Some(owed) = self
            .ticker
            .on_input(self.now.ticking_ms, &self.node, &input)
        else {
            return self.run_turn(input, cause);
        };
        self.tick_silently(owed);
        self.run_turn(input, cause);
        // A node that has got work reports with its next tick, as a busy one does. Otherwise pages would
        // draw the first step of a write while the write needs the processor.
        if self.ticker.is_idle() {
            self.publish_if_due();
        }
        self.set_timer();
    }

    /// Gives ticks whose heartbeats aren't sent.
    fn tick_silently(&mut self, ticks: u32) {
        self.ticked_ms = self.now.ticking_ms;
        self.drops_heartbeats = true;
        (0..ticks).for_each(|_| self.run_turn(Input::Tick, None));
        self.drops_heartbeats = false;
    }

    pub(super) fn set_timer(&mut self) {
        // With lossy links, fewer heartbeats would mean more elections.
        let awaited = if self.link_faults.links.is_empty() && !self.is_paused {
            Awaited::by(&self.node)
        } else {
            Awaited::Tick
        };
        let wait_ms = self.ticker.plan(self.now.ticking_ms, awaited);
        let at_ms = self.now.ticking_ms + f64::from(wait_ms);
        self.act(Action::SetTimer { at_ms });
    }

    pub(super) fn set_tick_ms(&mut self, tick_ms: u32) {
        if std::mem::replace(&mut self.tick_ms, tick_ms) == tick_ms {
            return;
        }
        self.ticker = with_random_phase(self.now, tick_ms, &mut self.random);
        // Otherwise the rest of a long tick could count as a sleep of many short ones. A pause must still count.
        if !self.is_paused {
            self.ticked_ms = self.now.ticking_ms;
        }
        self.set_timer();
    }
}
