//! Reads and writes. For etcd, tabraft's "index" is the revision: each write that changes something gets the
//! next one.

use std::rc::Rc;
use std::slice;

use bytes::Bytes;
use tabraft::check::journal::hash;
use tabraft::check::linear::Position;
use tabraft::kv::Op;

use super::Etcd;
use super::endpoints::RequestKind;
use super::json::{self, Json, Keys};
use super::news::News;
use super::request::Request;
use crate::store::{Pair, Promised, Store, Watch};
use model::{ApiError, Call, Code, Consistency, Status, Written};

/// How many of this client's revisions are remembered, and how many keys that have writes with an unknown
/// outcome. Older ones count as written by others.
const OWN_MAX: usize = 20_000;

/// The pairs in a range of keys at one revision.
pub struct Range {
    pub pairs: Vec<Pair>,
    /// Whether there are more pairs after the last one.
    pub more: bool,
    pub revision: u64,
}

impl Etcd {
    /// Reads up to `limit` pairs of a range of keys, at `revision` or now.
    ///
    /// # Errors
    /// Those of the console API, here and below.
    pub async fn range(
        &self,
        keys: &Keys,
        limit: u32,
        revision: Option<u64>,
        call: Call,
    ) -> Result<Range, ApiError> {
        let answer = self.ask_range(keys, limit, revision, call).await?;
        let pairs = answer.list("kvs").into_iter();
        let pairs = pairs.map(|kv| Ok((kv.bytes("key")?, kv.bytes("value")?)));
        Ok(Range {
            pairs: pairs.collect::<Result<_, ApiError>>()?,
            more: answer.is("more"),
            revision: revision.unwrap_or_else(|| answer.get("header").whole("revision")),
        })
    }

    async fn ask_range(
        &self,
        keys: &Keys,
        limit: u32,
        revision: Option<u64>,
        call: Call,
    ) -> Result<Json, ApiError> {
        let mut body = format!(r#"{{{},"limit":"{limit}""#, keys.json());
        if call.consistency == Consistency::Stale {
            body.push_str(r#","serializable":true"#);
        }
        if let Some(revision) = revision {
            body.push_str(&format!(r#","revision":"{revision}""#));
        }
        body.push('}');
        let request = Request {
            path: "/v3/kv/range",
            body: &body,
            kind: match call.consistency {
                Consistency::Stale => RequestKind::Stale,
                Consistency::Linearizable => RequestKind::Read,
            },
            target: self.target(call)?,
        };
        self.call(&request, call.timeout_ms).await
    }

    /// Writes in one transaction if all compares hold. Returns whether they did.
    pub async fn transact(
        &self,
        compares: &[String],
        puts: &[String],
        timeout_ms: f64,
    ) -> Result<bool, ApiError> {
        let request = Request {
            path: "/v3/kv/txn",
            body: &json::txn(compares, puts, &[]),
            kind: RequestKind::Write,
            target: None,
        };
        let answer = self.call(&request, timeout_ms).await?;
        Ok(answer.is("succeeded"))
    }

    async fn do_write(&self, op: &Op, call: Call) -> Result<Written, ApiError> {
        let key = op.key().as_bytes();
        let answer = match op {
            Op::Put { value, .. } => self.put(key, value, call).await?,
            Op::Delete { .. } => {
                let body = format!("{{{}}}", Keys::one(key).json());
                self.send("/v3/kv/deleterange", &body, call).await?
            }
            Op::Cas {
                expected, value, ..
            } => {
                let compare = json::compare(key, expected.as_deref());
                let put = json::put(key, value, expected.is_some());
                let body = json::txn(&[compare], &[put], &[]);
                self.send("/v3/kv/txn", &body, call).await?
            }
        };
        let header = answer.get("header");
        Ok(Written {
            index: header.whole("revision"),
            term: header.whole("raft_term"),
            effect: match op {
                Op::Put { .. } => true,
                Op::Delete { .. } => answer.whole("deleted") > 0,
                Op::Cas { .. } => answer.is("succeeded"),
            },
        })
    }

    /// Writes a key. An existing one keeps its lease, which etcd's plain put would remove.
    async fn put(&self, key: &[u8], value: &[u8], call: Call) -> Result<Json, ApiError> {
        let (new, existing) = (json::put(key, value, false), json::put(key, value, true));
        let is_new = json::compare(key, None);
        let either = json::txn(&[is_new], slice::from_ref(&new), slice::from_ref(&existing));
        match self.send("/v3/kv/txn", &either, call).await {
            // Users who may only write can't compare.
            Err(error) if error.code == Code::Denied => {}
            answer => return answer,
        }
        match self.send("/v3/kv/put", &existing, call).await {
            Err(error) if error.code == Code::BadArgument => {
                self.send("/v3/kv/put", &new, call).await
            }
            answer => answer,
        }
    }

    async fn send(&self, path: &str, body: &str, call: Call) -> Result<Json, ApiError> {
        let request = Request {
            path,
            body,
            kind: RequestKind::Write,
            target: self.target(call)?,
        };
        self.call(&request, call.timeout_ms).await
    }

    fn target(&self, call: Call) -> Result<Option<u64>, ApiError> {
        call.node.map(|number| self.id_of(number)).transpose()
    }

    // Recognizing other clients' writes.

    fn begin(&self, key: &str) {
        let mut own = self.0.own.borrow_mut();
        if own.unsure.len() == OWN_MAX {
            own.unsure.clear();
        }
        *own.unsure.entry(hash(key)).or_default() += 1;
    }

    fn end(&self, key: &str, result: &Result<Written, ApiError>) {
        let mut own = self.0.own.borrow_mut();
        match result {
            Ok(written) if written.effect => {
                own.revisions.insert(written.index);
                if own.revisions.len() > OWN_MAX {
                    own.revisions.pop_first();
                }
            }
            Err(error) if !error.says_nothing_happened() => return,
            _ => {}
        }
        if let Some(count) = own.unsure.get_mut(&hash(key)) {
            *count -= 1;
            if *count == 0 {
                own.unsure.remove(&hash(key));
            }
        }
    }

    /// Whether a value certainly wasn't written by this client.
    fn is_foreign(&self, key: &str, revision: u64) -> bool {
        let own = self.0.own.borrow();
        !own.revisions.contains(&revision) && !own.unsure.contains_key(&hash(key))
    }
}

impl Store for Etcd {
    fn write(&self, op: Op, call: Call) -> Promised<Written> {
        let me = self.clone();
        Box::pin(async move {
            op.check()?;
            me.begin(op.key());
            let result = me.do_write(&op, call).await;
            me.end(op.key(), &result);
            result
        })
    }

    fn get(&self, key: &str, call: Call) -> Promised<Option<Bytes>> {
        let (me, key) = (self.clone(), key.to_owned());
        Box::pin(async move {
            let keys = Keys::one(key.as_bytes());
            let answer = me.ask_range(&keys, 1, None, call).await?;
            let found = answer.list("kvs");
            let Some(kv) = found.first() else {
                return Ok(None);
            };
            if me.is_foreign(&key, kv.whole("mod_revision")) {
                me.tell(News::Foreign(key));
            }
            Ok(Some(kv.bytes("value")?))
        })
    }

    fn scan(&self, prefix: &str, limit: u32, call: Call) -> Promised<Vec<Pair>> {
        let (me, keys) = (self.clone(), Keys::under(prefix.as_bytes()));
        Box::pin(async move { Ok(me.range(&keys, limit, None, call).await?.pairs) })
    }

    fn status(&self) -> Promised<Status> {
        let me = self.clone();
        Box::pin(async move {
            me.ask_all().await;
            Ok(me.known())
        })
    }

    fn check_watch(&self) -> Promised<()> {
        let me = self.clone();
        Box::pin(async move { me.check_readable().await })
    }

    fn watch(&self, changed: Rc<dyn Fn()>) -> Watch {
        self.begin_watch(changed)
    }

    /// Revisions follow the order of the log. The term isn't used: it is that of the member which answered,
    /// and may be later than the write's.
    fn position(&self, written: &Written) -> Option<Position> {
        written.effect.then_some(Position {
            index: written.index,
            term: 0,
        })
    }
}
