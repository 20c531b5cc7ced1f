//! The keys that this page has written last, and those that test keys bury. A scan returns only the first keys by name, so these
//! are read one by one.

use std::collections::VecDeque;

use futures_util::future::join_all;
use leptos::prelude::*;

use model::experiments::load::test_keys::OTHERS_MAX;
use model::{ApiError, CallOptions};
use tab::Cluster;
use tabraft::kv::page::{Query, Row, Values};

/// Oldest first.
#[derive(Clone, Copy, Default)]
pub struct OwnKeys(StoredValue<VecDeque<String>>);

impl OwnKeys {
    /// Reads those that exist and are `wanted`, with these `new` ones.
    pub async fn read(
        self,
        cluster: &Cluster,
        new: Vec<String>,
        options: CallOptions,
        wanted: impl Fn(&str) -> bool,
    ) -> Vec<Row> {
        let mut keys = self.0.get_value();
        for key in new.into_iter().chain([cluster.data.last_written()]) {
            if !keys.contains(&key) {
                keys.push_back(key);
            }
        }
        keys.retain(|key| wanted(key));
        keys.drain(..keys.len().saturating_sub(OTHERS_MAX));
        self.0.set_value(keys.clone());
        let found = keys.iter().map(async |key| {
            read_key(cluster, key, Values::Previews, options)
                .await
                .ok()?
        });
        join_all(found).await.into_iter().flatten().collect()
    }
}

/// Reads one key. Unlike a get, this doesn't count as one of the visitor's operations.
pub async fn read_key(
    cluster: &Cluster,
    key: &str,
    values: Values,
    options: CallOptions,
) -> Result<Option<Row>, ApiError> {
    let mut page = cluster
        .data
        .page(Query::new(key, 1, values), options)
        .await?;
    Ok(page.rows.pop().filter(|first| first.key == key))
}
