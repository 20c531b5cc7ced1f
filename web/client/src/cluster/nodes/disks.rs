//! Makes disks slow, full or faulty, and damages and wipes them.

use super::Nodes;
use browser::lock::{self, Mode};
use model::event::Occurrence;
use model::names;
use model::protocol::{NodeCommand, Word};
use model::{ApiError, Code, DiskFault, Place, Stored};
use storage::{disk, registry};

impl Nodes {
    /// Makes a running node's disk slow, full or faulty. `DiskFault::default()` makes it work again.
    ///
    /// # Errors
    /// `NOT_RUNNING`.
    pub async fn disk(&self, id: u64, fault: DiskFault) -> Result<(), ApiError> {
        self.command(id, NodeCommand::Disk(fault)).await?;
        self.report(id, Occurrence::Disk(fault));
        Ok(())
    }

    /// Deletes all data of a node that isn't running. A member that forgot its vote can't come back under
    /// its id. A removed node is no longer listed.
    ///
    /// # Errors
    /// `ALREADY_RUNNING`, or why the disk couldn't be emptied.
    pub async fn wipe(&self, id: u64) -> Result<(), ApiError> {
        if let Some(wiped) = self.kind().delegate("wipe", id) {
            return wiped.await;
        }
        self.check_offered(self.kind().has_disk(id), "Wiping a disk")?;
        let joined = self.joined().await?;
        self.check_listed(id)?;
        self.look_at_locks().await;
        if self.0.view.borrow().is_running(id) {
            return Err(still_running(id));
        }
        let is_member = self.0.view.borrow().members().contains(&id);
        if !is_member {
            self.confirm_removal(id).await;
        }
        let cluster = self.name();
        let name = names::node_lock(cluster, id);
        let held = lock::acquire(&name, Mode::IfAvailable).await;
        let held = held.map_err(registry::RegistryError::from)?;
        let held = held.ok_or_else(|| still_running(id))?;
        disk::wipe(cluster, id).await?;
        held.release();
        registry::forget(cluster, id).await?;
        joined.tabs.say(Word::Wiped { node: id });
        self.0.view.borrow_mut().forget_status(id);
        self.tell_record().await;
        self.report(id, Occurrence::Wiped { is_member });
        Ok(())
    }

    /// Flips one bit in a node's stored data.
    ///
    /// # Errors
    /// `NOTHING_STORED`, or why the data couldn't be read or written.
    pub async fn corrupt(&self, id: u64, what: Stored, at: Place) -> Result<(), ApiError> {
        self.check_offered(self.kind().has_disk(id), "Damaging a disk")?;
        self.joined().await?;
        self.check_listed(id)?;
        let found = disk::corrupt(self.name(), id, what, at).await?;
        self.report(id, Occurrence::Corrupted { what, at: found });
        Ok(())
    }
}

fn still_running(id: u64) -> ApiError {
    ApiError::new(
        Code::AlreadyRunning,
        format!("Node {id} is running. Stop it before you wipe its disk."),
    )
}
