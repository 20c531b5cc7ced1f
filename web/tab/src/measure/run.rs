//! One measurement: it prepares each trial, and reads its writes back.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use futures_channel::oneshot;
use futures_util::future::{join, join_all};
use tabraft::client::Input;
use tabraft::wire::SCAN_MAX;

use super::health::{self, observe};
use super::undo::{self, delete_keys};
use super::{Measure, Progress, rows};
use crate::activities::Guard;
use crate::control::Control;
use crate::control::timer::Timer;
use crate::error::browser_error;
use crate::state::updates::Subscriber;
use crate::suspensions::Suspensions;
use browser::clock::{wall_ms, within};
use browser::deadline::Deadline;
use browser::random::random_number;
use model::experiments::fault::{Failure, Target};
use model::experiments::ledger::writes::Writes;
use model::experiments::load::test_keys::MEASURE;
use model::experiments::measure::conditions::Conditions;
use model::experiments::measure::plan::{Plan, Planned};
use model::experiments::measure::row::{Discarded, Ending, Row};
use model::experiments::measure::trial::{GIVE_UP_TIMEOUTS, TrialResult, WRITE_EVERY_MS};
use model::experiments::measure::undo::Undo;
use model::experiments::set_up::TRIALS;
use model::protocol::messages::{CommandResult, NodeCommand};
use model::recording::event::EventCode;
use model::tab::CALL_TIMEOUT_MS;
use model::{Actor, ApiError, CallOptions, Change, ClusterAction, Code, Update};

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
    guard: &'a Guard,
    /// The node whose disk a person has damaged meanwhile.
    damaged: Rc<Cell<Option<u64>>>,
    is_aborted: &'a dyn Fn() -> bool,
    prefix: String,
    trials: Cell<u64>,
    pub undo: RefCell<Undo>,
    rows: RefCell<Vec<Row>>,
    /// Who waits for the next tick.
    sleepers: Rc<RefCell<Vec<oneshot::Sender<f64>>>>,
    _timer: Timer,
    pub suspensions: Rc<Suspensions>,
}

fn changed(what: &str) -> ApiError {
    ApiError::new(
        Code::Conflict,
        format!("{what} was changed, so the measurement has ended."),
    )
}

impl<'a> Run<'a> {
    pub fn new(
        measure: &'static Measure,
        control: &'static Control,
        guard: &'a Guard,
        left: Undo,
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
        let prefix = format!("{MEASURE}{:08x}/", random_number() as u32);
        Ok(Self {
            measure,
            control,
            is_aborted,
            guard,
            damaged: Rc::default(),
            prefix,
            trials: Cell::default(),
            undo: left.into(),
            rows: RefCell::default(),
            sleepers,
            suspensions: Suspensions::watch()?.into(),
            _timer: timer.map_err(browser_error("The measurement's timer did not start"))?,
        })
    }

    pub async fn measure(self, plan: &Plan) -> Result<Vec<Row>, ApiError> {
        let (updates, damaged) = (self.measure.page.updates, self.damaged.clone());
        let on_damage: Subscriber = Rc::new(move |update| {
            if let Update::Event(event) = update
                && event.code == Some(EventCode::Corrupted)
            {
                damaged.set(Some(event.node));
            }
        });
        if !plan.rows.is_empty() {
            updates.subscribe(on_damage.clone());
        }
        let measured = self.take_trials(plan).await;
        updates.unsubscribe(&on_damage);
        let (ending, measured) = match (self.damaged.get(), measured) {
            _ if self.guard.is_interrupted() => (Ending::SettingChanged, Err(changed("A setting"))),
            (Some(id), _) => (
                Ending::Failed,
                Err(health::conflict(&format!("Node {id}'s disk is damaged"))),
            ),
            (_, Err(error)) => (Ending::Failed, Err(error)),
            _ if self.rows.borrow().iter().any(|row| !row.missing.is_empty()) => {
                (Ending::LostWrite, Ok(()))
            }
            _ => (Ending::Stopped, Ok(())),
        };
        let places = 0..self.rows.borrow().len();
        let error = measured.as_ref().err().map(|error| &error.message);
        let end = |row: &mut Row| (row.ended, row.error) = (Some(ending), error.cloned());
        let stored = places
            .filter(|place| self.rows.borrow()[*place].needs_more())
            .try_for_each(|place| self.update_row(place, end));
        let undone = undo::finish(self.control, self.measure.data, self.undo.take()).await;
        measured.and(stored).and(undone)?;
        Ok(self.rows.take())
    }

    async fn take_trials(&self, plan: &Plan) -> Result<(), ApiError> {
        if !plan.rows.is_empty() {
            self.check_plan(&plan.rows).await?;
        }
        let was_counting = self.control.counter.is_on();
        self.note(|undo| {
            undo.counter = was_counting;
            undo.prefixes.push(self.prefix.clone());
        })
        .await?;
        // Its ledger shares the nodes' disk.
        if was_counting {
            self.control
                .act(Actor::Measurement, ClusterAction::KeepWriting(None))
                .await?;
        }
        // A tab that opens or closes with settings in its URL must not change them.
        let own = Change::to(&self.measure.page.layers().own());
        self.set_conditions(own.clone()).await?;
        if plan.rows.is_empty() {
            self.by_hand().await
        } else {
            self.in_turns(plan, &own).await
        }
    }

    async fn set_conditions(&self, conditions: Change) -> Result<(), ApiError> {
        let set = async || self.guard.set_conditions(conditions.clone()).await;
        self.suspensions.retry(set).await
    }

    async fn check_plan(&self, rows: &[Planned]) -> Result<(), ApiError> {
        self.control.peers.refresh().await?;
        let needs_others = |row: &Planned| {
            row.failure.needs_follower()
                || row.failure.fault.cuts_links()
                || row.change.has("link_loss_pct")
        };
        if self.control.peers.state().voters().len() < 2 && rows.iter().any(needs_others) {
            return Err(ApiError::bad_argument(
                "This needs at least two voters. Add a node.",
            ));
        }
        health::check_no_fault(self.control)?;
        health::check_no_damage(self.control).await
    }

    async fn in_turns(&self, plan: &Plan, own: &Change) -> Result<(), ApiError> {
        let (control, settings, links) = (
            self.control,
            self.measure.page.settings(),
            health::links(self.control),
        );
        for planned in &plan.rows {
            let settings = settings
                .changed(&planned.change)
                .map_err(ApiError::bad_argument)?;
            let place = self.add_row(
                planned.failure,
                health::conditions(control, &settings, &control.status()),
                false,
            );
            let row = &mut self.rows.borrow_mut()[place];
            (row.question, row.planned) = (plan.question, planned.trials);
        }
        let mut trial_ms = Vec::from_iter(plan.rows.iter().map(|row| row.trial_ms(&settings)));
        let members = control.peers.state().members();
        let check_members = || {
            let are_same = control.peers.state().members() == members;
            are_same.ok_or_else(|| changed("The membership"))
        };
        while let Some(place) = self.next_row(&trial_ms) {
            check_members()?;
            let (began_ms, planned) = (wall_ms(), &plan.rows[place]);
            if health::links(control) != links {
                return Err(changed("A link"));
            }
            self.set_conditions(own.clone().then(planned.change.clone()))
                .await?;
            if let Err(error) = self.planned_trial(place, planned.failure).await {
                // A node that is being added or removed looks like one that is down or behind.
                check_members()?;
                return Err(error);
            }
            trial_ms[place] = f64::midpoint(trial_ms[place], wall_ms() - began_ms);
        }
        Ok(())
    }

    /// The first of those with the fewest trials. It also updates the progress, from how long a trial of each row takes.
    fn next_row(&self, trial_ms: &[f64]) -> Option<usize> {
        let rows = self.rows.borrow();
        let open = rows.iter().filter(|row| row.needs_more());
        self.measure
            .set_progress(self.measure.progress().map(|progress| {
                Progress {
                    total: Some(progress.done + open.clone().map(Row::lacking).sum::<u64>()),
                    left_ms: open
                        .clone()
                        .map(|row| row.lacking() as f64 * trial_ms[row.place])
                        .sum(),
                    ..progress
                }
            }));
        open.min_by_key(|row| row.trials.len())
            .map(|row| row.place)
            .filter(|_| !self.is_stopped())
    }

    async fn planned_trial(&self, place: usize, failure: Failure) -> Result<(), ApiError> {
        self.suspensions.retry(async || self.settle().await).await?;
        let Some(target) = Target::choose(failure, &self.control.status(), random_number())
            .filter(|_| !self.is_stopped())
        else {
            return Ok(());
        };
        let trial = self.trial(Some(target)).await?;
        let (result, writes) = (trial.borrow().result(), trial.borrow().writes());
        if !trial.borrow().is_over() {
            return Ok(());
        }
        let result = result
            .ok_or_else(|| self.timeout("No write was acknowledged even before the fault."))?;
        if result.outcome.discarded.is_none()
            && result.conditions != self.rows.borrow()[place].conditions
        {
            return Err(changed("A condition"));
        }
        self.add_trial(place, &result)?;
        // Slow or lossy links can keep the nodes from electing the leader that the check needs.
        if result.outcome.until_repaired {
            self.set_conditions(self.guard.conditions().then(Change::clear_links()))
                .await?;
        }
        self.read_back(Some(place), writes, self.patience_ms())
            .await
    }

    fn slow_links(&self) -> Option<model::settings::SlowLinks> {
        self.measure
            .page
            .settings()
            .slow_links(self.control.peers.state().voters().len())
    }

    fn timeout(&self, sentence: &str) -> ApiError {
        ApiError::new(
            Code::Timeout,
            self.slow_links().map_or(sentence.to_owned(), |links| {
                format!("No trial could begin. {}", links.sentence())
            }),
        )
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
            let (checked, trial) = join(self.read_back(place, writes, f64::INFINITY), next).await;
            let trial = checked.and(trial)?;
            unchecked = (None, trial.borrow().writes());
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
        self.read_back(unchecked.0, unchecked.1, self.patience_ms())
            .await
    }

    /// Waits until all nodes have caught up, and no slow write lengthens an election timeout.
    async fn settle(&self) -> Result<(), ApiError> {
        let (control, deadline, faults_deadline) = (
            self.control,
            Deadline::after(self.patience_ms()),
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
            let cluster = observe(control);
            let is_unequal = cluster.obstacle == Some(Discarded::Disturbed);
            if cluster.has_caught_up(index) && !is_unequal {
                health::check_no_fault(control)?;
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
                health::check_no_fault(control)?;
                if is_unequal {
                    return Err(health::conflict("A node runs with other settings"));
                }
            }
            if deadline.is_over() || faults_deadline.is_over() && self.slow_links().is_some() {
                return Err(self.timeout(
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
        patience_ms: f64,
    ) -> Result<(), ApiError> {
        let (data, options) = (self.measure.data, CallOptions::default());
        for numbers in writes.clone().scans(0) {
            let prefix = writes.scan_prefix(numbers.start);
            let Some(pairs) = self
                .retry(patience_ms, || data.scan(&prefix, SCAN_MAX, options))
                .await?
            else {
                return Ok(());
            };
            writes.on_scan(numbers, &pairs);
        }
        if !writes.missing.is_empty() {
            self.note(|undo| undo.prefixes.retain(|prefix| *prefix != self.prefix))
                .await?;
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
            self.retry(patience_ms, || {
                delete_keys(data, &writes.prefix, at_once, options)
            })
            .await?;
        }
        Ok(())
    }

    /// Repeats a call until it succeeds or the time is up. Returns `None` if it fails after the measurement was stopped.
    async fn retry<T, F: Future<Output = Result<T, ApiError>>>(
        &self,
        patience_ms: f64,
        call: impl Fn() -> F,
    ) -> Result<Option<T>, ApiError> {
        let until_deadline = async || {
            let deadline = Deadline::after(patience_ms);
            loop {
                match call().await {
                    Err(_) if self.is_stopped() => return Ok(None),
                    Err(_) if !deadline.is_over() => self.sleep().await,
                    result => return result.map(Some),
                }
            }
        };
        self.suspensions.retry(until_deadline).await
    }

    fn add_row(&self, failure: Failure, conditions: Conditions, by_hand: bool) -> usize {
        let (status, place) = (self.control.status(), self.rows.borrow().len());
        let mut row = Row::new((self.guard.id.0, place), failure, conditions);
        row.tabs = self.control.tabs_with_members();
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
        self.measure.page.updates.publish(Update::Rows);
        let row = &self.rows.borrow()[place];
        if row.trials.is_empty() {
            Ok(())
        } else {
            rows::store(row)
        }
    }

    /// Notes how to undo a change, before that is made.
    pub async fn note(&self, change: impl FnOnce(&mut Undo)) -> Result<(), ApiError> {
        change(&mut self.undo.borrow_mut());
        let undo = self.undo.borrow().clone();
        undo::store(self.control, &undo).await
    }

    pub fn next_prefix(&self) -> String {
        format!(
            "{}{}/",
            self.prefix,
            self.trials.replace(self.trials.get() + 1) % PREFIXES
        )
    }

    fn longest_fault_ms(&self) -> f64 {
        GIVE_UP_TIMEOUTS * self.measure.page.settings().timeout_ms() as f64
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
    fn patience_ms(&self) -> f64 {
        20_000.0 + 2.0 * self.longest_fault_ms()
    }

    pub fn is_stopped(&self) -> bool {
        (self.is_aborted)()
            || self.guard.is_interrupted()
            || self.damaged.get().is_some()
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
