//! Saves a backup, a history, a run or a picture as a file.

use std::time::Duration;

use js_sys::{Array, Reflect};
use leptos::prelude::*;
use leptos::web_sys::{Blob, HtmlAnchorElement, Url};
use wasm_bindgen::prelude::*;

use model::ApiError;
use tab::Cluster;
use tab::control::snapshots::{Backup, TIMEOUT_MS};
use tab::page::files::load_script;
use view_model::text::bidi::isolated;
use view_model::text::figures;

/// How long the browser has to start saving before the file's URL is revoked.
const KEPT_FOR: Duration = Duration::from_secs(60);

/// Saves the cluster's state, confirmed by a quorum, or one node's state as far as it has
/// applied.
///
/// # Errors
/// The cluster's, or the reason why the browser doesn't save the file.
pub async fn save(cluster: Cluster, node: Option<u64>) -> Result<String, ApiError> {
    let Backup {
        file,
        index,
        keys,
        is_cut,
    } = cluster
        .control()?
        .snapshots
        .export(node, TIMEOUT_MS)
        .await?;
    download(&file.blob, &file.file_name)?;
    let keys = figures::count(keys, "key", "keys");
    let missing = if is_cut {
        " The disk is damaged, so later writes may be missing."
    } else {
        ""
    };
    Ok(format!(
        "Saved as {}: {keys} as of index {index}, {}.{missing}",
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

// From `www/picture.js`.
#[wasm_bindgen(js_namespace = tabraftPicture)]
extern "C" {
    #[wasm_bindgen(js_name = frame, catch)]
    async fn copy_views(selector: &str, caption: &str, ms: f64) -> Result<JsValue, JsValue>;

    #[wasm_bindgen(js_name = file, catch)]
    fn svg_file(frames: &Array) -> Result<JsValue, JsValue>;

    #[wasm_bindgen(js_name = png, catch)]
    async fn png_file(svg: &str) -> Result<JsValue, JsValue>;
}

/// A copy of views as the screen shows them, for an SVG file. Several frames become an animation.
pub struct Picture {
    selector: &'static str,
    frames: Array,
}

impl Picture {
    /// An empty picture of the views that match a CSS selector.
    ///
    /// # Errors
    /// Why its script couldn't be loaded.
    pub async fn new(selector: &'static str) -> Result<Self, ApiError> {
        load_picture_script().await?;
        Ok(Self {
            selector,
            frames: Array::new(),
        })
    }

    /// Adds what the views show now. An animation shows it for `ms`.
    ///
    /// # Errors
    /// The browser's.
    pub async fn add(&self, caption: &str, ms: u64) -> Result<(), ApiError> {
        let frame = copy_views(self.selector, &isolated(caption), ms as f64).await;
        self.frames.push(&frame.map_err(not_saved)?);
        Ok(())
    }

    /// # Errors
    /// Why the browser doesn't save the file.
    pub fn save(&self) -> Result<String, ApiError> {
        save_text("tabraft.svg", svg_file(&self.frames).map_err(not_saved)?)
    }
}

async fn load_picture_script() -> Result<(), ApiError> {
    if Reflect::has(&window(), &"tabraftPicture".into()) != Ok(true) {
        load_script("picture.js").await.map_err(not_saved)?;
    }
    Ok(())
}

/// Saves the text of an SVG file as a PNG file.
///
/// # Errors
/// Why the browser doesn't draw or save it.
pub async fn save_png(file_name: &str, svg: &str) -> Result<String, ApiError> {
    load_picture_script().await?;
    let blob = png_file(svg)
        .await
        .and_then(JsCast::dyn_into)
        .map_err(not_saved)?;
    download(&blob, file_name)?;
    Ok(format!("Saved as {file_name}."))
}

pub fn save_text(file_name: &str, text: impl Into<JsValue>) -> Result<String, ApiError> {
    let blob = Blob::new_with_str_sequence(&Array::of1(&text.into())).map_err(not_saved)?;
    download(&blob, file_name)?;
    Ok(format!("Saved as {file_name}."))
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
