//! Connects the streams of a device's WebSocket with the hub.

use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use axum::Extension;
use axum::extract::ws::rejection::WebSocketUpgradeRejection;
use axum::extract::ws::{Message, WebSocket, WebSocketUpgrade};
use axum::extract::{Query, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use futures_util::future::select;
use futures_util::{SinkExt, StreamExt};
use model::Code;
use serde::Deserialize;
use tokio::time::{Instant, sleep_until};

use super::Room;
use super::door::{Pass, Peer};
use super::frame::{Frame, HEADER_BYTES, PAGE, Stream};
use super::hub::connection::{Connection, Device};
use super::outbox::Outbox;
use super::protocol::VERSION;

/// Also in `www/room/connection.js`.
const MESSAGE_BYTES_MAX: usize = 8 << 20;
/// The page, and a worker for each node.
const STREAMS_MAX: usize = 32;
/// A socket that sends more in a second has to wait for the next.
const MESSAGES_MAX: usize = 10_000;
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
}

/// Browsers don't tell a page why its WebSocket was refused. So a plain request gets the same refusals.
pub async fn open(
    State(room): State<Arc<Room>>,
    Extension(peer): Extension<Peer>,
    Extension(pass): Extension<Pass>,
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
        // A virus scanner may hold the room's file for a moment. After 503, the page tries again.
        let status = match refusal.code {
            Code::StorageError => StatusCode::SERVICE_UNAVAILABLE,
            _ => StatusCode::FORBIDDEN,
        };
        return (status, refusal.message).into_response();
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
    let device = Device {
        secret: hello.device,
        kind: kind.map_or("browser", |it| it.1),
        is_teacher: matches!(pass, Pass::Teacher),
        outbox: Outbox::default(),
    };
    let upgrade = upgrade
        .max_message_size(MESSAGE_BYTES_MAX + HEADER_BYTES)
        .max_frame_size(MESSAGE_BYTES_MAX + HEADER_BYTES);
    upgrade
        .read_buffer_size(BUFFER_BYTES)
        .on_upgrade(async move |socket| {
            // The room may have been reset during the handshake.
            let is_valid = pass.is_valid(room.hub().kept());
            if is_valid {
                relay(Streams::new(&room, device), socket).await;
            }
            drop(peer);
        })
}

/// Passes frames on in both directions, until either side ends.
async fn relay(mut streams: Streams<'_>, socket: WebSocket) {
    let (mut sink, mut source) = socket.split();
    let outbox = streams.device.outbox.clone();
    let write = pin!(async {
        loop {
            let (stream, frame) = outbox.next().await;
            let message = Message::binary(frame.encode(stream));
            if sink.send(message).await.is_err() {
                return;
            }
        }
    });
    let read = pin!(async {
        loop {
            let next_second = Instant::now() + Duration::from_secs(1);
            for _ in 0..MESSAGES_MAX {
                match source.next().await {
                    Some(Ok(Message::Ping(_) | Message::Pong(_))) => {}
                    Some(Ok(Message::Binary(it)))
                        if let Some((stream, frame)) = Frame::decode(&it) =>
                    {
                        streams.hear(stream, frame);
                    }
                    _ => return,
                }
            }
            sleep_until(next_second).await;
        }
    });
    select(pin!(outbox.ended()), select(read, write)).await;
}

/// The hub's connections for one socket. They all end with it.
struct Streams<'a> {
    room: &'a Room,
    device: Device,
    numbers: BTreeMap<Stream, u64>,
    /// What has arrived of a large message.
    parts: Vec<u8>,
}

impl<'a> Streams<'a> {
    fn new(room: &'a Room, device: Device) -> Self {
        let page = room.hub().join(Connection::new(device.clone(), PAGE));
        Self {
            room,
            device,
            numbers: [(PAGE, page)].into(),
            parts: Vec::new(),
        }
    }

    fn hear(&mut self, stream: Stream, frame: Frame) {
        let outbox = &self.device.outbox;
        match frame {
            Frame::Ack(length) => outbox.acknowledge(u32::from_be_bytes(length) as usize),
            Frame::Part { bytes, .. } if self.parts.len() + bytes.len() > MESSAGE_BYTES_MAX => {
                outbox.end()
            }
            Frame::Part { bytes, is_last } => {
                outbox.send(PAGE, Frame::Ack((bytes.len() as u32).to_be_bytes()));
                self.parts.extend_from_slice(&bytes);
                if is_last {
                    let message = std::mem::take(&mut self.parts);
                    self.pass_on(stream, Frame::Channel(message.into()));
                }
            }
            whole => self.pass_on(stream, whole),
        }
    }

    fn pass_on(&mut self, stream: Stream, frame: Frame) {
        let mut hub = self.room.hub();
        match (frame, self.numbers.get(&stream).copied()) {
            (Frame::Open, None) if self.numbers.len() < STREAMS_MAX => {
                let connection = Connection::new(self.device.clone(), stream);
                self.numbers.insert(stream, hub.join(connection));
            }
            (Frame::Open, None) => self.device.outbox.send(stream, Frame::Close),
            (Frame::Close, Some(number)) => {
                self.numbers.remove(&stream);
                hub.leave(number);
            }
            (frame, Some(number)) => hub.hear(number, frame),
            (_, None) => {}
        }
    }
}

impl Drop for Streams<'_> {
    fn drop(&mut self) {
        let mut hub = self.room.hub();
        self.numbers.values().for_each(|it| hub.leave(*it));
    }
}
