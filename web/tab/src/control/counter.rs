//! *Keep writing*: takes the steps of the [`Ledger`] once a second, and tells all tabs of its changes.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use bytes::Bytes;
use tabraft::check::journal::hash;
use tabraft::client::Input;

use wasm_bindgen_futures::spawn_local;

use super::fast_writer::FastWriter;
use super::peers::Peers;
use super::store::NodeStore;
use super::timer::Timer;
use crate::data::Data;
use crate::data::store::Store;
use crate::error::browser_error;
use model::label;

use browser::clock::wall_ms;
use model::api::notice::Cause;
use model::experiments::ledger::{Checked, Ledger, Step, TICK_MS};
use model::experiments::write_rate::WriteRate;
use model::protocol::messages::TabMessage;
use model::protocol::names::TabId;
use model::tab::Finding;
use model::{ApiError, CallOptions, ClusterAction, Update};
use storage::registry::RegistryError;

pub struct Counter {
    peers: &'static Peers,
    data: Cell<Option<&'static Data>>,
    ledger: RefCell<Ledger>,
    database: storage::ledger::Writer,
    /// Only exists while the counter is on.
    timer: RefCell<Option<Timer>>,
    is_ticking: Cell<bool>,
    is_writing: Cell<bool>,
    fast_writer: FastWriter,
}

impl Counter {
    pub(super) fn new(peers: &'static Peers) -> Self {
        Self {
            peers,
            data: Cell::default(),
            ledger: RefCell::default(),
            database: Default::default(),
            timer: RefCell::default(),
            is_ticking: Cell::default(),
            is_writing: Cell::default(),
            fast_writer: FastWriter::new(peers.page.writes),
        }
    }

    /// Reads the ledger, and goes on counting if it is on.
    pub(crate) async fn join(&'static self, data: &'static Data) {
        self.data.set(Some(data));
        data.before_write(Box::new(move |key| {
            let key = self.ledger.borrow().uses(key).then(|| key.to_owned())?;
            Some(Box::pin(async move {
                self.change(&|ledger| ledger.leave_key(&key)).await
            }))
        }));
        // A failover can be shorter than the second between two writes, so one begins with each fault.
        self.peers.page.updates.subscribe(Rc::new(|update| {
            use model::recording::event::EventCode::{Crashed, Disk, Links, Paused, TabClosed};
            if let Update::TabEnded(tab) = update
                && self.is_on()
                && self.ledger.borrow().writer() == tab
            {
                spawn_local(self.take_over(tab.clone()));
            }
            let Update::Event(event) = update else { return };
            let is_fault = matches!(
                event.code,
                Some(Crashed | TabClosed | Paused | Links | Disk)
            );
            if is_fault && self.ledger.borrow().is_on && !self.is_writing.get() {
                spawn_local(self.tick());
            }
        }));
        match storage::ledger::read(&self.peers.page.name).await {
            Ok(ledger) => self.on_ledger(ledger),
            Err(error) => self.report(Err(error.into())),
        }
    }

    pub fn ledger(&self) -> Ledger {
        self.ledger.borrow().clone()
    }

    pub fn is_on(&self) -> bool {
        self.ledger.borrow().is_on
    }

    /// The rate while it is on, and otherwise the one that it had last.
    pub fn rate(&self) -> WriteRate {
        self.ledger.borrow().rate
    }

    /// The action that switches it on at that rate, or off.
    pub fn switching(&self, is_on: bool) -> ClusterAction {
        ClusterAction::KeepWriting(is_on.then(|| self.rate()))
    }

    /// Switches it on or off for all tabs.
    pub(super) async fn switch(&'static self, rate: Option<WriteRate>) -> Result<(), ApiError> {
        self.change(&|ledger| ledger.switch(rate)).await?;
        spawn_local(self.tick());
        Ok(())
    }

    /// Reads the counter, and checks the writes that were acknowledged before. `None` if the cluster doesn't answer.
    pub(crate) async fn check(&self) -> Option<Checked> {
        let (ledger, store) = (self.ledger(), NodeStore(self.peers));
        let value = store.get(&ledger.key(), CallOptions::default()).await;
        let found_before = Checked {
            writes: ledger.saved,
            lost: ledger.lost,
        };
        let checked = value.ok().and_then(|value| ledger.check(value.as_deref()));
        checked.or((ledger.lost > 0).then_some(found_before))
    }

    /// The tab that writes the counter also makes the faster writes, so they go on when another tab takes over.
    fn follow_rate(&'static self) {
        let is_writer = self
            .peers
            .connection()
            .is_some_and(|it| it.tabs.tab == *self.ledger.borrow().writer());
        match self.data.get() {
            Some(data) if is_writer && self.is_on() && self.rate() == WriteRate::Fast => {
                // A held write would count as the cluster's downtime.
                let started = self
                    .fast_writer
                    .start(data, || self.peers.held_writes.is_on());
                if started.is_err() {
                    self.report(started);
                }
            }
            _ => self.fast_writer.stop(),
        }
    }

    async fn change(&'static self, change: &dyn Fn(&mut Ledger)) -> Result<(), ApiError> {
        let identity = self.peers.connected().await?.identity;
        let known = self.ledger();
        let revise = |ledger: &mut Ledger| ledger.revise(&known, change);
        let ledger = self
            .database
            .change(&self.peers.page.name, identity, &revise)
            .await?;
        self.peers.send(TabMessage::Ledger(ledger.clone()));
        self.on_ledger(ledger);
        Ok(())
    }

    /// Stores the ledger for the cluster that continues after a lost majority, with some data or with none.
    pub(super) async fn carry_over(
        &self,
        identity: u64,
        has_data: bool,
    ) -> Result<(), RegistryError> {
        let known = self.ledger();
        let revise = |ledger: &mut Ledger| {
            ledger.revise(&known, |ledger| {
                if !has_data {
                    ledger.lose_all()
                }
            })
        };
        storage::ledger::change(&self.peers.page.name, identity, &revise)
            .await
            .map(drop)
    }

    pub(super) fn on_ledger(&'static self, ledger: Ledger) {
        if ledger.revision <= self.ledger.borrow().revision {
            return;
        }
        if ledger.is_on && !ledger.writer().is_empty() {
            self.peers.learn(Finding::Tab(ledger.writer().clone()));
        }
        if !ledger.is_on {
            self.database.close();
            self.timer.take();
            // No later tick would take an earlier failure's notice away.
            self.report(Ok(()));
        } else if self.timer.borrow().is_none() {
            let timer = Timer::start(TICK_MS, |_| spawn_local(self.tick()))
                .map_err(browser_error("Its timer did not start"));
            self.report(timer.map(|timer| *self.timer.borrow_mut() = Some(timer)));
        }
        // No tab's history has the counter's writes. The ledger checks them.
        if let Some(checker) = self.data.get().and_then(Data::checker) {
            checker.others_write([hash(&ledger.key())]);
        }
        let known = self.ledger();
        if known.revision > 0 && ledger.saved == known.saved + 1 {
            self.peers.page.updates.publish(Update::Done {
                write: true,
                latency_ms: ledger.latency_ms,
            });
        }
        self.ledger.replace(ledger);
        self.follow_rate();
        self.peers.page.updates.publish(Update::Ledger);
    }

    async fn take_over(&'static self, ended: TabId) {
        if let Ok(connection) = self.peers.connected().await {
            self.report(
                self.change(&|ledger| ledger.take_over(&ended, &connection.tabs.tab))
                    .await,
            );
            self.tick().await;
        }
    }

    async fn tick(&'static self) {
        let Ok(connection) = self.peers.connected().await else {
            return;
        };
        // The ledger would count a held write as the cluster's downtime.
        if self.peers.held_writes.is_on() {
            return;
        }
        if self.ledger.borrow().is_stalled(wall_ms()) {
            self.peers.page.updates.publish(Update::Ledger);
        }
        let (tab, requests) = (&connection.tabs.tab, connection.requests);
        if !self.ledger.borrow().is_due(tab, wall_ms()) || self.is_ticking.replace(true) {
            return;
        }
        // In a hidden page, the timers of the client and of the reports stall.
        requests.handle(Input::Tick);
        self.peers.page.writes.report();
        let tick = |ledger: &mut Ledger| {
            ledger.tick(tab, wall_ms());
            if self.is_writing.get() {
                ledger.node = requests.asked_node();
            }
        };
        self.report(self.change(&tick).await);
        self.is_ticking.set(false);
        if self.is_writing.replace(true) {
            return;
        }
        // After an error, the next tick tries again.
        while let Some(step) = self.ledger().step_for(tab)
            && let sent_ms = wall_ms()
            && let Ok(value) = self.perform(&step).await
        {
            let (node, now_ms) = (requests.asked_node(), wall_ms());
            let record = |ledger: &mut Ledger| {
                ledger.latency_ms = (now_ms - sent_ms).max(0.0);
                ledger.on_value(&step, value.as_deref());
                ledger.node = node;
            };
            if self.change(&record).await.is_err() {
                break;
            }
        }
        self.is_writing.set(false);
    }

    /// Returns the key's value after the step.
    async fn perform(&self, step: &Step) -> Result<Option<Bytes>, ApiError> {
        let store = NodeStore(self.peers);
        let (bytes, options) = (
            |number: u64| Bytes::from(number.to_string()),
            CallOptions::default(),
        );
        if let Some((expected, next)) = step.swap
            && let swap = store.cas(&step.key, expected.map(bytes), bytes(next), options)
            && self.peers.page.writes.timed(options, swap).await?.effect
        {
            return Ok(Some(bytes(next)));
        }
        store.get(&step.key, options).await
    }

    fn report(&self, result: Result<(), ApiError>) {
        let page = self.peers.page;
        match result {
            Err(error) if !page.is_closed() => page.notices.add(
                Cause::Counter,
                &format!("“{}” can't go on. {}", label!(keep_writing), error.message),
            ),
            _ => page.notices.remove_cause(Cause::Counter),
        }
    }
}
