//! A page without a browser. Its clock is wrong, and reports reach it late.

use std::collections::BTreeMap;

use fastrand::Rng;
use model::account::write_log::WriteLog;
use model::cluster::state::{ClusterRecord, ClusterState};
use model::recording::point::{Ending, Point, What};
use model::{NodeStatus, Status};
use view_model::history::History;
use view_model::history::moment::PRESENT;
use view_model::results::{Input, Results};

#[derive(Clone)]
pub enum Report {
    Points(Vec<Point>),
    Status(Box<NodeStatus>),
    LockReleased {
        node: u64,
        epoch: u64,
        ending: Ending,
    },
}

pub struct Page {
    pub history: History,
    pub results: Results,
    pub log: WriteLog,
    state: ClusterState,
    /// What its clock shows at the beginning of the run.
    pub origin_ms: f64,
    pub delay_max_ms: u64,
    /// By the virtual time of their arrival.
    coming: BTreeMap<u64, Vec<Report>>,
    /// When the last points of each node and epoch arrive. One channel keeps its order.
    points_ms: BTreeMap<(u64, u64), u64>,
}

impl Page {
    pub fn new(founders: u64, origin_ms: f64, rng: &mut Rng) -> Self {
        let mut state = ClusterState::default();
        state.record = ClusterRecord::new(1, founders, false);
        let (history, mut results) = (History::default(), Results::new(None));
        results.handle(0.0, Input::Joined, &history);
        Self {
            history,
            results,
            log: WriteLog::default(),
            state,
            origin_ms,
            delay_max_ms: [2, 50, 800][rng.usize(..3)],
            coming: BTreeMap::new(),
            points_ms: BTreeMap::new(),
        }
    }

    /// `sender` is a node and its epoch.
    pub fn post(&mut self, now_ms: u64, sender: (u64, u64), report: Report, rng: &mut Rng) {
        let mut at_ms = now_ms + rng.u64(..=self.delay_max_ms);
        if let Report::Points(_) = report {
            let last_ms = self.points_ms.entry(sender).or_default();
            at_ms = at_ms.max(*last_ms);
            *last_ms = at_ms;
        }
        self.coming.entry(at_ms).or_default().push(report);
    }

    /// Handles the reports that have arrived, and takes a sample.
    pub fn receive(&mut self, now_ms: u64) {
        let clock_ms = self.origin_ms + now_ms as f64;
        let arrived = self.coming.extract_if(..=now_ms, |_, _| true);
        for report in arrived.flat_map(|(_, reports)| reports) {
            match report {
                Report::Points(points) => self.history.add_points(points),
                Report::Status(status) => self.state.on_status(clock_ms, "A-1".to_owned(), *status),
                Report::LockReleased {
                    node,
                    epoch,
                    ending,
                } => {
                    self.state.on_ended(node, None);
                    let end = Point::new(clock_ms, node, epoch, What::Ended(ending));
                    self.history.add_points(vec![end]);
                }
            }
        }
        self.log.advance(clock_ms, f64::INFINITY);
        self.log
            .take()
            .inspect(|report| self.history.writes.add(report));
        self.history
            .record(clock_ms, &self.state.status("", &[]), &[]);
        let changed_ms = self.history.points.take_changed_ms();
        self.results.update(&self.history, changed_ms);
    }

    pub fn present(&self) -> Status {
        self.history.fold(self.state.status("", &[]), PRESENT)
    }
}
