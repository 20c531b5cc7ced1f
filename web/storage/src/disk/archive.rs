//! The archive's database. It has the stores of a node's disk, and two more keys in `owner`.

use std::cell::RefCell;
use std::future::ready;
use std::rc::Rc;

use futures_util::future::try_join;
use indexed_db_futures::prelude::*;
use indexed_db_futures::transaction::TransactionRef;
use indexed_db_futures::typed_array::Uint8ArraySlice;
use model::ApiError;
use model::archive::{ARCHIVE, Head, Request, Response, Storage, Swap, is_damaged};
use model::cluster::ClusterRecord;
use tabraft::wal::{Tables, WriteBatch};
use wasm_bindgen::JsValue;

use super::reader::all_keys;
use super::rows::{self, Row, Snapshots, bytes_of, key};
use super::{
    DiskError, Durability, LOG_STORES, OWNER, SNAPSHOTS, STORES, WAL, clear_all, database_name,
    put_all,
};
use crate::idb::{self, Connection};
use crate::registry::record;

const HEAD: &str = "head";
/// While this is true, nodes and restores can't use the archive.
const BROKEN: &str = "broken";

/// Opens the database when it is first used, and again if it was deleted.
pub struct ArchiveDisk {
    cluster: String,
    connection: RefCell<Option<Rc<Connection>>>,
}

impl ArchiveDisk {
    pub fn new(cluster: &str) -> Self {
        Self {
            cluster: cluster.to_owned(),
            connection: RefCell::default(),
        }
    }

    pub(crate) async fn existing(cluster: &str) -> Result<Option<Self>, DiskError> {
        Ok(idb::exists(&database_name(cluster, ARCHIVE))
            .await?
            .then(|| Self::new(cluster)))
    }

    async fn connection(&self) -> Result<Rc<Connection>, DiskError> {
        if let Some(open) = self
            .connection
            .borrow()
            .clone()
            .filter(|connection| connection.ended().is_none())
        {
            return Ok(open);
        }
        let opened =
            Rc::new(Connection::open(&database_name(&self.cluster, ARCHIVE), STORES).await?);
        self.connection.replace(Some(opened.clone()));
        Ok(opened)
    }

    /// The head, and whether the archive is broken.
    pub async fn look(&self) -> Result<(Option<Head>, bool), DiskError> {
        let connection = self.connection().await?;
        let transaction = connection.read([OWNER])?;
        read_owner(&transaction).await
    }

    pub async fn set_broken(&self, is_broken: bool) -> Result<(), DiskError> {
        let connection = self.connection().await?;
        let transaction = connection.write(&[OWNER], Durability::Strict)?;
        let _put = transaction
            .object_store(OWNER)?
            .put(is_broken)
            .with_key(BROKEN)
            .primitive()?;
        idb::commit(transaction).await
    }

    /// Makes it like a new database.
    pub async fn wipe(&self) -> Result<(), DiskError> {
        let connection = self.connection().await?;
        let transaction = connection.write(STORES, Durability::Strict)?;
        let _cleared = transaction.object_store(OWNER)?.clear()?;
        clear_all(&transaction)?;
        idb::commit(transaction).await
    }

    /// Makes it count as lost. Its rows stay until a leader fills it.
    pub(crate) async fn delete_head(&self) -> Result<(), DiskError> {
        let connection = self.connection().await?;
        let transaction = connection.write(&[OWNER], Durability::Strict)?;
        let _deleted = transaction
            .object_store(OWNER)?
            .delete::<&str, _>(HEAD)
            .primitive()?;
        idb::commit(transaction).await
    }

    async fn read_all(&self) -> Result<(Option<Head>, Tables), DiskError> {
        let connection = self.connection().await?;
        let transaction = connection.read([WAL, SNAPSHOTS, OWNER])?;
        let head = unless_broken(read_owner(&transaction).await?)?;
        match rows::read(
            &transaction,
            Snapshots::All,
            Tables::default(),
            ready(Ok(true)),
        )
        .await
        {
            Err(DiskError::Unreadable(_)) => Ok((
                head,
                Tables {
                    records: read_each(&connection, WAL).await?,
                    snapshots: read_each(&connection, SNAPSHOTS).await?,
                },
            )),
            tables => Ok((head, tables?)),
        }
    }

    async fn swap(&self, swap: &Swap) -> Result<Option<Head>, DiskError> {
        let replaces_all = swap
            .batch
            .as_ref()
            .is_some_and(|batch| batch.snapshot.is_some());
        let connection = self.connection().await?;
        let transaction = connection.write(
            if replaces_all { STORES } else { LOG_STORES },
            Durability::Strict,
        )?;
        let found = unless_broken(read_owner(&transaction).await?)?;
        if found != swap.expected {
            return Ok(found);
        }
        if replaces_all {
            clear_all(&transaction)?;
        }
        if let Some(batch) = &swap.batch {
            put_all(&transaction, batch)?;
        }
        let head = swap.head.encode();
        let _put = transaction
            .object_store(OWNER)?
            .put(Uint8ArraySlice::new(&head))
            .with_key(HEAD)
            .primitive()?;
        idb::commit(transaction).await?;
        Ok(Some(swap.head.clone()))
    }
}

impl Storage for ArchiveDisk {
    async fn change_record<T>(
        &self,
        change: impl FnOnce(&mut ClusterRecord) -> Result<T, ApiError>,
    ) -> Result<T, ApiError> {
        Ok(record::change(&self.cluster, |record| Ok(change(record)?)).await?)
    }

    async fn transact(&self, request: &Request) -> Result<Response, ApiError> {
        let head = match request {
            Request::ReadHead => unless_broken(self.look().await?)?,
            Request::Swap(swap) => self.swap(swap).await?,
            Request::Verify => {
                let (head, tables) = self.read_all().await?;
                return Ok(Response {
                    is_damaged: is_damaged(head.as_ref(), &tables),
                    head,
                });
            }
        };
        Ok(Response {
            head,
            is_damaged: false,
        })
    }

    async fn read(&self) -> Result<(Option<Head>, Tables), ApiError> {
        Ok(self.read_all().await?)
    }

    /// No host has this disk yet, so it needs no epoch.
    async fn write_disk(&self, node: u64, batch: WriteBatch) -> Result<(), ApiError> {
        let connection = Connection::open(&database_name(&self.cluster, node), STORES).await?;
        let transaction = connection.write(STORES, Durability::Strict)?;
        put_all(&transaction, &batch).map_err(DiskError::from)?;
        Ok(idb::commit(transaction).await?)
    }
}

/// A large row whose file is gone has no bytes, and so counts as damaged. Reading it aborts its transaction.
async fn read_each(connection: &Connection, store: &str) -> Result<Vec<Row>, DiskError> {
    let keys = all_keys(&connection.read([store])?.object_store(store)?).await?;
    let mut found = Vec::new();
    for at in keys {
        let transaction = connection.read([store])?;
        let value = transaction
            .object_store(store)?
            .get::<JsValue, f64, _>(key(at))
            .primitive()?
            .await;
        found.push(match value.map_err(DiskError::from) {
            Err(DiskError::Unreadable(_)) => (at, Vec::new()),
            value => (at, value?.map(bytes_of).unwrap_or_default()),
        });
    }
    Ok(found)
}

async fn read_owner(transaction: &TransactionRef<'_>) -> Result<(Option<Head>, bool), DiskError> {
    let owner = transaction.object_store(OWNER)?;
    let get = |key| owner.get::<JsValue, &str, _>(key).primitive();
    let (head, broken) = try_join(get(HEAD)?, get(BROKEN)?).await?;
    Ok((
        Head::decode(&head.map(bytes_of).unwrap_or_default()).map_err(|_| DiskError::Newer)?,
        broken.is_some_and(|value| value.is_truthy()),
    ))
}

fn unless_broken((head, is_broken): (Option<Head>, bool)) -> Result<Option<Head>, DiskError> {
    if is_broken {
        Err(DiskError::Broken)
    } else {
        Ok(head)
    }
}
