//! The archive's database. It has the stores of a node's disk, and more keys in `owner`.

use std::cell::RefCell;
use std::rc::Rc;

use browser::clock::wall_ms;
use indexed_db_futures::prelude::*;
use indexed_db_futures::transaction::TransactionRef;
use model::ApiError;
use model::archive::{ARCHIVE, Head, Owner, Request, Response, Storage, Swap, is_damaged};
use model::cluster::state::ClusterRecord;
use tabraft::wal::{Tables, WriteBatch};

use super::archive_owner::{self as owner, BROKEN, DAMAGED, HEAD, LAST_ENTRY, VERIFIED};
use super::rows::{self, key};
use super::{DiskError, Durability, LOG_STORES, OWNER, STORES, clear_all, database_name, put_all};
use crate::idb::{self, Connection};
use crate::registry::record;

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

    /// Also works while the archive is broken.
    pub async fn look(&self) -> Result<Owner, DiskError> {
        self.connection()
            .await?
            .read_at_once([OWNER], owner::request)
            .await?
            .await
    }

    pub async fn set_broken(&self, is_broken: bool) -> Result<(), DiskError> {
        let connection = self.connection().await?;
        let transaction = connection.write(&[OWNER], Durability::Strict)?;
        owner::put(&transaction, BROKEN, is_broken.into())?;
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

    /// Reads and checks all rows, and stores the result for all nodes and pages.
    pub async fn verify(&self) -> Result<(Owner, Tables), DiskError> {
        let connection = self.connection().await?;
        let (found, tables) =
            match rows::read_at_once(&connection, Tables::default(), owner::request).await {
                Err(DiskError::Unreadable(_)) => {
                    (self.look().await?, rows::read_each(&connection).await?)
                }
                read => read?,
            };
        let mut found = unless_broken(found)?;
        // A leader would overwrite rows that count as damaged.
        tables.check_versions().map_err(|_| DiskError::Newer)?;
        let damaged = found
            .head
            .clone()
            .filter(|head| is_damaged(Some(head), &tables));
        let store = async {
            let transaction = connection.write(&[OWNER], Durability::Strict)?;
            match &damaged {
                Some(head) => owner::put_head(&transaction, DAMAGED, head)?,
                None => owner::put(&transaction, VERIFIED, wall_ms().into())?,
            }
            idb::commit(transaction).await
        };
        // The disk may be full. The others then verify it themselves.
        _ = store.await;
        found.damaged = damaged.or(found.damaged);
        Ok((found, tables))
    }

    async fn swap(&self, swap: &Swap) -> Result<Owner, DiskError> {
        let replaces_all = swap
            .batch
            .as_ref()
            .is_some_and(|batch| batch.snapshot.is_some());
        let connection = self.connection().await?;
        let stores = if replaces_all { STORES } else { LOG_STORES };
        let read = async |transaction: &TransactionRef<'_>| {
            unless_broken(owner::request(transaction)?.await?)
        };
        let (transaction, mut found) = connection.read_then_write(stores, read).await?;
        if found.head != swap.expected {
            return Ok(found);
        }
        if replaces_all {
            clear_all(&transaction)?;
        }
        if let Some(batch) = &swap.batch {
            put_all(&transaction, batch)?;
        }
        owner::put_head(&transaction, HEAD, &swap.head)?;
        if let Some((index, term)) = swap.last_entry {
            owner::put(
                &transaction,
                LAST_ENTRY,
                js_sys::Array::of2(&key(index).into(), &key(term).into()).into(),
            )?;
        }
        idb::commit(transaction).await?;
        found.apply(swap);
        Ok(found)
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
        let found = match request {
            Request::ReadHead => unless_broken(self.look().await?)?,
            Request::Swap(swap) => self.swap(swap).await?,
            Request::Verify => self.verify().await?.0,
        };
        Ok(found.response(wall_ms()))
    }

    async fn read(&self) -> Result<(Option<Head>, Tables), ApiError> {
        let (found, tables) = self.verify().await?;
        Ok((found.head, tables))
    }

    /// No host has this disk yet, so it needs no epoch.
    async fn write_disk(&self, node: u64, batch: WriteBatch) -> Result<(), ApiError> {
        let connection = Connection::open(&database_name(&self.cluster, node), STORES).await?;
        let transaction = connection.write(STORES, Durability::Strict)?;
        put_all(&transaction, &batch).map_err(DiskError::from)?;
        Ok(idb::commit(transaction).await?)
    }
}

fn unless_broken(found: Owner) -> Result<Owner, DiskError> {
    if found.is_broken {
        Err(DiskError::Broken)
    } else {
        Ok(found)
    }
}
