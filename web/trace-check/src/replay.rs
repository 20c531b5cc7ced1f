//! Goes through a recording line by line, to show it.

use std::iter::Peekable;
use std::vec::IntoIter;

use super::messages::nodes::{Nodes, Step};
use super::messages::runs::Run;
use super::node::{Call, Node, Told};
use super::read::Recording;
use super::state::cluster::Cluster;
use super::state::runs::{self, Runs};
use super::verdict::Verdict;

/// Yields what each line says. If nodes print their state, that is shown, and messages only add their arrows.
pub struct Replay<'a> {
    recording: &'a Recording,
    cluster: Cluster,
    reports: Peekable<IntoIter<runs::Step<'a>>>,
    has_reports: bool,
    runs: IntoIter<Run<'a>>,
    inferred: Option<Nodes<'a>>,
    steps: Peekable<IntoIter<Step<'a>>>,
    /// How many runs have begun.
    pub run: usize,
    unchanged: u64,
    call: Option<Call>,
}

impl Recording {
    /// Reads the lines as the verdict did.
    pub fn replay(&self, verdict: &Verdict) -> Replay<'_> {
        let reports = Runs::of(self).steps;
        Replay {
            recording: self,
            cluster: Cluster::new(verdict.reading),
            has_reports: !reports.is_empty(),
            reports: reports.into_iter().peekable(),
            runs: Run::all(self).into_iter(),
            inferred: None,
            steps: Vec::new().into_iter().peekable(),
            run: 0,
            unchanged: 0,
            call: None,
        }
    }
}

impl Replay<'_> {
    /// The nodes after the latest line.
    pub fn nodes(&self) -> &[Node] {
        match &self.inferred {
            Some(inferred) if !self.has_reports => &inferred.nodes,
            _ => &self.cluster.nodes,
        }
    }

    /// The index up to which the latest line has left its node's log as it was.
    pub fn unchanged(&self) -> u64 {
        self.unchanged
    }

    /// The call that the latest line is about.
    pub fn call(&self) -> Option<Call> {
        self.call
    }

    fn next_report(&mut self) -> Option<Told> {
        let step = self.reports.next()?;
        let report = step.report;
        if step.begins {
            self.cluster.begin_run();
            self.run += 1;
        }
        let change = self.cluster.adopt(self.recording.author(report), &step)?;
        (self.unchanged, self.call) = (change.same, None);
        Some(change.told(report))
    }

    fn next_step(&mut self) -> Option<Told> {
        let inferred = self.inferred.as_mut()?;
        let step = self.steps.next()?;
        self.call = Some(step.call());
        let told = inferred.take(step);
        self.unchanged = if self.has_reports {
            u64::MAX - 1
        } else {
            inferred.unchanged
        };
        if !self.has_reports {
            return Some(told);
        }
        let name = &inferred.nodes[told.node].name;
        let node = self
            .cluster
            .nodes
            .iter()
            .position(|node| node.name == *name)?;
        Some(Told { node, ..told })
    }
}

impl Iterator for Replay<'_> {
    type Item = Told;

    fn next(&mut self) -> Option<Told> {
        loop {
            while let Some(run) = self
                .steps
                .peek()
                .is_none()
                .then(|| self.runs.next())
                .flatten()
            {
                let inferred = self.inferred.insert(Nodes::new(run));
                self.steps = inferred.steps().into_iter().peekable();
                self.run += usize::from(!self.has_reports);
            }
            let is_report = match (self.reports.peek(), self.steps.peek()) {
                (None, None) => return None,
                (Some(runs::Step { report, .. }), Some(step)) => {
                    match report.time_ms.zip(step.moment.time_ms) {
                        Some((report, step)) => report <= step,
                        None => report.place <= step.moment.place,
                    }
                }
                (report, _) => report.is_some(),
            };
            let told = if is_report {
                self.next_report()
            } else {
                self.next_step()
            };
            if told.is_some() {
                return told;
            }
        }
    }
}
