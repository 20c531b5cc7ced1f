//! Decides when a tab starts a node that has died or failed, as a state machine. Its host passes
//! each [`Input`] to [`Revival::handle`], and carries out the [`Output`]s that this returns.
//!
//! **A dead node is revived.** A node that dies with its tab is gone until another tab hosts it,
//! and one of two nodes is no majority. So with two voters, or with `revive=all`, every tab that
//! hosts a node starts a dead one from its database, as if its machine had rebooted. A tab that was
//! opened for a node also revives that one, a little later, if no other tab has. To be fast, each
//! tab keeps a spare worker, which notices a death by itself. The node's lock decides who gets it.
//!
//! **A failed node is restarted.** Browsers sometimes close databases, and a disk may be full for a
//! while. The node then ends, but its data is intact. The tab that hosted it starts it again after
//! a delay (`backoff.rs`).
//!
//! A node that was stopped on purpose stays stopped. One whose disk is lost must not come back.

mod backoff;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use self::backoff::Backoff;
use crate::cluster::ClusterState;
use crate::event::Occurrence;
use crate::settings::{Hosting, Revive, Settings};
use crate::{ApiError, Code, State};

/// How long a node must be dead before a tab that didn't notice its death acts, in milliseconds.
/// The tabs that did notice need the processor more, and have nearly always revived it by then.
const DEAD_MS: f64 = 200.0;
/// How long a starting node has the processor before a spare worker starts, in milliseconds.
const SPARE_AFTER_MS: u32 = 50;

#[derive(Clone, Debug, PartialEq)]
pub enum Input {
    /// Something in the [`Tab`] may have changed.
    Changed,
    /// The browser has said which nodes run. While one doesn't, this happens several times a second.
    LocksQueried,
    /// The browser has released the lock of this node's host.
    Died(u64),
    /// A worker of this tab has given up. The [`Tab`] doesn't show that yet.
    Failed(u64, Code),
    /// The spare worker has taken this node's lock, and is starting it.
    SpareTook(u64),
    SpareTimer,
    /// The result of [`Output::Start`] or [`Output::AdoptSpare`].
    Started(u64, Result<(), ApiError>),
    /// The result of [`Output::ReadRecord`].
    RecordRead(u64),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Output {
    /// Start a worker for this node. It is `pinned` if this tab must not hand it over.
    Start {
        id: u64,
        pinned: bool,
    },
    Stop(u64),
    /// The node that has failed will be restarted. Tell the user.
    WillRestart(u64),
    /// Pass [`Input::SpareTimer`] after this time.
    SetSpareTimer {
        ms: u32,
    },
    /// Tell the spare worker which nodes to take if their host dies. Start it if there is none.
    KeepSpare(Vec<u64>),
    EndSpare,
    /// Make the spare worker this node's host.
    AdoptSpare(u64),
    /// Read the cluster's record again, once this node has had a moment with the disk.
    ReadRecord(u64),
    Report(u64, Occurrence),
    NotStarted(u64, ApiError),
}

/// What the tab knows at the time of an input.
pub struct Tab<'a> {
    pub now_ms: f64,
    pub cluster: &'a ClusterState,
    pub settings: &'a Settings,
    /// This tab's workers, except for the spare one.
    pub workers: &'a [Worker],
    /// The nodes that the spare worker would take, if there is one.
    pub spare: Option<&'a [u64]>,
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
    /// The failed nodes that this tab will restart.
    failures: BTreeMap<u64, Backoff>,
    has_spare_timer: bool,
}

impl Revival {
    pub fn handle(&mut self, tab: &Tab, input: Input) -> Vec<Output> {
        let mut outputs = Vec::new();
        match input {
            Input::Changed => outputs.extend(self.update_spare(tab)),
            Input::SpareTimer => {
                self.has_spare_timer = false;
                outputs.extend(
                    tab.needs_spare()
                        .then(|| Output::KeepSpare(tab.spare_nodes())),
                );
            }
            Input::Died(id) if tab.hosts_other_than(id) && !tab.spare_takes(id) => {
                outputs.extend(self.revive(tab, id))
            }
            Input::Died(_) => {}
            Input::SpareTook(id) if self.is_free(tab, id) && tab.should_revive(id) => {
                self.starting.insert(id, Occurrence::Revived);
                outputs.push(Output::AdoptSpare(id));
                // Other nodes that have died were left to the same worker.
                outputs.extend(
                    tab.cluster
                        .dead()
                        .filter_map(|other| self.revive(tab, other)),
                );
            }
            Input::SpareTook(_) => outputs.push(Output::EndSpare),
            Input::LocksQueried => {
                self.revive_overdue(tab, &mut outputs);
                if !self.failures.is_empty() {
                    self.restart_due(tab, &mut outputs);
                }
            }
            Input::Failed(id, code) => outputs.extend(self.on_failed(tab, id, code)),
            Input::Started(id, result) => self.on_started(id, result, &mut outputs),
            // This tab may not have learned in time that the node was stopped on purpose.
            Input::RecordRead(id) => outputs.extend(tab.is_stopped(id).then_some(Output::Stop(id))),
        }
        outputs
    }

    fn update_spare(&mut self, tab: &Tab) -> Option<Output> {
        match (tab.needs_spare(), tab.spare) {
            (true, Some(_)) => Some(Output::KeepSpare(tab.spare_nodes())),
            (true, None) if !self.has_spare_timer => {
                self.has_spare_timer = true;
                Some(Output::SetSpareTimer { ms: SPARE_AFTER_MS })
            }
            (false, Some(_)) => Some(Output::EndSpare),
            (_, None) => None,
        }
    }

    fn is_free(&self, tab: &Tab, id: u64) -> bool {
        tab.worker(id).is_none() && !self.starting.contains_key(&id)
    }

    #[inline(never)]
    fn revive(&mut self, tab: &Tab, id: u64) -> Option<Output> {
        let is_due = self.is_free(tab, id) && !tab.cluster.is_running(id) && tab.should_revive(id);
        is_due.then(|| {
            self.starting.insert(id, Occurrence::Revived);
            Output::Start { id, pinned: false }
        })
    }

    /// A revival may have failed, or the tab that attempted it may have died too.
    fn revive_overdue(&mut self, tab: &Tab, outputs: &mut Vec<Output>) {
        let dead: BTreeSet<u64> = tab.cluster.dead().collect();
        self.dead_since.retain(|id, _| dead.contains(id));
        for id in dead {
            let since_ms = *self.dead_since.entry(id).or_insert(tab.now_ms);
            if tab.now_ms - since_ms >= DEAD_MS && !tab.spare_takes(id) {
                outputs.extend(self.revive(tab, id));
            }
        }
    }

    #[inline(never)]
    fn on_failed(&mut self, tab: &Tab, id: u64, code: Code) -> Option<Output> {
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

    #[inline(never)]
    fn restart_due(&mut self, tab: &Tab, outputs: &mut Vec<Output>) {
        let is_urgent = tab.cluster.check_quorum("").is_err();
        let failed = tab.cluster.startable(&[State::Failed]);
        for id in failed.iter().copied() {
            let is_due = |backoff: &Backoff| backoff.is_over(is_urgent, tab.now_ms);
            let is_free = self.is_free(tab, id) && !tab.cluster.is_running(id);
            if self.failures.get(&id).is_some_and(is_due) && is_free && tab.should_restart(id) {
                self.starting.insert(id, Occurrence::Restarted);
                outputs.push(Output::Start {
                    id,
                    pinned: tab.was_opened_for(id),
                });
            }
        }
        self.failures
            .retain(|id, backoff| failed.contains(id) || !backoff.has_expired(tab.now_ms));
    }

    #[inline(never)]
    fn on_started(&mut self, id: u64, result: Result<(), ApiError>, outputs: &mut Vec<Output>) {
        match (self.starting.remove(&id), result) {
            (Some(event), Ok(())) => {
                outputs.extend([Output::Report(id, event), Output::ReadRecord(id)])
            }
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

impl Tab<'_> {
    fn worker(&self, id: u64) -> Option<&Worker> {
        self.workers.iter().find(|worker| worker.node == id)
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
        match self.settings.revival() {
            Revive::Manual => false,
            Revive::All => true,
            Revive::Auto => self.cluster.voters().len() == 2,
        }
    }

    fn should_restart(&self, id: u64) -> bool {
        let is_wanted = self.cluster.members().contains(&id) && !self.is_stopped(id);
        is_wanted && self.settings.revival() != Revive::Manual
    }

    fn should_revive(&self, id: u64) -> bool {
        let record = &self.cluster.record;
        // A node that is being added is started by the tab that adds it.
        let is_joining = record.joining.contains(&id) || record.unconfirmed.contains(&id);
        self.revives()
            && (self.hosts_other_than(id) || self.was_opened_for(id))
            && self.disks.is_none_or(|disks| disks.contains(&id))
            && self.should_restart(id)
            && self.cluster.failure(id).is_none()
            && !is_joining
    }

    fn needs_spare(&self) -> bool {
        self.disks.is_none() && self.revives() && self.workers.iter().any(|worker| worker.runs)
    }

    fn spare_takes(&self, id: u64) -> bool {
        self.spare.is_some_and(|nodes| nodes.contains(&id))
    }

    /// The nodes that have run and should keep running. Pinned ones are left out, because the page
    /// must start them as such.
    #[inline(never)]
    fn spare_nodes(&self) -> Vec<u64> {
        let known: BTreeSet<u64> = self.cluster.running().chain(self.cluster.dead()).collect();
        let is_open = |id| {
            self.worker(id)
                .is_none_or(|worker| worker.runs && !worker.pinned)
        };
        known
            .into_iter()
            .filter(|id| is_open(*id) && self.should_revive(*id))
            .collect()
    }
}
