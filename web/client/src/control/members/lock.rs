//! The lock that a tab holds while it changes the members.

use std::cell::Cell;

use super::Members;
use browser::clock::within;
use browser::lock::{self, Held, LockState, Mode};
use model::{ApiError, Code, names};
use storage::registry::RegistryError;

/// How long the browser may take to grant a free lock, in milliseconds.
const GRANT_MS: f64 = 100.0;

pub struct LockGuard<'a> {
    _held: Held,
    purpose: &'a Cell<Option<&'static str>>,
}

impl Drop for LockGuard<'_> {
    fn drop(&mut self) {
        self.purpose.set(None);
    }
}

impl Members {
    /// Fails with `BUSY`, which says who is changing the members, or with `TIMEOUT`.
    pub(super) async fn lock(
        &self,
        purpose: &'static str,
        timeout_ms: f64,
    ) -> Result<LockGuard<'_>, ApiError> {
        let name = names::membership_lock(&self.peers.page.name);
        let granted = within(
            lock::acquire(&name, Mode::Wait),
            timeout_ms.max(GRANT_MS) as u32,
        )
        .await;
        if let Some(held) = granted.transpose().map_err(RegistryError::from)?.flatten() {
            self.purpose.set(Some(purpose));
            return Ok(LockGuard {
                _held: held,
                purpose: &self.purpose,
            });
        }
        if let Some(purpose) = self.purpose.get() {
            let sentence = format!("This tab is still {purpose}. Try again when that is done.");
            return Err(ApiError::new(Code::Busy, sentence));
        }
        if lock::query()
            .await
            .unwrap_or_default()
            .contains(&(name, LockState::Held))
        {
            let sentence = "Another tab is changing the membership. Try again when it is done.";
            return Err(ApiError::new(Code::Busy, sentence));
        }
        Err(ApiError::new(
            Code::Timeout,
            "The change could not start in time. Nothing was changed.",
        ))
    }
}
