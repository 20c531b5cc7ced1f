//! Reads and writes.
//!
//! [`Data`] passes them to a [`CheckedStore`], which records them for the [`checker`] and passes
//! them to the cluster's [`Store`]. `history.rs` offers what the checker has recorded and found.

mod announcer;
pub mod checked_store;
pub mod checker;
mod history;
pub mod store;

use std::cell::{OnceCell, RefCell};
use std::rc::Rc;

use bytes::Bytes;
use gloo_timers::callback::Interval;
use tabraft::kv::page::{Page, Query, Values};
use tabraft::wire::SCAN_MAX;
use wasm_bindgen_futures::spawn_local;

use self::checked_store::CheckedStore;
use self::checker::Checker;
use self::store::{Pair, Store, Watch};
use crate::keeping;
use crate::page::lesson_cluster;
use crate::state::PageState;
use model::experiments::load::test_keys::{RESERVED, check_unreserved};
use model::{ApiError, CallOptions, Code, Update, Written};

/// The most bytes that a scan without a limit returns. Sending all data of a large cluster would block its leader and this tab
/// for seconds.
const UNLIMITED_SCAN_BYTES: u32 = 32 << 20;

/// How often to check new operations, in milliseconds.
const CHECK_EVERY_MS: u32 = 2_000;

/// Returns what must succeed before a user writes this key, if anything.
type BeforeWrite = Box<dyn Fn(&str) -> Option<store::StoreFuture<()>>>;

/// Its calls wait until the page has joined the cluster. Their errors are those of the console API.
pub struct Data {
    page: &'static PageState,
    store: OnceCell<CheckedStore>,
    last_written: RefCell<String>,
    before_write: OnceCell<BeforeWrite>,
}

impl Data {
    pub(crate) fn new(page: &'static PageState) -> Self {
        Self {
            page,
            store: OnceCell::new(),
            last_written: RefCell::default(),
            before_write: OnceCell::new(),
        }
    }

    /// Sets the store, once the page has joined the cluster.
    pub(crate) fn connect(&'static self, store: Rc<dyn Store>, checker: Checker) {
        let store = self
            .store
            .get_or_init(|| CheckedStore::new(store, checker, Some(self.page)));
        let check = move || {
            if store.checker.has_unchecked() {
                spawn_local(async {
                    store.checker.check_new().await;
                    self.page.updates.publish(Update::Verdict);
                });
            }
        };
        Interval::new(CHECK_EVERY_MS, check).forget();
    }

    pub(crate) async fn store(&self) -> Result<&CheckedStore, ApiError> {
        self.page.ready().await?;
        self.store.get().ok_or_else(ApiError::closed)
    }

    pub(crate) fn before_write(&self, hook: BeforeWrite) {
        self.before_write.get_or_init(|| hook);
    }

    /// Every write of the visitor goes through this, so that *Keep writing* leaves the key alone.
    pub(crate) async fn store_to_write(&self, key: &str) -> Result<&CheckedStore, ApiError> {
        let store = self.store().await?;
        // Even a write that times out may be stored.
        keeping::ask_for_key(self.page, key);
        if !key.starts_with(RESERVED) {
            lesson_cluster::keep(&self.page.name);
        }
        if let Some(first) = self.before_write.get().and_then(|hook| hook(key)) {
            first.await?;
        }
        Ok(store)
    }

    pub(crate) fn checker(&self) -> Option<&Checker> {
        self.store.get().map(|store| &*store.checker)
    }

    pub async fn put(
        &self,
        key: &str,
        value: Bytes,
        options: CallOptions,
    ) -> Result<Written, ApiError> {
        check_unreserved(key)?;
        let written = self
            .store_to_write(key)
            .await?
            .put(key, value, options)
            .await?;
        self.on_written(key);
        Ok(written)
    }

    pub async fn cas(
        &self,
        key: &str,
        expected: Option<Bytes>,
        value: Bytes,
        options: CallOptions,
    ) -> Result<Written, ApiError> {
        check_unreserved(key)?;
        self.swap(key, expected, value, options).await
    }

    /// Writes a deleted value again, unless the key has a new one. The key may be a reserved one.
    pub async fn undo_delete(
        &self,
        key: &str,
        value: Bytes,
        options: CallOptions,
    ) -> Result<Written, ApiError> {
        self.swap(key, None, value, options).await
    }

    async fn swap(
        &self,
        key: &str,
        expected: Option<Bytes>,
        value: Bytes,
        options: CallOptions,
    ) -> Result<Written, ApiError> {
        let written = self
            .store_to_write(key)
            .await?
            .cas(key, expected, value, options)
            .await?;
        self.on_written(key);
        Ok(written)
    }

    pub async fn delete(&self, key: &str, options: CallOptions) -> Result<Written, ApiError> {
        self.store_to_write(key).await?.delete(key, options).await
    }

    pub async fn get(&self, key: &str, options: CallOptions) -> Result<Option<Bytes>, ApiError> {
        self.store().await?.get(key, options).await
    }

    pub async fn page(&self, query: Query, options: CallOptions) -> Result<Page, ApiError> {
        self.store().await?.page(query, options).await
    }

    /// Returns the first `limit` pairs whose keys begin with `prefix`. Fails like [`Self::scan_after`].
    pub async fn scan(
        &self,
        prefix: &str,
        limit: u32,
        options: CallOptions,
    ) -> Result<Vec<Pair>, ApiError> {
        self.scan_after(prefix, Bytes::new(), Some(limit), options)
            .await
    }

    /// Returns the pairs whose keys begin with `prefix` and follow `after`: the first `limit` of them, or all. This is one read.
    ///
    /// # Errors
    /// `ANSWER_TOO_LARGE` if they don't fit into one answer, so a result with fewer than `limit` pairs has all of them.
    pub async fn scan_after(
        &self,
        prefix: &str,
        after: Bytes,
        limit: Option<u32>,
        options: CallOptions,
    ) -> Result<Vec<Pair>, ApiError> {
        let mut query = Query::new(prefix, limit.unwrap_or(SCAN_MAX), Values::Whole);
        query.after = after;
        if limit.is_none() {
            query.bytes_max = UNLIMITED_SCAN_BYTES;
        }
        let page = self.page(query, options).await?;
        let count = page.rows.len() as u32;
        if page.has_more && limit != Some(count) {
            let sentence = format!(
                "Only the first {count} of these pairs fit into one answer. Scan them in parts: pass the option limit, and \
                 continue after the last key with the option after."
            );
            return Err(ApiError::new(Code::AnswerTooLarge, sentence));
        }
        Ok(page
            .rows
            .into_iter()
            .map(|row| (row.key, row.value))
            .collect())
    }

    /// Calls `changed` when the data may have changed, until the watch is dropped. Fails with
    /// `SIGN_IN` or `DENIED` if this page may read nothing.
    pub async fn watch(&self, changed: Rc<dyn Fn()>) -> Result<Watch, ApiError> {
        let store = self.store().await?;
        store.check_watch().await?;
        Ok(store.watch(changed))
    }

    /// The key that this page has written last. Empty before its first write.
    pub fn last_written(&self) -> String {
        self.last_written.borrow().clone()
    }

    fn on_written(&self, key: &str) {
        key.clone_into(&mut self.last_written.borrow_mut());
    }
}
