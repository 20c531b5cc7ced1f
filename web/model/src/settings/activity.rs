//! What runs on a cluster for a while, and what may run beside it.

use serde::{Deserialize, Serialize};

use crate::protocol::names::tab_name;
use crate::settings::merged::Stamp;
use crate::{ApiError, Change, Code};

/// When it began, and in which tab.
pub type ActivityId = Stamp;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Kind {
    Measurement {
        by_hand: bool,
    },
    /// A portable one goes on in another tab when its own ends.
    Experiment {
        title: String,
        is_portable: bool,
    },
    Load,
    SpeedTest,
    /// *Delete them* deletes the keys that loads and speed tests have left.
    KeyDeletion,
}

impl Kind {
    pub fn is_measurement(&self) -> bool {
        matches!(self, Self::Measurement { .. })
    }

    /// At most one such activity runs, because it sets conditions and causes faults.
    pub fn is_exclusive(&self) -> bool {
        matches!(self, Self::Measurement { .. } | Self::Experiment { .. })
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Activity {
    pub id: ActivityId,
    pub kind: Kind,
    /// The settings that all nodes have while it runs, and when these last changed.
    pub conditions: Change,
    pub revised: Stamp,
}

impl Activity {
    pub fn tab(&self) -> &str {
        &self.id.1
    }

    /// Says what runs, for the visitor of `tab`.
    pub fn sentence(&self, tab: &str) -> String {
        let what = match &self.kind {
            Kind::Measurement { .. } => "A measurement",
            Kind::Experiment { title, .. } => &format!("“{title}”"),
            Kind::Load => "A load",
            Kind::SpeedTest => "A speed test",
            Kind::KeyDeletion => "A deletion of test keys",
        };
        match tab_name(self.tab()) {
            _ if self.tab() == tab => format!("{what} is running."),
            "" => format!("{what} is running on another page."),
            name => format!("{what} is running in tab {name}."),
        }
    }

    /// # Errors
    /// `BUSY` if `tab` can't begin the `wanted` activity beside this one.
    pub fn admit(&self, wanted: &Kind, tab: &str) -> Result<(), ApiError> {
        let is_refused = match wanted {
            // A trial beside a deletion doesn't count.
            Kind::Measurement { .. } => self.kind != Kind::KeyDeletion,
            // Experiments take over from each other by their lock.
            Kind::Experiment { .. } => self.kind.is_measurement(),
            Kind::SpeedTest | Kind::KeyDeletion => {
                self.kind.is_measurement() || self.kind == Kind::Load
            }
            // Each tab has one generator. A trial beside a load doesn't count.
            Kind::Load => self.kind == Kind::Load && self.tab() == tab,
        };
        if !is_refused {
            return Ok(());
        }
        let advice = if self.kind == Kind::SpeedTest {
            "Wait for its end."
        } else {
            "Stop it first."
        };
        Err(ApiError::new(
            Code::Busy,
            format!("{} {advice}", self.sentence(tab)),
        ))
    }
}
