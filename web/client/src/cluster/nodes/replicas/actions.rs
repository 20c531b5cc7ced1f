//! Acts on nodes, in this tab or through the tab that hosts them.

use std::cell::Cell;

use futures_util::future::FutureExt;
use gloo_timers::callback::Timeout;
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use crate::cluster::nodes::Nodes;
use crate::cluster::nodes::revive::Death;
use crate::workers::hosting::Heard;
use browser::clock::{wall_ms, within};
use model::event::Occurrence;
use model::protocol::{Action, CommandResult, NodeCommand};
use model::{ApiError, Code};

/// How long to wait for a lock to be released, in milliseconds.
const RELEASE_MS: u32 = 500;
/// How often to check the locks once the host's death has been noticed.
const RELEASE_LOOKS: usize = 3;
/// Time between two checks if it hasn't, in milliseconds.
const RELEASE_LOOK_MS: u32 = 5;
/// How long a node may take to carry out a command, in milliseconds.
pub(super) const ACT_TIMEOUT_MS: f64 = 5_000.0;
/// How long to wait for the answer to a call after its node has ended, in milliseconds.
const LAST_WORD_MS: u32 = 500;
/// How often to check the locks for the end of a node, in milliseconds.
const END_LOOK_MS: u32 = 100;

impl Nodes {
    /// Makes a running node carry out a command.
    ///
    /// # Errors
    /// `NO_SUCH_NODE`, `NOT_RUNNING`, `TIMEOUT`, or the node's own error.
    pub async fn command(&self, id: u64, command: NodeCommand) -> Result<CommandResult, ApiError> {
        self.command_within(id, command, ACT_TIMEOUT_MS).await
    }

    pub(crate) async fn command_within(
        &self,
        id: u64,
        command: NodeCommand,
        timeout_ms: f64,
    ) -> Result<CommandResult, ApiError> {
        let done = self.act_within(id, Action::Do(command), timeout_ms);
        let done = within(done, timeout_ms as u32).await;
        done.unwrap_or_else(|| Err(ApiError::late(id)))
    }

    pub(crate) async fn act(&self, id: u64, action: Action) -> Result<CommandResult, ApiError> {
        self.act_within(id, action, ACT_TIMEOUT_MS).await
    }

    async fn act_within(
        &self,
        id: u64,
        action: Action,
        timeout_ms: f64,
    ) -> Result<CommandResult, ApiError> {
        self.joined().await?;
        self.check_listed(id)?;
        if self.is_host(id).await {
            return self.act_here(id, action).await;
        }
        self.look_at_locks().await;
        if !self.0.view.borrow().is_running(id) {
            return match self.0.hosting.has(id) {
                true => self.act_here(id, action).await,
                false => Err(ApiError::not_running(id)),
            };
        }
        let yielded = self.act_elsewhere(id, action, timeout_ms).await?;
        self.look_at_locks().await;
        Ok(yielded)
    }

    /// Acts on a node that another tab hosts.
    ///
    /// # Errors
    /// `NOT_RUNNING` as soon as the node ends; `TIMEOUT`; or the other tab's error.
    pub(super) async fn act_elsewhere(
        &self,
        id: u64,
        action: Action,
        timeout_ms: f64,
    ) -> Result<CommandResult, ApiError> {
        let joined = self.joined().await?;
        let death = self.death_of(id);
        let has_ended = Cell::new(false);
        let ended = async {
            self.await_end(id, death).await;
            // The call may have been meant to end it. Then the answer is on its way.
            TimeoutFuture::new(LAST_WORD_MS).await;
            has_ended.set(true);
        };
        let tabs = &joined.tabs;
        let answer = tabs.call_within(id, action, timeout_ms as u32, ended).await;
        match action {
            Action::Stop | Action::Crash if has_ended.get() => Ok(CommandResult::Nothing),
            _ => answer,
        }
    }

    /// Waits until a node's host has ended.
    async fn await_end(&self, id: u64, mut death: Option<Death>) {
        while self.0.view.borrow().is_running(id) {
            match &mut death {
                // It may already run again in another tab.
                Some(death) => {
                    if within(death, END_LOOK_MS).await.is_some() {
                        return;
                    }
                }
                None => TimeoutFuture::new(END_LOOK_MS).await,
            }
            self.look_at_locks().await;
        }
    }

    /// Acts on a node that this tab hosts.
    pub(crate) async fn act_here(
        &self,
        id: u64,
        action: Action,
    ) -> Result<CommandResult, ApiError> {
        let hosting = &self.0.hosting;
        let done = match action {
            Action::Do(command) => return hosting.perform(id, command).await,
            Action::HandOver if hosting.is_explicit(id) => Err(ApiError::new(
                Code::HostedElsewhere,
                format!("Node {id} runs in another tab that was opened for it."),
            )),
            // Only a simulation gets this.
            Action::Start => Err(ApiError::already_running(id)),
            Action::Stop | Action::HandOver => {
                let death = self.death_of(id);
                hosting.stop(id).await?;
                self.await_release(id, death).await;
                Ok(())
            }
            Action::Crash => {
                let death = self.death_of(id);
                if !hosting.terminate(id) {
                    return Err(ApiError::not_running(id));
                }
                self.on_worker(Heard::Ended(id));
                self.report(id, Occurrence::Crashed);
                self.await_release(id, death).await;
                Ok(())
            }
            Action::Pause { ms } => {
                hosting.pause(id).await?;
                if let Some(ms) = ms {
                    let me = self.clone();
                    let resume = move || {
                        spawn_local(async move {
                            // It may have ended in the meantime.
                            drop(me.act_here(id, Action::Resume).await);
                        });
                    };
                    let timer = Timeout::new(ms.clamp(0.0, 86_400_000.0) as u32, resume);
                    hosting.resume_by(id, Some(timer));
                }
                Ok(())
            }
            Action::Resume => hosting.resume(id).await,
            Action::Sync => {
                let (faults, live) = (self.faults(), self.settings().live());
                hosting.inform_one(id, &faults, live).await
            }
        };
        done.map(|()| CommandResult::Nothing)
    }

    /// Waits until the browser has released the locks of a node that has ended, so that it can be started
    /// again at once. It doesn't wait long, because another tab may have been queueing for them.
    pub(super) async fn await_release(&self, id: u64, death: Option<Death>) {
        let deadline = wall_ms() + f64::from(RELEASE_MS);
        let mut looks = None;
        if let Some(death) = death {
            let _in_time: Option<()> = within(death.map(|_| ()), RELEASE_MS).await;
            looks = Some(RELEASE_LOOKS);
        }
        // The browser releases the node's own lock together with the one that signals the death, but not
        // at the same instant. By then, another host may hold it.
        while looks != Some(0) && wall_ms() < deadline {
            self.look_at_locks().await;
            if !self.0.view.borrow().is_running(id) {
                return;
            }
            match &mut looks {
                Some(left) => *left -= 1,
                // This tab didn't know of that host yet.
                None => TimeoutFuture::new(RELEASE_LOOK_MS).await,
            }
        }
    }
}
