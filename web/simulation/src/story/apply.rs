//! What each [`Move`] does to a player's cluster.

use tabraft::node::{Input, Limits, Node};
use tabraft::wire::{Ask, MemberChange, Membership};
use tabraft::{planted, wal};

use super::moves::Move;
use super::player::Player;
use crate::board::{self, nodes};
use model::lessons::story::Item;
use model::protocol::simulated::IDENTITY;

/// The client that changes the members. It isn't drawn.
const OPERATOR: u64 = 3;

impl Player {
    pub fn play(&mut self, item: &Item) -> Result<(), String> {
        let next = Move::parse(&item.text, self.world.hosts.len() as u64)
            .map_err(|reason| item.error(&reason))?;
        self.apply(next).map_err(|reason| item.error(reason))
    }

    fn apply(&mut self, next: Move) -> Result<(), &'static str> {
        self.elections.clear();
        match next.clone() {
            Move::Seed(seed) => self.world = board::empty_world(seed, self.world.rules()),
            Move::Nodes(count) => {
                (1..=count).for_each(|id| self.world.add_host(id, &Vec::from_iter(1..=count)))
            }
            Move::Members(all) => {
                for (id, members) in (1..).zip(all) {
                    self.first_members.insert(id, members.clone());
                    self.world.replicas.founded(&members);
                    self.world
                        .add_disk(id, wal::bootstrap(IDENTITY, id, members));
                }
            }
            Move::Logs(logs) => self.world.add_logs(logs.terms()),
            Move::PreVote => {
                let mut rules = self.world.rules();
                rules.pre_vote = true;
                self.world.set_rules(rules);
            }
            Move::Omit(rule) => planted::omit(Some(rule)),
            Move::Elect(id) => {
                self.time_out(&[id]);
                self.run();
                self.heartbeat();
            }
            Move::Elections => return self.try_elections(),
            Move::TimeOut(ids) => self.time_out(&ids),
            Move::Crash(ids) => self.crash(&ids),
            Move::Restart(ids) => self.restart(&ids),
            Move::Cut(ids) => self.cut(&ids),
            Move::Heal => self.heal(),
            Move::Stall(ids) => self.stalled = ids,
            Move::Unstall => self.stalled.clear(),
            Move::Snapshot(ids) => self.snapshot(&ids),
            Move::Wipe(id) => self.wipe(id),
            Move::Rejoin(id) if self.is_wiped(id) => self.rejoin(id),
            Move::Rejoin(_) => return Err("That node isn't wiped."),
            Move::Change { change, leader } => self.change_members(change, leader),
            Move::Deliver { ways, are_lost } => self
                .deliver(&ways, are_lost)
                .then_some(())
                .ok_or("No such message is on its way.")?,
            Move::Hold => self.hold(),
            Move::Run => self.run(),
            Move::Heartbeat => self.heartbeat(),
            Move::Tick(count) => self.tick(count),
            Move::Wait => self.wait().then_some(()).ok_or("No timer runs out.")?,
            Move::Connect { client, nodes } => self.connect(client, nodes),
            Move::Leave(client) => {
                _ = self
                    .clients
                    .remove(&client)
                    .ok_or("That client isn't there.")?
            }
            Move::Put {
                client,
                value,
                nodes,
            } => self.put(client, value, nodes),
            Move::Get { client, read, node } => self.get(client, read, node),
        }
        self.history.push(next);
        self.settle();
        Ok(())
    }

    /// Lets each node campaign alone in a copy of the cluster, with no message lost. That is its best chance.
    fn try_elections(&mut self) -> Result<(), &'static str> {
        for id in self.running() {
            let mut copy = Self::new();
            self.history
                .iter()
                .try_for_each(|earlier| copy.apply(earlier.clone()))?;
            // The first try may be for a term in which the others have voted already.
            for _ in 0..2 {
                if !copy.node(id).is_some_and(Node::is_leader) {
                    copy.apply(Move::Elect(id))?;
                }
            }
            let term = copy.node(id).map(Node::term);
            let voters = nodes(&copy.world)
                .into_iter()
                .filter(|node| node.vote() == id && Some(node.term()) == term);
            self.elections.insert(
                id,
                (
                    voters.map(Node::id).collect(),
                    copy.node(id).is_some_and(Node::is_leader),
                ),
            );
            self.pause();
        }
        Ok(())
    }

    /// As in the paper, a node keeps no entries from before its snapshot.
    fn snapshot(&mut self, ids: &[u64]) {
        self.world.configure(Limits {
            catchup_entries: 0,
            ..Limits::default()
        });
        for &id in ids {
            let taken = self
                .node(id)
                .map(|node| (node.applied(), self.data(node).0));
            self.snapshots.extend(taken);
            self.world.input(id, Input::Snapshot);
        }
        self.pause();
    }

    fn wipe(&mut self, id: u64) {
        self.crash(&[id]);
        self.first_entries.retain(|(_, node), _| *node != id);
        self.world.wipe(id);
        self.world
            .hosts
            .entry(id)
            .and_modify(|host| host.disk.evict());
        self.pause();
    }

    /// Starts a wiped node as on its first day. Raft doesn't allow that.
    fn rejoin(&mut self, id: u64) {
        let members = Membership::of_voters(Vec::from_iter(self.world.hosts.keys().copied()));
        self.world.wipe(id);
        self.world
            .hosts
            .entry(id)
            .and_modify(|host| host.disk.wipe(wal::bootstrap(IDENTITY, id, members)));
        self.restart(&[id]);
    }

    fn change_members(&mut self, change: MemberChange, leader: u64) {
        if let MemberChange::AddLearner(id) = change {
            self.world.add_joiner(id);
        }
        self.requests += 1;
        let request = board::request(OPERATOR, self.requests, Ask::ChangeMembership(vec![change]));
        self.world.input(leader, Input::Receive(request));
    }
}
