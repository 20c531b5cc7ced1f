//! The frame around everything that a node sends or stores. It holds the kind of content, its
//! format version, its length and a checksum.
//!
//! ```text
//! offset  size  field
//!      0     4  magic     "TBRF"
//!      4     1  kind      1 WAL record, 2 snapshot, 3 envelope, 4 backup, 5 run, 6 simulation
//!      5     1  version   of the payload's format for this kind
//!      6     2  reserved  zero
//!      8     4  length    of the payload in bytes, little-endian
//!     12     4  checksum  CRC-32 (IEEE) of bytes 0..12 and the payload, little-endian
//!     16     -  payload
//! ```
//!
//! A frame is either intact or an error: neither the version nor the payload is read before the
//! checksum has been verified. CRC-32 detects every single flipped bit and every burst of up to 32 bits.

use std::sync::LazyLock;

use crc::{CRC_32_ISO_HDLC, Crc, Table};
use thiserror::Error;

const MAGIC: [u8; 4] = *b"TBRF";
pub(crate) const HEADER: usize = 16;

/// Offset of the version byte. Tests change it to create frames of other versions.
pub const VERSION_OFFSET: usize = 5;

/// What a frame contains. The numbers are part of the format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum Kind {
    Record = 1,
    Snapshot = 2,
    Envelope = 3,
    /// A backup file that a user keeps.
    Backup = 4,
    /// A file with everything a page has seen (a saved run).
    Run = 5,
    /// What determines a simulated run: its seed, its settings, and what people did.
    Simulation = 6,
    /// The steps and the timeline of one run of an experiment, which the browser keeps.
    KeptRun = 7,
}

impl Kind {
    /// The format version that this build writes.
    pub const fn version(self) -> u8 {
        match self {
            Kind::Record => 2,
            Kind::Snapshot => 1,
            Kind::Envelope => 3,
            Kind::Backup => 2,
            Kind::Run => 10,
            Kind::Simulation => 6,
            Kind::KeptRun => 1,
        }
    }

    /// Whether this build reads a format version. Stored data is read in every version that a released build wrote.
    const fn reads(self, version: u8) -> bool {
        version == self.version()
            || matches!(
                (self, version),
                (Kind::Backup, 1) | (Kind::Run, 3..=9) | (Kind::Simulation, 1 | 2 | 4 | 5)
            )
    }

    /// Maximum payload size in bytes. A larger length is refused before any memory is allocated.
    pub const fn payload_max(self) -> usize {
        match self {
            // `node::capacity` keeps a node's data below this.
            Kind::Record | Kind::Snapshot | Kind::Backup => 1 << 30,
            // Many times what a page keeps.
            Kind::Run | Kind::Simulation | Kind::KeptRun => 64 << 20,
            // A full window of appends in one envelope. Snapshots are sent in chunks.
            Kind::Envelope => (1 << 30) + (1 << 20),
        }
    }
}

/// Why bytes are not a valid frame of the expected kind.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum FrameError {
    #[error("{found} bytes are too few for a frame of {wanted}")]
    Short { found: usize, wanted: usize },
    #[error("{found} bytes are too many for a frame of {wanted}")]
    Long { found: usize, wanted: usize },
    #[error("the bytes do not begin with tabraft's mark")]
    Magic,
    #[error("the frame is of kind {found}, not {wanted}")]
    Kind { found: u8, wanted: u8 },
    /// The frame is intact and comes from a newer build. Don't treat such data as damaged or lost.
    #[error("the frame has format version {found}; this build reads version {wanted}")]
    Newer { found: u8, wanted: u8 },
    /// The frame is intact, but has an earlier format that this build doesn't read.
    #[error("the frame has format version {found}; this build reads version {wanted}")]
    Older { found: u8, wanted: u8 },
    #[error("the payload claims {found} bytes; {max} is the most")]
    TooLarge { found: usize, max: usize },
    #[error("the checksum does not match")]
    Checksum,
    #[error("the checksum matches but the contents do not decode")]
    Contents,
}

impl FrameError {
    fn of_version(found: u8, wanted: u8) -> Self {
        if found > wanted {
            Self::Newer { found, wanted }
        } else {
            Self::Older { found, wanted }
        }
    }
}

/// Creates a frame. `write` gets a buffer and appends the payload to it.
///
/// The size is not checked. A payload larger than [`Kind::payload_max`] can't be opened again.
pub fn seal<E>(
    kind: Kind,
    write: impl FnOnce(Vec<u8>) -> Result<Vec<u8>, E>,
) -> Result<Vec<u8>, E> {
    seal_version(kind, kind.version(), write)
}

fn seal_version<E>(
    kind: Kind,
    version: u8,
    write: impl FnOnce(Vec<u8>) -> Result<Vec<u8>, E>,
) -> Result<Vec<u8>, E> {
    let mut header = Vec::with_capacity(256);
    header.extend_from_slice(&MAGIC);
    header.extend_from_slice(&[kind as u8, version, 0, 0]);
    header.extend_from_slice(&[0; 8]);
    let mut frame = write(header)?;
    let length = (frame.len() - HEADER) as u32;
    frame[8..12].copy_from_slice(&length.to_le_bytes());
    let sum = checksum(&frame);
    frame[12..16].copy_from_slice(&sum.to_le_bytes());
    Ok(frame)
}

/// Checks a frame and returns its payload.
///
/// # Errors
/// The first problem found. The checks are, in order: magic, kind, length, checksum, version.
pub fn open(kind: Kind, bytes: &[u8]) -> Result<&[u8], FrameError> {
    let payload = open_any_version(kind, bytes)?;
    let (found, wanted) = (bytes[VERSION_OFFSET], kind.version());
    if !kind.reads(found) {
        return Err(FrameError::of_version(found, wanted));
    }
    Ok(payload)
}

fn open_any_version(kind: Kind, bytes: &[u8]) -> Result<&[u8], FrameError> {
    if bytes.len() < HEADER {
        return Err(FrameError::Short {
            found: bytes.len(),
            wanted: HEADER,
        });
    }
    if bytes[..4] != MAGIC {
        return Err(FrameError::Magic);
    }
    if bytes[4] != kind as u8 {
        return Err(FrameError::Kind {
            found: bytes[4],
            wanted: kind as u8,
        });
    }
    let length = le_u32(bytes, 8) as usize;
    if length > kind.payload_max() {
        return Err(FrameError::TooLarge {
            found: length,
            max: kind.payload_max(),
        });
    }
    let (found, wanted) = (bytes.len(), HEADER + length);
    if found < wanted {
        return Err(FrameError::Short { found, wanted });
    }
    if found > wanted {
        return Err(FrameError::Long { found, wanted });
    }
    if le_u32(bytes, 12) != checksum(bytes) {
        return Err(FrameError::Checksum);
    }
    Ok(&bytes[HEADER..])
}

fn checksum(frame: &[u8]) -> u32 {
    // As a constant, the tables would add 16 KiB that can't be compressed to each wasm module. A single table is
    // three to five times slower.
    static CRC: LazyLock<Crc<u32, Table<16>>> =
        LazyLock::new(|| Crc::<u32, Table<16>>::new(&CRC_32_ISO_HDLC));
    let mut digest = CRC.digest();
    digest.update(&frame[..12]);
    digest.update(&frame[HEADER..]);
    digest.finalize()
}

fn le_u32(bytes: &[u8], at: usize) -> u32 {
    u32::from_le_bytes([bytes[at], bytes[at + 1], bytes[at + 2], bytes[at + 3]])
}

/// Encodes a value with postcard and wraps it in a frame.
pub fn encode<T: serde::Serialize>(kind: Kind, value: &T) -> Vec<u8> {
    encode_version(kind, kind.version(), value)
}

/// Like [`encode`], for a value whose format has versions of its own.
pub fn encode_version<T: serde::Serialize>(kind: Kind, version: u8, value: &T) -> Vec<u8> {
    seal_version(kind, version, |mut buffer| {
        postcard::to_extend(value, &mut buffer).map(|()| buffer)
    })
    .unwrap_or_else(|error| unreachable!("plain data always encodes: {error}"))
}

/// Opens a frame and decodes its payload with postcard. Bytes left over after the value are an
/// error.
pub fn decode<T: serde::de::DeserializeOwned>(kind: Kind, bytes: &[u8]) -> Result<T, FrameError> {
    decode_payload(open(kind, bytes)?)
}

/// Reads what [`encode_version`] wrote.
pub fn decode_version<T: serde::de::DeserializeOwned>(
    kind: Kind,
    wanted: u8,
    bytes: &[u8],
) -> Result<T, FrameError> {
    let payload = open_any_version(kind, bytes)?;
    match bytes[VERSION_OFFSET] {
        found if found == wanted => decode_payload(payload),
        found => Err(FrameError::of_version(found, wanted)),
    }
}

fn decode_payload<T: serde::de::DeserializeOwned>(payload: &[u8]) -> Result<T, FrameError> {
    postcard::from_bytes_exact(payload).map_err(|_| FrameError::Contents)
}
