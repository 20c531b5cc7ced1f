//! Takes one node to each of its limits, and one step further. The numbers are written out, so that a test fails if its
//! limit is lifted.

use bytes::Bytes;
use model::outcome::WriteId;
use model::outcome::search::{Finding, Search};
use tabraft::kv::{NO_SESSION, Op, Outcome, Refusal};
use tabraft::node::{Config, Input, Limits, Node, Output};
use tabraft::wal::{Tables, bootstrap, replay};
use tabraft::wire::{
    Address, Answer, Ask, Body, EntryKind, Envelope, LogEntry, Membership, Part, RaftKind,
    RaftMessage, Read, Request, SnapshotMessage,
};

use crate::steer::CLUSTER;

const MIB: usize = 1 << 20;
const FULL: Outcome = Outcome::Refused(Refusal::Full);
const BUSY: Answer = Answer::Refused(Refusal::Busy);

/// Node 1 of three, with a disk that takes no time. The test speaks for node 2.
struct Host {
    node: Node,
    disk: Tables,
    /// What it has sent to node 2.
    sent: Vec<RaftMessage>,
    /// The answers of each turn.
    answers: Vec<Vec<Answer>>,
    most_applied_per_turn: u64,
    is_disk_hung: bool,
}

impl Host {
    fn follower() -> Self {
        let mut disk = Tables::default();
        disk.write(&bootstrap(CLUSTER, 1, Membership::of_voters([1, 2, 3])));
        let config = Config {
            cluster: CLUSTER,
            id: 1,
            epoch: 1,
            seed: 1,
            shared_store: false,
            limits: Limits::default(),
        };
        let node = Node::new(config, replay(CLUSTER, 1, &disk).unwrap()).unwrap();
        Self {
            node,
            disk,
            sent: vec![],
            answers: vec![],
            most_applied_per_turn: 0,
            is_disk_hung: false,
        }
    }

    fn leader() -> Self {
        let mut host = Self::follower();
        host.handle(Input::Campaign);
        host.receive(message(RaftKind::RequestPreVoteResponse));
        host.receive(message(RaftKind::RequestVoteResponse));
        host.acknowledge();
        assert_eq!(host.node.commit(), 2);
        host.sent.clear();
        host
    }

    fn handle(&mut self, input: Input) {
        let mut inputs = vec![input];
        while let Some(input) = inputs.pop() {
            let applied = self.node.applied();
            self.node.handle(input);
            self.most_applied_per_turn = self
                .most_applied_per_turn
                .max(self.node.applied() - applied);
            let mut answers = vec![];
            while let Some(output) = self.node.poll() {
                match output {
                    Output::Persist(batch) if !self.is_disk_hung => {
                        self.disk.write(&batch);
                        inputs.push(Input::Persisted(batch.seq));
                    }
                    Output::Again => inputs.push(Input::Again),
                    Output::Send {
                        body: Body::Replies { replies, .. },
                        ..
                    } => answers.extend(replies.into_iter().map(|reply| reply.answer)),
                    Output::Send {
                        to: Address::Node(2),
                        body: Body::Raft(messages),
                    } => self.sent.extend(messages),
                    _ => {}
                }
            }
            self.answers
                .extend((!answers.is_empty()).then_some(answers));
        }
    }

    fn deliver(&mut self, from: Address, body: Body) {
        self.handle(Input::Receive(Envelope {
            cluster: CLUSTER,
            from,
            body,
        }));
    }

    fn receive(&mut self, message: RaftMessage) {
        self.deliver(Address::Node(2), Body::Raft(vec![message]));
    }

    /// Node 2 has the whole log.
    fn acknowledge(&mut self) {
        self.receive(RaftMessage {
            index: self.node.log().last(),
            ..message(RaftKind::AppendResponse)
        });
    }

    /// Sends requests in one envelope, and returns the answers that come at once.
    fn request(&mut self, asks: Vec<Ask>) -> Vec<Answer> {
        self.answers.clear();
        let requests = (1..).zip(asks).map(|(id, ask)| Request { id, ask });
        self.deliver(Address::Client(9), Body::Requests(requests.collect()));
        self.answers.concat()
    }

    /// Sends requests, lets node 2 store them, and returns all answers.
    fn commit(&mut self, asks: Vec<Ask>) -> Vec<Answer> {
        self.request(asks);
        self.acknowledge();
        self.answers.concat()
    }

    /// The number of entries in each message that has some.
    fn appends(&self) -> Vec<usize> {
        self.sent
            .iter()
            .map(|message| message.entries.len())
            .filter(|count| *count > 0)
            .collect()
    }
}

fn message(kind: RaftKind) -> RaftMessage {
    RaftMessage {
        kind,
        from: 2,
        to: 1,
        term: 2,
        ..RaftMessage::empty()
    }
}

fn put(key: &str, bytes: usize) -> Ask {
    let op = Op::Put {
        key: key.into(),
        value: vec![0; bytes].into(),
    };
    Ask::Write {
        session: NO_SESSION,
        seq: 0,
        answered_below: 0,
        op,
    }
}

fn delete(key: &str) -> Ask {
    Ask::Write {
        session: NO_SESSION,
        seq: 0,
        answered_below: 0,
        op: Op::Delete { key: key.into() },
    }
}

fn outcomes(answers: Vec<Answer>) -> Vec<Outcome> {
    Vec::from_iter(answers.into_iter().map(|answer| match answer {
        Answer::Applied(applied) => applied.outcome,
        Answer::Refused(refusal) => Outcome::Refused(refusal),
        other => panic!("a write got {other:?}"),
    }))
}

fn get() -> Ask {
    Ask::Get {
        key: "k".into(),
        read: Read::Linearizable,
    }
}

fn scan(read: Read) -> Ask {
    Ask::Scan {
        prefix: String::new(),
        limit: u32::MAX,
        read,
    }
}

#[test]
fn keys_and_values() {
    let asks = vec![
        put(&"k".repeat(1_024), MIB),
        put(&"k".repeat(1_025), 1),
        put("k", MIB + 1),
    ];
    let refusals = [
        Refusal::KeyTooLarge { bytes: 1_025 },
        Refusal::ValueTooLarge { bytes: MIB + 1 },
    ];
    assert_eq!(Host::leader().request(asks), refusals.map(Answer::Refused));
}

#[test]
fn a_full_cluster_accepts_only_deletes() {
    let mut host = Host::leader();
    host.node.limit_data(2_500);
    // Writes count as soon as they are proposed, whether they share an envelope or not.
    host.request(vec![put("a", 1_000)]);
    let answers = host.commit(vec![put("b", 1_000), put("c", 1_000)]);
    assert_eq!(outcomes(answers), [Outcome::Put, Outcome::Put, FULL]);
    assert_eq!(outcomes(host.commit(vec![put("c", 1_000)])), [FULL]);

    host.node.limit_data(0);
    let deleted = Outcome::Deleted { existed: true };
    assert_eq!(outcomes(host.commit(vec![delete("a")])), [deleted]);
    host.node.limit_data(2_500);
    assert_eq!(outcomes(host.commit(vec![put("c", 1_000)])), [Outcome::Put]);
}

#[test]
fn tiny_keys_count_with_all_that_they_need_in_a_snapshot() {
    let mut host = Host::leader();
    host.node.limit_data(3_000);
    for key in 0..2_000 {
        host.commit(vec![put(&key.to_string(), 0)]);
    }
    host.handle(Input::Snapshot);
    let (_, snapshot) = host.disk.snapshots.last().unwrap();
    assert!(
        (1_500..3_000).contains(&snapshot.len()),
        "{}",
        snapshot.len()
    );
}

#[test]
fn all_attempts_of_a_write_get_the_same_answer_from_a_full_cluster() {
    let mut host = Host::leader();
    host.node.limit_data(1_500);
    host.commit(vec![Ask::OpenSession]);
    let session = host.node.applied();
    let write = |seq, key: &str| Ask::Write {
        session,
        seq,
        answered_below: 1,
        op: Op::Put {
            key: key.into(),
            value: vec![0; 1_000].into(),
        },
    };
    // The first attempt has filled the cluster. It is not committed yet at the second one.
    host.request(vec![write(1, "a")]);
    let answers = host.commit(vec![write(1, "a"), write(2, "b")]);
    assert_eq!(outcomes(answers), [Outcome::Put, Outcome::Put, FULL]);
    assert_eq!(outcomes(host.commit(vec![write(1, "a")])), [Outcome::Put]);
    // A copy of the refused write arrives when there is room again.
    host.commit(vec![delete("a")]);
    assert_eq!(outcomes(host.commit(vec![write(2, "b")])), [FULL]);
    assert!(host.node.store().is_empty());

    // A tab whose call has timed out must not take the refusal in the log for a committed write.
    let search = Search {
        write: WriteId { session, seq: 2 },
        after: session,
    };
    assert!(matches!(search.run(&host.node), Finding::GivenUp { .. }));
}

#[test]
fn a_node_with_far_too_much_data_keeps_its_log_until_keys_are_deleted() {
    let mut host = Host::leader();
    host.commit(vec![put("a", 1_000), put("b", 1_000)]);
    host.node.limit_data(1_000);
    host.handle(Input::Snapshot);
    assert_eq!(host.node.snapshot().0, 1);
    host.commit(vec![delete("a")]);
    host.handle(Input::Snapshot);
    assert_eq!(host.node.snapshot().0, host.node.applied());
}

#[test]
fn entries_that_wait_for_a_hanging_disk_fit_into_one_record() {
    let mut host = Host::follower();
    host.receive(message(RaftKind::Heartbeat));
    host.is_disk_hung = true;
    // All entries share their memory.
    let data = Bytes::from(vec![0; MIB]);
    for _ in 0..1_100 {
        let index = host.node.log().last();
        let entry = LogEntry {
            index: index + 1,
            term: 2,
            kind: EntryKind::Normal,
            data: data.clone(),
            context: Bytes::new(),
        };
        host.receive(RaftMessage {
            index,
            log_term: index.min(2),
            entries: vec![entry].into(),
            ..message(RaftKind::Append)
        });
    }
    // The first entry is being written.
    assert_eq!(host.node.log().bytes() as usize / MIB, 1 + 511);
}

#[test]
fn waiting_writes() {
    let mut host = Host::leader();
    assert_eq!(host.request(vec![put("k", 1); 16_000]), []);
    assert_eq!(host.request(vec![put("k", 1); 385]), [BUSY]);
}

#[test]
fn waiting_reads() {
    assert_eq!(Host::leader().request(vec![get(); 65_537]), [BUSY]);
}

#[test]
fn writes_that_wait_for_a_successor() {
    let mut host = Host::follower();
    host.receive(message(RaftKind::Heartbeat));
    host.handle(Input::Succeed(2));
    let kept = (0..40).position(|_| host.request(vec![put("k", 1)]) == [Answer::Retry]);
    assert_eq!(kept, Some(32));
}

#[test]
fn uncommitted_bytes() {
    let mut host = Host::leader();
    let accepted = (0..70).position(|_| host.request(vec![put("k", MIB - 100)]) == [Answer::Retry]);
    assert_eq!(accepted, Some(64));
}

#[test]
fn unacknowledged_appends() {
    let mut host = Host::leader();
    for _ in 0..300 {
        host.request(vec![put("k", 1)]);
    }
    assert_eq!(host.appends().len(), 256);
}

#[test]
fn bytes_of_an_append() {
    let mut host = Host::leader();
    host.request(vec![put("k", MIB / 8 - 100); 20]);
    assert_eq!(host.appends().into_iter().max(), Some(8));
}

#[test]
fn entries_applied_per_turn() {
    let mut host = Host::leader();
    host.request(vec![put("k", 1); 5_000]);
    host.acknowledge();
    assert_eq!(
        (host.most_applied_per_turn, host.node.applied()),
        (1_024, 5_002)
    );
}

#[test]
fn bytes_of_answers_per_turn() {
    for read in [get(), scan(Read::Linearizable)] {
        let mut host = Host::leader();
        host.request(vec![put("k", MIB)]);
        host.acknowledge();
        assert_eq!(host.request(vec![read; 10]), []);
        let context = host.sent.pop().unwrap().context;
        host.receive(RaftMessage {
            context,
            ..message(RaftKind::HeartbeatResponse)
        });
        assert_eq!(Vec::from_iter(host.answers.iter().map(Vec::len)), [4, 4, 2]);
    }
}

#[test]
fn pairs_of_a_scan() {
    let mut host = Host::leader();
    for round in 0..10 {
        host.request(
            (0..10_001)
                .map(|n| put(&format!("{round}/{n}"), 0))
                .collect(),
        );
        host.acknowledge();
    }
    let answers = host.request(vec![scan(Read::Stale)]);
    assert!(
        matches!(&answers[..], [Answer::Page(page)] if page.rows.len() == 100_000 && page.has_more)
    );
}

#[test]
fn bytes_of_a_snapshot_and_its_chunks() {
    let is_refused = |total, chunk| {
        let snapshot = Some(SnapshotMessage {
            index: 9,
            term: 2,
            membership: Membership::of_voters([1, 2, 3]),
            body: Bytes::new(),
        });
        let message = Box::new(RaftMessage {
            snapshot,
            ..message(RaftKind::Snapshot)
        });
        let part = Part::Chunk {
            total,
            offset: 0,
            bytes: vec![0; chunk].into(),
        };
        let mut host = Host::follower();
        host.deliver(Address::Node(2), Body::Snapshot { message, part });
        host.node.report().dropped.unsound == 1
    };
    let (total, chunk) = ((1 << 30) + 64, 256 << 10);
    assert!(!is_refused(total, chunk));
    assert!(is_refused(total + 1, chunk));
    assert!(is_refused(total, chunk + 1));
}

#[test]
fn bytes_of_folded_records() {
    let is_folded = |bytes| {
        let mut host = Host::leader();
        for _ in 0..140 {
            host.request(vec![put("k", bytes)]);
        }
        host.disk.records.len() < 140
    };
    // 64 records are folded if they have at most 64 KiB.
    assert!(is_folded(900) && !is_folded(1_100));
}

#[test]
fn remembered_responses_and_refusals() {
    let mut host = Host::follower();
    for index in 10..100 {
        host.receive(RaftMessage {
            index,
            log_term: 2,
            ..message(RaftKind::Append)
        });
    }
    assert_eq!(host.node.responses_after(0).count(), 64);
    assert_eq!(host.node.refusals().count(), 16);
}

#[test]
fn terms_of_a_report() {
    let mut host = Host::follower();
    let entry = |index| LogEntry {
        index,
        term: index,
        kind: EntryKind::Normal,
        data: Bytes::new(),
        context: Bytes::new(),
    };
    let entries = Vec::from_iter((2..=40).map(entry)).into();
    host.receive(RaftMessage {
        term: 40,
        index: 1,
        log_term: 1,
        entries,
        ..message(RaftKind::Append)
    });
    assert_eq!(host.node.report().terms.len(), 32);
}
