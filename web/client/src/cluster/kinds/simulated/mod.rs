//! A simulated cluster. All of its nodes live in one worker, which behaves like another tab that hosts them.
//!
//! This module joins the cluster. [`simulation`] starts the worker and talks with it, [`travel`] is for jumps
//! in time, [`sharing`] for files and links, and [`copying`] for continuing a real cluster.

mod copying;
mod sharing;
mod simulation;
mod travel;

use std::cell::OnceCell;
use std::rc::Rc;

use futures_util::future::LocalBoxFuture;
use wasm_bindgen::JsValue;

pub use self::simulation::Simulation;
use super::{ClusterKind, Offers, Words, tabs};
use crate::cluster::nodes::{self, Nodes};
use crate::cluster::{Cluster, WeakCluster};
use browser::clock;
use model::protocol::Action;
use model::simulated::{Beginning, IDENTITY, Moment, Start, ToSimulation};
use model::{ApiError, Code, FaultyLink, LinkFault, Status, Update};
use storage::registry::ClusterRecord;
use storage::registry::record::keep_unstored;

pub const OFFERS: Offers = Offers {
    disks: false,
    time: true,
    reset: false,
    words: Words {
        place: "simulated",
        nodes: "Each node is a real database replica in simulated time, which you can stop.",
        link: "Opens this run at the same moment in any browser. It contains everything you did here. If you \
               copied a real cluster, it also contains its data, even deleted values.",
        refusal: "needs real tabs. This cluster is simulated, and nothing of it is stored.",
        ..tabs::OFFERS.words
    },
    ..tabs::OFFERS
};

pub struct SimulatedCluster {
    nodes: Rc<nodes::Inner>,
    /// Set once the worker has been started.
    simulation: OnceCell<Simulation>,
}

impl ClusterKind for SimulatedCluster {
    fn offers(&self) -> Offers {
        OFFERS
    }

    fn join<'a>(&'a self, cluster: &'a Cluster) -> LocalBoxFuture<'a, Result<(), ApiError>> {
        Box::pin(self.begin(cluster))
    }

    fn status(&self) -> Status {
        self.nodes.status()
    }

    fn link<'a>(
        &'a self,
        cluster: &'a Cluster,
        experiment: Option<&'a str>,
    ) -> LocalBoxFuture<'a, Result<String, ApiError>> {
        Box::pin(cluster.simulated_link(experiment))
    }

    fn faults(&self) -> Vec<FaultyLink> {
        let mut faults = self.nodes.faults();
        let moment = self.simulation.get().map(|it| it.moment.borrow());
        for &(from, to) in moment.iter().flat_map(|it| &it.cuts) {
            faults.retain(|it| (it.from, it.to) != (from, to));
            let fault = LinkFault::CUT;
            faults.push(FaultyLink { from, to, fault });
        }
        faults
    }

    fn nodes(&self) -> Option<&Rc<nodes::Inner>> {
        Some(&self.nodes)
    }

    fn simulation(&self) -> Option<&Simulation> {
        self.simulation.get()
    }
}

impl SimulatedCluster {
    pub fn new(cluster: &WeakCluster) -> Self {
        Self {
            nodes: nodes::Inner::new(cluster),
            simulation: OnceCell::new(),
        }
    }

    async fn begin(&self, cluster: &Cluster) -> Result<(), ApiError> {
        let failed = |e: JsValue| {
            ApiError::browser(
                "The simulation could not be started",
                browser::error::message(&e),
            )
        };
        let (simulation, ready) = Simulation::start(&cluster.weak()).map_err(failed)?;
        let simulation = self.simulation.get_or_init(|| simulation);
        let settings = cluster.named_settings();
        let own = &settings.simulation;
        let disks = match own.copy.as_str() {
            "" => Vec::new(),
            copied => copying::disks_of(copied).await?,
        };
        let mut record = ClusterRecord::new(IDENTITY, settings.nodes, false);
        if !disks.is_empty() {
            record.members = disks.iter().map(|disk| disk.node).collect();
            record.next_id = record.members.iter().fold(0, |most, id| most.max(*id)) + 1;
        }
        record.complete = true;
        let begin = Beginning {
            cluster: cluster.name().to_owned(),
            unix_ms: simulation.began_ms,
            speed: own.speed,
            start: Start {
                edition: tabraft::edition::CURRENT,
                seed: own.scenario.unwrap_or(own.seed.into()),
                is_scenario: own.scenario.is_some(),
                bug: own.bug.clone(),
                nodes: settings.nodes,
                tick_ms: settings.tick_ms as u32,
                live: cluster.settings().live(),
                disks,
            },
        };
        let ended = || ApiError::new(Code::Failed, "The simulation has ended.");
        ready.await.map_err(|_| ended())??;
        clock::set_cluster_ms(begin.unix_ms);
        simulation
            .send(&ToSimulation::Begin(Box::new(begin)))
            .map_err(failed)?;
        keep_unstored(record.clone());
        cluster.nodes()?.join(&record, None)?;
        cluster.open_linked_runs();
        Ok(())
    }
}

impl Nodes {
    fn on_moment(&self, moment: Moment) {
        let Some(simulation) = self.simulation_if_any() else {
            return;
        };
        clock::set_cluster_ms(simulation.began_ms + moment.ms);
        // The page explains planted bugs elsewhere.
        let violation = match moment.bug {
            Some(_) => String::new(),
            None => moment.violation.clone(),
        };
        let cuts = moment.cuts.clone();
        let before = simulation.moment.replace(moment);
        if !violation.is_empty() && before.violation != violation {
            self.notice(format!(
                "Time has stopped, because a safety check failed: {violation}"
            ));
        }
        if before.cuts != cuts {
            self.tell(Update::Faults);
        }
        self.look_at_simulation();
        self.tell(Update::Moment);
    }

    /// Notes which nodes run. Returns whether the cluster is simulated.
    pub(crate) fn look_at_simulation(&self) -> bool {
        let Some(moment) = self.moment() else {
            return false;
        };
        let running = moment.running.into_iter().collect();
        if self.0.view.borrow_mut().set_running(running) {
            self.tell(Update::Status);
        }
        true
    }

    /// Passes the current settings and links on to the simulation. Returns whether there is one.
    pub(crate) fn inform_simulation(&self) -> Result<bool, ApiError> {
        if self.simulation_if_any().is_none() {
            return Ok(false);
        }
        let word = ToSimulation::Inform(self.settings().live(), self.0.faults());
        self.direct(&word).map(|()| true)
    }

    /// Asks the simulation for the status of all nodes. Returns whether there is one.
    pub(crate) async fn ask_simulation(&self) -> Result<bool, ApiError> {
        if self.simulation_if_any().is_none() {
            return Ok(false);
        }
        // Nodes that answered through the network would need time to pass.
        self.direct(&ToSimulation::Report)?;
        self.settled().await?;
        Ok(true)
    }

    pub(crate) async fn start_simulated(&self, id: u64) -> Result<(), ApiError> {
        let joined = self.joined().await?;
        joined.tabs.call(id, Action::Start).await?;
        self.look_at_simulation();
        Ok(())
    }
}
