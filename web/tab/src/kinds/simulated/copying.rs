//! Copies the disks of a real cluster, so that a simulated one can continue from there. The real
//! one isn't changed.

use tabraft::wal::Tables;

use crate::control::{Control, held_writes};
use crate::page::{address, window};
use model::protocol::simulated::CopiedDisk;
use model::settings::SLOW;
use model::settings::{Settings, uncopied, volatile};
use model::{ApiError, Code, FaultyLink, NodeStatus, Role, State, Status};
use storage::disk::reader::{read_tables, size};
use storage::registry::record;

/// The most data that a copied cluster may have, in bytes. Every jump in time reads all of it
/// again.
const BYTES_MAX: u64 = 32 << 20;

/// How many times to read the disks again until nothing has changed.
const READINGS_MAX: usize = 50;

/// A URL that continues a copy of this cluster in a simulated one, whose time stands still. It has what
/// the disks lack: the roles, what is committed, who is down or paused, and which links are cut.
///
/// # Errors
/// As [`address::with`].
pub fn stopped_copy_link(
    settings: &Settings,
    status: &Status,
    links: &[FaultyLink],
    has_crashed: impl Fn(u64) -> bool,
) -> Result<String, ApiError> {
    let mut parameters = settings.unusual();
    let is_for_real_nodes =
        |name| ["cluster", "nodes", "archive", "durability", "revive"].contains(&name);
    parameters.retain(|(name, _)| !is_for_real_nodes(*name));
    let ids = |wanted: &dyn Fn(&NodeStatus) -> bool| {
        Vec::from_iter(
            status
                .nodes
                .iter()
                .filter(|node| node.member && wanted(node))
                .map(|node| node.id.to_string()),
        )
        .join(",")
    };
    let with_role = |role| ids(&|node| node.is_hosted() && node.role == role);
    let is_member = |id| status.nodes.iter().any(|node| node.id == id && node.member);
    let cut = links
        .iter()
        .filter(|link| link.fault.is_cut() && is_member(link.from) && is_member(link.to))
        .map(|link| format!("{}-{}", link.from, link.to));
    parameters.extend([
        ("engine", "sim".to_owned()),
        ("speed", SLOW.to_string()),
        ("stopped", "on".to_owned()),
        ("leaders", with_role(Role::Leader)),
        ("candidates", with_role(Role::Candidate)),
        ("precandidates", with_role(Role::Precandidate)),
        (
            "down",
            ids(&|node| !node.is_hosted() && !has_crashed(node.id)),
        ),
        (
            "crashed",
            ids(&|node| !node.is_hosted() && has_crashed(node.id)),
        ),
        ("volatile", volatile::format(&status.nodes)),
        ("paused", ids(&|node| node.state == State::Paused)),
        ("cut", Vec::from_iter(cut).join(",")),
        ("uncopied", uncopied::format(settings, status, links)),
        ("question", settings.question.clone()),
        ("answer", settings.answer.clone()),
        ("copy", settings.cluster.clone()),
    ]);
    parameters.retain(|(_, value)| !value.is_empty());
    address::with(&parameters)
}

impl Control {
    /// Opens a [link to a copy](stopped_copy_link) in a new tab, or else in this one.
    ///
    /// # Errors
    /// `TOO_LARGE`, or those of the storage. Nothing is opened then.
    pub async fn open_copy(&self, link: &str, in_new_tab: bool) -> Result<(), ApiError> {
        let cluster = &self.peers.page.name;
        // Safari opens a tab only before anything else has been waited for. The statuses tell it about most large
        // clusters, and the copy refuses the others.
        let status = self.status();
        let members = status.nodes.iter().filter(|node| node.member);
        let wal_bytes: u64 = members.map(|node| node.wal_bytes).sum();
        let must_hurry = in_new_tab && browser::engine::is_webkit() && wal_bytes <= BYTES_MAX;
        if !must_hurry && let Err(error) = check_size(cluster).await {
            held_writes::release(cluster).await;
            return Err(error);
        }
        if in_new_tab {
            window::open(link, "_blank", "noopener").await?;
        } else {
            address::open(link);
        }
        Ok(())
    }
}

async fn check_size(cluster: &str) -> Result<(), ApiError> {
    let mut bytes = 0;
    for node in record::read(cluster).await?.members {
        bytes += size(cluster, node).await?;
    }
    if bytes <= BYTES_MAX {
        return Ok(());
    }
    // Rounding up keeps the size above the limit.
    let tenths = (bytes * 10).div_ceil(1 << 20);
    let sentence = format!(
        "Cluster “{cluster}” is too large to copy. The logs and snapshots of all its nodes have {}.{} MiB \
         together, and the limit is {} MiB.",
        tenths / 10,
        tenths % 10,
        BYTES_MAX >> 20
    );
    Err(ApiError::new(Code::TooLarge, sentence))
}

/// Copies the disks of all members of a cluster in this browser, as they were at one moment.
/// Otherwise, one copy could know of a commit or a vote that the others lack.
///
/// # Errors
/// `NO_SUCH_CLUSTER`; `TOO_LARGE`; `UNREADABLE_CLUSTER`; `TIMEOUT` if the disks change all the time; those of the
/// storage.
pub async fn disks_of(cluster: &str) -> Result<Vec<CopiedDisk>, ApiError> {
    let disks = read_until_unchanged(cluster).await;
    held_writes::release(cluster).await;
    disks
}

async fn read_until_unchanged(cluster: &str) -> Result<Vec<CopiedDisk>, ApiError> {
    let mut before = read(cluster).await?;
    for _ in 0..READINGS_MAX {
        let now = read(cluster).await?;
        // Nothing has changed between the two readings, so all of it was there at the same time.
        if now == before {
            return Ok(now);
        }
        before = now;
    }
    Err(ApiError::new(
        Code::Timeout,
        format!(
            "Cluster “{cluster}” changes too fast to copy it. Stop its load, then reload this page."
        ),
    ))
}

async fn read(cluster: &str) -> Result<Vec<CopiedDisk>, ApiError> {
    let mut disks = Vec::new();
    let mut bytes = 0;
    for node in record::read(cluster).await?.members {
        let tables = read_tables(cluster, node).await?;
        tables
            .check_versions()
            .map_err(|newer| ApiError::unreadable_disk(node, &newer))?;
        let rows = tables.records.iter().chain(&tables.snapshots);
        bytes += rows.map(|(_, row)| row.len() as u64).sum::<u64>();
        if bytes > BYTES_MAX {
            check_size(cluster).await?;
        }
        disks.push(copied(node, tables));
    }
    Ok(disks)
}

fn copied(node: u64, tables: Tables) -> CopiedDisk {
    let rows = |rows: Vec<(u64, Vec<u8>)>| {
        let rows = rows.into_iter();
        rows.map(|(key, bytes)| (key, bytes.into())).collect()
    };
    CopiedDisk {
        node,
        records: rows(tables.records),
        snapshots: rows(tables.snapshots),
    }
}
