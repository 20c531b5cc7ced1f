//! One measurement: it prepares each trial, and reads its writes back.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::rc::Rc;

use futures_channel::oneshot;
use futures_util::future::{join, join_all};
use tabraft::client::Input;
use tabraft::node::ELECTION_TICKS;
use tabraft::wire::SCAN_MAX;

use super::undo::{Undo, delete_keys};
use super::{Measure, Progress, rows};
use crate::control::Control;
use crate::control::timer::Timer;
use crate::error::browser_error;
use crate::tabs::CALL_TIMEOUT_MS;
use browser::clock::{wall_ms, within};
use browser::deadline::Deadline;
use browser::random::random_number;
use model::ledger::writes::Writes;
use model::measure::conditions::{Conditions, all_links};
use model::measure::fault::{Failure, Fault, Who};
use model::measure::plan::{Planned, TRIALS};
use model::measure::row::Row;
use model::measure::trial::{GIVE_UP_TIMEOUTS, Observed, TrialResult, WRITE_EVERY_MS};
use model::protocol::{CommandResult, NodeCommand};
use model::{ApiError, CallOptions, Change, Code};

/// If the timer's worker doesn't run, the page's own timer ends the trials, which then don't count.
const TICK_WAIT_MS: u32 = 1_000;
/// How many ticks pass between two looks at a cluster that isn't ready.
const RETRY_TICKS: usize = 5;
/// Trials use so many sets of keys in turn, because the linearizability checker remembers each key.
const PREFIXES: u64 = 4;
/// By hand, keys are deleted during the next trial. More deletes at once would make its writes wait.
const DELETES_BY_HAND: usize = 16;

pub struct Run<'a> {
    pub measure: &'static Measure,
    pub control: &'static Control,
    is_aborted: &'a dyn Fn() -> bool,
    started_ms: u64,
    prefix: String,
    trials: Cell<u64>,
    undo: RefCell<Undo>,
    rows: RefCell<Vec<Row>>,
    /// Who waits for the next tick.
    sleepers: Rc<RefCell<Vec<oneshot::Sender<f64>>>>,
    _timer: Timer,
}

pub fn observe(control: &Control) -> Observed {
    let (status, links) = (control.status(), control.peers.state().links.faults());
    Observed {
        faults: Fault::find(&status, &links),
        conditions: Conditions::new(&control.peers.page.settings(), &status, &links),
        status,
    }
}

impl<'a> Run<'a> {
    pub fn new(
        measure: &'static Measure,
        control: &'static Control,
        is_aborted: &'a dyn Fn() -> bool,
    ) -> Result<Self, ApiError> {
        let sleepers = Rc::<RefCell<Vec<oneshot::Sender<f64>>>>::default();
        let woken = sleepers.clone();
        let timer = Timer::start(WRITE_EVERY_MS, move |queued_ms| {
            // In a hidden page, the client's own timer stalls.
            if let Some(connection) = control
                .peers
                .connection()
                .filter(|_| control.traffic().under_way + control.traffic().waiting > 0)
            {
                connection.requests.handle(Input::Tick);
            }
            for sleeper in woken.take() {
                _ = sleeper.send(queued_ms);
            }
        });
        let prefix = format!("measure/{:08x}/", random_number() as u32);
        Ok(Self {
            measure,
            control,
            is_aborted,
            started_ms: wall_ms() as u64,
            prefix,
            trials: Cell::default(),
            undo: RefCell::default(),
            rows: RefCell::default(),
            sleepers,
            _timer: timer.map_err(browser_error("The measurement's timer did not start"))?,
        })
    }

    pub async fn measure(self, plan: &[Planned]) -> Result<Vec<Row>, ApiError> {
        let counter = self.control.counter;
        let was_counting = counter.ledger().is_on;
        if !plan.is_empty() {
            self.check_plan(plan).await?;
        }
        self.note(|undo| (undo.counter, undo.prefix) = (was_counting, Some(self.prefix.clone())))?;
        let measured = async {
            // Its ledger shares the nodes' disk.
            if was_counting {
                counter.switch(false).await?;
            }
            if plan.is_empty() {
                self.by_hand().await
            } else {
                self.in_turns(plan).await
            }
        };
        let measured = measured.await;
        measured.and(
            self.undo
                .take()
                .finish(self.control, self.measure.data)
                .await,
        )?;
        Ok(self.rows.take())
    }

    async fn check_plan(&self, plan: &[Planned]) -> Result<(), ApiError> {
        self.control.peers.refresh().await?;
        let needs_others = |Planned {
                                failure, loss_pct, ..
                            }: &Planned| {
            loss_pct.is_some()
                || failure.fault != Fault::None
                    && (failure.who == Who::Follower
                        || matches!(failure.fault, Fault::Cut | Fault::Deaf))
        };
        if self.control.peers.state().voters().len() < 2 && plan.iter().any(needs_others) {
            return Err(ApiError::bad_argument(
                "This needs at least two voters. Add a node.",
            ));
        }
        self.check_no_fault()
    }

    /// A fault that a person has caused is theirs to repair.
    fn check_no_fault(&self) -> Result<(), ApiError> {
        let (cluster, starting) = (observe(self.control), self.control.starting());
        let links = all_links(&cluster.status, &self.control.peers.state().links.faults());
        let has_cut = links.iter().any(|link| link.fault.is_cut());
        let sentence = match cluster.faults.iter().find(|(id, _)| !starting.contains(id)) {
            _ if has_cut => "A link is cut".to_owned(),
            Some((id, Fault::Crash)) => format!("Node {id} is down"),
            Some((id, Fault::Pause)) => format!("Node {id} is paused"),
            Some((id, _)) => format!("Node {id}'s disk has a fault"),
            None => return Ok(()),
        };
        Err(ApiError::new(
            Code::Conflict,
            format!("{sentence}. A trial needs a healthy cluster."),
        ))
    }

    async fn in_turns(&self, plan: &[Planned]) -> Result<(), ApiError> {
        let (control, settings, status) = (
            self.control,
            self.measure.page.settings(),
            self.control.status(),
        );
        let links = all_links(&status, &control.peers.state().links.faults());
        let before = Change::to(&settings).only(|name| {
            plan.iter()
                .any(|row| row.change.names().any(|changed| changed == name))
        });
        self.note(|undo| (undo.settings, undo.links) = (before.clone(), links.clone()))?;
        let mut set_ups = Vec::new();
        for planned in plan {
            let mut links = links.clone();
            links.iter_mut().for_each(|link| {
                link.fault.loss_pct = planned.loss_pct.unwrap_or(link.fault.loss_pct)
            });
            let settings = settings
                .changed(&planned.change)
                .map_err(ApiError::bad_argument)?;
            self.add_row(
                planned.failure,
                Conditions::new(&settings, &status, &links),
                false,
            );
            set_ups.push((before.clone().then(planned.change.clone()), links));
        }
        // The first of those with the fewest trials.
        let next = || {
            let rows = self.rows.borrow();
            let open = rows
                .iter()
                .filter(|row| row.needs_more(plan[row.place].trials));
            open.min_by_key(|row| row.trials.len())
                .map(|row| row.place)
                .filter(|_| !self.is_stopped())
        };
        while let Some(place) = next() {
            let (change, links) = set_ups[place].clone();
            control.settings.configure(change).await?;
            control.links.set(links).await?;
            self.settle().await?;
            let trial = self.trial(Some(plan[place].failure)).await?;
            let (result, writes) = (trial.borrow().result(), trial.borrow().writes.clone());
            match result {
                _ if !trial.borrow().is_over() => break,
                None => {
                    return Err(ApiError::new(
                        Code::Timeout,
                        "No write was acknowledged even before the fault.",
                    ));
                }
                Some(result)
                    if result.outcome.discarded.is_none()
                        && result.conditions != self.rows.borrow()[place].conditions =>
                {
                    return Err(ApiError::new(
                        Code::Conflict,
                        "The conditions were changed, so the measurement has ended.",
                    ));
                }
                Some(result) => self.add_trial(place, &result)?,
            }
            self.read_back(Some(place), writes, self.patience()).await?;
        }
        Ok(())
    }

    /// The next trial begins at once, because a failure can come at any time.
    async fn by_hand(&self) -> Result<(), ApiError> {
        let mut unchecked = (None, Writes::default());
        while !self.is_stopped()
            && self
                .measure
                .progress()
                .is_some_and(|progress| progress.done < *TRIALS.end())
        {
            let (place, writes) = unchecked;
            let next = async {
                while self.control.peers.state().check_quorum("").is_err() && !self.is_stopped() {
                    self.sleep().await;
                }
                self.trial(None).await
            };
            let (checked, trial) = join(
                self.read_back(place, writes, Deadline::after(f64::INFINITY)),
                next,
            )
            .await;
            let trial = checked.and(trial)?;
            unchecked = (None, trial.borrow().writes.clone());
            let Some(result) = trial.borrow().result() else {
                continue;
            };
            let known = self.rows.borrow().iter().position(|row| {
                (row.failure, &row.conditions) == (result.failure, &result.conditions)
            });
            let place = known
                .unwrap_or_else(|| self.add_row(result.failure, result.conditions.clone(), true));
            self.add_trial(place, &result)?;
            unchecked.0 = Some(place);
        }
        self.read_back(unchecked.0, unchecked.1, self.patience())
            .await
    }

    /// Waits until all nodes have caught up, and no slow write lengthens an election timeout.
    async fn settle(&self) -> Result<(), ApiError> {
        let (control, deadline, faults_deadline) = (
            self.control,
            self.patience(),
            Deadline::after(CALL_TIMEOUT_MS.into()),
        );
        control.peers.refresh().await?;
        let index = control
            .status()
            .nodes
            .iter()
            .map(|node| node.commit)
            .max()
            .unwrap_or(0);
        while !self.is_stopped() {
            if observe(control).has_caught_up(index) {
                let members = control.peers.state().members();
                let extras = join_all(members.into_iter().map(|id| {
                    control
                        .nodes
                        .command(id, NodeCommand::ExtraTimeout, CALL_TIMEOUT_MS)
                }))
                .await;
                if extras
                    .iter()
                    .all(|extra| *extra == Ok(CommandResult::Ticks(0)))
                {
                    break;
                }
            }
            if faults_deadline.is_over() {
                self.check_no_fault()?;
            }
            if deadline.is_over() {
                return Err(ApiError::new(
                    Code::Timeout,
                    "The nodes did not catch up with a leader, so no trial could begin.",
                ));
            }
            self.sleep().await;
            control.peers.refresh().await?;
        }
        Ok(())
    }

    /// Checks the acknowledged writes, and deletes their keys. If one is lost, they stay and the measurement ends.
    async fn read_back(
        &self,
        place: Option<usize>,
        mut writes: Writes,
        deadline: Deadline,
    ) -> Result<(), ApiError> {
        let (data, options) = (self.measure.data, CallOptions::default());
        for numbers in writes.clone().scans(0) {
            let prefix = writes.scan_prefix(numbers.start);
            let Some(pairs) = self
                .retry(deadline, || data.scan(&prefix, SCAN_MAX, options))
                .await?
            else {
                return Ok(());
            };
            writes.on_scan(numbers, &pairs);
        }
        if !writes.missing.is_empty() {
            self.note(|undo| undo.prefix = None)?;
            self.measure.stop();
        }
        match (place, writes.missing.first()) {
            (Some(place), _) => self.update_row(place, |row| row.on_checked(&writes))?,
            (None, Some(lost)) => {
                return Err(ApiError::new(
                    Code::Conflict,
                    format!("The acknowledged write “{}” is missing.", writes.key(*lost)),
                ));
            }
            (None, None) => {}
        }
        if writes.missing.is_empty() && writes.acknowledged > 0 {
            let is_by_hand = self
                .measure
                .progress()
                .is_some_and(|progress| progress.total.is_none() && !progress.is_stopping);
            let at_once = if is_by_hand {
                DELETES_BY_HAND
            } else {
                usize::MAX
            };
            self.retry(deadline, || {
                delete_keys(data, &writes.prefix, at_once, options)
            })
            .await?;
        }
        Ok(())
    }

    /// `None` if the call fails after the measurement was stopped.
    async fn retry<T, F: Future<Output = Result<T, ApiError>>>(
        &self,
        deadline: Deadline,
        call: impl Fn() -> F,
    ) -> Result<Option<T>, ApiError> {
        loop {
            match call().await {
                Err(_) if self.is_stopped() => return Ok(None),
                Err(_) if !deadline.is_over() => self.sleep().await,
                result => return result.map(Some),
            }
        }
    }

    fn add_row(&self, failure: Failure, conditions: Conditions, by_hand: bool) -> usize {
        let (status, place) = (self.control.status(), self.rows.borrow().len());
        let mut row = Row::new((self.started_ms, place), failure, conditions);
        let state = self.control.peers.state();
        row.tabs = BTreeSet::from_iter(
            state
                .members()
                .into_iter()
                .filter_map(|id| state.tab_of(id)),
        )
        .len();
        (row.cluster, row.by_hand) = (status.cluster, by_hand);
        self.rows.borrow_mut().push(row);
        place
    }

    fn add_trial(&self, place: usize, result: &TrialResult) -> Result<(), ApiError> {
        self.measure.progress.update(|progress| {
            progress.map(|progress| Progress {
                done: progress.done + 1,
                ..progress
            })
        });
        self.update_row(place, |row| row.add(result.outcome, &result.latencies))
    }

    fn update_row(&self, place: usize, update: impl FnOnce(&mut Row)) -> Result<(), ApiError> {
        if self.measure.page.is_closed() {
            return Err(ApiError::closed());
        }
        update(&mut self.rows.borrow_mut()[place]);
        self.measure.page.updates.publish(model::Update::Rows);
        rows::store(&self.rows.borrow()[place])
    }

    /// Notes how to undo a change, before that is made.
    pub fn note(&self, change: impl FnOnce(&mut Undo)) -> Result<(), ApiError> {
        change(&mut self.undo.borrow_mut());
        self.undo.borrow().store(self.control)
    }

    pub fn next_prefix(&self) -> String {
        format!(
            "{}{}/",
            self.prefix,
            self.trials.replace(self.trials.get() + 1) % PREFIXES
        )
    }

    fn longest_fault_ms(&self) -> f64 {
        GIVE_UP_TIMEOUTS * (self.measure.page.settings().tick_ms * ELECTION_TICKS as u64) as f64
    }

    /// A write outlasts the longest fault. With the paper's rules it is sent only once, so waiting wouldn't help.
    pub fn call_options(&self) -> CallOptions {
        let mut options = CallOptions::default();
        if !self.measure.page.settings().is_paper {
            options.timeout_ms += self.longest_fault_ms();
        }
        options
    }

    /// How long the cluster gets between two trials. It forgets a hanging disk in about as long as a fault can last.
    fn patience(&self) -> Deadline {
        Deadline::after(20_000.0 + 2.0 * self.longest_fault_ms())
    }

    pub fn is_stopped(&self) -> bool {
        (self.is_aborted)()
            || self.measure.page.is_closed()
            || self
                .measure
                .progress()
                .is_none_or(|progress| progress.is_stopping)
    }

    /// Returns how long the tick has waited for the page.
    pub async fn tick(&self) -> f64 {
        let (sleeper, woken) = oneshot::channel();
        self.sleepers.borrow_mut().push(sleeper);
        within(woken, TICK_WAIT_MS)
            .await
            .and_then(Result::ok)
            .unwrap_or(TICK_WAIT_MS.into())
    }

    async fn sleep(&self) {
        for _ in 0..RETRY_TICKS {
            self.tick().await;
        }
    }
}
