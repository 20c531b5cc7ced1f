//! What the page has seen, moment by moment, in bounded memory.
//!
//! [`points`] is the record of what has happened, in causal order. [`lanes`] folds it, and [`moment`]
//! gives the cluster at any place in it.
//!
//! A sample has the statuses that the page had at its time, and is valid until the next one. Nodes
//! that haven't changed share their status with the previous sample, and no sample is added while
//! nothing changes.

pub mod commands;
pub mod events;
pub mod folding;
pub mod lanes;
pub(crate) mod limits;
pub mod marks;
pub mod moment;
pub mod pace;
pub mod points;
pub mod previews;
pub mod rates;
pub mod readings;
pub mod writes;

use std::collections::VecDeque;
use std::sync::Arc;

use self::commands::KnownCommands;
use self::marks::Marks;
use self::points::Points;
use self::previews::Previews;
use self::rates::Rates;
use self::readings::Readings;
use self::writes::WriteSeries;
use model::Event;
use model::account::list::ActionList;
use model::recording::point::{Point, What};
use model::{FaultyLink, NodeStatus, Role, Status};

/// Maximum number of samples. Beyond that, the older ones are thinned out: samples in which only
/// counters grew go first, and changes of who leads and who runs go last.
pub const SAMPLES_MAX: usize = 1_200;
/// Minimum time between two samples, in milliseconds.
pub const EVERY_MS: f64 = 250.0;
/// The newest samples, which are never thinned out.
const WHOLE: usize = SAMPLES_MAX / 4;
/// After this many milliseconds without a look, the time in between counts as unknown. Hidden tabs
/// look once a minute.
pub const GAP_MS: f64 = 90_000.0;

/// The state of the cluster, as far as this page knew.
#[derive(Clone, Debug, PartialEq)]
pub struct Sample {
    /// Milliseconds since the Unix epoch.
    pub at_ms: f64,
    /// When the cluster was last seen in this state, in milliseconds since the Unix epoch.
    pub until_ms: f64,
    pub(crate) quorum: u64,
    pub(crate) leader: u64,
    pub(crate) term: u64,
    pub nodes: Vec<Arc<NodeStatus>>,
    pub faults: Arc<[FaultyLink]>,
}

impl Sample {
    pub fn node(&self, id: u64) -> Option<&NodeStatus> {
        self.nodes.iter().find(|n| n.id == id).map(Arc::as_ref)
    }

    /// The status at that time. `cluster` is the cluster's name.
    pub fn status(&self, cluster: &str) -> Status {
        Status {
            cluster: cluster.to_owned(),
            quorum: self.quorum,
            leader: self.leader,
            term: self.term,
            nodes: self.nodes.iter().map(|n| n.as_ref().clone()).collect(),
        }
    }

    fn is(&self, status: &Status, faults: &[FaultyLink]) -> bool {
        (self.quorum, self.leader, self.term) == (status.quorum, status.leader, status.term)
            && self.nodes.len() == status.nodes.len()
            && self
                .nodes
                .iter()
                .zip(&status.nodes)
                .all(|(a, b)| a.as_ref() == b)
            && *self.faults == *faults
    }

    /// Whether both look the same on the timeline.
    fn looks_like(&self, other: &Self) -> bool {
        let look = |n: &NodeStatus| (n.id, n.state, n.role, n.term, n.member, n.disk_fault);
        self.leader == other.leader
            && self.faults == other.faults
            && self.nodes.len() == other.nodes.len()
            && self
                .nodes
                .iter()
                .zip(&other.nodes)
                .all(|(a, b)| look(a) == look(b))
    }
}

/// Everything that the timeline draws from.
#[derive(Debug, Default)]
pub struct History {
    /// Whether to take samples more often, because the time of a simulated cluster can pass slowly.
    pub is_fine: bool,
    /// Whether nothing will be added. Then its whole length is in view, however short it is.
    pub is_over: bool,
    /// Whether the nodes record no points, so that those come from the samples.
    pub infers_points: bool,
    pub(crate) samples: VecDeque<Sample>,
    pub points: Points,
    pub commands: KnownCommands,
    pub previews: Previews,
    pub rates: Rates,
    pub writes: WriteSeries,
    pub actions: ActionList,
    /// The marks that come from events. [`History::all_marks`] adds those of the points.
    pub marks: Marks,
    /// The keys and their values.
    pub readings: Readings,
}

impl History {
    /// Records the present state. `now_ms` is in milliseconds since the Unix epoch. If the last
    /// sample is too recent, this one is skipped, and the next one includes its changes.
    pub fn record(&mut self, now_ms: f64, status: &Status, faults: &[FaultyLink]) {
        // A sample comes after the turns that it has seen, whatever this page's clock says.
        let stamps = status.nodes.iter().map(|node| node.as_of.turn.stamp.ms());
        let mut now_ms = stamps.fold(now_ms.max(self.points.last_ms()), f64::max);
        let mut nodes = None;
        let mut links = None;
        if let Some(last) = self.samples.back_mut() {
            // The wall clock may have been set back.
            now_ms = now_ms.max(last.until_ms);
            if last.is(status, faults) && now_ms - last.until_ms < GAP_MS {
                last.until_ms = now_ms;
                return;
            }
            // No point records a disk's fault, so its sample can't wait.
            let has_other_fault = |node: &NodeStatus| {
                let known = last.nodes.iter().find(|known| known.id == node.id);
                known.map(|known| known.disk_fault).unwrap_or_default() != node.disk_fault
            };
            if now_ms - last.at_ms < EVERY_MS
                && !self.is_fine
                && !status.nodes.iter().any(has_other_fault)
            {
                return;
            }
            if self.infers_points {
                infer(&mut self.points, now_ms, last, status.nodes.iter());
                self.points.limit();
            }
            let share = |node: &NodeStatus| {
                let known = last.nodes.iter().find(|n| n.id == node.id);
                let same = known.filter(|n| n.as_ref() == node);
                same.map_or_else(|| Arc::new(node.clone()), Arc::clone)
            };
            nodes = Some(status.nodes.iter().map(share).collect());
            links = (*last.faults == *faults).then(|| last.faults.clone());
        }
        for preview in status.nodes.iter().flat_map(|node| &node.preview) {
            self.previews.add(preview);
        }
        if self.samples.len() >= SAMPLES_MAX {
            self.thin();
        }
        self.samples.push_back(Sample {
            at_ms: now_ms,
            until_ms: now_ms,
            quorum: status.quorum,
            leader: status.leader,
            term: status.term,
            nodes: nodes
                .unwrap_or_else(|| status.nodes.iter().map(|n| Arc::new(n.clone())).collect()),
            faults: links.unwrap_or_else(|| faults.into()),
        });
    }

    /// Adds what a node has reported.
    pub fn add_points(&mut self, mut points: Vec<Point>) {
        for point in &mut points {
            if let What::Appended { commands, .. } = &mut point.what {
                self.commands.add(std::mem::take(commands));
            }
            if let Some(preview) = point.preview.take() {
                self.previews.add(&preview);
            }
            // This page may know the node's last epoch only from another tab's record.
            if point.what == What::Wiped && point.turn.epoch == 0 {
                let last = self.points.lanes.at(point.node, moment::PRESENT);
                point.turn.epoch = last.map_or(0, |known| known.position.epoch);
            }
        }
        self.points.add(points);
    }

    /// Marks an event. If the nodes record no points, a change of the members gets one.
    pub fn on_event(&mut self, event: &Event) {
        self.marks.on_event(event);
        if self.infers_points && event.kind == model::recording::event::EventKind::Conf {
            let what = What::Note(event.text.clone());
            self.points
                .push(Point::new(event.at_ms, event.node, 0, what));
        }
    }

    /// Makes points from the samples of a run that was saved without any.
    pub fn infer_points(&mut self) {
        self.infers_points = true;
        for (before, after) in self.samples.iter().zip(self.samples.iter().skip(1)) {
            infer(
                &mut self.points,
                after.at_ms,
                before,
                after.nodes.iter().map(Arc::as_ref),
            );
        }
    }

    /// Forgets everything after a moment, in milliseconds since the Unix epoch.
    pub fn rewind(&mut self, to_ms: f64) {
        self.samples.retain(|sample| sample.at_ms <= to_ms);
        if let Some(last) = self.samples.back_mut() {
            last.until_ms = last.until_ms.min(to_ms);
        }
        self.points.rewind(to_ms);
        if self.points.count_until(to_ms) == 0 {
            // Another run may have other entries with the same index and term, and other keys.
            self.commands = KnownCommands::default();
            self.readings = Readings::default();
        }
        self.rates.rewind(to_ms);
        self.writes.rewind(to_ms);
        self.actions.rewind(to_ms);
        self.marks.rewind(to_ms);
        self.readings.rewind(to_ms);
    }

    /// Among the older samples, drops every other one that looks like the one before it. If that
    /// isn't enough, drops the oldest.
    fn thin(&mut self) {
        let old = self.samples.len().saturating_sub(WHOLE);
        let mut kept = VecDeque::<Sample>::with_capacity(SAMPLES_MAX);
        let mut dropped = false;
        for (i, sample) in std::mem::take(&mut self.samples).into_iter().enumerate() {
            match kept.back_mut() {
                Some(before)
                    if i < old
                        && !dropped
                        && before.looks_like(&sample)
                        && sample.at_ms - before.until_ms < GAP_MS =>
                {
                    before.until_ms = sample.until_ms;
                    dropped = true;
                }
                _ => {
                    kept.push_back(sample);
                    dropped = false;
                }
            }
        }
        if kept.len() > SAMPLES_MAX - WHOLE / 2 {
            kept.drain(..WHOLE);
        }
        self.samples = kept;
    }

    /// When the first sample was taken, in milliseconds since the Unix epoch.
    pub fn first_ms(&self) -> Option<f64> {
        self.samples.front().map(|s| s.at_ms)
    }

    /// The last point of a simulated cluster before any time has passed. Its clock counts whole milliseconds.
    pub fn set_up_ms(&self) -> Option<f64> {
        let first = self.points.iter().next().filter(|_| self.is_fine)?;
        let is_at_once = |point: &&Point| point.turn.stamp.ms() - first.turn.stamp.ms() < 1.0;
        Some(self.points.iter().take_while(is_at_once).last()?.at_ms)
    }

    /// When nodes became leaders, in milliseconds since the Unix epoch.
    pub fn elected_ms(&self) -> impl Iterator<Item = f64> {
        let elected = self
            .points
            .iter()
            .filter(|point| point.became(Role::Leader).is_some());
        elected.map(|point| point.at_ms)
    }

    /// The sample that is valid at a moment. Before the first sample, returns the first.
    pub fn at(&self, at_ms: f64) -> Option<&Sample> {
        let after = self.samples.partition_point(|s| s.at_ms <= at_ms);
        self.samples.get(after.saturating_sub(1))
    }

    /// When the next or previous sample was taken, in milliseconds since the Unix epoch.
    pub fn beside(&self, at_ms: f64, later: bool) -> Option<f64> {
        let after = self.samples.partition_point(|sample| sample.at_ms <= at_ms);
        let place = if later { after } else { after.checked_sub(2)? };
        self.samples.get(place).map(|sample| sample.at_ms)
    }

    /// The samples that are valid between two moments, each with its beginning and end, in
    /// milliseconds since the Unix epoch. The newest lasts until `to_ms`.
    pub fn between(&self, from_ms: f64, to_ms: f64) -> impl Iterator<Item = (&Sample, f64, f64)> {
        let after = self.samples.partition_point(|s| s.at_ms <= from_ms);
        let first = after.saturating_sub(1);
        let here = self.samples.range(first..).enumerate();
        here.take_while(move |(_, s)| s.at_ms < to_ms)
            .map(move |(i, sample)| {
                let next = self.samples.get(first + i + 1).map_or(to_ms, |n| n.at_ms);
                let end = if next - sample.until_ms < GAP_MS {
                    next
                } else {
                    sample.until_ms
                };
                (sample, sample.at_ms.max(from_ms), end.min(to_ms))
            })
            .filter(|(_, from, to)| from < to)
    }
}

fn infer<'a>(
    points: &mut Points,
    at_ms: f64,
    before: &Sample,
    after: impl Iterator<Item = &'a NodeStatus>,
) {
    for is in after {
        if let Some(was) = before.node(is.id) {
            points.infer(
                at_ms,
                was,
                is,
                was.last_index.min(is.last_index).saturating_add(1),
            );
        }
    }
}

#[cfg(test)]
pub mod tests;
