//! Both directions of a link: their state, their words and their line.

use super::impairment::{ImpairmentKind, words};
use super::ring::Link;
use model::{FaultyLink, LinkFault};

/// Half the gap in the line of a cut link.
const BREAK: f64 = 11.0;

/// Half the distance between the two parts of a double line.
const APART: f64 = 2.0;

/// The length of each level of a flapping link's square wave, and half its height.
const LEVEL: f64 = 9.0;
const SWING: f64 = 3.0;

/// The state of a link, separately for each direction.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Ways {
    /// From the first end to the second.
    pub there: LinkFault,
    pub back: LinkFault,
}

/// A part of a link's line. Positions go from 0 to 1.
pub struct Stretch {
    pub part: (f64, f64),
    /// Where its cross and its text belong.
    pub mark: f64,
    pub fault: LinkFault,
    /// Sender and receiver, unless it stands for both directions.
    pub direction: Option<(u64, u64)>,
}

impl Ways {
    pub fn new((a, b): (u64, u64), faults: &[FaultyLink]) -> Self {
        let find = |from: u64, to: u64| {
            let found = faults.iter().find(|f| (f.from, f.to) == (from, to));
            found.map(|f| f.fault).unwrap_or_default()
        };
        Self {
            there: find(a, b),
            back: find(b, a),
        }
    }

    pub fn is_cut(self) -> bool {
        self.there.is_cut() || self.back.is_cut()
    }

    pub fn flaps(self) -> bool {
        self.there.flaps() || self.back.flaps()
    }

    fn alike(self) -> bool {
        self.there == self.back
    }

    /// If both directions are in the same state, they share the line. Otherwise, the half next to
    /// each end shows the messages that arrive there.
    pub fn stretches(self, (a, b): (u64, u64)) -> Vec<Stretch> {
        let stretch = |part, mark, fault, direction| Stretch {
            part,
            mark,
            fault,
            direction,
        };
        if self.alike() {
            return vec![stretch((0.0, 1.0), 0.5, self.there, None)];
        }
        vec![
            stretch((0.0, 0.5), 0.22, self.back, Some((b, a))),
            stretch((0.5, 1.0), 0.78, self.there, Some((a, b))),
        ]
    }

    /// What the button along the line will do.
    pub fn words(self, (a, b): (u64, u64)) -> String {
        let link = if self.is_cut() {
            format!("Restore the link {a}–{b}")
        } else {
            format!("Cut the link {a}–{b}")
        };
        if self.alike() {
            return match ImpairmentKind::from_fault(&self.there) {
                ImpairmentKind::Works => link,
                ImpairmentKind::Cut => format!("{link}, which is cut"),
                _ => format!("{link}, both ways {}", words(&self.there)),
            };
        }
        let ways = [(a, b, self.there), (b, a, self.back)];
        let faulty = ways
            .iter()
            .filter(|(_, _, fault)| ImpairmentKind::from_fault(fault) != ImpairmentKind::Works);
        let faulty: Vec<String> = faulty
            .map(|(from, to, fault)| format!("{} from {from} to {to}", words(fault)))
            .collect();
        format!("{link}, {}", faulty.join(", "))
    }
}

/// The SVG path: a cut leaves a gap, a flapping link is a square wave, and a link that doubles messages has two lines.
pub fn course(link: Link, part: (f64, f64), mark: f64, kind: ImpairmentKind) -> String {
    let (x, y) = (link.to.x - link.from.x, link.to.y - link.from.y);
    let apart = APART / link.length();
    let line = |from: f64, to: f64, aside: f64| {
        let (from, to) = (link.at(from), link.at(to));
        let (dx, dy) = (-y * aside, x * aside);
        format!(
            "M{:.1} {:.1}L{:.1} {:.1}",
            from.x + dx,
            from.y + dy,
            to.x + dx,
            to.y + dy
        )
    };
    let gap = BREAK / link.length();
    match kind {
        ImpairmentKind::Cut => {
            line(part.0, part.0.max(mark - gap), 0.0) + &line(part.1.min(mark + gap), part.1, 0.0)
        }
        ImpairmentKind::Doubling => line(part.0, part.1, apart) + &line(part.0, part.1, -apart),
        ImpairmentKind::Flapping => {
            let count = ((part.1 - part.0) * link.length() / LEVEL).ceil().max(1.0);
            let position = |level: u32| part.0 + (part.1 - part.0) * f64::from(level) / count;
            let level = |level: u32| {
                let aside = if level.is_multiple_of(2) {
                    SWING
                } else {
                    -SWING
                };
                line(position(level), position(level + 1), aside / link.length())
            };
            // Joins the levels.
            let levels = String::from_iter((0..count as u32).map(level));
            levels.replace('M', "L").replacen('L', "M", 1)
        }
        _ => line(part.0, part.1, 0.0),
    }
}
