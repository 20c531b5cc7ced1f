//! Keys and values as the table shows them: readable, and no longer than a cell has room for.

use std::sync::Arc;

use bytes::Bytes;

use crate::history::readings::Pair;
use crate::text::figures;

/// Maximum length of a value in the table, in characters.
const VALUE_SHOWN: usize = 240;

/// A row as the table shows it.
pub fn pair((key, value): &(Bytes, Bytes)) -> Arc<Pair> {
    Arc::new(Pair {
        key: figures::readable(key),
        value: cell(&figures::readable(value), VALUE_SHOWN),
    })
}

/// The value of a row as a person would type it. `None` if the row may have only its beginning, or bytes in hexadecimal.
pub fn whole_value(row: &Pair) -> Option<&str> {
    (!figures::head(&row.value, VALUE_SHOWN).1 && !row.value.starts_with("0x"))
        .then_some(&row.value)
}

/// The text, or its beginning and its full length.
pub fn cell(text: &str, max: usize) -> String {
    match figures::head(text, max) {
        (head, true) => format!("{head}… ({})", figures::bytes(text.len() as u64)),
        (all, false) => all.to_owned(),
    }
}

#[test]
fn a_shortened_or_binary_value_is_not_offered_for_editing() {
    let is_whole = |value: Vec<u8>| whole_value(&pair(&("key".into(), value.into()))).is_some();
    assert_eq!(
        [
            vec![b'x'; VALUE_SHOWN],
            vec![b'x'; VALUE_SHOWN + 1],
            vec![0xff]
        ]
        .map(is_whole),
        [true, false, false]
    );
}
