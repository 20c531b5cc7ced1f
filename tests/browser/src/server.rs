//! Serves the release build to one test, on its own port and therefore its own origin.
//!
//! The build is served under [`MOUNT`] and not at the root, so every absolute URL in it gives a 404, and a
//! 404 fails the test. Browsers also send data here that must survive when they are killed: a write counts as
//! acknowledged once this server knows about it.
//!
//! The build is served without its number, so it can't be stored for offline use. Tests of offline use
//! serve a [`crate::build`] instead, and switch the server off.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use anyhow::{Context, Result, ensure};
use axum::Router;
use axum::body::Bytes;
use axum::extract::{self, DefaultBodyLimit, State};
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, Uri, header};
use axum::response::{Html, IntoResponse, Response};
use axum::routing::{get, post};
use serde::Deserialize;
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::{self, Runtime};

use crate::build::numberless;
use crate::wait::{SOON, eventually};

/// The default path of the page.
pub const MOUNT: &str = "/some/where/";

pub const COLLECTOR: &str = include_str!("collector.js");

/// A line of console output from a page or a worker, or an uncaught error.
#[derive(Clone, Debug, Deserialize)]
pub struct Line {
    /// The page's query string, or the worker's name.
    #[serde(rename = "where")]
    pub origin: String,
    pub level: String,
    pub text: String,
}

#[derive(Default)]
struct Heard {
    lines: Vec<Line>,
    missing: Vec<String>,
    served: Vec<String>,
    acked: BTreeMap<String, Vec<(String, String)>>,
    told: BTreeMap<String, Vec<String>>,
}

/// A folder, and whether to serve its files unmodified.
#[derive(Clone)]
struct Site {
    folder: PathBuf,
    as_it_is: bool,
}

/// Simulates an unusual server. Gets a request's path and the file's content, if there is a file. `None`
/// never answers the request.
pub type Quirk = dyn Fn(&str, Option<Vec<u8>>) -> Option<Response> + Send + Sync;

struct Shared {
    site: Mutex<Site>,
    quirk: Mutex<Option<Arc<Quirk>>>,
    mount: String,
    heard: Mutex<Heard>,
    /// The test's own scripts, by name.
    scripts: Mutex<BTreeMap<String, String>>,
}

pub struct Server {
    shared: Arc<Shared>,
    port: u16,
    /// The server's own runtime, so that dropping it closes all connections. `None` while the server is off.
    runtime: Mutex<Option<Runtime>>,
}

impl Server {
    /// Serves `dist` under `mount`, which begins and ends with a slash.
    pub async fn start(dist: &Path, mount: &str) -> Result<Self> {
        Self::start_on(crate::port::unused()?, dist, mount).await
    }

    /// Does the same on this port.
    pub async fn start_on(port: u16, dist: &Path, mount: &str) -> Result<Self> {
        ensure!(
            dist.join("index.html").is_file(),
            "{} has no index.html: run `make build` or `make serve` first, or set TABRAFT_DIST",
            dist.display()
        );
        let shared = Arc::new(Shared {
            site: Mutex::new(Site {
                folder: dist.to_owned(),
                as_it_is: false,
            }),
            quirk: Mutex::default(),
            mount: mount.to_owned(),
            heard: Mutex::default(),
            scripts: Mutex::default(),
        });
        let listener = TcpListener::bind(("127.0.0.1", port)).await?;
        let runtime = Mutex::new(Some(serve(&shared, listener)?));
        Ok(Self {
            shared,
            port,
            runtime,
        })
    }

    /// From now on, serves this build, unmodified. As on most static servers, browsers can revalidate their cached files.
    pub fn serve_build(&self, folder: &Path) {
        *locked(&self.shared.site) = Site {
            folder: folder.to_owned(),
            as_it_is: true,
        };
    }

    /// From now on, answers every request for a file with `quirk`. Its answers never count as missing files.
    pub fn behave(
        &self,
        quirk: impl Fn(&str, Option<Vec<u8>>) -> Option<Response> + Send + Sync + 'static,
    ) {
        *locked(&self.shared.quirk) = Some(Arc::new(quirk));
    }

    /// Ends the effect of [`Self::behave`].
    pub fn behave_well(&self) {
        *locked(&self.shared.quirk) = None;
    }

    /// Stops the server and closes all connections, until [`Self::switch_on`].
    pub async fn switch_off(&self) -> Result<()> {
        if let Some(runtime) = locked(&self.runtime).take() {
            runtime.shutdown_background();
        }
        eventually("the server to end", SOON, async || {
            let connected = TcpStream::connect(("127.0.0.1", self.port)).await;
            ensure!(connected.is_err(), "it still accepts connections");
            Ok(())
        })
        .await
    }

    /// Starts the server again on the same port.
    pub async fn switch_on(&self) -> Result<()> {
        let listener = TcpListener::bind(("127.0.0.1", self.port)).await?;
        *locked(&self.runtime) = Some(serve(&self.shared, listener)?);
        Ok(())
    }

    /// Serves one of the test's own scripts. Returns its path.
    pub fn script(&self, name: &str, text: String) -> String {
        locked(&self.shared.scripts).insert(name.to_owned(), text);
        format!("/_harness/script/{name}")
    }

    /// The page's URL with `query`, which is empty or begins with a question mark.
    pub fn page(&self, query: &str) -> String {
        format!("http://127.0.0.1:{}{}{query}", self.port, self.shared.mount)
    }

    pub fn address(&self) -> SocketAddr {
        (Ipv4Addr::LOCALHOST, self.port).into()
    }

    /// The URL of a page of the same origin that doesn't load tabraft.
    pub fn blank(&self) -> String {
        format!("http://127.0.0.1:{}/_harness/blank", self.port)
    }

    fn heard<T>(&self, look: impl FnOnce(&mut Heard) -> T) -> T {
        look(&mut locked(&self.shared.heard))
    }

    /// All console output so far, oldest first.
    pub fn lines(&self) -> Vec<Line> {
        self.heard(|heard| heard.lines.clone())
    }

    /// Console errors, panics and uncaught errors so far.
    pub fn errors(&self) -> Vec<String> {
        let errors = self
            .lines()
            .into_iter()
            .filter(|line| line.level == "error");
        errors
            .map(|line| format!("{}: {}", line.origin, line.text))
            .collect()
    }

    /// Discards the console output and missing files so far, for a test that causes errors on purpose.
    pub fn forget(&self) {
        self.heard(|heard| {
            heard.lines.clear();
            heard.missing.clear();
        });
    }

    /// Requested paths that don't exist.
    pub fn missing(&self) -> Vec<String> {
        self.heard(|heard| heard.missing.clone())
    }

    /// The served files, as paths relative to the mount.
    pub fn served(&self) -> Vec<String> {
        self.heard(|heard| heard.served.clone())
    }

    /// A load's acknowledged writes, as the load reported them.
    pub fn acked(&self, load: &str) -> Vec<(String, String)> {
        self.heard(|heard| heard.acked.get(load).cloned().unwrap_or_default())
    }

    /// Everything that tabs reported under a name, in the order of arrival. Each item is JSON.
    pub fn told(&self, name: &str) -> Vec<String> {
        self.heard(|heard| heard.told.get(name).cloned().unwrap_or_default())
    }

    /// Pretends that a write was acknowledged, to test that a lost write is detected.
    pub fn pretend_acked(&self, load: &str, key: &str, value: &str) {
        let write = (key.to_owned(), value.to_owned());
        self.heard(|heard| heard.acked.entry(load.to_owned()).or_default().push(write));
    }

    pub fn acked_count(&self, load: &str) -> usize {
        self.heard(|heard| heard.acked.get(load).map_or(0, Vec::len))
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        if let Some(runtime) = locked(&self.runtime).take() {
            runtime.shutdown_background();
        }
    }
}

fn serve(shared: &Arc<Shared>, listener: TcpListener) -> Result<Runtime> {
    let routes = Router::new()
        .route("/_harness/console", post(hear_line))
        .route("/_harness/acked/{load}", post(hear_acked))
        .route("/_harness/told/{name}", post(hear_told))
        .route("/_harness/blank", get(blank))
        .route("/_harness/script/{name}", get(serve_script))
        .fallback(serve_file)
        .layer(DefaultBodyLimit::max(16 << 20))
        .with_state(shared.clone());
    let runtime = runtime::Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build()?;
    let listener = listener.into_std()?;
    runtime.spawn(async move {
        match TcpListener::from_std(listener) {
            // This runs until the runtime is shut down.
            Ok(listener) => drop(axum::serve(listener, routes).await),
            Err(error) => eprintln!("the server has no socket: {error}"),
        }
    });
    Ok(runtime)
}

fn locked<T>(mutex: &Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(|it| it.into_inner())
}

async fn hear_line(State(shared): State<Arc<Shared>>, body: Bytes) -> StatusCode {
    let Ok(line) = serde_json::from_slice::<Line>(&body) else {
        return StatusCode::BAD_REQUEST;
    };
    let mut heard = locked(&shared.heard);
    heard.lines.push(line);
    StatusCode::NO_CONTENT
}

async fn hear_acked(
    State(shared): State<Arc<Shared>>,
    extract::Path(load): extract::Path<String>,
    body: Bytes,
) -> StatusCode {
    let Ok(acked) = serde_json::from_slice::<Vec<(String, String)>>(&body) else {
        return StatusCode::BAD_REQUEST;
    };
    let mut heard = locked(&shared.heard);
    heard.acked.entry(load).or_default().extend(acked);
    StatusCode::NO_CONTENT
}

async fn hear_told(
    State(shared): State<Arc<Shared>>,
    extract::Path(name): extract::Path<String>,
    told: String,
) -> StatusCode {
    let mut heard = locked(&shared.heard);
    heard.told.entry(name).or_default().push(told);
    StatusCode::NO_CONTENT
}

async fn blank() -> Html<String> {
    Html(format!(
        "<!doctype html><link rel=icon href=data:><script>{COLLECTOR}</script>"
    ))
}

async fn serve_script(
    State(shared): State<Arc<Shared>>,
    extract::Path(name): extract::Path<String>,
    uri: Uri,
) -> Response {
    let script = match name.as_str() {
        "collector.js" => Some(COLLECTOR.to_owned()),
        "clock.js" => Some(include_str!("clock.js").to_owned()),
        name => locked(&shared.scripts).get(name).cloned(),
    };
    match script {
        Some(script) => (headers(&name), script).into_response(),
        None => missing(&shared, &uri),
    }
}

async fn serve_file(State(shared): State<Arc<Shared>>, uri: Uri, request: HeaderMap) -> Response {
    let quirk = locked(&shared.quirk).clone();
    if let Some(quirk) = quirk {
        let name = uri.path().strip_prefix(&shared.mount);
        let name = name.map(|name| if name.is_empty() { "index.html" } else { name });
        let folder = locked(&shared.site).folder.clone();
        let file = name.and_then(|name| std::fs::read(folder.join(name)).ok());
        let answer = quirk(uri.path(), file);
        return match answer {
            Some(answer) => answer,
            None => std::future::pending().await,
        };
    }
    let asked = uri.path().strip_prefix(&shared.mount);
    let name = match asked {
        Some("") => "index.html",
        Some(name) if !name.split('/').any(|part| part == "..") => name,
        _ => return missing(&shared, &uri),
    };
    let Site { folder, as_it_is } = locked(&shared.site).clone();
    let path = folder.join(name);
    let tag = entity_tag(&path).filter(|_| as_it_is);
    let cached = request.get(header::IF_NONE_MATCH);
    if tag.is_some() && cached == tag.as_ref() {
        return StatusCode::NOT_MODIFIED.into_response();
    }
    let Ok(mut bytes) = tokio::fs::read(path).await else {
        return missing(&shared, &uri);
    };
    if name == "index.html" && !as_it_is {
        let collected = with_collector(&bytes, "/_harness/script/collector.js");
        match collected.and_then(|page| numberless(&page)) {
            Ok(page) => bytes = page.into_bytes(),
            Err(error) => {
                return (StatusCode::INTERNAL_SERVER_ERROR, error.to_string()).into_response();
            }
        }
    } else if name == "worker_loader.js" && !as_it_is {
        bytes = [COLLECTOR.as_bytes(), b"\n", &bytes].concat();
    }
    locked(&shared.heard).served.push(name.to_owned());
    let tag = tag.map(|tag| [(header::ETAG, tag)]);
    (headers(name), tag, bytes).into_response()
}

/// An `ETag` that changes when the file is written, or replaced by that of another folder.
fn entity_tag(path: &Path) -> Option<HeaderValue> {
    let mut hasher = DefaultHasher::new();
    (path, path.metadata().ok()?.modified().ok()?).hash(&mut hasher);
    format!("\"{:x}\"", hasher.finish()).try_into().ok()
}

/// Responds with a file like an ordinary server.
pub fn file(path: &str, bytes: impl Into<Vec<u8>>) -> Response {
    let name = match path.ends_with('/') {
        true => "index.html",
        false => path,
    };
    (headers(name), bytes.into()).into_response()
}

pub fn headers(name: &str) -> [(HeaderName, &'static str); 2] {
    [
        (header::CONTENT_TYPE, content_type(name)),
        (header::CACHE_CONTROL, "no-cache"),
    ]
}

fn missing(shared: &Shared, uri: &Uri) -> Response {
    locked(&shared.heard).missing.push(uri.to_string());
    StatusCode::NOT_FOUND.into_response()
}

/// Inserts the collector before everything else in the page. It must be a separate file, because the page's
/// security policy forbids inline scripts.
pub fn with_collector(page: &[u8], path: &str) -> Result<String> {
    let page = std::str::from_utf8(page)?;
    let (before, after) = page
        .split_once("<head>")
        .context("index.html has no <head>")?;
    Ok(format!(
        "{before}<head><script src=\"{path}\"></script>{after}"
    ))
}

/// Browsers need the right type to compile a `.wasm` file while it downloads, and to run a module at all.
fn content_type(name: &str) -> &'static str {
    match name.rsplit_once('.').map_or("", |(_, extension)| extension) {
        "html" => "text/html; charset=utf-8",
        "js" => "text/javascript",
        "wasm" => "application/wasm",
        "css" => "text/css",
        "json" => "application/json",
        "webmanifest" => "application/manifest+json",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "gif" => "image/gif",
        "ico" => "image/x-icon",
        "txt" => "text/plain; charset=utf-8",
        _ => "application/octet-stream",
    }
}
