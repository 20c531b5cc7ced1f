//! The steps of a change. Each expands into others, depending on what is known when it is reached.
//! A step that waits for something expands into a pause and itself.

use tabraft::node::Report;
use tabraft::wire::{MemberChange, Membership};

use self::Step::Do;
use super::majority::{NewVoters, VoterChange};
use super::{Change, Context, Output, transfer};
use crate::cluster::time_limit::TimeLimit;
use crate::{ApiError, Code};

/// How long one request to the leader may take at first.
const REQUEST: TimeLimit = TimeLimit {
    election_timeouts: 2,
    least_ms: 1_500.0,
};
/// The pause before a request is repeated.
const RETRY: Step = Do(Output::Sleep { ms: 20 });
/// The pause between two checks of a node's progress.
const POLL: Step = Do(Output::Sleep { ms: 50 });
/// How often to check whether a removed node that still runs must be stopped, in milliseconds.
const REMOVAL_CHECK_MS: u32 = 250;
/// How long one attempt to transfer leadership may take. Raft aborts it after an election timeout.
const TRANSFER: TimeLimit = TimeLimit {
    election_timeouts: 2,
    least_ms: 1_000.0,
};
/// How long a removed node may take to end by itself.
const END: TimeLimit = TimeLimit {
    election_timeouts: 2,
    least_ms: 2_000.0,
};
/// How many entries a learner may lack when it is promoted. Nodes accept more, because other
/// clients keep writing.
const LAG_MAX: u64 = 500;
const NOT_FINISHED: &str = "The change of members was not finished";

#[derive(Clone, Debug)]
pub(super) enum Step {
    Do(Output),
    Check,
    Lock(&'static str),
    /// Gets a leader's status that a quorum has confirmed. Later steps work with that.
    Confirm,
    RetryConfirm,
    Decide,
    /// Fails unless a majority of the voters after this change can be reached.
    CheckMajority(VoterChange),
    CountReached(NewVoters),
    Remove(u64),
    Add {
        learner: bool,
    },
    Replace {
        old: u64,
        votes: bool,
    },
    /// Starts a node that has joined or is about to, unless it runs.
    Run(u64),
    /// Proposes these changes until they are in effect.
    Reach(Vec<MemberChange>),
    Compare(Vec<MemberChange>),
    RetryProposal(Vec<MemberChange>),
    /// Waits until the learner has caught up, and makes it a voter.
    Promote,
    CheckLag,
    /// If this node leads, it hands over to the reached voter that has most of the log.
    HandOver(u64),
    BeginTransfer(u64),
    Transfer {
        to: u64,
        retry_at_ms: f64,
        /// The leader's last index at the last attempt. The next one waits until the node has that entry.
        needed_index: u64,
    },
    RecordRemoved(u64),
    /// Waits for a removed node to end, which it does when it learns of its removal.
    AwaitEnd {
        id: u64,
        since_ms: Option<f64>,
    },
}

impl Change {
    pub(super) fn expand(
        &mut self,
        context: &mut Context,
        step: Step,
    ) -> Result<Vec<Step>, ApiError> {
        let (now_ms, cluster) = (context.now_ms, context.cluster);
        let is_late = now_ms >= self.deadline_ms;
        let left_ms = (self.deadline_ms - now_ms).max(1.0);
        let request_ms = self.request_ms(context).min(left_ms);
        let transfer_ms = TRANSFER.ms(context.election_timeout_ms);
        let end_ms = END.ms(context.election_timeout_ms);
        Ok(match step {
            Do(_) => vec![step],
            Step::Check => self.check(context)?,
            Step::Remove(id) => self.remove(context, id)?,
            Step::Add { learner } => self.add(learner),
            Step::Replace { old, votes } => self.replace(old, votes),
            Step::Lock(purpose) => vec![Do(Output::Lock {
                purpose,
                timeout_ms: left_ms,
            })],

            Step::Confirm => match cluster.leader() {
                Some(leader) => vec![Do(Output::Confirm {
                    leader,
                    timeout_ms: request_ms,
                })],
                None => vec![Step::RetryConfirm],
            },
            Step::RetryConfirm if is_late => {
                let no_quorum = cluster.check_quorum("to agree on anything").err();
                // After a first confirmation, other steps may have taken the time.
                let what = match self.report {
                    Some(_) => NOT_FINISHED,
                    None => "No leader confirmed the membership",
                };
                let late = || self.late(Code::Timeout, what, "");
                let refusal = self.refusal.clone().filter(|error| !is_final(error));
                let refusal = refusal
                    .filter(|error| error.code != Code::LearnerBehind || no_quorum.is_none());
                return Err(refusal.or(no_quorum).unwrap_or_else(late));
            }
            Step::RetryConfirm => vec![RETRY, Step::Confirm],

            Step::Reach(changes) => vec![Step::Confirm, Step::Compare(changes)],
            Step::RetryProposal(_) if is_late => return Err(self.why_not_changed()),
            Step::RetryProposal(changes) => vec![RETRY, Step::Reach(changes)],
            Step::Promote => vec![Step::Confirm, Do(Output::QueryLocks), Step::CheckLag],

            Step::BeginTransfer(to) => {
                cluster.check_listed(to)?;
                if !cluster.voters().contains(&to) {
                    let sentence =
                        format!("Node {to} has no vote and cannot lead. Promote it first.");
                    return Err(ApiError::new(Code::NotVoter, sentence));
                }
                cluster.check_responds(to)?;
                vec![Step::Transfer {
                    to,
                    retry_at_ms: 0.0,
                    needed_index: 0,
                }]
            }
            Step::Transfer {
                to,
                retry_at_ms,
                needed_index,
            } => match cluster.leader().map(|id| cluster.node(id)) {
                Some(leader) if leader.id == to => vec![],
                _ if is_late && retry_at_ms > 0.0 => {
                    let rest = " It needs the whole log, a leader that hands over, and then the votes of a majority.";
                    let what = format!("Node {to} did not become leader");
                    return Err(self.late(Code::TransferFailed, &what, rest));
                }
                Some(leader)
                    if now_ms >= retry_at_ms && transfer::has_log(&leader, to, needed_index) =>
                {
                    cluster.check_responds(to)?;
                    transfer::check(cluster, &leader, to)?;
                    vec![
                        Do(Output::Transfer {
                            leader: leader.id,
                            to,
                            timeout_ms: transfer_ms.min(left_ms),
                        }),
                        Step::Transfer {
                            to,
                            retry_at_ms: now_ms + transfer_ms,
                            needed_index: leader.last_index,
                        },
                    ]
                }
                Some(_) | None => vec![
                    POLL,
                    Do(Output::Refresh),
                    Step::Transfer {
                        to,
                        retry_at_ms: retry_at_ms.max(now_ms),
                        needed_index,
                    },
                ],
            },

            Step::AwaitEnd { id, since_ms } => match since_ms {
                None => vec![
                    Do(Output::QueryLocks),
                    Step::AwaitEnd {
                        id,
                        since_ms: Some(now_ms),
                    },
                ],
                Some(_) if !cluster.is_running(id) => vec![],
                // Until most of the others know of the removal, they may need its vote.
                Some(since) if now_ms - since >= end_ms && cluster.is_removal_known(id) => {
                    vec![Do(Output::Stop(id))]
                }
                Some(_) if is_late => vec![],
                Some(_) => {
                    let timeout_ms = REMOVAL_CHECK_MS;
                    vec![Do(Output::AwaitEnd { id, timeout_ms }), step]
                }
            },

            Step::Decide => self.decide(context, &self.confirmed()?.clone())?,
            Step::CheckMajority(change) => self.check_majority(context, change)?,
            Step::CountReached(new) => self.count_reached(now_ms, &new)?,

            // A removed node's lock may be held for another moment. Then the new one doesn't run.
            Step::Run(id)
                if cluster.is_running(id)
                    && (self.is_member(id)? || cluster.record.members.contains(&id)) =>
            {
                vec![]
            }
            Step::Run(id) if self.is_member(id)? => vec![Do(Output::Start(id))],
            Step::Run(id) => vec![Do(Output::Create(id))],

            Step::Compare(changes) => self.compare(changes, request_ms)?,
            Step::CheckLag => self.check_lag(cluster.is_running(self.node), is_late)?,
            Step::HandOver(id) if cluster.leader() == Some(id) => self.hand_over(id)?,
            Step::HandOver(_) => vec![],
            Step::RecordRemoved(id) if self.is_member(id)? => vec![],
            Step::RecordRemoved(id) => vec![Do(Output::RecordRemoved {
                id,
                index: self.confirmed()?.applied,
            })],
        })
    }

    /// How long one request to the leader may take. That doubles after each timeout, because a leader keeps its followers as
    /// long as its heartbeats arrive regularly, even if they take longer than an election timeout.
    pub(super) fn request_ms(&self, context: &Context) -> f64 {
        let first_ms = REQUEST.ms(context.election_timeout_ms);
        first_ms.max(2.0 * self.too_short_ms)
    }

    /// The leader's status, for the steps that come after a confirmation.
    pub(super) fn confirmed(&self) -> Result<&Report, ApiError> {
        self.report.as_deref().ok_or_else(ApiError::wrong_answer)
    }

    pub(super) fn is_member(&self, id: u64) -> Result<bool, ApiError> {
        Ok(self.confirmed()?.membership.has(id))
    }

    /// Proposes those of the changes that aren't in effect.
    fn compare(
        &mut self,
        changes: Vec<MemberChange>,
        timeout_ms: f64,
    ) -> Result<Vec<Step>, ApiError> {
        let members = &self.confirmed()?.membership;
        if !members.voters_outgoing.is_empty() {
            return Ok(vec![Step::RetryProposal(changes)]);
        }
        let mut missing = changes.clone();
        missing.retain(|change| !is_in_effect(*change, members));
        let refusal = self.refusal.take();
        if missing.is_empty() {
            return Ok(vec![]);
        }
        refusal.filter(is_final).map_or(Ok(()), Err)?;
        let propose = Output::Propose {
            leader: self.confirmed()?.id,
            changes: missing,
            timeout_ms,
        };
        Ok(vec![Do(propose), Step::RetryProposal(changes)])
    }

    fn check_lag(&mut self, runs: bool, is_late: bool) -> Result<Vec<Step>, ApiError> {
        let (id, report) = (self.node, self.confirmed()?);
        let stored = matched(report, id);
        if stored > 0 && stored + LAG_MAX >= report.commit {
            Ok(vec![
                Step::CheckMajority(VoterChange::Add(id)),
                Step::Reach(vec![MemberChange::AddVoter(id)]),
            ])
        } else if !report.membership.has(id) {
            Err(ApiError::not_member(id))
        } else if runs && !is_late {
            self.refusal = Some(behind(id, report, runs));
            Ok(vec![POLL, Step::Promote])
        } else {
            Err(behind(id, report, runs))
        }
    }

    fn hand_over(&self, id: u64) -> Result<Vec<Step>, ApiError> {
        let report = self.confirmed()?;
        let able = self.reached.iter().copied();
        let next = able.max_by_key(|voter| (matched(report, *voter), u64::MAX - voter));
        // The new leader may reach fewer voters than the old one.
        let check = Step::CheckMajority(VoterChange::Remove(id));
        Ok(next.map_or_else(Vec::new, |to| {
            vec![Step::BeginTransfer(to), Step::Confirm, check]
        }))
    }

    fn why_not_changed(&self) -> ApiError {
        let refusal = self.refusal.clone().filter(|error| !is_final(error));
        match (refusal, &self.report) {
            (Some(error), Some(report)) if error.code == Code::LearnerBehind => {
                behind(self.node, report, true)
            }
            (Some(error), _) => error,
            (None, _) => self.late(
                Code::Timeout,
                "The membership was not changed",
                " The change may still take effect.",
            ),
        }
    }

    /// A proposal's timeout names the time of that one attempt, which may have been the last millisecond. This error has the
    /// time of the whole change instead, followed by the same likely cause.
    pub(super) fn unanswered_proposal(&self, timeout: ApiError) -> ApiError {
        let without_cause = timeout.past.as_deref();
        let cause = without_cause.and_then(|sentence| timeout.message.strip_prefix(sentence));
        let rest = format!(" It may still take effect.{}", cause.unwrap_or_default());
        ApiError {
            remedy: timeout.remedy,
            ..self.late(Code::Timeout, NOT_FINISHED, &rest)
        }
    }

    /// "`what` within 15 s.`rest`"
    pub(super) fn late(&self, code: Code, what: &str, rest: &str) -> ApiError {
        let limit = match self.timeout_ms {
            ms if ms < 1_000.0 => format!("{} ms", ms.round()),
            ms => format!("{} s", (ms / 100.0).round() / 10.0),
        };
        ApiError::new(code, format!("{what} within {limit}.{rest}"))
    }
}

/// Whether a retry is pointless. Such a refusal counts only after the next confirmation, because
/// its cause may be an earlier attempt of the same change.
fn is_final(refusal: &ApiError) -> bool {
    matches!(
        refusal.code,
        Code::NotMember | Code::AlreadyMember | Code::LastVoter
    )
}

fn is_in_effect(change: MemberChange, members: &Membership) -> bool {
    match change {
        MemberChange::AddVoter(id) => members.voters.contains(&id),
        MemberChange::AddLearner(id) => members.has(id),
        MemberChange::Remove(id) => !members.has(id),
    }
}

/// The newest entry that a member is known to have stored.
fn matched(report: &Report, id: u64) -> u64 {
    let progress = report.progress.iter().find(|progress| progress.id == id);
    progress.map_or(0, |progress| progress.matched)
}

fn behind(id: u64, report: &Report, runs: bool) -> ApiError {
    let cause = if runs {
        "is still behind"
    } else {
        "is not running: start it"
    };
    let sentence = format!(
        "Node {id} has {} of {} log entries. It stays a learner and {cause}. Promote it once it has \
         caught up.",
        matched(report, id),
        report.commit
    );
    ApiError::new(Code::LearnerBehind, sentence).with_past(format!("Node {id} had not caught up."))
}
