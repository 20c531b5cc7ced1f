//! The kinds of cluster, one folder each. Each has a type that implements [`ClusterKind`]: it joins the
//! cluster, knows its status, and says what it [`Offers`]. Everything else asks for that, never for the kind.
//!
//! - [`tabs`]: nodes in the tabs of this browser
//! - [`room`]: nodes on the devices that `tabraft --share` connects
//! - [`simulated`]: nodes in a simulation, whose time can be stopped
//! - [`etcd`]: etcd's processes, which this page can only read and write
//!
//! To add a kind, write its folder, give it a name in [`Engine`], and choose it in [`of`].

pub mod etcd;
pub mod facts;
pub mod room;
pub mod simulated;
pub mod tabs;

use std::rc::Rc;

use futures_util::future::LocalBoxFuture;

use self::etcd::EtcdCluster;
use self::facts::NodeFacts;
use self::room::RoomCluster;
use self::simulated::{SimulatedCluster, Simulation};
use self::tabs::TabCluster;
use super::nodes::{self, Nodes};
use super::{Cluster, WeakCluster};
use crate::workers::hosting::Heard;
use ::etcd::Etcd;
use model::settings::{Engine, Settings};
use model::{ApiError, Code, FaultyLink, Status};

/// What is special about a kind of cluster.
pub trait ClusterKind {
    fn offers(&self) -> Offers;

    /// Joins the cluster, and gives the page its store.
    fn join<'a>(&'a self, cluster: &'a Cluster) -> LocalBoxFuture<'a, Result<(), ApiError>>;

    /// The last known status.
    fn status(&self) -> Status;

    /// A URL that opens this cluster or a similar one in another browser, optionally with an experiment.
    ///
    /// # Errors
    /// `BAD_ARGUMENT`: no experiment can have this name. `BROWSER`. `TOO_LARGE`: a simulated run is too long.
    fn link<'a>(
        &'a self,
        cluster: &'a Cluster,
        experiment: Option<&'a str>,
    ) -> LocalBoxFuture<'a, Result<String, ApiError>>;

    /// What it knows of its nodes besides their status.
    fn facts(&self) -> Vec<NodeFacts> {
        Vec::new()
    }

    /// The faulty links between its nodes.
    fn faults(&self) -> Vec<FaultyLink> {
        Vec::new()
    }

    /// Ends everything that it runs in this page.
    fn end(&self) {}

    /// The nodes, if this page can control them.
    fn nodes(&self) -> Option<&Rc<nodes::Inner>> {
        None
    }

    /// How many bytes of keys and values a page may have in flight, for each kind of request. A single one may be larger.
    fn flight_bytes_max(&self) -> usize {
        8 << 20
    }

    /// Whether a node's disk is in this browser.
    fn has_disk(&self, _id: u64) -> bool {
        self.offers().disks
    }

    /// If a node's disk is in another browser, has that one make this call of the console API for it.
    fn delegate(
        &self,
        _call: &'static str,
        _id: u64,
    ) -> Option<LocalBoxFuture<'_, Result<(), ApiError>>> {
        None
    }

    /// Learns what a worker of this page reports, and may put it differently.
    fn interpret(&self, heard: Heard) -> Heard {
        heard
    }

    /// # Errors
    /// `DENIED` if this page may not change the members.
    fn check_change_of_members(&self) -> Result<(), ApiError> {
        Ok(())
    }

    /// # Errors
    /// `UNSUPPORTED` if it can't run with these settings.
    fn check_settings(&self, _settings: &Settings) -> Result<(), ApiError> {
        Ok(())
    }

    /// The simulation, if there is one and it has begun.
    fn simulation(&self) -> Option<&Simulation> {
        None
    }

    /// The etcd cluster, if it is one and has been reached.
    fn etcd(&self) -> Option<&Etcd> {
        None
    }
}

/// A kind may overrule the settings of the URL.
pub(super) fn of(settings: &mut Settings, cluster: &WeakCluster) -> Box<dyn ClusterKind> {
    match settings.engine {
        Engine::Tabs => Box::new(TabCluster::new(settings, cluster)),
        Engine::Room => Box::new(RoomCluster::new(settings, cluster)),
        Engine::Simulated => Box::new(SimulatedCluster::new(cluster)),
        Engine::Etcd => Box::new(EtcdCluster::default()),
    }
}

/// What a cluster offers. Views and calls ask for this, never for the kind of the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Offers {
    /// Nodes that this page can start, stop, cut off, add and remove, and whose settings it can change.
    pub control: bool,
    /// The nodes' logs.
    pub logs: bool,
    /// The votes, number of keys and digest of each node.
    pub details: bool,
    /// The nodes' disks. They are in this browser, so the page can read, damage and copy them.
    pub disks: bool,
    /// Time that can be stopped, and that can go back.
    pub time: bool,
    /// Users who can sign in.
    pub users: bool,
    /// Deleting everything that tabraft stores in this browser.
    pub reset: bool,
    pub words: Words,
}

/// What the page says about a kind of cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Words {
    /// Where the cluster is, next to its name. If it is empty, the tab's name is there.
    pub place: &'static str,
    /// What its nodes are.
    pub nodes: &'static str,
    /// What writes are numbered by.
    pub position: &'static str,
    /// What is measured in a speed test.
    pub measured: &'static str,
    /// What a link to the cluster opens.
    pub link: &'static str,
    /// Why a call is refused that needs more than this kind offers, to follow the call's name.
    pub refusal: &'static str,
}

/// Why a cluster refuses what only a simulated one can do.
const NO_TIME: &str = "Real time can't be stopped. Open a simulated cluster with ?engine=sim.";
/// Why a cluster refuses to sign somebody in.
const NO_USERS: &str = "Nodes in tabs have no users, so there is nothing to sign in to.";

fn unsupported(sentence: impl Into<String>) -> ApiError {
    ApiError::new(Code::Unsupported, sentence)
}

/// What only some kinds have. The errors are `UNSUPPORTED`, and say why this one doesn't have it.
impl Cluster {
    /// The nodes, if this page can control them.
    ///
    /// # Errors
    /// `UNSUPPORTED`.
    pub fn nodes(&self) -> Result<Nodes, ApiError> {
        self.nodes_for("This")
    }

    /// The same for a call with this name.
    pub(crate) fn nodes_for(&self, what: &str) -> Result<Nodes, ApiError> {
        self.nodes_if_any().ok_or_else(|| self.refusal(what))
    }

    pub(super) fn nodes_if_any(&self) -> Option<Nodes> {
        let nodes = self.0.kind.nodes()?;
        Some(Nodes::new(nodes.clone(), self.clone()))
    }

    /// # Errors
    /// `UNSUPPORTED` if the cluster doesn't offer what `what` needs.
    pub(crate) fn check_offered(&self, is_offered: bool, what: &str) -> Result<(), ApiError> {
        match is_offered {
            true => Ok(()),
            false => Err(self.refusal(what)),
        }
    }

    fn refusal(&self, what: &str) -> ApiError {
        unsupported(format!("{what} {}", self.offers().words.refusal))
    }

    pub(super) fn simulation_if_any(&self) -> Option<&Simulation> {
        self.0.kind.simulation()
    }

    fn simulation(&self) -> Result<&Simulation, ApiError> {
        self.simulation_if_any().ok_or_else(|| unsupported(NO_TIME))
    }

    fn etcd(&self) -> Result<&Etcd, ApiError> {
        self.0.kind.etcd().ok_or_else(|| unsupported(NO_USERS))
    }
}
