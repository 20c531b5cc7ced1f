//! What runs on a cluster for a while, and what may run beside it.

use std::mem::discriminant;

use serde::{Deserialize, Serialize};

use crate::protocol::names::{activity_locks, tab_name};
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
        /// Whether it is the endurance run, which crashes nodes again and again.
        is_endurance: bool,
    },
    Load,
    SpeedTest,
    /// *Delete them* deletes the keys that loads and speed tests have left.
    KeyDeletion,
}

impl Kind {
    /// One of each kind. A lock's name has a position in this list.
    const ALL: [Self; 5] = [
        Self::Measurement { by_hand: false },
        Self::Experiment {
            title: String::new(),
            is_portable: false,
            is_endurance: false,
        },
        Self::Load,
        Self::SpeedTest,
        Self::KeyDeletion,
    ];

    pub fn is_measurement(&self) -> bool {
        matches!(self, Self::Measurement { .. })
    }

    pub fn is_load(&self) -> bool {
        matches!(self, Self::Load | Self::SpeedTest)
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

    /// The lock that its tab holds while it runs. Other tabs wait for that lock, to learn of its end.
    pub fn lock_name(&self, cluster: &str) -> String {
        let is_same = |kind: &Kind| discriminant(kind) == discriminant(&self.kind);
        let kind = Kind::ALL.iter().position(is_same).unwrap_or_default();
        let (began_ms, tab) = &self.id;
        format!("{}{kind}:{began_ms}:{tab}", activity_locks(cluster))
    }

    /// The activity that holds this lock, without its conditions and the fields of its kind. `None` for any other lock.
    pub fn from_lock_name(cluster: &str, name: &str) -> Option<Self> {
        let (kind, id) = name
            .strip_prefix(&activity_locks(cluster))?
            .split_once(':')?;
        let (began_ms, tab) = id.split_once(':')?;
        let id = (began_ms.parse().ok()?, tab.to_owned());
        Some(Self {
            kind: Kind::ALL
                .into_iter()
                .nth(kind.parse::<u64>().ok()? as usize)?,
            conditions: Change::default(),
            revised: id.clone(),
            id,
        })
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
