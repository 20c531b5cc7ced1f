// Made by ../list_items.rs.
{
{ const _: usize = node::facts::RECOVERED_PAIRS_MAX; }
{ field!(node::facts::AnsweredRequest, node::facts::AnsweredRequest, entries: (u64, u64)); }
{ field!(node::facts::AnsweredRequest, node::facts::AnsweredRequest, refused: Option<node::Refused>); }
{ field!(node::facts::AnsweredRequest, node::facts::AnsweredRequest, term: u64); }
{ field!(node::facts::CampaignCause, node::facts::CampaignCause::Succession, 0: wire::NodeId); }
{ field!(node::facts::CampaignCause, node::facts::CampaignCause::Transfer, 0: wire::NodeId); }
{ field!(node::facts::DiskWrite, node::facts::DiskWrite, entries: (u64, u64)); }
{ field!(node::facts::DiskWrite, node::facts::DiskWrite, hard_state: wal::HardState); }
{ field!(node::facts::DiskWrite, node::facts::DiskWrite, seq: u64); }
{ field!(node::facts::DiskWrite, node::facts::DiskWrite, snapshot: Option<u64>); }
{ field!(node::facts::RecoveredState, node::facts::RecoveredState, first_index: u64); }
{ field!(node::facts::RecoveredState, node::facts::RecoveredState, keys: u64); }
{ field!(node::facts::RecoveredState, node::facts::RecoveredState, pairs: Vec<(String, Bytes)>); }
{ field!(node::facts::Recovery, node::facts::Recovery, damaged_snapshot: Option<u64>); }
{ field!(node::facts::Recovery, node::facts::Recovery, hard_state: wal::HardState); }
{ field!(node::facts::Recovery, node::facts::Recovery, last_index: u64); }
{ field!(node::facts::Recovery, node::facts::Recovery, records: u64); }
{ field!(node::facts::Recovery, node::facts::Recovery, snapshot: u64); }
{ field!(node::facts::Response, node::facts::Response, number: u64); }
{ field!(node::facts::Response, node::facts::Response, request: node::facts::AnsweredRequest); }
{ field!(node::facts::Salvage, node::facts::Salvage, entries: (u64, u64)); }
{ field!(node::facts::Salvage, node::facts::Salvage, leader: wire::NodeId); }
{ field!(node::facts::Salvage, node::facts::Salvage, term: u64); }
{ field!(sim::host::Host, sim::host::Host, failed_record: Option<(u64, Vec<u8>)>); }
{ field!(sim::host::Host, sim::host::Host, tables_at_start: wal::Tables); }
{ field!(wal::snapshot::Outline, wal::snapshot::Outline, index: u64); }
{ field!(wal::snapshot::Outline, wal::snapshot::Outline, keys: u64); }
{ field!(wal::snapshot::Outline, wal::snapshot::Outline, membership: wire::Membership); }
{ field!(wal::snapshot::Outline, wal::snapshot::Outline, term: u64); }
{ fn all((node::facts::CampaignCause::Timeout {  } | node::facts::CampaignCause::Host {  } | node::facts::CampaignCause::Transfer { 0: _ } | node::facts::CampaignCause::Succession { 0: _ }): node::facts::CampaignCause) {} }
{ fn all((node::facts::Response { number: _, request: _, .. }): node::facts::Response) {} }
{ fn all((sim::host::Host { id: _, tab: _, state: _, disk: _, tables_at_start: _, failed_record: _, limits: _, pace_pct: _, clock_stopped: _, sends: _, applies: _, leaves: _, tries: _, .. }): sim::host::Host) {} }
{ fn all((wal::snapshot::Outline { index: _, term: _, membership: _, keys: _, .. }): wal::snapshot::Outline) {} }
{ fn all((wire::Quorum { .. }): wire::Quorum) {} }
{ fn call(a: &[wire::NodeId]) { let _: wire::Quorum = wire::Quorum::new(a); } }
{ fn call(a: &[wire::NodeId], b: &[wire::NodeId]) { let _: wire::Quorum = wire::Quorum::joint(a, b); } }
{ fn call(a: &kv::Store) { let _: _ = kv::Store::last_written_first(a); } }
{ fn call(a: &mut sim::World, b: &[wire::NodeId], c: &[wire::NodeId]) { let _: () = sim::World::resume_candidates(a, b, c); } }
{ fn call(a: &node::Node) { let _: Option<&node::facts::RecoveredState> = node::Node::recovered_state(a); } }
{ fn call(a: &node::Node) { let _: Option<node::facts::CampaignCause> = node::Node::campaign_cause(a); } }
{ fn call(a: &node::Node) { let _: Option<node::facts::DiskWrite> = node::Node::last_write(a); } }
{ fn call(a: &node::Node) { let _: Option<node::facts::DiskWrite> = node::Node::write_in_progress(a); } }
{ fn call(a: &node::Node) { let _: Option<node::facts::Salvage> = node::Node::last_salvage(a); } }
{ fn call(a: &node::Node) { let _: Option<u64> = node::Node::installed_snapshot(a); } }
{ fn call(a: &node::Node) { let _: [(u64, u64); 2] = node::Node::snapshot_progress(a); } }
{ fn call(a: &node::Node) { let _: bool = node::Node::has_led(a); } }
{ fn call(a: &node::Node) { let _: node::facts::Recovery = node::Node::recovery(a); } }
{ fn call(a: &node::Node, b: u64) { let _: _ = node::Node::responses_after(a, b); } }
{ fn call(a: &node::facts::Response, b: &wire::RaftMessage) { let _: bool = node::facts::Response::matches(a, b); } }
{ fn call(a: &sim::disk::Disk) { let _: Option<&[u8]> = sim::disk::Disk::record_in_flight(a); } }
{ fn call(a: &wire::Membership) { let _: wire::Quorum = wire::Membership::quorum(a); } }
{ fn call(a: &wire::Quorum) { let _: Vec<wire::NodeId> = wire::Quorum::voters(a); } }
{ fn call(a: &wire::Quorum) { let _: bool = wire::Quorum::is_joint(a); } }
{ fn call(a: &wire::Quorum) { let _: usize = wire::Quorum::needed(a); } }
{ fn call(a: &wire::Quorum, b: &[wire::NodeId]) { let _: bool = wire::Quorum::is_majority(a, b); } }
{ fn call(a: &wire::Quorum, b: &[wire::NodeId]) { let _: usize = wire::Quorum::missing(a, b); } }
{ fn call(a: &wire::Quorum, b: &[wire::NodeId]) { let _: usize = wire::Quorum::spare(a, b); } }
{ fn call(a: &wire::Quorum, b: wire::NodeId) { let _: bool = wire::Quorum::contains(a, b); } }
{ fn call(a: u64, b: (u64, u64), c: Option<node::Refused>) { let _: node::facts::AnsweredRequest = node::facts::AnsweredRequest::new(a, b, c); } }
{ fn call(a: usize) { let _: usize = wire::Quorum::majority_of(a); } }
{ fn call<'a: >(a: &'a [u8]) { let _: Option<wal::snapshot::Outline<'a>> = wal::snapshot::Outline::new(a); } }
{ fn call<'a: >(a: &wal::snapshot::Outline<'a>) { let _: _ = wal::snapshot::Outline::pairs(a); } }
{ fn f(x: node::entry::Content) -> impl From<wire::LogEntry> { x } }
{ fn f(x: node::facts::AnsweredRequest) -> impl Clone { x } }
{ fn f(x: node::facts::AnsweredRequest) -> impl Copy { x } }
{ fn f(x: node::facts::AnsweredRequest) -> impl Debug { x } }
{ fn f(x: node::facts::AnsweredRequest) -> impl Eq { x } }
{ fn f(x: node::facts::AnsweredRequest) -> impl PartialEq { x } }
{ fn f(x: node::facts::AnsweredRequest) -> impl Send { x } }
{ fn f(x: node::facts::AnsweredRequest) -> impl Serialize { x } }
{ fn f(x: node::facts::CampaignCause) -> impl Clone { x } }
{ fn f(x: node::facts::CampaignCause) -> impl Copy { x } }
{ fn f(x: node::facts::CampaignCause) -> impl Debug { x } }
{ fn f(x: node::facts::CampaignCause) -> impl Eq { x } }
{ fn f(x: node::facts::CampaignCause) -> impl PartialEq { x } }
{ fn f(x: node::facts::CampaignCause) -> impl Send { x } }
{ fn f(x: node::facts::CampaignCause) -> impl Serialize { x } }
{ fn f(x: node::facts::DiskWrite) -> impl Clone { x } }
{ fn f(x: node::facts::DiskWrite) -> impl Copy { x } }
{ fn f(x: node::facts::DiskWrite) -> impl Debug { x } }
{ fn f(x: node::facts::DiskWrite) -> impl Eq { x } }
{ fn f(x: node::facts::DiskWrite) -> impl PartialEq { x } }
{ fn f(x: node::facts::DiskWrite) -> impl Send { x } }
{ fn f(x: node::facts::DiskWrite) -> impl Serialize { x } }
{ fn f(x: node::facts::RecoveredState) -> impl Clone { x } }
{ fn f(x: node::facts::RecoveredState) -> impl Debug { x } }
{ fn f(x: node::facts::RecoveredState) -> impl Send { x } }
{ fn f(x: node::facts::Recovery) -> impl Clone { x } }
{ fn f(x: node::facts::Recovery) -> impl Copy { x } }
{ fn f(x: node::facts::Recovery) -> impl Debug { x } }
{ fn f(x: node::facts::Recovery) -> impl Eq { x } }
{ fn f(x: node::facts::Recovery) -> impl PartialEq { x } }
{ fn f(x: node::facts::Recovery) -> impl Send { x } }
{ fn f(x: node::facts::Recovery) -> impl Serialize { x } }
{ fn f(x: node::facts::Response) -> impl Clone { x } }
{ fn f(x: node::facts::Response) -> impl Copy { x } }
{ fn f(x: node::facts::Response) -> impl Debug { x } }
{ fn f(x: node::facts::Response) -> impl Send { x } }
{ fn f(x: node::facts::Salvage) -> impl Clone { x } }
{ fn f(x: node::facts::Salvage) -> impl Copy { x } }
{ fn f(x: node::facts::Salvage) -> impl Debug { x } }
{ fn f(x: node::facts::Salvage) -> impl Eq { x } }
{ fn f(x: node::facts::Salvage) -> impl PartialEq { x } }
{ fn f(x: node::facts::Salvage) -> impl Send { x } }
{ fn f(x: node::facts::Salvage) -> impl Serialize { x } }
{ fn f(x: wire::Quorum) -> impl Clone { x } }
{ fn f(x: wire::Quorum) -> impl Debug { x } }
{ fn f(x: wire::Quorum) -> impl Default { x } }
{ fn f(x: wire::Quorum) -> impl Eq { x } }
{ fn f(x: wire::Quorum) -> impl PartialEq { x } }
{ fn f(x: wire::Quorum) -> impl Send { x } }
{ fn f<'a: >(x: wal::snapshot::Outline<'a>) -> impl Send { x } }
{ fn f<'de: >(x: node::facts::AnsweredRequest) -> impl Deserialize<'de> { x } }
{ fn f<'de: >(x: node::facts::CampaignCause) -> impl Deserialize<'de> { x } }
{ fn f<'de: >(x: node::facts::DiskWrite) -> impl Deserialize<'de> { x } }
{ fn f<'de: >(x: node::facts::Recovery) -> impl Deserialize<'de> { x } }
{ fn f<'de: >(x: node::facts::Salvage) -> impl Deserialize<'de> { x } }
{ use node::facts as _; }
{ use node::facts::AnsweredRequest as _; }
{ use node::facts::CampaignCause as _; }
{ use node::facts::CampaignCause::Host as _; }
{ use node::facts::CampaignCause::Timeout as _; }
{ use node::facts::DiskWrite as _; }
{ use node::facts::RECOVERED_PAIRS_MAX as _; }
{ use node::facts::RecoveredState as _; }
{ use node::facts::Recovery as _; }
{ use node::facts::Response as _; }
{ use node::facts::Salvage as _; }
{ use wal::snapshot::Outline as _; }
{ use wire::Quorum as _; }
}
