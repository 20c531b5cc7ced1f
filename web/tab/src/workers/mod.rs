//! Starts workers, and exchanges messages with them.

mod connection;
pub mod reader;

pub use self::connection::{Connection, load_program, use_start_script};
