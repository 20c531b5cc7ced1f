//! Reads the files that the page's address names. They are on the page's own server.

use js_sys::{ArrayBuffer, Uint8Array};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::Response;

use super::saved_file::{TRACE_MAX, too_large};
use model::{ApiError, Code};

/// The status with which `tabraft show` answers while more is to come.
const GOES_ON: u16 = 206;

/// What a file has after this many bytes, and whether more will follow.
///
/// # Errors
/// `BROWSER` if there is no such file; `BAD_FILE` if it is too large.
pub async fn part(path: &str, from: usize) -> Result<(Vec<u8>, bool), ApiError> {
    let failed = |error: JsValue| {
        let what = format!("“{path}” could not be read");
        ApiError::browser(&what, browser::error::message(&error))
    };
    let window =
        web_sys::window().ok_or_else(|| ApiError::new(Code::Browser, "There is no window."))?;
    let address = match from {
        0 => path.to_owned(),
        from => format!("{path}?from={from}"),
    };
    let response = JsFuture::from(window.fetch_with_str(&address))
        .await
        .map_err(failed)?;
    let response: Response = response.unchecked_into();
    if !response.ok() {
        return Err(failed(
            format!("the server answers {}", response.status()).into(),
        ));
    }
    let buffer = response.array_buffer().map_err(failed)?;
    let buffer: ArrayBuffer = JsFuture::from(buffer)
        .await
        .map_err(failed)?
        .unchecked_into();
    if buffer.byte_length() as usize > TRACE_MAX {
        return Err(ApiError::new(Code::BadFile, too_large(path)));
    }
    Ok((
        Uint8Array::new(&buffer).to_vec(),
        response.status() == GOES_ON,
    ))
}
