//! Reads from the nodes and writes to them, as a [`Store`].

use std::cell::RefCell;
use std::rc::Rc;

use bytes::Bytes;
use tabraft::check::linear::Position;
use tabraft::client::Operation;
use tabraft::kv::Op;
use tabraft::kv::page::{Page, Query};
use tabraft::wire::{Answer, Ask, Read};

use super::peers::Peers;
use crate::data::store::{Store, StoreFuture, Watch};
use crate::state::updates::Subscriber;
use model::outcome::search::has_effect;
use model::{ApiError, CallOptions, Consistency, Update, Written};

pub struct NodeStore(pub &'static Peers);

impl NodeStore {
    /// `result` converts the answer, unless it is of the wrong kind.
    fn call<T: 'static>(
        &self,
        operation: Operation,
        options: CallOptions,
        result: fn(Answer) -> Option<T>,
    ) -> StoreFuture<T> {
        let peers = self.0;
        Box::pin(async move {
            if let Some(id) = options.node.filter(|id| !peers.state().is_running(*id)) {
                peers.state().check_listed(id)?;
                return Err(ApiError::not_running(id));
            }
            let answer = peers.call(operation, options).await?;
            result(answer).ok_or_else(ApiError::wrong_answer)
        })
    }
}

impl Store for NodeStore {
    fn write(&self, op: Op, options: CallOptions) -> StoreFuture<Written> {
        self.call(Operation::Write(op), options, |answer| match answer {
            Answer::Applied(applied) => Some(Written {
                index: applied.index,
                term: applied.term,
                effect: has_effect(applied),
            }),
            _ => None,
        })
    }

    fn get(&self, key: &str, options: CallOptions) -> StoreFuture<Option<Bytes>> {
        let (key, read) = (key.into(), read(options));
        self.call(
            Operation::Other(Ask::Get { key, read }),
            options,
            |answer| match answer {
                Answer::Value(value) => Some(value),
                _ => None,
            },
        )
    }

    fn page(&self, mut query: Query, options: CallOptions) -> StoreFuture<Page> {
        if let Some(bytes_max) = self.0.backend.page_bytes_max() {
            query.bytes_max = query.bytes_max.min(bytes_max);
        }
        let read = read(options);
        self.call(
            Operation::Other(Ask::Page { query, read }),
            options,
            |answer| match answer {
                Answer::Page(page) => Some(page),
                _ => None,
            },
        )
    }

    fn watch(&self, changed: Rc<dyn Fn()>) -> Watch {
        let peers = self.0;
        // The state of the node that has applied the most.
        let newest = move || {
            let nodes = peers.state().status("", &[]).nodes.into_iter();
            nodes
                .max_by_key(|node| node.applied)
                .map(|node| (node.applied, node.digest))
        };
        let last = RefCell::new(newest());
        let subscriber: Subscriber = Rc::new(move |update| {
            if matches!(update, Update::Status) && last.replace(newest()) != *last.borrow() {
                changed();
            }
        });
        peers.page.updates.subscribe(subscriber.clone());
        Watch::new(move || peers.page.updates.unsubscribe(&subscriber))
    }

    fn position(&self, &Written { index, term, .. }: &Written) -> Option<Position> {
        Some(Position { index, term })
    }
}

fn read(options: CallOptions) -> Read {
    match options.consistency {
        Consistency::Linearizable => Read::Linearizable,
        Consistency::Stale => Read::Stale,
    }
}
