//! The words for each operation. The callers decide how to shorten and quote keys and values.

use super::Op;

impl Op {
    /// Its name in the console API.
    pub fn name(&self) -> &'static str {
        match self {
            Op::Put { .. } => "put",
            Op::Delete { .. } => "delete",
            Op::Cas { .. } => "cas",
        }
    }

    /// What stands before the key on a request in the sequence diagram.
    pub fn verb(&self) -> &'static str {
        match self {
            Op::Put { .. } => "write",
            Op::Delete { .. } => "delete",
            Op::Cas { .. } => "swap",
        }
    }

    /// For the details of a log entry.
    pub fn description(&self, quote: impl Fn(&[u8]) -> String) -> String {
        let key = quote(self.key().as_bytes());
        match self {
            Op::Put { value, .. } => format!("put {key} = {}", quote(value)),
            Op::Delete { .. } => format!("delete {key}"),
            Op::Cas {
                expected, value, ..
            } => {
                let condition = match expected {
                    Some(expected) => format!("it is {}", quote(expected)),
                    None => "the key doesn't exist".to_owned(),
                };
                format!("put {key} = {} if {condition}", quote(value))
            }
        }
    }

    /// For transcripts, and for the verdicts of checks.
    pub(crate) fn transcribed(&self, show: impl Fn(&[u8]) -> String) -> String {
        let key = self.key();
        match self {
            Op::Put { value, .. } => format!("{key}={}", show(value)),
            Op::Delete { .. } => format!("delete {key}"),
            Op::Cas {
                expected, value, ..
            } => {
                let expected = expected.as_deref().map_or("nothing".to_owned(), &show);
                format!("{key}: {expected} to {}", show(value))
            }
        }
    }
}
