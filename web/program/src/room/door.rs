//! Decides who gets into the room. The page's files are public; everything else needs the code.
//!
//! The teacher's URL has a secret of its own. It moves into a cookie as soon as that URL is opened, because the teacher's page
//! is shown to the whole class, with its URL. Coming from this machine grants nothing, since a tunnel's users do so too.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::{Arc, Weak};
use std::time::Duration;

use anyhow::Result;
use axum::extract::{Query, Request, State};
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, Uri, header};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Redirect, Response};
use axum::{Extension, Router};
use hyper::server::conn::http1;
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use serde::Deserialize;
use tokio::net::TcpListener;

use super::Room;
use super::file::Kept;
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

/// Only the socket and the QR code get the teacher's cookie. It lasts for 400 days, the most that browsers allow.
const COOKIE_SCOPE: &str = "Path=/room/; Max-Age=34560000; HttpOnly; SameSite=Strict";

const NO_CODE: &str = "This URL lacks the room's code, or has a wrong one. Scan the QR code, or type the whole URL. The teacher opens the URL that tabraft has printed. For /keys/, add ?room=<code>.\n";
const FORMER_CODE: &str =
    "The teacher has reset the room, so this URL no longer works. Scan the new QR code.\n";

/// Who is at the other end. The connection counts for the limits as long as this exists.
#[derive(Clone)]
pub struct Peer(Arc<IpAddr>);

/// Why a request was let in.
#[derive(Clone)]
pub enum Pass {
    Teacher,
    Code(String),
}

impl Pass {
    pub fn is_valid(&self, room: &Kept) -> bool {
        match self {
            Pass::Teacher => true,
            Pass::Code(code) => room.is_code(code),
        }
    }
}

impl Peer {
    /// The terminal shows the teacher's URL beside the QR code. A student who copies it there can't use it from the Wi-Fi.
    fn is_teacher(&self, room: &Kept, secret: &str) -> bool {
        self.0.is_loopback() && room.is_teachers_secret(secret)
    }
}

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
async fn check_names(State(room): State<Arc<Room>>, request: Request, next: Next) -> Response {
    let is_ours = |name: &str| {
        is_local(name) || name.parse::<Ipv4Addr>().is_ok() || room.invitation.names(name)
    };
    if let Some(refusal) = refusal(request.headers(), is_ours) {
        return refusal;
    }
    next.run(request).await
}

#[derive(Deserialize)]
struct Code {
    #[serde(default)]
    room: String,
}

async fn check_code(
    State(room): State<Arc<Room>>,
    Extension(peer): Extension<Peer>,
    Query(Code { room: code }): Query<Code>,
    mut request: Request,
    next: Next,
) -> Response {
    let pass = {
        let hub = room.hub();
        let secret = cookie(request.headers(), &room.invitation.cookie_name());
        if secret.is_some_and(|secret| peer.is_teacher(hub.kept(), secret)) {
            Pass::Teacher
        } else if hub.kept().is_code(&code) {
            Pass::Code(code)
        } else {
            return wrong_code(hub.kept(), &code);
        }
    };
    request.extensions_mut().insert(pass);
    let response = next.run(request).await;
    ([(header::CACHE_CONTROL, "no-store")], response).into_response()
}

fn cookie<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    // Cookies of other local sites needn't be ASCII.
    let cookies = headers.get(header::COOKIE)?.as_bytes();
    let mut cookies = cookies.split(|byte| *byte == b';');
    cookies.find_map(|cookie| {
        let (found, value) = str::from_utf8(cookie).ok()?.trim().split_once('=')?;
        (found == name).then_some(value)
    })
}

/// After status 410, a page deletes the data that it has stored under this code.
fn wrong_code(room: &Kept, code: &str) -> Response {
    let refusal = match room.is_former_code(code) {
        true => (StatusCode::GONE, FORMER_CODE),
        false => (StatusCode::FORBIDDEN, NO_CODE),
    };
    ([(header::CACHE_CONTROL, "no-store")], refusal).into_response()
}

async fn page(
    State(room): State<Arc<Room>>,
    Extension(peer): Extension<Peer>,
    request: Request,
) -> Response {
    let mut response = page_or_reason(&room, &peer, request).await;
    // Wi-Fi can drop an idle connection without a word. The browser's next request on it would never end.
    let close = HeaderValue::from_static("close");
    response.headers_mut().insert(header::CONNECTION, close);
    response
}

async fn page_or_reason(room: &Room, peer: &Peer, mut request: Request) -> Response {
    if !matches!(*request.method(), Method::GET | Method::HEAD) {
        let reason = format!("There is no key at this address. {USAGE}\n");
        return (StatusCode::NOT_FOUND, reason).into_response();
    }
    if request.uri().path().strip_prefix('/') == Some(PAGE) {
        *request.uri_mut() = Uri::from_static("/index.html");
    }
    let path = request.uri().path().trim_matches(['/', '.']);
    let query = request.uri().query();
    let is_bare = path.is_empty() && query.is_none();
    if !is_bare && (matches!(path, "" | "manual") || path.contains('.')) {
        return answer(request).await;
    }
    let hub = room.hub();
    let kept = hub.kept();
    let more = query.map(|query| format!("&{query}")).unwrap_or_default();
    let to_page = Redirect::temporary(&format!("/{PAGE}?room={}{more}", kept.code));
    if kept.is_code(path) {
        return to_page.into_response();
    }
    if peer.is_teacher(kept, path) {
        let name = room.invitation.cookie_name();
        let cookie = format!("{name}={}; {COOKIE_SCOPE}", kept.teachers_secret);
        return ([(header::SET_COOKIE, cookie)], to_page).into_response();
    }
    if Query::<Code>::try_from_uri(request.uri()).is_ok_and(|it| kept.is_code(&it.room)) {
        let reason = format!("There is nothing at this URL. The page is at /<code>. {USAGE}\n");
        return (StatusCode::NOT_FOUND, reason).into_response();
    }
    wrong_code(kept, path)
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
