//! Hosts [changes of members](model::cluster::membership), and carries out what they decide.
//!
//! `lock.rs` lets one tab at a time do that, and `disks.rs` creates and wipes the disks of members.

mod disks;
mod lock;

use std::cell::{Cell, RefCell};

use futures_util::future::{FutureExt, select_all};
use futures_util::lock::Mutex;
use gloo_timers::future::TimeoutFuture;
use tabraft::client::Operation;
use tabraft::wire::{Answer, Ask, Read};

use self::lock::LockGuard;
use super::nodes::Nodes;
use super::peers::Peers;
use browser::clock::within;
use browser::deadline::call_clock_ms;
use model::api::notice::Cause;
use model::cluster::membership::{
    Change, Context, Goal, Input, Output, TIME_LIMIT, TIMEOUT_MS, Unfinished,
};
use model::protocol::messages::{NodeCall, NodeCommand};
use model::recording::event::Occurrence;
use model::tab::Command;
use model::{ApiError, Code};
use storage::registry;

pub struct Members {
    peers: &'static Peers,
    nodes: &'static Nodes,
    unfinished: RefCell<Unfinished>,
    /// Held by the one change of this tab that has the membership lock, or has requested it.
    turn: Mutex<()>,
    /// What that change does.
    purpose: Cell<&'static str>,
    /// How often [`Members::cancel`] was called.
    cancellations: Cell<u64>,
}

impl Members {
    pub(super) fn new(peers: &'static Peers, nodes: &'static Nodes) -> Self {
        Self {
            peers,
            nodes,
            unfinished: RefCell::default(),
            turn: Mutex::default(),
            purpose: Cell::default(),
            cancellations: Cell::default(),
        }
    }

    /// Ends the changes that are under way, because a simulation has begun another run.
    pub(crate) fn cancel(&self) {
        self.cancellations.update(|count| count + 1);
    }

    /// Returns the node that the change was about. If it fails, the same call continues it.
    pub(crate) async fn change(&self, goal: Goal) -> Result<u64, ApiError> {
        self.change_within(goal, self.default_timeout_ms()).await
    }

    pub fn default_timeout_ms(&self) -> f64 {
        self.peers.time_limit_ms(TIME_LIMIT)
    }

    pub(crate) async fn change_within(&self, goal: Goal, timeout_ms: f64) -> Result<u64, ApiError> {
        if let Goal::Add { .. } | Goal::Promote(_) | Goal::Remove(_) | Goal::Replace(_) = goal {
            self.peers.backend.check_change_of_members()?;
        }
        let mut change = Change::new(goal, call_clock_ms(), timeout_ms);
        let (mut input, mut lock) = (Input::Ok, None);
        let cancellations = self.cancellations.get();
        while self.cancellations.get() == cancellations {
            // A page closes when its cluster starts over.
            self.peers.connected().await?;
            let election_timeout_ms = self.peers.election_timeout_ms();
            let output = change.handle(
                &mut Context {
                    now_ms: call_clock_ms(),
                    election_timeout_ms,
                    cluster: &self.peers.state(),
                    unfinished: &mut self.unfinished.borrow_mut(),
                },
                input,
            );
            if let Output::Done(result) = output {
                return result;
            }
            input = self
                .perform(output, &mut lock)
                .await
                .unwrap_or_else(Input::Failed);
        }
        let sentence = "The simulation began another run, which ended this membership change.";
        Err(ApiError::new(Code::Jumped, sentence))
    }

    async fn perform<'a>(
        &'a self,
        output: Output,
        lock: &mut Option<LockGuard<'a>>,
    ) -> Result<Input, ApiError> {
        let (peers, cluster) = (self.peers, &self.peers.page.name);
        let ask =
            |node, ask, timeout_ms| peers.request(Operation::Other(ask), Some(node), timeout_ms);
        match output {
            Output::Refresh => peers.refresh().await?,
            Output::QueryLocks => peers.query_locks().await,
            Output::AwaitEnd { id, timeout_ms } => {
                let has_ended = || !peers.state().is_running(id);
                peers.page.updates.wait_until(timeout_ms, has_ended).await;
            }
            Output::Sleep { ms } => TimeoutFuture::new(ms).await,
            Output::Lock {
                purpose,
                timeout_ms,
            } => {
                *lock = Some(self.lock(purpose, timeout_ms).await?);
                peers.read_record().await;
            }
            Output::Unlock | Output::Done(_) => *lock = None,
            Output::Confirm { leader, timeout_ms } => {
                ask(leader, empty_read(), timeout_ms).await?;
                if let Answer::Status(report) = ask(leader, Ask::Status, timeout_ms).await? {
                    if peers.state().record.archive.is_some() {
                        peers.read_record().await;
                    }
                    return Ok(Input::Confirmed(report));
                }
            }
            Output::Probe {
                nodes,
                needed,
                timeout_ms,
            } => {
                let read =
                    |id| ask(id, empty_read(), timeout_ms).map(move |answer| answer.map(|_| id));
                let mut reads: Vec<_> = nodes.into_iter().map(read).map(Box::pin).collect();
                let mut reached = Vec::new();
                while reached.len() < needed && !reads.is_empty() {
                    let (answered, _, rest) = select_all(reads).await;
                    reached.extend(answered);
                    reads = rest;
                }
                return Ok(Input::Reached(reached));
            }
            Output::Propose {
                leader,
                changes,
                timeout_ms,
            } => _ = ask(leader, Ask::ChangeMembership(changes), timeout_ms).await?,
            Output::Transfer {
                leader,
                to,
                timeout_ms,
            } => {
                _ = self
                    .nodes
                    .command(leader, NodeCommand::Transfer(to), timeout_ms as u32)
                    .await?
            }
            Output::Reserve(id) => {
                return Ok(Input::Reserved(registry::reserve(cluster, id).await?));
            }
            Output::Create(id) => self.start_in_time(id, self.create(id)).await?,
            Output::Start(id) => self.start_in_time(id, self.nodes.start(id)).await?,
            Output::Stop(id) => {
                if let Err(error) = self.nodes.call(id, NodeCall::Stop).await
                    && !matches!(error.code, Code::NotRunning | Code::Removed)
                {
                    peers.page.notices.add(
                        Cause::Error(error.code),
                        &format!(
                            "Node {id} was removed but is still running. {}",
                            error.message
                        ),
                    );
                }
            }
            Output::Wipe(id) => self.erase(id).await?,
            Output::RecordJoined(id) => peers.record_joined(id).await?,
            Output::RecordRemoved { id, index } => {
                if registry::find(cluster)
                    .await?
                    .is_some_and(|record| record.members.contains(&id))
                {
                    registry::mark_removed(cluster, id, index).await?;
                }
                peers.record_changed().await;
            }
        }
        Ok(Input::Ok)
    }

    /// A disk or a network that hangs must not keep the lock from other tabs and devices.
    async fn start_in_time(
        &self,
        id: u64,
        start: impl Future<Output = Result<(), ApiError>>,
    ) -> Result<(), ApiError> {
        within(start, TIMEOUT_MS as u32).await.unwrap_or_else(|| {
            self.peers.tab.tell(Command::Abandon(id));
            let sentence = format!("Node {id} did not start in time.");
            Err(ApiError::new(Code::Timeout, sentence))
        })
    }

    /// Records the removal of a node that is no longer a member. A failure becomes an event.
    pub(super) async fn record_removal(&self, id: u64, timeout_ms: f64) {
        if let Err(error) = self
            .change_within(Goal::RecordRemoval(id), timeout_ms)
            .await
        {
            self.peers.report(id, Occurrence::Problem(error));
        }
    }
}

/// Only a node that is in contact with a leader and its majority answers this.
fn empty_read() -> Ask {
    Ask::Scan {
        prefix: String::new(),
        limit: 0,
        read: Read::Linearizable,
    }
}
