//! A cluster as its clients see it, whether it consists of tabs or of etcd's servers.
//!
//! [`Store`] has the calls that all clusters support.

use std::future::{Future, ready};
use std::pin::Pin;
use std::rc::Rc;

use bytes::Bytes;
use tabraft::check::journal::Revisions;
use tabraft::check::linear::Position;
use tabraft::kv::Op;
use tabraft::kv::page::{Page, Query};

use model::{ApiError, CallOptions, Written};

/// The future result of a call.
pub type StoreFuture<T> = Pin<Box<dyn Future<Output = Result<T, ApiError>>>>;

/// A key and its value. In tabs, keys are UTF-8. In etcd, they needn't be.
pub type Pair = (Bytes, Bytes);

/// A cluster that a client can use. This is a handle: every call starts at once, and continues even
/// if its future isn't polled.
///
/// Errors are those of the console API. `TIMEOUT` means that the outcome is unknown: the write may
/// still take effect.
pub trait Store {
    /// Makes a put, delete or compare-and-swap. It takes effect once or not at all.
    fn write(&self, op: Op, options: CallOptions) -> StoreFuture<Written>;

    fn get(&self, key: &str, options: CallOptions) -> StoreFuture<Option<Bytes>>;

    /// Reads a page of pairs, all from one state of the cluster.
    fn page(&self, query: Query, options: CallOptions) -> StoreFuture<Page>;

    /// Calls `changed` soon after the data may have changed, until the watch is dropped. Several
    /// changes in quick succession may share a call.
    fn watch(&self, changed: Rc<dyn Fn()>) -> Watch;

    /// Checks whether a watch would ever report a change.
    ///
    /// # Errors
    /// Why this client may read nothing.
    fn check_watch(&self) -> StoreFuture<()> {
        Box::pin(ready(Ok(())))
    }

    /// The log position of a write that was answered, if the checker should hold the cluster to it.
    fn position(&self, written: &Written) -> Option<Position>;

    /// What the cluster's revisions say about other clients. Only a cluster whose clients don't announce their writes needs this.
    fn revisions(&self) -> Revisions {
        Revisions::default()
    }

    fn put(&self, key: &str, value: Bytes, options: CallOptions) -> StoreFuture<Written> {
        let key = key.to_owned();
        self.write(Op::Put { key, value }, options)
    }

    fn delete(&self, key: &str, options: CallOptions) -> StoreFuture<Written> {
        self.write(Op::Delete { key: key.into() }, options)
    }

    /// Writes `value` if the key has the value `expected` or, with `None`, if it doesn't exist.
    fn cas(
        &self,
        key: &str,
        expected: Option<Bytes>,
        value: Bytes,
        options: CallOptions,
    ) -> StoreFuture<Written> {
        let key = key.to_owned();
        let op = Op::Cas {
            key,
            expected,
            value,
        };
        self.write(op, options)
    }
}

/// Ends a watch when it is dropped.
pub struct Watch(Option<Box<dyn FnOnce()>>);

impl Watch {
    pub fn new(end: impl FnOnce() + 'static) -> Self {
        Self(Some(Box::new(end)))
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        if let Some(end) = self.0.take() {
            end();
        }
    }
}
