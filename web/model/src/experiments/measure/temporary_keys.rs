//! The keys that a measurement or a comparison with etcd deletes when it ends. Backups and copies leave them out, because
//! nothing would delete them there.

use tabraft::kv::{Command, NO_SESSION, Op, Store};

use crate::experiments::load::test_keys::{BESIDE, MEASURE};

/// Each prefix is followed by a random name of this many hex digits, and then by numbers.
const SHAPES: [(&str, usize); 2] = [(MEASURE, 8), (BESIDE, 16)];

/// The prefix alone doesn't decide, because a visitor can write any key.
pub fn is_temporary(key: &[u8]) -> bool {
    SHAPES.iter().any(|(prefix, digits)| {
        let rest = key.strip_prefix(prefix.as_bytes());
        let Some((name, [b'/', numbers @ ..])) =
            rest.and_then(|rest| rest.split_at_checked(*digits))
        else {
            return false;
        };
        let is_number = |part: &[u8]| !part.is_empty() && part.iter().all(u8::is_ascii_digit);
        name.iter().all(u8::is_ascii_hexdigit) && numbers.split(|byte| *byte == b'/').all(is_number)
    })
}

/// Deletes the temporary keys from a copy of a node's state.
pub fn remove(store: &mut Store) {
    let pairs = SHAPES.map(|(prefix, _)| store.scan(prefix, usize::MAX));
    for (key, _) in pairs.into_iter().flatten() {
        if is_temporary(key.as_bytes()) {
            let delete = Command::Write {
                session: NO_SESSION,
                seq: 0,
                answered_below: 0,
                op: Op::Delete { key },
            };
            store.apply(0, 0, &delete.encode());
        }
    }
}

#[test]
fn only_generated_keys_are_temporary() {
    for key in [
        "tabraft/measure/00c0ffee/3/0/17",
        "tabraft/beside/0123456789abcdef/5",
    ] {
        assert!(is_temporary(key.as_bytes()), "{key}");
    }
    for key in [
        "measure/00c0ffee/3/0/17",
        "tabraft/measure/mine",
        "tabraft/measure/20270106/",
        "tabraft/measure/20270106/notes",
        "tabraft/measure/my-notes/1",
        "tabraft/beside/00c0ffee/5",
        "tabraft/load/5",
    ] {
        assert!(!is_temporary(key.as_bytes()), "{key}");
    }
}
