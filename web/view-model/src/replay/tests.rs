//! Tests the scenes of writes and elections, and the statuses that belong to them.

use super::*;
use crate::history::History;
use crate::history::tests::led;
use model::recording::message::MessageKind;
use model::recording::point::{Detail, Ending, NodeState};
use model::recording::turn::Stamp;
use model::{Role, State};
use tabraft::node::facts::{AnsweredRequest, CampaignCause};
use tabraft::node::{Reason, Refused};

/// Writes the points of three nodes. Node 1 leads in term 2, and all have committed entry 4.
pub struct Script {
    pub history: History,
    states: BTreeMap<u64, NodeState>,
    epochs: BTreeMap<u64, u64>,
    pub now_ms: f64,
    /// That of the next point.
    pub detail: Option<Detail>,
}

impl Script {
    pub fn new() -> Self {
        let mut status = led(1, 2);
        for node in &mut status.nodes {
            (node.first_index, node.last_index, node.commit, node.terms) = (1, 4, 4, vec![(1, 2)]);
        }
        let mut history = History::default();
        history.record(1_000.0, &status, &[]);
        let states = status
            .nodes
            .iter()
            .map(|node| (node.id, node.into()))
            .collect();
        let mut script = Self {
            history,
            states,
            epochs: BTreeMap::new(),
            now_ms: 2_000.0,
            detail: None,
        };
        (1..=3).for_each(|id| script.add(id, What::GapEnd, |_| {}));
        script
    }

    pub fn add(&mut self, node: u64, what: What, change: impl FnOnce(&mut NodeState)) {
        self.now_ms += 1.0;
        self.states.get_mut(&node).map(change);
        let state = self
            .states
            .get(&node)
            .copied()
            .filter(|_| !matches!(what, What::Ended(_)));
        let epoch = self.epochs.entry(node).or_default();
        *epoch += u64::from(what == What::Started);
        let point = Point::new(self.now_ms, node, *epoch, what);
        self.history.add_points(vec![Point {
            state,
            detail: self.detail.take().map(Box::new),
            ..point
        }]);
    }

    pub fn send(&mut self, message: &Message) {
        self.add(message.from, What::Sent(message.clone()), |_| {});
    }

    pub fn receive(&mut self, message: &Message) {
        self.add(message.to, What::Received(message.clone()), |_| {});
    }

    pub fn append(&mut self, node: u64, index: u64, term: u64) {
        let (replaces, commands) = (index <= self.states[&node].last, Vec::new());
        self.add(
            node,
            What::Appended {
                first: index,
                replaces,
                commands,
            },
            |it| (it.last, it.last_term) = (index, term),
        );
    }

    /// Node 1 commits an entry with node 2, while it is on its way to node 3.
    pub fn write(&mut self, index: u64) {
        let entry = |to| Message {
            entries: (index, index),
            ..message(1, to, MessageKind::Append, None, &format!("entry {index}"))
        };
        let answer = Message {
            entries: (index, index),
            ..message(
                2,
                1,
                MessageKind::Append,
                Some(true),
                &format!("have {index}"),
            )
        };
        self.receive(&message(CLIENT, 1, MessageKind::Client, None, "put <a>"));
        self.append(1, index, 2);
        self.send(&entry(2));
        self.send(&entry(3));
        self.receive(&entry(2));
        self.append(2, index, 2);
        self.add(1, What::Stored, |it| it.stored = index);
        self.add(2, What::Stored, |it| it.stored = index);
        self.send(&answer);
        self.receive(&answer);
        self.add(1, What::Committed { first: index }, |it| it.commit = index);
    }

    pub fn campaign(&mut self, node: u64, term: u64) {
        self.add(node, What::Became, |it| {
            (it.role, it.term, it.vote) = (Role::Candidate, term, node)
        });
        self.add(node, What::Stored, |_| {});
        self.send(&Message {
            term,
            ..message(node, 5 - node, MessageKind::Vote, None, "vote for me?")
        });
    }

    fn answer(&mut self, node: u64, term: u64, agrees: bool) {
        if agrees {
            self.add(node, What::Became, |it| {
                (it.role, it.term, it.vote) = (Role::Follower, term, 5 - node)
            });
        }
        let answer = Message {
            term,
            ..message(node, 5 - node, MessageKind::Vote, Some(agrees), "")
        };
        self.send(&answer);
        self.receive(&answer);
    }

    /// Node 2 wins a term with the vote of node 3.
    pub fn elect(&mut self, term: u64) {
        self.campaign(2, term);
        self.answer(3, term, true);
        self.add(2, What::Became, |it| it.role = Role::Leader);
    }

    pub fn end_leader(&mut self, how: Ending) {
        self.add(1, What::Ended(Ending::Unknown), |_| {});
        // The page learns how only later.
        self.history.add_points(vec![Point::new(
            self.now_ms + 9_000.0,
            1,
            0,
            What::Ended(how),
        )]);
    }
}

pub fn message(
    from: u64,
    to: u64,
    kind: MessageKind,
    agrees: Option<bool>,
    label: &str,
) -> Message {
    Message {
        from,
        to,
        kind,
        agrees,
        term: 2,
        entries: (0, 0),
        label: label.to_owned(),
        sent: Stamp::default(),
        request: 0,
        fields: None,
        operation: None,
    }
}

fn words(scenes: &[Scene]) -> Vec<String> {
    scenes.iter().map(Scene::words).collect()
}

fn claims(script: &Script) -> Vec<Claim> {
    election::scenes(&script.history)
        .into_iter()
        .flat_map(|scene| scene.claims)
        .collect()
}

/// What `of` says about each node, at each scene.
fn at_each<T>(
    script: &Script,
    scenes: &[Scene],
    of: impl Fn(&model::NodeStatus) -> T,
) -> Vec<Vec<T>> {
    let statuses = scenes
        .iter()
        .map(|scene| script.history.status_at(scene.at_ms, "").expect("a status"));
    statuses
        .map(|status| status.nodes.iter().map(&of).collect())
        .collect()
}

#[test]
fn a_write_is_committed_when_a_majority_has_it() {
    let mut script = Script::new();
    script.write(5);
    let scenes = write::scenes(&script.history, 5);
    assert_eq!(
        words(&scenes)[1..3],
        [
            "Node 1 sends entry 5 to nodes 2 and 3.",
            "The leader knows that nodes 1 and 2 have stored the entry. 2 of 3 voters are a majority."
        ]
    );
    let logs = at_each(&script, &scenes, |it| (it.last_index, it.commit));
    assert_eq!(
        logs[1..],
        [
            [(5, 4), (4, 4), (4, 4)],
            [(5, 4), (5, 4), (4, 4)],
            [(5, 5), (5, 4), (4, 4)]
        ]
    );
    let copies: Vec<_> = scenes
        .iter()
        .filter_map(|it| it.write)
        .map(|it| (it.copies, it.is_committed))
        .collect();
    assert_eq!(copies, [(0, false), (0, false), (2, false), (2, true)]);
    assert!(write::scenes(&script.history, 6).is_empty());
}

#[test]
fn a_leader_answers_only_when_its_reply_leaves() {
    let answers = |script: &Script| {
        write::scenes(&script.history, 5)[3]
            .claims
            .contains(&Claim::Replies { node: 1 })
    };
    let mut script = Script::new();
    script.write(5);
    assert!(!answers(&script));
    script.send(&Message {
        entries: (5, 5),
        ..message(1, CLIENT, MessageKind::Client, Some(true), "done")
    });
    assert!(answers(&script));
}

#[test]
fn an_election_begins_with_its_cause() {
    let mut script = Script::new();
    script.end_leader(Ending::TabClosed);
    let ended_ms = script.now_ms;
    script.now_ms += 3_000.0;
    script.detail = Some(Detail::Campaign(CampaignCause::Timeout));
    script.elect(3);
    let scenes = election::scenes(&script.history);
    assert_eq!(
        words(&scenes),
        [
            "Node 1, the leader, crashes with its tab.",
            "Node 2 hears from no leader until its election timeout ends.",
            "Node 2 starts term 3 and votes for itself. It asks for votes.",
            "Node 3 votes for node 2.",
            "2 of 3 voters are a majority. Node 2 wins, and leads in term 3.",
        ]
    );
    assert_eq!(scenes[0].at_ms, ended_ms);
    assert_eq!(
        [2, 3].map(|at| scenes[at].messages[0].1),
        [Delivery::InFlight, Delivery::Arrived]
    );
    let leads = at_each(&script, &scenes, |it| {
        it.role == Role::Leader && it.state == State::Running
    });
    assert_eq!(
        leads,
        [
            [false; 3],
            [false; 3],
            [false; 3],
            [false; 3],
            [false, true, false]
        ]
    );
}

#[test]
fn a_vote_from_before_a_cut_does_not_cross_it() {
    let shows_vote = |cut_off| {
        let mut script = Script::new();
        script.campaign(2, 3);
        script.add(3, What::Became, |it| (it.term, it.vote) = (3, 2));
        let vote = Message {
            term: 3,
            ..message(3, 2, MessageKind::Vote, Some(true), "yes")
        };
        script.send(&vote);
        script.add(
            CLIENT,
            What::Links(crate::map::sides::links_to_join(cut_off, &[], &[1, 2, 3])),
            |_| {},
        );
        script.receive(&vote);
        script.add(2, What::Became, |it| it.role = Role::Leader);
        let scenes = election::scenes(&script.history);
        scenes
            .iter()
            .flat_map(|scene| &scene.messages)
            .any(|(it, _)| it.from == 3)
    };
    assert_eq!([1, 3].map(shows_vote), [true, false]);
}

#[test]
fn an_idle_leader_ends_without_earlier_points() {
    let mut script = Script::new();
    script.history.points.rewind(0.0);
    script.end_leader(Ending::TabClosed);
    let status = script.history.status_at(script.now_ms, "").unwrap();
    assert_eq!((status.leader, status.nodes[0].state), (0, State::Stopped));
    script.elect(3);
    assert_eq!(
        claims(&script)[0],
        Claim::LeaderLost {
            node: 1,
            how: Loss::Ended(Ending::TabClosed)
        }
    );
}

#[test]
fn an_unknown_cause_is_left_out() {
    let mut script = Script::new();
    script.end_leader(Ending::Crashed);
    script.elect(3);
    assert_eq!(claims(&script)[1], Claim::Campaigns { node: 2, term: 3 });
}

#[test]
fn a_refusal_has_its_recorded_reason_and_stands_until_the_next_request() {
    let refused = Refused {
        kind: tabraft::wire::RaftKind::RequestVote,
        from: 2,
        term: 3,
        index: 4,
        log_term: 2,
        reason: Reason::LaterTerm(4),
    };
    let mut script = Script::new();
    script.campaign(2, 4);
    script.answer(3, 4, true);
    script.add(3, What::Refused(refused), |_| {});
    script.detail = Some(Detail::Answers(AnsweredRequest::new(
        3,
        (0, 0),
        Some(refused),
    )));
    script.answer(3, 4, false);
    script.add(2, What::Became, |it| it.role = Role::Leader);
    assert!(claims(&script).contains(&Claim::Refuses { node: 3, refused }));
    script.send(&message(2, 3, MessageKind::Append, None, ""));
    let standing =
        |ago_ms| crate::paper::refusals::standing(&script.history, script.now_ms - ago_ms);
    assert_eq!([1.0, 0.0].map(standing), [vec![(3, refused)], vec![]]);
}

#[test]
fn a_split_vote_is_explained() {
    let mut script = Script::new();
    script.end_leader(Ending::Crashed);
    script.campaign(2, 3);
    script.campaign(3, 3);
    script.answer(2, 3, false);
    script.answer(3, 3, false);
    script.elect(4);
    let scenes = election::scenes(&script.history);
    assert_eq!(
        scenes[3].claims,
        [Claim::SplitVote {
            rivals: vec![2, 3],
            term: 3
        }]
    );
    let nodes = at_each(&script, &scenes, |it| (it.role, it.term, it.vote));
    assert_eq!(
        nodes[3][1..],
        [(Role::Candidate, 3, 2), (Role::Candidate, 3, 3)]
    );
    assert_eq!(scenes.len(), 7);
    // Nothing says that node 2's request is still on its way.
    assert_eq!(scenes[2].messages.len(), 1);
}

#[test]
fn a_replaced_entry_has_its_new_term_at_once() {
    let mut script = Script::new();
    script.append(3, 5, 2);
    script.append(3, 5, 3);
    let term = |at_ms| script.history.status_at(at_ms, "").expect("a status").nodes[2].term_at(5);
    assert_eq!(
        [2.0, 1.0, 0.0].map(|ago| term(script.now_ms - ago)),
        [None, Some(2), Some(3)]
    );
}

#[test]
fn a_term_that_has_a_leader_is_not_said_to_have_none() {
    let mut script = Script::new();
    script.campaign(3, 2);
    script.elect(3);
    assert_eq!(
        claims(&script)[..2],
        [Claim::SkipsFrom(2), Claim::Campaigns { node: 2, term: 3 }]
    );
}

#[test]
fn of_repeated_campaigns_the_first_and_the_last_three_are_drawn() {
    let mut script = Script::new();
    for term in 3..20 {
        let fields = Some((&tabraft::wire::RaftMessage::empty()).into());
        script.send(&Message {
            term,
            fields,
            ..message(2, 3, MessageKind::Vote, None, "")
        });
    }
    let shown = script
        .history
        .points
        .iter()
        .filter(|point| !crate::history::folding::is_folded(point))
        .filter_map(Point::message);
    assert_eq!(Vec::from_iter(shown.map(|it| it.term)), [3, 17, 18, 19]);
}

#[test]
fn a_write_that_a_later_term_commits_is_not_replayed() {
    let mut script = Script::new();
    script.write(5);
    script.history.points.rewind(script.now_ms);
    script.add(1, What::Committed { first: 5 }, |it| it.term = 3);
    assert_eq!(write::scenes(&script.history, 5), []);
}

#[test]
fn a_lost_vote_makes_no_split_vote() {
    let mut script = Script::new();
    script.end_leader(Ending::Crashed);
    script.campaign(2, 3);
    script.campaign(3, 3);
    script.add(1, What::Started, |it| {
        (it.role, it.term) = (Role::Follower, 3)
    });
    let vote = Message {
        term: 3,
        ..message(1, 3, MessageKind::Vote, Some(true), "yes")
    };
    script.add(1, What::Lost(vote), |_| {});
    script.elect(4);
    assert!(claims(&script).contains(&Claim::Loses {
        rivals: vec![2, 3],
        term: 3
    }));
}

#[test]
fn a_candidate_that_ends_before_its_requests_leave_asks_nobody() {
    let mut script = Script::new();
    script.add(3, What::Became, |it| {
        (it.role, it.term, it.vote) = (Role::Candidate, 3, 3)
    });
    script.add(3, What::Ended(Ending::Stopped), |_| {});
    script.add(3, What::Started, |it| it.role = Role::Follower);
    script.elect(4);
    let scenes = election::scenes(&script.history);
    assert_eq!(
        scenes[0].words(),
        "Node 3 starts term 3 and votes for itself."
    );
    assert_eq!(scenes[1].claims, [Claim::Returns(3)]);
}

#[test]
fn a_silence_is_shown_at_its_end() {
    let mut script = Script::new();
    script.now_ms = 11_000.0;
    script.add(2, What::Became, |it| it.role = Role::Precandidate);
    script.send(&message(2, 3, MessageKind::PreVote, None, ""));
    script.detail = Some(Detail::Campaign(CampaignCause::Timeout));
    script.elect(3);
    let scenes = election::scenes(&script.history);
    assert!(matches!(scenes[0].claims[..], [Claim::Cause { .. }]));
    assert!((11_000.0..11_002.0).contains(&scenes[0].at_ms));
}

#[test]
fn a_campaign_is_not_judged_before_it_begins() {
    let mut script = Script::new();
    script.end_leader(Ending::Crashed);
    script.campaign(2, 3);
    script.add(3, What::Stored, |_| {});
    script.campaign(2, 4);
    script.campaign(3, 3);
    script.elect(5);
    assert!(claims(&script).contains(&Claim::Loses {
        rivals: vec![2],
        term: 3
    }));
}

#[test]
fn a_lost_entry_is_said_to_arrive_later() {
    let mut script = Script::new();
    let entry = Message {
        entries: (5, 5),
        ..message(1, 2, MessageKind::Append, None, "entry 5")
    };
    script.append(1, 5, 2);
    script.add(1, What::Lost(entry.clone()), |_| {});
    script.add(1, What::Stored, |it| it.stored = 5);
    script.receive(&message(2, 1, MessageKind::Append, Some(false), "no"));
    script.send(&entry);
    script.receive(&entry);
    script.append(2, 5, 2);
    script.add(2, What::Stored, |it| it.stored = 5);
    script.append(3, 5, 2);
    script.add(3, What::Stored, |it| it.stored = 5);
    script.receive(&Message {
        from: 2,
        to: 1,
        agrees: Some(true),
        ..entry
    });
    script.add(1, What::Committed { first: 5 }, |it| it.commit = 5);
    let scenes = write::scenes(&script.history, 5);
    // Node 3's response hasn't arrived.
    assert!(
        scenes[2]
            .claims
            .contains(&Claim::Stored { ids: vec![1, 2] })
    );
    assert!(
        scenes[1]
            .words()
            .ends_with("The message is lost on the way to node 2.")
    );
    assert!(
        scenes[2]
            .words()
            .starts_with("The entry reaches node 2 later.")
    );
}

#[test]
fn a_second_try_shows_its_pre_vote_and_ends_an_old_refusal() {
    let mut script = Script::new();
    script.campaign(2, 3);
    let refused = Refused {
        kind: tabraft::wire::RaftKind::RequestVote,
        from: 2,
        term: 3,
        index: 4,
        log_term: 2,
        reason: Reason::VotedFor(1),
    };
    script.add(1, What::Refused(refused), |_| {});
    let refused_ms = script.now_ms;
    script.add(2, What::Became, |it| it.role = Role::Precandidate);
    script.elect(4);
    assert!(claims(&script).contains(&Claim::PreVote { node: 2, term: 4 }));
    let count = |at_ms| crate::paper::refusals::standing(&script.history, at_ms).len();
    assert_eq!([refused_ms, script.now_ms].map(count), [1, 0]);
}

#[test]
fn a_caption_names_the_other_node_that_the_map_shows_in_pre_vote() {
    let mut script = Script::new();
    script.add(3, What::Became, |state| state.role = Role::Precandidate);
    script.add(2, What::Became, |state| state.role = Role::Precandidate);
    script.detail = Some(Detail::Campaign(CampaignCause::Timeout));
    script.elect(3);
    assert_eq!(
        election::scenes(&script.history)[0].words(),
        "Node 2 hears from no leader until its election timeout ends. \
         Node 3 is already looking for votes, so far without a majority."
    );
}

/// The result of node 2's victory, which follows a second after the last of these events. They are ten seconds apart.
fn failover_after(events: &[(u64, What)]) -> String {
    let mut script = Script::new();
    for (node, what) in events {
        script.now_ms += 10_000.0;
        script.add(*node, what.clone(), |it| match what {
            What::Paused => it.state = State::Paused,
            What::Became => it.role = Role::Precandidate,
            _ => {}
        });
    }
    script.now_ms += 1_000.0;
    script.send(&message(2, 3, MessageKind::PreVote, None, ""));
    script.detail = Some(Detail::Campaign(CampaignCause::Timeout));
    script.elect(3);
    let result = failover::Failover::new(&election::scenes(&script.history)).unwrap();
    let reason = if result.lacked_majority() {
        " It waited for a majority."
    } else {
        ""
    };
    match result.loss().zip(result.shown_time()) {
        Some((loss, time)) => format!("{loss}. {time} until node 2 took over.{reason}"),
        None => "No loss is recorded.".to_owned(),
    }
}

#[test]
fn an_outage_is_timed_from_its_cause() {
    let (crash, start) = (
        |id| (id, What::Ended(Ending::Crashed)),
        |id| (id, What::Started),
    );
    let times_out = |id| (id, What::Became);
    let cut = |links: &[(u64, u64)]| {
        let fault = model::LinkFault::CUT;
        let links = links
            .iter()
            .map(|&(from, to)| model::FaultyLink { from, to, fault });
        (CLIENT, What::Links(links.collect()))
    };
    let results = [
        &[crash(3), crash(1), start(3)][..],
        &[crash(2), crash(3), times_out(1), start(2), start(3)],
        &[cut(&[(1, 2), (1, 3), (2, 3)]), times_out(1), cut(&[])],
        &[(1, What::Paused), crash(1)],
        &[cut(&[(1, 2)]), times_out(2), cut(&[(1, 2), (1, 3)])],
        &[cut(&[(1, 2)]), times_out(2)],
    ];
    assert_eq!(
        results.map(failover_after),
        [
            "Node 1 crashed. 11.01 s until node 2 took over. It waited for a majority.",
            "Node 1 lost its majority. 31.01 s until node 2 took over. It waited for a majority.",
            "Node 1 was cut off from nodes 2 and 3. 21.01 s until node 2 took over. It waited for a majority.",
            "Node 1 was paused. 11.01 s until node 2 took over.",
            "Node 1 was cut off from nodes 2 and 3. 1.01 s until node 2 took over.",
            "No loss is recorded.",
        ]
    );
}
