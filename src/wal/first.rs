//! Creates the first batch on a node's disk.

use super::record::{HardState, Record, WriteBatch};
use super::replay::Tables;
use super::snapshot::Snapshot;
use crate::wire::{ClusterId, Membership, NodeId};

/// Returns the first batch for a founding member of a new cluster.
///
/// All founders start from the same snapshot at index 1. A node that joins later therefore can't
/// start from the log alone. It needs a snapshot, which contains the membership.
pub fn bootstrap(cluster: ClusterId, node: NodeId, membership: Membership) -> WriteBatch {
    let snapshot = Snapshot {
        membership,
        ..beginning(cluster)
    };
    first(cluster, node, snapshot)
}

/// Returns the first batch for a founding member of a cluster that is restored from a backup.
///
/// The result is a different cluster from the one that was backed up. It has its own id, terms and
/// indices, and none of the old sessions.
pub fn found(
    cluster: ClusterId,
    node: NodeId,
    membership: Membership,
    backup: &Snapshot,
) -> WriteBatch {
    let snapshot = Snapshot {
        membership,
        store: backup.store.without_sessions(),
        ..beginning(cluster)
    };
    first(cluster, node, snapshot)
}

/// Returns the first batch for a node that joins an existing cluster.
///
/// The node has no data and no members, and waits for a leader's snapshot. It grants no votes
/// until then, because its id may have been used before, and earlier votes would be forgotten.
pub fn join(cluster: ClusterId, node: NodeId) -> WriteBatch {
    first(cluster, node, Snapshot::nothing(cluster))
}

/// Whether this is the disk of a joining node that has not promised anything yet: it has no vote
/// and no entries.
pub fn is_untouched(tables: &Tables) -> bool {
    let newest = tables
        .records
        .last()
        .map(|(_, bytes)| Record::decode(bytes));
    let no_vote = matches!(newest, Some(Ok(record)) if record.hard_state.vote == 0);
    let at_nothing = |(index, _): &(u64, Vec<u8>)| *index == 0;
    no_vote && !tables.snapshots.is_empty() && tables.snapshots.iter().all(at_nothing)
}

fn beginning(cluster: ClusterId) -> Snapshot {
    Snapshot {
        index: 1,
        term: 1,
        ..Snapshot::nothing(cluster)
    }
}

fn first(cluster: ClusterId, node: NodeId, snapshot: Snapshot) -> WriteBatch {
    let (index, term) = (snapshot.index, snapshot.term);
    let membership = (index > 0).then(|| (index, snapshot.membership.clone()));
    let record = Record {
        cluster,
        node,
        seq: 1,
        from_seq: 1,
        oldest_seq: 1,
        hard_state: HardState {
            term,
            vote: 0,
            commit: index,
        },
        led_term: 0,
        entries: Vec::new(),
        membership,
        snapshot: Some((index, term)),
    };
    WriteBatch {
        seq: 1,
        record: record.encode(),
        snapshot: Some((index, snapshot.encode())),
        folds_from: None,
        drop_records_below: None,
        drop_snapshots_below: None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wal::{Backup, replay};

    fn file(state: Snapshot) -> Vec<u8> {
        let has_archive = false;
        Backup { has_archive, state }.encode()
    }

    fn tables(batches: &[WriteBatch]) -> Tables {
        let mut tables = Tables::default();
        batches.iter().for_each(|batch| tables.write(batch));
        tables
    }

    #[test]
    fn a_joiner_begins_before_the_first_entry_and_is_untouched_until_it_votes() {
        let mut disk = tables(&[join(7, 4)]);
        let recovered = replay(7, 4, &disk).expect("a whole disk");
        assert_eq!((recovered.snapshot, recovered.applied), ((0, 0), 0));
        assert_eq!((recovered.base, recovered.entries.len()), ((0, 0), 0));
        assert!(recovered.committed().is_nothing());
        assert!(is_untouched(&disk));
        let mut record = Record::decode(&disk.records[0].1).expect("a record");
        record.seq = 2;
        record.snapshot = None;
        record.hard_state.term = 3;
        let batch = |record: &Record| WriteBatch {
            seq: record.seq,
            record: record.encode(),
            snapshot: None,
            folds_from: None,
            drop_records_below: None,
            drop_snapshots_below: None,
        };
        disk.write(&batch(&record));
        assert!(is_untouched(&disk), "hearing of a term promises nothing");
        record.seq = 3;
        record.hard_state.vote = 1;
        disk.write(&batch(&record));
        assert!(!is_untouched(&disk));
    }

    #[test]
    fn founders_and_empty_disks_are_not_untouched_joiners() {
        let founder = bootstrap(7, 1, Membership::of_voters([1]));
        assert!(!is_untouched(&tables(&[founder])));
        assert!(!is_untouched(&Tables::default()));
    }

    #[test]
    fn a_restored_founder_has_the_pairs_and_no_sessions() {
        let mut old = Snapshot::decode(
            &bootstrap(7, 1, Membership::of_voters([1]))
                .snapshot
                .expect("one")
                .1,
        )
        .expect("a snapshot");
        old.store.apply(2, 1, &crate::kv::Command::Open.encode());
        let put = crate::kv::Command::Write {
            session: 2,
            seq: 1,
            answered_below: 1,
            op: crate::kv::Op::Put {
                key: "a".into(),
                value: "1".into(),
            },
        };
        old.store.apply(3, 1, &put.encode());
        let backup = Backup::decode(&file(old)).expect("a backup").state;
        let disk = tables(&[found(8, 2, Membership::of_voters([1, 2]), &backup)]);
        let mut new = replay(8, 2, &disk).expect("a whole disk");
        assert_eq!((new.cluster, new.snapshot), (8, (1, 1)));
        assert_eq!(new.store.get("a").map(|value| &value[..]), Some(&b"1"[..]));
        let again = new.store.apply(2, 2, &put.encode());
        let expired = crate::kv::Refusal::SessionExpired;
        assert_eq!(again.outcome, crate::kv::Outcome::Refused(expired));
    }

    #[test]
    fn backups_and_snapshots_are_not_interchangeable() {
        use crate::frame::FrameError;
        let snapshot = Snapshot::decode(
            &bootstrap(7, 1, Membership::of_voters([1]))
                .snapshot
                .expect("one")
                .1,
        )
        .expect("a snapshot");
        let wrong = FrameError::Kind {
            found: 2,
            wanted: 4,
        };
        assert_eq!(Backup::decode(&snapshot.encode()), Err(wrong));
        let wrong = FrameError::Kind {
            found: 4,
            wanted: 2,
        };
        assert_eq!(Snapshot::decode(&file(snapshot)), Err(wrong));
        let nothing = file(Snapshot::nothing(7));
        assert_eq!(Backup::decode(&nothing), Err(FrameError::Contents));
    }
}
