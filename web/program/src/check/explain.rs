//! Says in words why a history isn't linearizable.

use bytes::Bytes;
use tabraft::check::edn::Recorded;
use tabraft::check::linear::{Call, Operation, Return};
use tabraft::text::shortened;

use super::found_by;

/// The longest part of a key, a value or a name to show, in characters.
const SHOWN_MAX: usize = 40;

pub fn key_of(history: &Recorded, key: &str) -> Option<String> {
    history.shown_key(key).map(|it| shortened(&it, SHOWN_MAX))
}

pub fn process_of(history: &Recorded, operation: &Operation) -> Option<String> {
    let process = history.process_of(operation);
    process.map(|it| shortened(&it, SHOWN_MAX))
}

pub fn value_of(history: &Recorded, value: Option<&Bytes>) -> String {
    shortened(&history.shown(value), SHOWN_MAX)
}

/// Prints the reason and the operations that contradict each other.
pub fn explain(name: &str, history: &Recorded, key: &str, window: &[Operation]) {
    let key = key_of(history, key).map_or(String::new(), |it| format!(" for key {it}"));
    let Some(last) = impossible(window) else {
        return report!("{name}: not linearizable{key}");
    };
    let process = process_of(history, last).unwrap_or_default();
    let what = said(history, last);
    let why = reason(history, window, last);
    report!("{name}: not linearizable{key}, because process {process} {what}{why}");
    for operation in window {
        let mark = if operation == last {
            "  <- impossible"
        } else {
            ""
        };
        let process = process_of(history, operation);
        let who = process.map_or("at the beginning".to_owned(), |it| format!("process {it}"));
        let what = said(history, operation);
        report!("  {}{who} {what}{mark}", lines(history, operation));
    }
}

/// The operation that completes the contradiction. Without its answer, the others have an order.
pub fn impossible(window: &[Operation]) -> Option<&Operation> {
    let returned = window.iter().filter(|it| it.returned.is_some());
    returned.max_by_key(|it| it.returned.as_ref().map(|it| it.at))
}

fn lines(history: &Recorded, operation: &Operation) -> String {
    match history.lines_of(operation) {
        Some((begin, Some(end))) => format!("lines {begin} and {end}: "),
        Some((begin, None)) => format!("line {begin}: "),
        None => String::new(),
    }
}

/// What happened, as the file writes values.
pub fn said(history: &Recorded, operation: &Operation) -> String {
    let shown = |value: Option<&Bytes>| value_of(history, value);
    let answer = operation.returned.as_ref().map(|it| &it.answer);
    let outcome = if answer.is_none() {
        ", outcome unknown"
    } else {
        ""
    };
    match (&operation.call, answer) {
        (Call::Get, Some(Return::Value(value))) => format!("read {}", shown(value.as_ref())),
        (Call::Get, _) => "read".to_owned(),
        (Call::Put { value }, _) => format!("wrote {}{outcome}", shown(Some(value))),
        (Call::Delete, _) => format!("deleted the value{outcome}"),
        (Call::Cas { expected, value }, _) => {
            let (from, to) = (shown(expected.as_ref()), shown(Some(value)));
            match answer {
                Some(Return::Swapped(false)) => format!("could not change {from} to {to}"),
                _ => format!("changed {from} to {to}{outcome}"),
            }
        }
    }
}

const NO_ORDER: &str = ". No order of these operations explains that";

/// The most useful thing to know about a value that can't have been there.
fn reason(history: &Recorded, window: &[Operation], last: &Operation) -> String {
    let Some(found) = value_read(last).or_else(|| found_by(last).map(Some)) else {
        return NO_ORDER.to_owned();
    };
    let at = |it: &Operation| {
        let lines = lines(history, it);
        lines.trim_end_matches(": ").to_owned()
    };
    let writes = || {
        let others = history
            .operations
            .iter()
            .filter(|it| it.key == last.key && *it != last);
        others.filter_map(|it| Some((it, left_by(it)?)))
    };
    let of_value = || {
        writes()
            .filter(|(_, value)| *value == found)
            .map(|(it, _)| it)
    };
    let returned = last.returned.as_ref().map_or(u64::MAX, |it| it.at);
    if let Some(value) = found
        && !of_value().any(|it| it.invoked <= returned)
    {
        let failed = history.failed_writes(&last.key, value);
        let failed: Vec<String> = failed
            .filter_map(|(_, (begin, end))| Some(format!("lines {begin} and {}", (*end)?)))
            .take(3)
            .collect();
        if !failed.is_empty() {
            return format!(
                ", but the write of that value failed ({}). A write that may have taken effect must end with :info, not \
                 :fail",
                failed.join("; ")
            );
        }
        return match of_value().next() {
            Some(later) => format!(", but that was only written later ({})", at(later)),
            None => ", but nobody wrote that".to_owned(),
        };
    }
    // What came after everything that shows the value, and before this operation.
    let others = || window.iter().filter(|it| *it != last);
    let ended_before = |it: &Operation, moment: u64| {
        let end = it.returned.as_ref().map(|it| it.at);
        end.is_some_and(|end| end < moment)
    };
    let shows_it = |it: &&Operation| left_by(it).or(value_read(it)) == Some(found);
    let is_later = |it: &&Operation| {
        !shows_it(it)
            && others()
                .filter(shows_it)
                .all(|of| ended_before(of, it.invoked))
    };
    let later: Vec<String> = others()
        .filter(is_later)
        .map(|it| {
            let who = process_of(history, it);
            let who = who.map_or("somebody".to_owned(), |it| format!("process {it}"));
            format!("{who} {}", said(history, it))
        })
        .collect();
    if later.is_empty() || !others().all(|it| ended_before(it, last.invoked)) {
        return NO_ORDER.to_owned();
    }
    format!(
        ", but before that {}, and nothing can have changed the value to {} since",
        later.join(" and "),
        value_of(history, found)
    )
}

fn value_read(operation: &Operation) -> Option<Option<&Bytes>> {
    match &operation.returned.as_ref()?.answer {
        Return::Value(value) => Some(value.as_ref()),
        _ => None,
    }
}

/// The value after an operation that may have changed it.
fn left_by(operation: &Operation) -> Option<Option<&Bytes>> {
    let answer = operation.returned.as_ref().map(|it| &it.answer);
    match &operation.call {
        Call::Put { value } => Some(Some(value)),
        Call::Cas { value, .. } if answer != Some(&Return::Swapped(false)) => Some(Some(value)),
        Call::Delete => Some(None),
        _ => None,
    }
}
