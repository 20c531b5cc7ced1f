//! A minimal client that retries forever at a fixed interval, often at a random node. Scenarios of
//! earlier [editions](crate::edition) use it, and so do tests that count every request.

use std::collections::BTreeMap;

use super::{Requests, WAKE_MS, Workload};
use crate::check::History;
use crate::kv::Outcome;
use crate::wire::{Answer, Ask, Body, Envelope, NodeId, Request};

#[derive(Default)]
pub(super) struct Plain {
    session: Option<u64>,
    requests: u64,
    pub pending: BTreeMap<u64, Pending>,
    leader: NodeId,
}

pub(super) struct Pending {
    ask: Ask,
    retry_at_ms: u64,
    /// Its position in the history. Opening a session has none.
    position: Option<usize>,
}

impl Plain {
    pub fn receive(&mut self, now: u64, newest: u64, envelope: Envelope, history: &mut History) {
        let Body::Replies { leader, replies } = envelope.body else {
            return;
        };
        self.leader = leader;
        for reply in replies {
            let Some(pending) = self.pending.get_mut(&reply.id) else {
                continue;
            };
            match &reply.answer {
                Answer::Retry => {
                    pending.retry_at_ms = now + WAKE_MS;
                    continue;
                }
                Answer::Applied(applied) if applied.outcome == Outcome::Opened => {
                    self.session = Some(applied.index);
                }
                _ => {}
            }
            if let Some(position) = pending.position {
                history.answered(position, reply.answer, newest);
            }
            self.pending.remove(&reply.id);
        }
    }

    pub fn turn(
        &mut self,
        now: u64,
        nodes: &[NodeId],
        workload: &mut Workload,
        history: &mut History,
    ) -> Requests {
        if self.session.is_none() && self.pending.is_empty() {
            self.add(Ask::OpenSession, None);
        }
        while let Some(id) = self.session
            && let Some(mut ask) = workload.next(now, self.pending.len())
        {
            if let Ask::Write {
                session,
                seq,
                answered_below,
                ..
            } = &mut ask
            {
                let oldest = self.pending.values().find_map(|pending| match pending.ask {
                    Ask::Write { seq, .. } => Some(seq),
                    _ => None,
                });
                (*session, *answered_below) = (id, oldest.unwrap_or(*seq));
            }
            let position = history.asked(workload.client, ask.clone());
            self.add(ask, Some(position));
        }
        let mut requests = Requests::new();
        for (&id, pending) in &mut self.pending {
            if pending.retry_at_ms > now || nodes.is_empty() {
                continue;
            }
            let knows_leader = nodes.contains(&self.leader) && workload.rng.u32(0..4) > 0;
            let to = if knows_leader && !matches!(pending.ask, Ask::Get { .. }) {
                self.leader
            } else {
                nodes[workload.rng.u64(0..nodes.len() as u64) as usize]
            };
            pending.retry_at_ms = now + workload.plan.patience_ms;
            let ask = pending.ask.clone();
            requests.entry(to).or_default().push(Request { id, ask });
        }
        requests
    }

    fn add(&mut self, ask: Ask, position: Option<usize>) {
        self.requests += 1;
        let pending = Pending {
            ask,
            retry_at_ms: 0,
            position,
        };
        self.pending.insert(self.requests, pending);
    }
}
