//! Converts etcd's members to the types that the page draws.

use super::members::Member;
use super::{Access, Etcd};
use model::{NodeStatus, Role, State, Status};

impl Etcd {
    /// The last known status of the cluster.
    pub fn known(&self) -> Status {
        let members = self.0.members.borrow();
        status(format!("etcd {}", self.id()).trim_end(), &members)
    }
}

fn status(cluster: &str, members: &[Member]) -> Status {
    let number_of = |id: u64| {
        let found = members.iter().find(|it| it.id == id);
        found.map_or(0, |it| it.number)
    };
    let (learners, voters): (Vec<&Member>, Vec<_>) = members.iter().partition(|it| it.is_learner);
    let numbers = |of: &[&Member]| of.iter().map(|it| it.number).collect::<Vec<_>>();
    // The leader that the answering members follow in the highest term. A member that is cut off raises its
    // own term, and follows none.
    let answering = members.iter().filter(|it| it.answers);
    let told = answering.filter_map(|it| it.told.as_ref());
    let led = told.filter(|look| look.leader != 0);
    let newest = led.max_by_key(|look| look.term);
    let leader = newest.map_or(0, |look| number_of(look.leader));
    let node = |member: &Member| {
        let look = member.told.clone().unwrap_or_default();
        let role = match member {
            _ if look.leader == member.id && look.member != 0 => Role::Leader,
            _ if member.is_learner => Role::Learner,
            _ => Role::Follower,
        };
        NodeStatus {
            state: match member.answers {
                true => State::Running,
                false => State::Stopped,
            },
            role,
            term: look.term,
            leader: number_of(look.leader),
            commit: look.commit,
            applied: look.applied,
            // Lets the table of keys notice changes if this page may not read the applied index.
            digest: match look.access {
                Access::Data => format!("revision {}", look.revision),
                _ => String::new(),
            },
            voters: numbers(&voters),
            learners: numbers(&learners),
            problem: match (member.problem.as_str(), look.errors.as_str()) {
                ("", errors) => errors.to_owned(),
                (problem, _) => problem.to_owned(),
            },
            ..NodeStatus::unknown(member.number)
        }
    };
    let nodes: Vec<_> = members.iter().map(node).collect();
    Status {
        cluster: cluster.to_owned(),
        quorum: voters.len() as u64 / 2 + 1,
        leader,
        term: match newest {
            Some(look) => look.term,
            None => nodes.iter().map(|node| node.term).max().unwrap_or(0),
        },
        nodes,
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;
    use crate::cluster::kinds::etcd::gateway::probe::Look;

    fn member(number: u64, leader: u64, term: u64, problem: &str) -> Member {
        Member {
            number,
            id: number + 100,
            told: Some(Look {
                member: number + 100,
                leader,
                term,
                ..Look::default()
            }),
            answers: problem.is_empty(),
            problem: problem.into(),
            ..Member::default()
        }
    }

    #[test]
    fn whom_the_living_follow_leads() {
        // The first member led until it died.
        let all = [
            member(1, 101, 4, "dead"),
            member(2, 103, 5, ""),
            member(3, 103, 5, ""),
        ];
        let status = status("etcd", &all);
        assert_eq!((status.leader, status.term, status.quorum), (3, 5, 2));
        let states: Vec<_> = status.nodes.iter().map(|node| node.state).collect();
        assert_eq!(states, [State::Stopped, State::Running, State::Running]);
        assert_eq!(status.nodes[2].role, Role::Leader);
        assert_eq!(status.nodes[1].voters, [1, 2, 3]);
    }

    #[test]
    fn who_is_cut_off_has_no_say() {
        // Without pre-vote, as in etcd 3.4, it keeps raising its term.
        let all = [
            member(1, 0, 17, ""),
            member(2, 103, 5, ""),
            member(3, 103, 5, ""),
        ];
        let status = status("etcd", &all);
        assert_eq!((status.leader, status.term), (3, 5));
        assert_eq!(status.nodes[0].leader, 0);
    }

    #[test]
    fn without_a_leader_there_is_none() {
        let all = [member(1, 0, 6, ""), member(2, 101, 5, "dead")];
        assert_eq!(status("etcd", &all).leader, 0);
    }
}
