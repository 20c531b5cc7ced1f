//! A node's reports and events in the words of the console API.

use tabraft::node::{Event, Report, Role as RaftRole};

use crate::DiskFault;
use crate::api::status::{NodeStatus, Progress, Role, State};
use crate::recording::event::Occurrence;
use crate::recording::turn::AsOf;

/// Converts a report to the form that the console API returns.
pub fn status_of(report: &Report, state: State, epoch: u64) -> NodeStatus {
    NodeStatus {
        id: report.id,
        state,
        role: role_of(report.role),
        here: false,
        term: report.term,
        vote: report.vote,
        leader: report.leader,
        first_index: report.first_index,
        last_index: report.last_index,
        commit: report.commit,
        applied: report.applied,
        snapshot_index: report.snapshot.0,
        snapshot_term: report.snapshot.1,
        wal_records: report.wal_records,
        wal_bytes: report.wal_bytes,
        keys: report.keys,
        digest: format!("{:016x}", report.digest),
        epoch,
        voters: report.membership.voters.clone(),
        learners: report.membership.learners.clone(),
        member: true,
        terms: report.terms.clone(),
        progress: report
            .progress
            .iter()
            .map(|progress| Progress {
                id: progress.id,
                matched: progress.matched,
                next: progress.next,
            })
            .collect(),
        problem: String::new(),
        tab: String::new(),
        problem_code: None,
        outgoing: report.membership.voters_outgoing.clone(),
        removed: false,
        on_device: false,
        as_of: AsOf::default(),
        preview: None,
        disk_fault: DiskFault::default(),
    }
}

pub fn role_of(role: RaftRole) -> Role {
    match role {
        RaftRole::Leader => Role::Leader,
        RaftRole::Follower => Role::Follower,
        RaftRole::Candidate => Role::Candidate,
        RaftRole::PreCandidate => Role::Precandidate,
        RaftRole::Learner => Role::Learner,
    }
}

/// What a node reports, in the words of the page's events, and the term that it belongs to.
pub fn occurrence_of(event: &Event) -> (Occurrence, u64) {
    match *event {
        Event::Changed { role, term, leader } => {
            let role = role_of(role);
            (Occurrence::Role { role, leader }, term)
        }
        Event::SnapshotTaken { index, first_index } => {
            (Occurrence::SnapshotTaken { index, first_index }, 0)
        }
        Event::SnapshotInstalled { index } => (Occurrence::SnapshotInstalled { index }, 0),
        Event::MembershipChanged {
            index,
            ref membership,
        } => {
            let members = Occurrence::Members {
                index,
                voters: membership.voters.clone(),
                learners: membership.learners.clone(),
                outgoing: membership.voters_outgoing.clone(),
            };
            (members, 0)
        }
        Event::Removed { index } => (Occurrence::Removed { index }, 0),
        Event::Salvaged { leader, entries } => (Occurrence::Salvaged { leader, entries }, 0),
        Event::NotSalvaged { leader, ref reason } => {
            let reason = reason.to_string();
            (Occurrence::NotSalvaged { leader, reason }, 0)
        }
        Event::SteppedDown { ticks } => (Occurrence::SteppedDown { ticks }, 0),
    }
}
