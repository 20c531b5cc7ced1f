//! The time of a simulated cluster: starts its worker, and sends it commands. `sharing.rs` saves
//! and opens its runs.

mod sharing;

use bytes::Bytes;
use futures_channel::oneshot;
use gloo_timers::future::TimeoutFuture;
use js_sys::Array;
use serde::Serialize;
use std::cell::{Cell, OnceCell, RefCell};
use wasm_bindgen::prelude::*;
use web_sys::{ErrorEvent, MessageEvent, Worker, WorkerOptions, WorkerType};

use crate::error::browser_error;
use crate::page::files;
use crate::state::PageState;
use browser::{channel, clock};
use model::api::notice::Cause;
use model::protocol::simulated::{
    Beginning, CHANNEL, FromSimulation, Jump, Mistake, Moment, Start, ToSimulation,
};
use model::{ApiError, Code, Update};

/// How often, and how many times, to check whether the simulation has carried out a command.
const SETTLED_POLL_MS: u32 = 5;
const SETTLED_POLLS: usize = 400;

type Caller<T> = Cell<Option<oneshot::Sender<T>>>;

/// Its calls fail with `UNSUPPORTED` if the cluster isn't simulated.
pub struct Time {
    page: &'static PageState,
    worker: OnceCell<Worker>,
    /// The wall clock when virtual time began, in milliseconds since the Unix epoch.
    began_ms: f64,
    moment: RefCell<Moment>,
    mistakes: RefCell<Vec<Mistake>>,
    /// How many commands were sent.
    commands: Cell<u32>,
    /// After which of them the simulation is the one of the page's link. `None` if that is unknown, or has failed.
    link_command: Cell<Option<u32>>,
    /// Who waits for the worker to be ready, and who for a saved run.
    ready: Caller<Result<(), ApiError>>,
    saved: Caller<Result<Bytes, String>>,
}

impl Time {
    pub(crate) fn new(page: &'static PageState) -> Self {
        let began_ms = clock::wall_ms();
        if page.capabilities.time {
            // What the page records while the simulation loads must not lie in its future.
            clock::set_cluster_ms(began_ms);
        }
        Self {
            page,
            worker: OnceCell::new(),
            began_ms,
            moment: RefCell::default(),
            mistakes: RefCell::default(),
            commands: Cell::default(),
            link_command: Cell::default(),
            ready: Cell::default(),
            saved: Cell::default(),
        }
    }

    /// Starts the worker, and makes all channels lead to it. Returns when it will be ready.
    pub(crate) fn start(
        &'static self,
        on_moment: impl Fn(&Moment) + 'static,
        on_jump: impl Fn(Jump) + 'static,
    ) -> Result<oneshot::Receiver<Result<(), ApiError>>, ApiError> {
        let options = WorkerOptions::new();
        options.set_type(WorkerType::Module);
        let worker = Worker::new_with_options(&files::address("simulation_loader.js"), &options);
        let worker = worker.map_err(browser_error("The simulation could not be started"))?;
        let worker = self.worker.get_or_init(|| worker);
        files::explain_errors(
            worker,
            &[
                "simulation_loader.js",
                "simulation.js",
                "simulation_bg.wasm",
            ],
        );
        let on_message = Closure::<dyn Fn(MessageEvent)>::new(move |event: MessageEvent| {
            let parts: Array = event.data().unchecked_into();
            let name = parts.get(0).as_string().unwrap_or_default();
            if name != CHANNEL {
                return channel::arrive(&name, &parts.get(1));
            }
            match serde_wasm_bindgen::from_value(parts.get(1)) {
                Ok(FromSimulation::Ready(mistakes)) => {
                    self.mistakes.replace(mistakes);
                    _ = self.ready.take().map(|caller| caller.send(Ok(())));
                }
                Ok(FromSimulation::Moment(moment)) => {
                    self.set_moment(*moment);
                    on_moment(&self.moment.borrow());
                    self.page.updates.publish(Update::Moment);
                    if let Err(error) = self.post(&ToSimulation::Ack) {
                        self.fail(error.code, error.message);
                    }
                }
                Ok(FromSimulation::Clock(ms)) => clock::set_cluster_ms(self.unix_ms(ms)),
                Ok(FromSimulation::Jumped(jump)) => on_jump(*jump),
                Ok(FromSimulation::Saved(saved)) => {
                    _ = self.saved.take().map(|caller| caller.send(saved))
                }
                Ok(FromSimulation::Refused(why)) => {
                    if !self.has_opened_link() {
                        self.link_command.set(None);
                    }
                    self.page.notices.add(Cause::Refused, &why);
                }
                Ok(FromSimulation::Failed(sentence)) => self.fail(Code::Failed, sentence),
                Err(error) => self.fail(Code::Protocol, error.to_string()),
            }
        });
        let on_error = Closure::<dyn Fn(ErrorEvent)>::new(|event: ErrorEvent| {
            self.fail(Code::Failed, event.message())
        });
        worker.set_onmessage(Some(on_message.into_js_value().unchecked_ref()));
        worker.set_onerror(Some(on_error.into_js_value().unchecked_ref()));
        channel::lead_to(|name, message| worker.post_message(&Array::of2(&name.into(), message)));
        let (sender, receiver) = oneshot::channel();
        self.ready.set(Some(sender));
        Ok(receiver)
    }

    pub(crate) fn begin(&self, plays: bool, speed: f64, start: Start) -> Result<(), ApiError> {
        let (cluster, unix_ms) = (self.page.name.clone(), self.began_ms);
        self.post(&ToSimulation::Begin(Box::new(Beginning {
            cluster,
            unix_ms,
            speed,
            plays,
            start,
        })))
    }

    fn fail(&self, code: Code, sentence: String) {
        match self.ready.take() {
            Some(caller) => _ = caller.send(Err(ApiError::new(code, sentence))),
            None => self.page.notices.add(Cause::Error(code), &sentence),
        }
    }

    fn set_moment(&self, moment: Moment) {
        clock::set_cluster_ms(self.unix_ms(moment.ms));
        let before = self.moment.replace(moment);
        let now = self.moment.borrow();
        // The page explains planted bugs elsewhere.
        if now.bug.is_none() && !now.violation.is_empty() && now.violation != before.violation {
            self.page.notices.add(
                Cause::CheckFailed,
                &format!(
                    "Time has stopped, because a check failed: {}",
                    now.violation
                ),
            );
        }
        if now.scenario_links != before.scenario_links {
            self.page.updates.publish(Update::Faults);
        }
    }

    /// The virtual time, if the cluster is simulated.
    pub fn moment(&self) -> Option<Moment> {
        self.worker.get().map(|_| self.moment.borrow().clone())
    }

    /// The virtual time in milliseconds at a Unix time, if the cluster is simulated.
    pub fn virtual_ms(&self, unix_ms: f64) -> Option<f64> {
        self.worker.get().map(|_| unix_ms - self.began_ms)
    }

    pub(crate) fn unix_ms(&self, virtual_ms: f64) -> f64 {
        self.began_ms + virtual_ms
    }

    /// The bugs that can be planted.
    pub fn mistakes(&self) -> Vec<Mistake> {
        self.mistakes.borrow().clone()
    }

    pub fn send(&self, command: &ToSimulation) -> Result<(), ApiError> {
        self.commands.update(|commands| commands + 1);
        self.post(command)
    }

    fn post(&self, message: &ToSimulation) -> Result<(), ApiError> {
        let Some(worker) = self.worker.get() else {
            let sentence = "Real time can't be stopped. Open a simulated cluster with ?engine=sim.";
            return Err(ApiError::new(Code::Unsupported, sentence));
        };
        let message = message
            .serialize(&channel::serializer())
            .map_err(JsValue::from);
        let sent =
            message.and_then(|message| worker.post_message(&Array::of2(&CHANNEL.into(), &message)));
        sent.map_err(browser_error("The simulation could not be reached"))
    }

    /// Waits until the simulation runs and has carried out all commands. Fails with `TIMEOUT`.
    pub async fn settled(&self) -> Result<Moment, ApiError> {
        for _ in 0..SETTLED_POLLS {
            let is_settled =
                |moment: &Moment| moment.run > 0 && moment.commands >= self.commands.get();
            if let Some(moment) = self.moment().filter(is_settled) {
                return Ok(moment);
            }
            TimeoutFuture::new(SETTLED_POLL_MS).await;
        }
        Err(ApiError::new(
            Code::Timeout,
            "The simulation does not answer.",
        ))
    }
}
