//! Adds nodes to the cluster, and makes learners voters.

use gloo_timers::future::TimeoutFuture;
use tabraft::wire::MemberChange;
use wasm_bindgen_futures::spawn_local;

use super::membership::{CHANGE, Report};
use super::unfinished::Begun;
use super::{LOOK_MS, MEMBERS_TIMEOUT_MS, matched};
use crate::cluster::nodes::Nodes;
use crate::deadline::Deadline;
use browser::clock::within;
use model::event::Occurrence;
use model::{ApiError, Code};
use storage::registry::{self, RegistryError};

/// How many entries a learner may lack when it is promoted. Nodes accept more, because other clients keep
/// writing.
const NEAR: u64 = 500;
/// How often to try to prepare a node's disk for joining while its lock is held.
const SEAT_TRIES: usize = 20;

impl Nodes {
    /// Starts a new node in this tab and adds it to the cluster. It joins as a learner, catches up, and
    /// then becomes a voter, unless it is to stay a learner. Without an id, it gets a new one. If a call
    /// fails, make it again to continue where it stopped, either with the id from the error or without one.
    ///
    /// # Errors
    /// `ID_USED`, `ALREADY_MEMBER`, `NO_QUORUM`, or why it can't run here; `LEARNER_BEHIND` if it didn't
    /// catch up in time.
    pub async fn add_node(&self, id: Option<u64>, learner: bool) -> Result<u64, ApiError> {
        let deadline = Deadline::after(MEMBERS_TIMEOUT_MS);
        self.add_node_by(id, learner, deadline).await
    }

    pub(crate) async fn add_node_by(
        &self,
        id: Option<u64>,
        learner: bool,
        deadline: Deadline,
    ) -> Result<u64, ApiError> {
        self.kind().check_change_of_members()?;
        self.fresh_status().await?;
        self.check_quorum(CHANGE)?;
        let lock = self.membership_lock("adding a node", deadline).await?;
        let report = self.confirmed(deadline).await?;
        let membership = &report.membership;
        let begun = match id {
            Some(id) => self
                .take_up(|it| it == Begun::Add { id, learner })
                .map(|_| id),
            None => self.take_up_addition(learner, |id| match learner {
                true => membership.has(id),
                false => membership.voters.contains(&id),
            }),
        };
        let id = match begun.or(id) {
            Some(id) if membership.has(id) => {
                let is_voter = membership.voters.contains(&id);
                let is_there = is_voter || learner && self.0.view.borrow().is_running(id);
                match (is_there, begun) {
                    (true, Some(_)) if is_voter != learner => return Ok(id),
                    (true, _) => return Err(already_member(id, is_voter)),
                    (false, _) => id,
                }
            }
            wanted => {
                let begun = begun.map(|id| Begun::Add { id, learner });
                self.still_begun(begun, self.reserve(wanted, &report).await)?
            }
        };
        let added = async {
            // A disk or a network that hangs must not keep the lock from other tabs and devices.
            let seated = within(self.seat(id, membership.has(id)), MEMBERS_TIMEOUT_MS as u32);
            seated.await.unwrap_or_else(|| {
                self.0.hosting.terminate(id);
                Err(not_started(id))
            })?;
            let add = [MemberChange::AddLearner(id)];
            self.reach(|conf| conf.has(id), &add, deadline).await?;
            self.note_joined(id).await?;
            drop(lock);
            if !learner {
                self.promote_by(id, deadline).await?;
            }
            Ok(id)
        };
        let added: Result<u64, ApiError> = added.await;
        added.map_err(|error| self.left(Begun::Add { id, learner }, error))?;
        self.forget_unfinished(id);
        Ok(id)
    }

    /// Reserves an id for a node that is to join: the wanted one, or else a new one.
    pub(super) async fn reserve(
        &self,
        wanted: Option<u64>,
        report: &Report,
    ) -> Result<u64, ApiError> {
        let cluster = self.name();
        let record = registry::find(cluster).await?.unwrap_or_default();
        if let Some(id) = wanted
            && record.members.contains(&id)
            && self.0.view.borrow().is_running(id)
        {
            return Ok(id);
        }
        match registry::reserve(cluster, wanted)
            .await
            .map_err(ApiError::from)
        {
            // It was removed, but the tab that removed it ended before recording that.
            Err(error) if error.code == Code::IdUsed && wanted.is_some() => {
                let id = wanted.unwrap_or_default();
                self.note_removal(id, report).await?;
                Ok(registry::reserve(cluster, wanted).await?)
            }
            reserved => reserved,
        }
    }

    /// Hosts a node in this tab that has joined or is about to, unless it already runs. If it has yet to
    /// join, this prepares its disk first.
    pub(super) async fn seat(&self, id: u64, has_joined: bool) -> Result<(), ApiError> {
        // A removed node's lock may still be held for a moment. That doesn't mean that the new one runs.
        let is_prepared = has_joined || self.0.view.borrow().record().members.contains(&id);
        if is_prepared && self.0.view.borrow().is_running(id) {
            return Ok(());
        }
        if has_joined {
            return self.start(id).await;
        }
        if self.simulation_if_any().is_some() {
            registry::admit(self.name(), id).await?;
            self.read_record().await;
            return self.start_simulated(id).await;
        }
        let identity = self.joined().await?.identity;
        let mut tries = 0;
        while let Err(error) = registry::prepare_joiner(self.name(), identity, id).await {
            tries += 1;
            if tries == SEAT_TRIES || !matches!(error, RegistryError::Running { .. }) {
                return Err(error.into());
            }
            TimeoutFuture::new(LOOK_MS).await;
        }
        self.tell_record().await;
        self.0.view.borrow_mut().forget_status(id);
        match self.host(id, false, false).await {
            Err(error) if error.code != Code::AlreadyRunning => Err(error),
            _ => Ok(()),
        }
    }

    /// Records that a node's addition was committed.
    pub(super) async fn note_joined(&self, id: u64) -> Result<(), ApiError> {
        registry::mark_joined(self.name(), id).await?;
        self.tell_record().await;
        Ok(())
    }

    /// Does the same for nodes that joined after the call that added them had given up.
    pub(crate) fn see_who_joined(&self) {
        let joined: Vec<u64> = {
            let view = self.0.view.borrow();
            let unconfirmed = view.record().unconfirmed.iter().copied();
            let members = match view.record().unconfirmed.is_empty() {
                true => return,
                false => view.told_members(),
            };
            unconfirmed.filter(|id| members.contains(id)).collect()
        };
        for id in joined {
            self.0.view.borrow_mut().mark_joined(id);
            let me = self.clone();
            spawn_local(async move {
                if let Err(error) = me.note_joined(id).await {
                    me.report(id, Occurrence::Problem(error.message));
                }
            });
        }
    }

    /// Makes a learner a voter once it has caught up.
    ///
    /// # Errors
    /// `NOT_MEMBER`, `ALREADY_MEMBER`, `NO_QUORUM`; `LEARNER_BEHIND`, which says how far it is.
    pub async fn promote(&self, id: u64) -> Result<(), ApiError> {
        let deadline = Deadline::after(MEMBERS_TIMEOUT_MS);
        self.promote_checked(id, deadline).await
    }

    pub(crate) async fn promote_checked(
        &self,
        id: u64,
        deadline: Deadline,
    ) -> Result<(), ApiError> {
        self.kind().check_change_of_members()?;
        self.fresh_status().await?;
        self.check_listed(id)?;
        self.check_quorum(CHANGE)?;
        let membership = self.confirmed(deadline).await?.membership;
        let begun = self.take_up(|it| it == Begun::Promote(id));
        if membership.voters.contains(&id) {
            return match begun {
                Some(_) => Ok(()),
                None => Err(already_member(id, true)),
            };
        }
        let promoted = self.promote_by(id, deadline).await;
        promoted.map_err(|error| self.left(Begun::Promote(id), error))?;
        self.forget_unfinished(id);
        Ok(())
    }

    pub(super) async fn promote_by(&self, id: u64, deadline: Deadline) -> Result<(), ApiError> {
        let near = |report: &Report| {
            let matched = matched(report, id);
            matched > 0 && matched + NEAR >= report.commit
        };
        let mut report = self.confirmed(deadline).await?;
        while !near(&report) {
            if !report.membership.has(id) {
                return Err(ApiError::not_member(id));
            }
            self.look_at_locks().await;
            let runs = self.0.view.borrow().is_running(id);
            if !runs || !deadline.pause(LOOK_MS).await {
                return Err(behind(id, &report, runs));
            }
            report = self.confirmed(deadline).await?;
        }
        let is_voter = [MemberChange::AddVoter(id)];
        let reached = self.reach(|conf| conf.voters.contains(&id), &is_voter, deadline);
        match reached.await {
            Ok(_) => Ok(()),
            Err(error) if error.code == Code::LearnerBehind => Err(behind(id, &report, true)),
            Err(error) => Err(error),
        }
    }
}

fn not_started(id: u64) -> ApiError {
    let sentence =
        format!("Node {id} did not start in time, because its disk or its files don't answer.");
    ApiError::new(Code::Timeout, sentence)
}

fn already_member(id: u64, is_voter: bool) -> ApiError {
    let role = if is_voter { "voter" } else { "learner" };
    ApiError::new(
        Code::AlreadyMember,
        format!("Node {id} is already a {role}."),
    )
}

fn behind(id: u64, report: &Report, runs: bool) -> ApiError {
    let (has, of) = (matched(report, id), report.commit);
    let cause = if runs {
        "is still catching up"
    } else {
        "is not running: start it"
    };
    ApiError::new(
        Code::LearnerBehind,
        format!(
            "Node {id} has {has} of {of} log entries. It stays a learner and {cause}. Promote it \
             once it has caught up."
        ),
    )
}
