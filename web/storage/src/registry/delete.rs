//! Deletes a cluster's data on purpose. The disks go first and the record last. So an interrupted call leaves a cluster
//! whose nodes report their lost disks, and never an old disk under a new record.

use super::create::{lock_name, random};
use super::record::{ClusterRecord, Registry};
use super::repair::stored_nodes;
use super::{RegistryError, database_name};
use crate::disk::archive::ArchiveDisk;
use crate::error::DiskError;
use crate::{disk, idb, ledger};
use browser::lock::{self, Mode};
use futures_util::future::{join, join_all};
use model::archive::ARCHIVE;
use model::cluster::state::ArchiveRecord;
use model::experiments::ledger::Ledger;
use model::experiments::ledger::deaths::Deaths;
use model::experiments::ledger::writes::Writes;
use model::experiments::measure::undo::Undo;

/// Empties the cluster with this `identity`, and begins one with members 1 to `nodes`. Opening it completes it.
///
/// # Errors
/// `Replaced` if it has another identity; storage or lock errors.
pub async fn start_over(
    cluster: &str,
    identity: u64,
    nodes: u64,
) -> Result<ClusterRecord, RegistryError> {
    let _held = lock::acquire(&lock_name(cluster), Mode::Wait).await?;
    let registry = Registry::open(cluster).await?;
    let old = registry.read_unless_replaced(identity).await?;
    if old.is_some() {
        reset_ledgers(cluster, identity).await?;
    }
    // The databases stay, because their epochs fence off hosts in frozen tabs.
    for node in stored_nodes(cluster).await {
        disk::wipe(cluster, node).await?;
    }
    let mut new = ClusterRecord::new(random()?, nodes, false);
    new.durability = old.as_ref().map(|old| old.durability).unwrap_or_default();
    if old.is_some_and(|old| old.archive.is_some())
        || ArchiveDisk::existing(cluster).await?.is_some()
    {
        ArchiveDisk::new(cluster).wipe().await?;
        new.archive = Some(ArchiveRecord::new(1));
    }
    registry
        .change(|record| Ok(record.insert(new).clone()))
        .await
}

/// Forgets what the counter, measurements and experiments have noted about the cluster's keys.
pub(super) async fn reset_ledgers(cluster: &str, identity: u64) -> Result<(), RegistryError> {
    ledger::change(cluster, identity, &Ledger::reset).await?;
    ledger::change(cluster, identity, &|writes| *writes = Writes::default()).await?;
    ledger::change(cluster, identity, &|deaths| *deaths = Deaths::default()).await?;
    ledger::change(cluster, identity, &|undo| *undo = Undo::default()).await?;
    ledger::change(cluster, identity, &|note| {
        *note = ledger::Experiment::default()
    })
    .await?;
    Ok(())
}

/// Deletes all databases of a cluster that no tab has open.
///
/// # Errors
/// Storage or lock errors.
pub async fn delete(cluster: &str) -> Result<(), RegistryError> {
    let _held = lock::acquire(&lock_name(cluster), Mode::Wait).await?;
    for node in stored_nodes(cluster).await.into_iter().chain([ARCHIVE]) {
        disk::destroy(cluster, node).await?;
    }
    Ok(idb::delete(&database_name(cluster)).await?)
}

/// Deletes the disks of the nodes that restores from the archive have replaced, or have left unfinished.
///
/// # Errors
/// Storage errors. The browser finishes a deletion that a frozen tab blocks.
pub async fn delete_replaced(cluster: &str) -> Result<(), RegistryError> {
    // Starting over uses the ids again.
    let held = lock::acquire(&lock_name(cluster), Mode::IfAvailable).await?;
    let (mut nodes, record) = (
        stored_nodes(cluster).await,
        super::record::read(cluster).await?,
    );
    let is_unfinished = |node| {
        Some(node) < record.restoring_id()
            && !record.members.contains(&node)
            && !record.removed.contains(&node)
    };
    nodes.retain(|node| held.is_some() && (record.is_replaced(*node) || is_unfinished(*node)));
    // The lock is released once all deletions are queued.
    let deletions = join_all(nodes.into_iter().map(|node| disk::destroy(cluster, node)));
    let (results, ()) = join(deletions, async { drop(held) }).await;
    Ok(results
        .into_iter()
        .filter(|result| *result != Err(DiskError::Blocked))
        .collect::<Result<_, _>>()?)
}
