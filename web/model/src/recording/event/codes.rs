//! The words by which programs tell events apart. The console API promises them.

use serde::{Deserialize, Serialize};

/// What happened.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum EventCode {
    Role,
    SteppedDown,
    SnapshotTaken,
    SnapshotInstalled,
    Members,
    Removed,
    Recovered,
    LeaderEnded,
    Salvaged,
    NotSalvaged,
    Crashed,
    Failed,
    Restarted,
    Overslept,
    Revived,
    NotRevived,
    DiskFull,
    Disk,
    Wiped,
    Corrupted,
    Links,
    Configured,
    Endpoint,
    Problem,
    TabClosed,
    TabReloaded,
    Paused,
    Archive,
    Restored,
    Resumed,
    Stopped,
    HandedOver,
    CounterStopped,
}

/// A group of events, for filters. Saved runs have its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "String", into = "&str")]
pub enum EventKind {
    Role,
    Host,
    Recovered,
    Disk,
    Link,
    Snapshot,
    Conf,
    Problem,
    Page,
    /// A line of another program's output.
    Line,
}

impl EventKind {
    const ALL: [Self; 10] = [
        Self::Role,
        Self::Host,
        Self::Recovered,
        Self::Disk,
        Self::Link,
        Self::Snapshot,
        Self::Conf,
        Self::Problem,
        Self::Page,
        Self::Line,
    ];

    pub fn name(self) -> &'static str {
        match self {
            Self::Role => "role",
            Self::Host => "host",
            Self::Recovered => "recovered",
            Self::Disk => "disk",
            Self::Link => "link",
            Self::Snapshot => "snapshot",
            Self::Conf => "conf",
            Self::Problem => "problem",
            Self::Page => "page",
            Self::Line => "line",
        }
    }
}

impl From<EventKind> for &str {
    fn from(kind: EventKind) -> Self {
        kind.name()
    }
}

impl From<String> for EventKind {
    fn from(name: String) -> Self {
        let known = Self::ALL.into_iter().find(|kind| kind.name() == name);
        known.unwrap_or(Self::Page)
    }
}
