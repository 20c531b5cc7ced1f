//! Where the entries and values in memory have come from since a restart. `None` means that the few
//! entries and pairs that were read don't tell.

use model::worker::inside::{Data, Entry, Memory, Pair};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// The snapshot that the node loaded at its start.
    Snapshot,
    /// The older snapshot, which it loaded because the newest was damaged.
    Fallback,
    /// An entry that its WAL had then.
    Wal,
    Leader,
    /// It came after the start, and the node has been leader itself.
    Later,
}

impl Source {
    /// These fit below one entry.
    pub fn short_words(self) -> &'static str {
        match self {
            Self::Snapshot | Self::Fallback => "snapshot",
            Self::Wal => "from WAL",
            Self::Leader => "from leader",
            Self::Later => "new",
        }
    }

    pub fn words(self) -> &'static str {
        match self {
            Self::Snapshot => "from its snapshot",
            Self::Fallback => "from its fallback",
            Self::Wal => "from its WAL",
            Self::Leader => "from the leader",
            Self::Later => "since the restart",
        }
    }
}

fn later(memory: &Memory) -> Source {
    if memory.has_led {
        Source::Later
    } else {
        Source::Leader
    }
}

/// For an entry after the snapshot that the node loaded.
pub(super) fn of_entry(memory: &Memory, entry: &Entry) -> Option<Source> {
    let start = memory.start.as_ref()?;
    if entry.index > start.recovery.last_index || memory.installed_snapshot.is_some() {
        return Some(later(memory));
    }
    let is_recovered = entry.index <= start.recovery.hard_state.commit
        || super::recovery::entry_at(start, entry.index)?.term == entry.term;
    Some(if is_recovered {
        Source::Wal
    } else {
        later(memory)
    })
}

pub(super) fn of_pair(memory: &Memory, pair: &Pair) -> Option<Source> {
    let start = memory.start.as_ref()?;
    let (snapshot, commit) = (start.recovery.snapshot, start.recovery.hard_state.commit);
    if memory.installed_snapshot.is_some() {
        return Some(later(memory));
    }
    let mut applied = memory
        .entries
        .iter()
        .filter(|entry| (snapshot + 1..=memory.applied).contains(&entry.index));
    let has_newest = memory
        .entries
        .iter()
        .any(|entry| entry.index == memory.applied);
    if let Some(entry) = applied.rfind(|entry| entry.key.as_ref() == Some(&pair.key))
        && has_newest
        && entry.value.as_ref() == Some(&pair.value)
    {
        return of_entry(memory, entry);
    }
    if memory.applied > commit && !contains(&start.data, pair)? {
        return (start.recovery.last_index == commit).then(|| later(memory));
    }
    // An equal value proves nothing, because an entry that wasn't read may have written it again.
    let is_untouched_after = |index: u64| {
        let later = memory
            .entries
            .iter()
            .filter(|entry| (index + 1..=memory.applied).contains(&entry.index));
        later
            .filter(|entry| entry.key.as_ref() != Some(&pair.key))
            .count() as u64
            == memory.applied.saturating_sub(index)
    };
    if is_untouched_after(snapshot) {
        return Some(
            start
                .recovery
                .damaged_snapshot
                .map_or(Source::Snapshot, |_| Source::Fallback),
        );
    }
    let is_in_snapshot = contains(&start.disk.snapshots.first()?.content.as_ref()?.data, pair)?;
    (is_untouched_after(commit) && !is_in_snapshot).then_some(Source::Wal)
}

fn contains(data: &Data, pair: &Pair) -> Option<bool> {
    if data.pairs.contains(pair) {
        // Values that begin alike can end differently.
        return (!pair.value.contains(['…', char::REPLACEMENT_CHARACTER])).then_some(true);
    }
    let is_listed = data.pairs.len() as u64 == data.keys
        || data.pairs.last().is_some_and(|last| pair.key <= last.key);
    is_listed.then_some(false)
}
