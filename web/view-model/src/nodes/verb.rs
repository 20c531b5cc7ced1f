//! The actions on one node, and their words. docs/development.md says how to add one.

use model::DiskFault;
use model::label;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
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
    /// The label of its item in the node's menu.
    label: &'static str,
    /// The button's `data-testid`, without the node's id.
    hook: &'static str,
    /// The line of explanation below the label. It is empty if the label says it all.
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

    /// The label where there is little room: on a node's card, and on the button that confirms the verb.
    pub fn short_label(self) -> &'static str {
        match self {
            Self::OpenTab => "Move to tab",
            Self::Remove => "Remove",
            Self::Replace => "Replace",
            Self::DamageWalLast | Self::DamageWalMiddle | Self::DamageSnapshot => "Corrupt",
            Self::Wipe => "Erase",
            _ => self.label(),
        }
    }

    /// Says that it has succeeded. This stays on the page, so it must not describe the present. It is empty if the node's
    /// card shows the result, because a notice takes room from the map on a phone.
    pub fn done(self, id: u64) -> String {
        match self.words().done {
            "" => String::new(),
            done => format!("Node {id}{done}."),
        }
    }

    fn words(self) -> Words {
        let (label, hook, meaning, done) = match self {
            Self::Crash => (
                "Crash",
                "crash",
                "Ends at once. Its memory is lost, its disk is kept.",
                "",
            ),
            Self::Stop => (
                label!(shut_down),
                "stop",
                "Ends cleanly, after its current disk write.",
                "",
            ),
            Self::Start => (
                "Restart",
                "start",
                "Starts again with what is on its disk.",
                "",
            ),
            Self::Pause => (
                "Pause",
                "pause",
                "Freezes, like a long garbage collection.",
                "",
            ),
            Self::Resume => (
                "Resume",
                "resume",
                "Continues from where it was frozen.",
                "",
            ),
            Self::OpenTab => (
                "Move it to a new tab",
                "open-tab",
                "",
                " has moved to a new tab",
            ),
            Self::TransferLeader => ("Make it the leader", "transfer", "", " became leader"),
            Self::Promote => (label!(promote), "promote", "", " was promoted to a voter"),
            Self::Remove => (
                "Remove it from the cluster",
                "remove",
                "It leaves for good, and no node takes its place.",
                " was removed",
            ),
            Self::Replace => (
                "Replace it with a new node",
                "replace",
                "It leaves for good. The new node copies the data.",
                " was replaced",
            ),
            Self::Snapshot => (
                "Take a snapshot",
                "snapshot",
                "Writes all its keys and values to its disk.",
                " took a snapshot",
            ),
            Self::Save => (
                "Save its data as a backup",
                "save",
                "Needs no majority, but may lack the latest writes.",
                "'s data was saved",
            ),
            Self::SlowDisk { .. } => (
                "Slow it down",
                "slow-disk",
                "Adds this delay to each disk write.",
                "'s disk was slowed",
            ),
            Self::HangDisk => (
                "Make it hang",
                "hang-disk",
                "Each disk write takes a minute.",
                "'s disk was made to hang",
            ),
            Self::FullDisk => (
                "Make it full",
                "full-disk",
                "The node stops with an error at its next write.",
                "'s disk was filled",
            ),
            Self::FailNextWrite => (
                "Fail one disk write",
                "fail-next",
                "The node retries that write, and continues.",
                "'s disk was told to fail one write",
            ),
            Self::RepairDisk => (
                "Repair the disk",
                "repair-disk",
                "Its disk writes work normally again.",
                "'s disk was repaired",
            ),
            Self::DamageWalLast => (
                "Corrupt the last WAL record",
                "damage-wal",
                "Damages the end of the write-ahead log. The node can't restart while that record is on its disk.",
                "'s last WAL record was corrupted",
            ),
            Self::DamageWalMiddle => (
                "Corrupt an earlier WAL record",
                "damage-wal-middle",
                "The same in the middle of the write-ahead log.",
                "'s WAL was corrupted in the middle",
            ),
            Self::DamageSnapshot => (
                "Corrupt the newest snapshot",
                "damage-snapshot",
                "The next restart tries the previous snapshot.",
                "'s newest snapshot was corrupted",
            ),
            Self::Wipe => (
                "Erase the disk",
                "wipe",
                "The node stays down, and must be replaced.",
                "'s disk was erased",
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
