//! Keys and values as the table shows them: readable, and no longer than a cell has room for.

use std::sync::Arc;

use tabraft::kv::page::Row;

use crate::history::readings::Pair;
use crate::text::figures;

/// Maximum length of a value in the table, in characters.
pub(super) const VALUE_SHOWN: usize = 240;

/// A row as the table shows it.
pub fn pair(row: &Row) -> Arc<Pair> {
    let value = match str::from_utf8(&row.value) {
        // A preview may end in the middle of a character.
        Err(error) if row.is_cut() && error.error_len().is_none() => {
            &row.value[..error.valid_up_to()]
        }
        _ => &row.value,
    };
    Arc::new(Pair {
        key: figures::readable(&row.key),
        value: shortened(
            &figures::readable(value),
            VALUE_SHOWN,
            row.value_bytes.into(),
        ),
    })
}

/// The text, or its beginning and its full length.
pub fn cell(text: &str, max: usize) -> String {
    shortened(text, max, text.len() as u64)
}

fn shortened(text: &str, max: usize, bytes: u64) -> String {
    match figures::head(text, max) {
        (head, true) => format!("{head}… ({})", figures::bytes(bytes)),
        (all, false) => all.to_owned(),
    }
}

#[test]
fn a_preview_looks_like_the_whole_value() {
    use tabraft::kv::page::Values;
    for text in ["a", "ä", "€", "😀", "a😀"] {
        let value = text.repeat(2_000).into();
        let shown = |values| pair(&Row::new("k".into(), &value, values));
        assert_eq!(shown(Values::Previews), shown(Values::Whole));
    }
}
