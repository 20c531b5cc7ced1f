//! Tests what linearizable reads wait for, and what doesn't wait for them.

use std::collections::BTreeMap;

use bytes::Bytes;
use tabraft::kv::Op;
use tabraft::node::{Config, Input, Limits, Node, Output};
use tabraft::wal::{Tables, bootstrap, replay};
use tabraft::wire::Address::Client;

use crate::steer::{Steered, put, settings};
use tabraft::wire::{
    Address, Answer, Ask, Body, Envelope, Membership, NodeId, RaftKind, Read, Request,
};

const CLUSTER: u64 = 7;
const MIB: usize = 1 << 20;

/// A single voter whose disk writes complete at once.
struct Lone(Node);

/// What the node did after one input.
#[derive(Debug, Default)]
struct Turn {
    answers: Vec<Answer>,
    again: bool,
}

fn founder(id: NodeId, voters: impl Into<Vec<NodeId>>) -> Node {
    let mut tables = Tables::default();
    tables.write(&bootstrap(CLUSTER, id, Membership::of_voters(voters)));
    let config = Config {
        cluster: CLUSTER,
        id,
        epoch: 1,
        seed: 1,
        shared_store: true,
        limits: Limits::default(),
    };
    let recovered = replay(CLUSTER, id, &tables).expect("damaged disk");
    Node::new(config, recovered).expect("can't start")
}

impl Lone {
    fn led() -> Self {
        let mut lone = Self(founder(1, [1]));
        lone.input(Input::Campaign);
        lone
    }

    fn input(&mut self, input: Input) -> Turn {
        let mut turn = Turn::default();
        self.0.handle(input);
        while let Some(output) = self.0.poll() {
            match output {
                Output::Persist(batch) => self.0.handle(Input::Persisted(batch.seq)),
                Output::Send {
                    to: Client(_),
                    body: Body::Replies { replies, .. },
                } => turn.answers.extend(replies.into_iter().map(|it| it.answer)),
                Output::Again => turn.again = true,
                _ => {}
            }
        }
        turn
    }

    fn ask(&mut self, asks: impl IntoIterator<Item = Ask>) -> Turn {
        let requests = asks.into_iter().zip(1..);
        let requests = requests.map(|(ask, id)| Request { id, ask }).collect();
        self.input(Input::Receive(Envelope {
            cluster: CLUSTER,
            from: Client(9),
            body: Body::Requests(requests),
        }))
    }
}

/// Three voters whose messages can be lost, and delivered again later.
struct Trio {
    nodes: BTreeMap<NodeId, Node>,
    /// Messages on their way, and those that have arrived.
    sent: Vec<(NodeId, Envelope)>,
    delivered: Vec<(NodeId, Envelope)>,
    answers: Vec<Answer>,
}

impl Trio {
    /// Node 1 leads.
    fn led() -> Self {
        let mut trio = Self {
            nodes: (1..=3).map(|id| (id, founder(id, [1, 2, 3]))).collect(),
            sent: vec![],
            delivered: vec![],
            answers: vec![],
        };
        trio.input(1, Input::Campaign);
        trio.deliver();
        assert!(trio.nodes[&1].is_leader());
        trio
    }

    fn input(&mut self, id: NodeId, input: Input) {
        let node = self.nodes.get_mut(&id).expect("no such replica");
        node.handle(input);
        while let Some(output) = node.poll() {
            match output {
                Output::Persist(batch) => node.handle(Input::Persisted(batch.seq)),
                Output::Send {
                    to: Address::Node(to),
                    body,
                } => self.sent.push((to, node.envelope(body))),
                Output::Send {
                    body: Body::Replies { replies, .. },
                    ..
                } => self.answers.extend(replies.into_iter().map(|it| it.answer)),
                _ => {}
            }
        }
    }

    fn deliver(&mut self) {
        while !self.sent.is_empty() {
            for (to, envelope) in std::mem::take(&mut self.sent) {
                self.delivered.push((to, envelope.clone()));
                self.input(to, Input::Receive(envelope));
            }
        }
    }

    /// Delivers everything again that once brought node 1 a message of this kind.
    fn deliver_again(&mut self, kind: RaftKind) {
        let is_it = |envelope: &Envelope| match &envelope.body {
            Body::Raft(messages) => messages.iter().any(|message| message.kind == kind),
            _ => false,
        };
        let mut again = self.delivered.clone();
        again.retain(|(to, envelope)| *to == 1 && is_it(envelope));
        assert!(!again.is_empty(), "there was no {kind:?}");
        for (to, envelope) in again {
            self.input(to, Input::Receive(envelope));
        }
    }

    fn read(&mut self, id: NodeId) {
        let ask = Ask::Get {
            key: "key".into(),
            read: Read::Linearizable,
        };
        let requests = Body::Requests(vec![Request { id: 1, ask }]);
        self.input(
            id,
            Input::Receive(Envelope {
                cluster: CLUSTER,
                from: Client(9),
                body: requests,
            }),
        );
    }
}

/// A leader that is cut off must not take old heartbeat responses for new ones, even if an old
/// request arrives again.
#[test]
fn repeated_messages_confirm_no_read() {
    let mut trio = Trio::led();
    trio.read(2);
    trio.deliver();
    assert_eq!(trio.answers, [Answer::Value(None)]);

    trio.read(1);
    trio.deliver_again(RaftKind::ReadIndex);
    trio.deliver_again(RaftKind::HeartbeatResponse);
    assert_eq!(trio.answers.len(), 1, "nobody confirmed this read");

    trio.deliver();
    assert_eq!(trio.answers.len(), 2);
}

#[test]
fn large_answers_come_in_several_turns() {
    let mut lone = Lone::led();
    let [Answer::Applied(opened)] = lone.ask([Ask::OpenSession]).answers[..] else {
        panic!("no session was opened");
    };
    let written = lone.ask([Ask::Write {
        session: opened.index,
        seq: 1,
        answered_below: 1,
        op: Op::Put {
            key: "large".into(),
            value: Bytes::from(vec![b'x'; MIB]),
        },
    }]);
    assert!(matches!(written.answers[..], [Answer::Applied(_)]));

    let read = |read| Ask::Get {
        key: "large".into(),
        read,
    };
    let mut turn = lone.ask((0..10).map(|_| read(Read::Linearizable)));
    let mut answers = 0;
    while turn.again {
        assert_eq!(turn.answers.len(), 4, "four mebibytes per turn");
        answers += turn.answers.len();
        // A request that arrives between the turns doesn't wait for them.
        let between = lone.ask([Ask::Status]);
        assert!(
            matches!(between.answers[..], [Answer::Status(_), ..]),
            "{between:?}"
        );
        answers += between.answers.len() - 1;
        turn = lone.input(Input::Again);
    }
    assert_eq!(answers + turn.answers.len(), 10, "an answer is missing");
}

#[test]
fn reads_do_not_wait_for_disks() {
    let mut cluster = Steered::led(settings(1), 3);
    for id in [2, 3] {
        let host = cluster.world.hosts.get_mut(&id).expect("no follower");
        host.disk.held = true;
    }
    let write = cluster.next_write(Some(put("key", "value")));
    let written = cluster.ask(1, write);
    cluster.run(200);
    assert_eq!(cluster.answer(written), None, "it is on only one disk");

    let read = Ask::Get {
        key: "key".into(),
        read: Read::Linearizable,
    };
    let read = cluster.ask(1, read);
    cluster.run(200);
    assert_eq!(cluster.answer(written), None, "still on only one disk");
    assert_eq!(cluster.answer(read), Some(Answer::Value(None)));
}
