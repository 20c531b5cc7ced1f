//! Checks what the status line claims at a moment.

use std::collections::{BTreeMap, BTreeSet};

use model::recording::point::Ending;
use model::{Code, FaultyLink, LinkFault, State, Status};
use tabraft::wire::{Membership, Report, Role};
use view_model::history::History;
use view_model::summary::{self, Absence, Badge, Claim, Faults, Left, Observation};

use crate::ensure;
use crate::kinds::check_kinds;
use crate::truth::{Fact, Truth, is_majority, term_at};

/// Only a browser's hosts report these, so some epochs of the simulated nodes are given one.
fn problem(id: u64, epoch: u64) -> Option<Code> {
    let codes = [
        Code::TabAsleep,
        Code::StorageStuck,
        Code::StorageError,
        Code::Damaged,
        Code::Damaged,
    ];
    codes.get((id + 5 * epoch) as usize % 11).copied()
}

/// `hosted` has what the nodes really were that ran or were paused.
pub fn check(
    truth: &Truth,
    history: &History,
    at_ms: f64,
    mut status: Status,
    hosted: &BTreeMap<u64, &Fact>,
) -> Result<(), String> {
    for node in &mut status.nodes {
        (node.state, node.problem_code) = match (node.state, problem(node.id, node.epoch)) {
            (State::Stopped, code @ Some(Code::StorageError | Code::Damaged)) if node.epoch > 0 => {
                (State::Failed, code)
            }
            both @ ((State::Paused, Some(Code::TabAsleep))
            | (State::Running, Some(Code::StorageStuck))) => both,
            (state, _) => (state, None),
        };
        if node.state == State::Failed {
            node.problem = format!("The disk of node {} has failed.", node.id);
        }
    }
    let mut links = history.faults_at(at_ms).to_vec();
    let slow = LinkFault {
        delay_ms: 1.0,
        ..LinkFault::default()
    };
    links.extend(
        (links.is_empty() && status.term == 3).then_some(FaultyLink {
            from: 1,
            to: 2,
            fault: slow,
        }),
    );
    let ending = &|id| history.ending(id, at_ms);
    let summary = summary::describe(
        &status,
        &Faults {
            archive: None,
            links: &links,
            ending,
            starting: &[],
        },
    );
    let newest = status.newest_quorum();
    let mut all = truth
        .facts
        .values()
        .flatten()
        .map(|fact| &fact.node.membership);
    let members = status
        .newest()
        .map_or(Some(Membership::of_voters(newest.voters())), |node| {
            all.find(|real| (&real.voters, &real.voters_outgoing) == (&node.voters, &node.outgoing))
                .cloned()
        });
    let moment = Moment {
        truth,
        status: &status,
        hosted,
        links: &links,
        members: members.ok_or("these voters never were")?,
    };
    let can_commit = moment.running().any(|node| moment.can_commit(node));
    let is_right = match summary.badge {
        Badge::Healthy | Badge::Degraded => can_commit,
        Badge::NoQuorum => !can_commit,
        _ => true,
    };
    ensure!(
        is_right,
        "the badge is wrong about whether a write would commit: {summary:?}"
    );
    for claim in &summary.claims {
        ensure!(moment.is_true(claim), "the status line claims {claim:?}");
        if let Claim::Leads { node, .. } | Claim::CanCommit { node, .. } = *claim {
            ensure!(
                moment.runs(node, |leader| moment.can_commit_steadily(leader))
                    || summary.claims.contains(&Claim::NeedsFlappingLinks { node }),
                "the status line doesn't say that node {node} needs a flapping link: {summary:?}"
            );
        }
    }
    Ok(())
}

struct Moment<'a> {
    truth: &'a Truth,
    status: &'a Status,
    hosted: &'a BTreeMap<u64, &'a Fact>,
    links: &'a [FaultyLink],
    members: Membership,
}

impl Moment<'_> {
    fn running(&self) -> impl Iterator<Item = &Report> {
        self.hosted
            .values()
            .filter(|fact| fact.state == State::Running)
            .map(|fact| &fact.node)
    }

    fn runs(&self, id: u64, is_wanted: impl Fn(&Report) -> bool) -> bool {
        self.running().any(|node| node.id == id && is_wanted(node))
    }

    fn is_cut(&self, a: u64, b: u64) -> bool {
        self.links
            .iter()
            .any(|link| link.fault.is_cut() && [(a, b), (b, a)].contains(&(link.from, link.to)))
    }

    fn can_commit(&self, leader: &Report) -> bool {
        let accepts =
            |id| !self.is_cut(leader.id, id) && self.runs(id, |voter| voter.term <= leader.term);
        leader.role == Role::Leader && is_majority(&leader.membership, accepts)
    }

    fn flaps(&self, a: u64, b: u64) -> bool {
        self.links.iter().any(|link| {
            link.fault.flapping.is_some() && [(a, b), (b, a)].contains(&(link.from, link.to))
        })
    }

    /// Whether it can also commit while all flapping links are down.
    fn can_commit_steadily(&self, leader: &Report) -> bool {
        let accepts = |id| {
            !self.is_cut(leader.id, id)
                && !self.flaps(leader.id, id)
                && self.runs(id, |voter| voter.term <= leader.term)
        };
        is_majority(&leader.membership, accepts)
    }

    fn voters(&self) -> Vec<u64> {
        Vec::from_iter(BTreeSet::from_iter(
            [&self.members.voters[..], &self.members.voters_outgoing].concat(),
        ))
    }

    fn can_win(&self, node: &Report, compares_logs: bool) -> bool {
        let log = |node: &Report| (term_at(node, node.last_index), node.last_index);
        let votes = |id| {
            !self.is_cut(node.id, id)
                && self.runs(id, |voter| !compares_logs || log(voter) <= log(node))
        };
        self.voters().contains(&node.id) && is_majority(&self.members, votes)
    }

    /// The fewest voters that must start or fail so that a majority runs, or doesn't.
    fn distance(&self, to_majority: bool) -> Option<usize> {
        let voters = self.voters();
        let arrives = |changed: &u32| {
            let is_changed = |id| {
                voters
                    .binary_search(&id)
                    .is_ok_and(|at| changed >> at & 1 == 1)
            };
            is_majority(&self.members, |id| {
                self.runs(id, |_| true) != is_changed(id)
            }) == to_majority
        };
        (0..1 << voters.len())
            .filter(arrives)
            .map(|set| set.count_ones() as usize)
            .min()
    }

    fn is_true(&self, claim: &Claim) -> bool {
        let shown = |id: &u64| self.status.node(*id).expect("a listed node");
        let has = |id: &u64, code| problem(*id, shown(id).epoch) == Some(code);
        let is_down = |id: &u64| !self.hosted.contains_key(id);
        let is_paused = |id: &u64| {
            self.hosted
                .get(id)
                .is_some_and(|fact| fact.state == State::Paused)
        };
        let ended = |id: &u64, how| {
            is_down(id)
                && self
                    .truth
                    .ended
                    .range((*id, shown(id).epoch)..(*id + 1, 0))
                    .any(|(_, real)| *real == how)
        };
        let is_intact = |id: u64| !(is_down(&id) && has(&id, Code::Damaged));
        let pairs = |has_fault: fn(&LinkFault) -> bool| {
            let drawn = self.status.ids(|node| node.member || node.is_hosted());
            let links = self.links.iter().filter(|link| {
                has_fault(&link.fault) && drawn.contains(&link.from) && drawn.contains(&link.to)
            });
            BTreeSet::from_iter(links.map(|link| (link.from.min(link.to), link.from.max(link.to))))
                .len()
        };
        check_kinds!("status": match claim {
            &Claim::Leads { node, term } => self.runs(node, |node| node.term == term && self.can_commit(node)),
            &Claim::CanCommit { node, term } => self.runs(node, |node| node.term == term && self.can_commit(node)),
            &Claim::CannotCommit { node, term } => self.runs(node, |node| (node.role, node.term) == (Role::Leader, term) && !self.can_commit(node)),
            &Claim::PreventsElection { node } => self.running().all(|other| !self.can_win(other, true) || other.leader == node),
            Claim::NeedsLeader => self.running().all(|node| node.role != Role::Leader),
            Claim::Candidates { ids, term } => ids.iter().all(|id| self.runs(*id, |node| (node.role, node.term) == (Role::Candidate, *term))),
            Claim::PreCandidates { ids } => ids.iter().all(|id| self.runs(*id, |node| node.role == Role::PreCandidate)),
            Claim::Absent { ids, why: Absence::TabClosed } => ids.iter().all(|id| ended(id, Ending::TabClosed)),
            Claim::Absent { ids, why: Absence::Crashed } => ids.iter().all(|id| ended(id, Ending::Crashed)),
            Claim::Absent { ids, why: Absence::Down | Absence::Starting } => ids.iter().all(is_down),
            Claim::Absent { ids, why: Absence::TabAsleep } => ids.iter().all(|id| is_paused(id) && has(id, Code::TabAsleep)),
            Claim::Absent { ids, why: Absence::Paused } => ids.iter().all(is_paused),
            Claim::Absent { ids, why: Absence::Failed(code) } => ids.iter().all(|id| is_down(id) && has(id, *code)),
            Claim::Absent { ids, why: Absence::Stopped } => ids.iter().all(|id| ended(id, Ending::Stopped)),
            Claim::Absent { ids, why: Absence::LostData } => ids.iter().all(|id| !is_intact(*id)),
            &Claim::TooFew { running, voters, missing } => {
                let real = self.voters().iter().filter(|id| self.runs(**id, |_| true)).count();
                (running, voters, Some(missing)) == (real, self.voters().len(), self.distance(true))
            },
            &Claim::MajorityLost(left) => {
                let is_empty = |id: &u64| has(id, Code::Forgotten);
                !is_majority(&self.members, is_intact) && (left == Left::Data || self.voters().iter().all(is_empty))
            },
            Claim::Partitioned => pairs(LinkFault::is_cut) > 0 && !self.running().any(|node| self.can_win(node, false)),
            Claim::LogsTooOld => pairs(LinkFault::is_cut) > 0 && !self.running().any(|node| self.can_win(node, true)),
            Claim::CutOff { ids, leader } => ids.iter().all(|id| self.is_cut(*id, *leader)),
            Claim::Spare(count) => self.distance(false) == Some(count + 1),
            Claim::StuckDisks { ids } => ids.iter().all(|id| has(id, Code::StorageStuck)),
            Claim::CutLinks(count) => *count == pairs(LinkFault::is_cut),
            Claim::ImpairedLinks(count) => *count == pairs(|fault| !fault.is_cut() && !fault.flaps()),
            Claim::FlappingLinks(count) => *count == pairs(LinkFault::flaps),
            &Claim::FlappingNode { node } => self.status.ids(|other| other.member && other.id != node).iter().all(|other| self.flaps(node, *other)),
            &Claim::NeedsFlappingLinks { node } => self.runs(node, |leader| self.can_commit(leader) && !self.can_commit_steadily(leader)),
            Claim::CatchingUp { ids } => ids.iter().all(|id| self.running().any(|leader| {
                leader.membership.learners.contains(id) && self.runs(*id, |learner| learner.last_index < leader.last_index)
            })),
            Claim::Page(Observation::Failure { node, problem }) => is_down(node) && self.status.node(*node).is_some_and(|node| node.problem == *problem),
            Claim::Page(_) => self.status.nodes.iter().any(|node| node.term == 0),
        })
    }
}
