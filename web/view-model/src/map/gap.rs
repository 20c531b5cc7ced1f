//! Finds the links that a partition has cut. The map shows them as one gap.

use std::collections::BTreeSet;

use super::ring::{Area, Point, Ring};
use super::ways::Ways;
use model::FaultyLink;

/// The pairs of nodes between which no message can travel, not even through other nodes.
pub fn pairs(ids: &[u64], faults: &[FaultyLink]) -> BTreeSet<(u64, u64)> {
    let is_cut = |pair| {
        let Ways { there, back } = Ways::new(pair, faults);
        there.is_cut() && back.is_cut()
    };
    let mut apart = BTreeSet::new();
    for &id in ids.iter().filter(|_| !faults.is_empty()) {
        let mut reached = vec![id];
        while let Some(next) = ids
            .iter()
            .find(|to| !reached.contains(to) && reached.iter().any(|from| !is_cut((*from, **to))))
        {
            reached.push(*next);
        }
        apart.extend(
            ids.iter()
                .filter(|other| id < **other && !reached.contains(other))
                .map(|other| (id, *other)),
        );
    }
    apart
}

/// Half the width and half the height of the gap's label, with some room around it.
const LABEL: (f64, f64) = (58.0, 12.0);

/// The middle of the label: between these links, or nearer to the map's middle if a card is there.
pub fn label_place(ring: &Ring, pairs: &BTreeSet<(u64, u64)>) -> Option<Point> {
    let middles = || pairs.iter().map(|(a, b)| ring.link(*a, *b).at(0.5));
    let mean = |of: fn(Point) -> f64| middles().map(of).sum::<f64>() / pairs.len() as f64;
    let (x, y) = (mean(|it| it.x), mean(|it| it.y));
    let places = (0..=10).map(|n| f64::from(n) / 10.0).map(|part| Point {
        x: x + (ring.width / 2.0 - x) * part,
        y: y + (ring.height / 2.0 - y) * part,
    });
    let is_free = |at: &Point| {
        let label = Area {
            left: at.x - LABEL.0,
            top: at.y - LABEL.1,
            right: at.x + LABEL.0,
            bottom: at.y + LABEL.1,
        };
        ring.ids().all(|id| !ring.body(id).touches(label))
    };
    pairs.first()?;
    places.into_iter().find(is_free).or(Some(Point { x, y }))
}

#[test]
fn a_single_cut_link_is_no_partition() {
    use crate::history::tests::cut;
    let mut faults = vec![cut(1, 2), cut(2, 1), cut(1, 3)];
    assert!(pairs(&[1, 2, 3], &faults).is_empty());
    faults.push(cut(3, 1));
    assert_eq!(pairs(&[1, 2, 3], &faults), BTreeSet::from([(1, 2), (1, 3)]));
}
