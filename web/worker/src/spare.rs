//! A worker that stands by. It reads in advance what other hosts write. When one of them dies, it becomes the
//! node's next host without waiting for its page, which may be busy. If the page doesn't want that, it
//! ends the worker, which is just another crash.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use super::hosting::{self, Took};
use browser::lock::{self, Held, Mode};
use model::protocol::messages::{Assignment, Order};
use model::protocol::names;
use storage::disk::DiskReader;

/// How often to read what the hosts have written, in milliseconds. When one of them dies, at most this much
/// is left to read.
const READ_AHEAD_MS: u32 = 250;
/// How often to request the lock of a node whose host has died. The browser releases a dead worker's locks
/// one after the other.
const LOCK_TRIES: usize = 3;
const LOCK_TRY_MS: u32 = 2;

/// Stands by until it has taken a node or is told to host one.
#[derive(Clone)]
pub struct Spare {
    standby: Rc<RefCell<Option<Standby>>>,
    take: Rc<dyn Fn(Took)>,
}

#[derive(Default)]
struct Standby {
    orders: BTreeMap<u64, Order>,
    /// The nodes whose hosts' deaths it is waiting for.
    awaited: BTreeSet<u64>,
    readers: BTreeMap<u64, Rc<DiskReader>>,
    reads_ahead: bool,
}

impl Spare {
    /// Creates a spare that calls `take` once, with the node that it has taken.
    pub fn new(take: impl Fn(Took) + 'static) -> Self {
        Self {
            standby: Rc::new(RefCell::new(Some(Standby::default()))),
            take: Rc::new(take),
        }
    }

    /// Replaces the list of nodes for which it stands by.
    pub fn stand_by(&self, orders: Vec<Order>) {
        let mut standby = self.standby.borrow_mut();
        // It has already taken a node, and the page didn't know yet.
        let Some(standby) = &mut *standby else { return };
        standby.orders = orders
            .into_iter()
            .map(|it| (it.assignment.node, it))
            .collect();
        let orders = &standby.orders;
        let is_read = |node: &u64| orders.get(node).is_some_and(|it| it.read_ahead);
        standby.readers.retain(|node, _| is_read(node));
        self.watch(standby);
        if !std::mem::replace(&mut standby.reads_ahead, true) {
            let me = self.clone();
            spawn_local(async move { me.read_ahead().await });
        }
    }

    /// Stops standing by.
    pub fn leave(&self) {
        drop(self.standby.take());
    }

    /// Waits for the deaths of all hosts that it may have to replace.
    fn watch(&self, standby: &mut Standby) {
        for (node, order) in &standby.orders {
            if standby.awaited.insert(*node) {
                let (me, node) = (self.clone(), *node);
                let name = names::alive_lock_for_pages(&order.assignment.cluster, node);
                spawn_local(async move { me.await_death(node, &name).await });
            }
        }
    }

    async fn await_death(&self, node: u64, lock: &str) {
        match lock::acquire(lock, Mode::Shared).await {
            Ok(shared) => drop(shared),
            Err(error) => warn(&error),
        }
        self.try_to_take(node).await;
        if let Some(standby) = &mut *self.standby.borrow_mut() {
            standby.awaited.remove(&node);
        }
    }

    async fn try_to_take(&self, node: u64) {
        let mut tries = LOCK_TRIES;
        while let Some(assignment) = self.order(node) {
            match hosting::lock_if_free(&assignment).await {
                Ok(Some(lock)) => return self.take(node, lock),
                Ok(None) => {}
                Err(error) => return warn(&error),
            }
            tries -= 1;
            // Another host has taken over. `read_ahead` will soon watch that one.
            if tries == 0 {
                return;
            }
            TimeoutFuture::new(LOCK_TRY_MS).await;
        }
    }

    fn order(&self, node: u64) -> Option<Assignment> {
        let standby = self.standby.borrow();
        let order = standby.as_ref()?.orders.get(&node)?;
        Some(order.assignment.clone())
    }

    /// Hosts a node, unless it already hosts another or no longer should host this one. In those cases the
    /// lock is released.
    fn take(&self, node: u64, lock: Held) {
        let ordered = self.order(node).is_some();
        let Some(mut standby) = self.standby.borrow_mut().take_if(|_| ordered) else {
            return;
        };
        if let Some(order) = standby.orders.remove(&node) {
            (self.take)(Took {
                assignment: order.assignment,
                lock,
                reader: standby.readers.remove(&node),
            });
        }
    }

    /// Keeps reading what the hosts write, for as long as it stands by.
    async fn read_ahead(&self) {
        loop {
            let orders: Vec<Assignment> = match &mut *self.standby.borrow_mut() {
                Some(standby) => {
                    self.watch(standby);
                    let read = standby.orders.values().filter(|it| it.read_ahead);
                    read.map(|it| it.assignment.clone()).collect()
                }
                None => return,
            };
            for order in orders {
                // Skip an invalid identity here. The host will report it.
                if let Ok(identity) = u64::from_str_radix(&order.identity, 16)
                    && let Some(reader) = self.reader(&order).await
                    // Not fatal: the database is read again when needed, and an error is reported then.
                    && let Err(error) = reader.read_ahead(identity).await
                {
                    warn(&error);
                }
            }
            TimeoutFuture::new(READ_AHEAD_MS).await;
        }
    }

    /// Returns a node's database, and opens it if necessary.
    async fn reader(&self, order: &Assignment) -> Option<Rc<DiskReader>> {
        if let Some(reader) = self.standby.borrow().as_ref()?.readers.get(&order.node) {
            return Some(reader.clone());
        }
        match DiskReader::open(&order.cluster, order.node).await {
            Ok(opened) => {
                let reader = Rc::new(opened?);
                let mut standby = self.standby.borrow_mut();
                let standby = standby.as_mut()?;
                standby.orders.get(&order.node)?;
                standby.readers.insert(order.node, reader.clone());
                Some(reader)
            }
            // Not fatal: the database is opened again when needed, and an error is reported then.
            Err(error) => {
                warn(&error);
                None
            }
        }
    }
}

fn warn(error: &impl ToString) {
    web_sys::console::warn_1(&format!("tabraft: {}", error.to_string()).into());
}
