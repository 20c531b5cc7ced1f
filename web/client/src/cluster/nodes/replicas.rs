//! Starts, stops and pauses nodes, whichever tab hosts them.
//!
//! - [`actions`] has the host carry these calls out, and other commands.
//! - [`inform`] passes changed links and settings on.
//! - [`open_tab`] moves a node to a tab of its own.

mod actions;
mod inform;
mod open_tab;

use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use super::Nodes;
use crate::workers::hosting::Heard;
use browser::clock::wall_ms;
use model::event::Occurrence;
use model::protocol::{Action, Assignment, Word};
use model::{ApiError, Code, State, Update};
use storage::registry;

/// How often to check whether a node that is being stopped has ended, in milliseconds.
const STOPPING_LOOK_MS: u32 = 10;
/// How long to wait for that, in milliseconds. A tab that was opened for a stopped node runs it all the same.
const STOPPING_MS: f64 = 1_000.0;

impl Nodes {
    /// Starts a node in this tab. If it was stopped on purpose, this undoes that.
    pub async fn start(&self, id: u64) -> Result<(), ApiError> {
        self.joined().await?;
        self.check_listed(id)?;
        if self.0.view.borrow().record().removed.contains(&id) {
            return Err(ApiError::removed(id));
        }
        self.look_at_locks().await;
        let deadline = wall_ms() + STOPPING_MS;
        while self.is_stopping(id) && wall_ms() < deadline {
            TimeoutFuture::new(STOPPING_LOOK_MS).await;
            self.look_at_locks().await;
        }
        if self.0.view.borrow().is_running(id) || self.0.hosting.has(id) {
            let is_paused = self
                .check_reacts(id)
                .is_err_and(|error| error.code == Code::Paused);
            return match is_paused {
                true => Err(ApiError::new(
                    Code::AlreadyRunning,
                    ApiError::paused(id).message,
                )),
                false if self.recovers(id).await? => Ok(()),
                false => Err(ApiError::already_running(id)),
            };
        }
        self.0.view.borrow_mut().forget_failure(id);
        if let Some(started) = self.kind().delegate("start", id) {
            return started.await;
        }
        self.host(id, false, false).await?;
        // Only after it runs here. Otherwise another tab would revive it as soon as it hears of this.
        self.mark_stopped(id, false).await
    }

    /// Whether a node still runs that any tab is stopping. It is marked before it ends.
    fn is_stopping(&self, id: u64) -> bool {
        let view = self.0.view.borrow();
        view.is_running(id) && view.record().stopped.contains(&id)
    }

    /// Stops a node cleanly: a leader hands over first. It doesn't start again by itself.
    pub async fn stop(&self, id: u64) -> Result<(), ApiError> {
        self.joined().await?;
        self.check_listed(id)?;
        // Before it ends, so that no tab mistakes this for a crash.
        self.mark_stopped(id, true).await?;
        let stopped = self.act(id, Action::Stop).await;
        if stopped.is_err() && self.0.view.borrow().is_running(id) {
            self.mark_stopped(id, false).await?;
        }
        stopped.map(drop)
    }

    async fn mark_stopped(&self, id: u64, is_stopped: bool) -> Result<(), ApiError> {
        let is_news = self.0.view.borrow().record().stopped.contains(&id) != is_stopped;
        if is_news {
            registry::mark_stopped(self.name(), id, is_stopped).await?;
        }
        self.0.view.borrow_mut().mark_stopped(id, is_stopped);
        if let Some(joined) = self.0.joined.get() {
            joined.tabs.say(Word::Purpose {
                node: id,
                stopped: is_stopped,
            });
        }
        if is_news {
            self.tell_record().await;
        }
        self.tell(Update::Status);
        Ok(())
    }

    /// Terminates a node's worker without flushing anything.
    pub async fn crash(&self, id: u64) -> Result<(), ApiError> {
        self.act(id, Action::Crash).await.map(drop)
    }

    /// Makes a node stop reacting, for a while or until it is resumed.
    pub async fn pause(&self, id: u64, ms: Option<f64>) -> Result<(), ApiError> {
        self.act(id, Action::Pause { ms }).await.map(drop)
    }

    pub async fn resume(&self, id: u64) -> Result<(), ApiError> {
        self.act(id, Action::Resume).await.map(drop)
    }

    /// Whether a node runs and reacts.
    ///
    /// # Errors
    /// `NOT_RUNNING`, `PAUSED`.
    pub(crate) fn check_reacts(&self, id: u64) -> Result<(), ApiError> {
        let status = self.status();
        match status.nodes.iter().find(|node| node.id == id) {
            Some(node) if node.state == State::Running => Ok(()),
            Some(node) if node.problem_code == Code::TabAsleep.name() => {
                Err(ApiError::new(Code::TabAsleep, node.problem.clone()))
            }
            Some(node) if node.state == State::Paused => Err(ApiError::paused(id)),
            Some(_) => Err(ApiError::not_running(id)),
            None => Err(ApiError::no_such_node(id)),
        }
    }

    /// Restarts a node from its disk after it was frozen for too long.
    pub(crate) fn reopen(&self, id: u64, ms: f64) {
        let explicit = self.0.hosting.is_explicit(id);
        let death = self.death_of(id);
        if !self.0.hosting.terminate(id) {
            return;
        }
        self.on_worker(Heard::Ended(id));
        self.report(id, Occurrence::Overslept { ms });
        let me = self.clone();
        spawn_local(async move {
            me.await_release(id, death).await;
            match me.host(id, false, explicit).await {
                // Another tab was faster.
                Err(error) if error.code == Code::AlreadyRunning => {}
                Err(error) => {
                    me.notice(format!("Node {id} could not be started. {}", error.message))
                }
                Ok(()) => {}
            }
        });
    }

    /// Hosts a node in this tab; `explicit` if the tab was opened for it.
    pub(crate) async fn host(&self, id: u64, wait: bool, explicit: bool) -> Result<(), ApiError> {
        if self.simulation_if_any().is_some() {
            return self.start_simulated(id).await;
        }
        let mut assignment = self.assignment(id).ok_or_else(ApiError::wrong_answer)?;
        assignment.wait = wait;
        self.0.hosting.start(assignment, explicit).await
    }

    /// What a worker of this tab needs to know to host a node. The worker doesn't wait if another host has
    /// it. `None` until this tab has joined the cluster.
    pub(crate) fn assignment(&self, id: u64) -> Option<Assignment> {
        let joined = self.0.joined.get()?;
        let settings = self.settings();
        Some(Assignment {
            cluster: settings.cluster.clone(),
            identity: format!("{:016x}", joined.identity),
            node: id,
            tab: joined.tabs.tab.clone(),
            durability: settings.durability,
            tick_ms: settings.tick_ms as u32,
            live: settings.live(),
            shared_store: self.offers().disks,
            faults: self.faults(),
            wait: false,
        })
    }
}
