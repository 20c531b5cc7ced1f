//! The inputs that wait while a node's disk is being opened, or while the node is paused.

use std::collections::VecDeque;
use std::mem::discriminant;

use tabraft::node::Input;
use tabraft::wire::{Address, Body, NodeId};

use super::budget::Budget;
use crate::recording::turn::{Cause, Turn};

/// The most messages that are kept while the disk is being opened.
pub const OPENING_MAX: usize = 1_024;
/// The most that a paused node keeps, as a frozen tab's event loop would.
pub const PAUSED_MAX: usize = 10_000;

/// An input that the node hasn't got yet.
#[derive(Debug)]
pub enum Pending {
    Message(Vec<u8>),
    Input(Input),
}

impl From<Input> for Pending {
    fn from(input: Input) -> Self {
        Self::Input(input)
    }
}

impl Pending {
    /// Returns the input for this node. A message from another node comes with the turn that sent it.
    pub fn decode(self, receiver: NodeId) -> (Input, Option<Cause>) {
        let (mut envelope, turn) = match self {
            Self::Input(input) => return (input, None),
            Self::Message(bytes) => match Turn::decode_with(&bytes) {
                Ok(decoded) => decoded,
                Err(error) => return (Input::Garbage(error), None),
            },
        };
        // Messages that were posted once for several nodes name no receiver.
        if let Body::Raft(messages) = &mut envelope.body {
            for message in messages.iter_mut().filter(|message| message.to == 0) {
                message.to = receiver;
            }
        }
        let cause = match envelope.from {
            Address::Node(node) => turn.map(|turn| Cause { node, turn }),
            Address::Client(_) => None,
        };
        (Input::Receive(envelope), cause)
    }
}

pub struct Backlog {
    pending: VecDeque<Pending>,
    budget: Budget,
}

impl Backlog {
    pub fn new(messages_max: usize) -> Self {
        Self {
            pending: VecDeque::new(),
            budget: Budget::new(messages_max),
        }
    }

    /// Without room, a message is dropped, as can happen on any channel. Other inputs are kept, and still can't pile up: a
    /// repeated request replaces the last one of its kind, and a node that doesn't run asks for no new results.
    pub fn push(&mut self, pending: Pending) {
        match &pending {
            Pending::Message(bytes) if !self.budget.take(bytes.len()) => return,
            Pending::Message(_)
            | Pending::Input(Input::Persisted(_) | Input::Again | Input::Fetched { .. }) => {}
            Pending::Input(request) => {
                if !self.budget.take(size_of_request(request)) {
                    self.remove_last_like(request);
                }
            }
        }
        self.pending.push_back(pending);
    }

    fn remove_last_like(&mut self, request: &Input) {
        let is_like = |pending: &Pending| matches!(pending, Pending::Input(input) if discriminant(input) == discriminant(request));
        if let Some(position) = self.pending.iter().rposition(is_like) {
            self.pending.remove(position);
        }
    }

    /// Returns the oldest input. The room is regained only after the last one, because nothing arrives in between.
    pub fn pop(&mut self) -> Option<Pending> {
        if self.pending.len() == 1 {
            self.budget.clear();
        }
        self.pending.pop_front()
    }
}

fn size_of_request(request: &Input) -> usize {
    match request {
        Input::Salvage { records, .. } => records.iter().map(|(_, bytes)| bytes.len()).sum(),
        _ => 0,
    }
}

#[test]
fn a_full_backlog_drops_only_messages_and_outdated_requests() {
    let mut backlog = Backlog::new(2);
    for number in 1..=100 {
        backlog.push(Pending::Message(vec![number]));
    }
    backlog.push(Input::Persisted(7).into());
    for to in 1..=100 {
        backlog.push(Input::TransferLeader(Some(to)).into());
        backlog.push(Input::Snapshot.into());
    }
    let describe = |pending| match pending {
        Pending::Message(bytes) => format!("{bytes:?}"),
        Pending::Input(input) => format!("{input:?}"),
    };
    assert_eq!(
        Vec::from_iter(std::iter::from_fn(|| backlog.pop()).map(describe)),
        [
            "[1]",
            "[2]",
            "Persisted(7)",
            "TransferLeader(Some(100))",
            "Snapshot"
        ]
    );
    backlog.push(Pending::Message(vec![1]));
    assert!(backlog.pop().is_some());
}
