//! Measures what a failure costs, with the trials of [`model::experiments::measure`].
//!
//! `run.rs` takes the trials in turn, and `trial.rs` carries one out. `health.rs` looks at the cluster,
//! `undo.rs` puts the cluster back, and [`rows`] stores the results.

mod health;
pub mod rows;
mod run;
mod trial;
mod undo;

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use wasm_bindgen_futures::spawn_local;

use self::run::Run;
use crate::activities::Activities;
use crate::control::Control;
use crate::data::Data;
use crate::keeping;
use crate::state::PageState;
use model::experiments::measure::plan::Plan;
use model::experiments::measure::row::Row;
use model::settings::activity::Kind;
use model::{Actor, ClusterAction, Faults};
use model::{ApiError, Code, Update};

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Progress {
    pub done: u64,
    /// `None` if a person causes the failures.
    pub total: Option<u64>,
    pub is_stopping: bool,
    /// An estimate.
    pub left_ms: f64,
}

pub struct Measure {
    page: &'static PageState,
    data: &'static Data,
    activities: Activities,
    control: Option<&'static Control>,
    progress: Cell<Option<Progress>>,
    repaired: RefCell<Faults>,
    is_undoing: Cell<bool>,
}

impl Measure {
    pub(crate) fn new(
        page: &'static PageState,
        data: &'static Data,
        activities: Activities,
        control: Option<&'static Control>,
    ) -> Self {
        Self {
            page,
            data,
            activities,
            is_undoing: Cell::default(),
            control,
            progress: Cell::default(),
            repaired: RefCell::default(),
        }
    }

    /// Measures these rows in turns. Without any, it only writes, and each failure becomes a trial. It ends early after
    /// [`Self::stop`], once `is_aborted` says so, and after a lost write. With `repairs`, it first repairs the faults that the cluster has.
    ///
    /// # Errors
    /// `UNSUPPORTED`, `BAD_ARGUMENT`, `BUSY`; `CONFLICT` if the cluster has another fault or is changed; `TIMEOUT` if it doesn't work.
    pub async fn run(
        &'static self,
        plan: &Plan,
        repairs: bool,
        is_aborted: &dyn Fn() -> bool,
    ) -> Result<Vec<Row>, ApiError> {
        let control = self.control()?;
        let by_hand = plan.rows.is_empty();
        let kind = Kind::Measurement { by_hand };
        self.activities.check(&kind)?;
        if self.progress().is_some() {
            let message = "A measurement is already starting in this tab.";
            return Err(ApiError::new(Code::Busy, message));
        }
        self.repaired.take();
        let total = (!by_hand).then(|| plan.rows.iter().map(|row| row.trials).sum());
        // The progress is set before the wait for the lock, so that `stop` works during that wait.
        self.set_progress(Some(Progress {
            done: 0,
            total,
            is_stopping: false,
            left_ms: plan.estimate_ms(&self.page.settings()),
        }));
        let rows = async {
            let guard = self.activities.begin(kind).await?;
            let left = undo::finish_stored(control, self.data).await?;
            if repairs {
                let faults = control.faults().without_slow_links();
                control
                    .act_all(Actor::Measurement, &faults.repairs())
                    .await?;
                self.repaired.replace(faults);
                self.page.updates.publish(Update::Rows);
            }
            Run::new(self, control, &guard, left, is_aborted)?
                .measure(plan)
                .await
        };
        let rows = rows.await;
        if self.progress().is_some_and(|progress| progress.done > 0) {
            keeping::ask(self.page);
        }
        self.set_progress(None);
        rows
    }

    /// Lets a voter in another tab lead. If there is none, opens a tab for one.
    pub async fn move_leader(&self) -> Result<(), ApiError> {
        let (control, status) = (self.control()?, self.control()?.status());
        let voters = status
            .nodes
            .iter()
            .filter(|node| status.newest_quorum().contains(node.id) && !node.has_lost_its_disk());
        // Best is one that runs elsewhere, then one that is down anyway.
        let Some(node) =
            voters.min_by_key(|node| (node.here, !node.is_hosted(), node.id == status.leader))
        else {
            return Ok(());
        };
        if node.here || !node.is_hosted() {
            control
                .act(Actor::Visitor, ClusterAction::MoveToTab(node.id))
                .await?;
        }
        control
            .act(Actor::Visitor, ClusterAction::TransferLeader(node.id))
            .await
            .map(drop)
    }

    pub fn stop(&self) {
        self.set_progress(self.progress().map(|progress| Progress {
            is_stopping: true,
            ..progress
        }));
    }

    /// `None` unless this tab measures.
    pub fn progress(&self) -> Option<Progress> {
        self.progress.get()
    }

    /// What this tab's latest measurement repaired before its first trial.
    pub fn repaired(&self) -> Faults {
        self.repaired.borrow().clone()
    }

    /// Obeys the note of an earlier build. The caller holds the lock of faults.
    pub(crate) async fn undo_abandoned(&self) -> Result<(), ApiError> {
        undo::finish_stored(self.control()?, self.data)
            .await
            .map(drop)
    }

    /// Undoes what measurements leave behind: now, and whenever one ends in any tab.
    pub(crate) fn watch(&'static self) {
        let Ok(control) = self.control() else { return };
        let undo = move || async move {
            if !self.is_undoing.replace(true) {
                undo::when_possible(control, self.data).await;
                self.is_undoing.set(false);
            }
        };
        spawn_local(undo());
        let was_running = Cell::new(false);
        self.page.updates.subscribe(Rc::new(move |update| {
            if let Update::Settings = update {
                let runs = self
                    .page
                    .layers()
                    .activities()
                    .iter()
                    .any(|activity| activity.kind.is_measurement());
                if was_running.replace(runs) && !runs {
                    spawn_local(undo());
                }
            }
        }));
    }

    fn control(&self) -> Result<&'static Control, ApiError> {
        let control = self.control.filter(|_| self.page.capabilities.disks);
        control.ok_or_else(|| self.page.unsupported("Measuring a failure"))
    }

    fn set_progress(&self, progress: Option<Progress>) {
        self.progress.set(progress);
        self.page.updates.publish(Update::Rows);
    }
}
