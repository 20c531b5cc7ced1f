//! The connection to the other tabs and to the nodes. It keeps this tab's [`ClusterState`] current.

use std::cell::{Cell, OnceCell, Ref, RefCell};
use std::collections::{BTreeMap, BTreeSet};

use futures_util::future::join_all;
use futures_util::lock::Mutex;
use tabraft::client::{Input, Operation, Writes};
use tabraft::wire::{Answer, Ask};
use wasm_bindgen_futures::spawn_local;

use super::backend::Backend;
use super::ends::Epoch;
use super::held_writes::HeldWrites;
use crate::error::warn_if_failed;
use crate::requests::Requests;
use crate::state::PageState;
use crate::tabs::Tabs;
use crate::time::Time;
use browser::clock::{cluster_ms, ticking_ms};
use browser::lock::{self, LockState};
use model::Code;
use model::api::notice::Cause;
use model::cluster::revival;
use model::cluster::state::ClusterState;
use model::cluster::time_limit::TimeLimit;
use model::protocol::messages::TabMessage;
use model::protocol::names::{self, TabId};
use model::protocol::simulated::ToSimulation;
use model::recording::event::Occurrence;
use model::recording::point::Ending;
use model::worker::report::status_of;
use model::{ApiError, CallOptions, Event, FaultyLink, NodeStatus, State, Update};
use storage::registry;

/// How long to wait for a node's status before using the last known one, in milliseconds.
const STATUS_TIMEOUT_MS: f64 = 300.0;

type RevivalListener = Box<dyn Fn(revival::Input)>;
/// Gets the result of [`ClusterState::set_record`].
type RecordListener = Box<dyn Fn(&[(u64, u64)])>;

pub(crate) struct Peers {
    pub page: &'static PageState,
    pub time: &'static Time,
    pub backend: &'static dyn Backend,
    /// After a change, call [`Peers::on_state_changed`].
    pub state: RefCell<ClusterState>,
    pub(super) epochs: RefCell<BTreeMap<u64, Epoch>>,
    pub(super) watched_tabs: RefCell<Vec<TabId>>,
    pub(super) held_writes: HeldWrites,
    connection: OnceCell<Connection>,
    revival: OnceCell<RevivalListener>,
    on_record: OnceCell<RecordListener>,
    reading_record: Mutex<()>,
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
    ) -> Self {
        Self {
            page,
            time,
            backend,
            state: RefCell::default(),
            epochs: RefCell::default(),
            watched_tabs: RefCell::default(),
            held_writes: HeldWrites::default(),
            connection: OnceCell::new(),
            revival: OnceCell::new(),
            on_record: OnceCell::new(),
            reading_record: Mutex::default(),
            wants_heartbeats: Cell::new(false),
        }
    }

    pub(super) fn set_revival_listener(&self, listener: RevivalListener) {
        self.revival.get_or_init(|| listener);
    }

    pub(super) fn set_record_listener(&self, listener: RecordListener) {
        self.on_record.get_or_init(|| listener);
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
        self.state.borrow()
    }

    /// What nodes must know of the links: their faults and their settings.
    pub fn links_for_nodes(&self) -> Vec<FaultyLink> {
        FaultyLink::join(
            self.state().links.faults(),
            self.page.layers().get().all_links,
        )
    }

    /// Passes a change of the state on to revival, to the requests and to the views.
    pub fn on_state_changed(&self) {
        self.notify_revival(revival::Input::Changed);
        self.retarget_and_publish();
    }
    /// Tells the client whom to ask now, which makes it retry at a new leader. Then tells the views.
    pub fn retarget_and_publish(&self) {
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

    pub(super) fn notify_revival(&self, input: revival::Input) {
        self.revival.get().inspect(|listener| listener(input));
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

    pub(super) fn on_status(&'static self, tab: TabId, status: NodeStatus) {
        self.watch_epoch(status.id, status.epoch);
        self.state.borrow_mut().on_status(ticking_ms(), tab, status);
        // The calls that added them may have given up.
        let joined = self.state.borrow_mut().take_joined();
        for id in joined {
            spawn_local(async move {
                if let Err(error) = self.record_joined(id).await {
                    self.report(id, Occurrence::Problem(error));
                }
            });
        }
        self.on_state_changed();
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
            let tab = self.state().tab_of(report.id).cloned().unwrap_or_default();
            let status = self
                .state()
                .place_answer(status_of(&report, State::Running, report.epoch), asked);
            if let Some(status) = status {
                self.on_status(tab, status);
            }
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

    /// Asks the browser which nodes are hosted. Nothing else knows about tabs that died.
    pub async fn query_locks(&self) {
        if let Some(moment) = self.time.moment() {
            return self.set_running(moment.running.into_iter().collect());
        }
        let epochs = self.running_epochs();
        let locks = match lock::query().await {
            Ok(locks) => locks,
            Err(error) => {
                return self
                    .page
                    .notices
                    .add(Cause::Error(Code::LockError), &error.to_string());
            }
        };
        let nodes = |wanted| {
            let locks = locks.iter().filter(|(_, state)| *state == wanted);
            locks
                .filter_map(|(name, _)| names::node_of_lock(&self.page.name, name))
                .collect()
        };
        self.state.borrow_mut().awaited = nodes(LockState::Pending);
        self.set_running(nodes(LockState::Held));
        for (id, epoch) in epochs {
            if !self.state().is_running(id) {
                self.record_end(id, epoch, Ending::Unknown);
            }
        }
        self.notify_revival(revival::Input::LocksQueried);
    }

    pub fn set_running(&self, running: BTreeSet<u64>) {
        if self.state.borrow_mut().set_running(running) {
            self.retarget_and_publish();
        }
    }

    pub async fn read_record(&self) {
        // An earlier read must not end after a later one.
        let _turn = self.reading_record.lock().await;
        match registry::find(&self.page.name).await {
            Ok(Some(record)) => {
                for id in &record.removed {
                    self.page.notices.remove_cause(Cause::Start(*id));
                }
                let renamed = self.state.borrow_mut().set_record(record);
                self.on_record.get().inspect(|listener| listener(&renamed));
                self.on_state_changed();
            }
            // It was deleted while this page is open. The nodes will notice.
            Ok(None) => {}
            Err(error) => self.page.notices.add_error(&error.into()),
        }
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
