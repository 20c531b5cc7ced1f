//! Serves the page to browsers on this machine.

use std::io::ErrorKind;
use std::net::Ipv4Addr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result};
use axum::Router;
use axum::extract::Request;
use axum::http::{HeaderMap, HeaderName, Method, StatusCode, Uri, header};
use axum::response::{IntoResponse, Response};
use mime_guess::mime;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tower::ServiceExt;
use tower_http::services::ServeDir;

use crate::page;
use crate::show::Shown;

const PORT: u16 = 8080;
/// Who may show the page in a frame: local pages and files, such as slides, and editors. There, the page explains what the
/// browser keeps from it.
const FRAMES: &str =
    "frame-ancestors 'self' http://localhost:* http://127.0.0.1:* file: vscode-webview:";
/// How long to wait for another program at the usual port, and how much of its answer to read, in bytes.
const PATIENCE: Duration = Duration::from_secs(1);
const ANSWER_MAX: u64 = 64 << 10;
/// Where the files are that the page opens.
const SHOWN: &str = "shown/";
/// How many ports to try after the usual one, always in the same order: browsers store clusters by port.
const OTHER_PORTS: u16 = 20;

/// Serves the page until the program is ended. `shown` are files that the page opens.
pub fn run(port: Option<u16>, opens: bool, shown: Vec<Arc<Shown>>) -> Result<()> {
    page::ensure_there()?;
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    runtime.block_on(async {
        if opens && port.is_none() && shown.is_empty() && runs_at(PORT).await {
            let url = format!("http://127.0.0.1:{PORT}");
            say!("tabraft already runs at {url}");
            return open_browser(&url);
        }
        let listener = listen(Ipv4Addr::LOCALHOST, port).await?;
        let found = listener.local_addr()?.port();
        let url = format!("http://127.0.0.1:{found}{}", query(&shown));
        if port.is_none() && found != PORT && shown.is_empty() {
            say!(
                "Port {PORT} is taken, so this is port {found}. Browsers keep the clusters of each port apart."
            );
        }
        say!("Open {url}");
        match shown.is_empty() {
            true => say!("Press Ctrl-C to stop. Your clusters stay in the browser."),
            false => say!("Press Ctrl-C to stop."),
        }
        if opens {
            open_browser(&url)?;
        }
        let app = Router::new().fallback(async move |request: Request| {
            match refusal(request.headers(), is_local).or_else(|| shown_part(&request, &shown)) {
                Some(response) => response,
                None => answer(request).await,
            }
        });
        axum::serve(listener, app)
            .await
            .context("the server failed")
    })
}

/// What makes the page open the files. The cluster behind them is simulated, so that nothing is stored.
fn query(shown: &[Arc<Shown>]) -> String {
    let is_plain = |it: char| it.is_ascii_alphanumeric() || matches!(it, '.' | '_' | '-');
    let path = |(place, file): (usize, &Arc<Shown>)| {
        let name = file.name.replace(|it| !is_plain(it), "_");
        format!("{SHOWN}{place}/{name}")
    };
    let paths: Vec<String> = shown.iter().enumerate().map(path).collect();
    match paths.is_empty() {
        true => String::new(),
        false => format!("/?engine=sim&open={}", paths.join(",")),
    }
}

/// Answers a request for one of these files, or for what has been added to it since.
fn shown_part(request: &Request, shown: &[Arc<Shown>]) -> Option<Response> {
    let path = request
        .uri()
        .path()
        .trim_start_matches('/')
        .strip_prefix(SHOWN)?;
    let (place, _) = path.split_once('/')?;
    let file = shown.get(place.parse::<usize>().ok()?)?;
    let from = request
        .uri()
        .query()
        .and_then(|it| it.strip_prefix("from="));
    let (part, goes_on) = file.part(from.and_then(|it| it.parse().ok()).unwrap_or(0));
    let status = match goes_on {
        true => StatusCode::PARTIAL_CONTENT,
        false => StatusCode::OK,
    };
    let headers = [
        (header::CONTENT_TYPE, "text/plain; charset=utf-8"),
        (header::CACHE_CONTROL, "no-store"),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (
            HeaderName::from_static("cross-origin-resource-policy"),
            "same-origin",
        ),
    ];
    Some((status, headers, part).into_response())
}

pub fn open_browser(url: &str) -> Result<()> {
    if let Err(error) = open::that_detached(url) {
        eprintln!("tabraft: can't open the browser, so open the address yourself ({error})");
    }
    Ok(())
}

/// Whether this port already serves the page.
async fn runs_at(port: u16) -> bool {
    let asked = async {
        let mut connection = TcpStream::connect((Ipv4Addr::LOCALHOST, port)).await.ok()?;
        let request =
            format!("GET /manifest.webmanifest HTTP/1.0\r\nHost: 127.0.0.1:{port}\r\n\r\n");
        connection.write_all(request.as_bytes()).await.ok()?;
        let mut answer = Vec::new();
        connection
            .take(ANSWER_MAX)
            .read_to_end(&mut answer)
            .await
            .ok()?;
        Some(String::from_utf8_lossy(&answer).contains("\"tabraft\""))
    };
    let answered = tokio::time::timeout(PATIENCE, asked).await;
    answered.is_ok_and(|it| it == Some(true))
}

/// Listens at this port, or else at the first free one.
pub async fn listen(address: Ipv4Addr, port: Option<u16>) -> Result<TcpListener> {
    let listener = match port {
        Some(port) => bind(address, port).await,
        None => first_free(address).await,
    };
    listener.with_context(|| format!("can't use port {}", port.unwrap_or(PORT)))
}

/// macOS and Windows would let two programs have a port: one at 127.0.0.1, and one at all addresses. Then the teacher's page
/// would reach the wrong one.
async fn bind(address: Ipv4Addr, port: u16) -> std::io::Result<TcpListener> {
    if cfg!(not(target_os = "linux")) {
        for address in [Ipv4Addr::LOCALHOST, Ipv4Addr::UNSPECIFIED] {
            // It doesn't listen, so no firewall asks.
            let probe = TcpSocket::new_v4()?;
            probe.set_reuseaddr(cfg!(unix))?;
            probe.bind((address, port).into())?;
        }
    }
    TcpListener::bind((address, port)).await
}

async fn first_free(address: Ipv4Addr) -> std::io::Result<TcpListener> {
    let mut last = ErrorKind::AddrInUse.into();
    for port in PORT..=PORT + OTHER_PORTS {
        match bind(address, port).await {
            // Windows reserves ranges of ports for Hyper-V.
            Err(error)
                if matches!(
                    error.kind(),
                    ErrorKind::AddrInUse | ErrorKind::PermissionDenied
                ) =>
            {
                last = error
            }
            other => return other,
        }
    }
    Err(last)
}

/// Answers a request for one of the page's files.
pub async fn answer(mut request: Request) -> Response {
    if request.uri().path().starts_with("/keys/") {
        return (
            StatusCode::NOT_FOUND,
            "Keys are served only with `tabraft --share`.\n",
        )
            .into_response();
    }
    if !matches!(*request.method(), Method::GET | Method::HEAD) {
        return (
            StatusCode::METHOD_NOT_ALLOWED,
            [(header::ALLOW, "GET, HEAD")],
            "The page's files can only be read. Keys are served only with `tabraft --share`.\n",
        )
            .into_response();
    }
    match request.uri().path().trim_start_matches('/') {
        "" => *request.uri_mut() = Uri::from_static("/index.html"),
        "manual/" => *request.uri_mut() = Uri::from_static("/manual/index.html"),
        "manual" => return axum::response::Redirect::temporary("manual/").into_response(),
        _ => {}
    }
    match page::folder() {
        Some(folder) => from_folder(folder, request).await,
        None => embedded(&request),
    }
}

async fn from_folder(folder: &Path, request: Request) -> Response {
    let media_type = media_type(request.uri().path());
    let files = ServeDir::new(folder).append_index_html_on_directories(false);
    let Ok(response) = files.oneshot(request).await;
    let headers = [
        (header::CACHE_CONTROL, "no-cache"),
        (header::CONTENT_TYPE, &media_type),
    ];
    (headers, response).into_response()
}

fn media_type(path: &str) -> String {
    // The registered meaning of this extension is an MPEG transport stream.
    let is_typescript = path.ends_with(".ts");
    let guessed = match is_typescript {
        true => mime::TEXT_PLAIN,
        false => mime_guess::from_path(path).first_or_octet_stream(),
    };
    // All texts of the page are in UTF-8, which a browser doesn't assume when it shows one.
    match guessed.type_() {
        mime::TEXT => format!("{guessed}; charset=utf-8"),
        _ => guessed.to_string(),
    }
}

/// Answers with a file that is a part of the executable.
fn embedded(request: &Request) -> Response {
    let path = request.uri().path().trim_start_matches('/');
    let Some(file) = page::file(path) else {
        return (StatusCode::NOT_FOUND, "There is no such file.").into_response();
    };
    let media_type = media_type(path);
    let is_final = has_hash(path) || names_build(request.uri(), page::build());
    let caching = match is_final {
        true => "max-age=31536000, immutable",
        false => "no-cache",
    };
    let headers: [(HeaderName, &str); 7] = [
        (header::CONTENT_TYPE, &media_type),
        (header::CACHE_CONTROL, caching),
        (header::ETAG, file.tag),
        (header::VARY, "accept-encoding"),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        // Other websites can't use the files.
        (
            HeaderName::from_static("cross-origin-resource-policy"),
            "same-origin",
        ),
        (header::CONTENT_SECURITY_POLICY, FRAMES),
    ];
    let says = |name: HeaderName, word: &str| {
        let value = request.headers().get(name);
        value.is_some_and(|it| it.to_str().is_ok_and(|it| it.contains(word)))
    };
    if says(header::IF_NONE_MATCH, file.tag) {
        return (StatusCode::NOT_MODIFIED, headers).into_response();
    }
    if says(header::ACCEPT_ENCODING, "gzip") {
        return (headers, [(header::CONTENT_ENCODING, "gzip")], file.packed).into_response();
    }
    match file.content() {
        Ok(content) => (headers, content).into_response(),
        Err(_) => StatusCode::INTERNAL_SERVER_ERROR.into_response(),
    }
}

/// Whether this name means the machine on which it is used.
pub fn is_local(name: &str) -> bool {
    ["127.0.0.1", "localhost", "[::1]"]
        .iter()
        .any(|it| it.eq_ignore_ascii_case(name))
}

/// Refuses requests for other names, which a website can point at this machine, and those that another website's scripts
/// make. The port may be another one, because people forward ports.
pub fn refusal(headers: &HeaderMap, is_ours: impl Fn(&str) -> bool) -> Option<Response> {
    let text = |name| headers.get(name).and_then(|it| it.to_str().ok());
    let host = text(header::HOST).unwrap_or_default();
    let (name, port) = host.rsplit_once(':').unwrap_or((host, "80"));
    if !is_ours(name) || port.parse::<u16>().is_err() {
        let reason =
            "This server only answers as localhost and at the addresses that it has printed.";
        return Some((StatusCode::MISDIRECTED_REQUEST, reason).into_response());
    }
    let origin = headers.get(header::ORIGIN)?;
    let is_own = origin
        .to_str()
        .is_ok_and(|it| it.strip_prefix("http://") == Some(host));
    let reason = "Other websites can't use this server.";
    (!is_own).then(|| (StatusCode::FORBIDDEN, reason).into_response())
}

/// Whether the name contains a hash of the content, so that the file never changes.
fn has_hash(path: &str) -> bool {
    let words = path.split(['-', '_', '.']);
    words
        .skip(1)
        .any(|it| it.len() >= 12 && it.chars().all(|c| c.is_ascii_hexdigit()))
}

/// Whether a URL asks for a file of this build. A tab of another build gets the same file, which its browser must not keep.
fn names_build(url: &Uri, build: Option<&str>) -> bool {
    let asked = url.query().and_then(|query| query.strip_prefix("build="));
    asked.is_some() && asked == build
}

#[cfg(test)]
mod tests {
    use axum::http::HeaderValue;

    use super::*;

    fn status(host: &str, origin: Option<&str>) -> Option<StatusCode> {
        let mut headers = HeaderMap::new();
        let value = |text: &str| HeaderValue::from_str(text).expect("no header");
        headers.insert(header::HOST, value(host));
        if let Some(origin) = origin {
            headers.insert(header::ORIGIN, value(origin));
        }
        refusal(&headers, is_local).map(|it| it.status())
    }

    #[test]
    fn only_this_machine_and_this_page_are_served() {
        assert_eq!(status("127.0.0.1:8080", None), None);
        assert_eq!(status("LocalHost:8080", None), None);
        assert_eq!(
            status("localhost:8080", Some("http://localhost:8080")),
            None
        );
        assert_eq!(
            status("rebound.example:8080", None),
            Some(StatusCode::MISDIRECTED_REQUEST)
        );
        // A forwarded port.
        assert_eq!(status("[::1]:9000", None), None);
        assert_eq!(
            status("localhost:9000", Some("http://localhost:9000")),
            None
        );
        for host in ["", "localhost:port", "127.0.0.1.example:8080", "[::1"] {
            assert_eq!(status(host, None), Some(StatusCode::MISDIRECTED_REQUEST));
        }
        for origin in ["https://other.example", "http://localhost:9000", "null"] {
            assert_eq!(
                status("localhost:8080", Some(origin)),
                Some(StatusCode::FORBIDDEN)
            );
        }
    }

    #[test]
    fn a_second_start_tells_the_page_from_other_servers() -> Result<()> {
        let ours = include_str!("../../../www/manifest.webmanifest");
        let mut runtime = tokio::runtime::Builder::new_current_thread();
        runtime.enable_all().build()?.block_on(async {
            for (manifest, is_ours) in [(ours, true), (r#"{"name": "other"}"#, false)] {
                let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
                let port = listener.local_addr()?.port();
                let app = Router::new().fallback(async move || manifest);
                tokio::spawn(axum::serve(listener, app).into_future());
                assert_eq!(runs_at(port).await, is_ours);
            }
            Ok(())
        })
    }

    #[test]
    fn a_folder_serves_its_own_files_only() -> Result<()> {
        let outside = tempfile::tempdir()?;
        let folder = outside.path().join("page");
        std::fs::create_dir_all(folder.join("icons"))?;
        for name in ["room.json", "page/a.wasm", "page/a.txt", "page/a.d.ts"] {
            std::fs::write(outside.path().join(name), "")?;
        }
        let runtime = tokio::runtime::Builder::new_current_thread().build()?;
        let get = |path: &str| -> Result<Response> {
            let request = axum::http::Request::get(path).body(Default::default())?;
            Ok(runtime.block_on(from_folder(&folder, request)))
        };
        // Browsers compile a module while it is being downloaded only if it has the right type.
        for (path, media_type) in [
            ("/a.wasm", "application/wasm"),
            ("/a.txt", "text/plain; charset=utf-8"),
            ("/a.d.ts", "text/plain; charset=utf-8"),
        ] {
            assert_eq!(get(path)?.headers()[header::CONTENT_TYPE], media_type);
        }
        for path in [
            "/../room.json",
            "/%2e%2e/room.json",
            "/..%2Froom.json",
            "/icons",
            "/b.txt",
        ] {
            assert_eq!(get(path)?.status(), StatusCode::NOT_FOUND, "{path}");
        }
        Ok(())
    }

    #[test]
    fn only_files_with_a_hash_are_kept() {
        assert!(has_hash("app-edcd3149542d34ae_bg.wasm") && has_hash("map-def7568196bd429c.css"));
        assert!(!has_hash("index.html") && !has_hash("worker_bg.wasm") && !has_hash("sw.js"));
    }

    #[test]
    fn files_of_this_build_are_kept_too() {
        let is_kept = |url, build| names_build(&Uri::from_static(url), build);
        assert!(is_kept("/worker.js?build=12ab", Some("12ab")));
        assert!(!is_kept("/worker.js?build=34cd", Some("12ab")));
        assert!(!is_kept("/worker.js", Some("12ab")));
        assert!(!is_kept("/worker.js?build=", None) && !is_kept("/worker.js", None));
    }
}
