//! Makes a new cluster from a backup.

use tabraft::frame::Kind;
use tabraft::wal::Backup;
use tabraft::wal::backup::Origin;
use web_sys::Blob;

use crate::control::Control;
use crate::keeping;
use crate::page::saved_file::{self, bad_file};
use crate::page::{address, clusters, lesson_cluster, lost_cluster, reload, stored_settings};
use model::api::status::NODES_MAX;
use model::settings::cluster_name;
use model::{ApiError, Restored};
use storage::registry::{self, RegistryError};

/// How many bytes at the beginning of a backup are enough for its list of members.
const OUTLINE_BYTES: f64 = 4_096.0;

impl Control {
    /// Makes a new cluster from a backup. It has its own identity. By default, it has as many `nodes` as the backup has
    /// voters, and an `archive` if the backup's cluster had one.
    ///
    /// It takes the place of a cluster of the same name only if that has no keys. If that is this page's cluster, all its
    /// tabs reload.
    ///
    /// # Errors
    /// `BAD_ARGUMENT`; `BAD_FILE` with what is wrong; `CLUSTER_EXISTS`. In these cases, no data is
    /// changed.
    pub async fn restore_backup(
        &'static self,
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
        if nodes.is_some_and(|nodes| !(1..=NODES_MAX).contains(&nodes)) {
            let wanted = format!("nodes must be a whole number from 1 to {NODES_MAX}.");
            return Err(ApiError::bad_argument(wanted));
        }
        let found = registry::find(&cluster).await?;
        let is_taken = found.is_some_and(|record| record.complete || !record.restoring);
        if is_taken && self.is_in_use(&cluster).await? {
            return Err(RegistryError::ClusterExists.into());
        }
        let _work = page.progress.begin("Reading the file");
        let tell = async |done| page.progress.show("Reading the file", Some(done)).await;
        let bytes = saved_file::read(&file, Kind::Backup, tell).await?;
        page.progress
            .show_before_blocking("Checking the file", None)
            .await;
        let backup = Backup::decode(&bytes)
            .map_err(|error| bad_file(Kind::Backup, &error, bytes.len() as f64))?;
        drop(bytes);
        let defaults = Defaults::of(backup.origin());
        let nodes = nodes.unwrap_or(defaults.nodes);
        let archive = archive.unwrap_or(defaults.archive);
        let backup = backup.state;

        let progress = move |done: u64, of: u64| {
            let what = format!("Writing node {} of {of}", (done + 1).min(of));
            page.progress
                .set(what, Some(done as f64 / of.max(1) as f64));
        };
        let create = async {
            if is_taken {
                registry::vacate(&cluster).await?;
                clusters::forget_experiments(&cluster);
            }
            lesson_cluster::set_creator(&cluster, None);
            registry::create_restored(&cluster, nodes, archive, &backup, progress).await
        };
        let record = if is_taken && cluster == page.name {
            let record = self.replace_all(create).await?;
            let notice = format!("The backup was restored, as of index {}.", backup.index);
            reload::remember_notice(&cluster, &notice);
            record
        } else {
            let record = create.await?;
            for (key, _) in backup.store.last_written_first() {
                keeping::ask_for_key(page, key);
            }
            record
        };
        lost_cluster::remember(&cluster, record.identity);
        stored_settings::store(&cluster, Some(record.identity), &page.layers().to_store());
        Ok(Restored {
            url: address::for_cluster(&cluster)?,
            cluster,
            index: backup.index,
            keys: backup.store.len() as u64,
        })
    }

    /// Whether an existing cluster must be left alone, as far as this page can tell without stopping its nodes.
    async fn is_in_use(&self, cluster: &str) -> Result<bool, ApiError> {
        if cluster != self.peers.page.name {
            return Ok(clusters::open_tabs(cluster).await? > 0);
        }
        self.peers.refresh().await?;
        Ok(self.status().nodes.iter().any(|node| node.keys > 0))
    }
}

/// What a restored cluster gets unless the caller says otherwise.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Defaults {
    pub nodes: u64,
    pub archive: bool,
}

impl Defaults {
    /// Reads only the file's beginning, and doesn't check it. `None` if the file is no backup.
    pub async fn of_file(file: &Blob) -> Option<Self> {
        let beginning = saved_file::slice(file, 0.0, OUTLINE_BYTES).await.ok()?;
        let is_backup = saved_file::is_of(file, Kind::Backup).await.ok()?;
        let origin = Origin::of_file(&beginning).filter(|_| is_backup)?;
        Some(Self::of(origin))
    }

    fn of(origin: Origin) -> Self {
        Self {
            nodes: (origin.voters as u64).clamp(1, NODES_MAX),
            archive: origin.has_archive,
        }
    }
}
