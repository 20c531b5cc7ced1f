//! The steps for each goal: what is checked, what is decided once a quorum has confirmed the
//! membership, and what is then done.

use tabraft::node::Report;
use tabraft::wire::MemberChange::{AddLearner, Remove};

use super::majority::VoterChange;
use super::steps::Step::{self, Do};
use super::unfinished::Begun;
use super::{Change, Context, Goal, Output};
use crate::{ApiError, Code};

type Steps = Result<Vec<Step>, ApiError>;

impl Goal {
    pub(super) fn first_steps(self) -> Vec<Step> {
        let lock = match self {
            Self::Add { .. } => Step::Lock("adding a node"),
            Self::Remove(_) => Step::Lock("removing a node"),
            Self::Replace(_) => Step::Lock("replacing a node"),
            Self::Promote(_) => {
                return vec![
                    Do(Output::Refresh),
                    Step::Check,
                    Step::Confirm,
                    Step::Decide,
                ];
            }
            Self::TransferLeader(id) => return vec![Do(Output::Refresh), Step::BeginTransfer(id)],
            Self::RecordRemoval(id) => {
                return vec![
                    Step::Lock("recording a removal"),
                    Step::Confirm,
                    Step::RecordRemoved(id),
                ];
            }
            Self::ConfirmLeader => return vec![Step::Confirm, Step::Decide],
        };
        vec![
            Do(Output::Refresh),
            Step::Check,
            lock,
            Step::Confirm,
            Step::Decide,
        ]
    }
}

impl Change {
    /// Refuses at once what this tab knows to be impossible.
    pub(super) fn check(&mut self, context: &mut Context) -> Steps {
        let cluster = context.cluster;
        match self.goal {
            Goal::Remove(id) => {
                self.node = id;
                self.begun = context
                    .unfinished
                    .take(|_, begun| begun == Begun::Remove(id));
                let mut listed = cluster.check_listed(id);
                if cluster.record.removed.contains(&id) {
                    listed = Err(ApiError::removed(id));
                }
                if listed.is_err() && self.begun.is_some() {
                    self.steps.clear();
                    return Ok(vec![]);
                }
                listed?;
            }
            Goal::Replace(id) => {
                let is_same = |_, begun| matches!(begun, Begun::Replace { old, .. } if old == id);
                self.begun = context.unfinished.take(is_same);
                if self.begun.is_none() {
                    cluster.check_listed(id)?;
                }
            }
            Goal::Promote(id) => cluster.check_listed(id)?,
            Goal::Add { .. }
            | Goal::TransferLeader(_)
            | Goal::RecordRemoval(_)
            | Goal::ConfirmLeader => {}
        }
        cluster.check_quorum("to change the membership")?;
        Ok(vec![])
    }

    pub(super) fn decide(&mut self, context: &mut Context, report: &Report) -> Steps {
        let members = &report.membership;
        match self.goal {
            Goal::Add { id, learner } => self.decide_addition(context, report, id, learner),
            Goal::Promote(id) => {
                self.node = id;
                let before = context
                    .unfinished
                    .take(|_, begun| begun == Begun::Promote(id));
                self.begun = Some(Begun::Promote(id));
                match (members.voters.contains(&id), before) {
                    (false, _) => Ok(vec![Step::Promote]),
                    (true, Some(_)) => Ok(vec![]),
                    (true, None) => Err(already_member(id, "voter")),
                }
            }
            Goal::Remove(id) | Goal::Replace(id)
                if members.voters == [id] && self.begun.is_none() =>
            {
                let sentence = format!(
                    "Node {id} is the last voter and cannot be removed. Add another one first."
                );
                Err(ApiError::new(Code::LastVoter, sentence))
            }
            Goal::Remove(id) => Ok(after_hand_over(id, &[Step::Remove(id)])),
            Goal::Replace(old) => match self.begun {
                Some(Begun::Replace { new, votes, .. }) => {
                    self.node = new;
                    Ok(after_hand_over(old, &[Step::Replace { old, votes }]))
                }
                _ if members.has(old) => {
                    let votes = members.voters.contains(&old);
                    Ok(after_hand_over(
                        old,
                        &[Do(Output::Reserve(None)), Step::Replace { old, votes }],
                    ))
                }
                _ => Err(ApiError::not_member(old)),
            },
            Goal::TransferLeader(_) | Goal::RecordRemoval(_) | Goal::ConfirmLeader => {
                self.node = report.id;
                Ok(vec![])
            }
        }
    }

    fn decide_addition(
        &mut self,
        context: &mut Context,
        report: &Report,
        id: Option<u64>,
        learner: bool,
    ) -> Steps {
        let (members, cluster) = (&report.membership, context.cluster);
        let is_done = |id| members.voters.contains(&id) || (learner && members.has(id));
        self.begun = context
            .unfinished
            .take_addition(context.now_ms, id, learner, is_done);
        let add = Step::Add { learner };
        let Some(id) = self.begun.map(Begun::node).or(id) else {
            return Ok(vec![Do(Output::Reserve(None)), add]);
        };
        self.node = id;
        let (is_voter, runs) = (members.voters.contains(&id), cluster.is_running(id));
        if is_voter || (is_done(id) && runs) {
            let is_as_wanted = self.begun.is_some() && is_voter != learner;
            let role = if is_voter { "voter" } else { "learner" };
            return is_as_wanted
                .then(Vec::new)
                .ok_or_else(|| already_member(id, role));
        }
        if members.has(id) || (runs && cluster.record.members.contains(&id)) {
            return Ok(vec![add]);
        }
        Ok(vec![Do(Output::Reserve(Some(id))), add])
    }

    /// The steps once the cluster can do without this node.
    pub(super) fn remove(&mut self, context: &Context, id: u64) -> Steps {
        self.begun = Some(Begun::Remove(id));
        let mut steps = vec![Step::Reach(vec![Remove(id)]), Step::RecordRemoved(id)];
        if !self.is_member(id)? && context.cluster.record.unconfirmed.contains(&id) {
            // It never joined, so no node will tell it, and its disk has nothing to keep.
            steps.extend([Do(Output::Stop(id)), Do(Output::Wipe(id))]);
        } else {
            steps.push(Step::AwaitEnd { id, since_ms: None });
        }
        Ok(steps)
    }

    /// The steps once the new node has an id.
    pub(super) fn add(&mut self, learner: bool) -> Vec<Step> {
        let id = self.node;
        self.begun = Some(Begun::Add { id, learner });
        let mut steps = vec![
            Step::Run(id),
            Step::Reach(vec![AddLearner(id)]),
            Do(Output::RecordJoined(id)),
            Do(Output::Unlock),
        ];
        steps.extend((!learner).then_some(Step::Promote));
        steps
    }

    /// The same for a replacement. `votes` is whether the old node was a voter.
    pub(super) fn replace(&mut self, old: u64, votes: bool) -> Vec<Step> {
        let new = self.node;
        self.begun = Some(Begun::Replace { old, new, votes });
        let mut steps = vec![
            Step::Run(new),
            Step::Reach(vec![Remove(old), AddLearner(new)]),
            Do(Output::RecordJoined(new)),
            Step::RecordRemoved(old),
            Do(Output::Unlock),
            Step::AwaitEnd {
                id: old,
                since_ms: None,
            },
        ];
        steps.extend(votes.then_some(Step::Promote));
        steps
    }
}

/// Puts in front of `rest` what must succeed before a node leaves.
fn after_hand_over(id: u64, rest: &[Step]) -> Vec<Step> {
    let check = Step::CheckMajority(VoterChange::Remove(id));
    [&[check, Step::HandOver(id)], rest].concat()
}

fn already_member(id: u64, role: &str) -> ApiError {
    ApiError::new(
        Code::AlreadyMember,
        format!("Node {id} is already a {role}."),
    )
}
