//! Creates a cluster, empty or from a backup.
//!
//! # Why creating a cluster can be repeated
//!
//! There are three steps: (1) write the record with the identity, marked incomplete; (2) write each founder's
//! first batch into its empty database; (3) mark the record complete.
//!
//! A tab that finds an incomplete record continues with its identity. Each founder's database is then either
//! empty and gets the same batch it would have got before, or it already has that batch and keeps it. It
//! can't contain anything else: no node starts before the record is complete, so none has voted or
//! written, and writing the first batch can't undo a promise. The lock only keeps two tabs from doing the
//! same work. Even without it, the identity is chosen only once, in the transaction that finds no record, and
//! each disk's epoch lets only one of the tabs write the first batch.
//!
//! Once the record is complete, a member with an empty disk has forgotten its vote. It never gets a first
//! batch again, here or elsewhere; its host reports the loss.
//!
//! # Why restoring a cluster can be repeated, too
//!
//! The first batches come from the backup, and only the tab that was given the file has it. Without the file,
//! a tab must not complete an incomplete record, or some founders would have the backup's pairs and others
//! none. So the record says from its first transaction on that it is being restored, and without the file it
//! is useless. With the file, everything starts again. First the founders' databases are emptied, which
//! breaks no promise because no node has started. Only then does the record get a new identity, so no
//! founder can keep the pairs of another backup.

use futures_util::future::join_all;
use tabraft::wal::{Snapshot, WriteBatch, bootstrap, found};
use tabraft::wire::{Membership, NodeId};

use super::record::{ClusterRecord, Registry};
use super::repair::record_from_nodes;
use super::{RegistryError, is_foreign};
use crate::disk::archive::ArchiveDisk;
use crate::disk::{self, Durability};
use crate::error::DiskError;
use browser::lock::{self, Mode};
use model::cluster::state::ArchiveRecord;

pub(super) fn lock_name(cluster: &str) -> String {
    format!("tabraft:{cluster}:registry")
}

/// Returns the complete record of a cluster. Creates the cluster with members 1 to `nodes` if it doesn't
/// exist.
///
/// # Errors
/// Storage or lock errors; an unreadable record; a member with data of another cluster; `IncompleteRestore`.
pub async fn open_or_create(
    cluster: &str,
    nodes: u64,
    archive: bool,
    durability: Durability,
) -> Result<ClusterRecord, RegistryError> {
    let held = lock::acquire(&lock_name(cluster), Mode::Wait).await?;
    let record = create_under_lock(cluster, nodes, archive, durability).await;
    drop(held);
    record
}

async fn create_under_lock(
    cluster: &str,
    nodes: u64,
    archive: bool,
    durability: Durability,
) -> Result<ClusterRecord, RegistryError> {
    let registry = Registry::open(cluster).await?;
    let record = begin(cluster, &registry, nodes, archive, durability).await?;
    if record.complete {
        return Ok(record);
    }
    if record.restoring {
        return Err(RegistryError::IncompleteRestore);
    }
    let membership = Membership::of_voters(record.members.clone());
    let write = async |&node| {
        let batch = bootstrap(record.identity, node, membership.clone());
        first_batch(cluster, &record, node, &batch).await
    };
    // All of them end before the lock is released, even if one fails.
    for written in join_all(record.members.iter().map(write)).await {
        written?;
    }
    complete(&registry, &record).await
}

/// Returns the existing record, or a new and incomplete one. This takes one transaction, so only one identity
/// is ever chosen.
///
/// If the browser has lost the record, but not the nodes or the archive, it is made again.
async fn begin(
    cluster: &str,
    registry: &Registry,
    nodes: u64,
    archive: bool,
    durability: Durability,
) -> Result<ClusterRecord, RegistryError> {
    if let Some(record) = registry.read().await? {
        return Ok(record);
    }
    let new = match record_from_nodes(cluster).await? {
        Some(record) => record,
        // The first leader fills the archive.
        None => ClusterRecord {
            archive: archive.then(|| ArchiveRecord::new(1)),
            durability,
            ..ClusterRecord::new(random()?, nodes, false)
        },
    };
    let get_or_insert = |found: &mut Option<_>| Ok(found.get_or_insert(new).clone());
    registry.change(get_or_insert).await
}

pub(super) async fn first_batch(
    cluster: &str,
    record: &ClusterRecord,
    node: NodeId,
    batch: &WriteBatch,
) -> Result<(), RegistryError> {
    let opened = disk::open(cluster, node, Durability::Strict).await?;
    if opened.tables.is_empty() {
        opened.disk.write(batch).await?;
    } else if is_foreign(&opened.tables, record.identity) {
        return Err(RegistryError::Foreign { node });
    }
    Ok(())
}

/// Marks the record complete, unless another tab has completed it or started the cluster again.
async fn complete(
    registry: &Registry,
    begun: &ClusterRecord,
) -> Result<ClusterRecord, RegistryError> {
    let mark = |found: &mut Option<ClusterRecord>| match found {
        Some(found) if found.identity == begun.identity => {
            found.complete = true;
            Ok(found.clone())
        }
        _ => Err(RegistryError::ClusterExists),
    };
    registry.change(mark).await
}

/// Creates a cluster with members 1 to `nodes` and the pairs of a backup. The cluster gets its own identity.
/// `progress` gets the number of members that have their pairs, and the total.
///
/// # Errors
/// `ClusterExists`, `Foreign`, storage or lock errors. After an error, the name is as free as it was before.
/// If cleaning up fails too, an `IncompleteRestore` remains.
pub async fn create_restored(
    cluster: &str,
    nodes: u64,
    archive: bool,
    backup: &Snapshot,
    mut progress: impl FnMut(u64, u64),
) -> Result<ClusterRecord, RegistryError> {
    let _held = lock::acquire(&lock_name(cluster), Mode::Wait).await?;
    let registry = Registry::open(cluster).await?;
    discard(cluster, &registry).await?;
    if ArchiveDisk::existing(cluster).await?.is_some() {
        return Err(RegistryError::ClusterExists);
    }
    for node in 1..=nodes {
        if !disk::read_tables(cluster, node).await?.is_empty() {
            return Err(RegistryError::Foreign { node });
        }
    }
    let new = ClusterRecord {
        archive: archive.then(|| ArchiveRecord::new(1)),
        ..ClusterRecord::new(random()?, nodes, true)
    };
    let insert = |found: &mut Option<ClusterRecord>| match found {
        Some(_) => Err(RegistryError::ClusterExists),
        None => Ok(found.insert(new).clone()),
    };
    let record = registry.change(insert).await?;
    let restored = fill(cluster, &record, backup, &mut progress).await;
    if let Err(error) = restored {
        if let Err(second) = undo(cluster, &registry, &record).await {
            let second = second.to_string().into();
            web_sys::console::warn_2(&"tabraft: could not undo a failed restore:".into(), &second);
        }
        return Err(error);
    }
    complete(&registry, &record).await
}

async fn fill(
    cluster: &str,
    record: &ClusterRecord,
    backup: &Snapshot,
    progress: &mut impl FnMut(u64, u64),
) -> Result<(), RegistryError> {
    let total = record.members.len() as u64;
    let membership = Membership::of_voters(record.members.clone());
    for (done, &node) in (0..).zip(&record.members) {
        progress(done, total);
        let batch = found(record.identity, node, membership.clone(), backup);
        first_batch(cluster, record, node, &batch).await?;
    }
    progress(total, total);
    Ok(())
}

/// Deletes what an interrupted restore has left, and nothing else.
///
/// # Errors
/// `ClusterExists` if the cluster isn't an interrupted restore; storage or lock errors.
pub async fn discard_restore(cluster: &str) -> Result<(), RegistryError> {
    let _held = lock::acquire(&lock_name(cluster), Mode::Wait).await?;
    match Registry::existing(cluster).await? {
        Some(registry) => discard(cluster, &registry).await,
        None => Ok(()),
    }
}

async fn discard(cluster: &str, registry: &Registry) -> Result<(), RegistryError> {
    match registry.read().await? {
        Some(record) if record.restoring && !record.complete => {
            undo(cluster, registry, &record).await
        }
        Some(_) => Err(RegistryError::ClusterExists),
        None => Ok(()),
    }
}

/// Empties the databases first, because only the record shows that they may be emptied. Reads the record
/// again once the disk has its new epoch. If the record is complete by then, nodes may be running. If it
/// is completed later, a node that starts raises the epoch, so its disk can't be emptied any more.
async fn undo(
    cluster: &str,
    registry: &Registry,
    begun: &ClusterRecord,
) -> Result<(), RegistryError> {
    for &node in &begun.members {
        let opened = disk::open(cluster, node, Durability::Strict).await?;
        if is_foreign(&opened.tables, begun.identity) {
            return Err(RegistryError::Foreign { node });
        }
        if registry.read().await?.as_ref() != Some(begun) {
            return Err(RegistryError::ClusterExists);
        }
        opened.disk.clear().await?;
    }
    let delete = |found: &mut Option<ClusterRecord>| {
        if found.as_ref() != Some(begun) {
            return Err(RegistryError::ClusterExists);
        }
        *found = None;
        Ok(())
    };
    registry.change(delete).await
}

pub(super) fn random() -> Result<u64, DiskError> {
    let mut bytes = [0; 8];
    getrandom::getrandom(&mut bytes)
        .map_err(|error| DiskError::Other(format!("no random numbers: {error}")))?;
    Ok(u64::from_le_bytes(bytes))
}
