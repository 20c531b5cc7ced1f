//! A node's disk: one IndexedDB database with the two tables of [`tabraft::wal`] and the epoch of its
//! owner.
//!
//! | object store | key | value |
//! |---|---|---|
//! | `wal` | sequence number | a record, as bytes |
//! | `snapshots` | index | a snapshot, as bytes |
//! | `owner` | `"epoch"` | a number that each opening raises by one |
//! | `owner` | `"rewritten"` | a new random number whenever rows are changed in place or all deleted |
//!
//! - this module: the disk as its host uses it
//! - [`read_ahead`]: reads it before it is taken over
//! - [`reader`]: reads it while its host keeps running
//! - [`archive`]: the same for the archive, which has no host
//! - [`tools`]: wipes and damages it
//! - `rows`: keys and values of the tables
//!
//! # Fencing
//!
//! The lock that a host holds on its node can be stolen, and the old host doesn't notice until it runs
//! again. The epoch makes this harmless. IndexedDB runs transactions that write to the same stores one after
//! another, across all tabs. So each write of the old host either comes before the new host's opening, which
//! then reads it, or it finds the new epoch and aborts.
//!
//! # Writes that the browser aborts
//!
//! An aborted transaction stores nothing, and its cause may be gone a moment later. So the same batch is
//! tried a few more times before the node fails. This is safe: each attempt checks the epoch, and records
//! are only added, so a repeated write fails and changes nothing.

use std::cell::Cell;
use std::rc::Rc;

use futures_util::future::{AbortHandle, abortable, try_join};
use gloo_timers::future::TimeoutFuture;
use indexed_db_futures::KeyRange;
use indexed_db_futures::error::Error;
use indexed_db_futures::object_store::ObjectStore;
use indexed_db_futures::prelude::*;
use indexed_db_futures::transaction::{Transaction, TransactionRef};
use indexed_db_futures::typed_array::Uint8ArraySlice;
use tabraft::wal::{Replay, Tables, WriteBatch};

pub mod archive;
mod archive_owner;
pub mod read_ahead;
pub mod reader;
mod rows;
pub mod tools;

use read_ahead::{Known, Stamp};
pub use reader::{DiskReader, is_empty, read_snapshot, read_tables, read_what_is_left};
use rows::{key, whole};
pub use tools::{corrupt, destroy, wipe};

pub use super::error::DiskError;
use super::idb::{self, Connection};
use browser::clock::ticking_ms;
use model::DiskFault;
use model::archive::ARCHIVE;
pub use model::settings::Durability;

const WAL: &str = "wal";
const SNAPSHOTS: &str = "snapshots";
const OWNER: &str = "owner";
const STORES: &[&str] = &[WAL, SNAPSHOTS, OWNER];
/// What a batch without a snapshot needs.
const LOG_STORES: &[&str] = &[WAL, OWNER];
const EPOCH: &str = "epoch";

/// How long to wait before each retry of an aborted write, in milliseconds.
const RETRIES_MS: [u32; 3] = [10, 40, 160];

/// The name of a node's database, or of the archive's.
pub fn database_name(cluster: &str, node: u64) -> String {
    match node {
        ARCHIVE => format!("tabraft:{cluster}:archive"),
        _ => format!("tabraft:{cluster}:{node}"),
    }
}

/// A node's open database, owned under its own epoch.
pub struct Disk {
    connection: Rc<Connection>,
    epoch: u64,
    durability: Durability,
    /// Set during a write. Each batch continues the previous one, so the next must wait for its outcome.
    writing: Cell<bool>,
    fault: Cell<DiskFault>,
    /// Wakes a delayed write when the fault changes.
    delayed: Cell<Option<AbortHandle>>,
}

/// The result of opening a disk.
pub struct Opened {
    pub disk: Disk,
    /// Empty on a new disk. Contains only the newest snapshot; [`Disk::tables`] returns all.
    pub tables: Tables,
    /// The state of some of these rows, if they were replayed in advance.
    pub replay: Option<Replay>,
}

/// Opens a node's database, or creates it, and fences any earlier host.
///
/// # Errors
/// `Unavailable`, `Blocked`, `Full`, `Closed`, or the browser's reason.
pub async fn open(cluster: &str, node: u64, durability: Durability) -> Result<Opened, DiskError> {
    let connection = Connection::open(&database_name(cluster, node), STORES).await?;
    own(connection.into(), Known::default(), durability).await
}

/// Like [`open`], but uses a database that may already be open and partly read.
///
/// # Errors
/// As [`open`].
pub async fn take_over(
    reader: Option<Rc<DiskReader>>,
    cluster: &str,
    node: u64,
    durability: Durability,
) -> Result<Opened, DiskError> {
    match reader.filter(|reader| reader.is_open()) {
        Some(reader) => own(reader.connection(), reader.take_known().await, durability).await,
        None => open(cluster, node, durability).await,
    }
}

async fn own(
    connection: Rc<Connection>,
    known: Known,
    durability: Durability,
) -> Result<Opened, DiskError> {
    let Known {
        stamp,
        tables,
        replay,
    } = claim(&connection, known).await?;
    let disk = Disk {
        connection,
        epoch: stamp.epoch,
        durability,
        writing: Cell::new(false),
        fault: Cell::default(),
        delayed: Cell::default(),
    };
    Ok(Opened {
        disk,
        tables,
        replay,
    })
}

/// Opens a second connection beside the host's. Returns `None` if there is no such database.
async fn existing(cluster: &str, node: u64) -> Result<Option<Connection>, DiskError> {
    Connection::open_existing(&database_name(cluster, node)).await
}

/// Raises the epoch, then reads what earlier hosts can no longer add to. The read transaction includes the
/// epoch's store, so it begins only when the new epoch is stored. It is read-only, so it doesn't block a
/// successor that reads the log at the same time.
///
/// The new epoch needn't be flushed. A crash that loses it also ends every host that has the old epoch, and
/// the first batch flushes everything written before it.
async fn claim(connection: &Connection, known: Known) -> Result<Known, DiskError> {
    let raising = connection.write(&[OWNER], Durability::Relaxed)?;
    let reading = connection.read([WAL, SNAPSHOTS, OWNER])?;
    let raised = async {
        let epoch = raise_epoch(&raising).await?;
        idb::commit(raising).await?;
        Ok::<_, DiskError>(epoch)
    };
    // A failed commit doesn't matter here, because the data has been read.
    let read = known.completed(&reading, Stamp::before);
    let (ours, known) = try_join(raised, read).await?;
    match known.stamp.epoch {
        found if found == ours => Ok(known),
        // Another host has already taken over.
        found => Err(DiskError::LostEpoch { ours, found }),
    }
}

/// Returns the new epoch. It counts only once the transaction is complete.
async fn raise_epoch(transaction: &TransactionRef<'_>) -> Result<u64, DiskError> {
    let owner = transaction.object_store(OWNER)?;
    let epoch = read_epoch(&owner)?.await?.map_or(Ok(0), whole)? + 1;
    let _raised = owner.put(key(epoch)).with_key(EPOCH).primitive()?;
    Ok(epoch)
}

impl Disk {
    pub fn epoch(&self) -> u64 {
        self.epoch
    }

    /// Reads everything that is stored.
    ///
    /// # Errors
    /// The browser's.
    pub async fn tables(&self) -> Result<Tables, DiskError> {
        reader::tables_of(&self.connection).await
    }

    /// Makes this disk fail or slow down from the next transaction on. `DiskFault::default()` ends that, and releases a
    /// write that is being delayed.
    pub fn set_fault(&self, fault: DiskFault) {
        self.fault.set(fault);
        if let Some(delayed) = self.delayed.take() {
            delayed.abort();
        }
    }

    pub fn fault(&self) -> DiskFault {
        self.fault.get()
    }

    /// Writes a batch in one transaction. Returns once the browser has reported it complete; with strict
    /// durability, it is flushed by then. Only one batch may be written at a time. If the future is dropped,
    /// the outcome is unknown and the disk accepts no more writes.
    ///
    /// # Errors
    /// After `LostEpoch` and `Closed`, every further write fails with the same error. After any other error,
    /// the same batch may be tried again. If the browser aborted it, this has already been done.
    pub async fn write(&self, batch: &WriteBatch) -> Result<(), DiskError> {
        let has_snapshot = batch.snapshot.is_some() || batch.drop_snapshots_below.is_some();
        let stores = if has_snapshot { STORES } else { LOG_STORES };
        self.change(stores, |it| put_all(it, batch)).await
    }

    /// Empties the disk, for a node that starts afresh under an id that was used before.
    ///
    /// # Errors
    /// As [`Disk::write`].
    pub async fn clear(&self) -> Result<(), DiskError> {
        self.change(STORES, clear_all).await
    }

    async fn change(
        &self,
        stores: &'static [&'static str],
        requests: impl Requests,
    ) -> Result<(), DiskError> {
        if let Some(error) = self.connection.ended() {
            return Err(error);
        }
        if self.writing.replace(true) {
            return Err(DiskError::Other("a write is under way already".into()));
        }
        let changed = self.insist(stores, requests).await;
        self.writing.set(false);
        if let Err(error @ (DiskError::LostEpoch { .. } | DiskError::Closed)) = &changed {
            self.connection.end(error.clone());
        }
        changed
    }

    async fn insist(
        &self,
        stores: &'static [&'static str],
        requests: impl Requests,
    ) -> Result<(), DiskError> {
        for wait in RETRIES_MS {
            match self.transact(stores, &requests).await {
                Err(error) if error.is_passing() => TimeoutFuture::new(wait).await,
                outcome => return outcome,
            }
        }
        self.transact(stores, &requests).await
    }

    async fn transact(
        &self,
        stores: &'static [&'static str],
        requests: &impl Requests,
    ) -> Result<(), DiskError> {
        if self.fault.get().delay_ms > 0.0 {
            self.delay().await;
        }
        let transaction = self.connection.write(stores, self.durability)?;
        // Issue all requests at once, the epoch's first. Nothing is committed before the epoch has been
        // checked.
        let owner = transaction.object_store(OWNER)?;
        let found = read_epoch(&owner)?;
        requests(&transaction)?;
        let found = found.await?.map_or(Ok(0), whole)?;
        let refusal = if found == self.epoch {
            self.take_fault()
        } else {
            let ours = self.epoch;
            Some(DiskError::LostEpoch { ours, found })
        };
        match refusal {
            None => idb::commit(transaction).await,
            // Aborting fails only if the browser has already aborted the transaction.
            Some(refusal) => match transaction.abort().await {
                Ok(()) | Err(_) => Err(refusal),
            },
        }
    }

    /// Waits for the injected delay, which can change in the meantime.
    async fn delay(&self) {
        let began_ms = ticking_ms();
        loop {
            let left_ms = began_ms + self.fault.get().delay_ms - ticking_ms();
            let (timer, handle) = abortable(TimeoutFuture::new(
                left_ms.ceil().min(f64::from(i32::MAX)) as u32,
            ));
            self.delayed.set(Some(handle));
            if timer.await.is_ok() {
                return;
            }
        }
    }

    /// The injected error for the current transaction, if any.
    fn take_fault(&self) -> Option<DiskError> {
        let mut fault = self.fault.get();
        if fault.full {
            return Some(DiskError::Filled);
        }
        fault.fail_next = fault.fail_next.checked_sub(1)?;
        self.fault.set(fault);
        Some(DiskError::Aborted("the disk was told to fail".into()))
    }

    /// Why the disk can't be used any more.
    pub fn ended(&self) -> Option<DiskError> {
        self.connection.ended()
    }

    /// Calls back once if the database is closed by anyone but its owner, or if this host finds that it has
    /// lost its epoch. Calls back immediately if that has already happened.
    pub fn on_closed(&self, callback: impl FnOnce(&DiskError) + 'static) {
        self.connection.on_end(callback);
    }

    /// Closes the database. A write in progress still finishes. Dropping the disk does the same.
    pub fn close(&self) {
        self.connection.close();
    }
}

/// Issues the requests of one transaction. Called again for each retry.
trait Requests: Fn(&Transaction<'_>) -> Result<(), Error> {}

impl<F: Fn(&Transaction<'_>) -> Result<(), Error>> Requests for F {}

/// Issues a batch's requests in the order of [`Tables::write`]. Records are added, not put, so a record that
/// already exists causes an error and isn't overwritten.
fn put_all(transaction: &Transaction<'_>, batch: &WriteBatch) -> Result<(), Error> {
    let wal = transaction.object_store(WAL)?;
    if let Some((index, bytes)) = &batch.snapshot {
        let snapshots = transaction.object_store(SNAPSHOTS)?;
        let bytes = Uint8ArraySlice::new(bytes);
        let _put = snapshots.put(bytes).with_key(key(*index)).primitive()?;
    }
    if let Some(from) = batch.folds_from {
        let folded = KeyRange::Bound(key(from), false, key(batch.seq), true);
        let _deleted = wal.delete::<f64, _>(folded).primitive()?;
    }
    let bytes = Uint8ArraySlice::new(&batch.record);
    let _added = wal.add(bytes).with_key(key(batch.seq)).primitive()?;
    if let Some(seq) = batch.drop_records_below {
        let _deleted = wal.delete::<f64, _>(below(seq)).primitive()?;
    }
    if let Some(index) = batch.drop_snapshots_below {
        let snapshots = transaction.object_store(SNAPSHOTS)?;
        let _deleted = snapshots.delete::<f64, _>(below(index)).primitive()?;
    }
    Ok(())
}

fn clear_all(transaction: &Transaction<'_>) -> Result<(), Error> {
    for store in [WAL, SNAPSHOTS] {
        let _cleared = transaction.object_store(store)?.clear()?;
    }
    read_ahead::note_rewritten(transaction)
}

type EpochRequest = indexed_db_futures::future::BasicRequest<Option<f64>>;

fn read_epoch(owner: &ObjectStore<'_>) -> Result<EpochRequest, Error> {
    owner.get::<f64, &str, _>(EPOCH).primitive()
}

fn below(number: u64) -> KeyRange<f64> {
    KeyRange::UpperBound(key(number), true)
}
