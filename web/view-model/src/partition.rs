//! Finds the sides of a network partition.

use model::{FaultyLink, LinkFault};

/// The groups of nodes between which no message can travel, not even through other nodes. Without a
/// partition, there is one.
pub fn sides(ids: &[u64], faults: &[FaultyLink]) -> Vec<Vec<u64>> {
    let is_cut = |(a, b)| {
        let ways = [(a, b), (b, a)].map(|(from, to)| FaultyLink::in_force(faults, from, to));
        ways.iter().all(LinkFault::is_cut)
    };
    let (mut sides, mut left) = (Vec::new(), ids.to_vec());
    while !left.is_empty() {
        let mut side = vec![left.remove(0)];
        while let Some(next) = left
            .iter()
            .position(|to| side.iter().any(|from| !is_cut((*from, *to))))
        {
            side.push(left.remove(next));
        }
        side.sort_unstable();
        sides.push(side);
    }
    sides
}
