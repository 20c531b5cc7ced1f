//! Tests which verbs apply to which nodes.

use super::*;
use Verb::*;

/// Voters 1 and 2 and learner 3, all running. Node 2 leads.
fn cluster() -> Status {
    let mut status = Status {
        leader: 2,
        nodes: (1..=3).map(NodeStatus::unknown).collect(),
        ..Status::default()
    };
    for node in &mut status.nodes {
        (node.state, node.voters, node.learners) = (State::Running, vec![1, 2], vec![3]);
    }
    status
}

fn offered(id: u64, change: impl Fn(&mut NodeStatus)) -> Vec<Verb> {
    let mut status = cluster();
    change(&mut status.nodes[id as usize - 1]);
    let access = Access {
        has_tabs: true,
        has_disk: true,
        can_wipe: true,
        can_change_members: true,
    };
    let allowed = AllowedVerbs::new(&status, id, access);
    let all = [
        Stop,
        Start,
        TransferLeader,
        Promote,
        Replace,
        RepairDisk,
        Wipe,
    ];
    all.into_iter()
        .filter(|verb| allowed.contains(*verb))
        .collect()
}

fn fails(code: Code) -> impl Fn(&mut NodeStatus) {
    move |node| (node.state, node.problem_code) = (State::Failed, Some(code))
}

#[test]
fn membership_decides_who_leads_and_votes() {
    assert_eq!(offered(1, |_| ()), [Stop, TransferLeader, Replace, Wipe]);
    assert_eq!(offered(2, |_| ()), [Stop, Replace, Wipe]);
    assert_eq!(offered(3, |_| ()), [Stop, Promote, Replace, Wipe]);
    assert_eq!(
        offered(1, |node| (node.state, node.member) =
            (State::Stopped, false)),
        [Wipe]
    );
}

#[test]
fn only_a_faulty_disk_is_repaired() {
    assert_eq!(
        offered(2, |node| node.disk_fault.full = true),
        [Stop, Replace, RepairDisk, Wipe]
    );
}

#[test]
fn only_a_majority_replaces_a_lost_disk() {
    assert_eq!(offered(3, fails(Code::Damaged)), [Replace, Wipe]);
    assert_eq!(offered(3, fails(Code::Forgotten)), [Replace]);
    assert_eq!(offered(1, fails(Code::Forgotten)), []);
    assert_eq!(offered(1, fails(Code::StorageFull)), [Stop, Start, Wipe]);
}

#[test]
fn a_disk_from_a_newer_build_can_only_be_tried_again() {
    let fail = |node: &mut NodeStatus| {
        (node.state, node.problem_code) = (State::Failed, Some(Code::UnreadableCluster));
    };
    assert_eq!(offered(1, fail), [Start]);
}

#[test]
fn a_warning_counts_damage_that_no_node_has_noticed_yet() {
    use crate::nodes::warning::{risks_majority, warning};

    let access = Access {
        has_tabs: true,
        has_disk: true,
        can_wipe: true,
        can_change_members: true,
    };
    let mut status = cluster();
    for node in &mut status.nodes {
        (node.voters, node.learners) = (vec![1, 2, 3], Vec::new());
    }
    let warns = |status: &Status, id| {
        let allowed = AllowedVerbs::new(status, id, access);
        let text = warning(DamageWalLast, &allowed).unwrap();
        assert_eq!(
            text.contains("majority"),
            risks_majority(DamageWalLast, &allowed)
        );
        text.contains("Node 1 already has a damaged disk")
    };
    assert!(!warns(&status, 2));
    status.nodes[0].as_of.has_unread_damage = true;
    assert!(warns(&status, 2) && !warns(&status, 1));
}
