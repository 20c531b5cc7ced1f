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

impl Download {
    pub(crate) fn new(file_name: String, content: &[u8]) -> Result<Self, ApiError> {
        let blob = Blob::new_with_u8_array_sequence(&Array::of1(&Uint8Array::from(content)));
        let blob = blob.map_err(browser_error("The file could not be created"))?;
        Ok(Self {
            blob,
            file_name,
            bytes: content.len() as u64,
        })
    }
}
