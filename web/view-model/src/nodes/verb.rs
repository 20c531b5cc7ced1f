//! The actions on one node, and their words. docs/development.md says how to add one.

use model::DiskFault;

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
    SlowDisk { delay_ms: u64 },
    HangDisk,
    FullDisk,
    FailNextWrite,
    RepairDisk,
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
    /// What the button does.
    meaning: &'static str,
    /// Follows "Node 2".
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
    pub fn done(self, id: u64) -> String {
        format!("Node {id}{}.", self.words().done)
    }

    fn words(self) -> Words {
        let (label, hook, meaning, done) = match self {
            Self::Crash => (
                "Crash",
                "crash",
                "Ends it at once. Its disk is kept",
                " was crashed",
            ),
            Self::Stop => (
                "Stop",
                "stop",
                "Ends it after its current disk write",
                " was stopped",
            ),
            Self::Start => (
                "Restart",
                "start",
                "Starts it from its disk",
                " was restarted",
            ),
            Self::Pause => (
                "Pause",
                "pause",
                "Freezes it. It keeps its memory",
                " was paused",
            ),
            Self::Resume => ("Resume", "resume", "Lets the node continue", " was resumed"),
            Self::OpenTab => (
                "Open tab",
                "open-tab",
                "Moves it to a new tab. A leader gives up the lead",
                " has moved to a new tab",
            ),
            Self::TransferLeader => (
                "Make leader",
                "transfer",
                "The leader tells it to start an election",
                " became leader",
            ),
            Self::Promote => (
                "Promote",
                "promote",
                "Gives a vote to a learner that has caught up",
                " was promoted",
            ),
            Self::Remove => (
                "Remove",
                "remove",
                "Removes the node from the cluster",
                " was removed",
            ),
            Self::Replace => (
                "Replace",
                "replace",
                "Removes the node and adds a new one",
                " was replaced",
            ),
            Self::Snapshot => (
                "Take snapshot",
                "snapshot",
                "Writes the node's data to its disk",
                " took a snapshot",
            ),
            Self::Save => (
                "Save as file",
                "save",
                "Downloads its data. Needs no majority",
                "'s data was saved",
            ),
            Self::SlowDisk { .. } => (
                "Slow",
                "slow-disk",
                "Delays every write",
                "'s disk was slowed",
            ),
            Self::HangDisk => (
                "Hang",
                "hang-disk",
                "Every write takes a minute",
                "'s disk was made to hang",
            ),
            Self::FullDisk => (
                "Fill",
                "full-disk",
                "The node fails at its next write",
                "'s disk was filled",
            ),
            Self::FailNextWrite => (
                "Fail once",
                "fail-next",
                "The node repeats that write",
                "'s disk was told to fail once",
            ),
            Self::RepairDisk => (
                "Repair",
                "repair-disk",
                "Removes the fault from this node's disk",
                "'s disk was repaired",
            ),
            Self::DamageWalLast => (
                "Last record",
                "damage-wal",
                "Flips a bit at the end of the write-ahead log",
                "'s last record was damaged",
            ),
            Self::DamageWalMiddle => (
                "Middle record",
                "damage-wal-middle",
                "Flips a bit in the middle of the write-ahead log",
                "'s log was damaged in the middle",
            ),
            Self::DamageSnapshot => (
                "Snapshot",
                "damage-snapshot",
                "Flips a bit of the newest snapshot",
                "'s newest snapshot was damaged",
            ),
            Self::Wipe => (
                "Wipe",
                "wipe",
                "The disk is lost for good",
                "'s disk was wiped",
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
            Self::SlowDisk { delay_ms } => fault.delay_ms = delay_ms as f64,
            Self::HangDisk => fault.delay_ms = DiskFault::HANG_MS,
            Self::FullDisk => fault.full = true,
            Self::FailNextWrite => fault.fail_next = 1,
            _ => {}
        }
        fault
    }
}
