//! Puts the points in view into columns. Time never goes to the left, and what happens on different
//! lanes at about the same time shares a column.

use std::collections::BTreeMap;

use super::View;
use crate::history::folding::is_folded;
use model::Role;
use model::recording::message::{CLIENT, MessageKind};
use model::recording::point::{Point, What};

/// How many points after the view are searched for the other ends of its messages.
const AFTER: usize = 128;
/// The same before it, in columns.
const BEFORE: usize = 16;
/// With a focus, at most this many times as many columns are squeezed in.
const SQUEEZE: f64 = 2.0;
/// How far after its column a fold is drawn, in columns.
pub const FOLD: f64 = 0.4;

pub struct Columns<'a> {
    /// All points from a little before the view to a little after it, with their columns. Those
    /// that aren't drawn have the column of the point before.
    pub points: Vec<Placed<'a>>,
    /// The first column in view, and the last that has points.
    pub first: usize,
    pub last: usize,
    /// How many columns fill the width.
    pub count: f64,
}

#[derive(Clone, Copy)]
pub struct Placed<'a> {
    pub point: &'a Point,
    pub column: usize,
    pub is_drawn: bool,
    /// Whether a fold stands for it.
    pub is_in_fold: bool,
}

impl Placed<'_> {
    /// Where it is, in columns.
    pub fn position(&self) -> f64 {
        self.column as f64 + if self.is_in_fold { FOLD } else { 0.0 }
    }
}

impl<'a> Columns<'a> {
    pub fn new(view: &View<'a>) -> Self {
        let (all, filter) = (&view.history.points, view.filter);
        let mut count = view.room();
        let end = all.count_until(view.end_ms.unwrap_or(f64::INFINITY));
        // A leader's turn has a point for each follower, and a few more.
        let mut wanted = (count * SQUEEZE) as usize * (view.lanes.len() + 4) + BEFORE;
        let earlier = all
            .until(view.end_ms.unwrap_or(f64::INFINITY))
            .take_while(|point| {
                wanted -= usize::from(wanted > 0 && filter.shows(point));
                wanted > 0
            });
        let start = (end - earlier.count()).max(view.history.restated_count());
        let after_cursor = view.cursor_ms.map(|at_ms| all.count_until(at_ms));

        let (mut points, mut column, mut last) = (Vec::new(), 0, 0);
        // The lanes that have points in this column, and the last of these points.
        let mut used = Vec::<&Point>::new();
        // A fold is drawn after its column, so no later point may join that.
        let mut follows_fold = false;
        let mut hidden = HiddenChanges::default();
        for (place, point) in all.iter().enumerate().take(end + AFTER).skip(start) {
            let is_drawn = filter.shows(point);
            // What comes after the moment that is shown must be to the right of it, even if it isn't drawn.
            if filter.has_only_focus() && Some(place) == after_cursor {
                column += 1;
                used.clear();
            }
            if !is_drawn && hidden.needs_column(view, point, column, !used.is_empty()) {
                column += 1;
                used.clear();
            }
            let is_in_fold = !is_drawn && !filter.has_only_focus() && is_folded(point);
            follows_fold |= is_in_fold;
            if is_drawn {
                if std::mem::take(&mut follows_fold) || !fits(point, &used, filter.has_only_focus())
                {
                    column += 1;
                    used.clear();
                }
                used.retain(|it| it.node != point.node);
                used.push(point);
            }
            if place < end {
                last = column;
            }
            points.push(Placed {
                point,
                column,
                is_drawn,
                is_in_fold,
            });
        }
        if filter.has_only_focus() {
            count = (column as f64 + 2.5).clamp(count * 0.6, count * SQUEEZE);
        }
        let spare = if view.coming.is_empty() {
            1.0
        } else {
            count / 3.0
        };
        let first = (last + 1).saturating_sub((count - spare) as usize);
        // If the view is at the beginning, later points fill it.
        let last = column.min(first + (count - spare) as usize - 1);
        Self {
            points,
            first,
            last,
            count,
        }
    }
}

/// The column in which each node last won, stepped down, ended or paused without a mark.
#[derive(Default)]
struct HiddenChanges(BTreeMap<u64, usize>);

impl HiddenChanges {
    /// Whether a point that isn't drawn begins the column after `column`, which may have marks.
    fn needs_column(&mut self, view: &View, point: &Point, column: usize, has_marks: bool) -> bool {
        let has_only_focus = view.filter.has_only_focus();
        // The lane shows a start, an end or a new role, even if its mark is left out.
        let changes_lane = point.is_end()
            || point.what == What::Started
            || matches!(point.what, What::Became | What::Paused) && has_only_focus;
        if !changes_lane {
            return false;
        }
        // Without a column for its election, a leader would seem to go from one term to the next.
        let has_won = point.became(Role::Leader).is_some();
        // Without a column, the time in which a node led, followed or was down would be missing from its lane.
        let changes_again = self.0.get(&point.node) == Some(&column);
        let is_needed = has_marks || (has_won || changes_again) && column > 0;
        let before = view
            .history
            .points
            .lanes
            .at(point.node, point.at_ms.next_down());
        let steps_down = before
            .and_then(|known| known.state)
            .is_some_and(|(_, state)| state.role == Role::Leader);
        if has_won || steps_down || point.is_end() || point.what == What::Paused {
            self.0.insert(point.node, column + usize::from(is_needed));
        }
        is_needed
    }
}

/// Whether a point can join a column whose lanes end with these points. With `has_labels`, each
/// change of a log has one.
fn fits(point: &Point, used: &[&Point], has_labels: bool) -> bool {
    // Equal messages in one envelope arrive at once, and the nodes of a tab end at once.
    let is_simultaneous = |last: &&Point| match (&last.what, &point.what) {
        (What::Received(one), What::Received(other)) => last.turn == point.turn && one == other,
        _ => last.ends_with(point),
    };
    if used.last().is_some_and(is_simultaneous) {
        return true;
    }
    // An end or a change of the links divides the diagram into before and after.
    let divides =
        |point: &Point| point.is_end() || point.node == CLIENT && point.message().is_none();
    // The arrow of a request begins before its column.
    let is_request = matches!(&point.what, What::Received(message) if message.from == CLIENT);
    if used
        .first()
        .is_some_and(|first| is_request || divides(first) || divides(point))
    {
        return false;
    }
    // A node may start long after what is drawn before.
    if point.what == What::Started && used.iter().any(|other| other.what != What::Started) {
        return false;
    }
    let has = |node: u64| used.iter().find(|it| it.node == node);
    let is_reaction = |before: &Point| match (&before.what, &point.what) {
        (
            _,
            What::Received(_)
            | What::Stored
            | What::Ended(_)
            | What::Wiped
            | What::Links(_)
            | What::Started
            | What::Note(_)
            | What::Event(_),
        ) => false,
        (What::Gap, _) => false,
        // If the heartbeat isn't drawn, another request would seem to be refused.
        _ if point.refuses_heartbeat() => {
            matches!(&before.what, What::Received(it) if matches!(it.kind, MessageKind::Heartbeat | MessageKind::Read))
        }
        // In a later turn, its cause is a timeout.
        (What::Received(_), What::Became) if point.became(Role::Candidate).is_some() => {
            before.turn == point.turn
        }
        // In a later turn, its cause is a heartbeat that isn't drawn.
        (What::Received(it), What::Committed { .. }) if it.kind != MessageKind::Append => {
            before.turn == point.turn
        }
        (What::Lost(lost), _) if lost.to == before.node => false,
        // One label must not stand for a yes and a no.
        (What::Sent(one) | What::Lost(one), What::Sent(other) | What::Lost(other)) => {
            (one.agrees == Some(false)) == (other.agrees == Some(false))
        }
        (
            What::Sent(_)
            | What::Lost(_)
            | What::Ended(_)
            | What::Wiped
            | What::Links(_)
            | What::Note(_)
            | What::Event(_),
            _,
        ) => false,
        // Two marks would cover each other.
        (What::Stored | What::Appended { .. }, What::Appended { .. } | What::Committed { .. }) => {
            false
        }
        (What::Committed { .. }, What::Appended { .. }) => false,
        // A new role may bring an entry, which would cover the mark before it.
        (What::Stored | What::Appended { .. } | What::Committed { .. }, What::Became) => false,
        (What::Became | What::Started, What::Became) => false,
        (What::Became, What::Appended { .. } | What::Committed { .. }) => !has_labels,
        _ => true,
    };
    let arrives_too_early = point
        .message()
        .is_some_and(|it| it.to == point.node && has(it.from).is_some());
    // A follower may learn of a commit from a heartbeat that isn't drawn.
    let commits_too_early = matches!(point.what, What::Committed { .. })
        && point
            .state
            .is_some_and(|state| state.leader != point.node && has(state.leader).is_some());
    !arrives_too_early
        && !commits_too_early
        && has(point.node).is_none_or(|before| is_reaction(before))
}
