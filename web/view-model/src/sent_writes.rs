//! The visitor's writes that wait for an answer or never got one, and which of them the tab still follows.

use crate::write_result::{RequestKind, UnansweredWrite};
use model::outcome::{FOLLOWED_MAX, Missing, WriteOutcome};
use model::{ApiError, Code};

/// How many writes are remembered.
const WRITES_MAX: usize = 100;

pub struct Sent {
    /// Its `at_ms` means nothing until it counts as unanswered.
    pub write: UnansweredWrite,
    is_waiting: bool,
    /// When the call ended or the outcome changed, whichever was later.
    pub changed_ms: f64,
}

impl Sent {
    /// A simulation's time may stand still, so a discarded write counts before its timeout.
    fn is_unanswered(&self) -> bool {
        !self.is_waiting || matches!(self.write.outcome, Some(WriteOutcome::Discarded(_)))
    }
}

/// All times are on the cluster's clock.
#[derive(Default)]
pub struct SentWrites {
    /// Oldest first.
    all: Vec<Sent>,
    last_number: u64,
    /// Up to this time, the last jump of a simulation has changed nothing.
    kept_ms: f64,
    released: Vec<u64>,
}

impl SentWrites {
    /// Returns the write's number.
    pub fn on_sent(&mut self, label: String, kind: RequestKind, now_ms: f64) -> u64 {
        self.last_number += 1;
        self.all.push(Sent {
            write: UnansweredWrite {
                number: self.last_number,
                sent_ms: now_ms,
                at_ms: now_ms,
                label,
                kind,
                has_timed_out: false,
                outcome: None,
            },
            is_waiting: true,
            changed_ms: now_ms,
        });
        if self.all.len() > FOLLOWED_MAX {
            self.keep_limits(now_ms);
        }
        self.last_number
    }

    /// The writes whose outcomes are open when the page ends. The calls that still wait end with it.
    pub fn left_open(&self, now_ms: f64) -> Vec<UnansweredWrite> {
        let open = self.all.iter().filter(|sent| sent.write.is_open());
        let ended = |sent: &Sent| UnansweredWrite {
            at_ms: if sent.is_waiting {
                now_ms
            } else {
                sent.write.at_ms
            },
            ..sent.write.clone()
        };
        open.map(ended).collect()
    }

    /// Adds a write that was [left open](Self::left_open) before a reload. Returns its new number.
    pub fn on_reloaded(&mut self, write: UnansweredWrite) -> u64 {
        self.last_number += 1;
        self.all.push(Sent {
            is_waiting: false,
            changed_ms: write.at_ms,
            write: UnansweredWrite {
                number: self.last_number,
                ..write
            },
        });
        self.last_number
    }

    /// Call this when the write was answered, or when its call has failed without any effect.
    pub fn forget(&mut self, number: u64) {
        if let Some(place) = self.place(number) {
            self.all.remove(place);
        }
        self.released.push(number);
    }

    /// Call this when the call has failed, and the write may still take effect.
    pub fn on_failed(&mut self, number: u64, error: &ApiError, now_ms: f64) {
        let Some(sent) = self.place(number).map(|place| &mut self.all[place]) else {
            return self.forget(number);
        };
        if error.code == Code::Jumped && sent.write.sent_ms >= self.kept_ms {
            return self.forget(number);
        }
        if !sent.is_unanswered() {
            sent.write.at_ms = now_ms;
        }
        sent.write.has_timed_out = error.code == Code::Timeout;
        sent.is_waiting = false;
        sent.changed_ms = now_ms;
    }

    /// `outcome` is `None` if the nodes are asked anew, because a simulation has gone back in time.
    pub fn on_outcome(&mut self, number: u64, outcome: Option<WriteOutcome>, now_ms: f64) {
        let Some(sent) = self.place(number).map(|place| &mut self.all[place]) else {
            return;
        };
        if sent.write.outcome == outcome {
            return;
        }
        if !sent.is_unanswered() {
            sent.write.at_ms = now_ms;
        }
        sent.write.outcome = outcome;
        sent.changed_ms = now_ms;
        self.keep_limits(now_ms);
    }

    /// Forgets what a simulation did after `keeps_ms`.
    pub fn on_jump(&mut self, keeps_ms: f64) {
        self.kept_ms = keeps_ms;
        // A write of that very millisecond is still there only if its call goes on.
        let is_gone = |sent: &mut Sent| {
            sent.write.sent_ms > keeps_ms || (sent.write.sent_ms == keeps_ms && !sent.is_waiting)
        };
        let gone = self.all.extract_if(.., is_gone);
        self.released.extend(gone.map(|sent| sent.write.number));
        for sent in &mut self.all {
            sent.write.has_timed_out &= sent.write.at_ms <= keeps_ms;
            sent.write.at_ms = sent.write.at_ms.min(keeps_ms);
            sent.changed_ms = sent.changed_ms.min(keeps_ms);
        }
    }

    /// The number of a write that the tab must stop following, if there is one.
    pub fn take_released(&mut self) -> Option<u64> {
        self.released.pop()
    }

    pub fn get(&self, number: u64) -> Option<&Sent> {
        self.all.iter().find(|sent| sent.write.number == number)
    }

    /// The writes that got no answer, oldest first.
    pub fn unanswered(&self) -> impl Iterator<Item = &Sent> {
        self.all.iter().filter(|sent| sent.is_unanswered())
    }

    /// The unanswered write about which there was news last, leaving out the write `except`.
    pub fn newest_except(&self, except: Option<u64>) -> Option<&UnansweredWrite> {
        let others = self
            .unanswered()
            .filter(|sent| Some(sent.write.number) != except);
        let newest = others.max_by(|a, b| a.changed_ms.total_cmp(&b.changed_ms));
        newest.map(|sent| &sent.write)
    }

    fn place(&self, number: u64) -> Option<usize> {
        self.all.iter().position(|sent| sent.write.number == number)
    }

    /// Stops following the oldest open write if there are too many, and forgets the oldest of the others.
    fn keep_limits(&mut self, now_ms: f64) {
        let mut open = self
            .all
            .iter_mut()
            .rev()
            .filter(|sent| sent.write.is_open());
        if let Some(oldest) = open.nth(FOLLOWED_MAX) {
            oldest.write.outcome = Some(WriteOutcome::Unknown(Missing::TooMany));
            oldest.changed_ms = now_ms;
            self.released.push(oldest.write.number);
        }
        if self.all.len() > WRITES_MAX
            && let Some(oldest) = self.all.iter().find(|sent| !sent.write.is_open())
        {
            self.forget(oldest.write.number);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::iter::from_fn;

    use super::*;
    use model::outcome::Discarded;

    const DISCARDED: Option<WriteOutcome> = Some(WriteOutcome::Discarded(Discarded::GivenUp));

    fn send(writes: &mut SentWrites, now_ms: f64) -> u64 {
        writes.on_sent("city = Oslo".to_owned(), RequestKind::Put, now_ms)
    }

    fn fail(writes: &mut SentWrites, number: u64, code: Code, now_ms: f64) {
        writes.on_failed(number, &ApiError::new(code, ""), now_ms);
    }

    fn rows(writes: &SentWrites) -> Vec<(u64, f64, &'static str, &'static str)> {
        let row = |Sent { write, .. }: &Sent| {
            let row = write.row();
            (write.number, write.at_ms, row.ending, row.verdict)
        };
        writes.unanswered().map(row).collect()
    }

    fn released(writes: &mut SentWrites) -> Vec<u64> {
        from_fn(|| writes.take_released()).collect()
    }

    #[test]
    fn a_write_that_still_waits_at_the_next_request_becomes_a_row() {
        let mut writes = SentWrites::default();
        let [slow, quick] = [1.0, 2.0].map(|ms| send(&mut writes, ms));
        writes.forget(quick);
        assert_eq!(rows(&writes), []);
        fail(&mut writes, slow, Code::Timeout, 5.0);
        assert_eq!(rows(&writes), [(slow, 5.0, "timed out.", "Still open")]);
        writes.on_outcome(slow, DISCARDED, 9.0);
        assert_eq!(rows(&writes), [(slow, 5.0, "timed out.", "Discarded")]);
        assert_eq!(released(&mut writes), [quick]);
    }

    #[test]
    fn a_discarded_write_is_a_row_before_its_timeout() {
        let mut writes = SentWrites::default();
        let write = send(&mut writes, 1.0);
        writes.on_outcome(write, DISCARDED, 3.0);
        assert_eq!(rows(&writes), [(write, 3.0, "got no answer.", "Discarded")]);
        fail(&mut writes, write, Code::Timeout, 5.0);
        assert_eq!(rows(&writes), [(write, 3.0, "timed out.", "Discarded")]);
    }

    #[test]
    fn only_open_writes_outlast_a_reload() {
        let mut before = SentWrites::default();
        let [discarded, timed_out, _waiting] = [1.0, 2.0, 3.0].map(|ms| send(&mut before, ms));
        before.on_outcome(discarded, DISCARDED, 4.0);
        fail(&mut before, timed_out, Code::Timeout, 7.0);
        let mut after = SentWrites::default();
        for write in before.left_open(8.0) {
            after.on_reloaded(write);
        }
        let expected = [
            (1, 7.0, "timed out.", "Still open"),
            (2, 8.0, "got no answer.", "Still open"),
        ];
        assert_eq!(rows(&after), expected);
    }

    #[test]
    fn only_open_writes_push_the_oldest_one_out() {
        let mut writes = SentWrites::default();
        let oldest = send(&mut writes, 1.0);
        fail(&mut writes, oldest, Code::Timeout, 5.0);
        for _ in 0..2 * WRITES_MAX {
            let write = send(&mut writes, 6.0);
            writes.on_outcome(write, DISCARDED, 6.0);
        }
        assert_eq!(writes.all.len(), WRITES_MAX);
        (1..FOLLOWED_MAX).for_each(|_| _ = send(&mut writes, 7.0));
        assert_eq!(rows(&writes)[0], (oldest, 5.0, "timed out.", "Still open"));
        assert!(!released(&mut writes).contains(&oldest));

        writes.forget(writes.last_number - FOLLOWED_MAX as u64);
        send(&mut writes, 8.0);
        assert_eq!(rows(&writes)[0], (oldest, 5.0, "timed out.", "Unknown"));
        assert!(released(&mut writes).contains(&oldest));
    }

    #[test]
    fn a_jump_back_takes_later_writes_and_timeouts_away() {
        let mut writes = SentWrites::default();
        let [early, late, waiting] = [1.0, 4.0, 2.0].map(|ms| send(&mut writes, ms));
        let [goes_on, cancelled] = [3.0; 2].map(|ms| send(&mut writes, ms));
        fail(&mut writes, early, Code::Timeout, 6.0);
        fail(&mut writes, late, Code::Timeout, 9.0);
        writes.on_jump(3.0);
        fail(&mut writes, waiting, Code::Jumped, 3.0);
        fail(&mut writes, cancelled, Code::Jumped, 3.0);
        let open = |number| (number, 3.0, "got no answer.", "Still open");
        assert_eq!(rows(&writes), [early, waiting].map(open));
        assert_eq!(released(&mut writes), [cancelled, late]);
        assert!(writes.get(goes_on).is_some());
    }

    #[test]
    fn the_newest_outcome_may_be_that_of_an_older_write() {
        let mut writes = SentWrites::default();
        let [first, second] = [1.0, 2.0].map(|ms| send(&mut writes, ms));
        fail(&mut writes, first, Code::Timeout, 6.0);
        fail(&mut writes, second, Code::Timeout, 7.0);
        let newest = |writes: &SentWrites, except| writes.newest_except(except).map(|it| it.number);
        assert_eq!(newest(&writes, None), Some(second));
        assert_eq!(newest(&writes, Some(second)), Some(first));
        writes.on_outcome(first, DISCARDED, 8.0);
        assert_eq!(newest(&writes, None), Some(first));
    }
}
