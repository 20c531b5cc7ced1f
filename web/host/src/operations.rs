//! The slow operations on IndexedDB that the loop starts.

use std::rc::Rc;

use tabraft::wal::{Snapshot, WriteBatch};

use model::archive::{Request, Storage};
use model::protocol::messages::{CommandResult, Reply};
use model::worker::host::Event;
use model::{ApiError, Code};
use storage::disk::archive::ArchiveDisk;
use storage::disk::{self, Disk};
use storage::quota;

pub async fn write(disk: Rc<Disk>, batch: Rc<WriteBatch>) -> Event {
    match disk.write(&batch).await {
        Ok(()) => Event::Written(disk.fault()),
        Err(error) => Event::WriteFailed(quota::explain(error.into()).await),
    }
}

/// Reads a snapshot from the leader's database.
pub async fn fetch(cluster: Rc<str>, from: u64, index: u64) -> Event {
    let body = disk::read_snapshot(&cluster, from, index).await;
    let body = body.map_err(ApiError::from);
    Event::Fetched { from, index, body }
}

pub async fn archive(disk: Rc<ArchiveDisk>, request: Request) -> Event {
    Event::Archived(match disk.transact(&request).await {
        Err(error) => Err(quota::explain(error).await),
        response => response,
    })
}

pub async fn verify_snapshot(cluster: Rc<str>, node: u64, index: u64) -> Reply {
    let stored = disk::read_snapshot(&cluster, node, index).await?;
    if stored.is_some_and(|bytes| Snapshot::decode(&bytes).is_err()) {
        let sentence = format!(
            "Node {node}'s snapshot at index {index} is damaged. Write a key, then take a new one."
        );
        return Err(ApiError::new(Code::Damaged, sentence));
    }
    Ok(CommandResult::Index(index))
}
