//! Computes the answer of a comparison from its trials.

use super::figure::{self, Figure};
use super::rank_test::p_value;
use super::words;
use crate::text::figures::{grouped, seconds};
use model::experiments::fault::{Fault, Who};
use model::experiments::measure::plan::Question;
use model::experiments::measure::row::Row;

/// How often an answer may claim a difference that isn't there. Its comparisons share this (Bonferroni's correction).
const ERROR_RATE: f64 = 0.05;
const SIGNIFICANT: &str = "The difference is statistically significant.";
const UNCLEAR: &str = "The difference is not statistically significant.";
const TOO_FEW: &str = "More trials are needed to tell a difference from chance.";
const HUNG_DISK: &str = "The result for a hung disk holds for servers that flush in the background, as these nodes do. It doesn't \
    hold for etcd, which replaces such a leader after an election timeout.";

#[derive(Debug, Default)]
pub struct Answer {
    /// The page shows each on a line of its own.
    pub lines: Vec<String>,
    /// Whether it calls any two rows different.
    pub has_difference: bool,
}

impl Answer {
    /// `earlier` are the rows of older comparisons, newest first.
    pub fn new(rows: &[Row], earlier: &[Row]) -> Self {
        let mut answer = Self::default();
        let counted = Vec::from_iter(rows.iter().filter(|row| row.counted().next().is_some()));
        let subjects =
            Vec::from_iter(words::subjects(rows).filter(|row| row.counted().next().is_some()));
        match (rows.first().and_then(|row| row.question), &subjects[..]) {
            (_, []) => {
                let why = words::subjects(rows)
                    .flat_map(|row| &row.trials)
                    .find_map(|trial| trial.discarded);
                answer.lines.extend(why.map(|why| {
                    format!("No trial was counted, because {}.", words::discarded(why))
                }));
            }
            (Some(question), _) => {
                if answer.question(question, &counted).is_none() {
                    answer.say(
                        "Some rows of this question were not measured, so there is no answer."
                            .to_owned(),
                    );
                }
            }
            (None, [row]) => answer.single(row, earlier),
            (None, all) => {
                let common = words::common_conditions(rows);
                for row in all {
                    let (name, figure) = (
                        [vec![words::title(row)], words::details(row, &common)]
                            .concat()
                            .join(", "),
                        Figure::of(row),
                    );
                    answer.say(format!(
                        "{name}: {} {}.",
                        subject(figure),
                        amount(row, figure)
                    ));
                }
            }
        }

        answer.lines.extend(
            rows.iter()
                .filter_map(|row| row.conditions.settings().0.slow_links(row.conditions.nodes))
                .map(|links| links.sentence())
                .next(),
        );
        answer
    }

    fn say(&mut self, mut sentence: String) {
        sentence[..1].make_ascii_uppercase();
        self.lines.push(sentence);
    }

    fn differ(&mut self, figure: Figure, [a, b]: [&Row; 2], comparisons: u32) -> bool {
        let differ =
            p_value(&figure.sample(a), &figure.sample(b)) <= ERROR_RATE / f64::from(comparisons);
        self.has_difference |= differ;
        differ
    }

    /// Adds one line about two rows. `sentence` gets the figures of both.
    fn compare(
        &mut self,
        pair: [&Row; 2],
        comparisons: u32,
        sentence: impl Fn([String; 2]) -> String,
    ) {
        let figure = Figure::of(pair[0]);
        let mut line = sentence(amounts(pair, figure));
        if !self.differ(figure, pair, comparisons) {
            line = format!("{line} {}", unclear(pair, comparisons));
        }
        self.say(line);
    }

    /// The places are those of [`Question::plan`].
    fn question(&mut self, question: Question, rows: &[&Row]) -> Option<()> {
        let at = |place| rows.iter().copied().find(|row| row.place == place);
        let pair = |a, b| Some([at(a)?, at(b)?]);
        match question {
            Question::Servers => {
                let fault = words::noun(at(1)?.failure);
                self.compare(pair(1, 2)?, 1, |[tabs, servers]| {
                    format!(
                        "in browser tabs, {fault} stopped writes {tabs}. On ordinary servers, writes stopped {servers}."
                    )
                });
            }
            Question::Worst => self.worst((1..=5).map(at).collect::<Option<_>>()?),
            Question::Timeout => {
                for (pair, place) in [
                    (pair(3, 4)?, "on ordinary servers"),
                    (pair(1, 2)?, "in browser tabs"),
                ] {
                    self.compare(pair, 2, |[short, long]| format!("{place}, a crash stopped writes {short}. With twice the election timeout, writes stopped {long}."));
                }
            }
            Question::SlowDisk => {
                for pair in [pair(0, 1)?, pair(0, 2)?] {
                    let who = match pair[1].failure.who {
                        Who::Leader => "the leader",
                        Who::Follower => "one follower",
                    };
                    self.compare(pair, 2, |[sound, slow]| {
                        format!(
                            "with a slow disk on {who}, a typical write took {slow}. With normal disks, it took {sound}."
                        )
                    });
                }
            }
            Question::Loss => {
                for pair in [pair(0, 1)?, pair(0, 2)?] {
                    let percent = pair[1].conditions.loss_pct;
                    self.compare(pair, 2, |[sound, lossy]| format!("with {percent} % of messages lost, the slowest writes (p99) took {lossy}. With no loss, they took {sound}."));
                }
            }
            Question::Flapping => self.compare(pair(0, 1)?, 1, |[with, without]| {
                format!("with pre-vote, a follower's flapping network stopped writes {with}. Without pre-vote, it stopped them {without}.")
            }),
            Question::Rules => {
                for pair in [pair(0, 1)?, pair(2, 3)?, pair(4, 5)?] {
                    let fault = match pair[0].failure.fault {
                        Fault::Cut => "a cut-off follower returns".to_owned(),
                        _ => words::title(pair[0]),
                    };
                    self.compare(pair, 3, |[both, neither]| {
                        format!(
                            "{fault}: with pre-vote and check quorum, writes stopped {both}. Without them, writes stopped {neither}."
                        )
                    });
                }
            }
        }
        Some(())
    }

    fn worst(&mut self, mut rows: Vec<&Row>) {
        rows.sort_by(|a, b| Figure::Wait.of_row(b).total_cmp(&Figure::Wait.of_row(a)));
        // Any of the rows could have come first.
        let pairs = (rows.len() * (rows.len() - 1) / 2) as u32;
        let [first, second] = [rows[0], rows[1]].map(|row| {
            format!(
                "{} stopped writes {}",
                words::noun(row.failure),
                amount(row, Figure::Wait)
            )
        });
        let tied = Vec::from_iter(
            rows[1..]
                .iter()
                .filter(|row| !self.differ(Figure::Wait, [rows[0], row], pairs))
                .map(|row| words::noun(row.failure)),
        );
        if tied.is_empty() {
            self.say(format!(
                "on ordinary servers, {first}. That is the worst failure. In second place, {second}."
            ));
        } else {
            self.say(format!(
                "on ordinary servers, {first}. That is the longest downtime, but not significantly longer than with {}.",
                tied.join(" or ")
            ));
        }
        self.say(HUNG_DISK.to_owned());
    }

    /// One row, beside the most similar one of an earlier comparison.
    fn single(&mut self, row: &Row, earlier: &[Row]) {
        let figure = Figure::of(row);
        let similar = most_similar(row, earlier);
        let [now, then] = amounts([row, similar.as_ref().map_or(row, |(old, _)| old)], figure);
        self.say(format!(
            "{} {now}{}.",
            subject(figure),
            few_trials(row, figure)
        ));
        if let Some((old, contrast)) = similar {
            let subject = if figure.is_latency() {
                subject(figure)
            } else {
                "writes stopped"
            };
            self.say(format!(
                "in an earlier comparison ({}), {subject} {then}{}.",
                contrast.join(", "),
                few_trials(old, figure)
            ));
            if self.differ(figure, [row, old], 1) {
                self.say(SIGNIFICANT.to_owned());
            }
            // Two trials without recovery end a row, and are too few for the test.
            else if [row, old].iter().all(|row| figure.of_row(row).is_finite()) {
                self.say(unclear([row, old], 1).to_owned());
            }
        }
        let unrecovered = row.counted().filter(|trial| trial.until_repaired).count();
        if unrecovered > 0 && row.median_wait_ms.is_some() {
            self.say(format!(
                "in {unrecovered} of {} trials, writes didn't resume until the fault was repaired.",
                row.counted().count()
            ));
        }
        let after = figure::wait_after_repair(row)
            .filter(|ms| 2.0 * ms >= row.conditions.timeout_ms as f64 && figure == Figure::Wait);
        self.lines.extend(after.map(|ms| {
            format!(
                "After the fault was repaired, writes stopped for {}.",
                seconds(ms)
            )
        }));
    }
}

/// Says whether any result of so many trials could have shown a difference.
fn unclear([a, b]: [&Row; 2], comparisons: u32) -> &'static str {
    let ranks = Vec::from_iter((0..a.counted().chain(b.counted()).count()).map(|rank| rank as f64));
    let (lower, upper) = ranks.split_at(a.counted().count());
    let least = p_value(lower, upper);
    if least <= ERROR_RATE / f64::from(comparisons) {
        UNCLEAR
    } else {
        TOO_FEW
    }
}

/// Marks a figure that rests on one or two trials.
fn few_trials(row: &Row, figure: Figure) -> &'static str {
    match (row.counted().count(), figure.of_row(row).is_finite()) {
        (1, true) => " (based on only one trial)",
        (2, true) => " (based on only two trials)",
        _ => "",
    }
}

/// The newest row of the same failure that differs in the fewest conditions, with these.
fn most_similar<'a>(row: &Row, earlier: &'a [Row]) -> Option<(&'a Row, Vec<String>)> {
    let is_alike = |old: &&Row| {
        (old.failure.who, old.failure.fault) == (row.failure.who, row.failure.fault)
            && old.counted().any(|trial| match Figure::of(row) {
                Figure::Wait => true,
                Figure::AnyWait => trial.elections.is_some() && !old.by_hand,
                Figure::P50 | Figure::P99 => trial.p50_ms.is_some(),
            })
    };
    earlier
        .iter()
        .filter(is_alike)
        .map(|old| (old, words::contrast(old, row)))
        .filter(|(_, contrast)| !contrast.is_empty())
        .min_by_key(|(_, contrast)| contrast.len())
}

fn subject(figure: Figure) -> &'static str {
    match figure {
        Figure::Wait => "writes stopped",
        Figure::AnyWait => "during the fault or after its repair, writes stopped",
        Figure::P50 => "a typical write took",
        Figure::P99 => "the slowest writes (p99) took",
    }
}

/// Follows "stopped" or "took".
fn amount(row: &Row, figure: Figure) -> String {
    let ms = figure.of_row(row);
    match (figure.is_latency(), ms.is_finite()) {
        (true, true) => format!("{} ms", grouped(ms.round() as u64)),
        (true, false) => "longer than the client's timeout".to_owned(),
        (false, true) => format!("for {}", seconds(ms)),
        (false, false) if row.counted().any(|trial| trial.outlasted_repair) => {
            "even after the fault was repaired".to_owned()
        }
        (false, false) => "until the fault was repaired".to_owned(),
    }
}

/// Two short waits need a finer unit.
fn amounts(pair: [&Row; 2], figure: Figure) -> [String; 2] {
    if !figure.is_latency() && pair.iter().all(|row| figure.of_row(row) < 100.0) {
        return pair.map(|row| format!("for {} ms", figure.of_row(row)));
    }
    pair.map(|row| amount(row, figure))
}
