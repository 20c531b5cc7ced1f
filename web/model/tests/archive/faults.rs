//! What goes wrong, and the tabs that restart nodes and restore the cluster.

use std::pin::Pin;
use std::task::{Context, Poll, Waker};

use model::archive::{Plan, Restore, RestoreStep};
use model::{ApiError, Code};

use crate::world::{CLUSTER, Event, FAULTS_MS, World};

pub type Restoring = Pin<Box<dyn Future<Output = Result<Restore, ApiError>>>>;

impl World {
    pub fn inject_fault(&mut self) {
        if self.is_restoring() {
            self.count("fault during a restore");
        }
        // These include the disks that a restore is writing.
        let disks = Vec::from_iter(self.databases().disks.keys().copied());
        let any = self.random.choice(&disks).copied().unwrap_or(0);
        let id = self.leader().filter(|_| self.random.bool()).unwrap_or(any);
        let until_ms = self.now_ms + self.random.u64(..3_000);
        match self.random.u8(..22) {
            0..3 => _ = self.hosts.remove(&id),
            3..6 => self.lose_disk(id),
            6..8 => disks.into_iter().for_each(|id| self.lose_disk(id)),
            // A frozen tab's node outlives the restore.
            8..10 => {
                self.freeze(id, until_ms);
                disks
                    .into_iter()
                    .filter(|other| *other != id)
                    .for_each(|id| self.lose_disk(id));
            }
            10 => self.freeze(id, until_ms),
            11..14 => self.cut = (id, until_ms),
            14..16 => self.databases().owner.is_broken = true,
            16 | 20.. => self.begin_addition(),
            // Otherwise most runs would soon end with a loss.
            _ if self.needs_restore() && self.random.u8(..4) > 0 => {}
            kind => self.hit_archive(kind == 17),
        }
        let longest_ms = if self.random.u8(..4) == 0 { 200 } else { 2_000 };
        let after_ms = self.random.u64(..longest_ms);
        if self.now_ms + after_ms < FAULTS_MS {
            self.schedule(after_ms, Event::Fault);
        }
    }

    fn freeze(&mut self, id: u64, until_ms: u64) {
        self.hosts
            .entry(id)
            .and_modify(|host| host.frozen_until_ms = until_ms);
    }

    fn lose_disk(&mut self, id: u64) {
        self.hosts.remove(&id);
        self.databases().disks.remove(&id);
    }

    pub fn hit_archive(&mut self, only_one_row: bool) {
        self.is_archive_hit = true;
        let databases = &mut *self.shared.0.borrow_mut();
        if !only_one_row {
            return (databases.owner.head, databases.archive) = Default::default();
        }
        let rows = if self.random.bool() {
            &mut databases.archive.records
        } else {
            &mut databases.archive.snapshots
        };
        match self.random.choice(0..rows.len()) {
            Some(at) if self.random.bool() => rows[at].1[20] = rows[at].1[20].wrapping_add(1),
            _ => _ = rows.pop(),
        }
    }

    pub fn needs_restore(&self) -> bool {
        let databases = self.databases();
        let members = &databases.record.members;
        // The record doesn't say which of the added nodes vote.
        let needed = if self.has_grown {
            members.len()
        } else {
            members.len() / 2 + 1
        };
        databases.record.restoring_id().is_some()
            || members
                .iter()
                .filter(|id| databases.disks.contains_key(id))
                .count()
                < needed
    }

    /// Several tabs do this, without any lock. They don't end the old nodes.
    pub fn repair(&mut self) {
        if self.random.u8(..10) == 0 {
            self.databases().owner.is_broken = false;
        }
        let record = self.databases().record.clone();
        for id in record.to_run() {
            if !self.hosts.contains_key(&id) && self.random.bool() {
                self.start(id);
            }
        }
        if self.needs_restore() && self.random.u8(..if self.is_restoring() { 8 } else { 2 }) == 0 {
            let storage = self.shared.clone();
            let plan = Plan {
                cluster: CLUSTER,
                first_id: record.archive.unwrap().first_id,

                term: self.highest_term * self.random.u64(..2),
            };
            self.schedule_soon(Event::Restore(Box::pin(async move {
                let mut restore = Restore::begin(&storage, plan).await?;
                while restore.status.step != RestoreStep::Start {
                    restore = restore.advance(&storage).await?;
                }
                Ok(restore)
            })));
        }
    }

    /// Lets a restore make one transaction.
    pub fn advance_restore(&mut self, mut restoring: Restoring) {
        match restoring
            .as_mut()
            .poll(&mut Context::from_waker(Waker::noop()))
        {
            Poll::Pending if self.random.u8(..40) == 0 => self.count("restore interrupted"),
            Poll::Pending => self.schedule_soon(Event::Restore(restoring)),
            Poll::Ready(Ok(Restore { status, .. })) => {
                self.clients.log.split_off(&(status.index + 1));
                self.databases()
                    .disks
                    .retain(|id, _| *id >= status.nodes[0]);
                self.counts.remove("loss reported");
                self.has_grown = false;
                self.count("restored");
            }
            Poll::Ready(Err(error)) => match error.code {
                Code::Conflict => self.count("restore overtaken"),
                Code::ArchiveFailed => self.count("restore waited for the archive"),
                Code::ArchiveLost if self.is_archive_hit => {
                    if self.needs_restore() {
                        self.counts.insert("loss reported", 1);
                    }
                }
                _ => self.fail(format!("restore: {}", error.message)),
            },
        }
    }
}
