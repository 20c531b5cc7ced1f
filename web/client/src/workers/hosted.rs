//! One worker of this tab, and the callers that wait for its answers.

use std::collections::BTreeMap;

use futures_channel::oneshot;
use gloo_timers::callback::Timeout;
use wasm_bindgen::prelude::*;
use web_sys::{ErrorEvent, MessageEvent, Worker};

use super::post;
use model::ApiError;
use model::protocol::{Assignment, CommandResult, NodeCommand, ToWorker};

pub type Answer = Result<(), ApiError>;
pub type Done = Result<CommandResult, ApiError>;

/// The message from a worker that a caller is waiting for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Expected {
    Started,
    Stopped,
    Paused,
    Resumed,
    FaultsSet,
}

pub struct Hosted {
    pub worker: Worker,
    pub assignment: Assignment,
    /// Whether it runs, as opposed to starting or waiting.
    pub runs: bool,
    /// Whether it is queueing for the node's lock.
    pub waits: bool,
    /// Whether this tab was opened for it. Then it isn't handed over.
    pub explicit: bool,
    /// Whether its links or settings have changed since it was started.
    pub outdated: bool,
    /// Ends a pause that was given a length.
    pub resumes: Option<Timeout>,
    pub expected: Vec<(Expected, oneshot::Sender<Answer>)>,
    pub commands: BTreeMap<u64, oneshot::Sender<Done>>,
    pub next_command: u64,
    pub _on_message: Closure<dyn FnMut(MessageEvent)>,
    pub _on_error: Closure<dyn FnMut(ErrorEvent)>,
}

/// The worker's future answers to new links and to new settings.
type Informed = (oneshot::Receiver<Answer>, oneshot::Receiver<Done>);

impl Hosted {
    /// Sends the worker a message that it will answer.
    ///
    /// # Errors
    /// The browser's.
    pub fn tell(
        &mut self,
        word: &ToWorker,
        expected: Expected,
    ) -> Result<oneshot::Receiver<Answer>, ApiError> {
        post(&self.worker, word)?;
        let (sender, receiver) = oneshot::channel();
        self.expected.push((expected, sender));
        Ok(receiver)
    }

    /// Makes the node carry out a command.
    ///
    /// # Errors
    /// The browser's.
    pub fn perform(&mut self, command: NodeCommand) -> Result<oneshot::Receiver<Done>, ApiError> {
        let call = self.next_command;
        self.next_command += 1;
        post(&self.worker, &ToWorker::Do { call, command })?;
        let (sender, receiver) = oneshot::channel();
        // Drop callers that have given up, because the answer may never come.
        self.commands.retain(|_, waiting| !waiting.is_canceled());
        self.commands.insert(call, sender);
        Ok(receiver)
    }

    /// Sends a running worker the links and settings of its assignment.
    ///
    /// # Errors
    /// The browser's.
    pub fn inform(&mut self) -> Result<Informed, ApiError> {
        let faults = ToWorker::Faults(self.assignment.faults.clone());
        Ok((
            self.tell(&faults, Expected::FaultsSet)?,
            self.perform(NodeCommand::Configure(self.assignment.live))?,
        ))
    }

    /// Ends the worker, and gives `answer` to everything that was waiting for it.
    pub fn end(&mut self, answer: &Answer) {
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
        // The callers may have given up.
        for (_, waiting) in self.expected.drain(..) {
            drop(waiting.send(answer.clone()));
        }
        for waiting in std::mem::take(&mut self.commands).into_values() {
            drop(waiting.send(answer.clone().map(|()| CommandResult::Nothing)));
        }
    }
}
