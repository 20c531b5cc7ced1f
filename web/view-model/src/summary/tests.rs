//! Tests the sentences, word for word.

use super::*;
use model::Code;
use model::{FaultyLink, LinkFault, NodeStatus, Role};

/// `count` running voters. Node 2 leads in term 5, or node 1 if it is alone.
fn cluster(count: u64) -> Status {
    let leader = count.min(2);
    let mut status = Status {
        cluster: "demo".into(),
        quorum: count / 2 + 1,
        leader,
        term: 5,
        nodes: (1..=count).map(NodeStatus::unknown).collect(),
    };
    for node in &mut status.nodes {
        node.state = State::Running;
        node.term = 5;
        node.epoch = 1;
        node.leader = leader;
        node.voters = (1..=count).collect();
    }
    status.nodes[leader as usize - 1].role = Role::Leader;
    status
}

fn with(mut status: Status, changes: &[(u64, State)]) -> Status {
    for &(id, state) in changes {
        status.nodes[id as usize - 1].state = state;
        if status.leader == id {
            status.leader = 0;
        }
    }
    status
}

/// Sets an error code for all failed nodes.
fn failed_by(mut status: Status, code: Code) -> Status {
    for node in &mut status.nodes {
        if node.state == State::Failed {
            node.problem_code = Some(code);
        }
    }
    status
}

fn cut(pairs: &[(u64, u64)]) -> Vec<FaultyLink> {
    let both = pairs.iter().flat_map(|&(a, b)| [(a, b), (b, a)]);
    both.map(|(from, to)| FaultyLink {
        from,
        to,
        fault: LinkFault::CUT,
    })
    .collect()
}

/// The summary if no node has crashed.
fn summary(status: &Status, links: &[FaultyLink]) -> Summary {
    describe(
        status,
        &Faults {
            archive: None,
            links,
            ending: &|_| Ending::Unknown,
            starting: &[],
        },
    )
}

fn check(status: &Status, faults: &[FaultyLink], badge: Badge, text: &str, help: Option<Help>) {
    let said = summary(status, faults);
    assert_eq!(
        (said.badge, said.text().as_str(), said.help),
        (badge, text, help)
    );
}

#[test]
fn nothing_known() {
    let text = "No node has reported yet.";
    check(&Status::default(), &[], Badge::Starting, text, None);
    let mut status = Status {
        quorum: 2,
        ..Status::default()
    };
    status.nodes = (1..=3).map(NodeStatus::unknown).collect();
    check(&status, &[], Badge::Starting, text, None);
}

#[test]
fn healthy() {
    let text = "Node 2 is the leader.";
    check(&cluster(3), &[], Badge::Healthy, text, None);
    let text = "Node 1 is the leader.";
    check(&cluster(1), &[], Badge::Healthy, text, None);
}

#[test]
fn disks_that_hang() {
    let mut status = cluster(3);
    status.nodes[0].problem_code = Some(Code::StorageStuck);
    let text = "Node 2 leads in term 5. Node 1 waits for its disk.";
    check(
        &status,
        &[],
        Badge::Degraded,
        text,
        Some(Help::CrashAndStart(1)),
    );
    status.nodes[2].problem_code = status.nodes[0].problem_code;
    let text = "Node 2 leads in term 5. Nodes 1 and 3 wait for their disks.";
    check(
        &status,
        &[],
        Badge::Degraded,
        text,
        Some(Help::CrashAndStart(3)),
    );
    // Another problem isn't one of the disk.
    let mut status = cluster(3);
    status.nodes[0].problem = "It waits for something.".into();
    let text = "Node 2 is the leader.";
    check(&status, &[], Badge::Healthy, text, None);
}

#[test]
fn no_quorum() {
    let status = with(cluster(3), &[(1, State::Stopped), (2, State::Stopped)]);
    let text = "1 of 3 voters is running. Writes need 1 more. Nodes 1 and 2 are down.";
    check(&status, &[], Badge::NoQuorum, text, Some(Help::Start(1)));

    let status = with(cluster(3), &[(1, State::Stopped), (2, State::Paused)]);
    let text = "1 of 3 voters is running. Writes need 1 more. Node 1 is down. Node 2 is paused.";
    check(&status, &[], Badge::NoQuorum, text, Some(Help::Resume(2)));

    let down = [1, 2, 3, 4].map(|id| (id, State::Stopped));
    let text = "1 of 5 voters is running. Writes need 2 more. Nodes 1, 2, 3 and 4 are down.";
    check(
        &with(cluster(5), &down),
        &[],
        Badge::NoQuorum,
        text,
        Some(Help::StartAll),
    );

    let text = "1 of 3 voters is running. Writes need 1 more. Node 1 is down. Node 2 has failed: worker error.";
    let status = with(cluster(3), &[(1, State::Stopped), (2, State::Failed)]);
    check(&status, &[], Badge::NoQuorum, text, Some(Help::Start(1)));
}

#[test]
fn a_failed_node_shows_its_cause_and_the_repair() {
    let mut status = with(cluster(5), &[(4, State::Failed), (5, State::Failed)]);
    status.nodes[3].set_problem(Code::StorageError, "Free some disk space.".to_owned());
    status.nodes[4].set_problem(Code::Panic, "x".repeat(5_000));
    let text = summary(&status, &[]).text();
    assert!(text.len() < 400, "{text}");

    status.nodes[4].state = State::Running;
    let found = summary(&status, &[]);
    let text = found.text();
    assert!(
        text.contains("Node 4 has failed: disk error. Free some disk space. "),
        "{text}"
    );
    assert_eq!(found.help, Some(Help::Start(4)));

    status.nodes[4].state = State::Failed;
    status.nodes[4].set_problem(Code::Protocol, "The builds differ.".to_owned());
    let found = summary(&status, &[]);
    let text = found.text();
    assert!(
        text.contains("Node 5 has failed: wrong version. The builds differ. "),
        "{text}"
    );
    assert_eq!(found.help, Some(Help::Reload));
}

/// Only the tab itself can wake its nodes.
#[test]
fn no_quorum_because_a_tab_sleeps() {
    let mut status = with(cluster(3), &[(1, State::Paused), (2, State::Paused)]);
    for node in &mut status.nodes[..2] {
        node.problem_code = Some(Code::TabAsleep);
        node.tab = "B".into();
    }
    let text = "1 of 3 voters is running. Writes need 1 more. Nodes 1 and 2 are in a tab that doesn't answer. Show that tab to wake it.";
    check(&status, &[], Badge::NoQuorum, text, None);
}

/// None of these nodes should be given up, and one click starts all of them.
#[test]
fn no_quorum_and_all_data_intact() {
    let down = [1, 2, 3].map(|id| (id, State::Failed));
    let text = "0 of 3 voters are running. Writes need 2 more. Nodes 1, 2 and 3 have failed:";
    let help = Some(Help::StartAll);
    for code in [
        Code::StorageFull,
        Code::StorageClosed,
        Code::StorageError,
        Code::Panic,
        Code::Failed,
    ] {
        let status = failed_by(with(cluster(3), &down), code);
        check(
            &status,
            &[],
            Badge::NoQuorum,
            &format!("{text} {}.", crate::nodes::look::failure(code)),
            help,
        );
        assert_eq!(summary(&status, &[]).hint, None, "{code}");
    }
    // Two of three failed, and the third is behind a partition: it may lack writes that they
    // acknowledged.
    let text = "1 of 3 voters is running. Writes need 1 more. Nodes 1 and 2 have failed: disk is full. 2 links are cut.";
    let status = failed_by(with(cluster(3), &down[..2]), Code::StorageFull);
    let faults = cut(&[(1, 3), (2, 3)]);
    check(&status, &faults, Badge::NoQuorum, text, help);
    assert_eq!(summary(&status, &faults).hint, None);
}

#[test]
fn no_quorum_and_data_lost() {
    let down = [1, 2, 3].map(|id| (id, State::Failed));
    let text = "Nodes 1, 2 and 3 can't restart from their disks. New nodes can start empty. All committed writes are lost.";
    let status = failed_by(with(cluster(3), &down), Code::Forgotten);
    check(
        &status,
        &[],
        Badge::NoQuorum,
        text,
        Some(Help::Continue(Left::Nothing)),
    );

    // A damaged disk isn't empty.
    let text = "Nodes 1, 2 and 3 can't restart from their disks. New nodes can continue with the newest data that can still be read. Any writes that it lacks are lost.";
    let status = failed_by(status, Code::Damaged);
    let help = Some(Help::Continue(Left::Data));
    check(&status, &[], Badge::NoQuorum, text, help);

    // Node 1 is intact and has only run out of space.
    let mut status = failed_by(with(cluster(3), &down), Code::Damaged);
    status.nodes[0].problem_code = Some(Code::StorageFull);
    let text = "Node 1 has failed: disk is full. Nodes 2 and 3 can't restart from their disks. New nodes can continue with the newest data that can still be read. Any writes that it lacks are lost.";
    check(&status, &[], Badge::NoQuorum, text, help);
}

#[test]
fn no_quorum_by_cut_links() {
    let text = "Links are cut, so no voter reaches a majority.";
    let faults = cut(&[(1, 2), (1, 3), (2, 3)]);
    check(
        &cluster(3),
        &faults,
        Badge::NoQuorum,
        text,
        Some(Help::Heal),
    );
}

#[test]
fn electing() {
    let mut status = with(cluster(3), &[(2, State::Stopped)]);
    let text = "Node 2 is down. Writes need a new leader.";
    check(&status, &[], Badge::Electing, text, None);

    status.nodes[0].role = Role::Candidate;
    (status.nodes[0].term, status.term) = (6, 6);
    let text = "Node 2 is down. Node 1 is a candidate in term 6. Writes need a new leader.";
    check(&status, &[], Badge::Electing, text, None);

    // It died long ago, and another node has led since.
    (status.nodes[0].term, status.term) = (8, 8);
    let text = "Node 2 is down. Node 1 is a candidate in term 8. Writes need a new leader.";
    check(&status, &[], Badge::Electing, text, None);

    status.nodes[1].role = Role::Follower;
    status.nodes[0].role = Role::Precandidate;
    let text = "Node 2 is down. Node 1 is looking for votes (pre-vote). Writes need a new leader.";
    check(&status, &[], Badge::Electing, text, None);

    status.nodes[2].role = Role::Precandidate;
    status.nodes[2].term = 7;
    let text =
        "Node 2 is down. Nodes 1 and 3 are looking for votes (pre-vote). Writes need a new leader.";
    check(&status, &[], Badge::Electing, text, None);
    status.nodes[2].term = 8;
    for node in [0, 2] {
        status.nodes[node].role = Role::Candidate;
    }
    let text = "Node 2 is down. Nodes 1 and 3 are candidates in term 8. Writes need a new leader.";
    check(&status, &[], Badge::Electing, text, None);
    status.nodes[2].role = Role::Follower;

    status.nodes[0].role = Role::Follower;
    let text = "Node 2 is down. Writes need a new leader.";
    check(&status, &[], Badge::Electing, text, None);

    let status = with(cluster(3), &[(2, State::Paused)]);
    let text = "Node 2 is paused. Writes need a new leader.";
    check(&status, &[], Badge::Electing, text, Some(Help::Resume(2)));

    let faults = cut(&[(1, 2), (2, 3)]);
    let text = "Node 2 still leads term 5, but has no majority.";
    check(
        &cluster(3),
        &faults,
        Badge::Electing,
        text,
        Some(Help::Heal),
    );
}

#[test]
fn degraded_by_a_node() {
    let status = with(cluster(3), &[(1, State::Stopped)]);
    let text = "Node 2 leads in term 5. Node 1 is down. If another voter fails, writes stop.";
    check(&status, &[], Badge::Degraded, text, Some(Help::Start(1)));

    let status = with(cluster(5), &[(4, State::Paused)]);
    let text = "Node 2 leads in term 5. Node 4 is paused. One more voter can fail.";
    check(&status, &[], Badge::Degraded, text, Some(Help::Resume(4)));
}

#[test]
fn a_crashed_node_is_not_called_stopped() {
    let status = with(cluster(5), &[(1, State::Stopped), (3, State::Stopped)]);
    let ending = &|id| {
        if id == 3 {
            Ending::Crashed
        } else {
            Ending::Stopped
        }
    };
    let said = describe(
        &status,
        &Faults {
            archive: None,
            links: &[],
            ending,
            starting: &[],
        },
    );
    let text = "Node 2 leads in term 5. Node 3 has crashed. Node 1 is stopped. If another voter fails, writes stop.";
    assert_eq!(said.text(), text);
}

#[test]
fn degraded_by_links() {
    let text = "Node 2 leads in term 5. Node 3 is cut off from the leader, node 2.";
    check(
        &cluster(3),
        &cut(&[(1, 3), (2, 3)]),
        Badge::Degraded,
        text,
        Some(Help::Heal),
    );

    let text = "Node 2 leads in term 5. A link is cut.";
    check(
        &cluster(3),
        &cut(&[(1, 3)]),
        Badge::Degraded,
        text,
        Some(Help::Heal),
    );

    let late = LinkFault {
        delay_ms: 50.0,
        ..LinkFault::default()
    };
    let one = |from, to, fault| FaultyLink { from, to, fault };
    let both = [one(1, 2, late), one(2, 1, late)];
    for (faults, said) in [
        (&both[..1], "A link is slow or unreliable."),
        (&both[..], "A link is slow or unreliable."),
        (&[one(3, 1, LinkFault::CUT)], "A link is cut."),
    ] {
        let text = format!("Node 2 leads in term 5. {said}");
        check(
            &cluster(3),
            faults,
            Badge::Degraded,
            &text,
            Some(Help::Heal),
        );
    }
}

#[test]
fn of_two_that_claim_to_lead_the_newer_counts() {
    let mut status = cluster(5);
    status.nodes[3].role = Role::Leader;
    status.nodes[3].term = 6;
    let faults = cut(&[(2, 3), (2, 4), (2, 5), (1, 3), (1, 4), (1, 5)]);
    let text = "Node 4 leads in term 6. Nodes 1 and 2 are cut off from the leader, node 4. Node 2 still leads term 5, but has no majority.";
    check(&status, &faults, Badge::Degraded, text, Some(Help::Heal));
}

#[test]
fn a_stopped_node_outside_the_cluster_does_not_count() {
    let mut status = cluster(3);
    let mut removed = NodeStatus::unknown(4);
    removed.epoch = 2;
    status.nodes.push(removed);
    check(&status, &[], Badge::Healthy, "Node 2 is the leader.", None);
}

#[test]
fn a_removed_node_leaves_the_status() {
    let mut status = cluster(3);
    let mut removed = NodeStatus::unknown(4);
    (removed.epoch, removed.member) = (2, false);
    status.nodes.push(removed);
    // Without a log, it has yet to join.
    check(&status, &[], Badge::Healthy, "Node 2 is the leader.", None);
    status.nodes[3].last_index = 7;
    let text = "Node 2 is the leader.";
    check(&status, &[], Badge::Healthy, text, None);
    assert_eq!(summary(&status, &[]).hint, None);
    check(
        &status,
        &[crate::history::tests::cut(2, 4)],
        Badge::Healthy,
        text,
        None,
    );
}

#[test]
fn a_learner_catches_up_then_can_be_promoted() {
    let mut status = cluster(3);
    let mut learner = NodeStatus::unknown(4);
    (learner.state, learner.role) = (State::Running, Role::Learner);
    status.nodes.push(learner);
    let leader = &mut status.nodes[1];
    (leader.last_index, leader.learners) = (900, vec![4]);
    status.nodes[3].last_index = 100;
    let text = "Node 2 leads in term 5. Node 4 is catching up.";
    check(&status, &[], Badge::Healthy, text, None);

    status.nodes[3].last_index = 900;
    check(&status, &[], Badge::Healthy, "Node 2 is the leader.", None);
    assert_eq!(summary(&status, &[]).hint, Some(Hint::Promote(4)));
}

#[test]
fn a_lost_node_is_replaced_and_a_failed_one_started() {
    let status = with(cluster(3), &[(3, State::Failed)]);
    let text = "Node 2 leads in term 5. Node 3 has failed: worker error. If another voter fails, writes stop.";
    check(&status, &[], Badge::Degraded, text, Some(Help::Start(3)));

    let status = failed_by(status, Code::Damaged);
    let text = "Node 2 leads in term 5. Node 3 can't restart from its disk. If another voter fails, writes stop.";
    check(&status, &[], Badge::Degraded, text, Some(Help::Replace(3)));
}

#[test]
fn a_learner_neither_counts_nor_helps() {
    let mut status = with(cluster(4), &[(2, State::Stopped), (3, State::Stopped)]);
    for node in &mut status.nodes {
        (node.voters, node.learners) = (vec![1, 2, 3], vec![4]);
    }

    for state in [State::Running, State::Paused] {
        let status = with(status.clone(), &[(4, state)]);
        let said = summary(&status, &[]);
        assert_eq!(
            said.claims[0],
            Claim::TooFew {
                running: 1,
                voters: 3,
                missing: 1
            }
        );
        assert_eq!(said.help, Some(Help::Start(2)));
    }
}

#[test]
fn all_absent_nodes_are_named_during_an_election() {
    let mut status = with(cluster(5), &[(1, State::Stopped), (2, State::Paused)]);
    (status.nodes[0].role, status.nodes[0].term) = (Role::Leader, 4);
    assert_eq!(
        summary(&status, &[]).text(),
        "Node 1 is down. Node 2 is paused. Writes need a new leader."
    );
}

#[test]
fn a_leader_that_is_heard_but_not_answered_causes_no_election() {
    let text = "Node 2 still leads term 5, but has no majority. Node 2's heartbeats keep others from taking over.";
    let mut one_way = cut(&[(1, 2), (3, 2)]);
    one_way.retain(|link| link.to == 2);
    check(
        &cluster(3),
        &one_way,
        Badge::NoQuorum,
        text,
        Some(Help::Heal),
    );
    // Only node 1 reaches a majority.
    let star = cut(&[(2, 3), (2, 4), (2, 5), (3, 4), (3, 5), (4, 5)]);
    check(&cluster(5), &star, Badge::NoQuorum, text, Some(Help::Heal));
}

#[test]
fn a_node_with_a_damaged_disk_is_not_promised_to_catch_up() {
    let mut status = with(cluster(3), &[(3, State::Stopped)]);
    assert_eq!(summary(&status, &[]).hint, Some(Hint::CatchUp(3)));
    status.nodes[2].as_of.is_damaged = true;
    assert_eq!(summary(&status, &[]).hint, None);
}

#[test]
fn a_node_that_is_cut_off_is_not_promised_to_catch_up() {
    for state in [State::Paused, State::Stopped] {
        let status = with(cluster(3), &[(3, state)]);
        assert_eq!(
            summary(&status, &cut(&[(1, 3)])).hint,
            Some(Hint::CatchUp(3))
        );
        assert_eq!(summary(&status, &cut(&[(2, 3)])).hint, None);
    }
}

#[test]
fn a_new_tab_announces_no_election_before_it_has_heard_from_the_leader() {
    let mut status = cluster(3);
    status.nodes[1] = NodeStatus {
        state: State::Running,
        ..NodeStatus::unknown(2)
    };
    let status = crate::history::History::default().fold(status, f64::INFINITY);
    let text = "This tab has not heard from node 2 yet.";
    check(&status, &[], Badge::Starting, text, None);
}

#[test]
fn a_leader_of_an_earlier_term_is_mentioned() {
    let mut status = cluster(3);
    (status.nodes[0].role, status.nodes[0].term) = (Role::Leader, 4);
    let text = "Node 2 leads in term 5. Node 1 still leads term 4, but has no majority.";
    check(&status, &[], Badge::Healthy, text, None);
}

#[test]
fn a_candidate_that_has_lost_is_no_fault() {
    let mut status = cluster(3);
    status.nodes[0].role = Role::Candidate;
    let text = "Node 2 is the leader.";
    check(&status, &[], Badge::Healthy, text, None);
}

#[test]
fn writes_wait_for_no_election_while_the_old_leader_has_a_majority() {
    let mut status = cluster(3);
    (status.term, status.nodes[0].term, status.nodes[0].role) = (6, 6, Role::Candidate);
    let text = "Node 1 is a candidate in term 6. Node 2 can still commit in term 5.";
    check(&status, &[], Badge::Electing, text, None);
    status.nodes[2].term = 6;
    let text = "Node 1 is a candidate in term 6. Node 2 still leads term 5, but has no majority.";
    check(&status, &[], Badge::Electing, text, None);
}

#[test]
fn heartbeats_do_not_stop_a_candidate_of_a_later_term() {
    let mut status = with(cluster(5), &[(4, State::Stopped), (5, State::Stopped)]);
    let one_way = &cut(&[(1, 2)])[..1];
    assert_eq!(summary(&status, one_way).badge, Badge::NoQuorum);
    (status.nodes[0].role, status.nodes[0].term) = (Role::Candidate, 6);
    assert_eq!(summary(&status, one_way).badge, Badge::Electing);
}

#[test]
fn the_node_to_start_is_not_behind_a_wall() {
    let status = with(cluster(3), &[(1, State::Stopped), (3, State::Stopped)]);
    assert_eq!(
        summary(&status, &cut(&[(1, 2), (1, 3)])).help,
        Some(Help::Start(3))
    );
}

#[test]
fn a_node_with_an_old_log_is_no_hope_for_an_election() {
    let mut status = with(cluster(5), &[(3, State::Stopped)]);
    let links = [cut(&[(2, 1)])[0], cut(&[(5, 2)])[0]];
    for node in &mut status.nodes {
        (node.last_index, node.terms) = (9, vec![(1, 5)]);
    }
    status.nodes[0].role = Role::Precandidate;
    assert_eq!(summary(&status, &links).badge, Badge::Electing);
    status.nodes[0].last_index = 2;
    assert_eq!(summary(&status, &links).badge, Badge::NoQuorum);
}

#[test]
fn nobody_is_elected_if_only_an_old_log_reaches_a_majority() {
    let mut status = with(cluster(5), &[(2, State::Stopped), (4, State::Stopped)]);
    let links = &cut(&[(1, 3)])[..1];
    for node in &mut status.nodes {
        (node.last_index, node.terms) = (9, vec![(1, 5)]);
    }
    assert_eq!(summary(&status, links).badge, Badge::Electing);
    status.nodes[4].last_index = 2;
    assert_eq!(summary(&status, links).badge, Badge::NoQuorum);
}

#[test]
fn nodes_that_are_starting_are_not_missed() {
    let status = with(cluster(3), &[1, 2, 3].map(|id| (id, State::Stopped)));
    let badge = |starting| {
        describe(
            &status,
            &Faults {
                archive: None,
                links: &[],
                ending: &|_| Ending::Unknown,
                starting,
            },
        )
        .badge
    };
    assert_eq!(
        [badge(&[1]), badge(&[1, 2])],
        [Badge::NoQuorum, Badge::Starting]
    );
}

#[test]
fn slow_links_are_named_as_a_reason_for_failed_elections() {
    let mut status = cluster(3);
    status.nodes[1].role = Role::Candidate;
    let fault = LinkFault {
        delay_ms: 900.0,
        ..LinkFault::default()
    };
    let slow = [FaultyLink {
        from: 2,
        to: 1,
        fault,
    }];
    assert_eq!(summary(&status, &slow).hint, Some(Hint::HealSlowLinks));
    assert_eq!(summary(&status, &[]).hint, None);
}

#[test]
fn a_leader_that_is_cut_off_does_not_decide_who_the_voters_are() {
    let mut status = cluster(4);
    (status.nodes[1].voters, status.nodes[2].state) = (vec![1, 2, 3], State::Stopped);
    for node in status.nodes.iter_mut().filter(|node| node.id != 2) {
        (node.term, node.applied) = (6, node.applied + 3);
    }
    let links = crate::map::sides::links_to_join(2, &[4], &[1, 2, 3, 4]);
    assert_eq!(summary(&status, &links).badge, Badge::Electing);
}

#[test]
fn followers_do_not_relay_messages() {
    let text = "Node 2 leads in term 5. Node 3 is cut off from the leader, node 2.";
    check(
        &cluster(3),
        &cut(&[(2, 3)]),
        Badge::Degraded,
        text,
        Some(Help::Heal),
    );
}

#[test]
fn a_joint_configuration_needs_the_old_voters_too() {
    let mut status = with(cluster(5), &[(4, State::Stopped), (5, State::Stopped)]);
    for node in &mut status.nodes {
        (node.voters, node.outgoing) = (vec![1, 2, 3], vec![3, 4, 5]);
    }
    assert_eq!(
        summary(&status, &[]).claims[0],
        Claim::TooFew {
            running: 3,
            voters: 5,
            missing: 1
        }
    );
}

#[test]
fn a_leader_that_still_counts_the_old_voters_is_in_no_election() {
    let mut status = with(cluster(4), &[(3, State::Stopped), (4, State::Stopped)]);
    (status.nodes[0].applied, status.nodes[1].voters) = (1, vec![1, 2, 3]);
    let text = "Node 2 can still commit in term 5. Nodes 3 and 4 are down.";
    check(&status, &[], Badge::Degraded, text, Some(Help::Start(3)));
}

#[test]
fn only_a_complete_archive_is_restored_and_any_loss_is_announced() {
    use model::archive::ArchiveState::{Broken, Complete, Damaged, Empty, Incomplete};

    let lost = [(1, State::Failed), (2, State::Failed)];
    for (state, has_remains, lost_disks, help) in [
        (Complete, false, 2, Help::Restore),
        (Complete, false, 1, Help::Restore),
        (Broken, false, 1, Help::RepairArchive),
        (Empty, false, 2, Help::Continue(Left::Nothing)),
        (Incomplete, true, 1, Help::Continue(Left::Data)),
        (Damaged, true, 2, Help::Continue(Left::Data)),
    ] {
        let status = failed_by(with(cluster(2), &lost[..lost_disks]), Code::Forgotten);
        let archive = ArchiveStatus {
            state,
            has_remains,
            ..ArchiveStatus::default()
        };
        let faults = Faults {
            archive: Some(&archive),
            links: &[],
            ending: &|_| Ending::Unknown,
            starting: &[],
        };
        let summary = describe(&status, &faults);
        let warns = summary
            .claims
            .iter()
            .any(|claim| matches!(claim, Claim::MajorityLost(_)));
        assert_eq!(
            (summary.help, warns),
            (Some(help), matches!(help, Help::Continue(_)))
        );
    }
}

#[test]
fn injected_faults_of_disks_are_named_and_repaired() {
    use model::DiskFault;
    let mut status = cluster(3);
    status.nodes[0].disk_fault = DiskFault::delay(200.0);
    let text = "Node 2 leads in term 5. Node 1's disk is slow.";
    check(
        &status,
        &[],
        Badge::Degraded,
        text,
        Some(Help::RepairDisks(Some(1))),
    );

    status.nodes[2].disk_fault = DiskFault::delay(DiskFault::HANG_MS);
    status.nodes[2].problem_code = Some(Code::StorageStuck);
    let text = "Node 2 leads in term 5. Node 3's disk hangs. Node 1's disk is slow.";
    check(
        &status,
        &[],
        Badge::Degraded,
        text,
        Some(Help::RepairDisks(None)),
    );

    // A fault ends with its host.
    let text = "Node 2 leads in term 5. Node 3 is down. Node 1's disk is slow.";
    check(
        &with(status, &[(3, State::Stopped)]),
        &[],
        Badge::Degraded,
        text,
        Some(Help::Start(3)),
    );
}

#[test]
fn the_question_names_the_data_that_stays_and_a_loss_that_is_known() {
    let mut status = cluster(2);
    let disk = model::DiskData {
        node: 2,
        index: 7,
        keys: 1,
        is_cut: true,
    };
    let rest = model::Rest {
        disks: vec![disk],
        best: Some(disk),
    };
    let lines = [
        "Node 1 has no data that can be read.",
        "Node 2 has 1 key, as of index 7. Damage may hide later writes.",
    ];
    assert_eq!(loss::lines(&rest, &status), lines);
    status.nodes[0].commit = 7;
    let question = loss::question(&rest, &status);
    assert!(question.starts_with("Continue with node 2's data, as of index 7? Acknowledged"));
    status.nodes[0].commit = 9;
    assert!(loss::question(&rest, &status).contains("committed up to index 9"));
}

#[test]
fn without_a_majority_each_disk_with_data_can_be_saved() {
    use loss::Source::{self, Cluster, Disk};

    assert_eq!(Source::all(&cluster(3), true), [Cluster]);
    let down = with(cluster(3), &[(1, State::Failed), (2, State::Failed)]);
    let mut status = failed_by(down, Code::Damaged);
    status.nodes[0].problem_code = Some(Code::Forgotten);
    assert_eq!(Source::all(&status, true), [Disk(2), Disk(3), Disk(0)]);
}

#[test]
fn a_damaged_node_that_the_majority_needs_is_not_restarted() {
    let damaged = |mut status: Status, ids: &[usize]| {
        for id in ids {
            status.nodes[id - 1].as_of.has_unread_damage = true;
        }
        status
    };
    let help = |status: &Status| summary(status, &[]).help;
    let text = "Node 2 leads in term 5. The disks of nodes 1 and 2 were damaged. If too many of them stop, the majority may be lost for good.";
    let both = damaged(cluster(3), &[1, 2]);
    check(
        &both,
        &[],
        Badge::Degraded,
        text,
        Some(Help::CrashAndStart(1)),
    );

    // Node 4 has replaced node 1, but is still a learner.
    let mut status = damaged(with(cluster(4), &[(1, State::Stopped)]), &[2]);
    status.nodes[0].member = false;
    for node in &mut status.nodes {
        (node.voters, node.learners) = (vec![2, 3], vec![4]);
    }
    assert_eq!(help(&status), None);
    // Node 3 is the last to learn of its promotion.
    for (id, advice) in [(2, None), (4, None), (3, Some(Help::CrashAndStart(2)))] {
        let node = &mut status.nodes[id - 1];
        (node.voters, node.learners, node.applied) = (vec![2, 3, 4], Vec::new(), 9);
        assert_eq!(help(&status), advice, "after node {id}");
    }

    let mut pair = damaged(cluster(2), &[1]);
    assert_eq!(help(&pair), Some(Help::Replace(1)));
    pair.nodes[0].problem_code = Some(Code::StorageStuck);
    assert_eq!(help(&pair), Some(Help::Replace(1)));
    assert_eq!(help(&damaged(cluster(1), &[1])), None);

    // A move into a window is a restart too.
    let next = crate::node_view::outside::next_window(&both, &Default::default());
    assert_eq!(next, Some(3));
}
