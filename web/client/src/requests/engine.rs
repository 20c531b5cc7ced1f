//! This tab's unanswered requests: their session, their window and their retries.
//!
//! A write keeps its session and sequence number in every attempt, so that it is applied once. Unanswered
//! requests are sent again when the leader changes, or after a while.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::rc::Weak;

use gloo_timers::callback::Interval;
use tabraft::kv::Refusal;
use tabraft::wire::{Address, Answer, Ask, Body, Envelope, Reply, Request};
use wasm_bindgen::JsValue;

use super::capacity;
use super::in_flight::{InFlight, Lane, WINDOW};
use super::pending::{Pending, What, size};
use browser::channel::Channel;
use browser::clock::cluster_ms;
use model::names;
use model::{ApiError, Code, Traffic};

/// The maximum size of the keys and values in one envelope, in bytes. A single request may be larger.
const ENVELOPE_BYTES_MAX: usize = 1 << 20;
/// How long to wait before retrying a request that a node returned, in milliseconds.
const RETRY_MS: f64 = 20.0;

/// Says which node to ask. The engine knows nothing else about the cluster.
pub trait Directory {
    fn request_target(&self) -> RequestTarget;
}

/// The best node to ask right now.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum RequestTarget {
    #[default]
    Nobody,
    /// A node that may forward requests, though perhaps only to a leader that is gone.
    Any(u64),
    /// It is campaigning. If it replaces a dead leader, it holds writes until it leads.
    Candidate(u64),
    Leader(u64),
}

impl RequestTarget {
    fn id(self) -> Option<u64> {
        match self {
            Self::Nobody => None,
            Self::Any(id) | Self::Candidate(id) | Self::Leader(id) => Some(id),
        }
    }
}

enum Session {
    None,
    Opening,
    Open { id: u64, next_seq: u64 },
}

pub(crate) struct Engine {
    cluster: String,
    pub(crate) identity: u64,
    client: u64,
    directory: Weak<dyn Directory>,
    next_id: u64,
    pub(crate) pending: BTreeMap<u64, Pending>,
    /// Requests to send in the next flush, regardless of what is in flight.
    outbox: VecDeque<u64>,
    /// Requests that haven't been sent yet, in order, for each lane.
    waiting: [VecDeque<u64>; Lane::ALL.len()],
    in_flight: InFlight,
    /// The size of the cluster's data, as its leader last reported it.
    pub(crate) data_bytes: u64,
    /// How many requests were sent again, and how many sessions were opened.
    repeated: u64,
    sessions: u64,
    session: Session,
    /// Sequence numbers of this session that were assigned but not answered yet.
    outstanding: BTreeSet<u64>,
    /// Open only while there are unanswered requests, because each gets what others send to the node.
    channels: BTreeMap<u64, Channel>,
    pub(crate) sweep: Option<Interval>,
}

impl Engine {
    pub(crate) fn new(
        cluster: &str,
        identity: u64,
        client: u64,
        directory: Weak<dyn Directory>,
        flight_bytes_max: usize,
    ) -> Self {
        Self {
            cluster: cluster.into(),
            identity,
            client,
            directory,
            next_id: 1,
            pending: BTreeMap::new(),
            outbox: VecDeque::new(),
            waiting: Default::default(),
            in_flight: InFlight::new(flight_bytes_max),
            data_bytes: 0,
            repeated: 0,
            sessions: 0,
            session: Session::None,
            outstanding: BTreeSet::new(),
            channels: BTreeMap::new(),
            sweep: None,
        }
    }

    pub(crate) fn add(&mut self, pending: Pending) -> u64 {
        let id = self.next_id;
        self.next_id += 1;
        match pending.lane() {
            Some(lane) => self.waiting[lane as usize].push_back(id),
            None => self.outbox.push_back(id),
        }
        self.pending.insert(id, pending);
        id
    }

    /// Whether a flush may have something to send.
    pub(crate) fn has_work(&self) -> bool {
        !self.outbox.is_empty() || self.waiting.iter().any(|lane| !lane.is_empty())
    }

    pub(crate) fn traffic(&self) -> Traffic {
        let under_way = self.pending.values().filter(|it| it.attempts > 0).count();
        Traffic {
            under_way: under_way as u64,
            waiting: (self.pending.len() - under_way) as u64,
            repeated: self.repeated,
            sessions: self.sessions,
        }
    }

    /// Sends everything that is due, and as many waiting requests as there is room for.
    pub(crate) fn flush(&mut self, now: f64) {
        let Some(directory) = self.directory.upgrade() else {
            return;
        };
        let request_target = directory.request_target();
        let mut batches: BTreeMap<u64, Vec<Request>> = BTreeMap::new();
        for lane in Lane::ALL {
            while let Some(&id) = self.waiting[lane as usize].front() {
                if let Some(pending) = self.pending.get(&id) {
                    let bytes = self.in_flight.cost(lane, pending.what.bytes());
                    if !self.in_flight.has_room(lane, bytes) {
                        break;
                    }
                    if let What::Write(op) = &pending.what
                        && let Err(full) = capacity::check(op, self.data_bytes)
                    {
                        self.waiting[lane as usize].pop_front();
                        self.finish(id, Err(full));
                        continue;
                    }
                    let Some((to, request)) = self.prepare(id, request_target, now) else {
                        break;
                    };
                    batches.entry(to).or_default().push(request);
                    self.in_flight.begin(lane, bytes);
                    if let Some(pending) = self.pending.get_mut(&id) {
                        pending.flies = Some((lane, bytes));
                        pending.sent_ms = now;
                    }
                }
                self.waiting[lane as usize].pop_front();
            }
        }
        // This comes last because a write may just have requested a session.
        while let Some(id) = self.outbox.pop_front() {
            // It may have been answered already, or sent in this flush.
            if self.pending.get(&id).is_none_or(|it| it.due_ms > now) {
                continue;
            }
            match self.prepare(id, request_target, now) {
                Some((to, request)) => batches.entry(to).or_default().push(request),
                None => self.postpone(id, now + RETRY_MS),
            }
        }
        for (to, requests) in batches {
            self.send(to, requests);
        }
    }

    /// The request and the node to send it to. `None` if no node can be asked, or if the request must
    /// wait for a session or for its window.
    fn prepare(
        &mut self,
        id: u64,
        request_target: RequestTarget,
        now: f64,
    ) -> Option<(u64, Request)> {
        let to = self.pending.get(&id)?.target.or(request_target.id())?;
        let ask = self.ask_of(id, now)?;
        let resend_ms = self.in_flight.resend_ms();
        let pending = self.pending.get_mut(&id)?;
        if std::mem::replace(&mut pending.awaits, true) {
            self.in_flight.note_silence(now);
        }
        self.repeated += u64::from(pending.attempts > 0);
        let backoff = f64::from(pending.attempts.min(4) + 1);
        pending.attempts += 1;
        pending.kept_by = Some(to).filter(|_| request_target == RequestTarget::Candidate(to));
        pending.due_ms = now + resend_ms * backoff;
        Some((to, Request { id, ask }))
    }

    fn postpone(&mut self, id: u64, due_ms: f64) {
        if let Some(pending) = self.pending.get_mut(&id) {
            pending.due_ms = due_ms;
        }
    }

    fn given_back(&mut self, id: u64, due_ms: f64) {
        if let Some(pending) = self.pending.get_mut(&id) {
            pending.awaits = false;
            pending.due_ms = due_ms;
        }
    }

    /// What to ask. `None` if a write must wait for a session or for its window.
    fn ask_of(&mut self, id: u64, now: f64) -> Option<Ask> {
        let first_outstanding = self.outstanding.first().copied();
        let pending = self.pending.get_mut(&id)?;
        let op = match &pending.what {
            What::Other(ask) => return Some(ask.clone()),
            What::Write(op) => op.clone(),
        };
        match &mut self.session {
            Session::Open { id, next_seq } => {
                let (session, seq) = match pending.place {
                    Some(place) => place,
                    None if *next_seq >= first_outstanding.unwrap_or(*next_seq) + WINDOW => {
                        return None;
                    }
                    None => {
                        let place = (*id, *next_seq);
                        pending.place = Some(place);
                        self.outstanding.insert(*next_seq);
                        *next_seq += 1;
                        place
                    }
                };
                let answered_below = match self.outstanding.first() {
                    Some(first) if session == *id => *first,
                    // The session was abandoned, so nothing new is reported about its answers.
                    _ => 0,
                };
                Some(Ask::Write {
                    session,
                    seq,
                    answered_below,
                    op,
                })
            }
            Session::Opening => None,
            Session::None => {
                self.session = Session::Opening;
                let open = What::Other(Ask::OpenSession);
                self.add(Pending::new(open, None, f64::INFINITY, now));
                None
            }
        }
    }

    fn send(&mut self, to: u64, requests: Vec<Request>) {
        let mut rest = requests.into_iter().peekable();
        while rest.peek().is_some() {
            let mut bytes = 0;
            let mut requests = Vec::new();
            while let Some(request) = rest.next_if(|request| {
                let fits = bytes == 0 || bytes + size(&request.ask) <= ENVELOPE_BYTES_MAX;
                bytes += size(&request.ask);
                fits
            }) {
                requests.push(request);
            }
            let envelope = Envelope {
                cluster: self.identity,
                from: Address::Client(self.client),
                body: Body::Requests(requests),
            };
            if let Err(error) = self.post(to, &envelope.encode()) {
                // Lost. It is sent again when it is due.
                web_sys::console::warn_2(&"tabraft: could not send requests:".into(), &error);
            }
        }
    }

    fn post(&mut self, to: u64, bytes: &[u8]) -> Result<(), JsValue> {
        if !self.channels.contains_key(&to) {
            let channel = Channel::sender(&names::node_channel(&self.cluster, to))?;
            self.channels.insert(to, channel);
        }
        match self.channels.get(&to) {
            Some(channel) => channel.send_bytes(bytes),
            None => Ok(()),
        }
    }

    pub(crate) fn on_reply(&mut self, reply: Reply) {
        let now = cluster_ms();
        match reply.answer {
            Answer::Retry => self.given_back(reply.id, now + RETRY_MS),
            Answer::Refused(Refusal::Busy | Refusal::WindowFull) => {
                self.given_back(reply.id, now + 2.0 * RETRY_MS);
            }
            Answer::Refused(Refusal::SessionExpired) => self.on_expired(reply.id, now),
            Answer::Refused(refusal) => self.finish(reply.id, Err(refusal.into())),
            Answer::Applied(applied) if self.is_session_opening(reply.id) => {
                self.pending.remove(&reply.id);
                // If this is a second answer to a repeated request, its session stays unused.
                if matches!(self.session, Session::Opening) {
                    self.sessions += 1;
                    self.session = Session::Open {
                        id: applied.index,
                        next_seq: 1,
                    };
                    self.outstanding.clear();
                }
            }
            answer => {
                self.learn(reply.id, &answer, now);
                self.finish(reply.id, Ok(answer));
            }
        }
    }

    /// Learns how long answers take and how large they are.
    fn learn(&mut self, id: u64, answer: &Answer, now: f64) {
        let Some(pending) = self.pending.get(&id).filter(|it| it.flies.is_some()) else {
            return;
        };
        if pending.attempts == 1 {
            self.in_flight.note_ms(now - pending.sent_ms);
        }
        if let Answer::Value(value) = answer {
            let bytes = value.as_ref().map_or(0, |value| value.len());
            self.in_flight.note_bytes(bytes);
        }
    }

    fn is_session_opening(&self, id: u64) -> bool {
        let pending = self.pending.get(&id);
        pending.is_some_and(|p| matches!(p.what, What::Other(Ask::OpenSession)))
    }

    /// The nodes have forgotten this tab's session. A write that was sent only once was not applied and
    /// can be sent in a new session. If it was sent more often, an earlier attempt may have been applied.
    fn on_expired(&mut self, id: u64, now: f64) {
        let Some(pending) = self.pending.get_mut(&id) else {
            return;
        };
        let once = pending.attempts <= 1;
        let expired = pending.place.take().map(|(session, _)| session);
        if matches!(self.session, Session::Open { id, .. } if Some(id) == expired) {
            self.session = Session::None;
        }
        if once {
            // The attempt did add an entry to the log, even though it was refused.
            self.repeated += 1;
            pending.attempts = 0;
            pending.awaits = false;
            pending.due_ms = now;
        } else {
            let error = ApiError::new(
                Code::SessionExpired,
                "The cluster has forgotten this tab's session. Whether the write took effect is \
                 unknown.",
            );
            self.finish(id, Err(error));
        }
    }

    fn finish(&mut self, id: u64, result: Result<Answer, ApiError>) {
        let Some(pending) = self.pending.remove(&id) else {
            return;
        };
        if let Some((lane, bytes)) = pending.flies {
            self.in_flight.end(lane, bytes);
        }
        if let (Some((session, seq)), Session::Open { id, .. }) = (pending.place, &self.session)
            && session == *id
        {
            self.outstanding.remove(&seq);
        }
        if let Some(answer) = pending.answer {
            // The caller may have given up.
            drop(answer.send(result));
        }
    }

    /// Fails all requests and forgets the session.
    pub(crate) fn abandon(&mut self, error: &ApiError) {
        let all: Vec<u64> = self.pending.keys().copied().collect();
        for id in all {
            self.finish(id, Err(error.clone()));
        }
        self.session = Session::None;
        self.outstanding.clear();
    }

    /// Resends everything, except what the candidate `but_for` holds.
    pub(crate) fn send_all_again(&mut self, but_for: Option<u64>) {
        let now = cluster_ms();
        for (id, pending) in &mut self.pending {
            let kept = but_for.is_some() && pending.kept_by == but_for;
            if pending.target.is_none() && pending.attempts > 0 && !kept {
                pending.awaits = false;
                pending.due_ms = now;
                self.outbox.push_back(*id);
            }
        }
    }

    /// Gives up requests past their deadline and resends those that are due. Returns whether none are left.
    pub(crate) fn sweep(&mut self, now: f64) -> bool {
        let mut late = Vec::new();
        for (id, pending) in &self.pending {
            let was_sent = pending.flies.is_some() || pending.lane().is_none();
            if now >= pending.deadline_ms {
                late.push((*id, self.given_up(pending)));
            } else if now >= pending.due_ms && was_sent {
                self.outbox.push_back(*id);
            }
        }
        for (id, error) in late {
            self.finish(id, Err(error));
        }
        if self.pending.is_empty() {
            self.channels.clear();
        }
        self.pending.is_empty()
    }

    /// The leader that was asked for a session but hasn't answered.
    fn session_from(&self) -> Option<u64> {
        let opens = |it: &Pending| matches!(it.what, What::Other(Ask::OpenSession)) && it.awaits;
        match self.directory.upgrade()?.request_target() {
            RequestTarget::Leader(id) if self.pending.values().any(opens) => Some(id),
            _ => None,
        }
    }

    /// The error for a request whose time is up.
    fn given_up(&self, pending: &Pending) -> ApiError {
        let bytes = pending.what.bytes();
        let busy = |lane| {
            let bytes = self.in_flight.cost(lane, bytes);
            !self.in_flight.has_room(lane, bytes)
        };
        if pending.attempts > 0 {
            let words = match pending.lane() {
                Some(Lane::Writes) => {
                    "No answer in time. Whether the write took effect is unknown."
                }
                Some(Lane::Linearizable) => {
                    "No answer in time. A linearizable read needs a leader that reaches a majority."
                }
                Some(Lane::Stale) | None => "No answer in time.",
            };
            ApiError::new(Code::Timeout, words)
        } else if pending.lane().is_some_and(busy) {
            ApiError::new(
                Code::Busy,
                "Earlier requests of this tab were not answered in time to make room for this one. \
                 Nothing was sent.",
            )
        } else if let Some(leader) = self.session_from() {
            ApiError::new(
                Code::Busy,
                format!(
                    "Node {leader} leads, but did not open a session for this tab in time: a \
                     majority has slow disks or slow links. The write was not sent."
                ),
            )
        } else {
            ApiError::new(
                Code::NoLeader,
                "No node could be asked in time: none is running, or none knows a leader. Nothing \
                 was sent.",
            )
        }
    }
}
