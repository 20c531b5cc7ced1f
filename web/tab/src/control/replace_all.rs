//! Lets new nodes take the place of all old ones, in the same tabs. Other clusters aren't affected.
//!
//! The tab that does it holds a lock, and tells the others. Each ends its nodes, waits for the lock, and reloads with the
//! new nodes in the positions of its old ones. If the first tab dies, they reload with the nodes that the record has then.

use gloo_timers::future::TimeoutFuture;
use tabraft::wal::Snapshot;
use wasm_bindgen_futures::spawn_local;

use super::Control;
use super::snapshots::TIMEOUT_MS;
use crate::page::{address, clusters, lost_cluster, reload, stored_data, window};
use browser::deadline::Deadline;
use browser::lock::{self, Mode};
use model::archive::ARCHIVE;
use model::protocol::messages::TabMessage;
use model::protocol::names;
use model::settings::Hosting;
use model::tab::{Command, Event, Finding};
use model::{ApiError, Code, Continued, State};
use storage::registry::{self, ClusterRecord, RegistryError};

/// How long to wait for the old nodes to end, in milliseconds. Those of a frozen tab don't end.
const ENDING_MS: u32 = 3_000;

impl Control {
    /// Continues after a majority has lost its data: with the newest state that a node still has, or with none.
    ///
    /// # Errors
    /// `NOT_LOST`: enough nodes have their data to continue without this. `STORAGE_ERROR`, `BUSY`.
    pub async fn continue_with_rest(&'static self) -> Result<Continued, ApiError> {
        let (peers, page) = (self.peers, self.peers.page);
        page.check_offered(page.capabilities.disks, "Replacing all nodes")?;
        peers.refresh().await?;
        let of_nodes = self.newest_state().await?;
        self.check_majority_lost()?;
        let archived = self.archive.remains().await?.map(|state| (ARCHIVE, state));
        let kept = archived
            .into_iter()
            .chain(of_nodes)
            .max_by_key(|(_, state)| (state.term, state.index));
        let (identity, voters) = self.identity_and_size().await?;
        let state = kept.as_ref().map(|(_, state)| state);
        let replace = async {
            let record = registry::replace_all(&page.name, identity, voters, state).await?;
            self.counter
                .carry_over(record.identity, state.is_some())
                .await?;
            Ok(record)
        };
        let record = self.replace_all(replace).await?;
        Ok(Continued {
            from: kept.as_ref().map(|(id, _)| *id),
            keys: kept.map_or(0, |(_, state)| state.store.len() as u64),
            nodes: record.members,
        })
    }

    /// Deletes this cluster's data, and begins again with as many voters.
    pub async fn start_over(&'static self) -> Result<(), ApiError> {
        let page = self.peers.page;
        page.check_offered(page.capabilities.disks, "Starting over")?;
        let (identity, voters) = self.identity_and_size().await?;
        self.replace_all(registry::start_over(&page.name, identity, voters))
            .await?;
        clusters::forget_experiments(&page.name);
        Ok(())
    }

    pub(super) fn check_majority_lost(&self) -> Result<(), ApiError> {
        let why = "A majority of the nodes still have their data. Restart them instead.";
        self.archive
            .is_needed()
            .then_some(())
            .ok_or_else(|| ApiError::new(Code::NotLost, why))
    }

    async fn identity_and_size(&self) -> Result<(u64, u64), ApiError> {
        let identity = self.peers.connected().await?.identity;
        Ok((identity, self.peers.state().voters().len().max(1) as u64))
    }

    /// The newest state of any member. On the way, this learns of lost disks that no node has reported yet.
    pub(super) async fn newest_state(&self) -> Result<Option<(u64, Snapshot)>, ApiError> {
        let (peers, deadline) = (self.peers, Deadline::after(TIMEOUT_MS));
        let mut newest: Option<(u64, Snapshot)> = None;
        if peers.state().check_quorum("").is_ok() && !self.archive.is_needed() {
            return Ok(None);
        }
        for node in self.status().nodes.into_iter().filter(|node| node.member) {
            // A write can be acknowledged before this node learns of its commit.
            let mut state = self.snapshots.state_after_log(node.id).await;
            if state.is_err() && node.state == State::Running {
                state = self
                    .snapshots
                    .state_of_running(node.id, deadline)
                    .await
                    .or(state);
            }
            match state {
                Ok(state)
                    if newest.as_ref().is_some_and(|(_, other)| {
                        (other.term, other.index) > (state.term, state.index)
                    }) => {}
                Ok(state) => newest = Some((node.id, state)),
                Err(error) if !matches!(error.code, Code::Damaged | Code::NothingStored) => {
                    return Err(error);
                }
                Err(_) if node.is_hosted() || node.has_lost_its_disk() => {}
                Err(error) if error.code == Code::Damaged => {
                    _ = peers
                        .ask(Command::Learn(Finding::Failure(node.id, error)))
                        .await?;
                }
                Err(_) => _ = peers.ask(Command::Learn(Finding::Empty(node.id))).await?,
            }
        }
        Ok(newest)
    }

    pub(super) async fn replace_all(
        &'static self,
        replace: impl Future<Output = Result<ClusterRecord, RegistryError>>,
    ) -> Result<ClusterRecord, ApiError> {
        let peers = self.peers;
        let held = lock::acquire(&names::replacing_lock(&peers.page.name), Mode::IfAvailable).await;
        let Some(_held) = held.map_err(RegistryError::from)? else {
            return Err(ApiError::new(
                Code::Busy,
                "The nodes are already being replaced.",
            ));
        };
        peers.send(TabMessage::Replacing);
        self.end_and_reload(true);
        let running = Vec::from_iter(peers.state().running());
        peers.await_free(&running, ENDING_MS).await;
        let replaced = replace.await.map_err(ApiError::from);
        replaced.inspect_err(|error| reload::remember_error(&peers.page.name, error))
    }

    /// Another tab replaces all nodes, or has done so.
    pub(crate) fn on_replacing(&'static self) {
        self.end_and_reload(false);
    }

    /// `takes_rest` says whether this tab also gets the nodes that have no open tab.
    fn end_and_reload(&'static self, takes_rest: bool) {
        let (peers, page) = (self.peers, self.peers.page);
        let Some(connection) = peers.connection().filter(|_| !page.is_closed()) else {
            return;
        };
        let (own, old) = (&connection.tabs.tab, peers.state().members());
        let mut hosted = old.clone();
        hosted.retain(|id| {
            peers
                .state()
                .open_tab_of(*id)
                .map_or(takes_rest, |tab| tab == own)
        });
        peers.tab.send(Event::Close);
        page.set_ready(Err(ApiError::new(
            Code::Closed,
            "This page is about to reload with new nodes.",
        )));
        stored_data::forget_session();
        spawn_local(async move {
            drop(lock::acquire(&names::replacing_lock(&page.name), Mode::Shared).await);
            // If it can't be read, the reloaded page says why.
            if let Ok(Some(record)) = registry::find(&page.name).await {
                let new_ids = |ids: &[u64]| {
                    let pairs = old.iter().zip(&record.members);
                    Vec::from_iter(
                        pairs
                            .filter(|(old, _)| ids.contains(old))
                            .map(|(_, new)| *new),
                    )
                };
                self.settings.store_for(record.identity);
                lost_cluster::remember(&page.name, record.identity);
                reload::remember(&page.name, own, &new_ids(&hosted));
                if let Hosting::Nodes(ids) = page.settings().host {
                    address::set_host(&new_ids(&ids));
                }
            }
            // The caller learns the result first.
            if takes_rest {
                TimeoutFuture::new(0).await;
            }
            window::reload();
        });
    }
}
