//! Makes new nodes from the archive. They get new ids, and keep the cluster's identity, indices and sessions.
//!
//! No transaction spans databases, and a tab can end at any moment. So only the last step lets the new nodes run, and
//! another restore can begin at any time before it. That takes new ids, and the earlier one can no longer finish.

use tabraft::wal::{self, Recovered, Snapshot, Tables, WriteBatch, snapshot};
use tabraft::wire::{ClusterId, EntryKind, LogEntry, Membership, NodeId};

use super::rows::Batches;
use super::{
    ARCHIVE, ArchiveState, Content, Head, Request, Response, RestoreStatus, RestoreStep, is_damaged,
};
use crate::cluster::state::{ArchiveRecord, ClusterRecord};
use crate::recording::preview::Preview;
use crate::{ApiError, Code};

/// The databases of a cluster. Each call is one transaction.
#[expect(async_fn_in_trait, reason = "pages and tests have one thread")]
pub trait Storage {
    async fn change_record<T>(
        &self,
        change: impl FnOnce(&mut ClusterRecord) -> Result<T, ApiError>,
    ) -> Result<T, ApiError>;
    async fn transact(&self, request: &Request) -> Result<Response, ApiError>;
    async fn read(&self) -> Result<(Option<Head>, Tables), ApiError>;
    async fn write_disk(&self, node: NodeId, batch: WriteBatch) -> Result<(), ApiError>;
}

#[derive(Clone, Copy, Debug)]
pub struct Plan {
    /// These two name the nodes to replace, as the caller has found them in the record.
    pub cluster: ClusterId,
    pub first_id: NodeId,

    /// The highest term that the caller has seen. No term should have two leaders.
    pub term: u64,
}

pub struct Restore {
    plan: Plan,
    archived: Recovered,
    /// As the head had them. After an interrupted restore, those never ran.
    old_voters: Vec<NodeId>,
    pub status: RestoreStatus,
}

impl Restore {
    /// Shuts the old nodes out, and then reads the archive.
    ///
    /// # Errors
    /// `ARCHIVE_LOST` unless the archive is complete; `CONFLICT` if another restore has overtaken this one.
    pub async fn begin(storage: &impl Storage, mut plan: Plan) -> Result<Self, ApiError> {
        let mut head = storage.transact(&Request::ReadHead).await?.head;
        let old_voters = complete(plan, head.as_ref())?.1.voters.clone();
        let voters = old_voters.len() as u64;
        let first_id = storage
            .change_record(|record| reserve_ids(plan, voters, record))
            .await?;
        let nodes = Vec::from_iter(first_id..first_id + voters);
        // An old node may still append in between.
        while let (old, content) = complete(plan, head.as_ref())?
            && content.first_id < first_id
        {
            let swap = old.shut_out(content, first_id, voters);
            head = storage.transact(&Request::Swap(Box::new(swap))).await?.head;
        }
        let (head, tables) = storage.read().await?;
        let (_, content) = complete(plan, head.as_ref())?;
        if content.first_id != first_id {
            return Err(overtaken());
        }
        let archived = wal::replay(plan.cluster, ARCHIVE, &tables)
            .ok()
            .filter(|_| !is_damaged(head.as_ref(), &tables));
        let archived = archived.ok_or_else(|| ArchiveState::Damaged.error())?;
        plan.term = plan.term.max(content.term);
        let status = RestoreStatus {
            step: RestoreStep::ShutOut,
            nodes,
            index: 0,
            data: Preview::default(),
        };
        Ok(Self {
            plan,
            archived,
            old_voters,
            status,
        })
    }

    /// Takes the next step. After [`RestoreStep::Start`], the caller starts the nodes and deletes the old disks.
    pub async fn advance(mut self, storage: &impl Storage) -> Result<Self, ApiError> {
        match self.status.step {
            RestoreStep::ShutOut => self.load_snapshot(storage).await?,
            RestoreStep::Snapshot => self.apply_wal(storage).await?,
            RestoreStep::Wal => {
                storage.change_record(|record| self.switch(record)).await?;
                self.status.step = RestoreStep::Start;
            }
            RestoreStep::Start => {}
        }
        Ok(self)
    }

    async fn load_snapshot(&mut self, storage: &impl Storage) -> Result<(), ApiError> {
        let (at, store) = (self.archived.snapshot, &self.archived.store);
        let bytes = snapshot::encode(
            self.plan.cluster,
            at,
            Membership::of_voters(self.status.nodes.clone()),
            store,
        );
        for &node in &self.status.nodes {
            storage
                .write_disk(node, self.batches(node).snapshot(at, bytes.clone()))
                .await?;
        }
        (self.status.step, self.status.index, self.status.data) =
            (RestoreStep::Snapshot, at.0, Preview::new(store));
        Ok(())
    }

    async fn apply_wal(&mut self, storage: &impl Storage) -> Result<(), ApiError> {
        // Changes of the old members become empty entries.
        for entry in self
            .archived
            .entries
            .iter_mut()
            .filter(|entry| entry.kind != EntryKind::Normal)
        {
            *entry = LogEntry {
                kind: EntryKind::Normal,
                data: Default::default(),
                context: Default::default(),
                ..*entry
            };
        }
        for &node in &self.status.nodes {
            storage
                .write_disk(
                    node,
                    self.batches(node)
                        .replace_first(self.archived.snapshot, self.archived.entries.clone()),
                )
                .await?;
        }
        let store = std::mem::take(&mut self.archived.store);
        let Snapshot { index, store, .. } = Recovered {
            store,
            ..self.archived.clone()
        }
        .committed();
        (self.status.step, self.status.index, self.status.data) =
            (RestoreStep::Wal, index, Preview::new(&store));
        Ok(())
    }

    /// Even the first has the last commit index, so a disk that lacks the entries counts as damaged.
    fn batches(&self, node: NodeId) -> Batches {
        Batches {
            cluster: self.plan.cluster,
            node,
            term: self.plan.term,
            commit: self.archived.hard_state.commit,
        }
    }

    fn switch(&self, record: &mut ClusterRecord) -> Result<(), ApiError> {
        let reserved = expected(self.plan, record)?.restoring_id;
        let first_id = reserved
            .filter(|id| self.status.nodes.first() == Some(id))
            .ok_or_else(overtaken)?;
        // Voters get a successor before learners do.
        let mut old = record.members.clone();
        old.sort_by_key(|id| !self.old_voters.contains(id));
        *record = ClusterRecord {
            successors: record.successors_after(&old, &self.status.nodes),
            identity: record.identity,
            members: self.status.nodes.clone(),
            next_id: record.next_id,
            complete: true,
            archive: Some(ArchiveRecord::new(first_id)),
            ..ClusterRecord::default()
        };
        Ok(())
    }
}

/// Returns the first of the new ids. From now on, no tab starts an old node.
fn reserve_ids(plan: Plan, count: u64, record: &mut ClusterRecord) -> Result<NodeId, ApiError> {
    let first_id = record.next_id;
    expected(plan, record)?.restoring_id = Some(first_id);
    record.next_id += count;
    record.stopped.clone_from(&record.members);
    Ok(first_id)
}

fn expected(plan: Plan, record: &mut ClusterRecord) -> Result<&mut ArchiveRecord, ApiError> {
    record
        .archive
        .as_mut()
        .filter(|archive| (record.identity, archive.first_id) == (plan.cluster, plan.first_id))
        .ok_or_else(overtaken)
}

fn complete(plan: Plan, head: Option<&Head>) -> Result<(&Head, &Content), ApiError> {
    let head = head.ok_or_else(|| ArchiveState::Empty.error())?;
    let content = head
        .content
        .as_ref()
        .filter(|content| content.cluster == plan.cluster);
    Ok((
        head,
        content.ok_or_else(|| ArchiveState::Incomplete.error())?,
    ))
}

fn overtaken() -> ApiError {
    ApiError::new(
        Code::Conflict,
        "Another tab has begun to replace these nodes.",
    )
}
