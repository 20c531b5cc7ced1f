//! Carries out what the page asks of a running node.

use tabraft::node::Input;
use tabraft::wal::Snapshot;
use wasm_bindgen_futures::spawn_local;

use super::replica::Replica;
use super::to_page::reply;
use model::experiments::load::test_keys;
use model::protocol::messages::{CommandResult, NodeCommand, WorkerCall};
use model::worker::inside::Memory;
use model::worker::{effect, entry};
use model::{ApiError, Code};
use storage::disk;

/// The most calls that may wait for a snapshot.
const AWAITING_MAX: usize = 1_000;

impl Replica {
    /// Every call gets one reply, unless the node ends first.
    pub fn handle(&self, id: u64, call: WorkerCall) {
        match call {
            WorkerCall::Stop => {
                let me = self.clone();
                return spawn_local(async move { me.stop(id).await });
            }
            WorkerCall::Pause => self.pause(),
            WorkerCall::Resume => self.resume(),
            WorkerCall::Campaign => self.input(Input::Campaign),
            WorkerCall::Update(faults, live, conditions) => {
                self.0.node.borrow_mut().set_rules(conditions.rules);
                self.set_tick_ms(conditions.tick_ms);
                self.act();
                self.0.net.set_faults(&faults);
                return self.perform(id, NodeCommand::Configure(live));
            }
            WorkerCall::Command(command) => return self.perform(id, command),
        }
        reply(id, Ok(CommandResult::Nothing));
    }

    fn perform(&self, call: u64, command: NodeCommand) {
        let result = match command {
            NodeCommand::Configure(live) => {
                self.0.settings.set(live);
                self.input(Input::Configure(live.limits));
                self.watch_leader();
                CommandResult::Nothing
            }
            NodeCommand::Snapshot => {
                let applied = self.0.node.borrow().applied();
                if self.0.node.borrow().snapshot().0 == applied {
                    let (cluster, id) = (self.0.cluster.clone(), self.0.node.borrow().id());
                    return spawn_local(async move {
                        reply(call, verify_snapshot(&cluster, id, applied).await)
                    });
                }
                let mut awaiting = self.0.awaiting_snapshot.borrow_mut();
                if awaiting.len() >= AWAITING_MAX {
                    let sentence = "Too many requests are already waiting for a snapshot.";
                    return reply(call, Err(ApiError::new(Code::Busy, sentence)));
                }
                awaiting.push((call, applied));
                drop(awaiting);
                self.input(Input::Snapshot);
                return self.answer_snapshots();
            }
            NodeCommand::Transfer(to) => {
                self.input(Input::TransferLeader(Some(to)));
                CommandResult::Nothing
            }
            NodeCommand::Disk(fault) => {
                self.0.disk.set_fault(fault);
                self.publish_now();
                CommandResult::Nothing
            }
            NodeCommand::ExtraTimeout => {
                CommandResult::Ticks(self.0.node.borrow().extra_timeout_ticks())
            }
            NodeCommand::OtherKeys => CommandResult::Keys(test_keys::others(&self.0.node.borrow())),
            NodeCommand::FindWrite(search) => {
                CommandResult::Finding(search.run(&self.0.node.borrow()))
            }
            NodeCommand::NewestKeys => {
                CommandResult::Keys(effect::newest_keys(&self.0.node.borrow()))
            }
            NodeCommand::Commands(first, last) => {
                CommandResult::Commands(entry::commands(&self.0.node.borrow(), first, last))
            }
            NodeCommand::Memory(to_index) => {
                let batch = self.0.writing.borrow().upgrade();
                let record = batch.as_ref().map(|batch| &batch.record[..]);
                CommandResult::Memory(Box::new(Memory::new(
                    &self.0.node.borrow(),
                    &self.0.disk_at_start,
                    record,
                    to_index,
                )))
            }
            NodeCommand::Entry(index) => {
                let (node, steps) = (self.0.node.borrow(), self.0.steps.borrow());
                CommandResult::Entry(Box::new(entry::told(&node, &steps, index)))
            }
        };
        reply(call, Ok(result));
    }

    /// Answers the calls whose snapshot is durable.
    pub(super) fn answer_snapshots(&self) {
        let Ok(mut awaiting) = self.0.awaiting_snapshot.try_borrow_mut() else {
            return;
        };
        let (index, _) = self.0.node.borrow().snapshot();
        awaiting.retain(|(call, wanted)| {
            if index >= *wanted {
                reply(*call, Ok(CommandResult::Index(index)));
            }
            index < *wanted
        });
    }
}

/// A node takes only one snapshot at each index. A request for another succeeds only if that one is intact.
async fn verify_snapshot(cluster: &str, id: u64, index: u64) -> Result<CommandResult, ApiError> {
    let stored = disk::read_snapshot(cluster, id, index).await?;
    if stored.is_some_and(|bytes| Snapshot::decode(&bytes).is_err()) {
        let sentence = format!(
            "Node {id}'s snapshot at index {index} is damaged. Write a key, then take a new one."
        );
        return Err(ApiError::new(Code::Damaged, sentence));
    }
    Ok(CommandResult::Index(index))
}
