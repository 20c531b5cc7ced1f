//! Sequences of events that the first released builds handled badly: nothing was lost, but a cluster stood
//! still, or an answer was wrong. Each test also checks that those builds fail it. Their simulated
//! runs still need the old behaviour.

use bytes::Bytes;
use tabraft::edition;
use tabraft::kv::Refusal;
use tabraft::node::{Config, ELECTION_TICKS, Input, Limits, Node, Output};
use tabraft::sim::Sent;
use tabraft::wal;
use tabraft::wire::{
    Address, Answer, Ask, Body, Envelope, MemberChange, Membership, NodeId, RaftKind, RaftMessage,
    Read,
};

use crate::steer::{CLUSTER, Steered, TICK_MS, origin, put, settings};

/// Runs a sequence, which fails by a panic.
fn holds(sequence: impl Fn()) {
    sequence();
    edition::set(1);
    let before = std::panic::catch_unwind(std::panic::AssertUnwindSafe(&sequence));
    edition::set(edition::CURRENT);
    assert!(before.is_err(), "the first builds pass this test, too");
}

fn plain(seed: u64, nodes: u64) -> Steered {
    let mut settings = settings(seed);
    settings.origin = origin((false, false));
    Steered::led(settings, nodes)
}

/// Browsers slow hidden tabs down, so their nodes wake late all the time.
#[test]
fn nodes_that_always_wake_late_elect_a_leader() {
    for late in [vec![2], vec![3], vec![2, 3]] {
        holds(|| {
            let mut cluster = plain(1, 3);
            cluster.isolate(1);
            for _ in 0..50 {
                cluster.run(8 * TICK_MS);
                let next = cluster.leader().filter(|id| *id != 1);
                if next.is_some() {
                    return;
                }
                for id in &late {
                    cluster.world.input(*id, Input::Woke { ticks: 6 });
                }
            }
            panic!("there is no leader\n{}", cluster.picture());
        });
    }
}

/// The question for the commit index promises nothing.
#[test]
fn a_followers_read_does_not_wait_for_its_disk() {
    holds(|| {
        let mut cluster = plain(2, 3);
        cluster.put("k", "1");
        cluster.run(1_000);
        for host in cluster.world.hosts.values_mut() {
            host.disk.hangs = true;
        }
        let write = cluster.next_write(Some(put("k", "2")));
        cluster.ask(1, write);
        cluster.run(20);
        let read = cluster.ask(
            3,
            Ask::Get {
                key: "k".to_owned(),
                read: Read::Linearizable,
            },
        );
        cluster.run(6 * TICK_MS);
        let value = Answer::Value(Some(Bytes::from_static(b"1")));
        assert_eq!(cluster.answer(read), Some(value));
    });
}

/// The browser keeps every message for a frozen tab.
#[test]
fn a_frozen_follower_is_sent_no_more_entries() {
    holds(|| {
        let mut cluster = plain(3, 3);
        cluster.world.pause(3);
        cluster.run(2 * ELECTION_TICKS as u64 * TICK_MS);
        cluster.world.sent = Some(Vec::new());
        cluster.puts("k", 50);
        let sent = cluster.world.sent.take().expect("nothing was noted");
        let appends = sent.iter().filter(|it| it.to == 3).filter(|it| {
            let Body::Raft(messages) = &it.body else {
                return false;
            };
            messages.iter().any(|it| !it.entries.is_empty())
        });
        let appends = appends.count();
        assert!(appends <= 2, "it was sent {appends} messages with entries");
        cluster.world.resume(3);
        cluster.all_is_there();
    });
}

/// A change that is refused because too many bytes are uncommitted must not make the next one look accepted.
#[test]
fn a_refused_change_of_members_is_refused_again() {
    holds(|| {
        let mut cluster = plain(4, 3);
        cluster.world.add_joiner(4);
        for id in [2, 3] {
            cluster
                .world
                .hosts
                .get_mut(&id)
                .expect("no host")
                .disk
                .hangs = true;
        }
        // Smaller and smaller writes, until not one byte more fits.
        for bytes in [1 << 20, 1 << 15, 1 << 10, 1 << 5, 1] {
            for _ in 0..70 {
                let write = cluster.next_write(Some(put("k", &"x".repeat(bytes))));
                cluster.ask(1, write);
            }
        }
        for _ in 0..70 {
            cluster.ask(1, Ask::OpenSession);
        }
        cluster.run(20);
        let add = || Ask::ChangeMembership(vec![MemberChange::AddLearner(4)]);
        let (first, second) = (cluster.ask(1, add()), cluster.ask(1, add()));
        cluster.run(20);
        for change in [first, second] {
            let refused = Answer::Refused(Refusal::ConfChangePending);
            assert_eq!(cluster.answer(change), Some(refused));
        }
    });
}

fn second_of_three() -> Node {
    let founders: [NodeId; 3] = [1, 2, 3];
    let mut disk = wal::Tables::default();
    disk.write(&wal::bootstrap(CLUSTER, 2, Membership::of_voters(founders)));
    let config = Config {
        cluster: CLUSTER,
        id: 2,
        epoch: 1,
        seed: 1,
        shared_store: false,
        limits: Limits::default(),
    };
    let recovered = wal::replay(CLUSTER, 2, &disk).expect("a damaged disk");
    Node::new(config, recovered).expect("no node")
}

/// Takes the node's outputs, and returns the number of the batch among them.
fn being_written(node: &mut Node) -> u64 {
    let mut seq = 0;
    while let Some(output) = node.poll() {
        if let Output::Persist(batch) = output {
            seq = batch.seq;
        }
    }
    seq
}

fn to_second(from: NodeId, message: RaftMessage) -> Input {
    Input::Receive(Envelope {
        cluster: CLUSTER,
        from: Address::Node(from),
        body: Body::Raft(vec![RaftMessage {
            to: 2,
            from,
            ..message
        }]),
    })
}

fn message(kind: RaftKind, term: u64) -> RaftMessage {
    RaftMessage {
        kind,
        term,
        ..RaftMessage::empty()
    }
}

fn answer_to_campaign(term: u64, reject: bool) -> Input {
    let answer = message(RaftKind::RequestVoteResponse, term);
    to_second(3, RaftMessage { reject, ..answer })
}

/// A node ignores candidates for an election timeout after it has heard its leader, not after its disk has finished.
#[test]
fn a_slow_disk_does_not_renew_the_leaders_lease() {
    holds(|| {
        let mut node = second_of_three();
        node.handle(to_second(1, message(RaftKind::Heartbeat, 5)));
        let seq = being_written(&mut node);
        (2..ELECTION_TICKS).for_each(|_| node.handle(Input::Tick));
        node.handle(Input::Persisted(seq));
        (0..3).for_each(|_| node.handle(Input::Tick));
        node.handle(to_second(3, message(RaftKind::RequestVote, 6)));
        assert_eq!(node.term(), 6, "it ignores the candidate");
    });
}

/// While a candidate stores its own vote, the answer to an earlier campaign must not replace a vote.
#[test]
fn a_late_answer_replaces_no_vote() {
    holds(|| {
        let mut node = second_of_three();
        // Two campaigns: the first one's vote is being stored when the second one begins.
        node.handle(Input::Succeed(1));
        let term = node.term();
        let seq = being_written(&mut node);
        node.handle(answer_to_campaign(term, false));
        node.handle(answer_to_campaign(term - 1, true));
        assert!(!node.is_leader());
        node.handle(Input::Persisted(seq));
        assert!(node.is_leader(), "the vote was lost");
    });
}

/// A dead leader's last entry changes the members. Its successor campaigns as soon as it has applied that,
/// not at its next tick.
#[test]
fn a_successor_does_not_wait_for_its_next_tick() {
    holds(|| {
        let mut settings = settings(6);
        settings.origin = origin((true, true));
        let mut cluster = Steered::led(settings, 3);
        cluster.world.add_joiner(4);
        cluster.run(500);
        let last = cluster.node(1).log().last();
        cluster.ask(1, Ask::ChangeMembership(vec![MemberChange::AddLearner(4)]));
        cluster.until("the followers have the change", |world| {
            let nodes = [2, 3].map(|id| world.hosts[&id].node());
            nodes
                .iter()
                .all(|it| it.is_some_and(|it| it.log().last() > last))
        });
        // They don't learn that it is committed.
        [2, 3]
            .iter()
            .for_each(|id| cluster.world.network.cut(1, *id));
        cluster.until("the leader has applied the change", |world| {
            let leader = world.hosts[&1].node();
            leader.is_some_and(|it| it.membership().has(4))
        });
        cluster.world.sent = Some(Vec::new());
        cluster.world.crash(1, true);
        cluster.until("a successor has applied the change", |world| {
            let mut nodes = [2, 3].iter().filter_map(|id| world.hosts[id].node());
            nodes.any(|it| it.is_succeeding() && it.membership().has(4))
        });
        let sent = cluster.world.sent.take().expect("nothing was noted");
        let asks = |it: &Sent| matches!(&it.body, Body::Raft(it) if it.iter().any(|it| it.kind == RaftKind::RequestVote));
        assert!(sent.iter().any(asks), "it doesn't campaign");
    });
}
