//! Stores the archive's [`Owner`]. Each field has a key of its own, so a page can write it without reading the others.

use indexed_db_futures::prelude::*;
use indexed_db_futures::transaction::TransactionRef;
use js_sys::Uint8Array;
use model::archive::{Head, Owner};
use wasm_bindgen::JsValue;

use super::rows::bytes_of;
use super::{DiskError, OWNER};
use crate::idb::{self, Pending};

pub const HEAD: &str = "head";
/// `true` while the archive is broken on purpose.
pub const BROKEN: &str = "broken";
/// The head at the time when damage was last found in the rows.
pub const DAMAGED: &str = "damaged";
/// When all checksums were last found correct, in milliseconds since 1970.
pub const VERIFIED: &str = "verified";
/// `[index, term]` of the last log entry. It is valid only if the head names the same index.
pub const LAST_ENTRY: &str = "lastEntry";

pub fn request(transaction: &TransactionRef<'_>) -> Result<Pending<Owner>, DiskError> {
    let [head, broken, damaged, verified, last_entry] =
        [HEAD, BROKEN, DAMAGED, VERIFIED, LAST_ENTRY]
            .map(|key| idb::request_value(transaction, OWNER, key.into()));
    let decode = |value| Head::decode(&bytes_of(value)).map_err(|_| DiskError::Newer);
    Ok(Box::pin(async move {
        Ok(Owner {
            head: decode(head?.await?)?,
            is_broken: broken?.await?.is_truthy(),
            damaged: decode(damaged?.await?)?,
            verified_ms: verified?.await?.as_f64().unwrap_or(0.0),
            last_entry: serde_wasm_bindgen::from_value(last_entry?.await?).unwrap_or_default(),
        })
    }))
}

pub fn put(transaction: &TransactionRef<'_>, key: &str, value: JsValue) -> Result<(), DiskError> {
    let _put = transaction
        .object_store(OWNER)?
        .put(value)
        .with_key(key)
        .primitive()?;
    Ok(())
}

pub fn put_head(transaction: &TransactionRef<'_>, key: &str, head: &Head) -> Result<(), DiskError> {
    put(
        transaction,
        key,
        Uint8Array::from(&head.encode()[..]).into(),
    )
}
