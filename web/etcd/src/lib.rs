//! A client of an etcd cluster, which a page uses directly through the JSON gateway of etcd's v3
//! API.
//!
//! A request goes to an endpoint that can serve it, and to the next one if the first certainly
//! didn't accept it. A write that may have taken effect is never sent twice, because etcd has no
//! sessions to prevent it from being applied twice.
//!
//! Only `client` needs a browser: it has the connections and the timers. The other modules decide,
//! take the time as an argument, and are tested by `cargo test`:
//!
//! - `json`: requests and responses; `fault`: what an error means; `retry`: what follows from it
//! - `cluster`: what is known of the cluster, with its `endpoints`, its `members` and its `status`
//! - `probe`: whether an endpoint is usable; `twins`: whether it has another store with the same id
//! - `own_writes`: which values other clients have written

mod client;
mod cluster;
mod endpoints;
mod fault;
mod json;
mod members;
mod own_writes;
mod probe;
mod retry;
mod status;
mod twins;

pub use self::client::{Etcd, Range, Watch};
pub use self::cluster::Event;
pub use self::json::{Keys, Txn};
pub use self::members::Member;
