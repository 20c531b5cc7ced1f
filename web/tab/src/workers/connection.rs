//! Starts a worker, and exchanges messages with it.

use std::cell::Cell;

use futures_util::future::OptionFuture;
use js_sys::{Object, Promise, Reflect};
use serde::Serialize;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{ErrorEvent, MessageEvent, Worker, WorkerOptions, WorkerType};

use crate::error::{browser_error, warn_if_failed};
use crate::page::files;
use browser::clock::wall_ms;
use model::protocol::messages::{BUILD, FromWorker, ToWorker};
use model::{ApiError, Code};

#[wasm_bindgen]
extern "C" {
    /// From `www/start.js`.
    #[wasm_bindgen(js_name = tabraftWorkerProgram)]
    fn worker_program(address: &str) -> Promise;

    /// From `www/start.js`, which may have started it already.
    #[wasm_bindgen(js_name = tabraftWorker, catch)]
    fn new_worker(address: &str) -> Result<Worker, JsValue>;
}

thread_local! {
    static HAS_START_SCRIPT: Cell<bool> = const { Cell::new(false) };
}

/// From now on, takes workers and their program from `www/start.js`, which loads them beside the page's own program. On a page without
/// that script, each worker compiles its program itself.
pub fn use_start_script() {
    HAS_START_SCRIPT.set(true);
}

/// The workers' program, if the page compiles it once for all of them.
fn program() -> Option<JsFuture> {
    let compile = || worker_program(&files::address("worker_bg.wasm")).into();
    HAS_START_SCRIPT.get().then(compile)
}

/// Starts loading and compiling the workers' program, unless that has already been started.
pub fn load_program() {
    if let Some(program) = program() {
        // If this fails, the workers try it themselves and report the error.
        spawn_local(async move { drop(program.await) });
    }
}

fn start_worker() -> Result<Worker, JsValue> {
    let address = files::address("worker_loader.js");
    if HAS_START_SCRIPT.get() {
        return new_worker(&address);
    }
    let options = WorkerOptions::new();
    options.set_type(WorkerType::Module);
    Worker::new_with_options(&address, &options)
}

/// Dropping it terminates the worker.
pub struct Connection {
    worker: Worker,
    on_message: Option<Closure<dyn Fn(MessageEvent)>>,
    on_error: Option<Closure<dyn Fn(ErrorEvent)>>,
}

impl Connection {
    /// Starts a worker, which sends [`FromWorker::Ready`].
    pub fn spawn() -> Result<Self, ApiError> {
        let worker = start_worker().map_err(browser_error("No worker could be started"))?;
        files::explain_errors(
            &worker,
            &["worker_loader.js", "worker.js", "worker_bg.wasm"],
        );
        let (program, receiver) = (program(), worker.clone());
        spawn_local(async move {
            let message = Object::new();
            // Otherwise the worker loads the program itself, and reports what is wrong.
            let set = match OptionFuture::from(program).await {
                Some(Ok(program)) => Reflect::set(&message, &"program".into(), &program),
                Some(Err(_)) | None => Ok(true),
            };
            warn_if_failed(
                "give a worker its program",
                set.and_then(|_| receiver.post_message(&message)),
            );
        });
        Ok(Self {
            worker,
            on_message: None,
            on_error: None,
        })
    }

    /// Replaces the listener. Whatever goes wrong with the worker arrives as
    /// [`FromWorker::Failed`]. The listener also gets the time at which the worker has sent the message.
    pub fn listen(&mut self, listener: impl Fn(FromWorker, f64) + Copy + 'static) {
        let fail = move |code, sentence| {
            listener(FromWorker::Failed(ApiError::new(code, sentence)), wall_ms())
        };
        let on_message = Closure::new(move |event: MessageEvent| {
            match serde_wasm_bindgen::from_value(event.data()) {
                Ok((FromWorker::Ready { build }, _)) if build != BUILD => fail(
                    Code::Protocol,
                    format!(
                        "The worker is from another build ({build}) than the page ({BUILD}). Reload the page."
                    ),
                ),
                Ok((message, at_ms)) => listener(message, at_ms),
                Err(error) => fail(
                    Code::Protocol,
                    format!("The worker sent an unknown message ({error}). Reload the page."),
                ),
            }
        });
        let on_error = Closure::new(move |event: ErrorEvent| {
            // `www/loading.js` adds this field.
            if Reflect::get(&event, &"isOfOtherBuild".into()).is_ok_and(|field| field.is_truthy()) {
                let sentence =
                    "This tab and its worker's files are from different builds. Reload the page.";
                return fail(Code::Protocol, sentence.to_owned());
            }
            // If the program can't be loaded, the event has no message, not even an empty one.
            let message = Reflect::get(&event, &"message".into())
                .ok()
                .and_then(|text| text.as_string());
            let sentence = match message.filter(|message| !message.is_empty()) {
                Some(message) => format!("The worker failed: {message}"),
                None => "The worker's program could not be loaded.".to_owned(),
            };
            fail(Code::Panic, sentence);
        });
        self.worker
            .set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        self.worker
            .set_onerror(Some(on_error.as_ref().unchecked_ref()));
        (self.on_message, self.on_error) = (Some(on_message), Some(on_error));
    }

    pub fn send(&self, message: &ToWorker) -> Result<(), ApiError> {
        let message = message.serialize(&serde_wasm_bindgen::Serializer::json_compatible());
        let sent = message
            .map_err(JsValue::from)
            .and_then(|message| self.worker.post_message(&message));
        sent.map_err(browser_error("A worker could not be reached"))
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
    }
}
