//! The writes of the endurance run, or of a [trial](crate::experiments::measure::trial). Write number n has a key of its own, and the value n.
//!
//! The endurance run stores an acknowledgement before the next write begins. So after any crash, only the last write is repeated.

use std::collections::BTreeSet;
use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::GAP_MAX_MS;

/// This many keys share a prefix, so that one scan reads them.
const SCAN_KEYS: u64 = 100;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Writes {
    /// How all keys begin. Each run has its own.
    pub prefix: String,
    /// All writes below this number were acknowledged, except those that have `failed`.
    pub acknowledged: u64,
    /// Only a trial has any, because it repeats no write.
    #[serde(skip)]
    pub failed: BTreeSet<u64>,
    /// All writes below this number have been read back.
    pub checked: u64,
    pub missing: BTreeSet<u64>,
}

impl Writes {
    pub fn key(&self, number: u64) -> String {
        format!("{}{number}", self.scan_prefix(number))
    }

    pub fn scan_prefix(&self, number: u64) -> String {
        format!("{}{}/", self.prefix, number / SCAN_KEYS)
    }

    /// Two tabs may have made the same write.
    pub fn on_acknowledged(&mut self, key: &str) {
        self.acknowledged += u64::from(key == self.key(self.acknowledged));
    }

    /// The acknowledged writes from a number on, for one scan each.
    pub fn scans(&self, from: u64) -> impl Iterator<Item = Range<u64>> {
        let firsts = (from - from % SCAN_KEYS..self.acknowledged).step_by(SCAN_KEYS as usize);
        firsts.map(|first| first..self.acknowledged.min(first + SCAN_KEYS))
    }

    /// Takes the result of a linearizable scan that began after these writes were acknowledged.
    pub fn on_scan(&mut self, numbers: Range<u64>, pairs: &[(impl AsRef<[u8]>, impl AsRef<[u8]>)]) {
        self.checked = self.checked.max(numbers.end);
        for number in numbers.filter(|number| !self.failed.contains(number)) {
            let (key, value) = (self.key(number), number.to_string());
            if !pairs.iter().any(|pair| {
                (pair.0.as_ref(), pair.1.as_ref()) == (key.as_bytes(), value.as_bytes())
            }) {
                self.missing.insert(number);
            }
        }
    }
}

/// Measures downtime in one tab: how long a write has been waiting without any write being acknowledged.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Waits {
    sent_ms: Option<f64>,
    awake_ms: f64,
    /// `None` unless this tab has been awake ever since the last [`Self::take`].
    longest_ms: Option<f64>,
}

impl Waits {
    /// Begins to measure at once.
    pub fn since(now_ms: f64) -> Self {
        Self {
            sent_ms: None,
            awake_ms: now_ms,
            longest_ms: Some(0.0),
        }
    }

    /// Call this once a second, so that a frozen tab is noticed.
    pub fn tick(&mut self, now_ms: f64) {
        if now_ms - std::mem::replace(&mut self.awake_ms, now_ms) >= GAP_MAX_MS {
            (self.sent_ms, self.longest_ms) = (None, None);
        }
    }

    pub fn on_sent(&mut self, now_ms: f64) {
        self.tick(now_ms);
        self.sent_ms.get_or_insert(now_ms);
    }

    pub fn on_acknowledged(&mut self, now_ms: f64) {
        self.tick(now_ms);
        if let Some((sent_ms, longest_ms)) = self.sent_ms.take().zip(self.longest_ms) {
            self.longest_ms = Some(longest_ms.max(now_ms - sent_ms));
        }
    }

    /// When the downtime began that still lasts.
    pub fn since_ms(&self) -> Option<f64> {
        self.sent_ms
    }

    /// Ends that downtime without counting it.
    pub fn stop(&mut self) {
        self.sent_ms = None;
    }

    /// The longest wait that has ended since the last call, in milliseconds.
    pub fn take(&mut self) -> Option<u64> {
        self.longest_ms.replace(0.0).map(|ms| ms.round() as u64)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn deleted_and_changed_keys_are_missing() {
        let mut writes = Writes::default();
        let mut pairs =
            Vec::from_iter((0..103).map(|number| (writes.key(number), number.to_string())));
        for (key, _) in &pairs {
            writes.on_acknowledged(key);
            writes.on_acknowledged(key);
        }
        pairs[102].1 = "other".into();
        pairs.remove(7);
        for numbers in writes.clone().scans(50) {
            writes.on_scan(numbers, &pairs);
        }
        assert_eq!(
            (writes.acknowledged, writes.checked, writes.missing),
            (103, 103, [7, 102].into())
        );
    }

    #[test]
    fn time_in_a_frozen_tab_is_no_wait() {
        let mut waits = Waits::default();
        assert_eq!(waits.take(), None);
        waits.on_sent(0.0);
        (1..33).for_each(|second| waits.tick(f64::from(second) * 1_000.0));
        waits.on_acknowledged(33_000.0);
        assert_eq!(waits.take(), Some(33_000));
        waits.on_sent(33_000.0);
        waits.on_acknowledged(66_000.0);
        assert_eq!(waits.take(), None);
    }
}
