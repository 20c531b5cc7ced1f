//! The record's content, how it is stored and how it is changed.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use indexed_db_futures::prelude::*;
use indexed_db_futures::transaction::TransactionRef;
use serde::{Deserialize, Serialize};
use tabraft::wire::NodeId;
use wasm_bindgen::JsValue;

use super::remote::{self, Remote};
use super::{RegistryError, database_name};
use crate::disk::Durability;
use crate::error::DiskError;
use crate::idb::{self, Connection};
use browser::lock::{self, Mode};
pub use model::cluster::state::{ArchiveRecord, ClusterRecord};

pub(crate) const META: &str = "meta";
pub(crate) const STORES: &[&str] = &[META];
const RECORD: &str = "cluster";
const VERSION: u32 = 2;
/// Builds that know no archive must refuse a cluster that has one, or it would fall behind.
const ARCHIVE_VERSION: u32 = 3;

/// Returns the record, if the cluster is complete.
pub(super) fn completed(record: ClusterRecord) -> Result<ClusterRecord, RegistryError> {
    match (record.complete, record.restoring) {
        (true, _) => Ok(record),
        (false, true) => Err(RegistryError::IncompleteRestore),
        (false, false) => Err(RegistryError::NoSuchCluster),
    }
}

/// The record as it is stored: a plain object that is readable in the developer tools. The identity is 16 hex
/// digits, because JavaScript numbers can't hold it exactly.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Stored {
    version: u32,
    identity: String,
    members: Vec<NodeId>,
    joining: Vec<NodeId>,
    removed: Vec<NodeId>,
    stopped: Vec<NodeId>,
    #[serde(default)]
    unconfirmed: Vec<NodeId>,
    removals: Vec<Removal>,
    next_id: NodeId,
    restoring: bool,
    complete: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    archive: Option<ArchiveRecord>,
    /// A build that ignores this field flushes every write, so the field needs no new version.
    #[serde(default)]
    durability: Durability,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    successors: Vec<(NodeId, NodeId)>,
}

#[derive(Serialize, Deserialize)]
struct Removal {
    id: NodeId,
    index: u64,
}

impl From<&ClusterRecord> for Stored {
    fn from(record: &ClusterRecord) -> Self {
        let removals = record.removals.iter();
        Self {
            version: if record.archive.is_some() {
                ARCHIVE_VERSION
            } else {
                VERSION
            },
            identity: format!("{:016x}", record.identity),
            members: record.members.clone(),
            joining: record.joining.clone(),
            removed: record.removed.clone(),
            stopped: record.stopped.clone(),
            unconfirmed: record.unconfirmed.clone(),
            removals: removals
                .map(|(&id, &index)| Removal { id, index })
                .collect(),
            next_id: record.next_id,
            restoring: record.restoring,
            complete: record.complete,
            archive: record.archive,
            durability: record.durability,
            successors: record.successors.clone(),
        }
    }
}

impl Stored {
    fn record(self) -> Result<ClusterRecord, RegistryError> {
        if !(VERSION..=ARCHIVE_VERSION).contains(&self.version) {
            let found = self.version;
            return Err(RegistryError::Unreadable(format!(
                "it has version {found} and this build reads versions {VERSION} to {ARCHIVE_VERSION}"
            )));
        }
        let identity = u64::from_str_radix(&self.identity, 16)
            .map_err(|_| RegistryError::Unreadable("its identity is not a number".into()))?;
        let removals: BTreeMap<_, _> = self.removals.iter().map(|r| (r.id, r.index)).collect();
        Ok(ClusterRecord {
            identity,
            members: sorted(self.members),
            joining: sorted(self.joining),
            removed: sorted(self.removed),
            stopped: sorted(self.stopped),
            unconfirmed: sorted(self.unconfirmed),
            removals,
            next_id: self.next_id,
            restoring: self.restoring,
            complete: self.complete,
            archive: self.archive,
            durability: self.durability,
            successors: self.successors,
        })
    }
}

fn sorted(mut ids: Vec<NodeId>) -> Vec<NodeId> {
    ids.sort_unstable();
    ids
}

/// Where a cluster's record is kept.
pub struct Registry(Place);

enum Place {
    Database(Connection),
    /// With the name of a lock. It only keeps changes from failing because of each other.
    Remote(Rc<dyn Remote>, String),
}

impl Registry {
    fn remote(cluster: &str) -> Option<Self> {
        Some(Self(Place::Remote(
            remote::get()?,
            format!("tabraft:{cluster}:record"),
        )))
    }

    /// Opens the database, or creates it.
    pub async fn open(cluster: &str) -> Result<Self, RegistryError> {
        if let Some(remote) = Self::remote(cluster) {
            return Ok(remote);
        }
        let connection = Connection::open(&database_name(cluster), STORES).await?;
        Ok(Self(Place::Database(connection)))
    }

    /// Opens the database if it exists.
    pub async fn existing(cluster: &str) -> Result<Option<Self>, RegistryError> {
        if let Some(remote) = Self::remote(cluster) {
            return Ok(Some(remote));
        }
        let connection = Connection::open_existing(&database_name(cluster)).await?;
        Ok(connection.map(Place::Database).map(Self))
    }

    pub async fn read(&self) -> Result<Option<ClusterRecord>, RegistryError> {
        decode(match &self.0 {
            Place::Database(connection) => connection.get(META, RECORD).await?,
            Place::Remote(remote, _) => remote.read().await?,
        })
    }

    /// The same, but it fails with `Replaced` if the record has another identity.
    pub(super) async fn read_unless_replaced(
        &self,
        identity: u64,
    ) -> Result<Option<ClusterRecord>, RegistryError> {
        match self.read().await? {
            Some(record) if record.identity != identity => Err(RegistryError::Replaced),
            found => Ok(found),
        }
    }

    /// Reads, changes and writes the record in one transaction. If `change` fails, nothing is written.
    /// Setting the record to `None` deletes it.
    pub async fn change<T>(
        &self,
        change: impl FnOnce(&mut Option<ClusterRecord>) -> Result<T, RegistryError>,
    ) -> Result<T, RegistryError> {
        let (transaction, mut record) = match &self.0 {
            Place::Database(connection) => connection.read_then_write(&[META], get).await?,
            Place::Remote(remote, lock) => return swap(&**remote, lock, change).await,
        };
        let before = record.clone();
        let outcome = change(&mut record)?;
        if record != before {
            put(&transaction, record.as_ref())?;
        }
        idb::commit(transaction).await?;
        Ok(outcome)
    }
}

async fn swap<T>(
    remote: &dyn Remote,
    lock: &str,
    change: impl FnOnce(&mut Option<ClusterRecord>) -> Result<T, RegistryError>,
) -> Result<T, RegistryError> {
    // Without a connection, fail now. The lock would wait for one.
    remote.read().await?;
    let _held = lock::acquire(lock, Mode::Wait).await?;
    let old = remote.known();
    let mut record = decode(old.clone())?;
    let before = record.clone();
    let outcome = change(&mut record)?;
    if record != before {
        remote
            .swap(old, record.as_ref().map_or(Ok(JsValue::NULL), encode)?)
            .await?;
    }
    Ok(outcome)
}

thread_local! {
    /// The record of a simulated cluster, which isn't stored.
    static UNSTORED: RefCell<Option<ClusterRecord>> = const { RefCell::new(None) };
}

/// Keeps the record of a simulated cluster. From now on, this page has no other one.
pub fn keep_unstored(record: ClusterRecord) {
    UNSTORED.set(Some(record));
}

pub fn unstored() -> Option<ClusterRecord> {
    UNSTORED.with_borrow(Clone::clone)
}

/// Reads the record of a complete cluster.
pub async fn read(cluster: &str) -> Result<ClusterRecord, RegistryError> {
    if let Some(record) = unstored() {
        return Ok(record);
    }
    let registry = Registry::existing(cluster).await?;
    let registry = registry.ok_or(RegistryError::NoSuchCluster)?;
    let record = registry.read().await?;
    completed(record.ok_or(RegistryError::NoSuchCluster)?)
}

/// Changes the record of a complete cluster.
pub async fn change<T>(
    cluster: &str,
    change: impl FnOnce(&mut ClusterRecord) -> Result<T, RegistryError>,
) -> Result<T, RegistryError> {
    if let Some(mut record) = unstored() {
        let outcome = change(&mut record)?;
        keep_unstored(record);
        return Ok(outcome);
    }
    let registry = Registry::existing(cluster).await?;
    let registry = registry.ok_or(RegistryError::NoSuchCluster)?;
    let on_record = |record: &mut Option<ClusterRecord>| {
        let mut found = completed(record.clone().ok_or(RegistryError::NoSuchCluster)?)?;
        let outcome = change(&mut found)?;
        *record = Some(found);
        Ok(outcome)
    };
    registry.change(on_record).await
}

pub(crate) async fn get(
    transaction: &TransactionRef<'_>,
) -> Result<Option<ClusterRecord>, RegistryError> {
    decode(idb::request_value(transaction, META, RECORD.into())?.await?)
}

pub(super) fn decode(stored: JsValue) -> Result<Option<ClusterRecord>, RegistryError> {
    let stored: Option<Stored> = serde_wasm_bindgen::from_value(stored)
        .map_err(|error| RegistryError::Unreadable(error.to_string()))?;
    stored.map(Stored::record).transpose()
}

fn encode(record: &ClusterRecord) -> Result<JsValue, RegistryError> {
    serde_wasm_bindgen::to_value(&Stored::from(record))
        .map_err(|error| RegistryError::Unreadable(error.to_string()))
}

fn put(
    transaction: &TransactionRef<'_>,
    record: Option<&ClusterRecord>,
) -> Result<(), RegistryError> {
    let meta = transaction.object_store(META).map_err(DiskError::from)?;
    let Some(record) = record else {
        let deleted = meta.delete::<&str, _>(RECORD).primitive();
        let _deleted = deleted.map_err(DiskError::from)?;
        return Ok(());
    };
    let _put = meta
        .put(encode(record)?)
        .with_key(RECORD)
        .primitive()
        .map_err(DiskError::from)?;
    Ok(())
}
