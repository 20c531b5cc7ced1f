//! Picks the node that campaigns after all voters have died. None of them saw its leader die, so
//! there is no successor, and all would wait for their election timeouts.

use std::cmp::Reverse;

use crate::cluster::state::ClusterState;
use crate::{NodeStatus, Role};

#[derive(Default)]
pub struct Election {
    /// The voters' epochs when they last ran together.
    epochs: Vec<u64>,
    /// The node that was picked for these epochs, and its term when it was last asked.
    asked: Option<(u64, u64)>,
}

impl Election {
    /// The node that should campaign now. All tabs get the same statuses, and so pick the same node.
    pub fn next_candidate(&mut self, cluster: &ClusterState) -> Option<u64> {
        let report = |id: &u64| cluster.report(*id).filter(|_| cluster.is_running(*id));
        let voters: Vec<&NodeStatus> =
            cluster.voters().iter().map(report).collect::<Option<_>>()?;
        let epochs = voters.iter().map(|node| node.epoch).collect();
        let before = std::mem::replace(&mut self.epochs, epochs);
        let waits = |node: &&NodeStatus| node.leader == 0 && node.role != Role::Candidate;
        // The tab that opens a cluster starts its first election.
        if before.is_empty() || !voters.iter().all(waits) {
            self.asked = None;
            return None;
        }
        let node = if before == self.epochs {
            // A pre-vote fails if another node has a later term. Now the node knows that term.
            let (id, term) = self.asked?;
            cluster.report(id).filter(|node| node.term > term)?
        } else {
            // Only the most up-to-date log is sure to get every vote.
            let rank = |node: &&NodeStatus| {
                let last_term = node
                    .terms
                    .last()
                    .map_or(node.snapshot_term, |(_, term)| *term);
                (last_term, node.last_index, node.term, Reverse(node.id))
            };
            voters.into_iter().max_by_key(rank)?
        };
        self.asked = Some((node.id, node.term));
        Some(node.id)
    }
}
