//! The keys that a store has written last, for display. Snapshots don't have them.

/// Newest first. An empty string is a free place, because no key is empty.
#[derive(Clone, Debug, Default)]
pub(super) struct LastWritten([String; 4]);

impl LastWritten {
    /// Reuses the memory of the key that it forgets.
    pub fn add(&mut self, key: &str) {
        let known = self.0.iter().position(|other| other == key);
        let place = known.unwrap_or(self.0.len() - 1);
        self.0[..=place].rotate_right(1);
        key.clone_into(&mut self.0[0]);
    }

    pub fn keys(&self) -> &[String] {
        &self.0
    }
}

/// They are no part of the replicated state, so they never make two stores differ.
impl PartialEq for LastWritten {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for LastWritten {}
