//! Connects a WebSocket with the hub.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use axum::Extension;
use axum::extract::ws::rejection::WebSocketUpgradeRejection;
use axum::extract::ws::{WebSocket, WebSocketUpgrade};
use axum::extract::{Query, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use futures_util::future::select;
use futures_util::{SinkExt, StreamExt};
use serde::Deserialize;
use tokio::time::{Instant, sleep_until};

use super::Room;
use super::door::{IsTeacher, Peer};
use super::hub::connection::{Connection, Outbox};
use super::protocol::VERSION;

/// Also in `www/room/connection.js`.
const MESSAGE_BYTES_MAX: usize = 8 << 20;
/// A connection that sends more in a second has to wait for the next.
const MESSAGES_MAX: usize = 5_000;
/// Most messages are small.
const BUFFER_BYTES: usize = 8 << 10;
/// What browsers say of themselves, and what people call that.
const KINDS: [(&str, &str); 7] = [
    ("iPhone", "iPhone"),
    ("iPad", "iPad"),
    ("Android", "Android"),
    ("CrOS", "Chromebook"),
    ("Macintosh", "Mac or iPad"),
    ("Windows", "Windows"),
    ("Linux", "Linux"),
];

#[derive(Deserialize)]
pub struct Hello {
    version: u32,
    /// A secret that the browser keeps with its nodes' data.
    device: String,
    #[serde(default)]
    worker: bool,
}

/// Browsers don't tell a page why its WebSocket was refused. So a plain request gets the same refusals.
pub async fn open(
    State(room): State<Arc<Room>>,
    Extension(peer): Extension<Peer>,
    Extension(IsTeacher(is_teacher)): Extension<IsTeacher>,
    Query(hello): Query<Hello>,
    headers: HeaderMap,
    upgrade: Result<WebSocketUpgrade, WebSocketUpgradeRejection>,
) -> Response {
    if hello.version != VERSION || !(16..=64).contains(&hello.device.len()) {
        return (
            StatusCode::FORBIDDEN,
            "This page is of another version than the room. Reload it.",
        )
            .into_response();
    }
    if let Err(refusal) = room.hub().register(&hello.device) {
        return (StatusCode::FORBIDDEN, refusal.message).into_response();
    }
    let Ok(upgrade) = upgrade else {
        return StatusCode::NO_CONTENT.into_response();
    };
    let agent = headers
        .get(header::USER_AGENT)
        .and_then(|it| it.to_str().ok());
    let kind = KINDS
        .iter()
        .find(|it| agent.unwrap_or_default().contains(it.0));
    let page = (!hello.worker).then_some(kind.map_or("browser", |it| it.1));
    let upgrade = upgrade
        .max_message_size(MESSAGE_BYTES_MAX)
        .max_frame_size(MESSAGE_BYTES_MAX);
    upgrade
        .read_buffer_size(BUFFER_BYTES)
        .on_upgrade(async move |socket| {
            let (connection, outbox) = Connection::new(hello.device, page, is_teacher);
            let number = room.hub().join(connection);
            relay(&room, number, socket, outbox).await;
            room.hub().leave(number);
            drop(peer);
        })
}

/// Passes messages on in both directions, until either side ends.
async fn relay(room: &Room, number: u64, socket: WebSocket, mut outbox: Outbox) {
    let (mut sink, mut stream) = socket.split();
    let write = pin!(async {
        while let Some((message, _room)) = outbox.messages.recv().await
            && sink.send(message).await.is_ok()
        {}
    });
    let read = pin!(async {
        loop {
            let next_second = Instant::now() + Duration::from_secs(1);
            for _ in 0..MESSAGES_MAX {
                let Some(Ok(message)) = stream.next().await else {
                    return;
                };
                room.hub().hear(number, message);
            }
            sleep_until(next_second).await;
        }
    });
    select(select(read, write), outbox.ended).await;
}
