//! A request of this tab that hasn't been answered yet.

use futures_channel::oneshot;
use tabraft::kv::Op;
use tabraft::wire::{Answer, Ask, Read};

use super::admission::Place;
use super::in_flight::Lane;
use model::ApiError;

pub enum What {
    /// A write gets its session and sequence number when it is first sent.
    Write(Op),
    Other(Ask),
}

pub struct Pending {
    pub what: What,
    /// Its session and sequence number, once it has them.
    pub place: Option<(u64, u64)>,
    /// The lane and the bytes that it counts for while it is in flight; `None` while it waits.
    pub flies: Option<(Lane, usize)>,
    /// Whether it was sent and has since been neither answered nor returned.
    pub awaits: bool,
    /// When it was first sent, in milliseconds.
    pub sent_ms: f64,
    /// Its place in the tab's room, if it needs one.
    _room: Option<Place>,
    /// The only node to ask, if there is a choice.
    pub target: Option<u64>,
    pub deadline_ms: f64,
    pub attempts: u32,
    /// The candidate that it was sent to, unless it was sent to another node since.
    pub kept_by: Option<u64>,
    /// When to send it, for the first time or again, in milliseconds.
    pub due_ms: f64,
    pub answer: Option<oneshot::Sender<Result<Answer, ApiError>>>,
}

impl Pending {
    pub fn new(what: What, target: Option<u64>, deadline_ms: f64, due_ms: f64) -> Self {
        Self {
            what,
            place: None,
            flies: None,
            awaits: false,
            sent_ms: 0.0,
            _room: None,
            target,
            deadline_ms,
            attempts: 0,
            kept_by: None,
            due_ms,
            answer: None,
        }
    }

    pub fn answered_to(
        self,
        room: Option<Place>,
        answer: oneshot::Sender<Result<Answer, ApiError>>,
    ) -> Self {
        Self {
            _room: room,
            answer: Some(answer),
            ..self
        }
    }

    pub fn lane(&self) -> Option<Lane> {
        self.what.lane()
    }
}

impl What {
    /// The lane. `None` for requests that are small and rare and must never wait.
    pub fn lane(&self) -> Option<Lane> {
        match self {
            Self::Write(_) => Some(Lane::Writes),
            Self::Other(Ask::Get { read, .. } | Ask::Scan { read, .. }) => match read {
                Read::Linearizable => Some(Lane::Linearizable),
                Read::Stale => Some(Lane::Stale),
            },
            Self::Other(_) => None,
        }
    }

    /// Whether it needs a place in the tab's room. Requests that wait for a quorum do. Requests that only
    /// read a node's state or repair something must not queue behind them.
    pub fn needs_room(&self) -> bool {
        matches!(self.lane(), Some(Lane::Writes | Lane::Linearizable))
    }

    /// The size of its keys and values, in bytes.
    pub fn bytes(&self) -> usize {
        match self {
            Self::Write(op) => op_bytes(op),
            Self::Other(ask) => size(ask),
        }
    }
}

/// The size of a request's keys and values, in bytes.
pub fn size(ask: &Ask) -> usize {
    match ask {
        Ask::Write { op, .. } => op_bytes(op),
        Ask::Get { key, .. } | Ask::Scan { prefix: key, .. } => key.len(),
        _ => 64,
    }
}

fn op_bytes(op: &Op) -> usize {
    op.key().len()
        + match op {
            Op::Put { value, .. } => value.len(),
            Op::Delete { .. } => 0,
            Op::Cas {
                expected, value, ..
            } => value.len() + expected.as_ref().map_or(0, |bytes| bytes.len()),
        }
}
