//! Computes the answer of a comparison from its trials.

use super::figure::{self, Figure};
use super::rank_test::{Significance, significance};
use super::words;
use crate::text::figures::{grouped, seconds};
use model::experiments::fault::{Fault, Who};
use model::experiments::measure::plan::Question;
use model::experiments::measure::row::Row;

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
    pub fn new(rows: &[Row]) -> Self {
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
            (None, [row]) => answer.single(row),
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
                        subject(row, figure),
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

    /// Compares two rows that the visitor has ticked. The first is the earlier one.
    pub fn of_pair(pair: [&Row; 2]) -> Self {
        let (mut answer, [a, b]) = (Self::default(), pair);
        let figure = Figure::of_pair(pair);
        if pair.iter().any(|row| !figure.is_measured_by(row)) {
            answer.say(
                "One of these rows has no trial that counts, so they can't be compared.".to_owned(),
            );
            return answer;
        }
        let places = [(a, b, "the earlier row"), (b, a, "the later row")];
        for ((row, other, place), amount) in places.into_iter().zip(amounts(pair, figure)) {
            let mut name = [vec![words::title(row)], words::contrast(row, other)].concat();
            name.extend(
                (name.len() == 1 && words::title(other) == name[0]).then(|| place.to_owned()),
            );
            let few = few_trials(row, figure);
            answer.say(format!(
                "{}: {} {amount}{few}.",
                name.join(", "),
                subject(row, figure)
            ));
        }
        if answer.differ(figure, pair, 1) {
            answer.say(SIGNIFICANT.to_owned());
        }
        // Two trials without recovery end a row, and are too few for the test.
        else if pair.iter().all(|row| figure.of_row(row).is_finite()) {
            answer.say(unclear(figure, pair, 1).to_owned());
        }
        answer
    }

    fn say(&mut self, mut sentence: String) {
        sentence[..1].make_ascii_uppercase();
        self.lines.push(sentence);
    }

    fn differ(&mut self, figure: Figure, [a, b]: [&Row; 2], comparisons: u32) -> bool {
        let differ = significance(&figure.sample(a), &figure.sample(b), comparisons)
            == Significance::Significant;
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
            line = format!("{line} {}", unclear(figure, pair, comparisons));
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

    fn single(&mut self, row: &Row) {
        let figure = Figure::of(row);
        let [amount, _] = amounts([row, row], figure);
        self.say(format!(
            "{} {amount}{}.",
            subject(row, figure),
            few_trials(row, figure)
        ));
        let unrecovered = row.counted().filter(|trial| trial.until_repaired).count();
        if unrecovered > 0 && row.median_wait_ms.is_some() {
            self.say(format!(
                "in {unrecovered} of {} trials, writes didn't resume until the fault was repaired.",
                row.counted().count()
            ));
        }
        let after = figure::wait_after_repair(row).filter(|ms| {
            2.0 * ms >= row.conditions.timeout_ms as f64
                && figure == Figure::Wait
                && row.failure.fault != Fault::None
        });
        self.lines.extend(after.map(|ms| {
            format!(
                "After the fault was repaired, writes stopped for {}.",
                seconds(ms)
            )
        }));
    }
}

/// Says whether any result of so many trials could have shown a difference.
fn unclear(figure: Figure, [a, b]: [&Row; 2], comparisons: u32) -> &'static str {
    match significance(&figure.sample(a), &figure.sample(b), comparisons) {
        Significance::TooFew => TOO_FEW,
        _ => UNCLEAR,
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

fn subject(row: &Row, figure: Figure) -> &'static str {
    match figure {
        // Rows of earlier builds have no latencies.
        Figure::Wait | Figure::AnyWait if row.failure.fault == Fault::None => {
            "the slowest write waited"
        }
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
