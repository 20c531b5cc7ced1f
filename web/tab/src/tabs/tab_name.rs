//! Short names for tabs: "A", "B" and so on, the same in every tab. A name is a Web Lock that its
//! tab holds as long as it lives, so no two tabs of a cluster have the same one.
//!
//! Rows and events go on naming a tab after it was closed. So a new tab avoids the names that an open tab knows.

use std::cell::RefCell;
use std::collections::BTreeSet;

use wasm_bindgen_futures::spawn_local;

use browser::clock::within;
use browser::lock::{self, LockError, Mode};
use model::protocol::names::{self, TAB_NAMES, nth_tab_name, tab_name};

/// How long a tab waits for the name that it had before a reload, in milliseconds. A duplicate of a
/// tab waits in vain.
const FORMER_MS: u32 = 250;

/// Takes the name in the tab id `former` if it is free, otherwise the first free one that no tab knows. If all
/// are known, takes any free one. Returns the empty name if none is left.
pub async fn claim(cluster: &str, former: &str) -> Result<String, LockError> {
    let take = async |name: String, mode| {
        let held = lock::acquire(&names::tab_lock(cluster, &name), mode).await?;
        Ok(held
            .map(crate::leak)
            .map(|_| name)
            .inspect(|name| remember(cluster, name)))
    };
    let prefix = names::known_name_lock(cluster, "");
    let locks = lock::query().await?;
    let known = BTreeSet::from_iter(
        locks
            .iter()
            .filter_map(|(lock, _)| lock.strip_prefix(&prefix)),
    );
    // This tab gets the other tabs' recording, which has these names.
    known.iter().for_each(|name| remember(cluster, name));
    let former = tab_name(former).to_owned();
    if !former.is_empty()
        && let Some(taken) = within(take(former, Mode::Wait), FORMER_MS).await
    {
        return taken.map(Option::unwrap_or_default);
    }
    let (old, new): (Vec<_>, Vec<_>) = (0..TAB_NAMES)
        .map(nth_tab_name)
        .partition(|name| known.contains(name.as_str()));
    for name in new.into_iter().chain(old) {
        if let Some(name) = take(name, Mode::IfAvailable).await? {
            return Ok(name);
        }
    }
    Ok(String::new())
}

/// Keeps new tabs from taking this name while this tab is open.
pub fn remember(cluster: &str, name: &str) {
    thread_local! {
        static KNOWN: RefCell<BTreeSet<String>> = const { RefCell::new(BTreeSet::new()) };
    }
    let lock = names::known_name_lock(cluster, name);
    if !name.is_empty() && KNOWN.with_borrow_mut(|known| known.insert(lock.clone())) {
        // Without locks, no tab has a name.
        spawn_local(async move { _ = lock::acquire(&lock, Mode::Shared).await.map(crate::leak) });
    }
}
