//! Changes the members of a cluster, as a state machine.
//!
//! A [`Change`] pursues one [`Goal`]. Its host calls [`Change::handle`] with [`Input::Ok`], carries
//! out the [`Output`] that this returns, and calls it again with the result, until
//! [`Output::Done`]. To give up, the host drops the change and releases the lock.
//!
//! Changes of members have no session that would apply them once, and their answers can be lost.
//! So a change doesn't rely on answers. It compares the wanted membership with the one that a
//! quorum has confirmed, and proposes the difference until there is none. After a timeout, the same
//! call does what is left (`unfinished.rs`).
//!
//! `plan.rs` lists the steps for each goal, and `steps.rs` has those that repeat. `majority.rs`
//! refuses changes that would leave no majority, and `transfer.rs` transfers that can't succeed.

mod majority;
mod plan;
#[cfg(any(test, feature = "testing"))]
pub mod simulated_tab;
mod steps;
#[cfg(test)]
mod tests;
mod transfer;
mod unfinished;

use std::collections::VecDeque;

use tabraft::node::Report;
use tabraft::wire::MemberChange;

use self::steps::Step;
use self::unfinished::Begun;
pub use self::unfinished::Unfinished;
use crate::cluster::state::ClusterState;
use crate::cluster::time_limit::TimeLimit;
use crate::{ApiError, Code};

/// The default time limit of a change in a fast network, in milliseconds.
pub const TIMEOUT_MS: f64 = 15_000.0;
/// The default time limit of a change. Replacing a node takes about twenty round trips.
pub const TIME_LIMIT: TimeLimit = TimeLimit {
    election_timeouts: 20,
    least_ms: TIMEOUT_MS,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Goal {
    /// Starts a node and adds it as a learner. Once it has caught up, it becomes a voter, unless it
    /// is to stay a learner. Without an id, it gets a new one.
    Add {
        id: Option<u64>,
        learner: bool,
    },
    Promote(u64),
    /// A leader hands over first.
    Remove(u64),
    /// Removes this member and adds a new one, by joint consensus.
    Replace(u64),
    TransferLeader(u64),
    /// Records that this node isn't a member, if that is so. The tab that removed it may have died.
    RecordRemoval(u64),
    /// Only finds a leader that a quorum confirms.
    ConfirmLeader,
}

/// The result of the last output.
#[derive(Clone, Debug)]
pub enum Input {
    Ok,
    Failed(ApiError),
    Confirmed(Box<Report>),
    Reached(Vec<u64>),
    Reserved(u64),
}

/// What the host must do next.
#[derive(Clone, Debug, PartialEq)]
pub enum Output {
    /// Ask all nodes for their status, and update the [`ClusterState`].
    Refresh,
    /// Find out which nodes run, and update it.
    QueryLocks,
    /// Wait until this node no longer runs, but at most this long.
    AwaitEnd {
        id: u64,
        timeout_ms: u32,
    },
    Sleep {
        ms: u32,
    },
    /// Take the membership lock, and then read the record. The lock keeps tabs from recording each
    /// other's changes; Raft's guarantees don't depend on it. `purpose` is for those who wait.
    Lock {
        purpose: &'static str,
        timeout_ms: f64,
    },
    Unlock,
    /// Make a linearizable read at this node, then get its status, and read the record if a restore can have changed it. Returns [`Input::Confirmed`].
    Confirm {
        leader: u64,
        timeout_ms: f64,
    },
    /// Make a linearizable read at all these nodes at once, until `needed` of them have answered or
    /// the time is up. Returns [`Input::Reached`] with those that have.
    Probe {
        nodes: Vec<u64>,
        needed: usize,
        timeout_ms: f64,
    },
    Propose {
        leader: u64,
        changes: Vec<MemberChange>,
        timeout_ms: f64,
    },
    Transfer {
        leader: u64,
        to: u64,
        timeout_ms: f64,
    },
    /// Reserve this id or a new one in the record. Returns [`Input::Reserved`].
    Reserve(Option<u64>),
    /// Give a new node an empty disk, and start it.
    Create(u64),
    Start(u64),
    Stop(u64),
    Wipe(u64),
    RecordJoined(u64),
    /// If the record lists this node as a member, record its removal up to this log index.
    RecordRemoved {
        id: u64,
        index: u64,
    },
    /// The change has ended, with the node that it was about. For `Replace`, that is the new one.
    Done(Result<u64, ApiError>),
}

/// What a change may read and change besides its own state.
pub struct Context<'a> {
    pub now_ms: f64,
    pub election_timeout_ms: u64,
    pub cluster: &'a ClusterState,
    pub unfinished: &'a mut Unfinished,
}

pub struct Change {
    goal: Goal,
    timeout_ms: f64,
    deadline_ms: f64,
    /// The time limit of the last confirmation that has timed out, or 0.
    too_short_ms: f64,
    /// What is left to do. A step may put others in front.
    steps: VecDeque<Step>,
    /// The output whose result comes next.
    awaited: Option<Output>,
    /// The node that the change is about, once it is known.
    node: u64,
    /// The leader's status from the last confirmation.
    report: Option<Box<Report>>,
    /// The voters that answered the last probe.
    reached: Vec<u64>,
    /// Why the last proposal failed or had to wait. It is the error if the time runs out.
    refusal: Option<ApiError>,
    /// Set once a failure would leave something half done.
    begun: Option<Begun>,
    may_retry_reservation: bool,
    /// [`ClusterRecord::generation`](crate::cluster::state::ClusterRecord::generation) when the change began.
    generation: Option<(u64, u64)>,
}

impl Change {
    pub fn new(goal: Goal, now_ms: f64, timeout_ms: f64) -> Self {
        Self {
            goal,
            timeout_ms,
            deadline_ms: now_ms + timeout_ms,
            too_short_ms: 0.0,
            steps: goal.first_steps().into(),
            awaited: None,
            node: 0,
            report: None,
            reached: Vec::new(),
            refusal: None,
            begun: None,
            may_retry_reservation: true,
            generation: None,
        }
    }

    pub fn handle(&mut self, context: &mut Context, input: Input) -> Output {
        let record = &context.cluster.record;
        context.unfinished.retain(|id| !record.is_replaced(id));
        // A page has no record until it has joined.
        if record.complete
            && (record.restoring_id().is_some()
                || *self.generation.get_or_insert(record.generation()) != record.generation())
        {
            return Output::Done(Err(ApiError::new(
                Code::Conflict,
                "This change has ended, because new nodes replace all members.",
            )));
        }
        let output = self
            .on_input(input)
            .and_then(|()| self.next_output(context));
        self.awaited = output.as_ref().ok().cloned();
        output.unwrap_or_else(|error| {
            Output::Done(Err(match self.begun {
                Some(begun) => context.unfinished.add(context.now_ms, begun, error),
                None => error,
            }))
        })
    }

    fn on_input(&mut self, input: Input) -> Result<(), ApiError> {
        match (self.awaited.take(), input) {
            (_, Input::Confirmed(report)) => self.report = Some(report),
            (_, Input::Reached(nodes)) => self.reached = nodes,
            (_, Input::Reserved(id)) => self.node = id,
            (Some(Output::Confirm { timeout_ms, .. }), input) => {
                if matches!(input, Input::Failed(error) if error.code == Code::Timeout) {
                    self.too_short_ms = timeout_ms;
                }
                self.prepend(vec![Step::RetryConfirm]);
            }
            (Some(Output::Propose { .. }), Input::Failed(error)) if error.code == Code::Timeout => {
                self.refusal = Some(self.unanswered_proposal(error));
            }
            (Some(Output::Propose { .. }), Input::Failed(error)) => self.refusal = Some(error),
            // The node is removed, so there is nothing to continue.
            (Some(Output::Wipe(_)), Input::Failed(error)) => {
                self.begun = None;
                return Err(error);
            }
            // The next status shows who leads.
            (Some(Output::Transfer { .. }), _) | (_, Input::Ok) => {}
            // It may have been removed by a tab that died before it recorded that.
            (Some(Output::Reserve(Some(id))), Input::Failed(error))
                if error.code == Code::IdUsed && self.may_retry_reservation =>
            {
                self.may_retry_reservation = false;
                self.prepend(vec![
                    Step::RecordRemoved(id),
                    Step::Do(Output::Reserve(Some(id))),
                ]);
            }
            (_, Input::Failed(error)) => return Err(error),
        }
        Ok(())
    }

    fn next_output(&mut self, context: &mut Context) -> Result<Output, ApiError> {
        while let Some(step) = self.steps.pop_front() {
            let next = match step {
                Step::Do(output) => return Ok(output),
                step => self.expand(context, step)?,
            };
            self.prepend(next);
        }
        if self.begun.is_some() {
            context.unfinished.retain(|id| id != self.node);
        }
        Ok(Output::Done(Ok(self.node)))
    }

    fn prepend(&mut self, steps: Vec<Step>) {
        steps
            .into_iter()
            .rev()
            .for_each(|step| self.steps.push_front(step));
    }
}
