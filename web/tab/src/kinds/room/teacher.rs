//! What the teacher's page does: it chooses which devices have nodes, and resets the room.

use super::server::{self, Device};
use crate::control::Control;
use crate::control::members::Members;
use crate::control::peers::Peers;
use browser::clock::within;
use browser::deadline::Deadline;
use model::cluster::membership::Goal;
use model::cluster::time_limit::TimeLimit;
use model::{ApiError, Code};

/// With five voters, two devices can be away. More would mostly add traffic.
const VOTERS: usize = 5;
/// With fewer, none can be away.
const VOTERS_MIN: usize = 3;
/// After this time, no more devices are tried.
const SPREAD: TimeLimit = TimeLimit {
    election_timeouts: 40,
    least_ms: 60_000.0,
};
/// How long a device may take for a step that can be left out.
const OPTIONAL: TimeLimit = TimeLimit {
    election_timeouts: 3,
    least_ms: 5_000.0,
};

/// A device that could not run a node.
#[derive(Clone)]
pub struct Skipped {
    pub device: String,
    /// A sentence that names the device and says why.
    pub reason: String,
}

/// Its errors are `DENIED` on other pages, `UNREACHABLE`, and those of changing members.
#[derive(Clone, Copy)]
pub struct Teacher {
    peers: &'static Peers,
    members: &'static Members,
}

impl Teacher {
    pub(crate) fn new(&Control { peers, members, .. }: &Control) -> Self {
        Self { peers, members }
    }

    /// Adds a node on a device. Returns its id.
    pub async fn add_on(self, device: &str, learner: bool) -> Result<u64, ApiError> {
        let id = server::call(device, "addNode", learner.into()).await?;
        Ok(id.as_f64().ok_or_else(ApiError::wrong_answer)? as u64)
    }

    /// Removes a node, and deletes its data.
    pub async fn take_away(self, id: u64) -> Result<(), ApiError> {
        self.members.change(Goal::Remove(id)).await?;
        self.members.wipe(id).await
    }

    /// Gives one vote each to up to five devices that are present, and takes the other votes away
    /// as long as three are left. Then another device than the teacher's leads. Returns the names
    /// of the devices that vote.
    ///
    /// A device that fails is added to `skipped`, also if the call fails later. Those that have
    /// `failed_before` are tried last.
    pub async fn spread_votes(
        self,
        failed_before: &[String],
        skipped: &mut Vec<Skipped>,
    ) -> Result<Vec<String>, ApiError> {
        self.peers.refresh().await?;
        let room = server::room().unwrap_or_default();
        let mut present: Vec<&Device> = room.devices.iter().filter(|it| it.is_present()).collect();
        if present.len() < 2 {
            return Err(ApiError::new(
                Code::Unreachable,
                "No other device has joined yet.",
            ));
        }
        let voters = self.peers.state().voters().to_vec();
        present.sort_unstable_by_key(|it| {
            let round_trip_ms = it.round_trip_ms.map_or(u64::MAX, |ms| ms as u64);
            let has_vote = self.running_on(it, &voters).is_some();
            (!has_vote, failed_before.contains(&it.name), round_trip_ms)
        });
        let deadline = Deadline::after(self.peers.time_limit_ms(SPREAD));
        let mut chosen = Vec::new();
        for device in present {
            if chosen.len() == VOTERS || deadline.is_over() {
                break;
            }
            self.remove_absent_voters().await?;
            match self.give_vote(device).await {
                Ok(id) => chosen.push(id),
                Err(error) => {
                    // No device is to blame if the cluster itself can't go on.
                    self.peers.state().check_quorum("to spread the votes")?;
                    let reason = error.message.split_inclusive(". ").next();
                    let reason = reason.unwrap_or_default().trim_end().to_owned();
                    skipped.push(Skipped {
                        device: device.name.clone(),
                        reason,
                    });
                    self.remove_unfinished(device).await;
                }
            }
        }
        self.keep_voters(&chosen).await?;

        let room = server::room().unwrap_or_default();
        for &id in chosen.iter().filter(|id| !room.own_nodes().contains(id)) {
            let transfer = self
                .members
                .change_within(Goal::TransferLeader(id), self.optional_ms().into());
            if transfer.await.is_ok() {
                break;
            }
        }
        let voters = self.peers.state().voters().to_vec();
        let voting = room
            .devices
            .iter()
            .filter(|it| self.running_on(it, &voters).is_some());
        Ok(voting.map(|it| it.name.clone()).collect())
    }

    fn optional_ms(self) -> u32 {
        self.peers.time_limit_ms(OPTIONAL) as u32
    }

    /// One of these nodes that runs on the device.
    fn running_on(self, device: &Device, ids: &[u64]) -> Option<u64> {
        let runs = |id: &u64| ids.contains(id) && self.peers.state().is_running(*id);
        device.nodes.iter().copied().find(runs)
    }

    /// Returns the id of the device's voter.
    async fn give_vote(self, device: &Device) -> Result<u64, ApiError> {
        let (voters, members) = {
            let view = self.peers.state();
            (view.voters().to_vec(), view.members())
        };
        match (
            self.running_on(device, &voters),
            self.running_on(device, &members),
        ) {
            (Some(voter), _) => Ok(voter),
            (None, Some(learner)) => match self.members.change(Goal::Promote(learner)).await {
                Ok(_) => Ok(learner),
                Err(error) => Err(server::of_device(&device.name, error)),
            },
            (None, None) => self.add_on(&device.name, false).await,
        }
    }

    /// Removes the nodes that a device has begun to add since it was like this. If that fails, they
    /// stay listed.
    async fn remove_unfinished(self, before: &Device) {
        self.peers.read_record().await;
        let room = server::room().unwrap_or_default();
        let now = room.devices.iter().filter(|it| it.name == before.name);
        for &id in now
            .flat_map(|it| &it.nodes)
            .filter(|id| !before.nodes.contains(id))
        {
            drop(within(self.take_away(id), self.optional_ms()).await);
        }
    }

    /// Removes the other voters.
    async fn keep_voters(self, chosen: &[u64]) -> Result<(), ApiError> {
        self.peers.refresh().await?;
        let mut spare = self.peers.state().voters().to_vec();
        spare.retain(|id| !chosen.contains(id));
        // If some must stay, then those that run.
        spare.sort_unstable_by_key(|id| self.peers.state().is_running(*id));
        let staying = VOTERS_MIN.saturating_sub(chosen.len());
        for &id in &spare[..spare.len().saturating_sub(staying)] {
            self.remove_voter(id).await?;
        }
        Ok(())
    }

    /// With a voter that doesn't run, one more that fails could cost the majority.
    async fn remove_absent_voters(self) -> Result<(), ApiError> {
        self.peers.refresh().await?;
        let mut voters = self.peers.state().voters().to_vec();
        let spare = voters.len().saturating_sub(VOTERS_MIN);
        voters.retain(|id| !self.peers.state().is_running(*id));
        for id in voters.into_iter().take(spare) {
            self.remove_voter(id).await?;
        }
        Ok(())
    }

    async fn remove_voter(self, id: u64) -> Result<(), ApiError> {
        self.members.change(Goal::Remove(id)).await?;
        // A device that doesn't answer keeps its data.
        drop(within(self.members.wipe(id), self.optional_ms()).await);
        Ok(())
    }

    /// Begins a new, empty cluster with a new code. All pages delete the old one's data, and only the teacher's stay in the room.
    pub async fn reset_room(self) -> Result<(), ApiError> {
        server::ask("reset", &[]).await.map(drop)
    }
}
