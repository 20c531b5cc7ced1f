//! Files that the page offers for download.

use web_sys::Blob;

/// A snapshot as a file.
#[derive(Clone, Debug)]
pub struct Exported {
    pub blob: Blob,
    pub file_name: String,
    pub index: u64,
    pub keys: u64,
    pub bytes: u64,
}

/// The history of this tab's operations as a file.
#[derive(Clone, Debug)]
pub struct HistoryFile {
    pub blob: Blob,
    pub file_name: String,
    pub operations: u64,
}

/// A recorded run as a file.
#[derive(Clone, Debug)]
pub struct RunFile {
    pub blob: Blob,
    pub file_name: String,
    pub bytes: u64,
}
