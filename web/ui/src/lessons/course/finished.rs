//! Which experiments and exercises a person has finished in this browser.

use browser::web_storage;

pub fn mark(key: &str) {
    // Without storage, only the check mark is missing.
    _ = web_storage::local().map(|storage| storage.set_item(key, "yes"));
}

pub fn has(key: &str) -> bool {
    web_storage::local().is_some_and(|storage| matches!(storage.get_item(key), Ok(Some(_))))
}
