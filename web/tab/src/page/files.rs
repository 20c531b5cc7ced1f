//! The files of this page's build.

use js_sys::{Array, Promise};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Document, Worker};

use model::protocol::messages::BUILD;

#[wasm_bindgen]
extern "C" {
    /// From `www/loading.js`.
    #[wasm_bindgen(js_namespace = tabraftLoading, js_name = why, catch)]
    fn why(addresses: &Array) -> Result<Promise, JsValue>;

    #[wasm_bindgen(js_namespace = tabraftLoading, js_name = explain, catch)]
    fn explain(worker: &Worker, addresses: &Array) -> Result<(), JsValue>;
}

fn addresses(names: &[&str]) -> Array {
    names.iter().map(|it| JsValue::from(address(it))).collect()
}

/// Makes a worker's error event say why its files couldn't be loaded.
pub fn explain_errors(worker: &Worker, names: &[&str]) {
    // If this fails, the error just says less.
    drop(explain(worker, &addresses(names)));
}

/// Why a file couldn't be loaded or run, in a sentence or two; empty if unknown.
async fn why_not_loaded(name: &str) -> String {
    let found = match why(&addresses(&[name])) {
        Ok(looking) => JsFuture::from(looking).await,
        Err(error) => Err(error),
    };
    found.ok().and_then(|it| it.as_string()).unwrap_or_default()
}

/// A file's URL. It includes the build, so that no cache returns a file of another build.
pub fn address(name: &str) -> String {
    format!("./{name}?build={}", build())
}

/// The name of this build.
pub fn build() -> String {
    number().unwrap_or_else(|| BUILD.to_owned())
}

/// The build's number. Development builds have none.
fn number() -> Option<String> {
    let found = document()?.query_selector("meta[name=build]");
    let number = found.ok()??.get_attribute("content");
    number.filter(|it| !it.is_empty())
}

/// Loads and runs a script in the page.
///
/// # Errors
/// The browser's, including that the file couldn't be loaded.
pub async fn load_script(name: &str) -> Result<(), JsValue> {
    let document = document().ok_or("there is no document")?;
    let head = document.head().ok_or("the document has no head")?;
    let script = document.create_element("script")?;
    script.set_attribute("src", &address(name))?;
    let mut listening = Ok(());
    let loaded = Promise::new(&mut |done, fail| {
        listening = script
            .add_event_listener_with_callback("load", &done)
            .and_then(|()| script.add_event_listener_with_callback("error", &fail));
    });
    listening?;
    head.append_child(&script)?;
    if JsFuture::from(loaded).await.is_err() {
        let cause = why_not_loaded(name).await;
        return Err(format!("{name} could not be loaded. {cause}").into());
    }
    Ok(())
}

fn document() -> Option<Document> {
    web_sys::window()?.document()
}
