//! Keeps a cluster's [`Ledger`] beside its record, so that it outlives the nodes' disks. The notes of what to undo are
//! there too, because a killed browser loses its last changes to `localStorage`.

use std::cell::RefCell;
use std::rc::Rc;

use indexed_db_futures::prelude::*;
use indexed_db_futures::transaction::TransactionRef;
use wasm_bindgen::JsValue;

use crate::error::DiskError;
use crate::idb::{self, Connection};
use crate::registry::record::{self, META, STORES};
use crate::registry::{RegistryError, database_name};
use model::experiments::ledger::Ledger;
use model::experiments::ledger::deaths::Deaths;
use model::experiments::ledger::writes::Writes;
use model::experiments::measure::undo::Undo;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// A part of the ledger that is stored under a key of its own.
pub trait Row: Default + Serialize + DeserializeOwned {
    const KEY: &str;
}

impl Row for Ledger {
    const KEY: &str = "ledger";
}

impl Row for Writes {
    const KEY: &str = "writes";
}

impl Row for Undo {
    const KEY: &str = "undo";
}

impl Row for Deaths {
    const KEY: &str = "deaths";
}

/// The experiment whose faults are yet to be undone.
#[derive(Default, Serialize, Deserialize)]
pub struct Experiment {
    pub title: Option<String>,
}

impl Row for Experiment {
    const KEY: &str = "experiment";
}

/// # Errors
/// The browser's, or `Unreadable`.
pub async fn read<T: Row>(cluster: &str) -> Result<T, DiskError> {
    let connection = Connection::open(&database_name(cluster), STORES).await?;
    decode(connection.get(META, T::KEY).await?)
}

/// Reads, changes and writes a row in one strict transaction, and returns it.
///
/// # Errors
/// `NoSuchCluster` unless the cluster has this identity; storage errors.
pub async fn change<T: Row>(
    cluster: &str,
    identity: u64,
    change: &dyn Fn(&mut T),
) -> Result<T, RegistryError> {
    let connection = Connection::open(&database_name(cluster), STORES).await?;
    change_in(&connection, identity, change).await
}

/// Keeps the database open between frequent changes.
#[derive(Default)]
pub struct Writer(RefCell<Option<Rc<Connection>>>);

impl Writer {
    /// # Errors
    /// As [`change`].
    pub async fn change<T: Row>(
        &self,
        cluster: &str,
        identity: u64,
        change: &dyn Fn(&mut T),
    ) -> Result<T, RegistryError> {
        let open = self.0.borrow().clone();
        let connection = match open.filter(|connection| connection.ended().is_none()) {
            Some(connection) => connection,
            None => Rc::new(Connection::open(&database_name(cluster), STORES).await?),
        };
        self.0.replace(Some(connection.clone()));
        change_in(&connection, identity, change)
            .await
            .inspect_err(|_| self.close())
    }

    pub fn close(&self) {
        self.0.take();
    }
}

async fn change_in<T: Row>(
    connection: &Connection,
    identity: u64,
    change: &dyn Fn(&mut T),
) -> Result<T, RegistryError> {
    let read = async |transaction: &TransactionRef<'_>| {
        let record = record::get(transaction).await?;
        if record.is_none_or(|record| record.identity != identity) {
            return Err(RegistryError::NoSuchCluster);
        }
        let stored = idb::request_value(transaction, META, T::KEY.into())?.await?;
        Ok(decode(stored)?)
    };
    let (transaction, mut ledger) = connection.read_then_write(&[META], read).await?;
    change(&mut ledger);
    put(&transaction, &ledger)?;
    idb::commit(transaction).await?;
    Ok(ledger)
}

fn decode<T: Row>(stored: JsValue) -> Result<T, DiskError> {
    let row: Option<T> = serde_wasm_bindgen::from_value(stored).map_err(unreadable)?;
    Ok(row.unwrap_or_default())
}

fn put<T: Row>(transaction: &TransactionRef<'_>, ledger: &T) -> Result<(), DiskError> {
    let value = serde_wasm_bindgen::to_value(ledger).map_err(unreadable)?;
    let _put = transaction
        .object_store(META)?
        .put(value)
        .with_key(T::KEY)
        .primitive()?;
    Ok(())
}

fn unreadable(error: serde_wasm_bindgen::Error) -> DiskError {
    DiskError::Unreadable(error.to_string())
}
