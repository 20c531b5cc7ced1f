//! How fast this tab's writes were acknowledged, over time, in bounded memory.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::pace::{Pace, Tally, UNKNOWN_MS, WINDOW_MS};

/// Maximum number of entries. Beyond that, older neighbours are merged in pairs.
pub const RATES_MAX: usize = 1_200;
/// The newest entries, which are never merged.
const WHOLE: usize = RATES_MAX / 4;
/// Maximum length of a new entry, in milliseconds. Timers of hidden tabs fire late, but a longer
/// gap means that the machine slept.
const LONGEST_MS: f64 = 90_000.0;

/// A span of time, in milliseconds since the Unix epoch, and the writes acknowledged in it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Rate {
    pub from_ms: f64,
    pub to_ms: f64,
    pub writes: u64,
    /// Median and maximum latency, in milliseconds. For merged entries, the median is a mean,
    /// weighted by the number of writes. If the median is negative, neither is known.
    pub median_ms: f64,
    pub slowest_ms: f64,
}

impl Rate {
    pub fn per_second(&self) -> f64 {
        self.writes as f64 * 1_000.0 / (self.to_ms - self.from_ms).max(1.0)
    }

    pub fn has_latencies(&self) -> bool {
        self.median_ms >= 0.0
    }

    fn join(self, later: Self) -> Self {
        let known = [self, later].into_iter().filter(Self::has_latencies);
        let known_writes = known.clone().map(|rate| rate.writes as f64).sum::<f64>();
        let sum = known
            .map(|rate| rate.median_ms * rate.writes as f64)
            .sum::<f64>();
        let writes = self.writes.saturating_add(later.writes);
        Self {
            from_ms: self.from_ms,
            to_ms: later.to_ms,
            writes,
            median_ms: if known_writes == 0.0 && writes > 0 {
                UNKNOWN_MS
            } else {
                sum / known_writes.max(1.0)
            },
            slowest_ms: self.slowest_ms.max(later.slowest_ms),
        }
    }
}

/// In order of time.
#[derive(Debug, Default)]
pub struct Rates(pub(crate) VecDeque<Rate>);

impl Rates {
    pub fn iter(&self) -> impl Iterator<Item = &Rate> {
        self.0.iter()
    }

    /// Adds what was acknowledged since the last call. `now_ms` is in milliseconds since the Unix
    /// epoch, and `every_ms` is the intended time between calls.
    pub fn add(&mut self, now_ms: f64, every_ms: f64, tally: Tally) {
        let last = self.0.back().map(|r| r.to_ms);
        let begun = last.filter(|to| now_ms - to < LONGEST_MS);
        // The wall clock may have been set back.
        let from_ms = begun.unwrap_or(now_ms - every_ms).min(now_ms - 1.0);
        let from_ms = last.map_or(from_ms, |to| from_ms.max(to));
        if from_ms >= now_ms {
            return;
        }
        if tally.writes == 0
            && let Some(last) = self.0.back_mut()
            && last.writes == 0
            && last.to_ms == from_ms
        {
            last.to_ms = now_ms;
            return;
        }
        if self.0.len() >= RATES_MAX {
            self.join_older();
        }
        self.0.push_back(Rate {
            from_ms,
            to_ms: now_ms,
            writes: tally.writes,
            median_ms: tally.median_ms,
            slowest_ms: tally.slowest_ms,
        });
    }

    /// Forgets everything after a moment.
    pub fn rewind(&mut self, to_ms: f64) {
        self.0.retain(|rate| rate.to_ms <= to_ms);
    }

    fn join_older(&mut self) {
        let newer = self.0.split_off(self.0.len().saturating_sub(WHOLE));
        let mut joined = false;
        for rate in std::mem::take(&mut self.0) {
            match self.0.back_mut() {
                Some(last) if !joined && last.to_ms == rate.from_ms => {
                    *last = last.join(rate);
                    joined = true;
                }
                _ => {
                    self.0.push_back(rate);
                    joined = false;
                }
            }
        }
        self.0.extend(newer);
        // There was nothing to merge because of gaps everywhere, so the oldest go.
        if self.0.len() > RATES_MAX - WHOLE / 2 {
            self.0.drain(..WHOLE);
        }
    }

    /// The writes that were counted in the last seconds before a moment, if any. The entry that includes the moment is
    /// left out, because all of its writes may have come later.
    pub fn before(&self, at_ms: f64) -> Option<Rate> {
        let recent = self.between(at_ms - WINDOW_MS, at_ms).copied();
        let counted = recent.filter(|rate| rate.writes > 0 && rate.to_ms <= at_ms);
        let mut all = counted.reduce(Rate::join)?;
        all.from_ms = all.from_ms.min(all.to_ms - WINDOW_MS);
        Some(all)
    }

    /// How fast writes were at a moment. Like the present pace, this is a mean over the last seconds.
    pub fn pace_at(&self, at_ms: f64) -> Pace {
        self.before(at_ms).map_or_else(Pace::default, |rate| Pace {
            writes_per_s: rate.per_second(),
            median_ms: rate.has_latencies().then_some(rate.median_ms),
        })
    }

    /// The entries that overlap the time between two moments.
    pub fn between(&self, from_ms: f64, to_ms: f64) -> impl Iterator<Item = &Rate> {
        let first = self.0.partition_point(|r| r.to_ms <= from_ms);
        self.0.range(first..).take_while(move |r| r.from_ms < to_ms)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_write_in_a_short_span_is_no_high_rate() {
        let mut rates = Rates::default();
        rates.add(5_000.0, 250.0, tally(1, 2.0));
        assert!((rates.pace_at(5_000.0).writes_per_s - 1.0 / 3.0).abs() < 0.01);
    }

    #[test]
    fn a_moment_counts_no_later_write() {
        let mut rates = Rates::default();
        rates.add(10_000.0, 10_000.0, tally(0, 0.0));
        (21..40).for_each(|n| rates.add(f64::from(n) * 500.0, 500.0, tally(60, 2.0)));
        let paces =
            [10_499.0, 10_500.0, 15_200.0, 22_500.0].map(|at_ms| rates.pace_at(at_ms).writes_per_s);
        assert_eq!(paces, [0.0, 20.0, 120.0, 0.0]);
    }

    fn tally(writes: u64, median_ms: f64) -> Tally {
        Tally {
            writes,
            median_ms,
            slowest_ms: 2.0 * median_ms,
        }
    }

    #[test]
    fn stretches_follow_each_other_and_rest_is_one() {
        let mut rates = Rates::default();
        for (now, writes) in [(1_000.0, 0), (1_500.0, 0), (2_000.0, 10), (2_500.0, 0)] {
            rates.add(now, 500.0, tally(writes, 3.0));
        }
        // A clock that was set back, and a machine that slept.
        rates.add(2_400.0, 500.0, tally(5, 3.0));
        rates.add(500_000.0, 500.0, tally(5, 3.0));
        let all: Vec<_> = rates
            .between(0.0, 1e9)
            .map(|r| (r.from_ms, r.to_ms, r.writes))
            .collect();
        assert_eq!(
            all,
            [
                (500.0, 1_500.0, 0),
                (1_500.0, 2_000.0, 10),
                (2_000.0, 2_500.0, 0),
                (499_500.0, 500_000.0, 5)
            ]
        );
        assert_eq!(rates.between(1_500.0, 2_000.0).count(), 1);
    }

    #[test]
    fn memory_is_bounded_and_no_write_is_forgotten() {
        let mut rates = Rates::default();
        for i in 1..=10_000_u64 {
            rates.add(i as f64 * 500.0, 500.0, tally(2, 4.0));
            assert!(rates.0.len() <= RATES_MAX);
        }
        assert_eq!(rates.0.iter().map(|r| r.writes).sum::<u64>(), 20_000);
        let oldest = rates.0[0];
        assert_eq!((oldest.per_second(), oldest.median_ms), (4.0, 4.0));
        // With gaps everywhere, there is nothing to merge.
        let mut rates = Rates::default();
        for i in 1..=5_000_u64 {
            rates.add(i as f64 * 2.0 * LONGEST_MS, 500.0, tally(1, 1.0));
            assert!(rates.0.len() <= RATES_MAX);
        }
    }
}
