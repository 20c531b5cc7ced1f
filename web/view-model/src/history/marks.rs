//! Things that happened at one moment: crashes, stops, snapshots, conf changes, contradictions.

use std::collections::VecDeque;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use model::{Event, NodeStatus, State};

/// Maximum number of marks. The oldest are dropped.
pub const MARKS_MAX: usize = 400;
/// A node's end that was reported and one that was observed count as the same if they are at most
/// this many milliseconds apart.
const SAME_MS: f64 = 2_000.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum MarkKind {
    Started,
    Snapshot,
    Conf,
    Paused,
    Links,
    /// Stopped normally, or no one reported how.
    Stopped,
    Crashed,
    /// Its host failed.
    Failed,
    /// The live judge found answers that contradict each other.
    Contradiction,
    TabClosed,
}

/// Why a node doesn't run, as far as anyone knows. Later ones say more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Ending {
    Stopped,
    Crashed,
    TabClosed,
}

impl MarkKind {
    /// For `data-kind` and the stylesheet.
    pub fn class(self) -> &'static str {
        match self {
            Self::Started => "started",
            Self::Snapshot => "snapshot",
            Self::Conf => "conf",
            Self::Paused => "paused",
            Self::Links => "links",
            Self::Stopped => "stopped",
            Self::Crashed | Self::TabClosed => "crashed",
            Self::Failed => "failed",
            Self::Contradiction => "contradiction",
        }
    }

    /// The shape, as an SVG path in a box from -6 to 6.
    pub fn path(self) -> &'static str {
        match self {
            Self::Started => "M-2.5-4 4 0-2.5 4Z",
            Self::Snapshot => "M0-4.5 4.5 0 0 4.5-4.5 0Z",
            Self::Conf => "M-4.5 0H4.5M0-4.5V4.5",
            Self::Paused => "M-2.5-4V4M2.5-4V4",
            Self::Links => "M-5 0H-2M2 0H5M-1 3 1-3",
            Self::Stopped => "M-3.5-3.5H3.5V3.5H-3.5Z",
            Self::Crashed | Self::TabClosed => "M-4-4 4 4M-4 4 4-4",
            Self::Failed => "M0-4.5 4.5 4H-4.5Z",
            Self::Contradiction => "M0-5V1M0 4.2V4.8",
        }
    }

    /// Whether a node no longer runs since then.
    pub fn ends(self) -> bool {
        matches!(
            self,
            Self::Stopped | Self::Crashed | Self::Failed | Self::TabClosed
        )
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Mark {
    /// Milliseconds since the Unix epoch.
    pub at_ms: f64,
    /// 0 for the cluster as a whole.
    pub node: u64,
    pub kind: MarkKind,
    /// A sentence for the user.
    pub text: String,
}

impl Mark {
    /// The mark for an event, if it has one.
    fn from_event(event: &Event) -> Option<Self> {
        let kind = match (event.code, event.kind.as_str()) {
            ("crashed", _) => MarkKind::Crashed,
            ("tab-closed", _) => MarkKind::TabClosed,
            ("failed", _) => MarkKind::Failed,
            ("overslept" | "revived", _) => MarkKind::Stopped,
            (_, "snapshot") => MarkKind::Snapshot,
            (_, "conf") => MarkKind::Conf,
            (_, "link") => MarkKind::Links,
            _ => return None,
        };
        event.at_ms.is_finite().then(|| Self {
            at_ms: event.at_ms,
            node: event.node,
            kind,
            text: event.text.clone(),
        })
    }
}

/// In order of time.
#[derive(Debug, Default)]
pub struct Marks(pub(crate) VecDeque<Mark>);

impl Marks {
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Mark> {
        self.0.iter()
    }

    /// Why a node doesn't run at a moment. The page may have learned that a little later.
    pub fn ending(&self, node: u64, at_ms: f64) -> Ending {
        let its = || self.0.iter().filter(|m| m.node == node);
        let starts = || {
            its()
                .filter(|m| m.kind == MarkKind::Started)
                .map(|m| m.at_ms)
        };
        let since_ms = starts().rfind(|ms| *ms <= at_ms).unwrap_or(f64::MIN);
        let until_ms = starts()
            .find(|ms| *ms > at_ms)
            .unwrap_or(f64::MAX)
            .min(at_ms + SAME_MS);
        let ending = |m: &Mark| match m.kind {
            MarkKind::Crashed => Ending::Crashed,
            MarkKind::TabClosed => Ending::TabClosed,
            _ => Ending::Stopped,
        };
        let meanwhile = its().filter(|m| (since_ms..=until_ms).contains(&m.at_ms));
        meanwhile.map(ending).max().unwrap_or(Ending::Stopped)
    }

    /// Forgets everything after a moment.
    pub fn rewind(&mut self, to_ms: f64) {
        self.0.retain(|mark| mark.at_ms <= to_ms);
    }

    /// Adds the mark for a reported event.
    pub fn on_event(&mut self, event: &Event) {
        let Some(mark) = Mark::from_event(event) else {
            return;
        };
        if mark.kind.ends() {
            // The report says more than what was observed, so it replaces that.
            self.0.retain(|m| {
                let same = m.node == mark.node && (m.at_ms - mark.at_ms).abs() < SAME_MS;
                !(same && m.kind == MarkKind::Stopped)
            });
        }
        self.add(mark);
    }

    /// Adds marks for the differences between two looks. The later one was at `now_ms`, in
    /// milliseconds since the Unix epoch.
    pub fn compare(&mut self, now_ms: f64, before: &[Arc<NodeStatus>], after: &[NodeStatus]) {
        for node in after {
            let Some(was) = before.iter().find(|n| n.id == node.id) else {
                continue;
            };
            let id = node.id;
            let (kind, text) = match (was.state, node.state) {
                (was, is) if was == is => continue,
                (_, State::Failed) => (
                    MarkKind::Failed,
                    format!("Node {id} failed. {}", node.problem),
                ),
                (_, State::Stopped) => (MarkKind::Stopped, format!("Node {id} stopped.")),
                (_, State::Paused) => (MarkKind::Paused, format!("Node {id} was paused.")),
                (State::Paused, State::Running) => continue,
                // As far as anyone knows, it was already running before this page heard of it.
                _ if was.epoch == 0 && was.term == 0 => continue,
                (_, State::Running) => (MarkKind::Started, format!("Node {id} started.")),
            };
            let told =
                |m: &Mark| m.node == id && m.kind.ends() && (m.at_ms - now_ms).abs() < SAME_MS;
            if kind.ends() && self.0.iter().rev().any(told) {
                continue;
            }
            self.add(Mark {
                at_ms: now_ms,
                node: id,
                kind,
                text,
            });
        }
    }

    /// Adds a contradiction that was just found.
    pub fn contradict(&mut self, now_ms: f64, what: &str) {
        self.add(Mark {
            at_ms: now_ms,
            node: 0,
            kind: MarkKind::Contradiction,
            text: format!("Not linearizable: {what}."),
        });
    }

    fn add(&mut self, mark: Mark) {
        if self.0.len() >= MARKS_MAX {
            self.0.pop_front();
        }
        // Nearly always at the end.
        let later = self.0.iter().rev().take_while(|m| m.at_ms > mark.at_ms);
        let place = self.0.len() - later.count();
        self.0.insert(place, mark);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::tests::led;
    use model::event::Occurrence;

    fn event(at_ms: f64, node: u64, kind: &str, text: &str) -> Event {
        Event {
            seq: 0,
            at_ms,
            node,
            kind: kind.to_owned(),
            text: text.to_owned(),
            term: 0,
            code: "",
            recovery: None,
        }
    }

    fn kinds(marks: &Marks) -> Vec<(f64, u64, MarkKind)> {
        marks.iter().map(|m| (m.at_ms, m.node, m.kind)).collect()
    }

    fn seen(marks: &mut Marks, now_ms: f64, node: u64, was: State, is: State) {
        let (mut before, mut after) = (led(1, 1), led(1, 1));
        before.nodes[node as usize - 1].state = was;
        after.nodes[node as usize - 1].state = is;
        let before: Vec<_> = before.nodes.into_iter().map(Arc::new).collect();
        marks.compare(now_ms, &before, &after.nodes);
    }

    #[test]
    fn an_end_that_is_told_and_seen_is_one() {
        let crash = Event::of(2, 0, 5_000.0, &Occurrence::Crashed);
        for told_first in [true, false] {
            let mut marks = Marks::default();
            if told_first {
                marks.on_event(&crash);
            }
            seen(&mut marks, 5_250.0, 2, State::Running, State::Stopped);
            if !told_first {
                marks.on_event(&crash);
            }
            assert_eq!(kinds(&marks), [(5_000.0, 2, MarkKind::Crashed)]);
            // A later end is a separate one.
            seen(&mut marks, 9_000.0, 2, State::Stopped, State::Running);
            seen(&mut marks, 9_500.0, 2, State::Running, State::Stopped);
            assert_eq!(marks.iter().count(), 3);
            // The page may learn of a crash a little later.
            let crashed = [2_000.0, 4_900.0, 9_200.0, 9_500.0]
                .map(|at| marks.ending(2, at) == Ending::Crashed);
            assert_eq!(crashed, [false, true, false, false]);
        }
    }

    #[test]
    fn what_is_seen_has_words() {
        let mut marks = Marks::default();
        seen(&mut marks, 1.0, 3, State::Running, State::Paused);
        seen(&mut marks, 2.0, 3, State::Paused, State::Running);
        seen(&mut marks, 3.0, 1, State::Stopped, State::Failed);
        seen(&mut marks, 4.0, 2, State::Failed, State::Running);
        marks.contradict(5.0, "key \"x\": no order explains it");
        let texts: Vec<_> = marks.iter().map(|m| m.text.as_str()).collect();
        assert_eq!(
            texts,
            [
                "Node 3 was paused.",
                "Node 1 failed. ",
                "Node 2 started.",
                "Not linearizable: key \"x\": no order explains it."
            ]
        );
    }

    #[test]
    fn events_are_kept_by_time_and_bounded() {
        let mut marks = Marks::default();
        marks.on_event(&event(20.0, 1, "snapshot", "Node 1 took a snapshot."));
        marks.on_event(&event(10.0, 0, "link", "2 one-way links are cut."));
        marks.on_event(&event(30.0, 1, "role", "Node 1 leads in term 2."));
        marks.on_event(&event(f64::NAN, 1, "conf", "Node 1 applied a conf change."));
        assert_eq!(
            kinds(&marks),
            [(10.0, 0, MarkKind::Links), (20.0, 1, MarkKind::Snapshot)]
        );
        for i in 0..2 * MARKS_MAX {
            marks.on_event(&event(100.0 + i as f64, 1, "conf", "Changed."));
            assert!(marks.iter().count() <= MARKS_MAX);
        }
    }
}
