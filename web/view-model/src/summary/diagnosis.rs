//! Chooses the claims that explain the cluster's state, and the action that helps.

use std::cmp::Reverse;

use super::facts::Facts;
use super::{Absence, Badge, Claim, Help, Hint, Left, Observation, Summary};
use model::{Code, FaultyLink, LinkFault, NodeStatus, Role, State};

/// A learner that is at most this many entries behind counts as up to date.
const FAR_BEHIND: u64 = 500;

/// A claim about these nodes, if there are any.
fn about(ids: Vec<u64>, claim: impl FnOnce(Vec<u64>) -> Claim) -> Option<Claim> {
    (!ids.is_empty()).then(|| claim(ids))
}

fn is_impaired(fault: &LinkFault) -> bool {
    !fault.is_cut() && !fault.flaps()
}

impl Facts<'_> {
    /// `starting` are the nodes that are being started.
    pub fn diagnose(&self, starting: &[u64]) -> Summary {
        if let Some(summary) = self.shut_out() {
            return summary;
        }
        if let Some(leader) = self.leader() {
            return self
                .waiting_for_archive(leader)
                .unwrap_or_else(|| self.led_by(leader));
        }
        if let Some(leader) = self.leaders().find(|leader| self.can_commit(leader)) {
            if self.running.iter().any(|node| node.term > leader.term) {
                return self.electing();
            }
            // It has yet to apply a change of members, and reaches no majority of the new voters.
            let claims = [vec![self.old_leader(leader)], self.absences()];
            return Summary::new(Badge::Degraded, claims.concat());
        }
        let running = self.running_ids(|_| true);
        if !self.quorum.is_majority(&running) {
            let soon = self
                .status
                .ids(|node| node.state == State::Stopped && starting.contains(&node.id));
            if self.quorum.is_majority(&[&running[..], &soon].concat()) {
                return self.starting(Observation::StartingNodes);
            }
            return self.too_few(self.quorum.missing(&running));
        }
        let unheard =
            self.running_ids(|node| node.role == Role::Unknown && self.quorum.contains(node.id));
        if !unheard.is_empty() {
            return self.starting(Observation::Unheard { ids: unheard });
        }
        let mut claims = match self.leaders().max_by_key(|node| node.term) {
            _ if !self.running.iter().any(|node| self.reaches_majority(node)) => {
                vec![Claim::Partitioned]
            }
            Some(old) if self.prevents_election(old) => vec![
                self.old_leader(old),
                Claim::PreventsElection { node: old.id },
            ],
            // An old leader could still bring a log up to date.
            None if !self.running.iter().any(|node| self.can_win(node)) => vec![Claim::LogsTooOld],
            _ => return self.electing(),
        };
        claims.extend(self.absences());
        Summary::new(Badge::NoQuorum, claims).with(Some(Help::Heal), None)
    }

    pub fn starting(&self, observation: Observation) -> Summary {
        self.restoring()
            .unwrap_or_else(|| Summary::of_page(Badge::Starting, observation))
    }

    fn too_few(&self, missing: usize) -> Summary {
        let mut claims = self.absences();
        if self.status.survivors().is_none() {
            claims.insert(
                0,
                Claim::TooFew {
                    running: self.running.len(),
                    voters: self.quorum.voters().len(),
                    missing,
                },
            );
            claims.extend(self.count_links(LinkFault::is_cut).map(Claim::CutLinks));
            return Summary::new(Badge::NoQuorum, claims).with(self.revive(missing), None);
        }
        if let Some(archive) = self.archive {
            return self.needs_archive(archive);
        }
        let left = self.left();
        claims.push(Claim::MajorityLost(left));
        Summary::new(Badge::NoQuorum, claims).with(Some(Help::Continue(left)), None)
    }

    pub fn left(&self) -> Left {
        let may_have_data =
            |node: &NodeStatus| node.member && node.problem_code != Some(Code::Forgotten);
        let is_archived = self.archive.is_some_and(|archive| archive.has_remains);
        if is_archived || self.status.nodes.iter().any(may_have_data) {
            Left::Data
        } else {
            Left::Nothing
        }
    }

    fn electing(&self) -> Summary {
        let candidates = self
            .running
            .iter()
            .filter(|node| node.role == Role::Candidate);
        let asking = match candidates.map(|node| node.term).max() {
            Some(term) => about(
                self.running_ids(|node| (node.role, node.term) == (Role::Candidate, term)),
                |ids| Claim::Candidates { ids, term },
            ),
            None => about(
                self.running_ids(|node| node.role == Role::Precandidate),
                |ids| Claim::PreCandidates { ids },
            ),
        };
        let mut claims = self.absences();
        claims.extend(asking);
        claims.extend(about(self.stuck(), |ids| Claim::StuckDisks { ids }));
        claims.extend(self.leaders().map(|old| self.old_leader(old)));
        claims.extend(
            self.leaders()
                .next()
                .is_none()
                .then_some(Claim::NeedsLeader),
        );
        let mut paused = self.absent_ids(Absence::Paused).into_iter();
        let paused = paused.find(|id| {
            self.status
                .node(*id)
                .is_some_and(|node| node.role == Role::Leader)
        });
        let help = paused
            .map(Help::Resume)
            .or(self.heal())
            .or(self.stuck().pop().map(Help::CrashAndStart));
        if let (None, Some(summary)) = (help, self.restoring()) {
            return summary;
        }
        let is_slow = |link: &FaultyLink| link.fault.delay_ms + link.fault.jitter_ms > 0.0;
        Summary::new(Badge::Electing, claims).with(
            help,
            self.links
                .iter()
                .any(is_slow)
                .then_some(Hint::HealSlowLinks),
        )
    }

    fn led_by(&self, leader: &NodeStatus) -> Summary {
        let (node, term) = (leader.id, leader.term);
        let away = self.running_ids(|other| other.member && !self.connected(node, other.id));
        let stuck = self.stuck();
        let cut = self.count_links(LinkFault::is_cut).map(Claim::CutLinks);
        let flaps = self.count_links(LinkFault::flaps).is_some();
        let mut claims = vec![Claim::Leads { node, term }];
        claims.extend(about(away.clone(), |ids| Claim::CutOff {
            ids,
            leader: node,
        }));
        claims.extend(
            self.leaders()
                .filter(|old| old.id != node)
                .map(|old| self.old_leader(old)),
        );
        claims.extend(self.absences());
        let (help, hint) = if !away.is_empty() {
            (Some(Help::Heal), Some(Hint::CompareLogs))
        } else if !self.absent.is_empty() {
            // With cut or flapping links, another leader could reach fewer nodes.
            let spare = (!flaps).then(|| Claim::Spare(self.quorum.spare(&self.reached(node))));
            claims.extend(cut.or(spare));
            let help = self.revive(0);
            let hint = match help {
                Some(Help::Start(id) | Help::Reopen(id) | Help::Resume(id)) => {
                    let is_damaged = self
                        .status
                        .node(id)
                        .is_some_and(|absent| absent.as_of.is_damaged);
                    let can_catch_up = self.connected(node, id) && !is_damaged;
                    can_catch_up.then_some(Hint::CatchUp(id))
                }
                _ => None,
            };
            (help, hint)
        } else if !stuck.is_empty() {
            claims.push(Claim::StuckDisks { ids: stuck });
            (None, None)
        } else if let Some(links) = cut.or(self.count_links(is_impaired).map(Claim::ImpairedLinks))
        {
            claims.push(links);
            (Some(Help::Heal), None)
        } else if flaps {
            (Some(Help::Heal), None)
        } else if self.refill().is_some() {
            (None, None)
        } else {
            return self.healthy(leader, claims);
        };
        claims.extend(self.refill());
        Summary::new(Badge::Degraded, claims).with(help, hint)
    }

    /// Adds the nodes that join.
    fn healthy(&self, leader: &NodeStatus, mut claims: Vec<Claim>) -> Summary {
        let learners = self.running_ids(|node| leader.learners.contains(&node.id));
        let (behind, ready): (Vec<u64>, Vec<u64>) = learners.into_iter().partition(|id| {
            let last = self
                .status
                .node(*id)
                .map_or(0, |learner| learner.last_index);
            last == 0 || leader.last_index.saturating_sub(last) > FAR_BEHIND
        });
        let hint = ready.first().copied().map(Hint::Promote);
        claims.extend(about(behind, |ids| Claim::CatchingUp { ids }));
        Summary::new(Badge::Healthy, claims).with(None, hint)
    }

    fn old_leader(&self, leader: &NodeStatus) -> Claim {
        let (node, term) = (leader.id, leader.term);
        if self.can_commit(leader) {
            Claim::CanCommit { node, term }
        } else {
            Claim::CannotCommit { node, term }
        }
    }

    fn absent_ids(&self, wanted: Absence) -> Vec<u64> {
        self.absent
            .iter()
            .filter(|(why, _)| *why == wanted)
            .map(|(_, id)| *id)
            .collect()
    }

    pub fn absences(&self) -> Vec<Claim> {
        let reasons = self
            .absent
            .chunk_by(|a, b| a.0 == b.0)
            .map(|same| same[0].0);
        reasons
            .map(|why| Claim::Absent {
                ids: self.absent_ids(why),
                why,
            })
            .collect()
    }

    /// Names the flapping links, and each leader among the `claims` whose commits depend on them. These claims hold whether the
    /// links are up or down, so the status line doesn't change with every flap.
    pub fn flapping(&self, claims: &[Claim]) -> Vec<Claim> {
        let Some(count) = self.count_links(LinkFault::flaps) else {
            return Vec::new();
        };
        let drawn = self.status.ids(|node| node.member || node.is_hosted());
        let links = FaultyLink::flapping_node(&self.links, &drawn)
            .map_or(Claim::FlappingLinks(count), |node| Claim::FlappingNode {
                node,
            });
        let is_said_to_commit = |id| {
            claims.iter().any(|claim| matches!(claim, Claim::Leads { node, .. } | Claim::CanCommit { node, .. } if *node == id))
        };
        let unsteady = self
            .leaders()
            .filter(|leader| is_said_to_commit(leader.id) && !self.can_commit_steadily(leader))
            .map(|leader| Claim::NeedsFlappingLinks { node: leader.id });
        std::iter::once(links).chain(unsteady).collect()
    }

    /// How many pairs of nodes have a link with such a fault. `None` for none.
    fn count_links(&self, has_fault: fn(&LinkFault) -> bool) -> Option<usize> {
        let links = self.links.iter().filter(|link| has_fault(&link.fault));
        let is_way_back = |link: &FaultyLink| {
            link.from > link.to
                && links
                    .clone()
                    .any(|other| (other.to, other.from) == (link.from, link.to))
        };
        Some(links.clone().filter(|link| !is_way_back(link)).count()).filter(|count| *count > 0)
    }

    fn stuck(&self) -> Vec<u64> {
        self.running_ids(|node| node.problem_code == Some(Code::StorageStuck))
    }

    fn heal(&self) -> Option<Help> {
        (!self.links.is_empty()).then_some(Help::Heal)
    }

    /// What helps if the diagnosis has no step of its own. A replacement comes last, because it needs a cluster that commits.
    pub fn other_help(&self) -> Option<Help> {
        let lost = self
            .leader()
            .and(self.absent_ids(Absence::LostData).first().copied());
        self.revive(0)
            .or(self.heal())
            .or(self.stuck().pop().map(Help::CrashAndStart))
            .or(lost.map(Help::Replace))
    }

    /// Resuming is cheapest. If several nodes have failed, they have a common cause, and one click starts them all.
    fn revive(&self, missing: usize) -> Option<Help> {
        let useful = |state| {
            self.status.ids(|node| {
                // No button wakes a tab or a device or restarts the browser, and a learner brings no majority back.
                let is_away = matches!(
                    node.problem_code,
                    Some(Code::TabAsleep | Code::Unreachable | Code::StorageMiscounted)
                );
                node.state == state
                    && !is_away
                    && !node.has_lost_its_disk()
                    && !node.has_newer_disk()
                    && self
                        .absent
                        .iter()
                        .any(|(why, id)| *id == node.id && *why != Absence::Starting)
                    && (missing == 0 || self.quorum.contains(node.id))
            })
        };
        // A node behind cut links helps less.
        let best = |state| {
            useful(state)
                .into_iter()
                .min_by_key(|id| Reverse(self.reached(*id).len()))
        };
        if let Some(id) = best(State::Paused) {
            return Some(Help::Resume(id));
        }
        let id = best(State::Stopped).or(best(State::Failed))?;
        // Browsers open one tab per press. If no node is left, one press here brings all of them back.
        let closed = self.absent_ids(Absence::TabClosed);
        if !closed.is_empty() && !self.running.is_empty() {
            return Some(if closed.contains(&id) {
                Help::Reopen(id)
            } else {
                Help::Start(id)
            });
        }
        Some(if missing > 1 || useful(State::Failed).len() > 1 {
            Help::StartAll
        } else {
            Help::Start(id)
        })
    }
}
