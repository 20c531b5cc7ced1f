//! What keeps an experiment from starting, and what helps.

use js_sys::Promise;
use serde::Deserialize;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

use crate::parts::action::ActionStatus;
use client::cluster::Cluster;
use view_model::nodes::verb::Verb;

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = tabraftExperiments, js_name = obstacle, catch)]
    fn obstacle_of(id: &str, patience_ms: u32) -> Result<Promise, JsValue>;
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
pub struct Obstacle {
    /// Says what is wrong and what to do. Empty if that isn't known yet.
    pub words: String,
    pub help: Help,
    /// The node that `Start` and `Resume` are for.
    #[serde(default)]
    node: u64,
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
    /// The label of the button that helps.
    pub fn label(&self) -> String {
        match self.help {
            Help::Start => format!("Start node {}", self.node),
            Help::Resume => format!("Resume node {}", self.node),
            Help::Heal => "Heal all links".to_owned(),
            Help::Unload => "Stop the load".to_owned(),
            Help::Move => "Open in a new cluster".to_owned(),
        }
    }

    /// Does what the label says, except for `Move`: that is a link.
    pub fn remove(&self, cluster: Cluster, action: ActionStatus) {
        match self.help {
            Help::Start => action.order(cluster, Verb::Start, self.node),
            Help::Resume => action.order(cluster, Verb::Resume, self.node),
            Help::Heal => action.take(async move {
                cluster.nodes()?.heal().await?;
                Ok("All links work.".to_owned())
            }),
            Help::Unload => cluster.stop_load(),
            Help::Move => {}
        }
    }
}

/// What keeps this experiment from starting; `None` if it can start. It has `patience_ms` to go away by itself,
/// as nodes may be just starting.
pub async fn find(id: &str, patience_ms: u32) -> Option<Obstacle> {
    // If this fails, the experiment itself will say what is wrong.
    let found = JsFuture::from(obstacle_of(id, patience_ms).ok()?)
        .await
        .ok()?;
    serde_wasm_bindgen::from_value::<Option<Obstacle>>(found).ok()?
}
