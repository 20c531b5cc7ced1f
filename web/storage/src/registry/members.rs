//! Assigns ids to new nodes, and takes them back from removed ones.
//!
//! # Why an id that forgot its vote never comes back
//!
//! A node that lost its disk might vote again in a term in which it has already voted, or be counted for
//! entries that it no longer has. So each id moves in one direction only: from no list to `joining`,
//! `members`, `removed`, and from there to `joining` again.
//!
//! 1. [`reserve`] puts an id on `joining` if it was never used, or if a committed change has removed it. In
//!    the second case, its disk is emptied first.
//! 2. [`prepare_joiner`] writes the first batch into the empty disk of an id on `joining`, and moves the id
//!    to `members`. It never empties a disk, and it writes nothing to the empty disk of an id on `members`:
//!    that member has forgotten its vote.
//! 3. [`mark_removed`] moves the id to `removed` after the change was committed.
//!
//! From the second step until its addition is known to be committed ([`mark_joined`]), an id is also on
//! `unconfirmed`. The addition may never be committed, and then the node needn't run.
//!
//! If a tab ends between two steps, the id stays on its list. Reserving or preparing it again does what is
//! still missing.
//!
//! Two tabs may do this at once, even if a lock fails. A tab that is about to empty or initialize a disk
//! opens it first, which raises its epoch, and then reads the record. If another tab has moved the id on in
//! the meantime, the record shows it. If another tab does so later, it opens the disk to initialize or host
//! it. That raises the epoch again, and the first tab's write fails.
//!
//! A tab may be frozen between a committed removal and [`mark_removed`], while others reserve the id again
//! and make it a member. So each removal is identified by its log index and counts only once.
//!
//! # Why a removed id can be used for a new node
//!
//! The old node's disk is emptied, and its host fenced, before the new one's addition is proposed. So a
//! candidate that counts a vote of the old node has campaigned without the addition in its log, and in a
//! term no later than the addition's. This is because its voters and the members that committed the addition
//! are both majorities, so they have a member in common. That member voted first and appended the addition
//! afterwards; otherwise it would have refused to vote for that log. The new node grants no vote until it
//! has a leader's snapshot that lists it as a member. From then on, it votes only for logs that contain the
//! addition, and a candidate with an entry of some term campaigns in a later one. So the two nodes never
//! vote in the same term.

use tabraft::wal;
use tabraft::wire::{ClusterId, NodeId};

use super::record::{self, ClusterRecord};
use super::{ID_MAX, RegistryError, is_foreign};
use crate::disk::{self, Durability, Opened};
use browser::lock::{self, Held, Mode};
use model::protocol::names;

/// Assigns an id to a new node: the wanted one, or one that was never used. An id that was reserved before
/// can be reserved again if its node has promised nothing yet.
///
/// # Errors
/// `IdUsed`, `BadId`; `Running` if the wanted id belongs to a removed node that is still running;
/// `NoSuchCluster`, `IncompleteRestore`; storage or lock errors.
pub async fn reserve(cluster: &str, wanted: Option<NodeId>) -> Result<NodeId, RegistryError> {
    let Some(id) = wanted else {
        let take_next = |record: &mut ClusterRecord| {
            let id = record.next_id;
            join(record, id)
        };
        return record::change(cluster, take_next).await;
    };
    let found = record::read(cluster).await?;
    if found.members.contains(&id) {
        let tables = disk::read_tables(cluster, id).await?;
        let is_untouched = wal::is_untouched(&tables);
        return is_untouched
            .then_some(id)
            .ok_or(RegistryError::IdUsed { node: id });
    }
    let removal = found.removals.get(&id).copied();
    if removal.is_some() && !found.joining.contains(&id) {
        empty_removed(cluster, id, removal).await?;
    }
    let take = |record: &mut ClusterRecord| {
        // Check that no other tab has moved the id on meanwhile.
        if record.members.contains(&id) || record.removals.get(&id).copied() != removal {
            return Err(RegistryError::IdUsed { node: id });
        }
        join(record, id)
    };
    record::change(cluster, take).await
}

fn join(record: &mut ClusterRecord, id: NodeId) -> Result<NodeId, RegistryError> {
    if !(1..=ID_MAX).contains(&id) {
        return Err(RegistryError::BadId { node: id });
    }
    if record.is_replaced(id) {
        return Err(RegistryError::IdReplaced { node: id });
    }
    if record.restoring_id().is_some() {
        return Err(RegistryError::Replaced);
    }
    record.take_off(id);
    ClusterRecord::put_on(&mut record.joining, id);
    Ok(id)
}

async fn empty_removed(
    cluster: &str,
    id: NodeId,
    removal: Option<u64>,
) -> Result<(), RegistryError> {
    let (opened, record, _held) = take_over(cluster, id).await?;
    let goes_on = record.members.contains(&id) || record.joining.contains(&id);
    if goes_on || record.removals.get(&id).copied() != removal {
        return Err(RegistryError::IdUsed { node: id });
    }
    if !opened.tables.is_empty() {
        opened.disk.clear().await?;
    }
    Ok(())
}

/// Writes the first batch of a joining node, whose id was reserved. Can be repeated as long as the node
/// has promised nothing.
///
/// # Errors
/// `IdUsed` if the id wasn't reserved, if its disk holds more than the first batch, or if a member has lost
/// its disk; `Running`; `Foreign`; `NoSuchCluster`, also if the name now belongs to another cluster; storage
/// or lock errors.
pub async fn prepare_joiner(
    cluster: &str,
    identity: ClusterId,
    id: NodeId,
) -> Result<(), RegistryError> {
    let is_ours = |record: &ClusterRecord| match record.identity == identity {
        true => Ok(record.joining.contains(&id)),
        false => Err(RegistryError::NoSuchCluster),
    };
    let found = record::read(cluster).await?;
    if !is_ours(&found)? && !found.members.contains(&id) {
        return Err(RegistryError::IdUsed { node: id });
    }
    let (opened, record, _held) = take_over(cluster, id).await?;
    let is_joining = is_ours(&record)?;
    if opened.tables.is_empty() && is_joining {
        opened.disk.write(&wal::join(identity, id)).await?;
    } else if is_foreign(&opened.tables, identity) {
        return Err(RegistryError::Foreign { node: id });
    } else if !wal::is_untouched(&opened.tables) {
        return Err(RegistryError::IdUsed { node: id });
    }
    let admit = |record: &mut ClusterRecord| {
        if is_ours(record)? {
            record.take_off(id);
            ClusterRecord::put_on(&mut record.members, id);
            ClusterRecord::put_on(&mut record.unconfirmed, id);
        }
        Ok(())
    };
    record::change(cluster, admit).await
}

/// Makes a reserved id a member of a simulated cluster, whose disks aren't stored here.
///
/// # Errors
/// None, in practice.
pub async fn admit(cluster: &str, id: NodeId) -> Result<(), RegistryError> {
    let admit = |record: &mut ClusterRecord| {
        record.take_off(id);
        ClusterRecord::put_on(&mut record.members, id);
        ClusterRecord::put_on(&mut record.unconfirmed, id);
        Ok(())
    };
    record::change(cluster, admit).await
}

/// Records that the addition of a node was committed.
///
/// # Errors
/// As [`reserve`].
pub async fn mark_joined(cluster: &str, id: NodeId) -> Result<(), RegistryError> {
    let mark = |record: &mut ClusterRecord| {
        record.unconfirmed.retain(|unconfirmed| *unconfirmed != id);
        Ok(())
    };
    record::change(cluster, mark).await
}

/// Takes the node's lock, opens its disk, which fences all others, and then reads the record.
async fn take_over(
    cluster: &str,
    id: NodeId,
) -> Result<(Opened, ClusterRecord, Held), RegistryError> {
    let held = lock::acquire(&names::node_lock(cluster, id), Mode::IfAvailable).await?;
    let held = held.ok_or(RegistryError::Running { node: id })?;
    let opened = disk::open(cluster, id, Durability::Strict).await?;
    let record = record::read(cluster).await?;
    Ok((opened, record, held))
}

/// Records that a node was removed. Call this only when the change that removed it was acknowledged as
/// committed, at `index` of the log. A removal that was already recorded isn't recorded again, even if the id
/// has been reused since.
///
/// # Errors
/// As [`reserve`].
pub async fn mark_removed(cluster: &str, id: NodeId, index: u64) -> Result<(), RegistryError> {
    let mark = |record: &mut ClusterRecord| {
        if !(1..=ID_MAX).contains(&id) {
            return Err(RegistryError::BadId { node: id });
        }
        if !record.is_replaced(id) && record.removals.get(&id).is_none_or(|noted| *noted < index) {
            record.take_off(id);
            ClusterRecord::put_on(&mut record.removed, id);
            record.removals.insert(id, index);
        }
        Ok(())
    };
    record::change(cluster, mark).await
}

/// Records whether a member was stopped on purpose. Does nothing for ids that aren't members.
///
/// # Errors
/// As [`reserve`].
pub async fn mark_stopped(
    cluster: &str,
    id: NodeId,
    is_stopped: bool,
) -> Result<(), RegistryError> {
    let mark = |record: &mut ClusterRecord| {
        record.stopped.retain(|stopped| *stopped != id);
        if is_stopped && record.members.contains(&id) {
            ClusterRecord::put_on(&mut record.stopped, id);
        }
        Ok(())
    };
    record::change(cluster, mark).await
}

/// Takes a wiped node off the list of removed ones. Does nothing for other ids.
///
/// # Errors
/// As [`reserve`].
pub async fn forget(cluster: &str, id: NodeId) -> Result<(), RegistryError> {
    let forget = |record: &mut ClusterRecord| {
        record.removed.retain(|removed| *removed != id);
        Ok(())
    };
    record::change(cluster, forget).await
}
