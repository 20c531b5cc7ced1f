// Made by ../list_items.rs.
{
{ const _: bool = planted::IS_ENABLED; }
{ const _: node::Rules = node::Rules::PAPER; }
{ const _: node::Rules = node::Rules::PRODUCTION; }
{ const _: u64 = kv::NO_SESSION; }
{ field!(client::Error, client::Error::Redirected, leader: wire::NodeId); }
{ field!(client::Error, client::Error::Redirected, node: wire::NodeId); }
{ field!(node::Reason, node::Reason::LaterTerm, 0: u64); }
{ field!(node::Reason, node::Reason::LeaderIsAlive, 0: wire::NodeId); }
{ field!(node::Reason, node::Reason::NewerLog, index: u64); }
{ field!(node::Reason, node::Reason::NewerLog, term: u64); }
{ field!(node::Reason, node::Reason::OtherTerm, 0: u64); }
{ field!(node::Reason, node::Reason::TermHasLeader, 0: wire::NodeId); }
{ field!(node::Reason, node::Reason::VotedFor, 0: wire::NodeId); }
{ field!(node::Refused, node::Refused, from: wire::NodeId); }
{ field!(node::Refused, node::Refused, index: u64); }
{ field!(node::Refused, node::Refused, kind: wire::RaftKind); }
{ field!(node::Refused, node::Refused, log_term: u64); }
{ field!(node::Refused, node::Refused, reason: node::Reason); }
{ field!(node::Refused, node::Refused, term: u64); }
{ field!(node::Rules, node::Rules, check_quorum: bool); }
{ field!(node::Rules, node::Rules, is_paper: bool); }
{ field!(node::Rules, node::Rules, pre_vote: bool); }
{ field!(sim::copies::VolatileState, sim::copies::VolatileState, commit: u64); }
{ field!(sim::copies::VolatileState, sim::copies::VolatileState, matched: Vec<(wire::NodeId, u64)>); }
{ field!(sim::copies::VolatileState, sim::copies::VolatileState, node: wire::NodeId); }
{ fn all((node::Reason::LaterTerm { 0: _ } | node::Reason::VotedFor { 0: _ } | node::Reason::TermHasLeader { 0: _ } | node::Reason::LeaderIsAlive { 0: _ } | node::Reason::NewerLog { index: _, term: _ } | node::Reason::MissingEntry {  } | node::Reason::OtherTerm { 0: _ } | node::Reason::NoLog {  }): node::Reason) {} }
{ fn all((node::Refused { kind: _, from: _, term: _, index: _, log_term: _, reason: _ }): node::Refused) {} }
{ fn all((node::ticker::Awaited::Tick {  } | node::ticker::Awaited::OwnHeartbeat {  } | node::ticker::Awaited::LeadersHeartbeat {  }): node::ticker::Awaited) {} }
{ fn all((node::ticker::Ticker { .. }): node::ticker::Ticker) {} }
{ fn all((sim::copies::VolatileState { node: _, commit: _, matched: _ }): sim::copies::VolatileState) {} }
{ fn call(a: &client::Client) { let _: client::Target = client::Client::target(a); } }
{ fn call(a: &mut client::Client, b: client::Writes) { let _: () = client::Client::set_writes(a, b); } }
{ fn call(a: &mut client::Client, b: impl IntoIterator<Item = wire::NodeId>) { let _: () = client::Client::set_members(a, b); } }
{ fn call(a: &mut node::Node, b: node::Rules) { let _: () = node::Node::set_rules(a, b); } }
{ fn call(a: &mut node::ticker::Ticker, b: f64) { let _: u32 = node::ticker::Ticker::on_timer(a, b); } }
{ fn call(a: &mut node::ticker::Ticker, b: f64, c: &node::Node, d: &node::Input) { let _: Option<u32> = node::ticker::Ticker::on_input(a, b, c, d); } }
{ fn call(a: &mut node::ticker::Ticker, b: f64, c: node::ticker::Awaited) { let _: u32 = node::ticker::Ticker::plan(a, b, c); } }
{ fn call(a: &mut sim::World) { let _: () = sim::World::apply_committed(a); } }
{ fn call(a: &mut sim::World, b: &[Vec<u64>]) { let _: () = sim::World::add_logs(a, b); } }
{ fn call(a: &mut sim::World, b: &[wire::NodeId], c: &[sim::copies::VolatileState]) { let _: () = sim::World::resume_copies(a, b, c); } }
{ fn call(a: &mut sim::World, b: node::Rules) { let _: () = sim::World::set_rules(a, b); } }
{ fn call(a: &mut sim::World, b: u64) { let _: () = sim::World::set_tick_ms(a, b); } }
{ fn call(a: &mut sim::campaign::Director, b: &mut impl sim::watcher::Watcher) { let _: Result<(), String> = sim::campaign::Director::instruct_watched(a, b); } }
{ fn call(a: &node::Node) { let _: (u64, wire::NodeId) = node::Node::stored_vote(a); } }
{ fn call(a: &node::Node) { let _: _ = node::Node::refusals(a); } }
{ fn call(a: &node::Node) { let _: node::Rules = node::Node::rules(a); } }
{ fn call(a: &node::Node) { let _: node::ticker::Awaited = node::ticker::Awaited::by(a); } }
{ fn call(a: &node::Node, b: &wire::RaftMessage) { let _: Option<node::Refused> = node::Node::would_refuse(a, b); } }
{ fn call(a: &node::ticker::Ticker) { let _: bool = node::ticker::Ticker::is_idle(a); } }
{ fn call(a: &node::ticker::Ticker) { let _: f64 = node::ticker::Ticker::extra_ms(a); } }
{ fn call(a: &sim::World) { let _: Option<u64> = sim::World::tick_ms(a); } }
{ fn call(a: &sim::World) { let _: node::Rules = sim::World::rules(a); } }
{ fn call(a: &sim::campaign::Scenario, b: node::Rules) { let _: sim::campaign::Outcome = sim::campaign::Scenario::play_with(a, b); } }
{ fn call(a: &wire::Body) { let _: bool = wire::Body::has_only_heartbeats(a); } }
{ fn call(a: &wire::RaftMessage) { let _: bool = wire::RaftMessage::is_handover(a); } }
{ fn call(a: &wire::RaftMessage) { let _: bool = wire::RaftMessage::is_heartbeat(a); } }
{ fn call(a: Option<planted::Rule>) { let _: () = planted::omit(a); } }
{ fn call(a: f64, b: u32) { let _: node::ticker::Ticker = node::ticker::Ticker::new(a, b); } }
{ fn call(a: node::Config, b: node::Rules, c: wal::Recovered) { let _: Result<node::Node, node::StartError> = node::Node::with_rules(a, b, c); } }
{ fn call<T: >(a: u64, b: T) { let _: T = planted::late(a, b); } }
{ fn f(x: client::Error) -> impl Display { x } }
{ fn f(x: client::Error) -> impl Error { x } }
{ fn f(x: client::Writes) -> impl Clone { x } }
{ fn f(x: client::Writes) -> impl Copy { x } }
{ fn f(x: client::Writes) -> impl Debug { x } }
{ fn f(x: client::Writes) -> impl Default { x } }
{ fn f(x: client::Writes) -> impl Eq { x } }
{ fn f(x: client::Writes) -> impl PartialEq { x } }
{ fn f(x: client::Writes) -> impl Send { x } }
{ fn f(x: node::Reason) -> impl Clone { x } }
{ fn f(x: node::Reason) -> impl Copy { x } }
{ fn f(x: node::Reason) -> impl Debug { x } }
{ fn f(x: node::Reason) -> impl Eq { x } }
{ fn f(x: node::Reason) -> impl PartialEq { x } }
{ fn f(x: node::Reason) -> impl Send { x } }
{ fn f(x: node::Reason) -> impl Serialize { x } }
{ fn f(x: node::Refused) -> impl Clone { x } }
{ fn f(x: node::Refused) -> impl Copy { x } }
{ fn f(x: node::Refused) -> impl Debug { x } }
{ fn f(x: node::Refused) -> impl Eq { x } }
{ fn f(x: node::Refused) -> impl PartialEq { x } }
{ fn f(x: node::Refused) -> impl Send { x } }
{ fn f(x: node::Refused) -> impl Serialize { x } }
{ fn f(x: node::Rules) -> impl Clone { x } }
{ fn f(x: node::Rules) -> impl Copy { x } }
{ fn f(x: node::Rules) -> impl Debug { x } }
{ fn f(x: node::Rules) -> impl Default { x } }
{ fn f(x: node::Rules) -> impl Eq { x } }
{ fn f(x: node::Rules) -> impl PartialEq { x } }
{ fn f(x: node::Rules) -> impl Send { x } }
{ fn f(x: node::Rules) -> impl Serialize { x } }
{ fn f(x: node::ticker::Awaited) -> impl Clone { x } }
{ fn f(x: node::ticker::Awaited) -> impl Copy { x } }
{ fn f(x: node::ticker::Awaited) -> impl Debug { x } }
{ fn f(x: node::ticker::Awaited) -> impl PartialEq { x } }
{ fn f(x: node::ticker::Awaited) -> impl Send { x } }
{ fn f(x: node::ticker::Ticker) -> impl Send { x } }
{ fn f(x: planted::Rule) -> impl Clone { x } }
{ fn f(x: planted::Rule) -> impl Copy { x } }
{ fn f(x: planted::Rule) -> impl Debug { x } }
{ fn f(x: planted::Rule) -> impl Eq { x } }
{ fn f(x: planted::Rule) -> impl PartialEq { x } }
{ fn f(x: planted::Rule) -> impl Send { x } }
{ fn f(x: sim::World) -> impl sim::watcher::Watcher { x } }
{ fn f(x: sim::copies::VolatileState) -> impl Clone { x } }
{ fn f(x: sim::copies::VolatileState) -> impl Debug { x } }
{ fn f(x: sim::copies::VolatileState) -> impl Eq { x } }
{ fn f(x: sim::copies::VolatileState) -> impl PartialEq { x } }
{ fn f(x: sim::copies::VolatileState) -> impl Send { x } }
{ fn f(x: sim::copies::VolatileState) -> impl Serialize { x } }
{ fn f<'de: >(x: node::Reason) -> impl Deserialize<'de> { x } }
{ fn f<'de: >(x: node::Refused) -> impl Deserialize<'de> { x } }
{ fn f<'de: >(x: node::Rules) -> impl Deserialize<'de> { x } }
{ fn f<'de: >(x: sim::copies::VolatileState) -> impl Deserialize<'de> { x } }
{ use check::trace::Rule::LeaderSendsOneLog as _; }
{ use client::Writes as _; }
{ use client::Writes::Once as _; }
{ use client::Writes::OnceWithoutSession as _; }
{ use client::Writes::Retried as _; }
{ use kv::NO_SESSION as _; }
{ use node::Reason as _; }
{ use node::Reason::MissingEntry as _; }
{ use node::Reason::NoLog as _; }
{ use node::Refused as _; }
{ use node::Rules as _; }
{ use node::ticker as _; }
{ use node::ticker::Awaited as _; }
{ use node::ticker::Awaited::LeadersHeartbeat as _; }
{ use node::ticker::Awaited::OwnHeartbeat as _; }
{ use node::ticker::Awaited::Tick as _; }
{ use node::ticker::Ticker as _; }
{ use planted::IS_ENABLED as _; }
{ use planted::Rule as _; }
{ use planted::Rule::CommitOwnTerm as _; }
{ use planted::Rule::ConfirmedRead as _; }
{ use planted::Rule::ConsistencyCheck as _; }
{ use planted::Rule::ElectionRestriction as _; }
{ use planted::Rule::OneVote as _; }
{ use planted::Rule::StoredLog as _; }
{ use planted::Rule::StoredVote as _; }
{ use planted::Rule::TermsBeforeLength as _; }
{ use planted::omit as _; }
{ use sim::copies as _; }
{ use sim::copies::VolatileState as _; }
{ use sim::watcher as _; }
{ use sim::watcher::Watcher as _; }
}
