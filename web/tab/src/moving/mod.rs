//! Copies all pairs under a prefix from tabs to etcd, or back.
//!
//! - [`compare`]: runs the same load on both
//! - [`export`], [`import`]: the two directions
//! - [`etcd_pairs`]: reading all pairs from etcd
//!
//! The copy is the state of the source at one index or revision. Nothing is deleted on either side.
//! If the destination has keys under the prefix that the source lacks, the copy fails before the
//! first write. It also does if a value differs, unless overwriting is allowed.
//!
//! Each write takes effect only if the destination still has the value that was seen there, so it
//! can be repeated. An interrupted copy can be run again, and skips what is already there. At the
//! end, the destination is read once more and must match the source's count and digest.

pub mod compare;
mod etcd_pairs;
mod export;
mod import;

use gloo_timers::future::TimeoutFuture;
use tabraft::kv::tally::Tally;
use tabraft::node::capacity::DATA_BYTES_MAX;

use crate::control::snapshots::Snapshots;
use crate::data::Data;
use crate::data::store::Pair;
use crate::load::LoadGenerator;
use crate::state::PageState;
use browser::deadline::Deadline;
use etcd::Etcd;
use model::{ApiError, Code};

/// How long one request may take before it is retried, in milliseconds.
const REQUEST_MS: f64 = 5_000.0;
/// How often a request is retried at most, if no member could be asked or its outcome is unknown.
const TRIES: u32 = 12;
/// How long to wait before a retry, in milliseconds.
const AGAIN_MS: u32 = 500;

/// The direction of the copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Way {
    ToEtcd,
    FromEtcd,
}

impl Way {
    pub const BOTH: [Self; 2] = [Self::ToEtcd, Self::FromEtcd];

    /// The name of its call in the console API.
    pub fn call(self) -> &'static str {
        match self {
            Self::ToEtcd => "exportTo",
            Self::FromEtcd => "importFrom",
        }
    }

    /// What the source numbers its changes by.
    pub fn counts(self) -> &'static str {
        match self {
            Self::ToEtcd => "index",
            Self::FromEtcd => "revision",
        }
    }
}

/// What to copy, and the etcd cluster to copy from or to.
pub struct Move {
    pub endpoints: Vec<String>,
    /// A name and a password, if etcd has authentication on.
    pub login: Option<(String, String)>,
    pub prefix: String,
    /// Whether to overwrite different values at the destination.
    pub overwrite: bool,
    /// Called with the number of pairs at the destination, and the total.
    pub progress: Option<Box<dyn Fn(u64, u64)>>,
}

/// What was copied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Moved {
    pub tally: Tally,
    /// How many pairs weren't there before.
    pub written: u64,
    /// The source's index or revision that was copied.
    pub as_of: u64,
}

#[derive(Clone, Copy)]
pub struct Moving {
    pub(crate) page: &'static PageState,
    pub(crate) data: &'static Data,
    pub(crate) load: &'static LoadGenerator,
    pub(crate) snapshots: Snapshots,
}

impl Moving {
    /// Copies all pairs under a prefix. `timeout_ms` limits signing in and each read from the tabs,
    /// but not the whole copy.
    ///
    /// # Errors
    /// Those of connecting. `CONFLICT` before anything was written, or if another client wrote in
    /// the meantime. `MISMATCH`. Whatever stopped it halfway. When copying to tabs, also
    /// `KEY_NOT_TEXT`, `KEY_TOO_LARGE`, `VALUE_TOO_LARGE` and `CLUSTER_FULL` for pairs that tabs can't store,
    /// before anything was written.
    pub async fn copy(&self, way: Way, it: &Move, timeout_ms: f64) -> Result<Moved, ApiError> {
        self.page
            .check_offered(self.page.capabilities.disks, "Copying to and from etcd")?;
        let _work = self.page.progress.begin("Asking etcd");
        let etcd = self.open_etcd(it, Deadline::after(timeout_ms)).await?;
        match way {
            Way::ToEtcd => self.export(&etcd, it, timeout_ms).await,
            Way::FromEtcd => self.import(&etcd, it, timeout_ms).await,
        }
    }

    pub(super) async fn open_etcd(&self, it: &Move, deadline: Deadline) -> Result<Etcd, ApiError> {
        let etcd = Etcd::connect(&it.endpoints).await?;
        if let Some((name, password)) = &it.login {
            etcd.sign_in(name, password, deadline).await?;
        }
        Ok(etcd)
    }

    fn moved_so_far(&self, it: &Move, what: &str, done: u64, of: u64) {
        let share = done as f64 / of.max(1) as f64;
        self.page.progress.set(what.into(), Some(share));
        if let Some(progress) = &it.progress {
            progress(done, of);
        }
    }
}

fn tally(pairs: &[Pair]) -> Tally {
    Tally::of(pairs.iter().map(|(key, value)| (&key[..], &value[..])))
}

/// # Errors
/// `MISMATCH`.
fn verified(source: Tally, destination: Tally) -> Result<(), ApiError> {
    if source == destination {
        return Ok(());
    }
    Err(ApiError::new(
        Code::Mismatch,
        format!(
            "The source had {source}, but the destination has {destination}: somebody wrote there \
             during the copy. Nothing was deleted. Run it again."
        ),
    ))
}

/// Makes a request and retries it while that may help, because the member may come back. Use it
/// only for requests that are safe to repeat: reads, and writes that take effect only if the old
/// value is still there.
async fn retry<T>(request: impl AsyncFn() -> Result<T, ApiError>) -> Result<T, ApiError> {
    let mut tries = 0;
    loop {
        match request().await {
            Err(error) if may_pass(&error) && tries < TRIES => {
                tries += 1;
                TimeoutFuture::new(AGAIN_MS).await;
            }
            answer => return answer,
        }
    }
}

/// Whether a retry may help: the member may come back, or the outcome may be known by then.
fn may_pass(error: &ApiError) -> bool {
    matches!(
        error.code,
        Code::Timeout | Code::Unreachable | Code::NoLeader | Code::Busy | Code::SessionExpired
    )
}

/// The error of a copy that would exceed the tabs' data limit.
fn too_much() -> ApiError {
    let sentence = format!(
        "This copy doesn't fit into the tabs' cluster, which holds at most {} MiB. Nothing was written. Copy fewer keys by \
         choosing a longer prefix, or delete keys from the cluster.",
        DATA_BYTES_MAX >> 20
    );
    ApiError::new(Code::ClusterFull, sentence)
}

/// Adds the progress to an error that stopped the copy halfway.
fn stopped(error: ApiError, done: u64, of: u64) -> ApiError {
    let message = format!(
        "{} At least {done} of {of} pairs are at the destination. Run it again to continue from \
         there.",
        error.message
    );
    ApiError { message, ..error }
}
