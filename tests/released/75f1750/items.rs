// Made by ../list_items.rs.
{
{ fn call(a: &node::Node) { let _: usize = node::Node::extra_timeout_ticks(a); } }
{ fn call<T: DeserializeOwned>(a: frame::Kind, b: u8, c: &[u8]) { let _: Result<T, frame::FrameError> = frame::decode_version(a, b, c); } }
{ fn call<T: Serialize>(a: frame::Kind, b: u8, c: &T) { let _: Vec<u8> = frame::encode_version(a, b, c); } }
{ use frame::decode_version as _; }
{ use frame::encode_version as _; }
}
