//! Reads what a test runner prints: where tests begin and end, and why they fail.

use super::report::WORDS_MAX;
use crate::Place;
use tabraft::text::shortened;

/// How many lines about failures are kept, and how many beginnings and ends.
const FAILURES_MAX: usize = 4;
const MARKS_MAX: usize = 1 << 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Boundary {
    /// A test begins. Its nodes start after this.
    Run,
    /// A test has started its nodes, as MIT's tester says.
    Began,
    /// A test has its result. Its nodes may run a little longer.
    Ended,
}

#[derive(Debug)]
pub struct Mark {
    pub place: Place,
    pub boundary: Boundary,
    has_failed: bool,
    /// How many reports and calls came before it.
    pub reports: usize,
    pub calls: usize,
    /// The name of a test that begins.
    pub name: String,
}

#[derive(Default)]
pub struct Runner {
    pub marks: Vec<Mark>,
    /// How often it has said that a test begins, before its nodes start.
    pub runs: u64,
    pub failures: Vec<(Place, String)>,
    /// The last line that this test has logged. With `-v`, the reason of a failure comes before `--- FAIL`.
    logged: Option<(Place, String)>,
    wants_reason: bool,
}

impl Runner {
    /// Looks at a line that has no report.
    pub fn read(&mut self, place: Place, line: &str, reports: usize, calls: usize) {
        let line = line.trim();
        let kept = || (place, shortened(line, WORDS_MAX));
        let has_failed = line.starts_with("--- FAIL");
        let is_logged = line
            .split(' ')
            .next()
            .is_some_and(|word| word.contains(".go:") && word.ends_with(':'));
        let fatal = [
            "panic: ",
            "fatal error: ",
            "Fatal: ",
            "FAILED ",
            "AssertionError",
            "Analysis invalid",
        ];
        if has_failed {
            self.wants_reason = self.logged.is_none();
            self.failures.extend(self.logged.take());
            self.failures.push(kept());
        } else if is_logged && !std::mem::take(&mut self.wants_reason) {
            self.logged = Some(kept());
        } else if is_logged
            || fatal.iter().any(|word| line.starts_with(word))
            || line.contains(" apply error: ")
        {
            self.failures.push(kept());
        }
        self.failures.truncate(FAILURES_MAX);
        let (boundary, name) = match line.strip_prefix("=== RUN") {
            Some(name) => (Boundary::Run, name),
            None if line.starts_with("Test") && line.ends_with("...") => {
                (Boundary::Began, line.trim_end_matches('.'))
            }
            None if has_failed || line.contains("... Passed") || line.starts_with("--- PASS") => {
                (Boundary::Ended, "")
            }
            None => return,
        };
        self.logged = None;
        self.runs += u64::from(boundary == Boundary::Run);
        if self.marks.len() < MARKS_MAX {
            let name = shortened(name.trim(), WORDS_MAX);
            self.marks.push(Mark {
                place,
                boundary,
                has_failed,
                reports,
                calls,
                name,
            });
        }
    }

    /// Whether the test with this line has passed.
    pub fn has_passed(&self, place: Place) -> bool {
        let later = &self.marks[self.marks.partition_point(|mark| mark.place < place)..];
        let end = later
            .iter()
            .take(4)
            .find(|mark| mark.boundary == Boundary::Ended);
        end.is_some_and(|end| !end.has_failed)
    }

    /// The name of the test that a line belongs to, if the file has several.
    pub fn name_at(&self, place: Place) -> Option<&str> {
        let named = || {
            self.marks
                .iter()
                .filter(|mark| !mark.name.is_empty() && mark.place.file == place.file)
        };
        let kind = named().next()?.boundary;
        named().filter(|mark| mark.boundary == kind).nth(1)?;
        let found = named().rfind(|mark| mark.boundary == kind && mark.place < place)?;
        Some(&found.name)
    }
}
