//! Writes the rows as a Markdown list, for the clipboard.

use std::fmt::Write;

use super::conditions::describe_settings;
use super::row::Row;
use super::words::{RowText, changed_settings};
use crate::text::time::FormatTime;
use model::settings::Settings;

/// `rows` are oldest first. The settings come before the first row, and again wherever they have changed.
pub fn markdown(rows: &[Row], time: FormatTime) -> String {
    let mut text = "## What happened\n".to_owned();
    let mut last_settings: Option<&Settings> = None;
    for (position, row) in rows.iter().enumerate() {
        let is_new = |settings: &&Settings| {
            last_settings.is_none_or(|last| !changed_settings(last, settings).is_empty())
        };
        if let Some(settings) = row.settings.as_deref().filter(is_new) {
            _ = write!(
                text,
                "\nSettings: {}.\n\n",
                escaped(&describe_settings(settings))
            );
            last_settings = Some(settings);
        } else if position == 0 {
            text.push('\n');
        }
        let words = RowText::new(row);
        let subject = words.subject.as_deref().map(|it| code(it) + " ");
        let line = format!(
            "- {} **{}{}** {}",
            time(row.at_ms),
            subject.unwrap_or_default(),
            escaped(&words.title),
            escaped(&words.all())
        );
        _ = writeln!(text, "{}", line.trim_end());
    }
    text
}

/// Text in which no character has a meaning for Markdown or HTML.
fn escaped(text: &str) -> String {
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

/// A code span. Its delimiters are longer than any run of backticks in the text.
fn code(text: &str) -> String {
    let longest = text.split(|it| it != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest + 1);
    let text = text.replace(char::is_control, " ");
    let is_padded = text.starts_with(['`', ' ']) || text.ends_with(['`', ' ']);
    let space = if is_padded { " " } else { "" };
    format!("{fence}{space}{text}{space}{fence}")
}
