//! The last [`election`] or [`write`](mod@write) in slow motion, as a list of [`Scene`]s.
//!
//! A scene is a point of the history, with words about what has happened since the scene before.
//! Views show it like any other moment of the past.

pub mod election;
pub mod write;

use std::collections::BTreeMap;

use crate::history::History;
use model::message::{CLIENT, Message};
use model::point::{Point, What};
use model::{NodeStatus, Role};

/// How long each scene is shown, and how much longer for each letter that people read.
const SCENE_MS: u64 = 1_000;
const LETTER_MS: u64 = 22;
/// Ends the label of a message that has arrived by the moment of its scene.
pub const ARRIVED: &str = " (arrived)";

/// A moment of an election or of a write, which takes only milliseconds.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scene {
    /// Unix milliseconds.
    pub at_ms: f64,
    pub words: String,
    /// The number of voters.
    pub voters: usize,
    /// Whose votes each candidate has got.
    pub votes: BTreeMap<u64, Vec<u64>>,
    pub write: Option<WriteProgress>,
    /// The messages that the words are about, and whether each was lost.
    pub messages: Vec<(Message, bool)>,
}

/// How far the entry of a write has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WriteProgress {
    pub index: u64,
    /// How many voters have it on their disks.
    pub copies: usize,
    pub is_committed: bool,
}

impl Scene {
    /// How long people need to see and read it.
    pub fn read_ms(&self) -> u64 {
        SCENE_MS + LETTER_MS * self.words.len() as u64
    }
}

/// The last message between each two nodes among these points that `wanted` selects, and whether
/// it was lost. The map draws them on their links, so those that have arrived say so.
fn messages(points: &[&Point], wanted: impl Fn(&Message) -> bool) -> Vec<(Message, bool)> {
    let mut last = BTreeMap::new();
    for point in points {
        if let What::Sent(it) | What::Lost(it) = &point.what
            && it.to != CLIENT
            && wanted(it)
        {
            last.insert(
                (it.from, it.to),
                (it.clone(), matches!(point.what, What::Lost(_))),
            );
        } else if let What::Received(it) = &point.what
            && let Some((sent, _)) = last.get_mut(&(it.from, it.to))
            && sent.is_same(it)
            && !sent.label.ends_with(ARRIVED)
        {
            sent.label += ARRIVED;
        }
    }
    last.into_values().collect()
}

/// Leaves out the messages that passed a link before it was cut. On the map, they would seem to cross the cut.
fn without_cut_links(history: &History, mut scenes: Vec<Scene>) -> Vec<Scene> {
    for scene in &mut scenes {
        let faults = history.faults_at(scene.at_ms);
        let is_cut = |it: &Message| {
            faults
                .iter()
                .any(|link| (link.from, link.to) == (it.from, it.to) && link.fault.is_cut())
        };
        scene
            .messages
            .retain(|(message, is_lost)| *is_lost || !is_cut(message));
    }
    scenes
}

/// The voters that node `id` counts. While the members change, other nodes may know different ones.
fn voters_of(nodes: &[NodeStatus], id: u64) -> Vec<u64> {
    let own = nodes
        .iter()
        .find(|node| node.id == id && !node.voters.is_empty());
    let others = nodes
        .iter()
        .filter(|node| node.member && node.role != Role::Learner);
    own.map_or_else(
        || others.map(|node| node.id).collect(),
        |node| node.voters.clone(),
    )
}

/// The place of the last message that a node sends directly after the point at `at`.
fn after_sending(points: &[&Point], at: usize) -> usize {
    let node = points[at].node;
    let own = points
        .iter()
        .enumerate()
        .skip(at + 1)
        .filter(|(_, it)| it.node == node);
    // A candidate stores its vote first.
    let own = own.skip_while(|(_, it)| it.what == What::Stored);
    let sends = own.take_while(|(_, it)| matches!(it.what, What::Sent(_) | What::Lost(_)));
    sends.last().map_or(at, |(place, _)| place)
}

#[cfg(test)]
pub(crate) mod tests;
