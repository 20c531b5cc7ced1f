//! Draws the columns as SVG: terms as bands, messages as arrows, and everything else as marks.
//!
//! The page's stylesheet gives the classes their look.

use std::collections::BTreeSet;
use std::ops::Range;

use super::arrows::{Arrow, Fate, arrows};
use super::columns::{Columns, FOLD, Placed};
use super::labels::{Labels, Line, covered, is_clear};
use super::{Drawing, LISTED_MAX, NAMES, View, words};
use crate::text::figures::{duration, short_id};
use crate::text::markup::escaped;
use model::recording::message::{CLIENT, Message, MessageKind};
use model::recording::point::{NodeState, Point, What};
use model::{Role, State};

/// Narrower columns have no labels, and still narrower ones only ticks. In pixels.
const LABELS_FROM: f64 = 22.0;
const ARROWS_FROM: f64 = 4.0;
/// How many columns a message takes whose other end wasn't recorded. Below one half, an answer ends before the next request begins.
const OPEN_END: f64 = 0.45;
/// How far before its receiver a lost message has its cross, in lanes.
const LOST_BEFORE: f64 = 0.35;
/// The room above the first lane and below the last, in pixels.
const MARGIN: f64 = 12.0;
/// How far before its sender's lane a message begins that left before the view, in pixels.
pub const BEFORE_LANE: f64 = 14.0;

type Place = (f64, f64);

/// A text that wants a place.
struct Label {
    /// Lower ones choose first.
    rank: u8,
    text: String,
    class: String,
    places: Vec<Place>,
    is_of_arrow: bool,
}

struct Painter<'a> {
    view: &'a View<'a>,
    columns: &'a Columns<'a>,
    /// The lanes, from the top.
    lanes: Vec<u64>,
    column_width: f64,
    svg: String,
    labels: Vec<Label>,
    lines: Vec<Line>,
    arrows: Vec<([Place; 2], f64)>,
    room: Labels,
    /// The messages whose arrival is among the coming events.
    under_way: Vec<Arrow<'a>>,
}

pub fn draw(view: &View<'_>, columns: &Columns<'_>) -> Drawing {
    let (width, height) = view.size;
    // Other programs' runs say nothing about clients, and neither do the statuses of etcd.
    let client = (!view.history.infers_points).then_some(CLIENT);
    let in_view = || {
        let is_in_view =
            |placed: &&Placed<'_>| (columns.first..=columns.last).contains(&placed.column);
        columns
            .points
            .iter()
            .filter(|placed| placed.is_drawn)
            .filter(is_in_view)
    };
    let nodes = in_view().flat_map(|placed| match placed.point.message() {
        Some(message) => [message.from, message.to],
        None => [placed.point.node; 2],
    });
    let mut lanes = BTreeSet::new();
    lanes.extend(
        nodes
            .filter(|id| *id != CLIENT)
            .chain(client)
            .chain(view.lanes.iter().copied()),
    );
    let mut painter = Painter {
        view,
        columns,
        lanes: lanes.into_iter().collect(),
        column_width: (width - NAMES) / columns.count,
        svg: String::new(),
        labels: Vec::new(),
        lines: Vec::new(),
        arrows: Vec::new(),
        room: Labels::new([NAMES - 8.0, 0.0, width, height]),
        under_way: Vec::new(),
    };
    let mut drawing = Drawing {
        has_gap: painter.bands(),
        has_fold: painter.folds(),
        ..Drawing::default()
    };
    if painter.column_width < ARROWS_FROM {
        painter.ticks(in_view());
    } else {
        arrows(view, columns)
            .into_iter()
            .for_each(|arrow| painter.arrow(arrow));
        if let Some(first) = in_view().next() {
            painter.earlier_ends(first.point);
        }
        in_view().for_each(|placed| painter.mark(*placed));
        drawing.coming = painter.coming();
    }
    painter.cursor();
    painter.texts();
    for placed in in_view() {
        let x = painter.x(placed.column as f64).round();
        drawing.columns.pop_if(|(last_x, _)| *last_x == x);
        drawing.columns.push((x, placed.point.at_ms));
    }
    let listed = in_view()
        .rev()
        .filter(|it| !painter.is_future(it.point))
        .take(LISTED_MAX);
    (drawing.list, drawing.claims) = listed
        .map(|it| (painter.sentence(it.point), super::claims::of(it.point)))
        .unzip();
    drawing.list.reverse();
    drawing.claims.reverse();
    drawing.svg = painter.svg;
    drawing.arrows = painter.arrows;
    drawing
}

impl<'a> Painter<'a> {
    fn x(&self, column: f64) -> f64 {
        NAMES + (column - self.columns.first as f64 + OPEN_END) * self.column_width
    }

    fn y(&self, node: u64) -> Option<f64> {
        let lane = self.lanes.iter().position(|id| *id == node)?;
        let apart = (self.view.size.1 - 2.0 * MARGIN) / (self.lanes.len() as f64 - 0.8);
        Some(MARGIN + (lane as f64 + 0.1) * apart)
    }

    /// Where lanes are close together, a text above its own lane would stand on the next.
    fn is_on_other_lane(&self, node: u64, y: f64) -> bool {
        let others = self.lanes.iter().filter(|id| **id != node);
        others
            .filter_map(|id| self.y(*id))
            .any(|lane| (lane - y).abs() < 4.0)
    }

    fn is_future(&self, point: &Point) -> bool {
        self.view.cursor_ms.is_some_and(|at_ms| point.at_ms > at_ms)
    }

    fn is_hidden(&self, point: &Point) -> bool {
        self.view.hides_future && self.is_future(point)
    }

    /// The classes that say how much a point matters.
    fn emphasis(&self, point: &Point) -> &'static str {
        let filter = self.view.filter;
        let is_focus = !filter.only_focus && filter.focus.is_some_and(|focus| focus.has(point));
        match (self.is_future(point), is_focus) {
            (true, _) => " future",
            (false, true) => " focus",
            (false, false) => "",
        }
    }

    /// The steps of an entry say how long they took.
    fn sentence(&self, point: &Point) -> String {
        let focus = self
            .view
            .filter
            .focus
            .filter(|focus| focus.has(point) && !self.view.history.infers_points);
        let after = focus
            .and_then(|focus| focus.span_ms())
            .map(|(first_ms, _)| format!(" After {}.", duration(point.at_ms - first_ms)));
        words::sentence(point) + &after.unwrap_or_default()
    }

    /// Draws the lanes. Returns whether one has a gap in view.
    fn bands(&mut self) -> bool {
        let (points, right) = (&self.columns.points, self.view.size.0);
        let start_ms = points
            .first()
            .map_or(f64::INFINITY, |first| first.point.at_ms);
        let before = self
            .view
            .history
            .status_at(start_ms.next_down(), "")
            .unwrap_or_default();
        let shown = || points.iter().take_while(|it| !self.is_hidden(it.point));
        let end = match (self.view.hides_future, shown().last()) {
            (true, Some(last)) => self.x(last.column as f64 + 0.4),
            _ => self.x(self.columns.last as f64 + OPEN_END),
        };
        let (mut svg, mut has_gap) = (String::new(), false);
        let mut bands = Vec::new();
        for &id in &self.lanes {
            let Some(y) = self.y(id) else { continue };
            let name = if id == CLIENT {
                "client".to_owned()
            } else {
                escaped(&short_id(id))
            };
            svg += &format!(
                "<text class=\"name\" x=\"2\" y=\"{:.0}\">{name}</text><path class=\"lane\" d=\"M{NAMES} {y:.0}H{right:.0}\"/>",
                y + 4.0
            );
            let is_new = shown()
                .find(|it| it.point.node == id)
                .is_some_and(|it| it.point.what == What::Started);
            let mut state = before
                .nodes
                .iter()
                .find(|node| node.id == id && !is_new && node.term > 0)
                .map(NodeState::from);
            let mut since = NAMES;
            let known = |at_ms| self.view.history.points.lanes.at(id, at_ms);
            let mut is_gap = known(start_ms.next_down()).is_some_and(|known| known.is_gap);
            let own = shown().filter(|placed| {
                (placed.point.node == id || placed.point.what == What::Gap)
                    && placed.column <= self.columns.last
            });
            for next in own.map(Some).chain([None]) {
                let (next_state, next_gap) = match next.map(|placed| known(placed.point.at_ms)) {
                    Some(Some(known)) if known.ending.is_none() => {
                        (known.state.map(|(_, state)| state).or(state), known.is_gap)
                    }
                    Some(None) => (state, is_gap),
                    Some(Some(_)) | None => (None, false),
                };
                if (look(next_state), next_gap) != (look(state), is_gap) {
                    let x = next
                        .map_or(end, |it| self.x(it.position()))
                        .clamp(NAMES, right);
                    if let (Some((class, height, term)), true) =
                        (look(state), x - since >= 0.5 || next.is_none())
                    {
                        svg += &format!(
                            "<rect class=\"band {class} term-{}\" data-lane=\"{id}\" data-term=\"{term}\" x=\"{since:.1}\" y=\"{:.0}\" width=\"{:.1}\" height=\"{height}\" rx=\"2\"/>",
                            self.view.colours.of(term),
                            y - height / 2.0,
                            (x - since).max(0.0)
                        );
                        bands.push((term, since..x, y));
                    }
                    if is_gap && x > since {
                        svg += &format!("<path class=\"gap\" d=\"M{since:.1} {y:.0}H{x:.1}\"/>");
                        has_gap = true;
                    }
                    since = x;
                }
                (state, is_gap) = (next_state, next_gap);
            }
        }
        self.svg += &svg;
        self.label_terms(&bands);
        has_gap
    }

    /// The colours repeat. Where two terms in view have the same one, their bands say which is which.
    fn label_terms(&mut self, bands: &[(u64, Range<f64>, f64)]) {
        let colours = self.view.colours;
        let terms = BTreeSet::from_iter(bands.iter().map(|(term, ..)| *term));
        for (term, Range { start, end }, y) in bands {
            let is_alike = |other: &u64| other != term && colours.of(*other) == colours.of(*term);
            let text = format!("t{term}");
            // If the text covered an end of its band, it would seem to be about the next one.
            let margin = Labels::half_width(&text) + 4.0;
            let (start, end) = (start + margin, end - margin);
            if terms.iter().any(is_alike) && start <= end {
                let parts = [0.5, 0.25, 0.75, 0.0, 1.0].iter();
                self.labels.push(Label {
                    rank: 2,
                    text,
                    class: "strong".to_owned(),
                    is_of_arrow: false,
                    places: parts
                        .map(|part| (start + (end - start) * part, *y))
                        .collect(),
                });
            }
        }
    }

    /// Draws a double line where elections are folded. Returns whether there is one.
    fn folds(&mut self) -> bool {
        let Columns {
            points,
            first,
            last,
            ..
        } = self.columns;
        let folded = points.iter().filter(|it| {
            it.is_in_fold && !self.is_hidden(it.point) && (first..=last).contains(&&it.column)
        });
        let columns: BTreeSet<usize> = folded.map(|it| it.column).collect();
        for column in &columns {
            self.svg += &format!(
                "<path class=\"note\" d=\"M{:.1} 0V{:.0}m3 0V0\"/>",
                self.x(*column as f64 + FOLD),
                self.view.size.1
            );
        }
        !columns.is_empty()
    }

    /// Where there is no room for arrows, shows which lanes are busy and where they end.
    fn ticks(&mut self, points: impl Iterator<Item = &'a Placed<'a>>) {
        let mut ticks = BTreeSet::new();
        for it in points {
            ticks.insert((
                it.point.is_end(),
                it.point.node,
                (self.x(it.column as f64) / 2.0) as u32 * 2,
            ));
        }
        for (class, is_end) in [("tick", false), ("end", true)] {
            let tick = |(_, node, x): &(bool, u64, u32)| {
                Some(format!(
                    "M{x} {:.0}v6",
                    self.y(*node)? + if is_end { -3.0 } else { 6.0 }
                ))
            };
            let path: String = ticks
                .iter()
                .filter(|it| it.0 == is_end)
                .filter_map(tick)
                .collect();
            self.svg += &format!("<path class=\"{class}\" d=\"{path}\"/>");
        }
    }

    fn arrow(&mut self, arrow: Arrow<'a>) {
        let mut coming = self
            .view
            .coming
            .iter()
            .filter_map(|event| event.message.as_ref());
        if arrow.fate == Fate::Unknown && coming.any(|(_, message)| message.is_same(arrow.message))
        {
            return self.under_way.push(arrow);
        }
        let (first, column) = (arrow.first.point, arrow.first.column as f64);
        let length = if arrow.fate == Fate::Lost {
            1.0
        } else {
            OPEN_END
        };
        let from = arrow.from.unwrap_or(column - OPEN_END);
        let to = arrow.to.unwrap_or(column + length);
        if to < self.columns.first as f64
            || from > self.columns.last as f64 + FOLD
            || self.is_hidden(first)
        {
            return;
        }
        // An arrow that leaves later must not begin before the cursor.
        let from = if self.is_future(first) && arrow.from.is_none() {
            from.max(column - 0.5)
        } else {
            from
        };
        let way = first.at_ms..arrow.end_ms.unwrap_or(first.at_ms);
        let class = match arrow.fate {
            _ if self
                .view
                .cursor_ms
                .is_some_and(|at_ms| way.contains(&at_ms)) =>
            {
                "flying"
            }
            Fate::Lost => "lost",
            Fate::Unknown => "open",
            Fate::Arrived => "",
        };
        let class = format!("{class}{}", self.emphasis(first));
        let mut message = arrow.message.clone();
        if arrow.is_retry {
            message.label.insert_str(0, "retry: ");
        } else if self.is_stale_vote(&arrow) {
            message.label = format!("term {}: {}", message.term, message.label);
        } else if self.x(from) < NAMES && message.is_about_votes() && message.agrees.is_none() {
            // Its sender may have another role by now.
            message.label.insert_str(0, "earlier: ");
        }
        self.line(
            &message,
            (self.x(from), self.x(to)),
            &class,
            &self.sentence(first),
        );
        self.arrows.extend(
            self.lines
                .last()
                .map(|line| ([line.from, line.to], first.at_ms)),
        );
    }

    /// Whether a vote leaves or arrives in a later term than its own. It would seem to count there.
    fn is_stale_vote(&self, arrow: &Arrow<'_>) -> bool {
        let (message, lanes) = (arrow.message, &self.view.history.points.lanes);
        let receiver = arrow
            .end_ms
            .and_then(|at_ms| lanes.at(message.to, at_ms)?.state);
        let sender = arrow
            .from
            .and_then(|_| lanes.at(message.from, arrow.first.point.at_ms)?.state);
        (message.kind, message.agrees) == (MessageKind::Vote, Some(true))
            && sender
                .into_iter()
                .chain(receiver)
                .any(|(_, state)| (1..state.term).contains(&message.term))
    }

    /// Returns the middle of the line.
    fn line(
        &mut self,
        message: &Message,
        (x0, x1): Place,
        class: &str,
        title: &str,
    ) -> Option<Place> {
        let (y0, y1) = (self.y(message.from)?, self.y(message.to)?);
        // It may have begun before the view. If it were cut at the edge, it would seem to come from another lane.
        // Only a name of one or two digits leaves room before its lane.
        let has_room = (1..100).contains(&message.from);
        let x0 = if x0 < NAMES && has_room {
            NAMES - BEFORE_LANE
        } else {
            x0.max(NAMES)
        };
        let at = |part: f64| (x0 + (x1 - x0) * part, y0 + (y1 - y0) * part);
        let length = (x1 - x0).hypot(y1 - y0).max(1.0);
        let lane = |id| self.lanes.iter().position(|other| *other == id);
        let lanes = lane(message.from)?.abs_diff(lane(message.to)?).max(1) as f64;
        let lost_at = 1.0 - LOST_BEFORE / lanes;
        let is_lost = class.starts_with("lost");
        let ((a, b), (x, y)) = (
            at(0.0),
            at(if is_lost { lost_at } else { 1.0 - 5.0 / length }),
        );
        let (dx, dy) = ((x1 - x0) / length, (y1 - y0) / length);
        let end = if is_lost {
            self.room.reserve((x, y), 1.0);
            cross((x, y), "lost", 3.0)
        } else {
            let (back_x, back_y, aside_x, aside_y) =
                (x - 6.0 * dx, y - 6.0 * dy, 2.5 * dy, -2.5 * dx);
            format!(
                "<path class=\"head\" d=\"M{x:.1} {y:.1} {:.1} {:.1} {:.1} {:.1}Z\"/>",
                back_x + aside_x,
                back_y + aside_y,
                back_x - aside_x,
                back_y - aside_y
            )
        };
        let beat = if message.is_heartbeat() { " beat" } else { "" };
        self.svg += &format!(
            "<g class=\"arrow {}{beat}\"><title>{}</title><path d=\"M{a:.1} {b:.1} {x:.1} {y:.1}\"/>{end}</g>",
            class.replace("lost", "dropped"),
            escaped(title)
        );
        self.lines.push(Line {
            from: (a, b),
            to: (x, y),
            text: message.label.clone(),
        });
        let half = Labels::half_width(&message.label);
        let beside = |part: f64| {
            [half + 7.0, -half - 7.0, 0.0].map(|aside| (at(part).0 + aside, at(part).1))
        };
        let places = [0.5 / lanes, 1.0 - 0.5 / lanes, 0.5, 0.25, 0.75]
            .into_iter()
            .filter(|part| !is_lost || *part < lost_at)
            // On a lane that it only crosses, it would seem to be about that node.
            .filter(|part| (part * lanes).fract() != 0.0)
            .flat_map(beside)
            .collect();
        let rank = match (message.is_heartbeat(), message.agrees) {
            _ if class.starts_with("flying") || class == "coming" => 1,
            (true, _) => 7,
            (false, None) => 2,
            (false, Some(_)) => 3,
        };
        // One label is enough for a message that goes to several nodes.
        let is_repeat = self.labels.iter().rev().take(self.lanes.len()).any(|it| {
            it.text == message.label
                && it.class == class
                && (it.places[2].0 - at(0.5).0).abs() < self.column_width
        });
        if !is_repeat {
            self.labels.push(Label {
                rank,
                text: message.label.clone(),
                class: class.to_owned(),
                is_of_arrow: true,
                places,
            });
        }
        Some(at(0.5))
    }

    /// Says why a lane is empty if its node ended before the first point in view.
    fn earlier_ends(&mut self, first: &Point) {
        for &id in self.view.lanes {
            let before = self
                .view
                .history
                .points
                .lanes
                .at(id, first.at_ms.next_down());
            let before =
                before.filter(|known| self.view.cursor_ms.is_none_or(|at_ms| known.at_ms <= at_ms));
            // Beside a lane that runs again, it would read as the node's state.
            let runs_again = self.columns.points.iter().any(|placed| {
                placed.point.node == id
                    && placed.point.what == What::Started
                    && (self.columns.first..=self.columns.last).contains(&placed.column)
                    && !self.is_hidden(placed.point)
            });
            let before = before.filter(|_| !runs_again);
            if let (Some(ending), Some(y)) = (before.and_then(|known| known.ending), self.y(id)) {
                let text = words::ending(ending);
                let x = NAMES + Labels::half_width(text);
                self.labels.push(Label {
                    rank: 0,
                    text: text.to_owned(),
                    class: "strong wrong".to_owned(),
                    is_of_arrow: false,
                    places: vec![(x, y), (x, y - 12.0), (x, y + 12.0)],
                });
            }
        }
    }

    fn mark(&mut self, placed: Placed<'_>) {
        let (point, history) = (placed.point, self.view.history);
        let (x, y) = (
            self.x(placed.column as f64),
            // Only what is about the whole cluster can lack a lane.
            self.y(point.node).unwrap_or(MARGIN),
        );
        if self.is_hidden(point) || point.message().is_some() {
            return;
        }
        let (last, last_term, commit) = point
            .state
            .map_or((0, 0, 0), |it| (it.last, it.last_term, it.commit));
        let index = self
            .view
            .filter
            .focus
            .filter(|focus| focus.has(point))
            .and_then(|focus| focus.index);
        let entry =
            index.and_then(|index| Some((index, history.term_at(point.node, index, point.at_ms)?)));
        let before = history.points.lanes.at(point.node, point.at_ms.next_down());
        let before = before.and_then(|known| known.state).map(|(_, state)| state);
        let had = |(index, _): (u64, u64)| before.is_none_or(|state| index <= state.last);
        let replaces =
            matches!(point.what, What::Appended { replaces: true, .. }) && entry.is_none_or(had);
        let mut label = words::label(point, entry, replaces);
        // The colours repeat, so the band may not show a new term.
        if let Some((before, now)) = before.zip(point.state)
            && before.term != now.term
            && self.view.colours.of(before.term) == self.view.colours.of(now.term)
        {
            label.get_or_insert((1, format!("term {}", now.term)));
        }
        let (shape, class) = match &point.what {
            What::Stored => (
                format!(
                    "<rect class=\"disk\" x=\"{:.1}\" y=\"{:.1}\" width=\"7\" height=\"7\"/>",
                    x - 3.5,
                    y - 3.5
                ),
                "",
            ),
            What::Committed { .. } => (
                format!(
                    "<circle class=\"commit\" data-index=\"{commit}\" cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"4.5\"/>"
                ),
                "committed",
            ),
            What::Appended { .. } => {
                let look = self
                    .view
                    .colours
                    .of(entry.map_or(last_term, |(_, term)| term));
                let cell = format!(
                    "<rect class=\"entry term-{look}\" data-index=\"{last}\" x=\"{:.1}\" y=\"{:.1}\" width=\"10\" height=\"12\" rx=\"2\"/>",
                    x - 5.0,
                    y - 6.0
                );
                (cell, if replaces { "wrong" } else { "" })
            }
            What::Refused(_) => (
                format!("<circle class=\"refused\" cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"4.5\"/>"),
                "",
            ),
            What::Ended(ending) => {
                label = Some((0, words::ending(*ending).to_owned()));
                (cross((x, y), "end", 4.5), "wrong")
            }
            What::Note(_) | What::Links(_) if point.node == CLIENT => {
                let text = words::sentence(point);
                label = Some((1, tabraft::text::shortened(text.trim_end_matches('.'), 28)));
                (
                    format!(
                        "<path class=\"note\" d=\"M{x:.1} 0V{:.0}\"/>",
                        self.view.size.1
                    ),
                    "",
                )
            }
            What::Note(_) | What::Event(_) | What::Wiped => (
                format!(
                    "<path class=\"diamond\" d=\"M{x:.1} {:.1}l5 5-5 5-5-5Z\"/>",
                    y - 5.0
                ),
                "",
            ),
            _ => (String::new(), ""),
        };
        let emphasis = self.emphasis(point);
        if !shape.is_empty() {
            self.room.reserve((x, y), 5.0);
            self.svg += &format!(
                "<g class=\"mark{emphasis}\" data-lane=\"{}\"><title>{}</title>{shape}</g>",
                point.node,
                escaped(&self.sentence(point))
            );
        }
        if let Some((rank, text)) = label {
            let half = Labels::half_width(&text);
            let places = [0.0, half - 6.0, 6.0 - half]
                .into_iter()
                .flat_map(|aside| [(x + aside, y - 12.0), (x + aside, y + 12.0)]);
            // Further away, the label of a new term would seem to name another band.
            let begins_term = point.became(Role::Candidate).is_some()
                || before
                    .zip(point.state)
                    .is_some_and(|(before, now)| before.term != now.term);
            let places = places
                .chain([(x + half + 8.0, y), (x - half - 8.0, y)])
                .filter(|(middle, _)| !begins_term || (x..x + half).contains(middle))
                .filter(|(_, height)| !self.is_on_other_lane(point.node, *height))
                .collect();
            // Of two changes of the links, the later one still holds. So it chooses first.
            let place = if point.node == CLIENT {
                0
            } else {
                self.labels.len()
            };
            self.labels.insert(
                place,
                Label {
                    rank,
                    text,
                    class: format!("strong {class}{emphasis}"),
                    is_of_arrow: false,
                    places,
                },
            );
        }
    }

    /// The column in which a coming message has left. While time stands still, equal messages may leave one after the other.
    /// The last of them stays in the list, because the network may have duplicated it.
    fn take_departure(&mut self, message: &Message) -> Option<f64> {
        let is_same = |arrow: &Arrow<'_>| arrow.message.is_same(message);
        let first = self.under_way.iter().position(is_same)?;
        let column = self.under_way[first].first.column;
        if self.under_way[first + 1..].iter().any(is_same) {
            self.under_way.remove(first);
        }
        Some(column as f64)
    }

    /// Draws what comes next, dashed, as far as there is room. Returns where each event is.
    fn coming(&mut self) -> Vec<(u64, Place)> {
        let (now, filter) = (self.columns.last as f64, self.view.filter);
        let (mut column, mut used, mut places) =
            (now + 1.5, Vec::new(), Vec::<(u64, Place)>::new());
        for event in self.view.coming {
            let message = event.message.as_ref().map(|(_, message)| message);
            let is_shown = message.map_or(event.node != CLIENT, |it| {
                filter.with_heartbeats || !it.is_heartbeat()
            });
            if is_shown && used.contains(&event.node) {
                (column, used) = (column + 1.0, Vec::new());
            }
            let (x, Some(y)) = (self.x(column), self.y(event.node).filter(|_| is_shown)) else {
                continue;
            };
            if x > self.view.size.0 - MARGIN {
                break;
            }
            used.push(event.node);
            if let Some(message) = message {
                let sent = self.take_departure(message).unwrap_or(now);
                self.line(message, (self.x(sent), x), "coming", &event.what);
            }
            // Its button is where it will arrive.
            places.push((event.id, (x, y)));
        }
        places
    }

    fn cursor(&mut self) {
        let Some(at_ms) = self.view.cursor_ms else {
            return;
        };
        let column = self
            .columns
            .points
            .iter()
            .rfind(|it| it.point.at_ms <= at_ms)
            .map(|it| it.column);
        if let Some(column) =
            column.filter(|it| (self.columns.first..=self.columns.last).contains(it))
        {
            // If later points share the column, the cursor must not be to their right.
            let is_shared = |it: &Placed<'_>| {
                it.column == column
                    && it.is_drawn
                    && self.is_future(it.point)
                    && !self.is_hidden(it.point)
            };
            let is_on_column = self.columns.points.iter().any(is_shared);
            let x = self.x(column as f64 + if is_on_column { 0.0 } else { 0.4 });
            self.svg += &format!(
                "<path class=\"cursor\" d=\"M{x:.1} 0V{:.0}\"/>",
                self.view.size.1
            );
        }
    }

    fn texts(&mut self) {
        if self.column_width < LABELS_FROM {
            self.labels.retain(|label| label.rank == 0);
        }
        for rank in 0..=7 {
            for Label {
                text,
                class,
                places,
                is_of_arrow,
                ..
            } in self.labels.iter().filter(|label| label.rank == rank)
            {
                let rounded = places.iter().map(|(x, y)| (x.round(), y.round()));
                let covers = |place: &Place| covered(&self.lines, text, *place);
                let mut clear = Vec::from_iter(rounded.filter(|place| {
                    !is_of_arrow
                        || is_clear(&self.lines, text, *place) && (rank < 2 || covers(place) == 0)
                }));
                clear.sort_by_cached_key(covers);
                if let Some((x, y)) = self.room.place(text, clear) {
                    let class = class.replace("lost", "dropped");
                    self.svg += &format!(
                        "<text class=\"{class}\" x=\"{x:.0}\" y=\"{:.0}\">{}</text>",
                        y + 4.0,
                        escaped(text)
                    );
                }
            }
        }
    }
}

/// The class, the height and the term of a node's band. `None` if it doesn't run.
fn look(state: Option<NodeState>) -> Option<(&'static str, f64, u64)> {
    let state = state?;
    let (class, height) = match (state.state, state.role) {
        (State::Stopped | State::Failed, _) => return None,
        (State::Paused, _) => ("paused", 4.0),
        (State::Running, Role::Leader) => ("leads", 12.0),
        (State::Running, Role::Candidate) => ("asks", 8.0),
        (State::Running, _) => ("follows", 4.0),
    };
    Some((class, height, state.term))
}

fn cross((x, y): Place, class: &str, half: f64) -> String {
    let whole = 2.0 * half;
    format!(
        "<path class=\"{class}\" d=\"M{:.1} {:.1}l{whole} {whole}m0-{whole}l-{whole} {whole}\"/>",
        x - half,
        y - half
    )
}
