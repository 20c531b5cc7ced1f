//! The last [`election`] or [`write`](mod@write) in slow motion, as a list of [`Scene`]s.
//!
//! A scene is a point of the history, with [`Claim`]s about what has happened since the scene before.
//! Views show it like any other moment of the past.

mod claim;
pub mod election;
pub mod failover;
pub(crate) mod outage;
pub mod write;

use std::collections::BTreeMap;

pub use self::claim::{Claim, Loss};
use crate::history::History;
use model::recording::message::{CLIENT, Message};
use model::recording::point::{Point, What};
use tabraft::wire::Quorum;

/// How long each scene is shown, and how much longer for each letter that people read.
const SCENE_MS: u64 = 1_000;
const LETTER_MS: u64 = 22;

/// A moment of an election or of a write, which takes only milliseconds.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scene {
    /// Unix milliseconds.
    pub at_ms: f64,
    pub claims: Vec<Claim>,
    /// The voters that the leader or the winner counts.
    pub quorum: Quorum,
    /// Whose votes each candidate has got.
    pub votes: BTreeMap<u64, Vec<u64>>,
    pub write: Option<WriteProgress>,
    /// The messages that the claims are about.
    pub messages: Vec<(Message, Delivery)>,
}

/// What has become of a message by the moment of a scene.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Delivery {
    InFlight,
    Arrived,
    Lost,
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
    fn new(at_ms: f64, claims: Vec<Claim>) -> Self {
        Self {
            at_ms,
            claims,
            ..Self::default()
        }
    }

    pub fn words(&self) -> String {
        Vec::from_iter(self.claims.iter().map(Claim::sentence)).join(" ")
    }

    /// How long people need to see and read it.
    pub fn read_ms(&self) -> u64 {
        SCENE_MS + LETTER_MS * self.words().len() as u64
    }
}

/// The last message between each two nodes among these points that `wanted` selects.
fn messages(points: &[&Point], wanted: impl Fn(&Message) -> bool) -> Vec<(Message, Delivery)> {
    let mut last = BTreeMap::<_, (Message, Delivery)>::new();
    for point in points {
        let (message, delivery) = match &point.what {
            What::Sent(message) => (message, Delivery::InFlight),
            What::Received(message) => (message, Delivery::Arrived),
            What::Lost(message) => (message, Delivery::Lost),
            _ => continue,
        };
        let link = (message.from, message.to);
        let is_last = point.node == message.from
            || last
                .get(&link)
                .is_some_and(|(sent, _)| sent.is_same(message));
        if is_last && message.to != CLIENT && wanted(message) {
            last.insert(link, (message.clone(), delivery));
        }
    }
    last.into_values().collect()
}

/// Leaves out the messages that passed a link before it was cut. On the map, they would seem to cross the cut.
fn without_cut_links(history: &History, mut scenes: Vec<Scene>) -> Vec<Scene> {
    for scene in &mut scenes {
        scene.messages.retain(|(message, delivery)| {
            *delivery == Delivery::Lost || !history.is_cut((message.from, message.to), scene.at_ms)
        });
    }
    scenes
}

/// The voters that a node counts at one of its points.
fn quorum_at(history: &History, point: &Point) -> Quorum {
    history
        .status_at(point.at_ms, "")
        .unwrap_or_default()
        .quorum_of(point.node)
}

/// `None` if no single count shows that these nodes are a majority.
fn majority(quorum: &Quorum, ids: &[u64]) -> Option<Claim> {
    let ids = Vec::from_iter(ids.iter().copied().filter(|id| quorum.contains(*id)));
    let voters = quorum.voters().len();
    (quorum.is_majority(&ids) && !quorum.is_joint()).then_some(Claim::Majority { ids, voters })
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
    let sends = own.take_while(|(_, it)| it.departure().is_some());
    sends.last().map_or(at, |(place, _)| place)
}

#[cfg(test)]
pub(crate) mod tests;
