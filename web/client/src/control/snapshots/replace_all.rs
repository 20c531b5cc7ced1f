//! Continues after most nodes have lost their data.

use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use super::{Snapshots, TIMEOUT_MS};
use crate::page::lost_cluster;
use browser::deadline::Deadline;
use model::{ApiError, Code, Continued};
use storage::registry;

impl Snapshots {
    /// Lets new nodes continue with what is left after a majority has lost its data: with the
    /// newest state that a node still has, or with none. Then the cluster's tabs reload. Other
    /// clusters aren't affected.
    ///
    /// # Errors
    /// `NOT_LOST`: enough nodes have their data to continue without this. `STORAGE_ERROR`, `BUSY`.
    pub async fn continue_with_rest(self) -> Result<Continued, ApiError> {
        let (peers, page) = (self.peers, self.peers.page);
        page.check_offered(page.capabilities.disks, "Replacing all nodes")?;
        peers.refresh().await?;
        if !peers.state().has_lost_majority() {
            let why = "A majority of the nodes still have their data. Start them instead.";
            return Err(ApiError::new(Code::NotLost, why));
        }
        let status = peers.state().status("", &[]);
        let deadline = Deadline::after(TIMEOUT_MS);
        let mut sound: Vec<_> = status.nodes.iter().filter(|it| it.member).collect();
        sound.retain(|it| !it.has_lost_its_disk());
        sound.sort_by_key(|it| std::cmp::Reverse(it.commit));
        let mut kept = None;
        for node in sound {
            match self.state_of_node(node.id, deadline).await {
                Ok(state) => {
                    kept = Some((node.id, state));
                    break;
                }
                // It has nothing either.
                Err(error) if matches!(error.code, Code::Damaged | Code::NothingStored) => {}
                Err(error) => return Err(error),
            }
        }
        let voters = peers.state().voters().len().max(1) as u64;
        let state = kept.as_ref().map(|(_, state)| state);
        let record = registry::replace_all(&page.name, voters, state).await?;
        lost_cluster::remember(&page.name, record.identity);
        spawn_local(async {
            // The caller learns the result first.
            TimeoutFuture::new(0).await;
            lost_cluster::reload_without_nodes();
        });
        Ok(Continued {
            from: kept.as_ref().map(|(id, _)| *id),
            keys: kept.map_or(0, |(_, state)| state.store.len() as u64),
            nodes: record.members,
        })
    }
}
