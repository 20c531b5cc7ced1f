//! Writes in the order in which they began. If there are too many, old neighbours are merged into groups.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::history::limits::{is_moment, keep_in_order, keep_last};
use model::account::write_group::Group;

/// The most groups in one list. Each takes 40 bytes.
pub const GROUPS_MAX: usize = 32_768;
/// How many groups are left after merging.
const GROUPS_MERGED: usize = GROUPS_MAX * 3 / 4;

/// The groups don't overlap.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Groups(Vec<Group>);

impl Groups {
    /// Groups that it overlaps become part of it.
    pub fn add(&mut self, mut new: Group) {
        if !is_sound(&new) {
            return;
        }
        if self.0.len() == GROUPS_MAX {
            self.merge_old();
        }
        let overlapped = self.positions(new.from_ms, new.to_ms);
        self.0[overlapped.clone()]
            .iter()
            .for_each(|old| new.add(old));
        self.0.splice(overlapped, [new]);
    }

    /// Adds the groups of another tab's list, except for those that this one may have already.
    pub fn merge(&mut self, other: Self) {
        for group in other.0 {
            if self.positions(group.from_ms, group.to_ms).is_empty() {
                self.add(group);
            }
        }
    }

    pub fn newest(&self, count: usize) -> Self {
        Self(self.0[self.0.len().saturating_sub(count)..].to_vec())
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
        &self.0[self.positions(from_ms, to_ms)]
    }

    fn positions(&self, from_ms: f64, to_ms: f64) -> Range<usize> {
        let first = self.0.partition_point(|group| group.to_ms < from_ms);
        first..first + self.0[first..].partition_point(|group| group.from_ms <= to_ms)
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
        self.0.retain(is_sound);
        keep_in_order(&mut self.0, |group| (group.from_ms, group.to_ms));
        keep_last(&mut self.0, GROUPS_MAX);
    }
}

fn is_sound(group: &Group) -> bool {
    let latencies = [group.fastest_ms, group.slowest_ms].map(f64::from);
    let times = [group.from_ms, group.slowest_sent_ms, group.to_ms];
    latencies.is_sorted() && times.is_sorted() && latencies.into_iter().chain(times).all(is_moment)
}
