//! Where the nodes are while something else is the subject of the screen: in one row, side by side of a partition.

use super::card::{Card, TINY, WITH_DATA};
use super::ring::{Area, MARGIN, Point, Ring, Side};
use super::walls::WALL;

/// The least room between two cards.
const GAP: f64 = 6.0;
/// The most room for one card.
const COLUMN_MAX: f64 = 250.0;
/// The least room for the words beside a node's circle, in radii.
const WIDE_RADII: f64 = 7.5;

pub fn layout(sides: &[Vec<u64>], (width, height): (f64, f64)) -> Ring {
    let count = sides.iter().map(Vec::len).sum::<usize>().max(1) as f64;
    let walls = WALL * sides.len().saturating_sub(1) as f64;
    let column = ((width - walls) / count).min(COLUMN_MAX);
    let fits = |card: &Card| {
        let least = if card.is_wide {
            WIDE_RADII * card.radius
        } else {
            card.width - 2.0 * GAP
        };
        least + GAP <= column && card.height + 2.0 * MARGIN <= height
    };
    let mut card = WITH_DATA.iter().copied().find(fits).unwrap_or(TINY);
    card.width = (card.width * 1.25).min(column - GAP).floor().max(1.0);
    let mut ring = Ring {
        width,
        height,
        card,
        nodes: Vec::new(),
        sides: Vec::new(),
    };
    let mut left = (width - walls - count * column) / 2.0;
    for nodes in sides {
        let mut right = left;
        for id in nodes {
            let (x, y) = ((right + column / 2.0).round(), MARGIN + card.height / 2.0);
            ring.nodes.push((*id, Point { x, y }));
            right += column;
        }
        if sides.len() > 1 {
            ring.sides.push(Side {
                nodes: nodes.clone(),
                area: Area {
                    left,
                    top: 0.0,
                    right,
                    bottom: height,
                },
            });
        }
        left = right + WALL;
    }
    ring.nodes.sort_by_key(|(id, _)| *id);
    ring
}

#[test]
fn cards_are_in_order_and_on_their_sides() {
    for size in [(330.0, 84.0), (880.0, 132.0)] {
        for count in 1..=9 {
            let ids = Vec::from_iter(1..=count);
            for per_side in 2..=9 {
                let ring = layout(
                    &Vec::from_iter(ids.chunks(per_side).map(<[u64]>::to_vec)),
                    size,
                );
                let mut edge = 0.0;
                for id in ring.ids() {
                    let area = ring.area(id);
                    assert!(edge <= area.left && area.right <= size.0 && area.bottom < size.1);
                    assert!(
                        ring.sides
                            .iter()
                            .all(|side| side.area.touches(area) == side.nodes.contains(&id))
                    );
                    edge = area.right;
                }
                assert!(count > 3 || ring.card.strip > 0.0, "{ring:?}");
            }
        }
    }
}
