//! Reads and writes. For etcd, tabraft's "index" is the revision: each write that changes something
//! gets the next one.

use bytes::Bytes;
use model::{ApiError, CallOptions, Code, Consistency, Written};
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
        let key = op.key().as_bytes();
        let send = async |request: Request<'_>| {
            self.send(&request, options.node, options.timeout_ms).await
        };
        let value = match op {
            Op::Put { value, .. } => value,
            Op::Delete { .. } => return send(Request::DeleteRange(Keys::one(key))).await,
            Op::Cas {
                expected, value, ..
            } => {
                let txn = Txn::default().swap(key, expected.as_deref(), value);
                return send(Request::Txn(&txn)).await;
            }
        };
        match send(Request::Txn(&Txn::put(key, value))).await {
            // Users who may only write can't compare.
            Err(error) if error.code == Code::Denied => {}
            response => return response,
        }
        match send(Request::Put(Put::new(key, value, true))).await {
            // The key doesn't exist.
            Err(error) if error.code == Code::BadArgument => {}
            response => return response,
        }
        send(Request::Put(Put::new(key, value, false))).await
    }
}
