//! Copies from tabs to etcd.

use std::cell::Cell;

use futures_util::future::try_join_all;

use super::Moving;
use super::{Move, Moved, REQUEST_MS, etcd_pairs, retry, stopped, tally, verified};
use crate::data::store::Pair;
use browser::deadline::Deadline;
use etcd::{Etcd, Keys, Txn};
use model::experiments::difference::{Due, batches, conflict, difference};
use model::experiments::measure::temporary_keys::is_temporary;
use model::{ApiError, CallOptions, Code};
use tabraft::node::capacity::counted_bytes;

/// How many transactions are in flight.
const IN_FLIGHT: usize = 8;

const WHAT: &str = "Copying to etcd";

impl Moving {
    pub(super) async fn export(
        &self,
        etcd: &Etcd,
        it: &Move,
        timeout_ms: f64,
    ) -> Result<Moved, ApiError> {
        self.page.progress.show("Reading the tabs", None).await;
        let TabPairs {
            pairs: here,
            index: as_of,
            ..
        } = self.pairs_of_tabs(&it.prefix, timeout_ms).await?;
        self.page.progress.show("Comparing with etcd", None).await;
        let (there, _) = etcd_pairs::read(etcd, &it.prefix, u64::MAX).await?;
        let due = difference(&here, &there, it.overwrite)?;
        let (of, skipped) = (here.len() as u64, (here.len() - due.len()) as u64);
        let done = Cell::new(skipped);
        self.moved_so_far(it, WHAT, skipped, of);
        let batches = batches(&due);
        let next = Cell::new(0);
        let lane = async || {
            while let Some(batch) = batches.get(next.replace(next.get() + 1)) {
                write(etcd, batch).await?;
                done.set(done.get() + batch.len() as u64);
                self.moved_so_far(it, WHAT, done.get(), of);
            }
            Ok(())
        };
        let all = try_join_all((0..IN_FLIGHT).map(|_| lane())).await;
        all.map_err(|error| stopped(error, done.get(), of))?;
        self.page
            .progress
            .show("Checking what etcd has", None)
            .await;
        let (there, _) = etcd_pairs::read(etcd, &it.prefix, u64::MAX).await?;
        verified(tally(&here), tally(&there))?;
        Ok(Moved {
            tally: tally(&there),
            written: due.len() as u64,
            as_of,
        })
    }

    /// All acknowledged pairs with a prefix, except temporary ones.
    pub(super) async fn pairs_of_tabs(
        &self,
        prefix: &str,
        timeout_ms: f64,
    ) -> Result<TabPairs, ApiError> {
        let deadline = Deadline::after(timeout_ms);
        self.page.ready().await?;
        let state = self.snapshots.state_of_leader(deadline).await?;
        let pairs = state.store.scan(prefix, usize::MAX).into_iter();
        let pairs = pairs.filter(|(key, _)| !is_temporary(key.as_bytes()));
        Ok(TabPairs {
            pairs: pairs.map(|(key, value)| (key.into(), value)).collect(),
            index: state.index,
            used_bytes: counted_bytes(state.store.len() as u64, state.store.bytes()),
        })
    }
}

pub(super) struct TabPairs {
    pub pairs: Vec<Pair>,
    /// The log index at which the cluster had these pairs.
    pub index: u64,
    /// How much of the data limit the cluster uses, with all prefixes.
    pub used_bytes: u64,
}

/// Writes a batch. If it is too large for this etcd, it is split in half.
async fn write(etcd: &Etcd, batch: &[Due]) -> Result<(), ApiError> {
    let mut left = vec![batch];
    while let Some(batch) = left.pop() {
        match write_at_once(etcd, batch).await {
            Err(error) if error.code == Code::ValueTooLarge && batch.len() > 1 => {
                let (first, second) = batch.split_at(batch.len() / 2);
                left.extend([second, first]);
            }
            written => written?,
        }
    }
    Ok(())
}

/// Makes one transaction, and repeats it until it is known to have succeeded.
async fn write_at_once(etcd: &Etcd, batch: &[Due]) -> Result<(), ApiError> {
    let swap = |txn: Txn, one: &Due| txn.swap(&one.key, one.before.as_deref(), &one.value);
    let txn = batch.iter().fold(Txn::default(), swap);
    let is_in = retry(async || etcd.transact(&txn, REQUEST_MS).await).await?;
    match is_in {
        true => Ok(()),
        // An earlier attempt may have succeeded although its answer was lost.
        false => check(etcd, batch).await,
    }
}

async fn check(etcd: &Etcd, batch: &[Due]) -> Result<(), ApiError> {
    let options = CallOptions {
        timeout_ms: REQUEST_MS,
        ..CallOptions::default()
    };
    for one in batch {
        let keys = Keys::one(&one.key);
        let found = retry(async || etcd.range(&keys, 1, None, options).await).await?;
        if found.pairs.first().map(|(_, value)| value) != Some(&one.value) {
            let why = "somebody else changed it at the destination during the copy.";
            return Err(conflict(&one.key, why));
        }
    }
    Ok(())
}
