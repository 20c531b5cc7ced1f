//! Moves a node to this tab.

use std::future::pending;

use wasm_bindgen_futures::spawn_local;

use super::Nodes;
use crate::workers::Phase;
use model::ApiError;
use model::protocol::messages::Action;

/// How long a worker may take to load, in milliseconds.
const LOAD_MS: u32 = 600_000;

impl Nodes {
    /// Hosts a node here as soon as its lock is free, and asks its current host to hand it over.
    pub(crate) async fn take_over(&'static self, id: u64, pinned: bool) -> Result<(), ApiError> {
        let was_stopped = self.peers.state().record.stopped.contains(&id);
        let mut assignment = self.local.assignment(id)?;
        assignment.wait = true;
        spawn_local(self.request_hand_over(id));
        self.local.workers.start(assignment, pinned).await?;
        // Otherwise it would not be revived after a crash.
        if was_stopped {
            self.set_stopped(id, false).await?;
        }
        Ok(())
    }

    async fn request_hand_over(&self, id: u64) {
        let is = |phase| self.local.workers.phase(id) == Some(phase);
        self.peers
            .page
            .updates
            .wait_until(LOAD_MS, || !is(Phase::Starting))
            .await;
        // Once the worker waits, it is in the lock's queue.
        if let Some(connection) = self.peers.connection().filter(|_| is(Phase::Waiting))
            && let Err(error) = connection
                .tabs
                .call_within(
                    id,
                    Action::HandOver,
                    self.timeout_ms(Action::HandOver),
                    pending(),
                )
                .await
            && is(Phase::Waiting)
        {
            self.local.set_waiting(id, &error.message);
        }
    }
}
