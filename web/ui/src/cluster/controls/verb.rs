//! Runs the actions on one node.

use super::Controls;
use crate::widgets::action::Said;
use crate::widgets::save;
use model::cluster::membership::Goal;
use model::{ApiError, NodeStatus, Place, Stored};
use tab::control::Control;
use view_model::nodes::verb::Verb;

/// Runs a verb. The sentence says what it did.
pub async fn run(verb: Verb, controls: Controls, id: u64) -> Result<Said, ApiError> {
    let cluster = controls.client.cluster();
    let Control {
        nodes,
        members,
        disks,
        ..
    } = cluster.control()?;
    match verb {
        Verb::Crash => nodes.crash(id).await?,
        Verb::Start => nodes.restart(id).await?,
        Verb::Stop => nodes.stop_for_good(id).await?,
        Verb::Pause => nodes.pause(id, None).await?,
        Verb::Resume => nodes.resume(id).await?,
        Verb::OpenTab => {
            controls.check_movable(|node| node.id == id)?;
            nodes.open_tab(id).await?
        }
        Verb::TransferLeader => _ = members.change(Goal::TransferLeader(id)).await?,
        Verb::Promote => _ = members.change(Goal::Promote(id)).await?,
        Verb::Remove => _ = members.change(Goal::Remove(id)).await?,
        Verb::Replace => {
            let new = members.change(Goal::Replace(id)).await?;
            return Ok(format!("Node {new} has taken the place of node {id}.").into());
        }
        Verb::Snapshot => return controls.take_snapshot(id).await,
        Verb::Save => return save::save(cluster, Some(id)).await.map(Said::from),
        Verb::SlowDisk { .. }
        | Verb::HangDisk
        | Verb::FullDisk
        | Verb::FailNextWrite
        | Verb::RepairDisk => {
            disks.set_fault(id, verb.fault()).await?;
        }
        Verb::DamageWalLast => disks.corrupt(id, Stored::Wal, Place::Last).await?,
        Verb::DamageWalMiddle => disks.corrupt(id, Stored::Wal, Place::Middle).await?,
        Verb::DamageSnapshot => disks.corrupt(id, Stored::Snapshot, Place::Last).await?,
        Verb::Wipe
            if !cluster
                .kind
                .status()
                .node(id)
                .is_some_and(NodeStatus::is_hosted) =>
        {
            members.wipe(id).await?
        }
        Verb::Wipe if cluster.page.capabilities.disks => members.crash_and_wipe(id).await?,
        Verb::Wipe => {
            nodes.stop(id).await?;
            members.wipe(id).await?;
        }
    }
    Ok(verb.done(id).into())
}
