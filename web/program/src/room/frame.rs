//! A device has one WebSocket, with a stream for its page and one for each of its workers. `www/room/socket.js` is the other
//! side.
//!
//! Each message of the socket is a frame: four bytes with the stream's number, a byte for the kind of [`Frame`], and its
//! content.

use axum::extract::ws::Utf8Bytes;
use bytes::Bytes;

pub type Stream = u32;
/// This stream begins and ends with the socket.
pub const PAGE: Stream = 0;
pub const HEADER_BYTES: usize = 5;

#[derive(Clone, Debug, PartialEq)]
pub enum Frame {
    /// The device begins a stream, or the program confirms that.
    Open,
    Close,
    /// See [`protocol`](super::protocol).
    Json(Utf8Bytes),
    Channel(Bytes),
    /// A part of a large message for a channel. The parts of two messages never mix.
    Part {
        bytes: Bytes,
        is_last: bool,
    },
    /// A part of this length has arrived.
    Ack([u8; 4]),
}

impl Frame {
    pub fn content(&self) -> &[u8] {
        match self {
            Self::Open | Self::Close => &[],
            Self::Json(text) => text.as_bytes(),
            Self::Channel(bytes) | Self::Part { bytes, .. } => bytes,
            Self::Ack(length) => length,
        }
    }

    pub fn encode(&self, stream: Stream) -> Vec<u8> {
        let kind = match self {
            Self::Open => 0,
            Self::Close => 1,
            Self::Json(_) => 2,
            Self::Channel(_) => 3,
            Self::Part { is_last, .. } => 4 + u8::from(*is_last),
            Self::Ack(_) => 6,
        };
        [&stream.to_be_bytes()[..], &[kind], self.content()].concat()
    }

    pub fn decode(message: &Bytes) -> Option<(Stream, Self)> {
        let (stream, rest) = message.split_first_chunk()?;
        let (kind, content) = rest.split_first()?;
        let content = message.slice_ref(content);
        let frame = match kind {
            0 => Self::Open,
            1 => Self::Close,
            2 => Self::Json(content.try_into().ok()?),
            3 => Self::Channel(content),
            4 | 5 => Self::Part {
                bytes: content,
                is_last: *kind == 5,
            },
            6 => Self::Ack(content[..].try_into().ok()?),
            _ => return None,
        };
        Some((Stream::from_be_bytes(*stream), frame))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn any_bytes_are_refused_or_encode_again(bytes in prop::collection::vec(prop_oneof![0..8_u8, any::<u8>()], 0..12)) {
            if let Some((stream, frame)) = Frame::decode(&bytes.clone().into()) {
                let again = frame.encode(stream);
                prop_assert!(bytes.starts_with(&again));
                prop_assert_eq!(Frame::decode(&again.into()), Some((stream, frame)));
            }
        }
    }
}
