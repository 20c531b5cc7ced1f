//! Watches and queries the locks of nodes and tabs.

use std::collections::BTreeSet;

use browser::lock::{self, Entry, LockError, Mode};
use model::protocol::names;
use model::tab::{Kind, Lock, Locks};
use model::{ApiError, Code};

pub async fn await_release(cluster: &str, watched: &Lock) -> Result<(), ApiError> {
    let name = match watched {
        Lock::Host { node, .. } => names::alive_lock_for_pages(cluster, *node),
        Lock::Tab(tab) => names::alive_lock_of_tab(cluster, tab),
    };
    let shared = lock::acquire(&name, Mode::Shared).await;
    shared.map(drop).map_err(refused)
}

pub async fn query(cluster: &str, kind: Kind) -> Result<Locks, ApiError> {
    let locks = lock::snapshot().await.map_err(refused)?;
    // Pages that watch a lock get it in shared mode for a moment.
    let nodes = |entries: &[Entry], node_of: fn(&str, &str) -> Option<u64>| {
        let exclusive = entries.iter().filter(|entry| !entry.is_shared());
        BTreeSet::from_iter(exclusive.filter_map(|entry| node_of(cluster, &entry.name)))
    };
    let taken = nodes(&locks.held, names::node_of_lock);
    Ok(Locks {
        hosted: match kind {
            // A room doesn't say in which mode a lock is held.
            Kind::Room => taken.clone(),
            _ => nodes(&locks.held, names::node_of_alive_lock),
        },
        awaited: nodes(&locks.pending, names::node_of_lock),
        taken,
    })
}

fn refused(error: LockError) -> ApiError {
    ApiError::new(Code::LockError, error.to_string())
}
