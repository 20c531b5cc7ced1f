//! Mixes the counter's writes with a visitor's, and with losses of nodes and of the ledger. The verdict must stay true.

use std::collections::BTreeSet;

use model::experiments::ledger::{Ledger, TICK_MS};
use model::experiments::write_rate::WriteRate;
use view_model::counter::{Doubt, Verdict};

struct Entry {
    key: String,
    value: Option<String>,
    /// Whether the ledger counts it as saved.
    is_saved: bool,
}

#[derive(Default)]
struct Run {
    log: Vec<Entry>,
    /// The visitor's writes that have timed out, and can still take effect.
    late: Vec<Entry>,
    stored: Ledger,
    /// What the page has.
    known: Ledger,
    doubt: Doubt,
    now_ms: f64,
    lost: u64,
    is_damaged: bool,
}

impl Run {
    fn change(&mut self, change: impl FnOnce(&mut Ledger)) {
        self.stored.revise(&self.known, change);
        self.known = self.stored.clone();
        self.doubt = self.doubt.next(&self.known, false);
    }

    fn last(&mut self, key: &str) -> Option<&mut Entry> {
        self.log.iter_mut().rfind(|entry| entry.key == key)
    }

    fn get(&mut self, key: &str) -> Option<String> {
        self.last(key)?.value.clone()
    }

    fn second(&mut self, takes_effect: bool, is_answered: bool) {
        self.now_ms += TICK_MS;
        let now_ms = self.now_ms;
        self.change(|ledger| ledger.tick("A", now_ms));
        while let Some(step) = self.known.step_for("A") {
            if let Some((expected, next)) = step.swap
                && takes_effect
                && self.get(&step.key) == expected.map(|number| number.to_string())
            {
                self.log.push(Entry {
                    key: step.key.clone(),
                    value: Some(next.to_string()),
                    is_saved: false,
                });
            }
            if !is_answered {
                return;
            }
            let (value, saved) = (self.get(&step.key), self.known.saved);
            self.change(|ledger| ledger.on_value(&step, value.as_deref().map(str::as_bytes)));
            if self.known.saved > saved {
                self.last(&step.key).unwrap().is_saved = true;
            }
        }
    }

    fn visitor_writes(&mut self, random: &mut fastrand::Rng) {
        let key = [
            self.known.key(),
            "count2".into(),
            "count3".into(),
            "x".into(),
        ][random.usize(..4)]
        .clone();
        if self.known.uses(&key) {
            self.change(|ledger| ledger.leave_key(&key));
        }
        let value = random
            .bool()
            .then(|| random.u64(..self.known.count + 3).to_string());
        let entry = Entry {
            key,
            value,
            is_saved: false,
        };
        match random.u8(..3) {
            0 => self.log.push(entry),
            1 => self.late.push(entry),
            _ => {}
        }
    }

    /// The page reloads, with nodes that have only so many entries.
    fn lose_nodes(&mut self, kept: usize, begins_anew: bool) {
        self.lost += self
            .log
            .drain(kept..)
            .filter(|entry| entry.is_saved)
            .count() as u64;
        self.doubt = self.doubt.next(&self.known, true);
        self.check();
        self.doubt = Doubt::default();
        self.change(|ledger| {
            if begins_anew {
                ledger.lose_all()
            }
        });
    }

    fn check(&self) -> Verdict {
        let verdict = self.doubt.verdict(&self.known, self.now_ms);
        match verdict {
            Verdict::NoneLost => assert!(self.lost == 0 && !self.is_damaged, "{:?}", self.known),
            Verdict::Lost(count) => assert!(count <= self.lost, "{:?}", self.known),
            _ => {}
        }
        verdict
    }

    fn step(&mut self, random: &mut fastrand::Rng) {
        match random.u8(..30) {
            0..3 => self.visitor_writes(random),
            3..5 => self.log.extend(self.late.pop()),
            5 => self.lose_nodes(random.usize(..=self.log.len()), false),
            6 => self.lose_nodes(0, true),
            7 => self.stored = Ledger::default(),
            // No page remembers it either, so counting begins again.
            8 => {
                let log = self.log.drain(..).map(|entry| Entry {
                    is_saved: false,
                    ..entry
                });
                // A number that was deleted can come back with a loss, and would pass for the new ledger's.
                let log = log.filter(|entry| entry.value.is_some()).collect();
                *self = Self {
                    log,
                    now_ms: self.now_ms,
                    ..Self::default()
                };
                self.change(|ledger| ledger.switch(Some(WriteRate::Slow)));
            }
            9 if self.known.stored_count().is_some() => {
                self.log.push(Entry {
                    key: self.known.key(),
                    value: Some("damaged".into()),
                    is_saved: false,
                });
                self.is_damaged = true;
                self.second(true, true);
            }
            10..13 => self.second(random.bool(), false),
            _ => self.second(true, true),
        }
    }
}

#[test]
fn the_verdict_is_never_false() {
    let mut kinds = BTreeSet::new();
    for seed in 0..5_000 {
        let (mut run, mut random) = (
            Run {
                now_ms: 1e6,
                ..Run::default()
            },
            fastrand::Rng::with_seed(seed),
        );
        run.change(|ledger| ledger.switch(Some(WriteRate::Slow)));
        for _ in 0..40 {
            run.step(&mut random);
            kinds.insert(format!("{:?}", run.check()).replace(char::is_numeric, ""));
        }
        run.second(true, true);
        if run.known.unchecked() == 0 {
            assert_eq!(run.known.lost, run.lost, "seed {seed}");
        }
    }
    assert_eq!(kinds.len(), 4, "{kinds:?}");
}
