//! Places the crosses and texts of faulty links.
//!
//! A text lies on its own link, and covers no card, cross or other text. If it can't keep clear of
//! other links, it names its own. A text without room is left out. The list of links has it.

use super::impairment::short;
use super::ring::{Area, Link, Point, Ring};
use super::ways::{Stretch, Ways};
use model::FaultyLink;

/// The size of a letter and of a cross, with some room around them.
const LETTER_WIDTH: f64 = 8.0;
const LETTER_HEIGHT: f64 = 16.0;
const CROSS: f64 = 12.0;
/// A text that is nearer than this above or below another link would be read as its label.
const CLEARANCE: f64 = 10.0;
/// How far a text may be above or below its line. It still touches the line.
const LIFTS: [f64; 3] = [0.0, -8.0, 8.0];

#[derive(Clone, Debug, PartialEq)]
pub struct Label {
    pub text: String,
    /// For the stylesheet.
    pub class: &'static str,
    pub middle: Point,
}

fn text_area(text: &str, middle: Point) -> Area {
    Area::around(
        middle,
        text.chars().count() as f64 * LETTER_WIDTH,
        LETTER_HEIGHT,
    )
}

/// Positions on a link between `from` and `to`. Those nearest to `wanted` come first.
pub(super) fn positions(wanted: f64, (from, to): (f64, f64)) -> impl Iterator<Item = f64> + Clone {
    let shifts = (1..=40).map(|n| f64::from(n / 2) * if n % 2 == 0 { 0.04 } else { -0.04 });
    shifts
        .map(move |shift| wanted + shift)
        .filter(move |position| (from..=to).contains(position))
}

/// The position of a cut's cross on its link. It keeps away from cards and, as far as there is room,
/// from other links.
pub fn cross(ring: &Ring, link: Link, stretch: &Stretch) -> f64 {
    let links = ring.links();
    let clear_by = |room: f64| {
        positions(stretch.mark, stretch.part).find(|position| {
            let area = |size| Area::around(link.at(*position), size, size);
            !ring.ids().any(|id| ring.area(id).touches(area(CROSS)))
                && links
                    .iter()
                    .all(|other| *other == link || !other.crosses(area(room)))
        })
    };
    [2.0 * CROSS, CROSS, CROSS / 2.0]
        .into_iter()
        .find_map(clear_by)
        .unwrap_or(stretch.mark)
}

struct Layout<'a> {
    ring: &'a Ring,
    taken: Vec<Area>,
    labels: Vec<Label>,
}

impl Layout<'_> {
    /// Adds a text at the first of `places` that is free. Returns whether there is one.
    fn add(&mut self, text: &str, class: &'static str, places: &[Point], avoided: &[Link]) -> bool {
        let lifted = |lift| {
            places
                .iter()
                .map(move |&Point { x, y }| Point { x, y: y + lift })
        };
        let Some(middle) = LIFTS.into_iter().flat_map(lifted).find(|middle| {
            let area = text_area(text, *middle);
            area.left >= 0.0
                && area.right <= self.ring.width
                && !self.taken.iter().any(|other| other.touches(area))
                && !avoided.iter().any(|link| link.crosses(area))
        }) else {
            return false;
        };
        self.taken.push(text_area(text, middle));
        self.labels.push(Label {
            text: text.to_owned(),
            class,
            middle,
        });
        true
    }
}

/// The texts of all faulty links that are drawn.
pub fn place(ring: &Ring, faults: &[FaultyLink]) -> Vec<Label> {
    let links = ring.links();

    let stretches = |link: Link| Ways::new(link.pair(), faults).stretches(link.pair());
    let mut layout = Layout {
        ring,
        taken: ring.ids().map(|id| ring.area(id)).collect(),
        labels: Vec::new(),
    };
    for &link in &links {
        for cut in stretches(link)
            .iter()
            .filter(|stretch| stretch.fault.is_cut())
        {
            layout
                .taken
                .push(Area::around(link.at(cross(ring, link, cut)), CROSS, CROSS));
        }
    }

    for &link in &links {
        let others: Vec<Link> = links
            .iter()
            .copied()
            .filter(|other| *other != link)
            .collect();
        for stretch in stretches(link) {
            let fault = short(&stretch.fault);
            if fault.is_empty() {
                continue;
            }
            let named = match stretch.direction {
                Some((from, to)) => format!("{from}→{to} {fault}"),
                None => format!("{}–{} {fault}", link.a, link.b),
            };
            let text = if stretch.direction.is_some() {
                &named
            } else {
                &fault
            };
            let class = if stretch.fault.is_cut() {
                "how cut"
            } else {
                "how"
            };
            let places: Vec<Point> = positions(stretch.mark, (0.0, 1.0))
                .map(|position| link.at(position))
                .collect();
            let is_clear = |middle: &Point| {
                let around = Area::around(*middle, CROSS, LETTER_HEIGHT + 2.0 * CLEARANCE);
                !others.iter().any(|other| other.crosses(around))
            };
            let clear: Vec<Point> = places.iter().copied().filter(is_clear).collect();
            if !layout.add(text, class, &clear, &others) {
                layout.add(&named, class, &places, &[]);
            }
        }
    }
    layout.labels
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::map::ring::tests::SIZES;
    use model::LinkFault;

    fn rings(counts: std::ops::RangeInclusive<u64>) -> impl Iterator<Item = Ring> {
        counts.flat_map(|count| SIZES.map(|size| Ring::new(&Vec::from_iter(1..=count), size)))
    }

    fn both_ways(link: Link, fault: LinkFault) -> [FaultyLink; 2] {
        [(link.a, link.b), (link.b, link.a)].map(|(from, to)| FaultyLink { from, to, fault })
    }

    /// The links below an area, found point by point.
    fn below(ring: &Ring, area: Area) -> Vec<(u64, u64)> {
        let is_below = |link: &Link| {
            Area::around(link.from, 1.0, 1.0)
                .with(Area::around(link.to, 1.0, 1.0))
                .touches(area)
                && (0..=400)
                    .any(|n| Area::around(link.at(f64::from(n) / 400.0), 1e-9, 1e-9).touches(area))
        };
        ring.links()
            .into_iter()
            .filter(is_below)
            .map(|link| link.pair())
            .collect()
    }

    /// Reads the labels as a person would, and compares them with the faults.
    fn check(ring: &Ring, faults: &[FaultyLink]) -> Vec<Label> {
        let labels = place(ring, faults);
        let mut taken: Vec<Area> = ring.ids().map(|id| ring.area(id)).collect();
        for label in &labels {
            let area = text_area(&label.text, label.middle);
            let links = below(ring, area);
            let describes = |FaultyLink { from, to, fault }: &FaultyLink| {
                let (pair, words) = ((*from.min(to), *from.max(to)), short(fault));
                let is_named = ['–', '→']
                    .iter()
                    .any(|sign| label.text == format!("{from}{sign}{to} {words}"));
                (is_named && links.contains(&pair)) || (label.text == words && links == [pair])
            };
            let is_true = faults.iter().any(describes);
            assert!(is_true, "{label:?} is on {links:?} of {ring:?}");
            assert!(!taken.iter().any(|other| other.touches(area)), "{label:?}");
            taken.push(area);
        }
        labels
    }

    #[test]
    fn any_set_of_cuts_has_true_labels() {
        for ring in rings(2..=5) {
            let links = ring.links();
            for set in 0..1_u32 << links.len() {
                let cut = (0..links.len()).filter(|n| (set >> n) & 1 == 1);
                check(
                    &ring,
                    &Vec::from_iter(cut.flat_map(|n| both_ways(links[n], LinkFault::CUT))),
                );
            }
        }
    }

    #[test]
    fn mixed_faults_have_true_labels() {
        for ring in rings(2..=12) {
            for every in 1..=7 {
                let faults = ring
                    .links()
                    .into_iter()
                    .step_by(every)
                    .enumerate()
                    .flat_map(|(n, link)| {
                        let slow = LinkFault {
                            delay_ms: 1.0 + n as f64,
                            ..LinkFault::default()
                        };
                        both_ways(link, if n % 3 == 1 { LinkFault::CUT } else { slow })
                            .into_iter()
                            .skip(n % 2)
                    });
                let labels = check(&ring, &Vec::from_iter(faults));
                assert!(!labels.is_empty() || ring.width < 600.0, "{every} {ring:?}");
            }
        }
    }

    #[test]
    fn a_text_does_not_sit_on_top_of_a_crossing_link() {
        for ring in rings(4..=4) {
            let link = |pair| {
                ring.links()
                    .into_iter()
                    .find(|link| link.pair() == pair)
                    .unwrap()
            };
            for label in check(&ring, &both_ways(link((1, 3)), LinkFault::CUT)) {
                let distance = (label.middle.y - link((2, 4)).from.y).abs();
                assert!(
                    label.text != "cut" || distance >= LETTER_HEIGHT,
                    "{label:?} {ring:?}"
                );
            }
        }
    }

    #[test]
    fn a_cross_is_not_where_links_meet() {
        for ring in rings(2..=6) {
            for link in ring.links() {
                let cut =
                    Ways::new(link.pair(), &both_ways(link, LinkFault::CUT)).stretches(link.pair());
                let middle = link.at(cross(&ring, link, &cut[0]));
                assert_eq!(
                    below(&ring, Area::around(middle, 5.0, 5.0)),
                    [link.pair()],
                    "{ring:?}"
                );
            }
        }
    }
}
