//! Keeps the rows of all clusters until the visitor deletes them. Each has its own key, so tabs that measure at once don't
//! overwrite each other. A row that this build can't read is left alone.

use std::cell::RefCell;
use std::cmp::Reverse;

use crate::page::{json, stored_data};
use browser::web_storage;
use model::experiments::measure::row::{Row, RowId};
use model::protocol::storage_keys::local;
use model::{ApiError, Code};

thread_local! {
    /// The rows that the browser has refused to store. The first refusal ends a measurement, so there are few.
    static UNSTORED: RefCell<Vec<Row>> = const { RefCell::new(Vec::new()) };
}

/// The newest measurement comes first.
pub fn list() -> Vec<Row> {
    let keys = web_storage::local()
        .map(|storage| stored_data::names(&storage))
        .unwrap_or_default();
    let stored = keys.iter().filter(|key| local::is_row(key));
    let mut rows = UNSTORED.with_borrow(Vec::clone);
    rows.extend(stored.filter_map(|key| json::load::<Row>(key)));
    // The sort is stable, so an unstored row stays in front of its older, stored version.
    rows.sort_by_key(|row| (Reverse(row.started_ms), row.place));
    rows.dedup_by_key(|row| row.id());
    rows
}

/// Also stores the rows for which there is room now.
pub fn delete(id: RowId) {
    json::remove(&local::row(id));
    UNSTORED.with_borrow_mut(|rows| rows.retain(|row| row.id() != id && !try_store(row)));
}

/// # Errors
/// `STORAGE_FULL` if the browser refuses the row. It is then listed until this page ends.
pub(super) fn store(row: &Row) -> Result<(), ApiError> {
    UNSTORED.with_borrow_mut(|rows| rows.retain(|other| other.id() != row.id()));
    if try_store(row) {
        return Ok(());
    }
    UNSTORED.with_borrow_mut(|rows| rows.push(row.clone()));
    Err(ApiError::new(
        Code::StorageFull,
        "The measurement has ended, because the browser has no room to store its result. The result is \
         shown until you close or reload this tab. To keep it, save it as a file, or delete older results.",
    ))
}

fn try_store(row: &Row) -> bool {
    json::store(&local::row(row.id()), row).is_ok()
}
