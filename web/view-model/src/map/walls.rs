//! Where the nodes are during a partition: the sides are next to each other, with walls between them.

use super::card::{Card, SMALL, TINY};
use super::ring::{Area, MARGIN, Point, Ring, Side, in_two_rows, on_ellipse};

/// The room for a wall, and for the words below a side.
pub const WALL: f64 = 18.0;
const FOOTER: f64 = 16.0;

type Places = fn(usize, Card, f64, f64) -> Vec<Point>;

/// How much of the way between two nodes comes before the first wall, from 0 to 1.
pub fn reach(ring: &Ring, from: u64, to: u64) -> f64 {
    let Some(link) = ring.way(from, to) else {
        return 1.0;
    };
    let edges = ring
        .sides
        .iter()
        .flat_map(|side| [side.area.left, side.area.right]);
    let parts = edges.map(|x| (x - link.from.x) / (link.to.x - link.from.x));
    parts.filter(|part| *part >= 0.0).fold(1.0, f64::min)
}

/// The map for the [sides](crate::partition::sides) of a network.
pub fn layout(sides: &[Vec<u64>], size: (f64, f64), cards: &[Card]) -> Ring {
    if sides.len() < 2 {
        return Ring::with_cards(&sides.concat(), size, cards);
    }
    let rings = cards
        .iter()
        .map(|card| with_card(sides, size, *card, on_ellipse));
    let clear = rings
        .clone()
        .filter(|ring| ring.card.is_wide && !ring.hides_a_link());
    let fits = |ring: &Ring| {
        ring.has_room()
            && ring
                .sides
                .iter()
                .all(|side| side.area.right - side.area.left >= ring.card.width)
    };
    clear
        .chain(rings)
        .chain([with_card(sides, size, SMALL, in_two_rows)])
        .find(fits)
        .unwrap_or_else(|| with_card(sides, size, TINY, in_two_rows))
}

fn with_card(sides: &[Vec<u64>], (width, height): (f64, f64), card: Card, places: Places) -> Ring {
    let columns = |nodes: &Vec<u64>| nodes.len().div_ceil(2) as f64;
    let column = (width - WALL * (sides.len() - 1) as f64) / sides.iter().map(columns).sum::<f64>();
    let mut ring = Ring {
        width,
        height,
        card,
        nodes: Vec::new(),
        sides: Vec::new(),
    };
    let mut left = 0.0;
    for nodes in sides {
        let wide = column * columns(nodes);
        let padding = if card.is_wide { 2.0 * MARGIN } else { 0.0 };
        let places = match nodes.len() {
            1 => on_ellipse,
            2 | 4 => in_two_rows,
            _ => places,
        };
        let places = places(nodes.len(), card, wide - 2.0 * padding, height - FOOTER).into_iter();
        ring.nodes
            .extend(nodes.iter().copied().zip(places.map(|at| Point {
                x: (at.x + left + padding).round(),
                ..at
            })));
        ring.sides.push(Side {
            nodes: nodes.clone(),
            area: Area {
                left,
                top: 0.0,
                right: left + wide,
                bottom: height,
            },
        });
        left += wide + WALL;
    }
    ring.nodes.sort_by_key(|(id, _)| *id);
    ring
}

#[test]
fn each_node_is_on_its_side_and_no_link_crosses_a_wall() {
    for size in super::ring::tests::SIZES {
        for count in 2..=9 {
            let ids = Vec::from_iter(1..=count);
            for per_side in 1..ids.len() {
                let ring = layout(
                    &Vec::from_iter(ids.chunks(per_side).map(<[u64]>::to_vec)),
                    size,
                    super::card::WITH_DATA,
                );
                for id in ring.ids() {
                    assert!(
                        ring.sides.iter().all(
                            |side| side.area.touches(ring.area(id)) == side.nodes.contains(&id)
                        ),
                        "{ring:?}"
                    );
                    assert_eq!(
                        ring.ids()
                            .filter(|other| ring.area(*other).touches(ring.area(id)))
                            .count(),
                        1,
                        "{ring:?}"
                    );
                }
                for link in ring.links() {
                    assert_eq!(
                        ring.sides
                            .iter()
                            .filter(|side| link.crosses(side.area))
                            .count(),
                        1
                    );
                }
            }
        }
    }
}

#[test]
fn a_message_gets_as_far_as_the_wall() {
    let ring = layout(
        &[vec![1], vec![2, 3, 4, 5]],
        (900.0, 300.0),
        super::card::WITH_DATA,
    );
    let end = ring.link(1, 3).at(reach(&ring, 1, 3));
    assert!((end.x - ring.sides[0].area.right).abs() < 0.1);
    assert_eq!(reach(&ring, 2, 3), 1.0);
}
