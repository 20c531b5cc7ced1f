//! The steps that start a node.
//!
//! Any tab may start a worker for any node, and the node's lock decides which of them runs it. The tab reads the cluster
//! record only afterwards, so that no start waits for it. If the record says that the node is stopped, a start by the visitor
//! changes the record, and any other start is undone.

use super::calls::Request;
use super::commands::{Caller, OK, Open, Progress, Step};
use super::workers::Phase;
use super::{Action, Kind, Placement, Tab, WorkerId};
use crate::api::notice::Cause;
use crate::cluster::revival;
use crate::protocol::messages::{NodeCall, Reply, START_CALL, TabMessage};
use crate::protocol::names::TabId;
use crate::recording::point::Ending;
use crate::{ApiError, Code};

/// How long a start waits for the node's last worker to end and release its locks, in milliseconds.
const ENDING_MS: u32 = 1_000;
/// How long another tab may take to restart its node, in milliseconds.
const OTHER_TAB_MS: u32 = 4_000;
/// How long a node that nobody waits for has the disk to itself before the record is read, in milliseconds.
const READ_AFTER_MS: u32 = 100;

/// Who wants a node to start.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Reason {
    Visitor,
    /// The page, for example when it opens. The caller shows an error.
    Page,
    /// [Automatic restart](revival).
    Revival,
    /// The node ran in this tab, and nobody has asked for it to stay down.
    Return,
}

#[derive(Clone)]
pub(super) enum StartStep {
    /// Another tab was asked to start the node, whose last epoch was this one.
    InOtherTab {
        tab: TabId,
        epoch: Option<u64>,
    },
    /// Waits for a query, and for a read unless its number is 0. Then it decides whether the visitor can start the node.
    Check {
        query: u64,
        read: u64,
    },
    /// The node has overslept. Waits until its old worker has released its locks.
    Reopen,
    /// The node was handed over after this epoch. Waits until another worker runs it, or none is left that would.
    NextHost {
        epoch: Option<u64>,
    },
    Spawn {
        reason: Reason,
        waits: bool,
    },
    /// Waits until the worker runs the node.
    Worker(Reason),
    /// Gives the node a moment before the record is read.
    Settle(WorkerId),
    /// Waits for a read of the record. The worker is the one to stop if the visitor didn't start it.
    Reconcile {
        read: u64,
        undo: Option<WorkerId>,
    },
}

impl StartStep {
    /// Starts a worker that gives up if another one has the node.
    pub fn spawn(reason: Reason) -> Self {
        Self::Spawn {
            reason,
            waits: false,
        }
    }
}

fn next(step: StartStep) -> Progress {
    Progress::Next(Step::Start(step))
}

impl Open {
    pub fn starts_elsewhere(&self) -> Option<u64> {
        matches!(self.step, Step::Start(StartStep::InOtherTab { .. })).then_some(self.node)
    }
}

/// How a start begins.
impl Tab {
    pub(super) fn begin_start(&mut self) -> StartStep {
        let query = self.query_locks();
        StartStep::Check { query, read: 0 }
    }

    pub(super) fn begin_start_in(&mut self, node: u64, tab: TabId) -> StartStep {
        if self.kind != Kind::Tabs || tab == self.id || self.cluster.is_running(node) {
            return self.begin_start();
        }
        self.cluster.forget_failure(node);
        self.watch_tab(&tab);
        self.act(Action::Send(TabMessage::Restart {
            tab: tab.clone(),
            node,
            until_ms: self.now.unix_ms + f64::from(OTHER_TAB_MS),
        }));
        self.has_changed = true;
        let epoch = self.last_epoch(node).map(|(epoch, _)| epoch);
        StartStep::InOtherTab { tab, epoch }
    }

    /// Another tab asks this one to start a node. If this tab was frozen, the visitor may have decided otherwise since.
    pub(super) fn on_restart(&mut self, node: u64, until_ms: f64) {
        if self.now.unix_ms < until_ms {
            // The node may be new, or another tab may have just stopped it.
            let (query, read) = (self.query_locks(), self.read_record());
            self.open(node, Step::Start(StartStep::Check { query, read }));
        }
    }

    pub(super) fn begin_take_over(&mut self, caller: Caller, node: u64) {
        if self.placement(node) == Placement::Here {
            return self.answer(caller, node, OK);
        }
        // It may be waiting for a tab that has refused.
        self.end_worker(node, Ending::Unknown, None);
        let step = StartStep::Spawn {
            reason: Reason::Visitor,
            waits: true,
        };
        self.open_start(caller, node, step);
    }

    pub(super) fn start_by_itself(&mut self, node: u64, reason: Reason) {
        match self.spawn(node, false) {
            Ok(()) => self.await_start(node, reason),
            Err(error) => self.on_start_ended(node, reason, &Err(error)),
        }
    }

    /// Follows the start of a worker that this tab already has.
    pub(super) fn await_start(&mut self, node: u64, reason: Reason) {
        let awaits = self.start_call(node);
        self.open(node, Step::Start(StartStep::Worker(reason)))
            .awaits = awaits;
    }

    pub(super) fn reopen(&mut self, node: u64) {
        self.open(node, Step::Start(StartStep::Reopen));
    }

    /// A hand-over can wait long for a disk or a frozen tab, and the tab that asked for it may have closed meanwhile.
    pub(super) fn await_next_host(&mut self, node: u64, epoch: Option<u64>) {
        self.open(node, Step::Start(StartStep::NextHost { epoch }));
    }

    /// The worker is in the lock's queue, so no spare worker can overtake it once the host has stopped.
    pub(super) fn request_hand_over(&mut self, node: u64) {
        self.set_waiting(
            node,
            &format!("Waiting for another tab to hand over node {node}."),
        );
        if let Some(worker) = self.workers.get(&node) {
            self.begin_call(Caller::Waiter(worker.id), node, NodeCall::HandOver, None);
        }
    }

    pub(super) fn on_hand_over_answered(&mut self, node: u64, worker: WorkerId, reply: Reply) {
        let waiter = self.workers.get(&node);
        if let Err(error) = reply
            && error.code != Code::NotRunning
            && waiter.is_some_and(|it| it.id == worker && it.phase == Phase::Waiting)
        {
            self.set_waiting(node, &error.message);
        }
    }

    fn set_waiting(&mut self, node: u64, reason: &str) {
        let sentence =
            format!("{reason} Node {node} starts here as soon as that tab closes or stops it.");
        self.cluster.waiting.insert(node, sentence);
        self.has_changed = true;
    }
}

/// The steps.
impl Tab {
    pub(super) fn advance_start(&mut self, open: &mut Open, step: StartStep) -> Progress {
        let node = open.node;
        match step {
            StartStep::InOtherTab { tab, epoch } => self.await_other_tab(open, &tab, epoch),
            StartStep::Check { query, read } if self.is_answered(query) && self.is_read(read) => {
                self.check_start(open)
            }
            StartStep::Check { .. } => Progress::Wait,
            StartStep::Reopen => {
                if self.is_changing_hands(node) && !self.has_waited(open, ENDING_MS) {
                    return Progress::Wait;
                }
                self.start_again(node)
            }
            StartStep::NextHost { epoch } => {
                // The worker of a tab that is closing can still get the lock. So only a later epoch proves the move.
                if self.last_epoch(node).map(|(last, _)| last) != epoch {
                    Progress::Done(OK)
                } else if self.is_free(node) && !self.cluster.awaited.contains(&node) {
                    self.start_again(node)
                } else {
                    Progress::Wait
                }
            }
            StartStep::Spawn { reason, .. } if self.kind == Kind::Simulation => {
                self.call_simulation(open, Request::start(reason))
            }
            StartStep::Spawn { reason, waits } => match self.spawn(node, waits) {
                Ok(()) => self.await_worker(open, reason),
                Err(error) => Progress::Done(Err(error)),
            },
            StartStep::Worker(reason) => match open.reply.take() {
                Some(reply) => self.after_start(open, reason, reply),
                None => Progress::Wait,
            },
            StartStep::Settle(worker) if self.has_waited(open, READ_AFTER_MS) => {
                let (read, undo) = (self.read_record(), Some(worker));
                next(StartStep::Reconcile { read, undo })
            }
            StartStep::Reconcile { read, undo } if self.is_read(read) => self.reconcile(open, undo),
            StartStep::Settle(_) | StartStep::Reconcile { .. } => Progress::Wait,
        }
    }

    fn await_other_tab(&mut self, open: &mut Open, tab: &TabId, epoch: Option<u64>) -> Progress {
        let node = open.node;
        let reported = self.cluster.report(node).map(|status| status.epoch);
        let progress = if let Some(failure) = self.cluster.failure(node) {
            Progress::Done(Err(failure.clone()))
        } else if reported > epoch {
            Progress::Done(OK)
        } else if !self.watches_tab(tab) || self.has_waited(open, OTHER_TAB_MS) {
            next(self.begin_start())
        } else {
            return Progress::Wait;
        };
        self.has_changed = true;
        progress
    }

    fn check_start(&mut self, open: &mut Open) -> Progress {
        let node = open.node;
        if let Err(error) = self.cluster.check_startable(node) {
            return Progress::Done(Err(error));
        }
        // A node is recorded as stopped before it ends.
        let is_stopping =
            self.cluster.is_running(node) && self.is_stopped(node) || self.is_shutting_down(node);
        if (is_stopping || self.is_changing_hands(node)) && !self.has_waited(open, ENDING_MS) {
            return Progress::Wait;
        }
        // A worker that hasn't reported yet may be one that the visitor has started.
        if is_stopping && (self.kind != Kind::Tabs || self.running_epoch(node).is_some()) {
            let sentence = format!(
                "Node {node} was told to shut down, and has not ended yet. Start it when it has."
            );
            return Progress::Done(Err(ApiError::new(Code::Timeout, sentence)));
        }
        if let Err(error) = self.cluster.check_responds(node)
            && error.code == Code::Paused
        {
            return Progress::Done(Err(ApiError::new(Code::AlreadyRunning, error.message)));
        }
        // A failed node may already run again by itself, or be about to. A visitor who presses *Restart* can't know that, so
        // for them it has started.
        match self.placement(node) {
            Placement::Down => {
                self.cluster.forget_failure(node);
                next(StartStep::spawn(Reason::Visitor))
            }
            Placement::Starting if self.cluster.failure(node).is_some() => {
                self.await_worker(open, Reason::Visitor)
            }
            _ if self.cluster.take_recovered(node) => Progress::Done(OK),
            _ => Progress::Done(Err(ApiError::already_running(node))),
        }
    }

    fn start_again(&mut self, node: u64) -> Progress {
        let is_wanted = self.cluster.check_startable(node).is_ok()
            && self.cluster.failure(node).is_none()
            && !self.is_stopped(node);
        if is_wanted && !self.is_closed && self.placement(node) == Placement::Down {
            self.start_by_itself(node, Reason::Return);
        }
        Progress::Done(OK)
    }

    fn await_worker(&mut self, open: &mut Open, reason: Reason) -> Progress {
        open.awaits = self.start_call(open.node);
        next(StartStep::Worker(reason))
    }

    fn start_call(&self, node: u64) -> Option<(WorkerId, u64)> {
        Some((self.workers.get(&node)?.id, START_CALL))
    }

    pub(super) fn after_start(
        &mut self,
        open: &mut Open,
        reason: Reason,
        reply: Reply,
    ) -> Progress {
        self.on_start_ended(open.node, reason, &reply);
        if reply.is_err() {
            return Progress::Done(reply);
        }
        if reason == Reason::Visitor {
            self.unpinned.remove(&open.node);
            self.cluster.take_recovered(open.node);
            let (read, undo) = (self.read_record(), None);
            return next(StartStep::Reconcile { read, undo });
        }
        self.answer_early(open, reply);
        match self.workers.get(&open.node) {
            Some(worker) => next(StartStep::Settle(worker.id)),
            None => Progress::Done(OK),
        }
    }

    fn on_start_ended(&mut self, node: u64, reason: Reason, reply: &Reply) {
        match (reason, reply.clone().map(drop)) {
            (Reason::Revival, result) => _ = self.revive(revival::Input::Started(node, result)),
            (Reason::Return, Err(error)) if error.code != Code::AlreadyRunning => {
                self.show_start_error(node, &error);
            }
            _ => {}
        }
    }

    fn reconcile(&mut self, open: &mut Open, undo: Option<WorkerId>) -> Progress {
        let node = open.node;
        // The visitor may have stopped the node again already.
        let has_stopped = matches!(self.last_epoch(node), Some((_, Some(Ending::Stopped))));
        if !self.is_stopped(node) || has_stopped || self.is_shutting_down(node) {
            return Progress::Done(OK);
        }
        if undo.is_none() {
            // This comes only after the start. Otherwise another tab would revive the node as soon as it learns of it.
            self.mark_stopped(open.number, node, false);
            return Progress::Next(Step::Mark);
        }
        if self.workers.get(&node).map(|worker| worker.id) == undo {
            self.shut_down(node, NodeCall::Stop);
        }
        Progress::Done(OK)
    }

    fn is_shutting_down(&self, node: u64) -> bool {
        let shutdown = self.workers.get(&node).and_then(|worker| worker.shutdown);
        shutdown.is_some_and(|shutdown| !shutdown.is_move)
    }

    pub(super) fn show_start_error(&mut self, node: u64, error: &ApiError) {
        self.act(Action::Notice(Cause::Start(node), error.of_start(node)));
    }
}
