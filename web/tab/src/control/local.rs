//! The nodes that this tab hosts.

use futures_channel::oneshot;
use gloo_timers::callback::Timeout;
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use super::deaths::{Death, Deaths};
use super::peers::Peers;
use crate::page::{address, reload, window};
use crate::workers::{End, Phase, Workers};
use browser::clock::within;
use browser::running_time::running_ms;
use model::api::notice::Cause;
use model::protocol::messages::{Action, Assignment, CommandResult, Reply, TabMessage, WorkerCall};
use model::recording::event::Occurrence;
use model::recording::point::Ending;
use model::settings::Hosting;
use model::{ApiError, Code};

/// How long to wait for the locks of a node that has ended, in milliseconds.
const RELEASE_MS: u32 = 500;
/// How often to query them once its death has been noticed, or after how long if it hasn't.
const RELEASE_QUERIES: usize = 3;
const RELEASE_POLL_MS: u32 = 5;
/// How often to check whether another tab has taken a node that was handed over, and at what interval in milliseconds.
const TAKEN_QUERIES: usize = 20;
const TAKEN_POLL_MS: u32 = 500;
/// How long a node that is starting may delay a call, in milliseconds.
const STARTING_MS: u32 = 1_000;

/// Returns an action's reply, or fails after the time limit. The action is finished even then.
pub(super) async fn reply_within(
    id: u64,
    action: impl Future<Output = Reply> + 'static,
    timeout_ms: u32,
) -> Reply {
    let (sender, receiver) = oneshot::channel();
    spawn_local(async move { _ = sender.send(action.await) });
    let reply = within(receiver, timeout_ms).await.and_then(Result::ok);
    reply.unwrap_or_else(|| Err(ApiError::late(id)))
}

pub(crate) struct LocalNodes {
    peers: &'static Peers,
    pub workers: Workers,
    pub(super) deaths: Deaths,
}

impl LocalNodes {
    pub(super) fn new(peers: &'static Peers) -> Self {
        Self {
            peers,
            workers: Workers::default(),
            deaths: Deaths::default(),
        }
    }

    /// Hosts a node, unless another tab does. It is `pinned` if this tab was opened for it.
    pub async fn start(&'static self, id: u64, pinned: bool) -> Result<(), ApiError> {
        if self.peers.page.capabilities.time {
            self.peers
                .connected()
                .await?
                .tabs
                .call(id, Action::Start)
                .await?;
            self.peers.query_locks().await;
            return Ok(());
        }
        self.workers.start(self.assignment(id)?, pinned).await
    }

    /// The same, but a failure becomes a notice.
    pub async fn try_start(&'static self, id: u64, pinned: bool) {
        if let Err(error) = self.start(id, pinned).await
            && error.code != Code::AlreadyRunning
        {
            self.show_start_error(id, &error);
        }
    }

    pub fn show_start_error(&self, id: u64, error: &ApiError) {
        self.peers.page.notices.add(
            Cause::Start(id),
            &format!("Node {id} could not be started. {}", error.message),
        );
    }

    /// What a worker of this tab needs to know to host a node.
    pub fn assignment(&self, id: u64) -> Result<Assignment, ApiError> {
        let connection = self.peers.connection().ok_or_else(ApiError::closed)?;
        let settings = self.peers.page.settings();
        let state = self.peers.state();
        if state.record.restoring_id().is_some() {
            return Err(ApiError::new(
                Code::Removed,
                format!(
                    "A restore has shut node {id} out. Finish it with the button beside the status."
                ),
            ));
        }
        // A newer node would get an old `first_id`.
        if state.record.archive.is_some() && !state.record.members.contains(&id) {
            return Err(ApiError::no_such_node(id));
        }
        Ok(Assignment {
            archive_first_id: state.record.archive.map(|archive| archive.first_id),
            identity: format!("{:016x}", connection.identity),
            node: id,
            tab: connection.tabs.tab.clone(),
            durability: settings.durability,
            conditions: settings.conditions(),
            live: settings.live(),
            cluster: settings.cluster,
            shared_store: self.peers.page.capabilities.disks,
            faults: self.peers.links_for_nodes(),
            wait: false,
        })
    }

    /// Whether this tab hosts a node, and isn't just waiting for it. If the node is starting,
    /// another tab may turn out to host it.
    pub(super) async fn is_host(&self, id: u64) -> bool {
        let is_decided = || self.workers.phase(id) != Some(Phase::Starting);
        self.peers
            .page
            .updates
            .wait_until(STARTING_MS, is_decided)
            .await;
        self.workers
            .phase(id)
            .is_some_and(|phase| phase != Phase::Waiting)
    }

    /// All nodes have just started here, so there is no leader. The one with the longest log
    /// campaigns without waiting for its election timeout.
    pub fn elect_at_once(&self) {
        let last_index = |id: &u64| (self.peers.state().node(*id).last_index, u64::MAX - id);
        if let Some(id) = self.workers.running().into_iter().max_by_key(last_index) {
            // The call is sent at once. If it fails, the timeout remains.
            drop(self.workers.call(id, WorkerCall::Campaign));
        }
    }

    /// The nodes that this tab's address names.
    pub(super) fn pinned(&self) -> Vec<u64> {
        match self.peers.page.settings().host {
            Hosting::Nodes(ids) => ids,
            Hosting::Auto | Hosting::None => Vec::new(),
        }
    }

    /// Changes them. The tab hands all other nodes over on request.
    pub(super) fn set_pinned(&self, ids: &[u64]) {
        if ids == self.pinned() {
            return;
        }
        address::set_host(ids);
        self.peers.page.settings.borrow_mut().overrule(|settings| {
            settings.host = if ids.is_empty() {
                Hosting::Auto
            } else {
                Hosting::Nodes(ids.to_vec())
            };
        });
        for worker in self.workers.list() {
            self.workers
                .set_pinned(worker.node, ids.contains(&worker.node));
        }
    }

    /// Ends this tab with all its nodes.
    pub(super) fn close_tab(&self) {
        window::close();
        // In Chromium, no message from `pagehide` arrives if the page has closed itself.
        if window::is_closed() {
            self.peers.announce_tab_end(&self.workers.running());
        }
    }

    pub(super) async fn perform(&'static self, id: u64, action: Action) -> Reply {
        let (workers, epoch) = (&self.workers, self.peers.running_epoch(id));
        // The others may react to an end before this tab gets to report it.
        let at_ms = browser::clock::cluster_ms();
        match action {
            Action::Do(command) => return workers.call(id, WorkerCall::Command(command)).await,
            Action::Resume => return workers.call(id, WorkerCall::Resume).await,
            Action::Start => return Err(ApiError::already_running(id)),
            Action::HandOver if workers.is_pinned(id) => {
                let sentence = format!("Node {id} runs in another tab that was opened for it.");
                return Err(ApiError::new(Code::HostedElsewhere, sentence));
            }
            Action::Stop | Action::HandOver => {
                let old_epoch = self.peers.state().node(id).epoch;
                let death = self.deaths.subscribe(id);
                let was_leader = self.peers.state().leader() == Some(id);
                let ended = workers.call(id, WorkerCall::Stop).await?;
                self.peers.announce_end(id, epoch, Ending::Stopped);
                let (what, at_ms) = match (action, ended) {
                    (Action::HandOver, _) => (Occurrence::HandedOver, at_ms),
                    // A disk can delay the end. A leader's shutdown takes effect earlier, when it passes on the lead.
                    (_, CommandResult::DoneAt(ended_ms)) if !was_leader => {
                        (Occurrence::Stopped, ended_ms)
                    }
                    _ => (Occurrence::Stopped, at_ms),
                };
                self.peers.report_at(id, what, at_ms);
                self.await_release(id, death).await;
                if action == Action::HandOver {
                    spawn_local(self.restart_if_not_taken(id, old_epoch));
                }
            }
            Action::Crash => {
                let death = self.deaths.subscribe(id);
                if !self.terminate(id) {
                    return Err(ApiError::not_running(id));
                }
                self.peers.announce_end(id, epoch, Ending::Crashed);
                self.peers.report_at(id, Occurrence::Crashed, at_ms);
                self.await_release(id, death).await;
            }
            Action::Pause { ms } => {
                workers.call(id, WorkerCall::Pause).await?;
                if let Some(ms) = ms {
                    let resume = move || drop(workers.call(id, WorkerCall::Resume));
                    workers.set_resume_timer(
                        id,
                        Timeout::new(ms.clamp(0.0, 86_400_000.0) as u32, resume),
                    );
                }
            }
            Action::Sync => self.update(id).await?,
            Action::ReadDisk(_) | Action::ReadArchive(_) | Action::ArchiveStatus { .. } => {
                return Err(ApiError::wrong_answer());
            }
        }
        Ok(CommandResult::Nothing)
    }

    /// Runs a node here again if no tab has taken it after its hand-over. A hand-over can wait long for a disk or a frozen
    /// tab, and the tab that asked for it may have closed meanwhile.
    ///
    /// The worker of a tab that is closing can still get the node's lock. So the node counts as taken only once it reports
    /// an epoch after `old_epoch`.
    async fn restart_if_not_taken(&'static self, id: u64, old_epoch: u64) {
        let is_taken = || self.peers.state().node(id).epoch > old_epoch;
        let is_left_over = || {
            let state = self.peers.state();
            !state.is_running(id)
                && !state.awaited.contains(&id)
                && state.failure(id).is_none()
                && !state.record.stopped.contains(&id)
        };
        let updates = &self.peers.page.updates;
        for _ in 0..TAKEN_QUERIES {
            if updates.wait_until(TAKEN_POLL_MS, is_taken).await {
                return;
            }
            self.peers.query_locks().await;
            if !is_taken() && is_left_over() {
                return self.try_start(id, self.pinned().contains(&id)).await;
            }
        }
    }

    /// Sends a node the current links and settings.
    pub(super) async fn update(&self, id: u64) -> Result<(), ApiError> {
        let faults = self.peers.links_for_nodes();
        self.workers
            .update(id, faults, &self.peers.page.settings())
            .await
    }

    /// Ends a node's worker without flushing anything. Returns whether there was one.
    pub fn terminate(&self, id: u64) -> bool {
        let existed = self.workers.terminate(id);
        if existed {
            self.on_ended(id, None);
        }
        existed
    }

    /// Restarts a node from its disk after it was frozen for too long.
    pub(super) fn reopen(&'static self, id: u64, ms: f64, End { at_ms, epoch }: End) {
        let (pinned, death) = (self.workers.is_pinned(id), self.deaths.subscribe(id));
        if self.terminate(id) {
            self.peers
                .report_at(id, Occurrence::Overslept { ms, epoch }, at_ms);
            spawn_local(async move {
                self.await_release(id, death).await;
                self.try_start(id, pinned).await;
            });
        }
    }

    /// Waits until the browser has released the locks of a node that has ended, so that it can be
    /// started again at once. It doesn't wait long, because another tab may have queued for them.
    async fn await_release(&self, id: u64, death: Option<Death>) {
        let (deadline, is_watched) = (running_ms() + f64::from(RELEASE_MS), death.is_some());
        if let Some(death) = death {
            within(death, RELEASE_MS).await;
        }
        // The browser releases the node's own lock together with the one that signals the death,
        // but not at the same instant. By then, another host may hold it.
        for query in 1.. {
            self.peers.query_locks().await;
            let is_over = running_ms() >= deadline || (is_watched && query == RELEASE_QUERIES);
            if is_over || !self.peers.state().is_running(id) {
                return;
            }
            if !is_watched {
                TimeoutFuture::new(RELEASE_POLL_MS).await;
            }
        }
    }

    /// Shows why a node doesn't start here yet.
    pub fn set_waiting(&self, id: u64, reason: &str) {
        let sentence =
            format!("{reason} Node {id} starts here as soon as that tab closes or stops it.");
        self.peers.state.borrow_mut().waiting.insert(id, sentence);
        self.peers.on_state_changed();
    }

    pub(super) fn on_started(&self, id: u64) {
        self.peers.state.borrow_mut().on_started(id);
        self.peers.page.notices.remove_cause(Cause::Start(id));
        self.peers.page.notices.remove_cause(Cause::AllStopped);
        self.changed(id);
    }

    pub(super) fn on_ended(&self, node: u64, failure: Option<(ApiError, End)>) {
        let problem = failure.as_ref().map(|(error, _)| error.clone());
        self.peers
            .state
            .borrow_mut()
            .on_ended(node, problem.clone());
        self.peers.send(TabMessage::Ended { node, problem });
        if let Some((error, End { at_ms, epoch })) = failure {
            let problem = error.message;
            self.peers
                .report_at(node, Occurrence::Failed { problem, epoch }, at_ms);
        }
        self.changed(node);
    }

    fn changed(&self, id: u64) {
        self.peers.state.borrow_mut().waiting.remove(&id);
        if let Some(connection) = self.peers.connection() {
            reload::remember(
                &self.peers.page.name,
                &connection.tabs.tab,
                &self.workers.running(),
            );
        }
        self.peers.on_state_changed();
    }
}
