//! Reads the lines of a run, and accounts for each: it is read, it is other text, or it looks like a report and wasn't read.
//! Nothing is judged here.
//!
//! - [`lines`] joins what belongs to one line or object
//! - [`objects`] finds the objects in a line, [`literal`] those that are nearly JSON, [`fields`] their fields
//! - [`report`]: what a node says about itself. [`entries`] reads its log, [`clock`] its time
//! - [`calls`]: the messages between nodes. [`rpc`] reads their contents
//! - [`runner`]: where tests begin and end

pub mod calls;
mod clock;
pub mod entries;
mod fields;
mod lines;
mod literal;
mod objects;
pub mod report;
pub mod rpc;
pub mod runner;

use std::collections::{BTreeSet, HashMap};

use self::calls::Calls;
use self::entries::Entries;
use self::fields::{Fields, text_of};
use self::lines::Open;
use self::objects::Part;
use self::report::{Report, Unclear};
use self::runner::Runner;
use super::Place;
use super::log::Entry;
use super::node::Vote;

/// The most reports and calls of a recording, and the most entries in its different lists. Each takes up to 1 GB.
const OBJECTS_MAX: usize = 1 << 22;
const ENTRIES_MAX: usize = 1 << 26;
/// How many lines show what a text is, from the first report on.
const BEGINNING: usize = 2_000;

const NO_JSON: &str = "print one JSON object per line, with one call that writes the whole line";
const TOO_LONG: &str = "an object may have at most 32 MiB";
const TOO_MANY: &str = "a run may have at most 4 million reports and calls, and 67 million entries; check fewer tests at once";

/// What the files of a run say, as far as they have been read.
#[derive(Default)]
pub struct Recording {
    pub(super) files: Vec<String>,
    pub(super) reports: Vec<Report>,
    pub(super) calls: Calls,
    pub(super) entries: Entries,
    pub(super) runner: Runner,
    /// How many lines had no report and no message.
    pub(super) other_lines: u64,
    /// For each reason why lines weren't read: the first of them, and how many.
    pub(super) unread: Vec<(&'static str, Place, u64)>,
    pub(super) unclear: Unclear,
    /// How many lines of a client's history there are.
    pub(super) operations: usize,
    /// Whether a report has called its term `currentTerm`.
    has_current_term: bool,
    /// Whether a report or a message was in JSON.
    has_json: bool,
    /// Whether the latest line belongs to what Jepsen logs about the test itself.
    in_jepsen_record: bool,
    /// By file: the pieces of a line, and the lines of an object, whose ends are still to come.
    pieces: HashMap<u32, (Place, String)>,
    open: HashMap<u32, Open>,
}

/// What came of a line.
#[derive(Default)]
struct Outcome {
    is_read: bool,
    unread: Option<&'static str>,
}

impl Recording {
    /// `files` are the names of the files. If their lines name no nodes, each file is about the node with its name.
    pub fn new(files: Vec<String>) -> Self {
        Self {
            files,
            ..Self::default()
        }
    }

    /// Reads whole files.
    pub fn of(files: Vec<String>, texts: &[&str]) -> Self {
        let mut recording = Self::new(files);
        super::lines(texts).for_each(|(place, line)| recording.read(place, line));
        recording.finish();
        recording
    }

    /// Reads as much of a text as it takes to tell what it is.
    pub fn beginning_of(text: &str) -> Self {
        let mut recording = Self::new(vec![String::new()]);
        let mut seen = 0;
        for (line, text) in (1..).zip(text.lines()) {
            recording.read(Place { line, file: 0 }, text);
            seen += usize::from(recording.operations > 0 || recording.is_run());
            if seen > BEGINNING {
                break;
            }
        }
        recording.finish();
        recording
    }

    /// Whether the lines are those of a run, even if they can't be read.
    pub fn is_run(&self) -> bool {
        let ends = self.reports.first().into_iter().chain(self.reports.last());
        let has_state =
            ends.into_iter().any(Report::has_state) && self.reports.len() > self.operations;
        let has_unread = !self.unread.is_empty() || self.calls.first_foreign.is_some();
        has_state || !self.calls.all.is_empty() || has_unread && self.operations == 0
    }

    /// Whether a node here votes for one of these.
    pub fn votes_for(&self, names: &BTreeSet<String>) -> bool {
        self.reports.iter().any(
            |report| matches!(&report.vote, Some(Vote::Node(report)) if names.contains(report)),
        )
    }

    /// The nodes whose own lines these are. An empty name stands for lines that don't name their node.
    pub fn authors(&self) -> BTreeSet<String> {
        let reports = self.reports.iter().filter(|report| report.has_state());
        let calls = self
            .calls
            .all
            .iter()
            .filter(|_| self.calls.started.is_empty());
        let calls = calls.map(|call| if call.is_labrpc { &call.to } else { &call.from });
        let names = calls.chain(&self.calls.started).map(String::as_str);
        reports
            .map(Report::name)
            .chain(names)
            .map(str::to_owned)
            .collect()
    }

    /// "Line 28", with the file if there are several.
    pub fn line(&self, place: Place) -> String {
        match self.files.get(place.file as usize) {
            Some(file) if self.files.len() > 1 => format!("{file} line {}", place.line),
            _ => format!("line {}", place.line),
        }
    }

    /// "Line 28 and line 53".
    pub(super) fn lines(&self, one: Place, other: Place) -> String {
        format!("{} and {}", self.line(one), self.line(other))
    }

    /// The beginning of an entry's command.
    pub fn command(&self, entry: &Entry) -> Option<&str> {
        self.entries.command(entry)
    }

    /// "`x=1`", or "the entry".
    pub(super) fn quoted(&self, entry: &Entry) -> String {
        self.command(entry)
            .map_or("the entry".to_owned(), |text| format!("`{text}`"))
    }

    fn account(&mut self, place: Place, line: &str, outcome: &Outcome) {
        match outcome.unread {
            Some(why) => self.leave_unread(place, why),
            None if outcome.is_read => {}
            None => {
                self.other_lines += 1;
                self.runner
                    .read(place, line, self.reports.len(), self.calls.all.len());
            }
        }
    }

    fn leave_unread(&mut self, place: Place, why: &'static str) {
        match self.unread.iter_mut().find(|(known, ..)| *known == why) {
            Some((.., count)) => *count += 1,
            None => self.unread.push((why, place, 1)),
        }
    }

    /// Reads the objects in a text. Returns its rest if that begins an object that doesn't end.
    fn search<'a>(
        &mut self,
        place: Place,
        text: &'a str,
        depth: usize,
        outcome: &mut Outcome,
    ) -> Option<&'a str> {
        let before = &text[..text.floor_char_boundary(200)];
        let before = before.split('{').next().unwrap_or_default();
        // Maelstrom's log has the thread's name in braces.
        let before = text.find("Message{").map_or(before, |end| {
            &text[..end.min(text.floor_char_boundary(400))]
        });
        objects::split(text, &mut |part| {
            let unread = match part {
                Part::TooLong => Some(TOO_LONG),
                Part::Text(text) => objects::looks_like_report(text).then_some(NO_JSON),
                // Among reports in JSON, these are what a program prints for people.
                Part::Literal(fields, _)
                    if self.has_json
                        && fields
                            .get(&["state", "role", "isleader", "currentterm", "body"])
                            .is_none() =>
                {
                    None
                }
                Part::Json(fields, text) | Part::Literal(fields, text) => {
                    match self.read_object(place, before, (fields, text), depth, outcome) {
                        Ok(true) => {
                            self.has_json |= matches!(part, Part::Json(..));
                            outcome.is_read = true;
                            None
                        }
                        Ok(false)
                            if is_operation(fields)
                                || fields.get(&["term"]).is_some() && !has_inner_role(text) =>
                        {
                            None
                        }
                        Ok(false) => objects::looks_like_report(text).then_some(
                            "put `id`, `state` and `currentTerm` at the top of the object",
                        ),
                        Err(why) => Some(why),
                    }
                }
            };
            outcome.unread = outcome.unread.or(unread);
        })
    }

    /// Returns whether the object had a report or a message.
    fn read_object(
        &mut self,
        place: Place,
        before: &str,
        (fields, text): (&Fields, &str),
        depth: usize,
        outcome: &mut Outcome,
    ) -> Result<bool, &'static str> {
        if self.reports.len() + self.calls.len() >= OBJECTS_MAX || self.entries.count >= ENTRIES_MAX
        {
            return Err(TOO_MANY);
        }
        if is_operation(fields) {
            self.operations += 1;
            return Ok(false);
        }
        if self
            .calls
            .read(place, before, self.runner.runs, fields, &mut self.entries)?
        {
            return Ok(true);
        }
        let report = Report::read(place, fields, &mut self.entries, &mut self.unclear);
        self.has_current_term |= report.as_ref().is_some_and(|line| line.has_current_term);
        let is_other = |line: &Report| {
            line.has_only_a_term() && self.has_current_term
                || !line.has_role() && has_inner_role(text)
        };
        let report = report.filter(|report| !is_other(report));
        if depth > 0 && !report.as_ref().is_some_and(Report::has_state) {
            // A logger may have put the line into a string.
            let mut inner = Outcome::default();
            let wrappers = fields.iter().filter(|&(name, _)| {
                ["output", "log", "message", "msg", "line", "text"].contains(&name)
            });
            for text in wrappers
                .filter(|(_, value)| value.get().starts_with('"'))
                .filter_map(|(_, value)| text_of(value))
            {
                if self
                    .search(place, &text, depth - 1, &mut inner)
                    .is_some_and(objects::looks_like_report)
                {
                    inner.unread = Some(NO_JSON);
                }
            }
            outcome.unread = outcome.unread.or(inner.unread);
            if inner.is_read {
                return Ok(true);
            }
        }
        let is_report = report.is_some();
        self.reports.extend(report);
        Ok(is_report)
    }
}

/// The time in a line.
pub fn time_in(line: &str) -> Option<f64> {
    let mut recording = Recording::default();
    recording.read(Place::default(), line);
    let call = recording
        .calls
        .all
        .last()
        .and_then(|call| call.sent.time_ms);
    recording
        .reports
        .iter()
        .rev()
        .find_map(|report| report.time_ms)
        .or(call)
}

/// Whether an object has a role anywhere in it.
fn has_inner_role(text: &str) -> bool {
    let has_key = text.contains("\"state\"") || text.contains("\"role\"");
    has_key && text.to_ascii_lowercase().contains("\"leader\"")
}

/// Whether this is a line of a client's history. It may mention a term or a status, but isn't about a node.
fn is_operation(fields: &Fields) -> bool {
    let is_known =
        |kind: String| ["invoke", "ok", "fail", "info"].contains(&kind.trim_start_matches(':'));
    fields.get(&["process"]).is_some()
        && fields.get(&["f"]).is_some()
        && fields.text(&["type"]).is_some_and(is_known)
}
