//! Gives the node its ticks when the [`Ticker`] says so. An idle node gets several at once.

use fastrand::Rng;
use tabraft::node::Input;
use tabraft::node::ticker::{Awaited, Ticker};

use super::observe::Unpublished;
use super::{Action, Host, Now};
use crate::recording::turn::Cause;

/// Nodes often start at once, and get a new tick at once. If they then ticked in step, they would split more votes.
pub(super) fn with_random_phase(now: Now, tick_ms: u32, random: &mut Rng) -> Ticker {
    Ticker::new(now.ticking_ms - random.f64() * f64::from(tick_ms), tick_ms).idle_through_writes()
}

impl Host {
    pub(super) fn on_timer(&mut self) {
        self.timer_ms = None;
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
        let is_heartbeat = input.is_heartbeat();
        self.tick_silently(owed);
        self.run_turn(input, cause);
        match (self.ticker.is_idle(), is_heartbeat) {
            (true, true) => self.publish_if_due(),
            (true, false) => self.publish_during_work(),
            (false, _) => {}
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
        let may_wait = self.link_faults.links.is_empty() && !self.is_paused;
        let awaited = match (Awaited::by(&self.node), self.unpublished_events()) {
            (awaited, Unpublished::None) if may_wait => awaited,
            // The leader's next entries or heartbeat usually come sooner, and the events are published then.
            (Awaited::LeadersHeartbeat, Unpublished::New) if may_wait => Awaited::SecondTick,
            _ => Awaited::Tick,
        };
        let now_ms = self.now.ticking_ms;
        let at_ms = now_ms + f64::from(self.ticker.plan(now_ms, awaited));
        // A timer that is set anew for each input might never fire under load.
        let is_set = |old_ms: f64| (old_ms.max(now_ms) - at_ms).abs() < 1.0;
        if !self.timer_ms.is_some_and(is_set) {
            self.timer_ms = Some(at_ms);
            self.act(Action::SetTimer { at_ms });
        }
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
