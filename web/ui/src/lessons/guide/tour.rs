//! The tour: the short experiment that the welcome starts, in the visitor's own cluster.

use leptos::prelude::*;
use leptos::web_sys::{Event, HtmlInputElement};
use wasm_bindgen::JsCast;

use crate::state::live::Client;
use crate::state::shown::Shown;
use crate::widgets::control::find;
use crate::widgets::input::is_touch_screen;
use model::{CallOptions, Consistency};
use view_model::guide::unused_key;
use view_model::navigation::control::Control;

/// How many keys with the same beginning are read to find an unused one.
const SIMILAR_KEYS_MAX: u32 = 100;

/// The id of the tour that opens and closes tabs.
pub const WITH_TABS: &str = "close-tab";

/// The id of the experiment that is the tour on this page.
pub fn id(shown: Shown) -> &'static str {
    // Phones and tablets freeze hidden tabs, and with them their nodes.
    if shown.capabilities.disks && !is_touch_screen() {
        WITH_TABS
    } else {
        "leader-crash"
    }
}

/// Gives the write form a key without a value, so that the write that the tour asks for replaces none of the visitor's data.
pub async fn offer_unused_key(client: Client, shown: Shown) {
    let Some(field) = find(&Control::KeyField) else {
        return;
    };
    let field: HtmlInputElement = field.unchecked_into();
    let key = field.value();
    let options = CallOptions {
        node: Some(untrack(|| shown.status(|status| status.leader))).filter(|leader| *leader != 0),
        consistency: Consistency::Stale,
        ..CallOptions::default()
    };
    // Unlike a get, a scan doesn't count as one of the visitor's operations.
    let Ok(pairs) = client
        .cluster()
        .data
        .scan(&key, SIMILAR_KEYS_MAX, options)
        .await
    else {
        return;
    };
    let unused = unused_key(&key, |key| {
        pairs.iter().any(|(used, _)| used == key.as_bytes())
    });
    // The visitor may have typed another key meanwhile.
    if unused != key && field.value() == key {
        field.set_value(&unused);
        _ = Event::new("input").map(|typed| field.dispatch_event(&typed));
    }
}
