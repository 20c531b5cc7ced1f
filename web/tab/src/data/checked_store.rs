//! Wraps a store and records its operations for the linearizability checker.

use std::rc::Rc;

use bytes::Bytes;
use tabraft::check::linear::{self, Position, Return};
use tabraft::kv::Op;
use tabraft::kv::command::check_key;
use tabraft::kv::page::{Page, Query};

use super::checker::Checker;
use super::store::{Store, StoreFuture, Watch};
use crate::state::PageState;
use browser::clock::ticking_ms;
use model::{CallOptions, Consistency, Update, Written};

#[derive(Clone)]
pub struct CheckedStore {
    store: Rc<dyn Store>,
    pub checker: Rc<Checker>,
    /// Its views are told of each call. `None` if the store isn't that of the page's cluster.
    page: Option<&'static PageState>,
}

impl CheckedStore {
    pub fn new(store: Rc<dyn Store>, checker: Checker, page: Option<&'static PageState>) -> Self {
        Self {
            store,
            checker: Rc::new(checker),
            page,
        }
    }

    /// Calls the store and reports how long it took. Only a write has options here.
    fn timed<T: 'static>(
        &self,
        write: Option<CallOptions>,
        answer: StoreFuture<T>,
    ) -> StoreFuture<T> {
        let Some(page) = self.page else {
            return answer;
        };
        let began = ticking_ms();
        Box::pin(async move {
            let answer = match write {
                Some(options) => page.writes.timed(options, answer).await?,
                None => answer.await?,
            };
            page.updates.publish(Update::Done {
                write: write.is_some(),
                latency_ms: ticking_ms() - began,
            });
            Ok(answer)
        })
    }
}

impl Store for CheckedStore {
    fn write(&self, op: Op, options: CallOptions) -> StoreFuture<Written> {
        let me = self.clone();
        Box::pin(async move {
            op.check()?;
            let invocation = me.checker.note_write(&op).await;
            let answer_of: fn(bool) -> Return = match op {
                Op::Put { .. } => |_| Return::Put,
                Op::Delete { .. } => |existed| Return::Deleted { existed },
                Op::Cas { .. } => Return::Swapped,
            };
            let result = me.timed(Some(options), me.store.write(op, options)).await;
            me.checker.set_revisions(me.store.revisions());
            match &result {
                Ok(written) => {
                    let answer = answer_of(written.effect);
                    me.checker
                        .returned(invocation, answer, me.position(written));
                }
                Err(error) if error.says_nothing_happened() => me.checker.did_nothing(invocation),
                // It may still take effect.
                Err(_) => {}
            }
            result
        })
    }

    fn get(&self, key: &str, options: CallOptions) -> StoreFuture<Option<Bytes>> {
        let (me, key) = (self.clone(), key.to_owned());
        Box::pin(async move {
            check_key(&key)?;
            let is_checked = options.consistency == Consistency::Linearizable;
            let invocation = match is_checked {
                true => Some(me.checker.invoked(&key, linear::Call::Get).await),
                false => None,
            };
            let result = me.timed(None, me.store.get(&key, options)).await;
            me.checker.set_revisions(me.store.revisions());
            if let Some(invocation) = invocation {
                match &result {
                    Ok(value) => {
                        let answer = Return::Value(value.clone());
                        me.checker.returned(invocation, answer, None);
                    }
                    Err(_) => me.checker.did_nothing(invocation),
                }
            }
            result
        })
    }

    fn page(&self, query: Query, options: CallOptions) -> StoreFuture<Page> {
        self.timed(None, self.store.page(query, options))
    }

    fn watch(&self, changed: Rc<dyn Fn()>) -> Watch {
        self.store.watch(changed)
    }

    fn check_watch(&self) -> StoreFuture<()> {
        self.store.check_watch()
    }

    fn position(&self, written: &Written) -> Option<Position> {
        self.store.position(written)
    }
}
