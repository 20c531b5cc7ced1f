//! Clients that write and read, and the check of what they have seen.

use std::collections::BTreeMap;

use bytes::Bytes;
use tabraft::check::{History, Model};
use tabraft::client::{Call, Client, Error, Input, Operation, Output};
use tabraft::kv::Op;
use tabraft::wire::{Address, Answer, Ask, LogEntry, Read};

use crate::world::{CLUSTER, World};

pub const IDS: [u64; 3] = [1_001, 1_002, 1_003];
const KEYS: [&str; 3] = ["x", "y", "z"];

pub struct Clients {
    pub all: BTreeMap<u64, Client>,
    pub history: History,
    /// The last value that anybody has read.
    seen: Option<Bytes>,
    /// The committed entries. A restore drops those that the archive lacks, which nobody may have seen.
    pub log: BTreeMap<u64, LogEntry>,
}

impl Clients {
    pub fn new() -> Self {
        Self {
            all: IDS.map(|id| (id, Client::new(CLUSTER, id, 1 << 20))).into(),
            history: History::default(),
            seen: None,
            log: BTreeMap::new(),
        }
    }

    pub fn are_idle(&self) -> bool {
        self.all.values().all(Client::is_idle)
    }

    /// Each answer must fit the log, in the order of real time. Returns the data at its end.
    pub fn check(&self) -> Result<Vec<(String, Bytes)>, String> {
        let mut model = Model::default();
        self.log.values().for_each(|entry| model.commit(entry));
        self.history
            .check(&model)
            .map_err(|error| format!("history: {error}"))?;
        Ok(model.pairs())
    }
}

impl World {
    pub fn call(&mut self, client: u64) {
        let key = KEYS[self.random.usize(..KEYS.len())].to_owned();
        let value = Bytes::from(self.clients.history.requests.len().to_string());
        let (operation, node) = match self.random.u8(..8) {
            0..3 => (Operation::Write(Op::Put { key, value }), None),
            3 => (
                Operation::Write(Op::Cas {
                    key,
                    expected: self.clients.seen.clone(),
                    value,
                }),
                None,
            ),
            4 => (Operation::Write(Op::Delete { key }), None),
            // Followers and replaced nodes are asked, too.
            kind => (
                Operation::Other(Ask::Get {
                    key,
                    read: Read::Linearizable,
                }),
                self.random
                    .choice(self.hosts.keys().copied())
                    .filter(|_| kind > 5),
            ),
        };
        let ask = match operation.clone() {
            Operation::Write(op) => Ask::Write {
                session: 0,
                seq: 0,
                answered_below: 0,
                op,
            },
            Operation::Other(ask) => ask,
        };
        let id = self.clients.history.asked(client, ask) as u64;
        let deadline_ms = node.map_or(f64::INFINITY, |_| self.now_ms as f64 + 300.0);
        self.step_client(
            client,
            Input::Call(Call {
                id,
                operation,
                node,
                deadline_ms,
            }),
        );
    }

    pub fn step_client(&mut self, id: u64, input: Input) {
        let client = self.clients.all.get_mut(&id).unwrap();
        client.handle(self.now_ms as f64, input);
        client.handle(self.now_ms as f64, Input::Flush);
        for output in Vec::from_iter(std::iter::from_fn(|| client.poll())) {
            match output {
                Output::Send { to, envelope } => self.send(Address::Node(to), envelope),
                Output::Done {
                    call,
                    result: Ok(answer),
                } => {
                    if let Answer::Value(value) = &answer {
                        self.clients.seen.clone_from(value);
                    }
                    let newest = self.clients.log.keys().next_back().copied().unwrap_or(1);
                    self.clients.history.answered(call as usize, answer, newest);
                    self.count("answered");
                }
                Output::Done {
                    result: Err(Error::Timeout(_)),
                    ..
                } => {}
                Output::Done {
                    result: Err(error), ..
                } => self.fail(format!("client: {error}")),
            }
        }
    }
}
