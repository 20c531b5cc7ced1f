//! Joins the pieces of a line, and the lines of an object.

use std::collections::BTreeSet;

use super::fields::Fields;
use super::objects::{self, OBJECT_MAX};
use super::report::DEPTH_MAX;
use super::{NO_JSON, Outcome, Recording, TOO_LONG};
use crate::Place;

/// An object whose end is still to come, and how many braces are open.
pub struct Open {
    place: Place,
    text: String,
    depth: usize,
}

impl Recording {
    /// Reads the next line.
    pub fn read(&mut self, place: Place, line: &str) {
        let Some(piece) = piece_in(line) else {
            return self.read_line(place, line);
        };
        let (place, mut text) = self
            .pieces
            .remove(&place.file)
            .unwrap_or((place, String::new()));
        text.push_str(&piece);
        if text.ends_with('\n') || text.len() > OBJECT_MAX {
            text.lines().for_each(|line| self.read_line(place, line));
        } else {
            self.pieces.insert(place.file, (place, text));
        }
    }

    /// Reads what is left when the files have ended. A program that was killed leaves half a line, which stays.
    pub fn finish(&mut self) {
        for (place, text) in std::mem::take(&mut self.pieces).into_values() {
            self.read_line(place, &text);
        }
        let open: Vec<Open> = self
            .open
            .extract_if(|_, open| open.text.contains('\n'))
            .map(|(_, open)| open)
            .collect();
        open.into_iter().for_each(|open| self.give_up(&open));
    }

    /// Where the files end in the middle of an object.
    pub(crate) fn cut_lines(&self) -> BTreeSet<Place> {
        let pieces = self.pieces.values().map(|&(place, _)| place);
        pieces
            .chain(self.open.values().map(|open| open.place))
            .collect()
    }

    fn read_line(&mut self, place: Place, line: &str) {
        let prefix = &line[..objects::beginning(line).unwrap_or(line.len())];
        // Jepsen logs the test's options and its results as maps of many lines.
        let continues = self.in_jepsen_record && (line.starts_with(' ') || line.starts_with("{:"));
        self.in_jepsen_record =
            prefix.contains(" jepsen.core") || continues && !line.contains(":src ");
        if self.in_jepsen_record {
            return self.account(place, line, &Outcome::default());
        }
        // The value or error of a client's operation may look like a report.
        if is_operation(line, prefix) {
            self.operations += 1;
            self.other_lines += 1;
            return;
        }
        if let Some(mut open) = self.open.remove(&place.file) {
            let continues =
                line.starts_with([' ', '\t', '}', ']', '"', '\'']) && open.text.len() <= OBJECT_MAX;
            if continues {
                open.text.extend(["\n", line]);
                if objects::end_of(line, &mut open.depth).is_none() {
                    self.open.insert(place.file, open);
                } else if !self.read_lines_of(&open) {
                    self.give_up(&open);
                }
                return;
            }
            self.give_up(&open);
        }
        let mut outcome = Outcome::default();
        match self.search(place, line, DEPTH_MAX, &mut outcome) {
            Some(rest) if rest.len() > OBJECT_MAX => outcome.unread = Some(TOO_LONG),
            Some(rest) => {
                self.keep_open(place, rest);
                outcome.is_read = true;
            }
            None => {}
        }
        self.account(place, line, &outcome);
    }

    fn keep_open(&mut self, place: Place, text: &str) {
        let mut depth = 0;
        objects::end_of(text, &mut depth);
        self.open.insert(
            place.file,
            Open {
                place,
                text: text.to_owned(),
                depth,
            },
        );
    }

    /// Reads an object of several lines. Returns whether it was a report or a message.
    fn read_lines_of(&mut self, open: &Open) -> bool {
        let mut outcome = Outcome::default();
        let rest = self.search(open.place, &open.text, DEPTH_MAX, &mut outcome);
        if outcome.is_read {
            self.account(open.place, "", &outcome);
            if let Some(rest) = rest {
                let lines = u32::try_from(open.text.matches('\n').count()).unwrap_or(0);
                let line = open.place.line.saturating_add(lines);
                self.keep_open(Place { line, ..open.place }, rest);
            }
        }
        outcome.is_read
    }

    /// Reads the lines one by one that turned out not to be an object.
    fn give_up(&mut self, open: &Open) {
        let mut is_accounted_for = false;
        for (after, line) in (0..).zip(open.text.lines()) {
            let place = Place {
                line: open.place.line.saturating_add(after),
                ..open.place
            };
            let mut outcome = Outcome::default();
            let rest = self.search(place, line, DEPTH_MAX, &mut outcome);
            if rest.is_some_and(objects::looks_like_report) {
                outcome.unread = Some(NO_JSON);
            }
            is_accounted_for |= outcome.is_read || outcome.unread.is_some();
            self.account(place, line, &outcome);
        }
        if !is_accounted_for && objects::looks_like_report(&open.text) {
            self.leave_unread(open.place, NO_JSON);
        }
    }
}

/// Whether a line is like `0 :ok :read 1` or `{:process 0, :type :ok}`. `prefix` is the text before its first object.
fn is_operation(line: &str, prefix: &str) -> bool {
    let is_kind = |word| [":invoke", ":ok", ":fail", ":info"].contains(&word);
    if line.contains(":src ") || !first_words(line).any(is_kind) {
        return false;
    }
    let [words, before] = [line, prefix].map(|text| first_words(text).collect::<Vec<_>>());
    let is_process = |word: &str| word == ":nemesis" || word.parse::<u64>().is_ok();
    let is_logged = before
        .windows(3)
        .any(|words| is_process(words[0]) && is_kind(words[1]));
    let has_type = words
        .windows(2)
        .any(|pair| pair[0] == ":type" && is_kind(pair[1]));
    is_logged || has_type && (line.contains(":f ") || !objects::looks_like_report(line))
}

fn first_words(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split([' ', '\t', ',', '{', '}']);
    words.filter(|word| !word.is_empty()).take(40)
}

/// `go test -json` and Docker wrap what a program prints, and cut long lines into pieces.
fn piece_in(line: &str) -> Option<String> {
    let is_wrapped = ["{\"Time\":", "{\"Action\":", "{\"log\":\""]
        .iter()
        .any(|prefix| line.starts_with(prefix));
    let fields: Fields =
        serde_json::from_str(Some(line).filter(|line| is_wrapped && line.len() <= OBJECT_MAX)?)
            .ok()?;
    fields
        .get(&["action", "stream"])
        .and(fields.text(&["output", "log"]))
}
