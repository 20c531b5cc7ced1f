//! Runs the load generator in this page.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use futures_channel::oneshot;
use futures_util::future::try_join_all;
use gloo_timers::future::TimeoutFuture;
use tabraft::kv::page::{Query, Values};
use wasm_bindgen_futures::spawn_local;

use super::perform;
use crate::activities::Activities;
use crate::data::Data;
use crate::data::checked_store::CheckedStore;
use crate::state::PageState;
use browser::clock::ticking_ms;
use model::experiments::load::figures::Meter;
use model::experiments::load::pacer::Pacer;
use model::experiments::load::plan::{Operation, Operations, Place, Plan};
use model::experiments::load::test_keys::{BENCH, LOAD};
use model::experiments::load::{Figures, OperationKind};
use model::settings::activity::Kind;
use model::{ApiError, CallOptions, Code};

/// How often to check which operations are due, in milliseconds. This is also checked after every
/// answer.
const LOOK_EVERY_MS: u32 = 8;
/// How long a failed operation keeps its slot, in milliseconds.
const REST_MS: u32 = 100;
/// How long an operation may take, in milliseconds.
const TIMEOUT_MS: f64 = 5_000.0;

const DELETES_AT_ONCE: u32 = 200;

pub struct LoadGenerator {
    pub(super) page: &'static PageState,
    pub(super) data: &'static Data,
    pub(crate) activities: Activities,
    /// Counts the calls of `stop`, which also end a load that still waits for the page or for its lock.
    stops: Cell<u64>,
    running: RefCell<Option<Rc<Load>>>,
    /// The figures of the last load.
    last: RefCell<Option<Figures>>,
}

struct Load {
    store: &'static CheckedStore,
    plan: Plan,
    state: RefCell<State>,
}

struct State {
    pacer: Pacer,
    operations: Operations,
    meter: Meter,
    in_flight: u64,
    stopped: bool,
    /// Callers that wait for the figures.
    waiting: Vec<oneshot::Sender<Figures>>,
}

impl LoadGenerator {
    pub(crate) fn new(
        page: &'static PageState,
        data: &'static Data,
        activities: Activities,
    ) -> Self {
        Self {
            page,
            data,
            activities,
            stops: Cell::default(),
            running: RefCell::default(),
            last: RefCell::default(),
        }
    }

    /// Starts a load and waits until it ends.
    ///
    /// # Errors
    /// `BUSY` if one is already running; `BAD_ARGUMENT`; those of [`PageState::ready`].
    pub async fn run(&'static self, plan: Plan) -> Result<Figures, ApiError> {
        self.start(plan).await?;
        let (sender, receiver) = oneshot::channel();
        if let Some(load) = &*self.running.borrow() {
            load.state.borrow_mut().waiting.push(sender);
        }
        let closed = |_| ApiError::new(Code::Closed, "The page is closing.");
        receiver.await.map_err(closed)
    }

    /// Starts a load.
    ///
    /// # Errors
    /// As [`LoadGenerator::run`].
    pub async fn start(&'static self, plan: Plan) -> Result<(), ApiError> {
        plan.check()?;
        let stops = self.stops.get();
        let store = self.data.store().await?;
        let guard = self.activities.begin(Kind::Load).await?;
        let now = ticking_ms();
        let load = Rc::new(Load {
            store,
            plan,
            state: RefCell::new(State {
                pacer: Pacer::new(plan.rate, now, plan.seconds),
                operations: Operations::new(plan, LOAD),
                meter: Meter::new(now),
                in_flight: 0,
                stopped: stops != self.stops.get(),
                waiting: Vec::new(),
            }),
        });
        self.running.replace(Some(load.clone()));
        spawn_local(async move {
            while !load.is_over() {
                load.start_due();
                TimeoutFuture::new(LOOK_EVERY_MS).await;
            }
            let figures = load.figures(false);
            self.running.take();
            drop(guard);
            for caller in load.state.borrow_mut().waiting.drain(..) {
                // The caller may have given up.
                _ = caller.send(figures.clone());
            }
            self.last.replace(Some(figures));
        });
        Ok(())
    }

    /// Deletes the keys that loads and speed tests have left. Fails with `BUSY` while a load or a measurement runs.
    pub async fn delete_keys(&self) -> Result<(), ApiError> {
        let _guard = self.activities.begin(Kind::KeyDeletion).await?;
        let options = CallOptions::default();
        for prefix in [BENCH, LOAD] {
            loop {
                let query = Query::new(prefix, DELETES_AT_ONCE, Values::Previews);
                let rows = self.data.page(query, options).await?.rows;
                let keys = rows.iter().filter_map(|row| str::from_utf8(&row.key).ok());
                if try_join_all(keys.map(|key| self.data.delete(key, options)))
                    .await?
                    .is_empty()
                {
                    break;
                }
            }
        }
        Ok(())
    }

    /// Stops starting operations. The load ends once those in flight are answered.
    pub fn stop(&self) {
        self.stops.update(|stops| stops + 1);
        if let Some(load) = &*self.running.borrow() {
            load.state.borrow_mut().stopped = true;
        }
    }

    /// The figures of the running load, or of the last one.
    pub fn figures(&self) -> Option<Figures> {
        let running = self
            .running
            .borrow()
            .as_ref()
            .map(|load| load.figures(true));
        running.or_else(|| self.last.borrow().clone())
    }
}

impl Load {
    /// Starts the operations that are due, if there is room.
    fn start_due(self: &Rc<Self>) {
        while let Some((place, operation)) = self.next() {
            let me = self.clone();
            spawn_local(async move {
                me.run(place, operation).await;
                me.state.borrow_mut().in_flight -= 1;
                me.start_due();
            });
        }
    }

    fn next(&self) -> Option<(Place, Operation)> {
        let now = ticking_ms();
        let mut state = self.state.borrow_mut();
        let room = !state.stopped && state.in_flight < self.plan.in_flight;
        if !room || !state.pacer.take(now) {
            state.stopped |= state.pacer.is_over(now);
            return None;
        }
        state.in_flight += 1;
        Some(state.operations.deal())
    }

    async fn run(&self, place: Place, operation: Operation) {
        let began = ticking_ms();
        let kind = operation.kind;
        let outcome = perform(self.store, operation, TIMEOUT_MS).await;
        let now = ticking_ms();
        match outcome {
            Ok(took_effect) => {
                let mut state = self.state.borrow_mut();
                state.meter.acknowledged(now, now - began);
                state.operations.settled(place, kind, took_effect);
            }
            Err(error) => {
                let writes = !matches!(kind, OperationKind::Get | OperationKind::StaleGet);
                let unknown = writes && !error.says_nothing_happened();
                self.state.borrow_mut().meter.failed(error.code, unknown);
                TimeoutFuture::new(REST_MS).await;
            }
        }
    }

    fn is_over(&self) -> bool {
        let state = self.state.borrow();
        state.stopped && state.in_flight == 0
    }

    fn figures(&self, running: bool) -> Figures {
        let state = self.state.borrow();
        Figures {
            running,
            wanted: self.plan.rate,
            in_flight: state.in_flight,
            ..state.meter.figures(ticking_ms())
        }
    }
}
