//! A node's log, as far as it is known.

use super::tail::Tail;

/// The command of an entry that has none, or whose command isn't printed.
pub(super) const NO_COMMAND: u64 = 0;
/// How many places are tried for the beginning of a list.
const TRIES_MAX: usize = 64;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    pub term: u64,
    /// A hash of what it contains, as far as the program writes that.
    pub command: u64,
}

/// The entries after index `before`. Indices begin at 1.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Log {
    pub before: u64,
    entries: Tail<Entry>,
    /// The first index of each term, and the term.
    terms: Tail<(u64, u64)>,
}

impl Log {
    pub fn last(&self) -> u64 {
        self.before + self.entries.len() as u64
    }

    pub fn at(&self, index: u64) -> Option<&Entry> {
        let place = index.checked_sub(self.before + 1)?;
        self.entries.get(usize::try_from(place).ok()?)
    }

    /// The first index of each term in the log, and the term.
    pub fn terms(&self) -> &[(u64, u64)] {
        &self.terms
    }

    /// Drops the entries up to an index, because a snapshot has replaced them.
    pub fn forget_until(&mut self, index: u64) {
        if index <= self.before {
            return;
        }
        let dropped = usize::try_from(index - self.before).unwrap_or(usize::MAX);
        self.entries.drop_first(dropped);
        self.before = index;
        let begun = self
            .terms
            .partition_point(|(begins, _)| *begins <= index + 1);
        self.terms.drop_first(begun.saturating_sub(1));
        match self.terms.first_mut() {
            Some(_) if self.entries.is_empty() => self.terms.truncate(0),
            Some((begins, _)) => *begins = index + 1,
            None => {}
        }
    }

    /// The entry at the end, and its index.
    pub(super) fn tip(&self) -> Option<(u64, Entry)> {
        Some((self.last(), *self.entries.last()?))
    }

    /// Takes over a list whose first entry has index `first`. What came after that before is gone. Returns the index up to
    /// which nothing has changed.
    pub(super) fn replace_from(&mut self, first: u64, new: &[Entry]) -> u64 {
        let first = first.max(1);
        if first > self.last() + 1 || first <= self.before {
            let end = self.last();
            let same = (first..)
                .zip(new)
                .skip_while(|&(index, _)| index <= self.before);
            let same = same
                .take_while(|(index, entry)| self.at(*index) == Some(entry))
                .count() as u64;
            let same = end.min(self.before.max(first - 1) + same);
            *self = Self {
                before: first - 1,
                ..Self::default()
            };
            new.iter().for_each(|entry| self.push(*entry));
            return same;
        }
        let kept = usize::try_from(first - 1 - self.before).unwrap_or(usize::MAX);
        let both = self.entries[kept..].iter().zip(new);
        let same = both.take_while(|(old, new)| old == new).count();
        self.entries.truncate(kept + same);
        let last = self.last();
        self.terms
            .truncate(self.terms.partition_point(|&(begins, _)| begins <= last));
        new[same..].iter().for_each(|entry| self.push(*entry));
        last
    }

    /// Takes over what a program has written, and returns the index up to which nothing has changed. `committed` is how
    /// far this node has committed.
    pub fn update(&mut self, new: Written, committed: u64) -> u64 {
        let guess = || {
            self.snapshot_before(&new.entries, committed)
                .unwrap_or(self.before)
                + 1
        };
        let first = new.first.unwrap_or_else(guess);
        let same = self.replace_from(first, &new.entries);
        // A list without indices is the whole log.
        if new.first.is_none() {
            self.forget_until(first - 1);
        }
        same
    }

    fn push(&mut self, entry: Entry) {
        if self
            .terms
            .last()
            .is_none_or(|(_, term)| *term != entry.term)
        {
            self.terms.push((self.last() + 1, entry.term));
        }
        self.entries.push(entry);
    }

    /// The index up to which a snapshot seems to have replaced entries, if this log has become a list without indices.
    pub(super) fn snapshot_before(&self, new: &[Entry], committed: u64) -> Option<u64> {
        let is_enough = self.before + new.len() as u64 >= committed;
        // Bare terms are often equal, so the first of them says little.
        let has_command = new.first().is_some_and(|entry| entry.command != NO_COMMAND);
        if new.first() == self.entries.first() && (has_command || is_enough) {
            return None;
        }
        let droppable =
            usize::try_from(committed.saturating_sub(self.before)).unwrap_or(usize::MAX);
        // The first entry may only hold the place of the last one in the snapshot.
        let found = [0, 1].into_iter().find_map(|skipped| {
            let new = new.get(skipped..)?;
            let rests = (1..=droppable.min(self.entries.len()))
                .map(|dropped| (dropped, &self.entries[dropped..]));
            let rests = rests.filter(|(_, rest)| rest.is_empty() || rest.first() == new.first());
            let (dropped, _) = rests
                .take(TRIES_MAX)
                .find(|(_, rest)| new.starts_with(rest))?;
            Some(self.before + (dropped - skipped) as u64)
        });
        found.or((!is_enough).then(|| committed - new.len() as u64))
    }
}

/// What a program has written about a log.
#[derive(Debug, Default)]
pub struct Written {
    /// The index of the first entry, if it is known. What came after it before is gone.
    pub first: Option<u64>,
    pub entries: Vec<Entry>,
}
