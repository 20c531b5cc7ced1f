//! Writes the rows as a Markdown table, for a report.

use std::fmt::Write;

use super::conditions::{describe_settings, settings_before};
use super::numbers::dropped_count;
use super::row::Row;
use super::words::RowText;
use crate::text::time::FormatTime;

/// `rows` are oldest first. `facts` stand above the table, each as a label and its text, such as the date and the build.
pub fn markdown(rows: &[Row], facts: &[(&str, String)], time: FormatTime) -> String {
    let mut text = "## What happened\n\n".to_owned();
    let settings = rows.first().and_then(settings_before);
    let settings = settings.map(|settings| ("Settings at the start", describe_settings(settings)));
    for (label, fact) in facts.iter().chain(&settings) {
        _ = writeln!(text, "- {label}: {}", escaped(fact));
    }
    let dropped = dropped_count(rows);
    if dropped > 0 {
        _ = writeln!(text, "- Rows that the list has dropped: {dropped}");
    }
    text + &table(rows, &time)
}

/// The table alone, after an empty line.
pub(crate) fn table(rows: &[Row], time: &dyn Fn(f64) -> String) -> String {
    let mut text =
        "\n| No. | Time | What happened | What followed |\n|--:|---|---|---|\n".to_owned();
    for row in rows {
        let words = RowText::new(row);
        let subject = words.subject.as_deref().map(|it| code(it) + " ");
        _ = writeln!(
            text,
            "| {} | {} | {}{} | {} |",
            row.number,
            time(row.at_ms),
            subject.unwrap_or_default(),
            escaped(&words.title),
            escaped(&words.all())
        );
    }
    text
}

/// Text in which no character has a meaning for Markdown or HTML.
pub(crate) fn escaped(text: &str) -> String {
    let mut result = String::new();
    for character in text.chars() {
        match character {
            '\\' | '`' | '*' | '_' | '[' | ']' | '<' | '>' | '&' | '~' | '|' | '$' | '@' | '#' => {
                result.extend(['\\', character]);
            }
            _ if character.is_control() => result.push(' '),
            _ => result.push(character),
        }
    }
    result
}

/// The text as code. Parsers disagree about a `|` inside a code span of a table, so each one stands between two spans.
fn code(text: &str) -> String {
    Vec::from_iter(text.split('|').map(code_span)).join("\\|")
}

/// Its delimiters are longer than any run of backticks in the text.
fn code_span(text: &str) -> String {
    if text.is_empty() {
        return String::new();
    }
    let longest = text.split(|it| it != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest + 1);
    let text = text.replace(char::is_control, " ");
    let is_padded = text.starts_with(['`', ' ']) || text.ends_with(['`', ' ']);
    let space = if is_padded { " " } else { "" };
    format!("{fence}{space}{text}{space}{fence}")
}
