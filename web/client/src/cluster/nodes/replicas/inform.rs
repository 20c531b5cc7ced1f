//! Passes changed links and settings on to the nodes.

use futures_util::future::{join, join_all};
use wasm_bindgen_futures::spawn_local;

use super::actions::ACT_TIMEOUT_MS;
use crate::cluster::nodes::Nodes;
use model::protocol::Action;
use model::{ApiError, Code};

impl Nodes {
    /// Waits until every running node knows the current links and settings. All tabs must have received
    /// them before. If a node ends in the meantime, the others still get them.
    ///
    /// # Errors
    /// `TIMEOUT`: a tab did not confirm in time that its nodes know.
    pub(crate) async fn inform_all(&self) -> Result<(), ApiError> {
        if self.inform_simulation()? {
            return Ok(());
        }
        let (faults, live) = (self.faults(), self.settings().live());
        let here = self.0.hosting.inform(&faults, live);
        let (here, elsewhere) = join(here, self.inform_others()).await;
        here.and(elsewhere)
    }

    async fn inform_others(&self) -> Result<(), ApiError> {
        self.look_at_locks().await;
        let running: Vec<u64> = self.0.view.borrow().running().collect();
        let hosting = &self.0.hosting;
        let others = running
            .into_iter()
            .filter(|id| !hosting.has(*id) || hosting.waits(*id));
        let informed = others.map(|id| async move {
            loop {
                match self.act_elsewhere(id, Action::Sync, ACT_TIMEOUT_MS).await {
                    Err(error) if error.code == Code::NotRunning => {}
                    informed => return informed.map(drop),
                }
                // Another tab may have revived it before that tab received the change.
                self.look_at_locks().await;
                if !self.0.view.borrow().is_running(id) || self.0.hosting.has(id) {
                    return Ok(());
                }
            }
        });
        join_all(informed).await.into_iter().collect()
    }

    /// Passes on links and settings that another tab has changed to this tab's nodes.
    pub(crate) fn inform_here_soon(&self) {
        let me = self.clone();
        spawn_local(async move {
            let (faults, live) = (me.faults(), me.settings().live());
            if let Err(error) = me.0.hosting.inform(&faults, live).await {
                me.notice(format!(
                    "A node did not receive the changed links and settings. {}",
                    error.message
                ));
            }
        });
    }
}
