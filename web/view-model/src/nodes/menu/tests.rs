//! Tests what the menu offers for nodes in different states.

use super::*;
use crate::navigation::control::Control;
use crate::nodes::allowed_verbs::Access;
use model::{Code, Role, State, Status};

/// The menu of node 2 in a healthy cluster of three that node 1 leads, after `change` was applied to node 2.
fn menu(change: impl Fn(&mut NodeStatus)) -> MenuFacts {
    let node = |id| NodeStatus {
        state: State::Running,
        role: if id == 1 {
            Role::Leader
        } else {
            Role::Follower
        },
        voters: vec![1, 2, 3],
        snapshot_index: 1,
        ..NodeStatus::unknown(id)
    };
    let mut status = Status {
        leader: 1,
        nodes: (1..=3).map(node).collect(),
        ..Status::default()
    };
    change(&mut status.nodes[1]);
    let access = Access {
        has_tabs: true,
        has_disk: true,
        can_wipe: true,
        can_change_members: true,
    };
    MenuFacts {
        allowed: AllowedVerbs::new(&status, 2, access),
        sides: vec![vec![1, 2, 3]],
        links: Vec::new(),
        flapping: Flapping::USUAL,
        is_simulated: false,
        has_paper_rules: false,
        restarts_crashed_nodes: false,
        kept_entries: 1_000,
        has_window: false,
        can_look_inside: true,
        has_state: true,
        snapshot_lesson: None,
    }
}

fn healthy() -> MenuFacts {
    menu(|_| ())
}

fn items(menu: &MenuFacts, groups: &[Group]) -> Vec<Item> {
    groups.iter().flat_map(|group| menu.items(*group)).collect()
}

fn test_ids(menu: &MenuFacts, groups: &[Group]) -> String {
    Vec::from_iter(items(menu, groups).into_iter().map(|item| item.test_id)).join(" ")
}

/// The items of the main list and of all submenus that it opens.
fn reachable(menu: &MenuFacts) -> Vec<Item> {
    let mut all = items(menu, &Group::MAIN);
    for item in all.clone() {
        if let Action::Open(submenu) = item.action {
            all.extend(items(menu, submenu.groups()));
        }
    }
    all
}

fn explanation(menu: &MenuFacts, test_id: &str) -> String {
    let found = reachable(menu)
        .into_iter()
        .find(|item| item.test_id == test_id);
    found.expect("the menu has the item").explanation
}

#[test]
fn a_healthy_follower_has_faults_management_and_inspection() {
    assert_eq!(
        Group::MAIN.map(|group| test_ids(&healthy(), &[group])),
        [
            "",
            "",
            "crash-2 pause-2 stop-2 cut-off-2 partition-list-2 flap-2 break-list-2",
            "transfer-2 put-here open-tab-2 snapshot-list-2 membership-list-2",
            "look-inside state-list-2"
        ]
    );
}

#[test]
fn the_first_item_brings_the_node_back() {
    let first = |menu: MenuFacts| items(&menu, &Group::MAIN).remove(0).label;
    assert_eq!(first(menu(|node| node.state = State::Stopped)), "Restart");
    assert_eq!(first(menu(|node| node.state = State::Paused)), "Resume");
    assert_eq!(
        first(menu(|node| node.disk_fault.full = true)),
        "Repair the disk"
    );
    let damaged =
        menu(|node| (node.state, node.problem_code) = (State::Failed, Some(Code::Damaged)));
    assert_eq!(first(damaged), "Replace it with a new node…");
    let cut_off = MenuFacts {
        sides: vec![vec![1, 3], vec![2]],
        ..healthy()
    };
    assert_eq!(first(cut_off), "Reconnect to nodes 1 and 3");
}

#[test]
fn a_flapping_node_is_offered_the_way_back() {
    let flapping = MenuFacts {
        links: healthy().links_to_flap(),
        ..healthy()
    };
    assert_eq!(
        FaultyLink::flapping_node(&flapping.links, &[1, 2, 3]),
        Some(2)
    );
    assert_eq!(
        explanation(&healthy(), "flap-2"),
        "Its links repeat: 2 s down, 2 s up."
    );
    assert_eq!(test_ids(&flapping, &[Group::Recover]), "stop-flapping-2");
    assert!(!test_ids(&flapping, &[Group::Faults]).contains("flap-2"));
    assert_eq!(
        flapping.links_to_steady(),
        FaultyLink::around(2, &[1, 3], LinkFault::default())
    );
}

#[test]
fn every_allowed_verb_is_offered_exactly_once() {
    use Verb::*;
    let mut verbs = vec![
        Crash,
        Stop,
        Start,
        Pause,
        Resume,
        OpenTab,
        TransferLeader,
        Promote,
        RepairDisk,
    ];
    verbs.extend(
        [
            submenu::REPAIRABLE_DISK_FAULTS,
            submenu::PERMANENT_DISK_FAULTS,
            submenu::SNAPSHOTS,
            submenu::MEMBERSHIP,
        ]
        .concat(),
    );
    for state in [State::Running, State::Paused, State::Stopped, State::Failed] {
        for problem in [None, Some(Code::Damaged), Some(Code::Forgotten)] {
            for is_member in [true, false] {
                let menu = menu(|node| {
                    (node.state, node.problem_code, node.member) = (state, problem, is_member);
                    node.disk_fault.full = true;
                });
                let offered = reachable(&menu);
                for verb in &verbs {
                    let times = offered
                        .iter()
                        .filter(|item| item.action == Action::Verb(*verb))
                        .count();
                    let expected = usize::from(menu.allowed.contains(*verb));
                    assert_eq!(times, expected, "{verb:?} for {:?}", menu.allowed);
                }
            }
        }
    }
}

#[test]
fn every_fault_is_explained_and_only_permanent_ones_are_marked() {
    let faults = items(
        &healthy(),
        &[
            Group::Faults,
            Group::RepairableDiskFaults,
            Group::PermanentDiskFaults,
        ],
    );
    for item in faults {
        let opens_submenu = matches!(item.action, Action::Open(_));
        assert_eq!(item.explanation.is_empty(), opens_submenu, "{item:?}");
    }
    let permanent = reachable(&healthy())
        .into_iter()
        .filter(|item| item.is_permanent);
    assert_eq!(
        Vec::from_iter(permanent.map(|item| item.test_id)).join(" "),
        "damage-wal-2 damage-wal-middle-2 damage-snapshot-2 wipe-2 replace-2 remove-2"
    );
}

#[test]
fn explanations_follow_the_kind_of_cluster() {
    let passes_on_lead = |menu| explanation(&menu, "stop-2").contains("hands over");
    assert!(passes_on_lead(healthy()));
    assert!(!passes_on_lead(MenuFacts {
        is_simulated: true,
        ..healthy()
    }));
    assert!(!passes_on_lead(MenuFacts {
        has_paper_rules: true,
        ..healthy()
    }));
    assert!(!passes_on_lead(menu(|node| node.state = State::Paused)));
    let restarting = MenuFacts {
        restarts_crashed_nodes: true,
        ..healthy()
    };
    assert!(explanation(&restarting, "crash-2").contains("restarts it"));
}

#[test]
fn only_a_simulated_node_with_an_election_timer_can_time_out() {
    let simulated = |menu| {
        test_ids(
            &MenuFacts {
                is_simulated: true,
                ..menu
            },
            &[Group::Simulate],
        )
    };
    assert_eq!(simulated(healthy()), "expire-2");
    assert_eq!(simulated(menu(|node| node.role = Role::Leader)), "");
    assert_eq!(simulated(menu(|node| node.state = State::Paused)), "");
}

#[test]
fn a_partition_leaves_a_node_on_each_side() {
    let (label, consequence) = healthy().cut_off_with(&[1]).expect("node 3 stays behind");
    assert_eq!(label, "Cut off nodes 1 and 2");
    assert_eq!(consequence, "They will no longer reach node 3.");
    assert_eq!(healthy().cut_off_with(&[1, 3]), None);
    let split = MenuFacts {
        sides: vec![vec![1, 2], vec![3]],
        ..healthy()
    };
    assert!(!split.offers(Submenu::Partition));
    assert_eq!(
        explanation(&split, "join-3"),
        "The node changes sides, and loses its links to node 1."
    );
}

#[test]
fn compaction_names_its_setting_and_offers_the_way_back() {
    let setting = compaction::setting_label();
    assert_ne!(setting, compaction::SETTING);
    assert!(explanation(&healthy(), "compact-2").contains(setting));
    let compacted = MenuFacts {
        kept_entries: 0,
        ..healthy()
    };
    assert_eq!(test_ids(&compacted, &[Group::Compaction]), "keep-entries-2");
}

#[test]
fn the_path_of_a_verb_leads_through_its_submenu() {
    let path = |at| {
        Vec::from_iter(
            Control::parse_all(at)
                .remove(0)
                .path()
                .map(|step| step.test_id()),
        )
        .join(" ")
    };
    assert_eq!(
        path("confirm-wipe-2"),
        "confirm-wipe-2 wipe-2 break-list-2 map-open-2"
    );
    assert_eq!(path("remove-2"), "remove-2 membership-list-2 map-open-2");
    assert_eq!(path("crash-2"), "crash-2 map-open-2");
}

#[test]
fn a_long_write_is_shortened() {
    assert_eq!(
        short_write("city", "Llanfairpwllgwyngyll"),
        "city = Llanfairpwll…"
    );
}
