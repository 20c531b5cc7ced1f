//! The actions on one node, and their words. docs/development.md says how to add one.

use model::DiskFault;

/// How long a slow disk delays each write, in milliseconds.
const SLOW_MS: f64 = 200.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verb {
    Crash,
    Stop,
    Start,
    Pause,
    Resume,
    OpenTab,
    TransferLeader,
    Promote,
    Remove,
    Replace,
    Snapshot,
    Save,
    SlowDisk,
    FullDisk,
    FailNextWrite,
    MendDisk,
    DamageWalLast,
    DamageWalMiddle,
    DamageSnapshot,
    Wipe,
}

/// The words for a verb.
struct Words {
    label: &'static str,
    /// The button's `data-testid`, without the node's id.
    hook: &'static str,
    /// What the button does, for its tooltip.
    meaning: &'static str,
    done: &'static str,
}

impl Verb {
    pub fn label(self) -> &'static str {
        self.words().label
    }

    pub fn hook(self) -> &'static str {
        self.words().hook
    }

    pub fn meaning(self) -> &'static str {
        self.words().meaning
    }

    /// The label of the button that confirms it. The question next to it says what exactly is
    /// damaged.
    pub fn confirmation(self) -> &'static str {
        match self {
            Self::DamageWalLast | Self::DamageWalMiddle | Self::DamageSnapshot => "Damage",
            _ => self.label(),
        }
    }

    /// Says that it has succeeded. This stays on the page, so it must not describe the present.
    pub fn done(self) -> &'static str {
        self.words().done
    }

    fn words(self) -> Words {
        let (label, hook, meaning, done) = match self {
            Self::Crash => (
                "Crash",
                "crash",
                "Ends it at once. Its disk is kept",
                "Crashed.",
            ),
            Self::Stop => (
                "Stop",
                "stop",
                "Ends it after its current disk write",
                "Stopped.",
            ),
            Self::Start => ("Restart", "start", "Starts it from its disk", "Restarted."),
            Self::Pause => (
                "Pause",
                "pause",
                "Freezes it until you resume it. It keeps its memory",
                "Paused.",
            ),
            Self::Resume => ("Resume", "resume", "Lets the node continue", "Resumed."),
            Self::OpenTab => (
                "Open tab",
                "open-tab",
                "Moves it to a new tab. A leader gives up the lead",
                "Moved to a new tab.",
            ),
            Self::TransferLeader => (
                "Transfer leadership here",
                "transfer",
                "The leader brings this node up to date and tells it to start an election",
                "It became leader.",
            ),
            Self::Promote => (
                "Promote",
                "promote",
                "Gives a vote to a learner that has caught up",
                "Promoted.",
            ),
            Self::Remove => (
                "Remove",
                "remove",
                "Removes the node from the cluster",
                "Removed.",
            ),
            Self::Replace => (
                "Replace",
                "replace",
                "Removes the node and adds a new one",
                "Replaced.",
            ),
            Self::Snapshot => (
                "Take snapshot",
                "snapshot",
                "Writes a snapshot of the node's data",
                "Snapshot taken.",
            ),
            Self::Save => (
                "Save snapshot",
                "save",
                "Saves what this node has applied as a file. Needs no majority",
                "Saved.",
            ),
            Self::SlowDisk => (
                "Slow disk",
                "slow-disk",
                "Delays every write by 200 ms, until the node restarts",
                "Disk slowed by 200 ms, until the node restarts.",
            ),
            Self::FullDisk => (
                "Full disk",
                "full-disk",
                "Makes the node fail at its next write",
                "Disk filled. The node fails at its next write.",
            ),
            Self::FailNextWrite => (
                "Fail next write",
                "fail-next",
                "The next disk write fails, and the node repeats it",
                "The next disk write fails once.",
            ),
            Self::MendDisk => (
                "Disk works again",
                "mend-disk",
                "Removes all faults from this node's disk",
                "Faults removed.",
            ),
            Self::DamageWalLast => (
                "Damage log, last",
                "damage-wal",
                "Flips one bit of the newest record of the write-ahead log",
                "One bit of the last record is flipped.",
            ),
            Self::DamageWalMiddle => (
                "Damage log, middle",
                "damage-wal-middle",
                "Flips one bit of a record in the middle of the write-ahead log",
                "One bit of a record in the middle is flipped.",
            ),
            Self::DamageSnapshot => (
                "Damage snapshot",
                "damage-snapshot",
                "Flips one bit of the newest snapshot",
                "One bit of the newest snapshot is flipped.",
            ),
            Self::Wipe => (
                "Wipe",
                "wipe",
                "Deletes everything that the node has stored",
                "Wiped.",
            ),
        };
        Words {
            label,
            hook,
            meaning,
            done,
        }
    }

    /// How the disk behaves from now on. A new fault replaces the previous one.
    pub fn fault(self) -> DiskFault {
        let mut fault = DiskFault::default();
        match self {
            Self::SlowDisk => fault.delay_ms = SLOW_MS,
            Self::FullDisk => fault.full = true,
            Self::FailNextWrite => fault.fail_next = 1,
            _ => {}
        }
        fault
    }
}
