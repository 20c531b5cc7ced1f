// Made by ../list_items.rs.
{
{ field!(kv::session::WriteState, kv::session::WriteState::Applied, 0: kv::Applied); }
{ fn all((kv::session::WriteState::Applied { 0: _ } | kv::session::WriteState::Awaited {  } | kv::session::WriteState::Ended {  } | kv::session::WriteState::NoSession {  }): kv::session::WriteState) {} }
{ fn call(a: &client::Client, b: u64) { let _: Option<(u64, u64)> = client::Client::session_and_seq(a, b); } }
{ fn call(a: &kv::Store, b: u64, c: u64) { let _: kv::session::WriteState = kv::Store::write_state(a, b, c); } }
{ fn f(x: kv::session::WriteState) -> impl Clone { x } }
{ fn f(x: kv::session::WriteState) -> impl Copy { x } }
{ fn f(x: kv::session::WriteState) -> impl Debug { x } }
{ fn f(x: kv::session::WriteState) -> impl Eq { x } }
{ fn f(x: kv::session::WriteState) -> impl PartialEq { x } }
{ fn f(x: kv::session::WriteState) -> impl Send { x } }
{ use kv::session::WriteState as _; }
{ use kv::session::WriteState::Awaited as _; }
{ use kv::session::WriteState::Ended as _; }
{ use kv::session::WriteState::NoSession as _; }
}
