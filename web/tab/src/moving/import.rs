//! Copies from etcd to tabs.

use std::cell::Cell;

use bytes::Bytes;
use futures_util::future::try_join_all;
use tabraft::kv::Op;
use tabraft::node::capacity::DATA_BYTES_MAX;

use super::Moving;
use super::{Move, Moved, etcd_pairs, retry, stopped, tally, too_much, verified};
use crate::data::store::{Pair, Store};
use etcd::Etcd;
use model::experiments::difference::{Due, conflict, difference, room_needed};
use model::{ApiError, CallOptions, Code};

/// The maximum number of writes in flight, and of bytes in their values.
const IN_FLIGHT: usize = 256;
const BYTES_MAX: usize = 16 << 20;
/// The timeout of a write, in milliseconds. It is long because a write may wait for many others.
const WRITE_MS: f64 = 15_000.0;
/// How many pairs are written between two progress reports.
const TOLD_EVERY: u64 = 500;

const WHAT: &str = "Copying from etcd";

impl Moving {
    pub(super) async fn import(
        &self,
        etcd: &Etcd,
        it: &Move,
        timeout_ms: f64,
    ) -> Result<Moved, ApiError> {
        self.page.progress.show("Reading etcd", None).await;
        let (there, as_of) = etcd_pairs::read(etcd, &it.prefix, DATA_BYTES_MAX).await?;
        check_limits(&there)?;
        self.page
            .progress
            .show("Comparing with the tabs", None)
            .await;
        let here = self.pairs_of_tabs(&it.prefix, timeout_ms).await?;
        let due = difference(&there, &here.pairs, it.overwrite)?;
        let largest = due.iter().map(|one| one.value.len()).max();
        let lanes = (BYTES_MAX / largest.unwrap_or(0).max(1)).clamp(1, IN_FLIGHT);
        if room_needed(&due, lanes) > DATA_BYTES_MAX.saturating_sub(here.used_bytes) {
            return Err(too_much());
        }
        let (of, skipped) = (there.len() as u64, (there.len() - due.len()) as u64);
        let done = Cell::new(skipped);
        self.moved_so_far(it, WHAT, skipped, of);
        let next = Cell::new(0);
        let lane = async || {
            while let Some(one) = due.get(next.replace(next.get() + 1)) {
                self.take(one).await?;
                done.set(done.get() + 1);
                if done.get().is_multiple_of(TOLD_EVERY) {
                    self.moved_so_far(it, WHAT, done.get(), of);
                }
            }
            Ok(())
        };
        let all = try_join_all((0..lanes).map(|_| lane())).await;
        all.map_err(|error| stopped(error, done.get(), of))?;
        self.moved_so_far(it, WHAT, done.get(), of);
        self.page
            .progress
            .show("Checking what the tabs have", None)
            .await;
        let here = self.pairs_of_tabs(&it.prefix, timeout_ms).await?.pairs;
        verified(tally(&there), tally(&here))?;
        Ok(Moved {
            tally: tally(&here),
            written: due.len() as u64,
            as_of,
        })
    }

    async fn take(&self, one: &Due) -> Result<(), ApiError> {
        let key = text(&one.key)?;
        let store = self.data.store_to_write(key).await?;
        let options = CallOptions {
            timeout_ms: WRITE_MS,
            ..CallOptions::default()
        };
        let cas = async || {
            let (before, value) = (one.before.clone(), one.value.clone());
            store.cas(key, before, value, options).await
        };
        if retry(cas).await?.effect {
            return Ok(());
        }
        // An earlier attempt may have succeeded although its answer was lost.
        let found = retry(async || store.get(key, options).await).await?;
        if found.as_ref() == Some(&one.value) {
            return Ok(());
        }
        let why = "somebody else changed it at the destination during the copy.";
        Err(conflict(&one.key, why))
    }
}

fn text(key: &Bytes) -> Result<&str, ApiError> {
    std::str::from_utf8(key).map_err(|_| {
        let sentence = format!(
            "The key {:?} is not valid UTF-8, which nodes in tabs need. Nothing was written.",
            String::from_utf8_lossy(key)
        );
        ApiError::new(Code::KeyNotText, sentence)
    })
}

/// Checks that the tabs can store all pairs: keys of up to 1,024 bytes, and values of up to 1 MiB.
fn check_limits(pairs: &[Pair]) -> Result<(), ApiError> {
    for (key, value) in pairs {
        let name = text(key)?;
        let op = Op::Put {
            key: name.into(),
            value: value.clone(),
        };
        op.check().map_err(|refusal| {
            let error = ApiError::from(refusal);
            let shown: String = name.chars().take(80).collect();
            let message = format!("{shown:?}: {} Nothing was written.", error.message);
            ApiError { message, ..error }
        })?;
    }
    Ok(())
}
