//! One comparison: its title, its answer and its rows.

use super::answer::Answer;
use super::words;
use model::experiments::measure::row::{Ending, Row};

/// How many earlier rows an answer searches for a similar one. Without a limit, the time would grow with the square of the rows.
const EARLIER_MAX: usize = 100;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Group {
    /// When it began.
    pub id: u64,
    pub title: String,
    /// The conditions that all its rows have.
    pub conditions: Vec<String>,
    /// The lines of its answer.
    pub answer: Vec<String>,
    pub rows: Vec<Row>,
}

impl Group {
    /// `rows` are those of the newest comparison first.
    pub fn all(rows: &[Row]) -> Vec<Self> {
        Self::newest(rows, usize::MAX)
    }

    /// The first `count` of [`Self::all`].
    pub fn newest(mut rows: &[Row], count: usize) -> Vec<Self> {
        let runs = rows
            .chunk_by(|a, b| a.started_ms == b.started_ms)
            .take(count);
        runs.map(|own| {
            rows = &rows[own.len()..];
            Self::new(own, &rows[..rows.len().min(EARLIER_MAX)])
        })
        .collect()
    }

    fn new(rows: &[Row], earlier: &[Row]) -> Self {
        let last = &rows[rows.len() - 1];
        let title = match last.question {
            Some(question) => words::question(question, last.failure.fault).to_owned(),
            None if last.by_hand => "Failures that you caused".to_owned(),
            None if words::subjects(rows).count() > 1 => "A comparison".to_owned(),
            None => words::title(last),
        };
        let conditions = words::common_conditions(rows);
        let mut answer = Answer::new(rows, earlier).lines;
        answer.extend(shortfall(rows));
        Self {
            id: last.started_ms,
            title,
            conditions,
            answer,
            rows: rows.to_vec(),
        }
    }
}

/// Says why it made fewer trials than planned.
fn shortfall(rows: &[Row]) -> Option<String> {
    let row = rows.iter().rfind(|row| row.lacking() > 0)?;
    let each = if row.question.is_some() {
        " per row"
    } else {
        ""
    };
    let trials = format!(
        "{} of {} trials{each}",
        row.planned - row.lacking(),
        row.planned
    );
    let why = match row.ended {
        // It runs in another cluster, or its tab has ended.
        None => return Some(format!("This comparison is unfinished. It has {trials}.")),
        Some(Ending::Stopped) => "it was stopped",
        Some(Ending::SettingChanged) => "a setting was changed",
        Some(Ending::Unrecovered) => "writes did not resume",
        Some(Ending::LostWrite) => "a write was lost",
        Some(Ending::Failed) => {
            // Earlier builds didn't store the error.
            let error = row.error.as_deref().unwrap_or_default();
            let sentence = format!("An error ended this comparison after {trials}. {error}");
            return Some(sentence.trim_end().to_owned());
        }
    };
    Some(format!(
        "This comparison ended after {trials}, because {why}."
    ))
}
