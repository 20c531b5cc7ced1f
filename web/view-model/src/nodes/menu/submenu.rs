//! The lists that replace the main list of a node's menu.

use super::Group;
use crate::nodes::verb::Verb;
use model::experiments::fault::Failure;

pub(super) const REPAIRABLE_DISK_FAULTS: &[Verb] = &[
    Verb::SlowDisk {
        delay_ms: Failure::DEFAULT_DELAY_MS,
    },
    Verb::HangDisk,
    Verb::FullDisk,
    Verb::FailNextWrite,
];
pub(super) const PERMANENT_DISK_FAULTS: &[Verb] = &[
    Verb::DamageWalLast,
    Verb::DamageWalMiddle,
    Verb::DamageSnapshot,
    Verb::Wipe,
];
pub(super) const SNAPSHOTS: &[Verb] = &[Verb::Snapshot, Verb::Save];
pub(super) const MEMBERSHIP: &[Verb] = &[Verb::Replace, Verb::Remove];

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Submenu {
    /// Chooses the nodes that are cut off together with this one.
    Partition,
    Disk,
    Snapshot,
    Membership,
    /// Shows the node's term, vote and indexes.
    State,
}

impl Submenu {
    pub const ALL: [Self; 5] = [
        Self::Partition,
        Self::Disk,
        Self::Snapshot,
        Self::Membership,
        Self::State,
    ];

    /// The id of the submenu's element. With the node's id, it is also the test id of the item that opens the submenu.
    pub fn hook(self) -> &'static str {
        match self {
            Self::Partition => "partition-list",
            Self::Disk => "break-list",
            Self::Snapshot => "snapshot-list",
            Self::Membership => "membership-list",
            Self::State => "state-list",
        }
    }

    /// The label of the item that opens the submenu.
    pub fn label(self) -> &'static str {
        match self {
            Self::Partition => "Cut off together with others",
            Self::Disk => "Break its disk",
            Self::Snapshot => "Take a snapshot or a backup",
            Self::Membership => "Remove or replace it",
            Self::State => "Its term, vote and indexes",
        }
    }

    /// The menu's title while the submenu is shown.
    pub fn title(self, id: u64) -> String {
        match self {
            Self::Partition => format!("Cut off node {id} with others"),
            Self::Disk => format!("Break node {id}'s disk"),
            Self::Snapshot => format!("Node {id}'s snapshots"),
            Self::Membership => format!("Remove or replace node {id}"),
            Self::State => format!("Node {id}'s Raft state"),
        }
    }

    /// The submenu's groups of items. The two submenus without groups show a form and a table.
    pub fn groups(self) -> &'static [Group] {
        match self {
            Self::Disk => &[Group::RepairableDiskFaults, Group::PermanentDiskFaults],
            Self::Snapshot => &[Group::Snapshots, Group::Compaction],
            Self::Membership => &[Group::Membership],
            Self::Partition | Self::State => &[],
        }
    }

    /// The submenu that has the verb with this [`Verb::hook`]. Returns `None` for the verbs of the main list.
    pub fn with_verb(hook: &str) -> Option<Self> {
        let lists = [
            (Self::Disk, REPAIRABLE_DISK_FAULTS),
            (Self::Disk, PERMANENT_DISK_FAULTS),
            (Self::Snapshot, SNAPSHOTS),
            (Self::Membership, MEMBERSHIP),
        ];
        lists
            .into_iter()
            .find(|(_, verbs)| verbs.iter().any(|verb| verb.hook() == hook))
            .map(|(submenu, _)| submenu)
    }
}
