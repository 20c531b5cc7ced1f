//! Things that happened at one moment: crashes, stops, snapshots, conf changes, contradictions.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::History;
use crate::text::node_names::name;
use model::recording::event::{EventCode, EventKind};
use model::recording::point::{Ending, Point, What};
use model::{Event, State};

/// Maximum number of marks. The oldest are dropped.
pub const MARKS_MAX: usize = 400;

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
    TabReloaded,
    /// A bit on its disk was flipped.
    Damaged,
}

impl MarkKind {
    /// For `data-kind` and the stylesheet.
    pub fn class(self) -> &'static str {
        match self {
            Self::Started | Self::TabReloaded => "started",
            Self::Snapshot => "snapshot",
            Self::Conf => "conf",
            Self::Paused => "paused",
            Self::Links => "links",
            Self::Stopped => "stopped",
            Self::Crashed | Self::TabClosed => "crashed",
            Self::Failed | Self::Damaged => "failed",
            Self::Contradiction => "contradiction",
        }
    }

    /// The shape, as an SVG path in a box from -6 to 6.
    pub fn path(self) -> &'static str {
        match self {
            Self::Started | Self::TabReloaded => "M-2.5-4 4 0-2.5 4Z",
            Self::Snapshot => "M0-4.5 4.5 0 0 4.5-4.5 0Z",
            Self::Conf => "M-4.5 0H4.5M0-4.5V4.5",
            Self::Paused => "M-2.5-4V4M2.5-4V4",
            Self::Links => "M-5 0H-2M2 0H5M-1 3 1-3",
            Self::Stopped => "M-3.5-3.5H3.5V3.5H-3.5Z",
            Self::Crashed | Self::TabClosed => "M-4-4 4 4M-4 4 4-4",
            Self::Failed => "M0-4.5 4.5 4H-4.5Z",
            Self::Damaged => "M1-5-4 1H0L-1 5 4-1H0Z",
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

impl History {
    /// All marks between two moments, in order of time.
    pub fn all_marks(&self, from_ms: f64, to_ms: f64) -> Vec<Mark> {
        let points = self
            .points
            .after(from_ms)
            .take_while(|point| point.at_ms <= to_ms);
        let mut marks: Vec<Mark> = points.filter_map(Mark::from_point).collect();
        // The end of a tab may be noticed much later. The ends of its nodes have the right time.
        let is_listed = |mark: &&Mark| {
            !matches!(mark.kind, MarkKind::TabClosed | MarkKind::TabReloaded)
                && (from_ms..=to_ms).contains(&mark.at_ms)
        };
        for mark in self.marks.iter().filter(is_listed) {
            marks.insert(
                marks.partition_point(|other| other.at_ms <= mark.at_ms),
                mark.clone(),
            );
        }
        marks
    }

    /// When the last tab of a node ended, if the node doesn't run at a moment and that tab is gone by then. This tells tabs
    /// with the same name apart.
    pub fn tab_end_ms(&self, id: u64, at_ms: f64) -> Option<f64> {
        let lanes = &self.points.lanes;
        let ended = lanes.at(id, at_ms).filter(|known| known.ending.is_some())?;
        let alive_ms = ended
            .state
            .map_or(ended.at_ms.next_down(), |(turn, _)| turn.stamp.ms());
        let tab = self.tab_of(id, at_ms);
        let ended_with_tab = |other: u64| {
            let later = lanes
                .after(other, alive_ms)
                .take_while(|end| end.at_ms <= at_ms);
            let mut ends = later
                .filter(|end| end.ending == Some(Ending::TabClosed))
                .map(|end| end.at_ms);
            ends.find(|end_ms| other == id || self.tab_of(other, *end_ms) == tab)
        };
        // If no node ran there any more, only an event tells.
        let tells = |mark: &&Mark| {
            (mark.node, mark.kind) == (id, MarkKind::TabClosed)
                && (ended.at_ms..=at_ms).contains(&mark.at_ms)
        };
        let first = lanes.ids().filter_map(ended_with_tab).reduce(f64::min);
        let end_ms = first.or_else(|| self.marks.iter().find(tells).map(|mark| mark.at_ms))?;
        // The browser ends the workers of a tab one by one.
        let still_runs = |other: u64| {
            let epoch_at = |at_ms| {
                lanes
                    .at(other, at_ms)
                    .filter(|known| known.ending.is_none())
                    .map(|known| known.position.epoch)
            };
            epoch_at(at_ms).is_some()
                && epoch_at(at_ms) == epoch_at(end_ms)
                && self.tab_of(other, at_ms) == tab
        };
        (first.is_none() || !lanes.ids().any(still_runs)).then_some(end_ms)
    }

    /// Whether the tab that ended at this [moment](Self::tab_end_ms) has returned after a reload.
    pub fn is_reload(&self, end_ms: f64) -> bool {
        self.marks.iter().any(|mark| {
            mark.kind == MarkKind::TabReloaded
                && self.tab_end_ms(mark.node, mark.at_ms) == Some(end_ms)
        })
    }
}

impl Mark {
    fn from_point(point: &Point) -> Option<Self> {
        let (kind, verb) = match point.what {
            // A new node has nothing to start from.
            What::Started if point.state?.term > 1 => (MarkKind::Started, "started"),
            What::Paused if point.state?.state == State::Paused => (MarkKind::Paused, "was paused"),
            What::Ended(Ending::Crashed) => (MarkKind::Crashed, "crashed"),
            What::Ended(Ending::TabClosed) => (MarkKind::TabClosed, "crashed with its tab"),
            What::Ended(Ending::Unknown) => (MarkKind::Stopped, "went down"),
            What::Ended(Ending::Stopped) => (MarkKind::Stopped, "stopped"),
            _ => return None,
        };
        let text = format!("Node {} {verb}.", name(point.node));
        Some(Self {
            at_ms: point.at_ms,
            node: point.node,
            kind,
            text,
        })
    }

    /// The mark for an event, if it has one.
    fn from_event(event: &Event) -> Option<Self> {
        let kind = match (event.code, event.kind) {
            (Some(EventCode::TabClosed), _) => MarkKind::TabClosed,
            (Some(EventCode::TabReloaded), _) => MarkKind::TabReloaded,
            (Some(EventCode::Failed), _) => MarkKind::Failed,
            (Some(EventCode::Corrupted), _) => MarkKind::Damaged,
            (_, EventKind::Snapshot) => MarkKind::Snapshot,
            (_, EventKind::Conf) => MarkKind::Conf,
            (_, EventKind::Link) => MarkKind::Links,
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

    /// Forgets everything after a moment.
    pub fn rewind(&mut self, to_ms: f64) {
        self.0.retain(|mark| mark.at_ms <= to_ms);
    }

    /// Adds the mark for a reported event.
    pub fn on_event(&mut self, event: &Event) {
        if let Some(mark) = Mark::from_event(event) {
            self.add(mark);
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

    pub(crate) fn add(&mut self, mark: Mark) {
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

    fn event(at_ms: f64, node: u64, kind: &str, text: &str) -> Event {
        Event {
            seq: 0,
            at_ms,
            node,
            kind: kind.to_owned().into(),
            text: text.to_owned(),
            term: 0,
            code: None,
            recovery: None,
            problem_code: None,
            what: None,
            fault: None,
        }
    }

    fn kinds(marks: &Marks) -> Vec<(f64, u64, MarkKind)> {
        marks.iter().map(|m| (m.at_ms, m.node, m.kind)).collect()
    }

    #[test]
    fn a_tab_ends_with_its_running_node_however_late_that_is_noticed() {
        let mut history = History::default();
        let mut status = crate::history::tests::led(1, 2);
        for (node, tab) in status.nodes.iter_mut().zip(["A", "A", "B"]) {
            node.tab = tab.to_owned();
        }
        history.record(1_000.0, &status, &[]);
        history.add_points(vec![
            Point::new(2_000.0, 2, 0, What::Ended(Ending::Crashed)),
            Point::new(2_500.0, 3, 0, What::Ended(Ending::Crashed)),
            Point::new(3_000.0, 1, 0, What::Ended(Ending::TabClosed)),
        ]);
        history.on_event(&Event {
            code: Some(EventCode::TabClosed),
            ..event(30_000.0, 1, "host", "Tab A is closed.")
        });
        let closed = |at_ms| [1, 2, 3].map(|id| history.tab_end_ms(id, at_ms));
        assert_eq!(closed(2_900.0), [None; 3]);
        assert_eq!(closed(3_100.0), [Some(3_000.0), Some(3_000.0), None]);
        let last = history.all_marks(0.0, f64::INFINITY).pop().unwrap();
        assert_eq!((last.at_ms, last.kind), (3_000.0, MarkKind::TabClosed));
        for (node, is_same_tab) in [(3, false), (1, true)] {
            history.on_event(&Event {
                code: Some(EventCode::TabReloaded),
                ..event(31_000.0, node, "host", "")
            });
            assert_eq!(history.is_reload(3_000.0), is_same_tab);
        }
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
