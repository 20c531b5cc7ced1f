//! The positions of nodes, their labels and links on the map, around the origin. Labels are outside
//! the ring, where no link passes.

use std::f64::consts::TAU;

/// The map is at least this large, so that few nodes aren't drawn too large.
const LEAST: (f64, f64) = (340.0, 300.0);
/// Radius of the ring of nodes, for few and for many nodes.
const RING: [f64; 2] = [138.0, 148.0];
/// Radius of a node, for few nodes and for so many that their labels would touch the next node.
const NODE: [f64; 2] = [25.0, 20.0];
/// From this many nodes on, they are smaller, and their labels have a line less.
pub const MANY: usize = 7;
/// Distance between a node's rim and the end of a link.
const GAP: f64 = 6.0;
/// From this many nodes on, labels have only one line.
const TOO_MANY: usize = 10;
/// Height of a line of a label. On a small map, lines are higher, because text keeps its size.
const LINE: f64 = 16.5;
/// Width of most labels. Few are wider, and the map has some room around it.
const LABEL: f64 = 84.0;
/// Distance between a node's rim and a label beside or below it. The election timer is in between.
const BESIDE: f64 = 14.0;
const BELOW: f64 = 9.0;
/// With more than four nodes, labels beside them make room for links: they move up or down by this
/// part of the node's distance from the middle.
const OUTWARD: f64 = 0.115;

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Point {
    pub x: f64,
    pub y: f64,
}

fn size(sizes: [f64; 2], count: usize) -> f64 {
    sizes[usize::from(count >= MANY)]
}

/// Radius of a node on a map of `count` nodes.
pub fn node_radius(count: usize) -> f64 {
    size(NODE, count)
}

/// Size of a node on a map of `count` nodes, relative to one on a map of few.
pub fn scale(count: usize) -> f64 {
    node_radius(count) / NODE[0]
}

/// The position of node `i` of `count`. One node is in the middle, two are side by side, and more
/// go clockwise from the top.
pub fn place(i: usize, count: usize) -> Point {
    let (radius, start) = match count {
        0 | 1 => (0.0, 0.0),
        2 => (size(RING, count), -0.5),
        _ => (size(RING, count), -0.25),
    };
    let angle = TAU * (start + i as f64 / count.max(1) as f64);
    Point {
        x: radius * angle.cos(),
        y: radius * angle.sin(),
    }
}

/// Where a label is, as seen from its node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Beside {
    Left,
    Right,
    Below,
}

impl Beside {
    pub fn class(self) -> &'static str {
        match self {
            Self::Left => "left",
            Self::Right => "right",
            Self::Below => "below",
        }
    }
}

/// A node's label. Up to three nodes have room for it below them. Otherwise, it is beside the node.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Label {
    pub side: Beside,
    /// The distance from the node to the middle of the label's nearest edge.
    away: Point,
    pub lines: usize,
}

impl Label {
    /// The label of the node at `node` on a map of `count` nodes.
    pub fn new(node: Point, count: usize) -> Self {
        let lines = match count {
            TOO_MANY.. => 1,
            MANY.. => 3,
            _ => 4,
        };
        if count < 3 || (count == 3 && node.y > 0.0) {
            return Self {
                side: Beside::Below,
                away: Point {
                    x: 0.0,
                    y: node_radius(count) + BELOW,
                },
                lines,
            };
        }
        let aside = node_radius(count) + BESIDE;
        let (side, x) = if node.x < -1.0 {
            (Beside::Left, -aside)
        } else {
            (Beside::Right, aside)
        };
        let y = if count > 4 { node.y * OUTWARD } else { 0.0 };
        Self {
            side,
            away: Point { x, y },
            lines,
        }
    }

    /// The middle of the edge that is nearest to the node at `node`.
    pub fn place(&self, node: Point) -> Point {
        Point {
            x: node.x + self.away.x,
            y: node.y + self.away.y,
        }
    }

    /// The corners of the label of the node at `node`.
    fn area(&self, node: Point) -> [Point; 2] {
        let Point { x, y } = self.place(node);
        let height = LINE * self.lines as f64;
        let (left, top) = match self.side {
            Beside::Left => (x - LABEL, y - height / 2.0),
            Beside::Right => (x, y - height / 2.0),
            Beside::Below => (x - LABEL / 2.0, y),
        };
        let right = left + LABEL;
        let bottom = top + height;
        [
            Point { x: left, y: top },
            Point {
                x: right,
                y: bottom,
            },
        ]
    }
}

/// The part of the plane that the map shows.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Frame {
    /// Half its width.
    half: f64,
    top: f64,
    height: f64,
}

impl Frame {
    pub fn around(count: usize) -> Self {
        let (mut half, mut top, mut bottom) = (LEAST.0 / 2.0, 0.0_f64, 0.0_f64);
        // With its election timer.
        let rim = node_radius(count) + BELOW;
        for node in (0..count).map(|i| place(i, count)) {
            let [from, to] = Label::new(node, count).area(node);
            half = half.max(-from.x).max(to.x).max(node.x.abs() + rim);
            top = top.min(from.y).min(node.y - rim);
            bottom = bottom.max(to.y).max(node.y + rim);
        }
        let spare = (LEAST.1 - (bottom - top)).max(0.0);
        Self {
            half,
            top: top - spare / 2.0,
            height: bottom - top + spare,
        }
    }

    /// As the SVG attribute `viewBox`.
    pub fn view_box(&self) -> String {
        format!(
            "{:.1} {:.1} {:.1} {:.1}",
            -self.half,
            self.top,
            2.0 * self.half,
            self.height
        )
    }

    /// Width divided by height.
    pub fn shape(&self) -> String {
        format!("{:.3}", 2.0 * self.half / self.height)
    }

    /// The length of 1 on the map, for the stylesheet. It must be used in a container as wide as
    /// the map.
    pub fn unit(&self) -> String {
        format!("{:.4}cqw", self.width_percent(1.0))
    }

    /// A point in percent of the frame's width and height.
    pub fn percent(&self, at: Point) -> (f64, f64) {
        (
            self.width_percent(at.x + self.half),
            (at.y - self.top) / self.height * 100.0,
        )
    }

    /// A length in percent of the frame's width.
    pub fn width_percent(&self, length: f64) -> f64 {
        length / (2.0 * self.half) * 100.0
    }
}

/// A link between two nodes, from rim to rim.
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

    pub fn length(&self) -> f64 {
        (self.to.x - self.from.x).hypot(self.to.y - self.from.y)
    }

    pub fn degrees(&self) -> f64 {
        (self.to.y - self.from.y)
            .atan2(self.to.x - self.from.x)
            .to_degrees()
    }

    /// The position of the link's mark: in the middle, or off-centre where diameters would cross.
    pub fn mark(&self) -> f64 {
        let middle = self.at(0.5);
        if middle.x.hypot(middle.y) < 1.0 && self.length() > RING[0] {
            0.36
        } else {
            0.5
        }
    }
}

/// The links between all pairs of nodes. `ids` must be ascending.
pub fn links(ids: &[u64]) -> Vec<Link> {
    let mut links = Vec::new();
    for (i, &a) in ids.iter().enumerate() {
        for (j, &b) in ids.iter().enumerate().skip(i + 1) {
            let whole = Link {
                a,
                b,
                from: place(i, ids.len()),
                to: place(j, ids.len()),
            };
            let trim = (node_radius(ids.len()) + GAP) / whole.length();
            links.push(Link {
                from: whole.at(trim),
                to: whole.at(1.0 - trim),
                ..whole
            });
        }
    }
    links
}

/// The way of a message: its ends, in percent of the map's width and height, and its direction in
/// degrees.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Way {
    pub ends: [(f64, f64); 2],
    pub degrees: f64,
}

impl Way {
    /// A point on the way: 0 is the sender, 1 is the receiver.
    pub fn at(self, part: f64) -> (f64, f64) {
        let [from, to] = self.ends;
        let between = |from: f64, to: f64| from + (to - from) * part;
        (between(from.0, to.0), between(from.1, to.1))
    }
}

pub fn way(links: &[Link], frame: Frame, (from, to): (u64, u64)) -> Option<Way> {
    let link = links
        .iter()
        .find(|link| link.pair() == (from, to) || link.pair() == (to, from))?;
    let (ends, degrees) = if link.a == from {
        ([link.from, link.to], link.degrees())
    } else {
        ([link.to, link.from], link.degrees() + 180.0)
    };
    Some(Way {
        ends: ends.map(|end| frame.percent(end)),
        degrees,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_pair_has_a_link_inside_the_frame() {
        for count in 1..=12_u64 {
            let ids: Vec<u64> = (1..=count).collect();
            let links = links(&ids);
            assert_eq!(links.len() as u64, count * (count - 1) / 2);
            let frame = Frame::around(count as usize);
            for link in links {
                assert!(link.length() > 20.0, "{link:?}");
                for point in [link.from, link.to] {
                    let (x, y) = frame.percent(point);
                    assert!(x > 0.0 && x < 100.0 && y > 0.0 && y < 100.0, "{link:?}");
                }
            }
        }
    }

    #[test]
    fn labels_are_inside_the_frame_and_no_link_or_node_is_behind_them() {
        for count in 1..=12 {
            let frame = Frame::around(count);
            let ids: Vec<u64> = (1..=count as u64).collect();
            let nodes: Vec<Point> = (0..count).map(|i| place(i, count)).collect();
            for node in &nodes {
                let [from, to] = Label::new(*node, count).area(*node);
                for corner in [from, to] {
                    let (x, y) = frame.percent(corner);
                    let inside = (-0.1..=100.1).contains(&x) && (-0.1..=100.1).contains(&y);
                    assert!(inside, "{count} nodes, {node:?}");
                }
                let covers =
                    |at: Point| (from.x..to.x).contains(&at.x) && (from.y..to.y).contains(&at.y);
                for link in links(&ids) {
                    let covered = (0..=100).any(|n| covers(link.at(f64::from(n) / 100.0)));
                    assert!(!covered, "{count} nodes, {node:?}, {link:?}");
                }
                for other in &nodes {
                    let nearest = Point {
                        x: other.x.clamp(from.x, to.x),
                        y: other.y.clamp(from.y, to.y),
                    };
                    let distance = (nearest.x - other.x).hypot(nearest.y - other.y);
                    assert!(distance > node_radius(count), "{count} nodes, {node:?}");
                }
            }
        }
    }

    #[test]
    fn a_dot_flies_from_the_sender_to_the_receiver() {
        let ids = [1, 2, 3];
        let (links, frame) = (links(&ids), Frame::around(3));
        let there = way(&links, frame, (1, 3)).expect("a link");
        let back = way(&links, frame, (3, 1)).expect("a link");
        assert_eq!(there.ends, [back.ends[1], back.ends[0]]);
        assert!((there.degrees - back.degrees).abs() > 179.0);
        // Node 4 isn't on the map.
        assert_eq!(way(&links, frame, (1, 4)), None);
    }
}
