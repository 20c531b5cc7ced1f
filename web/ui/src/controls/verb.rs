//! Runs the actions on one node.

use crate::parts::save;
use client::cluster::Cluster;
use model::{ApiError, Place, Stored};
use view_model::nodes::verb::Verb;

/// Runs a verb. The sentence says what it did.
///
/// # Errors
/// The cluster's.
pub async fn run(verb: Verb, cluster: Cluster, id: u64) -> Result<String, ApiError> {
    let nodes = cluster.nodes()?;
    match verb {
        Verb::Crash => nodes.crash(id).await?,
        Verb::Start => nodes.start(id).await?,
        Verb::Stop => nodes.stop_for_good(id).await?,
        Verb::Pause => nodes.pause(id, None).await?,
        Verb::Resume => nodes.resume(id).await?,
        Verb::OpenTab => nodes.open_tab(id).await?,
        Verb::TransferLeader => nodes.transfer_leader(id).await?,
        Verb::Promote => nodes.promote(id).await?,
        Verb::Remove => nodes.remove_node(id).await?,
        Verb::Replace => {
            let new = nodes.replace(id).await?;
            return Ok(format!("Node {new} has taken its place."));
        }
        Verb::Snapshot => {
            let index = nodes.snapshot(id).await?;
            return Ok(format!("Snapshot taken at index {index}."));
        }
        Verb::Save => return save::save(cluster, Some(id)).await,
        Verb::SlowDisk | Verb::FullDisk | Verb::FailNextWrite | Verb::MendDisk => {
            nodes.disk(id, verb.fault()).await?;
        }
        Verb::DamageWalLast => nodes.corrupt(id, Stored::Wal, Place::Last).await?,
        Verb::DamageWalMiddle => nodes.corrupt(id, Stored::Wal, Place::Middle).await?,
        Verb::DamageSnapshot => nodes.corrupt(id, Stored::Snapshot, Place::Last).await?,
        Verb::Wipe => nodes.wipe(id).await?,
    }
    Ok(verb.done().to_owned())
}
