//! Saves a snapshot, a history, a run or a picture as a file.

use std::time::Duration;

use leptos::prelude::*;
use leptos::web_sys::{Blob, HtmlAnchorElement, Url};
use wasm_bindgen::{JsCast, JsValue};

use client::Cluster;
use client::control::snapshots::{Backup, TIMEOUT_MS};
use model::ApiError;
use view_model::text::figures;

/// How long the browser has to start saving before the file's URL is revoked.
const KEPT_FOR: Duration = Duration::from_secs(60);

/// Saves the cluster's state, confirmed by a quorum, or one node's state as far as it has
/// applied.
///
/// # Errors
/// The cluster's, or the reason why the browser doesn't save the file.
pub async fn save(cluster: Cluster, node: Option<u64>) -> Result<String, ApiError> {
    let Backup { file, index, keys } = cluster
        .control()?
        .snapshots
        .export(node, TIMEOUT_MS)
        .await?;
    download(&file.blob, &file.file_name)?;
    let keys = figures::count(keys, "key", "keys");
    Ok(format!(
        "Saved as {}: {keys} as of index {index}, {}.",
        file.file_name,
        figures::bytes(file.bytes)
    ))
}

/// Saves the operations of this tab's clients.
///
/// # Errors
/// The cluster's, or the reason why the browser doesn't save the file.
pub async fn save_history(cluster: Cluster) -> Result<String, ApiError> {
    let (file, operations) = cluster.data.export_history().await?;
    download(&file.blob, &file.file_name)?;
    let operations = figures::count(operations, "operation", "operations");
    Ok(format!("Saved as {}: {operations}.", file.file_name))
}

/// Saves what this page has seen.
///
/// # Errors
/// The cluster's, or the reason why the browser doesn't save the file.
pub async fn save_run(cluster: &Cluster) -> Result<String, ApiError> {
    let file = cluster.runs.export().await?;
    download(&file.blob, &file.file_name)?;
    Ok(format!(
        "Saved as {}: {}.",
        file.file_name,
        figures::bytes(file.bytes)
    ))
}

/// Saves an SVG.
///
/// # Errors
/// Why the browser doesn't save the file.
pub fn save_picture(svg: &str) -> Result<String, ApiError> {
    const NAME: &str = "tabraft.svg";
    let parts = js_sys::Array::of1(&svg.into());
    let blob = Blob::new_with_str_sequence(&parts).map_err(not_saved)?;
    download(&blob, NAME)?;
    Ok(format!("Saved as {NAME}."))
}

fn download(blob: &Blob, file_name: &str) -> Result<(), ApiError> {
    let link = document().create_element("a").map_err(not_saved)?;
    let link: HtmlAnchorElement = link.unchecked_into();
    let url = Url::create_object_url_with_blob(blob).map_err(not_saved)?;
    link.set_href(&url);
    link.set_download(file_name);
    link.click();
    let give_up = move || {
        if let Err(error) = Url::revoke_object_url(&url) {
            leptos::logging::warn!("a saved file stays in memory: {error:?}");
        }
    };
    set_timeout(give_up, KEPT_FOR);
    Ok(())
}

fn not_saved(error: JsValue) -> ApiError {
    ApiError::browser(
        "The file could not be saved",
        browser::error::message(&error),
    )
}
