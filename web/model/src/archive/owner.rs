//! What the archive stores beside its rows, in the table `owner`. Every transaction reads it.

use super::{Head, Response, Swap};

#[derive(Clone, Debug, Default)]
pub struct Owner {
    pub head: Option<Head>,
    /// While this is true, nodes and restores can't use the archive.
    pub is_broken: bool,
    /// The last head whose rows a node or a page has found damaged.
    pub damaged: Option<Head>,
    /// When one of them last found the rows intact.
    pub verified_ms: f64,
    /// Its index and term. It only counts if the head has that index, because not every build writes it.
    pub last_entry: Option<(u64, u64)>,
}

impl Owner {
    pub fn is_damaged(&self) -> bool {
        self.head
            .as_ref()
            .zip(self.damaged.as_ref())
            .is_some_and(|(head, damaged)| head.has_rows_of(damaged))
    }

    /// After a swap that has found the head that it expected.
    pub fn apply(&mut self, swap: &Swap) {
        self.head = Some(swap.head.clone());
        self.last_entry = swap.last_entry.or(self.last_entry);
    }

    /// `now_ms` is on the clock of `verified_ms`, which can be set back.
    pub fn response(&self, now_ms: f64) -> Response {
        let last_index = self
            .head
            .as_ref()
            .and_then(|head| Some(head.content.as_ref()?.last_index));
        Response {
            head: self.head.clone(),
            is_damaged: self.is_damaged(),
            unverified_ms: (now_ms - self.verified_ms).abs(),
            last_term: self
                .last_entry
                .filter(|(index, _)| Some(*index) == last_index)
                .map(|(_, term)| term),
        }
    }
}
