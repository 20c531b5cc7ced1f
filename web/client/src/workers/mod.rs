//! Starts workers and sends them messages.
//!
//! - [`hosting`]: the nodes that this tab hosts; [`hosted`]: one of them
//! - [`spare`]: a worker that is kept ready to revive a node; [`standby`]: keeps it, and makes it a host

pub mod hosted;
pub mod hosting;
pub mod spare;
mod standby;

use js_sys::{Object, Promise, Reflect, WebAssembly};
use serde::Serialize;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, future_to_promise, spawn_local};
use web_sys::{Response, Worker, WorkerOptions, WorkerType};

use super::page::files;
use model::ApiError;
use model::protocol::ToWorker;

thread_local! {
    /// The workers' program, compiled once for all of them.
    static PROGRAM: Promise = compile();
}

fn compile() -> Promise {
    future_to_promise(async {
        let window = web_sys::window().ok_or("there is no window")?;
        let response = window.fetch_with_str(&files::address("worker_bg.wasm"));
        let response: Response = JsFuture::from(response).await?.unchecked_into();
        if !response.ok() {
            return Err(format!("the server answers {}", response.status()).into());
        }
        // Browsers compile while downloading only if the server declares the file as WebAssembly.
        let kind = response.headers().get("content-type")?;
        let compiled = if kind.as_deref() == Some("application/wasm") {
            WebAssembly::compile_streaming(&Promise::resolve(&JsValue::from(response)))
        } else {
            WebAssembly::compile(&JsFuture::from(response.array_buffer()?).await?)
        };
        JsFuture::from(compiled).await
    })
}

/// Starts loading and compiling the workers' program, unless that has already been started.
pub fn load_program() {
    let program = JsFuture::from(PROGRAM.with(Promise::clone));
    // If this fails, the workers try it themselves and report the error.
    spawn_local(async move { drop(program.await) });
}

/// Starts a worker. It sends a message when it is ready.
///
/// # Errors
/// The browser's.
pub fn spawn() -> Result<Worker, JsValue> {
    let options = WorkerOptions::new();
    options.set_type(WorkerType::Module);
    let worker = Worker::new_with_options(&files::address("worker_loader.js"), &options)?;
    files::explain_errors(
        &worker,
        &["worker_loader.js", "worker.js", "worker_bg.wasm"],
    );
    let program = JsFuture::from(PROGRAM.with(Promise::clone));
    let told = worker.clone();
    spawn_local(async move {
        let message = Object::new();
        // Otherwise the worker loads the program itself, and reports what is wrong.
        let set = match program.await {
            Ok(program) => Reflect::set(&message, &"program".into(), &program),
            Err(_) => Ok(true),
        };
        if let Err(error) = set.and_then(|_| told.post_message(&message)) {
            web_sys::console::warn_2(
                &"tabraft: could not give a worker its program:".into(),
                &error,
            );
        }
    });
    Ok(worker)
}

/// # Errors
/// `BROWSER`: the message couldn't be sent.
pub fn post(worker: &Worker, word: &ToWorker) -> Result<(), ApiError> {
    word.serialize(&serde_wasm_bindgen::Serializer::json_compatible())
        .map_err(JsValue::from)
        .and_then(|message| worker.post_message(&message))
        .map_err(|error| {
            ApiError::browser(
                "A worker could not be told",
                browser::error::message(&error),
            )
        })
}
