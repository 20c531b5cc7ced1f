//! This tab's writes, in bounded memory: when each began, how long it took, and when none was acknowledged.
//!
//! All times are in milliseconds on the cluster's clock, which is Unix time or the time of a simulation.

mod groups;

use serde::{Deserialize, Serialize};

use self::groups::Groups;
pub use self::groups::{GROUPS_MAX, Group};
use crate::history::limits::{is_moment, keep_in_order, keep_last};
use model::WriteEvent;
use model::experiments::ledger::writes::Waits;

/// Every write has to wait a little. A shorter time without an acknowledgement isn't kept as an outage.
pub const OUTAGE_MIN_MS: f64 = 15.0;
/// If there are more outages, the shorter half is dropped.
pub const OUTAGES_MAX: usize = 4_096;
/// *Keep writing* makes at least one write a second. So writes were running if they were at most this far apart.
const PAUSE_MAX_MS: f64 = 2_000.0;
/// A write that fails sooner than this was refused. That alone doesn't show that the cluster was down.
const REFUSAL_MS: f64 = 1_000.0;

/// A time in which a write was waiting, and none was acknowledged. Its length is the downtime, as in *Measure*.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Outage {
    pub from_ms: f64,
    pub to_ms: f64,
    /// Whether an acknowledgement has ended it. Otherwise it still lasts, or the tab stopped writing, and so the downtime
    /// was at least this long.
    pub is_over: bool,
}

impl Outage {
    pub fn length_ms(&self) -> f64 {
        self.to_ms - self.from_ms
    }
}

/// Saved recordings contain it, so a change of its fields changes their format.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct WriteSeries {
    acknowledged: Groups,
    /// The writes that have failed, or have got no answer in time.
    failed: Groups,
    /// Oldest first.
    outages: Vec<Outage>,
    /// The time for which writes have been waiting so far.
    open: Option<Outage>,
    #[serde(skip)]
    waits: Waits,
    /// How many writes have no answer yet.
    #[serde(skip)]
    pending: u64,
}

impl WriteSeries {
    pub fn handle(&mut self, event: WriteEvent) {
        match event {
            WriteEvent::Sent { at_ms } => {
                self.advance(at_ms);
                self.pending += 1;
                self.wait_from(at_ms);
            }
            WriteEvent::Acknowledged { sent_ms, at_ms } => {
                self.advance(at_ms);
                self.pending = self.pending.saturating_sub(1);
                self.acknowledged.add(sent_ms, at_ms - sent_ms);
                self.end_outage(true);
                if self.pending > 0 {
                    self.wait_from(at_ms);
                }
            }
            WriteEvent::Failed { sent_ms, at_ms } => {
                self.advance(at_ms);
                self.pending = self.pending.saturating_sub(1);
                self.failed.add(sent_ms, at_ms - sent_ms);
                if self.pending == 0 && self.open.is_some_and(|open| open.length_ms() < REFUSAL_MS)
                {
                    self.end_outage(false);
                }
            }
            WriteEvent::Abandoned => self.pending = self.pending.saturating_sub(1),
        }
    }

    /// Lets time pass. Call this at least once a second, because a longer gap counts as time in which the tab was frozen.
    pub fn advance(&mut self, now_ms: f64) {
        self.waits.tick(now_ms);
        let Some(open) = &mut self.open else {
            return;
        };
        let has_stopped_writing = self.pending == 0 && now_ms - open.to_ms > PAUSE_MAX_MS;
        if has_stopped_writing || self.waits.since_ms().is_none() {
            self.end_outage(false);
        } else if self.pending > 0 {
            open.to_ms = open.to_ms.max(now_ms);
        }
    }

    fn wait_from(&mut self, now_ms: f64) {
        self.waits.on_sent(now_ms);
        let last_end_ms = self.outages.last().map_or(0.0, |outage| outage.to_ms);
        // The wall clock may have been set back.
        self.open = self.waits.since_ms().map(|since_ms| Outage {
            from_ms: since_ms.max(last_end_ms),
            to_ms: now_ms.max(since_ms).max(last_end_ms),
            is_over: false,
        });
    }

    fn end_outage(&mut self, is_over: bool) {
        self.waits.stop();
        let Some(outage) = self.open.take().filter(is_outage) else {
            return;
        };
        if self.outages.len() == OUTAGES_MAX {
            let mut lengths = Vec::from_iter(self.outages.iter().map(Outage::length_ms));
            let (_, &mut median_ms, _) =
                lengths.select_nth_unstable_by(OUTAGES_MAX / 2, f64::total_cmp);
            // Of equally long ones, the oldest go.
            let is_short = |outage: &mut Outage| outage.length_ms() <= median_ms;
            let short = self.outages.extract_if(.., is_short);
            short.take(OUTAGES_MAX / 2).for_each(drop);
        }
        self.outages.push(Outage { is_over, ..outage });
    }

    /// The outages that overlap the time between two moments, oldest first.
    pub fn outages(&self, from_ms: f64, to_ms: f64) -> impl Iterator<Item = Outage> {
        let first = self
            .outages
            .partition_point(|outage| outage.to_ms < from_ms);
        let open = self
            .open
            .filter(|open| is_outage(open) && open.to_ms >= from_ms);
        let all = self.outages[first..].iter().copied().chain(open);
        all.take_while(move |outage| outage.from_ms <= to_ms)
    }

    /// Whether this tab was writing at a moment, so that an outage would have been noticed.
    pub fn was_writing(&self, at_ms: f64) -> bool {
        let from_ms = at_ms - PAUSE_MAX_MS;
        !self.acknowledged(from_ms, at_ms).is_empty()
            || !self.failed(from_ms, at_ms).is_empty()
            || self.outages(at_ms, at_ms).next().is_some()
    }

    /// The acknowledged writes that began between two moments, oldest first.
    pub fn acknowledged(&self, from_ms: f64, to_ms: f64) -> &[Group] {
        self.acknowledged.between(from_ms, to_ms)
    }

    /// The same for the writes that have failed, or have got no answer in time.
    pub fn failed(&self, from_ms: f64, to_ms: f64) -> &[Group] {
        self.failed.between(from_ms, to_ms)
    }

    /// Forgets everything after a moment.
    pub fn rewind(&mut self, to_ms: f64) {
        self.acknowledged.rewind(to_ms);
        self.failed.rewind(to_ms);
        self.end_outage(false);
        self.outages.retain_mut(|outage| {
            outage.is_over &= outage.to_ms <= to_ms;
            outage.to_ms = outage.to_ms.min(to_ms);
            is_outage(outage)
        });
    }

    /// Leaves out what a series from a file has beyond the limits, out of order, or at an invalid time.
    pub fn keep_sound(&mut self) {
        keep_in_order(&mut self.outages, |outage| (outage.from_ms, outage.to_ms));
        keep_last(&mut self.outages, OUTAGES_MAX);
        let last_end_ms = self.outages.last().map_or(0.0, |outage| outage.to_ms);
        self.open = self.open.filter(|open| {
            is_moment(open.to_ms) && [last_end_ms, open.from_ms, open.to_ms].is_sorted()
        });
        self.acknowledged.keep_sound();
        self.failed.keep_sound();
    }
}

fn is_outage(outage: &Outage) -> bool {
    outage.length_ms() >= OUTAGE_MIN_MS
}

#[cfg(test)]
pub mod tests;
