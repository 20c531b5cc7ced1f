//! What becomes of a backup or of the data that is left after a loss.

use crate::archive::ARCHIVE;

/// The new cluster that was restored from a file.
#[derive(Clone, Debug, PartialEq)]
pub struct Restored {
    pub cluster: String,
    /// The address that opens it.
    pub url: String,
    pub index: u64,
    pub keys: u64,
}

/// What can still be read from one disk.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct DiskData {
    /// The node whose disk it is, or 0 for the archive.
    pub node: u64,
    /// The index of its last readable entry, committed or not.
    pub index: u64,
    pub keys: u64,
    /// Whether damage may hide later entries.
    pub is_cut: bool,
}

impl DiskData {
    /// "node 2's data", or "the archive's data".
    pub fn name_of(node: u64) -> String {
        match node {
            ARCHIVE => "the archive's data".to_owned(),
            node => format!("node {node}'s data"),
        }
    }
}

/// The data that is left after half of the voters or more have lost theirs.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Rest {
    /// The disks from which anything can be read.
    pub disks: Vec<DiskData>,
    /// The one of them that new nodes continue with.
    pub best: Option<DiskData>,
}

/// The result of continuing with the [`Rest`].
#[derive(Clone, Debug, PartialEq)]
pub struct Continued {
    /// `None` if no data was left.
    pub from: Option<DiskData>,
    /// The new nodes.
    pub nodes: Vec<u64>,
}
