//! Places the texts of faulty links so that they cover no card and no other text. A text without
//! room is left out. The list of links has it.

use std::collections::BTreeSet;

use super::impairment::short;
use super::ring::{Area, Point, Ring};
use super::ways::Ways;
use model::FaultyLink;

/// The size of a letter, with some room around it.
const LETTER: (f64, f64) = (8.0, 16.0);
/// How far a text may move along its link, as a part of its stretch.
const SHIFTS: [f64; 7] = [0.0, 0.15, -0.15, 0.3, -0.3, 0.45, -0.45];

#[derive(Clone, Debug, PartialEq)]
pub struct Label {
    pub text: String,
    /// For the stylesheet.
    pub class: &'static str,
    pub middle: Point,
}

impl Label {
    fn area(&self) -> Area {
        let Point { x, y } = self.middle;
        let half_width = self.text.chars().count() as f64 * LETTER.0 / 2.0;
        Area {
            left: x - half_width,
            top: y - LETTER.1 / 2.0,
            right: x + half_width,
            bottom: y + LETTER.1 / 2.0,
        }
    }
}

/// `apart` are the links that a partition has cut. They share one label.
#[inline(never)]
pub fn place(ring: &Ring, faults: &[FaultyLink], apart: &BTreeSet<(u64, u64)>) -> Vec<Label> {
    let mut taken: Vec<Area> = ring.ids().map(|id| ring.body(id)).collect();
    let mut labels = Vec::new();
    let mut add = |text: String, class, places: &[Point]| {
        let mut label = Label {
            text,
            class,
            middle: Point::default(),
        };
        for &middle in places {
            label.middle = middle;
            if !taken.iter().any(|other| other.touches(label.area())) {
                taken.push(label.area());
                return labels.push(label);
            }
        }
    };
    if !apart.is_empty() {
        add(
            "no connection".to_owned(),
            "split",
            &gap_places(ring, apart),
        );
    }
    for link in ring
        .links()
        .into_iter()
        .filter(|link| !apart.contains(&link.pair()))
    {
        let is_flat = (link.to.x - link.from.x).abs() > 2.0 * (link.to.y - link.from.y).abs();
        for stretch in Ways::new(link.pair(), faults).stretches(link.pair()) {
            let text = match (short(&stretch.fault), stretch.direction) {
                (text, _) if text.is_empty() => continue,
                (text, Some((from, to))) => format!("{from}→{to} {text}"),
                (text, None) => text,
            };
            // A cut has its cross in the line.
            let (class, below) = match (stretch.fault.is_cut(), is_flat) {
                (true, _) => ("how cut", [16.0, -16.0]),
                (_, true) => ("how", [-13.0, 13.0]),
                (_, false) => ("how", [0.0, -13.0]),
            };
            let places = SHIFTS.map(|shift| {
                let Point { x, y } =
                    link.at(stretch.mark + shift * (stretch.part.1 - stretch.part.0));
                below.map(|below| Point { x, y: y + below })
            });
            add(text, class, places.as_flattened());
        }
    }
    labels
}

/// Between these links, and from there to the map's middle.
fn gap_places(ring: &Ring, pairs: &BTreeSet<(u64, u64)>) -> [Point; 11] {
    let middles = || pairs.iter().map(|(a, b)| ring.link(*a, *b).at(0.5));
    let mean = |of: fn(Point) -> f64| middles().map(of).sum::<f64>() / pairs.len() as f64;
    let (x, y) = (mean(|middle| middle.x), mean(|middle| middle.y));
    std::array::from_fn(|tenths| Point {
        x: x + (ring.width / 2.0 - x) * tenths as f64 / 10.0,
        y: y + (ring.height / 2.0 - y) * tenths as f64 / 10.0,
    })
}

#[test]
fn no_label_covers_a_card_or_another_label() {
    let fault = model::LinkFault {
        delay_ms: 50.0,
        ..Default::default()
    };
    for (nodes, size) in [3, 4, 5, 9]
        .into_iter()
        .flat_map(|nodes| [(nodes, (380.0, 170.0)), (nodes, (880.0, 270.0))])
    {
        let ring = Ring::new(&Vec::from_iter(1..=nodes), size);
        let both_ways = ring
            .links()
            .into_iter()
            .flat_map(|link| [(link.a, link.b), (link.b, link.a)]);
        let faults: Vec<_> = both_ways
            .map(|(from, to)| FaultyLink { from, to, fault })
            .collect();
        let labels = place(&ring, &faults, &(2..=nodes).map(|id| (1, id)).collect());
        assert_eq!(
            [&labels[0].text, &labels[1].text],
            ["no connection", "50 ms"]
        );
        let mut taken: Vec<Area> = ring.ids().map(|id| ring.body(id)).collect();
        for label in labels {
            assert!(
                !taken.iter().any(|other| other.touches(label.area())),
                "{nodes} nodes: {label:?}"
            );
            taken.push(label.area());
        }
    }
}
