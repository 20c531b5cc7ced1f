//! Follows unanswered writes through a scenario's faults as a tab does, several at once, and compares each outcome with the committed log.

use std::collections::BTreeSet;

use fastrand::Rng;
use model::outcome::follower::Follower;
use model::outcome::search::has_effect;
use model::outcome::{Discarded, FOLLOWED_MAX, LogCopy, Whereabouts, WriteId, WriteOutcome};
use model::worker::report::status_of;
use model::{NodeStatus, State, Status};
use tabraft::client::{Call, Client, Input, Operation, Output, Target, Writes};
use tabraft::kv::{Command, Op, Outcome};
use tabraft::node::{self, Node, Rules};
use tabraft::sim::World;
use tabraft::sim::campaign::{Director, Scenario};
use tabraft::sim::host::State as HostState;
use tabraft::wire::{Address, Answer, Body, Envelope};

use crate::ensure;
use crate::kinds::check_kinds;

const ROUND_MS: u64 = 40;
/// How long the run goes on after the last fault.
const AFTER_MS: u64 = 6_000;
/// How much longer it goes on while a write is open. After many timeouts, the client waits long before it retries a request.
const OVERTIME_MS: u64 = 20_000;
/// A visitor sends the next write after one of these times, even if the last one is still open, or its call still waits.
const PATIENCE_MS: [u64; 4] = [100, 600, 4_000, 4_000];
/// The simulator's own clients have small ids.
const VISITOR: u64 = 1 << 40;

struct Followed {
    call: u64,
    /// When the visitor sends the next write at the latest.
    next_ms: u64,
    before: Status,
    follower: Option<(WriteId, Follower)>,
    has_ended: bool,
    is_known: bool,
    /// Every entry that has contained the write: node, index and term.
    entries: BTreeSet<(u64, u64, u64)>,
    /// So many more leaders are cut off just before they get the write. The scenario's own faults rarely hit that moment.
    leaders_to_cut: u8,
    /// Whether all attempts travel so slowly that the client's next request overtakes them.
    is_slow: bool,
}

/// A claim about the future, which is checked at the end.
enum Promise {
    NeverApplied(WriteId),
    NeverCommitted {
        write: WriteId,
        index: u64,
        term: u64,
    },
}

struct Visitor {
    client: Client,
    has_session: bool,
    /// Whether the tab also writes by itself, as *Keep writing* does.
    is_busy: bool,
    last_call: u64,
    give_up_call: Option<u64>,
    /// The writes whose calls wait or whose outcomes are open, oldest first.
    followed: Vec<Followed>,
    slow_attempts: Vec<(u64, Envelope)>,
    promises: Vec<Promise>,
}

pub fn check(seed: u64, is_paper: bool) -> Result<(), String> {
    let mut rng = Rng::with_seed(seed);
    let scenario = Scenario {
        burden: None,
        ..Scenario::of(seed)
    };
    let torment_ms = scenario.torment_ms;
    let mut world = World::new(scenario.settings);
    let mut visitor = Visitor {
        client: Client::new(scenario.settings.cluster, VISITOR, 1 << 20),
        has_session: !is_paper || rng.bool(),
        is_busy: rng.u8(..3) == 0,
        last_call: 0,
        give_up_call: None,
        followed: Vec::new(),
        slow_attempts: Vec::new(),
        promises: Vec::new(),
    };
    if is_paper {
        world.set_rules(Rules::PAPER);
        visitor.client.set_writes(if visitor.has_session {
            Writes::Once
        } else {
            Writes::OnceWithoutSession
        });
    }
    let mut director = Director::of(scenario, &mut world);
    let mut has_relented = false;
    let end_ms = |visitor: &Visitor| {
        torment_ms
            + AFTER_MS
            + if visitor.has_open_write() {
                OVERTIME_MS
            } else {
                0
            }
    };
    while world.agenda.now() < end_ms(&visitor) {
        world.run(ROUND_MS);
        let now_ms = world.agenda.now();
        while !has_relented && director.due_ms(&world) == Some(now_ms) {
            has_relented = director.announcement(&world).as_deref() == Some("all faults end");
            director.instruct(&mut world)?;
        }
        visitor.round(&mut world, &mut rng, now_ms < torment_ms)?;
    }
    visitor.check_end(&world)
}

impl Followed {
    fn cut_off_leader(&mut self, world: &mut World, target: Target, rng: &mut Rng) {
        let is_new_leader = |id| self.entries.iter().all(|(node, ..)| *node != id);
        match target {
            Target::Leader(id)
                if !self.has_ended && self.leaders_to_cut > 0 && is_new_leader(id) =>
            {
                let others =
                    Vec::from_iter(world.hosts.keys().copied().filter(|other| *other != id));
                let is_cut_off = world.network.cuts().any(|(from, _)| from == id);
                if !is_cut_off {
                    self.leaders_to_cut -= 1;
                    world.network.heal();
                    world.network.partition(&[id], &others);
                }
            }
            _ if self.has_ended && rng.u8(..40) == 0 => world.network.heal(),
            _ => {}
        }
    }
}

impl Visitor {
    fn round(&mut self, world: &mut World, rng: &mut Rng, may_write: bool) -> Result<(), String> {
        let now_ms = world.agenda.now();
        let status = status(world);
        let nodes = running(world).map(|node| (node.id(), node.role(), node.term()));
        let target = Target::choose(&nodes.collect::<Vec<_>>());
        if self.has_session {
            world
                .mailbox
                .retain(|envelope| !answers_membership_change(envelope));
        }
        let mut inputs = Vec::from_iter(world.mailbox.drain(..).map(Input::Receive));
        inputs.extend([Input::Target(target), Input::Tick]);
        self.followed
            .retain(|followed| !(followed.has_ended && followed.is_known));
        let is_due = self
            .followed
            .last()
            .is_none_or(|last| now_ms > last.next_ms);
        if may_write && is_due && self.followed.len() < FOLLOWED_MAX {
            let members = status.ids(|node| node.member);
            let node = rng.choice(members).filter(|_| rng.u8(..3) == 0);
            let timeout_ms = [40, 300, 1_200, 2_500][rng.usize(..4)];
            inputs.push(self.call(Operation::Write(op(rng)), node, now_ms + timeout_ms));
            self.followed.push(Followed {
                call: self.last_call,
                next_ms: now_ms + PATIENCE_MS[rng.usize(..PATIENCE_MS.len())],
                before: status.clone(),
                follower: None,
                has_ended: false,
                is_known: false,
                entries: BTreeSet::new(),
                leaders_to_cut: rng.u8(..7).saturating_sub(3),
                is_slow: self.has_session && rng.u8(..8) == 0,
            });
        } else if may_write && self.is_busy && rng.u8(..4) == 0 {
            inputs.push(self.call(Operation::Write(op(rng)), None, now_ms + 500));
        }
        inputs.push(Input::Flush);
        if let Some(followed) = self.followed.last_mut().filter(|_| may_write) {
            followed.cut_off_leader(world, target, rng);
        }
        for input in inputs {
            self.handle(world, input);
        }
        for place in 0..self.followed.len() {
            // A tab can't always ask in time.
            if rng.u8(..3) > 0 {
                self.ask(place, world, &status, target, rng)?;
            }
        }
        Ok(())
    }

    /// Only a write with a session is sure to get an outcome.
    fn has_open_write(&self) -> bool {
        self.has_session && self.followed.iter().any(|followed| !followed.is_known)
    }

    fn call(&mut self, operation: Operation, node: Option<u64>, deadline_ms: u64) -> Input {
        self.last_call += 1;
        Input::Call(Call {
            id: self.last_call,
            operation,
            node,
            deadline_ms: deadline_ms as f64,
        })
    }

    fn handle(&mut self, world: &mut World, input: Input) {
        self.client.handle(world.agenda.now() as f64, input);
        for followed in &mut self.followed {
            if followed.follower.is_none()
                && let Some((session, seq)) = self.client.session_and_seq(followed.call)
            {
                let write = WriteId { session, seq };
                followed.follower = Some((write, Follower::new(write, &followed.before)));
            }
        }
        while let Some(output) = self.client.poll() {
            match output {
                Output::Send { to, envelope } => self.send(world, to, envelope),
                Output::Done { call, .. } => {
                    self.give_up_call.take_if(|give_up| *give_up == call);
                    if let Some(followed) = self.followed.iter_mut().find(|own| own.call == call) {
                        followed.has_ended = true;
                        followed.is_known |= followed.follower.is_none();
                    }
                }
            }
        }
    }

    fn send(&mut self, world: &mut World, to: u64, envelope: Envelope) {
        // The simulated network duplicates messages, which a write without a session doesn't tolerate.
        if !self.has_session {
            return world.input(to, node::Input::Receive(envelope));
        }
        let is_slow = |followed: &Followed| followed.is_slow && !followed.has_ended;
        if self.followed.last().is_some_and(is_slow) {
            return self.slow_attempts.push((to, envelope));
        }
        world.send(envelope, Address::Node(to));
        for (to, envelope) in self.slow_attempts.drain(..) {
            world.send(envelope, Address::Node(to));
        }
    }

    fn ask(
        &mut self,
        place: usize,
        world: &mut World,
        status: &Status,
        target: Target,
        rng: &mut Rng,
    ) -> Result<(), String> {
        let has_later = place + 1 < self.followed.len();
        let followed = &mut self.followed[place];
        let (Some((write, follower)), false) = (&mut followed.follower, followed.is_known) else {
            return Ok(());
        };
        let write = *write;
        for node in running(world) {
            let entries = entries_of(node, write).map(|(index, term)| (node.id(), index, term));
            followed.entries.extend(entries);
        }
        let mut asked = follower.nodes(status);
        asked.retain(|_| rng.u8(..8) > 0);
        let findings = Vec::from_iter(asked.iter().filter_map(|id| {
            let node = world.hosts[id].node()?;
            Some((*id, follower.search().run(node)))
        }));
        let outcome = follower.on_findings(status, &findings);
        followed.is_known = !outcome.is_open();
        let proven_at = follower.proven_at(&outcome);
        let gives_up = matches!(target, Target::Leader(_))
            && self.give_up_call.is_none()
            && follower.should_give_up(&outcome, self.client.answered_below(write.session));
        let truth = Truth {
            world,
            status,
            write,
            has_later,
            asked: &asked,
            followed,
        };
        let is_true = truth.agrees_with(&outcome, &mut self.promises);
        ensure!(is_true, "false of {write:?}: {outcome:?}");
        let is_proven = proven_at.is_none_or(|index| truth.is_decided_at(index));
        ensure!(
            is_proven,
            "the log up to {proven_at:?} doesn't prove {outcome:?}"
        );
        if gives_up {
            let deadline_ms = world.agenda.now() + 10_000;
            let give_up = write.give_up("k", self.client.answered_below(write.session));
            let call = self.call(Operation::Other(give_up), None, deadline_ms);
            self.give_up_call = Some(self.last_call);
            self.handle(world, call);
        }
        Ok(())
    }

    fn check_end(&self, world: &World) -> Result<(), String> {
        for promise in &self.promises {
            match *promise {
                Promise::NeverApplied(write) => {
                    let effect = world.replicas.model.effect(write.session, write.seq);
                    ensure!(effect.is_none(), "{write:?} was discarded, but {effect:?}");
                }
                Promise::NeverCommitted { write, index, term } => {
                    let mut log = world.replicas.committed().iter();
                    let is_committed = log.any(|entry| {
                        (entry.index, entry.term) == (index, term) && contains(&entry.data, write)
                    });
                    ensure!(
                        !is_committed,
                        "entry {index} of term {term} was replaced, but is committed"
                    );
                }
            }
        }
        let status = status(world);
        let is_healthy = status.nodes.iter().all(|node| {
            let newest = world.replicas.newest();
            !node.member || (node.state == State::Running && node.last_index == newest)
        });
        ensure!(
            !(is_healthy && self.has_open_write()),
            "a write is still open, although the cluster has recovered"
        );
        Ok(())
    }
}

struct Truth<'a> {
    world: &'a World,
    status: &'a Status,
    write: WriteId,
    /// Whether the visitor has made another write that is still followed.
    has_later: bool,
    asked: &'a [u64],
    followed: &'a Followed,
}

impl Truth<'_> {
    fn agrees_with(&self, outcome: &WriteOutcome, promises: &mut Vec<Promise>) -> bool {
        use WriteOutcome::{Committed, Open, Unknown};
        let WriteId { session, seq } = self.write;
        let applied = self.world.replicas.model.effect(session, seq);
        let is_applied_at = |index: u64, effect: Option<bool>| {
            // A node knows the result of an entry that it has applied itself, and not got with a snapshot.
            let is_in_snapshot = running(self.world).any(|node| node.snapshot().0 >= index);
            applied.is_some_and(|applied| {
                applied.index == index
                    && effect.map_or(is_in_snapshot, |it| it == has_effect(*applied))
            })
        };
        if matches!(outcome, WriteOutcome::Discarded(_)) {
            promises.push(Promise::NeverApplied(self.write));
        }
        let terms = self.followed.entries.iter().map(|(_, _, term)| term);
        let leaders = BTreeSet::from_iter(terms).len();
        let claim = (outcome, leaders, self.write.has_session(), self.has_later);
        check_kinds!("outcome": match claim {
            (Committed { index, effect }, _, true, true) => is_applied_at(*index, *effect),
            (WriteOutcome::Discarded(Discarded::GivenUp), .., true) => self.write.has_session(),
            (Committed { index, effect }, 2.., ..) => is_applied_at(*index, *effect),
            (Committed { index, effect }, _, true, _) => is_applied_at(*index, *effect),
            (Committed { index, effect }, _, false, _) => is_applied_at(*index, *effect),
            (WriteOutcome::Discarded(Discarded::Replaced(copy)), 2.., ..) => self.is_overruled(*copy, promises),
            (WriteOutcome::Discarded(Discarded::Replaced(copy)), _, true, _) => self.is_overruled(*copy, promises),
            (WriteOutcome::Discarded(Discarded::Replaced(copy)), _, false, _) => self.is_overruled(*copy, promises),
            (WriteOutcome::Discarded(Discarded::Ignored { index }), ..) => self.is_committed_at(*index),
            (WriteOutcome::Discarded(Discarded::GivenUp), ..) => self.write.has_session(),
            (Open(Whereabouts::Held { copies, is_only, is_overruled: true }), ..) => {
                self.are_held(copies, *is_only) && copies.iter().all(|copy| self.is_overruled(*copy, promises))
            },
            (Open(Whereabouts::Held { copies, is_only, .. }), ..) => self.are_held(copies, *is_only),
            (Open(Whereabouts::Replaced(copy)), ..) => {
                self.holders(self.asked).is_empty() && self.is_overruled(*copy, promises)
            },
            (Open(Whereabouts::NotFound { silent }), ..) => {
                self.holders(&self.status.ids(|node| node.member && !silent.contains(&node.id))).is_empty()
            },
            (Unknown(_), ..) => self.are_facts_missing(),
        })
    }

    /// Whether the write's outcome was decided by the entry at this index, or an earlier one.
    fn is_decided_at(&self, index: u64) -> bool {
        let WriteId { session, seq } = self.write;
        let decides = |data| match Command::decode(data) {
            Some(Command::Write {
                session: of,
                answered_below,
                ..
            }) if of == session => answered_below > seq || contains(data, self.write),
            _ => false,
        };
        let log = self.world.replicas.committed().iter();
        let mut before = log.filter(|entry| entry.index <= index);
        // A write without a session is discarded by any entry that replaces it.
        !self.write.has_session() || before.any(|entry| decides(&entry.data))
    }

    fn holders(&self, ids: &[u64]) -> Vec<LogCopy> {
        let copy = |node: &Node| {
            let (index, _) = entries_of(node, self.write).next()?;
            let node = node.id();
            Some(LogCopy { node, index })
        };
        let nodes = ids.iter().filter_map(|id| self.world.hosts[id].node());
        nodes.filter_map(copy).collect()
    }

    fn are_held(&self, copies: &[LogCopy], is_only: bool) -> bool {
        let members = self.status.ids(|node| node.member);
        copies == self.holders(self.asked) && (!is_only || members == self.asked)
    }

    /// The node must have had the write there, and that entry must never be committed.
    fn is_overruled(&self, copy: LogCopy, promises: &mut Vec<Promise>) -> bool {
        let entries = self.followed.entries.iter();
        let mut there = entries.filter(|entry| (entry.0, entry.1) == (copy.node, copy.index));
        let Some(&(_, index, term)) = there.next() else {
            return false;
        };
        let write = self.write;
        promises.push(Promise::NeverCommitted { write, index, term });
        let newest = self.world.replicas.committed().last();
        newest.is_some_and(|newest| newest.index >= index || newest.term > term)
    }

    fn is_committed_at(&self, index: u64) -> bool {
        let mut log = self.world.replicas.committed().iter();
        log.any(|entry| entry.index == index && contains(&entry.data, self.write))
    }

    fn are_facts_missing(&self) -> bool {
        let applied_before = self.followed.before.nodes.iter().map(|node| node.applied);
        let applied_before = applied_before.min().unwrap_or(0);
        let is_compacted = |node: &Node| node.log().first() > applied_before + 1;
        let was_member = |id| self.followed.before.node(id).is_some_and(|it| it.member);
        running(self.world).any(is_compacted)
            || self
                .status
                .ids(|node| node.member && was_member(node.id))
                .is_empty()
    }
}

/// The mailbox also gets the replies to the scenario's membership changes. They have the same id as the request for a session.
fn answers_membership_change(envelope: &Envelope) -> bool {
    let Body::Replies { replies, .. } = &envelope.body else {
        return false;
    };
    replies.iter().any(|reply| {
        matches!(reply.answer, Answer::Applied(applied) if reply.id == 1 && applied.outcome != Outcome::Opened)
    })
}

/// All writes look alike, so that matching them by their text would fail.
fn op(rng: &mut Rng) -> Op {
    let (key, value) = ("city".to_owned(), "Oslo".into());
    match rng.u8(..4) {
        0 => Op::Delete { key },
        1 => Op::Cas {
            key,
            expected: None,
            value,
        },
        _ => Op::Put { key, value },
    }
}

fn contains(data: &[u8], write: WriteId) -> bool {
    matches!(Command::decode(data), Some(Command::Write { session, seq, .. }) if WriteId { session, seq } == write)
}

/// The index and term of each entry with the write in a node's log.
fn entries_of(node: &Node, write: WriteId) -> impl Iterator<Item = (u64, u64)> {
    let entries = node.log().iter();
    entries
        .filter(move |entry| contains(&entry.data, write))
        .map(|entry| (entry.index, entry.term))
}

fn running(world: &World) -> impl Iterator<Item = &Node> {
    world.hosts.values().filter_map(|host| match &host.state {
        HostState::Up(node) => Some(&**node),
        _ => None,
    })
}

fn status(world: &World) -> Status {
    let hosts = world.hosts.values();
    let newest = hosts
        .filter_map(|host| host.node())
        .max_by_key(|node| node.applied());
    let node_status = |(id, host): (&u64, &tabraft::sim::host::Host)| {
        let mut status = match &host.state {
            HostState::Up(node) => status_of(&node.report(), State::Running, host.life()),
            HostState::Paused(node) => status_of(&node.report(), State::Paused, host.life()),
            HostState::Down => NodeStatus::unknown(*id),
        };
        status.member = newest.is_none_or(|newest| newest.membership().has(*id));
        status
    };
    Status {
        nodes: world.hosts.iter().map(node_status).collect(),
        ..Status::default()
    }
}
