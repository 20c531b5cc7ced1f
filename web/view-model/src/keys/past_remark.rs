//! Says what is known about the keys at a moment of the past.

use crate::history::readings::{Reading, Then};
use crate::text::figures;
use crate::text::time::FormatTime;

/// A remark about the rows that are shown for a moment, given in milliseconds since the Unix epoch,
/// if only keys that begin with `prefix` are shown.
pub fn words(then: Then<'_>, at_ms: f64, prefix: &str, time: FormatTime) -> String {
    let (reading, next) = match then {
        Then::Unread => return "No keys had been read by then.".to_owned(),
        Then::Forgotten => {
            return "The page no longer has the keys of that moment.".to_owned();
        }
        Then::Was(reading) => (reading, None),
        Then::HadBeen(reading, next) => (reading, Some(next)),
    };
    let source = &reading.source;
    let mut words = format!("Read at {}", time(reading.from_ms));
    if let Some(id) = source.node {
        words += &format!(" from node {id}");
    }
    if source.stale {
        words += ", stale";
    }
    words += &match next {
        None => "; nothing had changed since.".to_owned(),
        Some(next) => format!(
            ", {} before this moment. {}",
            figures::duration(at_ms - reading.from_ms),
            what_came(reading, next, at_ms)
        ),
    };
    if !prefix.starts_with(&source.prefix) {
        words += &format!(" Only keys that begin with “{}” were read.", source.prefix);
    }
    if reading.more {
        words += &format!(" Of these, the first {}.", reading.rows.len());
    }
    words
}

/// What the next reading says about the changes.
fn what_came(reading: &Reading, next: Option<&Reading>, at_ms: f64) -> String {
    let Some(next) = next.filter(|next| next.source == reading.source) else {
        return "Writes in between are unknown.".to_owned();
    };
    let after = figures::duration(next.from_ms - at_ms);
    match differences(reading, next) {
        0 => format!("{after} later, these keys were the same."),
        1 => format!("{after} later, one of these keys had changed."),
        many => format!("{after} later, {many} of these keys had changed."),
    }
}

/// How many keys were added, removed or changed.
fn differences(before: &Reading, after: &Reading) -> usize {
    let missing = |from: &Reading, to: &Reading| {
        let is_there = |key: &str| to.rows.iter().any(|row| row.key == key);
        from.rows.iter().filter(|row| !is_there(&row.key)).count()
    };
    let changed = before.rows.iter().filter(|row| {
        let same_key = after.rows.iter().find(|later| later.key == row.key);
        same_key.is_some_and(|later| later.value != row.value)
    });
    changed.count() + missing(before, after) + missing(after, before)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::readings::tests::{rows, two};
    use crate::history::readings::{Readings, Source};
    use crate::text::time::seconds;

    fn said(all: &Readings, at_ms: f64, prefix: &str) -> String {
        words(all.at(at_ms), at_ms, prefix, seconds)
    }

    #[test]
    fn it_says_what_is_known_and_what_is_not() {
        let all = two();
        let time = seconds;
        assert_eq!(said(&all, 1.0, ""), "No keys had been read by then.");
        assert_eq!(
            said(&all, 12_000.0, "a"),
            format!("Read at {}; nothing had changed since.", time(10_000.0))
        );
        assert_eq!(
            said(&all, 16_000.0, ""),
            format!(
                "Read at {}, 6.00 s before this moment. 4.00 s later, one of these keys had changed.",
                time(10_000.0)
            )
        );
        assert!(said(&all, 31_000.0, "").ends_with("Writes in between are unknown."));
    }

    #[test]
    fn it_names_what_was_asked_for() {
        let source = Source {
            prefix: "a/".to_owned(),
            node: Some(2),
            stale: true,
        };
        let mut all = Readings::default();
        all.add(5_000.0, source.clone(), rows(&[("a/1", "x")]), true);
        let time = seconds(5_000.0);
        assert_eq!(
            said(&all, 5_000.0, ""),
            format!(
                "Read at {time} from node 2, stale; nothing had changed since. Only keys that begin \
                 with “a/” were read. Of these, the first 1."
            )
        );
        assert!(!said(&all, 5_000.0, "a/1").contains("Only"));
        // Everything is different in the next reading: gone, new or changed.
        all.outdate(6_000.0);
        all.add(9_000.0, source, rows(&[("a/2", "x"), ("a/3", "x")]), false);
        assert!(said(&all, 7_000.0, "").contains("2.00 s later, 3 of these keys had changed."));
    }
}
