//! Creates the fuzzers' seeds: disks that a node has written, snapshots and backups from them,
//! messages as a peer or client would send them, and URL parameters.

use std::collections::BTreeSet;

use bytes::Bytes;
use tabraft::check::edn;
use tabraft::frame::{self, Kind};
use tabraft::kv::Op;
use tabraft::node::{Config, Input, Limits, Node, Output};
use tabraft::wal::{self, Backup, Record, Snapshot, Tables};
use tabraft::wire::{
    Address, Ask, Body, Envelope, Membership, Part, RaftKind, RaftMessage, Read, Request,
    SnapshotMessage,
};
use trace_check::Recording;

use super::fuzz::{self, CLUSTER, SNAPSHOT, sealed};

/// All seeds, each with its target, file name and bytes.
pub fn all() -> Vec<(&'static str, String, Vec<u8>)> {
    let alone = Alone::run();
    let mut seeds = Vec::new();
    let mut add = |target, name: &str, bytes: Vec<u8>| {
        seeds.push((target, format!("seed-{name}"), bytes));
    };

    let disk = |tables: &Tables| {
        let snapshots = tables.snapshots.iter().map(|(_, bytes)| (SNAPSHOT, bytes));
        let records = tables.records.iter().map(|(_, bytes)| (0, bytes));
        let kinds = snapshots.chain(records).map(|(flags, bytes)| {
            let kind = if flags == 0 {
                Kind::Record
            } else {
                Kind::Snapshot
            };
            (flags, payload(kind, bytes))
        });
        joined(kinds)
    };
    for (n, tables) in alone.disks.iter().enumerate() {
        add("wal", &format!("disk-{n}"), disk(tables));
    }
    let mut joiner = Tables::default();
    joiner.write(&wal::join(CLUSTER, 1));
    add("wal", "joiner", disk(&joiner));

    let snapshots = alone.disks.iter().flat_map(|tables| &tables.snapshots);
    let mut states: Vec<Snapshot> = snapshots
        .filter_map(|(_, bytes)| Snapshot::decode(bytes).ok())
        .collect();
    states.sort_by_key(|state| state.index);
    states.dedup_by_key(|state| state.index);
    for state in &states {
        let name = state.index.to_string();
        add("snapshot", &name, payload(Kind::Snapshot, &state.encode()));
        let backup = Backup {
            has_archive: state.index % 2 == 0,
            state: state.clone(),
        };
        add("backup", &name, payload(Kind::Backup, &backup.encode()));
    }
    let nothing = Snapshot::nothing(CLUSTER).encode();
    add("snapshot", "nothing", payload(Kind::Snapshot, &nothing));

    for (name, flags, bodies) in talks(&states) {
        let envelopes = bodies.into_iter().map(|(from, body)| {
            let envelope = Envelope {
                cluster: CLUSTER,
                from,
                body,
            };
            (flags, payload(Kind::Envelope, &envelope.encode()))
        });
        add("envelope", name, joined(envelopes));
    }

    let urls = [
        (
            "all",
            "cluster=a-b.c_9\nnodes=5\nhost=3,1\ndurability=relaxed\ntick_ms=20\nsnapshot_entries=100\nsnapshot_bytes=1024\ncatchup_entries=0\nsit_out_ticks=2\nstep_down_ticks=3\nreopen_ticks=43200\nsalvage=off\nsuccession=on\nrevive=all",
        ),
        (
            "hosts",
            "host=auto\nhost=none\nhost=1,2,3\nrevive=manual\nrevive=auto",
        ),
        (
            "wrong",
            "cluster=a/b\nnodes=10\nhost=2,\ntick_ms=9\nsalvage=yes\ncolour=blue\n=\nnodes",
        ),
        (
            "large",
            "nodes=18446744073709551616\nhost=9007199254740993\ntick_ms=-1\nsnapshot_bytes=1e9",
        ),
        (
            "etcd",
            "engine=etcd\nendpoints=http://127.0.0.1:2379,https://b.example/,http://[::1]:1\nengine=zookeeper\nendpoints=http://root:secret@e:2379\nendpoints=,\nendpoints=http:///",
        ),
        (
            "letters",
            "cluster=\u{fc}\u{1f980}\ndurability=STRICT\nhost=\u{664}",
        ),
    ];
    for (name, text) in urls {
        add("parameters", name, text.as_bytes().to_vec());
    }
    let histories = [
        (
            "register",
            "{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write, :value 1}\n\
             {:process 1, :type :invoke, :f :cas, :value [1 2]}\n{:process 1, :type :info, :f :cas}\n\
             {:process 0, :type :invoke, :f :read, :value nil}\n{:process 0, :type :ok, :f :read, :value 2}",
        ),
        (
            "keys",
            ";; other tabs also wrote these keys: [\"b\"]\n\
             [{:process 7 :type :invoke :f :write :value [\"a\" nil] :client \"1\" :time 5}\n\
             {:process 7 :type :ok :f :write :value [\"a\" nil] :client \"1\" :time 6 :existed false \
             :log-index 4 :log-term 2}]",
        ),
        (
            "notation",
            "#_{:a 1} (#jepsen.Op{:process 0 :type :invoke :f :read :value #{\\a \"\\u00fc\\n\" 1.5M}})",
        ),
        (
            "json",
            "[{\"process\": \"bob\", \"type\": \"invoke\", \"f\": \"write\", \"key\": 1, \"value\": {\"b\": [null], \"a\": true}},\n\
             {\"process\": \"bob\", \"type\": \"ok\", \"f\": \"write\", \"key\": 1, \"value\": {\"a\": true, \"b\": [null]}}]",
        ),
        (
            "versions",
            "0\t:invoke\t:cas\t[7 [nil [3 4]]]\n0\t:ok\t:cas\t[7 [2 [3 4]]]\n1\t:invoke\t:read\t[7 [nil nil]]\n\
             1\t:fail\t:read\t[7 [nil nil]]\t:timeout",
        ),
    ];
    for (name, text) in histories {
        add("history", name, text.as_bytes().to_vec());
    }
    let traces = [
        (
            "objects",
            "=== RUN   TestFirst\n\
             {\"id\": 0, \"state\": \"Leader\", \"term\": 2, \"log\": [{\"term\": 1, \"command\": \"x\"}], \"commitIndex\": -1}\n\
             {\"id\": 1, \"votedFor\": 0, \"log\": [1, 2], \"lastIncludedIndex\": 1, \"lastApplied\": 0, \"time\": 0.5}\n",
        ),
        (
            "wrapped",
            "12:00:00 {5 1} {\"Output\": \"{\\\"me\\\": 1, \\\"state\\\": 2, \\\"log\\\": [[\\\"x\\\", 1]]}\"}",
        ),
        (
            "etcd",
            "{\"event\": {\"name\": \"SendAppend\", \"nid\": \"1\", \"state\": {\"term\": 2, \"vote\": \"1\", \"commit\": 3}, \
             \"role\": \"StateLeader\", \"log\": 5, \"conf\": [[\"1\"], []], \"msg\": {\"to\": \"2\", \"term\": 9}}}",
        ),
        (
            "labrpc",
            r#"{"n":1,"net":1,"from":"a","to":1,"method":"Raft.RequestVote","args":{"Term":1,"CandidateId":0,"LastLogIndex":0,"LastLogTerm":0}}
{"n":1,"reply":{"Term":1,"VoteGranted":true},"handled":2}
{"n":1,"returned":3,"dropped":false}
{"n":2,"from":"a","to":1,"method":"AppendEntries","args":{"Term":1,"PrevLogIndex":0,"PrevLogTerm":0,"Entries":[{"Term":1,"Cmd":5}],"LeaderCommit":1},"reply":{"Term":1,"Success":true},"time":4,"handled":5}
  ... Passed --
{"n":3,"from":"b","to":0,"method":"InstallSnapshot","args":{"Term":2,"LeaderId":1,"LastIncludedIndex":1,"LastIncludedTerm":1},"dropped":"request"}"#,
        ),
        (
            "maelstrom",
            r#":send #Message{:src "n1", :dest "n2", :body {:type "append_entries", :term 1, :msg_id 1, :prev_log_index 1, :prev_log_term 0, :entries [{"term" 1}]}}
{'src': 'n2', 'dest': 'n1',
 'body': {'in_reply_to': 1, 'term': 1, 'success': True}}"#,
        ),
    ];
    for (name, text) in traces {
        add("trace", name, text.as_bytes().to_vec());
    }
    seeds
}

/// Whether all parts of a seed pass the checks of frames and decoders.
pub fn is_read(target: &str, bytes: &[u8]) -> bool {
    let parts = fuzz::parts(bytes);
    let decodes = |flags: u8, part: &[u8]| match target {
        "wal" if flags & SNAPSHOT == 0 => Record::decode(&sealed(Kind::Record, part)).is_ok(),
        "wal" => Snapshot::decode(&sealed(Kind::Snapshot, part)).is_ok(),
        _ => Envelope::decode(&sealed(Kind::Envelope, part)).is_ok(),
    };
    match target {
        "snapshot" => Snapshot::decode(&sealed(Kind::Snapshot, bytes)).is_ok(),
        "backup" => Backup::decode(&sealed(Kind::Backup, bytes)).is_ok(),
        "parameters" => true,
        "trace" => Recording::beginning_of(&String::from_utf8_lossy(bytes)).is_run(),
        "history" => edn::read(&String::from_utf8_lossy(bytes)).is_ok(),
        _ => !parts.is_empty() && parts.iter().all(|(flags, part)| decodes(*flags, part)),
    }
}

fn payload(kind: Kind, bytes: &[u8]) -> Vec<u8> {
    frame::open(kind, bytes).expect("damaged frame").to_vec()
}

/// Joins parts and their flags into one input.
fn joined(parts: impl Iterator<Item = (u8, Vec<u8>)>) -> Vec<u8> {
    let mut input = Vec::new();
    for (flags, part) in parts {
        let length = u16::try_from(part.len()).expect("part too large");
        input.push(flags);
        input.extend(length.to_le_bytes());
        input.extend(part);
    }
    input
}

/// A name, the flags of each part, and the messages with their senders.
type Talk = (&'static str, u8, Vec<(Address, Body)>);

/// Messages to node 1 of three.
fn talks(states: &[Snapshot]) -> Vec<Talk> {
    let two = Address::Node(2);
    let client = Address::Client(9);
    let raft = |message: RaftMessage| (two, Body::Raft(vec![message]));
    let of = |kind, term| RaftMessage {
        kind,
        to: 1,
        from: 2,
        term,
        ..RaftMessage::empty()
    };
    let append = RaftMessage {
        log_term: 1,
        index: 1,
        entries: vec![tabraft::wire::LogEntry {
            index: 2,
            term: 2,
            kind: tabraft::wire::EntryKind::Normal,
            data: Bytes::from(tabraft::kv::Command::Open.encode()),
            context: Bytes::new(),
        }]
        .into(),
        commit: 1,
        ..of(RaftKind::Append, 2)
    };
    let requests = |asks: Vec<Ask>| {
        let numbered = asks.into_iter().zip(1..);
        let requests = numbered.map(|(ask, id)| Request { id, ask }).collect();
        (client, Body::Requests(requests))
    };
    let ask = requests(vec![
        Ask::OpenSession,
        Ask::Write {
            session: 3,
            seq: 1,
            answered_below: 1,
            op: put("k", "v"),
        },
        Ask::Get {
            key: "k".to_owned(),
            read: Read::Linearizable,
        },
        Ask::Scan {
            prefix: "k".to_owned(),
            limit: 9,
            read: Read::Stale,
        },
        Ask::Status,
        Ask::ChangeMembership(vec![tabraft::wire::MemberChange::AddLearner(4)]),
    ]);
    let state = states.last().expect("no snapshot");
    let part = |part: Part| {
        let message = RaftMessage {
            snapshot: Some(SnapshotMessage {
                index: state.index,
                term: state.term,
                membership: state.membership.clone(),
                body: Bytes::new(),
            }),
            ..of(RaftKind::Snapshot, state.term)
        };
        let message = Box::new(message);
        (two, Body::Snapshot { message, part })
    };
    let whole = Bytes::from(state.encode());
    let chunk = Part::Chunk {
        total: whole.len() as u64,
        offset: 0,
        bytes: whole,
    };
    vec![
        (
            "follows",
            0x10,
            vec![
                raft(append.clone()),
                raft(of(RaftKind::Heartbeat, 2)),
                ask.clone(),
            ],
        ),
        (
            "votes",
            0x10,
            vec![
                raft(of(RaftKind::RequestPreVote, 2)),
                raft(of(RaftKind::RequestVote, 2)),
                raft(append),
            ],
        ),
        // Node 1 campaigns, gets a vote and leads.
        (
            "leads",
            0x04,
            vec![
                raft(of(RaftKind::RequestPreVoteResponse, 2)),
                raft(of(RaftKind::RequestVoteResponse, 2)),
                ask,
                raft(of(RaftKind::HeartbeatResponse, 2)),
            ],
        ),
        (
            "installs",
            0x10,
            vec![part(chunk), part(Part::Stored), (two, Body::Hello)],
        ),
        (
            "removed",
            0xf0,
            vec![(two, Body::NotMember { applied: 9 }), (two, Body::Hello)],
        ),
        (
            "answered",
            0x10,
            vec![(
                two,
                Body::SnapshotAnswer {
                    index: 4,
                    answer: tabraft::wire::SnapshotAnswer::Have(3),
                },
            )],
        ),
    ]
}

fn put(key: &str, value: &str) -> Op {
    Op::Put {
        key: key.to_owned(),
        value: Bytes::copy_from_slice(value.as_bytes()),
    }
}

/// A cluster with a single node. It leads at once, and its disk has everything.
struct Alone {
    /// Copies of the disk, taken at several times.
    disks: Vec<Tables>,
}

impl Alone {
    fn run() -> Self {
        let mut tables = Tables::default();
        tables.write(&wal::bootstrap(CLUSTER, 1, Membership::of_voters([1])));
        let recovered = wal::replay(CLUSTER, 1, &tables).expect("damaged disk");
        let config = Config {
            cluster: CLUSTER,
            id: 1,
            epoch: 1,
            seed: 1,
            shared_store: true,
            limits: Limits {
                snapshot_entries: 3,
                catchup_entries: 1,
                ..Limits::default()
            },
        };
        let mut node = Node::new(config, recovered).expect("can't start");
        let mut disks = vec![tables.clone()];
        settle(&mut node, &mut tables, Input::Campaign);
        let mut ask = |id: u64, ask: Ask, disks: &mut Vec<Tables>| {
            let envelope = Envelope {
                cluster: CLUSTER,
                from: Address::Client(9),
                body: Body::Requests(vec![Request { id, ask }]),
            };
            settle(&mut node, &mut tables, Input::Receive(envelope));
            disks.push(tables.clone());
        };
        ask(1, Ask::OpenSession, &mut disks);
        for seq in 1..10 {
            let op = match seq % 4 {
                0 => Op::Delete {
                    key: "k1".to_owned(),
                },
                3 => Op::Cas {
                    key: "k".to_owned(),
                    expected: None,
                    value: Bytes::from_static(b"swapped"),
                },
                _ => put(&format!("k{}", seq % 3), &format!("v{seq}")),
            };
            let write = Ask::Write {
                session: 3,
                seq,
                answered_below: seq,
                op,
            };
            ask(seq + 1, write, &mut disks);
        }
        let sizes: BTreeSet<usize> = [0, 1, 4, 7, disks.len() - 1].into();
        let disks = sizes.into_iter().map(|n| disks[n].clone()).collect();
        Self { disks }
    }
}

/// Passes an input to the node, and completes all writes that follow from it.
fn settle(node: &mut Node, tables: &mut Tables, input: Input) {
    node.handle(input);
    while let Some(output) = node.poll() {
        if let Output::Persist(batch) = output {
            tables.write(&batch);
            node.handle(Input::Persisted(batch.seq));
        }
    }
}
