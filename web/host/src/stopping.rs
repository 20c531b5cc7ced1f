//! Stops a node gracefully.

use futures_channel::oneshot;
use gloo_timers::future::TimeoutFuture;
use tabraft::node::Input;

use super::replica::{Life, Replica};
use super::to_page::reply;
use browser::clock::ticking_ms;
use model::protocol::messages::CommandResult;

/// How long a stopping leader tries to hand over leadership: in ticks, and at most in milliseconds, because the page that
/// stops it waits only five seconds.
const TRANSFER_TICKS: u32 = 40;
const TRANSFER_MS_MAX: u32 = 3_000;
/// How often a stopping leader checks for a new leader, in milliseconds.
const TRANSFER_LOOK_MS: u32 = 2;

impl Replica {
    /// A leader hands over leadership first, except with the paper's rules. The current write is finished.
    pub(super) async fn stop(&self, call: u64) {
        // After a pause or a long sleep, another node leads. Waiting inputs are dropped, as any message may
        // be.
        let was_away = self.is_paused() || self.has_overslept();
        let hands_over = !was_away && {
            let node = self.0.node.borrow();
            node.is_leader() && !node.rules().is_paper && node.report().membership.voters.len() > 1
        };
        if hands_over {
            self.input(Input::TransferLeader(None));
            self.await_successor().await;
        }
        let Some(life) = self.take_life_after_write().await else {
            return;
        };
        self.publish_points();
        self.0.disk.close();
        drop(life);
        reply(call, Ok(CommandResult::Nothing));
    }

    /// Ends the node's inputs as soon as no write is in progress. Until then the node keeps running and reporting, so
    /// that the tabs can tell a disk that hangs from a frozen tab.
    ///
    /// Returns `None` if the node has ended meanwhile, or if a later call to stop it has taken this one's place.
    async fn take_life_after_write(&self) -> Option<Life> {
        if self.0.writing_since_ms.get().is_none() {
            return self.0.life.take();
        }
        let (sender, receiver) = oneshot::channel();
        self.0.pending_stop.set(Some(sender));
        receiver.await.ok()
    }

    /// Lets a pending stop continue. Call this when a write ends, before the node can begin the next one.
    pub(super) fn continue_pending_stop(&self) {
        if let Some(stop) = self.0.pending_stop.take()
            && let Some(life) = self.0.life.take()
        {
            drop(stop.send(life));
        }
    }

    /// Waits until another node leads, because it may need this node's vote. Gives up after
    /// `TRANSFER_TICKS`.
    async fn await_successor(&self) {
        let patience_ms = (TRANSFER_TICKS * self.0.tick_ms.get()).min(TRANSFER_MS_MAX);
        let end_ms = ticking_ms() + f64::from(patience_ms);
        while ticking_ms() < end_ms {
            let (id, leader) = {
                let node = self.0.node.borrow();
                (node.id(), node.leader())
            };
            if (leader != id && leader != 0) || !self.lives() {
                return;
            }
            TimeoutFuture::new(TRANSFER_LOOK_MS).await;
        }
    }

    /// Waits until the current write is complete.
    pub(super) async fn await_disk(&self) {
        while self.0.writing_since_ms.get().is_some() {
            TimeoutFuture::new(1).await;
        }
    }
}
