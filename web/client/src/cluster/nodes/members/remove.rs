//! Removes members, and records their removal.

use tabraft::wire::MemberChange;
use wasm_bindgen_futures::spawn_local;

use super::membership::CHANGE;
use super::unfinished::Begun;
use super::{LOOK_MS, MEMBERS_TIMEOUT_MS, last_voter};
use crate::cluster::nodes::Nodes;
use crate::deadline::Deadline;
use model::event::Occurrence;
use model::protocol::Action;
use model::{ApiError, Code};

/// How long a removed node may take to end by itself, in milliseconds.
const FAREWELL_MS: f64 = 2_000.0;
/// How long confirming a removal may take before the disk is wiped, in milliseconds.
const CONFIRM_MS: f64 = 2_000.0;

impl Nodes {
    /// Removes a member. A leader hands over first.
    ///
    /// # Errors
    /// `NOT_MEMBER`, `LAST_VOTER`, `NO_QUORUM`, `TRANSFER_FAILED`.
    pub async fn remove_node(&self, id: u64) -> Result<(), ApiError> {
        let deadline = Deadline::after(MEMBERS_TIMEOUT_MS);
        self.remove_node_by(id, deadline).await
    }

    pub(crate) async fn remove_node_by(&self, id: u64, deadline: Deadline) -> Result<(), ApiError> {
        self.kind().check_change_of_members()?;
        self.fresh_status().await?;
        let begun = self.take_up(|it| it == Begun::Remove(id));
        self.still_begun(begun, self.remove_or_go_on(id, begun, deadline).await)
    }

    async fn remove_or_go_on(
        &self,
        id: u64,
        begun: Option<Begun>,
        deadline: Deadline,
    ) -> Result<(), ApiError> {
        let is_gone = match self.check_listed(id) {
            Ok(()) if !self.0.view.borrow().record().removed.contains(&id) => None,
            Ok(()) => Some(ApiError::removed(id)),
            Err(unknown) => Some(unknown),
        };
        if let Some(error) = is_gone {
            return begun.map(drop).ok_or(error);
        }
        self.check_quorum(CHANGE)?;
        let _lock = self.membership_lock("removing a node", deadline).await?;
        let report = self.confirmed(deadline).await?;
        if report.membership.voters == [id] {
            return Err(last_voter(id));
        }
        let never_joined =
            !report.membership.has(id) && self.0.view.borrow().record().unconfirmed.contains(&id);
        let removed = async {
            self.hand_over_from(id, &report, deadline).await?;
            let remove = [MemberChange::Remove(id)];
            let report = self.reach(|conf| !conf.has(id), &remove, deadline).await?;
            self.note_removal(id, &report).await
        };
        let removed: Result<(), ApiError> = removed.await;
        removed.map_err(|error| self.left(Begun::Remove(id), error))?;
        self.forget_unfinished(id);
        if never_joined {
            // No other node will tell it, and its disk has nothing worth keeping.
            self.end_removed(id).await;
            return self.wipe(id).await;
        }
        self.see_out(id, deadline).await;
        Ok(())
    }

    /// Waits for a removed node to end, which it does when it learns of its removal. If it doesn't, this
    /// stops it, but only when most of the others know about the removal: until then they may need its vote.
    pub(super) async fn see_out(&self, id: u64, deadline: Deadline) {
        let patience = Deadline::after(FAREWELL_MS);
        loop {
            self.look_at_locks().await;
            let (runs, is_known) = {
                let view = self.0.view.borrow();
                (view.is_running(id), view.is_removal_known(id))
            };
            if !runs {
                return;
            }
            if patience.is_over() && is_known {
                return self.end_removed(id).await;
            }
            if !deadline.pause(LOOK_MS).await {
                return;
            }
        }
    }

    async fn end_removed(&self, id: u64) {
        if let Err(error) = self.act(id, Action::Stop).await
            && error.code != Code::NotRunning
        {
            self.notice(format!(
                "Node {id} was removed but is still running. {}",
                error.message
            ));
        }
    }

    /// A node of this tab reports that it was removed. The tab that removed it may have ended before
    /// recording that.
    pub(crate) fn on_removed(&self, id: u64) {
        let me = self.clone();
        // If this fails, the node reports it again when it is next started.
        spawn_local(async move { me.record_removal(id, MEMBERS_TIMEOUT_MS).await });
    }

    /// Records the removal of a node that is no longer a member, if that is missing. Otherwise it would
    /// stay listed, as it does without a quorum.
    pub(crate) async fn confirm_removal(&self, id: u64) {
        let is_recorded = self.0.view.borrow().record().removed.contains(&id);
        if !is_recorded && self.check_quorum(CHANGE).is_ok() {
            self.record_removal(id, CONFIRM_MS).await;
        }
    }

    async fn record_removal(&self, id: u64, timeout_ms: f64) {
        let deadline = Deadline::after(timeout_ms);
        let recorded = async {
            let _lock = self
                .membership_lock("recording a removal", deadline)
                .await?;
            let report = self.confirmed(deadline).await?;
            self.note_removal(id, &report).await
        };
        if let Err(error) = recorded.await {
            self.report(id, Occurrence::Problem(error.message));
        }
    }
}
