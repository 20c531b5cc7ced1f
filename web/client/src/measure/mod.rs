//! Measures what a failure costs, with the trials of [`model::measure`].
//!
//! `run.rs` takes the trials in turn, and `trial.rs` carries one out. `undo.rs` puts the cluster back, and [`rows`] stores the results.

pub mod rows;
mod run;
mod trial;
mod undo;

use std::cell::{Cell, RefCell};

use self::run::Run;
use self::undo::Undo;
use crate::control::Control;
use crate::data::Data;
use crate::load::LoadGenerator;
use crate::state::PageState;
use model::measure::plan::Planned;
use model::measure::row::Row;
use model::measure::trace::Trace;
use model::membership::Goal;
use model::{ApiError, Code, Update};

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Progress {
    pub done: u64,
    /// `None` if a person causes the failures.
    pub total: Option<u64>,
    pub is_stopping: bool,
}

pub struct Measure {
    page: &'static PageState,
    data: &'static Data,
    load: &'static LoadGenerator,
    control: Option<&'static Control>,
    progress: Cell<Option<Progress>>,
    trace: RefCell<Trace>,
}

impl Measure {
    pub(crate) fn new(
        page: &'static PageState,
        data: &'static Data,
        load: &'static LoadGenerator,
        control: Option<&'static Control>,
    ) -> Self {
        Self {
            page,
            data,
            load,
            control,
            progress: Cell::default(),
            trace: RefCell::default(),
        }
    }

    /// Measures these rows in turns. Without any, it only writes, and each failure becomes a trial. It ends early after
    /// [`Self::stop`], once `is_aborted` says so, and after a lost write. With `repairs`, it first repairs the faults that the cluster has.
    ///
    /// # Errors
    /// `UNSUPPORTED`, `BAD_ARGUMENT`, `BUSY`; `CONFLICT` if the cluster has another fault or is changed; `TIMEOUT` if it doesn't work.
    pub async fn run(
        &'static self,
        plan: &[Planned],
        repairs: bool,
        is_aborted: &dyn Fn() -> bool,
    ) -> Result<Vec<Row>, ApiError> {
        let control = self.control()?;
        if self.progress().is_some() {
            return Err(ApiError::new(
                Code::Busy,
                "A measurement is running. Stop it first.",
            ));
        }
        if self.load.figures().is_some_and(|load| load.running) {
            return Err(ApiError::new(
                Code::Busy,
                "The load generator is running. Stop it first.",
            ));
        }
        let total = (!plan.is_empty()).then(|| plan.iter().map(|row| row.trials).sum());
        self.trace.take();
        self.set_progress(Some(Progress {
            done: 0,
            total,
            is_stopping: false,
        }));
        let rows = async {
            self.page.ready().await?;
            let _alone = Undo::lock(control, self.data).await?;
            if repairs {
                undo::repair_all(control).await?;
            }
            Run::new(self, control, is_aborted)?.measure(plan).await
        };
        let rows = rows.await;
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
            control.nodes.open_tab(node.id).await?;
        }
        control
            .members
            .change(Goal::TransferLeader(node.id))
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

    pub fn trace(&self) -> Trace {
        self.trace.borrow().clone()
    }

    /// Undoes what a measurement has left behind when its tab ended. The caller holds the lock of experiments.
    pub(crate) async fn undo_abandoned(&self) -> Result<(), ApiError> {
        Undo::finish_stored(self.control()?, self.data).await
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
