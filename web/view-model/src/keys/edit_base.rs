//! Decides which value an edit expects its key to have, so that only another client's change makes the edit fail.
//!
//! An edit is a compare-and-swap. The key should have the value that the visitor has copied from the list, or one that the visitor
//! has written since. While such a write has no outcome, either is possible, so the edit tries them one after the other.

/// How many writes without an outcome are remembered.
const WRITES_MAX: usize = 16;

struct OwnWrite {
    number: u64,
    key: String,
    value: String,
    /// The values that it has expected in vain.
    mismatches: Vec<String>,
}

#[derive(Default)]
pub struct EditBase {
    /// The key that is being edited, and the last value that it is known to have had.
    known: Option<(String, String)>,
    /// The form's writes that may take effect, or may have done so, oldest first.
    open: Vec<OwnWrite>,
    last_number: u64,
}

impl EditBase {
    /// Begins to edit a key that has this value. `None` ends the edit.
    pub fn on_copy(&mut self, pair: Option<(String, String)>) {
        self.known = pair;
    }

    /// Ends the edit of a key, because the visitor deletes the key or makes a comparison of their own.
    pub fn end(&mut self, key: &str) {
        self.known.take_if(|(edited, _)| edited == key);
    }

    /// Call this for each value that the form writes. Returns the write's number.
    pub fn on_write(&mut self, key: &str, value: &str) -> u64 {
        if self.open.len() == WRITES_MAX {
            self.open.remove(0);
        }
        self.last_number += 1;
        self.open.push(OwnWrite {
            number: self.last_number,
            key: key.to_owned(),
            value: value.to_owned(),
            mismatches: Vec::new(),
        });
        self.last_number
    }

    /// The value that a write must expect next. `None` if its key isn't being edited, or if no value is left to try.
    pub fn expected(&self, number: u64) -> Option<String> {
        let (write, earlier) = self.open[..=self.place(number)?].split_last()?;
        let (_, known) = self.known.as_ref().filter(|(key, _)| *key == write.key)?;
        let own = earlier.iter().rev().filter(|it| it.key == write.key);
        let mut values = own.map(|it| &it.value).chain([known]);
        values.find(|it| !write.mismatches.contains(it)).cloned()
    }

    /// The key didn't have the expected value. Returns the value with which to send the write again. Only the form's newest write
    /// to a key is sent again.
    pub fn on_mismatch(&mut self, number: u64, expected: String) -> Option<String> {
        let place = self.place(number)?;
        let (write, later) = self.open[place..].split_first_mut()?;
        write.mismatches.push(expected);
        let is_newest = later.iter().all(|it| it.key != write.key);
        let next = self.expected(number).filter(|_| is_newest);
        if next.is_none() {
            self.on_outcome(number, false);
        }
        next
    }

    /// The write has taken effect, or never will.
    pub fn on_outcome(&mut self, number: u64, has_effect: bool) {
        let Some(write) = self.place(number).map(|place| self.open.remove(place)) else {
            return;
        };
        if !has_effect {
            return;
        }
        self.open
            .retain(|it| it.key != write.key || it.number > number);
        // A later write may have overtaken this one, and expected its value too early.
        for later in &mut self.open {
            later.mismatches.retain(|value| *value != write.value);
        }
        if let Some((_, value)) = self.known.as_mut().filter(|(key, _)| *key == write.key) {
            *value = write.value;
        }
    }

    fn place(&self, number: u64) -> Option<usize> {
        self.open.iter().position(|it| it.number == number)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn editing() -> EditBase {
        let mut base = EditBase::default();
        base.on_copy(Some(("city".to_owned(), "Bern".to_owned())));
        base
    }

    /// Sends a write until it matches the stored value. Returns whether it did.
    fn is_accepted(base: &mut EditBase, value: &str, stored: &str) -> bool {
        let number = base.on_write("city", value);
        let mut next = base.expected(number);
        while let Some(expected) = next.take_if(|expected| expected != stored) {
            next = base.on_mismatch(number, expected);
        }
        base.on_outcome(number, next.is_some());
        next.is_some()
    }

    #[test]
    fn only_another_clients_value_refuses_an_edit_after_an_open_write() {
        for (stored, is_own) in [("Bern", true), ("Oslo", true), ("Lima", false)] {
            let mut base = editing();
            base.on_write("city", "Oslo");
            base.on_write("other", "Lima");
            assert_eq!(is_accepted(&mut base, "Rome", stored), is_own, "{stored}");
        }
    }

    #[test]
    fn a_change_back_to_an_earlier_value_is_noticed() {
        for stored in ["Bern", "Oslo"] {
            let mut base = editing();
            base.on_write("city", "Oslo");
            assert!(is_accepted(&mut base, "Rome", "Oslo"));
            assert!(!is_accepted(&mut base, "Riga", stored), "{stored}");
        }
    }

    #[test]
    fn a_write_that_has_overtaken_an_earlier_one_tries_again() {
        let mut base = editing();
        let [first, second] = ["Oslo", "Rome"].map(|value| base.on_write("city", value));
        let mut next = base.on_mismatch(second, "Oslo".to_owned());
        base.on_outcome(first, true);
        next = base.on_mismatch(second, next.unwrap());
        assert_eq!(next.as_deref(), Some("Oslo"));
    }

    #[test]
    fn an_older_write_is_not_sent_again() {
        let mut base = editing();
        let [_, second, _] = ["Oslo", "Rome", "Riga"].map(|value| base.on_write("city", value));
        assert_eq!(base.on_mismatch(second, "Oslo".to_owned()), None);
    }
}
