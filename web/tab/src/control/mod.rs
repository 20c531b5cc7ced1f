//! The nodes of a cluster, if this page can control them: in tabs, in a room, or simulated.
//!
//! [`Control::act`] carries out all faults, repairs and changes, with the handles of [`Control`]. Those build on these:
//!
//! - `tab_loop`: the one task that decides where the nodes run
//! - `peers`: the connection to that task, to the other tabs and to the nodes
//! - `recent`: passes the record to new tabs
//! - `held_writes`: makes writes wait while the disks are copied
//! - `arrived_data`: asks for persistent storage after a restore, and in a room
//! - `backend`: where kinds of cluster differ
//!
//! `messages.rs` passes each message from another tab to its handle, and `store.rs` sends
//! reads and writes.

pub mod act;
pub mod archive;
mod arrived_data;
pub(crate) mod backend;
pub mod counter;
pub mod disks;
pub mod endurance;
mod fast_writer;
pub(crate) mod held_writes;
pub mod links;
pub mod members;
mod messages;
pub mod nodes;
pub mod outcomes;
pub(crate) mod peers;
pub mod recent;
mod replace_all;
mod rest;
pub mod settings;
pub mod snapshots;
mod store;
mod tab_loop;
pub(crate) mod timer;
pub mod windows;

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use self::archive::Archive;
use self::backend::Backend;
use self::counter::Counter;
use self::disks::Disks;
use self::endurance::Endurance;
use self::links::Links;
use self::members::Members;
use self::nodes::Nodes;
use self::outcomes::Outcomes;
use self::peers::{Connection, Peers};
use self::settings::LiveSettings;
use self::snapshots::Snapshots;
use self::store::NodeStore;
use self::tab_loop::{Handle, Queue};
use self::windows::Windows;
use crate::data::Data;
use crate::data::checker::Checker;
use crate::error::no_channel;
use crate::leak;
use crate::requests::Requests;
use crate::state::PageState;
use crate::tabs::Tabs;
use crate::time::Time;
use browser::beat;
use browser::random::random_number;
use model::api::notice::Cause;
use model::cluster::state::ClusterRecord;
use model::protocol::messages::TabMessage;
use model::protocol::names::tab_name;
use model::tab::Tab;
use model::{ApiError, Code, Status, Traffic};

/// How often to renew this page's subscription to the nodes' statuses, in milliseconds.
const FOLLOW_EVERY: Duration = Duration::from_millis(250);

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
    /// The loop's queue, until the page has joined the cluster.
    queue: Cell<Option<Queue>>,
}

impl Control {
    pub(crate) fn new(
        page: &'static PageState,
        time: &'static Time,
        backend: &'static dyn Backend,
    ) -> &'static Self {
        let (tab, queue) = Handle::new();
        let peers = leak(Peers::new(page, time, backend, tab));
        let nodes = leak(Nodes {
            peers,
            leaving: Default::default(),
        });
        let members = leak(Members::new(peers, nodes));
        let archive = leak(Archive::new(peers, nodes));
        let counter = leak(Counter::new(peers));
        let control = leak(Self {
            archive,
            endurance: Endurance::new(peers),
            nodes,
            members,
            links: Links { peers, nodes },
            counter,
            windows: leak(Windows::new(peers, nodes)),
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
            queue: Cell::new(Some(queue)),
        });
        control.windows.control.get_or_init(|| control);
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
        let tab = Tab::new(
            tabs.tab.clone(),
            peers.backend.kind(),
            record,
            peers.setup(),
        );
        if let Some(queue) = self.queue.take() {
            tab_loop::start(self, tab, queue);
        }
        peers.connect(Connection {
            identity,
            tabs,
            requests,
        });
        // The clocks of a room's devices can be too far apart for one series of writes.
        if peers.page.capabilities.disks {
            peers
                .page
                .writes
                .share_with(|at_ms, report| peers.send(TabMessage::Writes(at_ms, report)));
        }
        self.on_record(&[]);
        peers.send(TabMessage::Hello);
        self.settings.open();
        Ok(())
    }

    /// Follows the nodes closely whenever somebody can see this page.
    pub(crate) fn follow_nodes(&'static self) {
        self.peers.follow_nodes();
        beat::every(FOLLOW_EVERY, || self.peers.follow_nodes());
    }

    pub(crate) fn status(&self) -> Status {
        self.peers
            .state()
            .status(&self.peers.page.name, &self.peers.tab.get().here())
    }

    /// The nodes that don't run yet, but have a worker in this tab, or a tab that was asked to start them.
    pub fn starting(&self) -> Vec<u64> {
        let mut starting = self.peers.tab.get().starting();
        starting.extend(self.nodes.leaving.borrow().iter());
        starting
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
