//! `tabraft check`: judges histories, and the runs of any Raft, from files.

mod explain;
mod picture;
pub mod source;
mod trace;
mod unreadable;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::{Context, Result, bail};
use bytes::Bytes;
use tabraft::check::edn::{Recorded, read};
use tabraft::check::linear::{Call, Initial, Operation, Return, Verdict, check};
use trace_check::Recording;

use crate::output::printable;

/// The maximum number of steps in the search for an order.
const WORK_MAX: u64 = 100_000_000;
/// How many more keys that are wrong are named.
const NAMED_MAX: usize = 10;

pub struct Options {
    pub files: Vec<PathBuf>,
    /// The value with which registers begin, as people type it.
    pub initial: Option<String>,
    /// Where to draw a contradiction.
    pub svg: Option<PathBuf>,
}

pub fn run(options: &Options) -> ExitCode {
    let mut worst = 0;
    let mut traces = Vec::new();
    for path in &options.files {
        let name = match path.to_str() {
            Some("-") => "standard input".into(),
            _ => path.to_string_lossy(),
        };
        let status = source::text_of(path).and_then(|text| {
            let beginning = Recording::beginning_of(&text);
            if !beginning.is_run() {
                return judge(&text, &name, options);
            }
            let name = name.clone().into_owned();
            traces.push(trace::File {
                name,
                text,
                beginning,
            });
            Ok(0)
        });
        let status = status.unwrap_or_else(|error| {
            eprintln!("{}", printable(&format!("tabraft: {name}: {error:#}")));
            2
        });
        worst = worst.max(status);
    }
    ExitCode::from(worst.max(trace::judge(traces)))
}

/// Returns the exit status.
fn judge(text: &str, name: &str, options: &Options) -> Result<u8> {
    let mut history = read(text).map_err(|error| unreadable::explain(text, error))?;
    if history.operations.is_empty() && history.shared_keys > 0 {
        bail!(
            "other tabs wrote all its keys too: save their histories as well, and check all in one file"
        );
    }
    let is_answered = |operation: &Operation| operation.returned.is_some();
    if !history.operations.iter().any(is_answered) {
        bail!("no operation has succeeded, so there is nothing to check");
    }
    let left_out = match history.shared_keys {
        0 => String::new(),
        1 => ", without one key that other tabs wrote too".to_owned(),
        many => format!(", without {many} keys that other tabs wrote too"),
    };
    let count = history.operations.len();
    if let Some(typed) = &options.initial {
        history.begin_with(history.value_of(typed).as_ref());
    }
    match check(&history.operations, history.initial, WORK_MAX) {
        Verdict::Linearizable { .. } => {
            report!("{name}: linearizable ({count} operations{left_out})");
            Ok(0)
        }
        Verdict::NotLinearizable { key, window, .. } => {
            explain::explain(name, &history, &key, &window);
            if options.initial.is_none()
                && let Some(value) = other_beginning(&history, &window)
            {
                let shown = explain::value_of(&history, Some(&value));
                // Shells differ in how they quote a quote.
                let option = match shown == history.shown(Some(&value)) && !shown.contains('\'') {
                    true => format!("add --initial '{shown}'"),
                    false => "give that value to --initial".to_owned(),
                };
                report!(
                    "  It is linearizable if registers begin with {shown}. If yours do, {option}."
                );
            }
            name_other_keys(&history, &key);
            if let Some(file) = &options.svg {
                let picture = picture::draw(&history, &key, &window);
                std::fs::write(file, picture)
                    .with_context(|| format!("can't write {}", file.display()))?;
                report!("  {} shows it.", file.display());
            }
            Ok(1)
        }
        Verdict::TooHard { key, .. } => bail!(
            "too many operations{} overlap to check them in a reasonable time. Use fewer clients for each key, or \
             write each value only once",
            explain::key_of(&history, &key).map_or(String::new(), |it| format!(" on key {it}"))
        ),
    }
}

/// `check` goes through the keys in order, and ends at the first that is wrong.
fn name_other_keys(history: &Recorded, first: &str) {
    let mut later: BTreeMap<&str, Vec<Operation>> = BTreeMap::new();
    for operation in history.operations.iter().filter(|it| *it.key > *first) {
        later
            .entry(&operation.key)
            .or_default()
            .push(operation.clone());
    }
    let (mut wrong, mut undecided) = (Vec::new(), 0);
    for (key, operations) in later {
        let share = WORK_MAX / history.operations.len() as u64 * operations.len() as u64;
        match check(&operations, history.initial, share) {
            Verdict::Linearizable { .. } => {}
            Verdict::NotLinearizable { .. } => wrong.extend(explain::key_of(history, key)),
            Verdict::TooHard { .. } => undecided += 1,
        }
    }
    if wrong.len() > NAMED_MAX {
        let more = wrong.split_off(NAMED_MAX).len();
        wrong.push(format!("and {more} more"));
    }
    if !wrong.is_empty() {
        report!(
            "  Other keys that are not linearizable: {}",
            wrong.join(", ")
        );
    }
    if undecided > 0 {
        report!("  Other keys with too many overlapping operations to check: {undecided}");
    }
}

/// A value that explains the whole history if all registers begin with it.
fn other_beginning(history: &Recorded, window: &[Operation]) -> Option<Bytes> {
    if history.initial == Initial::Unknown {
        return None;
    }
    let mut found = window.iter().filter_map(found_by);
    found.find_map(|value| {
        let mut other = history.clone();
        other.begin_with(Some(value));
        let verdict = check(&other.operations, other.initial, WORK_MAX / 10);
        matches!(verdict, Verdict::Linearizable { .. }).then(|| value.clone())
    })
}

/// The value that an operation has found.
fn found_by(operation: &Operation) -> Option<&Bytes> {
    match (&operation.call, &operation.returned.as_ref()?.answer) {
        (Call::Get, Return::Value(value)) => value.as_ref(),
        (Call::Cas { expected, .. }, Return::Swapped(true)) => expected.as_ref(),
        _ => None,
    }
}
