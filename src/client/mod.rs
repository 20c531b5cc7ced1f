//! The client of a cluster, as a state machine. It sends each call to a node and retries it until
//! it is answered or its time is up. A write is applied at most once, however often it is sent.
//!
//! Every page runs one, and so do the [simulated clients](crate::sim::client). Like a
//! [`Node`](crate::node::Node), it has no clock and no network. Its host must:
//!
//! 1. Name the cluster's nodes with [`Client::set_members`], so that the client can find the leader.
//!    A host that watches the nodes itself, as a page does, may pass [`Input::Target`] instead.
//! 2. Pass each [`Input`] to [`Client::handle`], with the time in milliseconds. Any clock that never
//!    goes back will do.
//! 3. Carry out all [`Output`]s of [`Client::poll`] after that.
//! 4. Pass [`Input::Flush`] soon after any other input, if [`Client::has_queued`]. Calls wait for it,
//!    so that they share an envelope.
//! 5. Pass [`Input::Tick`] every 25 to 50 ms, unless [`Client::is_idle`].
//!
//! The [crate's first page](crate) has a complete host.
//!
//! # A write whose leader dies
//!
//! When a write is first sent, it gets the client's session and the next sequence number
//! (`session.rs`). If the leader dies now, the client can't know whether the write was committed.
//! It sends the same request to the next leader as soon as it learns of one (`discovery.rs`), and
//! whenever the retry timer expires (`timer.rs`). If the first attempt was committed, the nodes
//! recognize the sequence number and return its result (Raft thesis, section 6.3). If no answer
//! comes before the deadline, the call ends with [`Error::Timeout`]: its outcome is unknown.
//!
//! `send.rs` sends and retries requests, `receive.rs` handles replies and timeouts, and `window.rs`
//! limits how much is in flight.

mod discovery;
mod receive;
mod send;
mod session;
#[cfg(test)]
mod tests;
mod timer;
mod window;

use std::collections::{BTreeMap, VecDeque};
use std::fmt;

use self::discovery::Discovery;
use self::session::Session;
use self::timer::RetryTimer;
use self::window::Window;
use crate::kv::{Op, Refusal};
use crate::wire::{Answer, Ask, ClientId, ClusterId, Envelope, NodeId, Read, Role};

/// What goes into a client.
#[derive(Clone, Debug)]
pub enum Input {
    /// Queues a call. It ends with exactly one [`Output::Done`].
    Call(Call),
    /// Sends the queued calls that fit into the window.
    Flush,
    /// An envelope has arrived in the client's inbox.
    Receive(Envelope),
    /// The best node to ask, from a host that doesn't call [`Client::set_members`]. If it is a new
    /// leader or candidate, all requests are retried at once.
    Target(Target),
    /// Retries the requests that are due, and ends the calls whose time is up.
    Tick,
    /// Ends all calls with [`Error::Cancelled`]. Later writes get a new session.
    Cancel,
}

/// What comes out of a client.
#[derive(Clone, Debug, PartialEq)]
pub enum Output {
    /// Send this to the node's inbox. It may be lost, delayed or duplicated.
    Send { to: NodeId, envelope: Envelope },
    /// The call with this [`Call::id`] has ended. A node's refusal is an [`Error::Refused`], never an [`Answer::Refused`].
    Done {
        call: u64,
        result: Result<Answer, Error>,
    },
}

/// One read or write of the client's user.
#[derive(Clone, Debug)]
pub struct Call {
    /// Chosen by the caller, to recognize the result. Later calls have larger ones.
    pub id: u64,
    pub operation: Operation,
    /// The only node to ask. `None` for the leader.
    pub node: Option<NodeId>,
    /// When to give up: a time on the clock of [`Client::handle`], not a duration.
    pub deadline_ms: f64,
}

/// What a call does.
#[derive(Clone, Debug)]
pub enum Operation {
    /// A put, delete or compare-and-swap. Its answer is [`Answer::Applied`].
    Write(Op),
    /// Anything that needs no session. It may be carried out more than once. To read a key, use
    /// [`Ask::Get`], whose answer is [`Answer::Value`].
    Other(Ask),
}

/// The best node to ask.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Target {
    #[default]
    Nobody,
    /// It may forward requests, though perhaps only to a leader that is gone.
    Any(NodeId),
    /// If it replaces a dead leader, it holds writes until it leads.
    Candidate(NodeId),
    Leader(NodeId),
}

/// How often a write is sent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Writes {
    /// Until it is answered or its time is up.
    #[default]
    Retried,
    /// Once, as soon as there is a leader. The session is opened in advance.
    Once,
    /// Once, and without a session, so that the log has only commands. The network must not duplicate it.
    OnceWithoutSession,
}

/// Why a call has no answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Error {
    /// It was sent, but not answered in time. A write may still take effect.
    Timeout(RequestKind),
    /// The nodes have dropped the session. The write may have been applied before that. Later writes get
    /// a new session.
    SessionExpired,
    /// The host gave the call up. If it had been sent, its outcome is unknown.
    Cancelled,
    /// A node has refused it.
    Refused(Refusal),
    /// Not sent: no node could be asked in time.
    NoLeader,
    /// Not sent: this leader didn't open a session in time.
    NoSession(NodeId),
    /// Not sent: earlier requests filled the window until its time was up.
    SendWindowFull,
    /// The write has no effect, because it would take the cluster beyond [its limit](crate::node::capacity::DATA_BYTES_MAX).
    ClusterFull,
    /// A write that is sent once was returned by `node`, which names this `leader`, or 0. If the node led when it got
    /// the write, that may still take effect.
    Redirected { node: NodeId, leader: NodeId },
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the call {}", crate::words::failure(self))
    }
}

impl std::error::Error for Error {}

/// Only calls of the same kind wait for one another, because writes without a quorum must not hold
/// up stale reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestKind {
    Write,
    LinearizableRead,
    StaleRead,
    /// Small, rare requests: sessions, statuses and changes of members.
    Control,
}

/// Counts of a client's requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Counts {
    pub in_flight: u64,
    pub queued: u64,
    /// How often a request was sent again since the beginning.
    pub retries: u64,
    /// How many sessions were opened.
    pub sessions: u64,
}

/// Reads from and writes to one cluster. The [module](self) lists what its host must do.
pub struct Client {
    cluster: ClusterId,
    id: ClientId,
    target: Target,
    discovery: Discovery,
    writes: Writes,
    /// Calls that haven't been sent yet, for each kind.
    queues: [VecDeque<Call>; RequestKind::ALL.len()],
    /// Requests that have no answer yet, by their id.
    in_flight: BTreeMap<u64, InFlight>,
    next_request: u64,
    session: Session,
    window: Window,
    timer: RetryTimer,
    retries: u64,
    outputs: VecDeque<Output>,
}

#[derive(Clone, Copy)]
enum Purpose {
    Call(u64),
    OpenSession,
}

struct InFlight {
    purpose: Purpose,
    ask: Ask,
    pinned_node: Option<NodeId>,
    deadline_ms: f64,
    kind: RequestKind,
    /// Its share of the window.
    bytes: usize,
    attempts: u32,
    is_sent_once: bool,
    first_sent_ms: f64,
    retry_at_ms: f64,
    /// Whether the next retry means that a reply is overdue, which slows the timer down.
    retry_is_timeout: bool,
    /// The candidate that got the last attempt. It keeps writes until it leads.
    sent_to_candidate: Option<NodeId>,
}

impl Client {
    /// Nodes reply to [`Address::Client`](crate::wire::Address::Client) with this `id`. Give each client
    /// a new one, also after a restart, so that it never gets another's replies.
    ///
    /// `window_bytes` limits the keys and values in flight, separately for writes, linearizable reads and stale
    /// reads. One request may be larger. Pages use 8 MiB.
    pub fn new(cluster: ClusterId, id: ClientId, window_bytes: usize) -> Self {
        Self {
            cluster,
            id,
            target: Target::Nobody,
            discovery: Discovery::default(),
            writes: Writes::default(),
            queues: Default::default(),
            in_flight: BTreeMap::new(),
            next_request: 1,
            session: Session::default(),
            window: Window::new(window_bytes),
            timer: RetryTimer::default(),
            retries: 0,
            outputs: VecDeque::new(),
        }
    }

    /// Applies to the writes that haven't been sent yet.
    pub fn set_writes(&mut self, writes: Writes) {
        self.writes = writes;
    }

    /// Takes an input at this time. Call [`Client::poll`] afterwards.
    pub fn handle(&mut self, now_ms: f64, input: Input) {
        match input {
            Input::Call(call) => self.queues[call.operation.kind() as usize].push_back(call),
            Input::Flush => self.flush(now_ms),
            Input::Receive(envelope) => self.on_envelope(now_ms, envelope),
            Input::Target(target) => {
                self.on_target(now_ms, target);
                self.open_session_early(now_ms);
            }
            Input::Tick => {
                self.end_calls(now_ms, None);
                self.retry_due(now_ms);
            }
            Input::Cancel => {
                self.end_calls(f64::INFINITY, Some(Error::Cancelled));
                self.session.close();
            }
        }
        self.probe_if_due(now_ms);
        self.assert_invariants();
    }

    /// Checks that the window and the session wait only for requests that are in flight. Otherwise
    /// later calls could wait forever.
    fn assert_invariants(&self) {
        let requests = |kind| self.window.requests(kind);
        debug_assert_eq!(
            self.in_flight.len(),
            RequestKind::ALL.into_iter().map(requests).sum::<usize>()
        );
        debug_assert!(requests(RequestKind::Write) <= window::REQUESTS_MAX);
        debug_assert!(!self.session.is_opening() || requests(RequestKind::Control) > 0);
        debug_assert!(!self.session.has_open_writes() || requests(RequestKind::Write) > 0);
    }

    /// The next thing that the host must do.
    pub fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    /// Whether [`Input::Flush`] may have something to send.
    pub fn has_queued(&self) -> bool {
        self.queues.iter().any(|queue| !queue.is_empty())
    }

    /// The node that gets the next call.
    pub fn target(&self) -> Target {
        self.target
    }

    /// The session and the sequence number of a write, which identify it in the nodes' logs. `None` before the call has been sent,
    /// and after it has ended.
    pub fn session_and_seq(&self, call: u64) -> Option<(u64, u64)> {
        let mut requests = self.in_flight.values();
        requests.find_map(|request| match (request.purpose, &request.ask) {
            (Purpose::Call(id), Ask::Write { session, seq, .. }) if id == call => {
                Some((*session, *seq))
            }
            _ => None,
        })
    }

    /// The `answered_below` that the next write of this session would carry: all calls with a lower sequence number have
    /// ended. It is 0 if the client no longer uses the session.
    pub fn answered_below(&self, session: u64) -> u64 {
        self.session.finished_below(session)
    }

    /// Whether nothing is queued or in flight.
    pub fn is_idle(&self) -> bool {
        self.in_flight.is_empty() && !self.has_queued()
    }

    pub fn counts(&self) -> Counts {
        Counts {
            in_flight: self.in_flight.len() as u64,
            queued: self.queues.iter().map(|queue| queue.len() as u64).sum(),
            retries: self.retries,
            sessions: self.session.opened,
        }
    }
}

impl Target {
    /// Chooses among the nodes that respond, each with its role and term: the leader of the highest
    /// term, otherwise such a candidate, otherwise the first.
    pub fn choose(nodes: &[(NodeId, Role, u64)]) -> Self {
        let newest = |wanted| {
            let nodes = nodes.iter().filter(|(_, role, _)| *role == wanted);
            nodes.max_by_key(|(_, _, term)| term).map(|(id, ..)| *id)
        };
        match (newest(Role::Leader), newest(Role::Candidate), nodes.first()) {
            (Some(id), ..) => Self::Leader(id),
            (_, Some(id), _) => Self::Candidate(id),
            (.., Some((id, ..))) => Self::Any(*id),
            _ => Self::Nobody,
        }
    }

    pub fn id(self) -> Option<NodeId> {
        match self {
            Self::Nobody => None,
            Self::Any(id) | Self::Candidate(id) | Self::Leader(id) => Some(id),
        }
    }
}

impl RequestKind {
    const ALL: [Self; 4] = [
        Self::Write,
        Self::LinearizableRead,
        Self::StaleRead,
        Self::Control,
    ];
}

impl Operation {
    fn kind(&self) -> RequestKind {
        match self {
            Self::Write(_) => RequestKind::Write,
            Self::Other(ask) => match ask.read() {
                Some(Read::Linearizable) => RequestKind::LinearizableRead,
                Some(Read::Stale) => RequestKind::StaleRead,
                None => RequestKind::Control,
            },
        }
    }
}
