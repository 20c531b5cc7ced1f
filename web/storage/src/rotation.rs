//! Makes the browser start a new log file, in case a kill has torn the end of the old one.
//!
//! Chromium keeps the databases of an origin in one LevelDB. LevelDB writes each log record as a header
//! followed by its contents. If the browser is killed between the two, the log file ends with a header
//! without contents. The next start correctly ignores this header, but then appends to the same file
//! (`reuse_logs`). The start after that reads the appended data as the missing contents and finds a wrong
//! checksum. Chromium then deletes every database of the origin, and so all nodes at once.
//!
//! LevelDB begins a new file after 4 MiB. So the first page of an origin writes that much and deletes it
//! again. After that, nothing follows a torn end.
//!
//! Other browsers keep IndexedDB in SQLite, where this isn't needed. So does Chromium for origins that first
//! stored something after it had switched to SQLite, even in old profiles. No API reveals which one an origin
//! uses, but the order of transactions does: see [`runs_two_writers`].

use std::pin::pin;

use futures_util::future::{Either, select};
use indexed_db_futures::prelude::*;
use js_sys::{Reflect, Uint8Array};
use wasm_bindgen::JsValue;

use super::error::DiskError;
use super::idb::{self, Connection};
use browser::lock;
use model::protocol::names::{ROTATED_LOCK, ROTATING_LOCK, ROTATION_DATABASE};
use model::settings::Durability;

const STORE: &str = "bytes";
/// A second store, for a transaction that is independent of those on the first.
const OTHER: &str = "other";
const STORES: &[&str] = &[STORE, OTHER];
const KEY: &str = "bytes";
/// How many requests of one transaction to wait for before the other transaction must have its first result.
/// LevelDB needs one or two; SQLite answers this many in about 15 ms.
const ROUNDS: usize = 50;
/// Small enough that Chromium doesn't store the value in a separate file.
const VALUE_BYTES: usize = 48 * 1024;
const VALUES_A_TRANSACTION: usize = 8;
/// Writes slightly more than LevelDB's 4 MiB.
const TRANSACTIONS: usize = 12;

/// Makes Chromium begin a new log file, unless a page that is still open has seen that done. Other browsers return at once.
///
/// # Errors
/// Lock or storage errors. Existing data is then only as safe as the browser keeps it.
pub async fn ensure_new_log() -> Result<(), RotationError> {
    if !is_chromium() {
        return Ok(());
    }
    // If the page that has this lock fails or closes, the next one tries.
    let _turn = lock::acquire(ROTATING_LOCK, lock::Mode::Wait).await?;
    let unheld = lock::acquire(ROTATED_LOCK, lock::Mode::IfAvailable).await?;
    if unheld.is_some() {
        leave_log_behind().await?;
    }
    drop(unheld);
    let rotated = lock::acquire(ROTATED_LOCK, lock::Mode::Shared).await?;
    // The browser releases the lock when the page ends.
    std::mem::forget(rotated);
    Ok(())
}

#[derive(Debug, thiserror::Error)]
pub enum RotationError {
    #[error(transparent)]
    Lock(#[from] lock::LockError),
    #[error(transparent)]
    Storage(#[from] DiskError),
}

/// Detects Chromium by `dataLoss`, a property that only its IndexedDB has. It reports such deletions.
fn is_chromium() -> bool {
    let tells = |it: JsValue| {
        let prototype = Reflect::get(&it, &"prototype".into())?;
        Reflect::has(&prototype, &"dataLoss".into())
    };
    let event = Reflect::get(&js_sys::global(), &"IDBVersionChangeEvent".into());
    event.and_then(tells).unwrap_or(false)
}

async fn leave_log_behind() -> Result<(), DiskError> {
    let connection = Connection::open(ROTATION_DATABASE, STORES).await?;
    // If an earlier build was interrupted, the database may have only one store. This causes an error. Then
    // write the data anyway, which does no harm.
    if runs_two_writers(&connection).await.unwrap_or(true) {
        begin_new_log(&connection).await?;
    }
    connection.close();
    idb::delete(ROTATION_DATABASE).await
}

/// Whether two transactions that write to different stores of a database can run at the same time. They can
/// in Chromium's LevelDB, but SQLite allows only one writer. This test writes nothing.
async fn runs_two_writers(connection: &Connection) -> Result<bool, DiskError> {
    let first = connection.write(&[STORE], Durability::Relaxed)?;
    let second = connection.write(&[OTHER], Durability::Relaxed)?;
    let bytes = first.object_store(STORE)?;
    let other = second.object_store(OTHER)?;
    let mut answer = pin!(other.get::<JsValue, &str, _>(KEY).primitive()?);
    // The first transaction stays open as long as it has requests.
    for _ in 0..ROUNDS {
        let round = pin!(bytes.get::<JsValue, &str, _>(KEY).primitive()?);
        match select(answer.as_mut(), round).await {
            Either::Left((answered, _)) => return answered.map(|_| true).map_err(DiskError::from),
            Either::Right((answered, _)) => drop(answered?),
        }
    }
    Ok(false)
}

async fn begin_new_log(connection: &Connection) -> Result<(), DiskError> {
    // Random bytes, because these can't be compressed.
    let mut bytes = vec![0; VALUE_BYTES];
    getrandom::getrandom(&mut bytes)
        .map_err(|error| DiskError::Other(format!("no random numbers: {error}")))?;
    let value: JsValue = Uint8Array::from(&bytes[..]).into();
    for _ in 0..TRANSACTIONS {
        let transaction = connection.write(&[STORE], Durability::Relaxed)?;
        let store = transaction.object_store(STORE)?;
        for _ in 0..VALUES_A_TRANSACTION {
            let _put = store.put(&value).with_key(KEY).primitive()?;
        }
        idb::commit(transaction).await?;
    }
    Ok(())
}
