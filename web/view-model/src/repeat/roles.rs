//! Replaces the ids of nodes by roles that another run can fill.
//!
//! A node that has a fault is named by the step that caused it, so that the repair reaches the same node. Any other node is
//! the leader or a follower.

use std::collections::BTreeMap;

use model::experiments::repeat::Node;

/// What can set a node apart from the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Mark {
    /// It is down or paused.
    Absent,
    Disk,
    Links,
    Learner,
}

#[derive(Clone, Copy)]
struct Marked {
    name: Node,
    was_leader: bool,
}

#[derive(Default)]
pub(super) struct Roles(BTreeMap<(u64, Mark), Marked>);

impl Roles {
    /// The name of a node that has this mark, or else any other.
    pub fn marked(&self, id: u64, mark: Mark) -> Option<Node> {
        let found = self.0.get(&(id, mark)).or_else(|| self.marks_of(id).next());
        found.map(|marked| marked.name)
    }

    /// The name of a node in a step that concerns `mark`.
    pub fn name(&self, id: u64, mark: Mark, is_leader: bool) -> Node {
        // Whoever crashes a node that has since become the leader means the leader.
        let means_leader = is_leader
            && !self.0.contains_key(&(id, mark))
            && !self.marks_of(id).any(|marked| marked.was_leader);
        match self.marked(id, mark) {
            _ if means_leader => Node::Leader,
            Some(name) => name,
            None => Node::Follower,
        }
    }

    /// Marks the nodes that a step has named.
    pub fn mark(&mut self, step: usize, ids: &[u64], names: &[Node], mark: Mark) {
        for (place, (id, name)) in ids.iter().zip(names).enumerate() {
            let earlier = self.marks_of(*id).find(|marked| marked.name == *name);
            let marked = earlier.copied().unwrap_or(Marked {
                name: Node::OfStep { step, place },
                was_leader: *name == Node::Leader,
            });
            self.0.insert((*id, mark), marked);
        }
    }

    pub fn unmark(&mut self, is_over: impl Fn(u64, Mark) -> bool) {
        self.0.retain(|(id, mark), _| !is_over(*id, *mark));
    }

    fn marks_of(&self, id: u64) -> impl Iterator<Item = &Marked> {
        let all = self.0.range((id, Mark::Absent)..=(id, Mark::Learner));
        all.map(|(_, marked)| marked)
    }
}
