//! Keeps a spare worker, and makes it the host of a node whose host has died.

use super::hosting::{Heard, Hosting};
use super::spare::Spare;
use super::spawn;
use model::protocol::{Assignment, Order};

impl Hosting {
    pub fn has_spare(&self) -> bool {
        self.spare.borrow().is_some()
    }

    /// Keeps a worker ready to revive these nodes.
    pub fn keep_spare(&self, orders: Vec<Order>) {
        if self.ended.get() {
            return;
        }
        let me = self.clone();
        match spawn() {
            Ok(worker) => {
                let on_took = move |id| (me.listener)(Heard::Took(id));
                *self.spare.borrow_mut() = Some(Spare::keep(worker, orders, on_took));
            }
            // Then a revival starts its own worker.
            Err(error) => {
                web_sys::console::warn_2(&"tabraft: could not start a spare worker:".into(), &error)
            }
        }
    }

    /// Replaces the list of nodes that the spare worker should revive, if there is one.
    pub fn stand(&self, orders: Vec<Order>) {
        if let Some(spare) = &*self.spare.borrow() {
            spare.stand(orders);
        }
    }

    /// Whether the spare worker revives this node if its host dies.
    pub fn stands_for(&self, id: u64) -> bool {
        let spare = self.spare.borrow();
        spare.as_ref().is_some_and(|spare| spare.stands_for(id))
    }

    pub fn dismiss_spare(&self) {
        self.spare.take().into_iter().for_each(Spare::dismiss);
    }

    /// Makes the spare worker the host of this node, which it has taken over and is starting.
    pub fn adopt(&self, assignment: Assignment) {
        let id = assignment.node;
        let Some(spare) = self.spare.take() else {
            return;
        };
        self.install(spare.release(), assignment, false);
        if let Some(hosted) = self.hosted.borrow_mut().get_mut(&id) {
            // It started with the links and settings that it had received before.
            hosted.outdated = true;
        }
    }
}
