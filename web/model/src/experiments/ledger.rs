//! The ledger: what the cluster has acknowledged, kept outside of it. [`Ledger`] is the row of *Keep writing*. The endurance run
//! adds its [`writes`] and its [`deaths`].
//!
//! Each write of *Keep writing* is a compare-and-swap from the last acknowledged number to the next. So it overwrites nothing else, and it is
//! refused if that number was lost. A read then finds out what the key has.
//!
//! Once somebody else has tried to write the key, it says nothing about the numbers before. They stay [unchecked](Ledger::unchecked).
//!
//! Any tab can take a [`Step`], also at the same time as another. Its result counts only if it is still the ledger's next step.

pub mod deaths;
pub mod writes;

use serde::{Deserialize, Serialize};

use crate::experiments::write_rate::WriteRate;
use crate::protocol::names::TabId;

pub const TICK_MS: f64 = 1_000.0;
/// Another tab takes over if the writer has been silent for this long.
const LEASE_MS: f64 = 1_500.0;
/// A longer time between two ticks means that no tab was open, or that the browser was too busy. That is no fault of the cluster.
const GAP_MAX_MS: f64 = 3_000.0;
/// So many of the next keys are watched, too, because a write can take effect long after it has failed.
const KEYS_AHEAD: u64 = 10;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Ledger {
    /// Counts the changes, because their announcements can overtake each other.
    pub revision: u64,
    pub is_on: bool,
    pub rate: WriteRate,
    /// How many writes were acknowledged, and how many of those were missing later.
    pub saved: u64,
    pub lost: u64,
    /// The last acknowledged number.
    pub count: u64,
    /// The node that was asked last, or 0.
    pub node: u64,
    /// How long the last saved write took.
    pub latency_ms: f64,
    /// When a loss was last found, in Unix milliseconds, or 0.
    pub lost_ms: f64,
    /// Whether the last write was saved, and nothing has interrupted the counting since.
    pub is_confirmed: bool,
    /// Whether a tick has passed since the pending write began.
    pub is_waiting: bool,
    /// How many keys come before the present one.
    skipped_keys: u64,
    /// The highest number of a key that the user has tried to write.
    taken_keys: u64,
    /// `count` when the key was found to be free. `None` before that.
    base: Option<u64>,
    /// Whether the last tick's write has no answer yet.
    is_pending: bool,
    writer: TabId,
    tick_ms: f64,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Step {
    pub key: String,
    /// The expected number and the new one. Without them, or if the swap is refused, the key is read.
    pub swap: Option<(Option<u64>, u64)>,
}

/// How many acknowledged writes were checked, and how many of them were lost. Kept runs store it.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Checked {
    pub writes: u64,
    pub lost: u64,
}

impl Ledger {
    pub fn key(&self) -> String {
        key_name(self.skipped_keys + 1)
    }

    /// How many saved writes went to earlier keys.
    pub fn unchecked(&self) -> u64 {
        self.base.unwrap_or(self.count)
    }

    /// The last number that was acknowledged under the present key.
    pub fn stored_count(&self) -> Option<u64> {
        (self.count > self.base?).then_some(self.count)
    }

    /// Whether a user's write of this key needs [`Self::leave_key`] first.
    pub fn uses(&self, key: &str) -> bool {
        self.number_of(key).is_some()
    }

    /// The number of the present key, or of one that can follow it.
    fn number_of(&self, key: &str) -> Option<u64> {
        if !key.starts_with("count") || !(self.is_on || self.base.is_some() || self.saved > 0) {
            return None;
        }
        let present = self.skipped_keys + 1;
        let last = present.max(self.taken_keys);
        [present]
            .into_iter()
            .chain(last + 1..=last + KEYS_AHEAD)
            .find(|number| key == key_name(*number))
    }

    /// From now on, the key is the user's. Counting goes on under another.
    pub fn leave_key(&mut self, key: &str) {
        self.taken_keys = self.taken_keys.max(self.number_of(key).unwrap_or(0));
        if key == self.key() && self.uses(key) {
            (self.skipped_keys, self.base) = (self.taken_keys, None);
        }
    }

    /// The cluster goes on without any data.
    pub fn lose_all(&mut self) {
        if self.count > 0 {
            self.lost += std::mem::take(&mut self.count);
            self.base = None;
            self.note_loss();
        }
    }

    /// Makes a change of the stored ledger. If the browser has lost that, it goes on from the one that this tab knows.
    pub fn revise(&mut self, known: &Self, change: impl FnOnce(&mut Self)) {
        if self.revision < known.revision {
            self.clone_from(known);
        }
        change(self);
        self.revision += 1;
    }

    /// Forgets all writes.
    pub fn reset(&mut self) {
        *self = Self {
            revision: self.revision + 1,
            ..Self::default()
        };
    }

    /// Switches it on at this rate, or off.
    pub fn switch(&mut self, rate: Option<WriteRate>) {
        self.rate = rate.unwrap_or(self.rate);
        if self.is_on != rate.is_some() {
            (self.is_confirmed, self.is_waiting) = (false, false);
            (self.is_on, self.is_pending) = (rate.is_some(), false);
            // Any tab may begin at once.
            self.tick_ms = if self.is_on { 0.0 } else { self.tick_ms };
        }
    }

    /// Whether it is this tab's job to write.
    pub fn is_due(&self, tab: &str, now_ms: f64) -> bool {
        self.is_on && (self.writer == tab || (now_ms - self.tick_ms).abs() > LEASE_MS)
    }

    /// The tab that wrote last.
    pub fn writer(&self) -> &TabId {
        &self.writer
    }

    /// Makes `tab` the writer without waiting for the lease, if the writer's tab has `ended`.
    pub fn take_over(&mut self, ended: &str, tab: &str) {
        if self.writer == ended {
            tab.clone_into(&mut self.writer);
            // An answer that went to that tab is no wait of the cluster.
            self.is_pending &= self.is_waiting;
        }
    }

    /// When the last write began, in Unix milliseconds.
    pub fn ticked_ms(&self) -> f64 {
        self.tick_ms
    }

    pub fn is_stalled(&self, now_ms: f64) -> bool {
        self.is_on && self.tick_ms > 0.0 && now_ms - self.tick_ms >= GAP_MAX_MS
    }

    /// Begins the next write, unless the last one still has no answer.
    pub fn tick(&mut self, tab: &str, now_ms: f64) {
        if !self.is_due(tab, now_ms) {
            return;
        }
        // The time until another tab takes over is no wait of the cluster.
        let is_gap = self.is_stalled(now_ms) || self.writer != tab;
        self.is_waiting |= self.is_pending && !is_gap && now_ms - self.tick_ms >= TICK_MS / 2.0;
        self.is_confirmed &= !is_gap && !self.is_waiting;
        (self.writer, self.tick_ms, self.is_pending) = (tab.to_owned(), now_ms, true);
    }

    /// What this tab has to do until the next tick.
    pub fn step_for(&self, tab: &str) -> Option<Step> {
        (self.is_pending && self.writer == tab).then(|| self.step())
    }

    fn step(&self) -> Step {
        Step {
            key: self.key(),
            swap: self.base.map(|_| (self.stored_count(), self.count + 1)),
        }
    }

    /// Takes the value that a step has written, or else has read linearizably.
    pub fn on_value(&mut self, step: &Step, value: Option<&[u8]>) {
        if *step != self.step() {
            return;
        }
        match (self.base, self.number_in(value)) {
            (None, _) if value.is_none() => self.base = Some(self.count),
            // This includes a write whose answer never came.
            (Some(_), Some(found)) if found == self.count + 1 => {
                (self.count, self.is_pending) = (found, false);
                self.saved += 1;
                (self.is_confirmed, self.is_waiting) = (true, false);
            }
            (Some(base), Some(found)) if (base..self.count).contains(&found) => {
                self.lost += self.count - found;
                self.count = found;
                self.note_loss();
            }
            _ => self.leave_key(&step.key),
        }
    }

    /// The count that a value of the key stands for. `None` if somebody else has written it.
    fn number_in(&self, value: Option<&[u8]>) -> Option<u64> {
        value.map_or(self.base, |bytes| str::from_utf8(bytes).ok()?.parse().ok())
    }

    /// Checks all acknowledged writes against a later linearizable read of the key. `None` if that proves nothing.
    pub fn check(&self, value: Option<&[u8]>) -> Option<Checked> {
        Some(Checked {
            writes: self.saved.saturating_sub(self.unchecked()),
            lost: self.lost + self.count.saturating_sub(self.number_in(value)?),
        })
        .filter(|checked| checked.writes > 0)
    }

    fn note_loss(&mut self) {
        (self.lost_ms, self.is_confirmed, self.is_waiting) = (self.tick_ms, false, false);
    }
}

fn key_name(number: u64) -> String {
    match number {
        1 => "count".to_owned(),
        _ => format!("count{number}"),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    #[derive(Default)]
    struct Run {
        ledger: Ledger,
        store: BTreeMap<String, String>,
        now_ms: f64,
    }

    impl Run {
        fn after(seconds: u64) -> Self {
            let mut run = Self {
                now_ms: 1e6,
                ..Self::default()
            };
            run.ledger.switch(Some(WriteRate::Slow));
            (0..seconds).for_each(|_| run.second());
            run
        }

        fn tick(&mut self, tab: &str) -> Option<Step> {
            self.now_ms += TICK_MS;
            self.ledger.tick(tab, self.now_ms);
            self.ledger.step_for(tab)
        }

        fn apply(&mut self, step: &Step) {
            if let Some((expected, next)) = step.swap
                && self.store.get(&step.key).cloned() == expected.map(|number| number.to_string())
            {
                self.store.insert(step.key.clone(), next.to_string());
            }
        }

        fn second(&mut self) {
            self.tick("A");
            while let Some(step) = self.ledger.step_for("A") {
                self.apply(&step);
                self.ledger
                    .on_value(&step, self.store.get(&step.key).map(String::as_bytes));
            }
        }

        fn totals(&self) -> (u64, u64) {
            (self.ledger.saved, self.ledger.lost)
        }
    }

    #[test]
    fn each_lost_write_is_reported_once() {
        let mut run = Run::after(5);
        assert_eq!(run.store.insert("count".into(), "3".into()).unwrap(), "5");
        run.second();
        assert_eq!(run.totals(), (6, 2));
        run.store.clear();
        run.second();
        assert_eq!(run.totals(), (7, 6));
    }

    #[test]
    fn a_write_without_an_answer_is_no_loss() {
        for takes_effect in [false, true] {
            let mut run = Run::after(2);
            let step = run.tick("A").unwrap();
            if takes_effect {
                run.apply(&step);
            }
            run.second();
            run.second();
            // The request and its answer arrive very late.
            run.apply(&step);
            run.ledger.on_value(&step, Some(b"3"));
            assert_eq!((run.totals(), &*run.store["count"]), ((4, 0), "4"));
            assert!(run.ledger.is_confirmed && !run.ledger.is_waiting);
        }
    }

    #[test]
    fn a_key_of_the_user_stays_and_is_no_loss() {
        let mut run = Run::after(0);
        run.store.insert("count".into(), "1".into());
        run.second();
        run.second();
        run.ledger.leave_key("count2");
        run.store.insert("count2".into(), "1".into());
        run.second();
        assert_eq!(run.totals(), (3, 0));
        assert_eq!(Vec::from_iter(run.store.values()), ["1", "1", "3"]);
    }

    #[test]
    fn another_tab_takes_over_and_a_closed_browser_is_no_wait() {
        let mut run = Run::after(1);
        assert!(run.tick("B").is_none() && run.tick("B").is_some());
        assert!(run.tick("A").is_none());
        run.now_ms += 60_000.0;
        assert!(run.tick("A").is_some() && !run.ledger.is_waiting && !run.ledger.is_confirmed);
        assert!(run.tick("A").is_some() && run.ledger.is_waiting);
    }

    #[test]
    fn one_tab_takes_over_at_once_from_a_writer_that_has_ended() {
        let mut ledger = Ledger::default();
        ledger.switch(Some(WriteRate::Slow));
        ledger.tick("A", 5_000.0);
        ledger.take_over("D", "C");
        ledger.take_over("A", "B");
        ledger.take_over("A", "C");
        assert_eq!(
            ["B", "C"].map(|tab| ledger.is_due(tab, 5_600.0)),
            [true, false]
        );
        ledger.tick("B", 5_600.0);
        assert!(ledger.step_for("B").is_some() && !ledger.is_waiting);
    }

    #[test]
    fn a_last_read_finds_lost_writes() {
        let ledger = Ledger {
            saved: 7,
            count: 7,
            base: Some(0),
            ..Ledger::default()
        };
        let lost = |value: Option<&str>| Some(ledger.check(value.map(str::as_bytes))?.lost);
        // The write of 8 got no answer.
        let values = [Some("8"), Some("7"), Some("5"), None, Some("mine")];
        assert_eq!(values.map(lost), [Some(0), Some(0), Some(2), Some(7), None]);
        assert_eq!(Ledger::default().check(None), None);
    }
}
