//! Refuses a change of the voters after which no majority could be reached. The old voters would
//! commit it, and the new ones could then commit nothing, not even its reversal.
//!
//! etcd's `mayRemoveMember` counts open connections. Nodes have none, so a voter counts here if it
//! answers a linearizable read. For that, it must run, reach the leader and have the committed log.

use super::steps::Step::{self, Do};
use super::{Change, Context, Output};
use crate::{ApiError, Code};
use tabraft::wire::Quorum;

#[derive(Clone, Copy, Debug)]
pub(super) enum VoterChange {
    Add(u64),
    Remove(u64),
}

/// A change, and the voters that it would result in.
#[derive(Clone, Debug)]
pub(super) struct NewVoters {
    change: VoterChange,
    voters: Vec<u64>,
}

impl NewVoters {
    fn majority(&self) -> usize {
        Quorum::new(&self.voters).needed()
    }

    /// The error if only these voters can be reached.
    fn refusal(&self, reachable: &[u64]) -> ApiError {
        let (id, role, condition) = match self.change {
            VoterChange::Add(id) => (id, "learner", "With"),
            VoterChange::Remove(id) => (id, "voter", "Without"),
        };
        let missing = self
            .voters
            .iter()
            .filter(|voter| !reachable.contains(voter));
        let missing: Vec<String> = missing.map(|voter| format!("node {voter}")).collect();
        let sentence = format!(
            "Node {id} stays a {role}. {condition} its vote, writes would need {} of {} voters, but \
             the leader reaches only {}. First start, resume or reconnect {}. Repair its disk if that hangs, or replace it if its data is lost.",
            self.majority(),
            self.voters.len(),
            reachable.len(),
            missing.join(" or ")
        );
        ApiError::new(Code::NoQuorum, sentence)
    }
}

impl Change {
    /// Asks the voters that would result from a change, unless too few of them run.
    pub(super) fn check_majority(
        &self,
        context: &Context,
        change: VoterChange,
    ) -> Result<Vec<Step>, ApiError> {
        let before = &self.confirmed()?.membership.voters;
        let mut voters = before.clone();
        match change {
            VoterChange::Add(id) => voters.extend((!before.contains(&id)).then_some(id)),
            VoterChange::Remove(id) => voters.retain(|voter| *voter != id),
        }
        // The last voter's removal has its own error.
        if voters == *before || voters.is_empty() {
            return Ok(vec![]);
        }
        let mut nodes = voters.clone();
        nodes.retain(|voter| context.cluster.check_responds(*voter).is_ok());
        let new = NewVoters { change, voters };
        if nodes.len() < new.majority() {
            return Err(new.refusal(&nodes));
        }
        // A follower's read takes a round trip more than the leader's.
        let probe_ms = 2.0 * self.request_ms(context);
        let probe = Output::Probe {
            nodes,
            needed: new.majority(),
            timeout_ms: (self.deadline_ms - context.now_ms).clamp(1.0, probe_ms),
        };
        Ok(vec![Do(probe), Step::CountReached(new)])
    }

    pub(super) fn count_reached(
        &self,
        now_ms: f64,
        new: &NewVoters,
    ) -> Result<Vec<Step>, ApiError> {
        if self.reached.len() >= new.majority() {
            Ok(vec![])
        } else if now_ms >= self.deadline_ms {
            Err(self.late(Code::Timeout, "No majority of the new voters answered", ""))
        } else {
            Err(new.refusal(&self.reached))
        }
    }
}
