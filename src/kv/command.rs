//! Commands, which are the data of normal log entries, encoded with postcard.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::{KEY_BYTES_MAX, VALUE_BYTES_MAX};

/// What a log entry asks the state machine to do.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Command {
    /// Opens a session. The index of this entry becomes the session's id.
    Open,
    /// A write in a session.
    Write {
        session: u64,
        /// The write's sequence number. A session's first write has 1, and each further one has the
        /// next number.
        seq: u64,
        /// The client will never repeat a write below this sequence number. Their answers can be
        /// discarded.
        answered_below: u64,
        op: Op,
    },
}

impl Command {
    pub fn encode(&self) -> Vec<u8> {
        postcard::to_vec(self)
            .unwrap_or_else(|error| unreachable!("plain data always encodes: {error}"))
    }

    /// Returns `None` if the bytes are not a valid command.
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        postcard::from_bytes_exact(bytes).ok()
    }
}

/// A change to the key-value data.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Op {
    Put {
        key: String,
        value: Bytes,
    },
    Delete {
        key: String,
    },
    /// Compare-and-swap: stores `value` if the key currently has `expected`. `None` means that the
    /// key must be absent.
    Cas {
        key: String,
        expected: Option<Bytes>,
        value: Bytes,
    },
}

impl Op {
    pub fn key(&self) -> &str {
        match self {
            Op::Put { key, .. } | Op::Delete { key } | Op::Cas { key, .. } => key,
        }
    }

    /// Checks the size of the key and the values.
    ///
    /// # Errors
    /// The first limit that is exceeded.
    pub fn check(&self) -> Result<(), Refusal> {
        check_key(self.key())?;
        match self {
            Op::Put { value, .. } => check_value(value),
            Op::Delete { .. } => Ok(()),
            Op::Cas {
                expected, value, ..
            } => {
                expected.as_ref().map_or(Ok(()), check_value)?;
                check_value(value)
            }
        }
    }
}

/// Checks that a key has 1 to [`KEY_BYTES_MAX`] bytes.
///
/// # Errors
/// [`Refusal::KeyEmpty`] or [`Refusal::KeyTooLarge`].
pub fn check_key(key: &str) -> Result<(), Refusal> {
    match key.len() {
        0 => Err(Refusal::KeyEmpty),
        bytes if bytes > KEY_BYTES_MAX => Err(Refusal::KeyTooLarge { bytes }),
        _ => Ok(()),
    }
}

fn check_value(value: &Bytes) -> Result<(), Refusal> {
    if value.len() > VALUE_BYTES_MAX {
        return Err(Refusal::ValueTooLarge { bytes: value.len() });
    }
    Ok(())
}

/// The result of an applied command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    Opened,
    Put,
    Deleted {
        existed: bool,
    },
    /// Whether a compare-and-swap stored its value.
    Swapped(bool),
    /// The command changed nothing.
    Refused(Refusal),
    /// The membership changed.
    Changed,
}

/// Why a request was refused. This attempt had no effect and never will.
///
/// [`Refusal::SessionExpired`] doesn't tell whether an earlier attempt was applied, or a copy that the
/// network made.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Error)]
pub enum Refusal {
    #[error("the key is empty; a key has 1 to {KEY_BYTES_MAX} bytes")]
    KeyEmpty,
    #[error("the key has {bytes} bytes; {KEY_BYTES_MAX} is the most")]
    KeyTooLarge { bytes: usize },
    #[error("the value has {bytes} bytes; {VALUE_BYTES_MAX} is the most")]
    ValueTooLarge { bytes: usize },
    #[error("the session is not known: too many others were opened after its last write")]
    SessionExpired,
    #[error("the session has too many writes in flight")]
    WindowFull,
    #[error("the client said that it has this write's answer already")]
    Answered,
    #[error("the command does not decode")]
    Malformed,
    #[error("the replica has too many requests waiting")]
    Busy,
    #[error("the membership cannot be changed that way")]
    ConfChange,
    #[error("another change of the membership is under way")]
    ConfChangePending,
    #[error("the last voter cannot be removed")]
    LastVoter,
    #[error("node {0} is not a member")]
    NotMember(u64),
    #[error("node {0} is a member already")]
    AlreadyMember(u64),
    #[error("the learner has not caught up yet")]
    LearnerBehind,
    #[error("the cluster is full; delete some keys to make room")]
    Full,
}
