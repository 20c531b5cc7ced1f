//! Runs the [plan](model::experiments::repeat) of a link on real nodes.
//!
//! Each tab that opens such a link gets a new, temporary cluster, and keeps it across reloads. A second run repairs that cluster,
//! so that the visitor sees both runs together. If its members or disks are beyond repair, the page loads again, and the run
//! begins in a new cluster.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use futures_channel::mpsc;
use futures_util::StreamExt;
use futures_util::future::{AbortHandle, abortable};
use serde::{Deserialize, Serialize};

use crate::control::Control;
use crate::control::act::Answer;
use crate::control::timer::Timer;
use crate::error::{browser_error, warn_if_failed};
use crate::page::{json, lesson_cluster, lost_cluster, stored_settings, window};
use browser::clock::ticking_ms;
use model::api::notice::Cause;
use model::experiments::repeat::cast::Cast;
use model::experiments::repeat::{Action, Plan, Progress, Step, Verb};
use model::protocol::storage_keys::session;
use model::settings::Settings;
use model::settings::address::{Address, REPEAT};
use model::{Actor, ApiError, Change, ClusterAction, Code, NodeStatus, State, label};

/// How often a run looks at its clock, in milliseconds.
const TICK_MS: f64 = 25.0;
/// How long a step waits for a node that fits its role: this many election timeouts, but at least this many milliseconds.
const WAIT_TIMEOUTS: f64 = 10.0;
const WAIT_LEAST_MS: f64 = 10_000.0;

pub struct Repeat {
    plan: Plan,
    visit: Rc<RefCell<Visit>>,
    is_requested: Cell<bool>,
    running: Cell<Option<AbortHandle>>,
}

/// What a tab remembers of a link across reloads.
#[derive(Serialize, Deserialize)]
struct Visit {
    /// The plan as the link has it.
    steps: String,
    cluster: String,
    /// The settings that the visitor had chosen when the last run began.
    fixed: Change,
    /// The settings as this module has left them. What differs from these is the visitor's choice.
    left: Change,
    /// Whether a run has begun. A damaged disk shows only when its node restarts.
    has_run: bool,
}

impl Visit {
    /// Begins a visit in a cluster that doesn't exist yet.
    fn begin(steps: &str, plan: &Plan, fixed: Change) -> Self {
        let visit = Self {
            steps: steps.to_owned(),
            cluster: lesson_cluster::new_temporary(),
            left: Change::to(&plan.with_fixed(&fixed).settings),
            fixed,
            has_run: false,
        };
        // As the cluster's own settings, they also reach a node that moves to another tab.
        stored_settings::store(&visit.cluster, None, &visit.left);
        visit.store();
        visit
    }

    /// This tab's earlier visit of the same link, unless its cluster has been deleted.
    fn load(steps: &str) -> Option<Self> {
        json::load_for_tab::<Self>(session::REPEATED)
            .filter(|visit| visit.steps == steps && lost_cluster::was_here(&visit.cluster))
    }

    fn store_unless_deleted(&self) {
        if lost_cluster::was_here(&self.cluster) {
            self.store();
        }
    }

    fn store(&self) {
        let stored = json::store_for_tab(session::REPEATED, self);
        warn_if_failed("remember the link's cluster for a reload", stored);
    }
}

impl Repeat {
    /// If the address has a plan, returns it with the settings of its cluster. An invalid plan opens no cluster.
    pub(crate) fn open(address: &Address) -> Option<(Settings, Option<Self>)> {
        let plan = match Plan::of_address(address)? {
            Ok(plan) => plan,
            Err(why) => {
                let refused = Settings {
                    unclear_target: Some(why),
                    ..Settings::default()
                };
                return Some((refused, None));
            }
        };
        let steps = address.get(REPEAT)?;
        let requested = json::take_for_tab::<Change>(session::RUN_AGAIN);
        let is_requested = requested.is_some();
        let visit = Visit::load(steps)
            .filter(|_| !is_requested)
            .unwrap_or_else(|| Visit::begin(steps, &plan, requested.unwrap_or_default()));
        let settings = Settings {
            cluster: visit.cluster.clone(),
            nodes: plan.settings.nodes,
            archive: plan.settings.archive,
            durability: plan.settings.durability,
            ..Settings::default()
        };
        let visit = Rc::new(RefCell::new(visit));
        // A tab forgets what it has stored when new nodes replace the old ones, but it stays in its cluster.
        let kept = visit.clone();
        window::on_event("pagehide", move |_| kept.borrow().store_unless_deleted());
        let repeat = Self {
            plan,
            visit,
            is_requested: Cell::new(is_requested),
            running: Cell::default(),
        };
        Some((settings, Some(repeat)))
    }

    /// The settings that the visitor has chosen for the next run.
    pub fn fixed(&self, control: &Control) -> Change {
        let visit = self.visit.borrow();
        // Until the tab has joined the cluster, it doesn't have the plan's settings.
        let chosen = control.peers.connection().and_then(|_| {
            let left = self.plan.settings.changed(&visit.left).ok()?;
            Some(left.less(&Change::to(&control.peers.page.layers().own())))
        });
        visit.fixed.clone().then(chosen.unwrap_or_default())
    }

    /// Notes that the present settings are a run's doing, and not the visitor's choice.
    fn note_settings(&self, control: &Control) {
        let mut visit = self.visit.borrow_mut();
        visit.left = Change::to(&control.peers.page.layers().own());
        visit.store_unless_deleted();
    }

    /// Whether the page was loaded again for a run that hasn't begun yet.
    pub fn is_requested(&self) -> bool {
        self.is_requested.get()
    }

    pub fn plan(&self) -> &Plan {
        &self.plan
    }

    /// Runs the plan, and reports each change of its progress. The writes stop at its end, and its faults stay.
    pub async fn run(&self, control: &'static Control, report: &dyn Fn(Progress)) {
        let (run, handle) = abortable(self.prepare_and_run(control, report));
        self.running.set(Some(handle));
        let outcome = match run.await {
            Ok(Ok(())) => Progress::Finished,
            Ok(Err(Failure { step, why })) => Progress::Failed { step, why },
            Err(_) => Progress::Stopped,
        };
        let page = control.peers.page;
        if let Err(error) = control
            .act(Actor::Link, ClusterAction::KeepWriting(None))
            .await
            && !page.is_closed()
        {
            let text = format!(
                "“{}” could not be switched off. {}",
                label!(keep_writing),
                error.message
            );
            page.notices.add(Cause::Error(error.code), &text);
        }
        self.note_settings(control);
        report(outcome);
    }

    pub fn stop(&self) {
        if let Some(running) = self.running.take() {
            running.abort();
        }
    }

    async fn prepare_and_run(
        &self,
        control: &'static Control,
        report: &dyn Fn(Progress),
    ) -> Result<(), Failure> {
        report(Progress::Preparing);
        let failure = |step| {
            move |error: ApiError| Failure {
                step,
                why: error.message,
            }
        };
        let (mut run, plan) = self.prepare(control).await.map_err(failure(None))?;
        self.note_settings(control);
        report(Progress::Running(0));
        let mut last_ms = 0;
        for (position, step) in plan.steps.iter().enumerate() {
            let done = async {
                run.wait_since_last_step(step.at_ms - last_ms).await?;
                let ids = run.choose(&step.action).await?;
                report(Progress::Running(position + 1));
                run.perform(&step.action, ids).await
            };
            done.await.map_err(failure(Some(position)))?;
            self.note_settings(control);
            last_ms = step.at_ms;
        }
        // After the last step, a lesson only ends the run early.
        _ = run.wait_since_last_step(plan.duration_ms - last_ms).await;
        Ok(())
    }

    /// Brings the cluster into the state in which the plan begins.
    async fn prepare(&self, control: &'static Control) -> Result<(Run, Plan), ApiError> {
        let page = control.peers.page;
        page.ready().await?;
        let fixed = self.fixed(control);
        let plan = self.plan.with_fixed(&fixed);
        self.visit.borrow_mut().fixed = fixed.clone();
        let mut run = Run::new(control)?;
        run.tick().await?;
        let repaired = control
            .act_all(Actor::Link, &control.faults().repairs())
            .await;
        let status = control.status();
        let members = status.ids(|node| node.member);
        let damages = |step: &Step| {
            matches!(
                step.action,
                Action::Nodes(Verb::DamageWal | Verb::DamageSnapshot, _)
            )
        };
        let has_run = std::mem::replace(&mut self.visit.borrow_mut().has_run, true);
        let is_damaged = has_run && plan.steps.iter().any(damages);
        let is_usable = repaired.is_ok()
            && !is_damaged
            && members.len() as u64 == plan.settings.nodes
            && status.newest_quorum().voters().len() == members.len()
            && !status.nodes.iter().any(NodeStatus::has_lost_its_disk);
        // If the page has just been loaded for this run, loading it again wouldn't help.
        if !self.is_requested.replace(false) && !is_usable {
            request_run(&fixed);
            window::reload();
            return std::future::pending().await;
        }
        repaired?;
        let change = page.layers().own().less(&Change::to(&plan.settings));
        if !change.is_empty() {
            control
                .act(Actor::Link, ClusterAction::Configure(change))
                .await?;
        }
        run.wait_for(Run::check_health).await?;
        control
            .act(Actor::Link, ClusterAction::KeepWriting(plan.writes))
            .await?;
        run.last_step_ms = ticking_ms();
        Ok((run, plan))
    }
}

struct Failure {
    /// `None` for the preparation.
    step: Option<usize>,
    why: String,
}

struct Run {
    control: &'static Control,
    cast: Cast,
    /// When the last step began, on the clock of [`ticking_ms`].
    last_step_ms: f64,
    /// The timer keeps its pace while the tab is hidden.
    ticks: mpsc::Receiver<()>,
    _timer: Timer,
}

impl Run {
    fn new(control: &'static Control) -> Result<Self, ApiError> {
        let (sender, ticks) = mpsc::channel(0);
        let sender = RefCell::new(sender);
        // While the last tick is still unread, the next one is dropped.
        let timer = Timer::start(TICK_MS, move |_| _ = sender.borrow_mut().try_send(()));
        Ok(Self {
            control,
            cast: Cast::default(),
            last_step_ms: 0.0,
            ticks,
            _timer: timer.map_err(browser_error("Its timer did not start"))?,
        })
    }

    /// Waits for a moment. Fails if something else now causes faults in the cluster.
    async fn tick(&mut self) -> Result<(), ApiError> {
        self.ticks.next().await;
        let layers = self.control.peers.page.layers();
        if layers.activities().iter().any(|it| it.kind.is_exclusive()) {
            return Err(ApiError::new(
                Code::Busy,
                "A lesson or a measurement is running.",
            ));
        }
        Ok(())
    }

    /// A step that had to wait delays the later ones, so that the gaps between them stay the same.
    async fn wait_since_last_step(&mut self, gap_ms: u32) -> Result<(), ApiError> {
        while ticking_ms() < self.last_step_ms + f64::from(gap_ms) {
            self.tick().await?;
        }
        Ok(())
    }

    /// Tries until `attempt` succeeds. If that takes too long, fails with its last reason.
    async fn wait_for<T>(
        &mut self,
        attempt: impl Fn(&Self) -> Result<T, String>,
    ) -> Result<T, ApiError> {
        let timeout_ms = self.control.peers.page.settings().timeout_ms() as f64;
        let limit_ms = (WAIT_TIMEOUTS * timeout_ms).max(WAIT_LEAST_MS);
        // Ticks don't count the time in which the tab was frozen.
        let mut waited_ms = 0.0;
        loop {
            match attempt(self) {
                Ok(found) => return Ok(found),
                Err(why) if waited_ms >= limit_ms => {
                    let sentence =
                        format!("{why} That didn't change within {} s.", limit_ms / 1_000.0);
                    return Err(ApiError::new(Code::Timeout, sentence));
                }
                Err(_) => self.tick().await?,
            }
            waited_ms += TICK_MS;
        }
    }

    async fn choose(&mut self, action: &Action) -> Result<Vec<u64>, ApiError> {
        let roles = action.nodes();
        let choose = |run: &Self| {
            let faults = run.control.peers.links.borrow().faults();
            run.cast.choose(&roles, &run.control.status(), &faults)
        };
        let ids = self.wait_for(choose).await?;
        self.last_step_ms = ticking_ms();
        Ok(ids)
    }

    async fn perform(&mut self, action: &Action, mut ids: Vec<u64>) -> Result<(), ApiError> {
        let members = self.control.status().ids(|node| node.member);
        let actions = action.with_ids(&ids, &members);
        let answers = self.control.act_all(Actor::Link, &actions).await?;
        if *action == Action::AddLearner {
            ids.extend(answers.iter().filter_map(Answer::node));
        }
        self.cast.push(ids);
        Ok(())
    }

    fn check_health(&self) -> Result<(), String> {
        let status = self.control.status();
        let mut members = status.nodes.iter().filter(|node| node.member);
        let follows =
            |node: &NodeStatus| node.state == State::Running && node.leader == status.leader;
        if status.leader != 0 && members.all(follows) {
            Ok(())
        } else {
            Err("Not all nodes follow one leader.".to_owned())
        }
    }
}

/// Lets the next page of this tab begin its run at once. A link can't ask for that.
fn request_run(fixed: &Change) {
    let stored = json::store_for_tab(session::RUN_AGAIN, fixed);
    warn_if_failed("run the experiment again", stored);
}
