//! Loads the stories, and remembers how far each has been read.

use browser::web_storage;
use model::lessons::story::{Story, decode};
use model::protocol::storage_keys::local;
use tab::page::{files, linked_file};

pub async fn load() -> Result<Vec<Story>, String> {
    let (bytes, _) = linked_file::part(&files::address("story.txt"), 0)
        .await
        .map_err(|error| error.message)?;
    decode(&bytes)
}

pub fn steps_read(id: &str) -> usize {
    let stored =
        web_storage::local().and_then(|storage| storage.get_item(&local::story(id)).ok()?);
    stored.and_then(|text| text.parse().ok()).unwrap_or(0)
}

/// Reading works without the browser's storage.
pub fn mark_read(id: &str, count: usize) {
    if count > steps_read(id) {
        _ = web_storage::local()
            .map(|storage| storage.set_item(&local::story(id), &count.to_string()));
    }
}
