//! Starts the worker of a simulated cluster, and talks with it.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use bytes::Bytes;
use futures_channel::oneshot;
use gloo_timers::future::TimeoutFuture;
use js_sys::Array;
use serde::Serialize;
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::*;
use web_sys::{ErrorEvent, MessageEvent, Worker, WorkerOptions, WorkerType};

use crate::cluster::{Cluster, WeakCluster};
use crate::page::files;
use browser::{channel, clock};
use model::simulated::{CHANNEL, FromSimulation, Mistake, Moment, ToSimulation};
use model::{ApiError, Code};

/// How often, and how many times, to check whether the simulation has carried out a command.
const SETTLED_LOOK_MS: u32 = 5;
const SETTLED_LOOKS: usize = 400;

/// A saved run, or why it can't be saved.
type Saved = Result<Bytes, String>;

pub struct Simulation {
    worker: Worker,
    /// The wall clock when virtual time began, in milliseconds since the Unix epoch.
    pub began_ms: f64,
    pub moment: RefCell<Moment>,
    /// The bugs that can be planted.
    mistakes: RefCell<Vec<Mistake>>,
    /// The caller that waits for a saved run.
    pub saved: RefCell<Option<oneshot::Sender<Saved>>>,
    /// How many commands were sent.
    commands: Cell<u32>,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_error: Closure<dyn FnMut(ErrorEvent)>,
}

impl Simulation {
    /// Starts the worker. Returns a receiver that resolves when it is ready.
    pub fn start(
        cluster: &WeakCluster,
    ) -> Result<(Self, oneshot::Receiver<Result<(), ApiError>>), JsValue> {
        let options = WorkerOptions::new();
        options.set_type(WorkerType::Module);
        let worker = Worker::new_with_options(&files::address("simulation_loader.js"), &options)?;
        files::explain_errors(
            &worker,
            &[
                "simulation_loader.js",
                "simulation.js",
                "simulation_bg.wasm",
            ],
        );
        let (sender, receiver) = oneshot::channel::<Result<(), ApiError>>();
        let ready = Rc::new(RefCell::new(Some(sender)));
        let weak = cluster.clone();
        let tell = move |result| match ready.borrow_mut().take() {
            // The caller may have given up.
            Some(sender) => drop(sender.send(result)),
            None => {
                if let (Err(error), Some(cluster)) = (result, weak.get()) {
                    cluster.notice(error.message);
                }
            }
        };
        let tell = Rc::new(tell);
        let (told, weak) = (tell.clone(), cluster.clone());
        let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
            let parts: Array = event.data().unchecked_into();
            let name = parts.get(0).as_string().unwrap_or_default();
            if name != CHANNEL {
                return channel::arrive(&name, &parts.get(1));
            }
            match serde_wasm_bindgen::from_value(parts.get(1)) {
                Ok(FromSimulation::Ready(mistakes)) => {
                    let cluster = weak.get();
                    if let Some(simulation) = cluster.as_ref().and_then(Cluster::simulation_if_any)
                    {
                        simulation.mistakes.replace(mistakes);
                    }
                    told(Ok(()));
                }
                Ok(FromSimulation::Moment(moment)) => {
                    if let Some(nodes) = weak.nodes() {
                        nodes.on_moment(*moment);
                    }
                }
                Ok(FromSimulation::Jumped(jump)) => {
                    if let Some(nodes) = weak.nodes() {
                        nodes.on_jump(*jump);
                    }
                }
                Ok(FromSimulation::Saved(saved)) => {
                    let cluster = weak.get();
                    let simulation = cluster.as_ref().and_then(Cluster::simulation_if_any);
                    if let Some(sender) = simulation.and_then(|it| it.saved.take()) {
                        // The caller may have given up.
                        drop(sender.send(saved));
                    }
                }
                Ok(FromSimulation::Refused(why)) => {
                    if let Some(cluster) = weak.get() {
                        cluster.notice(why);
                    }
                }
                Ok(FromSimulation::Failed(sentence)) => {
                    told(Err(ApiError::new(Code::Failed, sentence)))
                }
                Err(error) => told(Err(ApiError::new(Code::Protocol, error.to_string()))),
            }
        });
        let on_error = Closure::<dyn FnMut(ErrorEvent)>::new(move |event: ErrorEvent| {
            tell(Err(ApiError::new(Code::Failed, event.message())));
        });
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        let port = worker.clone();
        channel::lead_to(move |name, message| {
            port.post_message(&Array::of2(&name.into(), message))
        });
        let simulation = Self {
            worker,
            began_ms: clock::wall_ms(),
            moment: RefCell::default(),
            mistakes: RefCell::default(),
            saved: RefCell::default(),
            commands: Cell::default(),
            _on_message: on_message,
            _on_error: on_error,
        };
        Ok((simulation, receiver))
    }

    pub fn send(&self, word: &ToSimulation) -> Result<(), JsValue> {
        let word = word.serialize(&browser::channel::serializer())?;
        self.worker
            .post_message(&Array::of2(&CHANNEL.into(), &word))
    }
}

impl Cluster {
    /// The virtual time, if the cluster is simulated and has begun.
    pub fn moment(&self) -> Option<Moment> {
        let simulation = self.simulation_if_any();
        simulation.map(|it| it.moment.borrow().clone())
    }

    /// The virtual time in milliseconds at a Unix time, if the cluster is simulated.
    pub fn virtual_ms(&self, unix_ms: f64) -> Option<f64> {
        let simulation = self.simulation_if_any();
        simulation.map(|it| unix_ms - it.began_ms)
    }

    /// The bugs that can be planted into a simulated cluster.
    pub fn mistakes(&self) -> Vec<Mistake> {
        let simulation = self.simulation_if_any();
        simulation.map_or_else(Vec::new, |it| it.mistakes.borrow().clone())
    }

    /// Gives the simulation a command.
    ///
    /// # Errors
    /// `UNSUPPORTED` if the cluster isn't simulated.
    pub fn direct(&self, word: &ToSimulation) -> Result<(), ApiError> {
        let simulation = self.simulation()?;
        let failed = |e: JsValue| {
            ApiError::browser(
                "The simulation could not be told",
                browser::error::message(&e),
            )
        };
        simulation.commands.set(simulation.commands.get() + 1);
        simulation.send(word).map_err(failed)
    }

    /// Waits until the simulation runs and has carried out all commands.
    ///
    /// # Errors
    /// `TIMEOUT`.
    pub async fn settled(&self) -> Result<Moment, ApiError> {
        for _ in 0..SETTLED_LOOKS {
            if let Some(simulation) = self.simulation_if_any() {
                let moment = simulation.moment.borrow();
                if moment.run > 0 && moment.commands >= simulation.commands.get() {
                    return Ok(moment.clone());
                }
            }
            TimeoutFuture::new(SETTLED_LOOK_MS).await;
        }
        Err(ApiError::new(
            Code::Timeout,
            "The simulation does not answer.",
        ))
    }
}
