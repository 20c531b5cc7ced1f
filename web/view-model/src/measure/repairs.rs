//! Tells the visitor which of their faults a measurement repairs before its first trial.

use std::collections::BTreeSet;

use crate::text::node_names::nodes;
use model::{Faults, FaultyLink};

/// Announces the repairs. `subject` names what would start the measurement. `None` if there is nothing to repair.
pub fn announcement(subject: &str, faults: &Faults) -> Option<String> {
    Some(format!("{subject} will first {}.", actions(faults)?))
}

/// Reports the repairs after they were made. `None` if there were none.
pub fn report(faults: &Faults) -> Option<String> {
    Some(format!(
        "The measurement first had to {}.",
        actions(faults)?
    ))
}

/// For example, "restart nodes 1 and 3, and resume node 2".
fn actions(faults: &Faults) -> Option<String> {
    let for_nodes =
        |verb: &str, ids: &[u64]| (!ids.is_empty()).then(|| format!("{verb} {}", nodes(ids)));
    let faulty_disks = Vec::from_iter(faults.disks.iter().map(|(id, _)| *id));
    let disks = if faulty_disks.len() == 1 {
        "repair the disk of"
    } else {
        "repair the disks of"
    };
    let mut actions: Vec<String> = [
        for_nodes("restart", &faults.down()),
        for_nodes("resume", &faults.paused),
        for_nodes(disks, &faulty_disks),
        heal(&faults.links),
    ]
    .into_iter()
    .flatten()
    .collect();
    let last = actions.pop()?;
    if actions.is_empty() {
        return Some(last);
    }
    Some(format!("{}, and {last}", actions.join(", ")))
}

/// The two directions between a pair of nodes count as one link.
fn heal(directions: &[FaultyLink]) -> Option<String> {
    let links: BTreeSet<(u64, u64)> = directions
        .iter()
        .map(|&FaultyLink { from, to, .. }| (from.min(to), from.max(to)))
        .collect();
    let &(one, other) = links.first()?;
    Some(match links.len() {
        1 => format!("heal the link between {}", nodes(&[one, other])),
        count => format!("heal {count} links"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::{Code, DiskFault, LinkFault, NodeStatus, State, Status};

    fn healthy() -> Status {
        let node = |id| NodeStatus {
            state: State::Running,
            member: true,
            ..NodeStatus::unknown(id)
        };
        Status {
            nodes: (1..=5).map(node).collect(),
            ..Status::default()
        }
    }

    fn announced(status: &Status, cuts: &[(u64, u64)]) -> Option<String> {
        let cut = |&(from, to): &(u64, u64)| FaultyLink {
            from,
            to,
            fault: LinkFault::CUT,
        };
        let links: Vec<_> = cuts.iter().map(cut).collect();
        announcement("Measuring", &Faults::new(status, &links, &[]))
    }

    #[test]
    fn every_repair_is_named() {
        let mut status = healthy();
        assert_eq!(announced(&status, &[]), None);
        assert_eq!(
            announced(&status, &[(1, 2), (2, 1)]).unwrap(),
            "Measuring will first heal the link between nodes 1 and 2."
        );
        status.nodes[0].state = State::Stopped;
        status.nodes[1].state = State::Paused;
        status.nodes[2].state = State::Failed;
        status.nodes[3].disk_fault = DiskFault::delay(100.0);
        assert_eq!(
            announced(&status, &[(1, 2), (2, 1), (5, 4)]).unwrap(),
            "Measuring will first restart nodes 1 and 3, resume node 2, repair the disk of node 4, and heal 2 links."
        );
    }

    #[test]
    fn what_stays_broken_is_not_announced() {
        let mut status = healthy();
        status.nodes[0].state = State::Failed;
        status.nodes[0].set_problem(Code::Damaged, String::new());
        status.nodes[4].state = State::Stopped;
        status.nodes[4].member = false;
        assert_eq!(announced(&status, &[(4, 5)]), None);
    }
}
