//! Notices when the cluster does something that the paper's figure 2 doesn't have.

use std::collections::BTreeMap;

use tabraft::node::Reason;
use tabraft::node::facts::CampaignCause;

use crate::history::History;
use model::recording::message::{CLIENT, Operation};
use model::recording::point::{Point, What};
use model::{Role, State, Status};

/// How many points are searched, and how many differences are told at once.
const SEARCHED: usize = 400;
const TOLD_MAX: usize = 2;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Difference {
    PreVote,
    StepDown,
    NoTimeout,
    Lease,
    Retry,
    Salvage,
}

impl Difference {
    pub fn sentence(self, node: u64) -> String {
        match self {
            Self::PreVote => format!(
                "Node {node} asked whether it could win (pre-vote). In the paper, each timeout starts a new term."
            ),
            Self::StepDown => format!(
                "Node {node} stepped down by itself. In the paper, a leader stays until it hears of a later term."
            ),
            Self::NoTimeout => format!(
                "Node {node} started an election at once. In the paper, it waits for its timeout."
            ),
            Self::Lease => format!(
                "Node {node} had a leader, so it ignored a request for a vote or pre-vote. Section 6 adds this rule to figure 2."
            ),
            Self::Salvage => format!(
                "Node {node} read entries from the old leader's disk. In the paper, only messages carry entries."
            ),
            Self::Retry => format!(
                "A client sent its request again, to node {node}. That is in section 8 of the Raft paper."
            ),
        }
    }
}

/// The newest differences since the write before the last one, each with its node.
pub fn recent(history: &History, status: &Status, at_ms: f64) -> Vec<(Difference, u64)> {
    let (mut found, mut elections) = (Vec::new(), 0);
    let mut add = |difference, node| {
        if found.len() < TOLD_MAX && found.iter().all(|(known, _)| *known != difference) {
            found.push((difference, node))
        }
    };
    let salvage = since_answer(history, at_ms, 2).find(|point| point.is_salvage());
    salvage.inspect(|point| add(Difference::Salvage, point.node));
    let asking = status.nodes.iter().find(|node| {
        node.state == State::Running && node.role == Role::Precandidate && node.term > 1
    });
    asking.inspect(|node| add(Difference::PreVote, node.id));
    for point in
        since_answer(history, at_ms, 2).take_while(|point| !matches!(point.what, What::Started))
    {
        // What led to an earlier leader would look like a remark on this one.
        elections += usize::from(point.became(Role::Leader).is_some());
        if elections == 2 {
            break;
        }
        of_point(history, point).inspect(|difference| add(*difference, point.node));
    }
    // A retried write stays in the logs, so it is explained for longer.
    retry(since_answer(history, at_ms, 6)).inspect(|node| add(Difference::Retry, *node));
    found
}

/// The points, newest first, back to the `count`th last answer to a write.
fn since_answer(history: &History, at_ms: f64, mut count: usize) -> impl Iterator<Item = &Point> {
    history
        .points
        .until(at_ms)
        .take(SEARCHED)
        .take_while(move |point| {
            count -= usize::from(
                matches!(&point.what, What::Sent(it) if it.to == CLIENT && it.entries.0 > 0),
            );
            count > 0
        })
}

/// The node that got a write after another node had been asked. A page's first write begins with its session.
fn retry<'a>(newest_first: impl Iterator<Item = &'a Point>) -> Option<u64> {
    let mut last_asked = BTreeMap::new();
    newest_first
        .filter_map(Point::message)
        .filter(|it| {
            it.from == CLIENT
                && it.request != 0
                && matches!(
                    it.operation,
                    Some(Operation::Write | Operation::OpenSession)
                )
        })
        .find_map(|it| {
            Some(*last_asked.entry(it.request).or_insert(it.to)).filter(|node| *node != it.to)
        })
}

fn of_point(history: &History, point: &Point) -> Option<Difference> {
    match (&point.what, point.campaign_cause()) {
        (What::Refused(refused), _) => {
            matches!(refused.reason, Reason::LeaderIsAlive(_)).then_some(Difference::Lease)
        }
        (_, Some(CampaignCause::Succession(_) | CampaignCause::Transfer(_))) => {
            Some(Difference::NoTimeout)
        }
        _ => {
            let (now, lanes) = (point.became(Role::Follower)?, &history.points.lanes);
            let (_, before) = lanes.at(point.node, point.at_ms.next_down())?.state?;
            match before.role {
                _ if before.term != now.term => None,
                Role::Leader => Some(Difference::StepDown),
                Role::Precandidate => Some(Difference::PreVote),
                _ => None,
            }
        }
    }
}

#[test]
fn a_leader_steps_down_by_itself_only_if_its_term_stays() {
    for (term, expected) in [(2, vec![(Difference::StepDown, 1)]), (3, vec![])] {
        let mut script = crate::replay::tests::Script::new();
        script.add(1, What::Became, |it| {
            (it.role, it.term) = (Role::Follower, term)
        });
        assert_eq!(
            recent(&script.history, &Status::default(), f64::INFINITY),
            expected
        );
    }
}
