//! The linearizability checker: records what this tab's clients did, and checks it while the page
//! runs.
//!
//! Every put, delete, compare-and-swap and linearizable get of this tab is recorded in a
//! [`Journal`]. The journal is checked in the background, some operations at a time.
//!
//! Keys that other tabs write are left out, because this tab knows only its own part of their
//! history (`announcer.rs`).
//!
//! Times are in microseconds since the Unix epoch, from a clock that never goes back. Browsers
//! round it down (Chromium to 0.1 ms, Firefox to 1 ms). This keeps the order within a tab: if two
//! times differ, the smaller one was earlier. Between tabs, clocks differ by this rounding, and by
//! any change to the wall clock since each tab was opened. Each tab measures its distance from
//! `Date.now()`, which all tabs share: [`Checker::clock_error_ms`]. To check histories of several
//! tabs together soundly, move every invocation back and every return forward by that amount.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use super::announcer::Announcer;
use crate::error::no_channel;
use browser::clock;
use browser::deadline::Deadline;
use gloo_timers::future::TimeoutFuture;
use model::{ApiError, Code};
use tabraft::check::journal::{Journal, OPERATIONS_MAX, Revisions, SETTLED_US, Standing};
use tabraft::check::linear::{Call, Operation, Position, Return};
use tabraft::kv::Op;

/// Operations to check before pausing.
const SLICE_OPERATIONS: usize = 2_000;
/// The length of a pause, in milliseconds.
const PAUSE_MS: u32 = 10;

pub struct Checker {
    journal: Rc<RefCell<Journal>>,
    announcer: Rc<Announcer>,
    clock_error_ms: Cell<f64>,
    busy: Cell<bool>,
}

impl Checker {
    /// Whether there are operations to check.
    pub fn has_unchecked(&self) -> bool {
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

    pub fn new(cluster: &str, identity: u64, client: u64) -> Result<Self, ApiError> {
        let journal = Rc::new(RefCell::new(Journal::new(client, OPERATIONS_MAX)));
        Ok(Self {
            announcer: Announcer::new(cluster, identity, journal.clone()).map_err(no_channel)?,
            journal,
            clock_error_ms: Cell::new(0.0),
            busy: Cell::new(false),
        })
    }

    /// Sets the cluster's identity. etcd may reveal it only after a user has signed in.
    pub fn identify(&self, identity: u64) {
        self.announcer.identify(identity);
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
    pub async fn invoked(&self, key: &str, call: Call) -> Invocation {
        self.announcer.ask();
        // Reads wait too, so that they keep their order with the writes and travel in the same envelope.
        self.announcer.flush().await;
        let now = self.now_us();
        Invocation(self.journal.borrow_mut().invoked(now, key, call))
    }

    /// Records a write that is about to be made, and tells the other tabs about it first.
    pub async fn note_write(&self, op: &Op) -> Invocation {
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
        self.announcer.queue(op.key());
        self.invoked(op.key(), call).await
    }

    pub fn returned(&self, invocation: Invocation, answer: Return, position: Option<Position>) {
        let now = self.now_us();
        if let Some(number) = invocation.0 {
            let mut journal = self.journal.borrow_mut();
            journal.returned(number, now, answer, position);
        }
    }

    pub fn did_nothing(&self, invocation: Invocation) {
        if let Some(number) = invocation.0 {
            self.journal.borrow_mut().did_nothing(number);
        }
    }

    pub fn set_revisions(&self, revisions: Revisions) {
        self.journal.borrow_mut().set_revisions(revisions);
    }

    /// This page was cut off from the others for a while.
    pub fn after_gap(&self) {
        self.announcer.after_gap();
    }

    /// Forgets everything that was recorded.
    pub fn restart(&self) {
        self.journal.borrow_mut().restart();
    }

    /// The result for everything that has been checked so far.
    pub fn verdict(&self) -> Standing {
        self.journal.borrow().standing().clone()
    }

    /// Leaves out keys that others write from now on, given their hashes.
    pub fn others_write(&self, hashes: impl IntoIterator<Item = u64>) {
        self.journal.borrow_mut().others_write(hashes);
    }

    /// The result after checking everything.
    pub async fn check_all(&self, deadline: Deadline) -> Result<Standing, ApiError> {
        loop {
            self.check_new().await;
            let busy = self.busy.get() || self.journal.borrow().is_suspicious();
            if !busy {
                return Ok(self.verdict());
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
    pub async fn check_new(&self) {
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

/// A call in progress, if the journal had room for it. If its end is never recorded, its outcome is
/// unknown.
#[derive(Clone, Copy)]
pub struct Invocation(Option<u64>);
