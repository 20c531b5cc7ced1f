//! Describes a change of single directions by few groups of nodes, such as "these two nodes and the rest".

use std::collections::BTreeMap;

use crate::results::links::Way;
use model::LinkFault;
use model::experiments::repeat::{Node, Ways};

/// With more members, the search for the side of a partition would take too long.
const SIDES_MEMBERS_MAX: usize = 10;

/// The fault of each direction that has one.
pub(super) type LinkFaults = BTreeMap<Way, LinkFault>;

/// Directions that all get the same fault. An empty list stands for the rest, as in [`Ways`].
pub(super) struct Group {
    pub from: Vec<u64>,
    pub to: Vec<u64>,
    pub is_two_way: bool,
    pub fault: LinkFault,
}

impl Group {
    pub fn ids(&self) -> Vec<u64> {
        [&self.from[..], &self.to].concat()
    }

    /// `names` are those of [`Self::ids`].
    pub fn ways(&self, names: &[Node]) -> Ways {
        let (from, to) = names.split_at(self.from.len());
        Ways {
            from: from.to_vec(),
            to: to.to_vec(),
            is_two_way: self.is_two_way,
        }
    }

    /// Lists the nodes for which an empty list stands.
    pub fn list_rest(&mut self, members: &[u64]) {
        let named = self.ids();
        for side in [&mut self.from, &mut self.to]
            .into_iter()
            .filter(|side| side.is_empty())
        {
            side.extend(members.iter().filter(|id| !named.contains(id)));
        }
    }

    pub fn directions(&self, members: &[u64]) -> Vec<Way> {
        let ids = self.ids();
        let any_names = vec![Node::Follower; ids.len()];
        self.ways(&any_names).directions(&ids, members)
    }
}

/// Groups whose faults turn `before` into `after`.
pub(super) fn groups(before: &LinkFaults, after: &LinkFaults, members: &[u64]) -> Vec<Group> {
    let fault = |faults: &LinkFaults, way: &Way| faults.get(way).copied().unwrap_or_default();
    let all = members
        .iter()
        .flat_map(|from| members.iter().map(|to| (*from, *to)));
    let mut left = Vec::from_iter(all.filter(|way| fault(before, way) != fault(after, way)));
    let mut groups = Vec::new();
    while let Some(first) = left.first() {
        let wanted = fault(after, first);
        // A group may include directions that have its fault already.
        let is_right = |group: &Group| {
            let directions = group.directions(members);
            directions.iter().all(|way| fault(after, way) == wanted)
        };
        let gain = |group: &Group| {
            let directions = group.directions(members).into_iter();
            directions.filter(|way| left.contains(way)).count()
        };
        let best = candidates(&left, members, wanted, |way| fault(after, way) == wanted)
            .filter(is_right)
            .min_by_key(|group| (std::cmp::Reverse(gain(group)), group.ids().len()))
            .expect("a single direction is a group");
        let done = best.directions(members);
        left.retain(|way| !done.contains(way));
        groups.push(best);
    }
    groups
}

/// The sides of all partitions, and for each node, the links to and from it that are `left` and get this fault.
fn candidates(
    left: &[Way],
    members: &[u64],
    fault: LinkFault,
    gets_fault: impl Fn(&Way) -> bool,
) -> impl Iterator<Item = Group> {
    let mut all = Vec::new();
    let mut add = |from: &[u64], to: &[u64], is_two_way| {
        let (from, to) = (from.to_vec(), to.to_vec());
        all.push(Group {
            from,
            to,
            is_two_way,
            fault,
        });
    };
    if members.len() <= SIDES_MEMBERS_MAX {
        for bits in 1..(1_u32 << members.len()) - 1 {
            let chosen = (0..members.len()).filter(|position| bits >> position & 1 == 1);
            add(
                &Vec::from_iter(chosen.map(|position| members[position])),
                &[],
                true,
            );
        }
    }
    let is_open = |way: Way| left.contains(&way) && gets_fault(&way);
    for &id in members {
        add(&[id], &[], false);
        add(&[], &[id], false);
        for (sends, receives) in [(true, true), (true, false), (false, true)] {
            let is_peer = |peer: &u64| {
                (!sends || is_open((id, *peer))) && (!receives || is_open((*peer, id)))
            };
            let peers = Vec::from_iter(members.iter().copied().filter(is_peer));
            match (peers.is_empty(), sends) {
                (true, _) => {}
                (false, true) => add(&[id], &peers, receives),
                (false, false) => add(&peers, &[id], false),
            }
        }
    }
    all.into_iter()
}
