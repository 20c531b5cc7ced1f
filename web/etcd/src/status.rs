//! Converts etcd's members to the types that the page draws.

use model::{NodeStatus, Role, State, Status};
use tabraft::wire::Quorum;

use crate::cluster::Cluster;
use crate::endpoints::Health;
use crate::members::Member;
use crate::probe::Access;

impl Cluster {
    pub fn status(&self) -> Status {
        // The leader that the answering members follow in the highest term. A member that is cut
        // off raises its own term, and follows none.
        let reports = self
            .members
            .iter()
            .map(|member| (member.answers, &member.report));
        let following = reports
            .clone()
            .filter(|(answers, report)| *answers && report.leader != 0);
        let newest = following
            .map(|(_, report)| (report.term, report.leader))
            .max();
        let highest_term = reports.map(|(_, report)| report.term).max().unwrap_or(0);
        let (term, leader) = newest.unwrap_or((highest_term, 0));
        Status {
            // The id is written as etcd's tools do.
            cluster: match self.id {
                0 => "etcd".into(),
                id => format!("etcd {id:x}"),
            },
            quorum: Quorum::new(&self.numbers(false)).needed() as u64,
            leader: self.number(leader),
            term,
            nodes: self
                .members
                .iter()
                .map(|member| self.node(member))
                .chain(self.unreached())
                .collect(),
        }
    }

    /// Without etcd's list, a member is known only once it has answered. Until then, its endpoint stands
    /// for it, so that a cluster with a dead member doesn't look healthy.
    fn unreached(&self) -> impl Iterator<Item = NodeStatus> {
        let is_incomplete = !self.has_list && !self.members.is_empty();
        let problems = self
            .endpoints
            .iter()
            .filter_map(move |endpoint| match &endpoint.health {
                Health::Down(why) if is_incomplete && endpoint.member == 0 => Some(why.clone()),
                _ => None,
            });
        problems
            .zip(self.members.len() as u64 + 1..)
            .map(|(problem, number)| NodeStatus {
                state: State::Stopped,
                problem,
                ..NodeStatus::unknown(number)
            })
    }

    fn node(&self, member: &Member) -> NodeStatus {
        let report = &member.report;
        NodeStatus {
            state: if member.answers {
                State::Running
            } else {
                State::Stopped
            },
            role: match member {
                _ if report.leader == member.id && report.member != 0 => Role::Leader,
                _ if member.is_learner => Role::Learner,
                _ => Role::Follower,
            },
            term: report.term,
            leader: self.number(report.leader),
            commit: report.commit,
            applied: report.applied,
            // Lets the table of keys notice changes if this page may not read the applied index.
            digest: match report.access {
                Access::Data => format!("revision {}", report.revision),
                _ => String::new(),
            },
            voters: self.numbers(false),
            learners: self.numbers(true),
            problem: match member.problem.as_str() {
                "" => report.errors.clone(),
                problem => problem.to_owned(),
            },
            problem_code: report.alarm().filter(|_| member.answers),
            ..NodeStatus::unknown(member.number)
        }
    }

    /// The number of the member with this id, or 0.
    fn number(&self, id: u64) -> u64 {
        self.member(id).map_or(0, |member| member.number)
    }

    /// The numbers of the learners, or of the voters.
    fn numbers(&self, learners: bool) -> Vec<u64> {
        let number = |member: &Member| (member.is_learner == learners).then_some(member.number);
        self.members.iter().filter_map(number).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::tests::{report, three};
    use crate::probe::Report;

    /// The status if each member last reported a leader and a term, and still answers or not.
    fn status(reports: [(u64, u64, bool); 3]) -> Status {
        let mut cluster = three();
        cluster.update_members();
        for (member, report) in cluster.members.iter_mut().zip(reports) {
            (member.report.leader, member.report.term, member.answers) = report;
        }
        cluster.status()
    }

    #[test]
    fn without_the_list_a_dead_endpoint_counts_as_a_member() {
        let mut cluster = three();
        cluster.add_endpoint("e4", true);
        cluster.endpoints[3].down("e4 does not answer.".into(), 0.0);
        cluster.update_members();
        let dead = &cluster.status().nodes[3];
        assert_eq!((dead.id, dead.state), (4, State::Stopped));
        cluster.has_list = true;
        assert_eq!(cluster.status().nodes.len(), 3);
    }

    #[test]
    fn whom_the_living_follow_leads() {
        // The first member led until it died.
        let status = status([(1, 4, false), (3, 5, true), (3, 5, true)]);
        assert_eq!((status.leader, status.term, status.quorum), (3, 5, 2));
        let states: Vec<_> = status.nodes.iter().map(|node| node.state).collect();
        assert_eq!(states, [State::Stopped, State::Running, State::Running]);
        assert_eq!(status.nodes[2].role, Role::Leader);
        assert_eq!(status.nodes[1].voters, [1, 2, 3]);
    }

    /// etcd reports the term of the last applied entry, so it names a new leader before it names that leader's term.
    #[test]
    fn each_term_has_one_winner() {
        let mut cluster = three();
        let mut winners = std::collections::BTreeSet::new();
        let reports = [
            (1, 1, 4),
            (2, 3, 4),
            (3, 3, 4),
            (2, 3, 5),
            (3, 3, 4),
            (3, 3, 5),
        ];
        for (member, leader, term) in reports {
            let report = Report {
                leader,
                term,
                ..report(member, 5)
            };
            cluster.on_report(&format!("e{member}"), Ok(report), 0.0);
            cluster.update_members();
            let status = cluster.status();
            let leaders = status.nodes.iter().filter(|node| node.role == Role::Leader);
            winners.extend(leaders.map(|node| (node.term, node.id)));
            winners.insert((status.term, status.leader));
        }
        winners.retain(|(term, _)| *term > 0);
        assert_eq!(Vec::from_iter(winners), [(4, 1), (5, 3)]);
    }

    #[test]
    fn who_is_cut_off_has_no_say() {
        // Without pre-vote, as in etcd 3.4, it keeps raising its term.
        let status = status([(0, 17, true), (3, 5, true), (3, 5, true)]);
        assert_eq!((status.leader, status.term), (3, 5));
        assert_eq!(status.nodes[0].leader, 0);
    }

    #[test]
    fn without_a_leader_there_is_none() {
        let status = status([(0, 6, true), (1, 5, false), (1, 5, false)]);
        assert_eq!((status.leader, status.term), (0, 6));
    }
}
