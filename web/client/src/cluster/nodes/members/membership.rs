//! Reads the membership from a quorum, and changes it until it is as wanted.
//!
//! Membership changes have no session that would ensure that they take effect once, and their answers can be
//! lost. So this module doesn't rely on answers. It compares the wanted membership with the one that the
//! leader has applied, after a quorum has confirmed the leader, and requests changes until the two agree.
//! After an interruption, the same call does what is left to do.

use tabraft::wire::{Answer, Ask, MemberChange, Membership, Read};

use crate::cluster::nodes::Nodes;
use crate::deadline::Deadline;
use browser::clock::within;
use browser::lock::{self, Held, LockState, Mode};
use model::names;
use model::{ApiError, Code, State};
use storage::registry;

/// A node's status, as the core reports it.
pub type Report = tabraft::node::Report;

/// How long one request may take before it is repeated, in milliseconds.
const ATTEMPT_MS: f64 = 1_500.0;
/// How long to wait before repeating it, in milliseconds.
const PAUSE_MS: u32 = 20;

/// What a quorum is needed for, in an error message.
pub const CHANGE: &str = "to change the membership";

/// How long the browser may take to grant a free lock, in milliseconds.
const LOCK_MS: f64 = 100.0;

/// Held while this tab changes the members.
pub(crate) struct Changing {
    _held: Held,
    nodes: Nodes,
}

impl Drop for Changing {
    fn drop(&mut self) {
        self.nodes.0.changing.set(None);
    }
}

impl Nodes {
    /// The leader's status, after a quorum has confirmed the leader. The confirmation began after this call.
    ///
    /// # Errors
    /// `TIMEOUT`, with the likely cause.
    pub(crate) async fn confirmed(&self, deadline: Deadline) -> Result<Report, ApiError> {
        loop {
            let leader = self.0.view.borrow().leader();
            if leader != 0
                && let Ok(report) = self.confirmed_by(leader, deadline).await
            {
                return Ok(report);
            }
            if !deadline.pause(PAUSE_MS).await {
                self.check_quorum("to agree on anything")?;
                return Err(ApiError::new(
                    Code::Timeout,
                    format!(
                        "No leader confirmed the membership within {}.",
                        deadline.in_words()
                    ),
                ));
            }
        }
    }

    /// Like [`Nodes::confirmed`], but asks one node.
    pub(crate) async fn confirmed_by(
        &self,
        id: u64,
        deadline: Deadline,
    ) -> Result<Report, ApiError> {
        let requests = &self.joined().await?.requests;
        let nothing = Ask::Scan {
            prefix: String::new(),
            limit: 0,
            read: Read::Linearizable,
        };
        let left = || deadline.left(ATTEMPT_MS);
        requests.other(nothing, Some(id), left()).await?;
        match requests.other(Ask::Status, Some(id), left()).await? {
            Answer::Status(report) => Ok(*report),
            _ => Err(ApiError::wrong_answer()),
        }
    }

    /// Requests changes until the membership is as wanted.
    ///
    /// # Errors
    /// Why the leader refuses; `TIMEOUT`.
    pub(crate) async fn reach(
        &self,
        wanted: impl Fn(&Membership) -> bool,
        changes: &[MemberChange],
        deadline: Deadline,
    ) -> Result<Report, ApiError> {
        let requests = &self.joined().await?.requests;
        let mut refused: Option<ApiError> = None;
        loop {
            let report = match self.confirmed(deadline).await {
                Ok(report) => report,
                Err(error) => return Err(refused.unwrap_or(error)),
            };
            let settled = report.membership.voters_outgoing.is_empty();
            if settled && wanted(&report.membership) {
                return Ok(report);
            }
            if settled && let Some(error) = refused.take_if(|error| is_final(error)) {
                return Err(error);
            }
            if settled {
                let ask = Ask::ChangeMembership(changes.to_vec());
                let asked = requests.other(ask, Some(report.id), deadline.left(ATTEMPT_MS));
                refused = asked.await.err();
            }
            if !deadline.pause(PAUSE_MS).await {
                let late = || {
                    let sentence = format!(
                        "The membership was not changed within {}. The change may still take \
                         effect.",
                        deadline.in_words()
                    );
                    ApiError::new(Code::Timeout, sentence)
                };
                return Err(refused.unwrap_or_else(late));
            }
        }
    }

    /// # Errors
    /// `NO_QUORUM`, with the number of voters that run and that are needed. `what_for` completes the
    /// sentence: "to ...".
    pub(crate) fn check_quorum(&self, what_for: &str) -> Result<(), ApiError> {
        let voters = self.0.view.borrow().voters();
        let status = self.status();
        let count = |state| {
            let is_so = |id: &&u64| {
                let node = status.nodes.iter().find(|node| node.id == **id);
                node.is_some_and(|node| node.state == state)
            };
            voters.iter().filter(is_so).count()
        };
        let running = count(State::Running);
        let needed = voters.len() / 2 + 1;
        if running >= needed {
            return Ok(());
        }
        let mut asleep = status.nodes.iter();
        let asleep = asleep.find(|it| it.problem_code == Code::TabAsleep.name());
        if let Some(node) = asleep {
            let sentence = format!(
                "{needed} of {} voters are needed {what_for}. {}",
                voters.len(),
                node.problem
            );
            return Err(ApiError::new(Code::NoQuorum, sentence));
        }
        if self.has_lost_majority() {
            let sentence = format!(
                "{needed} of {} voters are needed {what_for}, but fewer still have their data. Press the \
                 button beside the status, or call tabraft.continueWithRest().",
                voters.len()
            );
            return Err(ApiError::new(Code::NoQuorum, sentence));
        }
        Err(ApiError::new(
            Code::NoQuorum,
            no_quorum_sentence(
                what_for,
                voters.len(),
                needed,
                running,
                count(State::Paused),
            ),
        ))
    }

    /// Whether so many voters have lost their data that the others can never form a majority.
    pub(crate) fn has_lost_majority(&self) -> bool {
        let voters = self.0.view.borrow().voters();
        let status = self.status();
        let is_lost = |id: &&u64| {
            let mut nodes = status.nodes.iter();
            nodes.any(|it| it.id == **id && it.has_lost_its_disk())
        };
        let lost = voters.iter().filter(is_lost).count();
        voters.len() - lost < voters.len() / 2 + 1 && lost > 0
    }

    /// Adds the likely cause to the error of a call that wasn't answered, as far as this tab knows it. If
    /// `node` is given, that node was asked rather than the leader.
    pub(crate) fn explained(&self, error: ApiError, node: Option<u64>) -> ApiError {
        let asks_in_vain = [Code::Timeout, Code::NoLeader, Code::Busy].contains(&error.code);
        if !asks_in_vain {
            return error;
        }
        let unreached = node.and_then(|id| self.check_reacts(id).err());
        let unreached = unreached.or_else(|| self.check_quorum("to answer").err());
        // A leader in a frozen tab looks like one with a slow disk.
        if error.code == Code::Busy && unreached.is_none() {
            return error;
        }
        let why = match unreached {
            Some(unreached) => unreached.message,
            None if self.faults().is_empty() => return error,
            None => "Some links are cut or impaired.".into(),
        };
        ApiError {
            message: format!("{} {why}", error.message),
            ..error
        }
    }

    /// Makes sure that only one tab at a time changes the members, so that what it writes to the cluster's
    /// record is about its own change. Raft's guarantees don't depend on this lock. `what` says what this tab
    /// is doing, for calls that find the lock taken.
    ///
    /// # Errors
    /// `BUSY`, which says who is changing the members; `TIMEOUT`.
    pub(crate) async fn membership_lock(
        &self,
        what: &'static str,
        deadline: Deadline,
    ) -> Result<Changing, ApiError> {
        let name = names::membership_lock(self.name());
        // The browser grants a free lock quickly, but not instantly.
        let most = deadline.left(f64::from(u32::MAX)).max(LOCK_MS) as u32;
        match within(lock::acquire(&name, Mode::Wait), most).await {
            Some(Ok(Some(held))) => {
                self.0.changing.set(Some(what));
                Ok(Changing {
                    _held: held,
                    nodes: self.clone(),
                })
            }
            Some(Err(error)) => Err(registry::RegistryError::from(error).into()),
            _ => Err(self.why_no_lock(&name, deadline).await),
        }
    }

    async fn why_no_lock(&self, name: &str, deadline: Deadline) -> ApiError {
        if let Some(what) = self.0.changing.get() {
            return ApiError::new(
                Code::Busy,
                format!("This tab is still {what}. Try again when that is done."),
            );
        }
        let locks = lock::query().await.unwrap_or_default();
        let is_held =
            |(held, state): &(String, LockState)| held == name && *state == LockState::Held;
        if locks.iter().any(is_held) {
            return ApiError::new(
                Code::Busy,
                "Another tab is changing the membership. Try again when it is done.",
            );
        }
        ApiError::new(
            Code::Timeout,
            format!(
                "The change could not start within {}. Nothing was changed.",
                deadline.in_words()
            ),
        )
    }

    /// Records in the cluster's record that a node isn't a member, according to a confirmed report. The
    /// caller must have held the membership lock since before that report.
    pub(crate) async fn note_removal(&self, id: u64, report: &Report) -> Result<(), ApiError> {
        let record = registry::find(self.name()).await?;
        let listed = record.is_some_and(|record| record.members.contains(&id));
        if listed && !report.membership.has(id) {
            registry::mark_removed(self.name(), id, report.applied).await?;
        }
        self.tell_record().await;
        Ok(())
    }
}

/// Whether repeating the request is pointless. The refusal may also come from a change that did take effect,
/// but then the membership is as wanted.
fn is_final(error: &ApiError) -> bool {
    matches!(
        error.code,
        Code::NotMember | Code::AlreadyMember | Code::LastVoter
    )
}

fn no_quorum_sentence(
    what_for: &str,
    voters: usize,
    needed: usize,
    running: usize,
    paused: usize,
) -> String {
    let running_words = match running {
        0 => "none is running".to_owned(),
        1 => "1 is running".to_owned(),
        _ => format!("{running} are running"),
    };
    let more = match needed - running {
        1 => "one more".to_owned(),
        more => format!("{more} more"),
    };
    let how = match paused {
        0 => "Start",
        1 => "1 is paused. Resume it, or start",
        _ => "Others are paused. Resume or start",
    };
    format!(
        "{needed} of {voters} voters are needed {what_for}; {running_words}. \
         {how} {more}."
    )
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    #[test]
    fn a_lost_quorum_is_told_in_numbers() {
        assert_eq!(
            no_quorum_sentence(CHANGE, 3, 2, 1, 0),
            "2 of 3 voters are needed to change the membership; 1 is running. Start one more."
        );
        assert_eq!(
            no_quorum_sentence(CHANGE, 5, 3, 0, 0),
            "3 of 5 voters are needed to change the membership; none is running. Start 3 more."
        );
        assert_eq!(
            no_quorum_sentence("to write", 3, 2, 1, 2),
            "2 of 3 voters are needed to write; 1 is running. Others are paused. Resume or start \
             one more."
        );
    }
}
