//! The order of the keys that changed last.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::history::readings::Pair;

/// Brings the rows that are new or have changed to the front, and drops those that are gone. All
/// keys are read together every half second. Of those that changed in between, the one that was
/// typed comes first.
pub fn arranged(
    before: &VecDeque<Arc<Pair>>,
    rows: &[Arc<Pair>],
    typed: &str,
) -> VecDeque<Arc<Pair>> {
    let is_known = |row: &&Arc<Pair>| before.iter().any(|known| known == *row);
    let (known, mut new): (Vec<_>, Vec<_>) = rows.iter().partition(is_known);
    new.sort_by_key(|row| row.key == typed);
    let kept = before.iter().filter(|row| known.contains(row));
    new.into_iter().rev().chain(kept).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_has_changed_comes_first() {
        let pair = |(key, value): &(&str, &str)| {
            Arc::new(Pair {
                key: (*key).to_owned(),
                value: (*value).to_owned(),
            })
        };
        let rows = |all: &[(&str, &str)]| all.iter().map(pair).collect::<Vec<_>>();
        let keys = |all: &VecDeque<Arc<Pair>>| {
            let keys = all.iter().map(|row| row.key.as_str());
            keys.collect::<Vec<_>>().concat()
        };
        let first = arranged(
            &VecDeque::new(),
            &rows(&[("a", "1"), ("b", "1"), ("c", "1")]),
            "",
        );
        assert_eq!(keys(&first), "cba");
        let then = arranged(&first, &rows(&[("a", "2"), ("b", "1"), ("d", "1")]), "");
        assert_eq!(keys(&then), "dab");
        let typed = arranged(&then, &rows(&[("a", "3"), ("b", "2"), ("d", "3")]), "b");
        assert_eq!(keys(&typed), "bda");
        assert_eq!(keys(&arranged(&then, &[], "")), "");

        // More than are listed.
        let names: Vec<String> = (0..60).map(|n| format!("{n:02}")).collect();
        let mut many: Vec<_> = names.iter().map(|name| (name.as_str(), "1")).collect();
        let before = arranged(&VecDeque::new(), &rows(&many), "");
        many[7].1 = "2";
        assert!(keys(&arranged(&before, &rows(&many), "")).starts_with("075958"));
    }
}
