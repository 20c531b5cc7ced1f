//! Lists and deletes the clusters that this browser stores.

pub use super::lost_cluster::was_here;
use super::stored_data;
use crate::error::warn_if_failed;
use browser::{lock, web_storage};
use model::protocol::names::{self, OURS};
use model::protocol::storage_keys;
use model::{ApiError, Code};
use storage::registry::RegistryError;
use storage::{idb, registry};

/// Their names in order, each with its number of members, or 0 if its record can't be read.
pub async fn list() -> Result<Vec<(String, usize)>, ApiError> {
    let mut databases = idb::names().await?;
    databases.sort_unstable();
    let mut all = Vec::new();
    for name in databases
        .iter()
        .filter_map(|name| name.strip_prefix(OURS))
        .filter(|name| !name.contains(':'))
    {
        if let Some(record) = registry::find(name).await.transpose() {
            all.push((
                name.to_owned(),
                record.map_or(0, |record| record.members.len()),
            ));
        }
    }
    Ok(all)
}

/// How many tabs have a cluster open. Each holds a lock, even if it is only a client.
pub async fn open_tabs(cluster: &str) -> Result<usize, ApiError> {
    let (prefix, locks) = (
        names::tab_lock(cluster, ""),
        lock::query().await.map_err(RegistryError::from)?,
    );
    Ok(locks
        .iter()
        .filter(|(name, _)| name.starts_with(&prefix))
        .count())
}

/// # Errors
/// `BUSY` if a tab has it open; storage errors.
pub async fn delete(cluster: &str) -> Result<(), ApiError> {
    if open_tabs(cluster).await? > 0 {
        return Err(ApiError::new(
            Code::Busy,
            format!("“{cluster}” is open. Close its tabs first."),
        ));
    }
    registry::delete(cluster).await?;
    forget_experiments(cluster);
    if let Some(storage) = web_storage::local() {
        let prefix = storage_keys::of_cluster(cluster);
        for key in stored_data::names(&storage)
            .iter()
            .filter(|key| key.starts_with(&prefix))
        {
            warn_if_failed("forget a cluster", storage.remove_item(key));
        }
    }
    Ok(())
}

/// Deletes what `www/experiments` stores to continue or undo a run.
pub(crate) fn forget_experiments(cluster: &str) {
    for storage in [web_storage::local(), web_storage::session()]
        .into_iter()
        .flatten()
    {
        for key in [
            storage_keys::experiment(cluster),
            storage_keys::local::written(cluster),
        ] {
            warn_if_failed("forget an experiment", storage.remove_item(&key));
        }
    }
}
