//! Notices when the browser has lost a cluster. For this, the cluster's identity is also stored
//! outside the databases.

use js_sys::Reflect;

use super::window;
use crate::error::warn_if_failed;
use browser::web_storage;
use model::protocol::storage_keys::local;

/// Remembers a cluster. Returns whether this browser had another one of this name.
pub fn remember(cluster: &str, identity: u64) -> bool {
    let (before, identity) = (stored(cluster), format!("{identity:016x}"));
    if let Some(storage) = web_storage::local() {
        warn_if_failed(
            "record that this cluster exists",
            storage.set_item(&local::identity(cluster), &identity),
        );
    }
    before.is_some_and(|before| before != identity)
}

/// Whether this browser has ever had a cluster of this name.
pub fn was_here(cluster: &str) -> bool {
    stored(cluster).is_some()
}

/// Calls back when another tab has made a new cluster of this name.
pub fn on_replaced(cluster: &str, identity: u64, callback: impl Fn() + 'static) {
    let (key, identity) = (local::identity(cluster), format!("{identity:016x}"));
    window::on_event("storage", move |event| {
        let get = |name: &str| Reflect::get(&event, &name.into()).ok()?.as_string();
        if get("key").as_ref() == Some(&key) && get("newValue").is_some_and(|new| new != identity) {
            callback();
        }
    });
}

fn stored(cluster: &str) -> Option<String> {
    web_storage::local()?
        .get_item(&local::identity(cluster))
        .ok()?
}
