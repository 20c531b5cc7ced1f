//! Keys and values of a node's tables.

use std::collections::VecDeque;
use std::ops::Range;

use futures_util::future::{try_join, try_join3};
use indexed_db_futures::KeyRange;
use indexed_db_futures::object_store::ObjectStore;
use indexed_db_futures::prelude::*;
use indexed_db_futures::transaction::TransactionRef;
use js_sys::Uint8Array;
use tabraft::wal::Tables;
use wasm_bindgen::{JsCast, JsValue};

use super::{DiskError, OWNER, SNAPSHOTS, WAL};
use crate::idb::{Connection, Pending};

/// Rows per request. Browsers limit the size of a result, and each row is in memory twice for a moment.
const RECORDS_PER_READ: u32 = 256;
const SNAPSHOTS_PER_READ: u32 = 1;
/// The most requests in progress at once.
const READS_AHEAD: usize = 4;

/// A key and its bytes.
pub type Row = (u64, Vec<u8>);

/// Reads both tables as of one moment, while others write. It skips the `known` rows. `request_more` adds a request to the
/// same transaction.
pub async fn read_at_once<T>(
    connection: &Connection,
    known: Tables,
    request_more: impl FnOnce(&TransactionRef<'_>) -> Result<Pending<T>, DiskError>,
) -> Result<(T, Tables), DiskError> {
    let (records, snapshots) = try_join(keys(connection, WAL), keys(connection, SNAPSHOTS)).await?;
    let (more, records, snapshots) = connection
        .read_at_once([WAL, SNAPSHOTS, OWNER], |transaction| {
            Ok((
                request_more(transaction)?,
                request_rows(
                    &transaction.object_store(WAL)?,
                    known.records,
                    &records,
                    RECORDS_PER_READ,
                )?,
                request_rows(
                    &transaction.object_store(SNAPSHOTS)?,
                    known.snapshots,
                    &snapshots,
                    SNAPSHOTS_PER_READ,
                )?,
            ))
        })
        .await?;
    Ok((
        more.await?,
        Tables {
            records: records.await?,
            snapshots: snapshots.await?,
        },
    ))
}

/// Reads both tables with one transaction for each row. A large row whose file is gone aborts its transaction. Here it has
/// no bytes, and so counts as damaged.
pub async fn read_each(connection: &Connection) -> Result<Tables, DiskError> {
    let read = async |store| {
        let mut found = Vec::new();
        for at in keys(connection, store).await? {
            found.push(match connection.get(store, key(at)).await {
                Err(DiskError::Unreadable(_)) => (at, Vec::new()),
                value => (at, bytes_of(value?)),
            });
        }
        Ok::<_, DiskError>(found)
    };
    Ok(Tables {
        records: read(WAL).await?,
        snapshots: read(SNAPSHOTS).await?,
    })
}

/// Requests the rows after the known ones. The keys of a moment ago only divide them among the requests.
fn request_rows(
    store: &ObjectStore<'_>,
    mut rows: Vec<Row>,
    earlier_keys: &[u64],
    rows_per_read: u32,
) -> Result<Pending<Vec<Row>>, DiskError> {
    let first = rows.last().map_or(0, |(at, _)| at + 1);
    let unknown = earlier_keys.iter().filter(|at| **at >= first);
    let between = unknown
        .step_by(rows_per_read as usize)
        .skip(1)
        .map(|at| key(*at));
    let bounds = Vec::from_iter(
        [key(first)]
            .into_iter()
            .chain(between)
            .chain([f64::INFINITY]),
    );
    let keys = request_keys(store)?;
    let chunks = bounds
        .windows(2)
        .map(|range| request_values(store, range[0]..range[1]));
    let chunks = chunks.collect::<Result<Vec<_>, _>>()?;
    Ok(Box::pin(async move {
        let keys = keys.await?;
        rows.retain(|(at, _)| keys.binary_search(at).is_ok());
        let mut values = Vec::new();
        for chunk in chunks {
            values.extend(chunk.await?);
        }
        rows.extend(keys.into_iter().filter(|at| *at >= first).zip(values));
        Ok(rows)
    }))
}

pub fn request_values(
    store: &ObjectStore<'_>,
    keys: Range<f64>,
) -> Result<Pending<Vec<Vec<u8>>>, DiskError> {
    let range = KeyRange::Bound(keys.start, false, keys.end, true);
    let values = store
        .get_all::<JsValue>()
        .with_query::<f64, _>(range)
        .primitive()?;
    Ok(Box::pin(async {
        values.await?.map(|value| Ok(bytes_of(value?))).collect()
    }))
}

pub fn request_keys(store: &ObjectStore<'_>) -> Result<Pending<Vec<u64>>, DiskError> {
    let keys = store.get_all_keys::<f64>().primitive()?;
    Ok(Box::pin(async {
        keys.await?.map(|key| whole(key?)).collect()
    }))
}

pub async fn keys(connection: &Connection, store: &str) -> Result<Vec<u64>, DiskError> {
    connection
        .read_at_once([store], |transaction| {
            request_keys(&transaction.object_store(store)?)
        })
        .await?
        .await
}

/// The length of all rows together, in bytes. Only a few of them are in memory at a time.
pub async fn size(connection: &Connection) -> Result<u64, DiskError> {
    let mut bytes = 0;
    for (store, rows_per_read) in [(WAL, RECORDS_PER_READ), (SNAPSHOTS, SNAPSHOTS_PER_READ)] {
        for chunk in keys(connection, store)
            .await?
            .chunks(rows_per_read as usize)
        {
            let range = key(chunk[0])..key(chunk[chunk.len() - 1] + 1);
            let values = connection.read_at_once([store], |transaction| {
                request_values(&transaction.object_store(store)?, range.clone())
            });
            let values = values.await?.await?;
            bytes += values.iter().map(|row| row.len() as u64).sum::<u64>();
        }
    }
    Ok(bytes)
}

/// Reads the records and the newest snapshot for a new host. If `holds` returns true, the rows in `known` are still valid and those that still
/// exist aren't read again. All requests that don't depend on another result are issued at once.
pub async fn read(
    transaction: &TransactionRef<'_>,
    known: Tables,
    holds: impl Future<Output = Result<bool, DiskError>>,
) -> Result<Tables, DiskError> {
    let (wal, snapshots) = (
        transaction.object_store(WAL)?,
        transaction.object_store(SNAPSHOTS)?,
    );
    let newer = list(&wal, &known.records, RECORDS_PER_READ);
    // If no snapshot is known, the first one found needn't be the newest.
    let newest = match known.snapshots.is_empty() {
        true => 0,
        false => SNAPSHOTS_PER_READ,
    };
    let newest = list(&snapshots, &known.snapshots, newest);
    let (holds, newer, newest) = try_join3(holds, newer, newest).await?;
    let known = if holds { known } else { Tables::default() };
    let records = complete(&wal, newer, known.records, usize::MAX, RECORDS_PER_READ);
    let snapshots = complete(&snapshots, newest, known.snapshots, 1, SNAPSHOTS_PER_READ);
    let (records, snapshots) = try_join(records, snapshots).await?;
    Ok(Tables { records, snapshots })
}

/// The keys of a store, and the rows after the last known one.
struct Listing {
    keys: Vec<u64>,
    following: Vec<Row>,
}

async fn list(store: &ObjectStore<'_>, known: &[Row], many: u32) -> Result<Listing, DiskError> {
    let keys = request_keys(store)?;
    // All keys are above this.
    let last = known.last().map_or(-1.0, |(at, _)| key(*at));
    let following = async {
        match many {
            0 => Ok(Vec::new()),
            _ => read_from(store, KeyRange::LowerBound(last, true), many).await,
        }
    };
    let (keys, following) = try_join(keys, following).await?;
    Ok(Listing { keys, following })
}

/// Returns the last `many` rows of a store. Reads missing rows a few requests ahead.
async fn complete(
    store: &ObjectStore<'_>,
    listing: Listing,
    known: Vec<Row>,
    many: usize,
    rows_per_read: u32,
) -> Result<Vec<Row>, DiskError> {
    let Listing { keys, following } = listing;
    let keys = &keys[keys.len().saturating_sub(many)..];
    let mut here = known.into_iter().chain(following).peekable();
    let mut rows: Vec<Row> = Vec::with_capacity(keys.len());
    let mut missing = Vec::new();
    for &key in keys {
        while here.next_if(|(at, _)| *at < key).is_some() {}
        rows.push(here.next_if(|(at, _)| *at == key).unwrap_or_else(|| {
            missing.push(rows.len());
            (key, Vec::new())
        }));
    }
    let runs = missing.chunk_by(|at, next| at + 1 == *next);
    let mut chunks = runs.flat_map(|run| run.chunks(rows_per_read as usize));
    let mut ahead = VecDeque::new();
    loop {
        while ahead.len() < READS_AHEAD
            && let Some(chunk) = chunks.next()
        {
            let [first, last] = [chunk[0], chunk[chunk.len() - 1]].map(|at| key(rows[at].0));
            let values = store
                .get_all::<JsValue>()
                .with_query::<f64, _>(KeyRange::Bound(first, false, last, false))
                .primitive()?;
            ahead.push_back((chunk, values));
        }
        let Some((chunk, values)) = ahead.pop_front() else {
            return Ok(rows);
        };
        for (at, value) in chunk.iter().zip(values.await?) {
            rows[*at].1 = bytes_of(value?);
        }
    }
}

/// Reads the first `limit` rows of a range.
pub async fn read_from(
    store: &ObjectStore<'_>,
    range: KeyRange<f64>,
    limit: u32,
) -> Result<Vec<Row>, DiskError> {
    let keys = store
        .get_all_keys::<f64>()
        .with_query::<f64, _>(range.clone())
        .with_limit(limit)
        .primitive()?;
    let values = store
        .get_all::<JsValue>()
        .with_query::<f64, _>(range)
        .with_limit(limit)
        .primitive()?;
    let keys = keys.await?;
    let mut rows = Vec::with_capacity(keys.len());
    for (key, value) in keys.zip(values.await?) {
        rows.push((whole(key?)?, bytes_of(value?)));
    }
    Ok(rows)
}

/// Returns no bytes for any other kind of value. The replay then reports that row as damaged.
pub fn bytes_of(value: JsValue) -> Vec<u8> {
    value
        .dyn_into::<Uint8Array>()
        .map(|bytes| bytes.to_vec())
        .unwrap_or_default()
}

/// Keys are JavaScript numbers, which are exact up to 2^53. At a million records per second, that lasts for
/// 285 years.
pub fn key(number: u64) -> f64 {
    number as f64
}

pub fn whole(number: f64) -> Result<u64, DiskError> {
    let is_key = number.fract() == 0.0 && (0.0..=9_007_199_254_740_991.0).contains(&number);
    is_key
        .then_some(number as u64)
        .ok_or_else(|| DiskError::Other(format!("the database has {number} where a key belongs")))
}
