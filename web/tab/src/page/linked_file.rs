//! Reads the files that the page's address names. They are on the page's own server.

use js_sys::{ArrayBuffer, Uint8Array};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{RequestCache, RequestInit, RequestMode, Response, Url};

use super::saved_file::{TRACE_MAX, too_large};
use model::{ApiError, Code};

/// The status with which `tabraft show` answers while more is to come.
const GOES_ON: u16 = 206;

/// Whether a URL, which may be relative to the page, has the page's origin.
pub fn is_same_origin(url: &str) -> bool {
    let origins = || {
        let here = web_sys::window()?.location();
        let there = Url::new_with_base(url, &here.href().ok()?).ok()?;
        Some((here.origin().ok()?, there.origin()))
    };
    origins().is_some_and(|(here, there)| here == there)
}

/// What a file has after this many bytes, and whether more will follow.
///
/// # Errors
/// `BROWSER` if the page's origin has no such file; `BAD_FILE` if it is too large.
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
    if !is_same_origin(&address) {
        return Err(failed("it is not on this page's server".into()));
    }
    // In this mode, the browser also refuses a redirect to another origin.
    let options = RequestInit::new();
    options.set_mode(RequestMode::SameOrigin);
    // People edit these files on the server.
    options.set_cache(RequestCache::NoCache);
    let response = JsFuture::from(window.fetch_with_str_and_init(&address, &options))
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
