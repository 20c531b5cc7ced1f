//! Records when each log entry went through the steps of a write.
//!
//! Each step only moves forward in the log, unless a new leader replaces the log's end. So it is
//! enough to record the time whenever one of them moves, which is one point per batch, not one per
//! entry.

use std::collections::VecDeque;

use tabraft::node::Marks;

use crate::Step;

/// The most points to keep. Older writes are forgotten.
const POINTS_MAX: usize = 8_192;

struct Point {
    at_ms: f64,
    leads: bool,
    marks: Marks,
}

/// The points of one node, ordered by time.
#[derive(Default)]
pub struct Steps {
    points: VecDeque<Point>,
}

/// A step's name on a leader and on other nodes. `None` if they don't have this step.
type Names = (Option<&'static str>, Option<&'static str>);

/// Reads the position of a step from the marks.
type Mark = fn(&Marks) -> u64;

const STEPS: [(Names, Mark); 6] = [
    ((Some("proposed"), Some("received")), |marks| marks.last),
    ((Some("sent"), None), |marks| marks.sent),
    ((Some("persisted"), Some("persisted")), |marks| {
        marks.persisted
    }),
    ((Some("committed"), Some("committed")), |marks| {
        marks.committed
    }),
    ((Some("applied"), Some("applied")), |marks| marks.applied),
    // A leader replies in the same turn.
    ((Some("replied"), None), |marks| marks.applied),
];

impl Steps {
    pub fn note(&mut self, at_ms: f64, leads: bool, marks: Marks) {
        if self.points.back().is_some_and(|last| last.marks == marks) {
            return;
        }
        if self.points.len() == POINTS_MAX {
            self.points.pop_front();
        }
        self.points.push_back(Point {
            at_ms,
            leads,
            marks,
        });
    }

    /// Returns the recorded steps of the entry at `index` on this node. If the entry was replaced,
    /// these are the steps of its replacement.
    pub fn of(&self, node: u64, index: u64) -> Vec<Step> {
        let replaced = self.replaced(index);
        // A node that became leader later didn't send this entry first and doesn't reply to its
        // client.
        let oldest = || {
            let oldest = self.points.front().filter(|it| it.marks.last >= index);
            oldest.filter(|_| replaced.is_none())
        };
        let came = self.crossing(index, replaced, |marks| marks.last);
        let proposed = came.or_else(oldest).is_some_and(|point| point.leads);
        let steps = STEPS.iter().filter_map(|((leading, following), mark)| {
            let point = self.crossing(index, replaced, *mark)?;
            let name = match point.leads {
                true if following.is_none() && !proposed => return None,
                true => leading,
                false => following,
            };
            Some(Step {
                node,
                step: (*name)?.into(),
                at_ms: point.at_ms,
            })
        });
        steps.collect()
    }

    /// Returns the steps that the entry at `index` had completed before the first recorded point.
    pub fn earlier(&self, index: u64) -> Vec<String> {
        let first = self.points.front();
        let Some(first) = first.filter(|_| self.replaced(index).is_none()) else {
            return Vec::new();
        };
        let gone = STEPS.iter().filter(|(_, mark)| mark(&first.marks) >= index);
        let names = gone.filter_map(
            |((leading, following), _)| if first.leads { *leading } else { *following },
        );
        names.map(str::to_owned).collect()
    }

    /// The position of the last point at which the log lost an entry at `index`. A replacement can
    /// already be there.
    fn replaced(&self, index: u64) -> Option<usize> {
        let pairs = self.points.iter().zip(self.points.iter().skip(1));
        let last = pairs.enumerate().rfind(|(_, (before, after))| {
            kept(&before.marks, &after.marks) < index && index <= before.marks.last
        });
        last.map(|(before, _)| before + 1)
    }

    /// The first point at which a mark reached or passed the entry that is now at `index`.
    /// `replaced` is the position from [`Self::replaced`]: what was marked before is about another
    /// entry.
    fn crossing(&self, index: u64, replaced: Option<usize>, mark: Mark) -> Option<&Point> {
        let first = replaced.unwrap_or_default();
        let mut points = self.points.iter().enumerate().skip(first);
        let (position, point) = points.find(|(_, point)| mark(&point.marks) >= index)?;
        // The oldest point doesn't tell when its entries were marked.
        (position > 0).then_some(point)
    }
}

/// The last entry that is certainly the same in the logs of two points that follow each other.
fn kept(before: &Marks, after: &Marks) -> u64 {
    // When entries are replaced, raft-rs takes `persisted` back to the one before them. The end of
    // the log isn't enough, because there can be as many new entries as old ones.
    if after.persisted < before.persisted || after.last < before.last {
        after.persisted
    } else {
        u64::MAX
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn marks(last: u64, applied: u64) -> Marks {
        Marks {
            last,
            sent: last,
            persisted: applied,
            committed: applied,
            applied,
        }
    }

    #[test]
    fn what_is_not_remembered_is_told_apart_from_what_is_not_yet() {
        let mut steps = Steps::default();
        assert_eq!(steps.earlier(1), Vec::<String>::new());
        steps.note(1.0, true, marks(5, 4));
        steps.note(2.0, true, marks(6, 5));
        let names = |index| {
            let of = steps.of(1, index).into_iter();
            (steps.earlier(index), of.map(|s| s.step).collect::<Vec<_>>())
        };
        let all = [
            "proposed",
            "sent",
            "persisted",
            "committed",
            "applied",
            "replied",
        ];
        assert_eq!(names(4), (all.map(str::to_owned).into(), vec![]));
        let (earlier, of) = names(5);
        assert_eq!(earlier, ["proposed", "sent"]);
        assert_eq!(of, ["persisted", "committed", "applied", "replied"]);
        // This node became leader after it received the entry, so it neither sent it nor replied.
        let mut later = Steps::default();
        let mut unsent = marks(5, 4);
        unsent.sent = 0;
        later.note(1.0, false, Marks { last: 4, ..unsent });
        later.note(2.0, false, unsent);
        later.note(3.0, true, marks(6, 5));
        let of: Vec<_> = later.of(1, 5).into_iter().map(|s| s.step).collect();
        assert_eq!(of, ["received", "persisted", "committed", "applied"]);
        let (earlier, of) = names(6);
        assert!(earlier.is_empty(), "{earlier:?}");
        assert_eq!(of, ["proposed", "sent"]);
    }

    #[test]
    fn a_replaced_entry_takes_its_steps_with_it() {
        let at = |last, sent, persisted, committed| Marks {
            last,
            sent,
            persisted,
            committed,
            applied: committed,
        };
        let told = |steps: &Steps, index| {
            let of = steps.of(1, index).into_iter();
            of.map(|it| (it.step, it.at_ms)).collect::<Vec<_>>()
        };
        let step = |name: &str, at_ms| (name.to_owned(), at_ms);
        // This leader is cut off. It proposes entries 5 and 6, and stores them.
        let mut steps = Steps::default();
        steps.note(1.0, true, at(4, 4, 4, 4));
        steps.note(2.0, true, at(6, 6, 4, 4));
        steps.note(3.0, true, at(6, 6, 6, 4));
        let old = [
            step("proposed", 2.0),
            step("sent", 2.0),
            step("persisted", 3.0),
        ];
        assert_eq!(told(&steps, 5), old);
        // It follows the next leader, whose entry replaces both. Then one more comes.
        steps.note(50.0, false, at(6, 0, 6, 4));
        steps.note(51.0, false, at(5, 0, 4, 4));
        assert_eq!(told(&steps, 5), [step("received", 51.0)]);
        assert!(told(&steps, 6).is_empty());
        steps.note(52.0, false, at(6, 0, 5, 5));
        let new = [
            step("received", 51.0),
            step("persisted", 52.0),
            step("committed", 52.0),
            step("applied", 52.0),
        ];
        assert_eq!(told(&steps, 5), new);
        assert_eq!(told(&steps, 6), [step("received", 52.0)]);

        // As many new entries as old ones, which came before the oldest point.
        let mut steps = Steps::default();
        steps.note(1.0, false, at(6, 0, 6, 4));
        assert_eq!(steps.earlier(5), ["received", "persisted"]);
        steps.note(2.0, false, at(6, 0, 4, 4));
        assert!(steps.earlier(5).is_empty());
        assert_eq!(told(&steps, 5), [step("received", 2.0)]);
        assert_eq!(steps.earlier(4).len(), 4);
    }
}
