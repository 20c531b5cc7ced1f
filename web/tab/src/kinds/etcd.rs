//! A cluster of etcd's processes. The page is only their client.
//!
//! This module joins the cluster, and turns its events into those of the page and into notices.
//! The crate [`etcd`] makes the requests.

use std::cell::{Cell, OnceCell};
use std::rc::Rc;

use bytes::Bytes;
use etcd::{Etcd, Member};
use futures_util::future::ready;
use tabraft::check::journal::{Revisions, hash};
use tabraft::check::linear::Position;
use tabraft::kv::Op;
use tabraft::kv::page::{Page, Query};

use super::facts::{Fact, NodeFacts, Value};
use super::{ClusterKind, KindFuture};
use crate::control::Control;
use crate::data::Data;
use crate::data::checker::Checker;
use crate::data::store::{Store, StoreFuture, Watch};
use crate::page::address;
use crate::state::PageState;
use crate::state::capabilities::{Capabilities, Words};
use browser::clock::wall_ms;
use browser::deadline::Deadline;
use browser::random::random_number;
use model::api::notice::Cause;
use model::label;
use model::recording::event::Occurrence;
use model::{ApiError, CallOptions, Code, Event, Role, Status, Update, Written};

/// Timeout for signing in, in milliseconds.
const SIGN_IN_MS: f64 = 5_000.0;
/// The name of the linearizability checker's channel for all etcd clusters. They share it because
/// some reveal their identity only to signed-in users.
pub const ETCD: &str = "etcd";

const SIGN_IN: &str = concat!(
    "This etcd needs a name and a password. Sign in under ",
    label!(etcd),
    ", in the cluster's menu."
);

const NO_ENDPOINTS: &str = "Which etcd? Name its endpoints below, or in the address: \
    ?engine=etcd&endpoints=http://127.0.0.1:2379.";

pub const CAPABILITIES: Capabilities = Capabilities {
    control: false,
    logs: false,
    details: false,
    disks: false,
    time: false,
    users: true,
    reset: true,
    words: Words {
        place: "",
        nodes: "These are etcd processes. This page is only their client, so it can't cause faults or \
         run experiments.",
        position: "revision",
        measured: "etcd from this page",
        link: "Opens the same etcd in any browser that can reach it. The link contains no name or password.",
        refusal: "works only with nodes in tabs. This page is only a client of etcd.",
    },
};

pub struct EtcdCluster {
    page: &'static PageState,
    data: &'static Data,
    /// Set once an endpoint has answered.
    etcd: OnceCell<Etcd>,
    /// The leader and the term of the last status.
    leader: Cell<(u64, u64)>,
}

impl ClusterKind for EtcdCluster {
    fn join(&'static self) -> KindFuture<'static, ()> {
        Box::pin(self.connect())
    }

    fn control(&self) -> Option<&'static Control> {
        None
    }

    fn link<'a>(&'a self, _: Option<&'a str>) -> KindFuture<'a, String> {
        Box::pin(ready(address::for_etcd(&self.page.settings().endpoints)))
    }

    fn refresh(&self) -> KindFuture<'_, ()> {
        Box::pin(async {
            self.etcd
                .get()
                .ok_or_else(ApiError::closed)?
                .fresh_status()
                .await;
            Ok(())
        })
    }

    fn status(&self) -> Status {
        self.etcd.get().map(Etcd::known_status).unwrap_or_default()
    }

    fn facts(&self) -> Vec<NodeFacts> {
        let members = self.etcd.get().map(Etcd::members).unwrap_or_default();
        members.into_iter().map(facts_of).collect()
    }

    /// Fails with `DENIED`, or with `BAD_ARGUMENT` if authentication is off.
    fn sign_in<'a>(&'a self, name: &'a str, password: &'a str) -> KindFuture<'a, ()> {
        Box::pin(async {
            self.page.ready().await?;
            let etcd = self.etcd.get().ok_or_else(ApiError::closed)?;
            etcd.sign_in(name, password, Deadline::after(SIGN_IN_MS))
                .await?;
            self.data
                .checker()
                .inspect(|checker| checker.identify(etcd.id()));
            Ok(())
        })
    }
}

impl EtcdCluster {
    pub fn new(page: &'static PageState, data: &'static Data) -> Self {
        Self {
            page,
            data,
            etcd: OnceCell::new(),
            leader: Cell::default(),
        }
    }

    async fn connect(&'static self) -> Result<(), ApiError> {
        let endpoints = self.page.settings().endpoints;
        if endpoints.is_empty() {
            return Err(ApiError::new(Code::NoEndpoints, NO_ENDPOINTS));
        }
        let etcd = Etcd::connect(&endpoints).await.map_err(|error| ApiError {
            message: format!("{} Reload this page to try again.", error.message),
            ..error
        })?;
        for problem in etcd.problems() {
            self.page
                .notices
                .add(Cause::Error(Code::Unreachable), &problem);
        }
        self.data.connect(
            Rc::new(etcd.clone()),
            Checker::new(ETCD, etcd.id(), random_number())?,
        );
        let etcd = self.etcd.get_or_init(|| etcd);
        self.on_event(etcd, etcd::Event::NeedsSignIn(etcd.needs_sign_in()));
        etcd.on_event(|event| self.on_event(etcd, event));
        Ok(())
    }

    fn on_event(&self, etcd: &Etcd, event: etcd::Event) {
        let page = self.page;
        let report = |node, term, what| page.events.add(Event::of(node, term, wall_ms(), &what));
        match event {
            etcd::Event::Polled => {
                self.data
                    .checker()
                    .inspect(|checker| checker.identify(etcd.id()));
                let Status { leader, term, .. } = self.status();
                if self.leader.replace((leader, term)) != (leader, term) && leader != 0 {
                    report(
                        leader,
                        term,
                        Occurrence::Role {
                            role: Role::Leader,
                            leader,
                        },
                    );
                }
                page.updates.publish(Update::Status);
            }
            etcd::Event::Endpoint { problem, sentence } => {
                report(0, 0, Occurrence::Endpoint { problem, sentence })
            }
            etcd::Event::NeedsSignIn(true) => page.notices.add(Cause::SignIn, SIGN_IN),
            etcd::Event::NeedsSignIn(false) => page.notices.remove_cause(Cause::SignIn),
            etcd::Event::ForeignWrite(key) => {
                self.data
                    .checker()
                    .inspect(|checker| checker.others_write([hash(&key)]));
            }
        }
    }
}

impl Store for Etcd {
    fn write(&self, op: Op, options: CallOptions) -> StoreFuture<Written> {
        let etcd = self.clone();
        Box::pin(async move { etcd.apply(&op, options).await })
    }

    fn get(&self, key: &str, options: CallOptions) -> StoreFuture<Option<Bytes>> {
        let (etcd, key) = (self.clone(), key.to_owned());
        Box::pin(async move { etcd.read(key, options).await })
    }

    fn page(&self, query: Query, options: CallOptions) -> StoreFuture<Page> {
        let etcd = self.clone();
        Box::pin(async move { etcd.read_page(&query, options).await })
    }

    fn check_watch(&self) -> StoreFuture<()> {
        let etcd = self.clone();
        Box::pin(async move { etcd.check_readable().await })
    }

    fn watch(&self, changed: Rc<dyn Fn()>) -> Watch {
        let watch = self.on_change(changed);
        Watch::new(move || drop(watch))
    }

    fn revisions(&self) -> Revisions {
        self.seen_revisions()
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
