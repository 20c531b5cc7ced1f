//! Checks the notes on the paper, the reasons for refusals, and the details of points.

use model::recording::point::{Detail, Point};
use tabraft::node::{Reason, Refused};
use tabraft::wire::{RaftKind, Report, Role};
use view_model::history::moment::PRESENT;
use view_model::paper::differences::{self, Difference};
use view_model::paper::refusals;

use crate::ensure;
use crate::kinds::check_kinds;
use crate::page::Page;
use crate::truth::{Fact, Truth, term_at};

pub fn check(truth: &Truth, page: &Page) -> Result<(), String> {
    for (node, refused) in refusals::standing(&page.history, PRESENT) {
        ensure!(
            is_true_refusal(truth, node, &refused),
            "a note claims that node {node} has {refused:?}"
        );
    }
    let nodes = page.present().nodes;
    let index = nodes.iter().map(|node| node.commit).max().unwrap_or(0);
    if let Some(node) = differences::retry(&page.history, index) {
        ensure!(
            is_true_difference(truth, Difference::Retry, node)
                && truth.replies.contains(&(node, index)),
            "a note claims that entry {index} was sent again, to node {node}"
        );
    }
    Ok(())
}

pub fn is_true_difference(truth: &Truth, difference: Difference, node: u64) -> bool {
    let facts = &truth.facts[&node];
    let mut arrived = truth
        .arrived
        .iter()
        .filter(|(message, _)| message.to == node);
    check_kinds!("difference": match difference {
        Difference::PreVote => truth.reports(node).any(|node| node.role == Role::PreCandidate),
        Difference::StepDown | Difference::CheckQuorum => facts.array_windows().any(|[old, new]| {
            (old.node.role, new.node.role) == (Role::Leader, Role::Follower) && (old.node.term, old.turn.epoch) == (new.node.term, new.turn.epoch)
        }),
        Difference::Lease => arrived.any(|(message, at)| {
            matches!(message.kind, RaftKind::RequestVote | RaftKind::RequestPreVote)
                && facts[*at..].iter().any(|fact| (fact.node.leader != 0 || fact.state == model::State::Paused) && fact.node.term < message.term)
        }),
        Difference::Retry => truth.requests.values().any(|nodes| nodes.len() > 1 && nodes.contains(&node)),
        Difference::Salvage => truth.salvages.iter().any(|(id, _)| *id == node),
    })
}

/// Whether the request has arrived, and the reason was true just before or after that.
pub fn is_true_refusal(truth: &Truth, id: u64, refused: &Refused) -> bool {
    let Refused {
        kind,
        from,
        term,
        index,
        log_term,
        reason,
    } = *refused;
    let holds = |node: &Report| {
        check_kinds!("refusal": match reason {
            Reason::LaterTerm(later) => later > term && node.term == later,
            Reason::VotedFor(other) => other != from && (node.term, node.vote) == (term, other),
            Reason::TermHasLeader(leader) => (node.term, node.leader) == (term, leader),
            Reason::LeaderIsAlive(leader) => node.term < term && node.leader == leader,
            Reason::NewerLog { index: last, term: last_term } =>
                (last_term, last) > (log_term, index) && node.last_index == last && term_at(node, last).is_none_or(|real| real == last_term),
            Reason::MissingEntry => node.last_index < index,
            Reason::OtherTerm(other) => other != log_term && term_at(node, index) == Some(other),
            Reason::NoLog => node.last_index == 0,
        })
    };
    let arrivals = truth.arrived.iter().filter(|(message, _)| {
        (
            message.kind,
            message.from,
            message.to,
            message.term,
            message.index,
        ) == (kind, from, id, term, index)
    });
    // A paused node handles all its messages in one step, so its states in between aren't seen.
    let fits = |fact: &Fact| holds(&fact.node) || fact.state == model::State::Paused;
    arrivals.flat_map(|(_, at)| truth.facts[&id][*at..].iter().take(2)).any(fits)
// A salvaged log is handled like an append.
|| kind == RaftKind::Append && truth.salvage_attempts.contains(&(id, from))
}

/// `fact` is what the node was at the end of the point's turn.
pub fn is_true_detail(truth: &Truth, point: &Point, detail: &Detail, fact: &Fact) -> bool {
    let real = &fact.node;
    check_kinds!("detail": match detail {
        Detail::Campaign(_) => matches!(real.role, Role::Candidate | Role::PreCandidate),
        Detail::Answers(request) => {
            let response = point.departure().expect("a response");
            response.agrees == Some(request.refused.is_none())
                && request.refused.is_none_or(|refused| is_true_refusal(truth, point.node, &refused))
                && (response.agrees == Some(false) || request.term == response.term && response.entries.1 >= request.entries.0)
        },
        Detail::Wrote(write) => write.entries.1 <= fact.durable && write.hard_state.term <= real.term && write.snapshot.is_none_or(|index| index == real.snapshot.0),
        Detail::DiskHandover => real.role == Role::Leader && fact.durable < real.commit,
        Detail::Raised(raised) => raised.term == real.term && truth.has_raised(point.node, raised),
        Detail::Recovered(found) =>
            (found.snapshot, found.last_index, found.hard_state.term, found.hard_state.vote) == (real.snapshot.0, real.last_index, real.term, real.vote),
    })
}
