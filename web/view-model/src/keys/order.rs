//! Notices when a form's writes to one key take effect in another order than the visitor made them.
//!
//! A form sends each write at once, so that a visitor can write to a new leader while an old one still holds the last write. The
//! client retries each write separately, so an earlier one can be committed after a later one.

/// How many writes are remembered. Calls don't time out while a simulation stands still.
const WRITES_MAX: usize = 64;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Progress {
    Waiting,
    /// The call has ended without an answer, and the write may have taken effect.
    Unanswered,
    /// The write was committed at this index.
    Answered {
        index: u64,
        has_effect: bool,
    },
    /// The write will never take effect.
    Failed,
}

/// A write that a form has sent.
#[derive(Clone, Debug)]
pub struct SentWrite {
    /// Numbers the requests in the order in which the visitor has made them.
    pub number: u64,
    pub key: String,
    /// The request in the words of the logs, such as "city = Oslo".
    pub label: String,
    pub sent_ms: f64,
    pub progress: Progress,
}

/// An earlier write that has taken effect after a later one, or may do so.
#[derive(Clone, Debug, PartialEq)]
pub struct Reordering {
    pub earlier: String,
    pub later: String,
    /// The indexes of the earlier and the later write. `None` if the earlier one has no answer.
    pub indexes: Option<(u64, u64)>,
}

#[derive(Default)]
pub struct WriteOrder(Vec<SentWrite>);

impl WriteOrder {
    /// Call this when the visitor makes a request about `key`. It forgets the writes whose order can no longer change.
    ///
    /// The next write tells the nodes to ignore the unanswered writes that were sent before `cancels_until_ms`. That is when the
    /// tab's oldest open call was made. It is `None` if writes have no session.
    pub fn on_request(&mut self, key: &str, cancels_until_ms: Option<f64>) {
        let waiting = self
            .0
            .iter()
            .filter(|write| write.progress == Progress::Waiting);
        let busy_keys = Vec::from_iter(waiting.map(|write| write.key.clone()));
        self.0.retain(|write| match write.progress {
            Progress::Unanswered => {
                let is_cancelled =
                    cancels_until_ms.is_some_and(|until_ms| write.sent_ms < until_ms);
                write.key == key && !is_cancelled
            }
            _ => busy_keys.contains(&write.key),
        });
    }

    pub fn on_sent(&mut self, write: SentWrite) {
        if self.0.len() == WRITES_MAX {
            self.0.remove(0);
        }
        self.0.push(write);
    }

    /// A write whose outcome is known keeps that outcome, even if its call times out afterwards.
    pub fn on_progress(&mut self, number: u64, progress: Progress) {
        if let Some(write) = self.0.iter_mut().find(|write| write.number == number)
            && matches!(write.progress, Progress::Waiting | Progress::Unanswered)
        {
            write.progress = progress;
        }
    }

    /// Returns what the visitor must know about the order. A certain reordering comes before a possible one.
    pub fn reordering(&self) -> Option<Reordering> {
        let mut found = None;
        for later in &self.0 {
            let Progress::Answered {
                index: later_index, ..
            } = later.progress
            else {
                continue;
            };
            for earlier in &self.0 {
                let indexes = match earlier.progress {
                    _ if earlier.key != later.key || earlier.number >= later.number => continue,
                    Progress::Waiting | Progress::Unanswered => None,
                    Progress::Answered {
                        index,
                        has_effect: true,
                    } if index > later_index => Some((index, later_index)),
                    _ => continue,
                };
                if found.is_none_or(|(_, _, known)| indexes >= known) {
                    found = Some((earlier, later, indexes));
                }
            }
        }
        found.map(|(earlier, later, indexes)| Reordering {
            earlier: earlier.label.clone(),
            later: later.label.clone(),
            indexes,
        })
    }
}

impl Reordering {
    pub fn sentence(&self) -> String {
        let Self { earlier, later, .. } = self;
        match self.indexes {
            Some(_) => format!(
                "Your earlier request “{earlier}” arrived late, and took effect after “{later}”."
            ),
            None => format!(
                "Your earlier request “{earlier}” has no answer, so it may take effect after “{later}”."
            ),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn send(order: &mut WriteOrder, number: u64, key: &str, has_session: bool) {
        order.on_request(key, has_session.then_some(f64::INFINITY));
        order.on_sent(SentWrite {
            number,
            key: key.to_owned(),
            label: number.to_string(),
            sent_ms: number as f64,
            progress: Progress::Waiting,
        });
    }

    fn committed(index: u64) -> Progress {
        Progress::Answered {
            index,
            has_effect: true,
        }
    }

    /// Write 2 is committed as entry 10, while write 1 to the same key waits.
    fn overtaken() -> WriteOrder {
        let mut order = WriteOrder::default();
        send(&mut order, 1, "n", true);
        send(&mut order, 2, "n", true);
        assert_eq!(order.reordering(), None);
        order.on_progress(2, committed(10));
        order
    }

    fn indexes(order: &WriteOrder) -> Option<Option<(u64, u64)>> {
        order.reordering().map(|found| found.indexes)
    }

    #[test]
    fn the_earlier_writes_answer_decides() {
        let unchanged = Progress::Answered {
            index: 11,
            has_effect: false,
        };
        for (progress, expected) in [
            (Progress::Waiting, Some(None)),
            (Progress::Unanswered, Some(None)),
            (committed(11), Some(Some((11, 10)))),
            (committed(9), None),
            (unchanged, None),
            (Progress::Failed, None),
        ] {
            let mut order = overtaken();
            order.on_progress(1, progress);
            assert_eq!(indexes(&order), expected, "{progress:?}");
        }
    }

    #[test]
    fn a_request_about_another_key_hides_no_reordering() {
        let mut order = overtaken();
        send(&mut order, 3, "other", true);
        order.on_progress(3, committed(11));
        order.on_progress(1, committed(12));
        assert_eq!(indexes(&order), Some(Some((12, 10))));
        send(&mut order, 4, "n", true);
        assert_eq!(indexes(&order), None);
    }

    #[test]
    fn only_a_write_without_a_session_stays_a_danger_after_its_timeout() {
        for (has_session, outcome, expected) in [
            (true, Progress::Waiting, None),
            (false, Progress::Waiting, Some(None)),
            (false, Progress::Failed, None),
        ] {
            let mut order = WriteOrder::default();
            send(&mut order, 1, "n", has_session);
            order.on_progress(1, outcome);
            order.on_progress(1, Progress::Unanswered);
            send(&mut order, 2, "n", has_session);
            order.on_progress(2, committed(10));
            assert_eq!(indexes(&order), expected);
        }
    }

    #[test]
    fn only_the_newest_writes_are_remembered() {
        let mut order = WriteOrder::default();
        (0..1000).for_each(|number| send(&mut order, number, "n", true));
        assert_eq!(order.0.len(), WRITES_MAX);
    }

    #[test]
    fn an_older_open_call_keeps_an_unanswered_write_alive() {
        for (oldest_call_ms, is_alive) in [(0.0, true), (1.5, false)] {
            let mut order = WriteOrder::default();
            send(&mut order, 1, "n", true);
            order.on_progress(1, Progress::Unanswered);
            order.on_request("n", Some(oldest_call_ms));
            assert_eq!(!order.0.is_empty(), is_alive);
        }
    }
}
