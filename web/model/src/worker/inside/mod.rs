//! What a node has in [`Memory`], and a page of what it has on disk ([`DiskPage`]). Both have a
//! bounded size, however much data there is. `tabraft.readDisk` returns the page as it is.

mod disk;
mod memory;

use serde::{Deserialize, Serialize};

pub use self::disk::{
    Damage, DiskPage, DiskQuery, PAGE_BYTES, RECORDS_MAX, RecordContent, RecordRow,
    SnapshotContent, SnapshotRow,
};
pub use self::memory::{Memory, Start};
use crate::recording::command::{Command, CommandAt, Write};
use crate::worker::entry::beginning;

/// The most entries that are listed for a log or a record.
pub const ENTRIES_MAX: u64 = 16;
/// The most pairs that are listed for a state machine or a snapshot.
pub const PAIRS_MAX: usize = tabraft::node::facts::RECOVERED_PAIRS_MAX;

/// A log entry. Its key and value are shortened.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Entry {
    pub index: u64,
    pub term: u64,
    /// Its command in a few words.
    pub text: String,
    /// The key of a put, a delete or a swap, unless that is known to be skipped.
    pub key: Option<String>,
    /// The value, if it is such a put.
    pub value: Option<String>,
}

impl From<CommandAt> for Entry {
    fn from((index, term, command): CommandAt) -> Self {
        let text = command.to_string();
        let (key, value) = match command {
            Command::Write {
                key,
                write: Write::Put(value),
                skipped: None,
            } => (Some(key), Some(value)),
            Command::Write {
                key, skipped: None, ..
            } => (Some(key), None),
            _ => (None, None),
        };
        Self {
            index,
            term,
            text,
            key,
            value,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Pair {
    pub key: String,
    /// After 120 characters, `…` stands for the rest.
    pub value: String,
    /// The length of the whole value.
    pub bytes: u64,
}

impl Pair {
    fn new(key: &str, value: &[u8]) -> Self {
        Self {
            key: key.to_owned(),
            value: beginning(value).0,
            bytes: value.len() as u64,
        }
    }
}

/// The number of keys in a state machine, and some of its pairs in key order.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Data {
    pub keys: u64,
    pub pairs: Vec<Pair>,
}
