//! Keeps a cluster's settings for the next visit.
//!
//! Only differences from the defaults are stored. They survive *Empty this cluster*, but not the deletion of the cluster.

use super::json;
use crate::error::warn_if_failed;
use browser::web_storage;
use model::Change;
use model::protocol::storage_keys::local;
use model::settings::Settings;

/// Names the cluster that they are for. Without an identity, that cluster is about to be made.
fn prefix(identity: Option<u64>) -> String {
    identity.map_or("new ".to_owned(), |identity| format!("{identity:016x} "))
}

/// Those of an earlier cluster of this name don't count. Returns `None` if they can't be read.
pub fn load(cluster: &str, identity: u64) -> Option<Change> {
    let stored = web_storage::local()
        .and_then(|storage| storage.get_item(&local::settings(cluster)).ok()?)
        .unwrap_or_default();
    if let Some(text) = stored.strip_prefix(&prefix(None)) {
        return json::from_str(text).inspect(|change| store(cluster, Some(identity), change));
    }
    stored
        .strip_prefix(&prefix(Some(identity)))
        .map_or(Some(Change::default()), json::from_str)
}

pub fn store(cluster: &str, identity: Option<u64>, settings: &Change) {
    let Some(storage) = web_storage::local() else {
        return;
    };
    let (key, change) = (local::settings(cluster), Settings::default().less(settings));
    let stored = if change.is_empty() {
        storage.remove_item(&key)
    } else {
        json::to_string(&change)
            .and_then(|json| storage.set_item(&key, &(prefix(identity) + &json)))
    };
    warn_if_failed("store the settings", stored);
}
