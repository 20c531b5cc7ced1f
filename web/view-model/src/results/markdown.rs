//! Writes the rows as a Markdown list, for the clipboard.

use std::fmt::Write;

use super::row::Row;
use super::words::{RowText, changed_settings};
use crate::settings::labels;
use crate::text::figures::grouped;
use crate::text::time::FormatTime;
use model::Change;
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
            _ = write!(text, "\nSettings: {}.\n\n", escaped(&describe(settings)));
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

/// The closest preset, the election timeout, and what differs from that preset.
fn describe(settings: &Settings) -> String {
    let preset = settings.closest_behaviour();
    let to_preset = settings.change_to_defaults();
    let usual = settings
        .changed(&to_preset)
        .unwrap_or_else(|_| settings.clone());
    let to_preset = usual.change_to_behaviour(preset);
    let same_tick = Change::to(settings).only(|name| name == "tick_ms");
    let usual = usual.changed(&to_preset.then(same_tick)).unwrap_or(usual);
    let mut parts = vec![
        format!("preset “{}”", preset.label()),
        format!("election timeout: {} ms", grouped(settings.timeout_ms())),
    ];
    let differing = changed_settings(&usual, settings).into_iter();
    parts.extend(differing.map(|setting| labels::phrase(setting, settings)));
    parts.join(", ")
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
