//! One request to one endpoint.

use browser::clock::within;
use futures_channel::oneshot;
use js_sys::{Reflect, Uint8Array};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{AbortController, Headers, ReadableStreamDefaultReader, RequestInit, RequestMode};

use crate::fault::{Failure, RESPONSE_MAX};
use crate::json::{Request, Response};

/// Posts a request and reads its response.
pub async fn post(
    url: &str,
    request: &Request<'_>,
    token: Option<&str>,
    ms: f64,
) -> Result<Response, Failure> {
    let url = format!("{url}{}", request.route().0);
    let incoming = open(&url, &request.to_json(), token, Some(ms)).await?;
    incoming.read().await
}

/// Posts JSON and waits for the beginning of the response. The timeout also covers the rest.
pub async fn open(
    url: &str,
    body: &str,
    token: Option<&str>,
    ms: Option<f64>,
) -> Result<Incoming, Failure> {
    let headers = Headers::new().map_err(|_| Failure::Connection)?;
    // This isn't one of the content types of HTML forms. So before the browser sends anything, it
    // asks the server whether this page may write at all.
    let json = ("content-type", "application/json");
    for (name, value) in token
        .map(|token| ("authorization", token))
        .into_iter()
        .chain([json])
    {
        headers.set(name, value).map_err(|_| Failure::Connection)?;
    }
    let init = RequestInit::new();
    init.set_method("POST");
    init.set_headers(&headers);
    init.set_body(&body.into());
    send(url, init, ms).await
}

/// Gets a URL, and waits for the beginning of the response.
pub async fn get(url: &str, mode: RequestMode, ms: f64) -> Result<Incoming, Failure> {
    let init = RequestInit::new();
    init.set_mode(mode);
    send(url, init, Some(ms)).await
}

async fn send(url: &str, init: RequestInit, ms: Option<f64>) -> Result<Incoming, Failure> {
    let window = web_sys::window().ok_or(Failure::Connection)?;
    let controller = AbortController::new().map_err(|_| Failure::Connection)?;
    init.set_signal(Some(&controller.signal()));
    // Send no cookies of this origin, and cache nothing.
    init.set_credentials(web_sys::RequestCredentials::Omit);
    init.set_cache(web_sys::RequestCache::NoStore);
    let _timeout = ms.map(|ms| abort_after(controller.clone(), ms));
    let abort = Abort {
        controller,
        _timeout,
    };
    let response = JsFuture::from(window.fetch_with_str_and_init(url, &init)).await;
    let response: web_sys::Response = response.map_err(|_| abort.failure())?.unchecked_into();
    Ok(Incoming {
        status: response.status(),
        reader: response
            .body()
            .map(|body| body.get_reader().unchecked_into()),
        abort,
    })
}

/// Aborts a request after this time, unless the returned sender is dropped before.
fn abort_after(controller: AbortController, ms: f64) -> oneshot::Sender<()> {
    let (sender, dropped) = oneshot::channel();
    spawn_local(async move {
        if within(dropped, ms.max(1.0) as u32).await.is_none() {
            controller.abort();
        }
    });
    sender
}

/// Aborts a request when its time is up or when this is dropped, so that a request that is no
/// longer needed frees its connection. A response that has arrived completely isn't affected.
struct Abort {
    controller: AbortController,
    _timeout: Option<oneshot::Sender<()>>,
}

impl Drop for Abort {
    fn drop(&mut self) {
        self.controller.abort();
    }
}

impl Abort {
    fn failure(&self) -> Failure {
        if self.controller.signal().aborted() {
            return Failure::Timeout;
        }
        Failure::Connection
    }
}

/// A response that has started to arrive.
pub struct Incoming {
    status: u16,
    reader: Option<ReadableStreamDefaultReader>,
    abort: Abort,
}

impl Incoming {
    pub fn is_ok(&self) -> bool {
        (200..300).contains(&self.status)
    }

    /// The next piece of the body; `None` at the end.
    pub async fn next(&self) -> Result<Option<Uint8Array>, Failure> {
        let Some(reader) = &self.reader else {
            return Ok(None);
        };
        let piece = JsFuture::from(reader.read()).await;
        let value = piece.and_then(|piece| Reflect::get(&piece, &JsValue::from("value")));
        Ok(value.map_err(|_| self.abort.failure())?.dyn_into().ok())
    }

    pub async fn read(self) -> Result<Response, Failure> {
        let mut body = Vec::new();
        while let Some(piece) = self.next().await? {
            if body.len() as u32 + piece.length() > RESPONSE_MAX {
                return Err(Failure::TooLarge);
            }
            body.extend(piece.to_vec());
        }
        let response = str::from_utf8(&body).ok().and_then(Response::parse);
        let response = response.ok_or(Failure::NotJson(self.status))?;
        if self.is_ok() {
            return Ok(response);
        }
        let (code, message) = (response.code.0, response.message);
        Err(Failure::Error { code, message })
    }
}
