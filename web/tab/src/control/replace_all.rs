//! Lets new nodes take the place of all old ones, in the same tabs. Other clusters aren't affected.
//!
//! The tab that does it holds a lock, and tells the others. Each ends its nodes, waits for the lock, and reloads with the
//! new nodes in the positions of its old ones. Any further new nodes are dealt out to the same positions, in turn. If the first
//! tab crashes, the others reload with the nodes that the record has then.

use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use super::Control;
use crate::page::{address, clusters, lost_cluster, reload, stored_data, window};
use browser::lock::{self, Mode};
use model::protocol::messages::TabMessage;
use model::protocol::names;
use model::settings::Hosting;
use model::tab::{Event, Placement};
use model::{ApiError, Code};
use storage::registry::{self, ClusterRecord, RegistryError};

/// How long to wait for the old nodes to end, in milliseconds. Those of a frozen tab don't end.
const ENDING_MS: u32 = 3_000;

impl Control {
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

    pub(super) async fn identity_and_size(&self) -> Result<(u64, u64), ApiError> {
        let identity = self.peers.connected().await?.identity;
        Ok((identity, self.peers.state().voters().len().max(1) as u64))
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
        // A node that is down may have failed to start in another tab, whose URL then names its successor.
        let mut down = hosted.clone();
        down.retain(|id| peers.placement(*id) != Placement::Here);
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
                let in_place_of = |ids: &[u64], new: &[u64]| {
                    let pairs = old.iter().cycle().zip(new);
                    Vec::from_iter(
                        pairs
                            .filter(|(old, _)| ids.contains(old))
                            .map(|(_, new)| *new),
                    )
                };
                self.settings.store_for(record.identity);
                lost_cluster::remember(&page.name, record.identity);
                let [hosted, down] = [hosted, down].map(|ids| in_place_of(&ids, &record.members));
                reload::remember(&page.name, own, &hosted, &down);
                if let Hosting::Nodes(ids) = page.settings().host {
                    // A node's window stays that of one node, and runs the further ones as guests.
                    let successors = record.members.get(..old.len()).unwrap_or(&record.members);
                    address::set_host(&in_place_of(&ids, successors));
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
