//! Workers that are kept ready to revive nodes. Their program is compiled, the databases are open
//! and have been read, and they notice a death without this page. So a revival takes only as long
//! as reading what was written last.

use super::connection::Connection;
use super::{WorkerEvent, Workers};
use model::cluster::revival::{Slot, Spares};
use model::protocol::messages::{Assignment, FromWorker, Order, ToWorker};

pub(super) struct Spare {
    connection: Connection,
    /// The nodes that it should revive.
    orders: Vec<Order>,
    state: State,
}

#[derive(PartialEq)]
enum State {
    /// It gets its orders when it is ready, which is sooner than a new worker would be.
    Starting,
    StandingBy,
    /// It is never used.
    Failed,
}

impl Spare {
    fn send_orders(&mut self) {
        let orders = ToWorker::StandBy(self.orders.clone());
        self.state = match self.connection.send(&orders) {
            Ok(()) => State::StandingBy,
            Err(_) => State::Failed,
        };
    }

    fn nodes(&self) -> Vec<u64> {
        let orders = self.orders.iter().filter(|_| self.state != State::Failed);
        orders.map(|order| order.assignment.node).collect()
    }
}

impl Workers {
    pub fn spare_nodes(&self) -> Spares {
        let slots = self.spares.each_ref();
        slots.map(|spare| spare.borrow().as_ref().map(Spare::nodes))
    }

    /// Gives a spare worker new orders, and starts it if there is none.
    pub fn keep_spare(&'static self, slot: Slot, orders: Vec<Order>) {
        match &mut *self.spares[slot].borrow_mut() {
            Some(spare) if spare.orders == orders => {}
            Some(spare) => {
                spare.orders = orders;
                if spare.state == State::StandingBy {
                    spare.send_orders();
                }
            }
            None if self.is_closed.get() => {}
            // If this fails, a revival starts its own worker and reports the error.
            none => {
                *none = Connection::spawn().ok().map(|mut connection| {
                    connection.listen(move |message, _| self.on_spare_message(slot, message));
                    Spare {
                        connection,
                        orders,
                        state: State::Starting,
                    }
                });
            }
        }
    }

    fn on_spare_message(&self, slot: Slot, message: FromWorker) {
        if let FromWorker::Took(id) = message {
            return self.emit(id, WorkerEvent::SpareTook(slot));
        }
        if let Some(spare) = &mut *self.spares[slot].borrow_mut() {
            match message {
                FromWorker::Ready { .. } => spare.send_orders(),
                _ => spare.state = State::Failed,
            }
        }
    }

    pub fn end_spare(&self, slot: Slot) {
        self.spares[slot].take();
    }

    /// Makes a spare worker the host of the node that it has taken.
    pub fn adopt_spare(&'static self, slot: Slot, assignment: Assignment) {
        if let Some(spare) = self.spares[slot].take() {
            self.insert(spare.connection, assignment, false);
        }
    }
}
