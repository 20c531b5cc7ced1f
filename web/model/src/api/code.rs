//! The codes of all errors, which programs compare. The manual lists them in `docs/console.md`.

use std::fmt;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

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
    ArchiveFailed = "ARCHIVE_FAILED",
    ArchiveLost = "ARCHIVE_LOST",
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
    NotJoined = "NOT_JOINED",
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
    Redirected = "REDIRECTED",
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
    StorageMiscounted = "STORAGE_MISCOUNTED",
    StorageStuck = "STORAGE_STUCK",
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

    /// Whether a node that failed with this code can't use its stored data any more.
    pub fn is_lost_disk(self) -> bool {
        matches!(self, Self::Damaged | Self::Forgotten)
    }
}

impl Serialize for Code {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}

impl<'de> Deserialize<'de> for Code {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(Self::named(&String::deserialize(deserializer)?))
    }
}

/// For `#[serde(with)]`: no code is the empty string.
pub mod optional {
    use super::*;

    pub fn serialize<S: Serializer>(code: &Option<Code>, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(code.map_or("", Code::name))
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Option<Code>, D::Error> {
        let name = String::deserialize(deserializer)?;
        Ok((!name.is_empty()).then(|| Code::named(&name)))
    }
}

impl fmt::Display for Code {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.write_str(self.name())
    }
}
