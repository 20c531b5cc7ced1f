//! A write step by step, as scenes of a replay: from the leader's log to the answer.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::{EntryState, Message, Says, Scene};
use crate::text::node_names::{nodes, subject};
use model::{EntryAt, NodeStatus, Role, State, Status};

/// What the page knows about a write.
#[derive(Clone, Copy)]
pub struct Known<'a> {
    /// What the nodes remember of its entry.
    pub told: &'a [EntryAt],
    /// The cluster before it.
    pub before: &'a Status,
    pub now: &'a Status,
    /// Unix milliseconds.
    pub now_ms: f64,
}

/// How far the entry has come in a scene.
#[derive(Default)]
struct Way {
    /// The nodes that have it in their logs.
    has: BTreeSet<u64>,
    /// The voters that have it on their disks.
    stored: BTreeSet<u64>,
    /// The nodes that know that it is committed.
    knows: BTreeSet<u64>,
}

impl Way {
    fn at(&self, id: u64) -> EntryState {
        if self.knows.contains(&id) {
            EntryState::Committed
        } else if self.stored.contains(&id) {
            EntryState::Stored
        } else if self.has.contains(&id) {
            EntryState::InMemory
        } else {
            EntryState::Missing
        }
    }
}

/// Follows the entry at an index. Empty if there is only one node, or if too little is known.
pub fn scenes(index: u64, known: Known<'_>) -> Vec<Scene> {
    follow(index, known).unwrap_or_default()
}

fn follow(index: u64, known: Known<'_>) -> Option<Vec<Scene>> {
    let Known { told, now, .. } = known;
    let at_ms = |node: u64, step: &str| {
        let of_node = told.iter().find(|entry| entry.node == node)?;
        let step = of_node.steps.iter().find(|known| known.step == step)?;
        Some(step.at_ms)
    };
    let leader = now.leader;
    let proposed_ms = at_ms(leader, "proposed")?;
    let committed_ms = at_ms(leader, "committed")?;
    let members = now.nodes.iter().filter(|node| node.member);
    let others: Vec<&NodeStatus> = members.filter(|node| node.id != leader).collect();
    let (reached, away): (Vec<&NodeStatus>, Vec<&NodeStatus>) =
        others.into_iter().partition(|node| {
            ["received", "persisted"]
                .iter()
                .any(|step| at_ms(node.id, step).is_some())
        });
    let ids = |all: &[&NodeStatus]| all.iter().map(|node| node.id).collect::<Vec<_>>();
    let (reached, away) = (ids(&reached), ids(&away));

    // The first nodes to store it make the majority.
    let voters = now.nodes.iter().filter(|node| {
        let runs = node.state == State::Running;
        node.member && runs && node.role != Role::Learner
    });
    let mut stored: Vec<(f64, u64)> = voters
        .filter_map(|node| Some((at_ms(node.id, "persisted")?, node.id)))
        .collect();
    stored.sort_by(|one, other| one.0.total_cmp(&other.0));
    let quorum = now.quorum as usize;
    let majority = stored.get(..quorum).filter(|first| first.len() > 1)?;
    let stored_ms = majority.last()?.0;
    let mut majority: Vec<u64> = majority.iter().map(|(_, id)| *id).collect();
    majority.sort_unstable();
    let all = now
        .nodes
        .iter()
        .find(|node| node.id == leader)?
        .voters
        .len();

    let to = |to: &[u64], says: Says| {
        let message = |&to: &u64| Message {
            from: leader,
            to,
            says,
            lost: false,
        };
        to.iter().map(message).collect::<Vec<_>>()
    };
    let answers = majority.iter().filter(|id| **id != leader);
    let answers = answers.map(|&from| Message {
        from,
        to: leader,
        says: Says::Stored,
        lost: false,
    });
    let learned = reached.iter().filter_map(|id| at_ms(*id, "committed"));
    let learned_ms = learned.fold(committed_ms, f64::max);

    let mut scenes = Vec::new();
    let mut so_far = Way::default();
    let mut add = |at_ms: f64, words: String, messages: Vec<Message>, so_far: &Way| {
        // The nodes' clocks differ a little.
        let earliest = scenes
            .last()
            .map_or(proposed_ms, |scene: &Scene| scene.at_ms);
        let at_ms = at_ms.max(earliest);
        scenes.push(Scene {
            at_ms,
            after_ms: at_ms - proposed_ms,
            words,
            status: Arc::new(then(known, index, so_far)),
            keys_ms: if so_far.knows.is_empty() {
                at_ms
            } else {
                known.now_ms
            },
            entry: now
                .nodes
                .iter()
                .map(|node| (node.id, so_far.at(node.id)))
                .collect(),
            voters: all,
            copies: so_far.stored.len(),
            messages,
            ..Scene::default()
        });
    };
    so_far.has.insert(leader);
    add(
        proposed_ms,
        format!("Node {leader}, the leader, adds your write to its log. It doesn't count yet."),
        Vec::new(),
        &so_far,
    );
    add(
        at_ms(leader, "sent").unwrap_or(proposed_ms),
        format!("Node {leader} sends it to {}.", nodes(&reached)),
        to(&reached, Says::Entry),
        &so_far,
    );
    so_far.has.extend(&majority);
    so_far.stored.extend(&majority);
    add(
        stored_ms,
        format!(
            "{} have it on their disks: {quorum} of {all} nodes are a majority, and that is enough.",
            subject(&majority)
        ),
        answers.collect(),
        &so_far,
    );
    so_far.knows.insert(leader);
    add(
        committed_ms,
        format!(
            "So it counts: it is committed, and survives if a node crashes. Node {leader} answers you."
        ),
        Vec::new(),
        &so_far,
    );
    so_far.has.extend(&reached);
    so_far.stored.extend(stored.iter().map(|(_, id)| id));
    so_far.knows.extend(&reached);
    let later = match away.as_slice() {
        [] => String::new(),
        [_] => format!(" {} gets it later.", subject(&away)),
        _ => format!(" {} get it later.", subject(&away)),
    };
    add(
        learned_ms,
        format!("Node {leader} tells the others that it counts.{later}"),
        to(&reached, Says::Committed),
        &so_far,
    );
    Some(scenes)
}

/// The cluster when the entry at `index` had come this far. Everything before it was committed, as
/// far as nodes had it.
fn then(known: Known<'_>, index: u64, so_far: &Way) -> Status {
    let mut then = known.now.clone();
    let reaches = |of: &BTreeSet<u64>, id: u64| {
        if of.contains(&id) {
            index
        } else {
            index.saturating_sub(1)
        }
    };
    for node in &mut then.nodes {
        node.last_index = node.last_index.min(reaches(&so_far.has, node.id));
        node.commit = node.commit.min(reaches(&so_far.knows, node.id));
        node.applied = node.applied.min(node.commit);
        let before = known.before.nodes.iter().find(|old| old.id == node.id);
        if let Some(before) = before.filter(|_| !so_far.knows.contains(&node.id)) {
            (node.keys, node.digest) = (before.keys, before.digest.clone());
        }
        node.terms.retain(|(from, _)| *from <= node.last_index);
        for follower in &mut node.progress {
            follower.matched = follower.matched.min(reaches(&so_far.has, follower.id));
            follower.next = follower.next.min(follower.matched + 1);
        }
    }
    then
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::{Progress, Step};

    /// Node 1 leads. All nodes have 5 entries now.
    fn cluster(size: u64) -> Status {
        let mut status = Status {
            leader: 1,
            quorum: size / 2 + 1,
            ..Status::default()
        };
        for id in 1..=size {
            let mut node = NodeStatus::unknown(id);
            node.state = State::Running;
            (node.last_index, node.commit, node.applied) = (5, 5, 5);
            node.terms = vec![(1, 1), (5, 2)];
            node.voters = (1..=size).collect();
            if id == 1 {
                node.role = Role::Leader;
                let all = 1..=size;
                node.progress = all
                    .map(|id| Progress {
                        id,
                        matched: 5,
                        next: 6,
                    })
                    .collect();
            }
            status.nodes.push(node);
        }
        status
    }

    fn entry(node: u64, steps: &[(&str, f64)]) -> EntryAt {
        let step = |(step, at_ms): &(&str, f64)| Step {
            node,
            step: (*step).into(),
            at_ms: *at_ms,
        };
        EntryAt {
            node,
            kind: "put".into(),
            term: 2,
            bytes: 96,
            text: "put".into(),
            key: None,
            steps: steps.iter().map(step).collect(),
            earlier: vec![],
        }
    }

    fn told() -> Vec<EntryAt> {
        vec![
            entry(
                1,
                &[
                    ("proposed", 10.0),
                    ("sent", 10.1),
                    ("persisted", 12.0),
                    ("committed", 13.0),
                ],
            ),
            entry(
                2,
                &[("received", 10.5), ("persisted", 14.0), ("committed", 15.0)],
            ),
            entry(
                3,
                &[("received", 10.4), ("persisted", 12.5), ("committed", 16.0)],
            ),
        ]
    }

    fn follow(told: &[EntryAt], now: &Status) -> Vec<Scene> {
        let mut before = now.clone();
        before.nodes.iter_mut().for_each(|node| node.keys = 7);
        let known = Known {
            told,
            before: &before,
            now,
            now_ms: 900.0,
        };
        scenes(5, known)
    }

    /// For each node, its last entry and the last one that it knows to be committed.
    fn logs(scene: &Scene) -> Vec<(u64, u64)> {
        let nodes = scene.status.nodes.iter();
        nodes.map(|node| (node.last_index, node.commit)).collect()
    }

    #[test]
    fn a_write_counts_once_a_majority_has_stored_it() {
        let all = follow(&told(), &cluster(3));
        let words: Vec<&str> = all.iter().map(|scene| scene.words.as_str()).collect();
        assert_eq!(
            words,
            [
                "Node 1, the leader, adds your write to its log. It doesn't count yet.",
                "Node 1 sends it to nodes 2 and 3.",
                "Nodes 1 and 3 have it on their disks: 2 of 3 nodes are a majority, and that is enough.",
                "So it counts: it is committed, and survives if a node crashes. Node 1 answers you.",
                "Node 1 tells the others that it counts.",
            ]
        );
        let logs: Vec<_> = all.iter().map(logs).collect();
        assert_eq!(
            logs,
            [
                [(5, 4), (4, 4), (4, 4)],
                [(5, 4), (4, 4), (4, 4)],
                [(5, 4), (4, 4), (5, 4)],
                [(5, 5), (4, 4), (5, 4)],
                [(5, 5), (5, 5), (5, 5)],
            ]
        );
        let after: Vec<f64> = all.iter().map(|scene| scene.after_ms).collect();
        assert_eq!(after.len(), 5);
        assert!(after.is_sorted(), "{after:?}");
        assert_eq!(all[2].messages.len(), 1);
        let keys: Vec<_> = all
            .iter()
            .map(|scene| (scene.status.nodes[0].keys, scene.keys_ms))
            .collect();
        assert_eq!(keys[2..4], [(7, 12.5), (0, 900.0)]);
    }

    #[test]
    fn a_node_that_is_away_gets_it_later() {
        let mut now = cluster(3);
        now.nodes[1].state = State::Stopped;
        let told = told().into_iter().filter(|entry| entry.node != 2);
        let all = follow(&told.collect::<Vec<_>>(), &now);
        let last = all.last().expect("the write has scenes");
        assert_eq!(
            last.words,
            "Node 1 tells the others that it counts. Node 2 gets it later."
        );
    }

    #[test]
    fn what_is_not_known_is_not_shown() {
        let all = told();
        assert!(follow(&all[..1], &cluster(3)).is_empty());
        assert!(follow(&all[1..], &cluster(3)).is_empty());
        assert!(follow(&all[..1], &cluster(1)).is_empty());
    }
}
