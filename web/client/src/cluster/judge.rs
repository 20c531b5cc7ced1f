//! The linearizability checker's results, and the history as a file.

use js_sys::Array;
use tabraft::check::edn;
use tabraft::check::journal::Standing;
use tabraft::check::linear::Operation;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::spawn_local;
use web_sys::Blob;

use super::Cluster;
use crate::deadline::Deadline;
use crate::page::download::HistoryFile;
use model::{ApiError, Update};

impl Cluster {
    /// Checks new operations, if there are any. Called by the timer.
    pub(crate) fn look_for_news(&self) {
        let Some(judged) = self.0.judged.get() else {
            return;
        };
        let judging = judged.judging.clone();
        if !judging.has_news() {
            return;
        }
        let me = self.clone();
        spawn_local(async move {
            judging.judge().await;
            me.tell(Update::Judged);
        });
    }

    /// This page was cut off from the others for a while.
    pub(super) fn after_gap(&self) {
        if let Some(judged) = self.0.judged.get() {
            judged.judging.after_gap();
        }
    }

    /// Forgets everything that was recorded.
    pub(super) fn forget_history(&self) {
        if let Some(judged) = self.0.judged.get() {
            judged.judging.restart();
        }
    }

    /// The result for everything that has been checked so far.
    pub fn standing(&self) -> Standing {
        let judged = self.0.judged.get();
        judged.map_or_else(Standing::default, |it| it.judging.standing())
    }

    /// The result after checking everything. If there is a contradiction, this waits until the other tabs'
    /// messages have arrived.
    pub async fn judged(&self, deadline: Deadline) -> Result<Standing, ApiError> {
        let standing = self.store().await?.judging.settled(deadline).await?;
        self.tell(Update::Judged);
        Ok(standing)
    }

    /// The operations of this tab that are still kept, in the order of their invocation, and the largest
    /// difference between its times and the wall clock, in milliseconds.
    pub async fn history(&self) -> Result<(Vec<Operation>, f64), ApiError> {
        let judging = &self.store().await?.judging;
        Ok((judging.operations(), judging.clock_error_ms()))
    }

    /// The history as a file for other checkers, in the format of [`edn`].
    pub async fn export_history(&self) -> Result<HistoryFile, ApiError> {
        let (operations, clock_error_ms) = self.history().await?;
        let shared_keys = self.store().await?.judging.shared_keys();
        let remarks = edn::remarks(self.name(), clock_error_ms, &shared_keys);
        let text = remarks + &edn::write(&operations, 1_000);
        let failed = |error: JsValue| {
            ApiError::browser(
                "The file could not be created",
                browser::error::message(&error),
            )
        };
        let parts = Array::of1(&JsValue::from(&text));
        Ok(HistoryFile {
            blob: Blob::new_with_str_sequence(&parts).map_err(failed)?,
            file_name: format!("tabraft-{}-history.edn", self.name()),
            operations: operations.len() as u64,
        })
    }
}
