//! A worker that is kept ready to revive whichever node dies first. Its program is compiled, the
//! databases are open and have been read, and it notices a death without this page. So a revival
//! takes only as long as reading what was written last.

use super::connection::Connection;
use super::{WorkerEvent, Workers};
use model::protocol::{Assignment, FromWorker, Order, ToWorker};

pub(super) struct Spare {
    connection: Connection,
    /// The nodes that it should revive.
    orders: Vec<Order>,
    /// Whether it is ready and has got them. If it has failed, it is never used.
    stands_by: bool,
}

impl Spare {
    fn send_orders(&mut self) {
        self.stands_by = self
            .connection
            .send(&ToWorker::StandBy(self.orders.clone()))
            .is_ok();
    }
}

impl Workers {
    /// The nodes that the spare worker revives if their host dies. `None` if there is no spare.
    pub fn spare_nodes(&self) -> Option<Vec<u64>> {
        let spare = self.spare.borrow();
        let orders = spare.as_ref()?.orders.iter();
        let nodes = orders.map(|order| order.assignment.node);
        Some(
            nodes
                .filter(|_| spare.as_ref().is_some_and(|spare| spare.stands_by))
                .collect(),
        )
    }

    /// Gives the spare worker new orders, and starts it if there is none.
    #[inline(never)]
    pub fn keep_spare(&'static self, orders: Vec<Order>) {
        match &mut *self.spare.borrow_mut() {
            Some(spare) if spare.orders == orders => {}
            Some(spare) => {
                spare.orders = orders;
                if spare.stands_by {
                    spare.send_orders();
                }
            }
            None if self.is_closed.get() => {}
            // If this fails, a revival starts its own worker and reports the error.
            none => {
                *none = Connection::spawn().ok().map(|mut connection| {
                    connection.listen(|message| self.on_spare_message(message));
                    Spare {
                        connection,
                        orders,
                        stands_by: false,
                    }
                });
            }
        }
    }

    fn on_spare_message(&self, message: FromWorker) {
        if let FromWorker::Took(id) = message {
            return self.emit(id, WorkerEvent::SpareTook);
        }
        if let Some(spare) = &mut *self.spare.borrow_mut() {
            match message {
                FromWorker::Ready { .. } => spare.send_orders(),
                _ => spare.stands_by = false,
            }
        }
    }

    pub fn end_spare(&self) {
        self.spare.take();
    }

    /// Makes the spare worker the host of the node that it has taken.
    pub fn adopt_spare(&'static self, assignment: Assignment) {
        if let Some(spare) = self.spare.take() {
            self.insert(spare.connection, assignment, false);
        }
    }
}
