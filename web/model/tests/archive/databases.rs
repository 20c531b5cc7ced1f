//! The cluster's record, the nodes' disks and the archive, in memory.

use std::cell::{RefCell, RefMut};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::task::Poll;

use model::archive::{Head, Owner, Request, Response, Storage, is_damaged};
use model::cluster::state::ClusterRecord;
use model::{ApiError, Code};
use tabraft::wal::{Snapshot, Tables, WriteBatch};

use crate::Bug;

#[derive(Default)]
pub struct Databases {
    pub record: ClusterRecord,
    pub disks: BTreeMap<u64, Tables>,
    pub owner: Owner,
    pub archive: Tables,
    pub now_ms: u64,
    /// Whether the archive has no room for a second snapshot.
    pub is_nearly_full: bool,
    pub bug: Option<Bug>,
}

impl Databases {
    pub fn transact(&mut self, request: &Request) -> Result<Response, ApiError> {
        if self.owner.is_broken {
            return Err(ApiError::new(Code::ArchiveFailed, ""));
        }
        if let Request::Swap(swap) = request
            && swap.expected == self.owner.head
        {
            let has_snapshot = swap
                .batch
                .as_ref()
                .is_some_and(|batch| batch.snapshot.is_some());
            if self.is_nearly_full && has_snapshot {
                return Err(ApiError::new(Code::StorageFull, ""));
            }
            self.owner.apply(swap);
            if let Some(batch) = &swap.batch {
                if has_snapshot {
                    self.archive = Tables::default();
                }
                self.archive.write(batch);
            }
        }
        match request {
            Request::Verify if is_damaged(self.owner.head.as_ref(), &self.archive) => {
                self.owner.damaged = self.owner.head.clone()
            }
            Request::Verify => self.owner.verified_ms = self.now_ms as f64,
            _ => {}
        }
        Ok(self.owner.response(self.now_ms as f64))
    }

    pub fn last_index(&self) -> Option<u64> {
        Some(self.owner.head.as_ref()?.content.as_ref()?.last_index)
    }

    pub fn is_complete(&self) -> bool {
        self.last_index().is_some() && !is_damaged(self.owner.head.as_ref(), &self.archive)
    }
}

#[derive(Clone)]
pub struct Shared(pub Rc<RefCell<Databases>>);

impl Shared {
    /// Anything can happen before a transaction.
    async fn turn(&self) -> RefMut<'_, Databases> {
        let mut poll = Poll::Pending;
        std::future::poll_fn(|_| std::mem::replace(&mut poll, Poll::Ready(()))).await;
        self.0.borrow_mut()
    }
}

impl Storage for Shared {
    async fn change_record<T>(
        &self,
        change: impl FnOnce(&mut ClusterRecord) -> Result<T, ApiError>,
    ) -> Result<T, ApiError> {
        change(&mut self.turn().await.record)
    }

    async fn transact(&self, request: &Request) -> Result<Response, ApiError> {
        self.turn().await.transact(request)
    }

    async fn read(&self) -> Result<(Option<Head>, Tables), ApiError> {
        let mut databases = self.turn().await;
        Ok((
            databases.transact(&Request::ReadHead)?.head,
            databases.archive.clone(),
        ))
    }

    async fn write_disk(&self, node: u64, mut batch: WriteBatch) -> Result<(), ApiError> {
        let mut databases = self.turn().await;
        if let (Some(Bug::DropsSessions), Some((_, bytes))) = (databases.bug, &mut batch.snapshot) {
            let snapshot = Snapshot::decode(bytes).unwrap();
            *bytes = Snapshot {
                store: snapshot.store.without_sessions(),
                ..snapshot
            }
            .encode();
        }
        databases.disks.entry(node).or_default().write(&batch);
        Ok(())
    }
}
