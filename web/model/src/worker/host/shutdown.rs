//! Ends a node: by a shutdown, which finishes the current disk write first, or by a failure, which doesn't.

use tabraft::node::{ELECTION_TICKS, Input};

use super::{Action, Host, Phase, Shutdown};
use crate::cluster::time_limit::TimeLimit;
use crate::protocol::messages::{CommandResult, FromWorker};
use crate::worker::inside::RecordRow;
use crate::{ApiError, Code};

/// How long a leader tries to hand over leadership. raft-rs waits for one election timeout, and the election may take another.
pub const HANDOVER: TimeLimit = TimeLimit {
    election_timeouts: 2,
    least_ms: 2_000.0,
};

impl Host {
    /// The page asks for a shutdown. If it asks again, the later call gets the reply.
    ///
    /// A leader hands over leadership first, except with the paper's rules. A paused node doesn't, and its backlog ends
    /// with it. That loses nothing that was acknowledged, and the senders try again.
    pub(super) fn shut_down(&mut self, call: u64) {
        let hands_over = !self.is_paused
            && self.node.is_leader()
            && !self.node.rules().is_paper
            && self.node.membership().voters.len() > 1;
        match self.phase {
            Phase::Running if hands_over => {
                self.phase = Phase::HandingOver { call };
                let election_timeout_ms = ELECTION_TICKS as u64 * u64::from(self.tick_ms);
                let after_ms = HANDOVER.ms(election_timeout_ms) as u32;
                self.act(Action::SetHandoverTimer { after_ms });
                self.submit(Input::TransferLeader(None));
            }
            Phase::HandingOver { .. } => self.phase = Phase::HandingOver { call },
            Phase::FinishingWrite(Shutdown::Removed { .. }) => {}
            _ => self.finish_writing(call),
        }
    }

    pub(super) fn end_handover(&mut self) {
        if let Phase::HandingOver { call } = self.phase {
            self.finish_writing(call);
        }
    }

    fn finish_writing(&mut self, call: u64) {
        self.phase = Phase::FinishingWrite(Shutdown::Requested { call });
        if !self.is_paused {
            self.flush_commit();
        }
    }

    /// A removal outranks a request to shut down, whichever comes first: the page must learn that the node can't return.
    pub(super) fn on_removed(&mut self, index: u64) {
        self.phase = Phase::FinishingWrite(Shutdown::Removed { index });
    }

    /// Goes on to the next phase if the last event has brought what the shutdown waits for.
    ///
    /// It isn't enough that a leader has stepped down, because its successor may need its vote. And while a write hangs, the
    /// node keeps running and reporting, so that tabs can tell a hanging disk from a frozen tab.
    pub(super) fn continue_shutdown(&mut self) {
        if ![0, self.node.id()].contains(&self.node.leader()) {
            self.end_handover();
        }
        if let Phase::FinishingWrite(reason) = self.phase
            && self.writing.is_none()
        {
            self.end(match reason {
                Shutdown::Requested { call } => FromWorker::Reply(call, Ok(CommandResult::Nothing)),
                Shutdown::Removed { index } => FromWorker::Failed(self.removal(index)),
            });
        }
    }

    fn removal(&self, index: u64) -> ApiError {
        let id = self.node.id();
        let sentence = format!(
            "Node {id} was removed from the cluster at index {index}. You can wipe its disk."
        );
        ApiError::new(Code::Removed, sentence)
    }

    /// Records what the node has stored last, even if it is paused. Its outputs are ignored, so it sends nothing more and
    /// begins no other write.
    pub(super) fn on_last_write(&mut self, seq: u64) {
        self.node.handle(Input::Persisted(seq));
        self.observe_last_write();
    }

    pub(super) fn on_write_failed(&mut self, error: ApiError) {
        self.observe_failed_write();
        match self.phase {
            // Nobody relies on this write, because the node has promised nothing that isn't on its disk.
            Phase::FinishingWrite(Shutdown::Requested { .. }) => self.writing = None,
            _ => self.fail(error),
        }
    }

    pub(super) fn on_fatal(&mut self, error: ApiError) {
        // Only a write finds that the epoch is lost, and the disk reports that before the write's failure.
        if error.code == Code::LostEpoch {
            self.observe_failed_write();
        }
        self.fail(error);
    }

    fn fail(&mut self, mut error: ApiError) {
        let batch = self.writing.take().map(|(batch, _)| batch);
        // After other failures, the write may still succeed.
        if matches!(
            error.code,
            Code::StorageFull | Code::StorageError | Code::LostEpoch
        ) {
            error.record =
                batch.map(|batch| Box::new(RecordRow::decode(batch.seq, &batch.record, None)));
        }
        // Hidden tabs get a status only now and then.
        self.publish_now();
        self.end(FromWorker::Failed(error));
    }

    pub(super) fn end(&mut self, last_message: FromWorker) {
        self.phase = Phase::Ended;
        self.publish_recording();
        self.act(Action::End(last_message));
    }
}
