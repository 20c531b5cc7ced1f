//! The replicated state machine. It has string keys, byte values, and client sessions that apply
//! every write exactly once.
//!
//! - [`command`]: the commands in log entries, and their results
//! - [`store`]: the pairs, their digest, and how commands are applied
//! - [`page`]: reads the pairs with a prefix, a bounded part at a time
//! - [`session`]: the session table (Raft thesis, section 6.3)
//! - [`tally`]: a summary of pairs, to compare two clusters
//! - [`words`]: how operations are shown
//!
//! The state depends only on the log. There is no clock, no randomness and no map with a random
//! order.

pub mod command;
mod last_written;
mod no_effect;
pub mod page;
pub mod session;
pub mod store;
pub mod tally;
pub mod words;

pub use command::{Command, Op, Outcome, Refusal};
pub use store::{Applied, Store};

/// Maximum length of a key, in bytes of UTF-8.
pub const KEY_BYTES_MAX: usize = 1_024;
/// Maximum length of a value, in bytes.
pub const VALUE_BYTES_MAX: usize = 1 << 20;
/// Maximum number of sessions. If there are more, the one that has been idle for the most log
/// entries is dropped.
pub const SESSIONS_MAX: usize = 1_024;
/// Maximum number of answers kept per session, and so the most writes a client may have in flight.
pub const SESSION_WINDOW_MAX: usize = 4_096;

/// Stands for the session of a write that has none. It is applied each time that the log has it.
pub const NO_SESSION: u64 = u64::MAX;
