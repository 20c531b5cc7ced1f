//! Conditions under which a healthy cluster must keep working: slow disks, a disk that hangs, and a
//! removal at a bad moment. There must be a leader, and writes must be answered. After other
//! faults, this is only required once they are over.

use super::World;
use super::campaign::leader;
use super::client::{Client, Plan};
use super::nemesis::Strike;
use super::watcher::{Watcher, run};
use crate::node::Node;
use crate::wire::Quorum;
use crate::wire::{ClientId, MemberChange, NodeId};

/// A condition that the cluster must endure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Burden {
    /// All disks are slow. Writes take longer, but the leader must stay.
    SlowDisks,
    /// All disks are slow and the leader crashes. Another one must be elected.
    SlowElection,
    /// The leader's disk hangs. Another node must take over if the handover is on. Otherwise the leader must stay.
    HungLeader,
    /// A voter is removed. When it has shut down, all others crash at once.
    Removal,
}

impl Burden {
    fn cause(self) -> &'static str {
        match self {
            Self::SlowDisks => "the disks became slow",
            Self::SlowElection => "the leader crashed while the disks were slow",
            Self::HungLeader => "the leader's disk began to hang",
            Self::Removal => "a voter was removed and the others crashed",
        }
    }
}

/// The id of the client that writes during this time.
const WRITER: ClientId = 900;
const WRITES: Plan = Plan {
    operations: 6,
    in_flight: 2,
    reads_pct: 40,
    keys: 2,
    patience_ms: 400,
    think_ms: 50,
};
/// Maximum virtual milliseconds until its requests are answered.
const ANSWERED_MS: u64 = 30_000;
const LOOK_MS: u64 = 50;
/// Virtual milliseconds without faults before the test.
const CALM_MS: u64 = 2_000;
/// For how many virtual milliseconds a leader without the handover must stay on a disk that hangs. It would hand over after 2,000.
const HUNG_MS: u64 = 4_000;
/// Maximum virtual milliseconds for a removed voter to shut down.
const REMOVED_MS: u64 = 10_000;

impl World {
    /// Puts this burden on a cluster that has settled, and checks that it keeps working.
    ///
    /// # Errors
    /// What the cluster failed to do.
    pub fn endure(&mut self, burden: Burden, seed: u64) -> Result<(), String> {
        endure(self, burden, seed)
    }
}

/// As [`World::endure`].
pub(super) fn endure(watcher: &mut impl Watcher, burden: Burden, seed: u64) -> Result<(), String> {
    // Earlier faults may still cost a leader its position, such as a late announcement of a
    // death or a recent partition.
    run(watcher, CALM_MS);
    while watcher.world().agenda.tells_of_death() {
        run(watcher, LOOK_MS);
    }
    let world = watcher.world();
    let Some((id, term)) = leader(world).map(|node| (node.id(), node.term())) else {
        return Ok(());
    };
    let membership = world.replicas.membership();
    let others = membership.voters.iter().filter(|voter| **voter != id);
    let go_on_alone = others.count() >= Quorum::majority_of(membership.voters.len());
    let takes_leader = matches!(burden, Burden::SlowElection | Burden::HungLeader);
    // All nodes crash in this test. One with a damaged disk would not start again, and too
    // few voters would be left.
    let stays_down = burden == Burden::Removal && !world.spoiled.is_empty();
    if (takes_leader && !go_on_alone) || stays_down {
        return Ok(());
    }
    let must_stay = match burden {
        Burden::SlowDisks => true,
        Burden::HungLeader => !leader(world).is_some_and(Node::has_disk_handover),
        Burden::SlowElection | Burden::Removal => false,
    };
    let all: Vec<NodeId> = world.hosts.keys().copied().collect();
    match burden {
        Burden::SlowDisks => world.slow_disks(&all),
        Burden::SlowElection => {
            world.slow_disks(&all);
            world.crash(id, true);
        }
        Burden::HungLeader => {
            if let Some(host) = world.hosts.get_mut(&id) {
                host.disk.hangs = true;
            }
        }
        Burden::Removal => remove_and_crash(watcher, id),
    }
    if burden != Burden::Removal {
        watcher.on_fault(burden.cause());
    }
    let world = watcher.world();
    world.add_client(Client::new(WRITER, seed, WRITES));
    let begun = world.agenda.now();
    while !watcher.world().clients[&WRITER].is_done() {
        let world = watcher.world();
        world.is_sound()?;
        let passed = world.agenda.now() - begun;
        let now = leader(world).map(|node| (node.id(), node.term()));
        let who_leads = || match now {
            Some((id, term)) => format!("node {id} leads term {term}"),
            None => "there is no leader".to_owned(),
        };
        if must_stay && now != Some((id, term)) {
            return Err(format!(
                "node {id} led term {term} and lost its leadership {passed} ms after {}; now {}",
                burden.cause(),
                who_leads()
            ));
        }
        // Such a leader answers only after the repair.
        if must_stay && burden == Burden::HungLeader && passed >= HUNG_MS {
            world.heal();
        }
        // A vote takes longer than an election timeout here, which the paper rules out (section 5.6). Without
        // pre-vote, many elections then fail before one succeeds.
        let is_unlucky = burden == Burden::SlowElection && !world.rules.pre_vote;
        if passed > ANSWERED_MS * if is_unlucky { 4 } else { 1 } {
            return Err(format!(
                "writes are still unanswered {passed} ms after {}; {}",
                burden.cause(),
                who_leads()
            ));
        }
        run(watcher, LOOK_MS);
    }
    let world = watcher.world();
    world.relent();
    world.is_sound()
}

/// Removes a voter, and crashes all other nodes as soon as it has shut down.
fn remove_and_crash(watcher: &mut impl Watcher, leader: NodeId) {
    let world = watcher.world();
    let voters = world.replicas.membership().voters;
    let Some(victim) = voters.into_iter().find(|voter| *voter != leader) else {
        return;
    };
    world.slow_disks(&[leader]);
    world.ask_for_membership(vec![MemberChange::Remove(victim)]);
    let until = world.agenda.now() + REMOVED_MS;
    let waits = |world: &World| !world.lost.contains_key(&victim) && world.agenda.now() < until;
    while waits(watcher.world()) && watcher.next_event() {}
    watcher.world().strike(&Strike::CrashBrowser { fates: 0 });
    watcher.on_fault("all nodes crashed, and start again");
    watcher.world().strike(&Strike::StartAll);
    watcher.world().heal();
}
