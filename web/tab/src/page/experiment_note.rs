//! The note that `www/experiments/changes.js` keeps in `localStorage` until an experiment's changes are undone.

use serde::Deserialize;

use super::json;
use model::protocol::storage_keys;
use model::{Change, FaultyLink};

#[derive(Deserialize)]
struct Note {
    title: String,
    /// Earlier builds used the same note for measurements.
    measure: Option<EarlierUndo>,
}

/// What a measurement of an earlier build has left to undo.
#[derive(Default, Deserialize)]
#[serde(default)]
pub struct EarlierUndo {
    pub settings: Change,
    pub links: Vec<FaultyLink>,
    pub node: Option<u64>,
    pub counter: bool,
    pub prefix: Option<String>,
}

fn load(cluster: &str) -> Option<Note> {
    json::load(&storage_keys::experiment(cluster))
}

/// The title of the experiment that is running, waits for a tab to continue it, or has yet to be undone.
pub fn unfinished_experiment(cluster: &str) -> Option<String> {
    let note = load(cluster).filter(|note| note.measure.is_none())?;
    Some(note.title)
}

pub fn earlier_measurement(cluster: &str) -> Option<EarlierUndo> {
    load(cluster)?.measure
}

pub fn remove(cluster: &str) {
    json::remove(&storage_keys::experiment(cluster));
}
