//! The address of the cluster that a visitor has left for a lesson.

use super::{address, lost_cluster};
use browser::web_storage;
use model::Change;
use model::protocol::storage_keys::HOME;
use model::settings::address::Address;

/// Without storage, lessons lead back to the default cluster.
pub fn remember() {
    let mut home = address::current().without_anchor();
    home.remove(&["experiment", "open", "question", "answer"]);
    _ = web_storage::session().map(|storage| storage.set_item(HOME, &home.write()));
    // For a lesson in a new tab, which must not take this tab's nodes or the settings in its URL.
    home.remove(&["host"]);
    let home = home.with_settings(&Change::default());
    _ = web_storage::local().map(|storage| storage.set_item(HOME, &home.write()));
}

/// It has no fragment. A cluster that was deleted meanwhile isn't made again.
pub fn link() -> String {
    let storages = [web_storage::session(), web_storage::local()];
    let stored = storages
        .into_iter()
        .find_map(|storage| storage?.get_item(HOME).ok()?);
    let exists = |home: &String| {
        Address::read(home)
            .get("cluster")
            .is_none_or(lost_cluster::was_here)
    };
    stored.filter(exists).unwrap_or_else(|| "?".to_owned())
}
