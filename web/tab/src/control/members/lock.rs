//! The lock that a tab holds while it changes the members.

use std::pin::pin;

use futures_util::future::{Either, select};
use futures_util::lock::MutexGuard;

use super::Members;
use browser::lock::{self, Held, LockState, Mode};
use browser::running_time;
use model::protocol::names;
use model::{ApiError, Code};
use storage::registry::RegistryError;

/// How long the browser may take to grant a free lock, in milliseconds.
const GRANT_MS: f64 = 100.0;

pub struct LockGuard<'a> {
    _held: Held,
    _turn: MutexGuard<'a, ()>,
}

impl Members {
    /// Fails with `BUSY`, which says who is changing the members, or with `TIMEOUT`.
    pub(super) async fn lock(
        &self,
        purpose: &'static str,
        timeout_ms: f64,
    ) -> Result<LockGuard<'_>, ApiError> {
        let name = names::membership_lock(&self.peers.page.name);
        let mut timeout = pin!(running_time::timeout(timeout_ms.max(GRANT_MS) as u32));
        let Either::Left((_turn, _)) = select(self.turn.lock(), &mut timeout).await else {
            let purpose = self.purpose.get();
            let sentence = format!("This tab is still {purpose}. Try again when that is done.");
            return Err(ApiError::new(Code::Busy, sentence));
        };
        self.purpose.set(purpose);

        let mut request = pin!(lock::acquire(&name, Mode::Wait));
        if let Either::Left((granted, _)) = select(&mut request, timeout).await
            && let Some(_held) = granted.map_err(RegistryError::from)?
        {
            return Ok(LockGuard { _held, _turn });
        }
        // If no request is pending, this tab is the holder, and has only heard of it too late.
        let locks = lock::query().await.unwrap_or_default();
        if locks.contains(&(name.clone(), LockState::Pending)) {
            let sentence = "Another tab is changing the membership. Try again when it is done.";
            return Err(ApiError::new(Code::Busy, sentence));
        }
        Err(ApiError::new(
            Code::Timeout,
            "The change could not start in time. Nothing was changed.",
        ))
    }
}
