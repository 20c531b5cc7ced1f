//! Runs the actions on one node.

use super::Controls;
use crate::widgets::action::Said;
use crate::widgets::save;
use model::{ApiError, ClusterAction, NodeStatus, Place, Stored};
use view_model::nodes::verb::Verb;

/// Runs a verb. The sentence says what it did.
pub async fn run(verb: Verb, controls: Controls, id: u64) -> Result<Said, ApiError> {
    let (client, cluster) = (controls.client, controls.client.cluster());
    let is_hosted = cluster
        .kind
        .status()
        .node(id)
        .is_some_and(NodeStatus::is_hosted);
    let action = match verb {
        Verb::Crash => ClusterAction::Crash(id),
        Verb::Start => ClusterAction::Restart(id),
        Verb::Stop => ClusterAction::ShutDown(id),
        Verb::Pause => ClusterAction::pause(id),
        Verb::Resume => ClusterAction::Resume(id),
        Verb::OpenTab => {
            controls.check_movable(|node| node.id == id)?;
            ClusterAction::MoveToTab(id)
        }
        Verb::TransferLeader => ClusterAction::TransferLeader(id),
        Verb::Promote => ClusterAction::Promote(id),
        Verb::Remove => ClusterAction::Remove(id),
        Verb::Replace => {
            let new = client.act(ClusterAction::Replace(id)).await?.number()?;
            return Ok(format!("Node {new} has taken the place of node {id}.").into());
        }
        Verb::Snapshot => return controls.take_snapshot(id).await,
        Verb::Save => return save::save(cluster, Some(id)).await.map(Said::from),
        Verb::SlowDisk { .. }
        | Verb::HangDisk
        | Verb::FullDisk
        | Verb::FailNextWrite
        | Verb::RepairDisk => ClusterAction::disk(id, verb.fault()),
        Verb::DamageWalLast => ClusterAction::damage(id, Stored::Wal, Place::Last),
        Verb::DamageWalMiddle => ClusterAction::damage(id, Stored::Wal, Place::Middle),
        Verb::DamageSnapshot => ClusterAction::damage(id, Stored::Snapshot, Place::Last),
        Verb::Wipe if is_hosted && cluster.page.capabilities.disks => ClusterAction::Wipe(id),
        Verb::Wipe => {
            if is_hosted {
                client.act(ClusterAction::ShutDown(id)).await?;
            }
            ClusterAction::WipeIfDown(id)
        }
    };
    client.act(action).await?;
    Ok(verb.done(id).into())
}
