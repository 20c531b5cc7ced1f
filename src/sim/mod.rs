//! Simulates a whole cluster in one thread, on virtual time. The seed determines every byte of a
//! run.
//!
//! Each node is the same [`Node`](crate::node::Node) as in a browser tab. Messages are encoded,
//! and disks contain what [`WriteBatch`](crate::wal::WriteBatch)es write, so every run also tests
//! the formats.
//!
//! The environment of the nodes:
//!
//! - [`agenda`]: virtual time, and which event comes next
//! - [`host`]: runs one node. It is up, paused or down
//! - `ticks`: when a node gets its ticks
//! - [`disk`]: a node's disk
//! - [`network`]: which messages arrive, when, and how often; [`flapping`]: links that come and go
//! - [`client`]: users who read and write through [`crate::client`], as pages do
//! - [`origin`]: what nodes in the same browser can do for each other
//!
//! The faults:
//!
//! - [`meddling`]: changes single events before they happen
//! - [`nemesis`]: chooses and causes faults. [`fault`] lists and counts them
//! - [`loss`]: disks that are damaged or deleted
//! - `zombie`: an old host that still runs after another has taken over its node
//! - `operator`: replaces nodes whose disks are lost
//!
//! The runs:
//!
//! - [`campaign`]: runs the scenario of a seed and checks the result
//! - `copies`: continues a real cluster from copies of its disks; `logs`: begins with given logs
//! - [`endurance`]: conditions under which a healthy cluster must keep working
//! - [`watcher`]: sees each event while a scenario lets time pass by itself
//! - [`shrink`]: reduces a failing scenario to a small one
//! - [`diary`]: writes what becomes of each node as a trace
//! - [`story`]: records everything sent, written or reported. [`crate::check`] checks it as it
//!   happens
//! - `sabotage`: the hosts' [planted bugs](crate::planted)

pub mod agenda;
pub mod campaign;
pub mod client;
pub mod copies;
mod crash_point;
pub mod diary;
pub mod disk;
mod duties;
pub mod endurance;
pub mod fault;
pub mod flapping;
pub mod golden;
pub mod host;
mod lives;
mod logs;
pub mod loss;
pub mod meddling;
pub mod narrate;
pub mod nemesis;
pub mod network;
mod operator;
pub mod origin;
mod sabotage;
pub mod shrink;
pub mod story;
mod ticks;
pub mod watcher;
mod zombie;

use std::collections::{BTreeMap, BTreeSet};

use fastrand::Rng;

use crate::check::{History, Replicas};
use crate::client::Target;
use crate::frame::FrameError;
use crate::node::{Event, Input, Limits, Rules};
use crate::wire::{Address, Body, ClientId, ClusterId, Envelope, NodeId};
use agenda::{Agenda, Happening};
use client::Client;
pub use crash_point::{CrashPoint, Moment};
use diary::Diary;
use disk::Durability;
use fault::{Fault, Faults};
use host::Host;
use loss::Loss;
use nemesis::Trap;
use network::Network;
use operator::Operator;
use origin::Origin;
use story::Story;
use zombie::Zombie;

/// The settings of a run.
#[derive(Clone, Copy, Debug)]
pub struct Settings {
    pub seed: u64,
    pub cluster: ClusterId,
    pub limits: Limits,
    /// Virtual milliseconds between ticks, or `None` if a test sends the ticks.
    pub tick_ms: Option<u64>,
    pub origin: Origin,
    pub durability: Durability,
}

/// An envelope from one node to another.
#[derive(Clone, Debug)]
pub struct Sent {
    pub at_ms: u64,
    pub from: NodeId,
    pub to: NodeId,
    pub body: Body,
    pub is_lost: bool,
}

/// A simulated cluster and everything around it.
pub struct World {
    settings: Settings,
    rules: Rules,
    disk_handover: bool,
    rng: Rng,
    pub agenda: Agenda,
    pub network: Network,
    pub hosts: BTreeMap<NodeId, Host>,
    pub clients: BTreeMap<ClientId, Client>,
    pub story: Story,
    /// What becomes of the nodes, if somebody wants to know.
    pub diary: Option<Diary>,
    pub replicas: Replicas,
    pub history: History,
    /// Envelopes for clients that are not simulated, such as a test.
    pub mailbox: Vec<Envelope>,
    /// What nodes send each other, if somebody wants to know.
    pub sent: Option<Vec<Sent>>,
    /// The events that nodes have emitted.
    pub events: Vec<(NodeId, Event)>,
    /// The next planned crash.
    pub crash_point: Option<CrashPoint>,
    /// How often each fault has occurred.
    pub faults: Faults,
    /// Nodes that must stay down, and why.
    pub lost: BTreeMap<NodeId, Loss>,
    /// Whether disks may be lost for good.
    pub losses: bool,
    /// Nodes whose disks were damaged on purpose.
    spoiled: BTreeSet<NodeId>,
    /// Until this time, a request to change the membership may still arrive.
    calm_at: u64,
    /// A crash that waits for the next node in a certain situation.
    trap: Option<Trap>,
    operator: Operator,
    /// Nodes that are still running although another host has taken over.
    zombies: BTreeMap<NodeId, Zombie>,
    /// Whether idle nodes get several ticks at once.
    nodes_may_idle: bool,
    /// Whether nodes stay idle through writes, and delay storing their commit index.
    saves_work: bool,
    /// The node that is getting the ticks that it is owed.
    drops_heartbeats_of: Option<NodeId>,
}

impl World {
    pub fn new(settings: Settings) -> Self {
        Self {
            settings,
            rules: Rules::default(),
            disk_handover: true,
            rng: Rng::with_seed(settings.seed),
            agenda: Agenda::default(),
            network: Network::new(settings.seed),
            hosts: BTreeMap::new(),
            clients: BTreeMap::new(),
            story: Story::default(),
            diary: None,
            replicas: Replicas::default(),
            history: History::default(),
            mailbox: Vec::new(),
            sent: None,
            events: Vec::new(),
            crash_point: None,
            faults: Faults::default(),
            lost: BTreeMap::new(),
            losses: false,
            spoiled: BTreeSet::new(),
            calm_at: 0,
            trap: None,
            operator: Operator::default(),
            zombies: BTreeMap::new(),
            nodes_may_idle: false,
            saves_work: false,
            drops_heartbeats_of: None,
        }
    }

    pub fn add_client(&mut self, mut client: Client) {
        if self.rules.is_paper {
            client.send_writes_once();
        }
        let id = client.id;
        self.clients.insert(id, client);
        self.agenda.add(0, Happening::Wake(id));
    }

    /// Sends an envelope over the network.
    pub fn send(&mut self, envelope: Envelope, to: Address) {
        let bytes = envelope.encode();
        let now = self.agenda.now();
        self.story.sent(now, &envelope, to, &bytes);
        let way = (envelope.from, to);
        let deliveries = self.network.deliveries(now, way, &mut self.faults);
        if let (Some(sent), Address::Node(from), Address::Node(to)) =
            (&mut self.sent, envelope.from, to)
        {
            sent.push(Sent {
                at_ms: now,
                from,
                to,
                body: envelope.body.clone(),
                is_lost: deliveries.is_empty(),
            });
        }
        if deliveries.is_empty() {
            self.story.tell(|| "  lost".to_owned());
        }
        for (delay, state) in deliveries {
            let bytes = state.of(&bytes, &envelope);
            let sent_at = now;
            self.agenda
                .add(delay, Happening::Arrive { to, bytes, sent_at });
        }
    }

    /// Processes the next event. Returns `false` if there is none.
    pub fn step(&mut self) -> bool {
        let Some(happening) = self.agenda.pop() else {
            return false;
        };
        self.happen(happening);
        true
    }

    fn happen(&mut self, happening: Happening) {
        self.story.at(self.agenda.now());
        match happening {
            Happening::Arrive { to, bytes, .. } => self.arrive(to, &bytes),
            Happening::ArriveAtZombie { id, envelope } => {
                self.haunt(id, Input::Receive(*envelope));
            }
            Happening::Written { id, life, seq } => {
                if self.hosts.get(&id).is_some_and(|host| host.life() == life) {
                    self.written(id, seq);
                }
            }
            Happening::Again { id, life } => {
                if self.hosts.get(&id).is_some_and(|host| host.life() == life) {
                    self.input(id, Input::Again);
                }
            }
            Happening::Tick(id) => {
                self.tick(id);
                self.haunt(id, Input::Tick);
                if let Some(tick_ms) = self.settings.tick_ms {
                    let pace = self.hosts.get(&id).map_or(100, |host| host.pace_pct);
                    let next = (tick_ms * 100 / pace).max(1);
                    self.agenda.add(next, Happening::Tick(id));
                }
            }
            Happening::Fetched {
                to,
                life,
                from,
                index,
            } => {
                if self.hosts.get(&to).is_some_and(|host| host.life() == life) {
                    self.fetched(to, from, index);
                }
            }
            Happening::Death { of, line } => self.pass_on(of, line),
            Happening::Revival(id) => self.revive(id),
            Happening::Start(id) => self.start(id),
            Happening::Wake(id) => {
                let target = self.target();
                if let Some(client) = self.clients.get_mut(&id) {
                    client.set_target(self.agenda.now(), target, &mut self.history);
                }
                self.talk(id, None);
                self.agenda.add(client::WAKE_MS, Happening::Wake(id));
            }
        }
    }

    /// Whoever reads the diary wants to see what a broken promise leads to.
    ///
    /// # Errors
    /// The first property that was violated, if the run must end there.
    fn is_sound(&self) -> Result<(), String> {
        match self.replicas.violations().first() {
            Some(what) if self.diary.is_none() => Err(what.clone()),
            _ => Ok(()),
        }
    }

    /// Runs for `ms` virtual milliseconds, or until a check fails.
    pub fn run(&mut self, ms: u64) {
        watcher::run(self, ms);
    }

    fn arrive(&mut self, to: Address, bytes: &[u8]) {
        match (to, Envelope::decode(bytes)) {
            (Address::Node(id), Ok(envelope)) => {
                if envelope.cluster != self.settings.cluster {
                    self.faults.count(Fault::ForeignCluster);
                }
                self.arrive_at_zombie(id, &envelope);
                self.input(id, Input::Receive(envelope));
            }
            (Address::Node(id), Err(error)) => {
                self.faults.count(match error {
                    FrameError::Newer { .. } | FrameError::Older { .. } => Fault::ForeignVersion,
                    _ => Fault::Corruption,
                });
                self.input(id, Input::Garbage(error));
            }
            (Address::Client(id), Ok(envelope)) => self.talk(id, Some(envelope)),
            (Address::Client(_), Err(_)) => {}
        }
    }

    /// The node that a page would ask if it had the newest status of each running node.
    fn target(&self) -> Target {
        let running = self.hosts.values().filter_map(|host| match &host.state {
            host::State::Up(node) => Some((host.id, node.role(), node.term())),
            _ => None,
        });
        Target::choose(&running.collect::<Vec<_>>())
    }

    /// Gives a client its turn, with a reply if one has arrived, and sends its requests.
    fn talk(&mut self, id: ClientId, arrived: Option<Envelope>) {
        let now = self.agenda.now();
        let newest = self.replicas.newest();
        let nodes: Vec<NodeId> = self.hosts.keys().copied().collect();
        let Some(client) = self.clients.get_mut(&id) else {
            self.mailbox.extend(arrived);
            return;
        };
        let arrived = arrived.filter(|envelope| envelope.cluster == self.settings.cluster);
        if let Some(envelope) = arrived {
            client.hear(now, newest, envelope, &mut self.history);
        }
        let said = client.speak(now, &nodes, &mut self.history);
        for (to, requests) in said {
            let envelope = Envelope {
                cluster: self.settings.cluster,
                from: Address::Client(id),
                body: Body::Requests(requests),
            };
            self.send(envelope, Address::Node(to));
        }
    }
}
