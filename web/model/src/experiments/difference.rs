//! Finds what the destination lacks.

use std::cmp::Ordering;

use bytes::Bytes;
use tabraft::node::capacity::counted_bytes;

use crate::{ApiError, Code};

/// The limits of one transaction. By default, etcd accepts 128 operations and 1.5 MiB.
const TXN_PAIRS: usize = 100;
const TXN_BYTES: usize = 512 << 10;
/// More than a log entry needs besides its key and its values.
const ENTRY_OVERHEAD_BYTES: u64 = 128;

type Pair = (Bytes, Bytes);

/// A pair to write if the destination has the value `before` or, with `None`, if it doesn't have
/// the key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Due {
    pub key: Bytes,
    pub value: Bytes,
    pub before: Option<Bytes>,
}

/// The writes that make `there` equal to `here`. Both must be sorted by key.
///
/// # Errors
/// `CONFLICT`: only the destination has a key, or it has another value and `overwrite` isn't set.
pub fn difference(here: &[Pair], there: &[Pair], overwrite: bool) -> Result<Vec<Due>, ApiError> {
    let mut due = Vec::new();
    let (mut here, mut there) = (here.iter().peekable(), there.iter().peekable());
    loop {
        let order = match (here.peek(), there.peek()) {
            (None, None) => return Ok(due),
            (Some(_), None) => Ordering::Less,
            (None, Some(_)) => Ordering::Greater,
            (Some((a, _)), Some((b, _))) => a.cmp(b),
        };
        let before = match order {
            Ordering::Less => None,
            Ordering::Equal | Ordering::Greater => there.next(),
        };
        if let (Ordering::Greater, Some((key, _))) = (order, before) {
            let why = "the destination has this key, but the source does not. Nothing was written. \
                Delete the key there, or choose another prefix.";
            return Err(conflict(key, why));
        }
        let Some((key, value)) = here.next() else {
            return Ok(due);
        };
        let before = before.map(|(_, value)| value.clone());
        match &before {
            Some(before) if before == value => continue,
            Some(_) if !overwrite => {
                let why = "the destination has another value. Nothing was written. Choose \
                    overwrite to replace it.";
                return Err(conflict(key, why));
            }
            _ => due.push(Due {
                key: key.clone(),
                value: value.clone(),
                before,
            }),
        }
    }
}

/// The most that the tabs' leader counts towards their data limit while it takes these writes, `in_flight` at a time. Until a
/// write is applied, the leader counts its whole log entry.
pub fn room_needed(due: &[Due], in_flight: usize) -> u64 {
    let growth = |one: &Due| match &one.before {
        Some(before) => one.value.len().saturating_sub(before.len()) as u64,
        None => counted_bytes(1, (one.key.len() + one.value.len()) as u64),
    };
    let entry_bytes = |one: &Due| {
        let expected = one.before.as_ref().map_or(0, Bytes::len);
        (one.key.len() + one.value.len() + expected) as u64 + ENTRY_OVERHEAD_BYTES
    };
    let largest_entry = due.iter().map(entry_bytes).max().unwrap_or(0);
    due.iter().map(growth).sum::<u64>() + largest_entry * in_flight.min(due.len()) as u64
}

pub fn conflict(key: &[u8], why: &str) -> ApiError {
    let key = String::from_utf8_lossy(key);
    ApiError::new(Code::Conflict, format!("{key:?}: {why}"))
}

/// Splits the writes into batches that fit into a transaction.
pub fn batches(due: &[Due]) -> Vec<&[Due]> {
    let (mut batches, mut from, mut bytes) = (Vec::new(), 0, 0);
    for (at, one) in due.iter().enumerate() {
        // If a value is replaced, the old one is sent as well.
        let before = one.before.as_ref().map_or(0, |before| before.len());
        let more = one.key.len() * 2 + one.value.len() + before;
        if at > from && (at - from == TXN_PAIRS || bytes + more > TXN_BYTES) {
            batches.push(&due[from..at]);
            (from, bytes) = (at, 0);
        }
        bytes += more;
    }
    if from < due.len() {
        batches.push(&due[from..]);
    }
    batches
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pairs(all: &[(&str, &str)]) -> Vec<Pair> {
        let bytes = |text: &str| Bytes::copy_from_slice(text.as_bytes());
        all.iter().map(|(k, v)| (bytes(k), bytes(v))).collect()
    }

    fn keys(
        here: &[(&str, &str)],
        there: &[(&str, &str)],
        overwrite: bool,
    ) -> Result<String, String> {
        let due = difference(&pairs(here), &pairs(there), overwrite);
        let due = due.map_err(|error| error.message)?;
        let one = |due: &Due| {
            let mark = if due.before.is_some() { "!" } else { "" };
            format!("{}{mark}", String::from_utf8_lossy(&due.key))
        };
        Ok(due.iter().map(one).collect::<Vec<_>>().join(" "))
    }

    #[test]
    fn what_is_there_is_skipped() {
        let here = [("a", "1"), ("b", "2"), ("c", "3")];
        assert_eq!(keys(&here, &[], false).unwrap(), "a b c");
        assert_eq!(keys(&here, &[("b", "2")], false).unwrap(), "a c");
        assert_eq!(keys(&here, &here, false).unwrap(), "");
        assert_eq!(keys(&[], &[], false).unwrap(), "");
    }

    #[test]
    fn nothing_gives_way_unasked() {
        let here = [("a", "1"), ("c", "3")];
        assert!(
            keys(&here, &[("c", "4")], false)
                .unwrap_err()
                .contains("another value")
        );
        assert_eq!(keys(&here, &[("c", "4")], true).unwrap(), "a c!");
        for extra in ["0", "b", "d"] {
            let said = keys(&here, &[(extra, "")], true).unwrap_err();
            assert!(said.starts_with(&format!("{extra:?}")), "{said}");
        }
    }

    #[test]
    fn transactions_are_bounded() {
        let due = |bytes: usize| Due {
            key: Bytes::from_static(b"k"),
            value: vec![0; bytes].into(),
            before: None,
        };
        let sizes = |due: &[Due]| batches(due).iter().map(|b| b.len()).collect::<Vec<_>>();
        assert!(sizes(&[]).is_empty());
        assert_eq!(sizes(&vec![due(10); 250]), [100, 100, 50]);
        assert_eq!(sizes(&vec![due(200 << 10); 5]), [2, 2, 1]);
        // A pair that is too large for any batch gets its own.
        assert_eq!(sizes(&[due(1), due(1 << 20), due(1)]), [1, 1, 1]);
    }

    #[test]
    fn a_copy_needs_room_for_its_growth_and_for_its_writes_in_flight() {
        let due = |before: Option<usize>, after: usize| Due {
            key: Bytes::from("k"),
            value: vec![0; after].into(),
            before: before.map(|length| vec![1; length].into()),
        };
        assert_eq!(room_needed(&[], 8), 0);
        let all = [due(None, 100), due(Some(10), 50), due(Some(900), 20)];
        assert_eq!(room_needed(&all, 0), 106 + 40);
        assert_eq!(room_needed(&all, 2), 146 + 2 * (921 + ENTRY_OVERHEAD_BYTES));
    }
}
