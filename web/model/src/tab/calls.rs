//! The steps that take a call to a node's host, and carry it out there.
//!
//! The caller's tab sends the call to all tabs, with the epoch that it is meant for. The tab that runs this epoch takes the
//! same steps as for a call of its own page, and sends the result back. So such a call can't hit a later worker of the node.
//!
//! If the caller hasn't heard the worker's epoch, several tabs could each take the call to be meant for their own worker. So
//! they only offer to carry it out, and the caller accepts the first offer. A hand-over needs no offer, because it is meant for
//! whichever worker has the node.

use super::commands::{CallId, Caller, DEADLINE_MS, OK, Open, Progress, Step};
use super::starts::Reason;
use super::{Action, Kind, Placement, Tab, Timer};
use crate::protocol::messages::{NodeCall, Reply, TabMessage, WorkerCall};
use crate::protocol::names::TabId;
use crate::recording::event::Occurrence;
use crate::recording::point::Ending;
use crate::worker::host::HANDOVER;
use crate::{ApiError, Code};

/// How long a call may take, in milliseconds.
pub const CALL_TIMEOUT_MS: u32 = 5_000;
/// How long a worker that is starting may delay a call, in milliseconds.
const STARTING_MS: u32 = 1_000;
/// How long to wait for another tab's reply after the node has ended, in milliseconds.
const LAST_REPLY_MS: u32 = 500;
/// How long a call that has ended a node waits for the node's locks, in milliseconds.
const RELEASE_MS: u32 = 500;
/// The longest pause that ends by itself, in milliseconds.
const PAUSE_MAX_MS: f64 = 86_400_000.0;

#[derive(Clone, Copy)]
pub(super) struct Request {
    call: NodeCall,
    timeout_ms: u32,
    goal: Goal,
}

/// What a call is part of.
#[derive(Clone, Copy, PartialEq)]
enum Goal {
    Nothing,
    /// A [`Command::Stop`](super::Command::Stop), and whether the node was running when that began.
    Stop {
        was_running: bool,
    },
    /// The start of a simulated node.
    Start(Reason),
}

#[derive(Clone, Copy)]
pub(super) enum CallStep {
    /// Waits until the record says that the node is stopped, so that no tab mistakes its end for a crash.
    Mark,
    /// Finds out which tab has the node, with the help of a query once that is needed.
    FindHost { query: Option<u64> },
    /// Another tab has called. Waits until it is clear whether this tab's worker runs the epoch, or any if there is none.
    Claim { epoch: Option<u64>, offer: Offer },
    /// Waits for the reply of this tab's worker, or for a read of the disk.
    Here,
    /// Waits for another tab's reply. The call was sent when the tab's counter had this value. It has an
    /// addressee if it names an epoch, or once an offer is accepted.
    Elsewhere { sent: u64, has_addressee: bool },
    /// The node has ended. Waits for its locks, so that the caller can start it again or wipe its disk at once.
    Release { query: u64 },
}

/// How far this tab is in getting the caller's consent to carry out a call.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Offer {
    Unsent,
    Sent,
    /// The caller has accepted it, or the call needs no offer.
    Accepted,
}

impl Request {
    pub fn start(reason: Reason) -> Self {
        Self {
            call: NodeCall::Start,
            timeout_ms: CALL_TIMEOUT_MS,
            goal: Goal::Start(reason),
        }
    }

    fn next(self, step: CallStep) -> Progress {
        Progress::Next(Step::Call(self, step))
    }

    fn ends_node(self) -> bool {
        matches!(
            self.call,
            NodeCall::Crash | NodeCall::Stop | NodeCall::HandOver
        )
    }
}

/// How a call begins.
impl Tab {
    pub(super) fn begin_stop(&mut self, caller: Caller, node: u64) {
        let was_running = self.cluster.is_running(node);
        let request = Request {
            goal: Goal::Stop { was_running },
            ..self.request(NodeCall::Stop, None)
        };
        if let Some(number) = self.open_call(caller, node, request, CallStep::Mark) {
            self.mark_stopped(number, node, true);
        }
    }

    pub(super) fn begin_call(
        &mut self,
        caller: Caller,
        node: u64,
        call: NodeCall,
        timeout_ms: Option<u32>,
    ) {
        let request = self.request(call, timeout_ms);
        self.open_call(caller, node, request, CallStep::FindHost { query: None });
    }

    fn request(&self, call: NodeCall, timeout_ms: Option<u32>) -> Request {
        // A leader hands over before it shuts down.
        let handover_ms = HANDOVER.ms(self.setup.settings.timeout_ms()) as u32;
        let usual_ms = match call {
            NodeCall::Stop | NodeCall::HandOver => CALL_TIMEOUT_MS.max(2 * handover_ms),
            _ => CALL_TIMEOUT_MS,
        };
        Request {
            call,
            timeout_ms: timeout_ms.unwrap_or(usual_ms),
            goal: Goal::Nothing,
        }
    }

    fn open_call(
        &mut self,
        caller: Caller,
        node: u64,
        request: Request,
        step: CallStep,
    ) -> Option<u64> {
        if let Err(error) = self.cluster.check_listed(node) {
            self.answer(caller, node, Err(error));
            return None;
        }
        // A call's own time begins after the change of the record, so that a node that is marked also gets the call.
        let timeout_ms = match step {
            CallStep::Mark => DEADLINE_MS,
            _ => request.timeout_ms,
        };
        self.open_for(caller, node, Step::Call(request, step), timeout_ms)
    }

    /// Another tab has sent a call to all tabs.
    pub(super) fn on_call(
        &mut self,
        id: CallId,
        node: u64,
        epoch: Option<u64>,
        call: NodeCall,
        timeout_ms: u32,
    ) {
        if call == NodeCall::HandOver {
            // That tab has a worker in the lock's queue, for as long as it is open.
            self.watch_tab(&id.0);
            self.query_locks();
        }
        if self.workers.contains_key(&node) {
            // Reply a little early. Otherwise the other tab would think that this one is frozen.
            let timeout_ms = timeout_ms - timeout_ms / 10;
            let offer = if epoch.is_some() || call == NodeCall::HandOver {
                Offer::Accepted
            } else {
                Offer::Unsent
            };
            let step = Step::Call(self.request(call, None), CallStep::Claim { epoch, offer });
            self.open_for(Caller::OtherTab(id), node, step, timeout_ms);
        }
    }

    /// Another tab offers to carry out this tab's call with this number.
    pub(super) fn on_offer(&mut self, tab: TabId, id: u64) {
        if let Some(open) = self.open.get_mut(&id)
            && let Step::Call(_, CallStep::Elsewhere { has_addressee, .. }) = &mut open.step
            && !std::mem::replace(has_addressee, true)
        {
            self.act(Action::Send(TabMessage::Accept { tab, id }));
        }
    }

    /// The caller has accepted this tab's offer.
    pub(super) fn on_accepted(&mut self, id: CallId) {
        let caller = Some(Caller::OtherTab(id));
        for open in self.open.values_mut().filter(|open| open.caller == caller) {
            if let Step::Call(_, CallStep::Claim { offer, .. }) = &mut open.step {
                *offer = Offer::Accepted;
            }
        }
    }

    /// A tab has answered a call, or its caller has withdrawn it. So no other tab may claim it.
    pub(super) fn on_result(&mut self, id: CallId, reply: Reply) {
        let is_ours = id.0 == self.id;
        let (number, caller) = (id.1, Some(Caller::OtherTab(id)));
        for open in self.open.values_mut() {
            let is_meant = match open.step {
                Step::Call(_, CallStep::Elsewhere { .. }) => is_ours && open.number == number,
                Step::Call(_, CallStep::Claim { .. }) => open.caller == caller,
                _ => false,
            };
            if is_meant {
                open.reply.get_or_insert_with(|| reply.clone());
            }
        }
    }
}

/// The steps.
impl Tab {
    pub(super) fn advance_call(
        &mut self,
        open: &mut Open,
        request: Request,
        step: CallStep,
    ) -> Progress {
        match (step, open.reply.take()) {
            (CallStep::Mark, Some(Ok(_))) => {
                self.set_timer(Timer::Deadline(open.number), request.timeout_ms);
                request.next(CallStep::FindHost { query: None })
            }
            (CallStep::Mark, Some(error)) => Progress::Done(error),
            (CallStep::FindHost { query }, _) => self.find_host(open, request, query),
            (CallStep::Claim { epoch, .. }, None) => self.claim(open, request, epoch),
            (CallStep::Claim { .. }, Some(_)) => self.leave_unanswered(open),
            (CallStep::Here | CallStep::Elsewhere { .. }, Some(reply)) => {
                self.conclude(open, request, reply)
            }
            (
                CallStep::Elsewhere {
                    sent,
                    has_addressee,
                },
                None,
            ) => self.await_other_host(open, request, sent, has_addressee),
            (CallStep::Release { query }, _) => {
                let is_held = !self.is_answered(query) || self.is_changing_hands(open.node);
                if is_held && !self.has_waited(open, RELEASE_MS) {
                    return Progress::Wait;
                }
                Progress::Done(OK)
            }
            (CallStep::Mark | CallStep::Here, None) => Progress::Wait,
        }
    }

    fn find_host(&mut self, open: &mut Open, request: Request, query: Option<u64>) -> Progress {
        let node = open.node;
        if self.kind == Kind::Simulation {
            return self.call_simulation(open, request);
        }
        let placement = self.placement_for_calls(node);
        match (placement, query) {
            // The worker that asked has got the node.
            (Placement::Here, _) if request.call == NodeCall::HandOver => {
                return Progress::Done(OK);
            }
            (Placement::Here, _) => return self.carry_out(open, request),
            // Another worker may turn out to have the node.
            (Placement::Starting, _) if !self.has_waited(open, STARTING_MS) => {
                return Progress::Wait;
            }
            (_, None) => {
                let query = Some(self.query_locks());
                open.step = Step::Call(request, CallStep::FindHost { query });
                return Progress::Wait;
            }
            (_, Some(query)) if !self.is_answered(query) => return Progress::Wait,
            _ => {}
        }
        let epoch = self.running_epoch(node);
        match placement {
            Placement::Starting if epoch.is_none() => self.call_starting_worker(open, request),
            // It is meant for whichever worker has the lock, and no query shows one that has only just taken it.
            _ if request.call == NodeCall::HandOver => self.send_call(open, request, None),
            _ if self.cluster.is_running(node) => {
                // A worker usually reports its epoch within moments.
                let is_unheard = self.kind == Kind::Tabs && epoch.is_none();
                if is_unheard && !self.has_waited(open, STARTING_MS) {
                    return Progress::Wait;
                }
                self.send_call(open, request, epoch)
            }
            Placement::AwaitingLock if request.call == NodeCall::Crash => self.crash(node, request),
            _ => self.conclude(open, request, Err(ApiError::not_running(node))),
        }
    }

    fn claim(&mut self, open: &mut Open, request: Request, epoch: Option<u64>) -> Progress {
        let node = open.node;
        match self.placement_for_calls(node) {
            // The call was meant for the worker that has ended.
            _ if epoch.is_none() && self.has_ended_since(node, open.number) => {
                self.leave_unanswered(open)
            }
            Placement::Here if epoch.is_none() || epoch == self.epoch_of_worker(node) => {
                self.once_accepted(open, request, Self::carry_out)
            }
            // Otherwise two tabs that wait for a node would pass it to each other.
            Placement::AwaitingLock if request.call == NodeCall::HandOver => {
                self.leave_unanswered(open)
            }
            Placement::Starting
                if epoch.or(self.running_epoch(node)).is_none()
                    && self.has_waited(open, STARTING_MS) =>
            {
                self.once_accepted(open, request, Self::call_starting_worker)
            }
            Placement::Starting | Placement::AwaitingLock => Progress::Wait,
            _ => self.leave_unanswered(open),
        }
    }

    /// Offers to carry out another tab's call, and does so when that tab has accepted.
    fn once_accepted(
        &mut self,
        open: &mut Open,
        request: Request,
        carry_out: fn(&mut Self, &mut Open, Request) -> Progress,
    ) -> Progress {
        if let Step::Call(_, CallStep::Claim { offer, .. }) = &mut open.step
            && *offer != Offer::Accepted
        {
            if std::mem::replace(offer, Offer::Sent) == Offer::Unsent
                && let Some(Caller::OtherTab((to, id))) = &open.caller
            {
                let (to, id) = (to.clone(), *id);
                self.act(Action::Send(TabMessage::Offer { to, id }));
            }
            return Progress::Wait;
        }
        carry_out(self, open, request)
    }

    /// A worker that has lost its lock answers no call, and another one may run the node already.
    fn placement_for_calls(&self, node: u64) -> Placement {
        match self.placement(node) {
            Placement::Here if self.has_lost_its_lock(node) => Placement::Elsewhere,
            placement => placement,
        }
    }

    fn leave_unanswered(&mut self, open: &mut Open) -> Progress {
        self.take_caller(open);
        Progress::Done(OK)
    }

    /// A worker takes calls only once it runs its node.
    fn call_starting_worker(&mut self, open: &mut Open, request: Request) -> Progress {
        match request.call {
            NodeCall::Crash => self.crash(open.node, request),
            NodeCall::Stop | NodeCall::HandOver => Progress::Wait,
            // It gets the links and settings once it runs.
            NodeCall::Sync => Progress::Done(OK),
            _ => Progress::Done(Err(ApiError::not_running(open.node))),
        }
    }

    /// A simulation knows best whether the node runs, and it can read the disk of one that doesn't.
    pub(super) fn call_simulation(&mut self, open: &mut Open, request: Request) -> Progress {
        self.set_timer(Timer::Deadline(open.number), request.timeout_ms);
        self.send_call(open, request, None)
    }

    fn send_call(&mut self, open: &mut Open, request: Request, epoch: Option<u64>) -> Progress {
        self.act(Action::Send(TabMessage::Call {
            id: open.number,
            node: open.node,
            epoch,
            call: request.call,
            timeout_ms: request.timeout_ms,
        }));
        request.next(CallStep::Elsewhere {
            sent: self.next_number(),
            has_addressee: epoch.is_some(),
        })
    }

    fn await_other_host(
        &mut self,
        open: &mut Open,
        request: Request,
        sent: u64,
        has_addressee: bool,
    ) -> Progress {
        let node = open.node;
        let has_ended = self.has_ended_since(node, sent);
        // The worker that hadn't reported yet was this tab's own.
        if !has_addressee && !has_ended && self.placement(node) == Placement::Here {
            self.withdraw(open);
            return request.next(CallStep::FindHost { query: None });
        }
        // If the call has ended the node, its reply is on the way.
        if !has_ended || !self.has_waited(open, LAST_REPLY_MS) {
            return Progress::Wait;
        }
        self.withdraw(open);
        if request.ends_node() {
            return Progress::Done(OK);
        }
        Progress::Done(Err(ApiError::ended(node)))
    }

    /// Tells the tabs whose workers are still starting that they must not claim this call.
    fn withdraw(&mut self, open: &Open) {
        let id = (self.id.clone(), open.number);
        self.answer(Caller::OtherTab(id), open.node, OK);
    }

    /// Carries out a call for a node that runs in this tab.
    fn carry_out(&mut self, open: &mut Open, request: Request) -> Progress {
        let (number, node, call) = (open.number, open.node, request.call);
        let Some(worker) = self.workers.get(&node).map(|worker| worker.id) else {
            return Progress::Done(Err(ApiError::not_running(node)));
        };
        let awaited = match call {
            NodeCall::Start => return Progress::Done(Err(ApiError::already_running(node))),
            NodeCall::Crash => return self.crash(node, request),
            NodeCall::HandOver if self.is_pinned(node) => {
                let sentence = format!("Node {node} runs in another tab that was opened for it.");
                return Progress::Done(Err(ApiError::new(Code::HostedElsewhere, sentence)));
            }
            NodeCall::ReadDisk(_) | NodeCall::ReadArchive(_) | NodeCall::ArchiveStatus { .. } => {
                self.act(Action::ReadDisk { number, node, call });
                return request.next(CallStep::Here);
            }
            NodeCall::Stop | NodeCall::HandOver => self.shut_down(node, call),
            NodeCall::Pause { .. } => self.call_worker(node, WorkerCall::Pause),
            NodeCall::Resume => self.call_worker(node, WorkerCall::Resume),
            NodeCall::Sync => self.call_worker(node, self.setup.update()),
            NodeCall::Do(command) => self.call_worker(node, WorkerCall::Command(command)),
        };
        if let NodeCall::Pause { ms: Some(ms) } = call {
            self.set_timer(Timer::Resume(node), ms.clamp(0.0, PAUSE_MAX_MS) as u32);
        }
        open.awaits = Some((worker, awaited));
        request.next(CallStep::Here)
    }

    fn crash(&mut self, node: u64, request: Request) -> Progress {
        self.end_worker(node, Ending::Crashed, None);
        self.report(node, Occurrence::Crashed, self.now.unix_ms);
        self.await_release(request)
    }

    fn await_release(&mut self, request: Request) -> Progress {
        let query = self.query_locks();
        request.next(CallStep::Release { query })
    }

    fn conclude(&mut self, open: &mut Open, request: Request, reply: Reply) -> Progress {
        let code = reply.as_ref().err().map(|error| error.code);
        let (is_down, is_refused) = (
            code == Some(Code::NotRunning),
            code == Some(Code::Unsupported),
        );
        match request.goal {
            Goal::Start(reason) => self.after_start(open, reason, reply),
            // Something else has ended it meanwhile, and the record keeps it stopped.
            Goal::Stop { was_running: true } if is_down => self.await_release(request),
            // The host has refused, as a simulated puzzle does.
            Goal::Stop { .. } if is_refused => {
                let number = self.next_number();
                self.mark_stopped(number, open.node, false);
                Progress::Done(reply)
            }
            _ if request.ends_node() && reply.is_ok() => self.await_release(request),
            _ => Progress::Done(reply),
        }
    }

    /// Returns the answer to a call that has reached its deadline.
    pub(super) fn give_up_call(
        &mut self,
        open: &mut Open,
        request: Request,
        step: CallStep,
    ) -> Reply {
        let node = open.node;
        let mut error = ApiError::late(node);
        match step {
            CallStep::Release { .. } => return OK,
            // Another tab may have the node, and answer.
            CallStep::Claim { .. } => _ = self.take_caller(open),
            CallStep::Elsewhere { .. } => {
                self.withdraw(open);
                error.message = format!(
                    "The tab that hosts node {node} does not answer. It may still carry out the request."
                );
            }
            CallStep::Mark | CallStep::FindHost { .. } | CallStep::Here => {}
        }
        if request.call == NodeCall::Stop {
            error.message += " If the node shuts down later, it stays stopped.";
        }
        Err(error)
    }
}
