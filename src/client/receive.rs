//! Ends calls: with a node's reply, or because their time is up.

use super::{Call, Client, Error, InFlight, Output, Purpose, RequestKind, Target};
use crate::kv::Refusal;
use crate::planted::{self, ClientBug};
use crate::wire::{Address, Answer, Ask, Body, Envelope, NodeId, Reply};

/// How long to wait after a node has returned a request, in milliseconds.
const RETRY_MS: f64 = 20.0;

impl Client {
    pub(super) fn on_envelope(&mut self, now_ms: f64, envelope: Envelope) {
        if let (Address::Node(node), Body::Replies { leader, replies }) =
            (envelope.from, envelope.body)
            && envelope.cluster == self.cluster
        {
            let target = self.discover(now_ms, node, leader, &replies);
            for reply in replies {
                self.on_reply(now_ms, node, leader, reply);
            }
            if let Some(target) = target {
                self.on_target(now_ms, target);
            }
        }
    }

    fn on_reply(&mut self, now_ms: f64, node: NodeId, leader: NodeId, Reply { id, answer }: Reply) {
        // Several attempts may be answered. The first answer counts.
        let Some(request) = self.in_flight.get_mut(&id) else {
            return;
        };
        match answer {
            Answer::Retry if request.is_sent_once => {
                self.finish_request(id, Err(Error::Redirected { node, leader }))
            }
            Answer::Retry => request.retry_at(now_ms + RETRY_MS),
            Answer::Refused(Refusal::Busy | Refusal::WindowFull) => {
                request.retry_at(now_ms + 2.0 * RETRY_MS);
            }
            Answer::Refused(Refusal::SessionExpired) => {
                // Even if the write was sent only once, the network may have duplicated it, and the other
                // copy may have been applied. So it must not be repeated in a new session.
                if let Ask::Write { session, .. } = request.ask {
                    self.session.expire(session);
                }
                self.finish_request(id, Err(Error::SessionExpired));
            }
            Answer::Refused(Refusal::Full) => self.finish_request(id, Err(Error::ClusterFull)),
            Answer::Refused(refusal) => self.finish_request(id, Err(Error::Refused(refusal))),
            answer => {
                // The answer to a retry could belong to any attempt (Karn's algorithm).
                if request.attempts == 1 && request.kind != RequestKind::Control {
                    self.timer.on_round_trip(now_ms - request.first_sent_ms);
                }
                if let Answer::Value(value) = &answer {
                    self.window
                        .on_value(value.as_ref().map_or(0, |value| value.len()));
                }
                self.finish_request(id, Ok(answer));
            }
        }
    }

    /// Ends the calls whose deadline is at or before this time, with this error or a timeout's.
    pub(super) fn end_calls(&mut self, until_ms: f64, error: Option<Error>) {
        // The queued ones come first, because the requests in flight are why they had to wait.
        for kind in RequestKind::ALL {
            let mut queue = std::mem::take(&mut self.queues[kind as usize]);
            queue.retain(|call| {
                if call.deadline_ms <= until_ms {
                    self.finish_call(
                        call.id,
                        Err(error.unwrap_or_else(|| self.why_not_sent(call))),
                    );
                }
                call.deadline_ms > until_ms
            });
            self.queues[kind as usize] = queue;
        }
        let requests = self.in_flight.iter();
        let late = requests.filter(|(_, request)| request.deadline_ms <= until_ms);
        for (id, kind) in late
            .map(|(id, request)| (*id, request.kind))
            .collect::<Vec<_>>()
        {
            self.discovery.doubts_target = true;
            let mut error = error.unwrap_or(Error::Timeout(kind));
            if planted::is_in_client(ClientBug::TimeoutMeansNotSent) {
                error = Error::NoLeader;
            }
            self.finish_request(id, Err(error));
        }
    }

    fn why_not_sent(&self, call: &Call) -> Error {
        let kind = call.operation.kind();
        let is_write = kind == RequestKind::Write;
        match self.target {
            _ if !self
                .window
                .has_room(kind, self.window.cost(&call.operation)) =>
            {
                Error::SendWindowFull
            }
            _ if is_write && self.session.is_full() => Error::SendWindowFull,
            Target::Leader(id) if is_write && self.session.is_opening() => Error::NoSession(id),
            _ => Error::NoLeader,
        }
    }

    fn finish_request(&mut self, id: u64, result: Result<Answer, Error>) {
        match (self.remove(id).map(|request| request.purpose), result) {
            (None, _) => {}
            (Some(Purpose::Call(call)), result) => self.finish_call(call, result),
            // A session's id is the index of the entry that opened it.
            (Some(Purpose::OpenSession), Ok(Answer::Applied(applied))) => {
                self.session.open(applied.index)
            }
            (Some(Purpose::OpenSession), _) => self.session.close(),
        }
    }

    fn remove(&mut self, id: u64) -> Option<InFlight> {
        let request = self.in_flight.remove(&id)?;
        self.window.remove(request.kind, request.bytes);
        if let Ask::Write { session, seq, .. } = request.ask {
            self.session.finish_write(session, seq);
        }
        Some(request)
    }

    pub(super) fn finish_call(&mut self, call: u64, result: Result<Answer, Error>) {
        self.outputs.push_back(Output::Done { call, result });
    }
}
