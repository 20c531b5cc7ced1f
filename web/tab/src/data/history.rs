//! The linearizability checker's results, and the history as a file.

use tabraft::check::edn;
use tabraft::check::journal::Standing;
use tabraft::check::linear::Operation;

use super::Data;
use super::checker::Checker;
use crate::page::download::Download;
use browser::deadline::Deadline;
use model::{ApiError, Update};

impl Data {
    /// The result for everything that has been checked so far.
    pub fn verdict(&self) -> Standing {
        self.checker().map(Checker::verdict).unwrap_or_default()
    }

    /// The result after checking everything. If there is a contradiction, this waits until the
    /// other tabs' messages have arrived.
    pub async fn check_all(&self, deadline: Deadline) -> Result<Standing, ApiError> {
        let verdict = self.store().await?.checker.check_all(deadline).await?;
        self.page.updates.publish(Update::Verdict);
        Ok(verdict)
    }

    /// The operations of this tab that are still kept, in the order of their invocation, and the
    /// largest difference between its times and the wall clock, in milliseconds.
    pub async fn history(&self) -> Result<(Vec<Operation>, f64), ApiError> {
        let checker = &self.store().await?.checker;
        Ok((checker.operations(), checker.clock_error_ms()))
    }

    /// The history for other checkers, in the format of [`edn`], and its number of operations.
    pub async fn export_history(&self) -> Result<(Download, u64), ApiError> {
        let (operations, clock_error_ms) = self.history().await?;
        let (name, shared_keys) = (&self.page.name, self.store().await?.checker.shared_keys());
        let text =
            edn::remarks(name, clock_error_ms, &shared_keys) + &edn::write(&operations, 1_000);
        let file = Download::new(format!("tabraft-{name}-history.edn"), text.as_bytes())?;
        Ok((file, operations.len() as u64))
    }
}
