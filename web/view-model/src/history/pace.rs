//! Measures how fast this tab's calls are answered, over a window of the last few seconds.

use std::collections::VecDeque;

/// The window for both figures.
pub(super) const WINDOW_MS: f64 = 3_000.0;
/// Writes are counted in slices of this length, so that memory use doesn't grow with the rate.
const SLICE_MS: f64 = 100.0;
/// How many latencies are kept for the median. Under load, these are only the latest of the window.
const LATENCIES_MAX: usize = 1_024;

/// Stands for a latency that isn't known. So does any other negative one.
pub const UNKNOWN_MS: f64 = -1.0;

/// The figures in the bar.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Pace {
    pub writes_per_s: f64,
    /// The median latency of writes, or `None` if there was no write in the window.
    pub median_ms: Option<f64>,
}

/// The writes acknowledged between two calls of [`Meter::tally`].
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Tally {
    pub writes: u64,
    /// Median and maximum latency in milliseconds, or 0 without any write. The median may be [`UNKNOWN_MS`].
    pub median_ms: f64,
    pub slowest_ms: f64,
}

#[derive(Debug, Default)]
pub struct Meter {
    /// (start of the slice, writes acknowledged in it)
    slices: VecDeque<(f64, u32)>,
    /// (time of the answer, latency)
    latencies: VecDeque<(f64, f64)>,
    /// Since the last tally. The median is added at the end.
    tally: Tally,
    /// The latencies since the last tally. Under load, these are only the latest.
    taken_ms: Vec<f64>,
}

impl Meter {
    /// Counts an acknowledged call. A negative latency is unknown, because the tab was blocked or its clock was set back.
    pub fn done(&mut self, now_ms: f64, write: bool, latency_ms: f64) {
        if write {
            match self.slices.back_mut() {
                Some((start, count)) if now_ms - *start < SLICE_MS => *count += 1,
                _ => self.slices.push_back((now_ms, 1)),
            }
            if latency_ms >= 0.0 {
                self.add_latency(now_ms, latency_ms);
            }
            self.tally.writes += 1;
        }
        // Bounds the slices even if nobody reads the figures.
        self.forget(now_ms);
    }

    fn add_latency(&mut self, now_ms: f64, latency_ms: f64) {
        if self.taken_ms.len() < LATENCIES_MAX {
            self.taken_ms.push(latency_ms);
        } else {
            self.taken_ms[self.tally.writes as usize % LATENCIES_MAX] = latency_ms;
        }
        self.tally.slowest_ms = self.tally.slowest_ms.max(latency_ms);
        if self.latencies.len() == LATENCIES_MAX {
            self.latencies.pop_front();
        }
        self.latencies.push_back((now_ms, latency_ms));
    }

    pub fn pace(&mut self, now_ms: f64) -> Pace {
        self.forget(now_ms);
        let writes: u32 = self.slices.iter().map(|(_, count)| count).sum();
        let mut sorted: Vec<f64> = self.latencies.iter().map(|(_, ms)| *ms).collect();
        sorted.sort_by(f64::total_cmp);
        Pace {
            writes_per_s: f64::from(writes) * 1_000.0 / WINDOW_MS,
            median_ms: sorted.get(sorted.len() / 2).copied(),
        }
    }

    /// What was acknowledged since the last call.
    pub fn tally(&mut self) -> Tally {
        self.taken_ms.sort_by(f64::total_cmp);
        let median_ms = self.taken_ms.get(self.taken_ms.len() / 2).copied();
        self.taken_ms.clear();
        let without_latencies = if self.tally.writes == 0 {
            0.0
        } else {
            UNKNOWN_MS
        };
        Tally {
            median_ms: median_ms.unwrap_or(without_latencies),
            ..std::mem::take(&mut self.tally)
        }
    }

    fn forget(&mut self, now_ms: f64) {
        let since = now_ms - WINDOW_MS;
        while self.slices.front().is_some_and(|(at, _)| *at < since) {
            self.slices.pop_front();
        }
        while self.latencies.front().is_some_and(|(at, _)| *at < since) {
            self.latencies.pop_front();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rate_and_median_follow_the_window() {
        let mut meter = Meter::default();
        assert_eq!(meter.pace(0.0), Pace::default());
        for i in 0..300 {
            meter.done(f64::from(i) * 10.0, true, f64::from(i % 3));
        }
        let pace = meter.pace(2_990.0);
        assert_eq!((pace.writes_per_s, pace.median_ms), (100.0, Some(1.0)));
        meter.done(3_000.0, false, 1.0);
        assert!(meter.pace(3_000.0).writes_per_s <= 100.0);
        assert_eq!(meter.pace(10_000.0), Pace::default());
    }

    #[test]
    fn a_write_with_a_negative_latency_counts_but_has_no_latency() {
        let mut meter = Meter::default();
        meter.done(0.0, true, -2_400.0);
        assert_eq!(meter.pace(0.0).median_ms, None);
        let tally = meter.tally();
        assert_eq!((tally.writes, tally.median_ms), (1, UNKNOWN_MS));
    }

    #[test]
    fn memory_is_bounded() {
        let mut meter = Meter::default();
        for i in 0..100_000 {
            meter.done(f64::from(i) * 0.1, true, 1.0);
        }
        assert!(meter.slices.len() <= 32 && meter.latencies.len() <= LATENCIES_MAX);
        assert_eq!(meter.taken_ms.len(), LATENCIES_MAX);
        assert_eq!(meter.tally().writes, 100_000);
    }

    #[test]
    fn a_tally_has_the_writes_since_the_one_before() {
        let mut meter = Meter::default();
        assert_eq!(meter.tally(), Tally::default());
        for (write, ms) in [(true, 5.0), (false, 900.0), (true, 1.0), (true, 80.0)] {
            meter.done(0.0, write, ms);
        }
        let told = Tally {
            writes: 3,
            median_ms: 5.0,
            slowest_ms: 80.0,
        };
        assert_eq!((meter.tally(), meter.tally()), (told, Tally::default()));
    }
}
