//! What a person has switched off in this browser, for all clusters and later visits.

use browser::web_storage;
use model::protocol::storage_keys::local;

/// Has its key in the browser's storage.
#[derive(Clone, Copy)]
pub struct Preference(&'static str);

/// Shortcuts that are a single key.
pub const SINGLE_KEYS: Preference = Preference(local::SINGLE_KEYS);

impl Preference {
    /// `None` if the browser doesn't let the page read its storage.
    pub fn is_on(self) -> Option<bool> {
        let stored = web_storage::local()?.get_item(self.0).ok()?;
        Some(stored.as_deref() != Some("off"))
    }

    /// Returns whether the browser has stored it.
    pub fn switch(self, on: bool) -> bool {
        let word = if on { "on" } else { "off" };
        web_storage::local().is_some_and(|it| it.set_item(self.0, word).is_ok())
    }
}
