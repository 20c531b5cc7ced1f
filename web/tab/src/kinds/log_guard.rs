//! Holds back this tab's writes until Chromium has begun a new log file. [`rotation`] explains why.

use futures_channel::oneshot;
use futures_util::future::{FutureExt, select};
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use crate::error::warn_if_failed;
use crate::state::PageState;
use browser::clock::within;
use model::api::notice::Cause;
use storage::rotation;

/// How long writes wait for the new log file, in milliseconds.
const PATIENCE_MS: u32 = 5_000;
/// The pause after a failed attempt doubles from the first of these to the second, in milliseconds.
const PAUSE_MIN_MS: u32 = 1_000;
const PAUSE_MAX_MS: u32 = 60_000;

const UNGUARDED: &str = "If this browser has crashed recently, it may delete all of tabraft's data at its next start. \
    tabraft has not been able to prevent that yet, and keeps trying. Save a backup of any data that you need.";

/// Returns when writes may begin: the log is new, an attempt has failed, or the time is up. In the last two cases, the
/// attempts go on, and the tab shows a notice until one succeeds.
pub async fn wait(page: &'static PageState) {
    let (report_failure, first_failure) = oneshot::channel();
    let attempts = keep_trying(page, report_failure).shared();
    spawn_local(attempts.clone());
    within(select(attempts.clone(), first_failure), PATIENCE_MS).await;
    if attempts.peek().is_none() {
        spawn_local(warn_until(page, attempts));
    }
}

async fn keep_trying(page: &PageState, report_failure: oneshot::Sender<()>) {
    let mut report_failure = Some(report_failure);
    let mut pause_ms = PAUSE_MIN_MS;
    while !page.is_closed()
        && let Err(error) = rotation::ensure_new_log().await
    {
        warn_if_failed("begin a new log file", Err(error.to_string().into()));
        // Dropping the sender wakes the receiver.
        report_failure.take();
        TimeoutFuture::new(pause_ms).await;
        pause_ms = PAUSE_MAX_MS.min(2 * pause_ms);
    }
}

async fn warn_until(page: &PageState, is_over: impl Future<Output = ()>) {
    // A tab that can't open its cluster writes nothing, and has a notice of its own.
    if page.ready().await.is_ok() {
        page.notices.add(Cause::OldLog, UNGUARDED);
        is_over.await;
        page.notices.remove_cause(Cause::OldLog);
    }
}
