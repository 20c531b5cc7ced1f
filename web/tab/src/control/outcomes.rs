//! Follows the visitor's writes until their outcomes are known. [`model::outcome`] explains how.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use futures_util::future::join_all;
use gloo_timers::future::TimeoutFuture;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tabraft::client::{Operation, Target};
use tabraft::wire::Ask;
use wasm_bindgen_futures::spawn_local;

use super::nodes::Nodes;
use super::peers::Peers;
use crate::error::warn_if_failed;
use crate::page::json;
use model::outcome::follower::Follower;
use model::outcome::search::{Finding, Search};
use model::outcome::{Missing, WriteId, WriteOutcome};
use model::protocol::messages::{CommandResult, NodeCommand};
use model::protocol::storage_keys::session;
use model::{State, Status};

/// The pause between two rounds of questions, in milliseconds. Most writes are answered before the first round.
const ROUND_MS: u32 = 250;
/// How long a node may take to answer, in milliseconds.
const SEARCH_TIMEOUT_MS: u32 = 1_000;
const GIVE_UP_TIMEOUT_MS: f64 = 10_000.0;

pub struct Outcomes {
    pub(super) peers: &'static Peers,
    pub(super) nodes: &'static Nodes,
    pub(super) followed: RefCell<Vec<Rc<Followed>>>,
    pub(super) is_giving_up: Cell<bool>,
}

pub(super) struct Followed {
    ticket: u64,
    key: String,
    origin: Origin,
    on_outcome: OnOutcome,
    /// Raising this number ends the task that asks about the write.
    task: Cell<u64>,
    /// See [`Follower::proven_at`].
    proven_at: Cell<Option<u64>>,
}

type OnOutcome = Box<dyn Fn(Option<WriteOutcome>)>;

enum Origin {
    /// This page sends the write. The cluster had this status before.
    ThisPage(Status),
    /// The tab sent it before a reload, to the cluster with this identity.
    EarlierPage {
        identity: String,
        follower: Follower,
    },
}

/// What a tab needs to follow a write after a reload.
#[derive(Serialize, Deserialize)]
pub struct EarlierWrite {
    key: String,
    /// The cluster's identity, as 16 hex digits.
    identity: String,
    follower: Follower,
}

impl Outcomes {
    /// Follows the write to `key` that is next sent with this ticket in [`CallOptions::ticket`](model::CallOptions::ticket).
    /// `on_outcome` gets each result until the outcome is no longer open. It gets `None` if a simulation has gone back in time,
    /// and the search begins again. The caller must [`stop`](Self::stop) each ticket in the end.
    pub fn follow(&'static self, ticket: u64, key: &str, on_outcome: OnOutcome) {
        let origin = Origin::ThisPage(self.status());
        self.add(ticket, key.to_owned(), origin, on_outcome);
    }

    /// Like [`Self::follow`], for a write from before this tab's reload.
    pub fn follow_earlier(&'static self, ticket: u64, write: EarlierWrite, on_outcome: OnOutcome) {
        let EarlierWrite {
            key,
            identity,
            follower,
        } = write;
        self.add(
            ticket,
            key,
            Origin::EarlierPage { identity, follower },
            on_outcome,
        );
    }

    fn add(&'static self, ticket: u64, key: String, origin: Origin, on_outcome: OnOutcome) {
        let followed = Rc::new(Followed {
            ticket,
            key,
            origin,
            on_outcome,
            task: Cell::new(0),
            proven_at: Cell::new(None),
        });
        self.followed.borrow_mut().push(followed.clone());
        self.begin_asking(followed);
    }

    /// Stores writes for this tab's next page, each with the caller's description of it. Call this only when the page ends: the
    /// next page may cancel these writes, so none of their calls may go on.
    pub fn store_for_reload<T: Serialize>(&self, writes: Vec<T>, ticket_of: fn(&T) -> u64) {
        let page = self.peers.page;
        // A reload begins a simulation again, and the nodes of a closed page have been deleted or replaced.
        if page.capabilities.time || page.is_closed() {
            return;
        }
        let with_search = |write| Some((self.for_next_page(ticket_of(&write))?, write));
        let writes = Vec::from_iter(writes.into_iter().filter_map(with_search));
        if !writes.is_empty() {
            let stored = json::store_for_tab(&session::open_writes(&page.name), &writes);
            warn_if_failed("remember the open writes for a reload", stored);
        }
    }

    /// Returns what [`Self::store_for_reload`] has stored, once.
    pub fn take_earlier<T: DeserializeOwned>(&self) -> Vec<(EarlierWrite, T)> {
        let page = self.peers.page;
        if page.capabilities.time {
            return Vec::new();
        }
        json::take_for_tab(&session::open_writes(&page.name)).unwrap_or_default()
    }

    /// `None` if the write was never sent.
    fn for_next_page(&self, ticket: u64) -> Option<EarlierWrite> {
        let followed = self.followed.borrow().get(self.place(ticket)?)?.clone();
        let identity = match &followed.origin {
            Origin::ThisPage(_) => self.identity()?,
            Origin::EarlierPage { identity, .. } => identity.clone(),
        };
        let (write, _) = self.write_of(&followed)?;
        Some(EarlierWrite {
            key: followed.key.clone(),
            identity,
            follower: followed.origin.follower(write, &self.status()),
        })
    }

    fn identity(&self) -> Option<String> {
        Some(format!("{:016x}", self.peers.connection()?.identity))
    }

    pub fn stop(&self, ticket: u64) {
        if let Some(place) = self.place(ticket) {
            let followed = self.followed.borrow_mut().remove(place);
            followed.task.update(|task| task + 1);
        }
        if let Some(connection) = self.peers.connection() {
            connection.requests.forget_ticket(ticket);
        }
    }

    /// Whether the write is followed, and the client hasn't sent it to any node.
    pub fn is_unsent(&self, ticket: u64) -> bool {
        self.place(ticket).is_some() && self.write(ticket).is_none()
    }

    /// Call this when a simulation has gone back in time. It takes back each outcome that the present log doesn't prove.
    pub(crate) fn on_rewind(&'static self) {
        let applied = self.status().newest().map_or(0, |node| node.applied);
        let all = self.followed.borrow().clone();
        for followed in all {
            let is_proven = followed.proven_at.get().is_some_and(|at| at <= applied);
            if is_proven || self.place(followed.ticket).is_none() {
                continue;
            }
            // A session's id is the index of the entry that opens it.
            if matches!(self.write(followed.ticket), Some((write, 0)) if write.session > applied) {
                self.stop(followed.ticket);
                (followed.on_outcome)(Some(WriteOutcome::Unknown(Missing::Session)));
            } else {
                self.begin_asking(followed.clone());
                (followed.on_outcome)(None);
            }
        }
    }

    /// When the oldest open call of this tab was made, or infinity. No later write can be cancelled until that call has ended.
    pub fn oldest_call_ms(&self) -> f64 {
        self.peers.connection().map_or(f64::INFINITY, |connection| {
            connection.requests.oldest_call_ms()
        })
    }

    fn place(&self, ticket: u64) -> Option<usize> {
        let followed = self.followed.borrow();
        followed.iter().position(|it| it.ticket == ticket)
    }

    fn write(&self, ticket: u64) -> Option<(WriteId, u64)> {
        self.peers.connection()?.requests.followed_write(ticket)
    }

    /// The write once it was sent, and the sequence number below which all calls of its session have ended.
    fn write_of(&self, followed: &Followed) -> Option<(WriteId, u64)> {
        match &followed.origin {
            Origin::ThisPage(_) => self.write(followed.ticket),
            Origin::EarlierPage { follower, .. } => {
                let write = follower.search().write;
                Some((write, write.seq.saturating_add(1)))
            }
        }
    }

    fn begin_asking(&'static self, followed: Rc<Followed>) {
        let task = followed.task.get() + 1;
        followed.task.set(task);
        followed.proven_at.set(None);
        spawn_local(async move {
            self.ask_until_known(&followed, task).await;
        });
    }

    async fn ask_until_known(&'static self, followed: &Followed, task: u64) -> Option<()> {
        let is_wanted = || (followed.task.get() == task).then_some(());
        let mut follower = None;
        // The last round in which every node that was asked has answered: the state of the logs then, and its result.
        let mut last_round = None;
        // A simulated write without a session can only be called discarded if its entry has been seen, and simulated time can be fast.
        let mut pause_ms = if self.peers.page.capabilities.time {
            0
        } else {
            ROUND_MS
        };
        loop {
            TimeoutFuture::new(std::mem::replace(&mut pause_ms, ROUND_MS)).await;
            is_wanted()?;
            let (Some(present), Some((write, answered_below))) =
                (self.identity(), self.write_of(followed))
            else {
                continue;
            };
            if matches!(&followed.origin, Origin::EarlierPage { identity, .. } if *identity != present)
            {
                (followed.on_outcome)(Some(WriteOutcome::Unknown(Missing::Nodes)));
                return Some(());
            }
            let status = self.status();
            let follower = follower.get_or_insert_with(|| followed.origin.follower(write, &status));
            let logs = state_of_logs(&status);
            let outcome = match last_round.take() {
                Some((last_logs, outcome)) if last_logs == logs => {
                    last_round = Some((logs, WriteOutcome::clone(&outcome)));
                    outcome
                }
                _ => {
                    let asked = follower.nodes(&status);
                    let findings = self.ask(&asked, follower.search()).await;
                    is_wanted()?;
                    let outcome = follower.on_findings(&status, &findings);
                    followed.proven_at.set(follower.proven_at(&outcome));
                    (followed.on_outcome)(Some(outcome.clone()));
                    last_round = (findings.len() == asked.len()).then(|| (logs, outcome.clone()));
                    outcome
                }
            };
            if !outcome.is_open() {
                return Some(());
            }
            let has_leader = matches!(self.peers.state().target(), Target::Leader(_));
            if has_leader
                && !self.is_giving_up.get()
                && follower.should_give_up(&outcome, answered_below)
            {
                self.give_up(write.give_up(&followed.key, answered_below));
            }
        }
    }

    async fn ask(&self, ids: &[u64], search: Search) -> Vec<(u64, Finding)> {
        let ask_one = async |&id: &u64| {
            let command = NodeCommand::FindWrite(search);
            match self.nodes.command(id, command, SEARCH_TIMEOUT_MS).await {
                Ok(CommandResult::Finding(finding)) => Some((id, finding)),
                _ => None,
            }
        };
        let answers = join_all(ids.iter().map(ask_one)).await;
        answers.into_iter().flatten().collect()
    }

    fn give_up(&'static self, request: Ask) {
        let operation = Operation::Other(request);
        self.is_giving_up.set(true);
        spawn_local(async move {
            // The nodes refuse this request even when it works. Its effect shows in their next findings.
            _ = self
                .peers
                .request(operation, None, GIVE_UP_TIMEOUT_MS)
                .await;
            self.is_giving_up.set(false);
        });
    }

    fn status(&self) -> Status {
        self.peers.state().status("", &[])
    }
}

impl Origin {
    fn follower(&self, write: WriteId, now: &Status) -> Follower {
        match self {
            Self::ThisPage(before) if before.newest().is_some() => Follower::new(write, before),
            // A write that was made while the page was starting has no earlier status that lists the members.
            Self::ThisPage(_) => Follower::new(write, &without_progress(now)),
            Self::EarlierPage { follower, .. } => follower.clone(),
        }
    }
}

/// The findings can only change when this changes.
fn state_of_logs(status: &Status) -> Vec<(u64, State, [u64; 3])> {
    let members = status.nodes.iter().filter(|node| node.member);
    members
        .map(|node| {
            let last_term = node.term_at(node.last_index).unwrap_or(0);
            let numbers = [node.last_index, last_term, node.applied];
            (node.id, node.state, numbers)
        })
        .collect()
}

/// The same nodes as if they had applied nothing, so that the search covers their whole logs.
fn without_progress(status: &Status) -> Status {
    let mut status = status.clone();
    status.nodes.iter_mut().for_each(|node| node.applied = 0);
    status
}
