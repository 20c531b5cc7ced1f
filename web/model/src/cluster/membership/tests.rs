//! Changes the members of simulated clusters of real nodes.

use tabraft::client::{Error, RequestKind};
use tabraft::sim::network::Weather;
use tabraft::wire::Ask;

use super::simulated_tab::Tab;
use super::*;
use crate::{FaultyLink, LinkFault};

const ADD: Goal = Goal::Add {
    id: None,
    learner: false,
};

impl Tab {
    /// Stops a node, or cuts it off just now.
    fn lose(&mut self, id: u64, is_cut_off: bool) {
        if is_cut_off {
            self.world.network.partition(&self.cluster.members(), &[id]);
        } else {
            self.perform(Output::Stop(id)).unwrap();
        }
    }

    /// Checks that a change is refused, changes no member, and leaves a cluster that commits.
    fn assert_keeps_majority(&mut self, goal: Goal) -> String {
        let (members, record) = (
            self.world.replicas.membership(),
            self.cluster.record.clone(),
        );
        let error = self.change(goal, TIMEOUT_MS).unwrap_err();
        self.wait(2_000);
        assert_eq!(self.world.replicas.membership(), members, "{goal:?}");
        assert_eq!(self.cluster.record, record, "{goal:?}");
        assert_eq!(error.code, Code::NoQuorum, "{goal:?}: {error:?}");
        let leader = self.cluster.leader().unwrap();
        self.ask(leader, Ask::OpenSession, 1_000.0).unwrap();
        error.message
    }

    fn refusal(&mut self, goal: Goal) -> Code {
        self.change(goal, TIMEOUT_MS).unwrap_err().code
    }

    /// Repeats a call with a short time limit, as an impatient script would.
    fn repeat(&mut self, goal: Goal, timeout_ms: f64) -> u64 {
        let mut errors = Vec::new();
        while errors.len() < 500 {
            match self.change(goal, timeout_ms) {
                Ok(id) => return id,
                Err(error) => errors.push(error.code),
            }
            self.repeated += 1;
            self.wait(30);
        }
        panic!("{goal:?}: {errors:?}");
    }
}

#[test]
fn repeated_calls_change_the_members_once_in_any_weather() {
    let mut repeated = 0;
    for seed in 0..40 {
        let mut tab = Tab::new(seed, 3);
        tab.world.network.weather = [Weather::FAIR, Weather::STORM][seed as usize % 2].clone();
        let timeout_ms = [90.0 + seed as f64, 1_000.0 + 20.0 * seed as f64][seed as usize % 2];
        assert_eq!(tab.repeat(ADD, timeout_ms), 4, "seed {seed}");
        let leader = tab.repeat(Goal::ConfirmLeader, timeout_ms);
        tab.repeat(Goal::Remove(leader), timeout_ms);
        let old = tab.repeat(Goal::ConfirmLeader, timeout_ms);
        assert_eq!(tab.repeat(Goal::Replace(old), timeout_ms), 5, "seed {seed}");
        assert_eq!(
            tab.repeat(
                Goal::Add {
                    id: None,
                    learner: true
                },
                timeout_ms
            ),
            6
        );
        let voters: Vec<u64> = (1..=5).filter(|id| ![leader, old].contains(id)).collect();
        let members = tab.world.replicas.membership();
        assert_eq!(
            (members.voters, members.learners),
            (voters, vec![6]),
            "seed {seed}"
        );
        assert_eq!(tab.cluster.record.removed, [leader, old]);
        repeated += tab.repeated;
    }
    assert!(repeated > 100, "only {repeated} calls ran out of time");
}

#[test]
fn impossible_changes_are_refused() {
    let mut tab = Tab::new(1, 1);
    assert_eq!(tab.refusal(Goal::Remove(1)), Code::LastVoter);
    assert_eq!(tab.refusal(Goal::Replace(1)), Code::LastVoter);
    assert_eq!(tab.refusal(Goal::Promote(1)), Code::AlreadyMember);
    assert_eq!(
        tab.refusal(Goal::Add {
            id: Some(1),
            learner: false
        }),
        Code::AlreadyMember
    );
    assert_eq!(tab.refusal(Goal::Remove(7)), Code::NoSuchNode);
    assert_eq!(
        tab.change(
            Goal::Add {
                id: None,
                learner: true
            },
            TIMEOUT_MS
        ),
        Ok(2)
    );
    assert_eq!(tab.refusal(Goal::TransferLeader(2)), Code::NotVoter);
    assert_eq!(tab.change(Goal::Promote(2), TIMEOUT_MS), Ok(2));
    tab.perform(Output::Stop(2)).unwrap();
    assert_eq!(tab.refusal(ADD), Code::NoQuorum);
}

#[test]
fn a_learner_without_the_log_gets_no_vote() {
    let mut tab = Tab::new(1, 3);
    tab.world.network.partition(&[1, 2, 3], &[4]);
    let error = tab.change(ADD, TIMEOUT_MS).unwrap_err();
    assert_eq!((error.code, error.node), (Code::LearnerBehind, Some(4)));
    assert_eq!(error.remedy.as_deref(), Some("addNode(4)"));
    assert!(!error.message.contains("addNode"), "{error:?}");
    assert_eq!(tab.world.replicas.membership().learners, [4]);
    tab.world.network.heal();
    assert_eq!(tab.change(ADD, TIMEOUT_MS), Ok(4));
    assert_eq!(tab.change(ADD, TIMEOUT_MS), Ok(5));
}

#[test]
fn a_removed_node_that_is_cut_off_is_stopped() {
    let mut tab = Tab::new(1, 3);
    let id = tab.cluster.leader().unwrap() % 3 + 1;
    tab.world.network.partition(&[1, 2, 3], &[id]);
    assert_eq!(tab.change(Goal::Remove(id), TIMEOUT_MS), Ok(id));
    assert!(!tab.cluster.is_running(id));
    assert_eq!(tab.refusal(Goal::Remove(id)), Code::Removed);
}

#[test]
fn a_voter_that_the_majority_needs_stays() {
    for (nodes, is_cut_off) in [(3, false), (3, true), (5, false), (5, true)] {
        let mut tab = Tab::new(1, nodes);
        tab.change(Goal::TransferLeader(1), TIMEOUT_MS).unwrap();
        (2..nodes)
            .step_by(2)
            .for_each(|id| tab.lose(id, is_cut_off));
        for goal in [
            Goal::Remove(3),
            Goal::Replace(3),
            Goal::Remove(1),
            Goal::Replace(1),
        ] {
            let message = tab.assert_keeps_majority(goal);
            assert!(message.contains("reconnect node 2"), "{message}");
            assert_eq!(tab.cluster.leader(), Some(1));
        }
        assert_eq!(tab.change(Goal::Replace(2), TIMEOUT_MS), Ok(nodes + 1));
        assert_eq!(tab.change(Goal::Remove(3), TIMEOUT_MS), Ok(3));
    }
}

#[test]
fn a_leader_that_alone_connects_the_others_stays() {
    for goal in [Goal::Remove(1), Goal::Replace(1)] {
        let mut tab = Tab::new(1, 3);
        tab.change(Goal::TransferLeader(1), TIMEOUT_MS).unwrap();
        tab.world.network.partition(&[2], &[3]);
        tab.assert_keeps_majority(goal);
    }
}

#[test]
fn a_leader_hands_over_to_a_voter_that_it_reaches() {
    let mut tab = Tab::new(1, 5);
    tab.change(Goal::TransferLeader(1), TIMEOUT_MS).unwrap();
    tab.wait(500);
    tab.lose(2, true);
    assert_eq!(tab.change(Goal::Remove(1), TIMEOUT_MS), Ok(1));
}

#[test]
fn a_lost_learner_gets_no_vote_that_the_majority_would_need() {
    for is_cut_off in [false, true] {
        let mut tab = Tab::new(1, 1);
        let (id, learner) = (None, true);
        tab.change(Goal::Add { id, learner }, TIMEOUT_MS).unwrap();
        tab.wait(1_000);
        tab.lose(2, is_cut_off);
        tab.assert_keeps_majority(Goal::Promote(2));
        assert_eq!(tab.change(Goal::Remove(2), TIMEOUT_MS), Ok(2));
    }
}

/// Node 1 leads five nodes, and has committed an entry since these one-way links were cut.
fn with_cuts(cuts: &[(u64, u64)]) -> Tab {
    let mut tab = Tab::new(1, 5);
    tab.change(Goal::TransferLeader(1), TIMEOUT_MS).unwrap();
    tab.wait(500);
    for &(from, to) in cuts {
        tab.world.network.cut(from, to);
        let fault = LinkFault::CUT;
        tab.cluster
            .links
            .set(&Default::default(), [FaultyLink { from, to, fault }]);
    }
    tab.ask(1, Ask::OpenSession, 1_000.0).unwrap();
    tab.transfers = 0;
    tab
}

#[test]
fn a_hopeless_transfer_is_refused_before_it_stops_writes() {
    for (cuts, reason) in [
        (&[(1, 2)][..], "cut off from the leader"),
        (&[(2, 1)], "cut off from the leader"),
        (&[(2, 3), (4, 2), (2, 5)], "no majority"),
    ] {
        let mut tab = with_cuts(cuts);
        let error = tab.change(Goal::TransferLeader(2), TIMEOUT_MS).unwrap_err();
        assert_eq!((error.code, tab.transfers), (Code::TransferFailed, 0));
        assert!(error.message.contains(reason), "{error:?}");
        tab.change(Goal::TransferLeader(3), TIMEOUT_MS).unwrap();
    }
}

#[test]
fn a_transfer_is_not_repeated_while_its_node_stays_behind() {
    let mut tab = with_cuts(&[(1, 2)]);
    // The tab doesn't know of the cut.
    tab.cluster.links = Default::default();
    assert_eq!(tab.refusal(Goal::TransferLeader(2)), Code::TransferFailed);
    assert_eq!(tab.transfers, 1);
}

/// Elections need five seconds, and each message takes this long.
fn with_slow_links(delay_ms: u64) -> Tab {
    let mut tab = Tab::with_tick(1, 3, 500);
    tab.world.network.weather.delay_ms = delay_ms..=delay_ms;
    tab
}

#[test]
fn members_change_over_slow_links() {
    let mut tab = with_slow_links(800);
    let timeout_ms = 300_000.0;
    assert_eq!(tab.change(ADD, timeout_ms), Ok(4));
    tab.change(Goal::TransferLeader(4), timeout_ms).unwrap();
    assert_eq!((tab.cluster.leader(), tab.transfers), (Some(4), 1));
    assert_eq!(tab.change(Goal::Remove(4), timeout_ms), Ok(4));
    assert_eq!(tab.change(Goal::Replace(1), timeout_ms), Ok(5));
}

/// A leader keeps its followers as long as its heartbeats arrive regularly, however late.
#[test]
fn a_request_gets_more_time_if_the_election_timeout_understates_the_delay() {
    let mut tab = with_slow_links(800);
    tab.election_timeout_ms = 500;
    assert_eq!(tab.change(ADD, 300_000.0), Ok(4));
}

#[test]
fn the_callers_deadline_ends_a_change_over_slow_links() {
    let mut tab = with_slow_links(800);
    let began_ms = tab.world.agenda.now();
    assert_eq!(tab.change(ADD, 1_000.0).unwrap_err().code, Code::Timeout);
    assert!(tab.world.agenda.now() - began_ms <= 1_100);
}

#[test]
fn a_proposal_without_an_answer_reports_the_time_of_the_whole_change() {
    let mut tab = Tab::new(1, 3);
    let mut change = Change::new(ADD, 0.0, TIMEOUT_MS);
    let (mut now_ms, mut input) = (0.0, Input::Ok);
    let error = loop {
        let mut context = Context {
            now_ms,
            election_timeout_ms: tab.election_timeout_ms,
            cluster: &tab.cluster,
            unfinished: &mut tab.unfinished,
        };
        input = match change.handle(&mut context, input) {
            Output::Done(result) => break result.unwrap_err(),
            Output::Propose { timeout_ms, .. } => {
                now_ms += timeout_ms;
                let timeout = Error::Timeout(RequestKind::Control);
                Input::Failed(tab.cluster.explain(0.0, timeout, None, timeout_ms))
            }
            output => tab.perform(output).unwrap_or_else(Input::Failed),
        };
    };
    assert_eq!(error.code, Code::Timeout);
    assert_eq!(
        error.message,
        "The change of members was not finished within 15 s. It may still take effect. To continue, try again."
    );
}
