//! Transfers leadership.

use super::membership::Report;
use super::{LOOK_MS, MEMBERS_TIMEOUT_MS, matched};
use crate::cluster::nodes::Nodes;
use crate::deadline::Deadline;
use model::protocol::NodeCommand;
use model::{ApiError, Code};

/// How long one attempt to transfer leadership may take, in milliseconds. Raft aborts it after an election
/// timeout.
const TRANSFER_MS: f64 = 1_000.0;

impl Nodes {
    /// Makes a voter the leader.
    ///
    /// # Errors
    /// `NOT_VOTER`, `NOT_RUNNING`, `PAUSED`, `TRANSFER_FAILED`.
    pub async fn transfer_leader(&self, id: u64) -> Result<(), ApiError> {
        let deadline = Deadline::after(MEMBERS_TIMEOUT_MS);
        self.transfer_leader_by(id, deadline).await
    }

    pub(crate) async fn transfer_leader_by(
        &self,
        id: u64,
        deadline: Deadline,
    ) -> Result<(), ApiError> {
        self.fresh_status().await?;
        self.check_listed(id)?;
        if !self.0.view.borrow().voters().contains(&id) {
            return Err(ApiError::new(
                Code::NotVoter,
                format!("Node {id} has no vote and cannot lead. Promote it first."),
            ));
        }
        self.check_reacts(id)?;
        loop {
            let leader = self.0.view.borrow().leader();
            if leader == id {
                return Ok(());
            }
            let attempt = Deadline::after(deadline.left(TRANSFER_MS));
            if leader != 0 {
                // Ignore the result: the next status shows who leads.
                drop(
                    self.command_within(leader, NodeCommand::Transfer(id), TRANSFER_MS)
                        .await,
                );
            }
            while self.0.view.borrow().leader() != id && attempt.pause(LOOK_MS).await {
                self.fresh_status().await?;
            }
            if deadline.is_over() && self.0.view.borrow().leader() != id {
                return Err(transfer_failed(id, leader, deadline));
            }
        }
    }

    /// If the member to be removed leads, it hands over to the voter that has most of the log.
    pub(super) async fn hand_over_from(
        &self,
        id: u64,
        report: &Report,
        deadline: Deadline,
    ) -> Result<(), ApiError> {
        if report.id != id || self.0.view.borrow().leader() != id {
            return Ok(());
        }
        let voters = report.membership.voters.iter().copied();
        let able = voters.filter(|voter| *voter != id && self.check_reacts(*voter).is_ok());
        match able.max_by_key(|voter| (matched(report, *voter), u64::MAX - voter)) {
            Some(next) => self.transfer_leader_by(next, deadline).await,
            None => Ok(()),
        }
    }
}

fn transfer_failed(id: u64, leader: u64, deadline: Deadline) -> ApiError {
    let leads = match leader {
        0 => "There is no leader that could hand over".to_owned(),
        leader => format!("Node {leader} still leads"),
    };
    ApiError::new(
        Code::TransferFailed,
        format!(
            "Node {id} did not become leader within {}. {leads}.",
            deadline.in_words()
        ),
    )
}
