//! Names every public item of the first released build. If one is gone, this test does not compile.
//!
//! `cargo-semver-checks` would need that build's sources, which a shallow clone lacks.

#![allow(unused_imports, reason = "it is enough that the names exist")]

use tabraft::*;

macro_rules! items {
    ($($($parent:ident)::+ => $($name:ident),+;)+) => { $(use $($parent)::+::{$($name as _),+};)+ };
}

macro_rules! fields {
    ($($type:ty => $($name:ident),+;)+) => { $($(let _ = |value: &$type| _ = &value.$name;)+)+ };
}

macro_rules! methods {
    ($($type:ty => $($name:ident),+;)+) => { $($(let _ = <$type>::$name;)+)+ };
}

#[test]
fn modules_types_functions_and_constants_exist() {
    items! {
        tabraft => check, frame, kv, node, planted, sim, wal, wire;
        check => History, Model, Replicas, edn, history, journal, linear, model, replicas;
        check::edn => write;
        check::history => Answered, Asked, History;
        check::journal => Broken, Journal, OPERATIONS_MAX, SETTLED_US, Standing, VALUE_BYTES_MAX,
            hash;
        check::linear => Call, Initial, Operation, Position, Return, Returned, Verdict, check,
            check_positions;
        check::model => Model, Version;
        check::replicas => Replicas;
        frame => FrameError, Kind, VERSION_OFFSET, decode, encode, open, seal;
        kv => Applied, Command, KEY_BYTES_MAX, Op, Outcome, Refusal, SESSION_WINDOW_MAX,
            SESSIONS_MAX, Store, VALUE_BYTES_MAX, command, session, store, tally;
        kv::command => Command, Op, Outcome, Refusal, check_key;
        kv::session => Admission, Sessions;
        kv::store => Applied, Store, StoreImage;
        kv::tally => Tally;
        node => Config, Dropped, ELECTION_TICKS, Event, HEARTBEAT_TICKS, INFLIGHT_MAX, Input,
            Limits, MESSAGE_BYTES_MAX, Marks, Node, Output, Report, Role, StartError,
            UNCOMMITTED_BYTES_MAX, admit, apply, entry, log, reads, ready, requests, succession,
            transfer;
        node::admit => Rejection, admit, decode_changes, may_campaign;
        node::entry => Content, Slot;
        node::log => Log, cost;
        node::requests => SCAN_MAX;
        node::transfer => CHUNK_BYTES;
        planted => Bug;
        sim => CrashPoint, Moment, Settings, World, agenda, campaign, client, disk, fault, golden,
            host, loss, narrate, nemesis, network, origin, shrink, story;
        sim::agenda => Agenda, Happening;
        sim::campaign => Outcome, Scenario, run;
        sim::client => Client, Plan, WAKE_MS;
        sim::disk => Completed, Disk, Durability, Durable, installs;
        sim::fault => Faults;
        sim::golden => GOLDEN, differing;
        sim::host => Disowned, Host, State;
        sim::loss => Damaged, Loss;
        sim::narrate => entry, event, membership, sent, wrote;
        sim::nemesis => Strike, Timed, Trap, Who, schedule, strike;
        sim::nemesis::schedule => Taste, draw, limits;
        sim::network => Network, State, Weather;
        sim::origin => Notice, Origin;
        sim::shrink => shrink;
        sim::story => Story;
        wal => Damage, HardState, Record, Recovered, Replay, Snapshot, Tables, WriteBatch,
            bootstrap, first, found, is_untouched, join, record, replay, salvage, snapshot;
        wal::first => bootstrap, found, is_untouched, join;
        wal::record => HardState, Record, WriteBatch;
        wal::replay => Damage, Extent, Recovered, Replay, Tables, replay;
        wal::salvage => Tail, Unsalvageable, salvage;
        wal::snapshot => Snapshot, encode;
        wire => Address, Answer, Ask, Body, ClientId, ClusterId, Entries, EntryKind, Envelope,
            LogEntry, MemberChange, Membership, NUMBER_MAX, NodeId, Part, RaftKind, RaftMessage,
            Read, Reply, Request, SnapshotAnswer, SnapshotMessage;
    }
}

#[test]
fn variants_exist() {
    items! {
        check::linear::Call => Put, Delete, Cas, Get;
        check::linear::Initial => Absent, Unknown;
        check::linear::Return => Put, Deleted, Swapped, Value;
        check::linear::Verdict => Linearizable, NotLinearizable, TooHard;
        frame::FrameError => Short, Long, Magic, Kind, Version, TooLarge, Checksum, Contents;
        frame::Kind => Record, Snapshot, Envelope, Backup, Run;
        kv::command::Command => Open, Write;
        kv::command::Op => Put, Delete, Cas;
        kv::command::Outcome => Opened, Put, Deleted, Swapped, Refused, Changed;
        kv::command::Refusal => KeyEmpty, KeyTooLarge, ValueTooLarge, SessionExpired, WindowFull,
            Answered, Malformed, Busy, ConfChange, ConfChangePending, LastVoter, NotMember,
            AlreadyMember, LearnerBehind;
        kv::session::Admission => New, Again, Refused;
        node::Input => Tick, Receive, Garbage, Persisted, Configure, Campaign, TransferLeader,
            Snapshot, Salvage, Succeed, Woke, Again, Fetched;
        node::Output => Persist, Send, Fetch, Again, Event;
        node::admit::Rejection => Foreign, Misaddressed, Unsound;
        node::entry::Content => Empty, Open, Write, Membership, Unknown;
        node::entry::Slot => Compacted, Beyond, Entry;
        planted::Bug => AcknowledgesBeforeComplete, AnswersBeforeDurable, TermNotDurable,
            VoteNotPersisted, LeaseRead, ReadBeforeApply, DamagedTailCut, CompactsBeforeDurable,
            SnapshotWithoutMembership, SnapshotWithoutSessions, OlderSnapshotWins, AppliesTwice,
            NoDeduplication, SalvagesFollower, ForgottenVotes, MembershipBeforeDurable, FoldForgets,
            EpochNotRaised, EpochNotChecked;
        sim::agenda::Happening => Arrive, Written, Again, Tick, Wake, Fetched, Death, Revival,
            Start;
        sim::disk::Durability => Strict, Relaxed;
        sim::host::State => Down, Up, Paused;
        sim::loss::Damaged => Record, Snapshot, Missing;
        sim::loss::Loss => Damaged, Evicted, Forgot;
        sim::nemesis::Strike => Crash, CrashTab, CrashBrowser, CutPower, Start, StartAll, Pause,
            Resume, TakeOver, ThawAll, Split, Isolate, Mute, Cut, Heal, Weather, SlowDisk, Abort,
            Fill, Free, CloseDisk, Damage, Evict, JumpClock, StopClock, Skew, Change, Transfer,
            Campaign, Snapshot, Trap, Limit, Operate;
        sim::nemesis::Trap => Transfer, Install, Deposed;
        sim::nemesis::Who => Nth, Leader;
        sim::network::State => Whole, Flipped, OtherVersion, OtherCluster;
        sim::origin::Notice => Soon, Late, Never;
        wal::replay::Damage => Record, MissingRecord, Foreign, Inconsistent, Snapshot,
            MissingSnapshot, NoSnapshot;
        wal::salvage::Unsalvageable => Empty, Damaged, NotLeader, OutOfReach;
        wire::Address => Node, Client;
        wire::Answer => Applied, Value, Pairs, Status, Retry, Refused;
        wire::Ask => OpenSession, Write, Get, Scan, Status, ChangeMembership;
        wire::Body => Raft, Requests, Forwarded, Replies, Hello, Snapshot, SnapshotAnswer,
            NotMember;
        wire::MemberChange => AddVoter, AddLearner, Remove;
        wire::Part => Stored, Chunk;
        wire::Read => Linearizable, Stale;
        wire::SnapshotAnswer => Have, NotFound, Damaged, Installed;
    }
}

#[test]
fn fields_exist() {
    fields! {
        check::history::Answered => answer;
        check::history::Asked => client, ask, answer;
        check::history::History => requests, newest_applied;
        check::journal::Broken => key, reason;
        check::journal::Standing => operations, left_out, broken;
        check::linear::Operation => client, key, call, invoked, returned;
        check::linear::Position => index, term;
        check::linear::Returned => at, answer, position;
        check::replicas::Replicas => model;
        kv::store::Applied => index, term, outcome;
        kv::tally::Tally => pairs, bytes;
        node::Dropped => garbage, foreign, misaddressed, unsound;
        node::log::Log => hard_state, conf_state;
        sim::Settings => seed, cluster, limits, tick_ms, origin, durability;
        sim::World => agenda, network, hosts, clients, story, replicas, history, mailbox, events,
            crash_point, faults, lost, losses;
        sim::campaign::Outcome => violation, faults, ops, virtual_ms, hash;
        sim::campaign::Scenario => settings, tabs, joiners, losses, clients, plan, torment_ms,
            strikes;
        sim::client::Client => id;
        sim::client::Plan => operations, in_flight, reads_pct, keys, patience_ms, think_ms;
        sim::disk::Completed => life, record;
        sim::disk::Disk => tables, durable, begun, held, aborts, full;
        sim::disk::Durable => term, vote, commit, last_index;
        sim::host::Disowned => node, frozen;
        sim::host::Host => id, tab, state, disk, limits, pace_pct, clock_stopped, sends, applies,
            tries;
        sim::nemesis::Timed => at_ms, strike;
        sim::nemesis::schedule::Taste => torment_ms, churned, losses;
        sim::network::Network => weather, slow_disks;
        sim::network::Weather => loss_pct, duplicate_pct, spoil_pct, delay_ms, disk_ms;
        sim::origin::Origin => shared_store, salvage, succession, revive;
        wal::record::HardState => term, vote, commit;
        wal::record::Record => cluster, node, seq, from_seq, oldest_seq, hard_state, led_term,
            entries, membership, snapshot;
        wal::record::WriteBatch => seq, record, snapshot, folds_from, drop_records_below,
            drop_snapshots_below;
        wal::replay::Extent => seq, first_index, last_index, bytes, foldable;
        wal::replay::Recovered => cluster, snapshot, membership, store, applied, hard_state,
            led_term, base, entries, last_seq, extents, fell_back_from;
        wal::replay::Tables => records, snapshots;
        wal::salvage::Tail => term, previous, entries, commit;
        wal::snapshot::Snapshot => cluster, index, term, membership, store;
        wire::Envelope => cluster, from, body;
        wire::Reply => id, answer;
        wire::Request => id, ask;
    }
}

#[test]
fn methods_exist() {
    let _ = |replicas: &mut check::Replicas, node: &node::Node, disk: &sim::disk::Disk| {
        replicas.observe(1, node, disk)
    };
    methods! {
        check::history::Answered => at;
        check::history::Asked => at;
        check::history::History => asked, answered, check;
        check::journal::Journal => new, invoked, returned, did_nothing, open_writes, standing,
            has_news, is_suspicious, judge;
        check::model::Model => commit, effect, versions, pairs;
        check::replicas::Replicas => is_sound, violations, violated, committed, newest,
            observe_zombie, wiped, store;
        frame::Kind => version, oldest_version, payload_max;
        kv::command::Command => encode, decode;
        kv::command::Op => key, check;
        kv::session::Sessions => len, is_empty, open, admit, keep;
        kv::store::Store => apply, get, scan, len, is_empty, digest, image, without_sessions,
            restore;
        kv::tally::Tally => add, digest;
        node::Node => new, handle, poll, envelope, log, store, is_leader, id, leader, snapshot,
            term, commit, applied;
        node::log::Log => new, first, last, bytes, terms, term_at, append, compact, install,
            take_wanted, offer_snapshot, drop_snapshot, keep_snapshots_for;
        sim::World => new, add_client, send, step, run;
        sim::agenda::Agenda => now, add, next_at, pop, advance_to, len, is_empty;
        sim::campaign::Scenario => of, play, trace, history;
        sim::client::Client => new, asked, is_done, stop, hear, speak;
        sim::disk::Disk => of, open, owner, wipe, evict, begin, in_flight, installs, complete,
            lose_host, unsynced, lose_unsynced;
        sim::fault::Faults => count, of, total, add, missing;
        sim::host::Host => new, node, life, running, take, pause, resume, disown, crash;
        sim::network::Network => new, cut, partition, heal, deliveries, disk_delay;
        sim::network::State => of;
        sim::story::Story => listen, listen_with_times, at, take_lines, hash, sent, wrote;
        wal::record::Record => encode, is_within_bounds, decode;
        wal::replay::Extent => of;
        wal::replay::Recovered => committed;
        wal::replay::Replay => new, follow, finish;
        wal::replay::Tables => is_empty, write;
        wal::snapshot::Snapshot => encode, decode, encode_backup, decode_backup, nothing,
            is_nothing;
        wire::Envelope => encode, decode;
    }
}
