//! Sends requests for data to one endpoint after another.

use std::cell::Cell;
use std::mem::take;
use std::pin::pin;

use browser::clock::{wall_ms, within};
use browser::deadline::Deadline;
use futures_util::stream::{FuturesUnordered, StreamExt};
use model::{ApiError, Code};

use super::{Etcd, fetch};
use crate::endpoints::{Endpoint, RequestKind};
use crate::fault::Failure;
use crate::json::{Request, Response};
use crate::retry::{Attempt, Retry};

/// How often to check whether an endpoint is free or answers again, and how long to wait before the
/// next attempt if no member accepted a request, in milliseconds.
const PAUSE_MS: u32 = 50;
/// After how long a read is also sent to another member, in milliseconds. A member that has just
/// lost its leader, or its connection to the others, holds reads for seven seconds.
const HEDGE_MS: u32 = 1_000;
/// How many members a read may be waiting for at a time.
const ASKED_MAX: usize = 3;

/// A request for data, until it is answered.
struct Pending<'a> {
    etcd: &'a Etcd,
    path: &'a str,
    body: String,
    kind: RequestKind,
    target: Option<u64>,
    deadline: Deadline,
    /// Set while a response is arriving.
    is_receiving: Cell<bool>,
}

impl Etcd {
    /// Sends a request to an endpoint that can serve it, and retries as long as that is safe. A
    /// read that has to wait is also sent to other members, and the first response counts. With
    /// `node`, only the member with that number is asked.
    pub(super) async fn send(
        &self,
        request: &Request<'_>,
        node: Option<u64>,
        timeout_ms: f64,
    ) -> Result<Response, ApiError> {
        let (path, kind) = request.route();
        let target = node.map(|number| self.cluster().member_id(number));
        let pending = Pending {
            etcd: self,
            path,
            body: request.to_json(),
            kind,
            target: target.transpose()?,
            deadline: Deadline::after(timeout_ms),
            is_receiving: Cell::new(false),
        };
        if kind == RequestKind::Write || node.is_some() {
            return pending.send().await;
        }
        let mut sent = FuturesUnordered::new();
        sent.push(pending.send());
        loop {
            // The endpoints that are being asked are marked as slow just before this.
            if let Some(Some(response)) = within(sent.next(), HEDGE_MS + PAUSE_MS).await {
                return response;
            }
            let has_others = self.cluster().has_quick(kind, wall_ms());
            if has_others && !pending.is_receiving.get() && sent.len() < ASKED_MAX {
                sent.push(pending.send());
            }
        }
    }

    /// Wakes the first waiting request that a free endpoint can serve.
    fn wake_next(&self) {
        let (cluster, now) = (self.cluster(), wall_ms());
        let has_endpoint = |(kind, target)| cluster.pick(kind, target, now).is_some();
        self.0.queue.borrow_mut().wake_next(has_endpoint);
    }
}

impl Pending<'_> {
    /// Asks one endpoint after another until one accepts the request.
    async fn send(&self) -> Result<Response, ApiError> {
        let (etcd, mut has_renewed) = (self.etcd, false);
        loop {
            let slot = self.take_slot().await?;
            let token = etcd.token().filter(|_| self.kind != RequestKind::SignIn);
            let attempt = Attempt {
                url: &slot.url,
                kind: self.kind,
                known_revision: etcd.cluster().revision,
                has_token: token.is_some(),
                has_renewed,
                timeout_ms: self.deadline.left(f64::MAX),
            };
            let failure = match self.post(&slot, token.as_deref(), attempt.timeout_ms).await {
                Ok(response) => {
                    let header = &response.header;
                    etcd.update(|cluster| cluster.on_response(&attempt, header, wall_ms()))?;
                    return Ok(response);
                }
                Err(failure) => failure,
            };
            let retry = etcd.cluster().on_failure(&attempt, &failure, wall_ms())?;
            // Let other requests use the slot in the meantime.
            drop(slot);
            if retry == Retry::WithNewToken {
                has_renewed = true;
                etcd.renew(token.as_deref(), self.deadline).await?;
            } else if !self.deadline.pause(PAUSE_MS).await {
                return Err(self.not_accepted());
            }
        }
    }

    /// If the response is long in coming, other endpoints are preferred until this one answers.
    async fn post(
        &self,
        slot: &Slot<'_>,
        token: Option<&str>,
        ms: f64,
    ) -> Result<Response, Failure> {
        let url = format!("{}{}", slot.url, self.path);
        let mut opening = pin!(fetch::open(&url, &self.body, token, Some(ms)));
        let incoming = match within(&mut opening, HEDGE_MS).await {
            Some(incoming) => incoming?,
            None => {
                slot.update(|endpoint| endpoint.slow(wall_ms()));
                opening.await?
            }
        };
        slot.update(Endpoint::answered);
        self.is_receiving.set(true);
        let response = incoming.read().await;
        self.is_receiving.set(false);
        response
    }

    /// Waits until an endpoint that can serve the request is free.
    async fn take_slot(&self) -> Result<Slot<'_>, ApiError> {
        let (etcd, kind, target) = (self.etcd, self.kind, self.target);
        let (queue, mut place) = (&etcd.0.queue, None);
        let pick = || Some(etcd.cluster().pick(kind, target, wall_ms())?.to_owned());
        // A caller often sends its next request as soon as it has an answer. If that request took the free slot, the
        // waiting ones would starve.
        let mut must_wait = queue.borrow().has_woken();
        loop {
            if let Some(error) = etcd.cluster().refusal(kind, target) {
                return Err(error);
            }
            if !take(&mut must_wait)
                && let Some(url) = pick()
            {
                let slot = Slot { etcd, url };
                slot.update(|endpoint| endpoint.busy += 1);
                // If another slot is free, a request that let this one go first needn't wait any longer.
                etcd.wake_next();
                return Ok(slot);
            }
            if self.deadline.is_over() {
                let error = etcd.cluster().unavailable(kind, target);
                return Err(error.unwrap_or_else(|| self.not_accepted()));
            }
            // Nothing signals that a dead endpoint has come back. So check regularly, but keep the
            // place in the queue.
            let woken = place.get_or_insert_with(|| queue.borrow_mut().join((kind, target)));
            let turn = within(woken, PAUSE_MS).await;
            place.take_if(|_| turn.is_some());
        }
    }

    fn not_accepted(&self) -> ApiError {
        let time = self.deadline.in_words();
        let sentence = format!("No member accepted the request within {time}. It had no effect.");
        ApiError::new(Code::NoLeader, sentence)
    }
}

/// One of the requests in flight at an endpoint, released when dropped.
struct Slot<'a> {
    etcd: &'a Etcd,
    url: String,
}

impl Slot<'_> {
    fn update(&self, change: fn(&mut Endpoint)) {
        self.etcd.cluster().endpoint(&self.url).map(change);
    }
}

impl Drop for Slot<'_> {
    fn drop(&mut self) {
        self.update(|endpoint| endpoint.busy -= 1);
        self.etcd.wake_next();
    }
}
