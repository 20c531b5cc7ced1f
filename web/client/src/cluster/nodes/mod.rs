//! The nodes of a cluster, if this page can control them: those in tabs and simulated ones.
//!
//! - [`replicas`] starts, stops and commands nodes, [`revive`] restarts those that died, and [`disks`] and
//!   [`links`] have their faults. [`entries`] reads their logs.
//! - [`members`] changes the members, [`configure`] the settings.
//! - [`snapshots`] saves and restores the state.
//! - [`store`] sends reads and writes to the nodes.
//! - [`messages`] handles messages from other tabs and from workers.

pub mod configure;
mod disks;
mod entries;
mod links;
pub mod members;
mod messages;
mod replicas;
mod revive;
pub mod snapshots;
mod store;

use std::cell::{Cell, OnceCell, RefCell};
use std::ops::Deref;
use std::rc::{Rc, Weak};

use futures_util::future::join_all;
use gloo_timers::callback::Interval;
use tabraft::wire::{Answer, Ask};
use wasm_bindgen_futures::spawn_local;

use self::members::Unfinished;
use self::revive::Revival;
use self::store::NodeStore;
use super::{Cluster, WeakCluster};
use crate::requests::Requests;
use crate::requests::engine::{Directory, RequestTarget};
use crate::store::judging::Judging;
use crate::tabs::Tabs;
use crate::tabs::tab_name::{self, TabName};
use crate::tabs::view::View;
use crate::workers::hosting::Hosting;
use browser::random::random_number;
use model::protocol::Word;
use model::report::status_of;
use model::{ApiError, Code, FaultyLink, State, Status, Traffic, Update};
use storage::registry::ClusterRecord;

/// How often to ask the browser which nodes are hosted, in milliseconds.
const LOCKS_EVERY_MS: u32 = 250;
/// How long to wait for a node's status before using the last known one, in milliseconds.
const STATUS_TIMEOUT_MS: f64 = 300.0;

/// A handle to the nodes that is cheap to clone. It can do everything that a [`Cluster`] can, too.
#[derive(Clone)]
pub struct Nodes(pub(super) Rc<Inner>, Cluster);

impl Deref for Nodes {
    type Target = Cluster;

    fn deref(&self) -> &Cluster {
        &self.1
    }
}

pub struct Inner {
    pub(super) view: RefCell<View>,
    /// The nodes that run in this tab.
    pub(super) hosting: Hosting,
    /// Set once the cluster is known.
    pub(super) joined: OnceCell<Joined>,
    revival: RefCell<Revival>,
    unfinished: RefCell<Unfinished>,
    /// The membership change that this tab is making, if any.
    changing: Cell<Option<&'static str>>,
    /// Where requests were last sent, or would have been.
    request_target: Cell<RequestTarget>,
    _locks: OnceCell<Interval>,
}

pub struct Joined {
    pub identity: u64,
    pub tabs: Tabs,
    /// The name belongs to this tab as long as this value exists.
    _name: Option<TabName>,
    pub requests: Requests,
}

impl Directory for Inner {
    fn request_target(&self) -> RequestTarget {
        self.view.borrow().request_target()
    }
}

impl Inner {
    pub(super) fn new(cluster: &WeakCluster) -> Rc<Self> {
        let cluster = cluster.clone();
        let hosting = Hosting::new(Rc::new(move |heard| {
            if let Some(nodes) = cluster.nodes() {
                nodes.on_worker(nodes.with_prospect(nodes.kind().interpret(heard)));
            }
        }));
        Rc::new(Self {
            view: RefCell::default(),
            hosting,
            joined: OnceCell::new(),
            revival: RefCell::default(),
            unfinished: RefCell::default(),
            changing: Cell::default(),
            request_target: Cell::default(),
            _locks: OnceCell::new(),
        })
    }

    pub(super) fn status(&self) -> Status {
        self.view.borrow().status(|id| self.hosting.runs(id))
    }

    pub(super) fn faults(&self) -> Vec<FaultyLink> {
        self.view.borrow().links.faults()
    }
}

impl Nodes {
    pub(super) fn new(inner: Rc<Inner>, cluster: Cluster) -> Self {
        Self(inner, cluster)
    }

    /// Connects this page with the other tabs, or with what takes their place.
    pub(super) fn join(
        &self,
        record: &ClusterRecord,
        tab_name: Option<TabName>,
    ) -> Result<(), ApiError> {
        let name = self.name();
        self.0.view.borrow_mut().begin(name, record.clone());
        let directory: Weak<Inner> = Rc::downgrade(&self.0);
        let no_channels = |error| {
            ApiError::browser(
                "The browser could not open a BroadcastChannel",
                browser::error::message(&error),
            )
        };
        let client = random_number();
        let bytes_max = self.kind().flight_bytes_max();
        let requests = Requests::new(name, record.identity, client, directory, bytes_max);
        let weak = self.weak();
        let judging = Judging::new(name, record.identity, client, move || {
            if let Some(cluster) = weak.get() {
                cluster.look_for_news();
            }
        });
        let weak = self.weak();
        let hear = move |from, word| {
            if let Some(nodes) = weak.nodes() {
                nodes.on_word(from, word);
            }
        };
        let tab = tab_name::number(tab_name.as_ref(), random_number());
        let tabs = Tabs::join(name, record.identity, tab, hear).map_err(no_channels)?;
        let joined = Joined {
            identity: record.identity,
            tabs,
            _name: tab_name,
            requests: requests.map_err(no_channels)?,
        };
        let judging = judging.map_err(no_channels)?;
        if self.0.joined.set(joined).is_err() {
            return Err(ApiError::new(Code::Closed, "The page joined twice."));
        }
        self.set_store(Rc::new(NodeStore::new(self)), judging)?;
        if let Some(joined) = self.0.joined.get() {
            joined.tabs.say(Word::Hello);
        }
        Ok(())
    }

    pub(super) async fn joined(&self) -> Result<&Joined, ApiError> {
        self.ready().await?;
        let unopened = || ApiError::new(Code::Closed, "This page has not joined a cluster.");
        self.0.joined.get().ok_or_else(unopened)
    }

    /// Asks the browser regularly which nodes are hosted.
    pub(super) fn watch_locks(&self) {
        let weak = self.weak();
        let watch = Interval::new(LOCKS_EVERY_MS, move || {
            if let Some(me) = weak.nodes() {
                me.follow_nodes();
                let is_here = |id| me.0.hosting.runs(id);
                if me.0.view.borrow_mut().look_for_silence(is_here) {
                    me.tell(Update::Status);
                }
                spawn_local(async move { me.look_at_locks().await });
            }
        });
        if self.0._locks.set(watch).is_err() {
            web_sys::console::warn_1(&"tabraft: locks are watched twice".into());
        }
    }

    /// This tab's readable name. Empty before the tab has joined, or if it has none.
    pub(super) fn tab_name(&self) -> &str {
        let joined = self.0.joined.get();
        joined.map_or("", |joined| tab_name::of(&joined.tabs.tab))
    }

    /// Counts of this tab's requests to the nodes. All 0 before there is a cluster.
    pub fn traffic(&self) -> Traffic {
        let joined = self.0.joined.get();
        joined.map_or_else(Traffic::default, |it| it.requests.traffic())
    }

    /// The status, after asking every running node.
    async fn ask_all(&self) -> Result<Status, ApiError> {
        let requests = &self.joined().await?.requests;
        if self.ask_simulation().await? {
            return Ok(self.status());
        }
        self.look_at_locks().await;
        let running: Vec<u64> = self.0.view.borrow().running().collect();
        let asked = running
            .into_iter()
            .map(|id| requests.other(Ask::Status, Some(id), STATUS_TIMEOUT_MS));
        for answer in join_all(asked).await {
            if let Ok(Answer::Status(report)) = answer {
                let status = status_of(&report, State::Running, report.epoch);
                self.on_status(None, status);
            }
        }
        Ok(self.status())
    }

    /// Resends the requests when there is a better node to ask.
    pub(super) fn retarget_requests(&self) {
        let request_target = self.0.view.borrow().request_target();
        let before = self.0.request_target.replace(request_target);
        if before != request_target
            && let Some(joined) = self.0.joined.get()
        {
            joined.requests.retarget(before, request_target);
        }
    }

    fn check_target(&self, node: Option<u64>) -> Result<(), ApiError> {
        let Some(id) = node else {
            return Ok(());
        };
        self.check_listed(id)?;
        if self.0.view.borrow().is_running(id) {
            Ok(())
        } else {
            Err(ApiError::not_running(id))
        }
    }

    fn check_listed(&self, id: u64) -> Result<(), ApiError> {
        if self.0.view.borrow().listed().contains(&id) {
            Ok(())
        } else {
            Err(ApiError::no_such_node(id))
        }
    }
}
