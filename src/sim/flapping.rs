//! A link that is down for a while, up for a while, and repeats. Simulated and real nodes share this type.

use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};

/// When a link is down. The phase follows from the clock alone, so no timer has to run, and a node that starts later
/// agrees with the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Flapping {
    pub down_ms: u32,
    pub up_ms: u32,
    /// When the link first went down, on the cluster's clock.
    pub since_ms: u64,
}

impl Flapping {
    /// The limits of the time down, and of the time up.
    pub const PHASE_MS: RangeInclusive<u32> = 50..=600_000;
    /// Two seconds are longer than any election timeout of the default settings.
    pub const USUAL: Self = Self::new(2_000, 2_000);

    /// Whoever applies it to a link sets `since_ms`.
    pub const fn new(down_ms: u32, up_ms: u32) -> Self {
        Self {
            down_ms,
            up_ms,
            since_ms: 0,
        }
    }

    pub fn since(self, since_ms: u64) -> Self {
        Self { since_ms, ..self }
    }

    /// Whether a file or a link may contain these times.
    pub fn is_valid(self) -> bool {
        Self::PHASE_MS.contains(&self.down_ms) && Self::PHASE_MS.contains(&self.up_ms)
    }

    pub fn period_ms(self) -> f64 {
        f64::from(self.down_ms) + f64::from(self.up_ms)
    }

    pub fn is_down_at(self, at_ms: f64) -> bool {
        self.last_down(at_ms).is_some_and(|(_, end)| at_ms < end)
    }

    /// The start and the end of the last time down that began by `at_ms`.
    pub fn last_down(self, at_ms: f64) -> Option<(f64, f64)> {
        let passed_ms = at_ms - self.since_ms as f64;
        let start =
            self.since_ms as f64 + (passed_ms / self.period_ms()).floor() * self.period_ms();
        (passed_ms >= 0.0).then_some((start, start + f64::from(self.down_ms)))
    }

    /// The times down between two moments, each as its start and its end, and cut to fit between these moments.
    pub fn downs(self, from_ms: f64, to_ms: f64) -> impl Iterator<Item = (f64, f64)> {
        let first = self
            .last_down(from_ms)
            .map_or(self.since_ms as f64, |(start, _)| start);
        (0..u32::MAX)
            .map(move |count| first + f64::from(count) * self.period_ms())
            .take_while(move |start| *start < to_ms)
            .map(move |start| {
                (
                    start.max(from_ms),
                    to_ms.min(start + f64::from(self.down_ms)),
                )
            })
            .filter(|(start, end)| start < end)
    }
}

#[test]
fn a_flapping_link_begins_down_and_repeats() {
    let flapping = Flapping::new(100, 300).since(1_000);
    let times = [
        999.9, 1_000.0, 1_099.9, 1_100.0, 1_399.9, 1_400.0, 401_050.0,
    ];
    assert_eq!(
        times.map(|at_ms| flapping.is_down_at(at_ms)),
        [false, true, true, false, false, true, true]
    );
    let downs = |from_ms, to_ms| Vec::from_iter(flapping.downs(from_ms, to_ms));
    assert_eq!(
        downs(0.0, 1_450.0),
        [(1_000.0, 1_100.0), (1_400.0, 1_450.0)]
    );
    assert_eq!(downs(1_450.0, 1_800.0), [(1_450.0, 1_500.0)]);
    assert_eq!(downs(1_100.0, 1_400.0), []);
}
