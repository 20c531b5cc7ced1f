//! The same summary for an etcd cluster. Less is known about its machines, and nothing can be done
//! with them.

use super::{Badge, Claim, Observation, Summary};
use model::{Code, State, Status};

/// Describes the state of an etcd cluster.
pub fn describe(status: &Status) -> Summary {
    let ids = status.ids(|node| node.state != State::Running);
    let alarm = alarm(status);
    let badge = if ids.is_empty() && alarm.is_none() {
        Badge::Healthy
    } else {
        Badge::Degraded
    };
    let (node, term) = (status.leader, status.term);
    let mut summary = match node {
        _ if status.nodes.is_empty() => Summary::of_page(Badge::Starting, Observation::NoReports),
        _ if ids.len() == status.nodes.len() => Summary::new(Badge::NoQuorum, vec![]),
        _ if hides_leader(status) => Summary::of_page(badge, Observation::LeaderHidden),
        0 => Summary::of_page(Badge::Electing, Observation::NoReportedLeader),
        _ => Summary::of_page(badge, Observation::ReportedLeader { node, term }),
    };
    summary.claims.extend(alarm.map(Claim::Page));
    summary
        .claims
        .extend((!ids.is_empty()).then_some(Claim::Page(Observation::Silent { ids })));
    summary
}

fn alarm(status: &Status) -> Option<Observation> {
    status
        .nodes
        .iter()
        .find_map(|node| match node.problem_code? {
            Code::StorageFull => Some(Observation::QuotaAlarm),
            Code::Damaged => Some(Observation::CorruptionAlarm),
            _ => None,
        })
}

/// Whether etcd answers but doesn't tell this page who leads: some versions tell that only to some
/// users. A member that reports its status always has a commit index.
pub fn hides_leader(status: &Status) -> bool {
    let mut running = status.nodes.iter().filter(|n| n.state == State::Running);
    status.leader == 0 && running.clone().next().is_some() && running.all(|n| n.commit == 0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::NodeStatus;

    fn status(leader: u64, running: [bool; 3]) -> Status {
        let node = |(n, runs): (usize, bool)| NodeStatus {
            state: if runs { State::Running } else { State::Stopped },
            voters: vec![1, 2, 3],
            commit: 9,
            ..NodeStatus::unknown(n as u64 + 1)
        };
        Status {
            leader,
            term: 5,
            nodes: running.into_iter().enumerate().map(node).collect(),
            ..Status::default()
        }
    }

    #[test]
    fn what_is_known_is_said() {
        let said = |leader, running| {
            let summary = describe(&status(leader, running));
            (summary.badge, summary.text())
        };
        let (badge, text) = said(2, [true; 3]);
        assert_eq!(badge, Badge::Healthy);
        assert_eq!(text, "Node 2 leads in term 5.");
        let (badge, text) = said(2, [true, true, false]);
        assert_eq!(badge, Badge::Degraded);
        assert_eq!(
            text,
            "Node 2 leads in term 5. Node 3 doesn't answer this page."
        );
        assert_eq!(said(0, [true, true, false]).0, Badge::Electing);
        let mut hidden = status(0, [true; 3]);
        hidden.nodes.iter_mut().for_each(|n| n.commit = 0);
        let summary = describe(&hidden);
        assert_eq!(summary.badge, Badge::Healthy);
        let text = "etcd doesn't tell this page which node leads.";
        assert_eq!(summary.text(), text);
        for (code, name) in [(Code::StorageFull, "NOSPACE"), (Code::Damaged, "CORRUPT")] {
            let mut alarmed = status(2, [true; 3]);
            alarmed.nodes[1].problem_code = Some(code);
            let summary = describe(&alarmed);
            assert!(summary.badge == Badge::Degraded && summary.text().contains(name));
        }
        assert_eq!(said(2, [false; 3]).0, Badge::NoQuorum);
        assert_eq!(describe(&Status::default()).badge, Badge::Starting);
    }
}
