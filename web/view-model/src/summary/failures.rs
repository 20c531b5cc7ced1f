//! Adds the cause of a node's failure and its repair to the status line.

use super::{Absence, Claim, Help, Observation, Summary};
use model::{Code, NodeStatus, Status};

impl Summary {
    /// Puts a failed node's own explanation behind the sentence that says that it has failed. The status line has room for
    /// only one, and the menu of each node has the others.
    pub(super) fn add_failure(&mut self, status: &Status) {
        // New nodes must not take the place of one whose data is only too new for this build.
        if status.nodes.iter().any(NodeStatus::has_newer_disk) {
            self.claims
                .retain(|claim| !matches!(claim, Claim::MajorityLost(_)));
            self.help
                .take_if(|help| matches!(help, Help::Continue(_) | Help::Restore));
        }
        let mut explained = None;
        for (place, claim) in self.claims.iter().enumerate() {
            let Claim::Absent {
                ids,
                why: Absence::Failed(code),
            } = claim
            else {
                continue;
            };
            // The sentences for these codes already name the cause, and the repair follows from it.
            if matches!(
                code,
                Code::StorageFull | Code::StorageMiscounted | Code::Unreachable
            ) {
                continue;
            }
            // Until the tab is reloaded, a restart can only fail again. So this failure matters most.
            if *code == Code::Protocol {
                self.help = Some(Help::Reload);
            } else if explained.is_some() {
                continue;
            }
            let mut nodes = ids.iter().filter_map(|id| status.node(*id));
            explained = nodes
                .find(|node| !node.problem.is_empty())
                .map(|node| (place, node));
        }
        if let Some((place, node)) = explained {
            let failure = Observation::Failure {
                node: node.id,
                problem: node.problem.clone(),
            };
            self.claims.insert(place + 1, Claim::Page(failure));
        }
    }
}
