//! Says why a call can't succeed, or why it hasn't.

use tabraft::client::{Error, RequestKind};
use tabraft::node::capacity::DATA_BYTES_MAX;

use super::ClusterState;
use crate::protocol::names::PLACE;
use crate::{ApiError, Code, State};

/// A node that has sent no status for this long is the reason for a timeout, in milliseconds.
const SILENT_MS: f64 = 2_000.0;

impl ClusterState {
    /// Fails with `NO_SUCH_NODE`.
    pub fn check_listed(&self, id: u64) -> Result<(), ApiError> {
        self.listed()
            .contains(&id)
            .then_some(())
            .ok_or_else(|| ApiError::no_such_node(id))
    }

    /// Fails with `NO_SUCH_NODE` or `REMOVED`.
    pub fn check_startable(&self, id: u64) -> Result<(), ApiError> {
        self.check_listed(id)?;
        if self.record.removed.contains(&id) {
            return Err(ApiError::removed(id));
        }
        Ok(())
    }

    /// Fails with `NO_SUCH_NODE`, `NOT_RUNNING`, `PAUSED` or `TAB_ASLEEP`.
    pub fn check_responds(&self, id: u64) -> Result<(), ApiError> {
        self.check_listed(id)?;
        let node = self.node(id);
        match node.state {
            State::Running => Ok(()),
            State::Paused if self.asleep.contains(&id) => {
                Err(ApiError::new(Code::TabAsleep, node.problem)
                    .with_past(format!("Node {id} did not answer.")))
            }
            State::Paused => Err(ApiError::paused(id)),
            State::Stopped | State::Failed => Err(ApiError::not_running(id)),
        }
    }

    /// Fails with `NO_QUORUM` unless a majority responds. `purpose` begins with "to".
    pub fn check_quorum(&self, purpose: &str) -> Result<(), ApiError> {
        let (status, quorum) = (self.status("", &[]), self.quorum());
        let voters = |state| status.ids(|node| node.state == state && quorum.contains(node.id));
        let running = voters(State::Running);
        let (missing, running) = (quorum.missing(&running), running.len());
        if missing == 0 {
            return Ok(());
        }
        let mut remedy = None;
        let cause = if let Some(id) = self.asleep.iter().find(|id| self.is_running(**id)) {
            format!(". {}", self.asleep_sentence(*id))
        } else if self.survivors().is_some() {
            let call = if self.record.archive.is_some() {
                "restoreFromArchive()"
            } else {
                "continueWithRest()"
            };
            remedy = Some(call.into());
            // The status line has the button for that. Its label depends on the archive and on the kind of cluster.
            ", but fewer still have their data. Only new nodes can continue.".to_owned()
        } else if let Some((id, failure)) = voters(State::Failed).into_iter().find_map(|id| {
            Some((
                id,
                self.failure(id)
                    .filter(|failure| !failure.code.is_lost_disk())?,
            ))
        }) {
            format!(", but node {id} has failed. {}", failure.message)
        } else {
            let runs = match running {
                0 => "none is".to_owned(),
                1 => "1 is".to_owned(),
                _ => format!("{running} are"),
            };
            let remedy = match voters(State::Paused).len() {
                0 => "Restart",
                1 => "Another is paused. Resume or restart",
                _ => "Others are paused. Resume or restart",
            };
            let more = match missing {
                1 => "one".to_owned(),
                more => more.to_string(),
            };
            let links = if self.has_faulty_links() {
                " Some links are cut or impaired."
            } else {
                ""
            };
            format!("; {runs} running. {remedy} {more} more.{links}")
        };
        let sentence = format!(
            "{} of {} voters are needed {purpose}{cause}",
            running + missing,
            quorum.voters().len()
        );
        Err(ApiError {
            remedy,
            ..ApiError::new(Code::NoQuorum, sentence).with_past("Too few voters were running.")
        })
    }

    /// What a running node says if its replies wait for the archive.
    pub fn archive_problem(&self) -> Option<String> {
        let mut reports = self.running().filter_map(|id| self.report(id));
        Some(
            reports
                .find(|node| node.problem_code == Some(Code::ArchiveFailed))?
                .problem
                .clone(),
        )
    }

    fn has_faulty_links(&self) -> bool {
        self.has_simulated_cuts || !self.links.faults().is_empty()
    }

    /// See [`Status::survivors`](crate::Status::survivors).
    pub fn survivors(&self) -> Option<Vec<u64>> {
        let mut status = self.status("", &[]);
        status.mark_wiped(|id| self.wiped.contains(&id));
        status.survivors()
    }

    /// The error of a request, with its likely cause as far as this tab knows it. `node` is the
    /// node that was asked, if not the leader. The call has waited for `timeout_ms`.
    pub fn explain(
        &self,
        now_ms: f64,
        error: Error,
        node: Option<u64>,
        timeout_ms: f64,
    ) -> ApiError {
        let mut explained = request_error(error, timeout_ms);
        explained.past = Some(explained.message.clone());
        if !matches!(
            error,
            Error::Timeout(_) | Error::NoLeader | Error::NoSession(_) | Error::SendWindowFull
        ) {
            return explained;
        }
        let asked = node.or(self.target().id());
        // Simulated nodes are silent while their time stands still.
        let is_real = |id: &u64| self.tab_of(*id).is_some_and(|tab| tab != PLACE);
        let silent =
            asked.filter(|id| is_real(id) && self.is_silent_since(*id, now_ms - SILENT_MS));
        let unreached = node.and_then(|id| self.check_responds(id).err());
        let cause =
            if let Some(unreached) = unreached.or_else(|| self.check_quorum("to answer").err()) {
                explained.remedy = unreached.remedy;
                unreached.message
            } else if let Some(problem) = self.archive_problem() {
                problem
            } else if let Some(id) = silent {
                self.asleep_sentence(id)
            } else if error != Error::SendWindowFull && self.has_faulty_links() {
                "Some links are cut or impaired.".to_owned()
            } else {
                return explained;
            };
        explained.message = format!("{} {cause}", explained.message);
        explained
    }
}

fn request_error(error: Error, timeout_ms: f64) -> ApiError {
    let timeout = |rest: &str| {
        let seconds = timeout_ms.round() / 1_000.0;
        ApiError::new(Code::Timeout, format!("No answer in {seconds} s.{rest}"))
    };
    let (code, sentence) = match error {
        Error::Refused(refusal) => return refusal.into(),
        Error::NoSession(id) => {
            let sentence = format!(
                "Node {id} did not open a session for this tab in time. The write was not sent."
            );
            return ApiError::new(Code::Busy, sentence);
        }
        Error::Redirected { node, leader } => {
            let why = match leader {
                0 => "did not lead, and knew no leader".to_owned(),
                _ if leader == node => "accepted no writes".to_owned(),
                _ => format!("did not lead, and named node {leader}"),
            };
            return ApiError::new(
                Code::Redirected,
                format!("Node {node} {why}. The write can only take effect if a log has it."),
            );
        }
        Error::ClusterFull => {
            let sentence = format!(
                "The cluster can't hold more than {} MiB of keys and values. Delete some to make \
                 room. Nothing was written.",
                DATA_BYTES_MAX >> 20
            );
            return ApiError::new(Code::ClusterFull, sentence);
        }
        Error::Timeout(RequestKind::Write) => return timeout(" The write may still take effect."),
        Error::Timeout(RequestKind::LinearizableRead) => {
            return timeout(" A linearizable read needs a leader and a majority.");
        }
        Error::SendWindowFull => (
            Code::Busy,
            "Too many requests of this tab were waiting. Nothing was sent.",
        ),
        Error::NoLeader => (
            Code::NoLeader,
            "No leader was found in time. The request had no effect.",
        ),
        Error::SessionExpired => (
            Code::SessionExpired,
            "The cluster has forgotten this tab's session. Whether the write took effect is unknown.",
        ),
        // Only a jump in simulated time cancels calls.
        Error::Cancelled => (
            Code::Jumped,
            "The simulation went to another moment, so this call's outcome is unknown.",
        ),
        _ => return timeout(""),
    };
    ApiError::new(code, sentence)
}
