//! Checks the arguments of the console's calls, and names those that are wrong.
//!
//! - This module: single values
//! - [`options`]: which options a call accepts
//! - [`data`]: the options of reads and writes; [`replicas`]: the arguments of calls for nodes

mod data;
mod options;
mod replicas;

use bytes::Bytes;
use js_sys::{Array, ArrayBuffer, Function, JsString, Reflect, Uint8Array};
use wasm_bindgen::{JsCast, JsValue};

pub use self::options::{READ, SCAN, TIMED, WRITE};
use browser::ascii;
use model::ApiError;

/// The longest time a call may take, in milliseconds.
const TIMEOUT_MS_MAX: f64 = 600_000.0;
/// JavaScript's numbers are exact up to here.
pub const WHOLE_MAX: f64 = 9e15;

/// The arguments of a call.
pub struct Arguments(pub Array);

impl Arguments {
    pub fn text(&self, at: u32, name: &str) -> Result<String, ApiError> {
        let value = self.0.get(at);
        let text = value
            .dyn_ref::<JsString>()
            .ok_or_else(|| ApiError::bad_argument(format!("{name} must be a string.")))?;
        let told = String::from(text);
        // Half of a surrogate pair is converted to this character, but the text may also contain it
        // legitimately.
        let is_replaced = !told.is_ascii() && told.contains(char::REPLACEMENT_CHARACTER);
        if is_replaced && !text.is_valid_utf16() {
            return Err(ApiError::bad_argument(format!(
                "{name} contains half of a surrogate pair, so it cannot be written as UTF-8."
            )));
        }
        Ok(told)
    }

    /// A value: a string or bytes.
    pub fn bytes(&self, at: u32, name: &str) -> Result<Bytes, ApiError> {
        let value = self.0.get(at);
        if let Some(text) = value.dyn_ref::<JsString>() {
            return Ok(match ascii::bytes_of(text) {
                Some(bytes) => bytes.into(),
                None => self.text(at, name)?.into(),
            });
        }
        // An array from another frame isn't an instance of this frame's Uint8Array.
        let width = Reflect::get(&value, &"BYTES_PER_ELEMENT".into());
        if ArrayBuffer::is_view(&value) && width.is_ok_and(|width| width == 1) {
            return Ok(Uint8Array::new(&value).to_vec().into());
        }
        Err(ApiError::bad_argument(format!(
            "{name} must be a string or a Uint8Array."
        )))
    }

    pub fn function(&self, at: u32, name: &str) -> Result<Function, ApiError> {
        let function = self.0.get(at).dyn_into();
        function.map_err(|_| ApiError::bad_argument(format!("{name} must be a function.")))
    }

    pub fn node(&self, at: u32, name: &str) -> Result<u64, ApiError> {
        whole(&self.0.get(at), name, 1.0, WHOLE_MAX).map(|id| id as u64)
    }

    pub fn option(&self, at: u32, name: &str) -> Result<JsValue, ApiError> {
        match self.options(at)? {
            Some(options) => Reflect::get(&options, &name.into()).map_err(unreadable),
            None => Ok(JsValue::UNDEFINED),
        }
    }

    fn options(&self, at: u32) -> Result<Option<JsValue>, ApiError> {
        let options = self.0.get(at);
        if options.is_undefined() || options.is_null() {
            return Ok(None);
        }
        if !options.is_object() {
            return Err(ApiError::bad_argument("The options must be an object."));
        }
        Ok(Some(options))
    }

    pub fn whole(
        &self,
        at: u32,
        name: &str,
        least: f64,
        most: f64,
    ) -> Result<Option<f64>, ApiError> {
        let value = self.option(at, name)?;
        if value.is_undefined() {
            return Ok(None);
        }
        whole(&value, name, least, most).map(Some)
    }

    /// The deadline of a call that isn't for data.
    pub fn timeout_ms(&self, at: u32, default_ms: f64) -> Result<f64, ApiError> {
        let timeout_ms = self.whole(at, "timeoutMs", 1.0, TIMEOUT_MS_MAX)?;
        Ok(timeout_ms.unwrap_or(default_ms))
    }

    pub fn flag(&self, at: u32, name: &str) -> Result<Option<bool>, ApiError> {
        let value = self.option(at, name)?;
        if value.is_undefined() {
            return Ok(None);
        }
        let wrong = || ApiError::bad_argument(format!("{name} must be true or false."));
        value.as_bool().map(Some).ok_or_else(wrong)
    }

    pub fn choice<T: Copy>(
        &self,
        at: u32,
        name: &str,
        choices: &[(&str, T)],
    ) -> Result<Option<T>, ApiError> {
        let value = self.option(at, name)?;
        if value.is_undefined() {
            return Ok(None);
        }
        let said = value.as_string();
        let found = choices
            .iter()
            .find(|(word, _)| said.as_deref() == Some(word));
        found.map(|(_, choice)| Some(*choice)).ok_or_else(|| {
            let words: Vec<_> = choices
                .iter()
                .map(|(word, _)| format!("\"{word}\""))
                .collect();
            ApiError::bad_argument(format!("{name} must be {}.", words.join(" or ")))
        })
    }

    pub fn blob(&self, at: u32, name: &str) -> Result<web_sys::Blob, ApiError> {
        let blob = self.0.get(at).dyn_into();
        blob.map_err(|_| ApiError::bad_argument(format!("{name} must be a Blob or a File.")))
    }

    fn number(&self, at: u32, name: &str, most: f64) -> Result<f64, ApiError> {
        let value = self.option(at, name)?;
        if value.is_undefined() {
            return Ok(0.0);
        }
        let number = value.as_f64().filter(|n| (0.0..=most).contains(n));
        number.ok_or_else(|| {
            ApiError::bad_argument(format!("{name} must be a number from 0 to {most}."))
        })
    }

    /// A number above 0, not necessarily whole.
    pub fn positive(&self, at: u32, name: &str, most: f64) -> Result<Option<f64>, ApiError> {
        let value = self.option(at, name)?;
        if value.is_undefined() {
            return Ok(None);
        }
        let number = value.as_f64().filter(|n| *n > 0.0 && *n <= most);
        number.map(Some).ok_or_else(|| {
            ApiError::bad_argument(format!("{name} must be a number above 0, up to {most}."))
        })
    }
}

fn unreadable(error: JsValue) -> ApiError {
    ApiError::browser(
        "The options could not be read",
        browser::error::message(&error),
    )
}

fn whole(value: &JsValue, name: &str, least: f64, most: f64) -> Result<f64, ApiError> {
    let number = value.as_f64();
    number
        .filter(|n| n.fract() == 0.0 && (least..=most).contains(n))
        .ok_or_else(|| {
            ApiError::bad_argument(format!(
                "{name} must be a whole number from {least} to {most}."
            ))
        })
}
