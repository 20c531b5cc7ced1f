//! Reads a file that the user has chosen, if its first bytes show that it is of the expected kind.
//! Otherwise the error says what it is.

use js_sys::{ArrayBuffer, Uint8Array};
use tabraft::frame::{self, FrameError, Kind};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::Blob;

use model::label;
use model::{ApiError, Code};

/// How many bytes are read at a time.
const SLICE: f64 = (4 << 20) as f64;
/// How many bytes at the beginning show a file's kind and its expected length.
const HEAD: f64 = 16.0;
const MAGIC: &[u8] = b"TBRF";
/// The most bytes of another program's run, unpacked. With what the page makes of them, they must
/// fit into 4 GiB.
pub const TRACE_MAX: usize = 512 << 20;

/// Such a run must have a state or a message within so many bytes of a file. So other large files are refused at once.
pub const TRACE_BEGINNING: usize = 8 << 20;

/// Why the files of such a run aren't opened.
pub fn too_large(name: &str) -> String {
    format!(
        "With {name}, the trace has more than {} MiB. Run fewer tests at once, or use `tabraft \
         check`.",
        TRACE_MAX >> 20
    )
}

/// Reads a file of a kind. `tell` is called with the progress, from 0 to 1.
///
/// # Errors
/// `BAD_FILE` with what is wrong; `BROWSER`.
pub async fn read(file: &Blob, kind: Kind, tell: impl AsyncFn(f64)) -> Result<Vec<u8>, ApiError> {
    let size = file.size();
    let head = slice(file, 0.0, HEAD.min(size)).await?;
    match frame::open(kind, &head) {
        // It has the right kind, and the length that its header says.
        Err(FrameError::Short { wanted, .. }) if wanted as f64 == size => {}
        Err(FrameError::Short { wanted, .. }) if size >= HEAD && size > wanted as f64 => {
            let found = size as usize;
            return Err(bad_file(kind, &FrameError::Long { found, wanted }, size));
        }
        Err(error) => return Err(refusal(kind, &error, &head, size)),
        Ok(_) => {}
    }
    let mut bytes = Vec::with_capacity(size as usize);
    let mut at = 0.0;
    while at < size {
        tell(at / size).await;
        let end = size.min(at + SLICE);
        bytes.extend(slice(file, at, end).await?);
        at = end;
    }
    Ok(bytes)
}

/// Whether tabraft has made the file. An empty one counts, because it can't be anything else.
pub async fn is_ours(file: &Blob) -> Result<bool, ApiError> {
    let head = slice(file, 0.0, HEAD.min(file.size())).await?;
    Ok(head
        .iter()
        .zip(MAGIC)
        .all(|(found, wanted)| found == wanted))
}

/// Reads a whole file of any kind.
pub async fn read_all(file: &Blob) -> Result<Vec<u8>, ApiError> {
    slice(file, 0.0, file.size()).await
}

/// Whether the file says that it is of this kind. It may still be damaged.
pub async fn is_of(file: &Blob, kind: Kind) -> Result<bool, ApiError> {
    let head = slice(file, 0.0, HEAD.min(file.size())).await?;
    Ok(head.starts_with(MAGIC) && head.get(MAGIC.len()) == Some(&(kind as u8)))
}

pub(crate) async fn slice(file: &Blob, from: f64, to: f64) -> Result<Vec<u8>, ApiError> {
    let failed = crate::error::browser_error("The file could not be read");
    let part = file.slice_with_f64_and_f64(from, to).map_err(failed)?;
    let buffer = JsFuture::from(part.array_buffer()).await.map_err(failed)?;
    Ok(Uint8Array::new(&buffer.unchecked_into::<ArrayBuffer>()).to_vec())
}

/// The error that a file's first bytes reveal.
fn refusal(kind: Kind, error: &FrameError, head: &[u8], size: f64) -> ApiError {
    if size == 0.0 {
        return ApiError::new(Code::BadFile, "The file is empty. Nothing was changed.");
    }
    let begins_well = head
        .iter()
        .zip(MAGIC)
        .all(|(found, wanted)| found == wanted);
    match error {
        FrameError::Short { .. } if !begins_well => bad_file(kind, &FrameError::Magic, size),
        error => bad_file(kind, error, size),
    }
}

/// The error for a file of `size` bytes that should have been of this kind.
pub fn bad_file(kind: Kind, error: &FrameError, size: f64) -> ApiError {
    let sentence = match error {
        FrameError::Magic => format!("The file is not {}.", kind_in_words(kind as u8)),
        FrameError::Kind { found, .. } => format!(
            "The file is {}, not {}.{}",
            kind_in_words(*found),
            kind_in_words(kind as u8),
            where_to_open(*found)
        ),
        FrameError::Newer { found, wanted } => format!(
            "The file was made by a newer version of tabraft (format {found}, not {wanted}). \
             To update, close all tabs of this site and open it again."
        ),
        FrameError::Older { found, .. } => {
            format!("The file has format {found}, which this version of tabraft can't read.")
        }
        FrameError::Short { wanted, .. } => {
            format!("The file is cut short: it has {size} of {wanted} bytes.")
        }
        FrameError::Long { wanted, .. } => {
            format!("The file is too long: it has {size} bytes instead of {wanted}.")
        }
        FrameError::TooLarge { found, max } => {
            format!("The file is too large: it says {found} bytes, and the limit is {max}.")
        }
        FrameError::Checksum => "The file is damaged: its checksum does not match.".to_owned(),
        FrameError::Contents => "The file's contents are invalid.".to_owned(),
    };
    ApiError::new(Code::BadFile, format!("{sentence} Nothing was changed."))
}

fn where_to_open(kind: u8) -> &'static str {
    if kind == Kind::Backup as u8 {
        concat!(
            " Use ",
            label!(restore),
            ", under “",
            label!(files),
            "” in the cluster's menu."
        )
    } else if kind == Kind::Run as u8 {
        " Drop it on the page to see it."
    } else {
        ""
    }
}

fn kind_in_words(kind: u8) -> &'static str {
    const KINDS: [(Kind, &str); 6] = [
        (Kind::Record, "a record of a write-ahead log"),
        (Kind::Snapshot, "a snapshot from a node's own disk"),
        (Kind::Envelope, "a message between nodes"),
        (Kind::Backup, "a backup"),
        (Kind::Run, "a recording"),
        (
            Kind::Simulation,
            "a simulated run, which opens only in a simulated cluster (?engine=sim)",
        ),
    ];
    let found = KINDS.iter().find(|(of, _)| *of as u8 == kind);
    found.map_or("of an unknown kind", |(_, words)| words)
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    fn told(kind: Kind, head: &[u8], size: f64) -> String {
        let error = frame::open(kind, head).expect_err("not of that kind");
        refusal(kind, &error, head, size).message
    }

    #[test]
    fn each_wrong_file_is_named() {
        let backup = frame::encode(Kind::Backup, &"some contents");
        let with = |at: usize, byte: u8| {
            let mut head = backup[..16].to_vec();
            head[at] = byte;
            head
        };
        let cases = [
            (Vec::new(), 0.0, "empty"),
            (b"PNG".to_vec(), 3.0, "The file is not a"),
            (b"TB".to_vec(), 2.0, "cut short: it has 2 of 16 bytes"),
            (with(0, b'X'), 900.0, "The file is not a"),
            (with(4, 1), 900.0, "a record of a write-ahead log"),
            (with(4, 2), 900.0, "from a node's own disk"),
            (with(4, 5), 900.0, "is a recording, not a backup"),
            (with(4, 9), 900.0, "unknown kind"),
            (with(11, 0xff), 900.0, "too large"),
            (backup[..16].to_vec(), 17.0, "cut short: it has 17 of"),
        ];
        for (head, size, wanted) in cases {
            let sentence = told(Kind::Backup, &head, size);
            assert!(sentence.contains(wanted), "{sentence}");
            assert!(sentence.ends_with("Nothing was changed."), "{sentence}");
        }
        let sentence = told(Kind::Run, &backup, backup.len() as f64);
        let wanted = "The file is a backup, not a recording. Use Restore";
        assert!(sentence.starts_with(wanted), "{sentence}");
    }
}
