//! Why the browser's storage failed.

use indexed_db_futures::error::{Error, OpenDbError};
use model::{ApiError, Code};
use thiserror::Error as ThisError;
use web_sys::DomException;

/// Only this message distinguishes Safari's lost connection from other errors.
const SAFARI_DISCONNECTED: &str = "Indexed Database server lost";

/// Unless a variant says otherwise, a failed write has stored nothing.
#[derive(Clone, Debug, PartialEq, Eq, ThisError)]
pub enum DiskError {
    #[error(
        "The browser does not let this site store data ({0}). Allow cookies and site data for \
         this site, or leave the private window."
    )]
    Unavailable(String),
    #[error(
        "{}", ApiError::newer_data("this database").message
    )]
    Newer,
    #[error(
        "The browser could not open the database ({0}). Reload the page, restart the browser, or \
         free some disk space."
    )]
    Unopened(String),
    #[error(
        "The browser did not open or delete the database within 10 seconds. If another tab \
         of this site is open, close it. Then try again."
    )]
    Blocked,
    #[error(
        "The browser has no room left for this site's data. Free some disk space, then try again."
    )]
    Full,
    #[error("This node's disk has no room left. A restart gives it room again.")]
    Filled,
    #[error("The archive is broken. Repair it.")]
    Broken,
    #[error("Another tab or worker has taken over this node (epoch {found}, after {ours}).")]
    LostEpoch { ours: u64, found: u64 },
    /// A write in progress may have been stored.
    #[error(
        "The database was closed. Browsers do that when the disk is full, or when this site's data is deleted. Check the free disk space, then try again."
    )]
    Closed,
    #[error("The node tried to write a record twice. Restart it.")]
    Exists,
    #[error("The node's disk does not have what was asked for.")]
    Nothing,
    /// A value is gone although its key exists. Browsers store large values as separate files.
    #[error("The stored data is damaged ({0}).")]
    Unreadable(String),
    #[error("The browser aborted the write ({0}). Nothing was stored. Try again.")]
    Aborted(String),
    #[error("The browser's storage failed ({0}).")]
    Other(String),
    /// Safari's process for storage has ended. All new workers of this page fail, too.
    #[error("The browser has lost its connection to the stored data. Reload the page.")]
    Disconnected,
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
            DiskError::Broken => Code::ArchiveFailed,
            DiskError::Nothing => Code::NothingStored,
            DiskError::Unreadable(_) => Code::Damaged,
            DiskError::Exists
            | DiskError::Unopened(_)
            | DiskError::Disconnected
            | DiskError::Aborted(_)
            | DiskError::Other(_) => Code::StorageError,
        }
    }

    /// Whether the same write may succeed a moment later.
    pub fn is_passing(&self) -> bool {
        matches!(
            self,
            DiskError::Aborted(_) | DiskError::Disconnected | DiskError::Other(_)
        )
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
            _ if reason.contains(SAFARI_DISCONNECTED) => DiskError::Disconnected,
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
            _ if reason.contains(SAFARI_DISCONNECTED) => DiskError::Disconnected,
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
