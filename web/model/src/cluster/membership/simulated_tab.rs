//! For tests: a tab that changes the members of a simulated cluster.

use tabraft::node::{self, Limits};
use tabraft::sim::disk::Durability;
use tabraft::sim::network::Weather;
use tabraft::sim::origin::Origin;
use tabraft::sim::{Settings, World};
use tabraft::wire::{Address, Answer, Ask, Body, Envelope, Read, Request};

use crate::cluster::membership::{Change, Context, Goal, Input, Output, Unfinished};
use crate::cluster::state::{ClusterRecord, ClusterState};
use crate::worker::report::status_of;
use crate::{ApiError, State};

pub struct Tab {
    pub world: World,
    pub cluster: ClusterState,
    pub unfinished: Unfinished,
    pub election_timeout_ms: u64,
    requests: u64,
    pub repeated: usize,
    /// How often a leader was told to hand over.
    pub transfers: usize,
}

impl Tab {
    pub fn new(seed: u64, nodes: u64) -> Self {
        Self::with_tick(seed, nodes, 50)
    }

    pub fn with_tick(seed: u64, nodes: u64, tick_ms: u64) -> Self {
        let mut world = World::new(Settings {
            seed,
            cluster: 1,
            limits: Limits::default(),
            tick_ms: Some(tick_ms),
            origin: Origin::default(),
            durability: Durability::Strict,
        });
        world.network.weather = Weather::FAIR;
        let mut cluster = ClusterState::default();
        cluster.record = ClusterRecord::new(1, nodes, false);
        (1..=nodes).for_each(|id| world.add_host(id, &cluster.record.members));
        let mut tab = Self {
            world,
            cluster,
            unfinished: Unfinished::default(),
            election_timeout_ms: tick_ms * node::ELECTION_TICKS as u64,
            requests: 0,
            repeated: 0,
            transfers: 0,
        };
        tab.wait(60 * tick_ms);
        tab
    }

    pub fn wait(&mut self, ms: u64) {
        self.world.run(ms);
        assert_eq!(self.world.replicas.violations(), [""; 0]);
        self.cluster.set_running([].into());
        for node in self.world.hosts.values().filter_map(|host| host.node()) {
            let status = status_of(&node.report(), State::Running, 0);
            self.cluster.on_status(0.0, String::new(), status);
        }
    }

    pub fn ask(&mut self, to: u64, ask: Ask, timeout_ms: f64) -> Result<Answer, ApiError> {
        self.requests += 1;
        let body = Body::Requests(vec![Request {
            id: self.requests,
            ask,
        }]);
        self.world.send(
            Envelope {
                cluster: 1,
                from: Address::Client(1),
                body,
            },
            Address::Node(to),
        );
        for _ in 0..(timeout_ms / 5.0) as u64 {
            self.wait(5);
            let replies = self
                .world
                .mailbox
                .drain(..)
                .flat_map(|envelope| match envelope.body {
                    Body::Replies { replies, .. } => replies,
                    _ => Vec::new(),
                });
            match replies
                .into_iter()
                .find(|reply| reply.id == self.requests)
                .map(|reply| reply.answer)
            {
                Some(Answer::Refused(refusal)) => return Err(refusal.into()),
                Some(Answer::Retry) => break,
                Some(answer) => return Ok(answer),
                None => {}
            }
        }
        Err(ApiError::late(to))
    }

    pub fn read(&mut self, node: u64, timeout_ms: f64) -> Result<Answer, ApiError> {
        let (key, read) = ("k".into(), Read::Linearizable);
        self.ask(node, Ask::Get { key, read }, timeout_ms)
    }

    pub fn perform(&mut self, output: Output) -> Result<Input, ApiError> {
        let record = &mut self.cluster.record;
        match output {
            Output::Sleep { ms } | Output::AwaitEnd { timeout_ms: ms, .. } => self.wait(ms.into()),
            Output::Confirm { leader, timeout_ms } => {
                self.read(leader, timeout_ms)?;
                if let Answer::Status(report) = self.ask(leader, Ask::Status, timeout_ms)? {
                    return Ok(Input::Confirmed(report));
                }
            }
            Output::Probe {
                nodes,
                needed,
                timeout_ms,
            } => {
                let reached = nodes
                    .into_iter()
                    .filter(|id| self.read(*id, timeout_ms).is_ok());
                return Ok(Input::Reached(reached.take(needed).collect()));
            }
            Output::Propose {
                leader,
                changes,
                timeout_ms,
            } => drop(self.ask(leader, Ask::ChangeMembership(changes), timeout_ms)?),
            Output::Transfer { leader, to, .. } => {
                self.transfers += 1;
                self.world
                    .input(leader, node::Input::TransferLeader(Some(to)));
            }
            Output::Reserve(id) => {
                let id = id.unwrap_or(record.next_id);
                record.take_off(id);
                return Ok(Input::Reserved(id));
            }
            Output::Create(id) => {
                record.members.push(id);
                record.unconfirmed.push(id);
                self.world.add_joiner(id);
            }
            Output::Start(id) => self.world.start(id),
            Output::Stop(id) => self.world.crash(id, true),
            Output::Wipe(id) => record.take_off(id),
            Output::RecordJoined(id) => record.unconfirmed.retain(|other| *other != id),
            Output::RecordRemoved { id, .. } => {
                assert!(
                    !self.world.replicas.membership().has(id),
                    "it is still a member"
                );
                record.take_off(id);
                record.removed.push(id);
            }
            _ => {}
        }
        self.wait(0);
        Ok(Input::Ok)
    }

    pub fn change(&mut self, goal: Goal, timeout_ms: f64) -> Result<u64, ApiError> {
        let mut change = Change::new(goal, self.world.agenda.now() as f64, timeout_ms);
        let mut input = Input::Ok;
        loop {
            let now_ms = self.world.agenda.now() as f64;
            let mut context = Context {
                now_ms,
                election_timeout_ms: self.election_timeout_ms,
                cluster: &self.cluster,
                unfinished: &mut self.unfinished,
            };
            match change.handle(&mut context, input) {
                Output::Done(result) => return result,
                output => input = self.perform(output).unwrap_or_else(Input::Failed),
            }
        }
    }
}
