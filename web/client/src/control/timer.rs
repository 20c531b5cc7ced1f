//! A timer that keeps its pace in a hidden tab.

use wasm_bindgen::prelude::*;
use web_sys::Worker;

use crate::page::files;

/// Ticks in a worker until it is dropped.
pub struct Timer {
    worker: Worker,
    _listener: Closure<dyn Fn()>,
}

impl Timer {
    pub fn start(every_ms: f64, tick: impl Fn() + 'static) -> Result<Self, JsValue> {
        let (worker, listener) = (
            Worker::new(&files::address("timer.js"))?,
            Closure::<dyn Fn()>::new(tick),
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
