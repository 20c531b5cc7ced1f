//! Keeps track of the visitor's deletes, so that they can be undone, the last one first.
//!
//! Each delete first reads its key's value. Several can wait at once, and they can end in any order.

use bytes::Bytes;

/// How many deletes can be undone. Each keeps a value of up to 1 MiB.
const UNDOABLE_MAX: usize = 16;

/// Numbers the deletes in the order in which the visitor has pressed their buttons.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct DeleteId(u64);

/// A key and the value that it had just before it was deleted.
#[derive(Clone, Debug, PartialEq)]
pub struct Deleted {
    pub id: DeleteId,
    pub key: String,
    pub value: Bytes,
}

#[derive(Default)]
pub struct Deletes {
    last_id: DeleteId,
    /// The deletes whose values are being read. Each read ends by its timeout.
    reading: Vec<(DeleteId, String)>,
    /// Sorted by id.
    undoable: Vec<Deleted>,
    /// The delete whose offer has ended last. It may have been discarded before its call timed out.
    ended: Option<DeleteId>,
}

impl Deletes {
    pub fn begin(&mut self, key: &str) -> DeleteId {
        self.last_id.0 += 1;
        self.reading.push((self.last_id, key.to_owned()));
        self.last_id
    }

    /// Call this when the read of a delete has ended. Returns whether the delete should still be sent.
    pub fn end_read(&mut self, id: DeleteId) -> bool {
        let mut ended = self.reading.extract_if(.., |(other, _)| *other == id);
        ended.next().is_some()
    }

    pub fn offer_undo(&mut self, deleted: Deleted) {
        if self.ended == Some(deleted.id) {
            return;
        }
        let place = self.undoable.partition_point(|other| other.id < deleted.id);
        self.undoable.insert(place, deleted);
        if self.undoable.len() > UNDOABLE_MAX {
            self.undoable.remove(0);
        }
    }

    pub fn next_to_undo(&self) -> Option<&Deleted> {
        self.undoable.last()
    }

    /// Call this when a delete has been undone, or turns out to have deleted nothing.
    pub fn end_undo(&mut self, id: DeleteId) {
        self.ended = Some(id);
        self.undoable.retain(|deleted| deleted.id != id);
    }

    /// Call this when the visitor writes a value. That ends the offers to undo. A delete of the same key that is still reading
    /// is dropped, because it would otherwise follow the write and remove it.
    pub fn on_write(&mut self, key: &str) {
        self.reading.retain(|(_, other)| other != key);
        self.undoable.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn finish(deletes: &mut Deletes, id: DeleteId, key: &str) {
        assert!(deletes.end_read(id));
        let (key, value) = (key.to_owned(), Bytes::new());
        deletes.offer_undo(Deleted { id, key, value });
    }

    fn undo_all(deletes: &mut Deletes) -> Vec<String> {
        let mut keys = Vec::new();
        while let Some(Deleted { id, key, .. }) = deletes.next_to_undo().cloned() {
            deletes.end_undo(id);
            keys.push(key);
        }
        keys
    }

    #[test]
    fn the_delete_that_was_pressed_last_is_undone_first() {
        let mut deletes = Deletes::default();
        let [first, second] = ["a", "b"].map(|key| deletes.begin(key));
        finish(&mut deletes, second, "b");
        finish(&mut deletes, first, "a");
        assert_eq!(undo_all(&mut deletes), ["b", "a"]);
    }

    #[test]
    fn a_write_drops_only_the_waiting_delete_of_its_key() {
        let mut deletes = Deletes::default();
        let ids = ["a", "b"].map(|key| deletes.begin(key));
        deletes.on_write("a");
        assert_eq!(ids.map(|id| deletes.end_read(id)), [false, true]);
    }

    #[test]
    fn a_delete_that_is_discarded_before_its_timeout_offers_no_undo() {
        let mut deletes = Deletes::default();
        let id = deletes.begin("a");
        deletes.end_undo(id);
        finish(&mut deletes, id, "a");
        assert_eq!(deletes.next_to_undo(), None);
    }

    #[test]
    fn only_the_newest_deletes_are_kept() {
        let mut deletes = Deletes::default();
        for key in (0..100).map(|number| number.to_string()) {
            let id = deletes.begin(&key);
            finish(&mut deletes, id, &key);
        }
        let keys = undo_all(&mut deletes);
        assert_eq!((keys.len(), &*keys[0]), (UNDOABLE_MAX, "99"));
    }
}
