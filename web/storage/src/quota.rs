//! After a power cut, Firefox's count of a site's bytes can go below zero. It then refuses writes as if the disk were full.

use js_sys::Reflect;
use model::{ApiError, Code};
use wasm_bindgen::prelude::*;

/// No disk has this many bytes.
const IMPOSSIBLE_BYTES: f64 = (1_u64 << 62) as f64;

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = ["navigator", "storage"], catch)]
    async fn estimate() -> Result<JsValue, JsValue>;
}

/// Replaces `STORAGE_FULL` if the browser's count is the cause.
pub async fn explain(error: ApiError) -> ApiError {
    if error.code != Code::StorageFull || usage().await < Some(IMPOSSIBLE_BYTES) {
        return error;
    }
    ApiError::new(
        Code::StorageMiscounted,
        "The browser has miscounted this site's storage. Quit the browser and start it again. Don't clear the site's data.",
    )
}

async fn usage() -> Option<f64> {
    Reflect::get(&estimate().await.ok()?, &"usage".into())
        .ok()?
        .as_f64()
}
