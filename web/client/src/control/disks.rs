//! Makes disks slow, full or faulty, and damages them.

use super::nodes::Nodes;
use super::peers::Peers;
use crate::tabs::CALL_TIMEOUT_MS;
use model::event::Occurrence;
use model::protocol::NodeCommand;
use model::{ApiError, DiskFault, Place, Stored};
use storage::disk;

#[derive(Clone, Copy)]
pub struct Disks {
    pub(super) peers: &'static Peers,
    pub(super) nodes: &'static Nodes,
}

impl Disks {
    /// Sets the faults of a running node's disk. `DiskFault::default()` makes it work again.
    pub async fn set_fault(self, id: u64, fault: DiskFault) -> Result<(), ApiError> {
        self.nodes
            .command(id, NodeCommand::Disk(fault), CALL_TIMEOUT_MS)
            .await?;
        self.peers.report(id, Occurrence::Disk(fault));
        Ok(())
    }

    /// Flips one bit in a node's stored data. Fails with `NOTHING_STORED` if there is none.
    pub async fn corrupt(self, id: u64, what: Stored, at: Place) -> Result<(), ApiError> {
        let peers = self.peers;
        peers
            .page
            .check_offered(peers.backend.has_disk(id), "Damaging a disk")?;
        peers.connected().await?;
        peers.state().check_listed(id)?;
        let at = disk::corrupt(&peers.page.name, id, what, at).await?;
        peers.report(id, Occurrence::Corrupted { what, at });
        Ok(())
    }
}
