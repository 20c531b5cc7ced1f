//! What a page or a worker and the program say to each other.
//!
//! A message for a channel has one byte with the length of the channel's name, the name, a byte for its kind, and what the
//! channel's ends make of it. All else is JSON: a [`Request`] to the program, or one of these from it:
//!
//! - `{id, ok}` or `{id, error}`: the [`Outcome`] of a request
//! - `{stolen}`: the lock that was requested with this id has another holder
//! - `{room}`: the code, the record and the devices, whenever they change
//! - `{call: {id, name, args}}`: a call of `window.tabraft`, to be answered with [`Ask::Called`]
//! - `{beat}`: to be answered with [`Ask::Beat`]

use model::Code;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::file::Record;
use super::locks::Mode;

/// Raise it when a message changes, also in `www/room/socket.js`.
pub const VERSION: u32 = 3;
/// The kind of a message that its sender repeats if it is lost. Also in `www/room/channels.js`.
const LOSSY: u8 = 2;

#[derive(Deserialize)]
pub struct Request {
    /// A request without one gets no answer.
    pub id: Option<u64>,
    pub ask: Ask,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Ask {
    Listen(String),
    Ignore(String),
    /// Answered with `true` once it is granted, or with `false`.
    Lock(String, Mode),
    Unlock(u64),
    Locks,
    Record,
    /// Replaces the record by the second if it is still the first.
    Swap(Option<Record>, Record),
    Reset,
    /// Has the device with this name make a call, with these arguments.
    Call(String, String, Value),
    Called(u64, Outcome),
    /// Unix milliseconds.
    Time,
    Beat,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Outcome {
    Ok(Value),
    Error(Refusal),
}

/// An error with one of the codes of `window.tabraft`.
#[derive(Debug, Serialize, Deserialize)]
pub struct Refusal {
    pub code: Code,
    pub message: String,
}

impl Refusal {
    pub fn new(code: Code, message: impl Into<String>) -> Self {
        Self {
            code,
            message: message.into(),
        }
    }
}

impl From<anyhow::Error> for Refusal {
    fn from(error: anyhow::Error) -> Self {
        Self::new(
            Code::StorageError,
            format!("The room's program failed: {error:#}."),
        )
    }
}

pub fn may_be_lost(message: &[u8]) -> bool {
    channel_of(message).is_some_and(|name| message.get(1 + name.len()) == Some(&LOSSY))
}

/// The channel that a message is for.
pub fn channel_of(message: &[u8]) -> Option<&str> {
    let (length, rest) = message.split_first()?;
    str::from_utf8(rest.get(..usize::from(*length))?).ok()
}
