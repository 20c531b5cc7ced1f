//! Continues a real cluster as a simulated one, from copies of its nodes' disks. The nodes keep their
//! logs, snapshots, terms and votes.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::World;
use super::disk::{Disk, Durable};
use super::host::Host;
use crate::node::{Input, Node};
use crate::wal::{self, Record, Recovered, Snapshot, Tables};
use crate::wire::{ClusterId, NodeId};

/// What a real node had only in memory (figure 2).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VolatileState {
    pub node: NodeId,
    pub commit: u64,
    /// On a leader, each follower with its `matchIndex`.
    pub matched: Vec<(NodeId, u64)>,
}

impl World {
    /// Adds a node for each disk, and starts it. A node whose disk is damaged stays down.
    pub fn add_copies(&mut self, disks: BTreeMap<NodeId, Tables>) {
        let cluster = self.settings.cluster;
        let disks = disks.into_iter().map(|(id, tables)| {
            let tables = adopted(tables, cluster);
            let recovered = wal::replay(cluster, id, &tables);
            (id, tables, recovered)
        });
        let disks: Vec<_> = disks.collect();
        let newest = disks
            .iter()
            .filter_map(|(.., recovered)| recovered.as_ref().ok())
            .max_by_key(|it| it.applied);
        if let Some(newest) = newest {
            let (store, membership) = (newest.store.clone(), newest.membership.clone());
            self.replicas.copied(newest.applied, store, membership);
        }
        for (id, tables, recovered) in disks {
            if recovered.is_err() {
                self.spoiled.insert(id);
            }
            let durable = recovered
                .as_ref()
                .map_or_else(|_| Durable::default(), durable);
            let disk = Disk::copy(tables, durable, self.settings.durability);
            self.add_with_disk(id, disk);
        }
    }

    /// Gives the copies what their real nodes had in memory, as far as the disks confirm it. Call this directly
    /// after [`World::add_copies`]. If `states` is empty or older than the disks, leaders know what each follower has stored.
    pub fn resume_copies(&mut self, leaders: &[NodeId], states: &[VolatileState]) {
        let nodes = self.hosts.values().filter_map(Host::node);
        let is_outdated =
            nodes.map(Node::commit).max() > states.iter().map(|state| state.commit).max();
        let states = if is_outdated { &[] } else { states };
        for id in leaders {
            self.resume_leader(*id, states.iter().find(|state| state.node == *id));
        }
        for state in states {
            if self.is_committed(state.node, state.commit)
                && let Some((node, _)) = self.hosts.get_mut(&state.node).and_then(Host::running)
            {
                node.resume_commit(state.commit);
                self.carry_out(state.node);
            }
        }
    }

    /// Lets copies campaign on, as far as their disks confirm it. Call this after [`World::resume_copies`].
    pub fn resume_candidates(&mut self, candidates: &[NodeId], precandidates: &[NodeId]) {
        for id in candidates.iter().chain(precandidates) {
            if let Some((node, _)) = self.hosts.get_mut(id).and_then(Host::running) {
                node.resume_as_candidate(precandidates.contains(id));
                self.carry_out(*id);
            }
        }
    }

    /// Lets all nodes apply what they know to be committed, without any time passing. A long log takes several turns.
    pub fn apply_committed(&mut self) {
        for id in Vec::from_iter(self.hosts.keys().copied()) {
            let mut before = None;
            while let Some(node) = self.hosts[&id].node()
                && node.applied() < node.commit()
                && before.replace(node.applied()) < Some(node.applied())
            {
                self.input(id, Input::Again);
            }
        }
    }

    /// Whether the disks show that every later leader has this entry of a node.
    fn is_committed(&self, id: NodeId, index: u64) -> bool {
        let owner = self.hosts.get(&id).and_then(Host::node);
        let Some((owner, term)) = owner.and_then(|node| Some((node, node.log().term_at(index)?)))
        else {
            return false;
        };
        let has_entry = |node: &&Node| match node.log().term_at(index) {
            Some(own) => own == term,
            // Its snapshot may contain the entry.
            None => node.commit() >= index,
        };
        let (with, without): (Vec<_>, Vec<_>) = self
            .hosts
            .values()
            .filter_map(Host::node)
            .partition(has_entry);
        let voters = &owner.membership().voters;
        // A majority isn't enough if another log ends in a later term (figure 8).
        2 * with
            .iter()
            .filter(|node| voters.contains(&node.id()))
            .count()
            > voters.len()
            && without
                .iter()
                .all(|node| node.log().term_at(node.log().last()) <= Some(term))
    }

    /// A leader's match indices of the nodes that have left its term. They end at its commit index, so they commit nothing new.
    fn former_followers(&self, leader: &VolatileState, term: u64) -> Vec<(NodeId, u64)> {
        if !self.is_committed(leader.node, leader.commit) {
            return Vec::new();
        }
        let has_left = |id| {
            self.hosts
                .get(id)
                .and_then(Host::node)
                .is_some_and(|node| node.term() > term)
        };
        let former = leader.matched.iter().filter(|(id, _)| has_left(id));
        former
            .map(|(id, index)| (*id, leader.commit.min(*index)))
            .collect()
    }

    /// Lets a copy lead on, if the disks show that it led its term and has all entries of that term.
    fn resume_leader(&mut self, id: NodeId, state: Option<&VolatileState>) {
        let leader = self
            .hosts
            .get(&id)
            .and_then(Host::node)
            .filter(|node| node.has_led_its_term());
        let Some((term, last)) = leader.map(|node| (node.term(), node.log().last())) else {
            return;
        };
        let mut matched = Vec::new();
        for node in self.hosts.values().filter_map(Host::node) {
            if node
                .log()
                .iter()
                .any(|entry| entry.term == term && entry.index > last)
            {
                return;
            }
            if node.term() == term && node.log().term_at(node.log().last()) == Some(term) {
                let known = state.and_then(|state| {
                    state
                        .matched
                        .iter()
                        .find(|(follower, _)| *follower == node.id())
                });
                let stored = node.log().last().min(last);
                matched.push((
                    node.id(),
                    known.map_or(stored, |(_, index)| stored.min(*index)),
                ));
            }
        }
        let former = state.map_or_else(Vec::new, |state| self.former_followers(state, term));
        let Some((leader, _)) = self.hosts.get_mut(&id).and_then(Host::running) else {
            return;
        };
        leader.resume_as_leader(&[&matched[..], &former].concat());
        let commit = leader.commit();
        self.carry_out(id);
        for (follower, index) in matched.into_iter().filter(|(other, _)| *other != id) {
            if let Some((node, _)) = self.hosts.get_mut(&follower).and_then(Host::running) {
                node.resume_as_follower(id);
                // With volatile states, each follower gets its own commit index afterwards.
                node.resume_commit(if state.is_some() {
                    0
                } else {
                    commit.min(index)
                });
            }
            self.carry_out(follower);
        }
    }
}

/// The same disk, as that of a node in another cluster. What is damaged stays as it is.
fn adopted(tables: Tables, cluster: ClusterId) -> Tables {
    let record = |bytes: &[u8]| {
        let mut record = Record::decode(bytes).ok()?;
        record.cluster = cluster;
        Some(record.encode())
    };
    let snapshot = |bytes: &[u8]| {
        let mut snapshot = Snapshot::decode(bytes).ok()?;
        snapshot.cluster = cluster;
        Some(snapshot.encode())
    };
    Tables {
        records: each(tables.records, record),
        snapshots: each(tables.snapshots, snapshot),
    }
}

type Rows = Vec<(u64, Vec<u8>)>;

fn each(rows: Rows, change: impl Fn(&[u8]) -> Option<Vec<u8>>) -> Rows {
    let rows = rows.into_iter();
    rows.map(|(key, bytes)| (key, change(&bytes).unwrap_or(bytes)))
        .collect()
}

fn durable(recovered: &Recovered) -> Durable {
    let last = recovered.entries.last().map(|entry| entry.index);
    Durable {
        term: recovered.hard_state.term,
        vote: recovered.hard_state.vote,
        commit: recovered.hard_state.commit,
        last_index: last.unwrap_or(recovered.base.0),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::Limits;
    use crate::sim::Settings;
    use crate::sim::campaign::leader;
    use crate::sim::client::{Client, Plan};
    use crate::sim::disk::Durability;
    use crate::sim::origin::Origin;
    use crate::wire::{Address, Ask, Body, Envelope, Request, Role};

    const WRITES: Plan = Plan {
        operations: 60,
        in_flight: 4,
        reads_pct: 20,
        keys: 7,
        patience_ms: 400,
        think_ms: 5,
    };

    fn world(cluster: ClusterId) -> World {
        World::new(Settings {
            seed: cluster,
            cluster,
            limits: Limits {
                snapshot_entries: 15,
                ..Limits::default()
            },
            tick_ms: Some(50),
            origin: Origin::default(),
            durability: Durability::Strict,
        })
    }

    /// A cluster that has written something. Node 3 has missed a part of it.
    fn real() -> World {
        let mut world = world(7);
        for id in 1..=3 {
            world.add_host(id, &[1, 2, 3]);
        }
        world.run(3_000);
        world.add_client(Client::new(9, 1, WRITES));
        world.run(200);
        world.crash(3, true);
        world.run(5_000);
        world
    }

    fn disks(world: &World) -> BTreeMap<NodeId, Tables> {
        let hosts = world.hosts.values();
        hosts.map(|it| (it.id, it.disk.tables.clone())).collect()
    }

    #[test]
    fn a_copy_continues_with_the_same_data() {
        let real = real();
        let term = leader(&real).expect("a leader").term();
        let mut copy = world(8);
        copy.add_copies(disks(&real));
        copy.run(5_000);
        assert_eq!(copy.replicas.violations(), [""; 0]);
        assert!(leader(&copy).expect("a leader").term() > term);
        let pairs = |world: &World| world.replicas.store().digest();
        assert_eq!(pairs(&copy), pairs(&real));
        assert!(copy.hosts.values().all(|it| {
            let node = it.node().expect("it runs");
            node.store().digest() == pairs(&real)
        }));

        copy.add_client(Client::new(9, 2, WRITES));
        copy.crash(2, false);
        copy.run(2_000);
        copy.start(2);
        copy.run(5_000);
        assert_eq!(copy.replicas.violations(), [""; 0]);
        assert!(copy.clients[&9].is_done());
        assert_ne!(pairs(&copy), pairs(&real));
    }

    #[test]
    fn a_damaged_disk_stays_down_and_the_others_continue() {
        let real = real();
        let mut disks = disks(&real);
        let damaged = disks.get_mut(&1).expect("its disk");
        damaged.records.last_mut().expect("a record").1[20] ^= 1;
        let mut copy = world(8);
        copy.add_copies(disks);
        copy.run(5_000);
        assert_eq!(copy.replicas.violations(), [""; 0]);
        assert!(copy.hosts[&1].node().is_none() && leader(&copy).is_some());
    }

    /// Node 1 leads, and has sent an entry to both followers. `cuts` were made before that.
    fn after_one_entry(cuts: &[(NodeId, NodeId)]) -> World {
        let mut world = world(7);
        for id in 1..=3 {
            world.add_host(id, &[1, 2, 3]);
        }
        world.input(1, Input::Campaign);
        world.run(1_000);
        for (from, to) in cuts {
            world.network.cut(*from, *to);
        }
        let body = Body::Requests(vec![Request {
            id: 1,
            ask: Ask::OpenSession,
        }]);
        let request = world.hosts[&1].node().expect("it runs").envelope(body);
        world.input(
            1,
            Input::Receive(Envelope {
                from: Address::Client(9),
                ..request
            }),
        );
        // Soon after a commit, the disks have it too.
        while commits(&world)[0] < 3 && world.agenda.now() < 1_300 {
            world.run(1);
        }
        world
    }

    fn commits(world: &World) -> Vec<u64> {
        world
            .hosts
            .values()
            .filter_map(Host::node)
            .map(Node::commit)
            .collect()
    }

    /// The commit indices of a copy whose nodes are said to have committed and matched up to `index`.
    fn resumed(real: &World, leaders: &[NodeId], index: u64) -> Vec<u64> {
        let states = [1, 2, 3].map(|node| VolatileState {
            node,
            commit: index,
            matched: vec![(2, index), (3, index)],
        });
        let mut copy = world(8);
        copy.add_copies(disks(real));
        copy.resume_copies(leaders, &states);
        let at_first = commits(&copy);
        copy.run(5_000);
        assert_eq!(copy.replicas.violations(), [""; 0]);
        assert!(commits(&copy).iter().all(|commit| *commit >= 3));
        at_first
    }

    #[test]
    fn a_copy_applies_more_entries_than_fit_into_a_turn() {
        let mut real = after_one_entry(&[]);
        real.run(1_000);
        let mut copy = world(8);
        copy.settings.limits.apply_per_turn = 1;
        copy.add_copies(disks(&real));
        let applied = |world: &World| {
            Vec::from_iter(
                world
                    .hosts
                    .values()
                    .filter_map(Host::node)
                    .map(Node::applied),
            )
        };
        assert!(applied(&copy) < commits(&copy));
        copy.apply_committed();
        assert_eq!(applied(&copy), commits(&real));
    }

    #[test]
    fn a_copy_does_not_commit_what_its_leader_got_no_answer_for() {
        let real = after_one_entry(&[(2, 1), (3, 1)]);
        assert!(
            real.hosts
                .values()
                .all(|host| host.disk.durable.last_index == 3)
        );
        assert_eq!(resumed(&real, &[1], 2), commits(&real));
    }

    #[test]
    fn a_copy_without_a_leader_knows_what_was_committed() {
        let real = after_one_entry(&[]);
        assert!(
            real.hosts
                .values()
                .all(|host| host.disk.durable.commit == 2)
        );
        assert_eq!(resumed(&real, &[], 3)[0], 3);
    }

    #[test]
    fn states_that_the_disks_contradict_are_ignored() {
        let unsent = after_one_entry(&[(1, 2), (1, 3)]);
        for index in [3, u64::MAX] {
            assert_eq!(resumed(&unsent, &[1], index)[0], 2);
        }
        assert_eq!(resumed(&after_one_entry(&[]), &[1], 1), [3; 3]);
    }

    #[test]
    fn a_majority_does_not_confirm_a_commit_that_a_later_term_can_replace() {
        for (third, is_committed) in [(vec![1], true), (vec![1, 3], false)] {
            let mut copy = world(8);
            copy.add_logs(&[vec![1, 2], vec![1, 2], third]);
            assert_eq!(copy.is_committed(1, 2), is_committed);
        }
    }

    #[test]
    fn an_old_leader_remembers_followers_that_have_a_new_one() {
        let mut real = after_one_entry(&[]);
        real.set_rules(crate::node::Rules::PAPER);
        for (from, to) in [(1, 2), (2, 1), (1, 3), (3, 1)] {
            real.network.cut(from, to);
        }
        real.run(5_000);
        let states = [1, 2, 3].map(|node| VolatileState {
            node,
            commit: commits(&real)[node as usize - 1],
            matched: vec![(2, 3), (3, 3)],
        });
        assert_eq!(commits(&real), [3, 4, 4]);
        let mut copy = world(8);
        copy.add_copies(disks(&real));
        copy.resume_copies(&[1], &states);
        let progress = copy.hosts[&1].node().unwrap().report().progress;
        assert_eq!(progress.iter().map(|it| it.matched).min(), Some(3));
    }

    #[test]
    fn a_candidate_stays_one_if_its_disk_confirms_it() {
        use Role::{Candidate, Follower, Leader, PreCandidate};
        let mut real = after_one_entry(&[]);
        real.set_rules(crate::node::Rules::PAPER);
        real.network.partition(&[1, 2], &[3]);
        real.run(3_000);
        let roles = |leaders: &[NodeId], candidates: &[NodeId], precandidates: &[NodeId]| {
            let mut copy = world(8);
            copy.add_copies(disks(&real));
            copy.resume_copies(leaders, &[]);
            copy.resume_candidates(candidates, precandidates);
            let roles = [1, 2, 3].map(|id| copy.hosts[&id].node().unwrap().role());
            copy.run(5_000);
            assert_eq!(copy.replicas.violations(), [""; 0]);
            assert!(leader(&copy).is_some());
            roles
        };
        assert_eq!(roles(&[1], &[3], &[]), [Leader, Follower, Candidate]);
        assert_eq!(
            roles(&[], &[1, 2, 3, 9], &[]),
            [Follower, Follower, Candidate]
        );
        assert_eq!(
            roles(&[1], &[], &[1, 2, 3]),
            [Leader, PreCandidate, PreCandidate]
        );
    }
}
