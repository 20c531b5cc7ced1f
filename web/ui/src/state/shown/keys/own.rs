//! The keys that this page has written last, and those that test keys bury. A scan returns only the first keys by name, so these
//! are read one by one.

use std::collections::VecDeque;

use futures_util::future::join_all;
use leptos::prelude::*;

use client::Cluster;
use client::data::store::Pair;
use model::CallOptions;
use model::experiments::load::test_keys::OTHERS_MAX;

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
    ) -> Vec<Pair> {
        let mut keys = self.0.get_value();
        for key in new.into_iter().chain([cluster.data.last_written()]) {
            if !keys.contains(&key) {
                keys.push_back(key);
            }
        }
        keys.retain(|key| wanted(key));
        keys.drain(..keys.len().saturating_sub(OTHERS_MAX));
        self.0.set_value(keys.clone());
        // Unlike a get, a scan doesn't count as one of the user's operations.
        let found = keys.iter().map(async |key| {
            let first = cluster.data.scan(key, 1, options).await.ok()?.pop()?;
            (first.0 == key.as_bytes()).then_some(first)
        });
        join_all(found).await.into_iter().flatten().collect()
    }
}
