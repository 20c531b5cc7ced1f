//! Reads a page of the pairs with a prefix.
//!
//! etcd can't return only the beginning of a value. So where values are large, previews are made by listing the keys with their
//! revisions, and reading only the values that have changed since the last time.

use std::collections::BTreeMap;

use bytes::Bytes;
use model::{ApiError, CallOptions, Code, Consistency};
use tabraft::kv::page::{Page, Query, Row, Values};

use super::Etcd;
use crate::json::{Int, KeyValue, Keys, Request, decode};

/// Up to this many bytes of values, one request for all of them is quicker.
const SMALL_BYTES: u64 = 256 << 10;
/// How many previews are remembered.
const PREVIEWS_MAX: usize = 1_000;

/// The last previews by key, each with the revision that wrote its value.
pub(super) type Previews = BTreeMap<Bytes, (u64, Row)>;

impl Etcd {
    /// Reads all rows at one revision.
    pub async fn read_page(&self, query: &Query, options: CallOptions) -> Result<Page, ApiError> {
        let prefix = query.prefix.as_bytes();
        let mut keys = Keys::under(prefix);
        if &query.after[..] >= prefix && !query.after.is_empty() {
            keys = keys.after(&query.after);
        }
        if query.values == Values::Whole {
            let range = self.range(&keys, query.limit, None, options).await?;
            let pairs = range.pairs.into_iter();
            let rows = pairs.map(|(key, value)| Row::new(key, &value, Values::Whole));
            return Ok(Page {
                rows: rows.collect(),
                has_more: range.more,
            });
        }
        let mut keys_only = self.has_large_values(prefix);
        let listing = loop {
            let request = Request::Range {
                keys: &keys,
                limit: Int(query.limit.into()),
                revision: Int(0),
                keys_only,
                serializable: options.consistency == Consistency::Stale,
            };
            match self.send(&request, options.node, options.timeout_ms).await {
                Err(error) if error.code == Code::AnswerTooLarge && !keys_only => keys_only = true,
                listing => break listing?,
            }
        };
        let mut rows = Vec::new();
        for found in &listing.kvs {
            let unread_at = keys_only.then_some(listing.header.revision.0);
            rows.push(self.preview(found, unread_at, options).await?);
        }
        let page = Page {
            rows,
            has_more: listing.more,
        };
        self.forget_deleted(query, &page);
        Ok(page)
    }

    fn has_large_values(&self, prefix: &[u8]) -> bool {
        let mut bytes = 0;
        for (key, (_, row)) in self.0.previews.borrow().iter() {
            if key.starts_with(prefix) && row.is_cut() {
                bytes += u64::from(row.value_bytes);
            }
        }
        bytes > SMALL_BYTES
    }

    /// `unread_at` is the revision of the listing, if that has no values.
    async fn preview(
        &self,
        found: &KeyValue,
        unread_at: Option<u64>,
        options: CallOptions,
    ) -> Result<Row, ApiError> {
        let key = decode(&found.key)?;
        if let Some((revision, row)) = self.0.previews.borrow().get(&key)
            && *revision == found.mod_revision.0
        {
            return Ok(row.clone());
        }
        let value = if unread_at.is_some() {
            let mut range = self.range(&Keys::one(&key), 1, unread_at, options).await?;
            range.pairs.pop().ok_or_else(ApiError::wrong_answer)?.1
        } else {
            decode(&found.value)?
        };
        let row = Row::new(key.clone(), &value, Values::HashedPreviews);
        let mut previews = self.0.previews.borrow_mut();
        if previews.len() == PREVIEWS_MAX {
            previews.clear();
        }
        previews.insert(key, (found.mod_revision.0, row.clone()));
        Ok(row)
    }

    fn forget_deleted(&self, query: &Query, page: &Page) {
        let is_covered = |key: &Bytes| {
            let is_before_end =
                !page.has_more || page.rows.last().is_some_and(|row| *key <= row.key);
            key.starts_with(query.prefix.as_bytes()) && *key > query.after && is_before_end
        };
        let is_listed = |key: &Bytes| page.rows.iter().any(|row| row.key == key);
        let mut previews = self.0.previews.borrow_mut();
        previews.retain(|key, _| !is_covered(key) || is_listed(key));
    }
}
