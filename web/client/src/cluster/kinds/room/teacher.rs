//! What the teacher's page does: it chooses which devices have nodes, and resets the room.

use super::server::{self, Device};
use crate::cluster::nodes::Nodes;
use shared::model::{ApiError, Code};

/// With five voters, two devices can be away. More would mostly add traffic.
const VOTERS: usize = 5;
/// With fewer, none can be away.
const VOTERS_MIN: usize = 3;

/// The errors are `DENIED` on other pages, `UNREACHABLE`, and those of changing members.
impl Nodes {
    /// Adds a node on a device. Returns its id.
    pub async fn add_on(&self, device: &str, learner: bool) -> Result<u64, ApiError> {
        let id = server::call(device, "addNode", learner.into()).await?;
        Ok(id.as_f64().ok_or_else(ApiError::wrong_answer)? as u64)
    }

    /// Removes a node, and deletes its data.
    pub async fn take_away(&self, id: u64) -> Result<(), ApiError> {
        self.remove_node(id).await?;
        self.wipe(id).await
    }

    /// Gives one vote each to up to five devices that are present, and takes the other votes away as long as three are
    /// left. Then another device than the teacher's leads. Returns the names of the devices.
    pub async fn spread_votes(&self) -> Result<Vec<String>, ApiError> {
        self.fresh_status().await?;
        let room = server::room().unwrap_or_default();
        let (voters, members) = {
            let view = self.0.view.borrow();
            (view.voters(), view.members())
        };
        let among = |ids: &[u64], it: &Device| {
            let runs = |id: &u64| ids.contains(id) && self.0.view.borrow().is_running(*id);
            it.nodes.iter().copied().find(runs)
        };
        let mut chosen: Vec<&Device> = room.devices.iter().filter(|it| it.is_present()).collect();
        if chosen.len() < 2 {
            return Err(ApiError::new(
                Code::Unreachable,
                "No other device has joined yet.",
            ));
        }
        chosen.sort_unstable_by_key(|it| {
            let round_trip_ms = it.round_trip_ms.map_or(u64::MAX, |ms| ms as u64);
            (among(&voters, it).is_none(), round_trip_ms)
        });
        chosen.truncate(VOTERS);
        let mut spare = voters.clone();
        let mut leader = None;
        for device in &chosen {
            let voter = match (among(&voters, device), among(&members, device)) {
                (Some(voter), _) => voter,
                (None, Some(learner)) => self.promote(learner).await.map(|()| learner)?,
                (None, None) => self.add_on(&device.name, false).await?,
            };
            spare.retain(|id| *id != voter);
            leader = leader.or(Some(voter).filter(|_| device.name != room.me));
        }
        // If some must stay, then those that run.
        spare.sort_unstable_by_key(|id| self.0.view.borrow().is_running(*id));
        let staying = VOTERS_MIN.saturating_sub(chosen.len());
        for &id in &spare[..spare.len().saturating_sub(staying)] {
            self.take_away(id).await?;
        }
        if let Some(id) = leader {
            self.transfer_leader(id).await?;
        }
        let in_order = room.devices.iter().filter(|it| chosen.contains(it));
        Ok(in_order.map(|it| it.name.clone()).collect())
    }

    /// Begins a new, empty cluster. All pages reload, and delete the old one's data.
    pub async fn reset_room(&self) -> Result<(), ApiError> {
        server::ask("reset", &[]).await.map(drop)
    }
}
