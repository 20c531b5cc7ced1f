//! Repairs a cluster of which this browser has lost a part.

use tabraft::node::admit::decode_changes;
use tabraft::wal::{Record, Recovered, Snapshot, bootstrap, found, replay};
use tabraft::wire::{MemberChange, Membership, NodeId};

use super::create::{first_batch, lock_name, random};
use super::record::{ClusterRecord, Registry};
use super::{ID_MAX, RegistryError, database_name, is_foreign};
use crate::disk::archive::ArchiveDisk;
use crate::error::DiskError;
use crate::{disk, idb};
use browser::lock::{self, Mode};
use model::archive::ARCHIVE;
use model::cluster::state::ArchiveRecord;

/// The ids of the nodes that have a database.
pub(super) async fn stored_nodes(cluster: &str) -> Vec<NodeId> {
    let prefix = format!("{}:", database_name(cluster));
    // Some browsers can't list databases. Then nothing is repaired.
    let names = idb::names().await.unwrap_or_default();
    let ids = names.iter().filter_map(|it| it.strip_prefix(&prefix));
    let ids = ids.filter_map(|it| it.parse().ok());
    let mut ids: Vec<NodeId> = ids.filter(|id| (1..=ID_MAX).contains(id)).collect();
    ids.sort_unstable();
    ids
}

/// Makes the record of a cluster again if its own database is gone, but its nodes' databases or its archive are there.
/// `None` if there are none. Nodes that aren't members any more count as removed.
///
/// # Errors
/// `Foreign` if the nodes belong to different clusters; `Newer` if a newer build has written one of them; storage errors.
pub(super) async fn record_from_nodes(
    cluster: &str,
) -> Result<Option<ClusterRecord>, RegistryError> {
    let archive = ArchiveDisk::existing(cluster).await?;
    let archived = match &archive {
        Some(archive) => archive.look().await?.head.and_then(|head| head.content),
        None => None,
    };
    let first_id = archived.as_ref().map_or(1, |content| content.first_id);
    let mut ids = stored_nodes(cluster).await;
    ids.retain(|id| *id >= first_id);
    let mut identity = archived.as_ref().map(|content| content.cluster);
    let mut newest: Option<(u64, Vec<NodeId>)> = None;
    // Without a head, the archive's rows still name the cluster.
    for &node in ids.iter().chain(
        archive
            .as_ref()
            .filter(|_| archived.is_none())
            .map(|_| &ARCHIVE),
    ) {
        let tables = disk::read_tables(cluster, node).await?;
        // This build can't read the identity in such rows, and a new one would make them foreign.
        tables.check_versions().map_err(|_| DiskError::Newer)?;
        let first = tables.records.first();
        let Some(record) = first.and_then(|(_, it)| Record::decode(it).ok()) else {
            continue;
        };
        if is_foreign(&tables, *identity.get_or_insert(record.cluster)) {
            // These are from before all nodes were replaced.
            if archived.is_some() || node == ARCHIVE {
                continue;
            }
            return Err(RegistryError::Foreign { node });
        }
        // A damaged node will say so itself.
        if let Ok(recovered) = replay(record.cluster, node, &tables)
            && newest
                .as_ref()
                .is_none_or(|it| it.0 < recovered.hard_state.commit)
        {
            newest = Some((recovered.hard_state.commit, members_of(&recovered)));
        }
    }
    let Some(identity) = identity else {
        return Ok(None);
    };
    let mut members = archived.map_or_else(|| ids.clone(), |content| content.voters);
    let mut record = ClusterRecord::new(identity, 0, false);
    record.archive = archive.map(|_| ArchiveRecord::new(first_id));
    if let Some((index, known)) = newest.filter(|(_, known)| !known.is_empty()) {
        members = known;
        for id in ids.iter().filter(|id| !members.contains(id)) {
            ClusterRecord::put_on(&mut record.removed, *id);
            record.removals.insert(*id, index);
        }
    }
    members.sort_unstable();
    record.next_id = ids.iter().chain(&members).max().map_or(1, |id| id + 1);
    record.members = members;
    record.complete = true;
    Ok(Some(record))
}

/// The members according to everything that a node knows to be committed.
fn members_of(recovered: &Recovered) -> Vec<NodeId> {
    let mut members = recovered.membership.members();
    let committed = recovered.applied + 1..=recovered.hard_state.commit;
    let entries = recovered.entries.iter();
    for entry in entries.filter(|it| committed.contains(&it.index)) {
        for change in decode_changes(&entry.context).unwrap_or_default() {
            match change {
                MemberChange::AddVoter(id) | MemberChange::AddLearner(id) => {
                    ClusterRecord::put_on(&mut members, id);
                }
                MemberChange::Remove(id) => members.retain(|it| *it != id),
            }
        }
    }
    members
}

/// Lets new nodes take the place of a cluster's old ones, with the pairs of a backup or with none. The
/// cluster gets its own identity. What the old nodes have stored stays until they are wiped: they count as
/// removed.
///
/// If this is interrupted, nothing has changed: the new nodes have ids of their own, and the record changes
/// in one transaction.
///
/// # Errors
/// `Replaced` if the cluster no longer has this `identity`, or its record changes meanwhile; storage or lock errors.
pub async fn replace_all(
    cluster: &str,
    identity: u64,
    nodes: u64,
    backup: Option<&Snapshot>,
) -> Result<ClusterRecord, RegistryError> {
    let _held = lock::acquire(&lock_name(cluster), Mode::Wait).await?;
    let registry = Registry::open(cluster).await?;
    let before = registry.read_unless_replaced(identity).await?;
    let stored = stored_nodes(cluster).await;
    let old = before.clone().unwrap_or_default();
    let first = stored.iter().map(|id| id + 1).max();
    let first = first.unwrap_or(1).max(old.next_id).max(1);
    let mut new = ClusterRecord::new(random()?, 0, false);
    new.members = (first..first + nodes).collect();
    new.next_id = first + nodes;
    new.complete = true;
    new.durability = old.durability;
    for id in stored.into_iter().chain(old.members).chain(old.removed) {
        if disk::is_empty(cluster, id).await != Ok(true) {
            ClusterRecord::put_on(&mut new.removed, id);
        }
        // The new log begins after that.
        new.removals.insert(id, 0);
    }
    let membership = Membership::of_voters(new.members.clone());
    for &node in &new.members {
        let batch = match backup {
            Some(backup) => found(new.identity, node, membership.clone(), backup),
            None => bootstrap(new.identity, node, membership.clone()),
        };
        first_batch(cluster, &new, node, &batch).await?;
    }
    if old.archive.is_some() || ArchiveDisk::existing(cluster).await?.is_some() {
        ArchiveDisk::new(cluster).delete_head().await?;
        new.archive = Some(ArchiveRecord::new(1));
    }
    let replace = |record: &mut Option<ClusterRecord>| match *record == before {
        true => Ok(record.insert(new).clone()),
        false => Err(RegistryError::Replaced),
    };
    registry.change(replace).await
}
