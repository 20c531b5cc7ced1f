//! `tabraft.bench`: measures this page's cluster, and the browser alone for comparison.

use std::cell::{Cell, RefCell};

use bytes::Bytes;
use futures_util::future::try_join_all;
use js_sys::{Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

use super::{LoadGenerator, perform, with_disturbances};
use crate::error::browser_error;
use crate::page::files;
use crate::state::progress::Progress;
use browser::clock::ticking_ms;
use model::api::speed::{Beside, Figures, Kind, Load};
use model::experiments::load::OperationKind;
use model::experiments::load::latencies::Latencies;
use model::experiments::load::plan::{Operation, value};
use model::experiments::load::test_keys::BENCH;
use model::settings::activity;
use model::{ApiError, Update};

/// How many keys it writes: `tabraft/bench/0` and so on. They stay in the cluster.
const KEYS: u64 = 1_000;
/// The timeout of an operation, in milliseconds. It is long because an operation may wait for many
/// others.
pub const TIMEOUT_MS: f64 = 30_000.0;
/// How long plain IndexedDB is measured, in milliseconds.
const PLAIN_MS: u32 = 1_000;

fn figures_of(ops: u64, seconds: f64, latencies: &Latencies) -> Figures {
    Figures {
        ops,
        seconds,
        ops_per_second: ops as f64 / seconds,
        p50_ms: latencies.quantile(0.5),
        p99_ms: latencies.quantile(0.99),
        disturbed_by: Vec::new(),
        beside: None,
    }
}

impl LoadGenerator {
    /// Measures this page's cluster and, if `beside` is set, the browser alone. The page shows the
    /// result, whoever started the measurement.
    ///
    /// # Errors
    /// `BUSY` while a load or a measurement is running; the first error of an operation, because failed runs have no
    /// figures.
    pub async fn bench(&self, load: Load, beside: bool) -> Result<Figures, ApiError> {
        let guard = self.activities.begin(activity::Kind::SpeedTest).await?;
        let _work = self.page.progress.begin("Measuring");
        let figures = with_disturbances(self.page, &guard, self.speed_test(load, beside)).await?;
        self.page
            .updates
            .publish(Update::Measured(load, figures.clone()));
        Ok(figures)
    }

    async fn speed_test(&self, load: Load, beside: bool) -> Result<Figures, ApiError> {
        let beside = match beside {
            true => Some(floor(load).await?),
            false => None,
        };
        if load.kind == Kind::Get {
            let fill = Load {
                ops: KEYS.min(load.ops),
                kind: Kind::Put,
                ..load
            };
            self.run_operations(fill).await?;
        }
        let measured = self.run_operations(load).await?;
        Ok(Figures { beside, ..measured })
    }

    async fn run_operations(&self, load: Load) -> Result<Figures, ApiError> {
        let store = self.data.store().await?;
        let one = async |n| {
            let operation = Operation {
                kind: match load.kind {
                    Kind::Put => OperationKind::Put,
                    Kind::Get => OperationKind::Get,
                },
                key: format!("{BENCH}{}", n % KEYS),
                value: match load.kind {
                    Kind::Put => value(n, load.value_bytes),
                    Kind::Get => Bytes::new(),
                },
                expected: None,
            };
            perform(store, operation, TIMEOUT_MS).await.map(drop)
        };
        measure(
            &self.page.progress,
            "Measuring",
            load.ops,
            load.in_flight,
            one,
        )
        .await
    }
}

/// Calls `one` `ops` times, with at most `in_flight` calls at a time, and reports the progress.
///
/// # Errors
/// The first one.
pub async fn measure(
    progress: &Progress,
    what: &str,
    ops: u64,
    in_flight: u64,
    one: impl AsyncFn(u64) -> Result<(), ApiError>,
) -> Result<Figures, ApiError> {
    let (next, latencies) = (Cell::new(0), RefCell::new(Latencies::default()));
    let lane = async || {
        while next.get() < ops {
            let n = next.replace(next.get() + 1);
            let began = ticking_ms();
            one(n).await?;
            latencies.borrow_mut().add(ticking_ms() - began);
            if n.is_multiple_of((ops / 100).max(1)) {
                progress.set(what.into(), Some(n as f64 / ops as f64));
            }
        }
        Ok::<(), ApiError>(())
    };
    let began = ticking_ms();
    try_join_all((0..in_flight).map(|_| lane())).await?;
    let seconds = (ticking_ms() - began) / 1_000.0;
    Ok(figures_of(ops, seconds, &latencies.take()))
}

/// See `www/floor.js`.
async fn floor(load: Load) -> Result<Beside, ApiError> {
    let failed = browser_error("The browser's own speed could not be measured");
    let task = js_sys::Object::new();
    for (name, value) in [
        ("ms", f64::from(PLAIN_MS)),
        ("inFlight", load.in_flight as f64),
        ("valueBytes", load.value_bytes as f64),
    ] {
        Reflect::set(&task, &name.into(), &value.into()).map_err(failed)?;
    }
    files::load_script("floor.js").await.map_err(failed)?;
    let measure = Reflect::get(&js_sys::global(), &"tabraftFloor".into()).map_err(failed)?;
    let measure: Function = measure.dyn_into().map_err(failed)?;
    let measuring = measure.call1(&JsValue::UNDEFINED, &task).map_err(failed)?;
    let measuring: Promise = measuring.dyn_into().map_err(failed)?;
    let measured = JsFuture::from(measuring).await.map_err(failed)?;
    serde_wasm_bindgen::from_value(measured).map_err(|error| failed(error.into()))
}
