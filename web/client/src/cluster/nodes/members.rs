//! Changes the members.
//!
//! - [`add`] and [`remove`] have the calls for one member, and [`transfer`] those for the leader. This module
//!   replaces one member by another.
//! - [`membership`] has the steps of a change.
//! - [`unfinished`] remembers changes that ran out of time.

mod add;
mod membership;
mod remove;
mod transfer;
mod unfinished;

use tabraft::wire::MemberChange;

use self::membership::{CHANGE, Report};
use self::unfinished::Begun;
pub(super) use self::unfinished::Unfinished;
use super::Nodes;
use crate::deadline::Deadline;
use model::{ApiError, Code};

/// The default timeout of a membership change, in milliseconds.
pub const MEMBERS_TIMEOUT_MS: f64 = 15_000.0;
/// How often to check the progress of a change, in milliseconds.
const LOOK_MS: u32 = 50;

impl Nodes {
    /// Replaces a member by a new one, which catches up from its peers. Returns the new id.
    ///
    /// # Errors
    /// As [`Nodes::remove_node`] and [`Nodes::add_node`].
    pub async fn replace(&self, id: u64) -> Result<u64, ApiError> {
        let deadline = Deadline::after(MEMBERS_TIMEOUT_MS);
        self.replace_by(id, deadline).await
    }

    pub(crate) async fn replace_by(&self, id: u64, deadline: Deadline) -> Result<u64, ApiError> {
        self.kind().check_change_of_members()?;
        self.fresh_status().await?;
        let is_begun = |it| matches!(it, Begun::Replace { id: old, .. } if old == id);
        let begun = self.take_up(is_begun);
        self.still_begun(begun, self.replace_or_go_on(id, begun, deadline).await)
    }

    async fn replace_or_go_on(
        &self,
        id: u64,
        begun: Option<Begun>,
        deadline: Deadline,
    ) -> Result<u64, ApiError> {
        if begun.is_none() {
            self.check_listed(id)?;
        }
        self.check_quorum(CHANGE)?;
        let lock = self.membership_lock("replacing a node", deadline).await?;
        let report = self.confirmed(deadline).await?;
        let membership = &report.membership;
        let (new, votes) = match begun {
            Some(Begun::Replace { new, votes, .. }) => (new, votes),
            _ if !membership.has(id) => return Err(ApiError::not_member(id)),
            _ if membership.voters == [id] => return Err(last_voter(id)),
            _ => (
                self.reserve(None, &report).await?,
                membership.voters.contains(&id),
            ),
        };
        let replaced = async {
            if membership.has(id) {
                self.hand_over_from(id, &report, deadline).await?;
            }
            self.seat(new, membership.has(new)).await?;
            let mut swap = vec![];
            if membership.has(id) {
                swap.push(MemberChange::Remove(id));
            }
            if !membership.has(new) {
                swap.push(MemberChange::AddLearner(new));
            }
            let swapped = self.reach(|conf| !conf.has(id) && conf.has(new), &swap, deadline);
            let report = swapped.await?;
            self.note_joined(new).await?;
            self.note_removal(id, &report).await?;
            drop(lock);
            self.see_out(id, deadline).await;
            if votes {
                self.promote_by(new, deadline).await?;
            }
            Ok(new)
        };
        let replaced: Result<u64, ApiError> = replaced.await;
        replaced.map_err(|error| self.left(Begun::Replace { id, new, votes }, error))
    }
}

/// The newest entry that a member is known to have stored.
fn matched(report: &Report, id: u64) -> u64 {
    let progress = report.progress.iter().find(|progress| progress.id == id);
    progress.map_or(0, |progress| progress.matched)
}

fn last_voter(id: u64) -> ApiError {
    ApiError::new(
        Code::LastVoter,
        format!("Node {id} is the last voter and cannot be removed. Add another one first."),
    )
}
