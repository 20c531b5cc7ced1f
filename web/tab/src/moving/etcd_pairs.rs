//! Reads all pairs under a prefix from etcd, at one revision.

use super::{REQUEST_MS, retry, too_much};
use crate::data::store::Pair;
use etcd::{Etcd, Keys};
use gloo_timers::future::TimeoutFuture;
use model::experiments::measure::temporary_keys::is_temporary;
use model::{ApiError, CallOptions, Code};

/// The maximum number of pairs in the first answer, and in any other.
const PAGE_FIRST: u32 = 8;
const PAGE_MAX: u32 = 2_000;
/// The approximate size of the keys and values that an answer should have, in bytes.
const PAGE_BYTES: usize = 2 << 20;
/// How often to start over because etcd has deleted the revision that was being read.
const COMPACTIONS_MAX: u32 = 5;

/// Returns the pairs, except temporary ones, and their revision.
///
/// # Errors
/// etcd's. A member that doesn't answer gets some seconds to come back. `COMPACTED` if revisions
/// are deleted faster than they can be read. `CLUSTER_FULL` as soon as the keys and values have more than `bytes_max` bytes.
pub async fn read(etcd: &Etcd, prefix: &str, bytes_max: u64) -> Result<(Vec<Pair>, u64), ApiError> {
    let mut compactions = 0;
    loop {
        match read_once(etcd, prefix, bytes_max).await {
            Err(error) if error.code == Code::Compacted && compactions < COMPACTIONS_MAX => {
                compactions += 1;
            }
            Err(error) if error.code == Code::Compacted => {
                let sentence = format!(
                    "etcd has compacted the revision that was being read {} times in a row. Make \
                     it compact less often, or copy smaller parts by their prefix.",
                    compactions + 1
                );
                return Err(ApiError::new(Code::Compacted, sentence));
            }
            read => return read,
        }
    }
}

async fn read_once(
    etcd: &Etcd,
    prefix: &str,
    bytes_max: u64,
) -> Result<(Vec<Pair>, u64), ApiError> {
    let options = CallOptions {
        timeout_ms: REQUEST_MS,
        ..CallOptions::default()
    };
    let mut keys = Keys::under(prefix.as_bytes());
    let (mut pairs, mut revision, mut limit) = (Vec::new(), None, PAGE_FIRST);
    let mut page_bytes = PAGE_BYTES;
    let mut all_bytes = 0;
    loop {
        let read = async || etcd.range(&keys, limit, revision, options).await;
        let page = match read().await {
            Ok(page) => page,
            // These pairs are larger than the previous ones, or the network is slow.
            Err(error)
                if matches!(error.code, Code::AnswerTooLarge | Code::Timeout) && limit > 1 =>
            {
                limit = (limit / 8).max(1);
                if error.code == Code::Timeout {
                    page_bytes /= 8;
                }
                continue;
            }
            Err(_) => retry(read).await?,
        };
        revision = Some(page.revision);
        let bytes: usize = page.pairs.iter().map(|(k, v)| k.len() + v.len()).sum();
        all_bytes += bytes as u64;
        if all_bytes > bytes_max {
            return Err(too_much());
        }
        let fitting = limit as usize * page_bytes / bytes.max(1);
        limit = u32::try_from(fitting)
            .unwrap_or(PAGE_MAX)
            .clamp(1, PAGE_MAX);
        let last = page.pairs.last().map(|(key, _)| key.clone());
        pairs.extend(page.pairs.into_iter().filter(|(key, _)| !is_temporary(key)));
        match (page.more, last) {
            (true, Some(last)) => keys = keys.after(&last),
            _ => return Ok((pairs, page.revision)),
        }
        // Let the browser draw.
        TimeoutFuture::new(0).await;
    }
}
