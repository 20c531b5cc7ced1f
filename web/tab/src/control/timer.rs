//! A timer that keeps its pace in a hidden tab.

use wasm_bindgen::prelude::*;
use web_sys::{MessageEvent, Worker};

use crate::page::files;

/// Ticks in a worker until it is dropped.
pub struct Timer {
    worker: Worker,
    _listener: Closure<dyn Fn(MessageEvent)>,
}

impl Timer {
    /// `tick` gets the milliseconds for which that tick has waited for the page.
    pub fn start(every_ms: f64, tick: impl Fn(f64) + 'static) -> Result<Self, JsValue> {
        let on_message = move |event: MessageEvent| {
            tick(
                event
                    .data()
                    .as_f64()
                    .map_or(0.0, |sent_ms| js_sys::Date::now() - sent_ms),
            )
        };
        let (worker, listener) = (
            Worker::new(&files::address("timer.js"))?,
            Closure::<dyn Fn(_)>::new(on_message),
        );
        files::explain_errors(&worker, &["timer.js"]);
        worker.set_onmessage(Some(listener.as_ref().unchecked_ref()));
        worker.post_message(&every_ms.into())?;
        Ok(Self {
            worker,
            _listener: listener,
        })
    }
}

impl Drop for Timer {
    fn drop(&mut self) {
        self.worker.set_onmessage(None);
        self.worker.terminate();
    }
}
