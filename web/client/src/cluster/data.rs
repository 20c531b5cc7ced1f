//! Reads and writes.

use std::rc::Rc;

use bytes::Bytes;
use wasm_bindgen_futures::spawn_local;

use super::Cluster;
use crate::store::judged::Judged;
use crate::store::{Pair, Store, Watch};
use browser::persistence;
use model::{ApiError, Call, Code, Status, Update, Written};

impl Cluster {
    /// The store that this page's clients use. Its operations are checked for linearizability.
    ///
    /// # Errors
    /// Those of [`Cluster::ready`].
    pub async fn store(&self) -> Result<&Judged, ApiError> {
        self.ready().await?;
        let unopened = || ApiError::new(Code::Closed, "This page has not joined a cluster.");
        self.0.judged.get().ok_or_else(unopened)
    }

    /// # Errors
    /// Those of the console API, here and below.
    pub async fn put(&self, key: &str, value: Bytes, call: Call) -> Result<Written, ApiError> {
        let written = self.store().await?.put(key, value, call).await?;
        self.note_written(key);
        Ok(written)
    }

    /// The key that this page has written last. Empty before its first write.
    pub fn last_written(&self) -> String {
        self.0.last_written.borrow().clone()
    }

    /// Also asks the browser to keep the data, once there is something to lose.
    fn note_written(&self, key: &str) {
        key.clone_into(&mut self.0.last_written.borrow_mut());
        if self.offers().disks && persistence::is_due(key) {
            let me = self.clone();
            spawn_local(async move {
                if persistence::ask().await {
                    me.tell(Update::Kept);
                }
            });
        }
    }

    pub async fn delete(&self, key: &str, call: Call) -> Result<Written, ApiError> {
        self.store().await?.delete(key, call).await
    }

    pub async fn cas(
        &self,
        key: &str,
        expected: Option<Bytes>,
        value: Bytes,
        call: Call,
    ) -> Result<Written, ApiError> {
        let written = self.store().await?.cas(key, expected, value, call).await?;
        self.note_written(key);
        Ok(written)
    }

    pub async fn get(&self, key: &str, call: Call) -> Result<Option<Bytes>, ApiError> {
        self.store().await?.get(key, call).await
    }

    pub async fn scan(&self, prefix: &str, limit: u32, call: Call) -> Result<Vec<Pair>, ApiError> {
        self.store().await?.scan(prefix, limit, call).await
    }

    /// The status, after asking every member.
    pub async fn fresh_status(&self) -> Result<Status, ApiError> {
        self.store().await?.status().await
    }

    /// Calls `changed` when the data may have changed, until the watch is dropped.
    ///
    /// # Errors
    /// Those of [`Cluster::ready`]; `SIGN_IN` and `DENIED` if this page may read nothing.
    pub async fn watch(&self, changed: Rc<dyn Fn()>) -> Result<Watch, ApiError> {
        let store = self.store().await?;
        store.check_watch().await?;
        Ok(store.watch(changed))
    }
}
