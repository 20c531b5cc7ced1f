//! A cluster whose nodes run in the tabs of this browser.
//!
//! This module joins the other tabs. [`hosting`] decides what this tab hosts, and [`reload`] knows what it
//! hosted before a reload. [`lost_cluster`] notices when the browser has lost the cluster's data.

pub mod hosting;
pub mod lost_cluster;
mod reload;

use std::rc::Rc;

use futures_util::future::{LocalBoxFuture, join, ready};
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use super::{ClusterKind, Offers, Words};
use crate::cluster::nodes::{self, Nodes};
use crate::cluster::{Cluster, WeakCluster};
use crate::page::address;
use crate::tabs::tab_name;
use crate::workers;
use browser::frame;
use model::settings::{Hosting, Settings};
use model::{ApiError, Code, FaultyLink, Status};
use storage::registry;
use storage::rotation;

/// How long after opening the page is counted for the rotation of the browser's log, in milliseconds.
const ROTATION_AFTER_MS: u32 = 300;

pub const OFFERS: Offers = Offers {
    control: true,
    logs: true,
    details: true,
    disks: true,
    time: false,
    users: false,
    reset: true,
    words: Words {
        place: "",
        nodes: "Each node is a real database replica that runs in a browser tab.",
        position: "index",
        measured: "tabraft",
        link: "In another browser, it opens a new cluster with the same number of nodes, the same \
               settings and the open experiment. Your data stays here.",
        refusal: "",
    },
};

pub struct TabCluster {
    nodes: Rc<nodes::Inner>,
}

impl TabCluster {
    pub fn new(settings: &Settings, cluster: &WeakCluster) -> Self {
        if settings.host != Hosting::None {
            workers::load_program();
        }
        Self {
            nodes: nodes::Inner::new(cluster),
        }
    }
}

impl ClusterKind for TabCluster {
    fn offers(&self) -> Offers {
        OFFERS
    }

    fn join<'a>(&'a self, cluster: &'a Cluster) -> LocalBoxFuture<'a, Result<(), ApiError>> {
        Box::pin(async move {
            let joined = cluster.nodes()?.join_tabs().await;
            spawn_local(count_page());
            joined.map_err(explained)
        })
    }

    fn status(&self) -> Status {
        self.nodes.status()
    }

    fn link<'a>(
        &'a self,
        cluster: &'a Cluster,
        experiment: Option<&'a str>,
    ) -> LocalBoxFuture<'a, Result<String, ApiError>> {
        let nodes = cluster.nodes();
        Box::pin(ready(
            nodes.and_then(|nodes| nodes.link_to_similar(experiment)),
        ))
    }

    fn faults(&self) -> Vec<FaultyLink> {
        self.nodes.faults()
    }

    fn end(&self) {
        self.nodes.hosting.end();
    }

    fn nodes(&self) -> Option<&Rc<nodes::Inner>> {
        Some(&self.nodes)
    }
}

/// Counts this page for the rotation of the browser's log.
pub(super) async fn count_page() {
    // Don't delay the first write.
    TimeoutFuture::new(ROTATION_AFTER_MS).await;
    if let Err(error) = rotation::count_page().await {
        let error = error.to_string().into();
        let what = "tabraft: the browser's log was not left behind:";
        web_sys::console::warn_2(&what.into(), &error);
    }
}

impl Nodes {
    async fn join_tabs(&self) -> Result<(), ApiError> {
        let name = self.name();
        let former = reload::hosted_before(name).tab;
        let record = registry::open_or_create(name, self.named_settings().nodes);
        let (record, tab_name) = join(record, tab_name::claim(name, &former)).await;
        let record = record?;
        // Ignore errors: if there are no locks, later steps report that, which matters more than the missing
        // name.
        let tab_name = tab_name.ok().flatten();
        self.notice_loss(record.identity);
        self.follow_replacement(record.identity);
        self.restore_settings(record.identity);
        self.join(&record, tab_name)?;
        self.watch_locks();
        self.follow_nodes();
        self.look_at_locks().await;
        self.decide_hosting(&record).await
    }
}

/// Explains why the page has no cluster, and what works instead. If the page is in a frame, that is why the
/// browser refused something.
fn explained(error: ApiError) -> ApiError {
    let is_refusal = matches!(
        error.code,
        Code::Browser | Code::LockError | Code::NoLocks | Code::NoStorage | Code::StorageError
    );
    if !is_refusal {
        return error;
    }
    if let Some(address) = frame::own_address() {
        return ApiError::new(error.code, frame::sentence(&address));
    }
    match address::with(&[("engine", "sim".to_owned())]) {
        Ok(link) => ApiError::new(
            error.code,
            format!(
                "{} A simulated cluster works without it: {link}",
                error.message
            ),
        ),
        Err(_) => error,
    }
}
