//! Which nodes are a majority.

use super::{Membership, NodeId};

/// The voters that decide elections and commits. A joint configuration needs a majority of the old
/// voters and one of the new (section 6 of the paper). Without voters, nothing is a majority.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Quorum {
    voters: Vec<NodeId>,
    outgoing: Vec<NodeId>,
}

impl Quorum {
    pub fn new(voters: &[NodeId]) -> Self {
        Self::joint(voters, &[])
    }

    /// `outgoing` are the old voters, or empty if the configuration isn't joint.
    pub fn joint(voters: &[NodeId], outgoing: &[NodeId]) -> Self {
        Self {
            voters: voters.to_vec(),
            outgoing: outgoing.to_vec(),
        }
    }

    /// The smallest majority of this many voters.
    pub const fn majority_of(count: usize) -> usize {
        count / 2 + 1
    }

    /// All voters, new and old, each once.
    pub fn voters(&self) -> Vec<NodeId> {
        let leaving = self.outgoing.iter().filter(|id| !self.voters.contains(id));
        self.voters.iter().chain(leaving).copied().collect()
    }

    pub fn contains(&self, id: NodeId) -> bool {
        self.voters.contains(&id) || self.outgoing.contains(&id)
    }

    pub fn is_joint(&self) -> bool {
        !self.outgoing.is_empty()
    }

    /// Nodes that aren't voters don't count.
    pub fn is_majority(&self, nodes: &[NodeId]) -> bool {
        self.missing(nodes) == 0
    }

    /// The size of the smallest majority.
    pub fn needed(&self) -> usize {
        self.missing(&[])
    }

    /// The fewest voters that make a majority together with these nodes.
    pub fn missing(&self, nodes: &[NodeId]) -> usize {
        let [new, old] = self
            .tally(nodes)
            .map(|(have, need)| need.saturating_sub(have));
        let counts_twice = |id: &&NodeId| !nodes.contains(id) && self.outgoing.contains(id);
        let shared = self.voters.iter().filter(counts_twice).count();
        if self.is_joint() {
            new + old - shared.min(new).min(old)
        } else {
            new
        }
    }

    /// How many of these nodes can fail, whichever they are, and still leave a majority.
    pub fn spare(&self, nodes: &[NodeId]) -> usize {
        let [new, old] = self
            .tally(nodes)
            .map(|(have, need)| have.saturating_sub(need));
        if self.is_joint() { new.min(old) } else { new }
    }

    /// For the new and the old voters: how many are among these nodes, and how many are needed.
    fn tally(&self, nodes: &[NodeId]) -> [(usize, usize); 2] {
        [&self.voters, &self.outgoing].map(|voters| {
            let present = voters.iter().filter(|id| nodes.contains(id));
            (present.count(), Self::majority_of(voters.len()))
        })
    }
}

impl Membership {
    pub fn quorum(&self) -> Quorum {
        Quorum::joint(&self.voters, &self.voters_outgoing)
    }
}

#[test]
fn all_configurations_of_five_nodes_are_counted_right() {
    let ids = |set: u32| Vec::from_iter((0..5).filter(|id| set >> id & 1 == 1));
    for (new, old) in (1..32).flat_map(|new| (0..32).map(move |old| (new, old))) {
        let quorum = Quorum::joint(&ids(new), &ids(old));
        let wins = |set: u32| {
            let outvotes = |voters: u32| (voters & set).count_ones() > (voters & !set).count_ones();
            outvotes(new) && (old == 0 || outvotes(old))
        };
        for set in 0..32 {
            let added = (0..32).filter(|more| wins(set | more)).map(u32::count_ones);
            let failed = (0..32)
                .filter(|less| !wins(set & !less))
                .map(u32::count_ones);
            assert_eq!(quorum.missing(&ids(set)) as u32, added.min().unwrap());
            assert_eq!(
                quorum.spare(&ids(set)) as u32,
                failed.min().unwrap().saturating_sub(1)
            );
        }
    }
    assert!(!Quorum::default().is_majority(&[1]));
}
