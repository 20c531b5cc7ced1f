//! Deletes a cluster's data on purpose. The disks go first and the record last. So an interrupted call leaves a cluster
//! whose nodes report their lost disks, and never an old disk under a new record.

use super::create::{lock_name, random};
use super::record::{ClusterRecord, Registry};
use super::repair::stored_nodes;
use super::{RegistryError, database_name};
use crate::{disk, idb, ledger};
use browser::lock::{self, Mode};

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
    if registry.read_unless_replaced(identity).await?.is_some() {
        ledger::change(cluster, identity, &|ledger| *ledger = Default::default()).await?;
    }
    // The databases stay, because their epochs fence off hosts in frozen tabs.
    for node in stored_nodes(cluster).await {
        disk::wipe(cluster, node).await?;
    }
    let new = ClusterRecord::new(random()?, nodes, false);
    registry
        .change(|record| Ok(record.insert(new).clone()))
        .await
}

/// Deletes all databases of a cluster that no tab has open.
///
/// # Errors
/// Storage or lock errors.
pub async fn delete(cluster: &str) -> Result<(), RegistryError> {
    let _held = lock::acquire(&lock_name(cluster), Mode::Wait).await?;
    for node in stored_nodes(cluster).await {
        disk::destroy(cluster, node).await?;
    }
    Ok(idb::delete(&database_name(cluster)).await?)
}
