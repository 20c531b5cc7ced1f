//! Tests which verbs apply to which nodes.

use super::*;
use model::Code;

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

fn of(change: impl Fn(&mut NodeStatus), id: u64) -> AllowedVerbs {
    let mut status = cluster();
    change(&mut status.nodes[id as usize - 1]);
    AllowedVerbs::new(&status, id)
}

#[test]
fn membership_decides_who_leads_and_votes() {
    let [follower, leader, learner] = [1, 2, 3].map(|id| of(|_| (), id));
    let why = [&follower, &leader, &learner].map(|s| s.obstacle(Verb::TransferLeader));
    assert_eq!(
        why,
        [
            None,
            Some("already leads"),
            Some("is a learner: promote it first")
        ]
    );
    assert_eq!(follower.obstacle(Verb::Promote), Some("is already a voter"));
    assert_eq!(learner.obstacle(Verb::Promote), None);
    assert_eq!(follower.obstacle(Verb::Remove), None);
}

#[test]
fn a_running_disk_is_not_wiped() {
    let running = of(|_| (), 1);
    assert!(running.obstacle(Verb::Wipe).is_some());
    let stopped = of(|n| n.state = State::Stopped, 1);
    assert_eq!(stopped.obstacle(Verb::Wipe), None);
    assert!(stopped.obstacle(Verb::SlowDisk).is_some());
}

#[test]
fn a_problem_has_its_remedy() {
    let failed = |code: Code| {
        let change = move |n: &mut NodeStatus| {
            (n.state, n.problem_code) = (State::Failed, Some(code));
        };
        of(change, 1)
    };
    for code in [Code::Damaged, Code::Forgotten] {
        let lost = failed(code);
        assert_eq!(lost.remedy(), Some(Verb::Replace), "{code}");
        assert!(lost.obstacle(Verb::Stop).is_some(), "{code}");
    }
    for code in [
        Code::StorageFull,
        Code::StorageClosed,
        Code::Panic,
        Code::Failed,
    ] {
        let sound = failed(code);
        assert_eq!(sound.remedy(), None, "{code}");
        assert_eq!(sound.obstacle(Verb::Start), None, "{code}");
        assert_eq!(sound.obstacle(Verb::Stop), None, "{code}");
    }
    let removed = of(|n| (n.state, n.member) = (State::Stopped, false), 1);
    assert_eq!(removed.remedy(), Some(Verb::Wipe));
    assert_eq!(removed.obstacle(Verb::Wipe), None);
    assert!(removed.obstacle(Verb::Start).is_some());
}
