//! What tabraft stores in a browser, and how its deletion went.

use serde::{Deserialize, Serialize};

/// What is stored.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Kept {
    pub databases: Vec<String>,
    /// Keys of the browser's `localStorage`.
    pub stored: Vec<String>,
    pub caches: Vec<String>,
    /// The approximate size of the whole site's data in bytes, if the browser reports it.
    pub bytes: Option<f64>,
    /// How many other tabs will be ended.
    pub other_tabs: usize,
}

/// What was deleted, and what wasn't.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Deleted {
    pub databases: Vec<String>,
    pub stored: Vec<String>,
    pub caches: Vec<String>,
    pub left: Vec<Left>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Left {
    pub name: String,
    pub reason: String,
}

impl Deleted {
    /// Describes what wasn't deleted.
    pub fn left_in_words(&self) -> String {
        let each = self
            .left
            .iter()
            .map(|it| format!("{}: {}", it.name, it.reason));
        format!(
            "Not everything was deleted. {}",
            each.collect::<Vec<_>>().join(" ")
        )
    }

    /// Notes what could not be deleted.
    pub fn leave(&mut self, name: impl Into<String>, reason: impl Into<String>) {
        self.left.push(Left {
            name: name.into(),
            reason: reason.into(),
        });
    }
}

/// The progress of a reset, as seen by a page that takes part in it.
#[derive(Clone, Debug, PartialEq)]
pub enum Stage {
    Begun,
    Over(Deleted),
    /// Nothing was deleted, for this reason.
    GivenUp(String),
    /// The tab that started it ended before it was done.
    CutShort,
}
