//! Sends queued calls, and retries requests.

use super::window::request_bytes;
use super::{Call, Client, InFlight, Operation, Output, Purpose, RequestKind, Target, Writes};
use crate::kv::NO_SESSION;
use crate::planted::{self, ClientBug};
use crate::wire::{Address, Ask, Body, Envelope, NodeId, Request};

/// The most bytes of keys and values in one envelope. A single request may be larger.
const ENVELOPE_BYTES_MAX: usize = 1 << 20;

/// Requests that leave together, each with its node.
type Batch = Vec<(NodeId, Request)>;

impl Client {
    pub(super) fn flush(&mut self, now_ms: f64) {
        let mut batch = Batch::new();
        for kind in RequestKind::ALL {
            while let Some(call) = self.queues[kind as usize].pop_front() {
                if let Some(call) = self.begin(now_ms, call, &mut batch) {
                    self.queues[kind as usize].push_front(call);
                    break;
                }
            }
        }
        self.send(batch);
    }

    /// Makes the first attempt of a call. Returns it if it must wait for a node to ask, for room in
    /// the window or for a session.
    fn begin(&mut self, now_ms: f64, call: Call, batch: &mut Batch) -> Option<Call> {
        let kind = call.operation.kind();
        let bytes = self.window.cost(&call.operation);
        let is_sent_once = kind == RequestKind::Write && self.writes != Writes::Retried;
        let target = self
            .target
            .id()
            .filter(|id| !is_sent_once || self.target == Target::Leader(*id));
        if !self.window.has_room(kind, bytes) || call.node.or(target).is_none() {
            return Some(call);
        }
        let ask = match call.operation {
            Operation::Other(ask) => ask,
            Operation::Write(op) if self.writes == Writes::OnceWithoutSession => Ask::Write {
                session: NO_SESSION,
                // The nodes ignore this number. It lets the host tell this write from those of other clients in a log.
                seq: self.id.wrapping_add(self.next_request),
                answered_below: 0,
                op,
            },
            Operation::Write(op) => match self.session.next_write() {
                Some((session, seq)) => Ask::Write {
                    session,
                    seq,
                    // `attempt` sets this each time that it sends the write.
                    answered_below: 0,
                    op,
                },
                None => {
                    self.open_session(now_ms, batch);
                    let operation = Operation::Write(op);
                    return Some(Call { operation, ..call });
                }
            },
        };
        let request = InFlight {
            purpose: Purpose::Call(call.id),
            pinned_node: call.node,
            is_sent_once,
            deadline_ms: call.deadline_ms,
            bytes,
            ..InFlight::new(ask, kind, now_ms)
        };
        self.start_request(now_ms, request, batch);
        None
    }

    fn open_session(&mut self, now_ms: f64, batch: &mut Batch) {
        if self.session.begin_opening() {
            let open = InFlight::new(Ask::OpenSession, RequestKind::Control, now_ms);
            self.start_request(now_ms, open, batch);
        }
    }

    /// A write that waited for its session could miss the leader that it was meant for.
    pub(super) fn open_session_early(&mut self, now_ms: f64) {
        if self.writes == Writes::Once && matches!(self.target, Target::Leader(_)) {
            let mut batch = Batch::new();
            self.open_session(now_ms, &mut batch);
            self.send(batch);
        }
    }

    fn start_request(&mut self, now_ms: f64, request: InFlight, batch: &mut Batch) {
        let id = self.next_request;
        self.next_request += 1;
        self.window.add(request.kind, request.bytes);
        self.in_flight.insert(id, request);
        self.attempt(now_ms, id, batch);
    }

    /// A new leader or candidate gets everything again, even what it got as a follower: it has
    /// forwarded that to a leader that is gone. Only a candidate that now leads still has it.
    pub(super) fn on_target(&mut self, now_ms: f64, target: Target) {
        let before = std::mem::replace(&mut self.target, target);
        let elected = match (before, target) {
            _ if before == target => return,
            (Target::Candidate(was), Target::Leader(is)) if was == is => Some(is),
            (_, Target::Candidate(_) | Target::Leader(_)) => None,
            (_, Target::Nobody | Target::Any(_)) => return,
        };
        for request in self.in_flight.values_mut() {
            if request.pinned_node.is_none()
                && (elected.is_none() || request.sent_to_candidate != elected)
            {
                request.retry_at(now_ms);
            }
        }
        self.retry_due(now_ms);
    }

    pub(super) fn retry_due(&mut self, now_ms: f64) {
        let requests = self.in_flight.iter();
        let due =
            requests.filter(|(_, request)| request.retry_at_ms <= now_ms && !request.is_sent_once);
        let mut batch = Batch::new();
        for id in due.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.attempt(now_ms, id, &mut batch);
        }
        self.send(batch);
    }

    /// Adds a request to the batch, if there is a node to ask. A write has the same session and
    /// sequence number in every attempt.
    fn attempt(&mut self, now_ms: f64, id: u64, batch: &mut Batch) {
        let Some(request) = self.in_flight.get_mut(&id) else {
            return;
        };
        let Some(to) = request.pinned_node.or(self.target.id()) else {
            return;
        };
        if let Ask::Write {
            session,
            seq,
            answered_below,
            ..
        } = &mut request.ask
            // Real writes start at 1. A request with the number 0 only cancels writes, perhaps those of an earlier client.
            && *seq != 0
        {
            // A deliberate bug. Only tests switch it on, to see that the simulator finds it.
            if planted::is_in_client(ClientBug::NewSequenceForRetry) && request.attempts > 0 {
                self.session.finish_write(*session, *seq);
                (*session, *seq) = self.session.next_write().unwrap_or((*session, *seq));
            }
            *answered_below = self.session.finished_below(*session);
        }
        let wait_ms = self.timer.wait_ms(request.attempts);
        if request.retry_is_timeout {
            self.timer.on_expired(now_ms);
        }
        self.retries += u64::from(request.attempts > 0);
        request.attempts += 1;
        request.retry_at_ms = now_ms + wait_ms;
        request.retry_is_timeout = true;
        request.sent_to_candidate = (self.target == Target::Candidate(to)).then_some(to);
        let ask = request.ask.clone();
        batch.push((to, Request { id, ask }));
    }

    /// Puts a batch into as few envelopes as possible. Each node gets its requests in order.
    pub(super) fn send(&mut self, mut batch: Batch) {
        while let Some((to, _)) = batch.first() {
            let (to, mut bytes) = (*to, 0);
            let fitting = batch.extract_if(.., |(node, request)| {
                let is_first = bytes == 0;
                bytes += if *node == to {
                    request_bytes(&request.ask).max(1)
                } else {
                    0
                };
                *node == to && (is_first || bytes <= ENVELOPE_BYTES_MAX)
            });
            let envelope = Envelope {
                cluster: self.cluster,
                from: Address::Client(self.id),
                body: Body::Requests(fitting.map(|(_, request)| request).collect()),
            };
            self.outputs.push_back(Output::Send { to, envelope });
        }
    }
}

impl InFlight {
    fn new(ask: Ask, kind: RequestKind, now_ms: f64) -> Self {
        Self {
            purpose: Purpose::OpenSession,
            ask,
            pinned_node: None,
            deadline_ms: f64::INFINITY,
            kind,
            bytes: 0,
            attempts: 0,
            is_sent_once: false,
            first_sent_ms: now_ms,
            retry_at_ms: now_ms,
            retry_is_timeout: false,
            sent_to_candidate: None,
        }
    }

    /// Gives up on the last attempt, without counting that as a slow reply.
    pub(super) fn retry_at(&mut self, at_ms: f64) {
        self.retry_is_timeout = false;
        self.retry_at_ms = at_ms;
    }
}
