//! The line from the client, which is below the map, to the node that it has asked, and the leader's line to the archive.

use super::ring::{Link, Point, Ring};

/// On a narrower map, the client is at the left, so that the caption has room.
pub const CENTRED_FROM: f64 = 800.0;
const LEFT: f64 = 40.0;
const CLIENT_HEIGHT: f64 = 48.0;
/// The room between the map and the client, and between a line and a wall.
const GAP: f64 = 6.0;

/// The corners of a line that crosses no wall, and no card if it can. Empty if the node isn't on the map.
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
        let bottom = at(body.middle().x, body.bottom);
        let is_beside = !(body.left - GAP..body.right + GAP).contains(&x);
        let is_low = below - body.bottom < 8.0 * GAP;
        let ends = [
            (!is_beside || !is_low).then(|| vec![bottom]),
            is_beside.then(|| vec![beside]),
            is_beside.then(|| vec![at(x, beside.y), beside]),
        ];
        ends.into_iter()
            .flatten()
            .map(move |end| [vec![start, at(start.x, below), at(x, below)], end].concat())
    };
    let mut lines = entries.flat_map(lines_from);
    let clear = lines.clone().find(|line| is_clear(ring, id, line));
    clear.or_else(|| lines.next()).unwrap_or_default()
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
