//! Finds the data that is left after half of the voters or more have lost theirs, and continues with it.

use tabraft::wal::{Reach, Remains};

use super::Control;
use super::snapshots::TIMEOUT_MS;
use crate::page::reload;
use browser::deadline::Deadline;
use model::archive::ARCHIVE;
use model::tab::{Command, Finding};
use model::{ApiError, Code, Continued, DiskData, NodeStatus, Rest, State};
use storage::registry;

/// The disks from which anything can be read. Both lists have the same order.
#[derive(Default)]
pub(super) struct Readable {
    disks: Vec<DiskData>,
    reaches: Vec<Reach>,
}

impl Readable {
    fn add(&mut self, node: u64, remains: Remains) {
        self.reaches.push(remains.reach());
        let is_cut = remains.is_cut;
        let state = remains.whole();
        self.disks.push(DiskData {
            node,
            index: state.index,
            keys: state.store.len() as u64,
            is_cut,
        });
    }
}

impl Control {
    /// Reads all disks, and says what [`Self::continue_with_rest`] would keep.
    ///
    /// # Errors
    /// `NOT_LOST`: enough nodes have their data to continue without this. `UNREADABLE_CLUSTER`; storage errors.
    pub async fn rest(&self) -> Result<Rest, ApiError> {
        let page = self.peers.page;
        page.check_offered(page.capabilities.disks, "Replacing all nodes")?;
        self.peers.refresh().await?;
        let mut readable = self.read_disks().await?;
        self.check_majority_lost()?;
        if self.archive.has_lost_data().await? {
            match self.snapshots.remains(ARCHIVE).await {
                Ok(remains) => readable.add(ARCHIVE, remains),
                Err(error) if has_no_data(&error) => {}
                Err(error) => return Err(error),
            }
        }
        let best = Reach::best(&readable.reaches);
        Ok(Rest {
            best: best.and_then(|position| readable.disks.get(position).copied()),
            disks: readable.disks,
        })
    }

    /// Replaces all nodes by new ones, with the data of the best disk, or with none. It doesn't merge disks.
    ///
    /// # Errors
    /// Those of [`Self::rest`], and `BUSY`.
    pub(super) async fn continue_with_rest(&'static self) -> Result<Continued, ApiError> {
        let cluster = &self.peers.page.name;
        let from = self.rest().await?.best;
        let state = match from {
            Some(disk) => Some(self.snapshots.remains(disk.node).await?.whole()),
            None => None,
        };
        let (identity, voters) = self.identity_and_size().await?;
        let replace = async {
            let record = registry::replace_all(cluster, identity, voters, state.as_ref()).await?;
            self.counter
                .carry_over(record.identity, state.is_some())
                .await?;
            Ok(record)
        };
        let record = self.replace_all(replace).await?;
        if let Some(disk) = from {
            let notice = format!(
                "New nodes continue with {}, as of index {}. Any writes that it lacks are lost.",
                DiskData::name_of(disk.node),
                disk.index
            );
            reload::remember_notice(cluster, &notice);
        }
        Ok(Continued {
            from,
            nodes: record.members,
        })
    }

    pub(super) fn check_majority_lost(&self) -> Result<(), ApiError> {
        let why = "A majority of the nodes still have their data. Restart them instead.";
        self.archive
            .is_needed()
            .then_some(())
            .ok_or_else(|| ApiError::new(Code::NotLost, why))
    }

    /// Reads the members' disks, unless the cluster works. On the way, this learns of lost disks that no node has reported yet.
    pub(super) async fn read_disks(&self) -> Result<Readable, ApiError> {
        let mut readable = Readable::default();
        if self.peers.state().check_quorum("").is_ok() && !self.archive.is_needed() {
            return Ok(readable);
        }
        for node in self.status().nodes.into_iter().filter(|node| node.member) {
            let problem = match self.remains_of(&node).await {
                Ok(remains) => {
                    let damage = remains.damage.as_ref();
                    let problem = damage.map(|damage| ApiError::unreadable_disk(node.id, damage));
                    readable.add(node.id, remains);
                    problem
                }
                Err(error) if has_no_data(&error) => Some(error),
                Err(error) => return Err(error),
            };
            let finding = match problem {
                _ if node.is_hosted() || node.has_lost_its_disk() => continue,
                None => continue,
                Some(error) if error.code == Code::Damaged => Finding::Failure(node.id, error),
                Some(_) => Finding::Empty(node.id),
            };
            self.peers.ask(Command::Learn(finding)).await?;
        }
        Ok(readable)
    }

    /// A running node still has in memory what the damage on its disk hides, so it takes a snapshot first.
    async fn remains_of(&self, node: &NodeStatus) -> Result<Remains, ApiError> {
        let remains = self.snapshots.remains(node.id).await;
        let is_whole = remains.as_ref().is_ok_and(|remains| !remains.is_cut);
        if is_whole || node.state != State::Running {
            return remains;
        }
        let deadline = Deadline::after(TIMEOUT_MS);
        match self.snapshots.take_by(node.id, deadline).await {
            Ok(_) => self.snapshots.remains(node.id).await,
            Err(_) => remains,
        }
    }
}

fn has_no_data(error: &ApiError) -> bool {
    matches!(error.code, Code::Damaged | Code::NothingStored)
}
