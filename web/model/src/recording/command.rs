//! The command of a log entry, as the page shows and saves it. Keys and values are shortened.

use std::fmt;

use serde::{Deserialize, Serialize};
use tabraft::text::shortened;

/// The most characters of a key or a value in a cell of the logs or on a card.
pub const BRIEF_MAX: usize = 24;

/// The end of a key, where similar keys differ.
pub fn brief_key(key: &str) -> String {
    key_end(key, BRIEF_MAX)
}

/// At most the last `letters` characters, after an ellipsis.
pub fn key_end(key: &str, letters: usize) -> String {
    match key.char_indices().nth_back(letters) {
        Some((at, dropped)) => format!("…{}", &key[at + dropped.len_utf8()..]),
        None => key.to_owned(),
    }
}

/// The beginning of a value.
pub fn brief_text(bytes: &[u8]) -> String {
    let beginning = &bytes[..bytes.len().min(4 * BRIEF_MAX + 4)];
    shortened(&String::from_utf8_lossy(beginning), BRIEF_MAX)
}

/// An entry's index, term and command. Index and term identify an entry in all logs.
pub type CommandAt = (u64, u64, Command);

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Command {
    NoOp,
    OpenSession,
    Write {
        key: String,
        write: Write,
        skipped: Option<Skipped>,
    },
    AddVoter(u64),
    AddLearner(u64),
    Remove(u64),
    /// Enters or leaves a joint configuration.
    ChangeMembers,
    Unknown,
    /// Only its text is known, as in another program's run. An entry that cancels a write and a compare-and-swap that has
    /// changed nothing are texts too, so that saved recordings need no further variants.
    Text(String),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Write {
    Put(String),
    Delete,
    Cas {
        expected: Option<String>,
        value: String,
    },
}

/// Why a client's session keeps an entry from having an effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Skipped {
    /// An earlier entry has the same write.
    Retry,
    /// An earlier entry says that the client no longer waits for this write.
    Late,
}

impl Command {
    /// The command in a few words. Keys and values pass through `show`.
    pub fn words(&self, show: fn(&str) -> String) -> String {
        match self {
            Self::NoOp => "no-op".to_owned(),
            Self::OpenSession => "new client".to_owned(),
            Self::Write {
                key,
                write,
                skipped,
            } => {
                let prefix = match skipped {
                    None => "",
                    Some(Skipped::Retry) => "again: ",
                    Some(Skipped::Late) => "ignored: ",
                };
                prefix.to_owned() + &write.words(&show(key), show)
            }
            Self::AddVoter(id) => format!("voter {id}"),
            Self::AddLearner(id) => format!("learner {id}"),
            Self::Remove(id) => format!("{id} leaves"),
            Self::ChangeMembers => "new members".to_owned(),
            Self::Unknown => "unknown".to_owned(),
            Self::Text(text) => show(text),
        }
    }
}

impl Write {
    fn words(&self, key: &str, show: fn(&str) -> String) -> String {
        match self {
            Self::Put(value) => format!("{key} = {}", show(value)),
            Self::Delete => format!("delete {key}"),
            Self::Cas { expected, value } => {
                let expected = expectation(expected.as_deref(), show);
                format!("{key} = {} if {expected}", show(value))
            }
        }
    }
}

/// What a compare-and-swap expects, in a word. A value passes through `show`.
pub fn expectation(expected: Option<&str>, show: fn(&str) -> String) -> String {
    match expected {
        None => "absent".to_owned(),
        Some("") => "empty".to_owned(),
        Some(value) => show(value),
    }
}

impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.words(str::to_owned))
    }
}
