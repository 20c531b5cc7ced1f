//! Sends requests for data: decides which endpoint to ask, and which one next if it doesn't answer.

use std::cell::Cell;

use futures_channel::oneshot;
use futures_util::future::{Either, select};
use futures_util::stream::{FuturesUnordered, StreamExt};
use gloo_timers::future::TimeoutFuture;

use super::endpoints::{Endpoint, RequestKind, has_quick, nobody, pick, refusal};
use super::fault::{Fault, sign_in};
use super::fetch::{self, Answer, Lost};
use super::{Access, Etcd, Json, probe};
use crate::deadline::Deadline;
use browser::clock::{wall_ms, within};
use model::{ApiError, Code};

/// How often to check whether an endpoint is free or answers again, in milliseconds.
const LOOK_MS: u32 = 50;
/// How long to wait before the next attempt if no member accepted a request, in milliseconds.
const AGAIN_MS: u32 = 50;
/// After how long a read is also sent to another member, in milliseconds. A member that has just lost its
/// leader, or its connection to the others, holds reads for seven seconds.
const PATIENCE_MS: u32 = 1_000;
/// How many members a read may be waiting for at a time.
const ASKED_MAX: usize = 3;
/// HTTP's "Content Too Large", which proxies return.
const TOO_LARGE: u16 = 413;

pub struct Request<'a> {
    pub path: &'a str,
    pub body: &'a str,
    pub kind: RequestKind,
    /// Ask only this member, given by etcd's id.
    pub target: Option<u64>,
}

/// A slot at an endpoint, released when dropped.
struct Turn {
    etcd: Etcd,
    url: String,
}

impl Drop for Turn {
    fn drop(&mut self) {
        self.etcd.release(&self.url);
    }
}

impl Turn {
    /// Waits for the beginning of an answer. If it takes too long, other endpoints are preferred until this
    /// one answers.
    async fn wait(
        &self,
        answer: impl Future<Output = Result<Answer, Lost>>,
    ) -> Result<Answer, Lost> {
        let patience = TimeoutFuture::new(PATIENCE_MS);
        let answer = match select(Box::pin(answer), patience).await {
            Either::Left((answer, _)) => answer,
            Either::Right(((), answer)) => {
                self.etcd.with_endpoint(&self.url, |it| it.slow(wall_ms()));
                answer.await
            }
        };
        if answer.is_ok() {
            self.etcd.with_endpoint(&self.url, Endpoint::answered);
        }
        answer
    }
}

impl Etcd {
    /// Sends a request to an endpoint that can serve it, and retries as long as it certainly wasn't received.
    /// A read that has to wait is also sent to other members, and the first answer counts.
    pub(super) async fn call(
        &self,
        request: &Request<'_>,
        timeout_ms: f64,
    ) -> Result<Json, ApiError> {
        let deadline = Deadline::after(timeout_ms);
        let is_answering = Cell::new(false);
        let attempt = || self.attempt(request, deadline, &is_answering);
        if request.kind == RequestKind::Write || request.target.is_some() {
            return attempt().await;
        }
        let mut attempts = FuturesUnordered::new();
        attempts.push(attempt());
        loop {
            // The endpoints that are being asked are marked as slow just before this.
            if let Some(Some(answer)) = within(attempts.next(), PATIENCE_MS + LOOK_MS).await {
                return answer;
            }
            let others = has_quick(&self.0.endpoints.borrow(), request.kind, wall_ms());
            if others && !is_answering.get() && attempts.len() < ASKED_MAX {
                attempts.push(attempt());
            }
        }
    }

    /// Asks one endpoint after another until one accepts the request. `is_answering` is set while an answer
    /// is arriving.
    async fn attempt(
        &self,
        request: &Request<'_>,
        deadline: Deadline,
        is_answering: &Cell<bool>,
    ) -> Result<Json, ApiError> {
        let is_write = request.kind == RequestKind::Write;
        let mut renewed = false;
        loop {
            let turn = self.turn(request, deadline).await?;
            let known = match request.kind {
                RequestKind::Write | RequestKind::Read => self.known_revision(),
                RequestKind::SignIn | RequestKind::Stale => 0,
            };
            let token = self.token().filter(|_| request.kind != RequestKind::SignIn);
            let url = format!("{}{}", turn.url, request.path);
            let left_ms = deadline.left(f64::MAX);
            let answer = fetch::begin(&url, request.body, token.as_deref(), left_ms);
            let reply = match turn.wait(answer).await {
                Ok(answer) => {
                    is_answering.set(true);
                    let reply = answer.read().await;
                    is_answering.set(false);
                    reply
                }
                Err(lost) => Err(lost),
            };
            let fault = match reply {
                Ok(reply) if reply.is_ok => {
                    self.check_cluster(&turn.url, &reply.body, is_write, known)?;
                    return Ok(reply.body);
                }
                Ok(reply) => Fault::of(reply.body.whole("code"), &reply.body.text("message")),
                Err(Lost::Strange(TOO_LARGE)) => Fault::Size,
                Err(Lost::Large) if !is_write => Fault::Size,
                Err(lost) => {
                    if lost != Lost::Time {
                        self.note_down(&turn.url, &lost);
                    }
                    if is_write || lost == Lost::Time {
                        return Err(lost.unknown(&turn.url, left_ms));
                    }
                    Fault::Again
                }
            };
            match fault {
                Fault::Token if token.is_some() && !renewed => {
                    renewed = true;
                    // Let other requests use the slot in the meantime.
                    drop(turn);
                    self.renew(token.as_deref(), deadline).await?;
                }
                Fault::Token if token.is_none() => return Err(sign_in()),
                Fault::Size => return Err(too_large(is_write)),
                Fault::Refused(error) => return Err(error),
                Fault::Full => return Err(full(is_write)),
                Fault::Unknown if is_write => {
                    let sentence = format!(
                        "{} got no answer from its cluster; the outcome is unknown.",
                        turn.url
                    );
                    return Err(ApiError::new(Code::Timeout, sentence));
                }
                Fault::Again | Fault::Unknown | Fault::Learner | Fault::Token => {
                    self.with_endpoint(&turn.url, |it| match fault {
                        Fault::Learner => it.is_learner = true,
                        // The token is new, so this member isn't up to date.
                        Fault::Token => it.access = Access::BadToken,
                        _ => {}
                    });
                    drop(turn);
                    if !deadline.pause(AGAIN_MS).await {
                        return Err(nobody_took_it(deadline));
                    }
                }
            }
        }
    }

    /// Waits until an endpoint that can serve a request is free, and takes a slot there.
    async fn turn(&self, request: &Request<'_>, deadline: Deadline) -> Result<Turn, ApiError> {
        let (kind, target) = (request.kind, request.target);
        let mut place = None;
        loop {
            if let Some(why) = refusal(&self.0.endpoints.borrow(), kind, target) {
                return Err(why);
            }
            if let Some(turn) = self.take(kind, target) {
                return Ok(turn);
            }
            if deadline.is_over() {
                let why = nobody(&self.0.endpoints.borrow(), kind, target);
                return Err(why.unwrap_or_else(|| nobody_took_it(deadline)));
            }
            // Nothing signals that a dead endpoint has come back. So check regularly, but keep the place in
            // the queue.
            let called = within(place.get_or_insert_with(|| self.queue()), LOOK_MS).await;
            if called.is_some() {
                place = None;
            }
        }
    }

    /// A place in the queue for a free endpoint.
    fn queue(&self) -> oneshot::Receiver<()> {
        let (sender, receiver) = oneshot::channel();
        let mut waiting = self.0.waiting.borrow_mut();
        if waiting.len() == waiting.capacity() {
            // Before it grows, remove those that have given up.
            waiting.retain(|it| !it.is_canceled());
        }
        waiting.push_back(sender);
        receiver
    }

    fn take(&self, kind: RequestKind, target: Option<u64>) -> Option<Turn> {
        let mut endpoints = self.0.endpoints.borrow_mut();
        let (_, leader) = self.0.leader.get();
        let at = pick(&endpoints, kind, target, leader, wall_ms())?;
        let endpoint = &mut endpoints[at];
        endpoint.busy += 1;
        Some(Turn {
            etcd: self.clone(),
            url: endpoint.url.clone(),
        })
    }

    fn release(&self, url: &str) {
        self.with_endpoint(url, |it| it.busy = it.busy.saturating_sub(1));
        let mut waiting = self.0.waiting.borrow_mut();
        // Skip those that no longer wait.
        while let Some(next) = waiting.pop_front() {
            if next.send(()).is_ok() {
                break;
            }
        }
    }

    fn note_down(&self, url: &str, lost: &Lost) {
        let why = match lost {
            Lost::Strange(_) => format!("{}.", lost.words(url, 0.0)),
            _ => format!("{url} does not answer."),
        };
        self.with_endpoint(url, |it| it.down(why, wall_ms()));
    }

    /// Refuses an answer from another cluster. An answer from this cluster also shows whether data has
    /// changed. `known` is the revision that it must have at least.
    fn check_cluster(
        &self,
        url: &str,
        body: &Json,
        is_write: bool,
        known: u64,
    ) -> Result<(), ApiError> {
        let header = body.get("header");
        let (found, revision) = (header.whole("cluster_id"), header.whole("revision"));
        let checked = if self.is_ours(found) {
            self.check_revision(url, revision, known)
        } else {
            Err(probe::foreign(url, found, self.identity()))
        };
        let Err(error) = checked else {
            self.note_revision(revision);
            return Ok(());
        };
        self.note_look(url, Err(error.clone()));
        match is_write {
            true => Err(ApiError {
                message: format!(
                    "{} It accepted this write before the page noticed.",
                    error.message
                ),
                ..error
            }),
            false => Err(error),
        }
    }
}

fn full(is_write: bool) -> ApiError {
    let outcome = match is_write {
        true => " This write may or may not have taken effect.",
        false => "",
    };
    ApiError::new(
        Code::StorageFull,
        format!(
            "etcd has reached its storage quota.{outcome} Make room with etcdctl compact and defrag, then \
             run etcdctl alarm disarm."
        ),
    )
}

fn too_large(is_write: bool) -> ApiError {
    match is_write {
        true => ApiError::new(
            Code::ValueTooLarge,
            "The request is larger than etcd accepts. Nothing was written. The limit is 1.5 MiB \
             unless --max-request-bytes says otherwise.",
        ),
        false => ApiError::new(
            Code::AnswerTooLarge,
            "The answer is too large. Ask for fewer pairs at a time.",
        ),
    }
}

fn nobody_took_it(deadline: Deadline) -> ApiError {
    let sentence = format!(
        "No member accepted the request within {}. It had no effect.",
        deadline.in_words()
    );
    ApiError::new(Code::NoLeader, sentence)
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    /// etcd applies a write first, and then reports the full quota.
    #[test]
    fn a_write_to_a_full_etcd_has_an_unknown_outcome() {
        let error = full(true);
        assert!(!error.says_nothing_happened());
        for command in ["compact", "defrag", "alarm disarm"] {
            assert!(error.message.contains(command), "{command}");
        }
    }
}
