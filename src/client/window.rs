//! Limits how much a client has in flight. Further calls wait in the client, where they take no
//! space in nodes or channels.

use super::{Operation, RequestKind};
use crate::kv::Op;
use crate::wire::Ask;

/// The most requests of a kind in flight. Nodes keep at least this many answers per session.
pub(super) const REQUESTS_MAX: usize = 2_048;

pub(super) struct Window {
    /// The requests of each kind in flight, and their bytes.
    kinds: [(usize, usize); RequestKind::ALL.len()],
    bytes_max: usize,
    /// The size of the largest values that were read recently, or a guess.
    value_bytes: usize,
}

impl Window {
    pub fn new(bytes_max: usize) -> Self {
        Self {
            kinds: Default::default(),
            bytes_max,
            value_bytes: 64 << 10,
        }
    }

    /// How many bytes an operation counts for. For a read, this includes the expected answer.
    pub fn cost(&self, operation: &Operation) -> usize {
        match operation {
            Operation::Write(op) => op_bytes(op),
            Operation::Other(_) if operation.kind() == RequestKind::Control => 0,
            Operation::Other(ask) => request_bytes(ask) + self.value_bytes,
        }
    }

    /// How many requests of this kind are in flight.
    pub fn requests(&self, kind: RequestKind) -> usize {
        let (requests, _) = self.kinds[kind as usize];
        requests
    }

    pub fn has_room(&self, kind: RequestKind, cost: usize) -> bool {
        let (requests, bytes) = self.kinds[kind as usize];
        requests == 0 || (requests < REQUESTS_MAX && bytes + cost <= self.bytes_max)
    }

    pub fn add(&mut self, kind: RequestKind, cost: usize) {
        let (requests, bytes) = &mut self.kinds[kind as usize];
        (*requests, *bytes) = (*requests + 1, *bytes + cost);
    }

    pub fn remove(&mut self, kind: RequestKind, cost: usize) {
        let (requests, bytes) = &mut self.kinds[kind as usize];
        (*requests, *bytes) = (*requests - 1, *bytes - cost);
        debug_assert!(*requests > 0 || *bytes == 0, "the window has leaked");
    }

    /// A read has returned a value of this size.
    pub fn on_value(&mut self, bytes: usize) {
        self.value_bytes = bytes.max(self.value_bytes - self.value_bytes / 16);
    }
}

/// The size of a request's keys and values.
pub(super) fn request_bytes(ask: &Ask) -> usize {
    match ask {
        Ask::Write { op, .. } => op_bytes(op),
        Ask::Get { key, .. } | Ask::Scan { prefix: key, .. } => key.len(),
        Ask::Page { query, .. } => query.prefix.len() + query.after.len(),
        _ => 64,
    }
}

fn op_bytes(op: &Op) -> usize {
    match op {
        Op::Put { key, value } => key.len() + value.len(),
        Op::Delete { key } => key.len(),
        Op::Cas {
            key,
            expected,
            value,
        } => key.len() + value.len() + expected.as_ref().map_or(0, |expected| expected.len()),
    }
}
