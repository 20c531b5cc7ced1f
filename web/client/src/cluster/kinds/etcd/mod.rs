//! A cluster of etcd's processes. The page is only their client.
//!
//! This module joins the cluster, and turns its events into those of the page and into notices.
//! The crate [`etcd`] makes the requests.

use std::cell::{Cell, OnceCell};
use std::rc::Rc;

use bytes::Bytes;
use etcd::{Etcd, Keys, Member};
use futures_util::future::{LocalBoxFuture, ready};
use tabraft::check::journal::hash;
use tabraft::check::linear::Position;
use tabraft::kv::Op;

use super::facts::{Fact, NodeFacts, Value};
use super::{ClusterKind, Offers, Words};
use crate::cluster::Cluster;
use crate::cluster::notices::Cause;
use crate::deadline::Deadline;
use crate::page::address;
use crate::store::judging::Judging;
use crate::store::{Pair, Promised, Store, Watch};
use browser::clock::wall_ms;
use browser::random::random_number;
use model::event::Occurrence;
use model::{ApiError, Call, Code, Event, Role, Status, Update, Written};

/// Timeout for signing in, in milliseconds.
const SIGN_IN_MS: f64 = 5_000.0;
/// The name of the linearizability checker's channel for all etcd clusters. They share it because some reveal
/// their identity only to signed-in users.
pub const ETCD: &str = "etcd";

const SIGN_IN: &str =
    "This etcd has authentication on. Sign in with a name and a password under Machines.";

const NO_ENDPOINTS: &str = "Which etcd? Name its endpoints below, or in the address: \
    ?engine=etcd&endpoints=http://127.0.0.1:2379.";

pub const OFFERS: Offers = Offers {
    control: false,
    logs: false,
    details: false,
    disks: false,
    time: false,
    users: true,
    reset: true,
    words: Words {
        place: "",
        nodes: "These are etcd processes. This page is only their client: it cannot crash, pause, cut off, wipe \
                or damage them. Experiments do that, so they need tabs.",
        position: "revision",
        measured: "etcd from this page",
        link: "Opens the same etcd in any browser that can reach it. The link contains no name or password.",
        refusal: "works only with nodes in tabs. This page is only a client of etcd: it cannot crash, cut off or \
                  change etcd's processes.",
    },
};

#[derive(Default)]
pub struct EtcdCluster {
    /// Set once an endpoint has answered.
    etcd: OnceCell<Etcd>,
}

impl ClusterKind for EtcdCluster {
    fn offers(&self) -> Offers {
        OFFERS
    }

    fn join<'a>(&'a self, cluster: &'a Cluster) -> LocalBoxFuture<'a, Result<(), ApiError>> {
        Box::pin(self.connect(cluster))
    }

    fn status(&self) -> Status {
        self.etcd.get().map(Etcd::known_status).unwrap_or_default()
    }

    fn facts(&self) -> Vec<NodeFacts> {
        let members = self.etcd.get().map(Etcd::members).unwrap_or_default();
        members.into_iter().map(facts_of).collect()
    }

    fn link<'a>(
        &'a self,
        cluster: &'a Cluster,
        _experiment: Option<&'a str>,
    ) -> LocalBoxFuture<'a, Result<String, ApiError>> {
        Box::pin(ready(address::for_etcd(
            &cluster.named_settings().endpoints,
        )))
    }

    fn etcd(&self) -> Option<&Etcd> {
        self.etcd.get()
    }
}

impl EtcdCluster {
    async fn connect(&self, cluster: &Cluster) -> Result<(), ApiError> {
        let endpoints = &cluster.named_settings().endpoints;
        if endpoints.is_empty() {
            return Err(ApiError::new(Code::NoEndpoints, NO_ENDPOINTS));
        }
        let etcd = Etcd::connect(endpoints).await.map_err(|error| ApiError {
            message: format!("{} Reload this page to try again.", error.message),
            ..error
        })?;
        for problem in etcd.problems() {
            cluster.notice(problem);
        }
        let weak = cluster.weak();
        let judging = Judging::new(ETCD, etcd.id(), random_number(), move || {
            if let Some(cluster) = weak.get() {
                cluster.look_for_news();
            }
        });
        let judging = judging.map_err(|e| {
            ApiError::browser(
                "The browser could not open a BroadcastChannel",
                browser::error::message(&e),
            )
        })?;
        cluster.note_sign_in(etcd.needs_sign_in());
        let (weak, led) = (cluster.weak(), Cell::default());
        etcd.on_event(move |event| {
            if let Some(cluster) = weak.get() {
                cluster.on_etcd(event, &led);
            }
        });
        cluster.set_store(Rc::new(etcd.clone()), judging)?;
        let twice = |_| ApiError::new(Code::Closed, "The page joined twice.");
        self.etcd.set(etcd).map_err(twice)
    }
}

impl Store for Etcd {
    fn write(&self, op: Op, call: Call) -> Promised<Written> {
        let etcd = self.clone();
        Box::pin(async move { etcd.apply(&op, call).await })
    }

    fn get(&self, key: &str, call: Call) -> Promised<Option<Bytes>> {
        let (etcd, key) = (self.clone(), key.to_owned());
        Box::pin(async move { etcd.read(key, call).await })
    }

    fn scan(&self, prefix: &str, limit: u32, call: Call) -> Promised<Vec<Pair>> {
        let (etcd, keys) = (self.clone(), Keys::under(prefix.as_bytes()));
        Box::pin(async move { Ok(etcd.range(&keys, limit, None, call).await?.pairs) })
    }

    fn status(&self) -> Promised<Status> {
        let etcd = self.clone();
        Box::pin(async move { Ok(etcd.fresh_status().await) })
    }

    fn check_watch(&self) -> Promised<()> {
        let etcd = self.clone();
        Box::pin(async move { etcd.check_readable().await })
    }

    fn watch(&self, changed: Rc<dyn Fn()>) -> Watch {
        let watch = self.on_change(changed);
        Watch::new(move || drop(watch))
    }

    /// Revisions follow the order of the log. The term isn't used: it is that of the member which
    /// answered, and may be later than the write's.
    fn position(&self, written: &Written) -> Option<Position> {
        let index = written.index;
        written.effect.then_some(Position { index, term: 0 })
    }
}

fn facts_of(member: Member) -> NodeFacts {
    let report = member.report;
    let fact = |label, field, meaning, value| Fact {
        label,
        field,
        meaning,
        value,
    };
    NodeFacts {
        node: member.number,
        name: member.name,
        facts: vec![
            fact("endpoint", "endpoint", "", Value::Text(member.url)),
            fact(
                "member",
                "member",
                "",
                Value::Text(format!("{:x}", member.id)),
            ),
            fact(
                "size",
                "dbBytes",
                "Size of its database",
                Value::Bytes(report.db_bytes),
            ),
            fact("version", "version", "", Value::Text(report.version)),
            fact("revision", "revision", "", Value::Number(report.revision)),
        ],
    }
}

impl Cluster {
    /// `led` is the leader and the term that were last announced.
    fn on_etcd(&self, event: etcd::Event, led: &Cell<(u64, u64)>) {
        match event {
            etcd::Event::Polled => {
                if let (Ok(etcd), Some(judged)) = (self.etcd(), self.0.judged.get()) {
                    judged.judging.identify(etcd.id());
                }
                self.note_leader(led);
                self.tell(Update::Status);
            }
            etcd::Event::Endpoint { answers, sentence } => {
                let what = Occurrence::Endpoint { answers, sentence };
                self.add_event(Event::of(0, 0, wall_ms(), &what));
            }
            etcd::Event::NeedsSignIn(asks) => self.note_sign_in(asks),
            etcd::Event::ForeignWrite(key) => {
                if let Some(judged) = self.0.judged.get() {
                    judged.judging.others_write([hash(&key)]);
                }
            }
        }
    }

    /// Shows that etcd requires signing in, as long as it does.
    fn note_sign_in(&self, asks: bool) {
        match asks {
            true => self.notice_while(Cause::SignIn, SIGN_IN),
            false => self.end_notice(Cause::SignIn),
        }
    }

    /// Adds an event if the leader has changed.
    fn note_leader(&self, led: &Cell<(u64, u64)>) {
        let status = self.status();
        let leads = (status.leader, status.term);
        let before = led.replace(leads);
        if before != leads && leads.0 != 0 {
            let (leader, term) = leads;
            let role = Role::Leader;
            self.add_event(Event::of(
                leader,
                term,
                wall_ms(),
                &Occurrence::Role { role, leader },
            ));
        }
    }

    /// Signs in to an etcd that has authentication on. Name and password are kept only in memory.
    ///
    /// # Errors
    /// `DENIED`; `BAD_ARGUMENT` if authentication is off; `UNSUPPORTED` for other clusters.
    pub async fn sign_in(&self, name: &str, password: &str) -> Result<(), ApiError> {
        self.ready().await?;
        let etcd = self.etcd()?;
        let deadline = Deadline::after(SIGN_IN_MS);
        etcd.sign_in(name, password, deadline).await?;
        if let Some(judged) = self.0.judged.get() {
            judged.judging.identify(etcd.id());
        }
        Ok(())
    }
}
