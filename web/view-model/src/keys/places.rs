//! Decides which key is in which row of the list of keys.
//!
//! The list is sorted with the newest key first. That moves rows, so sorting pauses while a visitor points at the list or has
//! the focus in it. Otherwise a click could hit another key than the one that they aimed at.

use std::sync::Arc;

use crate::history::readings::Pair;
use model::experiments::load::test_keys::is_test_key;

/// How many keys are listed.
pub const LISTED: usize = 24;

/// The keys of the list, from top to bottom.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Places {
    pub keys: Vec<String>,
    /// The keys of loads and speed tests. They follow the others, under a heading.
    pub test_keys: Vec<String>,
}

impl Places {
    /// Lists the first of these rows in their order.
    pub fn sorted(newest_first: &[Arc<Pair>]) -> Self {
        let all = newest_first.iter().map(|row| row.key.clone());
        let (test_keys, keys) = all.partition(|key| is_test_key(key));
        Self { keys, test_keys }.shortened()
    }

    /// Follows the `sorted` list as far as that moves no row. A key that is gone keeps its row, and new keys join only at
    /// the end of the whole list.
    pub fn follow_without_moving(&self, sorted: &Self) -> Self {
        let mut next = self.clone();
        if sorted.test_keys.is_empty() {
            next.test_keys.clear();
        }
        if next.test_keys.is_empty() {
            append_missing(&mut next.keys, &sorted.keys);
        }
        append_missing(&mut next.test_keys, &sorted.test_keys);
        next.shortened()
    }

    fn shortened(mut self) -> Self {
        self.keys.truncate(LISTED);
        self.test_keys.truncate((LISTED - self.keys.len()).max(1));
        self
    }
}

fn append_missing(listed: &mut Vec<String>, keys: &[String]) {
    for key in keys {
        if !listed.contains(key) {
            listed.push(key.clone());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::readings::tests::rows;

    fn sorted(keys: &[&str]) -> Places {
        let pairs: Vec<_> = keys.iter().map(|key| (*key, "1")).collect();
        Places::sorted(&rows(&pairs))
    }

    #[test]
    fn rows_keep_their_places_when_keys_are_written_and_deleted() {
        let before = sorted(&["fruit", "count", "old"]);
        let held = before.follow_without_moving(&sorted(&["new", "count", "old"]));
        assert_eq!(held.keys, ["fruit", "count", "old", "new"]);
    }

    #[test]
    fn a_new_key_waits_if_it_would_move_the_test_keys() {
        let before = sorted(&["tabraft/bench/1", "a"]);
        assert_eq!(before.test_keys, ["tabraft/bench/1"]);
        let held = before.follow_without_moving(&sorted(&[
            "b",
            "tabraft/bench/2",
            "tabraft/bench/1",
            "a",
        ]));
        assert_eq!(held.keys, ["a"]);
        assert_eq!(held.test_keys, ["tabraft/bench/1", "tabraft/bench/2"]);
        let held = held.follow_without_moving(&sorted(&["b", "a"]));
        assert_eq!(held, sorted(&["a", "b"]));
    }

    #[test]
    fn the_list_stays_bounded_while_sorting_is_paused() {
        let mut held = Places::default();
        for number in 0..100 {
            held = held.follow_without_moving(&sorted(&[&number.to_string()]));
        }
        assert_eq!((held.keys.len(), &*held.keys[0]), (LISTED, "0"));
    }
}
