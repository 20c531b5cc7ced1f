//! The nodes of a cluster, if this page can control them: in tabs, in a room, or simulated.
//!
//! [`Control`] has the handles for users. They build on these:
//!
//! - `peers`: the connection to the other tabs and the nodes, and what this tab knows of them
//! - `local`: the nodes that this tab hosts; `deaths` and `revival`: restarts those that died
//! - `ends`: records when nodes end; `recent`: passes the record to new tabs
//! - `held_writes`: makes writes wait while the disks are copied
//! - `arrived_data`: asks for persistent storage after a restore, and in a room
//! - `backend`: where kinds of cluster differ
//!
//! `messages.rs` passes each message from a tab or a worker to its handle, and `store.rs` sends
//! reads and writes.

pub mod archive;
mod arrived_data;
pub(crate) mod backend;
pub mod counter;
mod deaths;
pub mod disks;
mod ends;
pub mod endurance;
pub(crate) mod held_writes;
pub mod links;
pub(crate) mod local;
pub mod members;
mod messages;
pub mod nodes;
pub mod outcomes;
pub(crate) mod peers;
pub mod recent;
mod replace_all;
mod revival;
pub mod settings;
pub mod snapshots;
mod store;
mod tab_ends;
pub(crate) mod timer;
pub mod windows;

use std::rc::Rc;

use gloo_timers::callback::Interval;
use wasm_bindgen_futures::spawn_local;

use self::archive::Archive;
use self::backend::Backend;
use self::counter::Counter;
use self::disks::Disks;
use self::endurance::Endurance;
use self::links::Links;
use self::local::LocalNodes;
use self::members::Members;
use self::nodes::Nodes;
use self::outcomes::Outcomes;
use self::peers::{Connection, Peers};
use self::revival::Reviver;
use self::settings::LiveSettings;
use self::snapshots::Snapshots;
use self::store::NodeStore;
use self::windows::Windows;
use crate::data::Data;
use crate::data::checker::Checker;
use crate::error::no_channel;
use crate::leak;
use crate::requests::Requests;
use crate::state::PageState;
use crate::tabs::Tabs;
use crate::time::Time;
use browser::clock::ticking_ms;
use browser::random::random_number;
use model::api::notice::Cause;
use model::cluster::state::ClusterRecord;
use model::protocol::messages::TabMessage;
use model::protocol::names::tab_name;
use model::{ApiError, Code, Status, Traffic};

/// How often to ask the browser which nodes are hosted, in milliseconds. While all of them run, this is
/// rarely needed, if `deaths` notices the next change. In a room, it doesn't.
const LOCKS_EVERY_MS: u32 = 250;
const LOCKS_WHILE_ALL_RUN_MS: f64 = 5_000.0;

pub struct Control {
    pub nodes: &'static Nodes,
    pub members: &'static Members,
    pub links: Links,
    pub windows: &'static Windows,
    pub counter: &'static Counter,
    pub endurance: &'static Endurance,
    pub archive: &'static Archive,
    pub outcomes: Outcomes,
    pub disks: Disks,
    pub snapshots: Snapshots,
    pub settings: LiveSettings,
    pub(crate) peers: &'static Peers,
    pub(crate) local: &'static LocalNodes,
    reviver: &'static Reviver,
}

impl Control {
    pub(crate) fn new(
        page: &'static PageState,
        time: &'static Time,
        backend: &'static dyn Backend,
    ) -> &'static Self {
        let peers = leak(Peers::new(page, time, backend));
        let local = leak(LocalNodes::new(peers));
        let nodes = leak(Nodes {
            peers,
            local,
            starting_elsewhere: Default::default(),
        });
        let members = leak(Members::new(peers, local, nodes));
        let archive = leak(Archive::new(peers, nodes));
        let counter = leak(Counter::new(peers));
        let control = leak(Self {
            archive,
            endurance: Endurance::new(peers),
            nodes,
            members,
            links: Links { peers, nodes },
            counter,
            windows: leak(Windows::new(peers, local, nodes, counter)),
            outcomes: Outcomes {
                peers,
                nodes,
                followed: Default::default(),
                is_giving_up: Default::default(),
            },
            disks: Disks {
                peers,
                nodes,
                archive,
                reader: leak(Default::default()),
            },
            snapshots: Snapshots {
                peers,
                nodes,
                members,
            },
            settings: LiveSettings { peers, nodes },
            peers,
            local,
            reviver: leak(Reviver::new(peers, local)),
        });
        local
            .workers
            .listen(Box::new(|id, event| control.on_worker_event(id, event)));
        peers.set_record_listener(Box::new(|renamed| control.on_record(renamed)));
        peers.set_revival_listener(Box::new(|input| control.reviver.on_peers(input)));
        arrived_data::watch(peers);
        control
    }

    /// Connects this page with the other tabs, or with what takes their place.
    pub(crate) fn join(
        &'static self,
        data: &'static Data,
        record: ClusterRecord,
        tab_name: &str,
    ) -> Result<(), ApiError> {
        let (peers, name, identity) = (self.peers, &self.peers.page.name, record.identity);
        peers.state.borrow_mut().record = record;
        let (client, tab) = (
            random_number(),
            format!("{tab_name}-{:016x}", random_number()),
        );
        let requests = Requests::open(name, identity, client, peers.backend.window_bytes())
            .map_err(no_channel)?;
        let on_message = |from, message| self.on_message(from, message);
        let on_other_build = || {
            let sentence = "Another tab of this cluster runs a different version of tabraft, so the two tabs can't see each other's nodes. Reload all tabs.";
            peers
                .page
                .notices
                .add(Cause::Error(Code::Protocol), sentence);
        };
        let tabs =
            Tabs::join(name, identity, tab, on_message, on_other_build).map_err(no_channel)?;
        data.connect(
            Rc::new(NodeStore(peers)),
            Checker::new(name, identity, client)?,
        );
        peers.connect(Connection {
            identity,
            tabs,
            requests,
        });
        self.on_record(&[]);
        peers.send(TabMessage::Hello);
        self.settings.open();
        Ok(())
    }

    /// Asks the browser regularly which nodes are hosted, and notices tabs that are asleep.
    pub(crate) fn watch_locks(&'static self) {
        let mut queried_ms = f64::MIN;
        let tick = move || {
            self.peers.follow_nodes();
            let here = self.local.workers.running();
            if self
                .peers
                .state
                .borrow_mut()
                .check_silence(ticking_ms(), &here)
            {
                self.peers.retarget_and_publish();
            }
            let is_watched = self.local.deaths.is_watching() && self.peers.state().all_run();
            if !is_watched || ticking_ms() - queried_ms >= LOCKS_WHILE_ALL_RUN_MS {
                queried_ms = ticking_ms();
                spawn_local(self.peers.query_locks());
            }
        };
        Interval::new(LOCKS_EVERY_MS, tick).forget();
    }

    pub(crate) fn status(&self) -> Status {
        self.peers
            .state()
            .status(&self.peers.page.name, &self.local.workers.running())
    }

    /// The nodes that don't run yet, but have a worker in this tab, or a tab that was asked to start them.
    pub fn starting(&self) -> Vec<u64> {
        let workers = self.local.workers.list().into_iter();
        let here = workers
            .filter(|worker| !worker.runs)
            .map(|worker| worker.node);
        here.chain(self.nodes.starting_elsewhere.borrow().iter().copied())
            .collect()
    }

    /// This tab's readable name. Empty before the tab has joined, or if it has none.
    pub fn tab_name(&self) -> &str {
        self.peers
            .connection()
            .map_or("", |connection| tab_name(&connection.tabs.tab))
    }

    /// The node to which this tab has sent its last write or read of a key, or 0.
    pub fn asked_node(&self) -> u64 {
        self.peers
            .connection()
            .map_or(0, |connection| connection.requests.asked_node())
    }

    /// Counts of this tab's requests to the nodes.
    pub fn traffic(&self) -> Traffic {
        self.peers
            .connection()
            .map(|connection| connection.requests.traffic())
            .unwrap_or_default()
    }
}
