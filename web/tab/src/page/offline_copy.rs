//! The copy of the page that lets it open without its server. `www/offline.js` does the work.

use js_sys::Promise;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

use crate::error::browser_error;
use model::ApiError;

#[wasm_bindgen]
extern "C" {
    /// From `www/start.js`, which defines it only if this page can be stored. Calls the function with this name.
    #[wasm_bindgen(js_name = tabraftOfflineCopy, catch)]
    fn offline_copy(function: &str) -> Result<Promise, JsValue>;
}

async fn call(function: &str) -> Result<JsValue, JsValue> {
    JsFuture::from(offline_copy(function)?).await
}

/// Whether the browser has a copy. Returns `None` if it can't have one, as in a room or a development build.
pub async fn is_stored() -> Option<bool> {
    call("isStored").await.ok()?.as_bool()
}

/// # Errors
/// `BROWSER`, with the reason why the browser or the server doesn't allow it.
pub async fn store() -> Result<(), ApiError> {
    let failed = browser_error("The page could not be stored");
    call("store").await.map(drop).map_err(failed)
}

/// # Errors
/// `BROWSER`.
pub async fn remove() -> Result<(), ApiError> {
    let failed = browser_error("The offline copy could not be removed");
    call("remove").await.map(drop).map_err(failed)
}
