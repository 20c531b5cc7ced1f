//! Reads a bounded part of the pairs with a prefix, and says whether more follow.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

use super::Store;
use crate::wire::SCAN_MAX;

/// How much of a value a preview has, in bytes. That is enough for 256 characters.
pub const PREVIEW_BYTES: usize = 1_024;
/// The most that a row adds to a message besides its key and value, in bytes.
const ROW_OVERHEAD_BYTES: usize = 20;

/// Which pairs to read.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Query {
    pub prefix: String,
    /// The page begins after this key, which needn't exist. No key is empty, so an empty one skips nothing.
    pub after: Bytes,
    /// Maximum number of rows. Values above [`SCAN_MAX`] are lowered to it.
    pub limit: u32,
    /// Maximum size of all rows in a message, in bytes.
    pub bytes_max: u32,
    pub values: Values,
}

/// How much of each value a [`Query`] asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Values {
    Whole,
    /// The first [`PREVIEW_BYTES`].
    Previews,
    /// The same, and [`Row::hash`]. That takes longer, because the node must go through each whole value.
    HashedPreviews,
}

/// The answer to a [`Query`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Page {
    /// Sorted by key.
    pub rows: Vec<Row>,
    /// Whether more keys with the prefix follow the last row.
    pub has_more: bool,
}

/// A key with its value, or with the beginning of its value.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Row {
    pub key: Bytes,
    pub value: Bytes,
    /// The length of the whole value.
    pub value_bytes: u32,
    /// A hash of the whole value. It is 0 unless the query asked for it.
    pub hash: u64,
}

impl Query {
    /// Asks for the first `limit` pairs whose keys begin with `prefix`.
    pub fn new(prefix: &str, limit: u32, values: Values) -> Self {
        Self {
            prefix: prefix.to_owned(),
            after: Bytes::new(),
            limit,
            bytes_max: u32::MAX,
            values,
        }
    }

    pub fn read(&self, store: &Store) -> Page {
        // The store is searched by text, but `after` may be any bytes.
        let text = self.after.utf8_chunks().next();
        let start = text.map_or("", |text| text.valid()).max(&self.prefix);
        let pairs = store
            .pairs_from(start)
            .skip_while(|(key, _)| key.as_bytes() <= &self.after[..])
            .take_while(|(key, _)| key.starts_with(&self.prefix));
        let limit = self.limit.min(SCAN_MAX) as usize;
        let mut page = Page::default();
        let mut bytes = 0;
        for (key, value) in pairs {
            let row = Row::new(key.clone().into(), value, self.values);
            bytes += row.key.len() + row.value.len() + ROW_OVERHEAD_BYTES;
            if page.rows.len() == limit || bytes > self.bytes_max as usize {
                page.has_more = true;
                break;
            }
            page.rows.push(row);
        }
        page
    }
}

impl Page {
    /// Total length of the keys and values in the rows, in bytes.
    pub fn bytes(&self) -> usize {
        let rows = self.rows.iter();
        rows.map(|row| row.key.len() + row.value.len()).sum()
    }
}

impl Row {
    pub fn new(key: Bytes, value: &Bytes, values: Values) -> Self {
        Self {
            key,
            // A copy lets the whole value be freed.
            value: match value.get(..PREVIEW_BYTES) {
                Some(preview) if values != Values::Whole => Bytes::copy_from_slice(preview),
                _ => value.clone(),
            },
            value_bytes: value.len() as u32,
            hash: match values {
                Values::HashedPreviews => xxh3_64(value),
                Values::Whole | Values::Previews => 0,
            },
        }
    }

    /// Whether the row has only the beginning of the value.
    pub fn is_cut(&self) -> bool {
        self.value.len() < self.value_bytes as usize
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kv::{Command, NO_SESSION, Op};

    fn store(pairs: &[(&str, &[u8])]) -> Store {
        let mut store = Store::default();
        for (index, (key, value)) in (2..).zip(pairs) {
            let write = Command::Write {
                session: NO_SESSION,
                seq: 0,
                answered_below: 0,
                op: Op::Put {
                    key: (*key).to_owned(),
                    value: value.to_vec().into(),
                },
            };
            store.apply(index, 1, &write.encode());
        }
        store
    }

    #[test]
    fn a_page_continues_after_any_bytes_and_says_whether_more_follow() {
        let keys = ["a", "b", "b/1", "b/2", "b/ä", "c"];
        let store = store(&keys.map(|key| (key, &b""[..])));
        let mut afters = keys.map(str::as_bytes).to_vec();
        afters.extend([&b""[..], b"b/", b"b/15", b"b/\xc3", b"b/\xff", b"\xff"]);
        for after in afters {
            for prefix in ["", "b", "b/", "d"] {
                let is_wanted = |key: &&&str| key.starts_with(prefix) && key.as_bytes() > after;
                let wanted = Vec::from_iter(keys.iter().filter(is_wanted).copied());
                for limit in 0..=keys.len() {
                    let mut query = Query::new(prefix, limit as u32, Values::Whole);
                    query.after = after.to_vec().into();
                    let page = query.read(&store);
                    let found = Vec::from_iter(page.rows.into_iter().map(|row| row.key));
                    assert_eq!(found, wanted[..limit.min(wanted.len())], "{query:?}");
                    assert_eq!(page.has_more, wanted.len() > limit, "{query:?}");
                }
            }
        }
    }

    #[test]
    fn a_page_fits_into_the_bytes_that_were_asked_for() {
        let store = store(&[("a", &[0; 2_000]), ("b", &[0; 2_000]), ("c", &[0; 2_000])]);
        let mut query = Query::new("", 9, Values::Whole);
        query.bytes_max = 6_000;
        let page = query.read(&store);
        assert_eq!((page.rows.len(), page.has_more), (2, true));
    }

    #[test]
    fn previews_are_short_and_their_hashes_cover_the_whole_values() {
        let value = |last| [&[0; 5_000][..], &[last]].concat();
        let store = store(&[("a", &value(1)), ("b", &value(1)), ("c", &value(2))]);
        let page = Query::new("", 9, Values::HashedPreviews).read(&store);
        assert_eq!(page.bytes(), 3 * (1 + PREVIEW_BYTES));
        let [a, b, c] = &page.rows[..] else {
            panic!("{page:?}");
        };
        assert!(a.is_cut() && a.value_bytes == 5_001);
        assert!(a.hash == b.hash && a.hash != c.hash);
    }
}
