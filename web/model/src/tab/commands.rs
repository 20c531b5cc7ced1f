//! Takes each command through its steps, and answers it exactly once.
//!
//! After every event, each open command looks whether what its step waits for has happened. If a command can still take
//! effect after its deadline, its error says so. What the tab does on its own, such as a
//! restart, takes the same steps, but has no caller.

use super::calls::{self, CallStep};
use super::starts::{Reason, StartStep};
use super::{Action, Command, Tab, Timer, WorkerId};
use crate::protocol::messages::{CommandResult, Reply, TabMessage};
use crate::protocol::names::TabId;
use crate::recording::point::Ending;
use crate::{ApiError, Code};

/// How many commands of callers can be open at once.
const OPEN_MAX: usize = 1_024;
/// How long a start may take, or anything else that waits only for the browser, in milliseconds.
pub(super) const DEADLINE_MS: u32 = 120_000;

/// A tab, and the number that it has given to its call.
pub(super) type CallId = (TabId, u64);

#[derive(PartialEq)]
pub(super) enum Caller {
    /// The [`Event::Command`](super::Event::Command) with this number.
    Page(u64),
    OtherTab(CallId),
    /// This tab's worker that waits for the node's lock.
    Waiter(WorkerId),
}

/// A command that hasn't ended.
pub(super) struct Open {
    pub number: u64,
    /// `None` if nobody needs an answer any more.
    pub caller: Option<Caller>,
    /// It is 0 if the command is about no node.
    pub node: u64,
    pub step: Step,
    /// The worker and the number of the call whose reply the step waits for.
    pub awaits: Option<(WorkerId, u64)>,
    /// What the step has waited for, once it has arrived.
    pub reply: Option<Reply>,
    timer: StepTimer,
}

#[derive(Clone)]
pub(super) enum Step {
    /// Waits for the query of the locks with this number.
    Query(u64),
    /// Waits for the read of the record with this number.
    Read(u64),
    /// Waits for a change of the record.
    Mark,
    Start(StartStep),
    Call(calls::Request, CallStep),
}

#[derive(Clone, Copy, PartialEq)]
enum StepTimer {
    Unset,
    Running,
    Expired,
}

pub(super) enum Progress {
    Wait,
    Next(Step),
    Done(Reply),
}

pub(super) const OK: Reply = Ok(CommandResult::Nothing);

impl Tab {
    pub(super) fn on_command(&mut self, number: u64, command: Command) {
        let caller = Caller::Page(number);
        match command {
            Command::Start(node) => {
                let step = self.begin_start();
                self.open_start(caller, node, step);
            }
            Command::StartIn(node, tab) => {
                let step = self.begin_start_in(node, tab);
                self.open_start(caller, node, step);
            }
            Command::Host(node) => {
                self.open_start(caller, node, StartStep::spawn(Reason::Page));
            }
            Command::TakeOver(node) => self.begin_take_over(caller, node),
            Command::Stop(node) => self.begin_stop(caller, node),
            Command::Call {
                node,
                call,
                timeout_ms,
            } => self.begin_call(caller, node, call, timeout_ms),
            Command::MarkStopped(node, is_stopped) => {
                if let Some(number) = self.open_for(caller, node, Step::Mark, DEADLINE_MS) {
                    self.mark_stopped(number, node, is_stopped);
                }
            }
            Command::QueryLocks => {
                let step = Step::Query(self.query_locks());
                self.open_for(caller, 0, step, DEADLINE_MS);
            }
            Command::ReadRecord => {
                let step = Step::Read(self.read_record());
                self.open_for(caller, 0, step, DEADLINE_MS);
            }
            Command::Unpin(node) => {
                self.unpinned.insert(node);
                self.has_changed = true;
                self.answer(caller, node, OK);
            }
            Command::Abandon(node) => {
                self.end_worker(node, Ending::Unknown, None);
                self.answer(caller, node, OK);
            }
            Command::Elect => {
                self.elect();
                self.answer(caller, 0, OK);
            }
            Command::Learn(finding) => {
                self.learn(finding);
                self.answer(caller, 0, OK);
            }
        }
    }

    pub(super) fn open_start(&mut self, caller: Caller, node: u64, step: StartStep) {
        self.open_for(caller, node, Step::Start(step), DEADLINE_MS);
    }

    /// Opens a command that has a deadline. Returns its number, unless it was refused.
    pub(super) fn open_for(
        &mut self,
        caller: Caller,
        node: u64,
        step: Step,
        timeout_ms: u32,
    ) -> Option<u64> {
        if self.open.len() >= OPEN_MAX {
            let sentence = "Too many calls of this tab were waiting. Nothing was done.";
            self.answer(caller, node, Err(ApiError::new(Code::Busy, sentence)));
            return None;
        }
        let open = self.open(node, step);
        open.caller = Some(caller);
        let number = open.number;
        self.set_timer(Timer::Deadline(number), timeout_ms);
        Some(number)
    }

    /// Opens a command that has no caller.
    pub(super) fn open(&mut self, node: u64, step: Step) -> &mut Open {
        let number = self.next_number();
        self.open.entry(number).or_insert(Open {
            number,
            caller: None,
            node,
            step,
            awaits: None,
            reply: None,
            timer: StepTimer::Unset,
        })
    }

    /// One command's step can be what another waits for, so this repeats until all of them wait.
    pub(super) fn advance_commands(&mut self) {
        let mut has_moved = true;
        while std::mem::take(&mut has_moved) {
            for number in Vec::from_iter(self.open.keys().copied()) {
                has_moved |= self.advance(number);
            }
        }
    }

    /// Returns whether the command has taken a step or has ended.
    fn advance(&mut self, number: u64) -> bool {
        let Some(mut open) = self.open.remove(&number) else {
            return false;
        };
        let progress = match open.step.clone() {
            Step::Query(query) if self.is_answered(query) => Progress::Done(OK),
            Step::Read(read) if self.is_read(read) => Progress::Done(OK),
            Step::Query(_) | Step::Read(_) => Progress::Wait,
            Step::Mark => open.reply.take().map_or(Progress::Wait, Progress::Done),
            Step::Start(step) => self.advance_start(&mut open, step),
            Step::Call(request, step) => self.advance_call(&mut open, request, step),
        };
        let has_moved = !matches!(progress, Progress::Wait);
        match progress {
            Progress::Wait => {}
            Progress::Next(step) => {
                self.clear_step_timer(&mut open);
                open.step = step;
            }
            Progress::Done(reply) => {
                self.finish(open, reply);
                return true;
            }
        }
        self.open.insert(number, open);
        has_moved
    }

    /// Returns whether a command has been waiting in its step for this long. The first call starts the timer.
    pub(super) fn has_waited(&mut self, open: &mut Open, ms: u32) -> bool {
        if open.timer == StepTimer::Unset {
            open.timer = StepTimer::Running;
            self.set_timer(Timer::Step(open.number), ms);
        }
        open.timer == StepTimer::Expired
    }

    pub(super) fn on_step_timer(&mut self, number: u64) {
        if let Some(open) = self.open.get_mut(&number)
            && open.timer == StepTimer::Running
        {
            open.timer = StepTimer::Expired;
        }
    }

    fn clear_step_timer(&mut self, open: &mut Open) {
        if std::mem::replace(&mut open.timer, StepTimer::Unset) != StepTimer::Unset {
            self.act(Action::ClearTimer(Timer::Step(open.number)));
        }
    }

    pub(super) fn on_deadline(&mut self, number: u64) {
        let Some(mut open) = self.open.remove(&number) else {
            return;
        };
        let late = |sentence: String| Err(ApiError::new(Code::Timeout, sentence));
        let reply = match open.step.clone() {
            Step::Call(request, step) => self.give_up_call(&mut open, request, step),
            Step::Start(_) => late(format!(
                "Node {} has not started yet. It may still start.",
                open.node
            )),
            Step::Mark => {
                late("The cluster record has not been changed yet. It may still change.".into())
            }
            Step::Query(_) | Step::Read(_) => late("The browser did not answer in time.".into()),
        };
        // A worker that starts late must still be reconciled with the record.
        if let Step::Start(_) = open.step {
            self.answer_early(&mut open, reply);
            self.open.insert(number, open);
        } else {
            self.finish(open, reply);
        }
    }

    /// The commands were meant for nodes of another moment.
    pub(super) fn end_commands_after_jump(&mut self) {
        let is_about_a_node = |_: &u64, open: &mut Open| open.node != 0;
        for (_, open) in Vec::from_iter(self.open.extract_if(.., is_about_a_node)) {
            let sentence =
                "The simulation went to another moment, so this call's outcome is unknown.";
            self.finish(open, Err(ApiError::new(Code::Jumped, sentence)));
        }
    }

    pub(super) fn give_reply(&mut self, number: u64, reply: Reply) {
        if let Some(open) = self.open.get_mut(&number) {
            open.reply = Some(reply);
        }
    }

    /// Gives a reply to the commands that wait for one call to a worker, or for any.
    pub(super) fn give_worker_reply(&mut self, worker: WorkerId, call: Option<u64>, reply: &Reply) {
        for open in self.open.values_mut() {
            let is_meant =
                |(id, number): &mut _| *id == worker && call.is_none_or(|call| call == *number);
            if open.awaits.take_if(is_meant).is_some() {
                open.reply = Some(reply.clone());
            }
        }
    }

    pub(super) fn finish(&mut self, mut open: Open, reply: Reply) {
        self.clear_step_timer(&mut open);
        self.answer_early(&mut open, reply);
    }

    /// Answers a command, whose remaining steps then have no caller and no deadline.
    pub(super) fn answer_early(&mut self, open: &mut Open, reply: Reply) {
        if let Some(caller) = self.take_caller(open) {
            self.answer(caller, open.node, reply);
        }
    }

    pub(super) fn take_caller(&mut self, open: &mut Open) -> Option<Caller> {
        let caller = open.caller.take()?;
        self.act(Action::ClearTimer(Timer::Deadline(open.number)));
        Some(caller)
    }

    pub(super) fn answer(&mut self, caller: Caller, node: u64, result: Reply) {
        match caller {
            Caller::Page(number) => self.act(Action::Answer(number, result)),
            Caller::OtherTab((to, id)) => {
                self.act(Action::Send(TabMessage::Result { to, id, result }));
            }
            Caller::Waiter(worker) => self.on_hand_over_answered(node, worker, result),
        }
    }
}
