//! Writes in the order in which they began. If there are too many, old neighbours are merged into groups.

use serde::{Deserialize, Serialize};

use crate::history::limits::{is_moment, keep_in_order, keep_last};

/// The most groups in one list. Each takes 40 bytes.
pub const GROUPS_MAX: usize = 32_768;
/// How many groups are left after merging.
const GROUPS_MERGED: usize = GROUPS_MAX * 3 / 4;

/// One write, or several that began close together.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Group {
    /// When its first write began, and its last.
    pub from_ms: f64,
    pub to_ms: f64,
    pub writes: u32,
    /// The lowest and the highest latency.
    pub fastest_ms: f32,
    pub slowest_ms: f32,
    /// When the slowest write began.
    pub slowest_sent_ms: f64,
}

impl Group {
    pub fn add(&mut self, other: &Self) {
        if other.slowest_ms > self.slowest_ms {
            (self.slowest_ms, self.slowest_sent_ms) = (other.slowest_ms, other.slowest_sent_ms);
        }
        self.fastest_ms = self.fastest_ms.min(other.fastest_ms);
        self.from_ms = self.from_ms.min(other.from_ms);
        self.to_ms = self.to_ms.max(other.to_ms);
        self.writes = self.writes.saturating_add(other.writes);
    }
}

/// The groups don't overlap.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Groups(Vec<Group>);

impl Groups {
    pub fn add(&mut self, sent_ms: f64, latency_ms: f64) {
        if self.0.len() == GROUPS_MAX {
            self.merge_old();
        }
        let latency_ms = latency_ms.max(0.0) as f32;
        let write = Group {
            from_ms: sent_ms,
            to_ms: sent_ms,
            writes: 1,
            fastest_ms: latency_ms,
            slowest_ms: latency_ms,
            slowest_sent_ms: sent_ms,
        };
        let position = self.0.partition_point(|group| group.to_ms < sent_ms);
        match self.0.get_mut(position) {
            Some(group) if group.from_ms <= sent_ms => group.add(&write),
            _ => self.0.insert(position, write),
        }
    }

    /// A group may span a share of its age. That share doubles until enough groups are gone.
    fn merge_old(&mut self) {
        let newest_ms = self.0.last().map_or(0.0, |group| group.to_ms);
        let mut share = 1.0 / GROUPS_MAX as f64;
        while self.0.len() > GROUPS_MERGED {
            self.0.dedup_by(|later, earlier| {
                let fits = later.to_ms - earlier.from_ms <= share * (newest_ms - earlier.from_ms);
                if fits {
                    earlier.add(later);
                }
                fits
            });
            share *= 2.0;
        }
    }

    pub fn between(&self, from_ms: f64, to_ms: f64) -> &[Group] {
        let later = &self.0[self.0.partition_point(|group| group.to_ms < from_ms)..];
        &later[..later.partition_point(|group| group.from_ms <= to_ms)]
    }

    /// Keeps the groups whose writes had all ended by a moment.
    pub fn rewind(&mut self, to_ms: f64) {
        self.0.retain(|group| {
            group
                .to_ms
                .max(group.slowest_sent_ms + f64::from(group.slowest_ms))
                <= to_ms
        });
    }

    pub fn keep_sound(&mut self) {
        self.0.retain(|group| {
            let latencies = [group.fastest_ms, group.slowest_ms].map(f64::from);
            latencies.is_sorted()
                && latencies.into_iter().all(is_moment)
                && (group.from_ms..=group.to_ms).contains(&group.slowest_sent_ms)
        });
        keep_in_order(&mut self.0, |group| (group.from_ms, group.to_ms));
        keep_last(&mut self.0, GROUPS_MAX);
    }
}
