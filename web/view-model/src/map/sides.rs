//! The sides of a partition: which node is on which side, and what each side can do.

use super::ways::Ways;
#[cfg(test)]
use crate::partition::sides;

use model::{FaultyLink, LinkFault, State, Status};

/// Moves the side of a node to this place from the left, or to the last one.
pub fn move_side(sides: &mut Vec<Vec<u64>>, id: u64, place: usize) {
    if let Some(from) = sides.iter().position(|side| side.contains(&id)) {
        let side = sides.remove(from);
        sides.insert(place.min(sides.len()), side);
    }
}

/// The links that connect a node with these others, and with nobody else.
pub fn links_to_join(id: u64, side: &[u64], members: &[u64]) -> Vec<FaultyLink> {
    let both_ways = |&other: &u64| {
        let fault = if side.contains(&other) {
            LinkFault::default()
        } else {
            LinkFault::CUT
        };
        [(id, other), (other, id)].map(|(from, to)| FaultyLink { from, to, fault })
    };
    members
        .iter()
        .filter(|other| **other != id)
        .flat_map(both_ways)
        .collect()
}

/// The links that separate a group from all other members. Those within the group stay as they are.
pub fn links_to_cut_off(group: &[u64], members: &[u64]) -> Vec<FaultyLink> {
    let mut others = members.to_vec();
    others.retain(|id| !group.contains(id));
    group
        .iter()
        .flat_map(|id| links_to_join(*id, &[], &others))
        .collect()
}

/// "2 of 5" and "no majority". Only voters that run count.
pub fn strength(
    side: &[u64],
    status: &Status,
    faults: &[FaultyLink],
) -> Option<(String, &'static str)> {
    let quorum = status.newest()?.quorum();
    let running = status.ids(|node| {
        side.contains(&node.id) && quorum.contains(node.id) && node.state == State::Running
    });
    let (count, all) = (running.len(), quorum.voters().len());
    let reaches_majority_despite = |id: &u64, is_broken: fn(Ways) -> bool| {
        let mut reached = running.clone();
        reached.retain(|other| id == other || !is_broken(Ways::new((*id, *other), faults)));
        quorum.is_majority(&reached)
    };
    let reaches_majority = |id: &u64| reaches_majority_despite(id, Ways::is_cut);
    let always_reaches_majority =
        |id: &u64| reaches_majority_despite(id, |ways| ways.is_cut() || ways.flaps());
    let unit = if count == side.len() {
        ""
    } else {
        " voters up"
    };
    Some((
        format!("{count} of {all}{unit}"),
        if count > 0 && running.iter().all(always_reaches_majority) {
            "a majority"
        } else if running.iter().any(reaches_majority) {
            // The logs decide whether such a node can win.
            "partly linked"
        } else if quorum.is_majority(&running) {
            "too many cut links"
        } else {
            "no majority"
        },
    ))
}

#[test]
fn a_side_has_all_nodes_that_messages_can_reach() {
    let mut faults = links_to_join(2, &[], &[1, 2, 3]);
    assert_eq!(sides(&[1, 2, 3], &faults), [vec![1, 3], vec![2]]);
    faults.pop();
    assert_eq!(sides(&[1, 2, 3], &faults), [[1, 2, 3]]);
    let five = [1, 2, 3, 4, 5];
    assert_eq!(
        sides(&five, &links_to_cut_off(&[4, 1], &five)),
        [vec![1, 4], vec![2, 3, 5]]
    );
}

#[test]
fn a_node_that_is_down_or_out_of_reach_makes_no_majority() {
    let mut status = crate::history::tests::led(1, 2);
    status.nodes[0].voters = vec![1, 2, 3];
    assert_eq!(
        strength(&[1, 2], &status, &[]),
        Some(("2 of 3".to_owned(), "a majority"))
    );
    let one_way = &links_to_join(1, &[], &[1, 2])[..1];
    assert_eq!(
        strength(&[1, 2], &status, one_way).unwrap().1,
        "too many cut links"
    );
    status.nodes[1].state = State::Stopped;
    assert_eq!(
        strength(&[1, 2], &status, &[]),
        Some(("1 of 3 voters up".to_owned(), "no majority"))
    );
}

#[test]
fn a_side_in_which_only_some_reach_a_majority_is_partly_linked() {
    let mut status = crate::history::tests::led(1, 2);
    for node in &mut status.nodes {
        node.voters = vec![1, 2, 3, 4, 5];
    }
    let verdict = |faults| strength(&[1, 2, 3], &status, faults).unwrap().1;
    let cut = links_to_join(1, &[], &[1, 2]);
    assert_eq!(
        [&[][..], &cut].map(verdict),
        ["a majority", "partly linked"]
    );
}
