//! The sides of a partition: which node is on which side, and what each side can do.

use std::collections::BTreeMap;

use super::ways::Ways;
use model::{FaultyLink, NodeStatus, State};

/// One side. Each has its own number and shape.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Side {
    First,
    Second,
    Third,
}

impl Side {
    pub const ALL: [Self; 3] = [Self::First, Self::Second, Self::Third];

    pub fn number(self) -> u64 {
        match self {
            Self::First => 1,
            Self::Second => 2,
            Self::Third => 3,
        }
    }

    pub fn words(self) -> String {
        format!("side {}", self.number())
    }

    /// The side's shape as a character.
    pub fn glyph(self) -> &'static str {
        match self {
            Self::First => "○",
            Self::Second => "□",
            Self::Third => "◇",
        }
    }

    /// The side's shape as an SVG path around a node with this radius.
    pub fn outline(self, radius: f64) -> String {
        let r = radius + 4.0;
        match self {
            Self::First => format!("M{r} 0A{r} {r} 0 1 1-{r} 0A{r} {r} 0 1 1 {r} 0Z"),
            Self::Second => format!("M{r} {r}H-{r}V-{r}H{r}Z"),
            Self::Third => {
                let r = 1.4 * r;
                format!("M{r:.1} 0 0 {r:.1}-{r:.1} 0 0-{r:.1}Z")
            }
        }
    }
}

/// The side of each node.
pub type Sides = BTreeMap<u64, Side>;

/// The most instructive partition: the leader in a minority of the voters, and all other nodes on
/// the second side.
pub fn around(leader: u64, members: &[u64], voters: &[u64]) -> Sides {
    let minority = (voters.len().saturating_sub(1) / 2).max(1);
    let first = if voters.contains(&leader) {
        leader
    } else {
        members.first().copied().unwrap_or(0)
    };
    let others = voters.iter().copied().filter(|id| *id != first);
    let few: Vec<u64> = [first].into_iter().chain(others).take(minority).collect();
    let side = |id: &u64| {
        if few.contains(id) {
            Side::First
        } else {
            Side::Second
        }
    };
    members.iter().map(|id| (*id, side(id))).collect()
}

/// The sides that result from the links that are cut, or `None` if there is only one side, or more
/// than there are names for. Links that are cut in one direction count as cut.
pub fn in_force(members: &[u64], faults: &[FaultyLink]) -> Option<Sides> {
    let is_cut = |a: u64, b: u64| Ways::new((a, b), faults).is_cut();
    let mut sides = Sides::new();
    let mut names = Side::ALL.into_iter();
    for &first in members {
        if sides.contains_key(&first) {
            continue;
        }
        let side = names.next()?;
        let mut reached = vec![first];
        while let Some(id) = reached.pop() {
            if sides.insert(id, side).is_none() {
                reached.extend(
                    members
                        .iter()
                        .filter(|other| **other != id && !is_cut(id, **other)),
                );
            }
        }
    }
    let made = sides.values().any(|side| *side != Side::First);
    made.then_some(sides)
}

/// The nodes of each side that has any.
pub fn groups(sides: &Sides) -> Vec<(Side, Vec<u64>)> {
    let of = |side: Side| {
        let on_it = sides.iter().filter(|(_, own)| **own == side);
        (side, on_it.map(|(id, _)| *id).collect::<Vec<_>>())
    };
    let all = Side::ALL.into_iter().map(of);
    all.filter(|(_, ids)| !ids.is_empty()).collect()
}

/// The voters, as reported by the node that has applied most. Empty if no node has reported
/// any.
pub fn voters(nodes: &[NodeStatus]) -> Vec<u64> {
    let told = nodes.iter().filter(|node| !node.voters.is_empty());
    let newest = told.max_by_key(|node| node.applied);
    newest.map_or_else(Vec::new, |node| node.voters.clone())
}

/// What a cut between the sides would lead to.
pub fn outlook(sides: &Sides, nodes: &[NodeStatus]) -> String {
    let (groups, voters) = (groups(sides), voters(nodes));
    if groups.len() < 2 {
        return "All nodes are on one side: there is nothing to cut.".to_owned();
    }
    let all = voters.len();
    let votes = |ids: &[u64]| ids.iter().filter(|id| voters.contains(id)).count();
    let majority = groups.iter().find(|(_, ids)| 2 * votes(ids) > all);
    let running = |ids: &[u64]| {
        let counts = |node: &&NodeStatus| {
            node.state == State::Running && ids.contains(&node.id) && voters.contains(&node.id)
        };
        nodes.iter().filter(counts).count()
    };
    match majority {
        Some((side, ids)) if 2 * running(ids) <= all => format!(
            "Side {} has {} of {all} votes, but too few of them run: nothing can be committed.",
            side.number(),
            votes(ids)
        ),
        Some((side, ids)) => format!(
            "Side {} has {} of {all} votes, a majority: a leader there can commit.",
            side.number(),
            votes(ids)
        ),
        None => format!("No side has a majority of {all} votes: nothing can be committed."),
    }
}

/// Which nodes to reconnect it to: those that aren't cut off themselves or, if all are, every node.
pub fn to_reconnect(id: u64, ids: &[u64], apart: &[u64]) -> Vec<u64> {
    let others = ids.iter().copied().filter(|other| *other != id);
    let (cut, reachable): (Vec<u64>, Vec<u64>) = others.partition(|other| apart.contains(other));
    if reachable.is_empty() { cut } else { reachable }
}

/// "node 1 | nodes 2, 3".
pub fn in_words(groups: &[Vec<u64>]) -> String {
    let words = groups.iter().map(|ids| match ids.as_slice() {
        [id] => format!("node {id}"),
        ids => {
            let ids: Vec<String> = ids.iter().map(u64::to_string).collect();
            format!("nodes {}", ids.join(", "))
        }
    });
    words.collect::<Vec<_>>().join(" | ")
}

/// The members whose links are all cut, in both directions.
pub fn cut_off(members: &[u64], faults: &[FaultyLink]) -> Vec<u64> {
    let is_cut = |pair| {
        let ways = Ways::new(pair, faults);
        ways.there.is_cut() && ways.back.is_cut()
    };
    let is_alone = |&id: &u64| {
        members.len() > 1
            && members
                .iter()
                .all(|&other| other == id || is_cut((id, other)))
    };
    members.iter().copied().filter(is_alone).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::tests::cut;

    fn ids(sides: &Sides) -> Vec<Vec<u64>> {
        groups(sides).into_iter().map(|(_, ids)| ids).collect()
    }

    /// All links between different groups, cut.
    fn between(groups: &[&[u64]]) -> Vec<FaultyLink> {
        let mut links = Vec::new();
        for one in groups {
            for other in groups.iter().filter(|group| *group != one) {
                for &from in *one {
                    links.extend(other.iter().map(|&to| cut(from, to)));
                }
            }
        }
        links
    }

    #[test]
    fn the_leader_begins_in_a_minority() {
        assert_eq!(
            ids(&around(2, &[1, 2, 3], &[1, 2, 3])),
            [vec![2], vec![1, 3]]
        );
        let five = [1, 2, 3, 4, 5];
        assert_eq!(ids(&around(4, &five, &five)), [vec![1, 4], vec![2, 3, 5]]);
        // A learner has no vote. Of two nodes, each is half.
        assert_eq!(
            ids(&around(1, &[1, 2, 3, 4], &[1, 2, 3])),
            [vec![1], vec![2, 3, 4]]
        );
        assert_eq!(ids(&around(2, &[1, 2], &[1, 2])), [vec![2], vec![1]]);
        // There is no leader, and no node has reported the voters.
        assert_eq!(ids(&around(0, &[1, 2, 3], &[])), [vec![1], vec![2, 3]]);
        assert_eq!(ids(&around(0, &[], &[])), Vec::<Vec<u64>>::new());
    }

    #[test]
    fn the_sides_in_force_are_what_is_cut_apart() {
        let five = [1, 2, 3, 4, 5];
        for wanted in [
            vec![vec![1, 4], vec![2, 3, 5]],
            vec![vec![1], vec![2, 5], vec![3, 4]],
        ] {
            let groups: Vec<&[u64]> = wanted.iter().map(Vec::as_slice).collect();
            let found = in_force(&five, &between(&groups)).expect("sides");
            assert_eq!(ids(&found), wanted);
        }
        assert_eq!(in_force(&five, &[]), None);
        assert_eq!(in_force(&five, &[cut(1, 2), cut(2, 1)]), None);
        assert_eq!(
            in_force(&five, &between(&[&[1], &[2], &[3], &[4, 5]])),
            None
        );
        assert_eq!(in_force(&[], &[]), None);
    }

    #[test]
    fn the_outlook_counts_votes() {
        const CRASHED: u64 = 9;
        let of = |first: &[u64], members: &[u64], voters: &[u64]| {
            let side = |id: &u64| {
                if first.contains(id) {
                    Side::First
                } else {
                    Side::Second
                }
            };
            let node = |&id: &u64| NodeStatus {
                state: if id == CRASHED {
                    State::Stopped
                } else {
                    State::Running
                },
                voters: voters.to_vec(),
                ..NodeStatus::unknown(id)
            };
            outlook(
                &members.iter().map(|id| (*id, side(id))).collect(),
                &Vec::from_iter(members.iter().map(node)),
            )
        };
        assert!(
            of(&[1], &[1, 2, 3, CRASHED], &[1, 2, CRASHED]).ends_with("nothing can be committed.")
        );
        assert!(of(&[CRASHED], &[1, 2, CRASHED], &[1, 2, CRASHED]).ends_with("can commit."));
        assert!(of(&[1], &[1, 2, 3], &[1, 2, 3]).starts_with("Side 2 has 2 of 3 votes"));
        assert!(of(&[1, 2], &[1, 2, 3, 4], &[1, 2, 3]).starts_with("Side 1 has 2 of 3 votes"));
        assert!(of(&[1, 2], &[1, 2, 3, 4], &[1, 2, 3, 4]).starts_with("No side"));
        assert!(of(&[], &[1, 2, 3], &[1, 2, 3]).starts_with("All nodes are on one side"));
    }

    #[test]
    fn who_is_cut_off_stays_so_unless_all_are() {
        assert_eq!(to_reconnect(1, &[1, 2, 3], &[1]), [2, 3]);
        assert_eq!(to_reconnect(1, &[1, 2, 3, 4], &[1, 3]), [2, 4]);
        assert_eq!(to_reconnect(1, &[1, 2, 3], &[1, 2, 3]), [2, 3]);
        assert_eq!(to_reconnect(2, &[1, 2], &[1, 2]), [1]);
    }

    #[test]
    fn what_was_cut_apart_in_words() {
        assert_eq!(in_words(&[vec![1], vec![2, 3]]), "node 1 | nodes 2, 3");
    }
}
