//! The list of the keys that changed last: their order, and its caption.

use std::sync::Arc;

use crate::history::readings::{Pair, Source};
use crate::text::figures::grouped;
use model::Status;
use model::label;

/// What is known about a list of keys.
#[derive(Clone, Default)]
pub struct Listing {
    pub source: Source,
    /// How many keys were read, and whether the node has more.
    pub count: usize,
    pub has_more: bool,
    /// Whether the keys may have changed between the read and the moment that is shown.
    pub is_old: bool,
    pub is_newest_first: bool,
    /// Whether rows are out of order or missing because the visitor is using the list.
    pub is_sorting_paused: bool,
}

impl Listing {
    /// `total` is the number of keys in a status, or 0. That arrives separately, so it only counts for keys that weren't read.
    pub fn caption(&self, total: u64) -> String {
        let (count, is_all) = (self.count as u64, self.source.prefix.is_empty());
        let mut words = match (self.has_more, is_all) {
            (true, true) if total > count && self.source.node.is_none() => {
                format!("{} in total", grouped(total))
            }
            (true, true) => format!("more than {count}"),
            (false, true) if self.is_old && count == 0 => return "not read yet".to_owned(),
            (false, true) => format!("{count} in total"),
            (_, false) => concat!("only those with the prefix in ", label!(inspect)).to_owned(),
        };
        if let Some(id) = self.source.node {
            words += &format!(" on node {id}");
        }
        words
            + match () {
                () if self.is_old => ", may be outdated",
                () if self.is_sorting_paused => ", sorting paused",
                () if self.has_more => ", some shown",
                () if self.is_newest_first => ", newest first",
                () => "",
            }
    }
}

/// Whether the leader may lack committed writes, because it was replaced or has only just been elected.
pub fn is_leader_behind(status: &Status) -> bool {
    let leader = status.nodes.iter().find(|node| node.id == status.leader);
    leader.is_some_and(|leader| {
        status.nodes.iter().any(|node| {
            node.commit > leader.commit || node.term_at(node.last_index) > Some(leader.term)
        })
    })
}

/// Sorts rows as the log says, so that all tabs agree, whenever they have read them. `newest` has
/// the keys of its last writes, newest first. The other rows follow, from the last name to the
/// first.
pub fn by_log(mut rows: Vec<Arc<Pair>>, newest: &[String]) -> Vec<Arc<Pair>> {
    rows.sort_by(|one, other| {
        let age = |row: &Pair| {
            let place = newest.iter().position(|key| *key == row.key);
            place.unwrap_or(usize::MAX)
        };
        age(one).cmp(&age(other)).then(other.key.cmp(&one.key))
    });
    rows
}

/// Whether the log says in which order these rows were written. A snapshot doesn't.
pub fn is_order_known(rows: &[Arc<Pair>], newest: &[String]) -> bool {
    rows.iter().filter(|row| !newest.contains(&row.key)).count() <= 1
}

/// Without a log, a tab can only guess. Brings the rows that are new or have changed to the front,
/// and drops those that are gone. All keys are read together every half second. Of those that
/// changed in between, the one that was typed comes first.
pub fn by_changes(before: &[Arc<Pair>], rows: &[Arc<Pair>], typed: &str) -> Vec<Arc<Pair>> {
    let is_known = |row: &&Arc<Pair>| before.iter().any(|known| known == *row);
    let (known, mut new): (Vec<_>, Vec<_>) = rows.iter().partition(is_known);
    new.sort_by_key(|row| row.key == typed);
    let kept = before.iter().filter(|row| known.contains(row));
    new.into_iter().rev().chain(kept).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::readings::tests::rows;

    fn keys(rows: &[Arc<Pair>]) -> String {
        rows.iter().map(|row| row.key.as_str()).collect()
    }

    #[test]
    fn the_caption_describes_the_keys_that_are_listed() {
        let mut list = Listing {
            count: 2,
            is_newest_first: true,
            ..Listing::default()
        };
        for total in [0, 2, 3] {
            assert_eq!(list.caption(total), "2 in total, newest first");
        }
        list.is_sorting_paused = true;
        assert_eq!(list.caption(2), "2 in total, sorting paused");
        list.is_sorting_paused = false;
        (list.count, list.has_more) = (100, true);
        assert_eq!(list.caption(1_200), "1,200 in total, some shown");
        assert_eq!(list.caption(7), "more than 100, some shown");
        (list.is_old, list.source.node) = (true, Some(3));
        assert_eq!(
            list.caption(1_200),
            "more than 100 on node 3, may be outdated"
        );
        list.source.prefix = "a".to_owned();
        assert!(
            list.caption(1_200)
                .starts_with("only those with the prefix")
        );
    }

    #[test]
    fn a_leader_is_behind_once_a_later_one_has_written() {
        let behind = |change: fn(&mut model::NodeStatus)| {
            let mut status = crate::history::tests::led(1, 2);
            change(&mut status.nodes[2]);
            is_leader_behind(&status)
        };
        assert!(!behind(|node| node.term += 1));
        assert!(behind(|node| node.commit += 1));
        assert!(behind(|node| {
            node.last_index += 1;
            node.terms.push((node.last_index, 3));
        }));
    }

    #[test]
    fn the_log_decides_the_order() {
        let all = rows(&[("a", "1"), ("b", "1"), ("c", "1"), ("d", "1")]);
        let newest = ["a", "deleted", "c"].map(str::to_owned);
        assert_eq!(keys(&by_log(all, &newest)), "acdb");
    }

    #[test]
    fn what_has_changed_comes_first() {
        let first = by_changes(&[], &rows(&[("a", "1"), ("b", "1"), ("c", "1")]), "");
        assert_eq!(keys(&first), "cba");
        let then = by_changes(&first, &rows(&[("a", "2"), ("b", "1"), ("d", "1")]), "");
        assert_eq!(keys(&then), "dab");
        let typed = by_changes(&then, &rows(&[("a", "3"), ("b", "2"), ("d", "3")]), "b");
        assert_eq!(keys(&typed), "bda");
        assert_eq!(keys(&by_changes(&then, &[], "")), "");

        // More than are listed.
        let names: Vec<String> = (0..60).map(|n| format!("{n:02}")).collect();
        let mut many: Vec<_> = names.iter().map(|name| (name.as_str(), "1")).collect();
        let before = by_changes(&[], &rows(&many), "");
        many[7].1 = "2";
        assert!(keys(&by_changes(&before, &rows(&many), "")).starts_with("075958"));
    }
}
