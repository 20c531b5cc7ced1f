//! The faster rate of *Keep writing*. Like *Measure*, it sends each write on time, whether or not the last one has an answer.

use std::cell::{Cell, RefCell};

use wasm_bindgen_futures::spawn_local;

use super::timer::Timer;
use crate::data::Data;
use crate::data::store::Store;
use crate::error::browser_error;
use crate::state::writes::Writes;
use model::experiments::load::test_keys::KEEP_WRITING;
use model::experiments::write_rate::WriteRate;
use model::{ApiError, CallOptions};

/// A tab that was frozen doesn't make up for ticks that have waited longer than this, in milliseconds.
const LATE_MS: f64 = 500.0;

pub(super) struct FastWriter {
    writes: &'static Writes,
    /// Only exists while it writes.
    timer: RefCell<Option<Timer>>,
    written: Cell<u64>,
}

impl FastWriter {
    pub fn new(writes: &'static Writes) -> Self {
        Self {
            writes,
            timer: RefCell::default(),
            written: Cell::default(),
        }
    }

    /// Starts it, unless it writes already. It skips a write while `must_skip` holds.
    pub fn start(
        &'static self,
        data: &'static Data,
        must_skip: impl Fn() -> bool + 'static,
    ) -> Result<(), ApiError> {
        if self.timer.borrow().is_some() {
            return Ok(());
        }
        let every_ms = WriteRate::Fast.every_ms();
        let tick = move |queued_ms| {
            if queued_ms < LATE_MS && !must_skip() {
                spawn_local(self.write(data));
            }
            // From its first tick on, a late one shows that this tab is stalled.
            self.writes.every_ms.set((!must_skip()).then_some(every_ms));
        };
        let timer =
            Timer::start(every_ms, tick).map_err(browser_error("Its timer did not start"))?;
        self.timer.replace(Some(timer));
        Ok(())
    }

    pub fn stop(&self) {
        self.timer.take();
        self.writes.every_ms.set(None);
    }

    /// The timeline shows a write that fails. Each has a timeout, which limits how many wait at once.
    async fn write(&self, data: &Data) {
        if let Ok(store) = data.store().await {
            self.written.update(|written| written + 1);
            let value = self.written.get().to_string().into();
            _ = store.put(KEEP_WRITING, value, CallOptions::default()).await;
        }
    }
}
