//! Reads and writes. For etcd, tabraft's "index" is the revision: each write that changes something
//! gets the next one.

use browser::deadline::Deadline;
use bytes::Bytes;
use model::{ApiError, CallOptions, Code, Consistency, Written};
use tabraft::check::journal::Revisions;
use tabraft::kv::Op;

use super::Etcd;
use crate::cluster::Event;
use crate::json::{Int, KeyValue, Keys, Put, Request, Response, Txn, decode};

/// The pairs in a range of keys at one revision.
pub struct Range {
    pub pairs: Vec<(Bytes, Bytes)>,
    /// Whether there are more pairs after the last one.
    pub more: bool,
    pub revision: u64,
}

impl Etcd {
    pub async fn read(&self, key: String, options: CallOptions) -> Result<Option<Bytes>, ApiError> {
        let keys = Keys::one(key.as_bytes());
        let response = self.send_range(&keys, 1, None, options).await?;
        if options.consistency == Consistency::Linearizable {
            self.0
                .own_writes
                .borrow_mut()
                .on_revision(response.header.revision.0);
        }
        let Some(found) = response.kvs.first() else {
            return Ok(None);
        };
        if self
            .0
            .own_writes
            .borrow()
            .is_foreign(&key, found.mod_revision.0)
        {
            self.update(|cluster| cluster.events.push(Event::ForeignWrite(key)));
        }
        decode(&found.value).map(Some)
    }

    /// What the answers so far say about the writes of other clients.
    pub fn seen_revisions(&self) -> Revisions {
        self.0.own_writes.borrow().known()
    }

    /// Reads up to `limit` pairs of a range of keys, at `revision` or now.
    pub async fn range(
        &self,
        keys: &Keys,
        limit: u32,
        revision: Option<u64>,
        options: CallOptions,
    ) -> Result<Range, ApiError> {
        let response = self.send_range(keys, limit, revision, options).await?;
        let pair = |found: &KeyValue| Ok((decode(&found.key)?, decode(&found.value)?));
        let pairs: Result<_, ApiError> = response.kvs.iter().map(pair).collect();
        Ok(Range {
            pairs: pairs?,
            more: response.more,
            revision: revision.unwrap_or(response.header.revision.0),
        })
    }

    async fn send_range(
        &self,
        keys: &Keys,
        limit: u32,
        revision: Option<u64>,
        options: CallOptions,
    ) -> Result<Response, ApiError> {
        let request = Request::Range {
            keys,
            limit: Int(limit.into()),
            revision: Int(revision.unwrap_or(0)),
            keys_only: false,
            serializable: options.consistency == Consistency::Stale,
        };
        self.send(&request, options.node, options.timeout_ms).await
    }

    /// Returns whether all conditions held, so that the transaction took effect.
    pub async fn transact(&self, txn: &Txn, timeout_ms: f64) -> Result<bool, ApiError> {
        let response = self.send(&Request::Txn(txn), None, timeout_ms).await?;
        Ok(response.succeeded)
    }

    /// Makes a put, delete or compare-and-swap.
    pub async fn apply(&self, op: &Op, options: CallOptions) -> Result<Written, ApiError> {
        op.check()?;
        self.0.own_writes.borrow_mut().begin(op.key());
        let result = self.send_write(op, options).await.map(|response| Written {
            index: response.header.revision.0,
            term: response.header.raft_term.0,
            effect: match op {
                Op::Put { .. } => true,
                Op::Delete { .. } => response.deleted.0 > 0,
                Op::Cas { .. } => response.succeeded,
            },
        });
        self.0.own_writes.borrow_mut().end(op.key(), &result);
        result
    }

    async fn send_write(&self, op: &Op, options: CallOptions) -> Result<Response, ApiError> {
        let write = Write {
            etcd: self,
            key: op.key().as_bytes(),
            node: options.node,
            deadline: Deadline::after(options.timeout_ms),
        };
        match op {
            Op::Put { value, .. } => write.put(value).await,
            Op::Delete { .. } => write.send(Request::DeleteRange(Keys::one(write.key))).await,
            Op::Cas {
                expected, value, ..
            } => write.swap(expected.as_deref(), value).await,
        }
    }
}

/// A write that may take several requests. The next is sent only if those before had no effect.
struct Write<'a> {
    etcd: &'a Etcd,
    key: &'a [u8],
    node: Option<u64>,
    deadline: Deadline,
}

impl Write<'_> {
    async fn send(&self, request: Request<'_>) -> Result<Response, ApiError> {
        self.etcd
            .send(&request, self.node, self.deadline.left(f64::MAX))
            .await
    }

    async fn put(&self, value: &[u8]) -> Result<Response, ApiError> {
        match self.send(Request::Txn(&Txn::put(self.key, value))).await {
            Err(error) if matches!(error.code, Code::ValueTooLarge | Code::Denied) => {}
            response => return response,
        }
        // Replace the key or else create it, in requests that contain the value once.
        let put = |exists| self.send(Request::Put(Put::new(self.key, value, exists)));
        while !self.deadline.is_over() {
            match put(true).await {
                // The key doesn't exist.
                Err(error) if error.code == Code::BadArgument => {}
                response => return response,
            }
            match self.swap(None, value).await {
                // Users who may only write can't compare.
                Err(error) if error.code == Code::Denied => return put(false).await,
                Ok(response) if !response.succeeded => {}
                response => return response,
            }
        }
        Err(self.timeout())
    }

    async fn swap(&self, expected: Option<&[u8]>, value: &[u8]) -> Result<Response, ApiError> {
        let txn = Txn::default().swap(self.key, expected, value);
        let expected = match (self.send(Request::Txn(&txn)).await, expected) {
            (Err(error), Some(expected)) if error.code == Code::ValueTooLarge => expected,
            (response, _) => return response,
        };
        // Both values don't fit into one request. So compare here, and write if nobody else has since.
        let keys = &Keys::one(self.key);
        while !self.deadline.is_over() {
            let read = Request::Range {
                keys,
                limit: Int(1),
                revision: Int(0),
                keys_only: false,
                serializable: false,
            };
            let read = self.send(read).await?;
            let txn = match read.kvs.first() {
                Some(found) if decode(&found.value)? == expected => {
                    Txn::replace(self.key, found.mod_revision, value)
                }
                _ => {
                    return Ok(Response {
                        succeeded: false,
                        ..read
                    });
                }
            };
            let response = self.send(Request::Txn(&txn)).await?;
            if response.succeeded {
                return Ok(response);
            }
        }
        Err(self.timeout())
    }

    fn timeout(&self) -> ApiError {
        let limit = self.deadline.in_words();
        ApiError::new(
            Code::Timeout,
            format!("etcd did not accept the write within {limit}."),
        )
    }
}
