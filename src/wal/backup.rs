//! Backups. Each is a file with a snapshot, and says whether its cluster had an archive.

use super::snapshot::{Image, Outline, Snapshot};
use crate::frame::{self, FrameError, HEADER, Kind, VERSION_OFFSET};

/// The contents of a backup file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Backup {
    /// Files of version 1 don't say it, and count as having had none.
    pub has_archive: bool,
    pub state: Snapshot,
}

/// What kind of cluster a backup comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Origin {
    pub voters: usize,
    pub has_archive: bool,
}

impl Backup {
    pub fn encode(&self) -> Vec<u8> {
        frame::encode(Kind::Backup, &(self.has_archive, self.state.image()))
    }

    /// Decodes a backup file. Never panics, whatever the bytes are.
    ///
    /// # Errors
    /// The same as for [`Snapshot::decode`]. [`FrameError::Magic`] or [`FrameError::Kind`] if the
    /// file is not a backup.
    pub fn decode(bytes: &[u8]) -> Result<Self, FrameError> {
        frame::open(Kind::Backup, bytes)?;
        let (has_archive, image) = split(bytes).ok_or(FrameError::Contents)?;
        let image: Image = postcard::from_bytes_exact(image).map_err(|_| FrameError::Contents)?;
        let state = Snapshot::of_image(image)?;
        if state.is_nothing() {
            return Err(FrameError::Contents);
        }
        Ok(Self { has_archive, state })
    }

    pub fn origin(&self) -> Origin {
        Origin {
            voters: self.state.membership.voters.len(),
            has_archive: self.has_archive,
        }
    }
}

impl Origin {
    /// Reads it from the beginning of a backup file, which isn't checked. Never panics, whatever the bytes are.
    pub fn of_file(beginning: &[u8]) -> Option<Self> {
        let (has_archive, image) = split(beginning)?;
        Some(Self {
            voters: Outline::of_image(image)?.membership.voters.len(),
            has_archive,
        })
    }
}

/// Returns whether the cluster had an archive, and the encoded snapshot that follows.
fn split(file: &[u8]) -> Option<(bool, &[u8])> {
    let payload = file.get(HEADER..)?;
    match file.get(VERSION_OFFSET)? {
        1 => Some((false, payload)),
        _ => postcard::take_from_bytes(payload).ok(),
    }
}
