//! Keeps a cluster's [`Ledger`] beside its record, so that it outlives the nodes' disks.

use indexed_db_futures::prelude::*;
use indexed_db_futures::transaction::TransactionRef;
use wasm_bindgen::JsValue;

use crate::disk::Durability;
use crate::error::DiskError;
use crate::idb::{self, Connection};
use crate::registry::record::{self, META, STORES};
use crate::registry::{RegistryError, database_name};
use model::ledger::Ledger;

const KEY: &str = "ledger";

/// # Errors
/// The browser's, or `Unreadable`.
pub async fn read(cluster: &str) -> Result<Ledger, DiskError> {
    let connection = Connection::open(&database_name(cluster), STORES).await?;
    let transaction = connection.read([META])?;
    let ledger = get(&transaction).await?;
    idb::commit(transaction).await?;
    Ok(ledger)
}

/// Reads, changes and writes the ledger in one strict transaction, and returns it.
///
/// # Errors
/// `NoSuchCluster` unless the cluster has this identity; storage errors.
pub async fn change(
    cluster: &str,
    identity: u64,
    change: &dyn Fn(&mut Ledger),
) -> Result<Ledger, RegistryError> {
    let connection = Connection::open(&database_name(cluster), STORES).await?;
    let transaction = connection.write(&[META], Durability::Strict)?;
    if record::get(&transaction)
        .await?
        .is_none_or(|record| record.identity != identity)
    {
        return Err(RegistryError::NoSuchCluster);
    }
    let mut ledger = get(&transaction).await?;
    let revision = ledger.revision + 1;
    change(&mut ledger);
    ledger.revision = revision;
    put(&transaction, &ledger)?;
    idb::commit(transaction).await?;
    Ok(ledger)
}

async fn get(transaction: &TransactionRef<'_>) -> Result<Ledger, DiskError> {
    let meta = transaction.object_store(META)?;
    match meta.get::<JsValue, &str, _>(KEY).primitive()?.await? {
        Some(stored) => serde_wasm_bindgen::from_value(stored).map_err(unreadable),
        None => Ok(Ledger::default()),
    }
}

fn put(transaction: &TransactionRef<'_>, ledger: &Ledger) -> Result<(), DiskError> {
    let value = serde_wasm_bindgen::to_value(ledger).map_err(unreadable)?;
    let _put = transaction
        .object_store(META)?
        .put(value)
        .with_key(KEY)
        .primitive()?;
    Ok(())
}

fn unreadable(error: serde_wasm_bindgen::Error) -> DiskError {
    DiskError::Unreadable(error.to_string())
}
