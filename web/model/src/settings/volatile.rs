//! The parameter `volatile`: what the nodes of a copied cluster had only in memory.
//!
//! In `1-5.2-5.3-4,2-4`, node 1 has committed up to 5, and its `matchIndex` is 5 for node 2 and 4 for node 3. Node 2 has
//! committed up to 4.

use tabraft::sim::copies::VolatileState;

use crate::NodeStatus;

pub fn format(nodes: &[NodeStatus]) -> String {
    let state = |node: &NodeStatus| {
        let mut text = format!("{}-{}", node.id, node.commit);
        for follower in node.progress.iter().filter(|member| member.id != node.id) {
            text += &format!(".{}-{}", follower.id, follower.matched);
        }
        text
    };
    Vec::from_iter(nodes.iter().filter(|node| node.member).map(state)).join(",")
}

pub(super) fn parse(value: &str) -> Result<Vec<VolatileState>, String> {
    let pair = |text: &str| {
        let (id, index) = text.split_once('-')?;
        Some((id.parse().ok()?, index.parse().ok()?))
    };
    let state = |text: &str| {
        let mut pairs = text.split('.').map(pair);
        let (node, commit) = pairs.next()??;
        Some(VolatileState {
            node,
            commit,
            matched: pairs.collect::<Option<_>>()?,
        })
    };
    let states: Option<_> = value.split(',').map(state).collect();
    states.ok_or_else(|| "nodes and indices such as 1-5.2-5.3-4,2-4".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Progress;

    #[test]
    fn statuses_survive_a_link() {
        let [mut leader, mut follower] = [1, 2].map(NodeStatus::unknown);
        (leader.commit, follower.commit) = (5, 4);
        leader.progress = [(1, 6), (2, 5)]
            .map(|(id, matched)| Progress {
                id,
                matched,
                next: 7,
            })
            .into();
        let states =
            [(1, 5, vec![(2, 5)]), (2, 4, vec![])].map(|(node, commit, matched)| VolatileState {
                node,
                commit,
                matched,
            });
        assert_eq!(parse(&format(&[leader, follower])), Ok(states.into()));
    }

    #[test]
    fn incomplete_pairs_are_refused() {
        for text in ["", "1", "1-", "1-2.", "1-2.3", "1-2-3", "a-1", "1-2,"] {
            assert!(parse(text).is_err(), "{text}");
        }
    }
}
