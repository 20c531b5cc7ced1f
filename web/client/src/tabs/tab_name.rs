//! Short names for tabs: "A", "B" and so on, the same in every tab. A name is a Web Lock that its
//! tab holds as long as it lives, so no two tabs of a cluster have the same one.

use browser::clock::within;
use browser::lock::{self, LockError, Mode};
use model::protocol::names::{self, TAB_NAMES, nth_tab_name, tab_name};

/// How long a tab waits for the name that it had before a reload, in milliseconds. A duplicate of a
/// tab waits in vain.
const FORMER_MS: u32 = 250;

/// Takes the name in the tab id `former` if it is free, otherwise the first free one. Returns the
/// empty name if none is left.
pub async fn claim(cluster: &str, former: &str) -> Result<String, LockError> {
    let take = async |name: String, mode| {
        let held = lock::acquire(&names::tab_lock(cluster, &name), mode).await?;
        Ok(held.map(crate::leak).map(|_| name))
    };
    let former = tab_name(former).to_owned();
    if !former.is_empty()
        && let Some(taken) = within(take(former, Mode::Wait), FORMER_MS).await
    {
        return taken.map(Option::unwrap_or_default);
    }
    for n in 0..TAB_NAMES {
        if let Some(name) = take(nth_tab_name(n), Mode::IfAvailable).await? {
            return Ok(name);
        }
    }
    Ok(String::new())
}
