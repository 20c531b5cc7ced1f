//! Decodes rows of a node's disk for display. A row that can't be decoded is listed with the reason.

use std::ops::Range;

use serde::{Deserialize, Serialize};
use tabraft::frame::{self, FrameError, Kind};
use tabraft::wal::snapshot::Outline;
use tabraft::wal::{self, HardState, Record, Tables};
use tabraft::wire::LogEntry;

use super::{Data, ENTRIES_MAX, Entry, PAIRS_MAX, Pair};
use crate::worker::entry::brief;

/// The most records in a page.
pub const RECORDS_MAX: u32 = 256;
/// A page takes no further record once it has this many bytes, because the node's writes wait while it is read.
pub const PAGE_BYTES: usize = 8 << 20;
/// How many sequence numbers a page goes on after the damage that it shows.
const AFTER_DAMAGE: u64 = 2;

/// Which part of a disk to read.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct DiskQuery {
    /// The page has the last `limit` records with a lower sequence number than this.
    pub before: Option<u64>,
    pub limit: u32,
    /// Each record lists its last entries up to this index.
    pub to_index: Option<u64>,
    /// How many pairs of each snapshot to skip. With `None`, only the snapshots' indices are read.
    pub skip_pairs: Option<u32>,
    /// Whether to replay the whole disk. Without `before`, the page then ends just after the damage.
    pub finds_damage: bool,
}

impl Default for DiskQuery {
    fn default() -> Self {
        Self {
            before: None,
            limit: 32,
            to_index: None,
            skip_pairs: Some(0),
            finds_damage: false,
        }
    }
}

impl DiskQuery {
    /// The positions of the wanted records among all sequence numbers.
    pub fn select(&self, keys: &[u64]) -> Range<usize> {
        let end = keys.partition_point(|seq| self.before.is_none_or(|before| *seq < before));
        end.saturating_sub(self.limit.min(RECORDS_MAX) as usize)..end
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct DiskPage {
    /// The owner epoch: only the host that has it can write.
    pub epoch: u64,
    /// Oldest first, like the snapshots.
    pub records: Vec<RecordRow>,
    /// How many records come before and after these.
    pub older: u64,
    pub newer: u64,
    pub snapshots: Vec<SnapshotRow>,
    /// Why the node can't start, if the query asked for that.
    pub damage: Option<Damage>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Damage {
    /// The record that is damaged or missing. `None` if it is about a snapshot.
    pub seq: Option<u64>,
    pub text: String,
}

/// A row of the table `wal`. It has either content or damage.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RecordRow {
    pub seq: u64,
    pub bytes: u64,
    pub content: Option<RecordContent>,
    pub damage: Option<String>,
    /// Whether the row is intact, and `damage` only says that a newer build has written it.
    pub is_newer: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RecordContent {
    /// It has replaced the records from this number on.
    pub from_seq: u64,
    pub hard_state: HardState,
    /// Whether the node led the term of `hard_state`.
    pub has_led: bool,
    /// The range of all its entries. Zeros if it has none.
    pub first_index: u64,
    pub last_index: u64,
    pub entries: Vec<Entry>,
    /// The index of the snapshot that was written with it.
    pub snapshot: Option<u64>,
}

/// A row of the table `snapshots`. It has either content or damage, unless only its index was read.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SnapshotRow {
    pub index: u64,
    pub bytes: u64,
    pub content: Option<SnapshotContent>,
    pub damage: Option<String>,
    /// Whether the row is intact, and `damage` only says that a newer build has written it.
    pub is_newer: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SnapshotContent {
    pub term: u64,
    pub voters: Vec<u64>,
    pub outgoing: Vec<u64>,
    pub learners: Vec<u64>,
    pub data: Data,
}

impl DiskPage {
    /// A page of a disk that is in memory as a whole.
    pub fn from_tables(
        cluster: u64,
        node: u64,
        epoch: u64,
        tables: &Tables,
        mut query: DiskQuery,
    ) -> Self {
        let replay =
            (query.finds_damage && !tables.is_empty()).then(|| wal::replay(cluster, node, tables));
        let damage = replay.and_then(Result::err).map(Damage::from);
        let damaged_seq = damage.as_ref().and_then(|damage| damage.seq);
        query.before = query
            .before
            .or(damaged_seq.map(|seq| seq.saturating_add(AFTER_DAMAGE + 1)));
        let snapshot = |(index, bytes): &(u64, Vec<u8>)| match query.skip_pairs {
            Some(skip) => SnapshotRow::decode(*index, bytes, skip),
            None => SnapshotRow::unread(*index),
        };
        Self {
            epoch,
            damage,
            snapshots: tables.snapshots.iter().map(snapshot).collect(),
            ..Self::from_records(&tables.records, query, PAGE_BYTES)
        }
    }

    /// The end of the disk from which a node has just recovered, with the snapshot that it used. That
    /// is known to be intact, and a restart has no time to check it again or to decode much.
    pub fn at_start(tables: &Tables, snapshot: u64) -> Self {
        let used = tables
            .snapshots
            .iter()
            .filter(|(index, _)| *index == snapshot);
        Self {
            snapshots: used
                .map(|(index, bytes)| SnapshotRow::outline(*index, bytes, 0))
                .collect(),
            ..Self::from_records(&tables.records, DiskQuery::default(), 16 << 10)
        }
    }

    fn from_records(all: &[(u64, Vec<u8>)], query: DiskQuery, bytes_max: usize) -> Self {
        let keys = Vec::from_iter(all.iter().map(|(seq, _)| *seq));
        let wanted = query.select(&keys);
        let (mut first, mut bytes) = (wanted.end, 0);
        while first > wanted.start && bytes < bytes_max {
            first -= 1;
            bytes += all[first].1.len();
        }
        Self::from_rows(&keys, &all[first..wanted.end], query)
    }

    /// A page without snapshots. `rows` are the last of those that the query selects from `keys`.
    pub fn from_rows(keys: &[u64], rows: &[(u64, Vec<u8>)], query: DiskQuery) -> Self {
        let end = query.select(keys).end;
        Self {
            records: rows
                .iter()
                .map(|(seq, bytes)| RecordRow::decode(*seq, bytes, query.to_index))
                .collect(),
            older: (end - rows.len()) as u64,
            newer: (keys.len() - end) as u64,
            ..Self::default()
        }
    }

    /// The contents of the intact records, oldest first.
    pub fn contents(&self) -> impl DoubleEndedIterator<Item = &RecordContent> {
        self.records.iter().filter_map(|row| row.content.as_ref())
    }
}

impl From<wal::Damage> for Damage {
    fn from(damage: wal::Damage) -> Self {
        use wal::Damage::{Foreign, Inconsistent, MissingRecord, Record};
        let seq = match damage {
            Record { seq, .. }
            | MissingRecord { seq }
            | Foreign { seq, .. }
            | Inconsistent { seq, .. } => Some(seq),
            _ => None,
        };
        Self {
            seq,
            text: damage.to_string(),
        }
    }
}

impl RecordRow {
    pub fn decode(seq: u64, bytes: &[u8], to_index: Option<u64>) -> Self {
        let record = Record::decode(bytes);
        let is_newer = matches!(record, Err(FrameError::Newer { .. }));
        let (content, damage) = match record {
            Ok(record) if record.seq != seq => (
                None,
                Some(format!("it has the contents of record {}", record.seq)),
            ),
            Ok(record) if !record.is_within_bounds() => {
                (None, Some("its numbers are too large".to_owned()))
            }
            Ok(record) => (Some(RecordContent::new(&record, to_index)), None),
            Err(error) => (None, Some(error.to_string())),
        };
        Self {
            seq,
            bytes: bytes.len() as u64,
            content,
            damage,
            is_newer,
        }
    }
}

impl RecordContent {
    fn new(record: &Record, to_index: Option<u64>) -> Self {
        let all = &record.entries;
        let end = all.partition_point(|entry| to_index.is_none_or(|to| entry.index <= to));
        let describe = |entry: &LogEntry| {
            Entry::from((entry.index, entry.term, brief(&entry.clone().into(), None)))
        };
        Self {
            from_seq: record.from_seq,
            hard_state: record.hard_state,
            has_led: record.led_term > 0 && record.led_term == record.hard_state.term,
            first_index: all.first().map_or(0, |entry| entry.index),
            last_index: all.last().map_or(0, |entry| entry.index),
            entries: all[end.saturating_sub(ENTRIES_MAX as usize)..end]
                .iter()
                .map(describe)
                .collect(),
            snapshot: record.snapshot.map(|(index, _)| index),
        }
    }
}

impl SnapshotRow {
    pub fn unread(index: u64) -> Self {
        Self {
            index,
            ..Self::default()
        }
    }

    pub fn decode(index: u64, bytes: &[u8], skip_pairs: u32) -> Self {
        match frame::open(Kind::Snapshot, bytes) {
            Ok(_) => Self::outline(index, bytes, skip_pairs),
            Err(error) => Self {
                bytes: bytes.len() as u64,
                damage: Some(error.to_string()),
                is_newer: matches!(error, FrameError::Newer { .. }),
                ..Self::unread(index)
            },
        }
    }

    fn outline(index: u64, bytes: &[u8], skip_pairs: u32) -> Self {
        let content = Outline::new(bytes)
            .filter(|outline| outline.index == index)
            .map(|outline| {
                let pairs = outline.pairs().skip(skip_pairs as usize).take(PAIRS_MAX);
                SnapshotContent {
                    data: Data {
                        keys: outline.keys,
                        pairs: pairs.map(|(key, value)| Pair::new(key, value)).collect(),
                    },
                    term: outline.term,
                    voters: outline.membership.voters,
                    outgoing: outline.membership.voters_outgoing,
                    learners: outline.membership.learners,
                }
            });
        let damage = content.is_none().then(|| FrameError::Contents.to_string());
        Self {
            index,
            bytes: bytes.len() as u64,
            content,
            damage,
            is_newer: false,
        }
    }
}
