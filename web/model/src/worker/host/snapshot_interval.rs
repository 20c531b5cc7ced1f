//! Takes snapshots less often if there are many keys (Raft thesis, 5.1.2). A snapshot writes all
//! keys again, so a busy node with many keys would do little else.

use tabraft::node::Limits;

/// Entries between two snapshots, for each key in the first of them.
const ENTRIES_PER_KEY: u64 = 4;
/// A longer log would make restarts slow.
const ENTRIES_MAX: u64 = 50_000;

/// The limits after a snapshot with this many keys. Any interval other than the default stays as it
/// is.
pub fn stretched(mut limits: Limits, keys: u64) -> Limits {
    if limits.snapshot_entries == Limits::default().snapshot_entries {
        let wanted = keys.saturating_mul(ENTRIES_PER_KEY);
        limits.snapshot_entries = wanted.clamp(limits.snapshot_entries, ENTRIES_MAX);
    }
    limits
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_default_interval_grows_with_the_keys() {
        let mut limits = Limits::default();
        let intervals = [0, 10_000, u64::MAX].map(|keys| stretched(limits, keys).snapshot_entries);
        assert_eq!(intervals, [10_000, 40_000, 50_000]);
        limits.snapshot_entries = 300;
        assert_eq!(stretched(limits, 10_000), limits);
    }
}
