//! The hosts, the network and the clock of one run.

use std::cell::{RefCell, RefMut};
use std::collections::BTreeMap;
use std::rc::Rc;

use model::ApiError;
use model::archive::{Archiver, Request, Response, remains};
use model::cluster::state::{ArchiveRecord, ClusterRecord};
use tabraft::client::{self, Target};
use tabraft::kv::{Applied, Outcome};
use tabraft::node::{Config, Input, Limits, Node, Output, Rules};
use tabraft::wal::{self, WriteBatch};
use tabraft::wire::{Address, Answer, Body, Envelope, LogEntry, Membership, Reply};

use crate::clients::{self, Clients};
use crate::databases::{Databases, Shared};
use crate::faults::Restoring;
use crate::members::Operator;
use crate::{Bug, Counts};

pub const CLUSTER: u64 = 7;
const TICK_MS: u64 = 50;
/// Calls and faults end after the first time. The cluster must have settled by the second.
pub const FAULTS_MS: u64 = 8_000;
const SETTLED_MS: u64 = 60_000;

pub struct Host {
    pub node: Node,
    pub archiver: Archiver,
    epoch: u64,
    /// It handles nothing before this time.
    pub frozen_until_ms: u64,
}

pub enum Event {
    Tick,
    Fault,
    Restore(Restoring),
    Deliver(Address, Envelope),
    /// These have the node and the epoch of their host. A transaction can outlive it.
    Write(u64, u64, WriteBatch),
    Transact(u64, u64, Request),
    Respond(u64, u64, Result<Response, ApiError>),
}

pub struct World {
    pub random: fastrand::Rng,
    pub now_ms: u64,
    agenda: BTreeMap<(u64, u64), Event>,
    /// Numbers events and epochs.
    last_number: u64,
    pub shared: Shared,
    pub hosts: BTreeMap<u64, Host>,
    pub clients: Clients,
    /// The node whose links are cut, and until when.
    pub cut: (u64, u64),
    pub highest_term: u64,
    /// Whether a fault has hit the archive since it was last filled.
    pub is_archive_hit: bool,
    pub operator: Operator,
    /// Whether a node was added since the last restore.
    pub has_grown: bool,
    rules: Rules,
    pub limits: Limits,
    /// When calls and faults end.
    pub faults_ms: u64,
    pub counts: Counts,
    failure: Option<String>,
}

impl World {
    pub fn new(seed: u64, bug: Option<Bug>) -> Self {
        let mut random = fastrand::Rng::with_seed(seed);
        let size = random.choice([1, 2, 2, 2, 3, 3, 5]).unwrap();
        let record = ClusterRecord {
            archive: Some(ArchiveRecord::new(1)),
            complete: true,
            ..ClusterRecord::new(CLUSTER, size, false)
        };
        let mut databases = Databases {
            record,
            bug,
            ..Databases::default()
        };
        for id in 1..=size {
            let batch =
                wal::bootstrap(CLUSTER, id, Membership::of_voters(Vec::from_iter(1..=size)));
            databases.disks.entry(id).or_default().write(&batch);
        }
        Self {
            // With the paper's rules, a deposed leader doesn't step down by itself.
            rules: if random.bool() {
                Rules::PAPER
            } else {
                Rules::default()
            },
            limits: Limits {
                snapshot_entries: random.u64(3..80),
                catchup_entries: random.u64(..8),
                ..Limits::default()
            },
            random,
            now_ms: 0,
            faults_ms: FAULTS_MS,
            agenda: BTreeMap::from([((0, 0), Event::Tick)]),
            last_number: 0,
            shared: Shared(Rc::new(RefCell::new(databases))),
            hosts: BTreeMap::new(),
            clients: Clients::new(),
            cut: (0, 0),
            operator: Operator::default(),
            has_grown: false,
            highest_term: 0,
            is_archive_hit: true,
            counts: Counts::new(),
            failure: None,
        }
    }

    /// Lets time pass, without random faults. Clients go on making calls.
    pub fn run_for(&mut self, ms: u64) {
        let end_ms = self.now_ms + ms;
        while self.now_ms < end_ms
            && let Some(((at_ms, _), event)) = self.agenda.pop_first()
        {
            (self.now_ms, self.databases().now_ms) = (at_ms, at_ms);
            self.handle(event);
        }
        assert_eq!(self.failure, None);
    }

    pub fn run(mut self) -> Result<Counts, String> {
        self.schedule(1_500, Event::Fault);
        while let Some(((at_ms, _), event)) = self.agenda.pop_first() {
            (self.now_ms, self.databases().now_ms) = (at_ms, at_ms);
            let may_end = matches!(event, Event::Tick) && !self.has_faults();
            self.handle(event);
            if let Some(failure) = self.failure {
                return Err(failure);
            } else if self.counts.contains_key("found ahead") {
                return Err(
                    "archive: it counts as ahead, but no disk has lost its last records".into(),
                );
            } else if may_end && self.counts.contains_key("loss reported") {
                self.clients.check()?;
                break;
            } else if may_end && let Some(leader) = self.settled_leader() {
                let archived = remains(CLUSTER, self.databases().archive.clone())
                    .map(|snapshot| snapshot.store.image());
                if self.clients.check()? != leader.store().scan("", usize::MAX)
                    || archived != Some(leader.store().image())
                {
                    return Err("state: the log, the leader and the archive differ".into());
                }
                break;
            } else if at_ms > SETTLED_MS {
                let nodes = Vec::from_iter(self.hosts.values().map(|Host { node, .. }| {
                    (
                        node.id(),
                        node.role(),
                        node.term(),
                        node.applied(),
                        node.log().last(),
                    )
                }));
                return Err(format!(
                    "progress: not settled, with {nodes:?}, {:?} and {:?}",
                    self.databases().owner,
                    self.counts
                ));
            }
        }
        Ok(self.counts)
    }

    fn settled_leader(&self) -> Option<&Node> {
        let leader = &self.hosts[&self
            .leader()
            .filter(|_| self.clients.are_idle() && !self.needs_restore())?]
            .node;
        let (databases, last) = (
            self.databases(),
            self.clients.log.keys().next_back().copied(),
        );
        (last == Some(leader.applied())
            && last == databases.last_index()
            && databases.is_complete())
        .then_some(leader)
    }

    pub fn has_faults(&self) -> bool {
        self.now_ms < self.faults_ms
    }

    pub fn databases(&self) -> RefMut<'_, Databases> {
        self.shared.0.borrow_mut()
    }

    fn has_bug(&self, bug: Bug) -> bool {
        self.databases().bug == Some(bug)
    }

    pub fn count(&mut self, name: &'static str) {
        *self.counts.entry(name).or_default() += 1;
    }

    pub fn fail(&mut self, what: String) {
        self.failure.get_or_insert(what);
    }

    pub fn leader(&self) -> Option<u64> {
        let nodes = self.hosts.values().map(|host| &host.node);
        nodes
            .filter(|node| node.is_leader() && !self.databases().record.is_replaced(node.id()))
            .max_by_key(|node| node.term())
            .map(Node::id)
    }

    pub fn schedule(&mut self, after_ms: u64, event: Event) {
        self.last_number += 1;
        self.agenda
            .insert((self.now_ms + after_ms, self.last_number), event);
    }

    pub fn schedule_soon(&mut self, event: Event) {
        let longest_ms = if self.has_faults() && self.random.u8(..30) == 0 {
            400
        } else {
            12
        };
        let after_ms = self.random.u64(..longest_ms);
        self.schedule(after_ms, event);
    }

    /// As when the browser ends.
    pub fn drop_messages(&mut self) {
        self.agenda.retain(|_, event| matches!(event, Event::Tick));
    }

    pub fn is_restoring(&self) -> bool {
        self.agenda
            .values()
            .any(|event| matches!(event, Event::Restore(_)))
    }

    pub fn send(&mut self, to: Address, envelope: Envelope) {
        let is_cut = matches!((envelope.from, to), (Address::Node(from), Address::Node(to)) if [from, to].contains(&self.cut.0) && self.now_ms < self.cut.1);
        if !(is_cut || self.has_faults() && self.random.u8(..80) == 0) {
            self.schedule_soon(Event::Deliver(to, envelope));
        }
    }

    fn handle(&mut self, event: Event) {
        if let Event::Deliver(Address::Node(id), _)
        | Event::Write(id, ..)
        | Event::Transact(id, ..)
        | Event::Respond(id, ..) = event
            && let Some(host) = self
                .hosts
                .get(&id)
                .filter(|host| host.frozen_until_ms > self.now_ms)
        {
            return self.schedule(host.frozen_until_ms - self.now_ms, event);
        }
        match event {
            Event::Tick => self.tick(),
            Event::Fault => self.inject_fault(),
            Event::Restore(restoring) => self.advance_restore(restoring),
            Event::Deliver(Address::Node(id), envelope) => {
                self.step(id, Some(Input::Receive(envelope)))
            }
            Event::Deliver(Address::Client(id), envelope) if clients::IDS.contains(&id) => {
                self.step_client(id, client::Input::Receive(envelope))
            }
            Event::Write(id, epoch, batch) if self.runs(id, epoch) => {
                let is_written = self
                    .databases()
                    .disks
                    .get_mut(&id)
                    .map(|disk| disk.write(&batch));
                self.step(id, is_written.map(|()| Input::Persisted(batch.seq)));
            }
            Event::Transact(id, epoch, request) if self.runs(id, epoch) || self.random.bool() => {
                self.transact(id, epoch, &request)
            }
            Event::Respond(id, epoch, result) if self.runs(id, epoch) => self.respond(id, result),
            _ => {}
        }
    }

    fn runs(&self, id: u64, epoch: u64) -> bool {
        self.hosts.get(&id).is_some_and(|host| host.epoch == epoch)
    }

    fn tick(&mut self) {
        self.repair();
        self.advance_change();
        self.check_members();
        let awake = self
            .hosts
            .iter()
            .filter(|(_, host)| host.frozen_until_ms <= self.now_ms);
        for id in Vec::from_iter(awake.map(|(id, _)| *id)) {
            self.step(id, Some(Input::Tick));
        }
        for id in clients::IDS {
            if self.random.bool() {
                self.step_client(
                    id,
                    client::Input::Target(self.leader().map_or(Target::Nobody, Target::Leader)),
                );
            }
            self.step_client(id, client::Input::Tick);
            if self.has_faults() && self.clients.all[&id].is_idle() {
                self.call(id);
            }
        }
        self.schedule(TICK_MS, Event::Tick);
    }

    /// Starts a node, unless its disk is lost.
    pub fn start(&mut self, id: u64) {
        let Some(recovered) = self
            .databases()
            .disks
            .get(&id)
            .and_then(|disk| wal::replay(CLUSTER, id, disk).ok())
        else {
            self.databases().disks.remove(&id);
            return;
        };
        self.last_number += 1;
        let (epoch, first_id) = (
            self.last_number,
            self.databases().record.archive.unwrap().first_id,
        );
        let config = Config {
            cluster: CLUSTER,
            id,
            epoch,
            seed: self.random.u64(..),
            shared_store: false,
            limits: self.limits,
        };
        let node = Node::with_rules(config, self.rules, recovered).unwrap();
        self.hosts.insert(
            id,
            Host {
                node,
                archiver: Archiver::new(CLUSTER, first_id, epoch),
                epoch,
                frozen_until_ms: 0,
            },
        );
        self.step(id, Some(Input::Campaign));
    }

    fn transact(&mut self, id: u64, epoch: u64, request: &Request) {
        let before = self.databases().last_index();
        let mut result = self.databases().transact(request);
        let after = self.databases().last_index();
        if let (None, Some(index)) = (before, after) {
            self.is_archive_hit = false;
            self.count(if self.clients.history.newest_applied > 0 {
                "filled again"
            } else {
                "filled"
            });
            if index < self.clients.history.newest_applied {
                self.fail(format!(
                    "archive: it counts as complete at index {index}, without an acknowledged write"
                ));
            }
        }
        if let Request::Swap(swap) = request
            && swap.batch.is_none()
            && swap.head.content.is_some()
        {
            self.count("found ahead");
        }
        if result.as_ref().is_ok_and(|response| response.is_damaged) {
            self.count("damage found");
        }
        if let (true, Request::Swap(swap), Ok(response)) =
            (self.has_bug(Bug::IgnoresSeal), request, &mut result)
            && response
                .head
                .as_ref()
                .and_then(|head| head.content.as_ref())
                .is_some_and(|content| id < content.first_id)
        {
            (response.head, response.last_term) = (Some(swap.head.clone()), None);
        }
        self.schedule_soon(Event::Respond(id, epoch, result));
    }

    fn respond(&mut self, id: u64, result: Result<Response, ApiError>) {
        let skips_proposal = self.has_bug(Bug::DeposedLeaderRefills);
        let Host { node, archiver, .. } = self.hosts.get_mut(&id).unwrap();
        archiver.on_response(self.now_ms as f64, node, result);
        let proposal = archiver.proposal(node);
        if let (
            true,
            Some(Input::Receive(Envelope {
                from,
                body: Body::Requests(requests),
                ..
            })),
        ) = (skips_proposal, &proposal)
        {
            let reply = Reply {
                id: requests[0].id,
                answer: Answer::Applied(Applied {
                    index: 0,
                    term: 0,
                    outcome: Outcome::Opened,
                }),
            };
            archiver.filter(
                node,
                Output::Send {
                    to: *from,
                    body: Body::Replies {
                        leader: id,
                        replies: vec![reply],
                    },
                },
            );
        }
        self.step(id, proposal);
    }

    pub fn step(&mut self, id: u64, input: Option<Input>) {
        let (holds_replies, is_current) = (
            !self.has_bug(Bug::RepliesBeforeArchived),
            !self.databases().record.is_replaced(id),
        );
        let Some(Host {
            node,
            archiver,
            epoch,
            ..
        }) = self.hosts.get_mut(&id)
        else {
            return;
        };
        if let Some(input) = input {
            archiver.on_input(&input);
            node.handle(input);
        }
        let (epoch, mut outputs) = (*epoch, Vec::new());
        while let Some(output) = node.poll() {
            if !holds_replies
                && matches!(
                    output,
                    Output::Send {
                        to: Address::Client(_),
                        ..
                    }
                )
            {
                outputs.push(output.clone());
            }
            outputs.extend(archiver.filter(node, output));
        }
        outputs.extend(std::iter::from_fn(|| archiver.pop_released(node)));
        if is_current {
            let next = self
                .clients
                .log
                .keys()
                .next_back()
                .map_or(2, |last| last + 1);
            let committed = node
                .log()
                .iter_from(next)
                .take_while(|entry| entry.index <= node.commit());
            self.clients
                .log
                .extend(committed.map(|entry| (entry.index, LogEntry::from(entry.clone()))));
            self.highest_term = self.highest_term.max(node.term());
        }
        if let Some(request) = archiver.next_request(self.now_ms as f64, node) {
            self.schedule_soon(Event::Transact(id, epoch, request));
        }
        for output in outputs {
            match output {
                Output::Persist(batch) => self.schedule_soon(Event::Write(id, epoch, batch)),
                Output::Send { to, body } => self.send(
                    to,
                    Envelope {
                        cluster: CLUSTER,
                        from: Address::Node(id),
                        body,
                    },
                ),
                Output::Again => self.step(id, Some(Input::Again)),
                Output::Event(tabraft::node::Event::MembershipChanged { .. }) => {
                    self.count("members changed")
                }
                Output::Event(_) | Output::Fetch { .. } => {}
            }
        }
    }
}
