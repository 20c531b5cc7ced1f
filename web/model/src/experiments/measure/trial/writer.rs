//! The writes of a trial, and their answers.

use std::collections::{BTreeMap, BTreeSet};

use crate::experiments::ledger::writes::{Waits, Writes};

#[derive(Clone, Copy)]
pub struct Acknowledgement {
    number: u64,
    pub sent_ms: f64,
    pub at_ms: f64,
    /// The wait that it has ended.
    pub wait_ms: u64,
}

pub struct Writer {
    /// Only names the keys.
    pub keys: Writes,
    /// The number of the next write.
    pub sent: u64,
    /// When each write was sent that has no answer yet.
    pending: BTreeMap<u64, f64>,
    failed: BTreeSet<u64>,
    pub acknowledged: Vec<Acknowledgement>,
    waits: Waits,
}

impl Writer {
    pub fn new(now_ms: f64, prefix: String) -> Self {
        Self {
            keys: Writes {
                prefix,
                ..Writes::default()
            },
            sent: 0,
            pending: BTreeMap::new(),
            failed: BTreeSet::new(),
            acknowledged: Vec::new(),
            waits: Waits::since(now_ms),
        }
    }

    /// Returns the write's number.
    pub fn send(&mut self, now_ms: f64) -> u64 {
        self.pending.insert(self.sent, now_ms);
        self.waits.on_sent(now_ms);
        self.sent += 1;
        self.sent - 1
    }

    pub fn on_answer(&mut self, at_ms: f64, number: u64, is_acknowledged: bool) {
        let Some(sent_ms) = self.pending.remove(&number) else {
            return;
        };
        if is_acknowledged {
            self.waits.on_acknowledged(at_ms);
            let wait_ms = self.waits.take().unwrap_or(0);
            self.acknowledged.push(Acknowledgement {
                number,
                sent_ms,
                at_ms,
                wait_ms,
            });
            if !self.is_idle() {
                self.waits.on_sent(at_ms);
            }
        } else {
            self.failed.insert(number);
        }
    }

    pub fn is_idle(&self) -> bool {
        self.pending.is_empty()
    }

    /// Whether this write or a later one was acknowledged.
    pub fn has_passed(&self, number: u64) -> bool {
        self.acknowledged
            .iter()
            .rev()
            .any(|ack| ack.number >= number)
    }

    pub fn since(&self, from_ms: f64) -> &[Acknowledgement] {
        &self.acknowledged[self.acknowledged.partition_point(|ack| ack.at_ms < from_ms)..]
    }

    /// What must be read back.
    pub fn writes(&self) -> Writes {
        Writes {
            acknowledged: self.sent,
            failed: self
                .failed
                .iter()
                .chain(self.pending.keys())
                .copied()
                .collect(),
            ..self.keys.clone()
        }
    }
}
