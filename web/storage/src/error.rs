//! Why the browser's storage failed.

use indexed_db_futures::error::{Error, OpenDbError};
use model::{ApiError, Code};
use thiserror::Error as ThisError;
use web_sys::DomException;

/// Unless a variant says otherwise, a failed write has stored nothing.
#[derive(Clone, Debug, PartialEq, Eq, ThisError)]
pub enum DiskError {
    #[error(
        "The browser does not let this site store data ({0}). Allow cookies and site data for this \
         site in the browser's settings. If this is a private window, use a normal one."
    )]
    Unavailable(String),
    #[error(
        "A newer version of tabraft has changed this database, and this version cannot read it. The \
         data is intact. Close all tabs of this site, then open it again to get the newer version."
    )]
    Newer,
    #[error(
        "The browser could not open the database ({0}). Reload the page, or restart the browser. \
         If that does not help, free some disk space. If the error remains, the browser's profile \
         is damaged."
    )]
    Unopened(String),
    #[error(
        "The browser did not open or delete the database within 10 seconds. The computer is busy, \
         or another tab of this site is still using the database. Try again in a moment. If that \
         does not help, close the other tabs of this site."
    )]
    Blocked,
    #[error(
        "The browser has no room left for this site's data. The last write failed, which does no \
         harm to earlier data. Free some disk space, then try again."
    )]
    Full,
    #[error(
        "This node's disk was told that it has no room left. Its last write failed, which does no \
         harm to earlier data. A restart gives it room again."
    )]
    Filled,
    #[error(
        "Another tab or worker has taken over this node: it has epoch {found}, and this one has \
         {ours}. The node continues there and writes nothing more here."
    )]
    LostEpoch { ours: u64, found: u64 },
    /// A write in progress may have been stored.
    #[error("The browser closed the database, or another tab asked it to.")]
    Closed,
    #[error(
        "The record is already on disk, so this node is wrong about its own disk. Stop the node \
         and start it again to read what is there."
    )]
    Exists,
    #[error("The node's disk does not have what was asked for.")]
    Nothing,
    /// A value is gone although its key exists. Browsers store large values as separate files.
    #[error("The stored data is damaged: the browser can no longer read all of it ({0}).")]
    Unreadable(String),
    #[error("The browser aborted the write ({0}). Nothing was stored. Try again.")]
    Aborted(String),
    #[error("The browser's storage failed ({0}). That does no harm to earlier data.")]
    Other(String),
}

impl DiskError {
    /// An error code for programs.
    pub fn code(&self) -> Code {
        match self {
            DiskError::Unavailable(_) => Code::NoStorage,
            DiskError::Newer => Code::UnreadableCluster,
            DiskError::Blocked => Code::StorageBlocked,
            DiskError::Full | DiskError::Filled => Code::StorageFull,
            DiskError::LostEpoch { .. } => Code::LostEpoch,
            DiskError::Closed => Code::StorageClosed,
            DiskError::Nothing => Code::NothingStored,
            DiskError::Unreadable(_) => Code::Damaged,
            DiskError::Exists
            | DiskError::Unopened(_)
            | DiskError::Aborted(_)
            | DiskError::Other(_) => Code::StorageError,
        }
    }

    /// Whether the same write may succeed a moment later.
    pub fn is_passing(&self) -> bool {
        matches!(self, DiskError::Aborted(_) | DiskError::Other(_))
    }

    /// Converts an exception from a transaction.
    pub fn from_exception(exception: &DomException) -> Self {
        let reason = reason(exception);
        match exception.name().as_str() {
            "QuotaExceededError" => DiskError::Full,
            "InvalidStateError" => DiskError::Closed,
            "AbortError" | "TimeoutError" => DiskError::Aborted(reason),
            // Only records are added; everything else is put.
            "ConstraintError" => DiskError::Exists,
            "NotReadableError" => DiskError::Unreadable(reason),
            _ => DiskError::Other(reason),
        }
    }

    /// Converts an exception from opening or listing databases.
    fn from_opening(exception: &DomException) -> Self {
        let reason = reason(exception);
        match exception.name().as_str() {
            "QuotaExceededError" => DiskError::Full,
            "VersionError" => DiskError::Newer,
            // Firefox threw `InvalidStateError` in private windows before it supported storage there.
            "SecurityError" | "InvalidStateError" => DiskError::Unavailable(reason),
            // Chromium's error for sites that may not store data. Only the message distinguishes it from a
            // damaged profile.
            "UnknownError" if reason.contains("denied permission") => {
                DiskError::Unavailable(reason)
            }
            _ => DiskError::Unopened(reason),
        }
    }
}

fn reason(exception: &DomException) -> String {
    match exception.message() {
        message if message.is_empty() => exception.name(),
        message => format!("{}: {message}", exception.name()),
    }
}

impl From<Error> for DiskError {
    fn from(error: Error) -> Self {
        match error {
            Error::DomException(exception) => Self::from_exception(&exception.into()),
            other => DiskError::Other(other.to_string()),
        }
    }
}

/// Converts an error from opening or deleting a database.
pub(super) fn unopened(error: OpenDbError) -> DiskError {
    match error {
        OpenDbError::Base(error) => unlisted(error),
        // The library returns this for anything that `indexedDB.open` throws. Our version is never zero.
        OpenDbError::VersionZero => {
            DiskError::Unavailable("it refuses to open databases here".into())
        }
        OpenDbError::NullFactory | OpenDbError::UnsupportedEnvironment => {
            DiskError::Unavailable("it has no IndexedDB here".into())
        }
    }
}

/// Converts an error from listing databases.
pub(super) fn unlisted(error: Error) -> DiskError {
    match error {
        Error::DomException(exception) => DiskError::from_opening(&exception.into()),
        other => DiskError::Unopened(other.to_string()),
    }
}

impl From<DiskError> for ApiError {
    fn from(error: DiskError) -> Self {
        Self::new(error.code(), error.to_string())
    }
}
