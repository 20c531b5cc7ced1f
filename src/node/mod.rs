//! One node, without I/O. Inputs go in and outputs come out. The node has no clock, randomness,
//! disk or network; its host provides them.
//!
//! ```text
//!              Input                             Output
//!   Tick ───────────────┐              ┌──▶ Persist(WriteBatch)   one at a time
//!   Receive(Envelope) ──┤   ┌──────┐   ├──▶ Send { to, body }
//!   Persisted(seq) ─────┼──▶│ Node │──▶├──▶ Fetch               a snapshot, from a peer's disk
//!   Salvage, Succeed ───┤   └──────┘   ├──▶ Again               there is more to do
//!   Configure, ... ─────┘              └──▶ Event
//! ```
//!
//! # What the host must do
//!
//! 1. After each call to [`Node::handle`], call [`Node::poll`] until it returns `None`, and carry
//!    out the outputs in order.
//! 2. Write each [`WriteBatch`] in one durable transaction. Send [`Input::Persisted`] only after
//!    the transaction is complete. The node sends no other batch before that. It collects new
//!    writes in the meantime, so one transaction covers many of them (group commit).
//! 3. Send messages in order if you can. Lost, duplicated or reordered ones only cost time.
//! 4. Never run two nodes with the same id, and always recover a disk with [`wal::replay`].
//! 5. Use a new `epoch` each time a node starts, so that answers to an earlier run's reads are not
//!    mistaken for its own.
//! 6. If `shared_store` is set, read the snapshot that [`Output::Fetch`] asks for. Send
//!    [`Input::Fetched`] whether it was found or not.
//! 7. After [`Output::Again`], send [`Input::Again`]. If other inputs wait, they may go first.
//! 8. After a sleep (a frozen tab, for example), send [`Input::Woke`] before any other input.
//!
//! The same configuration, disk and inputs always produce the same outputs, natively and in
//! WebAssembly.
//!
//! # Where to read
//!
//! A write passes through [`requests`] (propose), [`ready`] (send), `persist.rs` (write to disk)
//! and [`apply`] (apply and answer). The other modules:
//!
//! - [`reads`]: linearizable reads
//! - [`admit`]: checks on messages before raft-rs sees them
//! - [`capacity`]: how much a node may store
//! - [`log`]: the log in memory
//! - [`transfer`]: snapshots for followers that are far behind
//! - [`succession`]: faster failover when a leader is known to be dead
//! - [`ticker`]: fewer wake-ups for idle nodes
//! - `rules.rs`: the paper's Raft; `refused.rs`: why a node refuses a request
//! - [`facts`]: what only the node knows about its steps, for display
//! - [`entry`]: what one log entry contains, for display
//!
//! [`wal::replay`]: crate::wal::replay()

pub mod admit;
pub mod apply;
pub mod capacity;
mod config;
mod departure;
mod disk;
pub mod entry;
pub mod facts;
mod first_edition;
mod fold;
mod heartbeats;
mod invariants;
pub mod log;
mod omissions;
mod persist;
pub mod reads;
pub mod ready;
mod receive;
mod refused;
mod report;
pub mod requests;
mod resume;
mod rules;
mod silence;
mod slow_disk;
pub mod succession;
pub mod ticker;
pub mod transfer;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use raft::eraftpb::Entry;
use raft::{Config as RaftConfig, RaftState, RawNode, StateRole};
use xxhash_rust::xxh3::xxh3_64;

pub use config::{
    Config, ELECTION_TICKS, HEARTBEAT_TICKS, INFLIGHT_MAX, Limits, MESSAGE_BYTES_MAX, StartError,
    UNCOMMITTED_BYTES_MAX,
};
use departure::Departure;
use disk::Disk;
use facts::{CampaignCause, Facts};
pub use persist::COMMIT_DELAY_MS;
use refused::Refusals;
pub use refused::{Reason, Refused};
pub use report::{Election, Event, Marks};
use rules::RefusedVotes;
pub use rules::Rules;

use crate::edition::{self, Change};
use crate::frame::FrameError;
use crate::kv::Store;
use crate::wal::{Recovered, Snapshot, WriteBatch};
use crate::wire::{Address, Body, ClientId, Envelope, NodeId, RaftMessage, Reply};
pub use crate::wire::{Dropped, Report, Role};
use log::Log;
use reads::Reads;
use ready::{Held, LastAppend};
use requests::{PostponedWrites, Waiters};
use succession::{EarlyVotes, Succession};
use transfer::{Incoming, Outgoing};

/// Something the host tells a node. Pass it to [`Node::handle`].
#[derive(Clone, Debug, PartialEq)]
pub enum Input {
    /// One tick interval has passed. Tabs use 50 ms.
    Tick,
    /// An envelope arrived.
    Receive(Envelope),
    /// Bytes arrived that could not be decoded as an envelope.
    Garbage(FrameError),
    /// The batch with this sequence number is durable.
    Persisted(u64),
    /// Use new limits from now on.
    Configure(Limits),
    /// Start an election now instead of waiting for the election timeout, because the host knows
    /// that there is no leader. The pre-vote phase still applies (Raft thesis, section 9.6).
    Campaign,
    /// Transfer leadership to this node, or to the voter with the most complete log if `None`.
    /// Then voters that still answer come first. Ignored unless this node leads.
    TransferLeader(Option<NodeId>),
    /// Take a snapshot now.
    Snapshot,
    /// The newest WAL records of a dead leader, with their sequence numbers. The node takes over
    /// entries that the leader had not sent yet ([`wal::salvage`](crate::wal::salvage)).
    Salvage {
        leader: NodeId,
        records: Vec<(u64, Vec<u8>)>,
    },
    /// This leader is dead, and this node should campaign in its place.
    Succeed(NodeId),
    /// The host was asleep for this many ticks.
    Woke { ticks: u64 },
    /// The answer to [`Output::Again`].
    Again,
    /// The answer to [`Output::Fetch`]. `body` is `None` if the snapshot was not found.
    Fetched {
        from: NodeId,
        index: u64,
        body: Option<Vec<u8>>,
    },
}

impl Input {
    /// Whether nothing but heartbeats, or their responses, have arrived.
    pub fn is_heartbeat(&self) -> bool {
        matches!(self, Self::Receive(envelope) if envelope.body.has_only_heartbeats())
    }
}

/// Something the host must do. [`Node::poll`] returns the outputs in order.
#[derive(Clone, Debug, PartialEq)]
pub enum Output {
    /// Write this batch in one durable transaction, then send [`Input::Persisted`].
    Persist(WriteBatch),
    /// Send this message. [`Node::envelope`] wraps it for the network.
    Send { to: Address, body: Body },
    /// Read another node's snapshot at this index from its disk, then send [`Input::Fetched`].
    Fetch { from: NodeId, index: u64 },
    /// There is more to apply or answer. Send [`Input::Again`] after the inputs that are already
    /// waiting.
    Again,
    /// Something happened that the host may want to show or record.
    Event(Event),
}

/// One node of the cluster.
pub struct Node {
    config: Config,
    rules: Rules,
    /// See [`Node::set_disk_handover`].
    disk_handover: bool,
    /// See [`Node::set_commit_delay`].
    commit_delay_ticks: u32,
    raw: RawNode<Log>,
    store: Store,
    applied: u64,
    /// Bytes of the entries applied since the last snapshot.
    bytes_since_snapshot: u64,
    data_bytes_max: u64,
    /// Committed entries that are not applied yet.
    committed: VecDeque<Entry>,
    disk: Disk,
    held: VecDeque<Held>,
    /// Raft messages to send at the end of this turn.
    unsent: Vec<RaftMessage>,
    /// The last append sent to each follower.
    last_appends: BTreeMap<NodeId, LastAppend>,
    /// The decoded form of a snapshot that is about to be passed to raft-rs.
    admitted_snapshot: Option<Snapshot>,
    /// A snapshot that this node is receiving.
    incoming: Option<Incoming>,
    /// The sender and index of the snapshot that is being written to disk.
    installing: Option<(NodeId, u64)>,
    /// Snapshots that this leader is sending, by follower.
    outgoing: BTreeMap<NodeId, Outgoing>,
    /// Followers that could not read this leader's disk.
    unreadable: BTreeSet<NodeId>,
    /// When this leader last heard from each follower: its term, and the tick.
    heard: BTreeMap<NodeId, (u64, u64)>,
    /// Ticks during which this node doesn't campaign, because it has slept. `None` if it has heard from
    /// a leader since.
    rests_for: Option<usize>,
    succession: Option<Succession>,
    early_votes: EarlyVotes,
    refused_votes: RefusedVotes,
    kept_timer: Option<rules::Timer>,
    refusals: Refusals,
    facts: Facts,
    /// Set after this node was removed, until enough others know about it.
    departure: Option<Departure>,
    /// Whether [`Event::Removed`] was sent.
    departed: bool,
    reads: Reads,
    waiters: Waiters,
    postponed: PostponedWrites,
    /// Replies to send at the end of this turn, by client.
    replies: BTreeMap<ClientId, Vec<Reply>>,
    tick: u64,
    campaigns: u64,
    seen: Seen,
    dropped: Dropped,
    outputs: VecDeque<Output>,
    /// Whether an [`Output::Again`] is still unanswered.
    again: bool,
}

/// The state last reported in [`Event::Changed`].
#[derive(Default, PartialEq)]
struct Seen {
    role: Option<Role>,
    term: u64,
    leader: NodeId,
}

impl Node {
    /// Starts a node from what [`wal::replay`](crate::wal::replay()) recovered.
    ///
    /// # Errors
    /// [`StartError::Raft`] if raft-rs rejects the configuration or the log.
    pub fn new(config: Config, recovered: Recovered) -> Result<Self, StartError> {
        Self::with_rules(config, Rules::default(), recovered)
    }

    /// Like [`Node::new`], with other [`Rules`].
    ///
    /// # Errors
    /// Those of [`Node::new`].
    pub fn with_rules(
        config: Config,
        rules: Rules,
        recovered: Recovered,
    ) -> Result<Self, StartError> {
        let (disk, facts) = (Disk::new(&recovered), Facts::new(&recovered));
        // A node that starts for the first time has missed no messages.
        let lived_before = recovered.last_seq > 1;
        let Recovered {
            snapshot: (snapshot, _),
            membership,
            store,
            applied,
            hard_state,
            base,
            entries,
            ..
        } = recovered;
        let mut state = RaftState {
            conf_state: membership.into(),
            ..RaftState::default()
        };
        state.hard_state.term = hard_state.term;
        state.hard_state.vote = hard_state.vote;
        state.hard_state.commit = hard_state.commit;
        let entries: Vec<Entry> = entries.into_iter().map(Into::into).collect();
        let since = entries
            .iter()
            .filter(|it| (snapshot + 1..=applied).contains(&it.index));
        let bytes_since_snapshot = since.map(log::cost).sum();
        let mut log = Log::new(base, entries, state);
        // The disk also has the entries since the older snapshot, in case the newer one is damaged.
        if !edition::replays_without(Change::CompactsAtStart) {
            let limits = config.limits;
            log.compact(snapshot, limits.catchup_entries, limits.snapshot_bytes);
        }
        let raft_config = RaftConfig {
            id: config.id,
            election_tick: ELECTION_TICKS,
            max_election_tick: 2 * ELECTION_TICKS + slow_disk::PATIENCE_TICKS,
            heartbeat_tick: HEARTBEAT_TICKS,
            applied,
            max_size_per_msg: MESSAGE_BYTES_MAX,
            max_inflight_msgs: INFLIGHT_MAX,
            max_uncommitted_size: UNCOMMITTED_BYTES_MAX,
            check_quorum: rules.check_quorum,
            pre_vote: rules.pre_vote,
            // Followers learn the commit index with the next entries or the next heartbeat. A
            // separate message, and the answer to it, would double the traffic of a single write.
            skip_bcast_commit: true,
            ..RaftConfig::default()
        };
        raft_config.validate()?;
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let mut node = Self {
            config,
            rules,
            disk_handover: true,
            commit_delay_ticks: 0,
            raw: RawNode::new(&raft_config, log, &logger)?,
            store,
            applied,
            bytes_since_snapshot,
            data_bytes_max: capacity::DATA_BYTES_MAX,
            committed: VecDeque::new(),
            disk,
            held: VecDeque::new(),
            unsent: Vec::new(),
            last_appends: BTreeMap::new(),
            admitted_snapshot: None,
            incoming: None,
            installing: None,
            outgoing: BTreeMap::new(),
            unreadable: BTreeSet::new(),
            heard: BTreeMap::new(),
            rests_for: None,
            succession: None,
            early_votes: EarlyVotes::default(),
            refused_votes: RefusedVotes::default(),
            kept_timer: None,
            refusals: Refusals::default(),
            facts,
            departure: None,
            departed: false,
            reads: Reads::default(),
            waiters: Waiters::default(),
            postponed: PostponedWrites::default(),
            replies: BTreeMap::new(),
            tick: 0,
            campaigns: 0,
            seen: Seen::default(),
            dropped: Dropped::default(),
            outputs: VecDeque::new(),
            again: false,
        };
        node.settle();
        let membership = node.membership();
        if !membership.voters.is_empty() && !membership.has(node.config.id) {
            node.depart(node.applied);
        } else if lived_before && !rules.is_paper {
            node.say_hello();
        }
        Ok(node)
    }

    /// Processes one input. Call [`Node::poll`] for the outputs afterwards.
    pub fn handle(&mut self, input: Input) {
        let before = self.monotonic_state();
        match input {
            Input::Tick => self.on_tick(),
            Input::Receive(envelope) => self.on_envelope(envelope),
            Input::Garbage(FrameError::Newer { .. } | FrameError::Older { .. }) => {
                self.dropped.foreign += 1
            }
            Input::Garbage(_) => self.dropped.garbage += 1,
            Input::Persisted(seq) => self.on_persisted(seq),
            Input::Configure(limits) => {
                let keeps_fewer = limits.catchup_entries < self.config.limits.catchup_entries;
                self.config.limits = limits;
                if keeps_fewer && !edition::replays_without(Change::CompactsWhenConfigured) {
                    self.compact();
                }
                self.take_snapshot_if_due();
            }
            // In the paper, only timeouts start elections, and only messages end a leadership.
            Input::Campaign | Input::Salvage { .. } | Input::Succeed(_) | Input::Woke { .. }
                if self.rules.is_paper => {}
            Input::Campaign => self.on_campaign(),
            Input::TransferLeader(to) => self.on_transfer(to),
            Input::Snapshot => self.take_snapshot(),
            Input::Salvage { leader, records } => self.on_salvage(leader, &records),
            Input::Succeed(leader) => self.on_succeed(leader),
            Input::Again => self.again = false,
            Input::Woke { ticks } => self.on_woke(ticks),
            Input::Fetched { from, index, body } => self.on_fetched(from, index, body),
        }
        self.settle();
        self.assert_invariants(&before);
    }

    /// Returns the next output for the host to carry out, or `None` if there are no more.
    pub fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    /// Wraps a body from [`Output::Send`] in an envelope from this node.
    pub fn envelope(&self, body: Body) -> Envelope {
        Envelope {
            cluster: self.config.cluster,
            from: Address::Node(self.config.id),
            body,
        }
    }

    /// The log in memory.
    pub fn log(&self) -> &Log {
        self.raw.store()
    }

    /// The state machine with everything applied so far.
    pub fn store(&self) -> &Store {
        &self.store
    }

    pub fn is_leader(&self) -> bool {
        self.raw.raft.state == StateRole::Leader
    }

    pub fn id(&self) -> NodeId {
        self.config.id
    }

    /// The leader that this node knows of, or 0.
    pub fn leader(&self) -> NodeId {
        self.raw.raft.leader_id
    }

    /// Index and term of the newest durable snapshot.
    pub fn snapshot(&self) -> (u64, u64) {
        self.disk.snapshot
    }

    /// How many keys that snapshot has.
    pub fn snapshot_keys(&self) -> u64 {
        self.disk.snapshot_keys
    }

    pub fn term(&self) -> u64 {
        self.raw.raft.term
    }

    /// The candidate that got its vote in this term, or 0.
    pub fn vote(&self) -> NodeId {
        self.raw.raft.vote
    }

    /// Index of the newest entry known to be committed.
    pub fn commit(&self) -> u64 {
        self.raw.raft.raft_log.committed
    }

    /// Index of the newest applied entry.
    pub fn applied(&self) -> u64 {
        self.applied
    }

    fn on_tick(&mut self) {
        self.tick += 1;
        let rests = self.rests();
        let raft = &self.raw.raft;
        let would_campaign =
            !self.is_leader() && raft.election_elapsed + 1 >= raft.randomized_election_timeout();
        // A campaign starts with a durable vote. A slow disk could delay it for a long time.
        let waits_for_disk = raft.promotable() && !self.disk.is_settled();
        let may_campaign = admit::may_campaign(raft) && !waits_for_disk && !rests;
        if !would_campaign || may_campaign {
            self.step_with_cause(CampaignCause::Timeout, |node| node.raw.tick());
            self.campaigns += u64::from(would_campaign);
        }
        self.expire_requests();
        self.watch_transfers();
        self.tick_succession();
        self.give_up_on_silent();
        self.give_way_if_disk_hangs();
        self.look_for_leader();
        self.pursue_departure();
        self.disk.flush_lazily(self.commit_delay_ticks);
        self.disk.pace.age(self.tick);
    }

    /// raft-rs refuses to campaign while a conf change is not applied, but it would let a learner
    /// campaign.
    fn on_campaign(&mut self) {
        let raft = &self.raw.raft;
        let may = raft.promotable() && raft.leader_id == 0 && admit::may_campaign(raft);
        if may && self.step_with_cause(CampaignCause::Host, |node| node.raw.campaign().is_ok()) {
            self.campaigns += 1;
        }
    }

    fn on_transfer(&mut self, to: Option<NodeId>) {
        if !self.is_leader() {
            return;
        }
        let me = self.config.id;
        let conf = self.raw.raft.prs().conf().to_conf_state();
        let most_of_log = || {
            let voters = conf.voters.iter().filter(|id| **id != me);
            let matched = |id: &u64| self.raw.raft.prs().get(*id).map_or(0, |pr| pr.matched);
            let answers =
                |id: &u64| self.hears(*id) || edition::replays_without(Change::HandoverSkipsSilent);
            voters
                .copied()
                .max_by_key(|id| (answers(id), matched(id), u64::MAX - id))
        };
        if let Some(to) = to.or_else(most_of_log) {
            self.facts.is_disk_handover = false;
            self.raw.transfer_leader(to);
        }
    }

    /// Replaces raft-rs's random election timeout after every step. The new one depends only on the
    /// seed and the node's state, which makes runs reproducible.
    fn set_election_timeout(&mut self) {
        let mut bytes = [0; 40];
        let state = [
            self.config.seed,
            self.config.id,
            self.raw.raft.term,
            self.raw.raft.state as u64,
            self.campaigns,
        ];
        for (chunk, number) in bytes.as_chunks_mut::<8>().0.iter_mut().zip(state) {
            *chunk = number.to_le_bytes();
        }
        let patience = self.extra_timeout_ticks();
        let spread = (xxh3_64(&bytes) % ELECTION_TICKS as u64) as usize;
        let timeout = self
            .kept_timeout()
            .unwrap_or(ELECTION_TICKS + spread + patience);
        self.raw.raft.set_randomized_election_timeout(timeout);
    }

    fn emit(&mut self, event: Event) {
        self.outputs.push_back(Output::Event(event));
    }

    fn send(&mut self, to: Address, body: Body) {
        self.outputs.push_back(Output::Send { to, body });
    }
}
