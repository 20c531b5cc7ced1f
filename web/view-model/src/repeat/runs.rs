//! Sorts the kept runs into experiments, and names each run by how it differs.

use std::sync::Arc;

use super::comparison::{Comparison, Side};
use super::difference::contrast;
use super::kept::KeptRun;
use super::names::nth_letter;
use super::words;
use crate::text::figures::count;
use model::experiments::repeat::Plan;
use model::experiments::repeat::link::{Link, Named};
use model::experiments::repeat::visit::RunId;

/// The nodes of a plan have the later letters.
const LETTERS: &str = "ABCDEFGH";
/// A name has at most this many of the differences.
const PHRASES_MAX: usize = 2;

/// All runs that the browser keeps, oldest first.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Runs(Vec<Arc<KeptRun>>);

/// An experiment that the card doesn't show.
#[derive(Clone, Debug, PartialEq)]
pub struct Earlier {
    pub id: RunId,
    pub began_ms: f64,
    /// Its first step, and how many runs it has.
    pub title: String,
    /// The text of its first plan.
    pub steps: String,
}

impl Runs {
    /// Leaves out what this build can't read.
    pub fn decode(all: &[Vec<u8>]) -> Self {
        let mut runs = Self::default();
        all.iter()
            .filter_map(|bytes| KeptRun::decode(bytes))
            .for_each(|run| runs.put(run));
        runs
    }

    /// Adds a run, or replaces the one with its id.
    pub fn put(&mut self, run: KeptRun) {
        match self
            .0
            .binary_search_by_key(&run.facts().id, |it| it.facts().id)
        {
            Ok(position) => self.0[position] = Arc::new(run),
            Err(position) => self.0.insert(position, Arc::new(run)),
        }
    }

    pub fn get(&self, id: RunId) -> Option<&KeptRun> {
        self.0
            .iter()
            .find(|run| run.facts().id == id)
            .map(Arc::as_ref)
    }

    /// Removes a run with its repetitions, and returns their ids.
    pub fn remove(&mut self, id: RunId) -> Vec<RunId> {
        let removed = self.0.extract_if(.., |run| {
            run.facts().id == id || run.facts().repeats == Some(id)
        });
        removed.map(|run| run.facts().id).collect()
    }

    /// The runs that have a line in the card. A repetition has one only if another tab has deleted its original meanwhile.
    fn listed(&self, experiment: Option<RunId>) -> impl Iterator<Item = &Arc<KeptRun>> {
        self.0.iter().filter(move |run| {
            let is_original = run.facts().repeats.and_then(|id| self.get(id)).is_none();
            Some(run.facts().experiment) == experiment && is_original
        })
    }

    pub fn listed_ids(&self, experiment: Option<RunId>) -> Vec<RunId> {
        self.listed(experiment).map(|run| run.facts().id).collect()
    }

    /// The number of the experiment's next run. The others keep their letters when one is deleted.
    pub fn next_number(&self, experiment: Option<RunId>) -> u32 {
        self.listed(experiment)
            .map(|run| run.facts().number + 1)
            .max()
            .unwrap_or(0)
    }

    /// The newest experiment that has run all plans of a link, with the newest run of each. A single run comes with its baseline.
    pub fn of_link(&self, link: &Link) -> Option<(RunId, Vec<RunId>)> {
        self.0.iter().rev().find_map(|newest| {
            let experiment = newest.facts().experiment;
            let mut found = Vec::new();
            for plan in link.plans().into_iter().rev() {
                let same = self
                    .listed(Some(experiment))
                    .filter(|run| run.plan == *plan);
                found.push(
                    same.map(|run| run.facts().id)
                        .filter(|id| !found.contains(id))
                        .last()?,
                );
            }
            if let [only] = found[..] {
                found.extend(self.baseline(only));
            }
            found.sort_unstable();
            Some((experiment, found))
        })
    }

    /// The lines of the card, each with its repetitions.
    pub fn sides(&self, experiment: Option<RunId>) -> Vec<Side> {
        let listed = Vec::from_iter(self.listed(experiment));
        let mut sides = Vec::<Side>::new();
        for run in &listed {
            let facts = run.facts();
            let twin = sides.iter().find(|side| side.first().plan == run.plan);
            // The first run is named by how it differs from the next other one.
            let other = listed.iter().find(|other| other.plan != run.plan);
            let name = match twin {
                Some(twin) if facts.name.is_empty() => format!("{}, again", twin.name),
                _ => name(
                    &facts.name,
                    &run.plan,
                    other.map(|other| &other.plan),
                    sides.is_empty(),
                ),
            };
            let repetitions = self
                .0
                .iter()
                .filter(|it| it.facts().repeats == Some(facts.id));
            sides.push(Side {
                letter: nth_letter(LETTERS, facts.number as usize),
                name,
                runs: [*run].into_iter().chain(repetitions).cloned().collect(),
            });
        }
        sides
    }

    /// The other run with the fewest differences. It prefers one that counts, and one that differs at all.
    pub fn baseline(&self, id: RunId) -> Option<RunId> {
        let run = self.get(id)?;
        let others = self
            .listed(Some(run.facts().experiment))
            .filter(|it| it.facts().id != id);
        let closest = others.min_by_key(|other| {
            let differences = contrast(&run.plan, &other.plan).all().len();
            (other.flaw().is_some(), differences == 0, differences)
        });
        closest.map(|other| other.facts().id)
    }

    /// `None` if none of the ticked runs exists.
    pub fn comparison(&self, experiment: Option<RunId>, ticked: &[RunId]) -> Option<Comparison> {
        let mut sides = self.sides(experiment);
        sides.retain(|side| ticked.contains(&side.id()));
        (!sides.is_empty()).then_some(Comparison { sides })
    }

    /// Newest first.
    pub fn earlier(&self, experiment: Option<RunId>) -> Vec<Earlier> {
        let mut ids = Vec::from_iter(self.0.iter().map(|run| run.facts().experiment));
        ids.sort_unstable();
        ids.dedup();
        let earlier = |id| {
            let first = self.listed(Some(id)).next()?;
            let runs = count(
                self.0
                    .iter()
                    .filter(|run| run.facts().experiment == id)
                    .count() as u64,
                "run",
                "runs",
            );
            Some(Earlier {
                id,
                began_ms: first.facts().from_ms,
                title: format!(
                    "{}: {} ({runs})",
                    words::size(&first.plan),
                    gist(&first.plan)
                ),
                steps: first.facts().steps.clone(),
            })
        };
        ids.into_iter()
            .rev()
            .filter(|id| Some(*id) != experiment)
            .filter_map(earlier)
            .collect()
    }
}

/// The names of the two plans of a link, before they have run.
pub fn pair_names([first, second]: &[Named; 2]) -> [String; 2] {
    [(first, second, true), (second, first, false)]
        .map(|(own, other, is_first)| name(&own.name, &own.plan, Some(&other.plan), is_first))
}

/// The name that somebody has chosen, or else the first differences from the `other` plan.
fn name(chosen: &str, plan: &Plan, other: Option<&Plan>, is_first: bool) -> String {
    if !chosen.is_empty() {
        return chosen.to_owned();
    }
    let found = other.map(|other| contrast(plan, other)).unwrap_or_default();
    // A step that was added later says nothing about the first run.
    let phrases = if is_first { found.own } else { found.all() };
    let (named, rest) = phrases.split_at(phrases.len().min(PHRASES_MAX));
    let more = count(rest.len() as u64, "more difference", "more differences");
    match (named, rest) {
        ([], _) => gist(plan),
        (_, []) => named.join(", "),
        _ => format!("{}, and {more}", named.join(", ")),
    }
}

/// "Crash leader L, and 3 more steps".
fn gist(plan: &Plan) -> String {
    match &words::steps(plan)[..] {
        [] => "no steps".to_owned(),
        [only] => only.text.clone(),
        [first, rest @ ..] => format!(
            "{}, and {}",
            first.text,
            count(rest.len() as u64, "more step", "more steps")
        ),
    }
}
