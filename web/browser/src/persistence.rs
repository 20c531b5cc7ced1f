//! Asks the browser to keep this site's data.
//!
//! Unless a site asks for persistent storage, the browser may delete all its databases when the disk is
//! nearly full. Firefox then asks the user. So the page asks only when the user has something to lose, and
//! not again for a while. It does ask again later, because Chromium and Safari decide by how much a site is
//! used, and that changes.

use std::cell::Cell;

use js_sys::Promise;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

use super::engine::is_webkit;
use super::web_storage;

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = ["navigator", "storage"], catch)]
    fn persist() -> Result<Promise, JsValue>;

    #[wasm_bindgen(js_namespace = ["navigator", "storage"], catch)]
    fn persisted() -> Result<Promise, JsValue>;
}

/// How long to wait before asking again, in milliseconds: one week.
const ASK_EVERY_MS: f64 = 7.0 * 24.0 * 3_600_000.0;

thread_local! {
    /// Whether this page needn't ask any more.
    static DONE: Cell<bool> = const { Cell::new(false) };
}

/// What happens to the data if the user doesn't delete it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keeping {
    /// The browser keeps it.
    Kept,
    /// The browser may delete it when the disk is nearly full.
    MayGo,
    /// The browser also deletes it after seven days without a click. Only WebKit does this; see MDN, "Storage
    /// quotas and eviction criteria".
    GoesUnvisited,
}

impl Keeping {
    /// Asks the browser for the current state.
    pub async fn now() -> Self {
        if answers_yes(persisted()).await {
            return Self::Kept;
        }
        match is_webkit() {
            true => Self::GoesUnvisited,
            false => Self::MayGo,
        }
    }

    pub fn sentence(self) -> &'static str {
        match self {
            Self::Kept => "The browser keeps the data until you delete it.",
            Self::MayGo => {
                "The browser may delete the data when the disk is nearly full. Backups that you \
                 saved as files are safe."
            }
            Self::GoesUnvisited => {
                "The browser deletes the data seven days after your last click or key press here, even if \
                 the tab stays open. Backups that you saved as files are safe."
            }
        }
    }
}

async fn answers_yes(asked: Result<Promise, JsValue>) -> bool {
    // Only pages from https or localhost can ask.
    let Ok(asked) = asked else { return false };
    let answer = JsFuture::from(asked).await;
    answer.is_ok_and(|it| it.is_truthy())
}

/// Whether to ask the browser now. True at most once per page.
pub fn is_due() -> bool {
    !DONE.replace(true)
}

/// Asks the browser to keep the data, unless it already does or was asked recently. Returns whether it has
/// agreed just now.
///
/// `key` is where `localStorage` has the time of the last request.
pub async fn ask(key: &str) -> bool {
    // In Firefox this waits for the user's answer.
    !answers_yes(persisted()).await && is_time_to_ask(key) && answers_yes(persist()).await
}

/// Whether enough time has passed since the last request. If so, records a new one.
fn is_time_to_ask(key: &str) -> bool {
    // If the time can't be stored, the page would ask on each visit.
    let Some(storage) = web_storage::local() else {
        return false;
    };
    let asked = storage.get_item(key).ok().flatten();
    let asked = asked.map(|it| js_sys::parse_float(&it));
    let now = js_sys::Date::now();
    let is_recent = asked.is_some_and(|asked| (0.0..ASK_EVERY_MS).contains(&(now - asked)));
    !is_recent && storage.set_item(key, &now.to_string()).is_ok()
}
