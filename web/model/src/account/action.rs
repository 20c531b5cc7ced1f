//! What somebody can do to a cluster: cause a fault, repair one, or change the members or the settings.

use serde::{Deserialize, Serialize};

use crate::archive::RestoreStep;
use crate::experiments::write_rate::WriteRate;
use crate::{Change, DiskFault, FaultyLink, Flapping, LinkFault, Place, Stored};

/// Menus, help buttons, the console, *Measure* and links all build one of these, and `Control::act` carries it out. A number
/// without a name is a node's id.
///
/// Recordings store variants and fields by their names.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum ClusterAction {
    Crash(u64),
    /// Also keeps a node down that has failed and would be restarted.
    ShutDown(u64),
    /// Starts a node in the tab where it ran last, if that is still open.
    Restart(u64),
    /// Starts a node in the tab that asks.
    StartHere(u64),
    /// Without a time, the pause lasts until the node is resumed.
    Pause {
        node: u64,
        ms: Option<f64>,
    },
    Resume(u64),
    MoveToTab(u64),
    /// Closes the tab that runs this node.
    CloseTab(u64),
    /// Crashes a node if it runs, and erases its disk.
    Wipe(u64),
    /// Erases a node's disk, but fails if the node runs.
    WipeIfDown(u64),
    /// The default fault repairs the disk.
    Disk {
        node: u64,
        fault: DiskFault,
    },
    /// Flips one bit on the disk of a node, or of the [archive](crate::archive::ARCHIVE).
    Damage {
        node: u64,
        what: Stored,
        place: Place,
    },
    Snapshot(u64),
    /// Sets the faults of these directions. The default fault heals one.
    Links(Vec<FaultyLink>),
    /// Cuts the links between these groups, and heals all others.
    Partition(Vec<Vec<u64>>),
    /// Lets all links of a node flap.
    Flap {
        node: u64,
        flapping: Flapping,
    },
    HealAll,
    TransferLeader(u64),
    /// Without an id, the node gets the next one.
    Add {
        id: Option<u64>,
        learner: bool,
    },
    Promote(u64),
    Remove(u64),
    Replace(u64),
    Configure(Change),
    /// Switches *Keep writing* on at this rate, or off.
    KeepWriting(Option<WriteRate>),
    BreakArchive,
    RepairArchive,
    WipeArchive,
    /// Restores new nodes from the archive, up to this step.
    Restore(RestoreStep),
    /// Replaces all nodes by new ones, which get the newest data that is left.
    ContinueWithRest,
}

impl ClusterAction {
    /// Pauses a node until it is resumed.
    pub fn pause(node: u64) -> Self {
        Self::Pause { node, ms: None }
    }

    pub fn disk(node: u64, fault: DiskFault) -> Self {
        Self::Disk { node, fault }
    }

    pub fn damage(node: u64, what: Stored, place: Place) -> Self {
        Self::Damage { node, what, place }
    }

    /// Gives all these directions, from sender to receiver, the same fault.
    pub fn links(directions: impl IntoIterator<Item = (u64, u64)>, fault: LinkFault) -> Self {
        let link = |(from, to)| FaultyLink { from, to, fault };
        Self::Links(directions.into_iter().map(link).collect())
    }
}

/// Who has asked for an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Actor {
    Visitor,
    /// A caller of the console API, which includes the guided experiments.
    Script,
    Measurement,
    /// A link that repeats an experiment.
    Link,
}
