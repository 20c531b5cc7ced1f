//! The linearizability checker: records what this tab's clients did, and checks it while the page runs.
//!
//! Every put, delete, compare-and-swap and linearizable get of this tab is recorded in a [`Journal`]. The
//! journal is checked in the background, some operations at a time.
//!
//! Keys that other tabs write are left out, because this tab knows only its own part of their history
//! ([`announcing`](super::announcing)).
//!
//! Times are in microseconds since the Unix epoch, from a clock that never goes back. Browsers round it down
//! (Chromium to 0.1 ms, Firefox to 1 ms). This keeps the order within a tab: if two times differ, the smaller
//! one was earlier. Between tabs, clocks differ by this rounding, and by any change to the wall clock since
//! each tab was opened. Each tab measures its distance from `Date.now()`, which all tabs share:
//! [`Judging::clock_error_ms`]. To check histories of several tabs together soundly, move every invocation
//! back and every return forward by that amount.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo_timers::callback::Interval;
use gloo_timers::future::TimeoutFuture;
use tabraft::check::journal::{Journal, OPERATIONS_MAX, SETTLED_US, Standing};
use tabraft::check::linear::{Call, Operation, Position, Return};
use tabraft::kv::Op;
use wasm_bindgen::JsValue;

use super::announcing::Announcing;
use crate::deadline::Deadline;
use browser::clock;
use model::{ApiError, Code};

/// How often to look for new operations, in milliseconds.
const EVERY_MS: u32 = 2_000;
/// Operations to check before pausing.
const SLICE_OPERATIONS: usize = 2_000;
/// The length of a pause, in milliseconds.
const PAUSE_MS: u32 = 10;

pub struct Judging {
    journal: Rc<RefCell<Journal>>,
    announcing: Rc<Announcing>,
    clock_error_ms: Cell<f64>,
    busy: Cell<bool>,
    _every: Interval,
}

impl Judging {
    /// Whether there are operations to check.
    pub fn has_news(&self) -> bool {
        self.journal.borrow().has_news()
    }

    /// The operations that are still kept, in the order of their invocation.
    pub fn operations(&self) -> Vec<Operation> {
        self.journal.borrow().operations().cloned().collect()
    }

    /// The keys of these operations that other tabs wrote too.
    pub fn shared_keys(&self) -> Vec<String> {
        let journal = self.journal.borrow();
        journal
            .shared_keys()
            .into_iter()
            .map(str::to_owned)
            .collect()
    }

    /// Calls `look` at regular intervals.
    ///
    /// # Errors
    /// The browser's, if it has no channels.
    pub fn new(
        cluster: &str,
        identity: u64,
        client: u64,
        look: impl Fn() + 'static,
    ) -> Result<Self, JsValue> {
        let journal = Rc::new(RefCell::new(Journal::new(client, OPERATIONS_MAX)));
        Ok(Self {
            announcing: Announcing::new(cluster, identity, journal.clone())?,
            journal,
            clock_error_ms: Cell::new(0.0),
            busy: Cell::new(false),
            _every: Interval::new(EVERY_MS, look),
        })
    }

    /// Sets the cluster's identity. etcd may reveal it only after a user has signed in.
    pub fn identify(&self, identity: u64) {
        self.announcing.identify(identity);
    }

    fn now_us(&self) -> u64 {
        let now_ms = clock::unix_ms();
        let error_ms = (now_ms - clock::wall_ms()).abs();
        self.clock_error_ms
            .set(self.clock_error_ms.get().max(error_ms));
        (now_ms * 1_000.0) as u64
    }

    /// The largest difference between this tab's times and the wall clock so far.
    pub fn clock_error_ms(&self) -> f64 {
        self.clock_error_ms.get()
    }

    /// Records a call that is about to be made.
    pub fn invoked(&self, key: &str, call: Call) -> Noted {
        self.announcing.ask();
        let now = self.now_us();
        Noted(self.journal.borrow_mut().invoked(now, key, call))
    }

    /// Records a write that is about to be made, and tells the other tabs about it first if they need to know.
    pub fn note_write(&self, op: &Op) -> Noted {
        let call = match op {
            Op::Put { value, .. } => Call::Put {
                value: value.clone(),
            },
            Op::Delete { .. } => Call::Delete,
            Op::Cas {
                expected, value, ..
            } => Call::Cas {
                expected: expected.clone(),
                value: value.clone(),
            },
        };
        self.announcing.announce(op.key());
        self.invoked(op.key(), call)
    }

    pub fn returned(&self, noted: Noted, answer: Return, position: Option<Position>) {
        let now = self.now_us();
        if let Some(number) = noted.0 {
            let mut journal = self.journal.borrow_mut();
            journal.returned(number, now, answer, position);
        }
    }

    pub fn did_nothing(&self, noted: Noted) {
        if let Some(number) = noted.0 {
            self.journal.borrow_mut().did_nothing(number);
        }
    }

    /// This page was cut off from the others for a while.
    pub fn after_gap(&self) {
        self.announcing.after_gap();
    }

    /// Forgets everything that was recorded.
    pub fn restart(&self) {
        self.journal.borrow_mut().restart();
    }

    /// The result for everything that has been checked so far.
    pub fn standing(&self) -> Standing {
        self.journal.borrow().standing().clone()
    }

    /// Leaves out keys that others write from now on, given their hashes.
    pub fn others_write(&self, hashes: impl IntoIterator<Item = u64>) {
        self.journal.borrow_mut().others_write(hashes);
    }

    /// The result after checking everything.
    pub async fn settled(&self, deadline: Deadline) -> Result<Standing, ApiError> {
        loop {
            self.judge().await;
            let busy = self.busy.get() || self.journal.borrow().is_suspicious();
            if !busy {
                return Ok(self.standing());
            }
            if !deadline.pause(SETTLED_US as u32 / 10_000).await {
                return Err(ApiError::new(
                    Code::Timeout,
                    "Not everything was checked in time.",
                ));
            }
        }
    }

    /// Checks new operations, with pauses.
    pub async fn judge(&self) {
        if self.busy.replace(true) {
            return;
        }
        loop {
            let now = self.now_us();
            if !self.journal.borrow_mut().judge(now, SLICE_OPERATIONS) {
                break;
            }
            TimeoutFuture::new(PAUSE_MS).await;
        }
        self.busy.set(false);
    }
}

/// A call in progress, if the journal had room for it. If its end is never recorded, its outcome is unknown.
#[derive(Clone, Copy)]
pub struct Noted(Option<u64>);
