//! The origin's record of a cluster: its identity, and what each id is used for.
//!
//! - [`create`]: creates a cluster, empty or from a backup
//! - [`members`]: assigns ids to new nodes, and takes them back from removed ones
//! - [`record`]: the record's content and how it is stored
//! - [`remote`]: a record that a server keeps
//! - `delete`: deletes a cluster, or starts it over
//! - `repair`: what to do if a part of a cluster is gone
//! - `vacate`: frees the name of a cluster that has no keys
//!
//! A tab can end between any two steps here, and two tabs can run them at once. Each step is one strict
//! transaction, so it happens completely or not at all, and every change reads and writes the record in the
//! same transaction. Locks only save tabs from doing the same work twice; safety doesn't depend on them.
//! [`create`] and [`members`] explain why their steps are safe. Together they keep one rule: **no node
//! starts with a disk that lacks something promised under its id.**

use tabraft::wal::{Record, Tables};
use tabraft::wire::{ClusterId, NodeId};
use thiserror::Error;

use super::error::DiskError;
use browser::lock::LockError;
use model::{ApiError, Code};

pub mod create;
mod delete;
pub mod members;
pub mod record;
pub mod remote;
mod repair;
mod vacate;

pub use create::{create_restored, discard_restore, open_or_create};
pub use delete::{delete, delete_replaced, start_over};
pub use members::{
    admit, forget, mark_joined, mark_removed, mark_stopped, prepare_joiner, reserve,
};
pub use record::ClusterRecord;
pub use repair::replace_all;
pub use vacate::vacate;

#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum RegistryError {
    #[error(transparent)]
    Storage(#[from] DiskError),
    #[error(transparent)]
    Lock(#[from] LockError),
    #[error("{1}")]
    Remote(Code, String),
    #[error(
        "This build of tabraft cannot read the cluster's record ({0}). Reload the page to get the \
         newest build, or use another cluster name."
    )]
    Unreadable(String),
    #[error(
        "Node {node} has data of another cluster with the same name. Delete this site's data, or \
         use another cluster name."
    )]
    Foreign { node: NodeId },
    #[error("There is no cluster of that name in this browser.")]
    NoSuchCluster,
    #[error("There is already a cluster of that name. Choose another name.")]
    ClusterExists,
    #[error("Another tab has changed this cluster in the meantime.")]
    Replaced,
    #[error(
        "The restore of this cluster was interrupted. Restore the file again under the same name, or use another cluster name."
    )]
    IncompleteRestore,
    #[error(
        "Id {node} was used before, and a node that has forgotten its vote must not return under \
         the same id. Choose another id, or remove node {node} from the cluster first."
    )]
    IdUsed { node: NodeId },
    #[error("Id {node} was used before the last restore from the archive. Choose a higher one.")]
    IdReplaced { node: NodeId },
    #[error("{node} is not a valid node id. Ids are whole numbers from 1 to {ID_MAX}.")]
    BadId { node: NodeId },
    #[error("Node {node} is still running. Stop it first.")]
    Running { node: NodeId },
}

/// The largest id for which a JavaScript number can hold both the id and its successor exactly.
pub const ID_MAX: NodeId = (1 << 53) - 2;

impl RegistryError {
    /// An error code for programs.
    pub fn code(&self) -> Code {
        match self {
            RegistryError::Storage(error) => error.code(),
            RegistryError::Lock(LockError::Unavailable | LockError::Insecure) => Code::NoLocks,
            RegistryError::Lock(_) => Code::LockError,
            RegistryError::Remote(code, _) => *code,
            RegistryError::Unreadable(_) => Code::UnreadableCluster,
            RegistryError::Foreign { .. } => Code::ForeignData,
            RegistryError::NoSuchCluster => Code::NoSuchCluster,
            RegistryError::ClusterExists | RegistryError::Replaced => Code::ClusterExists,
            RegistryError::IncompleteRestore => Code::IncompleteRestore,
            RegistryError::IdUsed { .. } | RegistryError::IdReplaced { .. } => Code::IdUsed,
            RegistryError::BadId { .. } => Code::BadArgument,
            RegistryError::Running { .. } => Code::AlreadyRunning,
        }
    }
}

/// The name of a cluster's database.
pub fn database_name(cluster: &str) -> String {
    format!("tabraft:{cluster}")
}

/// Returns the record of a cluster, if the origin has one. It may be incomplete.
///
/// # Errors
/// Storage errors, or an unreadable record.
pub async fn find(cluster: &str) -> Result<Option<ClusterRecord>, RegistryError> {
    if let Some(record) = record::unstored() {
        return Ok(Some(record));
    }
    if let Some(remote) = remote::get() {
        return record::decode(remote.known());
    }
    match record::Registry::existing(cluster).await? {
        Some(registry) => registry.read().await,
        None => Ok(None),
    }
}

/// Whether a disk belongs to another cluster. A record that can't be decoded is damage, which the node's
/// host reports.
fn is_foreign(tables: &Tables, identity: ClusterId) -> bool {
    let first = tables.records.first();
    first
        .and_then(|(_, bytes)| Record::decode(bytes).ok())
        .is_some_and(|record| record.cluster != identity)
}

impl From<RegistryError> for ApiError {
    fn from(error: RegistryError) -> Self {
        Self::new(error.code(), error.to_string())
    }
}

impl From<ApiError> for RegistryError {
    fn from(error: ApiError) -> Self {
        Self::Remote(error.code, error.message)
    }
}
