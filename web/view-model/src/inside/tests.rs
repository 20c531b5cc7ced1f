//! `tests/core/inside.rs` compares the pictures with simulated nodes. These are the disks that it doesn't get.

use tabraft::wal::{HardState, Record, Tables, bootstrap};
use tabraft::wire::{EntryKind, LogEntry, Membership};

use super::*;
use model::worker::inside::DiskQuery;

const VIEWPORT: Viewport = Viewport {
    step: None,
    to_index: None,
    before: None,
    width: 600.0,
    rows: 5,
};

/// A disk with one record for each index and term.
fn tables(entries: impl IntoIterator<Item = (u64, u64)>) -> Tables {
    let mut tables = Tables::default();
    tables.write(&bootstrap(7, 1, Membership::of_voters([1, 2, 3])));
    for (seq, (index, term)) in (2..).zip(entries) {
        let entry = LogEntry {
            index,
            term,
            kind: EntryKind::Normal,
            data: Default::default(),
            context: Default::default(),
        };
        let record = Record {
            cluster: 7,
            node: 1,
            seq,
            from_seq: seq,
            oldest_seq: 1,
            hard_state: HardState {
                term,
                vote: 1,
                commit: 1,
            },
            led_term: term,
            entries: vec![entry],
            membership: None,
            snapshot: None,
        };
        tables.records.push((seq, record.encode()));
    }
    tables
}

fn reading(tables: &Tables, before: Option<u64>) -> Reading {
    let query = DiskQuery {
        finds_damage: true,
        before,
        ..DiskQuery::default()
    };
    Reading {
        disk: Some(DiskPage::from_tables(7, 1, 1, tables, query)),
        ..Reading::default()
    }
}

fn damaged(tables: &Tables) -> Vec<u64> {
    let rows = Picture::new(&reading(tables, None), VIEWPORT).wal.rows;
    rows.iter()
        .filter(|row| row.class.contains("damaged"))
        .filter_map(|row| row.seq)
        .collect()
}

#[test]
fn every_flipped_bit_and_every_cut_is_shown_as_damage() {
    let intact = tables([(2, 2)]);
    assert_eq!(damaged(&intact), [0; 0]);
    let variants = |bytes: Vec<u8>| {
        (0..bytes.len() * 8).flat_map(move |bit| {
            let mut flipped = bytes.clone();
            flipped[bit / 8] ^= 1 << (bit % 8);
            [flipped, bytes[..bit / 8].to_vec()]
        })
    };
    for bytes in variants(intact.records[1].1.clone()) {
        let mut tables = intact.clone();
        tables.records[1].1 = bytes;
        assert_eq!(damaged(&tables), [2]);
    }
    for bytes in variants(intact.snapshots[0].1.clone()) {
        let mut tables = intact.clone();
        tables.snapshots[0].1 = bytes;
        let row = Picture::new(&reading(&tables, None), VIEWPORT)
            .snapshots
            .remove(0)
            .row;
        assert!(row.damage.is_some() && row.content.is_none());
    }
}

#[test]
fn a_record_that_is_missing_far_back_is_in_view() {
    let mut tables = tables((2..200).map(|index| (index, 2)));
    tables.records.retain(|(seq, _)| *seq != 20);
    assert_eq!(damaged(&tables), [20]);
}

#[test]
fn pages_reach_every_record_once_with_its_entry() {
    let tables = tables((2..100).map(|index| (index, 2)));
    let (mut before, mut seen) = (None, Vec::new());
    while before != Some(1) {
        let wal = Picture::new(&reading(&tables, before), Viewport { before, ..VIEWPORT }).wal;
        assert_eq!(wal.older + wal.rows.len() as u64 + wal.newer, 99);
        before = wal.rows[0].seq;
        seen.extend(
            wal.rows
                .iter()
                .rev()
                .filter_map(|row| Some(row.cells[0].entry.as_ref()?.index)),
        );
    }
    assert!(seen.into_iter().eq((2..100).rev()));
}

#[test]
fn a_later_record_replaces_the_log_from_its_first_entry_on() {
    let rows = Picture::new(
        &reading(&tables([(2, 2), (3, 2), (4, 2), (3, 3)]), None),
        VIEWPORT,
    )
    .wal
    .rows;
    assert!(
        rows[1..]
            .iter()
            .map(|row| row.cells[0].class)
            .eq(["stored", "replaced", "replaced", "stored"])
    );
}

#[test]
fn a_dead_leaders_entry_is_lost_only_when_another_is_committed_in_its_place() {
    let class = |term, commit| {
        let memory = Memory {
            first_index: 2,
            last_index: 2,
            hard_state: HardState {
                term: 3,
                vote: 2,
                commit,
            },
            entries: vec![model::worker::inside::Entry {
                index: 2,
                term,
                ..Default::default()
            }],
            ..Memory::default()
        };
        let dead_leader = reading(&tables([(2, 2)]), None).disk.map(|disk| (1, disk));
        let reading = Reading {
            memory: Some(memory),
            dead_leader,
            ..Reading::default()
        };
        Some(Picture::new(&reading, VIEWPORT).dead_leader?.1.pop()?.cells[0].class)
    };
    assert_eq!(class(2, 2), None);
    assert_eq!(class(3, 1), Some("brace lacking"));
    assert_eq!(class(3, 2), Some("brace bad lost"));
}
