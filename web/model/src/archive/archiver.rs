//! Keeps the archive up to date beside one node, without I/O. The host must:
//!
//! 1. Show each input to [`Archiver::on_input`], and pass each of the node's outputs through [`Archiver::filter`].
//! 2. After that, send the [released](Archiver::pop_released) replies, and carry out the [next request](Archiver::next_request).
//! 3. Pass its result to [`Archiver::on_response`], and then any [proposal](Archiver::proposal) to the node.
//!
//! # Why replies are safe
//!
//! A reply waits for a transaction that begins after it, and that finds the archive complete up to the node's applied index.
//! A restore shuts the old nodes out before it reads. So it has everything that they have answered or ever will.
//!
//! # Why a deposed leader can't fill a lost archive
//!
//! A leader first writes a head without content. No node replies while that is there. Then it proposes an entry. Once it has
//! applied that, it has every write that was acknowledged before, and swaps this very head for its snapshot.
//!
//! # If the archive is ahead
//!
//! A node that finds that the cluster has lost entries of the archive shuts all members out. Only a restore goes on from there.

use std::collections::{BTreeSet, VecDeque};

use tabraft::frame::Kind;
use tabraft::kv::Refusal;
use tabraft::node::{Input, Node, Output, log};
use tabraft::wal::snapshot;
use tabraft::wire::{
    self, Address, Answer, Ask, Body, ClientId, ClusterId, Envelope, LogEntry, NodeId, Read, Reply,
};

use super::log_end::LogEnd;
use super::rows::Batches;
use super::{ARCHIVE, Content, Head, Request, Response, Swap};
use crate::{ApiError, Code};

/// The pause after a transaction that has failed, or has found the archive unusable.
const RETRY_MS: f64 = 200.0;
/// A transaction that takes longer is reported.
const STUCK_MS: f64 = 3_000.0;
/// How often the leader verifies the archive. Writes wait meanwhile, so it does that less often for a large one.
const VERIFY_MS: f64 = 3_000.0;
const VERIFY_MS_PER_BYTE: f64 = 0.05;
/// If more replies wait, the oldest are dropped. Their clients retry.
const HELD_BYTES_MAX: usize = 32 << 20;

pub struct Archiver {
    cluster: ClusterId,
    first_id: NodeId,
    epoch: u64,
    /// What the last transaction has found.
    last: Option<Response>,
    error: Option<ApiError>,
    /// How many requests were made, and since when the last has been in flight.
    requests: u64,
    in_flight_ms: Option<f64>,
    retry_ms: f64,
    /// When the last request was made, and in which term.
    requested: (f64, u64),
    /// When anybody last verified the archive.
    verified_ms: f64,
    /// The index of the snapshot in flight, and of the last one that the database has refused.
    writing_snapshot: Option<u64>,
    refused_snapshot: u64,
    /// The next index and the term of this leader when it saw that the archive had that index already.
    taken_index: Option<(u64, u64)>,
    /// Whether the archive has entries that the cluster has lost.
    is_ahead: bool,
    proposal: Option<Proposal>,
    /// The stale reads of the last input. A node answers them at once.
    stale_reads: BTreeSet<(ClientId, u64)>,
    held: VecDeque<Held>,
    held_bytes: usize,
    /// A request that found the archive usable, until the node's log has the archive's last entry of that time.
    unmatched: Option<(u64, LogEnd)>,
    /// The last one for which it does, and that entry's index.
    confirmed: (u64, u64),
}

struct Held {
    /// The first request that can release it, and the index that this must find.
    request: u64,
    index: u64,
    bytes: usize,
    output: Output,
}

/// An entry that this node has proposed after it saw a head without content.
struct Proposal {
    head: Head,
    term: u64,
    id: u64,
    is_applied: bool,
}

impl Archiver {
    /// `first_id` is that of the cluster's record, and `epoch` the node's.
    pub fn new(cluster: ClusterId, first_id: NodeId, epoch: u64) -> Self {
        Self {
            cluster,
            first_id,
            epoch,
            last: None,
            error: None,
            requests: 0,
            in_flight_ms: None,
            retry_ms: f64::MIN,
            requested: (f64::MIN, 0),
            verified_ms: f64::MIN,
            writing_snapshot: None,
            refused_snapshot: 0,
            taken_index: None,
            is_ahead: false,
            unmatched: None,
            proposal: None,
            stale_reads: BTreeSet::new(),
            held: VecDeque::new(),
            held_bytes: 0,
            confirmed: (0, 0),
        }
    }

    pub fn on_input(&mut self, input: &Input) {
        self.stale_reads.clear();
        if let Input::Receive(Envelope {
            from: Address::Client(client),
            body: Body::Requests(requests),
            ..
        }) = input
        {
            let stale = requests
                .iter()
                .filter(|request| request.ask.read() == Some(Read::Stale));
            self.stale_reads
                .extend(stale.map(|request| (*client, request.id)));
        }
    }

    /// Returns what the host may do now, and keeps the rest.
    pub fn filter(&mut self, node: &Node, output: Output) -> Option<Output> {
        let Output::Send {
            to: to @ Address::Client(client),
            body: Body::Replies { leader, replies },
        } = output
        else {
            return Some(output);
        };
        if client == node.id() {
            replies.iter().for_each(|reply| self.on_own_reply(reply));
            return None;
        }
        let (waiting, others): (Vec<_>, Vec<_>) =
            replies.into_iter().partition(|reply| match reply.answer {
                // A node that has lost records also lacks their sessions.
                Answer::Applied(_) | Answer::Refused(Refusal::SessionExpired | Refusal::Full) => {
                    true
                }
                Answer::Value(_) | Answer::Page(_) => {
                    !self.stale_reads.contains(&(client, reply.id))
                }
                Answer::Status(_) | Answer::Retry | Answer::Refused(_) => false,
            });
        let send = |replies| Output::Send {
            to,
            body: Body::Replies { leader, replies },
        };
        if !waiting.is_empty() {
            let bytes = size_of::<Held>() + waiting.iter().map(reply_bytes).sum::<usize>();
            while self.held_bytes > HELD_BYTES_MAX
                && let Some(oldest) = self.held.pop_front()
            {
                self.held_bytes -= oldest.bytes;
            }
            self.held_bytes += bytes;
            self.held.push_back(Held {
                request: self.requests + 1,
                index: node.applied(),
                bytes,
                output: send(waiting),
            });
        }
        (!others.is_empty()).then(|| send(others))
    }

    fn on_own_reply(&mut self, reply: &Reply) {
        if let Some(proposal) = self.proposal.take_if(|proposal| proposal.id == reply.id)
            && matches!(reply.answer, Answer::Applied(_))
        {
            self.proposal = Some(Proposal {
                is_applied: true,
                ..proposal
            });
        }
    }

    pub fn pop_released(&mut self, node: &Node) -> Option<Output> {
        self.compare_logs(node);
        let (request, index) = self.confirmed;
        let held = self
            .held
            .pop_front_if(|held| held.request <= request && held.index <= index)?;
        self.held_bytes -= held.bytes;
        Some(held.output)
    }

    /// There is one at a time. A follower only uses the archive at its start, and to answer a read.
    pub fn next_request(&mut self, now_ms: f64, node: &Node) -> Option<Request> {
        let may_retry = now_ms >= self.retry_ms;
        if self.in_flight_ms.is_some()
            || (self.requests > 0 && !self.is_needed(node))
            || (self.error.is_some() && !may_retry)
        {
            return None;
        }
        self.compare_logs(node);
        let (requested_ms, requested_term) = self.requested;
        let usable = self.usable(node).filter(|_| self.error.is_none());
        let is_due = |content: &Content| {
            now_ms - self.verified_ms >= VERIFY_MS + content.bytes as f64 * VERIFY_MS_PER_BYTE
        };
        // An idle leader looks, too, because a page can have found damage.
        let wants_head = usable.is_none()
            || !self.held.is_empty() && self.unmatched.is_none()
            || now_ms - requested_ms >= VERIFY_MS;
        let is_newer = self
            .error
            .as_ref()
            .is_some_and(|error| error.code == Code::UnreadableCluster);
        let request = if is_newer {
            // Reading only the head would clear the error, and the next snapshot would then replace a newer build's rows.
            Request::Verify
        } else if requested_term != node.term() {
            Request::ReadHead
        } else if node.is_leader() && usable.is_some_and(is_due) {
            self.verified_ms = now_ms;
            Request::Verify
        } else if let Some(swap) = self.swap(node) {
            Request::Swap(Box::new(swap))
        } else if may_retry && wants_head {
            Request::ReadHead
        } else {
            return None;
        };
        self.writing_snapshot = match &request {
            Request::Swap(swap) => swap
                .batch
                .as_ref()
                .and_then(|batch| Some(batch.snapshot.as_ref()?.0)),
            _ => None,
        };
        self.requested = (now_ms, node.term());
        (self.requests, self.in_flight_ms) = (self.requests + 1, Some(now_ms));
        Some(request)
    }

    pub fn on_response(&mut self, now_ms: f64, node: &Node, result: Result<Response, ApiError>) {
        // Each retry may encode a large snapshot, and the node needs time for its heartbeats.
        let took_ms = self
            .in_flight_ms
            .take()
            .map_or(0.0, |since_ms| now_ms - since_ms);
        self.retry_ms = now_ms + RETRY_MS + (3.0 * took_ms).min(STUCK_MS);
        let mut response = match result {
            Ok(response) => response,
            Err(error) => {
                // A broken archive takes the snapshot after its repair.
                if let Some(index) = self
                    .writing_snapshot
                    .filter(|_| error.code != Code::ArchiveFailed)
                {
                    self.refused_snapshot = index;
                }
                return self.error = Some(error);
            }
        };
        self.verified_ms = self.verified_ms.max(now_ms - response.unverified_ms);
        let fill = |response: &Response| response.head.as_ref().map(|head| head.fill);
        response.is_damaged |= self
            .last
            .as_ref()
            .is_some_and(|last| last.is_damaged && fill(last) == fill(&response));
        self.last = Some(response);
        self.error = None;
        match self.log_end(node) {
            Some(end) => {
                self.unmatched.get_or_insert((self.requests, end));
                self.retry_ms = now_ms;
            }
            None => (self.unmatched, self.taken_index, self.is_ahead) = (None, None, false),
        }
        self.compare_logs(node);
    }

    fn log_end(&self, node: &Node) -> Option<LogEnd> {
        Some(LogEnd::new(
            self.usable(node)?,
            self.last.as_ref()?.last_term,
        ))
    }

    fn compare_logs(&mut self, node: &Node) {
        let Some(end) = self.log_end(node) else {
            return;
        };
        // Such a leader is deposed, unless it goes on to commit an entry of its own there.
        if node.is_leader() && node.log().last() < end.index {
            self.taken_index.take_if(|(_, term)| *term != node.term());
            self.taken_index
                .get_or_insert((node.log().last() + 1, node.term()));
        }
        let is_committed =
            |(index, term)| index <= node.commit() && node.log().term_at(index) == Some(term);
        self.is_ahead |= end.is_lost_by(node) || self.taken_index.is_some_and(is_committed);
        if let Some((request, end)) = self
            .unmatched
            .take_if(|(_, end)| !self.is_ahead && end.is_in(node))
        {
            self.confirmed = (request, end.index);
        }
    }

    /// The entry that lets this leader fill the archive. It opens a session, with the node as the client, and so changes no data.
    pub fn proposal(&mut self, node: &Node) -> Option<Input> {
        let head = self
            .head()
            .filter(|head| head.content.is_none() && node.is_leader())?
            .clone();
        let (term, id) = (node.term(), self.requests);
        if self
            .proposal
            .as_ref()
            .is_some_and(|last| last.head == head && last.term == term)
        {
            return None;
        }
        self.proposal = Some(Proposal {
            head,
            term,
            id,
            is_applied: false,
        });
        Some(Input::Receive(Envelope {
            cluster: self.cluster,
            from: Address::Client(node.id()),
            body: Body::Requests(vec![wire::Request {
                id,
                ask: Ask::OpenSession,
            }]),
        }))
    }

    /// Why this node's replies wait, unless that ends by itself.
    pub fn problem(&self, now_ms: f64, node: &Node) -> Option<ApiError> {
        let reason = match &self.error {
            _ if !self.is_needed(node) => return None,
            Some(error) => &error.message,
            None if self.is_shut_out(node) => "It has shut this node out.",
            None if node.is_leader() && self.unmatched.is_some() => {
                "It has entries that this leader lacks."
            }
            None if now_ms - self.in_flight_ms? >= STUCK_MS => {
                "It doesn't answer. If a tab is frozen, show it or close it."
            }
            None => return None,
        };
        Some(ApiError::new(
            Code::ArchiveFailed,
            format!("Replies wait for the archive. {reason}"),
        ))
    }

    fn is_needed(&self, node: &Node) -> bool {
        node.is_leader() || !self.held.is_empty()
    }

    fn head(&self) -> Option<&Head> {
        self.last.as_ref()?.head.as_ref()
    }

    fn is_shut_out(&self, node: &Node) -> bool {
        let content = self.head().and_then(|head| head.content.as_ref());
        content
            .is_some_and(|content| content.cluster != self.cluster || node.id() < content.first_id)
    }

    fn usable(&self, node: &Node) -> Option<&Content> {
        let last = self
            .last
            .as_ref()
            .filter(|last| !last.is_damaged && !self.is_shut_out(node))?;
        last.head.as_ref()?.content.as_ref()
    }

    /// The change that the archive needs, if this node can make it.
    fn swap(&self, node: &Node) -> Option<Swap> {
        let last = self.last.as_ref().filter(|_| !self.is_shut_out(node))?;
        let Some(head) = last.head.as_ref().filter(|_| !last.is_damaged) else {
            let head = Head {
                fill: (node.id(), self.epoch, self.requests),
                content: None,
            };
            return node.is_leader().then(|| Swap {
                expected: last.head.clone(),
                head,
                batch: None,
                last_entry: None,
            });
        };
        let Some(content) = &head.content else {
            self.proposal
                .as_ref()
                .filter(|proposal| proposal.is_applied && proposal.head == *head)?;
            return self.write_snapshot(node, head);
        };
        let has_new_snapshot = node.is_leader()
            && node.snapshot().0 > content.snapshot_index.max(self.refused_snapshot);
        if self.is_ahead {
            let last_id = node
                .membership()
                .members()
                .into_iter()
                .fold(node.id(), u64::max);
            Some(head.shut_out(content, last_id + 1, content.voters.len() as u64))
        } else if node.applied() < content.last_index {
            None
        } else if has_new_snapshot
            || is_too_long(node, content)
            || node.log().first() > content.last_index + 1
        {
            self.write_snapshot(node, head)
        } else {
            self.append(node, head, content)
        }
    }

    fn write_snapshot(&self, node: &Node, head: &Head) -> Option<Swap> {
        let (index, membership) = (node.applied(), node.membership());
        let term = node.log().term_at(index);
        let term = term.filter(|_| node.fits_into_snapshot())?;
        let bytes = snapshot::encode(
            self.cluster,
            (index, term),
            membership.clone(),
            node.store(),
        );
        let content = Content {
            cluster: self.cluster,
            first_id: head
                .content
                .as_ref()
                .map_or(self.first_id, |content| content.first_id),
            voters: membership.voters,
            snapshot_index: index,
            last_index: index,
            last_seq: 1,
            bytes: bytes.len() as u64,
            leader: node.leader(),
            term: node.term(),
        };
        let batch = self.batches(index, term).snapshot((index, term), bytes);
        Some(Swap {
            expected: Some(head.clone()),
            head: head.with(content),
            batch: Some(batch),
            last_entry: Some((index, term)),
        })
    }

    fn append(&self, node: &Node, head: &Head, before: &Content) -> Option<Swap> {
        let new = node
            .log()
            .iter_from(before.last_index + 1)
            .take_while(|entry| entry.index <= node.applied());
        let entries = Vec::from_iter(new.cloned().map(LogEntry::from));
        let term = entries.last()?.term;
        let batch = self
            .batches(node.applied(), term)
            .entries(before.last_seq + 1, entries);
        let content = Content {
            voters: node.membership().voters,
            last_index: node.applied(),
            last_seq: batch.seq,
            bytes: before.bytes + batch.record.len() as u64,
            leader: node.leader(),
            term: node.term(),
            ..*before
        };
        Some(Swap {
            expected: Some(head.clone()),
            head: head.with(content),
            batch: Some(batch),
            last_entry: Some((node.applied(), term)),
        })
    }

    fn batches(&self, commit: u64, term: u64) -> Batches {
        Batches {
            cluster: self.cluster,
            node: ARCHIVE,
            term,
            commit,
        }
    }
}

/// Whether the archive's entries would no longer fit into the one record in which a restore writes them to a node's disk.
fn is_too_long(node: &Node, content: &Content) -> bool {
    let new = node.log().iter_from(content.last_index + 1);
    let bytes = content.bytes + new.map(log::cost).sum::<u64>();
    bytes > Kind::Record.payload_max() as u64
}

fn reply_bytes(reply: &Reply) -> usize {
    size_of::<Reply>()
        + match &reply.answer {
            Answer::Value(Some(value)) => value.len(),
            Answer::Page(page) => size_of_val(&page.rows[..]) + page.bytes(),
            _ => 0,
        }
}

#[cfg(test)]
mod tests {
    use tabraft::node::{Config, Limits};
    use tabraft::wal::{self, Tables};
    use tabraft::wire::Membership;

    use super::*;

    #[test]
    fn replies_that_wait_are_limited() {
        let mut disk = Tables::default();
        disk.write(&wal::bootstrap(7, 1, Membership::of_voters([1])));
        let config = Config {
            cluster: 7,
            id: 1,
            epoch: 1,
            seed: 1,
            shared_store: false,
            limits: Limits::default(),
        };
        let node = Node::new(config, wal::replay(7, 1, &disk).unwrap()).unwrap();
        let (mut archiver, answer) = (
            Archiver::new(7, 1, 1),
            Answer::Value(Some(vec![0; 1 << 20].into())),
        );
        for id in 0..100 {
            let body = Body::Replies {
                leader: 1,
                replies: vec![Reply {
                    id,
                    answer: answer.clone(),
                }],
            };
            assert_eq!(
                archiver.filter(
                    &node,
                    Output::Send {
                        to: Address::Client(9),
                        body
                    }
                ),
                None
            );
        }
        assert_eq!(archiver.held.len(), 32);
    }
}
