//! Finds the place of a printed list in a node's log.

use std::sync::Arc;

use super::cluster::{Change, Cluster};
use super::reading::Layout;
use crate::log::{Entry, Log, NO_COMMAND};
use crate::read::entries::List;
use crate::read::report::Report;

impl Cluster {
    /// Takes over the log of a line, and notes what that has changed.
    pub(super) fn adopt_log(&mut self, report: &Report, change: &mut Change) {
        let reading = self.reading;
        let (node, private) = (&mut self.nodes[change.who], &mut self.private[change.who]);
        node.last = report.last.map(|last| reading.index(last)).or(node.last);
        let before = report.before.map(|index| reading.index(index));
        if report.has_other_log || self.is_blind || private.has_moved {
            node.log = None;
            return;
        }
        let is_same = |list| {
            private
                .list
                .as_ref()
                .is_some_and(|(old, snapshot)| Arc::ptr_eq(old, list) && *snapshot == before)
        };
        let is_empty =
            |list: &Arc<List>| list.entries.is_empty() && reading.layout == Layout::Changes;
        let is_guessed = matches!(reading.layout, Layout::Continues | Layout::Unknown);
        let Some(list) = report
            .log
            .as_ref()
            .filter(|list| (is_guessed || !is_same(list)) && !is_empty(list))
        else {
            if report.log.is_some() {
                node.log.get_or_insert_default();
            }
            if let (Some(log), Some(before)) = (&mut node.log, before) {
                log.forget_until(before);
                node.last = Some(log.last());
            }
            return;
        };
        private.list = Some((Arc::clone(list), before));
        let is_new = node.log.is_none();
        let log = node.log.get_or_insert_default();
        let has_dummy = list.entries.first().is_some_and(|entry| entry.term == 0);
        let snapshot = before.unwrap_or(log.before);
        let indexed = list.first.map(|at| at + i64::from(reading.entries_from_0));
        // The index of the first entry, and whether that only holds a place.
        let (first, is_placeholder) =
            match (reading.layout, indexed.map(|at| at.max(0).unsigned_abs())) {
                (Layout::Changes, Some(first)) => {
                    (first, has_dummy || first <= before.unwrap_or(0))
                }
                (Layout::Whole, Some(first)) => (
                    first,
                    has_dummy || before.map_or(first != 1, |end| first <= end) || first == 0,
                ),
                (Layout::Whole, None) if before.is_none() => (
                    node.commit.max(node.applied).unwrap_or(0).max(log.before) + 1,
                    false,
                ),
                (Layout::Continues | Layout::Unknown, _) => {
                    let committed = node.commit.max(change.commit).unwrap_or(0);
                    let guess =
                        log.snapshot_before(&list.entries[usize::from(has_dummy)..], committed);
                    let guess = guess.filter(|_| !is_new || !has_dummy);
                    if guess.is_some() && reading.layout == Layout::Unknown {
                        self.is_blind = true;
                        self.blind_since.get_or_insert(report.place);
                        return self.nodes.iter_mut().for_each(|node| node.log = None);
                    }
                    (
                        guess.unwrap_or(log.before) + u64::from(!has_dummy),
                        has_dummy,
                    )
                }
                _ if has_dummy || reading.layout == Layout::KeepsLast && snapshot > 0 => {
                    (snapshot, true)
                }
                _ => (snapshot + 1, false),
            };
        let skipped = usize::from(is_placeholder).min(list.entries.len());
        let (first, entries) = (first + u64::from(is_placeholder), &list.entries[skipped..]);
        self.replace_log(report, change, first, entries);
    }

    /// Puts entries into a node's log, from index `first` on.
    fn replace_log(&mut self, report: &Report, change: &mut Change, first: u64, entries: &[Entry]) {
        let (node, reading) = (&mut self.nodes[change.who], self.reading);
        let log = node.log.get_or_insert_default();
        let before = report.before.map(|index| reading.index(index));
        let is_guessed = matches!(reading.layout, Layout::Continues | Layout::Unknown);
        let ordered = entries
            .chunk_by(|a, b| a.term <= b.term)
            .next()
            .unwrap_or_default();
        let is_cut = reading.has_unused_rest && ordered.len() < entries.len();
        self.disorder = self.disorder.or(is_cut.then_some(report.place));
        let entries = if is_cut { ordered } else { entries };
        if !is_guessed && before > Some(log.before) && !change.restarts {
            change.moved = moved(first, entries, log);
        }
        let differs = (first..)
            .zip(entries)
            .find(|(index, entry)| log.at(*index) != Some(entry));
        change.removed = log
            .at(differs.map_or(first + entries.len() as u64, |(at, _)| at))
            .copied();
        change.same = log.replace_from(first, entries);
        log.forget_until(match reading.layout {
            Layout::Changes => before.unwrap_or(0),
            _ => first - 1,
        });
        node.last = Some(log.last());
        if change.moved.is_some() {
            (self.private[change.who].has_moved, node.log) = (true, None);
        }
    }
}

/// The first of the entries, with its old and new index, if all of them were in the log at a neighboring index.
fn moved(first: u64, entries: &[Entry], old: &Log) -> Option<(Entry, u64, u64)> {
    let was_at = |first: u64| {
        let mut both = (first..)
            .zip(entries)
            .filter_map(|(index, entry)| Some((old.at(index)?, entry)))
            .peekable();
        both.peek()?;
        Some(both.all(|(old, new)| old == new))
    };
    let entry = *entries
        .first()
        .filter(|entry| entry.command != NO_COMMAND)?;
    let old_index = [first - 1, first + 1]
        .into_iter()
        .find(|at| was_at(*at) == Some(true) && old.at(*at) == Some(&entry))?;
    // A client may have repeated a command, so that it is in the log twice.
    (was_at(first) == Some(false) && entries.len() > 1).then_some((entry, old_index, first))
}
