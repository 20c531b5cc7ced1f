//! Every kind of frame that is stored or saved, with a version that this build doesn't know. With a valid checksum, the
//! data comes from a newer build and is intact. Otherwise the version byte is damaged. The browser case `newer_data`
//! checks what the page does about it.

use std::fs;

use model::archive::Head;
use tabraft::frame::{self, FrameError, Kind, VERSION_OFFSET};
use tabraft::wal::{Backup, Damage, Record, Remains, Replay, Snapshot, Tables, bootstrap, replay};
use tabraft::wire::Membership;
use view_model::run::Run;

const CLUSTER: u64 = 7;

/// The frame as a newer build would write it. Its payload needn't make sense to this build.
fn make_newer(kind: Kind, bytes: &mut Vec<u8>) {
    *bytes = frame::encode_version(kind, bytes[VERSION_OFFSET] + 1, &"another layout");
}

fn flip_version(bytes: &mut [u8]) {
    bytes[VERSION_OFFSET] ^= 0x40;
}

/// A disk with two records and two snapshots. The node can do without the second snapshot.
fn disk() -> Tables {
    let mut tables = Tables::default();
    tables.write(&bootstrap(CLUSTER, 1, Membership::of_voters([1])));
    let first = Record::decode(&tables.records[0].1).unwrap();
    let second = Record {
        seq: 2,
        from_seq: 2,
        membership: None,
        snapshot: None,
        ..first
    };
    tables.records.push((2, second.encode()));
    let snapshot = Snapshot {
        index: 2,
        ..Snapshot::decode(&tables.snapshots[0].1).unwrap()
    };
    tables.snapshots.push((2, snapshot.encode()));
    tables
}

#[test]
fn each_kind_tells_a_newer_version_from_a_damaged_one() {
    let file = |name: &str| {
        fs::read(crate::workspace().join("tests/released/e73ef3f").join(name)).unwrap()
    };
    type Open = fn(&[u8]) -> Option<FrameError>;
    let kinds: [(Kind, Vec<u8>, Open); 5] = [
        (Kind::Record, disk().records.remove(0).1, |bytes| {
            Record::decode(bytes).err()
        }),
        (Kind::Snapshot, disk().snapshots.remove(0).1, |bytes| {
            Snapshot::decode(bytes).err()
        }),
        (Kind::Backup, file("backup.tbrf"), |bytes| {
            Backup::decode(bytes).err()
        }),
        (Kind::Run, file("run.tbrf"), |bytes| {
            Run::decode(bytes).err()
        }),
        (Kind::Simulation, file("simulated.tbrf"), |bytes| {
            frame::open(Kind::Simulation, bytes).err()
        }),
    ];
    for (kind, intact, open) in kinds {
        assert_eq!(open(&intact), None, "{kind:?}");
        let (found, wanted) = (kind.version() + 1, kind.version());
        let newer = frame::encode_version(kind, found, &"another layout");
        assert_eq!(open(&newer), Some(FrameError::Newer { found, wanted }));
        for bit in 0..8 {
            let mut flipped = intact.clone();
            flipped[VERSION_OFFSET] ^= 1 << bit;
            assert_eq!(
                open(&flipped),
                Some(FrameError::Checksum),
                "{kind:?}, bit {bit}"
            );
        }
    }
}

#[test]
fn versions_that_no_released_build_wrote_are_refused() {
    for (kind, found) in [(Kind::Run, 2), (Kind::Simulation, 3)] {
        let bytes = frame::encode_version(kind, found, &"another layout");
        let wanted = kind.version();
        assert_eq!(
            frame::open(kind, &bytes),
            Err(FrameError::Older { found, wanted })
        );
    }
}

#[test]
fn the_archives_head_tells_a_newer_version_from_a_damaged_one() {
    let head = Head {
        fill: (1, 2, 3),
        content: None,
    };
    let (mut newer, mut flipped) = (head.encode(), head.encode());
    make_newer(Kind::Record, &mut newer);
    flip_version(&mut flipped);
    assert!(matches!(
        Head::decode(&newer),
        Err(FrameError::Newer { .. })
    ));
    assert_eq!(Head::decode(&flipped), Ok(None));
}

/// Replays the disk, both at once and as a spare worker does that has read it in advance.
fn refusal(tables: &Tables) -> Damage {
    let mut ahead = Replay::new(CLUSTER, 1);
    if ahead.follow(tables).is_ok() {
        assert_eq!(ahead.finish(tables), replay(CLUSTER, 1, tables));
    }
    let damage = replay(CLUSTER, 1, tables).expect_err("the node has started");
    let is_newer = matches!(damage, Damage::Newer { .. });
    assert_eq!(Remains::read(CLUSTER, 1, tables).is_err(), is_newer);
    damage
}

fn assert_is_newer(damage: &Damage) {
    assert!(matches!(damage, Damage::Newer { .. }), "{damage}");
}

#[test]
fn a_newer_record_is_not_called_damaged() {
    let mut tables = disk();
    make_newer(Kind::Record, &mut tables.records[1].1);
    assert_is_newer(&refusal(&tables));
    // The newer record may replace the damaged one. Only the newer build can tell.
    flip_version(&mut tables.records[0].1);
    assert_is_newer(&refusal(&tables));
}

/// A node that fell back to its older snapshot would delete the newer one later.
#[test]
fn a_node_falls_back_from_a_damaged_snapshot_but_not_from_a_newer_one() {
    let mut damaged = disk();
    flip_version(&mut damaged.snapshots[1].1);
    let recovered = replay(CLUSTER, 1, &damaged).unwrap();
    assert_eq!(recovered.fell_back_from, Some(2));

    let mut newer = disk();
    make_newer(Kind::Snapshot, &mut newer.snapshots[1].1);
    assert_is_newer(&refusal(&newer));
}

#[test]
fn a_flipped_version_of_a_record_is_damage() {
    let mut tables = disk();
    flip_version(&mut tables.records[1].1);
    let cause = FrameError::Checksum;
    assert_eq!(refusal(&tables), Damage::Record { seq: 2, cause });
}
