//! A worker that is kept ready to revive whichever node dies first. Its program is loaded and compiled,
//! the databases are open and have been read, and it notices a death without this page. So a revival takes
//! only as long as reading what was written last.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::spawn_local;
use web_sys::{ErrorEvent, MessageEvent, Worker};

use super::post;
use model::protocol::{BUILD, FromWorker, Order, ToWorker};

pub struct Spare {
    worker: Worker,
    orders: Rc<Orders>,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_error: Closure<dyn FnMut(ErrorEvent)>,
}

/// The nodes that it should revive.
struct Orders {
    all: RefCell<Vec<Order>>,
    /// Whether the worker knows its orders. `None` until it has reported that it is ready.
    told: Cell<Option<bool>>,
}

impl Orders {
    fn tell(&self, worker: &Worker) {
        let orders = ToWorker::Stand(self.all.borrow().clone());
        self.told.set(Some(post(worker, &orders).is_ok()));
    }
}

impl Spare {
    /// Keeps a worker that has just been started. `on_took` is called with the node that it has taken
    /// over. Then the worker must be [released](Spare::release) or dismissed.
    pub fn keep(worker: Worker, orders: Vec<Order>, on_took: impl Fn(u64) + 'static) -> Self {
        let orders = Rc::new(Orders {
            all: RefCell::new(orders),
            told: Cell::new(None),
        });
        let on_message = Closure::<dyn FnMut(MessageEvent)>::new({
            let (orders, worker) = (orders.clone(), worker.clone());
            move |event: MessageEvent| match serde_wasm_bindgen::from_value(event.data()) {
                Ok(FromWorker::Ready { build }) if build == BUILD => orders.tell(&worker),
                Ok(FromWorker::Took { node }) => on_took(node),
                // A worker from another build can't work with this page, and is never used.
                _ => orders.told.set(Some(false)),
            }
        });
        // Its program couldn't be loaded, so it will never send anything.
        let on_error = Closure::<dyn FnMut(ErrorEvent)>::new({
            let orders = orders.clone();
            move |_: ErrorEvent| orders.told.set(Some(false))
        });
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        Self {
            worker,
            orders,
            _on_message: on_message,
            _on_error: on_error,
        }
    }

    /// Replaces the list of nodes that it should revive.
    pub fn stand(&self, orders: Vec<Order>) {
        if *self.orders.all.borrow() != orders {
            self.orders.all.replace(orders);
            if self.orders.told.get() == Some(true) {
                self.orders.tell(&self.worker);
            }
        }
    }

    /// Whether it revives this node if its host dies.
    pub fn stands_for(&self, id: u64) -> bool {
        let orders = self.orders.all.borrow();
        self.orders.told.get() == Some(true) && orders.iter().any(|it| it.assignment.node == id)
    }

    /// Returns the worker, for the caller to continue with.
    pub fn release(self) -> Worker {
        let worker = self.worker.clone();
        self.let_go();
        worker
    }

    pub fn dismiss(self) {
        self.worker.terminate();
        self.let_go();
    }

    /// Drops itself one turn later, because one of its own callbacks may be running.
    fn let_go(self) {
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        spawn_local(async move { drop(self) });
    }
}
