//! Reads a page of a node's disk for display. A worker without a node does this, so that large rows
//! hold up neither a page nor a node.

use std::cell::RefCell;
use std::collections::VecDeque;

use model::protocol::messages::DiskRequest;
use model::worker::inside::{DiskPage, SnapshotRow};
use model::{ApiError, Code};
use storage::disk::DiskReader;
use storage::disk::read_ahead::Stamp;

/// A snapshot of this size is read only once, and so many results are kept.
const LARGE_BYTES: usize = 1 << 20;
const CACHED_MAX: usize = 4;
/// How often to begin again because the node has deleted a snapshot in the meantime.
const TRIES: usize = 5;

/// The node, the stamp of its disk, a snapshot's index, and the number of skipped pairs.
type CacheKey = (u64, Stamp, u64, u32);

thread_local! {
    static CACHE: RefCell<VecDeque<(CacheKey, SnapshotRow)>> = RefCell::default();
}

pub async fn read(request: DiskRequest) -> Result<DiskPage, ApiError> {
    let DiskRequest {
        cluster,
        identity,
        node,
        query,
    } = request;
    let Some(reader) = DiskReader::open(&cluster, node).await? else {
        return Ok(DiskPage::default());
    };
    'again: for _ in 0..TRIES {
        let (stamp, mut page) = reader.page(query).await?;
        if query.finds_damage {
            let identity = super::hosting::parse_identity(&identity)?;
            return Ok(DiskPage::from_tables(
                identity,
                node,
                stamp.epoch,
                &reader.tables().await?,
                query,
            ));
        }
        let Some(skip) = query.skip_pairs else {
            return Ok(page);
        };
        for row in &mut page.snapshots {
            match snapshot(&reader, (node, stamp, row.index, skip)).await? {
                Some(read) => *row = read,
                None => continue 'again,
            }
        }
        return Ok(page);
    }
    Err(ApiError::new(
        Code::Busy,
        format!("Node {node} replaces its snapshots faster than they can be read."),
    ))
}

async fn snapshot(reader: &DiskReader, key: CacheKey) -> Result<Option<SnapshotRow>, ApiError> {
    let (_, _, index, skip) = key;
    if let Some((_, row)) =
        CACHE.with_borrow(|cache| cache.iter().find(|(other, _)| *other == key).cloned())
    {
        return Ok(Some(row));
    }
    let Some(bytes) = reader.snapshot(index).await? else {
        return Ok(None);
    };
    let row = SnapshotRow::decode(index, &bytes, skip);
    if bytes.len() >= LARGE_BYTES {
        CACHE.with_borrow_mut(|cache| {
            cache.push_front((key, row.clone()));
            cache.truncate(CACHED_MAX);
        });
    }
    Ok(Some(row))
}
