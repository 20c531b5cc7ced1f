//! The options of reads and writes.

use wasm_bindgen::prelude::*;

use super::options::option_count;
use super::{Arguments, TIMEOUT_MS_MAX, WHOLE_MAX, unreadable, whole};
use model::{ApiError, CallOptions, Consistency};

#[wasm_bindgen]
extern "C" {
    /// The options of calls for data. These getters avoid making a JavaScript string for each name,
    /// because there may be tens of thousands of such calls a second.
    type JsOptions;

    #[wasm_bindgen(method, getter, structural, catch, js_name = timeoutMs)]
    fn timeout_ms(this: &JsOptions) -> Result<JsValue, JsValue>;

    #[wasm_bindgen(method, getter, structural, catch)]
    fn node(this: &JsOptions) -> Result<JsValue, JsValue>;

    #[wasm_bindgen(method, getter, structural, catch)]
    fn consistency(this: &JsOptions) -> Result<JsValue, JsValue>;

    #[wasm_bindgen(method, getter, structural, catch)]
    fn bytes(this: &JsOptions) -> Result<JsValue, JsValue>;
}

impl Arguments {
    /// The options of a call for data.
    pub fn call(&self, at: u32, known: &[&str]) -> Result<CallOptions, ApiError> {
        let mut call = CallOptions::default();
        let Some(given) = self.options(at)? else {
            return Ok(call);
        };
        let count = option_count(&given);
        let options: JsOptions = given.unchecked_into();
        let timeout_ms = options.timeout_ms().map_err(unreadable)?;
        if !timeout_ms.is_undefined() {
            call.timeout_ms = whole(&timeout_ms, "timeoutMs", 1.0, TIMEOUT_MS_MAX)?;
            call.is_timeout_exact = true;
        }
        let node = options.node().map_err(unreadable)?;
        if !node.is_undefined() {
            call.node = Some(whole(&node, "node", 1.0, WHOLE_MAX)? as u64);
        }
        let consistency = options.consistency().map_err(unreadable)?;
        let found = [&timeout_ms, &node, &consistency];
        if count != found.iter().filter(|it| !it.is_undefined()).count() as u32 {
            self.check_names(at, known)?;
        }
        call.consistency = match consistency.as_string().as_deref() {
            None if consistency.is_undefined() => Consistency::Linearizable,
            Some("linearizable") => Consistency::Linearizable,
            Some("stale") => Consistency::Stale,
            _ => {
                return Err(ApiError::bad_argument(
                    "consistency must be \"linearizable\" or \"stale\".",
                ));
            }
        };
        Ok(call)
    }

    /// Whether a read should return bytes even if they are text.
    pub fn wants_bytes(&self, at: u32) -> Result<bool, ApiError> {
        let Some(options) = self.options(at)? else {
            return Ok(false);
        };
        let options: JsOptions = options.unchecked_into();
        let bytes = options.bytes().map_err(unreadable)?;
        match bytes.as_bool() {
            None if bytes.is_undefined() => Ok(false),
            bytes => bytes.ok_or_else(|| ApiError::bad_argument("bytes must be true or false.")),
        }
    }
}
