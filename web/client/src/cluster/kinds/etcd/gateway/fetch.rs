//! One request to one endpoint.

use std::cell::Cell;
use std::rc::Rc;

use gloo_timers::callback::Timeout;
use js_sys::{Reflect, Uint8Array};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    AbortController, Headers, ReadableStreamDefaultReader, RequestInit, RequestMode, Response,
};

use super::json::Json;
use model::{ApiError, Code};

/// The size of the largest answer that is read, in bytes.
const ANSWER_MAX: u32 = 32 << 20;

/// Why there is no answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Lost {
    /// No answer came in time.
    Time,
    /// There was no connection, or it broke. Browsers don't say which, or why.
    Connection,
    /// The answer isn't JSON. It has this HTTP status.
    Strange(u16),
    /// The answer is too large.
    Large,
}

/// An answer: whether its status means success, and its body.
pub struct Reply {
    pub is_ok: bool,
    pub body: Json,
}

/// An answer that has started to arrive.
pub struct Answer {
    response: Response,
    timer: Timer,
}

/// Posts JSON and waits for the beginning of the answer.
pub async fn begin(url: &str, body: &str, token: Option<&str>, ms: f64) -> Result<Answer, Lost> {
    ask(url, Some(body), token, RequestMode::Cors, Some(ms)).await
}

/// Posts JSON and returns the JSON answer.
pub async fn post(url: &str, body: &str, token: Option<&str>, ms: f64) -> Result<Reply, Lost> {
    begin(url, body, token, ms).await?.read().await
}

/// Gets JSON.
pub async fn get(url: &str, ms: f64) -> Result<Reply, Lost> {
    let answer = ask(url, None, None, RequestMode::Cors, Some(ms)).await?;
    answer.read().await
}

/// Whether anything answers there, even if this page may not read it.
pub async fn answers(url: &str, ms: f64) -> bool {
    ask(url, None, None, RequestMode::NoCors, Some(ms))
        .await
        .is_ok()
}

/// Posts JSON. The answer is endless and arrives in pieces until they are dropped.
pub async fn open(url: &str, body: &str, token: Option<&str>) -> Result<Pieces, Lost> {
    let answer = ask(url, Some(body), token, RequestMode::Cors, None).await?;
    match answer.response.ok() {
        true => answer.pieces(),
        false => Err(Lost::Strange(answer.response.status())),
    }
}

/// Aborts a request when its time is up or when this is dropped, so that a request that is no longer needed
/// frees its connection. An answer that has arrived completely isn't affected.
struct Timer {
    controller: AbortController,
    is_over: Rc<Cell<bool>>,
    _timeout: Option<Timeout>,
}

impl Drop for Timer {
    fn drop(&mut self) {
        self.controller.abort();
    }
}

impl Timer {
    fn lost(&self) -> Lost {
        match self.is_over.get() {
            true => Lost::Time,
            false => Lost::Connection,
        }
    }
}

async fn ask(
    url: &str,
    body: Option<&str>,
    token: Option<&str>,
    mode: RequestMode,
    ms: Option<f64>,
) -> Result<Answer, Lost> {
    let controller = AbortController::new().map_err(|_| Lost::Connection)?;
    let init = request(body, token, mode, &controller).map_err(|_| Lost::Connection)?;
    let is_over = Rc::new(Cell::new(false));
    let (over, late) = (is_over.clone(), controller.clone());
    let timer = Timer {
        controller,
        is_over,
        _timeout: ms.map(|ms| {
            Timeout::new(ms.max(1.0) as u32, move || {
                over.set(true);
                late.abort();
            })
        }),
    };
    match start(url, &init).await {
        Ok(response) => Ok(Answer { response, timer }),
        Err(_) => Err(timer.lost()),
    }
}

fn request(
    body: Option<&str>,
    token: Option<&str>,
    mode: RequestMode,
    controller: &AbortController,
) -> Result<RequestInit, JsValue> {
    let init = RequestInit::new();
    init.set_mode(mode);
    init.set_signal(Some(&controller.signal()));
    if let Some(body) = body {
        let headers = Headers::new()?;
        // This isn't one of the content types of HTML forms. So before the browser sends anything, it asks
        // the server whether this page may write at all.
        headers.set("content-type", "application/json")?;
        if let Some(token) = token {
            headers.set("authorization", token)?;
        }
        init.set_method("POST");
        init.set_headers(&headers);
        init.set_body(&body.into());
    }
    // Send no cookies of this origin, and cache nothing.
    init.set_credentials(web_sys::RequestCredentials::Omit);
    init.set_cache(web_sys::RequestCache::NoStore);
    Ok(init)
}

async fn start(url: &str, init: &RequestInit) -> Result<Response, JsValue> {
    let window = web_sys::window().ok_or(JsValue::UNDEFINED)?;
    let response = JsFuture::from(window.fetch_with_str_and_init(url, init)).await?;
    response.dyn_into()
}

impl Answer {
    fn pieces(self) -> Result<Pieces, Lost> {
        let status = self.response.status();
        let body = self.response.body().ok_or(Lost::Strange(status))?;
        let reader = body.get_reader().dyn_into();
        Ok(Pieces {
            reader: reader.map_err(|_| Lost::Strange(status))?,
            timer: self.timer,
        })
    }

    pub async fn read(self) -> Result<Reply, Lost> {
        let (is_ok, status) = (self.response.ok(), self.response.status());
        let mut pieces = self.pieces()?;
        let mut text = Vec::new();
        while let Some(piece) = pieces.next().await? {
            if text.len() as u32 + piece.length() > ANSWER_MAX {
                return Err(Lost::Large);
            }
            text.extend(piece.to_vec());
        }
        let text = String::from_utf8(text).map_err(|_| Lost::Strange(status))?;
        let parsed = js_sys::JSON::parse(&text).map_err(|_| Lost::Strange(status))?;
        Ok(Reply {
            is_ok,
            body: Json::new(parsed),
        })
    }
}

/// An answer, piece by piece.
pub struct Pieces {
    reader: ReadableStreamDefaultReader,
    timer: Timer,
}

impl Pieces {
    /// The next piece; `None` at the end.
    pub async fn next(&mut self) -> Result<Option<Uint8Array>, Lost> {
        let piece = async || {
            let piece = JsFuture::from(self.reader.read()).await?;
            match Reflect::get(&piece, &"done".into())?.is_truthy() {
                true => Ok(None),
                false => Reflect::get(&piece, &"value".into())?.dyn_into().map(Some),
            }
        };
        piece().await.map_err(|_: JsValue| self.timer.lost())
    }
}

impl Lost {
    /// Describes what happened to a request to `url`, without a full stop.
    pub fn words(&self, url: &str, ms: f64) -> String {
        match self {
            Self::Time => format!("{url} did not answer within {ms:.0} ms"),
            Self::Connection => format!("The connection to {url} broke"),
            Self::Strange(status) => {
                format!("{url} answered with status {status}, but not with JSON")
            }
            Self::Large => format!("{url} answered with more than {} MiB", ANSWER_MAX >> 20),
        }
    }

    /// The error for a request that may have taken effect.
    pub fn unknown(&self, url: &str, ms: f64) -> ApiError {
        let sentence = format!("{}; the outcome is unknown.", self.words(url, ms));
        ApiError::new(Code::Timeout, sentence)
    }
}
