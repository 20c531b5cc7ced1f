//! Names every public item of the first released build. If one is gone, this test does not compile.

#![allow(unused_imports, reason = "it is enough that the names exist")]

/// Modules, types, functions and constants.
mod items {
    use tabraft::check as _0;
    use tabraft::check::History as _1;
    use tabraft::check::Model as _2;
    use tabraft::check::Replicas as _3;
    use tabraft::check::edn as _4;
    use tabraft::check::edn::write as _5;
    use tabraft::check::history as _6;
    use tabraft::check::history::Answered as _7;
    use tabraft::check::history::Asked as _8;
    use tabraft::check::history::History as _9;
    use tabraft::check::journal as _10;
    use tabraft::check::journal::Broken as _11;
    use tabraft::check::journal::Journal as _12;
    use tabraft::check::journal::OPERATIONS_MAX as _13;
    use tabraft::check::journal::SETTLED_US as _14;
    use tabraft::check::journal::Standing as _15;
    use tabraft::check::journal::VALUE_BYTES_MAX as _16;
    use tabraft::check::journal::hash as _17;
    use tabraft::check::linear as _18;
    use tabraft::check::linear::Call as _19;
    use tabraft::check::linear::Initial as _20;
    use tabraft::check::linear::Operation as _21;
    use tabraft::check::linear::Position as _22;
    use tabraft::check::linear::Return as _23;
    use tabraft::check::linear::Returned as _24;
    use tabraft::check::linear::Verdict as _25;
    use tabraft::check::linear::check as _26;
    use tabraft::check::linear::check_positions as _27;
    use tabraft::check::model as _28;
    use tabraft::check::model::Model as _29;
    use tabraft::check::model::Version as _30;
    use tabraft::check::replicas as _31;
    use tabraft::check::replicas::Replicas as _32;
    use tabraft::frame as _33;
    use tabraft::frame::FrameError as _34;
    use tabraft::frame::Kind as _35;
    use tabraft::frame::VERSION_OFFSET as _36;
    use tabraft::frame::decode as _37;
    use tabraft::frame::encode as _38;
    use tabraft::frame::open as _39;
    use tabraft::frame::seal as _40;
    use tabraft::kv as _41;
    use tabraft::kv::Applied as _42;
    use tabraft::kv::Command as _43;
    use tabraft::kv::KEY_BYTES_MAX as _44;
    use tabraft::kv::Op as _45;
    use tabraft::kv::Outcome as _46;
    use tabraft::kv::Refusal as _47;
    use tabraft::kv::SESSION_WINDOW_MAX as _49;
    use tabraft::kv::SESSIONS_MAX as _48;
    use tabraft::kv::Store as _50;
    use tabraft::kv::VALUE_BYTES_MAX as _51;
    use tabraft::kv::command as _52;
    use tabraft::kv::command::Command as _53;
    use tabraft::kv::command::Op as _54;
    use tabraft::kv::command::Outcome as _55;
    use tabraft::kv::command::Refusal as _56;
    use tabraft::kv::command::check_key as _57;
    use tabraft::kv::session as _58;
    use tabraft::kv::session::Admission as _59;
    use tabraft::kv::session::Sessions as _60;
    use tabraft::kv::store as _61;
    use tabraft::kv::store::Applied as _62;
    use tabraft::kv::store::Store as _63;
    use tabraft::kv::store::StoreImage as _64;
    use tabraft::kv::tally as _65;
    use tabraft::kv::tally::Tally as _66;
    use tabraft::node as _67;
    use tabraft::node::Config as _68;
    use tabraft::node::Dropped as _69;
    use tabraft::node::ELECTION_TICKS as _70;
    use tabraft::node::Event as _71;
    use tabraft::node::HEARTBEAT_TICKS as _72;
    use tabraft::node::INFLIGHT_MAX as _73;
    use tabraft::node::Input as _74;
    use tabraft::node::Limits as _75;
    use tabraft::node::MESSAGE_BYTES_MAX as _76;
    use tabraft::node::Marks as _77;
    use tabraft::node::Node as _78;
    use tabraft::node::Output as _79;
    use tabraft::node::Report as _80;
    use tabraft::node::Role as _81;
    use tabraft::node::StartError as _82;
    use tabraft::node::UNCOMMITTED_BYTES_MAX as _83;
    use tabraft::node::admit as _84;
    use tabraft::node::admit::Rejection as _85;
    use tabraft::node::admit::admit as _86;
    use tabraft::node::admit::decode_changes as _87;
    use tabraft::node::admit::may_campaign as _88;
    use tabraft::node::apply as _89;
    use tabraft::node::entry as _90;
    use tabraft::node::entry::Content as _91;
    use tabraft::node::entry::Slot as _92;
    use tabraft::node::log as _93;
    use tabraft::node::log::Log as _94;
    use tabraft::node::log::cost as _95;
    use tabraft::node::reads as _96;
    use tabraft::node::ready as _97;
    use tabraft::node::requests as _98;
    use tabraft::node::requests::SCAN_MAX as _99;
    use tabraft::node::succession as _100;
    use tabraft::node::transfer as _101;
    use tabraft::node::transfer::CHUNK_BYTES as _102;
    use tabraft::planted as _103;
    use tabraft::planted::Bug as _104;
    use tabraft::sim as _105;
    use tabraft::sim::CrashPoint as _106;
    use tabraft::sim::Moment as _107;
    use tabraft::sim::Settings as _108;
    use tabraft::sim::World as _109;
    use tabraft::sim::agenda as _110;
    use tabraft::sim::agenda::Agenda as _111;
    use tabraft::sim::agenda::Happening as _112;
    use tabraft::sim::campaign as _113;
    use tabraft::sim::campaign::Outcome as _114;
    use tabraft::sim::campaign::Scenario as _115;
    use tabraft::sim::campaign::run as _116;
    use tabraft::sim::client as _117;
    use tabraft::sim::client::Client as _118;
    use tabraft::sim::client::Plan as _119;
    use tabraft::sim::client::WAKE_MS as _120;
    use tabraft::sim::disk as _121;
    use tabraft::sim::disk::Completed as _122;
    use tabraft::sim::disk::Disk as _123;
    use tabraft::sim::disk::Durability as _124;
    use tabraft::sim::disk::Durable as _125;
    use tabraft::sim::disk::installs as _126;
    use tabraft::sim::fault as _127;
    use tabraft::sim::fault::Faults as _128;
    use tabraft::sim::golden as _129;
    use tabraft::sim::golden::GOLDEN as _130;
    use tabraft::sim::golden::differing as _131;
    use tabraft::sim::host as _132;
    use tabraft::sim::host::Disowned as _133;
    use tabraft::sim::host::Host as _134;
    use tabraft::sim::host::State as _135;
    use tabraft::sim::loss as _136;
    use tabraft::sim::loss::Damaged as _137;
    use tabraft::sim::loss::Loss as _138;
    use tabraft::sim::narrate as _139;
    use tabraft::sim::narrate::entry as _140;
    use tabraft::sim::narrate::event as _141;
    use tabraft::sim::narrate::membership as _142;
    use tabraft::sim::narrate::sent as _143;
    use tabraft::sim::narrate::wrote as _144;
    use tabraft::sim::nemesis as _145;
    use tabraft::sim::nemesis::Strike as _146;
    use tabraft::sim::nemesis::Timed as _147;
    use tabraft::sim::nemesis::Trap as _148;
    use tabraft::sim::nemesis::Who as _149;
    use tabraft::sim::nemesis::schedule as _150;
    use tabraft::sim::nemesis::schedule::Taste as _151;
    use tabraft::sim::nemesis::schedule::draw as _152;
    use tabraft::sim::nemesis::schedule::limits as _153;
    use tabraft::sim::nemesis::strike as _154;
    use tabraft::sim::network as _155;
    use tabraft::sim::network::Network as _156;
    use tabraft::sim::network::State as _157;
    use tabraft::sim::network::Weather as _158;
    use tabraft::sim::origin as _159;
    use tabraft::sim::origin::Notice as _160;
    use tabraft::sim::origin::Origin as _161;
    use tabraft::sim::shrink as _162;
    use tabraft::sim::shrink::shrink as _163;
    use tabraft::sim::story as _164;
    use tabraft::sim::story::Story as _165;
    use tabraft::wal as _166;
    use tabraft::wal::Damage as _167;
    use tabraft::wal::HardState as _168;
    use tabraft::wal::Record as _169;
    use tabraft::wal::Recovered as _170;
    use tabraft::wal::Replay as _171;
    use tabraft::wal::Snapshot as _172;
    use tabraft::wal::Tables as _173;
    use tabraft::wal::WriteBatch as _174;
    use tabraft::wal::bootstrap as _175;
    use tabraft::wal::first as _176;
    use tabraft::wal::first::bootstrap as _177;
    use tabraft::wal::first::found as _178;
    use tabraft::wal::first::is_untouched as _179;
    use tabraft::wal::first::join as _180;
    use tabraft::wal::found as _181;
    use tabraft::wal::is_untouched as _182;
    use tabraft::wal::join as _183;
    use tabraft::wal::record as _184;
    use tabraft::wal::record::HardState as _185;
    use tabraft::wal::record::Record as _186;
    use tabraft::wal::record::WriteBatch as _187;
    use tabraft::wal::replay as _188;
    use tabraft::wal::replay::Damage as _189;
    use tabraft::wal::replay::Extent as _190;
    use tabraft::wal::replay::Recovered as _191;
    use tabraft::wal::replay::Replay as _192;
    use tabraft::wal::replay::Tables as _193;
    use tabraft::wal::replay::replay as _194;
    use tabraft::wal::salvage as _195;
    use tabraft::wal::salvage::Tail as _196;
    use tabraft::wal::salvage::Unsalvageable as _197;
    use tabraft::wal::salvage::salvage as _198;
    use tabraft::wal::snapshot as _199;
    use tabraft::wal::snapshot::Snapshot as _200;
    use tabraft::wal::snapshot::encode as _201;
    use tabraft::wire as _202;
    use tabraft::wire::Address as _203;
    use tabraft::wire::Answer as _204;
    use tabraft::wire::Ask as _205;
    use tabraft::wire::Body as _206;
    use tabraft::wire::ClientId as _207;
    use tabraft::wire::ClusterId as _208;
    use tabraft::wire::Entries as _209;
    use tabraft::wire::EntryKind as _210;
    use tabraft::wire::Envelope as _211;
    use tabraft::wire::LogEntry as _212;
    use tabraft::wire::MemberChange as _213;
    use tabraft::wire::Membership as _214;
    use tabraft::wire::NUMBER_MAX as _215;
    use tabraft::wire::NodeId as _216;
    use tabraft::wire::Part as _217;
    use tabraft::wire::RaftKind as _218;
    use tabraft::wire::RaftMessage as _219;
    use tabraft::wire::Read as _220;
    use tabraft::wire::Reply as _221;
    use tabraft::wire::Request as _222;
    use tabraft::wire::SnapshotAnswer as _223;
    use tabraft::wire::SnapshotMessage as _224;
}

/// The variants of enumerations.
mod variants {
    use tabraft::check::linear::Call::{Cas as _V2, Delete as _V1, Get as _V3, Put as _V0};
    use tabraft::check::linear::Initial::{Absent as _V4, Unknown as _V5};
    use tabraft::check::linear::Return::{
        Deleted as _V7, Put as _V6, Swapped as _V8, Value as _V9,
    };
    use tabraft::check::linear::Verdict::{
        Linearizable as _V10, NotLinearizable as _V11, TooHard as _V12,
    };
    use tabraft::frame::FrameError::{
        Checksum as _V19, Contents as _V20, Kind as _V16, Long as _V14, Magic as _V15,
        Short as _V13, TooLarge as _V18, Version as _V17,
    };
    use tabraft::frame::Kind::{
        Backup as _V24, Envelope as _V23, Record as _V21, Run as _V25, Snapshot as _V22,
    };
    use tabraft::kv::command::Command::{Open as _V26, Write as _V27};
    use tabraft::kv::command::Op::{Cas as _V30, Delete as _V29, Put as _V28};
    use tabraft::kv::command::Outcome::{
        Changed as _V36, Deleted as _V33, Opened as _V31, Put as _V32, Refused as _V35,
        Swapped as _V34,
    };
    use tabraft::kv::command::Refusal::{
        AlreadyMember as _V49, Answered as _V42, Busy as _V44, ConfChange as _V45,
        ConfChangePending as _V46, KeyEmpty as _V37, KeyTooLarge as _V38, LastVoter as _V47,
        LearnerBehind as _V50, Malformed as _V43, NotMember as _V48, SessionExpired as _V40,
        ValueTooLarge as _V39, WindowFull as _V41,
    };
    use tabraft::kv::session::Admission::{Again as _V52, New as _V51, Refused as _V53};
    use tabraft::node::Input::{
        Again as _V65, Campaign as _V59, Configure as _V58, Fetched as _V66, Garbage as _V56,
        Persisted as _V57, Receive as _V55, Salvage as _V62, Snapshot as _V61, Succeed as _V63,
        Tick as _V54, TransferLeader as _V60, Woke as _V64,
    };
    use tabraft::node::Output::{
        Again as _V70, Event as _V71, Fetch as _V69, Persist as _V67, Send as _V68,
    };
    use tabraft::node::admit::Rejection::{Foreign as _V72, Misaddressed as _V73, Unsound as _V74};
    use tabraft::node::entry::Content::{
        Empty as _V75, Membership as _V78, Open as _V76, Unknown as _V79, Write as _V77,
    };
    use tabraft::node::entry::Slot::{Beyond as _V81, Compacted as _V80, Entry as _V82};
    use tabraft::planted::Bug::{
        AcknowledgesBeforeComplete as _V83, AnswersBeforeDurable as _V84, AppliesTwice as _V94,
        CompactsBeforeDurable as _V90, DamagedTailCut as _V89, EpochNotChecked as _V101,
        EpochNotRaised as _V100, FoldForgets as _V99, ForgottenVotes as _V97, LeaseRead as _V87,
        MembershipBeforeDurable as _V98, NoDeduplication as _V95, OlderSnapshotWins as _V93,
        ReadBeforeApply as _V88, SalvagesFollower as _V96, SnapshotWithoutMembership as _V91,
        SnapshotWithoutSessions as _V92, TermNotDurable as _V85, VoteNotPersisted as _V86,
    };
    use tabraft::sim::agenda::Happening::{
        Again as _V104, Arrive as _V102, Death as _V108, Fetched as _V107, Revival as _V109,
        Start as _V110, Tick as _V105, Wake as _V106, Written as _V103,
    };
    use tabraft::sim::disk::Durability::{Relaxed as _V112, Strict as _V111};
    use tabraft::sim::host::State::{Down as _V113, Paused as _V115, Up as _V114};
    use tabraft::sim::loss::Damaged::{Missing as _V118, Record as _V116, Snapshot as _V117};
    use tabraft::sim::loss::Loss::{Damaged as _V119, Evicted as _V120, Forgot as _V121};
    use tabraft::sim::nemesis::Strike::{
        Abort as _V139, Campaign as _V150, Change as _V148, CloseDisk as _V142, Crash as _V122,
        CrashBrowser as _V124, CrashTab as _V123, Cut as _V135, CutPower as _V125, Damage as _V143,
        Evict as _V144, Fill as _V140, Free as _V141, Heal as _V136, Isolate as _V133,
        JumpClock as _V145, Limit as _V153, Mute as _V134, Operate as _V154, Pause as _V128,
        Resume as _V129, Skew as _V147, SlowDisk as _V138, Snapshot as _V151, Split as _V132,
        Start as _V126, StartAll as _V127, StopClock as _V146, TakeOver as _V130, ThawAll as _V131,
        Transfer as _V149, Trap as _V152, Weather as _V137,
    };
    use tabraft::sim::nemesis::Trap::{Deposed as _V157, Install as _V156, Transfer as _V155};
    use tabraft::sim::nemesis::Who::{Leader as _V159, Nth as _V158};
    use tabraft::sim::network::State::{
        Flipped as _V161, OtherCluster as _V163, OtherVersion as _V162, Whole as _V160,
    };
    use tabraft::sim::origin::Notice::{Late as _V165, Never as _V166, Soon as _V164};
    use tabraft::wal::replay::Damage::{
        Foreign as _V169, Inconsistent as _V170, MissingRecord as _V168, MissingSnapshot as _V172,
        NoSnapshot as _V173, Record as _V167, Snapshot as _V171,
    };
    use tabraft::wal::salvage::Unsalvageable::{
        Damaged as _V175, Empty as _V174, NotLeader as _V176, OutOfReach as _V177,
    };
    use tabraft::wire::Address::{Client as _V179, Node as _V178};
    use tabraft::wire::Answer::{
        Applied as _V180, Pairs as _V182, Refused as _V185, Retry as _V184, Status as _V183,
        Value as _V181,
    };
    use tabraft::wire::Ask::{
        ChangeMembership as _V191, Get as _V188, OpenSession as _V186, Scan as _V189,
        Status as _V190, Write as _V187,
    };
    use tabraft::wire::Body::{
        Forwarded as _V194, Hello as _V196, NotMember as _V199, Raft as _V192, Replies as _V195,
        Requests as _V193, Snapshot as _V197, SnapshotAnswer as _V198,
    };
    use tabraft::wire::MemberChange::{AddLearner as _V201, AddVoter as _V200, Remove as _V202};
    use tabraft::wire::Part::{Chunk as _V204, Stored as _V203};
    use tabraft::wire::Read::{Linearizable as _V205, Stale as _V206};
    use tabraft::wire::SnapshotAnswer::{
        Damaged as _V209, Have as _V207, Installed as _V210, NotFound as _V208,
    };
}

#[test]
fn fields_exist() {
    let _ = |it: &tabraft::check::history::Answered| {
        let _ = (&it.answer,);
    };
    let _ = |it: &tabraft::check::history::Asked| {
        let _ = (&it.client, &it.ask, &it.answer);
    };
    let _ = |it: &tabraft::check::history::History| {
        let _ = (&it.requests, &it.newest_applied);
    };
    let _ = |it: &tabraft::check::journal::Broken| {
        let _ = (&it.key, &it.reason);
    };
    let _ = |it: &tabraft::check::journal::Standing| {
        let _ = (&it.operations, &it.left_out, &it.broken);
    };
    let _ = |it: &tabraft::check::linear::Operation| {
        let _ = (&it.client, &it.key, &it.call, &it.invoked, &it.returned);
    };
    let _ = |it: &tabraft::check::linear::Position| {
        let _ = (&it.index, &it.term);
    };
    let _ = |it: &tabraft::check::linear::Returned| {
        let _ = (&it.at, &it.answer, &it.position);
    };
    let _ = |it: &tabraft::check::replicas::Replicas| {
        let _ = (&it.model,);
    };
    let _ = |it: &tabraft::kv::store::Applied| {
        let _ = (&it.index, &it.term, &it.outcome);
    };
    let _ = |it: &tabraft::kv::tally::Tally| {
        let _ = (&it.pairs, &it.bytes);
    };
    let _ = |it: &tabraft::node::Dropped| {
        let _ = (&it.garbage, &it.foreign, &it.misaddressed, &it.unsound);
    };
    let _ = |it: &tabraft::node::log::Log| {
        let _ = (&it.hard_state, &it.conf_state);
    };
    let _ = |it: &tabraft::sim::Settings| {
        let _ = (
            &it.seed,
            &it.cluster,
            &it.limits,
            &it.tick_ms,
            &it.origin,
            &it.durability,
        );
    };
    let _ = |it: &tabraft::sim::World| {
        let _ = (
            &it.agenda,
            &it.network,
            &it.hosts,
            &it.clients,
            &it.story,
            &it.replicas,
            &it.history,
            &it.mailbox,
            &it.events,
            &it.crash_point,
            &it.faults,
            &it.lost,
            &it.losses,
        );
    };
    let _ = |it: &tabraft::sim::campaign::Outcome| {
        let _ = (&it.violation, &it.faults, &it.ops, &it.virtual_ms, &it.hash);
    };
    let _ = |it: &tabraft::sim::campaign::Scenario| {
        let _ = (
            &it.settings,
            &it.tabs,
            &it.joiners,
            &it.losses,
            &it.clients,
            &it.plan,
            &it.torment_ms,
            &it.strikes,
        );
    };
    let _ = |it: &tabraft::sim::client::Client| {
        let _ = (&it.id,);
    };
    let _ = |it: &tabraft::sim::client::Plan| {
        let _ = (
            &it.operations,
            &it.in_flight,
            &it.reads_pct,
            &it.keys,
            &it.patience_ms,
            &it.think_ms,
        );
    };
    let _ = |it: &tabraft::sim::disk::Completed| {
        let _ = (&it.life, &it.record);
    };
    let _ = |it: &tabraft::sim::disk::Disk| {
        let _ = (
            &it.tables,
            &it.durable,
            &it.begun,
            &it.held,
            &it.aborts,
            &it.full,
        );
    };
    let _ = |it: &tabraft::sim::disk::Durable| {
        let _ = (&it.term, &it.vote, &it.commit, &it.last_index);
    };
    let _ = |it: &tabraft::sim::host::Disowned| {
        let _ = (&it.node, &it.frozen);
    };
    let _ = |it: &tabraft::sim::host::Host| {
        let _ = (
            &it.id,
            &it.tab,
            &it.state,
            &it.disk,
            &it.limits,
            &it.pace_pct,
            &it.clock_stopped,
            &it.sends,
            &it.applies,
            &it.tries,
        );
    };
    let _ = |it: &tabraft::sim::nemesis::Timed| {
        let _ = (&it.at_ms, &it.strike);
    };
    let _ = |it: &tabraft::sim::nemesis::schedule::Taste| {
        let _ = (&it.torment_ms, &it.churned, &it.losses);
    };
    let _ = |it: &tabraft::sim::network::Network| {
        let _ = (&it.weather, &it.slow_disks);
    };
    let _ = |it: &tabraft::sim::network::Weather| {
        let _ = (
            &it.loss_pct,
            &it.duplicate_pct,
            &it.spoil_pct,
            &it.delay_ms,
            &it.disk_ms,
        );
    };
    let _ = |it: &tabraft::sim::origin::Origin| {
        let _ = (&it.shared_store, &it.salvage, &it.succession, &it.revive);
    };
    let _ = |it: &tabraft::wal::record::HardState| {
        let _ = (&it.term, &it.vote, &it.commit);
    };
    let _ = |it: &tabraft::wal::record::Record| {
        let _ = (
            &it.cluster,
            &it.node,
            &it.seq,
            &it.from_seq,
            &it.oldest_seq,
            &it.hard_state,
            &it.led_term,
            &it.entries,
            &it.membership,
            &it.snapshot,
        );
    };
    let _ = |it: &tabraft::wal::record::WriteBatch| {
        let _ = (
            &it.seq,
            &it.record,
            &it.snapshot,
            &it.folds_from,
            &it.drop_records_below,
            &it.drop_snapshots_below,
        );
    };
    let _ = |it: &tabraft::wal::replay::Extent| {
        let _ = (
            &it.seq,
            &it.first_index,
            &it.last_index,
            &it.bytes,
            &it.foldable,
        );
    };
    let _ = |it: &tabraft::wal::replay::Recovered| {
        let _ = (
            &it.cluster,
            &it.snapshot,
            &it.membership,
            &it.store,
            &it.applied,
            &it.hard_state,
            &it.led_term,
            &it.base,
            &it.entries,
            &it.last_seq,
            &it.extents,
            &it.fell_back_from,
        );
    };
    let _ = |it: &tabraft::wal::replay::Tables| {
        let _ = (&it.records, &it.snapshots);
    };
    let _ = |it: &tabraft::wal::salvage::Tail| {
        let _ = (&it.term, &it.previous, &it.entries, &it.commit);
    };
    let _ = |it: &tabraft::wal::snapshot::Snapshot| {
        let _ = (&it.cluster, &it.index, &it.term, &it.membership, &it.store);
    };
    let _ = |it: &tabraft::wire::Envelope| {
        let _ = (&it.cluster, &it.from, &it.body);
    };
    let _ = |it: &tabraft::wire::Reply| {
        let _ = (&it.id, &it.answer);
    };
    let _ = |it: &tabraft::wire::Request| {
        let _ = (&it.id, &it.ask);
    };
}

#[test]
fn methods_exist() {
    let _ = |it: &mut tabraft::check::Replicas,
             node: &tabraft::node::Node,
             disk: &tabraft::sim::disk::Disk| it.observe(1, node, disk);
    let _ = tabraft::check::history::Answered::at;
    let _ = tabraft::check::history::Asked::at;
    let _ = tabraft::check::history::History::asked;
    let _ = tabraft::check::history::History::answered;
    let _ = tabraft::check::history::History::check;
    let _ = tabraft::check::journal::Journal::new;
    let _ = tabraft::check::journal::Journal::invoked;
    let _ = tabraft::check::journal::Journal::returned;
    let _ = tabraft::check::journal::Journal::did_nothing;
    let _ = tabraft::check::journal::Journal::open_writes;
    let _ = tabraft::check::journal::Journal::standing;
    let _ = tabraft::check::journal::Journal::has_news;
    let _ = tabraft::check::journal::Journal::is_suspicious;
    let _ = tabraft::check::journal::Journal::judge;
    let _ = tabraft::check::model::Model::commit;
    let _ = tabraft::check::model::Model::effect;
    let _ = tabraft::check::model::Model::versions;
    let _ = tabraft::check::model::Model::pairs;
    let _ = tabraft::check::replicas::Replicas::is_sound;
    let _ = tabraft::check::replicas::Replicas::violations;
    let _ = tabraft::check::replicas::Replicas::violated;
    let _ = tabraft::check::replicas::Replicas::committed;
    let _ = tabraft::check::replicas::Replicas::newest;
    let _ = tabraft::check::replicas::Replicas::observe_zombie;
    let _ = tabraft::check::replicas::Replicas::wiped;
    let _ = tabraft::check::replicas::Replicas::store;
    let _ = tabraft::frame::Kind::version;
    let _ = tabraft::frame::Kind::oldest_version;
    let _ = tabraft::frame::Kind::payload_max;
    let _ = tabraft::kv::command::Command::encode;
    let _ = tabraft::kv::command::Command::decode;
    let _ = tabraft::kv::command::Op::key;
    let _ = tabraft::kv::command::Op::check;
    let _ = tabraft::kv::session::Sessions::len;
    let _ = tabraft::kv::session::Sessions::is_empty;
    let _ = tabraft::kv::session::Sessions::open;
    let _ = tabraft::kv::session::Sessions::admit;
    let _ = tabraft::kv::session::Sessions::keep;
    let _ = tabraft::kv::store::Store::apply;
    let _ = tabraft::kv::store::Store::get;
    let _ = tabraft::kv::store::Store::scan;
    let _ = tabraft::kv::store::Store::len;
    let _ = tabraft::kv::store::Store::is_empty;
    let _ = tabraft::kv::store::Store::digest;
    let _ = tabraft::kv::store::Store::image;
    let _ = tabraft::kv::store::Store::without_sessions;
    let _ = tabraft::kv::store::Store::restore;
    let _ = tabraft::kv::tally::Tally::add;
    let _ = tabraft::kv::tally::Tally::digest;
    let _ = tabraft::node::Node::new;
    let _ = tabraft::node::Node::handle;
    let _ = tabraft::node::Node::poll;
    let _ = tabraft::node::Node::envelope;
    let _ = tabraft::node::Node::log;
    let _ = tabraft::node::Node::store;
    let _ = tabraft::node::Node::is_leader;
    let _ = tabraft::node::Node::id;
    let _ = tabraft::node::Node::leader;
    let _ = tabraft::node::Node::snapshot;
    let _ = tabraft::node::Node::term;
    let _ = tabraft::node::Node::commit;
    let _ = tabraft::node::Node::applied;
    let _ = tabraft::node::log::Log::new;
    let _ = tabraft::node::log::Log::first;
    let _ = tabraft::node::log::Log::last;
    let _ = tabraft::node::log::Log::bytes;
    let _ = tabraft::node::log::Log::terms;
    let _ = tabraft::node::log::Log::term_at;
    let _ = tabraft::node::log::Log::append;
    let _ = tabraft::node::log::Log::compact;
    let _ = tabraft::node::log::Log::install;
    let _ = tabraft::node::log::Log::take_wanted;
    let _ = tabraft::node::log::Log::offer_snapshot;
    let _ = tabraft::node::log::Log::drop_snapshot;
    let _ = tabraft::node::log::Log::keep_snapshots_for;
    let _ = tabraft::sim::World::new;
    let _ = tabraft::sim::World::add_client;
    let _ = tabraft::sim::World::send;
    let _ = tabraft::sim::World::step;
    let _ = tabraft::sim::World::run;
    let _ = tabraft::sim::agenda::Agenda::now;
    let _ = tabraft::sim::agenda::Agenda::add;
    let _ = tabraft::sim::agenda::Agenda::next_at;
    let _ = tabraft::sim::agenda::Agenda::pop;
    let _ = tabraft::sim::agenda::Agenda::advance_to;
    let _ = tabraft::sim::agenda::Agenda::len;
    let _ = tabraft::sim::agenda::Agenda::is_empty;
    let _ = tabraft::sim::campaign::Scenario::of;
    let _ = tabraft::sim::campaign::Scenario::play;
    let _ = tabraft::sim::campaign::Scenario::trace;
    let _ = tabraft::sim::campaign::Scenario::history;
    let _ = tabraft::sim::client::Client::new;
    let _ = tabraft::sim::client::Client::asked;
    let _ = tabraft::sim::client::Client::is_done;
    let _ = tabraft::sim::client::Client::stop;
    let _ = tabraft::sim::client::Client::hear;
    let _ = tabraft::sim::client::Client::speak;
    let _ = tabraft::sim::disk::Disk::of;
    let _ = tabraft::sim::disk::Disk::open;
    let _ = tabraft::sim::disk::Disk::owner;
    let _ = tabraft::sim::disk::Disk::wipe;
    let _ = tabraft::sim::disk::Disk::evict;
    let _ = tabraft::sim::disk::Disk::begin;
    let _ = tabraft::sim::disk::Disk::in_flight;
    let _ = tabraft::sim::disk::Disk::installs;
    let _ = tabraft::sim::disk::Disk::complete;
    let _ = tabraft::sim::disk::Disk::lose_host;
    let _ = tabraft::sim::disk::Disk::unsynced;
    let _ = tabraft::sim::disk::Disk::lose_unsynced;
    let _ = tabraft::sim::fault::Faults::count;
    let _ = tabraft::sim::fault::Faults::of;
    let _ = tabraft::sim::fault::Faults::total;
    let _ = tabraft::sim::fault::Faults::add;
    let _ = tabraft::sim::fault::Faults::missing;
    let _ = tabraft::sim::host::Host::new;
    let _ = tabraft::sim::host::Host::node;
    let _ = tabraft::sim::host::Host::life;
    let _ = tabraft::sim::host::Host::running;
    let _ = tabraft::sim::host::Host::take;
    let _ = tabraft::sim::host::Host::pause;
    let _ = tabraft::sim::host::Host::resume;
    let _ = tabraft::sim::host::Host::disown;
    let _ = tabraft::sim::host::Host::crash;
    let _ = tabraft::sim::network::Network::new;
    let _ = tabraft::sim::network::Network::cut;
    let _ = tabraft::sim::network::Network::partition;
    let _ = tabraft::sim::network::Network::heal;
    let _ = tabraft::sim::network::Network::deliveries;
    let _ = tabraft::sim::network::Network::disk_delay;
    let _ = tabraft::sim::network::State::of;
    let _ = tabraft::sim::story::Story::listen;
    let _ = tabraft::sim::story::Story::listen_with_times;
    let _ = tabraft::sim::story::Story::at;
    let _ = tabraft::sim::story::Story::take_lines;
    let _ = tabraft::sim::story::Story::hash;
    let _ = tabraft::sim::story::Story::sent;
    let _ = tabraft::sim::story::Story::wrote;
    let _ = tabraft::wal::record::Record::encode;
    let _ = tabraft::wal::record::Record::is_within_bounds;
    let _ = tabraft::wal::record::Record::decode;
    let _ = tabraft::wal::replay::Extent::of;
    let _ = tabraft::wal::replay::Recovered::committed;
    let _ = tabraft::wal::replay::Replay::new;
    let _ = tabraft::wal::replay::Replay::follow;
    let _ = tabraft::wal::replay::Replay::finish;
    let _ = tabraft::wal::replay::Tables::is_empty;
    let _ = tabraft::wal::replay::Tables::write;
    let _ = tabraft::wal::snapshot::Snapshot::encode;
    let _ = tabraft::wal::snapshot::Snapshot::decode;
    let _ = tabraft::wal::snapshot::Snapshot::encode_backup;
    let _ = tabraft::wal::snapshot::Snapshot::decode_backup;
    let _ = tabraft::wal::snapshot::Snapshot::nothing;
    let _ = tabraft::wal::snapshot::Snapshot::is_nothing;
    let _ = tabraft::wire::Envelope::encode;
    let _ = tabraft::wire::Envelope::decode;
}
