//! Keys and values as the table shows them: readable, and no longer than a cell has room for.

use std::sync::Arc;

use bytes::Bytes;

use crate::history::readings::Pair;
use crate::text::figures;

/// Maximum length of a value in the table, in characters.
pub(super) const VALUE_SHOWN: usize = 240;

/// A row as the table shows it.
pub fn pair((key, value): &(Bytes, Bytes)) -> Arc<Pair> {
    Arc::new(Pair {
        key: figures::readable(key),
        value: cell(&figures::readable(value), VALUE_SHOWN),
    })
}

/// The text, or its beginning and its full length.
pub fn cell(text: &str, max: usize) -> String {
    match figures::head(text, max) {
        (head, true) => format!("{head}… ({})", figures::bytes(text.len() as u64)),
        (all, false) => all.to_owned(),
    }
}
