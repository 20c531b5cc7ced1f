//! Carries out the page's calls. They act at once, also on a paused node. Only an input that they give the node waits.

use tabraft::node::Input;
use tabraft::wal::Snapshot;

use super::start::apply_conditions;
use super::{Action, Host};
use crate::experiments::load::test_keys;
use crate::protocol::messages::{CommandResult, NodeCommand, WorkerCall};
use crate::recording::event::Occurrence;
use crate::worker::inside::Memory;
use crate::worker::{effect, entry};
use crate::{ApiError, Code};

/// The most calls that may wait for a snapshot.
const SNAPSHOT_CALLS_MAX: usize = 1_000;

impl Host {
    pub(super) fn on_call(&mut self, number: u64, call: WorkerCall) {
        match call {
            WorkerCall::Stop => return self.shut_down(number),
            WorkerCall::Pause => self.pause(),
            WorkerCall::Resume => self.resume(),
            WorkerCall::Campaign => self.submit(Input::Campaign),
            WorkerCall::Update(faults, live, conditions) => {
                self.node.set_rules(conditions.rules);
                apply_conditions(&mut self.node, conditions);
                self.set_tick_ms(conditions.tick_ms);
                self.run_turn_without_input();
                self.link_faults.links = faults;
                return self.on_command(number, NodeCommand::Configure(live));
            }
            WorkerCall::Command(command) => return self.on_command(number, command),
        }
        self.act(Action::Reply(number, Ok(CommandResult::Nothing)));
    }

    fn pause(&mut self) {
        if !self.is_paused {
            self.flush_commit();
            self.is_paused = true;
            self.run_turn_without_input();
            self.announce(Occurrence::Paused);
        }
        self.publish_now();
    }

    fn resume(&mut self) {
        if self.is_paused {
            self.is_paused = false;
            self.begin_turn();
            self.announce(Occurrence::Resumed);
            self.wake();
        }
        self.publish_now();
    }

    fn on_command(&mut self, call: u64, command: NodeCommand) {
        let node = &self.node;
        let result = match command {
            NodeCommand::Configure(live) => {
                self.settings = live;
                self.submit(Input::Configure(self.limits()));
                self.watch_leader();
                CommandResult::Nothing
            }
            NodeCommand::Snapshot => return self.take_snapshot(call),
            NodeCommand::Transfer(to) => {
                self.submit(Input::TransferLeader(Some(to)));
                CommandResult::Nothing
            }
            NodeCommand::Disk(fault) => {
                self.act(Action::SetDiskFault(fault));
                self.observer.disk_fault = fault;
                self.publish_now();
                CommandResult::DoneAt(self.now.unix_ms)
            }
            NodeCommand::ExtraTimeout => CommandResult::Ticks(node.extra_timeout_ticks()),
            NodeCommand::OtherKeys => CommandResult::Keys(test_keys::others(node)),
            NodeCommand::FindWrite(search) => CommandResult::Finding(search.run(node)),
            NodeCommand::NewestKeys => CommandResult::Keys(effect::newest_keys(node)),
            NodeCommand::Commands(first, last) => {
                CommandResult::Commands(entry::commands(node, first, last))
            }
            NodeCommand::Memory(to_index) => {
                let record = self.writing.as_ref().map(|(batch, _)| &batch.record[..]);
                let memory = Memory::new(node, &self.disk_at_start, record, to_index);
                CommandResult::Memory(Box::new(memory))
            }
            NodeCommand::Entry(index) => {
                CommandResult::Entry(Box::new(entry::told(node, &self.observer.steps, index)))
            }
        };
        self.act(Action::Reply(call, Ok(result)));
    }

    /// A node takes only one snapshot at each index. A call for another succeeds only if that one is intact.
    fn take_snapshot(&mut self, call: u64) {
        let index = self.node.applied();
        if self.node.snapshot().0 == index {
            self.act(Action::ReadSnapshot { call, index });
        } else if self.snapshot_calls.len() >= SNAPSHOT_CALLS_MAX {
            let sentence = "Too many requests are already waiting for a snapshot.";
            self.act(Action::Reply(
                call,
                Err(ApiError::new(Code::Busy, sentence)),
            ));
        } else {
            self.snapshot_calls.push((call, index));
            self.submit(Input::Snapshot);
        }
    }

    pub(super) fn on_snapshot_read(
        &mut self,
        call: u64,
        index: u64,
        body: Result<Option<Vec<u8>>, ApiError>,
    ) {
        // A newer snapshot may have replaced this one during the read.
        let writing = self.writing.as_ref();
        let writes_snapshot = writing.is_some_and(|(batch, _)| batch.snapshot.is_some());
        if body == Ok(None) && (writes_snapshot || self.node.snapshot().0 > index) {
            self.snapshot_calls.push((call, index + 1));
            return self.answer_snapshot_calls();
        }
        let id = self.node.id();
        let reply = body.and_then(|body| {
            let problem = match body {
                Some(bytes) if Snapshot::decode(&bytes).is_ok() => {
                    return Ok(CommandResult::Index(index));
                }
                Some(_) => "damaged",
                None => "missing",
            };
            let sentence = format!(
                "Node {id}'s snapshot at index {index} is {problem}. Write a key, then take a new one."
            );
            Err(ApiError::new(Code::Damaged, sentence))
        });
        self.act(Action::Reply(call, reply));
    }

    /// Answers the calls whose snapshot is durable.
    pub(super) fn answer_snapshot_calls(&mut self) {
        let (index, _) = self.node.snapshot();
        let done = self
            .snapshot_calls
            .extract_if(.., |(_, wanted)| *wanted <= index);
        let reply = |(call, _)| Action::Reply(call, Ok(CommandResult::Index(index)));
        self.actions.extend(done.map(reply));
    }
}
