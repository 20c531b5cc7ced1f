//! Decides who gets into the room. The page's files are public; everything else needs the code.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::{Arc, Weak};
use std::time::Duration;

use anyhow::Result;
use axum::extract::{Query, Request, State};
use axum::http::{HeaderValue, Method, StatusCode, Uri, header};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Redirect, Response};
use axum::{Extension, Router};
use hyper::server::conn::http1;
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use serde::Deserialize;
use tokio::net::TcpListener;

use super::Room;
use super::invitation::PAGE;
use super::keys::USAGE;
use crate::serve::{answer, is_local, refusal};

/// The most connections, including WebSockets: from all other machines, and from one. This machine has its own.
const CONNECTIONS_MAX: usize = 1_024;
const OF_ONE_MAX: usize = 64;
/// How long a connection may wait before its next request, and how long it may last if it is no WebSocket.
const IDLE: Duration = Duration::from_secs(10);
const LONGEST: Duration = Duration::from_secs(300);
/// The pause if the system can't accept a connection, for example because too many files are open.
const BUSY: Duration = Duration::from_millis(50);

const NO_CODE: &str = "This address lacks the room's code, or has a wrong one. Scan the QR code, or type the whole address. For /keys/, add ?room=<code>.\n";

/// Who is at the other end. The connection counts for the limits as long as this exists.
#[derive(Clone)]
pub struct Peer(Arc<IpAddr>);

/// Whether a request is the teacher's: it comes from this machine, and names it as only this machine can. Tunnels and
/// proxies come from this machine, too, but most keep their own name or say whom they forward.
#[derive(Clone, Copy)]
pub struct IsTeacher(pub bool);

#[derive(Default)]
struct Peers(Vec<Weak<IpAddr>>);

impl Peers {
    fn admit(&mut self, address: IpAddr) -> Option<Peer> {
        self.0.retain(|it| it.strong_count() > 0);
        let all = self.0.iter().filter_map(Weak::upgrade);
        let alike = all.filter(|it| it.is_loopback() == address.is_loopback());
        let same = alike.clone().filter(|it| **it == address).count();
        if alike.count() >= CONNECTIONS_MAX || same >= OF_ONE_MAX && !address.is_loopback() {
            return None;
        }
        let peer = Arc::new(address);
        self.0.push(Arc::downgrade(&peer));
        Some(Peer(peer))
    }
}

/// Serves the page, and `routes` to those who may use them.
pub async fn serve(
    listener: TcpListener,
    room: Arc<Room>,
    routes: Router<Arc<Room>>,
) -> Result<()> {
    let app = routes
        .route_layer(from_fn_with_state(room.clone(), check_code))
        .fallback(page)
        .layer(from_fn_with_state(room.clone(), check_names))
        .with_state(room);
    // macOS begins with 256 open files. If there can be no more, connections wait.
    _ = rlimit::increase_nofile_limit(3 * CONNECTIONS_MAX as u64);
    let mut peers = Peers::default();
    loop {
        let Ok((stream, from)) = listener.accept().await else {
            tokio::time::sleep(BUSY).await;
            continue;
        };
        // Raft's messages are small, and must not wait for more.
        let (Some(peer), Ok(())) = (peers.admit(from.ip()), stream.set_nodelay(true)) else {
            continue;
        };
        let service = TowerToHyperService::new(app.clone().layer(Extension(peer)));
        let mut http = http1::Builder::new();
        http.timer(TokioTimer::new()).header_read_timeout(IDLE);
        let connection = http.serve_connection(TokioIo::new(stream), service);
        tokio::spawn(tokio::time::timeout(LONGEST, connection.with_upgrades()));
    }
}

/// Keeps other websites out. They can point a name at this machine, but not an IP address.
async fn check_names(
    State(room): State<Arc<Room>>,
    Extension(peer): Extension<Peer>,
    mut request: Request,
    next: Next,
) -> Response {
    let is_ours = |name: &str| {
        is_local(name) || name.parse::<Ipv4Addr>().is_ok() || room.invitation.names(name)
    };
    if let Some(refusal) = refusal(request.headers(), is_ours) {
        return refusal;
    }
    let is_forwarded = request
        .headers()
        .keys()
        .any(|it| it.as_str().contains("forwarded"));
    let is_teacher =
        peer.0.is_loopback() && !is_forwarded && refusal(request.headers(), is_local).is_none();
    request.extensions_mut().insert(IsTeacher(is_teacher));
    next.run(request).await
}

#[derive(Deserialize)]
struct Code {
    #[serde(default)]
    room: String,
}

async fn check_code(
    State(room): State<Arc<Room>>,
    Extension(IsTeacher(is_teacher)): Extension<IsTeacher>,
    Query(code): Query<Code>,
    request: Request,
    next: Next,
) -> Response {
    // A website's pictures and links have no `Origin`. Programs such as curl don't send this header either.
    let site = request.headers().get("sec-fetch-site");
    let is_foreign = site.is_some_and(|it| it != "none" && it != "same-origin");
    let needs_none = is_teacher && !is_foreign && request.uri().path().starts_with("/keys");
    match needs_none || room.invitation.has_code(&code.room) {
        true => (
            [(header::CACHE_CONTROL, "no-store")],
            next.run(request).await,
        )
            .into_response(),
        false => (StatusCode::FORBIDDEN, NO_CODE).into_response(),
    }
}

async fn page(
    State(room): State<Arc<Room>>,
    Extension(IsTeacher(is_teacher)): Extension<IsTeacher>,
    mut request: Request,
) -> Response {
    let mut response = page_or_reason(&room, is_teacher, &mut request);
    // Wi-Fi can drop an idle connection without a word. The browser's next request on it would never end.
    let close = HeaderValue::from_static("close");
    response.headers_mut().insert(header::CONNECTION, close);
    response
}

fn page_or_reason(room: &Room, is_teacher: bool, request: &mut Request) -> Response {
    if !matches!(*request.method(), Method::GET | Method::HEAD) {
        let reason = format!("There is no key at this address. {USAGE}\n");
        return (StatusCode::NOT_FOUND, reason).into_response();
    }
    if request.uri().path().strip_prefix('/') == Some(PAGE) {
        *request.uri_mut() = Uri::from_static("/index.html");
    }
    let path = request.uri().path().trim_matches(['/', '.']);
    let is_bare = path.is_empty() && request.uri().query().is_none();
    if room.invitation.has_code(path) || is_bare && is_teacher {
        return Redirect::temporary(&room.invitation.page()).into_response();
    }
    if !is_bare && (matches!(path, "" | "manual") || path.contains('.')) {
        return answer(request);
    }
    let code = Query::<Code>::try_from_uri(request.uri());
    match is_teacher || code.is_ok_and(|it| room.invitation.has_code(&it.room)) {
        true => {
            let reason =
                format!("There is nothing at this address. The page is at /<code>. {USAGE}\n");
            (StatusCode::NOT_FOUND, reason).into_response()
        }
        false => (StatusCode::FORBIDDEN, NO_CODE).into_response(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn connections_are_limited_and_the_teacher_still_gets_in() {
        let mut peers = Peers::default();
        let device = |n| IpAddr::from([192, 0, 2, n]);
        let mut all: Vec<_> = (0..1_000).filter_map(|_| peers.admit(device(1))).collect();
        assert_eq!(all.len(), OF_ONE_MAX);
        all.extend(
            (2..=250)
                .cycle()
                .take(1_000)
                .filter_map(|n| peers.admit(device(n))),
        );
        assert_eq!(all.len(), CONNECTIONS_MAX);
        assert!(peers.admit(Ipv4Addr::LOCALHOST.into()).is_some());
        all.clear();
        assert!(peers.admit(device(1)).is_some());
    }
}
