//! The codes of all errors, which programs compare. The manual lists them in `docs/reference.md`.

use std::fmt;

/// Defines [`Code`] from the names that the console shows.
macro_rules! codes {
    ($($code:ident = $name:literal,)*) => {
        /// What went wrong, for programs.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
        pub enum Code {
            $($code,)*
        }

        impl Code {
            const ALL: &[Self] = &[$(Self::$code,)*];

            pub fn name(self) -> &'static str {
                match self {
                    $(Self::$code => $name,)*
                }
            }
        }
    };
}

codes! {
    AlreadyMember = "ALREADY_MEMBER",
    AlreadyRunning = "ALREADY_RUNNING",
    AnswerTooLarge = "ANSWER_TOO_LARGE",
    BadArgument = "BAD_ARGUMENT",
    BadFile = "BAD_FILE",
    Browser = "BROWSER",
    Busy = "BUSY",
    Closed = "CLOSED",
    ClusterExists = "CLUSTER_EXISTS",
    ClusterFull = "CLUSTER_FULL",
    Compacted = "COMPACTED",
    ConfChange = "CONF_CHANGE",
    Conflict = "CONFLICT",
    Damaged = "DAMAGED",
    Denied = "DENIED",
    Experiment = "EXPERIMENT",
    Failed = "FAILED",
    ForeignCluster = "FOREIGN_CLUSTER",
    ForeignData = "FOREIGN_DATA",
    Forgotten = "FORGOTTEN",
    Framed = "FRAMED",
    HostedElsewhere = "HOSTED_ELSEWHERE",
    IdUsed = "ID_USED",
    IncompleteRestore = "INCOMPLETE_RESTORE",
    Jumped = "JUMPED",
    KeyNotText = "KEY_NOT_TEXT",
    KeyTooLarge = "KEY_TOO_LARGE",
    LastVoter = "LAST_VOTER",
    LearnerBehind = "LEARNER_BEHIND",
    LockError = "LOCK_ERROR",
    LockLost = "LOCK_LOST",
    LostEpoch = "LOST_EPOCH",
    Mismatch = "MISMATCH",
    MixedContent = "MIXED_CONTENT",
    NoChannels = "NO_CHANNELS",
    NoCors = "NO_CORS",
    NoEndpoints = "NO_ENDPOINTS",
    NoLeader = "NO_LEADER",
    NoLocks = "NO_LOCKS",
    NoQuorum = "NO_QUORUM",
    NoStorage = "NO_STORAGE",
    NoSuchCluster = "NO_SUCH_CLUSTER",
    NoSuchNode = "NO_SUCH_NODE",
    NotEtcd = "NOT_ETCD",
    NotLost = "NOT_LOST",
    NotMember = "NOT_MEMBER",
    NotRunning = "NOT_RUNNING",
    NotVoter = "NOT_VOTER",
    NothingStored = "NOTHING_STORED",
    OldEtcd = "OLD_ETCD",
    Panic = "PANIC",
    Paused = "PAUSED",
    PopupBlocked = "POPUP_BLOCKED",
    Protocol = "PROTOCOL",
    Removed = "REMOVED",
    Reset = "RESET",
    ResetIncomplete = "RESET_INCOMPLETE",
    SavedRun = "SAVED_RUN",
    SessionExpired = "SESSION_EXPIRED",
    SignIn = "SIGN_IN",
    Stopped = "STOPPED",
    StorageBlocked = "STORAGE_BLOCKED",
    StorageClosed = "STORAGE_CLOSED",
    StorageError = "STORAGE_ERROR",
    StorageFull = "STORAGE_FULL",
    TabAsleep = "TAB_ASLEEP",
    TabsSilent = "TABS_SILENT",
    Timeout = "TIMEOUT",
    TooLarge = "TOO_LARGE",
    TransferFailed = "TRANSFER_FAILED",
    Unreachable = "UNREACHABLE",
    UnreadableCluster = "UNREADABLE_CLUSTER",
    Unsupported = "UNSUPPORTED",
    ValueTooLarge = "VALUE_TOO_LARGE",
}

impl Code {
    /// The code with this name. Other builds may have codes that this one doesn't know: they become
    /// `FAILED`.
    pub fn named(name: &str) -> Self {
        let known = Self::ALL.iter().find(|code| code.name() == name);
        known.copied().unwrap_or(Self::Failed)
    }
}

impl fmt::Display for Code {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.write_str(self.name())
    }
}
