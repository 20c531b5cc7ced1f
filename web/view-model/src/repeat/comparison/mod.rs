//! The runs that the visitor has ticked, side by side: what differs between them, their totals, and a verdict.
//!
//! `figures` fills the table, `picture` draws the timelines, and `markdown` writes all of it for a report.

mod figures;
mod markdown;
mod picture;

use std::sync::Arc;

pub use self::figures::{Cell, HEADS};
use super::difference::contrast;
use super::kept::KeptRun;
use super::names::Names;
use crate::measure::rank_test::{self, Significance};
use crate::text::figures::count;
use model::experiments::repeat::link::{Link, Named};
use model::experiments::repeat::visit::{Order, Queue, RunId};

/// How often one press of *Run both again* runs each side. With the first run, that is the least for which the test can find a
/// difference.
pub const ROUNDS: usize = 3;

const TEST: &str = "(Mann–Whitney U test, 5 % level)";

/// A run with its repetitions.
#[derive(Clone, Debug, PartialEq)]
pub struct Side {
    pub letter: String,
    pub name: String,
    /// Oldest first. It isn't empty.
    pub runs: Vec<Arc<KeptRun>>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Comparison {
    /// One or two.
    pub sides: Vec<Side>,
}

/// The figure that the dots show, and that the verdict is about.
#[derive(Clone, Copy, PartialEq)]
enum Tested {
    Downtime,
    Latency,
}

impl Side {
    pub fn first(&self) -> &KeptRun {
        &self.runs[0]
    }

    pub fn id(&self) -> RunId {
        self.first().facts().id
    }

    /// "A: without pre-vote".
    pub fn title(&self) -> String {
        format!("{}: {}", self.letter, self.name)
    }

    /// The question before it is deleted.
    pub fn deletion(&self) -> String {
        match self.runs.len() {
            1 => format!("Delete run {}?", self.letter),
            all => format!("Delete all {all} runs of {}?", self.letter),
        }
    }

    /// The run whose timeline is drawn for a round, which counts from 0. That is the last one if the side has fewer.
    pub fn drawn(&self, round: usize) -> &KeptRun {
        &self.runs[round.min(self.runs.len() - 1)]
    }

    /// The title of that timeline.
    pub fn heading(&self, round: usize) -> String {
        match self.runs.len() {
            1 => self.title(),
            all => format!("{} (run {} of {all})", self.title(), round.min(all - 1) + 1),
        }
    }

    /// Which nodes had the plan's names in that run.
    pub fn cast(&self, round: usize) -> String {
        let run = self.drawn(round);
        Names::new(&run.plan).sentence(&run.facts().cast)
    }

    /// The runs that did just what their plan says.
    fn counted(&self) -> impl Iterator<Item = &KeptRun> {
        self.runs
            .iter()
            .map(Arc::as_ref)
            .filter(|run| run.flaw().is_none())
    }

    fn sample(&self, tested: Tested) -> Vec<f64> {
        self.counted().filter_map(|run| tested.of(run)).collect()
    }

    /// What a reader must know about its figures, as sentences.
    fn notes(&self) -> Vec<String> {
        let (letter, counted) = (&self.letter, self.counted().count());
        let flaws = self.runs.iter().enumerate().filter_map(|(position, run)| {
            let (flaw, number) = (run.flaw()?, position + 1);
            Some(match (self.runs.len(), counted, position) {
                (1, ..) => format!("Run {letter} {flaw}."),
                (_, 0, 0) => format!("The table has only run 1 of {letter}, which {flaw}."),
                _ => format!("Run {number} of {letter} doesn't count: it {flaw}."),
            })
        });
        flaws.collect()
    }
}

impl Tested {
    fn of(self, run: &KeptRun) -> Option<f64> {
        let figures = match self {
            Self::Downtime => run.totals.downtime_ms,
            Self::Latency => run.totals.latency_ms,
        };
        figures.map(|[first, _]| first)
    }
}

impl Comparison {
    pub fn pair(&self) -> Option<&[Side; 2]> {
        self.sides.as_array()
    }

    /// When the first of its runs began, in Unix milliseconds.
    pub fn began_ms(&self) -> f64 {
        self.sides[0].first().facts().from_ms
    }

    /// The most runs that a side has.
    pub fn rounds(&self) -> usize {
        self.sides
            .iter()
            .map(|side| side.runs.len())
            .max()
            .unwrap_or(0)
    }

    /// Everything in which the plans differ, whatever the runs are called. Empty for a single run.
    pub fn differences(&self) -> Vec<String> {
        let Some([a, b]) = self.pair() else {
            return Vec::new();
        };
        let [of_a, of_b] = [(a, b), (b, a)]
            .map(|(own, other)| contrast(&own.first().plan, &other.first().plan).own);
        if of_a.is_empty() && of_b.is_empty() {
            return vec!["Both have the same settings and the same steps.".to_owned()];
        }
        let line = |(side, phrases): (&Side, Vec<String>)| {
            (!phrases.is_empty()).then(|| format!("{}: {}.", side.letter, phrases.join(", ")))
        };
        let lines = [(a, of_a), (b, of_b)].into_iter().filter_map(line);
        lines
            .chain(["All other settings and steps are the same.".to_owned()])
            .collect()
    }

    /// The sentences below the table.
    pub fn notes(&self) -> Vec<String> {
        let mut notes = Vec::from_iter(self.sides.iter().flat_map(Side::notes));
        let counts = Vec::from_iter(self.sides.iter().map(|side| side.counted().count()));
        if counts.iter().any(|count| *count > 1) {
            let of_side = |(side, runs): (&Side, &usize)| {
                format!(
                    "{} of {}",
                    count((*runs).max(1) as u64, "run", "runs"),
                    side.letter
                )
            };
            let runs = Vec::from_iter(self.sides.iter().zip(&counts).map(of_side)).join(" and ");
            notes.push(format!(
                "The table has the medians of {runs}, with their ranges. Lost writes are added up over all runs."
            ));
        } else if self.pair().is_some() {
            notes.push("The table has one run of each.".to_owned());
        }
        notes.extend(self.verdict());
        notes
    }

    /// The choice doesn't depend on which side a run belongs to, so it doesn't favour any result of the test.
    fn tested(&self) -> Tested {
        let mut downtimes = self
            .sides
            .iter()
            .flat_map(|side| side.sample(Tested::Downtime));
        if downtimes.any(|ms| ms > 0.0) {
            Tested::Downtime
        } else {
            Tested::Latency
        }
    }

    fn verdict(&self) -> Option<String> {
        let ([a, b], tested) = (self.pair()?, self.tested());
        let samples = [a, b].map(|side| side.sample(tested));
        let (figure, less) = match tested {
            Tested::Downtime => ("downtime", "less downtime"),
            Tested::Latency => ("median latency", "a lower median latency"),
        };
        let has_writes = [a, b].iter().all(|side| side.first().plan.has_writes());
        has_writes.then(
            || match rank_test::significance(&samples[0], &samples[1], 1) {
                Significance::TooFew => {
                    "These are too few runs to tell a difference from chance. That takes four of each.".to_owned()
                }
                Significance::Unclear => {
                    format!("The difference in {figure} is not statistically significant {TEST}.")
                }
                Significance::Significant => {
                    let [lower, higher] = if rank_test::is_lower(&samples[0], &samples[1]) {
                        [a, b]
                    } else {
                        [b, a]
                    };
                    format!(
                        "{} had {less} than {}. The difference is statistically significant {TEST}.",
                        lower.letter, higher.letter
                    )
                }
            },
        )
    }

    /// The link that gives somebody else the same comparison.
    pub fn link(&self) -> Link {
        let named = |side: &Side| Named {
            plan: side.first().plan.clone(),
            name: side.first().facts().name.clone(),
        };
        match self.pair() {
            Some(pair) => Link::Pair(Box::new(pair.each_ref().map(named))),
            None => self.sides[0].first().plan.clone().into(),
        }
    }

    /// The sides take turns, so that a machine that slows down affects both alike.
    pub fn again(&self) -> Queue {
        let round = self
            .sides
            .iter()
            .map(|side| Order::new(&side.first().plan, "", Some(side.id())));
        Queue {
            orders: round.cycle().take(ROUNDS * self.sides.len()).collect(),
            position: 0,
        }
    }
}
