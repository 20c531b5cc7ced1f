//! Wipes, damages or deletes a node's disk on purpose, without its host.

use indexed_db_futures::prelude::*;
use indexed_db_futures::transaction::TransactionRef;
use indexed_db_futures::typed_array::Uint8ArraySlice;
use tabraft::wal::{Record, Snapshot};
use wasm_bindgen::JsValue;

use super::read_ahead::note_rewritten;
use super::rows::{bytes_of, key, whole};
use super::{DiskError, OWNER, SNAPSHOTS, WAL, clear_all, database_name, existing, raise_epoch};
use crate::idb;
use model::{Place, Stored};

/// Empties a node's disk and raises its epoch in one transaction. This fences a host that has it open, so
/// it can't write into the emptied tables. The database itself stays, because its epoch must not start again.
/// A missing database isn't created.
///
/// # Errors
/// As [`open`](super::open).
pub async fn wipe(cluster: &str, node: u64) -> Result<(), DiskError> {
    let Some(connection) = existing(cluster, node).await? else {
        return Ok(());
    };
    let (transaction, _) = connection
        .read_then_write(&[WAL, SNAPSHOTS, OWNER], raise_epoch)
        .await?;
    clear_all(&transaction)?;
    idb::commit(transaction).await
}

/// Flips one bit of a record or a snapshot and returns its key. A host doesn't notice until it reads its disk
/// again. Data that is already damaged isn't changed, because a second flip could repair it.
///
/// # Errors
/// `Nothing` if there is no such record or snapshot; otherwise as [`open`](super::open).
pub async fn corrupt(
    cluster: &str,
    node: u64,
    what: Stored,
    place: Place,
) -> Result<u64, DiskError> {
    let store = match what {
        Stored::Wal => WAL,
        Stored::Snapshot => SNAPSHOTS,
    };
    let connection = existing(cluster, node).await?.ok_or(DiskError::Nothing)?;
    let read = async |transaction: &TransactionRef<'_>| {
        let rows = transaction.object_store(store)?;
        let keys = rows.get_all_keys::<f64>().primitive()?.await?;
        let keys = keys.collect::<Result<Vec<_>, _>>()?;
        let chosen = match place {
            Place::Last => keys.last(),
            // Of two rows, this takes the first one, so that it differs from `Last`.
            Place::Middle => keys.get((keys.len() / 2).min(keys.len().saturating_sub(2))),
        };
        let chosen = whole(*chosen.ok_or(DiskError::Nothing)?)?;
        let value = rows
            .get::<JsValue, f64, _>(key(chosen))
            .primitive()?
            .await?;
        Ok::<_, DiskError>((chosen, value.map(bytes_of).unwrap_or_default()))
    };
    let (transaction, (chosen, mut bytes)) =
        connection.read_then_write(&[store, OWNER], read).await?;
    let is_whole = match what {
        Stored::Wal => Record::decode(&bytes).is_ok(),
        Stored::Snapshot => Snapshot::decode(&bytes).is_ok(),
    };
    if is_whole {
        let middle = bytes.len() / 2;
        bytes[middle] ^= 0x10;
        let bytes = Uint8ArraySlice::new(&bytes);
        let rows = transaction.object_store(store)?;
        let _put = rows.put(bytes).with_key(key(chosen)).primitive()?;
        note_rewritten(&transaction)?;
    }
    idb::commit(transaction).await?;
    Ok(chosen)
}

/// Deletes a node's database with its epoch. If a host has it open, its connection is closed.
///
/// # Errors
/// `Unavailable`, or `Blocked` if a tab still has the database open. It is then deleted when that tab wakes
/// up or ends.
pub async fn destroy(cluster: &str, node: u64) -> Result<(), DiskError> {
    idb::delete(&database_name(cluster, node)).await
}
