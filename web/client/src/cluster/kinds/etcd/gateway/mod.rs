//! An etcd cluster, which the page uses directly through the JSON gateway of etcd's v3 API.
//!
//! - [`json`]: requests and answers; [`fetch`]: one request to one endpoint
//! - [`endpoints`]: which endpoint to ask next; [`request`]: asking until one answers; [`fault`]: what an
//!   error means
//! - [`kv`]: reads and writes, as a [`Store`](super::store::Store)
//! - [`login`]: names, passwords and tokens, if authentication is on
//! - [`probe`]: whether an endpoint is usable; [`polling`]: asks all of them regularly
//! - [`twins`]: whether an endpoint has another store with the same cluster id
//! - [`members`]: the members; [`status`]: their status in the page's types; [`news`]: what the page is told
//! - [`watch`]: notices changes; [`native_watch`]: tells the page about them at once
//!
//! A request goes to an endpoint that can serve it, and to the next one if the first certainly didn't receive
//! it. A request that may have taken effect is never sent twice, because etcd has no sessions to prevent it
//! from being applied twice.

mod endpoints;
mod fault;
mod fetch;
mod json;
mod kv;
mod login;
pub mod members;
mod native_watch;
pub mod news;
mod polling;
mod probe;
mod request;
mod status;
mod twins;
mod watch;

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet, HashMap, VecDeque};
use std::rc::Rc;

use futures_channel::oneshot;
use futures_util::lock::Mutex;
use gloo_timers::future::TimeoutFuture;

use self::endpoints::Endpoint;
pub use self::json::{Json, Keys, compare, put, txn};
use self::login::Login;
use self::members::Member;
use self::news::Hear;
pub use self::probe::{Access, Look};
use self::watch::Watches;

/// A handle that is cheap to clone. The members are asked for their status until the last handle is dropped.
#[derive(Clone)]
pub struct Etcd(Rc<Inner>);

struct Inner {
    /// The cluster's id; 0 until it is known. With authentication on, etcd may not reveal it until a user has
    /// signed in.
    identity: Cell<u64>,
    endpoints: RefCell<Vec<Endpoint>>,
    members: RefCell<Vec<Member>>,
    /// Whether etcd has returned the list of members, and when to ask for it again.
    is_listed: Cell<bool>,
    list_due_ms: Cell<f64>,
    /// The number of each member, by etcd's id. The ids are too long for people, and for JavaScript's
    /// numbers.
    numbers: RefCell<BTreeMap<u64, u64>>,
    /// The newest term that has a leader, and that leader.
    leader: Cell<(u64, u64)>,
    login: RefCell<Option<Login>>,
    /// Held while a token is renewed.
    renewing: Mutex<()>,
    /// Whether etcd refuses to answer until a user signs in.
    asks_who: Cell<bool>,
    /// Requests that wait for a free endpoint.
    waiting: RefCell<VecDeque<oneshot::Sender<()>>>,
    heard: RefCell<Option<Hear>>,
    watches: Watches,
    own: RefCell<Own>,
}

/// The revisions that this client wrote, to recognize those of other clients.
#[derive(Default)]
struct Own {
    revisions: BTreeSet<u64>,
    /// How many writes of a key have an unknown revision, or none yet, by the key's hash.
    unsure: HashMap<u64, u32>,
}

impl Etcd {
    fn new(urls: &[String]) -> Self {
        let mut endpoints: Vec<Endpoint> = Vec::new();
        for url in urls {
            if endpoints.iter().all(|it| it.url != *url) {
                endpoints.push(Endpoint::new(url.clone(), true));
            }
        }
        Self(Rc::new(Inner {
            identity: Cell::new(0),
            endpoints: RefCell::new(endpoints),
            members: RefCell::default(),
            is_listed: Cell::new(false),
            list_due_ms: Cell::new(0.0),
            numbers: RefCell::default(),
            leader: Cell::default(),
            login: RefCell::default(),
            renewing: Mutex::default(),
            asks_who: Cell::new(false),
            waiting: RefCell::default(),
            heard: RefCell::default(),
            watches: Watches::default(),
            own: RefCell::default(),
        }))
    }

    /// The cluster's id in the format of etcd's tools; empty until it is known.
    pub fn id(&self) -> String {
        match self.identity() {
            0 => String::new(),
            id => format!("{id:x}"),
        }
    }

    /// The cluster's id; 0 until it is known.
    pub fn identity(&self) -> u64 {
        self.0.identity.get()
    }

    /// Whether an answer comes from this cluster. The first answer determines which cluster that is.
    fn is_ours(&self, cluster: u64) -> bool {
        if self.identity() == 0 {
            self.0.identity.set(cluster);
        }
        self.identity() == cluster
    }

    /// Changes an endpoint's state, if it is still listed.
    fn with_endpoint<T>(&self, url: &str, change: impl FnOnce(&mut Endpoint) -> T) -> Option<T> {
        let mut endpoints = self.0.endpoints.borrow_mut();
        endpoints.iter_mut().find(|it| it.url == url).map(change)
    }
}

/// Lets the browser draw between two parts of long work.
pub async fn breathe() {
    TimeoutFuture::new(0).await;
}
