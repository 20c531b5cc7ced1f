//! Checks the run of any Raft, from its messages or from what its nodes write about themselves.
//!
//! A *trace* is a text with one JSON object per line. A *report* says what has changed in a node; other lines have a *call*
//! between two nodes. docs/runs.md has both formats.
//!
//! ```
//! use trace_check::Recording;
//!
//! let text = r#"{"id": 1, "state": "leader", "currentTerm": 2}
//!               {"id": 2, "state": "leader", "currentTerm": 2}"#;
//! let verdict = Recording::of(vec!["run.txt".into()], &[text]).judge();
//! let what = "two leaders in term 2: node 1 from line 1, node 2 from line 2";
//! assert_eq!(verdict.violations[0].finding.what, what);
//! ```
//!
//! Each rule is one function `check_…`. Its comment says what it concludes from which evidence, and when that would be a false alarm.
//!
//! | Rules about | From state | From messages |
//! |---|---|---|
//! | terms, votes, Election Safety | `state/promises/elections.rs` | `messages/elections.rs` |
//! | Log Matching, what a node must keep | `state/promises/logs.rs` | `messages/entries.rs`, `messages/followers.rs` |
//! | commits, Leader Completeness | `state/promises/commits.rs` | `messages/commits.rs` |
//!
//! - `read` makes a [`Recording`] of the lines, and judges nothing
//! - `state` judges the reports, `messages` the calls. `finding` names the rules, `verdict` the result
//! - `replay` goes through the lines again, to show each `node` and its `log`

mod finding;
mod log;
mod messages;
mod node;
mod read;
mod replay;
mod state;
mod tail;
mod verdict;

pub use self::finding::{Finding, Promise, Rule, Violation};
pub use self::log::{Entry, Log};
pub use self::node::{Call, CallKind, Fate, Message, Node, Role, Told, Vote};
pub use self::read::Recording;
pub use self::replay::Replay;
pub use self::verdict::Verdict;

/// A line of a file. Lines are counted from 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Place {
    pub line: u32,
    pub file: u32,
}

/// The lines of all files of a run. If there are several, they are in order of the times in them.
pub fn lines<'a>(texts: &[&'a str]) -> impl Iterator<Item = (Place, &'a str)> + use<'a> {
    let of_file = |(file, text): (u32, &'a str)| {
        let lines = (1..).zip(text.lines());
        lines
            .map(move |(line, text)| (Place { line, file }, text))
            .peekable()
    };
    let mut files: Vec<_> = (0..).zip(texts.iter().copied()).map(of_file).collect();
    // The time of each file's next line. A line without a time belongs to the one before it.
    let mut next_ms = vec![f64::MIN; if files.len() > 1 { files.len() } else { 0 }];
    for (next, file) in next_ms.iter_mut().zip(&mut files) {
        *next = file.peek().map_or(f64::INFINITY, |(_, line)| {
            read::time_in(line).unwrap_or(*next)
        });
    }
    std::iter::from_fn(move || {
        let first = next_ms.iter().enumerate().min_by(|a, b| a.1.total_cmp(b.1));
        let file = first.map_or(0, |(file, _)| file);
        let found = files.get_mut(file)?.next();
        if let Some(next) = next_ms.get_mut(file) {
            match files[file].peek() {
                Some((_, line)) => *next = read::time_in(line).unwrap_or(*next),
                None => *next = f64::INFINITY,
            }
        }
        found
    })
}
