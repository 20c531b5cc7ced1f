//! Opens the files that people choose or drop on the page.

use js_sys::{Array, Reflect};
use leptos::prelude::*;
use leptos::web_sys::{Blob, Event, File};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::spawn_local;

use crate::state::live::Client;
use model::ApiError;
use tab::Cluster;

/// The files of an input, or of what is dragged.
pub fn files_of(holder: &JsValue) -> Vec<File> {
    let files = Reflect::get(holder, &JsValue::from_str("files"));
    let files = files.map_or_else(|_| Array::new(), |it| Array::from(&it));
    files.iter().filter_map(|it| it.dyn_into().ok()).collect()
}

/// Shows a saved run, or the run of another program, of which each node may have a file of its own.
///
/// # Errors
/// Those of [`Cluster::open_run`].
pub async fn open(cluster: &Cluster, files: &[File]) -> Result<(), ApiError> {
    if let [file] = files {
        return cluster.runs.open(file).await;
    }
    let files: Vec<Blob> = files.iter().map(|it| it.clone().into()).collect();
    cluster.runs.open_trace(&files).await
}

/// Opens runs that are dropped anywhere on the page.
pub fn open_dropped(client: Client) {
    let dragged = |event: &Event| {
        let data = Reflect::get(event, &JsValue::from_str("dataTransfer"));
        data.unwrap_or_default()
    };
    let has_files = move |event: &Event| {
        let types = Reflect::get(&dragged(event), &JsValue::from_str("types"));
        let types = types.map_or_else(|_| Array::new(), |it| Array::from(&it));
        types
            .iter()
            .any(|it| it.as_string().as_deref() == Some("Files"))
    };
    // Otherwise, the browser would show the file instead of the page.
    let over = window_event_listener_untyped("dragover", move |event| {
        if has_files(&event) {
            event.prevent_default();
        }
    });
    let drop_ = window_event_listener_untyped("drop", move |event| {
        let files = files_of(&dragged(&event));
        if files.is_empty() {
            return;
        }
        event.prevent_default();
        let cluster = client.cluster();
        spawn_local(async move {
            if let Err(error) = open(&cluster, &files).await {
                cluster.page.notices.add_error(&error);
            }
        });
    });
    on_cleanup(move || {
        over.remove();
        drop_.remove();
    });
}
