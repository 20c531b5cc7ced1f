//! Everything that a run of the benchmark measured, as in its JSON file.

use serde::{Deserialize, Serialize};

use crate::cell::{BUSY, BUSY_READS, Cell, Durability, Shape, Who};
use crate::download::Download;
use crate::failover::Downtimes;
use crate::faults::Faults;
use crate::frames::Frames;
use crate::front::Front;
use crate::hidden::Hidden;
use crate::long::Long;
use crate::machine::Machine;
use crate::options::Options;
use crate::restart::Restart;
use crate::stage::Check;
use crate::timeline::Timeline;
use crate::turns::Round;
use crate::work::Work;
use crate::{archive, builds, cpu, idle, pair, windows};

/// What wasn't measured is `None` or missing.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Results {
    pub machine: Machine,
    pub options: Options,
    #[serde(default)]
    pub rounds: Vec<Round>,
    #[serde(default)]
    pub builds: Vec<builds::Round>,
    pub cells: Vec<Cell>,
    pub failover_worker: Option<Downtimes>,
    pub failover_renderer: Option<Downtimes>,
    #[serde(default)]
    pub faults: Faults,
    #[serde(default)]
    pub pair: Vec<pair::Round>,
    #[serde(default)]
    pub archive: Vec<archive::Round>,
    #[serde(default)]
    pub idle: Vec<idle::Round>,
    #[serde(default)]
    pub windows: Vec<windows::Row>,
    #[serde(default)]
    pub cpu: Vec<cpu::Row>,
    pub restart: Option<Restart>,
    pub long: Option<Long>,
    pub hidden: Option<Hidden>,
    pub front: Option<Front>,
    pub frames: Option<Frames>,
    pub timeline: Option<Timeline>,
    pub download: Option<Download>,
    #[serde(default)]
    pub work: Option<Work>,
    /// The checks of the benchmark's counts against the cluster.
    pub checks: Vec<Check>,
    /// The parts that couldn't be measured, with the reasons.
    pub left_out: Vec<String>,
    pub seconds: f64,
}

impl Results {
    pub fn new(machine: Machine, options: Options) -> Self {
        Self {
            machine,
            options,
            rounds: vec![],
            builds: vec![],
            cells: vec![],
            failover_worker: None,
            failover_renderer: None,
            faults: Faults::default(),
            pair: vec![],
            archive: vec![],
            idle: vec![],
            windows: vec![],
            cpu: vec![],
            restart: None,
            long: None,
            hidden: None,
            front: None,
            frames: None,
            timeline: None,
            download: None,
            work: None,
            checks: vec![],
            left_out: vec![],
            seconds: 0.0,
        }
    }

    pub fn cell(&self, who: Who, durability: Durability, shape: Shape) -> Option<&Cell> {
        self.cells
            .iter()
            .find(|it| (it.who, it.durability, it.shape) == (who, durability, shape))
    }

    pub fn busy(&self, who: Who) -> Option<f64> {
        let cell = self.cell(who, Durability::Strict, BUSY);
        cell.map(Cell::per_second)
    }

    pub fn busy_reads(&self, who: Who) -> Option<f64> {
        let cell = self.cell(who, Durability::Strict, BUSY_READS);
        cell.map(Cell::per_second)
    }
}
