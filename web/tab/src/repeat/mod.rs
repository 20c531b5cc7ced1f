//! Runs the [plan](model::experiments::repeat) of a link on real nodes.
//!
//! Each tab that opens such a link gets a new, temporary cluster, and keeps it across reloads. Runs must be comparable, so each
//! begins by loading the page again, with another new cluster.
//!
//! - `run` carries out the steps
//! - [`kept`] stores the runs that have ended

pub mod kept;
mod run;

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use futures_util::future::{AbortHandle, abortable};

pub use self::run::Ended;
use self::run::Run;
use crate::control::Control;
use crate::error::{browser_error, warn_if_failed};
use crate::page::{address, json, lesson_cluster, lost_cluster, stored_settings, window};
use model::experiments::repeat::cast::Cast;
use model::experiments::repeat::link::{Link, query_and_fragment};
use model::experiments::repeat::visit::{Queue, Visit};
use model::experiments::repeat::{Plan, Progress};
use model::protocol::storage_keys::session;
use model::settings::Settings;
use model::settings::address::{Address, REPEAT};
use model::{ApiError, Change};

pub struct Repeat {
    visit: Rc<RefCell<Visit>>,
    /// The runs for which the page was loaded again.
    queue: Option<Queue>,
    /// The cluster of the last page, if it stays because the visitor has written in it.
    left_behind: Option<String>,
    running: Cell<Option<AbortHandle>>,
}

impl Repeat {
    /// If the address has a plan, returns it with the settings of its cluster. An invalid plan opens no cluster.
    pub(crate) fn open(address: &Address) -> Option<(Settings, Option<Self>)> {
        let link = match Link::of_address(address)? {
            Ok(link) => link,
            Err(why) => {
                let refused = Settings {
                    unclear_target: Some(why),
                    ..Settings::default()
                };
                return Some((refused, None));
            }
        };
        let (steps, planned) = (address.get(REPEAT)?, &link.plan(0).settings);
        let queue = json::take_for_tab::<Queue>(session::RUN_AGAIN)
            .filter(|queue| queue.order().steps == steps);
        let mut visit = json::load_for_tab::<Visit>(session::REPEATED)
            .filter(|visit| visit.steps == steps)
            .unwrap_or_else(|| Visit::new(steps));
        let exists = lost_cluster::was_here(&visit.cluster);
        let left_behind =
            (exists && queue.is_some() && !lesson_cluster::is_temporary(&visit.cluster))
                .then(|| visit.cluster.clone());
        if queue.is_some() || !exists {
            visit.cluster = lesson_cluster::new_temporary();
            // As the cluster's own settings, they also reach a node that moves to another tab.
            stored_settings::store(&visit.cluster, None, &Change::to(planned));
            visit.created = link.plan(0).write();
        }
        store(&visit);
        // The card may have been changed since the cluster was created.
        let created = Plan::parse(&visit.created).ok();
        let planned = created.as_ref().map_or(planned, |plan| &plan.settings);
        let settings = Settings {
            cluster: visit.cluster.clone(),
            nodes: planned.nodes,
            archive: planned.archive,
            durability: planned.durability,
            ..Settings::default()
        };
        let visit = Rc::new(RefCell::new(visit));
        // A tab forgets what it has stored when new nodes replace the old ones, but it stays in its cluster.
        let kept = visit.clone();
        window::on_event("pagehide", move |_| {
            if lost_cluster::was_here(&kept.borrow().cluster) {
                store(&kept.borrow());
            }
        });
        let repeat = Self {
            visit,
            queue,
            left_behind,
            running: Cell::default(),
        };
        Some((settings, Some(repeat)))
    }

    pub fn visit(&self) -> Visit {
        self.visit.borrow().clone()
    }

    /// Remembers a changed visit, and puts its steps into the URL.
    pub fn set_visit(&self, visit: Visit) {
        if visit.steps != self.visit.borrow().steps {
            address::set_steps(&visit.steps);
        }
        store(&visit);
        self.visit.replace(visit);
    }

    /// The runs for which the page was loaded again. A link can't ask for that.
    pub fn queue(&self) -> Option<&Queue> {
        self.queue.as_ref()
    }

    /// The cluster of the last page, if it stays because the visitor has written in it.
    pub fn left_behind(&self) -> Option<&str> {
        self.left_behind.as_deref()
    }

    /// Loads the page again, for the run whose turn it is.
    ///
    /// # Errors
    /// `STORAGE_FULL` if the run couldn't be kept; `BROWSER` if the tab can't store anything for its reload.
    pub fn begin(&self, queue: &Queue) -> Result<(), ApiError> {
        kept::check_room()?;
        json::store_for_tab(session::RUN_AGAIN, queue).map_err(browser_error(
            "The run needs to load this page again, and could not prepare that",
        ))?;
        let mut visit = self.visit();
        visit.show(queue);
        self.set_visit(visit);
        // Without `host`, this tab runs all nodes.
        address::replace(&query_and_fragment(&queue.order().steps));
        window::reload();
        Ok(())
    }

    /// Runs a plan in this page's cluster, and reports each step. The writes stop at its end, and its faults stay.
    pub async fn run(
        &self,
        control: &'static Control,
        plan: &Plan,
        report: &dyn Fn(Progress, &Cast),
    ) -> Ended {
        let mut run = Run::new(control);
        let (steps, handle) = abortable(run.carry_out(plan, report));
        self.running.set(Some(handle));
        let progress = steps.await.unwrap_or(Progress::Stopped);
        run.end(progress).await
    }

    pub fn stop(&self) {
        if let Some(running) = self.running.take() {
            running.abort();
        }
    }
}

fn store(visit: &Visit) {
    let stored = json::store_for_tab(session::REPEATED, visit);
    warn_if_failed("remember the experiment for a reload", stored);
}
