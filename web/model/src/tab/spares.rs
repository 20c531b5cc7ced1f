//! Carries out what [`Revival`] decides, and keeps its spare workers.
//!
//! A spare worker has compiled its program and read the databases, and it notices a death without this page. So a revival
//! takes only as long as reading what was written last.

use super::starts::Reason;
use super::workers::Phase;
use super::{Action, Kind, Tab, Timer, WorkerId};
use crate::cluster::revival::{self, Context, Input, Output, Revival, SPARES_MAX, Slot};
use crate::protocol::messages::{FromWorker, Order, ToWorker, WorkerCall};

#[derive(Default)]
pub(super) struct Spares {
    revival: Revival,
    slots: [Option<Spare>; SPARES_MAX],
    /// When [`Timer::Revival`] was last set to expire.
    due_ms: Option<f64>,
}

struct Spare {
    id: WorkerId,
    /// The nodes that it should revive.
    orders: Vec<Order>,
    phase: SparePhase,
}

#[derive(PartialEq)]
enum SparePhase {
    /// It gets its orders when it is ready, which is sooner than a new worker would be.
    Loading,
    StandingBy,
    /// It is never used. A revival then starts its own worker, and reports the error.
    Failed,
}

impl Spare {
    fn nodes(&self) -> Vec<u64> {
        let orders = self.orders.iter();
        let orders = orders.filter(|_| self.phase != SparePhase::Failed);
        orders.map(|order| order.assignment.node).collect()
    }

    fn post_orders(&self) -> Action {
        Action::Post(self.id, ToWorker::StandBy(self.orders.clone()))
    }
}

impl Tab {
    /// Returns whether a node that has failed will be restarted.
    pub(super) fn revive(&mut self, input: Input) -> bool {
        if self.is_closed || self.kind == Kind::Simulation {
            return false;
        }
        // The timer starts a query. If the node is still down after that, it needs a new timer.
        self.spares.due_ms.take_if(|_| input == Input::LocksQueried);
        let outputs = self.ask_revival(|revival, context| revival.handle(context, input));
        let will_restart = matches!(outputs[..], [Output::WillRestart(_)]);
        for output in outputs {
            self.follow_revival(output);
        }
        let due_ms = self.ask_revival(|revival, context| revival.due_ms(context));
        if std::mem::replace(&mut self.spares.due_ms, due_ms) != due_ms
            && let Some(due_ms) = due_ms
        {
            let after_ms = (due_ms - self.now.ticking_ms).ceil() as u32;
            self.set_timer(Timer::Revival, after_ms);
        }
        will_restart
    }

    fn ask_revival<T>(&mut self, ask: impl FnOnce(&mut Revival, &Context) -> T) -> T {
        let workers = self.workers.iter().map(|(node, worker)| revival::Worker {
            node: *node,
            runs: matches!(worker.phase, Phase::Running { .. }),
            pinned: self.is_pinned(*node),
        });
        let slots = self.spares.slots.each_ref();
        let context = Context {
            now_ms: self.now.ticking_ms,
            cluster: &self.cluster,
            settings: &self.setup.settings,
            workers: &Vec::from_iter(workers),
            spares: &slots.map(|spare| spare.as_ref().map(Spare::nodes)),
            disks: self.setup.disks.as_deref(),
        };
        ask(&mut self.spares.revival, &context)
    }

    fn follow_revival(&mut self, output: Output) {
        match output {
            Output::Start(node) => self.start_by_itself(node, Reason::Revival),
            Output::SetSpareTimer { ms } => self.set_timer(Timer::Spare, ms),
            Output::KeepSpare(slot, nodes) => self.keep_spare(slot, nodes),
            Output::EndSpare(slot) => self.end_spare(slot),
            Output::AdoptSpare(slot, node) => {
                if let Some(spare) = self.spares.slots[slot].take() {
                    self.add_worker(node, spare.id, false);
                    self.await_start(node, Reason::Revival);
                }
            }
            Output::Campaign(node) => self.call_if_running(node, WorkerCall::Campaign),
            Output::Report(node, what) => {
                let at_ms = match self.workers.get(&node).map(|worker| worker.phase) {
                    Some(Phase::Running { since_ms, .. }) => since_ms,
                    _ => self.now.unix_ms,
                };
                self.report(node, what, at_ms);
            }
            Output::NotStarted(node, error) => self.show_start_error(node, &error),
            Output::WillRestart(_) => {}
        }
    }

    /// Gives a spare worker new orders, and starts it if there is none.
    fn keep_spare(&mut self, slot: Slot, nodes: Vec<u64>) {
        // This tab's own nodes are more likely to move than to die. So they are read ahead only if writes would wait for
        // their recovery.
        let is_pair = self.cluster.voters().len() == 2;
        let order = |node| {
            Some(Order {
                assignment: self.assignment(node).ok()?,
                read_ahead: is_pair || !self.workers.contains_key(&node),
            })
        };
        let orders = Vec::from_iter(nodes.into_iter().filter_map(order));
        match &mut self.spares.slots[slot] {
            Some(spare) if spare.orders == orders => {}
            Some(spare) => {
                spare.orders = orders;
                if spare.phase == SparePhase::StandingBy {
                    self.actions.push(spare.post_orders());
                }
            }
            None => {
                let (id, phase) = (self.next_number(), SparePhase::Loading);
                self.spares.slots[slot] = Some(Spare { id, orders, phase });
                self.act(Action::Spawn(id));
            }
        }
    }

    /// A worker that was terminated may still have sent something, which is ignored.
    pub(super) fn on_spare(&mut self, id: WorkerId, message: FromWorker) {
        let slots = self.spares.slots.iter_mut().enumerate();
        let mut spares = slots.filter_map(|(slot, spare)| Some((slot, spare.as_mut()?)));
        let Some((slot, spare)) = spares.find(|(_, spare)| spare.id == id) else {
            return;
        };
        match message {
            FromWorker::Ready { .. } => {
                spare.phase = SparePhase::StandingBy;
                self.actions.push(spare.post_orders());
            }
            FromWorker::Took(node) => _ = self.revive(Input::SpareTook(slot, node)),
            _ => spare.phase = SparePhase::Failed,
        }
        self.has_changed = true;
    }

    fn end_spare(&mut self, slot: Slot) {
        if let Some(spare) = self.spares.slots[slot].take() {
            self.act(Action::Terminate(spare.id));
        }
    }

    pub(super) fn end_spares(&mut self) {
        (0..SPARES_MAX).for_each(|slot| self.end_spare(slot));
    }
}
