//! Where nodes and links are on a map of a certain size. Each node is a card with room for the
//! name of its tab above it. The cards are on an ellipse, and as large as they can be without
//! touching each other.

use std::f64::consts::TAU;

use super::card::{Card, HUGE, SMALL, TINY};

/// How many points of the ellipse are tried as places.
const STEPS: usize = 360;
/// The room around a card, as a part of its size.
const APART: f64 = 1.12;
/// The ellipse is at most this wide for three nodes, and this much wider for each further one.
const WIDTH_MAX: (f64, f64) = (560.0, 130.0);
/// From this height on, a map may have the largest cards.
const HUGE_HEIGHT_MIN: f64 = 370.0;
/// A map that is higher than this has a larger ellipse.
const USUAL_HEIGHT: f64 = 280.0;
/// The part of a map that stays free at its edges, if the cards allow it.
const PADDING: f64 = 0.04;
/// The room for the frames of tabs.
pub(super) const MARGIN: f64 = 6.0;

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Point {
    pub x: f64,
    pub y: f64,
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Area {
    pub left: f64,
    pub top: f64,
    pub right: f64,
    pub bottom: f64,
}

impl Area {
    pub fn around(middle: Point, width: f64, height: f64) -> Self {
        Self {
            left: middle.x - width / 2.0,
            top: middle.y - height / 2.0,
            right: middle.x + width / 2.0,
            bottom: middle.y + height / 2.0,
        }
    }

    pub fn with(self, other: Self) -> Self {
        Self {
            left: self.left.min(other.left),
            top: self.top.min(other.top),
            right: self.right.max(other.right),
            bottom: self.bottom.max(other.bottom),
        }
    }

    pub fn touches(self, other: Self) -> bool {
        self.left < other.right
            && other.left < self.right
            && self.top < other.bottom
            && other.top < self.bottom
    }

    pub fn middle(self) -> Point {
        Point {
            x: (self.left + self.right) / 2.0,
            y: (self.top + self.bottom) / 2.0,
        }
    }
}

/// The places of the nodes on a map.
#[derive(Clone, Debug, PartialEq)]
pub struct Ring {
    pub width: f64,
    pub height: f64,
    pub card: Card,
    /// The nodes, ascending, each with the middle of its card.
    pub(super) nodes: Vec<(u64, Point)>,
    /// From left to right. Empty without a partition.
    pub sides: Vec<Side>,
}

/// A side of a partition.
#[derive(Clone, Debug, PartialEq)]
pub struct Side {
    pub nodes: Vec<u64>,
    pub area: Area,
}

impl Ring {
    #[cfg(test)]
    pub fn new(ids: &[u64], size: (f64, f64)) -> Self {
        Self::with_cards(ids, size, super::card::WITH_DATA)
    }

    /// Nodes 1, 2 and so on, with the middles of their cards at these places.
    pub fn with_places(places: Vec<Point>, (width, height): (f64, f64), card: Card) -> Self {
        Self {
            width,
            height,
            card,
            nodes: (1..).zip(places).collect(),
            sides: Vec::new(),
        }
    }

    /// One node is in the middle, two are side by side, and more go counterclockwise from the top, as in stories.
    pub fn with_cards(ids: &[u64], (width, height): (f64, f64), cards: &[Card]) -> Self {
        let with = |card: Card, places: fn(usize, Card, f64, f64) -> Vec<Point>| {
            let nodes = ids
                .iter()
                .copied()
                .zip(places(ids.len(), card, width, height))
                .collect();
            Self {
                width,
                height,
                card,
                nodes,
                sides: Vec::new(),
            }
        };
        let rings = cards
            .iter()
            .flat_map(|card| [with(*card, padded), with(*card, on_ellipse)]);
        let rows = std::iter::once_with(|| with(SMALL, in_two_rows));
        let clear = rings
            .clone()
            .filter(|ring| ring.card.is_wide && !ring.hides_a_link());
        clear
            .chain(rings)
            .chain(rows)
            .find(Self::has_room)
            .unwrap_or_else(|| with(TINY, on_ellipse))
    }

    /// A link that passes behind a card looks like two links of that node.
    pub(super) fn hides_a_link(&self) -> bool {
        self.nodes.len() > 3
            && self.links().iter().any(|link| {
                let mut others = self.ids().filter(|id| ![link.a, link.b].contains(id));
                others.any(|id| link.crosses(self.body(id)))
            })
    }

    pub(super) fn has_room(&self) -> bool {
        let Card { width, height, .. } = self.card;
        // Neighbours in a row need room for a message between them.
        let between = if self.card.is_wide { 64.0 } else { 4.0 };
        let is_apart = |a: Point, b: Point| {
            (a.x - b.x).abs() >= width + between || (a.y - b.y).abs() >= height + 4.0
        };
        let places = || self.nodes.iter().map(|(_, at)| *at);
        let fits = height + 2.0 * MARGIN <= self.height
            && (self.card.class != HUGE.class || self.height >= HUGE_HEIGHT_MIN);
        fits && places()
            .enumerate()
            .all(|(n, a)| places().take(n).all(|b| is_apart(a, b)))
    }

    pub fn ids(&self) -> impl Iterator<Item = u64> {
        self.nodes.iter().map(|(id, _)| *id)
    }

    /// A node's card, with the room for the name of its tab.
    pub fn area(&self, id: u64) -> Area {
        let at = self
            .nodes
            .iter()
            .find(|(other, _)| *other == id)
            .map(|(_, at)| *at)
            .unwrap_or_default();
        Area::around(at, self.card.width, self.card.height)
    }

    /// The same without that room.
    pub fn body(&self, id: u64) -> Area {
        let area = self.area(id);
        Area {
            top: area.top + self.card.header,
            ..area
        }
    }

    /// The middle of a node's circle.
    pub fn circle(&self, id: u64) -> Point {
        let (body, Card { radius, header, .. }) = (self.body(id), self.card);
        match (self.card.is_wide, header > 0.0) {
            (true, _) => Point {
                x: body.left + radius * 1.45,
                y: body.middle().y - (self.card.strip + self.card.buttons) / 2.0,
            },
            (false, true) => Point {
                x: body.middle().x,
                y: body.top + radius + 2.0,
            },
            (false, false) => body.middle(),
        }
    }

    /// The link between two nodes, from card to card.
    pub fn link(&self, a: u64, b: u64) -> Link {
        let whole = Link {
            a,
            b,
            from: self.body(a).middle(),
            to: self.body(b).middle(),
        };
        let (x, y) = (
            (whole.to.x - whole.from.x).abs(),
            (whole.to.y - whole.from.y).abs(),
        );
        let Card {
            width,
            height,
            header,
            ..
        } = self.card;
        let inside = (width / 2.0 / x).min((height - header) / 2.0 / y).min(0.45);
        Link {
            from: whole.at(inside),
            to: whole.at(1.0 - inside),
            ..whole
        }
    }

    /// The links between all pairs of nodes that no wall separates.
    pub fn links(&self) -> Vec<Link> {
        pairs(&self.ids().collect::<Vec<_>>())
            .into_iter()
            .filter(|(a, b)| {
                self.sides
                    .iter()
                    .all(|side| side.nodes.contains(a) == side.nodes.contains(b))
            })
            .map(|(a, b)| self.link(a, b))
            .collect()
    }

    /// The way of a message. `None` if one of its ends isn't on the map.
    pub fn way(&self, from: u64, to: u64) -> Option<Link> {
        let has = |id| self.ids().any(|other| other == id);
        (from != to && has(from) && has(to)).then(|| self.link(from, to))
    }
}

/// All pairs of these nodes, each with the lower id first.
pub fn pairs(ids: &[u64]) -> Vec<(u64, u64)> {
    ids.iter()
        .flat_map(|a| ids.iter().filter(move |b| a < *b).map(move |b| (*a, *b)))
        .collect()
}

/// For many nodes on a phone. They go clockwise.
pub(super) fn in_two_rows(count: usize, card: Card, width: f64, height: f64) -> Vec<Point> {
    let upper = count.div_ceil(2);
    let (step, y) = ((width - MARGIN) / upper as f64, MARGIN + card.height / 2.0);
    let place = |n: usize| {
        let (column, of, y) = if n < upper {
            (n, upper, y)
        } else {
            (count - 1 - n, count - upper, height - y)
        };
        Point {
            x: (width / 2.0 + (column as f64 - (of - 1) as f64 / 2.0) * step).round(),
            y,
        }
    };
    (0..count).map(place).collect()
}

/// Keeps large cards away from the edges. At the top, the room for the name of their tab does that.
fn padded(count: usize, card: Card, width: f64, height: f64) -> Vec<Point> {
    let part = if card.is_large() && height >= USUAL_HEIGHT {
        PADDING
    } else {
        0.0
    };
    let left = (width * part).round();
    let mut places = on_ellipse(count, card, width - 2.0 * left, height * (1.0 - part));
    places.iter_mut().for_each(|at| at.x += left);
    places
}

/// Spreads cards evenly over an ellipse. Distances count in cards, which are wider than high.
pub(super) fn on_ellipse(count: usize, card: Card, width: f64, height: f64) -> Vec<Point> {
    let scale = (height / USUAL_HEIGHT).max(1.0);
    // Higher cards would leave too little of the links for their labels.
    let for_links = if card.buttons > 0.0 { card.width } else { 0.0 };
    let widest = scale * (WIDTH_MAX.0 + for_links + WIDTH_MAX.1 * count.saturating_sub(3) as f64);
    let (wide, high) = (
        width.min(widest) - card.width - 2.0 * MARGIN,
        height.min(widest * 0.6) - card.height - 2.0 * MARGIN,
    );
    let at_step = |step: usize| {
        let angle = TAU * (step as f64 / STEPS as f64 - if count == 2 { 0.0 } else { 0.25 });
        Point {
            x: -angle.cos() * wide / 2.0,
            y: angle.sin() * high / 2.0,
        }
    };
    let mut lengths = vec![0.0];
    for step in 0..STEPS {
        let (a, b) = (at_step(step), at_step(step + 1));
        let cards = ((a.x - b.x).abs() / (card.width * APART)).max((a.y - b.y).abs() / card.height);
        lengths.push(lengths[step] + cards);
    }
    let place = |n: usize| {
        at_step(lengths.partition_point(|it| *it < lengths[STEPS] * n as f64 / count as f64))
    };
    // The right half mirrors the left one exactly.
    let mirrored = |n: usize| Point {
        x: -place(count - n).x,
        ..place(count - n)
    };
    let places: Vec<Point> = (0..count)
        .map(|n| if 2 * n > count { mirrored(n) } else { place(n) })
        .collect();
    // An odd number of nodes doesn't reach all edges of the ellipse.
    let stretch = |of: fn(&Point) -> f64, length: f64, middle: f64| {
        let (low, high) = places
            .iter()
            .map(of)
            .fold((f64::MAX, f64::MIN), |(low, high), it| {
                (low.min(it), high.max(it))
            });
        move |at: &Point| {
            middle
                + if high - low < 4.0 {
                    0.0
                } else {
                    ((of(at) - low) / (high - low) - 0.5) * length
                }
        }
    };
    let (x, y) = (
        stretch(|it| it.x, wide, width / 2.0),
        stretch(|it| it.y, high, height / 2.0),
    );
    places
        .iter()
        .map(|at| Point {
            x: x(at).round(),
            y: y(at).round(),
        })
        .collect()
}

/// A link from node `a` to node `b`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Link {
    pub a: u64,
    pub b: u64,
    pub from: Point,
    pub to: Point,
}

impl Link {
    /// The ids of both ends.
    pub fn pair(&self) -> (u64, u64) {
        (self.a, self.b)
    }

    /// A point between both ends: 0 is `from`, 1 is `to`.
    pub fn at(&self, part: f64) -> Point {
        Point {
            x: self.from.x + (self.to.x - self.from.x) * part,
            y: self.from.y + (self.to.y - self.from.y) * part,
        }
    }

    /// Whether the line passes through an area, or along its edge.
    pub fn crosses(&self, area: Area) -> bool {
        let (x, y) = (self.to.x - self.from.x, self.to.y - self.from.y);
        let (width, height) = (area.right - area.left, area.bottom - area.top);
        let (dx, dy) = (
            area.middle().x - self.at(0.5).x,
            area.middle().y - self.at(0.5).y,
        );
        // They are apart if a horizontal line, a vertical one or one parallel to the link separates them.
        2.0 * dx.abs() <= width + x.abs()
            && 2.0 * dy.abs() <= height + y.abs()
            && 2.0 * (dx * y - dy * x).abs() <= width * y.abs() + height * x.abs()
    }

    pub fn length(&self) -> f64 {
        (self.to.x - self.from.x).hypot(self.to.y - self.from.y)
    }

    pub fn degrees(&self) -> f64 {
        (self.to.y - self.from.y)
            .atan2(self.to.x - self.from.x)
            .to_degrees()
    }

    /// A text with an arrow that points from `a` to `b`.
    pub fn with_arrow(&self, text: &str) -> String {
        const ARROWS: [char; 8] = ['←', '↖', '↑', '↗', '→', '↘', '↓', '↙'];
        // Without the selector, phones show some of them as emoji.
        let arrow = format!(
            "{}\u{fe0e}",
            ARROWS[((self.degrees() + 180.0) / 45.0).round() as usize % 8]
        );
        if self.to.x < self.from.x {
            format!("{arrow} {text}")
        } else {
            format!("{text} {arrow}")
        }
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// The map of a phone, a tablet, a laptop and two large screens.
    pub const SIZES: [(f64, f64); 5] = [
        (374.0, 168.0),
        (660.0, 240.0),
        (900.0, 250.0),
        (1_000.0, 330.0),
        (1_400.0, 480.0),
    ];

    #[test]
    fn cards_are_inside_and_apart() {
        for (size, count) in SIZES
            .into_iter()
            .flat_map(|size| (1..=12).map(move |count| (size, count)))
        {
            let ids: Vec<u64> = (1..=count).collect();
            let ring = Ring::new(&ids, size);
            for area in ring.ids().map(|id| ring.area(id)) {
                assert!(
                    area.left >= 0.0
                        && area.top >= 0.0
                        && area.right <= size.0
                        && area.bottom <= size.1,
                    "{ring:?}"
                );
                assert_eq!(
                    ring.ids().filter(|id| ring.area(*id).touches(area)).count(),
                    1,
                    "{ring:?}"
                );
            }
            assert!(
                count > 9 || ring.card.header > 0.0,
                "{count} nodes have no words at {size:?}"
            );
            assert_eq!(ring.links().len() as u64, count * (count - 1) / 2);
        }
    }

    #[test]
    fn nodes_fill_a_large_map() {
        for (width, height) in [(880.0, 450.0), (1_110.0, 520.0), (1_620.0, 800.0)] {
            let ring = Ring::new(&[1, 2, 3], (width, height));
            let all = ring.area(1).with(ring.area(2)).with(ring.area(3));
            assert_eq!(ring.card, HUGE);
            assert!(all.right - all.left > 0.85 * width && all.bottom - all.top > 0.85 * height);
        }
    }

    #[test]
    fn a_message_points_to_its_receiver() {
        let ring = Ring::new(&[1, 2, 3], SIZES[2]);
        let text = |from, to| {
            ring.way(from, to)
                .map(|way| way.with_arrow("x").replace('\u{fe0e}', ""))
        };
        assert_eq!(
            [text(2, 3), text(3, 2), text(1, 4)],
            [Some("x →".into()), Some("← x".into()), None]
        );
    }
}
