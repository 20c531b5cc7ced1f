//! What keeps an experiment from starting, and what helps.

use js_sys::Promise;
use leptos::prelude::untrack;
use serde::Deserialize;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

use crate::cluster::controls::Controls;
use crate::state::shown::Shown;
use crate::widgets::action::ActionStatus;
use view_model::summary;

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = tabraftExperiments, js_name = obstacle, catch)]
    fn obstacle_of(id: &str, patience_ms: u32) -> Result<Promise, JsValue>;
    #[wasm_bindgen(js_namespace = tabraftExperiments, js_name = startLink, catch)]
    fn start_link(id: &str) -> Result<Promise, JsValue>;
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
pub struct Obstacle {
    /// Says what is wrong and what to do. Empty if that isn't known yet.
    pub words: String,
    pub help: Help,
    /// The node that `Start` and `Resume` are for.
    #[serde(default)]
    node: u64,
    /// The address that starts the experiment in a cluster that suits it. With one, nothing is wrong.
    #[serde(skip)]
    pub link: Option<String>,
}

/// What helps.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Help {
    Start,
    Resume,
    Heal,
    /// Stops the load generator.
    Unload,
    /// Only a new cluster helps.
    #[default]
    Move,
}

impl Obstacle {
    /// What helps, if the bar could offer the same.
    fn usual_help(&self) -> Option<summary::Help> {
        match self.help {
            Help::Start => Some(summary::Help::Start(self.node)),
            Help::Resume => Some(summary::Help::Resume(self.node)),
            Help::Heal => Some(summary::Help::Heal),
            Help::Unload | Help::Move => None,
        }
    }

    /// The label of the button that helps.
    pub fn label(&self) -> String {
        match self.usual_help() {
            Some(help) => help.label(),
            None if self.help == Help::Unload => "Stop the load".to_owned(),
            None if self.link.is_some() => "Start".to_owned(),
            None => "Open in a new cluster".to_owned(),
        }
    }

    /// Does what the label says, except for `Move`: that is a link.
    pub fn remove(&self, controls: Controls, action: ActionStatus) {
        match self.usual_help() {
            Some(help) => controls.help(action, help),
            None if self.help == Help::Unload => controls.stop_load(),
            None => {}
        }
    }
}

/// What keeps this experiment from starting; `None` if it can start. It has `patience_ms` to go away by itself,
/// as nodes may be just starting.
pub async fn find(shown: Shown, id: &str, patience_ms: u32) -> Option<Obstacle> {
    // If this fails, the experiment itself will say what is wrong.
    if let Some(link) = JsFuture::from(start_link(id).ok()?).await.ok()?.as_string() {
        return Some(Obstacle {
            words: "It runs in a cluster of its own.".to_owned(),
            link: Some(link),
            ..Obstacle::default()
        });
    }
    let found = JsFuture::from(obstacle_of(id, patience_ms).ok()?)
        .await
        .ok()?;
    let found = serde_wasm_bindgen::from_value::<Option<Obstacle>>(found).ok()??;
    // Until a wiped node tries to start, only the record knows that it can't.
    if found.help == Help::Start && untrack(|| shown.is_wiped(found.node)) {
        return Some(Obstacle {
            words: format!("Node {}'s disk is wiped.", found.node),
            ..Obstacle::default()
        });
    }
    Some(found)
}
