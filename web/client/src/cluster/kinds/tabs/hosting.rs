//! Decides which nodes this tab hosts when it opens, and takes them over from other tabs.

use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use super::reload::{self, Before};
use crate::cluster::nodes::Nodes;
use browser::clock::{wall_ms, within};
use browser::lock::{self, Mode};
use model::names;
use model::protocol::Action;
use model::settings::Hosting;
use model::{ApiError, Code, Update};
use storage::registry::ClusterRecord;

/// How long a reloaded tab waits for its own former workers to release their locks, in milliseconds.
const RELOAD_MS: f64 = 2_000.0;
/// How long other tabs wait while one decides what to host, in milliseconds.
const DECISION_MS: u32 = 10_000;

const ALL_STOPPED: &str =
    "You had stopped all nodes, so none was started. Start the ones that you need.";

impl Nodes {
    pub(super) async fn decide_hosting(&self, record: &ClusterRecord) -> Result<(), ApiError> {
        match self.named_settings().host.clone() {
            Hosting::None => {}
            Hosting::Nodes(ids) => {
                for id in ids {
                    if record.members.contains(&id) {
                        self.take_over(id, true);
                    } else if record.removed.contains(&id) {
                        self.notice(format!(
                            "The address says host={id}. {}",
                            ApiError::removed(id).message
                        ));
                    } else {
                        self.notice(format!(
                            "The address says host={id}, but the cluster has no node {id}. It was ignored."
                        ));
                    }
                }
            }
            Hosting::Auto => self.host_automatically(record).await?,
        }
        Ok(())
    }

    /// Hosts all members if no tab hosts any, except those that were stopped on purpose. One tab at a time
    /// decides. A reloaded tab takes back the nodes that it hosted before.
    async fn host_automatically(&self, record: &ClusterRecord) -> Result<(), ApiError> {
        let members = record.to_run();
        if members.is_empty() {
            self.notice(ALL_STOPPED.into());
            return Ok(());
        }
        let name = names::opening_lock(self.name());
        let decision = within(lock::acquire(&name, Mode::Wait), DECISION_MS).await;
        let _decision = match decision {
            Some(Ok(held)) => held,
            Some(Err(error)) => return Err(ApiError::new(Code::NoLocks, error.to_string())),
            // Another tab froze while it was deciding. Each node's own lock still prevents two hosts.
            None => None,
        };
        let mut mine = reload::hosted_before(self.name());
        mine.hosted.retain(|id| members.contains(id));
        let deadline = wall_ms() + RELOAD_MS;
        let ids = loop {
            self.look_at_locks().await;
            if let Some(ids) = self.free_to_host(&members, &mine, wall_ms() >= deadline) {
                break ids;
            }
            TimeoutFuture::new(20).await;
        };
        for id in mine.hosted.iter().filter(|id| !ids.contains(id)) {
            if self.is_hosted_since(*id, &mine) {
                self.take_over(*id, false);
            }
        }
        let alone = ids.len() == members.len();
        let starts = ids.into_iter().map(|id| async move {
            let result = self.host(id, false, false).await;
            result.err().map(|error| (id, error))
        });
        for (id, error) in futures_util::future::join_all(starts)
            .await
            .into_iter()
            .flatten()
        {
            // The node's card shows this, too. The others run without it.
            if error.code != Code::AlreadyRunning {
                self.notice(format!("Node {id} could not be started. {}", error.message));
            }
        }
        if alone {
            self.elect_at_once();
        }
        Ok(())
    }

    /// What this tab should host: all members if no tab hosts any, otherwise those that it hosted before it
    /// was reloaded, once they are free or the time is up. `None` means that it must wait.
    fn free_to_host(&self, members: &[u64], mine: &Before, time_is_up: bool) -> Option<Vec<u64>> {
        let view = self.0.view.borrow();
        let free = |id: &u64| !view.is_running(*id);
        let decided = |id: &u64| free(id) || self.is_hosted_since(*id, mine);
        if members.iter().all(free) {
            Some(members.to_vec())
        } else if mine.hosted.iter().all(decided) || time_is_up {
            Some(mine.hosted.iter().copied().filter(free).collect())
        } else {
            None
        }
    }

    /// Whether another tab has taken a node since this one was reloaded. That is neither this tab before
    /// the reload, whose workers may not have ended yet, nor the tab that this one was duplicated from.
    fn is_hosted_since(&self, id: u64, mine: &Before) -> bool {
        let view = self.0.view.borrow();
        view.is_running(id) && view.tab_of(id).is_some_and(|tab| *tab != mine.tab)
    }

    /// All nodes have just started here, so there is no leader. The one with the longest log campaigns
    /// without waiting for its election timeout.
    pub(in crate::cluster::kinds) fn elect_at_once(&self) {
        let status = self.status();
        let running = status.nodes.iter().filter(|node| node.here);
        let longest = running.max_by_key(|node| (node.last_index, u64::MAX - node.id));
        if let Some(node) = longest
            && let Err(error) = self.0.hosting.campaign(node.id)
        {
            self.notice(error.message);
        }
    }

    /// Hosts a node here as soon as its lock is free, and asks its current host to hand it over.
    /// `explicit` if this tab was opened for it.
    fn take_over(&self, id: u64, explicit: bool) {
        let me = self.clone();
        spawn_local(async move {
            if let Err(error) = me.host(id, true, explicit).await {
                me.notice(format!("Node {id} could not be started. {}", error.message));
            }
        });
        let me = self.clone();
        spawn_local(async move {
            // When the worker says that it is waiting, it is in the lock's queue.
            while me.0.hosting.has(id) && !me.0.hosting.runs(id) {
                if me.0.hosting.waits(id) {
                    me.ask_for_hand_over(id).await;
                    return;
                }
                TimeoutFuture::new(10).await;
            }
        });
    }

    async fn ask_for_hand_over(&self, id: u64) {
        let Some(joined) = self.0.joined.get() else {
            return;
        };
        if let Err(error) = joined.tabs.call(id, Action::HandOver).await
            && self.0.hosting.waits(id)
        {
            let sentence = format!("{} {}", error.message, starts_here(id));
            self.0.view.borrow_mut().set_waiting(id, Some(sentence));
            self.tell(Update::Status);
        }
    }
}

pub fn waiting_sentence(id: u64) -> String {
    format!(
        "Waiting for another tab to hand over node {id}. {}",
        starts_here(id)
    )
}

fn starts_here(id: u64) -> String {
    format!("Node {id} starts here as soon as that tab closes or stops it.")
}
