//! Follows the visitor's last write until its outcome is known. [`model::outcome`] explains how.

use std::cell::Cell;

use futures_util::future::join_all;
use gloo_timers::future::TimeoutFuture;
use tabraft::client::{Operation, Target};
use wasm_bindgen_futures::spawn_local;

use super::nodes::Nodes;
use super::peers::Peers;
use model::outcome::follower::Follower;
use model::outcome::search::{Finding, Search};
use model::outcome::{WriteId, WriteOutcome};
use model::protocol::messages::{CommandResult, NodeCommand};
use model::{State, Status};

/// The pause between two rounds of questions, in milliseconds. Most writes are answered before the first round.
const ROUND_MS: u32 = 250;
/// How long a node may take to answer, in milliseconds.
const SEARCH_TIMEOUT_MS: u32 = 1_000;
const GIVE_UP_TIMEOUT_MS: f64 = 10_000.0;

pub struct Outcomes {
    pub(super) peers: &'static Peers,
    pub(super) nodes: &'static Nodes,
    /// The ticket of the write that is followed. A tab follows one write at a time.
    pub(super) ticket: Cell<u64>,
    pub(super) is_giving_up: Cell<bool>,
}

impl Outcomes {
    /// Follows the write to `key` that is next sent with the returned ticket in [`CallOptions::ticket`](model::CallOptions::ticket).
    /// `on_outcome` gets each result until the outcome is no longer open, or until [`Outcomes::stop`] or the next call of this
    /// method.
    pub fn follow(&'static self, key: String, on_outcome: impl Fn(WriteOutcome) + 'static) -> u64 {
        self.ticket.update(|ticket| ticket + 1);
        let ticket = self.ticket.get();
        let before = self.status();
        spawn_local(async move {
            self.ask_until_known(ticket, &key, &before, &on_outcome)
                .await;
        });
        ticket
    }

    pub fn stop(&self, ticket: u64) {
        if self.ticket.get() == ticket {
            self.ticket.set(ticket + 1);
        }
    }

    /// When the oldest open call of this tab was made, or infinity. No later write can be cancelled until that call has ended.
    pub fn oldest_call_ms(&self) -> f64 {
        self.peers.connection().map_or(f64::INFINITY, |connection| {
            connection.requests.oldest_call_ms()
        })
    }

    async fn ask_until_known(
        &'static self,
        ticket: u64,
        key: &str,
        before: &Status,
        on_outcome: &dyn Fn(WriteOutcome),
    ) -> Option<()> {
        let is_wanted = || (self.ticket.get() == ticket).then_some(());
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
            let Some(connection) = self.peers.connection() else {
                continue;
            };
            let Some((write, answered_below)) = connection.requests.followed_write(ticket) else {
                continue;
            };
            let status = self.status();
            // A write that was made while the page was starting has no earlier status that lists the members.
            let before = if before.newest().is_some() {
                before
            } else {
                &without_progress(&status)
            };
            let follower = follower.get_or_insert_with(|| Follower::new(write, before));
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
                    on_outcome(outcome.clone());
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
                self.give_up(write, key);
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

    fn give_up(&'static self, write: WriteId, key: &str) {
        let operation = Operation::Other(write.give_up(key));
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
