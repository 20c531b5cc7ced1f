//! Reads from the nodes and writes to them, as a [`Store`].

use std::cell::RefCell;
use std::rc::Rc;

use bytes::Bytes;
use tabraft::check::linear::Position;
use tabraft::kv::{Applied, Op, Outcome};
use tabraft::wire::{Answer, Ask, Read};

use super::Nodes;
use crate::cluster::WeakCluster;
use crate::store::{Pair, Promised, Store, Watch};
use model::{ApiError, Call, Code, Consistency, Status, Update, Written};

pub struct NodeStore(WeakCluster);

impl NodeStore {
    pub fn new(nodes: &Nodes) -> Self {
        Self(nodes.weak())
    }

    fn nodes(&self) -> Result<Nodes, ApiError> {
        let closed = || ApiError::new(Code::Closed, "The page is closing.");
        self.0.nodes().ok_or_else(closed)
    }

    fn read<T: 'static>(
        &self,
        ask: Ask,
        call: Call,
        of: impl FnOnce(Answer) -> Option<T> + 'static,
    ) -> Promised<T> {
        let nodes = self.nodes();
        Box::pin(async move {
            let nodes = nodes?;
            nodes.check_target(call.node)?;
            let requests = &nodes.joined().await?.requests;
            let answer = requests.other(ask, call.node, call.timeout_ms).await;
            let answer = answer.map_err(|error| nodes.explained(error, call.node))?;
            of(answer).ok_or_else(ApiError::wrong_answer)
        })
    }
}

impl Store for NodeStore {
    fn write(&self, op: Op, call: Call) -> Promised<Written> {
        let nodes = self.nodes();
        Box::pin(async move {
            let nodes = nodes?;
            nodes.check_target(call.node)?;
            let requests = &nodes.joined().await?.requests;
            let applied = requests.write(op, call.node, call.timeout_ms).await;
            let applied = applied.map_err(|error| nodes.explained(error, call.node))?;
            Ok(written(&applied))
        })
    }

    fn get(&self, key: &str, call: Call) -> Promised<Option<Bytes>> {
        let ask = Ask::Get {
            key: key.into(),
            read: read_of(call.consistency),
        };
        self.read(ask, call, |answer| match answer {
            Answer::Value(value) => Some(value),
            _ => None,
        })
    }

    fn scan(&self, prefix: &str, limit: u32, call: Call) -> Promised<Vec<Pair>> {
        let ask = Ask::Scan {
            prefix: prefix.into(),
            limit,
            read: read_of(call.consistency),
        };
        self.read(ask, call, |answer| match answer {
            Answer::Pairs(pairs) => {
                let pairs = pairs.into_iter();
                Some(pairs.map(|(key, value)| (key.into(), value)).collect())
            }
            _ => None,
        })
    }

    fn status(&self) -> Promised<Status> {
        let nodes = self.nodes();
        Box::pin(async move { nodes?.ask_all().await })
    }

    fn watch(&self, changed: Rc<dyn Fn()>) -> Watch {
        let Ok(nodes) = self.nodes() else {
            return Watch::new(|| {});
        };
        // The state reported by the node that has applied the most.
        let state = |nodes: &Nodes| {
            let all = nodes.status().nodes.into_iter();
            let furthest = all.max_by_key(|node| node.applied);
            furthest.map(|node| (node.applied, node.digest))
        };
        let (weak, last) = (self.0.clone(), RefCell::new(state(&nodes)));
        nodes.subscribe_until(move |update| {
            let Some(nodes) = weak.nodes() else {
                return;
            };
            if matches!(update, Update::Status) {
                let now = state(&nodes);
                if last.replace(now.clone()) != now {
                    changed();
                }
            }
        })
    }

    fn position(&self, written: &Written) -> Option<Position> {
        Some(Position {
            index: written.index,
            term: written.term,
        })
    }
}

fn written(applied: &Applied) -> Written {
    Written {
        index: applied.index,
        term: applied.term,
        effect: !matches!(
            applied.outcome,
            Outcome::Deleted { existed: false } | Outcome::Swapped(false)
        ),
    }
}

fn read_of(consistency: Consistency) -> Read {
    match consistency {
        Consistency::Linearizable => Read::Linearizable,
        Consistency::Stale => Read::Stale,
    }
}
