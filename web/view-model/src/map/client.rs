//! The line from the client, which is below the map, to the node that it has asked, and the leader's line to the archive.

use super::ring::{Link, Point, Ring};

/// On a narrower map, the client is at the left, so that the caption has room.
pub const CENTRED_FROM: f64 = 800.0;
const LEFT: f64 = 40.0;
const CLIENT_HEIGHT: f64 = 48.0;
/// The room between the map and the client, and between a line and a wall.
const GAP: f64 = 6.0;
/// The line should keep the second of these distances from a parallel link, and on a crowded map at least the first.
const CLEARANCES: [f64; 2] = [GAP, 3.0 * GAP];
/// A line that crosses a link is close to it, too. It only runs along the link if it stays close for this many clearances.
const CROSSING_MAX: f64 = 5.0;

/// The corners of the client's line to a node. The line crosses no wall. If it can, it also crosses no card and runs along no
/// link. Empty if the node isn't on the map.
pub fn line(ring: &Ring, id: u64) -> Vec<Point> {
    if ring.ids().all(|other| other != id) {
        return Vec::new();
    }
    let at = |x, y| Point { x, y };
    let start = at(
        if ring.width >= CENTRED_FROM {
            ring.width / 2.0
        } else {
            LEFT
        },
        ring.height + GAP,
    );
    let (body, below) = (ring.body(id), ring.height + GAP / 2.0);
    let side = ring.sides.iter().find(|side| side.nodes.contains(&id));
    let (left, right) = side.map_or((0.0, ring.width), |side| {
        (side.area.left + GAP, side.area.right - GAP)
    });
    let best = body.middle().x.min(ring.width / 2.0).max(start.x);
    let offsets = (0..(ring.width / GAP) as i32).flat_map(|steps| [steps, -steps]);
    let entries = offsets
        .map(|steps| best + f64::from(steps) * GAP)
        .filter(|x| (left..=right).contains(x));
    let lines_from = |x: f64| {
        let beside = at(
            if x < body.left { body.left } else { body.right },
            body.middle().y,
        );
        // A link to a card at the same height ends at `beside`.
        let lower = at(beside.x, beside.y + 1.5 * GAP);
        let bottom = at(body.middle().x, body.bottom);
        let is_beside = !(body.left - GAP..body.right + GAP).contains(&x);
        let is_low = below - body.bottom < 8.0 * GAP;
        let ends = [
            (!is_beside || !is_low).then(|| vec![bottom]),
            is_beside.then(|| vec![beside]),
            is_beside.then(|| vec![at(x, beside.y), beside]),
            is_beside.then(|| vec![at(x, lower.y), lower]),
        ];
        ends.into_iter()
            .flatten()
            .map(move |end| [vec![start, at(start.x, below), at(x, below)], end].concat())
    };
    let lines = entries.flat_map(lines_from);
    let links = ring.links();
    let flaws = |line: &Vec<Point>| {
        let overlaps = CLEARANCES.map(|clearance| {
            let excess = longest_overlap(line, &links, clearance) - CROSSING_MAX * clearance;
            excess.max(0.0).ceil() as u32
        });
        (!is_clear(ring, id, line), overlaps)
    };
    let flawless = lines.clone().find(|line| flaws(line) == (false, [0, 0]));
    flawless
        .or_else(|| lines.min_by_key(flaws))
        .unwrap_or_default()
}

/// The greatest length for which a straight part of the line stays close to one of the links.
fn longest_overlap(line: &[Point], links: &[Link], clearance: f64) -> f64 {
    line.windows(2)
        .flat_map(|ends| {
            links
                .iter()
                .map(|link| overlap(ends[0], ends[1], link, clearance))
        })
        .fold(0.0, f64::max)
}

/// How much of the way between two points is within `clearance` of a link.
fn overlap(from: Point, to: Point, link: &Link, clearance: f64) -> f64 {
    let cos = (link.to.x - link.from.x) / link.length();
    let sin = (link.to.y - link.from.y) / link.length();
    let along = |at: Point| (at.x - link.from.x) * cos + (at.y - link.from.y) * sin;
    let across = |at: Point| (at.y - link.from.y) * cos - (at.x - link.from.x) * sin;
    // The part of the way that is close to the link, from 0 to 1.
    let (mut first, mut last) = (0.0_f64, 1.0_f64);
    for (start, end, low, high) in [
        (along(from), along(to), 0.0, link.length()),
        (across(from), across(to), -clearance, clearance),
    ] {
        // For a parallel way, these are infinite, which keeps all of it or nothing.
        let [a, b] = [low, high].map(|limit| (limit - start) / (end - start));
        first = first.max(a.min(b));
        last = last.min(a.max(b));
    }
    (last - first).max(0.0) * (to.x - from.x).hypot(to.y - from.y)
}

/// The line from a node straight down past the client to the archive, unless cards are in the way.
pub fn archive_line(ring: &Ring, id: u64) -> Option<(Point, Point)> {
    let body = ring.body(ring.ids().find(|other| *other == id)?);
    let (left, right) = (body.left + 3.0 * GAP, body.right - 3.0 * GAP);
    let outer_first = if body.middle().x < ring.width / 2.0 {
        [left, right]
    } else {
        [right, left]
    };
    let mut lines = outer_first.into_iter().map(|x| {
        (
            Point { x, y: body.bottom },
            Point {
                x,
                y: ring.height + CLIENT_HEIGHT,
            },
        )
    });
    lines.find(|(from, to)| is_clear(ring, id, &[*from, *to]))
}

fn is_clear(ring: &Ring, id: u64, line: &[Point]) -> bool {
    line.windows(2).all(|ends| {
        let link = Link {
            a: 0,
            b: id,
            from: ends[0],
            to: ends[1],
        };
        ring.ids()
            .all(|other| other == id || !link.crosses(ring.area(other)))
    })
}

#[test]
fn the_line_passes_walls_and_other_cards() {
    use super::card::{WITH_BUTTONS, WITH_DATA};
    for size in [(880.0, 400.0), (470.0, 280.0), (374.0, 170.0)] {
        for (count, per_side) in [(1, 1), (2, 2), (3, 3), (3, 2), (5, 5), (5, 3), (5, 4)] {
            let sides = Vec::from_iter(
                Vec::from_iter(1..=count)
                    .chunks(per_side)
                    .map(<[u64]>::to_vec),
            );
            let ring = super::walls::layout(&sides, size, &[WITH_BUTTONS, WITH_DATA].concat());
            for id in 1..=count {
                let line = line(&ring, id);
                assert!(
                    line.len() > 1 && is_clear(&ring, id, &line),
                    "{id} in {ring:?}"
                );
                for side in ring.sides.iter().filter(|side| side.nodes.contains(&id)) {
                    assert!(
                        line[2..]
                            .iter()
                            .all(|at| (side.area.left..side.area.right).contains(&at.x))
                    );
                }
            }
        }
    }
}

/// Measures the overlap point by point, so that the test doesn't rely on [`overlap`].
#[test]
fn the_line_does_not_run_along_a_link() {
    use super::card::{WITH_BUTTONS, WITH_DATA};
    use super::ring::Area;
    let points = |from: Point, to: Point| {
        let way = Link {
            a: 0,
            b: 0,
            from,
            to,
        };
        (0..way.length() as u32).map(move |step| way.at(f64::from(step) / way.length()))
    };
    let sizes = [(880.0, 400.0), (896.0, 464.0), (470.0, 280.0)];
    let mut overlaps = Vec::new();
    for size in sizes.into_iter().chain(super::ring::tests::SIZES) {
        for count in 2..=9 {
            let ids = Vec::from_iter(1..=count);
            for per_side in [ids.len(), ids.len() - 1, ids.len().div_ceil(2)] {
                let sides = Vec::from_iter(ids.chunks(per_side).map(<[u64]>::to_vec));
                let ring = super::walls::layout(&sides, size, &[WITH_BUTTONS, WITH_DATA].concat());
                let has_room = count <= 5 && ring.card.is_large();
                // The side of a square around each point of the line, which a link may only cross briefly.
                let side = if has_room { 24.0 } else { 6.0 };
                for id in ring.ids() {
                    let line = line(&ring, id);
                    for link in ring.links() {
                        let close = line
                            .windows(2)
                            .flat_map(|ends| points(ends[0], ends[1]))
                            .filter(|at| link.crosses(Area::around(*at, side, side)));
                        if close.count() as f64 > 5.0 * side {
                            overlaps.push((size, sides.clone(), id, link.pair()));
                        }
                    }
                }
            }
        }
    }
    assert_eq!(overlaps, []);
}
