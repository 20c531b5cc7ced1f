//! Frees the name of a cluster that has no keys, so that a backup can be restored under it. Opening the page creates a
//! cluster, so a name is usually taken again right after its data was deleted.

use tabraft::wal::{Tables, replay};
use tabraft::wire::{ClusterId, NodeId};

use super::RegistryError;
use super::create::lock_name;
use super::delete::reset_ledgers;
use super::record::Registry;
use super::repair::stored_nodes;
use crate::disk::archive::ArchiveDisk;
use crate::disk::{self, Durability};
use browser::lock::{self, Mode};
use model::archive::ARCHIVE;

/// Removes a cluster if none of its disks has a key, committed or not. Its nodes must not be running.
///
/// No acknowledged write is lost even if a node does run. Opening a disk raises its epoch, so the node can't store anything
/// after the check. A node that starts later raises the epoch again, so its disk can't be cleared.
///
/// # Errors
/// `ClusterExists` if a disk has a key or can't be read; storage or lock errors.
pub async fn vacate(cluster: &str) -> Result<(), RegistryError> {
    let _held = lock::acquire(&lock_name(cluster), Mode::Wait).await?;
    let registry = Registry::open(cluster).await?;
    let Some(record) = registry.read().await? else {
        return Ok(());
    };
    let mut disks = Vec::new();
    for node in stored_nodes(cluster).await {
        let opened = disk::open(cluster, node, Durability::Strict).await?;
        check_no_keys(record.identity, node, &opened.tables)?;
        disks.push(opened.disk);
    }
    let has_archive = ArchiveDisk::existing(cluster).await?.is_some();
    if has_archive {
        let tables = disk::read_tables(cluster, ARCHIVE).await?;
        check_no_keys(record.identity, ARCHIVE, &tables)?;
    }
    for disk in disks {
        disk.clear().await?;
    }
    if has_archive {
        disk::destroy(cluster, ARCHIVE).await?;
    }
    reset_ledgers(cluster, record.identity).await?;
    registry
        .change(|record| {
            *record = None;
            Ok(())
        })
        .await
}

fn check_no_keys(identity: ClusterId, node: NodeId, tables: &Tables) -> Result<(), RegistryError> {
    let is_empty = tables.is_empty()
        || replay(identity, node, tables).is_ok_and(|mut recovered| {
            recovered.hard_state.commit = u64::MAX;
            recovered.committed().store.is_empty()
        });
    is_empty.then_some(()).ok_or(RegistryError::ClusterExists)
}
