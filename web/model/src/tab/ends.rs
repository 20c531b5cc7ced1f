//! Decides which nodes run, and when and why one has ended. The client's choice of a node, the recording, automatic restart
//! and the list of results all learn it from here.
//!
//! A node that crashes can't report its end. But its worker takes a lock before it reports anything, and the browser releases
//! that lock when the worker ends. So a tab that hears of an epoch queues for the lock, and once it gets the lock, that epoch
//! has ended. The cause comes from the tab that had the worker, or from the end of that tab. It may arrive before or after
//! the lock's release.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::{Action, Kind, Lock, Locks, Tab, Timer};
use crate::account::list::Deed;
use crate::api::notice::Cause;
use crate::cluster::revival;
use crate::protocol::messages::{End, TabMessage};
use crate::protocol::names::{self, TabId};
use crate::recording::event::Occurrence;
use crate::recording::point::{Ending, Point, What};
use crate::{ApiError, Event, Update};

/// How many epochs of a node are remembered. The cause of an end can arrive after the node has started again.
const EPOCHS_KEPT: usize = 8;
/// A worker takes and releases its locks one after the other, and only the second can be watched. If a query falls between
/// the two, the tab asks again: this often at once, and then at this interval in milliseconds.
const QUICK_QUERIES: u32 = 3;
const SLOW_QUERY_MS: u32 = 250;

#[derive(Default)]
pub(super) struct Ends {
    nodes: BTreeMap<u64, Hosts>,
    /// The other tabs whose locks this one waits for.
    tabs: BTreeSet<TabId>,
    /// The number of the newest query that was answered, and its [`Locks::taken`].
    answered: u64,
    taken: BTreeSet<u64>,
    /// How many queries in a row have fallen between the two locks of a worker.
    repeats: u32,
}

/// What this tab knows of a node's successive workers.
#[derive(Default)]
struct Hosts {
    /// The newest is last.
    epochs: VecDeque<Epoch>,
    lock: HostLock,
    /// The tab's counter when it began to watch the lock, or found it free. An earlier query says nothing about it.
    since: u64,
    /// The counter when a worker of the node last ended.
    ended: u64,
    /// The counter when one last failed.
    failed: u64,
}

#[derive(Clone, Copy, Default, PartialEq)]
enum HostLock {
    #[default]
    Free,
    /// The tab has heard of an epoch, which may be over already.
    Unconfirmed,
    /// The node runs.
    Held,
    /// The worker is known to have ended, but the browser hasn't released its lock yet.
    Lingering,
}

struct Epoch {
    number: u64,
    tab: Option<TabId>,
    ending: Option<Ending>,
    /// Whether the worker's own tab has named the cause.
    is_explained: bool,
}

/// Questions.
impl Tab {
    /// Whether nobody holds a node's locks, so that a worker could start it.
    pub fn is_free(&self, node: u64) -> bool {
        let since = self.ends.nodes.get(&node).map_or(0, |hosts| hosts.since);
        !self.cluster.is_running(node)
            && self.lock_of(node) == HostLock::Free
            && self.is_answered(since)
            && !self.ends.taken.contains(&node)
    }

    /// Whether a node neither runs nor is free. That lasts only a moment, unless something other than a worker has its lock.
    pub(super) fn is_changing_hands(&self, node: u64) -> bool {
        !self.cluster.is_running(node) && !self.is_free(node)
    }

    pub(super) fn is_answered(&self, query: u64) -> bool {
        self.ends.answered >= query
    }

    /// The epoch that runs. `None` if the node is down, or its worker hasn't reported yet.
    pub(super) fn running_epoch(&self, node: u64) -> Option<u64> {
        let last = self.ends.nodes.get(&node)?.epochs.back()?;
        last.ending.is_none().then_some(last.number)
    }

    /// The newest epoch that this tab has heard of, with its ending if it is over.
    pub(super) fn last_epoch(&self, node: u64) -> Option<(u64, Option<Ending>)> {
        let last = self.ends.nodes.get(&node)?.epochs.back()?;
        Some((last.number, last.ending))
    }

    /// Whether a worker of the node has ended since the tab's counter had this value.
    pub(super) fn has_ended_since(&self, node: u64, number: u64) -> bool {
        let hosts = self.ends.nodes.get(&node);
        hosts.is_some_and(|hosts| hosts.ended > number)
    }

    /// Whether a tab that this one has begun to watch is still open.
    pub(super) fn watches_tab(&self, tab: &TabId) -> bool {
        self.ends.tabs.contains(tab)
    }

    fn lock_of(&self, node: u64) -> HostLock {
        let hosts = self.ends.nodes.get(&node);
        hosts.map_or(HostLock::Free, |hosts| hosts.lock)
    }

    /// A simulation reports its ends itself, and a node that a restore has replaced is no part of the cluster.
    fn follows(&self, node: u64) -> bool {
        self.kind != Kind::Simulation && !self.cluster.record.is_replaced(node)
    }
}

/// What the tab hears from workers and tabs.
impl Tab {
    /// Begins to watch for the end of an epoch, if it is new. All earlier epochs have then ended.
    pub(super) fn hear_of(&mut self, node: u64, number: u64, tab: Option<&TabId>) {
        if !self.follows(node) {
            return;
        }
        if let Some(tab) = tab {
            self.watch_tab(tab);
        }
        let epochs = &mut self.ends.nodes.entry(node).or_default().epochs;
        if let Some(known) = epochs.iter_mut().find(|epoch| epoch.number == number) {
            known.tab = known.tab.take().or_else(|| tab.cloned());
        }
        if epochs.back().is_some_and(|last| last.number >= number) {
            return;
        }
        self.end_running_epoch(node, Ending::Unknown);
        let hosts = self.ends.nodes.entry(node).or_default();
        if hosts.epochs.len() == EPOCHS_KEPT {
            hosts.epochs.pop_front();
        }
        hosts.epochs.push_back(Epoch {
            number,
            tab: tab.cloned(),
            ending: None,
            is_explained: false,
        });
        // A query may have found this worker before it reported.
        let lock = match hosts.lock {
            HostLock::Held => HostLock::Held,
            _ => HostLock::Unconfirmed,
        };
        self.watch_host(node, lock);
    }

    /// A worker has said that it runs this epoch. That may have been before its end.
    pub(super) fn confirm_running(&mut self, node: u64, epoch: u64) {
        if !self.follows(node) {
            return;
        }
        let lock = self.lock_of(node);
        // A device that is cut off from its room sees no locks, and takes all nodes for ended.
        if let Some(last) = self
            .ends
            .nodes
            .get_mut(&node)
            .and_then(|hosts| hosts.epochs.back_mut())
            && (self.kind, lock) == (Kind::Room, HostLock::Held)
            && last.number == epoch
            && !last.is_explained
        {
            last.ending = None;
        }
        if self.running_epoch(node) == Some(epoch) {
            return self.set_lock(node, HostLock::Held);
        }
        self.set_lock(node, lock);
        // This tab may have missed that the node's disk was wiped, after which its epochs begin again.
        if lock == HostLock::Free {
            self.query_locks();
        }
    }

    /// The tab that had a worker of this node says that the worker is gone. It has no `end` if it never ran the node.
    pub(super) fn on_ended(&mut self, node: u64, end: Option<End>, problem: Option<ApiError>) {
        if problem.is_some() {
            self.ends.nodes.entry(node).or_default().failed = self.next_number();
        }
        match end {
            Some(end) => {
                self.hear_of(node, end.epoch, None);
                self.end_epoch(node, end, true);
            }
            None if self.kind == Kind::Simulation => self.cluster.on_ended(node, None),
            // It may have been waiting for the lock, or have held it for a moment.
            None => _ = self.query_locks(),
        }
        let epoch = end.map(|end| end.epoch);
        let last = self.last_epoch(node).map(|(last, _)| last);
        if let Some(problem) = problem.filter(|_| epoch.is_none() || epoch >= last) {
            self.cluster.on_failed(node, epoch, problem);
        }
        self.has_changed = true;
    }

    /// Tells the other tabs that this one's nodes end with it. The message may be lost. But the browser sometimes releases a
    /// tab's locks only after the cluster has reacted to the silence of its nodes.
    pub(super) fn announce_leaving(&mut self) {
        if self.kind != Kind::Tabs {
            return;
        }
        for node in self.here() {
            let end = self.end_of_worker(node, Ending::TabClosed);
            let problem = None;
            self.act(Action::Send(TabMessage::Ended { node, end, problem }));
        }
    }

    /// Forgets what a node has reported, because its disk was emptied at this time.
    pub(super) fn on_wiped(&mut self, node: u64, at_ms: f64) {
        // The tab that wiped the disk had the node's lock.
        self.end_running_epoch(node, Ending::Unknown);
        let epoch = self.last_epoch(node).map_or(0, |(epoch, _)| epoch);
        self.ends.nodes.entry(node).or_default().epochs.clear();
        self.cluster.forget_node(node);
        let point = Point::new(at_ms, node, epoch, What::Wiped);
        self.act(Action::Publish(Update::Points(vec![point])));
        self.has_changed = true;
    }

    /// Ends the nodes that a restore has replaced. One in a frozen tab still has its lock, but is no part of the cluster.
    pub(super) fn forget_replaced(&mut self) {
        for node in Vec::from_iter(self.ends.nodes.keys().copied()) {
            if self.cluster.record.is_replaced(node) {
                self.end_running_epoch(node, Ending::Stopped);
                self.ends.nodes.remove(&node);
            }
        }
    }
}

/// What the tab learns from locks.
impl Tab {
    pub(super) fn on_released(&mut self, lock: Lock) {
        match lock {
            Lock::Host { node, number } => {
                let hosts = self.ends.nodes.get(&node);
                if hosts.is_some_and(|hosts| hosts.since == number) {
                    // It shows whether the node's own lock is free too, and whether a next worker has it.
                    let query = self.query_locks();
                    self.on_host_gone(node, query);
                }
            }
            Lock::Tab(tab) => self.on_tab_ended(tab),
        }
    }

    /// Returns the query's number, for [`Tab::is_answered`].
    pub(super) fn query_locks(&mut self) -> u64 {
        if self.kind == Kind::Simulation {
            return 0;
        }
        let number = self.next_number();
        self.act(Action::QueryLocks(number));
        number
    }

    pub(super) fn on_locks(&mut self, query: u64, locks: Result<Locks, ApiError>) {
        if self.is_answered(query) {
            return;
        }
        self.ends.answered = query;
        match locks {
            Ok(locks) => self.follow_locks(query, locks),
            Err(error) => self.act(Action::Notice(Cause::Error(error.code), error.message)),
        }
        self.revive(revival::Input::LocksQueried);
    }

    fn follow_locks(&mut self, query: u64, locks: Locks) {
        let mut nodes = locks.taken.clone();
        nodes.extend(locks.hosted.iter().chain(self.ends.nodes.keys()));
        nodes.retain(|node| self.follows(*node));
        let mut must_repeat = false;
        for node in nodes {
            let hosts = self.ends.nodes.entry(node).or_default();
            if hosts.since > query {
                continue;
            }
            // Whoever waits for `is_free` must look again.
            self.has_changed |= hosts.since == query;
            let is_hosted = locks.hosted.contains(&node);
            match (hosts.lock, is_hosted) {
                (HostLock::Free, true) => self.watch_host(node, HostLock::Held),
                (HostLock::Unconfirmed, true) => self.set_lock(node, HostLock::Held),
                (HostLock::Lingering, true) => must_repeat |= self.kind == Kind::Room,
                (HostLock::Held, true) if hosts.failed < query => self.outlive_failure(node),
                (HostLock::Held, true) | (HostLock::Free, false) => {}
                (_, false) => self.on_host_gone(node, query),
            }
            must_repeat |= !is_hosted && locks.taken.contains(&node);
        }
        self.has_changed |= self.ends.taken != locks.taken || self.cluster.awaited != locks.awaited;
        (self.ends.taken, self.cluster.awaited) = (locks.taken, locks.awaited);
        self.ends.repeats = u32::from(must_repeat) * self.ends.repeats.saturating_add(1);
        match self.ends.repeats {
            0 => {}
            1..=QUICK_QUERIES => _ = self.query_locks(),
            _ => self.set_timer(Timer::Locks, SLOW_QUERY_MS),
        }
    }

    /// A worker that has failed to start says nothing about the one that runs the node.
    fn outlive_failure(&mut self, node: u64) {
        if self.running_epoch(node).is_some() && self.cluster.failure(node).is_some() {
            self.cluster.on_started(node);
            self.has_changed = true;
        }
    }

    /// Waits for the end of a tab, unless this one does so already. A tab takes its lock before it hosts a node.
    pub(super) fn watch_tab(&mut self, tab: &TabId) {
        if self.kind == Kind::Tabs && *tab != self.id && !self.ends.tabs.contains(tab) {
            self.ends.tabs.insert(tab.clone());
            self.act(Action::Watch(Lock::Tab(tab.clone())));
        }
    }

    fn on_tab_ended(&mut self, tab: TabId) {
        self.ends.tabs.remove(&tab);
        let mut ended = Vec::new();
        for (node, hosts) in &self.ends.nodes {
            let there = |epoch: &&Epoch| epoch.tab.as_ref() == Some(&tab);
            ended.extend(
                hosts
                    .epochs
                    .iter()
                    .filter(there)
                    .map(|it| (*node, it.number)),
            );
        }
        for (node, epoch) in ended {
            self.end_epoch(node, self.end_now(epoch, Ending::TabClosed), false);
        }
        let what = Occurrence::TabClosed(names::tab_name(&tab).to_owned());
        for node in self.cluster.on_tab_closed(&tab) {
            self.act(Action::Log(Event::of(node, 0, self.now.unix_ms, &what)));
        }
        self.act(Action::Publish(Update::TabEnded(tab)));
        // Its workers may have been waiting for locks, and it may have changed the record without saying so.
        self.query_locks();
        self.read_record();
        self.has_changed = true;
    }

    fn watch_host(&mut self, node: u64, lock: HostLock) {
        let number = self.next_number();
        self.ends.nodes.entry(node).or_default().since = number;
        self.set_lock(node, lock);
        if self.kind == Kind::Tabs {
            self.act(Action::Watch(Lock::Host { node, number }));
        }
    }

    /// The lock is free, and `query` is the first query that can know it.
    fn on_host_gone(&mut self, node: u64, query: u64) {
        self.end_running_epoch(node, Ending::Unknown);
        self.set_lock(node, HostLock::Free);
        self.ends.nodes.entry(node).or_default().since = query;
        self.revive(revival::Input::Died);
    }
}

/// The decisions.
impl Tab {
    pub(super) fn end_now(&self, epoch: u64, ending: Ending) -> End {
        let at_ms = self.now.unix_ms;
        End {
            epoch,
            ending,
            at_ms,
        }
    }

    fn end_running_epoch(&mut self, node: u64, ending: Ending) {
        if let Some(epoch) = self.running_epoch(node) {
            self.end_epoch(node, self.end_now(epoch, ending), false);
        }
    }

    /// Records an end once. It records the end again only if it has learned a more exact cause.
    fn end_epoch(&mut self, node: u64, end: End, is_explained: bool) {
        if self.running_epoch(node) == Some(end.epoch) {
            self.set_lock(node, HostLock::Lingering);
        }
        let hosts = self.ends.nodes.get_mut(&node);
        let mut epochs = hosts.into_iter().flat_map(|hosts| &mut hosts.epochs);
        let Some(epoch) = epochs.find(|epoch| epoch.number == end.epoch) else {
            return;
        };
        let was_explained = epoch.is_explained;
        epoch.is_explained |= is_explained;
        if was_explained || epoch.ending >= Some(end.ending) {
            return;
        }
        epoch.ending = Some(end.ending);
        let point = Point::new(end.at_ms, node, end.epoch, What::Ended(end.ending));
        self.act(Action::Publish(Update::Died));
        self.act(Action::Publish(Update::Points(vec![point])));
        // A room can't tell a device's end from that of a single worker.
        if end.ending == Ending::TabClosed
            || (self.kind, end.ending) == (Kind::Room, Ending::Unknown)
        {
            let epoch = end.epoch;
            self.act(Action::Noticed(Deed::TabEnded { node, epoch }));
        }
        if self.epoch_of_worker(node) == Some(end.epoch) {
            self.expect_last_message(node);
        }
    }

    /// Outside a simulation, nothing else decides whether a node counts as running.
    fn set_lock(&mut self, node: u64, lock: HostLock) {
        let number = self.next_number();
        let hosts = self.ends.nodes.entry(node).or_default();
        let before = std::mem::replace(&mut hosts.lock, lock);
        if lock == HostLock::Held {
            self.cluster.on_running(node);
        } else {
            self.cluster.on_ended(node, None);
        }
        if matches!(before, HostLock::Held | HostLock::Unconfirmed)
            && matches!(lock, HostLock::Free | HostLock::Lingering)
        {
            hosts.ended = number;
        }
        self.has_changed |= before != lock;
    }
}
