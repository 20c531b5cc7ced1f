//! Keeps this tab's copy of the cluster record current, and records which nodes the visitor has stopped.

use std::collections::BTreeMap;

use super::{Action, Tab};
use crate::ApiError;
use crate::api::notice::Cause;
use crate::cluster::state::ClusterRecord;
use crate::protocol::messages::{CommandResult, TabMessage};
use crate::recording::point::Ending;

#[derive(Default)]
pub(super) struct Reads {
    /// The number of the newest read whose answer has arrived.
    answered: u64,
    /// Reads with a lower number began before a change that this tab already knows of. Their answers would undo it.
    first_valid: u64,
    /// The changes that this tab is writing, by the numbers of their commands.
    marks: BTreeMap<u64, (u64, bool)>,
}

impl Tab {
    /// Returns the read's number, for [`Tab::is_read`].
    pub(super) fn read_record(&mut self) -> u64 {
        let number = self.next_number();
        self.act(Action::ReadRecord(number));
        number
    }

    pub(super) fn is_read(&self, read: u64) -> bool {
        self.reads.answered >= read
    }

    /// Replaces all reads that are under way by a new one.
    pub(super) fn discard_reads(&mut self) {
        self.reads.first_valid = self.read_record();
    }

    pub(super) fn on_record(&mut self, read: u64, record: Result<Option<ClusterRecord>, ApiError>) {
        if self.is_read(read) || read < self.reads.first_valid {
            return;
        }
        self.reads.answered = read;
        match record {
            Ok(Some(record)) => self.set_record(record),
            // It was deleted while this page is open. The nodes will notice.
            Ok(None) => {}
            Err(error) => self.act(Action::Notice(Cause::Error(error.code), error.message)),
        }
    }

    fn set_record(&mut self, record: ClusterRecord) {
        let is_shut_out = |node: &u64| record.is_replaced(*node) || record.restoring_id().is_some();
        for node in Vec::from_iter(self.workers.keys().copied().filter(is_shut_out)) {
            self.end_worker(node, Ending::Stopped, None);
        }
        let renamed = self.cluster.set_record(record);
        self.forget_replaced();
        self.act(Action::RecordChanged(renamed));
        self.has_changed = true;
    }

    pub(super) fn is_stopped(&self, node: u64) -> bool {
        self.cluster.record.stopped.contains(&node)
    }

    /// Writes into the record whether a node must stay stopped. The command with this number gets the result as its reply.
    pub(super) fn mark_stopped(&mut self, number: u64, node: u64, is_stopped: bool) {
        self.reads.marks.insert(number, (node, is_stopped));
        self.act(Action::Send(TabMessage::Marking));
        self.act(Action::MarkStopped {
            number,
            node,
            is_stopped,
        });
    }

    pub(super) fn on_marked(&mut self, number: u64, result: Result<(), ApiError>) {
        if let Some((node, stopped)) = self.reads.marks.remove(&number)
            && result.is_ok()
        {
            self.act(Action::Send(TabMessage::Stopped { node, stopped }));
            self.on_stopped(node, stopped);
        }
        self.give_reply(number, result.map(|()| CommandResult::Nothing));
    }

    /// A tab has changed the record. This counts at once, because a tab that would revive the node has no time to read the
    /// record. But the messages of two tabs can arrive in either order, so the record has the last word.
    pub(super) fn on_stopped(&mut self, node: u64, is_stopped: bool) {
        self.cluster.set_stopped(node, is_stopped);
        self.discard_reads();
        self.has_changed = true;
    }
}
