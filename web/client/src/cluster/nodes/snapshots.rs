//! Takes snapshots, and saves them as files.
//!
//! [`backup`] reads the state that is saved, and [`restore`] makes a new cluster from such a file.
//! [`replace_all`] continues with what is left after most nodes have lost their data.

mod backup;
mod replace_all;
mod restore;

use js_sys::{Array, Uint8Array};
use wasm_bindgen::JsValue;
use web_sys::Blob;

use super::Nodes;
use crate::deadline::Deadline;
use crate::page::download::Exported;
use model::ApiError;

/// The default timeout of a snapshot, in milliseconds.
pub const SNAPSHOT_TIMEOUT_MS: f64 = 15_000.0;

impl Nodes {
    /// Makes a running node take a snapshot. Returns its index once it is durable.
    ///
    /// # Errors
    /// `NOT_RUNNING`, `PAUSED`, `TIMEOUT`.
    pub async fn snapshot(&self, id: u64) -> Result<u64, ApiError> {
        let deadline = Deadline::after(SNAPSHOT_TIMEOUT_MS);
        self.snapshot_checked(id, deadline).await
    }

    pub(crate) async fn snapshot_checked(
        &self,
        id: u64,
        deadline: Deadline,
    ) -> Result<u64, ApiError> {
        self.fresh_status().await?;
        self.check_listed(id)?;
        self.snapshot_by(id, deadline).await
    }

    /// The state as a file. By default it is the leader's, confirmed by a quorum, so it has every
    /// acknowledged write. With `node` it is that node's current state, whether it runs or not, which
    /// needs no quorum.
    ///
    /// # Errors
    /// `NO_QUORUM`, `NOTHING_STORED`, `DAMAGED`, `TIMEOUT`.
    pub async fn export_snapshot(&self, node: Option<u64>) -> Result<Exported, ApiError> {
        let deadline = Deadline::after(SNAPSHOT_TIMEOUT_MS);
        self.export_snapshot_by(node, deadline).await
    }

    pub(crate) async fn export_snapshot_by(
        &self,
        node: Option<u64>,
        deadline: Deadline,
    ) -> Result<Exported, ApiError> {
        self.check_offered(self.offers().disks, "Saving a snapshot")?;
        let _work = self.work("Taking a snapshot");
        self.fresh_status().await?;
        let state = match node {
            Some(id) => self.state_as_it_is(id, deadline).await?,
            None => {
                self.check_quorum("to confirm the state")?;
                self.state_of_leader(deadline).await?
            }
        };
        self.set_work("Making the file", None).await;
        let bytes = state.encode_backup();
        let failed = |error: JsValue| {
            ApiError::browser(
                "The file could not be created",
                browser::error::message(&error),
            )
        };
        let parts = Array::of1(&Uint8Array::from(&bytes[..]));
        let blob = Blob::new_with_u8_array_sequence(&parts).map_err(failed)?;
        Ok(Exported {
            blob,
            file_name: format!("tabraft-{}-{}.tbrf", self.name(), state.index),
            index: state.index,
            keys: state.store.len() as u64,
            bytes: bytes.len() as u64,
        })
    }
}
