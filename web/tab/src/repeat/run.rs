//! Carries out the steps of a plan, at their times.

use std::cell::RefCell;
use std::ops::Range;

use futures_channel::mpsc;
use futures_util::StreamExt;

use crate::control::Control;
use crate::control::act::Answer;
use crate::control::timer::Timer;
use crate::error::browser_error;
use browser::clock::{recording_ms, ticking_ms};
use model::api::notice::Cause;
use model::experiments::ledger::Checked;
use model::experiments::repeat::cast::Cast;
use model::experiments::repeat::{Action, Plan, Progress};
use model::{Actor, ApiError, ClusterAction, Code, NodeStatus, State, label};

/// How often a run looks at its clock, in milliseconds.
const TICK_MS: f64 = 25.0;
/// How long a step waits for a node that fits its role: this many election timeouts, but at least this many milliseconds.
const WAIT_TIMEOUTS: f64 = 10.0;
const WAIT_LEAST_MS: f64 = 10_000.0;
/// Within this many milliseconds, the nodes' last events reach the list, even in a hidden tab.
const REPORTED_WITHIN_MS: u32 = 750;

/// How a run has ended.
pub struct Ended {
    pub progress: Progress,
    /// On the recording's clock. `None` if the run never began.
    pub span_ms: Option<Range<f64>>,
    pub cast: Cast,
    pub checked: Option<Checked>,
}

pub(super) struct Run {
    control: &'static Control,
    cast: Cast,
    /// When the plan's time began, on the recording's clock.
    began_ms: Option<f64>,
    /// When the last step began, on the clock of [`ticking_ms`].
    last_step_ms: f64,
    /// The timer keeps its pace while the tab is hidden.
    ticks: mpsc::Receiver<()>,
    timer: Result<Timer, ApiError>,
}

impl Run {
    pub fn new(control: &'static Control) -> Self {
        let (sender, ticks) = mpsc::channel(0);
        let sender = RefCell::new(sender);
        // While the last tick is still unread, the next one is dropped.
        let timer = Timer::start(TICK_MS, move |_| _ = sender.borrow_mut().try_send(()));
        Self {
            control,
            cast: Cast::default(),
            began_ms: None,
            last_step_ms: 0.0,
            ticks,
            timer: timer.map_err(browser_error("Its timer did not start")),
        }
    }

    /// Returns whether it has finished or failed.
    pub async fn carry_out(&mut self, plan: &Plan, report: &dyn Fn(Progress, &Cast)) -> Progress {
        let failed = |step, error: ApiError| Progress::Failed {
            step,
            why: error.message,
        };
        if let Err(error) = self.prepare(plan).await {
            return failed(None, error);
        }
        report(Progress::Running(0), &self.cast);
        let mut last_ms = 0;
        for (position, step) in plan.steps.iter().enumerate() {
            let done = async {
                self.wait_since_last_step(step.at_ms - last_ms).await?;
                let ids = self.choose(&step.action).await?;
                self.perform(&step.action, ids).await
            };
            if let Err(error) = done.await {
                return failed(Some(position), error);
            }
            report(Progress::Running(position + 1), &self.cast);
            last_ms = step.at_ms;
        }
        match self.wait_since_last_step(plan.duration_ms - last_ms).await {
            Ok(()) => Progress::Finished,
            Err(_) => Progress::Stopped,
        }
    }

    /// Stops the writes, and checks that none was lost.
    pub async fn end(mut self, progress: Progress) -> Ended {
        let span_ms = self.began_ms.map(|began_ms| began_ms..recording_ms());
        let (control, page) = (self.control, self.control.peers.page);
        let stopped = control.act(Actor::Link, ClusterAction::KeepWriting(None));
        if let Err(error) = stopped.await
            && !page.is_closed()
        {
            let text = format!(
                "“{}” could not be switched off. {}",
                label!(keep_writing),
                error.message
            );
            page.notices.add(Cause::Error(error.code), &text);
        }
        self.last_step_ms = ticking_ms();
        let mut checked = None;
        if span_ms.is_some() {
            checked = control.counter.check().await;
            _ = self.wait_since_last_step(REPORTED_WITHIN_MS).await;
            page.writes.report();
        }
        Ended {
            progress,
            span_ms,
            cast: self.cast,
            checked,
        }
    }

    /// Waits until the new cluster works, and starts the writes.
    async fn prepare(&mut self, plan: &Plan) -> Result<(), ApiError> {
        self.control.peers.page.ready().await?;
        self.wait_for(Self::check_health).await?;
        let write = ClusterAction::KeepWriting(plan.writes);
        self.control.act(Actor::Link, write).await?;
        // The first write is slower, because it opens the client's session.
        let is_warm = |run: &Self| match run.control.counter.ledger() {
            ledger if ledger.is_on && ledger.saved == 0 => {
                Err("No write was acknowledged.".to_owned())
            }
            _ => Ok(()),
        };
        self.wait_for(is_warm).await?;
        (self.began_ms, self.last_step_ms) = (Some(recording_ms().floor()), ticking_ms());
        Ok(())
    }

    /// Waits for a moment. Fails if something else now causes faults in the cluster.
    async fn tick(&mut self) -> Result<(), ApiError> {
        self.timer.as_ref().map_err(ApiError::clone)?;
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
