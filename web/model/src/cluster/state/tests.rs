use tabraft::client::Error;

use super::*;
use crate::Code;

/// Tab A hosts these voters, and node 1 leads. All have reported at time 0.
pub fn cluster(voters: u64) -> ClusterState {
    let record = ClusterRecord::new(1, voters, false);
    let mut cluster = ClusterState {
        record,
        ..ClusterState::default()
    };
    (1..=voters).for_each(|id| report(&mut cluster, 0.0, id, State::Running));
    cluster
}

pub fn report(cluster: &mut ClusterState, at_ms: f64, id: u64, state: State) {
    let status = NodeStatus {
        state,
        role: if id == 1 {
            Role::Leader
        } else {
            Role::Follower
        },
        voters: cluster.record.members.clone(),
        ..NodeStatus::unknown(id)
    };
    cluster.on_status(at_ms, "A-1".to_owned(), status);
}

#[test]
fn a_lost_quorum_is_told_in_numbers() {
    let sentence = |cluster: &ClusterState| cluster.check_quorum("to write").unwrap_err().message;
    let mut three = cluster(3);
    three.on_ended(1, None);
    assert_eq!(three.check_quorum("to write"), Ok(()));
    three.on_ended(2, None);
    assert_eq!(
        sentence(&three),
        "2 of 3 voters are needed to write; 1 is running. Restart one more."
    );
    (1..=2).for_each(|id| report(&mut three, 0.0, id, State::Paused));
    assert!(sentence(&three).ends_with("Others are paused. Resume or restart one more."));
    three.has_simulated_cuts = true;
    assert!(sentence(&three).ends_with("Some links are cut or impaired."));
    (1..=2).for_each(|id| three.on_ended(id, Some(ApiError::new(Code::Damaged, ""))));
    assert!(sentence(&three).contains("fewer still have their data"));
    let mut five = cluster(5);
    five.set_running(BTreeSet::new());
    assert!(sentence(&five).ends_with("; none is running. Restart 3 more."));
    let mut five = cluster(5);
    report(&mut five, 0.0, 2, State::Paused);
    (3..=5).for_each(|id| five.on_ended(id, None));
    assert!(sentence(&five).ends_with("Another is paused. Resume or restart 2 more."));
}

#[test]
fn a_tab_that_froze_before_this_one_opened_is_asleep() {
    let mut cluster = cluster(3);
    cluster.forget_node(2);
    for second in 1..=8 {
        assert_eq!(cluster.node(2).problem_code, None);
        cluster.check_silence(f64::from(second) * 1_000.0, &[1, 3]);
    }
    assert_eq!(cluster.node(2).problem_code, Some(Code::TabAsleep));
    report(&mut cluster, 8_000.0, 2, State::Running);
    assert_eq!(cluster.node(2).state, State::Running);
}

#[test]
fn a_tab_is_blamed_only_while_it_is_silent() {
    let mut cluster = cluster(3);
    let why =
        |cluster: &ClusterState, ms| cluster.explain(ms, Error::NoSession(1), None, ms).message;
    assert!(why(&cluster, 1_000.0).ends_with("The write was not sent."));
    assert!(
        why(&cluster, 5_000.0)
            .ends_with("not sent. Tab A does not answer. Show that tab to wake it.")
    );
    for second in 1..=7 {
        assert_eq!(
            cluster.check_silence(f64::from(second) * 1_000.0, &[]),
            second == 7
        );
    }
    let asleep = why(&cluster, 7_000.0);
    assert!(asleep.contains("to answer. Tab A does not"), "{asleep}");
    (1..=3).for_each(|id| report(&mut cluster, 8_000.0, id, State::Running));
    assert!(why(&cluster, 9_000.0).ends_with("The write was not sent."));
}

#[test]
fn advice_is_no_part_of_a_past_error() {
    let mut cluster = cluster(3);
    (2..=3).for_each(|id| report(&mut cluster, 0.0, id, State::Paused));
    let timeout = Error::Timeout(tabraft::client::RequestKind::Write);
    let error = cluster.explain(0.0, timeout, None, 5_000.0);
    assert!(error.message.ends_with("Resume or restart one more."));
    assert_eq!(
        error.past.unwrap(),
        "No answer in 5 s. The write may still take effect."
    );
}

#[test]
fn a_call_without_room_is_busy_and_was_not_sent() {
    let error = cluster(3).explain(0.0, Error::SendWindowFull, None, 1_000.0);
    assert_eq!(error.code, Code::Busy);
    assert!(error.message.contains("Nothing was sent."));
}

#[test]
fn a_status_from_before_a_failure_does_not_undo_it() {
    let mut cluster = cluster(3);
    cluster.on_ended(1, Some(ApiError::new(Code::StorageFull, "")));
    report(&mut cluster, 1.0, 1, State::Running);
    assert_eq!(
        (cluster.node(1).state, cluster.target()),
        (State::Failed, Target::Any(2))
    );
    let restarted = NodeStatus {
        epoch: 1,
        state: State::Running,
        ..NodeStatus::unknown(1)
    };
    cluster.on_status(2.0, "B-1".to_owned(), restarted);
    assert_eq!(cluster.node(1).state, State::Running);
    assert!(cluster.take_recovered(1));
}

#[test]
fn a_late_answer_does_not_undo_an_election() {
    let mut cluster = cluster(3);
    let answer = cluster.node(2);
    let asked = answer.as_of.turn;
    assert!(cluster.place_answer(answer.clone(), asked).is_some());
    let mut elected = answer.clone();
    elected.term += 1;
    elected.as_of.turn.epoch += 1;
    cluster.on_status(0.0, "A".into(), elected.clone());
    assert_eq!(cluster.place_answer(answer, asked), None);
    elected.commit += 1;
    assert!(cluster.place_answer(elected, asked).is_some());
}

#[test]
fn a_node_that_starts_after_a_long_time_is_not_asleep() {
    let mut cluster = cluster(3);
    cluster.on_ended(2, None);
    for second in 1..=20 {
        if second == 19 {
            cluster.set_running([1, 2, 3].into());
        }
        cluster.check_silence(f64::from(second) * 1_000.0, &[1, 3]);
    }
    assert_eq!(cluster.node(2).problem_code, None);
}

#[test]
fn a_tab_ends_once() {
    let mut cluster = cluster(2);
    cluster.on_ended(2, Some(ApiError::new(Code::Failed, "")));
    assert!(cluster.on_tab_closed("A-0").is_empty());
    assert_eq!(cluster.on_tab_closed("A-1"), [1, 2]);
    report(&mut cluster, 1.0, 1, State::Running);
    assert!(cluster.on_tab_closed("A-1").is_empty());
}

#[test]
fn a_node_that_is_revived_during_a_restore_keeps_its_tab() {
    for (restoring_id, tab) in [(None, "B-1"), (Some(3), "A-1")] {
        let mut pair = cluster(2);
        pair.record.archive = Some(crate::cluster::state::record::ArchiveRecord {
            first_id: 1,
            restoring_id,
        });
        pair.on_status(1.0, "B-1".to_owned(), NodeStatus::unknown(2));
        assert_eq!(pair.tab_of(2).unwrap(), tab);
    }
}
