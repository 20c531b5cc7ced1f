//! Files that the page offers for download.

use js_sys::{Array, Uint8Array};
use web_sys::Blob;

use crate::error::browser_error;
use model::ApiError;

#[derive(Clone, Debug)]
pub struct Download {
    pub blob: Blob,
    pub file_name: String,
    pub bytes: u64,
}

/// How many bytes of a large file are passed to the browser at a time.
const SLICE: usize = 16 << 20;

impl Download {
    pub(crate) fn new(file_name: String, content: &[u8]) -> Result<Self, ApiError> {
        Self::of_parts(file_name, &Array::of1(&Uint8Array::from(content)))
    }

    /// Makes a file that may be large. Between its slices, `tell` is called with the progress, from 0 to 1.
    pub(crate) async fn in_slices(
        file_name: String,
        content: &[u8],
        tell: impl AsyncFn(f64),
    ) -> Result<Self, ApiError> {
        let parts = Array::new();
        for (number, slice) in content.chunks(SLICE).enumerate() {
            if number > 0 {
                tell((number * SLICE) as f64 / content.len() as f64).await;
            }
            parts.push(&Self::new(String::new(), slice)?.blob);
        }
        Self::of_parts(file_name, &parts)
    }

    fn of_parts(file_name: String, parts: &Array) -> Result<Self, ApiError> {
        let blob = Blob::new_with_blob_sequence(parts);
        let blob = blob.map_err(browser_error("The file could not be created"))?;
        Ok(Self {
            bytes: blob.size() as u64,
            blob,
            file_name,
        })
    }
}
