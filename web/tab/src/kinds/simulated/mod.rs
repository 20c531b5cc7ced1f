//! A simulated cluster. All of its nodes live in one worker, which behaves like another tab that
//! hosts them.
//!
//! This module joins the cluster. `travel.rs` follows jumps in time, and `copying.rs` continues a
//! real cluster.

mod copying;
mod travel;

pub use self::copying::stopped_copy_link;
use wasm_bindgen_futures::spawn_local;

use super::{ClusterKind, KindFuture, tabs};
use crate::control::Control;
use crate::control::backend::Backend;
use crate::data::Data;
use crate::state::PageState;
use crate::state::capabilities::{Capabilities, Words};
use crate::time::Time;
use model::api::notice::Cause;
use model::cluster::state::ClusterRecord;
use model::protocol::simulated::{IDENTITY, Moment, Start, ToSimulation};
use model::settings::Simulation;
use model::tab::{Event, Kind};
use model::{Actor, ApiError, ClusterAction, Code, FaultyLink, LinkFault};
use storage::registry::record::keep_unstored;

pub const CAPABILITIES: Capabilities = Capabilities {
    disks: false,
    time: true,
    reset: false,
    words: Words {
        place: "simulated",
        nodes: "These real nodes run in simulated time.",
        link: "Opens this run at the same moment. It contains everything you did here. If you \
               copied a real cluster, it also contains its data, even deleted values.",
        refusal: "needs real tabs. This cluster is simulated.",
        ..tabs::CAPABILITIES.words
    },
    ..tabs::CAPABILITIES
};

pub(super) struct SimulatedCluster {
    control: &'static Control,
    data: &'static Data,
}

struct SimulatedBackend;

impl Backend for SimulatedBackend {
    fn kind(&self) -> Kind {
        Kind::Simulation
    }

    fn disks(&self) -> Option<Vec<u64>> {
        Some(Vec::new())
    }
}

impl ClusterKind for SimulatedCluster {
    fn join(&'static self) -> KindFuture<'static, ()> {
        Box::pin(self.begin())
    }

    fn control(&self) -> Option<&'static Control> {
        Some(self.control)
    }

    fn link<'a>(&'a self, experiment: Option<&'a str>) -> KindFuture<'a, String> {
        Box::pin(self.control.peers.time.link(experiment))
    }

    fn faults(&self) -> Vec<FaultyLink> {
        let mut faults = self.control.peers.links.borrow().faults();
        let moment = self.control.peers.time.moment().unwrap_or_default();
        FaultyLink::overlay(&mut faults, moment.scenario_links);
        faults
    }
}

impl SimulatedCluster {
    pub fn new(page: &'static PageState, data: &'static Data, time: &'static Time) -> Self {
        Self {
            control: Control::new(page, time, &SimulatedBackend),
            data,
        }
    }

    async fn begin(&'static self) -> Result<(), ApiError> {
        let (peers, page, time) = (
            self.control.peers,
            self.control.peers.page,
            self.control.peers.time,
        );
        let on_moment = |moment: &Moment| {
            peers.tab.send(Event::Simulated {
                running: moment.running.iter().copied().collect(),
                has_cuts: !moment.scenario_links.is_empty(),
            })
        };
        let ready = time.start(on_moment, |jump| {
            travel::on_jump(self.control, self.data, jump)
        })?;
        let settings = page.settings();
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
        let start = Start {
            disk_handover: settings.disk_handover,
            rules: settings.rules(),
            logs: own
                .logs
                .as_ref()
                .map(ToString::to_string)
                .unwrap_or_default(),
            leaders: own.leaders.clone(),
            candidates: own.candidates.clone(),
            precandidates: own.precandidates.clone(),
            volatile: own.volatile.clone(),
            edition: tabraft::edition::CURRENT,
            seed: own.scenario.unwrap_or(own.seed.into()),
            is_scenario: own.scenario.is_some(),
            bug: own.bug.clone(),
            nodes: settings.nodes,
            tick_ms: settings.tick_ms as u32,
            live: settings.live(),
            disks,
        };
        let ended = || ApiError::new(Code::Failed, "The simulation has ended.");
        ready.await.map_err(|_| ended())??;
        time.begin(!own.is_stopped, own.speed, start)?;
        keep_unstored(record.clone());
        // All nodes start with the simulation. Until it reports, they would be drawn as down.
        peers.tab.send(Event::Simulated {
            running: record.members.iter().copied().collect(),
            has_cuts: false,
        });
        self.control.join(self.data, record, "")?;
        if let Some(position) = &own.puzzle {
            return time.send(&ToSimulation::Puzzle(position.clone()));
        }
        time.open_linked_runs();
        let preparing = page.preparing.lock().await;
        spawn_local(async move {
            let _preparing = preparing;
            if let Err(error) = self.cause_first_faults(&settings.simulation).await {
                page.notices.add(
                    Cause::Error(error.code),
                    &format!(
                        "This simulation could not begin with all of its faults. {}",
                        error.message
                    ),
                );
            }
        });
        Ok(())
    }

    async fn cause_first_faults(
        &self,
        Simulation {
            down,
            crashed,
            paused,
            cut,
            ..
        }: &Simulation,
    ) -> Result<(), ApiError> {
        if !cut.is_empty() || !self.control.peers.setup().faults().is_empty() {
            let links = cut.iter().map(|&(from, to)| FaultyLink {
                from,
                to,
                fault: LinkFault::CUT,
            });
            self.control
                .act(Actor::Link, ClusterAction::Links(links.collect()))
                .await?;
        }
        for id in down.iter().chain(crashed).chain(paused) {
            self.control.peers.time.settled().await?;
            let action = match *id {
                id if paused.contains(&id) => ClusterAction::pause(id),
                id if crashed.contains(&id) => ClusterAction::Crash(id),
                id => ClusterAction::ShutDown(id),
            };
            match self.control.act(Actor::Link, action).await {
                // The copy of a wiped or damaged disk has never started.
                Err(error) if error.code == Code::NotRunning && !paused.contains(id) => {}
                other => _ = other?,
            }
        }
        Ok(())
    }
}
