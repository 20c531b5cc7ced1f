//! The cluster from outside, and what to do next with the windows.

use crate::replay::failover::Failover;
use crate::summary::{Badge, Help, Summary};
use crate::text::node_names::{nodes, with_verb};
use model::cluster::windows::{NODES, WindowStatus};
use model::{Code, FaultyLink, Role, State, Status};

/// The node that gets the next window. Those that are down come first. A move restarts a node, so one with a damaged
/// disk stays where it is.
pub fn next_window(status: &Status, windows: &WindowStatus) -> Option<u64> {
    let members = || status.nodes.iter().filter(|node| node.member);
    let without = members()
        .filter(|node| !windows.open.contains(&node.id))
        .filter(|node| node.state != State::Failed && !node.as_of.has_unread_damage);
    let next = without.min_by_key(|node| node.is_hosted())?;
    NODES.contains(&members().count()).then_some(next.id)
}

/// What the main button does.
pub fn next_step(status: &Status, summary: &Summary, windows: &WindowStatus) -> Option<Help> {
    let viewed = windows.viewed.and_then(|id| status.node(id));
    let is_disk_stuck = viewed.is_some_and(|node| node.problem_code == Some(Code::StorageStuck));
    match summary.help {
        // The node can neither enter nor leave its window before that.
        Some(Help::RepairDisks(_)) if is_disk_stuck => summary.help,
        Some(Help::Continue(_) | Help::Restore | Help::Replace(_)) => summary.help,
        help => next_window(status, windows).map(Help::OpenWindow).or(help),
    }
}

/// What the window of node `id` says in place of the cluster's status, if there is something more important.
pub fn headline(
    id: u64,
    status: &Status,
    badge: Badge,
    windows: &WindowStatus,
    failover: Option<&Failover>,
) -> Option<String> {
    let members = status.ids(|node| node.member);
    let guests = status.ids(|node| node.here && node.id != id);
    let leaders = running_leaders(status);
    let with_window = members
        .iter()
        .filter(|id| windows.open.contains(id))
        .count();
    let is_back = |old| {
        status
            .node(old)
            .is_none_or(|old| old.state == State::Running && old.leader == status.leader)
    };
    match badge {
        Badge::Degraded if leaders.len() > 1 && leaders.contains(&status.leader) => Some(format!(
            "{} that they lead. Node {} has the newest term.",
            with_verb(
                &leaders,
                "",
                if leaders.len() == 2 {
                    "both believe"
                } else {
                    "all believe"
                }
            ),
            status.leader
        )),
        Badge::Degraded => {
            let failover = failover.filter(|failover| failover.winner == status.leader)?;
            failover.sentences(is_back)
        }
        Badge::Healthy if !guests.is_empty() && members.len() == 2 => Some(format!(
            "{} restarted here, because a majority needs both nodes.",
            with_verb(&guests, "was", "were")
        )),
        Badge::Healthy if !guests.is_empty() => {
            Some(format!("This window also runs {}.", nodes(&guests)))
        }
        Badge::Healthy if !NODES.contains(&members.len()) => None,
        Badge::Healthy if with_window < members.len() => Some(format!(
            "{with_window} of {} windows {} open. Browsers allow one new window per press.",
            members.len(),
            if with_window == 1 { "is" } else { "are" }
        )),
        _ => None,
    }
}

/// The running nodes that believe that they lead.
pub(super) fn running_leaders(status: &Status) -> Vec<u64> {
    status.ids(|node| node.state == State::Running && node.role == Role::Leader)
}

/// The label for the faults that were injected into a node's links.
pub fn link_fault(id: u64, members: &[u64], faults: &[FaultyLink]) -> Option<String> {
    let own = || {
        faults.iter().filter(|link| {
            link.from == id && members.contains(&link.to)
                || link.to == id && members.contains(&link.from)
        })
    };
    let cut = || own().filter(|link| link.fault.is_cut());
    let other = |link: &FaultyLink| if link.from == id { link.to } else { link.from };
    let Some(first) = cut().map(other).next() else {
        let label = if own().any(|link| link.fault.flaps()) {
            "flapping link"
        } else {
            "faulty link"
        };
        return own().next().map(|_| label.to_owned());
    };
    Some(if cut().count() == 2 * (members.len() - 1) {
        "cut off".to_owned()
    } else if cut().any(|link| other(link) != first) {
        "some links are cut".to_owned()
    } else if cut().any(|link| link.from == id) {
        format!("can't reach node {first}")
    } else {
        format!("can't hear node {first}")
    })
}

#[test]
fn a_cut_link_is_named_by_its_direction() {
    let both_ways = crate::map::sides::links_to_join(1, &[], &[1, 2]);
    let label = |faults| link_fault(1, &[1, 2, 3], faults).unwrap();
    assert_eq!(label(&both_ways[..]), "can't reach node 2");
    assert_eq!(label(&both_ways[1..]), "can't hear node 2");
}
