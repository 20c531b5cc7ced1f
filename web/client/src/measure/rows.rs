//! Keeps the newest rows of all clusters. Each has its own key, so tabs that measure at once don't overwrite each other.

use std::cmp::Reverse;

use crate::error::browser_error;
use crate::page::{json, stored_data};
use browser::web_storage;
use model::ApiError;
use model::experiments::measure::row::{Row, RowId};
use model::protocol::storage_keys::local;

const ROWS_MAX: usize = 100;

/// Oldest first.
fn keys() -> Vec<String> {
    let mut keys = web_storage::local()
        .map(|storage| stored_data::names(&storage))
        .unwrap_or_default();
    keys.retain(|key| local::is_row(key));
    keys
}

/// The newest measurement comes first.
pub fn list() -> Vec<Row> {
    let mut rows: Vec<Row> = keys().iter().filter_map(|key| json::load(key)).collect();
    rows.sort_by_key(|row| (Reverse(row.started_ms), row.place));
    rows
}

pub fn delete(id: RowId) {
    json::remove(&local::row(id));
}

pub(super) fn store(row: &Row) -> Result<(), ApiError> {
    json::store(&local::row(row.id()), row)
        .map_err(browser_error("The result could not be stored"))?;
    keys()
        .iter()
        .rev()
        .skip(ROWS_MAX)
        .for_each(|key| json::remove(key));
    Ok(())
}
