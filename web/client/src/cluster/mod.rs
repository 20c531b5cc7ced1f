//! The [`Cluster`] handle: what a page or a script can ask of any cluster, one file per topic.
//!
//! - [`kinds`]: what differs between clusters of tabs, rooms, simulated ones and those of etcd. [`opening`] joins the
//!   cluster that the page's URL names.
//! - [`nodes`]: everything that needs control of the nodes: starting and stopping them, faults, members,
//!   settings, snapshots
//! - [`data`] reads and writes, and [`judge`] has the checker's verdict.
//! - [`events`], [`notices`] and [`progress`] are what the page shows. [`runs`] saves and shows what it has
//!   seen.
//! - [`load`] generates load, [`experiments`] is the library of experiments, [`reset`] deletes everything.
//! - [`leaving`] ends everything when the user leaves.

mod data;
mod events;
pub mod experiments;
mod judge;
pub mod kinds;
mod leaving;
pub mod load;
pub mod nodes;
mod notices;
mod opening;
mod progress;
pub mod reset;
pub mod runs;

use std::cell::{Cell, OnceCell, RefCell};
use std::rc::{Rc, Weak};

use futures_channel::oneshot;
use wasm_bindgen_futures::spawn_local;

use self::events::Events;
use self::kinds::facts::NodeFacts;
use self::kinds::{ClusterKind, Offers};
use self::load::Loading;
use self::nodes::Nodes;
use self::nodes::configure::Changed;
use self::notices::Notice;
use self::reset::Resetting;
use self::runs::Recorder;
use super::store::Watch;
use super::store::judged::Judged;
use model::settings::Settings;
use model::*;

/// A handle to the cluster that is cheap to clone. The page's buttons and `window.tabraft` both call it.
#[derive(Clone)]
pub struct Cluster(Rc<Inner>);

struct Inner {
    /// What is special about this kind of cluster.
    kind: Box<dyn ClusterKind>,
    /// The settings from the URL. Those in force also include later changes.
    settings: Settings,
    changed: RefCell<Changed>,
    /// The store that this page's clients use. Set once the cluster is known.
    judged: OnceCell<Judged>,
    last_written: RefCell<String>,
    opened: RefCell<Option<Result<(), ApiError>>>,
    opening: RefCell<Vec<oneshot::Sender<Result<(), ApiError>>>>,
    events: RefCell<Events>,
    notices: RefCell<Vec<Notice>>,
    work: RefCell<Option<Work>>,
    load: RefCell<Loading>,
    recorder: RefCell<Option<Rc<dyn Recorder>>>,
    resetting: RefCell<Resetting>,
    subscribers: RefCell<Vec<Subscriber>>,
    updates: RefCell<Vec<Update>>,
    telling: Cell<bool>,
}

type Subscriber = Rc<dyn Fn(&Update)>;

/// For callbacks, which must not keep the cluster alive.
#[derive(Clone)]
pub struct WeakCluster(Weak<Inner>);

impl WeakCluster {
    fn get(&self) -> Option<Cluster> {
        self.0.upgrade().map(Cluster)
    }

    fn nodes(&self) -> Option<Nodes> {
        self.get()?.nodes_if_any()
    }
}

impl Cluster {
    fn new(mut settings: Settings, notices: Vec<String>) -> Self {
        Self(Rc::new_cyclic(|weak: &Weak<Inner>| Inner {
            kind: kinds::of(&mut settings, &WeakCluster(weak.clone())),
            settings,
            changed: RefCell::default(),
            judged: OnceCell::new(),
            last_written: RefCell::default(),
            opened: RefCell::default(),
            opening: RefCell::default(),
            events: RefCell::default(),
            notices: RefCell::new(notices.into_iter().map(Notice::from).collect()),
            work: RefCell::default(),
            load: RefCell::default(),
            recorder: RefCell::default(),
            resetting: RefCell::default(),
            subscribers: RefCell::default(),
            updates: RefCell::default(),
            telling: Cell::new(false),
        }))
    }

    fn weak(&self) -> WeakCluster {
        WeakCluster(Rc::downgrade(&self.0))
    }

    fn kind(&self) -> &dyn ClusterKind {
        &*self.0.kind
    }

    /// What this kind of cluster offers.
    pub fn offers(&self) -> Offers {
        self.0.kind.offers()
    }

    /// The settings from the URL.
    fn named_settings(&self) -> &Settings {
        &self.0.settings
    }

    fn changed(&self) -> &RefCell<Changed> {
        &self.0.changed
    }

    /// The settings in force.
    pub fn settings(&self) -> Settings {
        let changed = self.0.changed.borrow();
        changed
            .settings
            .clone()
            .unwrap_or_else(|| self.0.settings.clone())
    }

    /// The cluster's name.
    pub(crate) fn name(&self) -> &str {
        &self.0.settings.cluster
    }

    /// Waits until the cluster is known.
    ///
    /// # Errors
    /// Why this page cannot be part of a cluster.
    pub async fn ready(&self) -> Result<(), ApiError> {
        if let Some(result) = &*self.0.opened.borrow() {
            return result.clone();
        }
        let (sender, receiver) = oneshot::channel();
        self.0.opening.borrow_mut().push(sender);
        receiver
            .await
            .unwrap_or_else(|_| Err(ApiError::new(Code::Closed, "The page is closing.")))
    }

    /// A URL that opens this cluster or a similar one in another browser, optionally with an experiment. The
    /// kind of cluster decides what it opens.
    ///
    /// # Errors
    /// As [`ClusterKind::link`].
    pub async fn share_link(&self, experiment: Option<&str>) -> Result<String, ApiError> {
        self.0.kind.link(self, experiment).await
    }

    // What this page knows.

    pub fn status(&self) -> Status {
        self.0.kind.status()
    }

    /// What is known of the nodes besides their status. Empty for most kinds of cluster.
    pub fn facts(&self) -> Vec<NodeFacts> {
        self.0.kind.facts()
    }

    /// The faulty links.
    pub fn faults(&self) -> Vec<FaultyLink> {
        self.0.kind.faults()
    }

    /// This tab's readable name. Empty before the tab has joined, or if it has none.
    pub fn tab_name(&self) -> String {
        let nodes = self.nodes_if_any();
        nodes.map_or_else(String::new, |nodes| nodes.tab_name().to_owned())
    }

    /// Calls `f` on every change, never re-entrantly.
    pub fn subscribe(&self, f: Box<dyn Fn(&Update)>) {
        self.0.subscribers.borrow_mut().push(Rc::from(f));
    }

    /// Like [`Cluster::subscribe`], until the watch is dropped.
    fn subscribe_until(&self, f: impl Fn(&Update) + 'static) -> Watch {
        let mine: Subscriber = Rc::new(f);
        self.0.subscribers.borrow_mut().push(mine.clone());
        let inner = Rc::downgrade(&self.0);
        Watch::new(move || {
            if let Some(inner) = inner.upgrade() {
                let mut subscribers = inner.subscribers.borrow_mut();
                subscribers.retain(|one| !Rc::ptr_eq(one, &mine));
            }
        })
    }

    pub(crate) fn tell(&self, update: Update) {
        if matches!(update, Update::Status)
            && let Some(nodes) = self.nodes_if_any()
        {
            nodes.retarget_requests();
        }
        let mut updates = self.0.updates.borrow_mut();
        let news = match &update {
            Update::Status => !updates.iter().any(|u| matches!(u, Update::Status)),
            _ => true,
        };
        if news {
            updates.push(update);
        }
        drop(updates);
        if self.0.telling.replace(true) {
            return;
        }
        let me = self.clone();
        spawn_local(async move {
            me.0.telling.set(false);
            let updates = me.0.updates.take();
            let subscribers = me.0.subscribers.borrow().clone();
            for update in &updates {
                for subscriber in &subscribers {
                    subscriber(update);
                }
            }
        });
    }
}
