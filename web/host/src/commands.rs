//! Carries out what the page asks of a running node.

use tabraft::node::Input;

use super::entry;
use super::replica::Replica;
use super::to_page::say;
use model::protocol::{CommandResult, FromWorker, NodeCommand};

/// The most calls that may wait for a snapshot.
const AWAITING_MAX: usize = 1_000;

impl Replica {
    pub(super) fn perform(&self, call: u64, command: NodeCommand) {
        let yielded = match command {
            NodeCommand::Configure(live) => {
                self.0.live.set(live);
                self.input(Input::Configure(live.limits));
                self.watch_leader();
                CommandResult::Nothing
            }
            NodeCommand::Snapshot => {
                let applied = self.0.node.borrow().applied();
                let mut awaiting = self.0.awaiting_snapshot.borrow_mut();
                if awaiting.len() >= AWAITING_MAX {
                    let sentence = "Too many requests are already waiting for a snapshot.";
                    let result = Err(("BUSY".into(), sentence.into()));
                    return say(&FromWorker::Did { call, result });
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
                CommandResult::Nothing
            }
            NodeCommand::Entry(index) => {
                let (node, steps) = (self.0.node.borrow(), self.0.steps.borrow());
                CommandResult::Entry(Box::new(entry::told(&node, &steps, index)))
            }
        };
        say(&FromWorker::Did {
            call,
            result: Ok(yielded),
        });
    }

    /// Answers the calls whose snapshot is durable.
    pub(super) fn answer_snapshots(&self) {
        let Ok(mut awaiting) = self.0.awaiting_snapshot.try_borrow_mut() else {
            return;
        };
        let (index, _) = self.0.node.borrow().snapshot();
        awaiting.retain(|(call, wanted)| {
            if index >= *wanted {
                say(&FromWorker::Did {
                    call: *call,
                    result: Ok(CommandResult::Index(index)),
                });
            }
            index < *wanted
        });
    }
}
