//! Times this tab's writes, and reports them to its own views and to the other tabs.

use std::cell::{Cell, OnceCell, RefCell};
use std::rc::Rc;

use gloo_timers::callback::Timeout;

use super::updates::Updates;
use browser::clock::recording_ms;
use model::account::write_log::{REPORT_EVERY_MS, Target, WriteEnd, WriteLog, WriteReport};
use model::{ApiError, CallOptions, Code, Update};

/// A tab that is this many milliseconds late was stalled. A shorter delay can't pass for a downtime.
const LATE_MS: f64 = 250.0;
/// In a hidden tab, the timer of the reports can be this many milliseconds apart.
const HIDDEN_EVERY_MS: f64 = 2_000.0;

type Share = Box<dyn Fn(f64, Box<WriteReport>)>;

pub struct Writes {
    updates: &'static Updates,
    is_simulated: bool,
    log: RefCell<WriteLog>,
    share: OnceCell<Share>,
    /// When the next report is due, if one is.
    due_ms: Cell<Option<f64>>,
    has_timer: Cell<bool>,
    /// When the log was last advanced, and whether the tab was hidden at the last report.
    advanced_ms: Cell<f64>,
    was_hidden: Cell<bool>,
    /// How often writes begin, while something sends them at a fixed rate. In milliseconds.
    pub(crate) every_ms: Cell<Option<f64>>,
}

/// Ends a write when it is dropped, so also if its caller gives up.
struct Running {
    writes: &'static Writes,
    target: Target,
    sent_ms: f64,
    end: WriteEnd,
}

impl Drop for Running {
    fn drop(&mut self) {
        self.writes.advance();
        self.writes
            .log
            .borrow_mut()
            .on_end(self.target, self.sent_ms, self.end);
        self.writes.report_when_due();
    }
}

impl Writes {
    pub(super) fn new(updates: &'static Updates, is_simulated: bool) -> &'static Self {
        let writes = crate::leak(Self {
            updates,
            is_simulated,
            log: RefCell::default(),
            share: OnceCell::new(),
            due_ms: Cell::default(),
            has_timer: Cell::default(),
            advanced_ms: Cell::default(),
            was_hidden: Cell::default(),
            every_ms: Cell::default(),
        });
        if is_simulated {
            updates.subscribe(Rc::new(|update| match update {
                Update::Jumped { .. } => writes.log.borrow_mut().jump(recording_ms()),
                Update::Moment => writes.report(),
                _ => {}
            }));
        }
        writes
    }

    /// From now on, `share` gets each report too, with its time.
    pub(crate) fn share_with(&self, share: impl Fn(f64, Box<WriteReport>) + 'static) {
        self.share.get_or_init(|| Box::new(share));
    }

    pub(crate) async fn timed<T>(
        &'static self,
        options: CallOptions,
        write: impl Future<Output = Result<T, ApiError>>,
    ) -> Result<T, ApiError> {
        let target = options.node.map_or(Target::Cluster, |_| Target::Node);
        let sent_ms = self.advance();
        self.log.borrow_mut().on_sent(target);
        let mut running = Running {
            writes: self,
            target,
            sent_ms,
            end: WriteEnd::Abandoned,
        };
        self.report_when_due();
        let result = write.await;
        running.end = match &result {
            Ok(_) => WriteEnd::Acknowledged,
            Err(error) if error.code == Code::Jumped => WriteEnd::Abandoned,
            Err(_) => WriteEnd::Failed,
        };
        result
    }

    /// Reports at once what is known.
    pub(crate) fn report(&self) {
        let now_ms = self.advance();
        self.due_ms.set(None);
        self.was_hidden.set(is_hidden());
        let Some(mut report) = self.log.borrow_mut().take().map(Box::new) else {
            return;
        };
        // Simulated time can leap, but nothing is missed then.
        if self.is_simulated {
            report.stalls.clear();
        }
        self.share
            .get()
            .inspect(|share| share(now_ms, report.clone()));
        self.updates.publish(Update::Writes(report));
    }

    /// A timer makes the report, unless the browser holds that timer back. A tab that writes nothing has no timer.
    fn report_when_due(&'static self) {
        let now_ms = recording_ms();
        let due_ms = self.due_ms.get().unwrap_or_else(|| {
            self.was_hidden.set(is_hidden());
            now_ms + REPORT_EVERY_MS
        });
        self.due_ms.set(Some(due_ms));
        if self.is_simulated || now_ms > due_ms + LATE_MS || self.log.borrow().is_full() {
            self.report();
        }
        if !self.is_simulated && self.log.borrow().is_active() && !self.has_timer.replace(true) {
            let on_timer = || {
                self.has_timer.set(false);
                self.report();
                if self.log.borrow().is_active() {
                    self.report_when_due();
                }
            };
            Timeout::new(REPORT_EVERY_MS as u32, on_timer).forget();
        }
    }

    /// Tells the log that this tab is awake, and returns the time.
    fn advance(&self) -> f64 {
        let now_ms = recording_ms();
        // The tab may have been hidden since the last report. Asking the browser for every write would be slow.
        let is_late = now_ms - self.advanced_ms.replace(now_ms) > REPORT_EVERY_MS + LATE_MS;
        let every_ms = match self.every_ms.get() {
            Some(every_ms) => every_ms,
            None if self.is_simulated || self.was_hidden.get() || is_late && is_hidden() => {
                HIDDEN_EVERY_MS
            }
            None => REPORT_EVERY_MS,
        };
        self.log.borrow_mut().advance(now_ms, every_ms + LATE_MS);
        now_ms
    }
}

fn is_hidden() -> bool {
    let document = web_sys::window().and_then(|window| window.document());
    document.is_some_and(|document| document.hidden())
}
