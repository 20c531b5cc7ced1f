//! The time for which this page or worker has been running. All time limits count this time.
//!
//! A browser may freeze a tab, and a computer may sleep. Nobody can answer during such a suspension, so a limit on the
//! wall clock would expire and blame the cluster. A heartbeat notices suspensions, and this clock leaves them out.

use std::cell::Cell;

use futures_channel::mpsc;
use futures_util::StreamExt;
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use crate::clock::wall_ms;
use crate::next_turn::Turn;

const HEARTBEAT_MS: u32 = 500;
/// The heartbeat stops when nobody has read the clock for this long, so that an idle tab isn't woken.
const IDLE_MS: f64 = 60_000.0;
/// A longer gap between two heartbeats is a suspension. A hidden tab's timers fire only once a second.
const GAP_MAX_MS: f64 = 2_000.0;
/// A suspension counts as this much running time. So limits still expire in a browser that delays every heartbeat.
const SUSPENSION_COUNTS_MS: f64 = 250.0;
/// After a suspension, nodes may have to restart and elect a leader. A limit allows this much time for that.
const RECOVERY_MS: f64 = 5_000.0;
/// A timer and the wall clock may disagree by this much.
const TIMER_ERROR_MS: f64 = 20.0;

#[derive(Clone, Copy, Default)]
struct Clock {
    now_ms: f64,
    /// The wall clock's time when `now_ms` was updated.
    wall_ms: f64,
    /// The running time at the end of the last suspension.
    resumed_ms: f64,
    /// The running time at which somebody last read the clock.
    read_ms: f64,
    /// Without a heartbeat, a gap is no sign of a suspension.
    has_heartbeat: bool,
}

impl Clock {
    fn advanced_to(mut self, wall_ms: f64) -> Self {
        let gap_ms = (wall_ms - self.wall_ms).max(0.0);
        self.wall_ms = wall_ms;
        if self.has_heartbeat && gap_ms > GAP_MAX_MS {
            self.now_ms += SUSPENSION_COUNTS_MS;
            self.resumed_ms = self.now_ms;
        } else {
            self.now_ms += gap_ms;
        }
        self
    }

    fn left_ms(self, began_ms: f64, limit_ms: f64) -> f64 {
        let recovery_ms = limit_ms.min(RECOVERY_MS);
        let end_ms = began_ms + limit_ms;
        // Repeated suspensions must not postpone the end forever.
        let recovered_ms = self.resumed_ms.min(end_ms) + recovery_ms;
        end_ms.max(recovered_ms) - self.now_ms
    }
}

thread_local! {
    static CLOCK: Cell<Clock> = Cell::default();
}

/// The running time in milliseconds. It never goes back. Only differences within one page or worker have a meaning.
pub fn running_ms() -> f64 {
    read().now_ms
}

/// The milliseconds that are left of a limit that began at the running time `began_ms`; zero or less if it has expired.
///
/// After a suspension, the limit leaves five seconds, or its whole length if that is shorter.
pub fn left_ms(began_ms: f64, limit_ms: f64) -> f64 {
    read().left_ms(began_ms, limit_ms)
}

/// Waits until a limit of `limit_ms` has expired. Use this in place of a plain timer to give up on an answer.
pub async fn timeout(limit_ms: u32) {
    let began_ms = running_ms();
    let mut wait_ms = f64::from(limit_ms);
    loop {
        // A long limit reads the clock in between, which keeps the heartbeat going.
        TimeoutFuture::new(wait_ms.min(IDLE_MS / 2.0) as u32).await;
        wait_ms = left_ms(began_ms, limit_ms.into());
        if wait_ms <= TIMER_ERROR_MS {
            return;
        }
    }
}

fn read() -> Clock {
    let mut clock = CLOCK.get().advanced_to(wall_ms());
    clock.read_ms = clock.now_ms;
    if !clock.has_heartbeat {
        clock.has_heartbeat = true;
        spawn_local(run_heartbeat());
    }
    CLOCK.set(clock);
    clock
}

/// Updates the clock regularly, until nobody reads it any more.
async fn run_heartbeat() {
    let (sender, mut turns) = mpsc::unbounded();
    let turn = Turn::new(move || _ = sender.unbounded_send(()));
    while CLOCK.get().now_ms - CLOCK.get().read_ms < IDLE_MS {
        // In a hidden tab, Chromium runs a chain of timers only once a minute. A message in between breaks the chain.
        if turn.as_ref().is_ok_and(|turn| turn.ask().is_ok()) {
            turns.next().await;
        }
        TimeoutFuture::new(HEARTBEAT_MS).await;
        CLOCK.set(CLOCK.get().advanced_to(wall_ms()));
    }
    CLOCK.set(Clock {
        has_heartbeat: false,
        ..CLOCK.get()
    });
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    const SUSPENSION_MS: f64 = 35_000.0;

    /// What is left of a limit after heartbeats with these gaps between them.
    fn left_after(limit_ms: f64, gaps_ms: &[f64]) -> f64 {
        let mut clock = Clock {
            has_heartbeat: true,
            ..Clock::default()
        };
        for gap_ms in gaps_ms {
            clock = clock.advanced_to(clock.wall_ms + gap_ms);
        }
        clock.left_ms(0.0, limit_ms)
    }

    #[test]
    fn the_slow_heartbeat_of_a_hidden_tab_counts_in_full() {
        assert_eq!(left_after(30_000.0, &[1_500.0; 20]), 0.0);
    }

    #[test]
    fn a_suspension_hardly_counts() {
        assert_eq!(left_after(30_000.0, &[1_000.0, SUSPENSION_MS]), 28_750.0);
    }

    #[test]
    fn a_limit_that_was_about_to_expire_leaves_time_to_recover() {
        let gaps_ms = [[1_000.0; 29].as_slice(), &[SUSPENSION_MS]].concat();
        assert_eq!(left_after(30_000.0, &gaps_ms), RECOVERY_MS);
        assert_eq!(left_after(1_000.0, &[700.0, SUSPENSION_MS]), 1_000.0);
    }

    #[test]
    fn a_limit_expires_even_if_every_heartbeat_is_late() {
        assert_eq!(left_after(5_000.0, &[SUSPENSION_MS; 40]), 0.0);
    }

    #[test]
    fn a_wall_clock_that_is_set_back_adds_no_time() {
        assert_eq!(left_after(1_000.0, &[500.0, -SUSPENSION_MS, 500.0]), 0.0);
    }
}
