//! Keeps values as JSON: in `localStorage`, or for this tab alone in `sessionStorage`.

use browser::web_storage;
use serde::Serialize;
use serde::de::DeserializeOwned;
use wasm_bindgen::JsValue;

pub fn to_string(value: &impl Serialize) -> Result<String, JsValue> {
    let value = value.serialize(&serde_wasm_bindgen::Serializer::json_compatible())?;
    Ok(js_sys::JSON::stringify(&value)?.into())
}

pub fn from_str<T: DeserializeOwned>(text: &str) -> Option<T> {
    serde_wasm_bindgen::from_value(js_sys::JSON::parse(text).ok()?).ok()
}

pub fn load<T: DeserializeOwned>(key: &str) -> Option<T> {
    from_str(&web_storage::local()?.get_item(key).ok()??)
}

pub fn store(key: &str, value: &impl Serialize) -> Result<(), JsValue> {
    web_storage::local()
        .ok_or("localStorage is off")?
        .set_item(key, &to_string(value)?)
}

pub fn remove(key: &str) {
    if let Some(storage) = web_storage::local() {
        crate::error::warn_if_failed("delete a stored value", storage.remove_item(key));
    }
}

pub fn load_for_tab<T: DeserializeOwned>(key: &str) -> Option<T> {
    from_str(&web_storage::session()?.get_item(key).ok()??)
}

/// Also deletes the value, so that only one page gets it.
pub fn take_for_tab<T: DeserializeOwned>(key: &str) -> Option<T> {
    let value = load_for_tab(key);
    web_storage::session()?.remove_item(key).ok()?;
    value
}

pub fn store_for_tab(key: &str, value: &impl Serialize) -> Result<(), JsValue> {
    web_storage::session()
        .ok_or("sessionStorage is off")?
        .set_item(key, &to_string(value)?)
}
