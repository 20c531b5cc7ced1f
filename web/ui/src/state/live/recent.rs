//! Gets the recent record from the other tabs, and gives it to those that are opened later.

use std::sync::Arc;

use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use super::{Client, Live};
use tab::control::recent::RecentRecord;
use view_model::history::events;
use view_model::run::recent;

/// How long the other tabs take to answer, in milliseconds.
const ANSWERS_MS: u32 = 500;

/// The devices of a room don't take part, because each would send its record to all that join.
///
/// Returns whether the nodes and the other tabs have had time to say what they know.
pub fn share(client: Client, live: Live) -> RwSignal<bool> {
    let is_informed = RwSignal::new(false);
    if client.capabilities().disks {
        spawn_local(async move {
            if let Ok(control) = client.cluster().control() {
                // If the page can't join the cluster, it says so itself.
                let has_joined = control.share_record(live).await.is_ok();
                TimeoutFuture::new(ANSWERS_MS).await;
                is_informed.set(has_joined);
            }
        });
    }
    is_informed
}

impl RecentRecord for Live {
    fn encode(&self) -> Vec<u8> {
        let events = self.events.read_untracked();
        recent::encode(
            &self.history.read_value(),
            events.iter().rev().map(Arc::as_ref),
        )
    }

    fn merge(&self, bytes: &[u8]) -> Vec<(u64, u64)> {
        let earlier = recent::merge(&mut self.history.write_value(), bytes);
        self.events.update(|list| events::add(list, earlier));

        self.redraw();
        self.wrote.notify();
        let lanes = &self.history.read_value().points.lanes;
        lanes
            .ids()
            .filter_map(|id| Some((id, lanes.running_epoch(id)?)))
            .collect()
    }
}
