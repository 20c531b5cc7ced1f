//! Finds the links that a partition has cut. The map shows them as one gap.

use std::collections::BTreeSet;

use super::ways::Ways;
use model::FaultyLink;

/// The pairs of nodes between which no message can travel, not even through other nodes.
pub fn pairs(ids: &[u64], faults: &[FaultyLink]) -> BTreeSet<(u64, u64)> {
    let is_cut = |pair| {
        let Ways { there, back } = Ways::new(pair, faults);
        there.is_cut() && back.is_cut()
    };
    let mut apart = BTreeSet::new();
    for &id in ids.iter().filter(|_| !faults.is_empty()) {
        let mut reached = vec![id];
        while let Some(next) = ids
            .iter()
            .find(|to| !reached.contains(to) && reached.iter().any(|from| !is_cut((*from, **to))))
        {
            reached.push(*next);
        }
        apart.extend(
            ids.iter()
                .filter(|other| id < **other && !reached.contains(other))
                .map(|other| (id, *other)),
        );
    }
    apart
}

#[test]
fn a_single_cut_link_is_no_partition() {
    use crate::history::tests::cut;
    let mut faults = vec![cut(1, 2), cut(2, 1), cut(1, 3)];
    assert!(pairs(&[1, 2, 3], &faults).is_empty());
    faults.push(cut(3, 1));
    assert_eq!(pairs(&[1, 2, 3], &faults), BTreeSet::from([(1, 2), (1, 3)]));
}
