//! What becomes of a backup or of the data that is left after a loss.

/// The new cluster that was restored from a file.
#[derive(Clone, Debug, PartialEq)]
pub struct Restored {
    pub cluster: String,
    /// The address that opens it.
    pub url: String,
    pub index: u64,
    pub keys: u64,
}

/// What a cluster continues with after most of its nodes have lost their data.
#[derive(Clone, Debug, PartialEq)]
pub struct Continued {
    /// The node whose state it is, or 0 for the archive. `None` if no data was left.
    pub from: Option<u64>,
    pub keys: u64,
    /// The new nodes.
    pub nodes: Vec<u64>,
}
