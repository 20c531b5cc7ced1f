//! Keeps the runs of all experiments until the visitor deletes them. Each has its own key in `localStorage`, so tabs don't
//! overwrite each other. The view-model decides what the bytes mean.

use base64::prelude::{BASE64_STANDARD as BASE64, Engine as _};

use crate::page::{json, stored_data};
use browser::web_storage;
use model::experiments::repeat::visit::RunId;
use model::protocol::storage_keys::local;
use model::{ApiError, Code};

/// No run begins once the kept ones have this many characters. Browsers give a site at least 2.5 million for everything.
const SPACE: usize = 1_500_000;

pub fn list() -> Vec<Vec<u8>> {
    let decode = |text| BASE64.decode(text).ok();
    texts().into_iter().filter_map(decode).collect()
}

/// # Errors
/// `STORAGE_FULL` if the browser refuses it.
pub fn store(id: RunId, bytes: &[u8]) -> Result<(), ApiError> {
    let (key, text) = (local::kept_run(id), BASE64.encode(bytes));
    let stored = web_storage::local().and_then(|storage| storage.set_item(&key, &text).ok());
    stored.ok_or_else(|| {
        ApiError::new(
            Code::StorageFull,
            "The browser has no room to keep this run, so it is shown only until the next run or reload. Save its picture, or \
             delete other runs.",
        )
    })
}

pub fn delete(id: RunId) {
    json::remove(&local::kept_run(id));
}

pub(super) fn check_room() -> Result<(), ApiError> {
    if texts().iter().map(String::len).sum::<usize>() < SPACE {
        return Ok(());
    }
    Err(ApiError::new(
        Code::StorageFull,
        "The space for runs is used up. Delete a run or an earlier experiment first.",
    ))
}

fn texts() -> Vec<String> {
    let Some(storage) = web_storage::local() else {
        return Vec::new();
    };
    let keys = stored_data::names(&storage);
    let runs = keys.iter().filter(|key| local::is_kept_run(key));
    runs.filter_map(|key| storage.get_item(key).ok()?).collect()
}
