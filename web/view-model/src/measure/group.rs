//! One comparison: its title, its answer and its rows.

use super::answer::Answer;
use super::words;
use model::experiments::measure::row::{Ending, Row, RowId};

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
    pub fn newest(rows: &[Row], count: usize) -> Vec<Self> {
        let groups = rows.chunk_by(|a, b| a.started_ms == b.started_ms);
        groups.take(count).map(Self::new).collect()
    }

    fn new(rows: &[Row]) -> Self {
        let last = &rows[rows.len() - 1];
        let title = match last.question {
            Some(question) => words::question(question, last.failure.fault).to_owned(),
            None if last.by_hand => "Failures that you caused".to_owned(),
            None if words::subjects(rows).count() > 1 => "A comparison".to_owned(),
            None => words::title(last),
        };
        let conditions = words::common_conditions(rows);
        let mut answer = Answer::new(rows).lines;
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

/// The lines that compare the two rows that the visitor has ticked, or that ask for the second.
pub fn ticked_answer(rows: &[Row], ticked: &[RowId]) -> Vec<String> {
    let mut found = Vec::from_iter(rows.iter().filter(|row| ticked.contains(&row.id())));
    found.sort_by_key(|row| row.id());
    match found[..] {
        [] => Vec::new(),
        [earlier, later] => Answer::of_pair([earlier, later]).lines,
        _ => vec![
            "Tick a second row to compare the two. It can be in any of the results below."
                .to_owned(),
        ],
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
