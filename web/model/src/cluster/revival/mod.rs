//! Decides when a tab starts a node that has died or failed, as a state machine. Its host passes
//! each [`Input`] to [`Revival::handle`], and carries out the [`Output`]s that this returns.
//!
//! **A dead node is revived.** A node that dies with its tab is gone until another tab hosts it,
//! and one of two nodes is no majority. So with two voters, or with `revive=all`, every tab that
//! hosts a node starts a dead one from its database, as if its machine had rebooted. A tab that was
//! opened for a node also revives that one, a little later, if no other tab has. If no other node
//! runs, any tab does, unless it has `host=none`. To be fast, tabs keep spare workers, which notice a
//! death by themselves. The node's lock decides who gets it. If all voters have died, one of them
//! campaigns as soon as they are back (`election.rs`).
//!
//! **A failed node is restarted.** Browsers sometimes close databases, and a disk may be full for a
//! while. The node then ends, but its data is intact. The tab that hosted it starts it again after
//! a delay (`backoff.rs`).
//!
//! A node that was stopped on purpose stays stopped. One whose disk is lost must not come back.

mod backoff;
mod election;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use self::backoff::Backoff;
use self::election::Election;
use crate::cluster::state::ClusterState;
use crate::recording::event::Occurrence;
use crate::settings::{Hosting, Revive, Settings};
use crate::{ApiError, Code, State};

/// How long a node must be dead before a tab that didn't notice its death acts, in milliseconds.
/// The tabs that did notice need the processor more, and have nearly always revived it by then.
const DEAD_MS: f64 = 200.0;
/// How long a node that has started has the processor before a spare worker starts, in milliseconds.
const SPARE_AFTER_MS: u32 = 50;
/// Two voters get a spare worker each. The nodes of any other cluster share one.
pub const SPARES_MAX: usize = 2;

/// Which of a tab's spare workers, from 0.
pub type Slot = usize;
/// The nodes that each spare worker would take. `None` if its slot is empty.
pub type Spares = [Option<Vec<u64>>; SPARES_MAX];

#[derive(Clone, Debug, PartialEq)]
pub enum Input {
    /// Something in the [`Context`] may have changed.
    Changed,
    /// The browser has said which nodes run. The tab asks after each end, and at [`Revival::due_ms`].
    LocksQueried,
    /// The browser has released the lock of a node's host.
    Died,
    /// A worker of this tab has given up. The [`Context`] doesn't show that yet.
    Failed(u64, Code),
    /// A spare worker has taken this node's lock, and is starting it.
    SpareTook(Slot, u64),
    SpareTimer,
    /// The result of [`Output::Start`] or [`Output::AdoptSpare`].
    Started(u64, Result<(), ApiError>),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Output {
    /// Start a worker for this node.
    Start(u64),
    /// The node that has failed will be restarted. Tell the user.
    WillRestart(u64),
    /// Pass [`Input::SpareTimer`] after this time.
    SetSpareTimer {
        ms: u32,
    },
    /// Tell a spare worker which nodes to take if their host dies. Start it if there is none.
    KeepSpare(Slot, Vec<u64>),
    EndSpare(Slot),
    /// Make a spare worker this node's host.
    AdoptSpare(Slot, u64),
    /// Make this node, which runs here, campaign without waiting for its election timeout.
    Campaign(u64),
    Report(u64, Occurrence),
    NotStarted(u64, ApiError),
}

/// What the tab knows at the time of an input.
pub struct Context<'a> {
    pub now_ms: f64,
    pub cluster: &'a ClusterState,
    pub settings: &'a Settings,
    /// This tab's workers, except for the spare ones.
    pub workers: &'a [Worker],
    pub spares: &'a Spares,
    /// The nodes whose disks this tab can open. `None` for all. Only then can it have a spare.
    pub disks: Option<&'a [u64]>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Worker {
    pub node: u64,
    /// Whether the node runs, as opposed to starting or waiting for its lock.
    pub runs: bool,
    /// Whether this tab was opened for the node.
    pub pinned: bool,
}

#[derive(Default)]
pub struct Revival {
    /// The nodes that are being started, each with what to report when it runs.
    starting: BTreeMap<u64, Occurrence>,
    /// Since when the locks have shown each node as dead, in milliseconds.
    dead_since: BTreeMap<u64, f64>,
    /// When this tab last tried to start each node in vain.
    tried_ms: BTreeMap<u64, f64>,
    /// The failed nodes that this tab will restart.
    failures: BTreeMap<u64, Backoff>,
    has_spare_timer: bool,
    election: Election,
}

impl Revival {
    pub fn handle(&mut self, tab: &Context, input: Input) -> Vec<Output> {
        let mut outputs = Vec::new();
        match input {
            Input::Changed => {
                self.dead_since.retain(|id, _| !tab.cluster.is_running(*id));
                outputs.extend(self.campaign(tab));
                self.update_spares(tab, false, &mut outputs);
            }
            Input::SpareTimer => {
                self.has_spare_timer = false;
                self.update_spares(tab, true, &mut outputs);
            }
            Input::Died => {
                // A spare takes a dead node as soon as it gets the order, with the next `Changed`.
                let is_due = |id: &u64| tab.revives_at_once(*id) && !tab.has_spare_for(*id);
                let due = tab.cluster.dead().filter(is_due);
                outputs.extend(due.filter_map(|id| self.revive(tab, id)));
            }
            // Another tab may have revived the other node meanwhile. That is no reason to end this one.
            Input::SpareTook(slot, id) if self.is_free(tab, id) && tab.may_revive(id) => {
                self.starting.insert(id, Occurrence::Revived);
                outputs.push(Output::AdoptSpare(slot, id));
                // Other nodes that have died were left to the same worker.
                let left = tab.cluster.dead().filter(|id| tab.slot_of(*id) == slot);
                outputs.extend(left.filter_map(|other| self.revive(tab, other)));
            }
            Input::SpareTook(slot, _) => outputs.push(Output::EndSpare(slot)),
            Input::LocksQueried => self.start_due(tab, &mut outputs),
            Input::Failed(id, code) => outputs.extend(self.on_failed(tab, id, code)),
            Input::Started(id, result) => {
                if result.is_err() {
                    self.tried_ms.insert(id, tab.now_ms);
                }
                self.on_started(id, result, &mut outputs);
            }
        }
        outputs
    }

    /// When the tab must next query the locks, because a node that is down is then due to start.
    pub fn due_ms(&self, tab: &Context) -> Option<f64> {
        let due = self.revivals(tab).into_iter().chain(self.restarts(tab));
        due.map(|(_, due_ms)| due_ms).reduce(f64::min)
    }

    fn campaign(&mut self, tab: &Context) -> Option<Output> {
        if !tab.revives() || !tab.settings.live().succession {
            self.election = Election::default();
            return None;
        }
        // A node's first status may arrive before its worker takes calls.
        if tab.is_starting() {
            return None;
        }
        let id = self.election.next_candidate(tab.cluster)?;
        tab.worker(id).map(|_| Output::Campaign(id))
    }

    fn update_spares(&mut self, tab: &Context, has_waited: bool, outputs: &mut Vec<Output>) {
        for (slot, spare) in tab.spares.iter().enumerate() {
            if !tab.needs_spares() || slot >= tab.slots() {
                outputs.extend(spare.as_ref().map(|_| Output::EndSpare(slot)));
            } else if spare.is_some() || has_waited {
                outputs.push(Output::KeepSpare(slot, tab.spare_nodes(slot)));
            } else if !self.has_spare_timer && !tab.is_starting() {
                self.has_spare_timer = true;
                outputs.push(Output::SetSpareTimer { ms: SPARE_AFTER_MS });
            }
        }
    }

    fn is_free(&self, tab: &Context, id: u64) -> bool {
        tab.worker(id).is_none() && !self.starting.contains_key(&id)
    }

    fn revive(&mut self, tab: &Context, id: u64) -> Option<Output> {
        let is_due = self.is_free(tab, id) && !tab.cluster.is_running(id) && tab.should_revive(id);
        is_due.then(|| {
            self.starting.insert(id, Occurrence::Revived);
            Output::Start(id)
        })
    }

    /// The dead nodes that this tab will revive unless another one does, each with its time. An earlier revival may have
    /// failed, or the tab that attempted it may have died too.
    fn revivals(&self, tab: &Context) -> Vec<(u64, f64)> {
        let is_left =
            |id: &u64| tab.should_revive(*id) && self.is_free(tab, *id) && !tab.spare_takes(*id);
        let due_ms = |id| self.dead_since.get(&id).map_or(0.0, |ms| ms + DEAD_MS);
        let left = tab.cluster.dead().filter(is_left);
        left.map(|id| (id, due_ms(id).max(self.retry_ms(id))))
            .collect()
    }

    /// The failed nodes that this tab will restart, each with its time.
    fn restarts(&self, tab: &Context) -> Vec<(u64, f64)> {
        if self.failures.is_empty() {
            return Vec::new();
        }
        let is_urgent = tab.cluster.check_quorum("").is_err();
        let mut failed = tab.cluster.startable(&[State::Failed]);
        failed.retain(|id| {
            self.is_free(tab, *id) && !tab.cluster.is_running(*id) && tab.should_restart(*id)
        });
        let with_time = |id| {
            let end_ms = self.failures.get(&id)?.end_ms(is_urgent);
            Some((id, end_ms.max(self.retry_ms(id))))
        };
        failed.into_iter().filter_map(with_time).collect()
    }

    fn retry_ms(&self, id: u64) -> f64 {
        self.tried_ms.get(&id).map_or(0.0, |ms| ms + DEAD_MS)
    }

    fn start_due(&mut self, tab: &Context, outputs: &mut Vec<Output>) {
        let since_ms = |id| self.dead_since.get(&id).copied().unwrap_or(tab.now_ms);
        self.dead_since = tab.cluster.dead().map(|id| (id, since_ms(id))).collect();
        let is_due = |(_, due_ms): &(u64, f64)| *due_ms <= tab.now_ms;
        for (id, _) in self.revivals(tab).into_iter().filter(is_due) {
            outputs.extend(self.revive(tab, id));
        }
        for (id, _) in self.restarts(tab).into_iter().filter(is_due) {
            self.starting.insert(id, Occurrence::Restarted);
            outputs.push(Output::Start(id));
        }
        self.failures.retain(|id, backoff| {
            tab.cluster.failure(*id).is_some() || !backoff.has_expired(tab.now_ms)
        });
    }

    fn on_failed(&mut self, tab: &Context, id: u64, code: Code) -> Option<Output> {
        let before = self.failures.remove(&id);
        let is_temporary = match code {
            Code::StorageFull | Code::StorageClosed | Code::StorageBlocked | Code::StorageError => {
                true
            }
            // A worker that never managed to run its program wouldn't next time, either.
            Code::Panic => tab.cluster.is_running(id),
            _ => false,
        };
        (is_temporary && tab.should_restart(id)).then(|| {
            self.failures
                .insert(id, Backoff::after(before, code, tab.now_ms));
            Output::WillRestart(id)
        })
    }

    fn on_started(&mut self, id: u64, result: Result<(), ApiError>, outputs: &mut Vec<Output>) {
        match (self.starting.remove(&id), result) {
            (Some(event), Ok(())) => outputs.push(Output::Report(id, event)),
            // With `ALREADY_RUNNING`, another tab was first.
            (Some(Occurrence::Revived), Err(error)) if error.code != Code::AlreadyRunning => {
                let reason = error.message;
                outputs.push(Output::Report(id, Occurrence::NotRevived { reason }));
            }
            (_, Err(error)) if error.code == Code::StorageError => {
                outputs.push(Output::NotStarted(id, error))
            }
            // A restart that fails is another `Input::Failed`.
            _ => {}
        }
    }
}

impl Context<'_> {
    fn worker(&self, id: u64) -> Option<&Worker> {
        self.workers.iter().find(|worker| worker.node == id)
    }

    /// Whether a worker is starting its node, as opposed to running it or waiting for its lock.
    fn is_starting(&self) -> bool {
        let waits = |id| self.cluster.waiting.contains_key(&id);
        self.workers
            .iter()
            .any(|worker| !worker.runs && !waits(worker.node))
    }

    /// Whether this tab hosts nodes when no other tab does.
    fn is_fallback(&self) -> bool {
        self.disks.is_none() && self.settings.host != Hosting::None
    }

    /// Whether this tab hosts a node that has survived this one, or no tab does.
    fn revives_at_once(&self, id: u64) -> bool {
        let is_elsewhere = |other| other != id && self.worker(other).is_none();
        self.hosts_other_than(id)
            || (self.is_fallback() && !self.cluster.running().any(is_elsewhere))
    }

    fn hosts_other_than(&self, id: u64) -> bool {
        self.workers
            .iter()
            .any(|worker| worker.runs && worker.node != id)
    }

    fn was_opened_for(&self, id: u64) -> bool {
        matches!(&self.settings.host, Hosting::Nodes(ids) if ids.contains(&id))
    }

    fn is_stopped(&self, id: u64) -> bool {
        self.cluster.record.stopped.contains(&id)
    }

    fn revives(&self) -> bool {
        self.settings.revives(self.cluster.voters().len())
    }

    fn should_restart(&self, id: u64) -> bool {
        let is_wanted = self.cluster.members().contains(&id) && !self.is_stopped(id);
        is_wanted && self.settings.revival() != Revive::Manual
    }

    fn should_revive(&self, id: u64) -> bool {
        self.may_revive(id) && (self.revives_at_once(id) || self.was_opened_for(id))
    }

    fn may_revive(&self, id: u64) -> bool {
        let record = &self.cluster.record;
        // A node that is being added is started by the tab that adds it.
        let is_joining = record.joining.contains(&id) || record.unconfirmed.contains(&id);
        self.revives()
            && (self.hosts_other_than(id) || self.was_opened_for(id) || self.is_fallback())
            && self.disks.is_none_or(|disks| disks.contains(&id))
            && self.should_restart(id)
            && self.cluster.failure(id).is_none()
            && !is_joining
    }

    fn needs_spares(&self) -> bool {
        let hosts = || self.workers.iter().any(|worker| worker.runs);
        let has_begun = || {
            self.cluster
                .running()
                .chain(self.cluster.dead())
                .next()
                .is_some()
        };
        self.disks.is_none() && self.revives() && (hosts() || (self.is_fallback() && has_begun()))
    }

    fn slots(&self) -> usize {
        match self.cluster.voters().len() {
            SPARES_MAX => SPARES_MAX,
            _ => 1,
        }
    }

    fn slot_of(&self, id: u64) -> Slot {
        let lower = self.cluster.voters().iter().filter(|voter| **voter < id);
        lower.count() % self.slots()
    }

    fn has_spare_for(&self, id: u64) -> bool {
        self.spares[self.slot_of(id)].is_some()
    }

    fn spare_takes(&self, id: u64) -> bool {
        self.spares
            .iter()
            .flatten()
            .any(|nodes| nodes.contains(&id))
    }

    /// The nodes that have run and should keep running. One that is pinned here is left out until it has ended.
    fn spare_nodes(&self, slot: Slot) -> Vec<u64> {
        let known: BTreeSet<u64> = self.cluster.running().chain(self.cluster.dead()).collect();
        let is_open = |id| {
            self.worker(id)
                .is_none_or(|worker| worker.runs && !worker.pinned)
        };
        known
            .into_iter()
            .filter(|id| self.slot_of(*id) == slot && is_open(*id) && self.should_revive(*id))
            .collect()
    }
}
