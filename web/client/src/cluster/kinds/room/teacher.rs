//! What the teacher's page does: it chooses which devices have nodes, and resets the room.

use super::server::{self, Device};
use crate::cluster::nodes::Nodes;
use crate::deadline::Deadline;
use browser::clock::within;
use shared::model::{ApiError, Code};

/// With five voters, two devices can be away. More would mostly add traffic.
const VOTERS: usize = 5;
/// With fewer, none can be away.
const VOTERS_MIN: usize = 3;
/// After so many milliseconds, no more devices are tried.
const SPREAD_MS: f64 = 60_000.0;
/// How long a device may take for a step that can be left out, in milliseconds.
const OPTIONAL_MS: u32 = 5_000;

/// How the votes were spread.
#[derive(Default)]
pub struct Spread {
    /// The names of the devices that vote.
    pub voters: Vec<String>,
    /// The names of the devices that could not run a node, each with a sentence that names it and says why.
    pub skipped: Vec<(String, String)>,
}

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
    /// left. Then another device than the teacher's leads. A device that fails is skipped, and those that have
    /// `failed_before` are tried last.
    pub async fn spread_votes(&self, failed_before: &[String]) -> Result<Spread, ApiError> {
        self.fresh_status().await?;
        let room = server::room().unwrap_or_default();
        let mut present: Vec<&Device> = room.devices.iter().filter(|it| it.is_present()).collect();
        if present.len() < 2 {
            return Err(ApiError::new(
                Code::Unreachable,
                "No other device has joined yet.",
            ));
        }
        let voters = self.0.view.borrow().voters();
        present.sort_unstable_by_key(|it| {
            let round_trip_ms = it.round_trip_ms.map_or(u64::MAX, |ms| ms as u64);
            let has_vote = self.running_on(it, &voters).is_some();
            (!has_vote, failed_before.contains(&it.name), round_trip_ms)
        });
        let deadline = Deadline::after(SPREAD_MS);
        let (mut spread, mut chosen) = (Spread::default(), Vec::new());
        for device in present {
            if chosen.len() == VOTERS || deadline.is_over() {
                break;
            }
            match self.give_vote(device).await {
                Ok(id) => chosen.push(id),
                Err(error) => {
                    // No device is to blame if the cluster itself can't go on.
                    self.check_quorum("to spread the votes")?;
                    let reason = error.message.split_inclusive(". ").next();
                    let reason = reason.unwrap_or_default().trim_end().to_owned();
                    spread.skipped.push((device.name.clone(), reason));
                    self.remove_unfinished(device).await;
                }
            }
        }
        self.keep_voters(&chosen).await?;

        let room = server::room().unwrap_or_default();
        for &id in chosen.iter().filter(|id| !room.own_nodes().contains(id)) {
            let deadline = Deadline::after(OPTIONAL_MS.into());
            if self.transfer_leader_by(id, deadline).await.is_ok() {
                break;
            }
        }
        let voters = self.0.view.borrow().voters();
        let voting = room
            .devices
            .iter()
            .filter(|it| self.running_on(it, &voters).is_some());
        spread.voters = voting.map(|it| it.name.clone()).collect();
        Ok(spread)
    }

    /// One of these nodes that runs on the device.
    fn running_on(&self, device: &Device, ids: &[u64]) -> Option<u64> {
        let runs = |id: &u64| ids.contains(id) && self.0.view.borrow().is_running(*id);
        device.nodes.iter().copied().find(runs)
    }

    /// Returns the id of the device's voter.
    async fn give_vote(&self, device: &Device) -> Result<u64, ApiError> {
        let (voters, members) = {
            let view = self.0.view.borrow();
            (view.voters(), view.members())
        };
        match (
            self.running_on(device, &voters),
            self.running_on(device, &members),
        ) {
            (Some(voter), _) => Ok(voter),
            (None, Some(learner)) => match self.promote(learner).await {
                Ok(()) => Ok(learner),
                Err(error) => Err(server::of_device(&device.name, error)),
            },
            (None, None) => self.add_on(&device.name, false).await,
        }
    }

    /// Removes the nodes that a device has begun to add since it was like this. If that fails, they stay listed.
    async fn remove_unfinished(&self, before: &Device) {
        self.read_record().await;
        let room = server::room().unwrap_or_default();
        let now = room.devices.iter().filter(|it| it.name == before.name);
        for &id in now
            .flat_map(|it| &it.nodes)
            .filter(|id| !before.nodes.contains(id))
        {
            drop(within(self.take_away(id), OPTIONAL_MS).await);
        }
    }

    /// Removes the other voters.
    async fn keep_voters(&self, chosen: &[u64]) -> Result<(), ApiError> {
        self.fresh_status().await?;
        let mut spare = self.0.view.borrow().voters();
        spare.retain(|id| !chosen.contains(id));
        // If some must stay, then those that run.
        spare.sort_unstable_by_key(|id| self.0.view.borrow().is_running(*id));
        let staying = VOTERS_MIN.saturating_sub(chosen.len());
        for &id in &spare[..spare.len().saturating_sub(staying)] {
            self.remove_node(id).await?;
            // A device that doesn't answer keeps its data.
            drop(within(self.wipe(id), OPTIONAL_MS).await);
        }
        Ok(())
    }

    /// Begins a new, empty cluster. All pages reload, and delete the old one's data.
    pub async fn reset_room(&self) -> Result<(), ApiError> {
        server::ask("reset", &[]).await.map(drop)
    }
}
