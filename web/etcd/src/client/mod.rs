//! The connections and the timers.
//!
//! - [`fetch`]: one request to one endpoint; [`request`]: asking until one answers
//! - [`queue`]: the requests that wait for a free endpoint
//! - [`kv`]: reads and writes; [`pages`]: scans; [`watch`]: notices changes
//! - [`login`]: names, passwords and tokens, if authentication is on
//! - [`polling`]: asks all endpoints for their status regularly

mod fetch;
mod kv;
mod login;
mod pages;
mod polling;
mod queue;
mod request;
mod watch;

use std::cell::{Cell, OnceCell, RefCell, RefMut};
use std::mem::take;
use std::rc::Rc;

use futures_util::future::AbortHandle;
use futures_util::lock::Mutex;
use model::Status;

pub use self::kv::Range;
use self::login::Login;
use self::pages::Previews;
use self::queue::Queue;
pub use self::watch::Watch;
use crate::cluster::{Cluster, Event};
use crate::members::Member;
use crate::own_writes::OwnWrites;

/// A handle that is cheap to clone. The members are asked for their status until the last handle is
/// dropped. All errors are those of the console API.
#[derive(Clone)]
pub struct Etcd(Rc<Inner>);

type Listener = Box<dyn Fn(Event)>;

#[derive(Default)]
struct Inner {
    cluster: RefCell<Cluster>,
    own_writes: RefCell<OwnWrites>,
    previews: RefCell<Previews>,
    login: RefCell<Option<Login>>,
    /// Held while a token is renewed.
    renewing: Mutex<()>,
    queue: RefCell<Queue>,
    listener: OnceCell<Listener>,
    watchers: RefCell<Vec<Rc<dyn Fn()>>>,
    /// Whether the watchers are about to be called.
    is_notifying: Cell<bool>,
    /// Ends etcd's own watch. Set while there are watchers.
    watching: RefCell<Option<AbortHandle>>,
}

impl Etcd {
    /// The cluster's id; 0 until it is known.
    pub fn id(&self) -> u64 {
        self.cluster().id
    }

    /// The last known status of the cluster.
    pub fn known_status(&self) -> Status {
        self.cluster().status()
    }

    /// The members, ordered by number.
    pub fn members(&self) -> Vec<Member> {
        self.cluster().members.clone()
    }

    /// What is wrong with the endpoints that the user named.
    pub fn problems(&self) -> Vec<String> {
        self.cluster().problems().cloned().collect()
    }

    /// Whether etcd refuses to answer until a user signs in.
    pub fn needs_sign_in(&self) -> bool {
        self.cluster().needs_sign_in
    }

    /// Calls `listener` with all events from now on. Only the first listener counts.
    pub fn on_event(&self, listener: impl Fn(Event) + 'static) {
        self.0.listener.get_or_init(|| Box::new(listener));
    }

    /// For what has no outputs. Otherwise, use [`Self::update`].
    fn cluster(&self) -> RefMut<'_, Cluster> {
        self.0.cluster.borrow_mut()
    }

    /// Gives the cluster an input, and passes on its outputs.
    fn update<T>(&self, input: impl FnOnce(&mut Cluster) -> T) -> T {
        let result = input(&mut self.cluster());
        self.send_outputs();
        result
    }

    fn send_outputs(&self) {
        if take(&mut self.cluster().has_changed) {
            self.notify_watchers();
        }
        let events = take(&mut self.cluster().events);
        if let Some(listener) = self.0.listener.get() {
            events.into_iter().for_each(listener);
        }
    }
}
