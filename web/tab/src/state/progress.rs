//! Shows the progress of long work.

use std::cell::RefCell;

use gloo_timers::future::TimeoutFuture;
use js_sys::Promise;
use wasm_bindgen_futures::JsFuture;

use super::updates::Updates;
use browser::clock::within;
use model::{Update, Work};

/// How long to wait for the page to be drawn, in milliseconds. A hidden tab gets no frames.
const FRAMES_MS: u32 = 250;

pub struct Progress {
    updates: &'static Updates,
    work: RefCell<Option<Work>>,
}

/// Ends the work when it is dropped.
pub(crate) struct WorkGuard<'a>(&'a Progress);

impl Progress {
    pub(super) fn new(updates: &'static Updates) -> Self {
        Self {
            updates,
            work: RefCell::default(),
        }
    }

    pub fn get(&self) -> Option<Work> {
        self.work.borrow().clone()
    }

    pub(crate) fn begin(&self, what: &str) -> WorkGuard<'_> {
        self.set(what.into(), None);
        WorkGuard(self)
    }

    pub(crate) fn set(&self, what: String, done: Option<f64>) {
        self.work.replace(Some(Work { what, done }));
        self.updates.publish(Update::Progress);
    }

    /// Sets it, and lets the page draw it.
    pub(crate) async fn show(&self, what: &str, done: Option<f64>) {
        self.set(what.into(), done);
        TimeoutFuture::new(0).await;
    }

    /// Sets it, and waits until it is on the screen. Call this before a step that blocks the page.
    pub(crate) async fn show_before_blocking(&self, what: &str, done: Option<f64>) {
        self.show(what, done).await;
        // The views change in the first frame, which is on the screen when the second begins.
        let drawn = async {
            next_frame().await;
            next_frame().await;
        };
        within(drawn, FRAMES_MS).await;
    }
}

impl Drop for WorkGuard<'_> {
    fn drop(&mut self) {
        self.0.work.take();
        self.0.updates.publish(Update::Progress);
    }
}

async fn next_frame() {
    let frame = Promise::new(&mut |resolve, _| {
        // Without a frame, the caller's time limit ends the wait.
        _ = web_sys::window().map(|window| window.request_animation_frame(&resolve));
    });
    _ = JsFuture::from(frame).await;
}
