//! Makes a new cluster from a file.

use tabraft::frame::Kind;
use tabraft::wal::Snapshot;
use web_sys::Blob;

use super::Snapshots;
use crate::page::saved_file::{self, bad_file};
use crate::page::{address, lost_cluster, stored_settings};
use model::api::status::NODES_MAX;
use model::settings::cluster_name;
use model::{ApiError, Change, Restored};
use storage::registry;

impl Snapshots {
    /// Makes a new cluster from a file. It has its own identity. By default, `nodes` and `archive` are as in this
    /// page's settings. This cluster stays as it is.
    ///
    /// # Errors
    /// `BAD_ARGUMENT`; `BAD_FILE` with what is wrong; `CLUSTER_EXISTS`. In these cases, nothing is
    /// changed.
    pub async fn restore(
        self,
        file: Blob,
        cluster: &str,
        nodes: Option<u64>,
        archive: Option<bool>,
    ) -> Result<Restored, ApiError> {
        let page = self.peers.page;
        page.check_offered(page.capabilities.disks, "Restoring a cluster")?;
        let cluster = cluster_name(cluster).map_err(|wanted| {
            ApiError::bad_argument(format!("The new cluster's name must be {wanted}."))
        })?;
        let nodes = nodes.unwrap_or(page.settings().nodes);
        if !(1..=NODES_MAX).contains(&nodes) {
            let wanted = format!("nodes must be a whole number from 1 to {NODES_MAX}.");
            return Err(ApiError::bad_argument(wanted));
        }
        let archive = archive.unwrap_or(page.settings().archive);
        let found = registry::find(&cluster).await?;
        if found.is_some_and(|record| record.complete || !record.restoring) {
            return Err(registry::RegistryError::ClusterExists.into());
        }
        let _work = page.progress.begin("Reading the file");
        let tell = async |done| page.progress.show("Reading the file", Some(done)).await;
        let bytes = saved_file::read(&file, Kind::Backup, tell).await?;
        page.progress.show("Checking the file", None).await;
        let backup = Snapshot::decode_backup(&bytes)
            .map_err(|error| bad_file(Kind::Backup, &error, bytes.len() as f64))?;
        drop(bytes);

        let progress = move |done: u64, of: u64| {
            let what = format!("Writing node {} of {of}", (done + 1).min(of));
            page.progress
                .set(what, Some(done as f64 / of.max(1) as f64));
        };
        let record = registry::create_restored(&cluster, nodes, archive, &backup, progress).await?;
        lost_cluster::remember(&cluster, record.identity);
        stored_settings::store(
            &cluster,
            Some(record.identity),
            &Change::to(&page.layers().own()),
        );
        Ok(Restored {
            url: address::for_cluster(&cluster)?,
            cluster,
            index: backup.index,
            keys: backup.store.len() as u64,
        })
    }
}
