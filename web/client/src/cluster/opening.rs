//! Opens a page: reads its URL and joins the cluster.

use std::rc::Rc;

use wasm_bindgen_futures::spawn_local;

use super::Cluster;
use super::kinds::tabs::lost_cluster;
use crate::page::address;
use crate::store::Store;
use crate::store::judged::Judged;
use crate::store::judging::Judging;
use model::settings::{self, Settings};
use model::{ApiError, Code, Update};

impl Cluster {
    /// Opens the cluster that the page's URL names.
    pub fn open() -> Self {
        let (mut settings, notices) = match address::parameters() {
            Ok(parameters) => Settings::from_parameters(parameters),
            Err(error) => (Settings::default(), vec![error.message]),
        };
        settings.cluster = without_full_stop(settings.cluster);
        let cluster = Self::new(settings, notices);
        cluster.let_go_when_left();
        let me = cluster.clone();
        spawn_local(async move {
            if me.offers().reset {
                me.heed_resets().await;
            }
            let result = me.0.kind.join(&me).await;
            if let Err(error) = &result {
                me.notice(error.message.clone());
            }
            // After a reset, it stays closed.
            if me.reset_stage().is_none() {
                *me.0.opened.borrow_mut() = Some(result.clone());
            }
            for waiting in me.0.opening.take() {
                // The caller may have given up.
                drop(waiting.send(result.clone()));
            }
            me.tell(Update::Status);
        });
        cluster
    }

    /// Sets the store that this page's clients use. Its calls are checked, and counted in the page's figures.
    ///
    /// # Errors
    /// `CLOSED`: there is one already.
    pub(super) fn set_store(&self, store: Rc<dyn Store>, judging: Judging) -> Result<(), ApiError> {
        let weak = self.weak();
        let answered = move |write, latency_ms| {
            if let Some(cluster) = weak.get() {
                cluster.tell(Update::Done { write, latency_ms });
            }
        };
        let judged = Judged::new(store, Rc::new(judging), Rc::new(answered));
        let twice = |_| ApiError::new(Code::Closed, "The page joined twice.");
        self.0.judged.set(judged).map_err(twice)
    }
}

/// Removes a full stop from the end of a cluster's name. Names may end in one, but if this browser has no
/// such cluster, the link was probably at the end of a sentence.
fn without_full_stop(name: String) -> String {
    match settings::cluster_name(name.trim_end_matches('.')) {
        Ok(shorter) if shorter != name && !lost_cluster::was_here(&name) => shorter,
        _ => name,
    }
}
