//! The nodes that this tab hosts, each in its own worker.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use futures_channel::oneshot;
use futures_util::future::join_all;
use gloo_timers::callback::Timeout;
use js_sys::Reflect;
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::*;
use web_sys::{ErrorEvent, MessageEvent, Worker};

use super::hosted::{Answer, Done, Expected, Hosted};
use super::spare::Spare;
use super::{post, spawn};
use model::change::Live;
use model::protocol::{Assignment, BUILD, FromWorker, NodeCommand, ToWorker};
use model::{ApiError, Code, FaultyLink};

/// What workers report to the cluster's handle.
#[derive(Clone, Debug)]
pub enum Heard {
    Started(u64),
    Waiting(u64),
    /// Stopped cleanly, or never started because another tab hosts it.
    Ended(u64),
    Failed(u64, ApiError),
    /// It was frozen for this many milliseconds, so long that it must be restarted.
    Overslept(u64, f64),
    /// The spare worker has taken over this node: [`Hosting::adopt`] it or dismiss the worker.
    Took(u64),
}

type Listener = Rc<dyn Fn(Heard)>;

#[derive(Clone)]
pub struct Hosting {
    pub(crate) spare: Rc<RefCell<Option<Spare>>>,
    pub(crate) hosted: Rc<RefCell<BTreeMap<u64, Hosted>>>,
    /// Set when no more workers may be started.
    pub(crate) ended: Rc<Cell<bool>>,
    pub(crate) listener: Listener,
}

impl Hosting {
    pub fn new(listener: Listener) -> Self {
        Self {
            spare: Rc::default(),
            hosted: Rc::default(),
            ended: Rc::default(),
            listener,
        }
    }

    /// Whether this tab has a worker for a node, even if the node doesn't run yet.
    pub fn has(&self, id: u64) -> bool {
        self.hosted.borrow().contains_key(&id)
    }

    pub fn runs(&self, id: u64) -> bool {
        self.hosted.borrow().get(&id).is_some_and(|h| h.runs)
    }

    pub fn waits(&self, id: u64) -> bool {
        self.hosted.borrow().get(&id).is_some_and(|h| h.waits)
    }

    pub fn is_explicit(&self, id: u64) -> bool {
        self.hosted.borrow().get(&id).is_some_and(|h| h.explicit)
    }

    pub fn running(&self) -> Vec<u64> {
        let hosted = self.hosted.borrow();
        hosted
            .iter()
            .filter(|(_, h)| h.runs)
            .map(|(id, _)| *id)
            .collect()
    }

    /// Starts a worker for a node and waits until the node runs.
    ///
    /// # Errors
    /// `ALREADY_RUNNING` here or elsewhere; or why it can't run.
    pub async fn start(&self, assignment: Assignment, explicit: bool) -> Answer {
        let id = assignment.node;
        if self.ended.get() {
            return Err(ApiError::new(Code::Reset, "Everything is being deleted."));
        }
        if self.has(id) {
            return Err(ApiError::already_running(id));
        }
        let worker = spawn().map_err(|error| {
            ApiError::browser(
                "No worker could be started",
                browser::error::message(&error),
            )
        })?;
        self.install(worker, assignment, explicit);
        self.started(id).await
    }

    /// Waits until a node runs whose worker was started here.
    ///
    /// # Errors
    /// As [`Hosting::start`].
    pub async fn started(&self, id: u64) -> Answer {
        let (sender, receiver) = oneshot::channel();
        if let Some(hosted) = self.hosted.borrow_mut().get_mut(&id) {
            hosted.expected.push((Expected::Started, sender));
        }
        settle(receiver, id).await
    }

    pub(crate) fn install(&self, worker: Worker, assignment: Assignment, explicit: bool) {
        let id = assignment.node;
        let me = self.clone();
        let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
            match serde_wasm_bindgen::from_value(event.data()) {
                Ok(word) => me.hear(id, word),
                Err(error) => me.fail(id, ApiError::new(Code::Protocol, error.to_string())),
            }
        });
        let me = self.clone();
        let on_error = Closure::<dyn FnMut(ErrorEvent)>::new(move |event: ErrorEvent| {
            // If the program can't be loaded, the event has no message at all, not even an empty one.
            let message = Reflect::get(&event, &"message".into());
            let message = message.ok().and_then(|it| it.as_string());
            let message = message.unwrap_or_default();
            let sentence = if message.is_empty() {
                "The worker's program could not be loaded.".to_owned()
            } else {
                format!("The worker failed: {message}")
            };
            me.fail(id, ApiError::new(Code::Panic, sentence));
        });
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        self.hosted.borrow_mut().insert(
            id,
            Hosted {
                worker,
                assignment,
                runs: false,
                waits: false,
                explicit,
                outdated: false,
                resumes: None,
                expected: Vec::new(),
                commands: BTreeMap::new(),
                next_command: 1,
                _on_message: on_message,
                _on_error: on_error,
            },
        );
    }

    /// # Errors
    /// `NOT_RUNNING`, or why it failed while stopping.
    pub async fn stop(&self, id: u64) -> Answer {
        self.tell(id, &ToWorker::Stop, Expected::Stopped).await
    }

    /// # Errors
    /// As [`Hosting::stop`].
    pub async fn pause(&self, id: u64) -> Answer {
        self.resume_by(id, None);
        self.tell(id, &ToWorker::Pause, Expected::Paused).await
    }

    /// Sets the timer that ends the node's pause, in place of an earlier one.
    pub fn resume_by(&self, id: u64, timer: Option<Timeout>) {
        if let Some(hosted) = self.hosted.borrow_mut().get_mut(&id) {
            hosted.resumes = timer;
        }
    }

    /// # Errors
    /// As [`Hosting::stop`].
    pub async fn resume(&self, id: u64) -> Answer {
        self.resume_by(id, None);
        self.tell(id, &ToWorker::Resume, Expected::Resumed).await
    }

    /// Makes a node campaign without waiting for its election timeout.
    ///
    /// # Errors
    /// The browser's.
    pub fn campaign(&self, id: u64) -> Answer {
        match self.hosted.borrow().get(&id) {
            Some(hosted) => post(&hosted.worker, &ToWorker::Campaign),
            None => Err(ApiError::not_running(id)),
        }
    }

    /// Sends all workers the current links and settings, and waits until they know. A worker that is starting
    /// gets them once it has started. One that ends doesn't need them.
    ///
    /// # Errors
    /// The browser's. All other workers still get them.
    pub async fn inform(&self, faults: &[FaultyLink], live: Live) -> Answer {
        let ids: Vec<u64> = self.hosted.borrow().keys().copied().collect();
        let told = ids.into_iter().map(|id| self.inform_one(id, faults, live));
        join_all(told).await.into_iter().collect()
    }

    /// Like [`Hosting::inform`], for one node.
    ///
    /// # Errors
    /// The browser's.
    pub async fn inform_one(&self, id: u64, faults: &[FaultyLink], live: Live) -> Answer {
        let told = {
            let mut hosted = self.hosted.borrow_mut();
            let Some(hosted) = hosted.get_mut(&id) else {
                return Ok(());
            };
            hosted.assignment.faults = faults.to_vec();
            hosted.assignment.live = live;
            hosted.outdated = !hosted.runs;
            match hosted.runs {
                true => Some((hosted.worker.clone(), hosted.inform()?)),
                false => None,
            }
        };
        let Some((worker, (faults, settings))) = told else {
            return Ok(());
        };
        let (faults, settings) = (settle(faults, id).await, settle(settings, id).await);
        match faults.and(settings.map(drop)) {
            Err(_) if !self.is_hosted_by(id, &worker) => Ok(()),
            known => known,
        }
    }

    fn is_hosted_by(&self, id: u64, worker: &Worker) -> bool {
        let hosted = self.hosted.borrow();
        hosted.get(&id).is_some_and(|it| it.worker == *worker)
    }

    /// Makes a node carry out a command.
    ///
    /// # Errors
    /// `NOT_RUNNING`, also if it ends in the meantime; or the node's own error.
    pub async fn perform(&self, id: u64, command: NodeCommand) -> Done {
        let done = self.with_running(id, |hosted| hosted.perform(command))?;
        settle(done, id).await
    }

    /// Ends a worker as if it had crashed. Nothing is flushed, and leadership isn't handed over.
    pub fn terminate(&self, id: u64) -> bool {
        let hosted = self.hosted.borrow_mut().remove(&id);
        let Some(mut hosted) = hosted else {
            return false;
        };
        hosted.end(&Err(ApiError::not_running(id)));
        // Drop it one turn later, because one of its own callbacks may be running.
        wasm_bindgen_futures::spawn_local(async move { drop(hosted) });
        true
    }

    /// Ends all workers as if they had crashed, and starts no more.
    pub fn end(&self) {
        self.ended.set(true);
        self.dismiss_spare();
        let ids: Vec<u64> = self.hosted.borrow().keys().copied().collect();
        for id in ids {
            self.terminate(id);
        }
    }

    async fn tell(&self, id: u64, word: &ToWorker, expected: Expected) -> Answer {
        let told = self.with_running(id, |hosted| hosted.tell(word, expected))?;
        settle(told, id).await
    }

    fn with_running<T>(
        &self,
        id: u64,
        act: impl FnOnce(&mut Hosted) -> Result<T, ApiError>,
    ) -> Result<T, ApiError> {
        let mut hosted = self.hosted.borrow_mut();
        let hosted = hosted.get_mut(&id).filter(|hosted| hosted.runs);
        act(hosted.ok_or_else(|| ApiError::not_running(id))?)
    }

    fn hear(&self, id: u64, word: FromWorker) {
        match word {
            FromWorker::Ready { build } if build != BUILD => self.fail(
                id,
                ApiError::new(
                    Code::Protocol,
                    format!("The worker is from another build ({build}) than the page ({BUILD}). Reload the page."),
                ),
            ),
            FromWorker::Ready { .. } => self.begin(id),
            FromWorker::Waiting => {
                if let Some(hosted) = self.hosted.borrow_mut().get_mut(&id) {
                    hosted.waits = true;
                }
                (self.listener)(Heard::Waiting(id));
            }
            // Only a spare worker sends this.
            FromWorker::Took { .. } => {}
            FromWorker::HostedElsewhere => self.close(id, &Err(ApiError::already_running(id)), Heard::Ended(id)),
            FromWorker::Started => self.on_started(id),
            FromWorker::Did { call, result } => {
                let waiting = self.hosted.borrow_mut().get_mut(&id).and_then(|h| h.commands.remove(&call));
                if let Some(waiting) = waiting {
                    // The caller may have given up.
                    drop(waiting.send(result.map_err(ApiError::of_parts)));
                }
            }
            FromWorker::Overslept { ms } => (self.listener)(Heard::Overslept(id, ms)),
            FromWorker::FaultsSet => self.resolve(id, Expected::FaultsSet),
            FromWorker::Paused => self.resolve(id, Expected::Paused),
            FromWorker::Resumed => self.resolve(id, Expected::Resumed),
            FromWorker::Stopped => {
                self.resolve(id, Expected::Stopped);
                self.close(id, &Err(ApiError::not_running(id)), Heard::Ended(id));
            }
            FromWorker::Failed { code, message } => {
                self.fail(id, ApiError::new(Code::named(&code), message));
            }
        }
    }

    /// Tells a worker that is ready which node to host.
    fn begin(&self, id: u64) {
        let mut hosted = self.hosted.borrow_mut();
        let posted = hosted.get_mut(&id).map_or(Ok(()), |hosted| {
            hosted.outdated = false;
            let assignment = Box::new(hosted.assignment.clone());
            post(&hosted.worker, &ToWorker::Host(assignment))
        });
        drop(hosted);
        if let Err(error) = posted {
            self.fail(id, error);
        }
    }

    fn on_started(&self, id: u64) {
        let mut informed = Ok(());
        if let Some(hosted) = self.hosted.borrow_mut().get_mut(&id) {
            hosted.runs = true;
            hosted.waits = false;
            if std::mem::take(&mut hosted.outdated) {
                // Send them at once, before anything newer. The answers aren't needed.
                informed = hosted.inform().map(drop);
            }
        }
        if let Err(error) = informed {
            return self.fail(id, error);
        }
        (self.listener)(Heard::Started(id));
        self.resolve(id, Expected::Started);
    }

    fn resolve(&self, id: u64, what: Expected) {
        let mut hosted = self.hosted.borrow_mut();
        let Some(hosted) = hosted.get_mut(&id) else {
            return;
        };
        // The oldest one of this kind, because a worker answers in order.
        if let Some(at) = hosted.expected.iter().position(|(e, _)| *e == what) {
            let (_, waiting) = hosted.expected.remove(at);
            drop(waiting.send(Ok(())));
        }
    }

    fn fail(&self, id: u64, error: ApiError) {
        self.close(id, &Err(error.clone()), Heard::Failed(id, error));
    }

    fn close(&self, id: u64, answer: &Answer, heard: Heard) {
        let Some(mut hosted) = self.hosted.borrow_mut().remove(&id) else {
            return;
        };
        hosted.end(answer);
        wasm_bindgen_futures::spawn_local(async move { drop(hosted) });
        (self.listener)(heard);
    }
}

async fn settle<T>(
    receiver: oneshot::Receiver<Result<T, ApiError>>,
    id: u64,
) -> Result<T, ApiError> {
    receiver
        .await
        .unwrap_or_else(|_| Err(ApiError::not_running(id)))
}
