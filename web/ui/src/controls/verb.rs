//! Runs the actions on one node.

use crate::parts::save;
use client::Cluster;
use client::control::Control;
use client::control::snapshots::TIMEOUT_MS;
use model::membership::Goal;
use model::{ApiError, Place, Stored};
use view_model::nodes::verb::Verb;

/// Runs a verb. The sentence says what it did.
pub async fn run(verb: Verb, cluster: Cluster, id: u64) -> Result<String, ApiError> {
    let Control {
        nodes,
        members,
        disks,
        snapshots,
        ..
    } = cluster.control()?;
    match verb {
        Verb::Crash => nodes.crash(id).await?,
        Verb::Start => nodes.restart(id).await?,
        Verb::Stop => nodes.stop_for_good(id).await?,
        Verb::Pause => nodes.pause(id, None).await?,
        Verb::Resume => nodes.resume(id).await?,
        Verb::OpenTab => nodes.open_tab(id).await?,
        Verb::TransferLeader => _ = members.change(Goal::TransferLeader(id)).await?,
        Verb::Promote => _ = members.change(Goal::Promote(id)).await?,
        Verb::Remove => _ = members.change(Goal::Remove(id)).await?,
        Verb::Replace => {
            let new = members.change(Goal::Replace(id)).await?;
            return Ok(format!("Node {new} has taken its place."));
        }
        Verb::Snapshot => {
            let index = snapshots.take(id, TIMEOUT_MS).await?;
            return Ok(format!("Snapshot taken at index {index}."));
        }
        Verb::Save => return save::save(cluster, Some(id)).await,
        Verb::SlowDisk | Verb::FullDisk | Verb::FailNextWrite | Verb::MendDisk => {
            disks.set_fault(id, verb.fault()).await?;
        }
        Verb::DamageWalLast => disks.corrupt(id, Stored::Wal, Place::Last).await?,
        Verb::DamageWalMiddle => disks.corrupt(id, Stored::Wal, Place::Middle).await?,
        Verb::DamageSnapshot => disks.corrupt(id, Stored::Snapshot, Place::Last).await?,
        Verb::Wipe => members.wipe(id).await?,
    }
    Ok(verb.done().to_owned())
}
