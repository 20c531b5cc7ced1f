//! Revives nodes that died.
//!
//! A node that dies with its tab is gone until another tab hosts it, and one of two nodes is no
//! majority. So in a cluster of two voters, or with `revive=all`, every tab that hosts a node waits for
//! the others to die, and restarts a dead one from its database, as if its machine had rebooted. A tab that
//! was opened for a node also revives that one, a little later, if no other tab has.
//!
//! All pages notice a death at once, because they queue for a shared lock that the dead host held. So does
//! the spare worker that each page keeps. The node's own lock decides which of them revives it.
//!
//! A node that was stopped on purpose stays stopped, and one that failed is restarted after a while
//! ([`restart`]). The spare worker is told about these in advance, and the page checks again when the worker
//! has taken a node.

use std::collections::{BTreeMap, BTreeSet};

use futures_channel::oneshot;
use gloo_timers::callback::Timeout;
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use super::Nodes;
use browser::clock::wall_ms;
use browser::lock::{self, Mode};
use model::event::Occurrence;
use model::names;
use model::protocol::Order;
use model::settings::{Hosting, Revive};
use model::{ApiError, Code, Update};
use storage::registry;

mod restart;

/// Resolves when a host has died. The result may be an error, because the sender is simply dropped.
pub type Death = oneshot::Receiver<()>;

/// The nodes whose death this tab waits for, and those it is reviving.
#[derive(Default)]
pub struct Revival {
    /// Each with the other callers in this tab that wait for its death.
    watched: BTreeMap<u64, Vec<oneshot::Sender<()>>>,
    reviving: BTreeSet<u64>,
    /// Since when the locks have shown that a node is dead, in milliseconds of the clock.
    dead_since: BTreeMap<u64, f64>,
    /// Starts a spare worker soon.
    spare: Option<Timeout>,
    /// Nodes that failed and will be restarted.
    restarts: restart::Restarts,
}

/// How long a node must be dead before a tab that didn't notice its death acts, in milliseconds. The tabs
/// that did notice need the CPU more, and have nearly always revived it by then.
const DEAD_MS: f64 = 200.0;
/// How long after starting a node to start a spare worker, in milliseconds.
const SPARE_AFTER_MS: u32 = 50;
/// How long after a revival to read the cluster's record, in milliseconds.
const LOOK_AFTER_MS: u32 = 100;

impl Nodes {
    /// Waits for the death of every node, to notice it at once and act on it.
    pub(crate) fn watch_peers(&self) {
        if !self.offers().disks {
            return;
        }
        if !self.revives() || self.0.hosting.running().is_empty() {
            self.0.hosting.dismiss_spare();
        } else if self.0.hosting.has_spare() {
            self.0.hosting.stand(self.orders());
        } else {
            self.keep_spare_soon();
        }
        let running: Vec<u64> = self.0.view.borrow().running().collect();
        for id in running {
            if self.0.revival.borrow().watched.contains_key(&id) {
                continue;
            }
            self.0.revival.borrow_mut().watched.insert(id, Vec::new());
            let me = self.clone();
            spawn_local(async move { me.await_death(id).await });
        }
    }

    /// Starts a spare worker, but not while nodes are starting: they need the CPU more.
    fn keep_spare_soon(&self) {
        if self.0.revival.borrow().spare.is_some() {
            return;
        }
        let me = self.clone();
        let prepare = Timeout::new(SPARE_AFTER_MS, move || {
            me.0.revival.borrow_mut().spare.take();
            if !me.0.hosting.running().is_empty() && !me.0.hosting.has_spare() {
                me.0.hosting.keep_spare(me.orders());
            }
        });
        self.0.revival.borrow_mut().spare = Some(prepare);
    }

    /// The nodes that the spare worker should host whenever no other host does: those that have run and
    /// should keep running. Nodes that this tab was opened for are left out, because the page must restart
    /// them as such. Nodes that this tab hosts itself aren't read ahead, because they are more likely to
    /// move to another tab.
    fn orders(&self) -> Vec<Order> {
        let mut known: Vec<u64> = {
            let view = self.0.view.borrow();
            view.running().chain(view.dead()).collect()
        };
        let hosting = &self.0.hosting;
        known.retain(|id| !hosting.has(*id) || hosting.runs(*id) && !hosting.is_explicit(*id));
        known.retain(|id| self.is_wanted(*id));
        known.sort_unstable();
        let order = |id| {
            Some(Order {
                assignment: self.assignment(id)?,
                read_ahead: !hosting.has(id),
            })
        };
        known.into_iter().filter_map(order).collect()
    }

    /// Whether dead nodes of this cluster are revived automatically.
    fn revives(&self) -> bool {
        match self.settings().revive {
            Revive::Manual => false,
            Revive::All => true,
            Revive::Auto => self.0.view.borrow().voters().len() == 2,
        }
    }

    async fn await_death(&self, id: u64) {
        let name = names::watch_lock(self.name(), id);
        if let Err(error) = lock::acquire(&name, Mode::Shared).await {
            return self.notice(error.to_string());
        }
        // Dropping the senders notifies the receivers.
        drop(self.0.revival.borrow_mut().watched.remove(&id));
        // It may already run again in this tab.
        if !self.0.hosting.runs(id) {
            self.0.view.borrow_mut().end(id, None);
        }
        self.tell(Update::Died);
        self.tell(Update::Status);
        let is_left_to_spare = self.0.hosting.stands_for(id);
        self.watch_peers();
        if self.survives(id) && !is_left_to_spare {
            self.revive(id).await;
        }
    }

    /// The spare worker has taken over a node whose host died.
    pub(crate) fn on_took(&self, id: u64) {
        let assignment = self.assignment(id);
        let is_free = !self.0.hosting.has(id) && !self.0.revival.borrow().reviving.contains(&id);
        let Some(assignment) = assignment.filter(|_| is_free && self.is_wanted(id)) else {
            return self.0.hosting.dismiss_spare();
        };
        self.0.revival.borrow_mut().reviving.insert(id);
        self.0.hosting.adopt(assignment);
        let me = self.clone();
        spawn_local(async move {
            let started = me.0.hosting.started(id).await;
            me.revived(id, started).await;
        });
        // Other nodes that died were left to the same worker.
        let dead: Vec<u64> = self.0.view.borrow().dead().collect();
        for other in dead {
            let me = self.clone();
            spawn_local(async move { me.revive(other).await });
        }
    }

    /// Resolves when the current host of a node dies. `None` if this tab doesn't know of one.
    pub(crate) fn death_of(&self, id: u64) -> Option<Death> {
        let mut revival = self.0.revival.borrow_mut();
        let waiting = revival.watched.get_mut(&id)?;
        let (sender, receiver) = oneshot::channel();
        // Drop callers that have given up, because the death may never come.
        waiting.retain(|sender| !sender.is_canceled());
        waiting.push(sender);
        Some(receiver)
    }

    /// Whether this tab hosts another node.
    fn survives(&self, id: u64) -> bool {
        self.0.hosting.running().iter().any(|other| *other != id)
    }

    /// Revives nodes that have been dead for a while. Their revival may have failed, or the tab that
    /// attempted it may have died too.
    pub(crate) fn revive_the_dead(&self) {
        let dead: Vec<u64> = self.0.view.borrow().dead().collect();
        let now = wall_ms();
        let mut revival = self.0.revival.borrow_mut();
        revival.dead_since.retain(|id, _| dead.contains(id));
        let is_due = |id: &u64| now - *revival.dead_since.entry(*id).or_insert(now) >= DEAD_MS;
        let mut due: Vec<u64> = dead.into_iter().filter(is_due).collect();
        due.retain(|id| !self.0.hosting.stands_for(*id));
        drop(revival);
        for id in due {
            let me = self.clone();
            spawn_local(async move { me.revive(id).await });
        }
        self.restart_the_failed();
    }

    async fn revive(&self, id: u64) {
        let is_free = !self.0.view.borrow().is_running(id) && !self.0.hosting.has(id);
        if !is_free || !self.is_wanted(id) || !self.0.revival.borrow_mut().reviving.insert(id) {
            return;
        }
        let hosted = self.host(id, false, false).await;
        self.revived(id, hosted).await;
    }

    /// Whether this tab should revive a node if it is dead.
    fn is_wanted(&self, id: u64) -> bool {
        let its_own = matches!(&self.settings().host, Hosting::Nodes(ids) if ids.contains(&id));
        let view = self.0.view.borrow();
        let record = view.record();
        // A node that is being added is started by the tab that adds it.
        let joins = record.joining.contains(&id) || record.unconfirmed.contains(&id);
        let stays = joins || record.stopped.contains(&id) || view.has_failed(id);
        let is_member = view.members().contains(&id);
        self.revives()
            && (self.survives(id) || its_own)
            && is_member
            && !stays
            && self.kind().has_disk(id)
    }

    /// Reports the result of a revival.
    async fn revived(&self, id: u64, hosted: Result<(), ApiError>) {
        self.0.revival.borrow_mut().reviving.remove(&id);
        match hosted {
            Ok(()) => {
                self.report(id, Occurrence::Revived);
                self.stop_if_stopped(id).await;
            }
            // Another tab was first, or the node's own tab has it again.
            Err(error) if error.code == Code::AlreadyRunning => {}
            Err(error) => {
                let reason = error.message;
                self.report(id, Occurrence::NotRevived { reason });
            }
        }
    }

    /// Stops a revived node if the cluster's record says that it was stopped on purpose. This tab may not
    /// have learned of that in time.
    async fn stop_if_stopped(&self, id: u64) {
        // The node needs the disk more at first.
        TimeoutFuture::new(LOOK_AFTER_MS).await;
        match registry::find(self.name()).await {
            Ok(Some(record)) if record.stopped.contains(&id) => {
                if let Err(error) = self.0.hosting.stop(id).await {
                    let reason = error.message;
                    self.report(id, Occurrence::NotStopped { reason });
                }
            }
            Ok(_) => {}
            Err(error) => self.notice(error.to_string()),
        }
    }
}
