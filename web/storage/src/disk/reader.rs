//! Reads a node's disk while its host keeps running. The epoch stays the same, and the host waits only
//! while the disk is being read. A missing database isn't created.
//!
//! Opening a database takes longer than reading the end of a log. So anyone who may have to read one quickly
//! keeps it open as a [`DiskReader`].

use std::cell::Cell;
use std::rc::Rc;

use futures_util::future::{try_join, try_join3};
use futures_util::lock::Mutex;
use indexed_db_futures::KeyRange;
use indexed_db_futures::cursor::CursorDirection;
use indexed_db_futures::object_store::ObjectStore;
use indexed_db_futures::prelude::*;
use tabraft::wal::Tables;
use tabraft::wire::ClusterId;

use super::read_ahead::{Known, Stamp};
use super::rows::{self, Row, bytes_of, key, whole};
use super::{DiskError, OWNER, SNAPSHOTS, WAL, existing};
use crate::idb::Connection;
use model::worker::inside::{DiskPage, DiskQuery, PAGE_BYTES, SnapshotRow};

/// How often to begin a page whose records the node deletes meanwhile. The last try returns those that it got.
const PAGE_TRIES: usize = 8;
const RECORDS_AT_ONCE: usize = 16;

/// The end of a node's log.
#[derive(Debug)]
pub struct Tail {
    /// In order.
    pub records: Vec<Row>,
    /// Whether these are all records of the log.
    pub all: bool,
}

impl Tail {
    /// The tail of an empty log.
    pub fn of_nothing() -> Self {
        Self {
            records: Vec::new(),
            all: true,
        }
    }
}

/// A node's database, kept open by a worker or page that isn't its host, but may become it.
pub struct DiskReader {
    connection: Rc<Connection>,
    node: u64,
    /// Locked while the database is being read.
    known: Mutex<Known>,
    /// Set when reading ahead has stopped, because there is too much data or it can't be read.
    given_up: Cell<bool>,
}

impl DiskReader {
    /// Opens a node's database, if it has one.
    ///
    /// # Errors
    /// As [`open`](super::open).
    pub async fn open(cluster: &str, node: u64) -> Result<Option<Self>, DiskError> {
        let connection = existing(cluster, node).await?;
        Ok(connection.map(|connection| Self {
            connection: Rc::new(connection),
            node,
            known: Mutex::default(),
            given_up: Cell::new(false),
        }))
    }

    /// Whether it can still be used. The browser may close it, or a tab that wants to delete the database.
    pub fn is_open(&self) -> bool {
        self.connection.ended().is_none()
    }

    pub fn connection(&self) -> Rc<Connection> {
        self.connection.clone()
    }

    pub async fn take_known(&self) -> Known {
        std::mem::take(&mut *self.known.lock().await)
    }

    /// Reads and replays what was added since the last call, so that the next host has less to do. Stops
    /// reading ahead for good after an error, or if there is too much data.
    ///
    /// # Errors
    /// The browser's.
    pub async fn read_ahead(&self, cluster: ClusterId) -> Result<(), DiskError> {
        if self.given_up.get() || !self.is_open() {
            return Ok(());
        }
        let mut held = self.known.lock().await;
        let known = std::mem::take(&mut *held).refreshed(&self.connection).await;
        self.given_up
            .set(known.as_ref().map_or(true, Known::is_too_large));
        let mut known = known?;
        if !self.given_up.get() {
            known.replay_ahead(cluster, self.node);
            *held = known;
        }
        Ok(())
    }

    /// Reads everything that is stored.
    ///
    /// # Errors
    /// The browser's.
    pub async fn tables(&self) -> Result<Tables, DiskError> {
        tables_of(&self.connection).await
    }

    /// Reads the records with the newest `numbers` sequence numbers. There may be fewer records than that,
    /// because one record can replace several.
    ///
    /// # Errors
    /// The browser's.
    pub async fn tail(&self, numbers: u32) -> Result<Tail, DiskError> {
        let transaction = self.connection.read([WAL])?;
        let wal = transaction.object_store(WAL)?;
        let oldest = wal.get_all_keys::<f64>().with_limit(1).primitive()?;
        let tail = match last_key(&wal).await? {
            Some(newest) => {
                let first = (newest + 1).saturating_sub(u64::from(numbers));
                let range = KeyRange::LowerBound(key(first), false);
                let records = rows::read_from(&wal, range, numbers).await?;
                let oldest = oldest.await?.next().transpose()?.map(whole).transpose()?;
                let all = oldest.is_some_and(|oldest| first <= oldest);
                Tail { records, all }
            }
            None => Tail::of_nothing(),
        };
        // Everything has been read, so it doesn't matter how or when the transaction ends. A successor has no time to
        // wait for that.
        drop(transaction);
        Ok(tail)
    }

    /// Reads some records for display, and the indices of the snapshots.
    ///
    /// # Errors
    /// The browser's.
    pub async fn page(&self, query: DiskQuery) -> Result<(Stamp, DiskPage), DiskError> {
        let mut tries = 0;
        loop {
            let (stamp, snapshots, keys) = self
                .connection
                .read_at_once([WAL, SNAPSHOTS, OWNER], |transaction| {
                    let keys = |store| rows::request_keys(&transaction.object_store(store)?);
                    Ok(try_join3(
                        Stamp::request(transaction)?,
                        keys(SNAPSHOTS)?,
                        keys(WAL)?,
                    ))
                })
                .await?
                .await?;
            let (rows, is_whole) = self.last_records(stamp, &keys[query.select(&keys)]).await?;
            tries += 1;
            if is_whole || tries == PAGE_TRIES {
                let page = DiskPage {
                    epoch: stamp.epoch,
                    snapshots: snapshots.into_iter().map(SnapshotRow::unread).collect(),
                    ..DiskPage::from_rows(&keys, &rows, query)
                };
                return Ok((stamp, page));
            }
        }
    }

    /// Reads these records from the last one back, until they fill a page. Also returns whether none was deleted meanwhile.
    async fn last_records(
        &self,
        stamp: Stamp,
        mut keys: &[u64],
    ) -> Result<(Vec<Row>, bool), DiskError> {
        let (mut found, mut bytes, mut count) = (Vec::new(), 0, 1);
        while bytes < PAGE_BYTES
            && let Some(last) = keys.last()
        {
            let (rest, chunk) = keys.split_at(keys.len().saturating_sub(count));
            let (now, values) = self
                .connection
                .read_at_once([WAL, OWNER], |transaction| {
                    let values = rows::request_values(
                        &transaction.object_store(WAL)?,
                        key(chunk[0])..key(last + 1),
                    )?;
                    Ok(try_join(Stamp::request(transaction)?, values))
                })
                .await?
                .await?;
            if now != stamp || values.len() != chunk.len() {
                return Ok((found, false));
            }
            // Nothing tells the size of a row before it is read. So these stand for the next ones.
            let largest = values.iter().map(Vec::len).fold(1, usize::max);
            for (seq, row) in chunk.iter().zip(values).rev() {
                if bytes < PAGE_BYTES {
                    bytes += row.len();
                    found.insert(0, (*seq, row));
                }
            }
            count = (PAGE_BYTES.saturating_sub(bytes) / largest).clamp(1, RECORDS_AT_ONCE);
            keys = rest;
        }
        Ok((found, true))
    }

    /// Reads the snapshot at an index, as bytes.
    ///
    /// # Errors
    /// The browser's.
    pub async fn snapshot(&self, index: u64) -> Result<Option<Vec<u8>>, DiskError> {
        let found = self.connection.get(SNAPSHOTS, key(index)).await?;
        Ok((!found.is_undefined()).then(|| bytes_of(found)))
    }
}

/// Reads everything that a node has stored. Returns empty tables if it has no database.
///
/// # Errors
/// As [`open`](super::open).
pub async fn read_tables(cluster: &str, node: u64) -> Result<Tables, DiskError> {
    match DiskReader::open(cluster, node).await? {
        Some(reader) => reader.tables().await,
        None => Ok(Tables::default()),
    }
}

/// Like [`read_tables`], but a row whose file the browser has lost counts as damaged, and the others are still read.
///
/// # Errors
/// As [`open`](super::open).
pub async fn read_what_is_left(cluster: &str, node: u64) -> Result<Tables, DiskError> {
    let Some(reader) = DiskReader::open(cluster, node).await? else {
        return Ok(Tables::default());
    };
    match reader.tables().await {
        Err(DiskError::Unreadable(_)) => rows::read_each(&reader.connection).await,
        tables => tables,
    }
}

/// How many bytes a node's records and snapshots have together.
///
/// # Errors
/// As [`open`](super::open).
pub async fn size(cluster: &str, node: u64) -> Result<u64, DiskError> {
    match DiskReader::open(cluster, node).await? {
        Some(reader) => rows::size(&reader.connection).await,
        None => Ok(0),
    }
}

/// Whether a node has no records, or no database.
///
/// # Errors
/// As [`open`](super::open).
pub async fn is_empty(cluster: &str, node: u64) -> Result<bool, DiskError> {
    match DiskReader::open(cluster, node).await? {
        Some(reader) => Ok(rows::keys(&reader.connection, WAL).await?.is_empty()),
        None => Ok(true),
    }
}

/// Reads a node's snapshot at an index, as bytes.
///
/// # Errors
/// As [`open`](super::open).
pub async fn read_snapshot(
    cluster: &str,
    node: u64,
    index: u64,
) -> Result<Option<Vec<u8>>, DiskError> {
    match DiskReader::open(cluster, node).await? {
        Some(reader) => reader.snapshot(index).await,
        None => Ok(None),
    }
}

pub async fn tables_of(connection: &Connection) -> Result<Tables, DiskError> {
    Ok(
        rows::read_at_once(connection, Tables::default(), Stamp::request)
            .await?
            .1,
    )
}

async fn last_key(store: &ObjectStore<'_>) -> Result<Option<u64>, DiskError> {
    let cursor = store
        .open_key_cursor()
        .with_direction(CursorDirection::Prev)
        .primitive()?
        .await?;
    match cursor {
        Some(mut cursor) => cursor.next_key::<f64>().await?.map(whole).transpose(),
        None => Ok(None),
    }
}
