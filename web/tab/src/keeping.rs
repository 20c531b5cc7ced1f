//! Asks the browser for [persistent storage](persistence) once the visitor has something to lose.

use wasm_bindgen_futures::spawn_local;

use crate::state::PageState;
use browser::persistence;
use model::Update;
use model::experiments::load::test_keys::RESERVED;
use model::protocol::storage_keys::local;

/// Prefixes of the keys that the page makes up. These can be written again.
const MADE_UP: [&str; 3] = [RESERVED, "experiment/", "endurance/"];

/// Asks, unless this page has already done so.
pub fn ask(page: &PageState) {
    if persistence::is_due() {
        let updates = page.updates;
        spawn_local(async {
            if persistence::ask(local::ASKED_TO_KEEP).await {
                updates.publish(Update::Kept);
            }
        });
    }
}

/// Asks if this key is the visitor's own, and the cluster's disks are in this browser.
pub fn ask_for_key(page: &PageState, key: &str) {
    if page.capabilities.disks && !MADE_UP.iter().any(|prefix| key.starts_with(prefix)) {
        ask(page);
    }
}
