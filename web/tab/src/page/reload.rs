//! Remembers this tab's nodes and whether links are faulty, for its own reload. When the user duplicates a tab, the
//! browser copies this data. So the tab's number is stored as well: a duplicate notices that the
//! original is still alive.

use crate::error::warn_if_failed;
use browser::web_storage;
use model::protocol::names::TabId;
use model::protocol::storage_keys::session;
use model::{ApiError, Code};

/// What this tab hosted before it was reloaded, and its number at that time.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Before {
    pub tab: TabId,
    pub hosted: Vec<u64>,
    /// Those of them that didn't run in this tab. It hosts them only if no other tab does.
    pub stand_in: Vec<u64>,
}

/// Without session storage, a reloaded tab hosts what no other tab hosts, like a new one.
pub fn remember(cluster: &str, tab: &str, hosted: &[u64], stand_in: &[u64]) {
    let list = |ids: &[u64]| Vec::from_iter(ids.iter().map(u64::to_string)).join(",");
    if let Some(storage) = web_storage::session() {
        let stored = storage.set_item(
            &session::hosted(cluster),
            &format!("{tab};{};{}", list(hosted), list(stand_in)),
        );
        warn_if_failed("remember this tab's nodes for a reload", stored);
    }
}

pub fn hosted_before(cluster: &str) -> Before {
    let stored =
        web_storage::session().and_then(|it| it.get_item(&session::hosted(cluster)).ok()?);
    parse(&stored.unwrap_or_default())
}

/// Whether this page was opened by a link or by its address, and not by a reload or from the history.
pub fn is_new_visit() -> bool {
    navigation_type().is_some_and(|kind| kind == "navigate")
}

pub fn is_reload() -> bool {
    navigation_type().is_some_and(|kind| kind == "reload")
}

fn navigation_type() -> Option<wasm_bindgen::JsValue> {
    let entries = web_sys::window()?
        .performance()?
        .get_entries_by_type("navigation");
    js_sys::Reflect::get(&entries.get(0), &"type".into()).ok()
}

pub fn remember_faulty_links(cluster: &str, are_faulty: bool) {
    if let Some(storage) = web_storage::session() {
        let stored = storage.set_item(
            &session::links(cluster),
            if are_faulty { "faulty" } else { "" },
        );
        warn_if_failed("remember the links for a reload", stored);
    }
}

pub fn had_faulty_links(cluster: &str) -> bool {
    let stored =
        web_storage::session().and_then(|it| it.get_item(&session::links(cluster)).ok()?);
    stored.is_some_and(|text| !text.is_empty())
}

/// Remembers when a node left this tab for a window, so that the nodes return here even after a reload.
pub fn remember_departure(cluster: &str, at_ms: u64) {
    if let Some(storage) = web_storage::session() {
        let stored = storage.set_item(&session::departure(cluster), &at_ms.to_string());
        warn_if_failed("remember the nodes' page for a reload", stored);
    }
}

/// Returns the time that this tab remembered before its reload, or 0. A duplicate of the tab ignores its copy.
pub fn departure_ms(cluster: &str) -> u64 {
    let storage = web_storage::session().filter(|_| is_reload());
    let stored = storage.and_then(|storage| storage.get_item(&session::departure(cluster)).ok()?);
    stored.and_then(|text| text.parse().ok()).unwrap_or(0)
}

/// Keeps an error that the coming reload would hide.
pub fn remember_error(cluster: &str, error: &ApiError) {
    if let Some(storage) = web_storage::session() {
        let stored = storage.set_item(
            &session::error(cluster),
            &format!("{} {}", error.code, error.message),
        );
        warn_if_failed("remember an error for a reload", stored);
    }
}

pub fn take_error(cluster: &str) -> Option<ApiError> {
    let stored = take(&session::error(cluster))?;
    let (code, message) = stored.split_once(' ')?;
    Some(ApiError::new(Code::named(code), message))
}

/// Keeps a sentence about the new nodes for the reloaded page.
pub fn remember_notice(cluster: &str, notice: &str) {
    if let Some(storage) = web_storage::session() {
        let stored = storage.set_item(&session::notice(cluster), notice);
        warn_if_failed("remember a notice for a reload", stored);
    }
}

pub fn take_notice(cluster: &str) -> Option<String> {
    take(&session::notice(cluster))
}

fn take(key: &str) -> Option<String> {
    let storage = web_storage::session()?;
    let stored = storage.get_item(key).ok()??;
    warn_if_failed("forget a message", storage.remove_item(key));
    Some(stored)
}

fn parse(stored: &str) -> Before {
    let (tab, ids) = stored.split_once(';').unwrap_or_default();
    let (hosted, stand_in) = ids.split_once(';').unwrap_or((ids, ""));
    let list = |ids: &str| ids.split(',').filter_map(|id| id.parse().ok()).collect();
    Before {
        tab: tab.into(),
        hosted: list(hosted),
        stand_in: list(stand_in),
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    #[test]
    fn what_was_kept_is_read_and_anything_else_is_nothing() {
        let two = Before {
            tab: "ab".into(),
            hosted: vec![1, 3],
            stand_in: vec![3],
        };
        assert_eq!(parse("ab;1,3;3"), two);
        assert_eq!(parse("ab;1,3").hosted, two.hosted);
        for nothing in ["", "1,2", ";", ";x"] {
            assert_eq!(parse(nothing), Before::default(), "{nothing}");
        }
    }
}
