//! The slow operations on IndexedDB that the loop starts.

use std::rc::Rc;

use tabraft::wal::WriteBatch;

use model::ApiError;
use model::archive::{Request, Storage};
use model::worker::host::Event;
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

/// Reads a snapshot from the node's own database.
pub async fn read_snapshot(cluster: Rc<str>, node: u64, call: u64, index: u64) -> Event {
    let body = disk::read_snapshot(&cluster, node, index).await;
    let body = body.map_err(ApiError::from);
    Event::SnapshotRead { call, index, body }
}
