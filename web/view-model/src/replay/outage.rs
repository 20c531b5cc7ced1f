//! Finds the fault that cost a cluster its leader, and the moment from which it could elect another.

use super::{Claim, Loss, Scene};
use crate::history::History;
use crate::partition::sides;
use crate::summary::Faults;
use crate::summary::facts::Facts;
use model::Role;
use model::recording::point::{Point, What};

/// A leader that ends this soon after its followers has ended with them, as in a closed tab. In milliseconds.
const TOGETHER_MS: f64 = 50.0;

/// The last fault before a moment after which the leader could no longer commit. `None` if it was undone in time.
pub fn beginning(history: &History, before_ms: f64) -> Option<Scene> {
    let mut without_leader =
        changes(history, before_ms).take_while(|point| leader_at(history, point.at_ms).is_none());
    let (first, node) = without_leader
        .find_map(|point| Some((point, leader_at(history, point.at_ms.next_down())?)))?;
    let point = changes(history, before_ms.min(first.at_ms + TOGETHER_MS))
        .take_while(|point| point.at_ms >= first.at_ms)
        .filter(|point| point.node == node && matches!(point.what, What::Ended(_)))
        .last()
        .unwrap_or(first);
    let how = match point.what {
        What::Links(_) => cut_from(history, node, point.at_ms),
        What::Ended(ending) if point.node == node => Loss::Ended(ending),
        What::Paused if point.node == node => Loss::Paused,
        What::Ended(_) | What::Paused => Loss::NoMajority,
        _ => return None,
    };
    Some(Scene::new(
        point.at_ms,
        vec![Claim::LeaderLost { node, how }],
    ))
}

/// The cut that made a candidate campaign at a moment, although the leader kept its majority. A cut that the cluster
/// has outlived, with an earlier try of that candidate, doesn't count. Nor does a partition, which the candidate's term can't cross.
pub fn partial_cut(history: &History, candidate: u64, began_ms: f64) -> Option<Scene> {
    let node = leader_at(history, began_ms)?;
    let members = history.status_at(began_ms, "")?.ids(|node| node.member);
    let sides = sides(&members, &history.links_in_effect(began_ms));
    sides
        .iter()
        .find(|side| side.contains(&node) && side.contains(&candidate))?;
    let is_cut = |at_ms| history.is_cut((node, candidate), at_ms);
    let cut = changes(history, began_ms)
        .take_while(|point| is_cut(point.at_ms))
        .find(|point| !is_cut(point.at_ms.next_down()))?;
    let (_, state) = history.points.lanes.at(candidate, began_ms)?.state?;
    let how = cut_from(history, node, cut.at_ms);
    (state.role == Role::Follower
        && is_cut(began_ms)
        && leader_at(history, cut.at_ms) == Some(node))
    .then(|| Scene::new(cut.at_ms, vec![Claim::LeaderLost { node, how }]))
}

/// When a majority last came together between the loss of a leader and the next victory. `None` if there always was one.
pub fn majority_returns(history: &History, lost_ms: f64, won_ms: f64) -> Option<f64> {
    changes(history, won_ms.next_down())
        .map(|point| point.at_ms)
        .take_while(|at_ms| *at_ms > lost_ms)
        .find(|at_ms| has_majority(history, *at_ms) && !has_majority(history, at_ms.next_down()))
}

/// The faults and repairs from a moment back to the last victory.
fn changes(history: &History, until_ms: f64) -> impl Iterator<Item = &Point> {
    history
        .points
        .until(until_ms)
        .take_while(|point| point.became(Role::Leader).is_none())
        .filter(|point| {
            matches!(
                point.what,
                What::Started | What::Ended(_) | What::Paused | What::Links(_)
            )
        })
}

/// Whether any running voter reaches a majority.
pub fn has_majority(history: &History, at_ms: f64) -> bool {
    with_facts(history, at_ms, |facts| {
        let mut running = facts.running.iter();
        running.any(|node| facts.reaches_majority(node))
    })
}

/// The running voters that reach a majority without counting the `excluded` nodes.
pub fn reaching_majority_without(history: &History, excluded: &[u64], at_ms: f64) -> Vec<u64> {
    with_facts(history, at_ms, |facts| {
        facts.running_ids(|node| {
            let mut reached = facts.reached(node.id);
            reached.retain(|id| !excluded.contains(id));
            facts.quorum.contains(node.id) && facts.quorum.is_majority(&reached)
        })
    })
}

pub fn reaches_majority(history: &History, id: u64, at_ms: f64) -> bool {
    with_facts(history, at_ms, |facts| {
        facts.quorum.is_majority(&facts.reached(id))
    })
}

/// The leader that can commit.
pub fn leader_at(history: &History, at_ms: f64) -> Option<u64> {
    with_facts(history, at_ms, |facts| {
        let able = facts.leaders().filter(|leader| facts.can_commit(leader));
        Some(able.max_by_key(|leader| leader.term)?.id)
    })
}

fn cut_from(history: &History, leader: u64, at_ms: f64) -> Loss {
    Loss::CutFrom(with_facts(history, at_ms, |facts| {
        facts.status.ids(|node| !facts.connected(leader, node.id))
    }))
}

fn with_facts<T>(history: &History, at_ms: f64, read: impl FnOnce(&Facts) -> T) -> T {
    let faults = Faults {
        links: &history.links_in_effect(at_ms),
        ending: &|id| history.ending(id, at_ms),
        starting: &[],
        archive: None,
    };
    read(&Facts::new(
        &history.status_at(at_ms, "").unwrap_or_default(),
        &faults,
    ))
}
