//! Chooses the real nodes for the roles that a plan's steps name.

use serde::{Deserialize, Serialize};

use super::Node;
use crate::{FaultyLink, NodeStatus, Role, State, Status};

/// The ids of the nodes that each step so far has named. Kept runs store it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Cast(Vec<Vec<u64>>);

impl Cast {
    /// Records the nodes of the next step, even if it has none.
    pub fn push(&mut self, ids: Vec<u64>) {
        self.0.push(ids);
    }

    /// The node at a place of a step, once that step has been done.
    pub fn id(&self, step: usize, place: usize) -> Option<u64> {
        self.0.get(step)?.get(place).copied()
    }

    /// Returns a different node for each role.
    ///
    /// # Errors
    /// Why no node fits a role now, as a sentence.
    pub fn choose(
        &self,
        roles: &[Node],
        status: &Status,
        faults: &[FaultyLink],
    ) -> Result<Vec<u64>, String> {
        // Followers are chosen last, because only they leave a choice.
        let mut ids = vec![0; roles.len()];
        for (position, role) in roles.iter().enumerate() {
            let id = match *role {
                Node::Follower => continue,
                Node::Leader => leader(status).ok_or("The cluster has no leader.")?,
                Node::OfStep { step, place } => self
                    .id(step, place)
                    .ok_or("The step that it refers to has named no such node.")?,
            };
            if ids.contains(&id) {
                return Err(format!("In this run, node {id} has two of its roles."));
            }
            ids[position] = id;
        }
        while let Some(position) = ids.iter().position(|id| *id == 0) {
            let follower = self.follower(status, faults, &ids);
            ids[position] = follower.ok_or("Too few followers are running.")?;
        }
        Ok(ids)
    }

    /// The healthiest follower. A step that means a faulty node names it by the step that caused the fault.
    fn follower(&self, status: &Status, faults: &[FaultyLink], taken: &[u64]) -> Option<u64> {
        let (voters, leader) = (status.newest_quorum(), leader(status));
        let fits = |node: &&NodeStatus| {
            node.state == State::Running
                && voters.contains(node.id)
                && Some(node.id) != leader
                && !taken.contains(&node.id)
        };
        let trouble = |node: &&NodeStatus| {
            let touches = |link: &&FaultyLink| link.from == node.id || link.to == node.id;
            let last_named = self.0.iter().rposition(|ids| ids.contains(&node.id));
            let has_disk_fault = node.disk_fault.kind().is_some();
            (
                has_disk_fault,
                faults.iter().filter(touches).count(),
                last_named,
            )
        };
        let follower = status.nodes.iter().filter(fits).min_by_key(trouble)?;
        Some(follower.id)
    }
}

fn leader(status: &Status) -> Option<u64> {
    let node = status.node(status.leader)?;
    (node.state == State::Running && node.role == Role::Leader).then_some(node.id)
}
