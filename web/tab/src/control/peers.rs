//! The connection to the other tabs, to the nodes, and to [this tab's loop](super::tab_loop).

use std::cell::{Cell, OnceCell, Ref, RefCell};

use futures_util::future::join_all;
use tabraft::client::{Input, Operation, Writes};
use tabraft::wire::{Answer, Ask};

use super::backend::Backend;
use super::held_writes::HeldWrites;
use super::tab_loop::Handle;
use crate::error::warn_if_failed;
use crate::requests::Requests;
use crate::state::PageState;
use crate::tabs::Tabs;
use crate::time::Time;
use browser::clock::{cluster_ms, ticking_ms};
use model::cluster::state::ClusterState;
use model::cluster::time_limit::TimeLimit;
use model::protocol::messages::{Reply, TabMessage};
use model::protocol::simulated::ToSimulation;
use model::recording::event::Occurrence;
use model::settings::merged::Links;
use model::tab::{self, Command, Finding, Placement, Setup};
use model::worker::report::status_of;
use model::{ApiError, CallOptions, Event, State, Update};
use storage::registry;

/// How long to wait for a node's status before using the last known one, in milliseconds.
const STATUS_TIMEOUT_MS: f64 = 300.0;

pub(crate) struct Peers {
    pub page: &'static PageState,
    pub time: &'static Time,
    pub backend: &'static dyn Backend,
    pub tab: Handle,
    /// The faults of the links. After a change, call [`Peers::configure`].
    pub links: RefCell<Links>,
    pub(super) held_writes: HeldWrites,
    connection: OnceCell<Connection>,
    pub wants_heartbeats: Cell<bool>,
}

/// What exists once the page has joined the cluster.
pub(crate) struct Connection {
    /// The cluster's id, which tells it from an earlier cluster of the same name.
    pub identity: u64,
    pub tabs: Tabs,
    pub requests: &'static Requests,
}

impl Peers {
    pub(super) fn new(
        page: &'static PageState,
        time: &'static Time,
        backend: &'static dyn Backend,
        tab: Handle,
    ) -> Self {
        Self {
            page,
            time,
            backend,
            tab,
            links: RefCell::default(),
            held_writes: HeldWrites::default(),
            connection: OnceCell::new(),
            wants_heartbeats: Cell::new(false),
        }
    }

    pub(super) fn connect(&self, connection: Connection) {
        self.connection.get_or_init(|| connection);
    }

    pub fn connection(&self) -> Option<&Connection> {
        self.connection.get()
    }

    /// Waits until the page has joined the cluster.
    pub async fn connected(&self) -> Result<&Connection, ApiError> {
        self.page.ready().await?;
        self.connection().ok_or_else(ApiError::closed)
    }

    pub fn state(&self) -> Ref<'_, ClusterState> {
        Ref::map(self.tab.get(), tab::Tab::cluster)
    }

    pub fn placement(&self, id: u64) -> Placement {
        self.tab.get().placement(id)
    }

    /// Gives the loop a command once the page has joined the cluster, and waits for the answer.
    pub async fn ask(&self, command: Command) -> Reply {
        self.connected().await?;
        self.tab.ask(command).await
    }

    /// The state has the finding from the next microtask on.
    pub fn learn(&self, finding: Finding) {
        self.tab.tell(Command::Learn(finding));
    }

    pub fn setup(&self) -> Setup {
        Setup {
            settings: self.page.settings(),
            links: self.links.borrow().clone(),
            disks: self.backend.disks(),
        }
    }

    /// Tells the loop that the settings, the links or this device's disks have changed.
    pub fn configure(&self) {
        self.tab
            .send(tab::Event::Configured(Box::new(self.setup())));
    }

    /// Tells the client whom to ask now, which makes it retry at a new leader. Then tells the views.
    pub(super) fn retarget_and_publish(&self) {
        if let Some(connection) = self.connection() {
            connection.requests.set_writes(
                match (
                    self.page.settings.borrow().get().is_paper,
                    self.page.capabilities.time,
                ) {
                    (false, _) => Writes::Retried,
                    (true, false) => Writes::Once,
                    // A session can't be opened while time stands still. The simulation delivers these writes at once.
                    (true, true) => Writes::OnceWithoutSession,
                },
            );
            connection
                .requests
                .handle(Input::Target(self.state().target()));
        }
        self.page.updates.publish(Update::Status);
    }

    /// Sends a message to all other tabs.
    pub fn send(&self, message: TabMessage) {
        self.connection()
            .inspect(|connection| connection.tabs.send(message));
    }

    /// Adds an event in all tabs. `node` is 0 for the page itself.
    pub fn report(&self, node: u64, what: Occurrence) {
        self.report_at(node, what, cluster_ms());
    }

    pub(super) fn report_at(&self, node: u64, what: Occurrence, at_ms: f64) {
        let term = 0;
        self.page.events.add(Event::of(node, term, at_ms, &what));
        self.send(TabMessage::Event {
            node,
            term,
            at_ms,
            what,
        });
    }

    pub fn election_timeout_ms(&self) -> u64 {
        self.page.settings.borrow().get().timeout_ms()
    }

    pub fn time_limit_ms(&self, limit: TimeLimit) -> f64 {
        limit.ms(self.election_timeout_ms())
    }

    /// Sends a request to the leader, or only to `node`. Errors come with their likely cause.
    pub async fn request(
        &self,
        operation: Operation,
        node: Option<u64>,
        timeout_ms: f64,
    ) -> Result<Answer, ApiError> {
        let options = CallOptions {
            node,
            timeout_ms,
            is_timeout_exact: true,
            ..CallOptions::default()
        };
        self.call(operation, options).await
    }

    pub async fn call(
        &self,
        operation: Operation,
        options: CallOptions,
    ) -> Result<Answer, ApiError> {
        let options = options.in_network(self.election_timeout_ms());
        let requests = self.connected().await?.requests;
        if matches!(operation, Operation::Write(_)) {
            self.held_writes.wait().await;
        }
        let answer = requests.call(operation, options).await;
        answer.map_err(|error| {
            self.state()
                .explain(ticking_ms(), error, options.node, options.timeout_ms)
        })
    }

    /// Asks every running node for its status.
    pub async fn refresh(&'static self) -> Result<(), ApiError> {
        self.connected().await?;
        if self.page.capabilities.time {
            // Nodes that answered through the network would need time to pass.
            self.time.send(&ToSimulation::Report)?;
            return self.time.settled().await.map(drop);
        }
        self.query_locks().await;
        let ask = |id| async move {
            let asked = self.state().node(id).as_of.turn;
            (
                asked,
                self.request(Operation::Other(Ask::Status), Some(id), STATUS_TIMEOUT_MS)
                    .await,
            )
        };
        let answers = join_all(self.state().running().map(ask));
        for (asked, answer) in answers.await {
            let Ok(Answer::Status(report)) = answer else {
                continue;
            };
            let status = Box::new(status_of(&report, State::Running, report.epoch));
            self.tab
                .ask(Command::Learn(Finding::Status(status, asked)))
                .await?;
        }
        Ok(())
    }

    /// Follows the nodes closely while somebody can see this page.
    pub fn follow_nodes(&self) {
        let document = web_sys::window().and_then(|window| window.document());
        let is_visible = document.is_some_and(|document| !document.hidden());
        let nodes = self.state().running().filter(|_| is_visible).collect();
        if let Some(connection) = self.connection() {
            warn_if_failed(
                "ask for the nodes' statuses",
                connection.tabs.follow(&nodes, self.wants_heartbeats.get()),
            );
        }
    }

    /// Waits until the state agrees with the browser's locks.
    pub async fn query_locks(&self) {
        self.update_state(Command::QueryLocks).await;
    }

    /// Waits until the state has the current cluster record.
    pub async fn read_record(&self) {
        self.update_state(Command::ReadRecord).await;
    }

    /// If that fails, the state stays as it was, and the visitor gets a notice.
    async fn update_state(&self, command: Command) {
        if let Err(error) = self.tab.ask(command).await {
            self.page.notices.add_error(&error);
        }
    }

    /// Waits until nobody has the locks of these nodes, and returns whether that is so.
    pub async fn await_free(&self, ids: &[u64], timeout_ms: u32) -> bool {
        self.query_locks().await;
        let are_free = || ids.iter().all(|id| self.tab.get().is_free(*id));
        self.page.updates.wait_until(timeout_ms, are_free).await
    }

    /// Makes all tabs read the record, after this one has changed it.
    pub async fn record_changed(&self) {
        self.send(TabMessage::Record);
        self.read_record().await;
    }

    /// Records that a node's addition was committed.
    pub(super) async fn record_joined(&self, id: u64) -> Result<(), ApiError> {
        registry::mark_joined(&self.page.name, id).await?;
        self.record_changed().await;
        Ok(())
    }
}
