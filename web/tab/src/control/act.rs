//! Carries out each [`ClusterAction`], whoever has asked for it, and tells all tabs what was done.

use std::collections::BTreeSet;
use std::mem::discriminant;

use futures_util::future::{LocalBoxFuture, join_all};

use super::{Control, snapshots};
use browser::clock::recording_ms;
use browser::random::random_number;
use model::account::list::{Deed, Done, Outcome, Situation};
use model::archive::RestoreStatus;
use model::cluster::membership::Goal;
use model::protocol::messages::TabMessage;
use model::settings::activity::Kind;
use model::{Actor, ApiError, ClusterAction, Code, Continued, Faults, Update};

/// What an action has produced.
#[derive(Debug)]
pub enum Answer {
    Nothing,
    /// The node that a change of members was about. After an addition or a replacement, it is the new one.
    Node(u64),
    /// The index of a snapshot.
    Index(u64),
    Restored(RestoreStatus),
    Continued(Continued),
}

impl Answer {
    pub fn node(&self) -> Option<u64> {
        match self {
            Self::Node(id) => Some(*id),
            _ => None,
        }
    }

    /// The node or the index, for an action that answers with one.
    pub fn number(self) -> Result<u64, ApiError> {
        match self {
            Self::Node(number) | Self::Index(number) => Ok(number),
            _ => Err(ApiError::wrong_answer()),
        }
    }
}

impl Control {
    /// Returns when the action has taken effect. Its errors are those of the console's call for the same action.
    pub async fn act(&'static self, by: Actor, action: ClusterAction) -> Result<Answer, ApiError> {
        self.act_within(by, action, None).await
    }

    /// The same, with another time limit for a change of members or a snapshot.
    pub(crate) fn act_within(
        &'static self,
        by: Actor,
        action: ClusterAction,
        timeout_ms: Option<f64>,
    ) -> LocalBoxFuture<'static, Result<Answer, ApiError>> {
        // Without the box, each caller's future would be as large as all actions together.
        Box::pin(async move {
            self.peers.connected().await?;
            let asked = |outcome| Deed::Asked {
                by,
                action: action.clone(),
                outcome,
            };
            // The action may end this tab, so the others hear of it first.
            let mut done = self.record(asked(Outcome::Pending));
            let result = self.carry_out(action.clone(), timeout_ms).await;
            done.deed = asked(match &result {
                Ok(answer) => Outcome::Succeeded {
                    node: answer.node(),
                },
                Err(error) => Outcome::of_error(error.code),
            });
            self.announce(done);
            result
        })
    }

    /// Carries out neighbours of the same kind at once, and the others in order.
    ///
    /// A restart doesn't fail here if somebody else was faster, or if the node finds that it has lost its data. The status
    /// shows both.
    pub async fn act_all(
        &'static self,
        by: Actor,
        actions: &[ClusterAction],
    ) -> Result<Vec<Answer>, ApiError> {
        let act = async |action: &ClusterAction| match (action, self.act(by, action.clone()).await)
        {
            (ClusterAction::Restart(_), Err(error))
                if error.code == Code::AlreadyRunning || error.code.is_lost_disk() =>
            {
                Ok(Answer::Nothing)
            }
            (_, result) => result,
        };
        let mut answers = Vec::new();
        for alike in actions.chunk_by(|one, next| discriminant(one) == discriminant(next)) {
            for result in join_all(alike.iter().map(act)).await {
                answers.push(result?);
            }
        }
        Ok(answers)
    }

    /// What is wrong with the cluster now.
    pub fn faults(&self) -> Faults {
        let links = self.peers.links.borrow().faults();
        Faults::new(&self.status(), &links, &self.peers.state().record.stopped)
    }

    /// The cluster as it is now. A node that is being started doesn't count as down.
    pub fn situation(&self) -> Situation {
        let mut faults = self.faults();
        self.starting().into_iter().for_each(|id| faults.forget(id));
        let layers = self.peers.page.layers();
        let kinds = || layers.activities().iter().map(|activity| &activity.kind);
        Situation {
            writes: self.counter.is_on().then(|| self.counter.rate()),
            is_guided: kinds().any(Kind::is_exclusive),
            has_load: kinds().any(Kind::is_load),
            ..Situation::new(&self.status(), faults, &layers.own())
        }
    }

    /// How many tabs run members now.
    pub fn tabs_with_members(&self) -> usize {
        let state = self.peers.state();
        let tabs = state
            .members()
            .into_iter()
            .filter_map(|id| state.tab_of(id));
        BTreeSet::from_iter(tabs).len()
    }

    /// Adds an entry to the list of what was done, in all tabs.
    pub(crate) fn record(&self, deed: Deed) -> Done {
        let done = Done {
            id: random_number() as u32,
            at_ms: recording_ms(),
            deed,
            situation: self.situation(),
        };
        self.announce(done.clone());
        done
    }

    fn announce(&self, done: Done) {
        let done = Box::new(done);
        self.peers.send(TabMessage::Acted(done.clone()));
        self.peers.page.updates.publish(Update::Acted(done));
    }

    async fn carry_out(
        &'static self,
        action: ClusterAction,
        timeout_ms: Option<f64>,
    ) -> Result<Answer, ApiError> {
        let Self {
            nodes,
            members,
            links,
            disks,
            archive,
            ..
        } = self;
        let change = async |goal| {
            let timeout_ms = timeout_ms.unwrap_or_else(|| members.default_timeout_ms());
            members
                .change_within(goal, timeout_ms)
                .await
                .map(Answer::Node)
        };
        match action {
            ClusterAction::Crash(id) => nodes.crash(id).await?,
            ClusterAction::ShutDown(id) => nodes.shut_down(id).await?,
            ClusterAction::Restart(id) => nodes.restart(id).await?,
            ClusterAction::StartHere(id) => nodes.start(id).await?,
            ClusterAction::Pause { node, ms } => nodes.pause(node, ms).await?,
            ClusterAction::Resume(id) => nodes.resume(id).await?,
            ClusterAction::MoveToTab(id) => nodes.open_tab(id).await?,
            ClusterAction::CloseTab(id) => nodes.close_tab(id).await?,
            ClusterAction::Wipe(id) => members.crash_and_wipe(id).await?,
            ClusterAction::WipeIfDown(id) => members.wipe(id).await?,
            ClusterAction::Disk { node, fault } => disks.set_fault(node, fault).await?,
            ClusterAction::Damage { node, what, place } => disks.corrupt(node, what, place).await?,
            ClusterAction::Links(faults) => links.set(faults).await?,
            ClusterAction::Partition(groups) => links.partition(&groups).await?,
            ClusterAction::Flap { node, flapping } => links.flap(node, flapping).await?,
            ClusterAction::HealAll => links.heal().await?,
            ClusterAction::Configure(change) => self.settings.configure(change).await?,
            ClusterAction::KeepWriting(rate) => self.counter.switch(rate).await?,
            ClusterAction::BreakArchive => archive.set_broken(true).await?,
            ClusterAction::RepairArchive => archive.set_broken(false).await?,
            ClusterAction::WipeArchive => archive.wipe().await?,
            ClusterAction::TransferLeader(id) => return change(Goal::TransferLeader(id)).await,
            ClusterAction::Add { id, learner } => return change(Goal::Add { id, learner }).await,
            ClusterAction::Promote(id) => return change(Goal::Promote(id)).await,
            ClusterAction::Remove(id) => return change(Goal::Remove(id)).await,
            ClusterAction::Replace(id) => return change(Goal::Replace(id)).await,
            ClusterAction::Snapshot(id) => {
                let timeout_ms = timeout_ms.unwrap_or(snapshots::TIMEOUT_MS);
                return self.snapshots.take(id, timeout_ms).await.map(Answer::Index);
            }
            ClusterAction::Restore(until) => {
                return self.restore_from_archive(until).await.map(Answer::Restored);
            }
            ClusterAction::ContinueWithRest => {
                return self.continue_with_rest().await.map(Answer::Continued);
            }
        }
        Ok(Answer::Nothing)
    }
}
