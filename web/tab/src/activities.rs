//! The one guard of measurements, experiments, loads and speed tests. [`model::settings::activity`] says which may run together.
//!
//! Each activity holds a lock of its own. Its conditions (temporary settings) are never stored, and end with that lock
//! in every tab, so they need no undo.
//!
//! Measurements and experiments also hold the cluster's one exclusive lock, [`names::faults_lock`]. They take it before
//! they announce themselves, because an announcement ends the conditions of the activity that ran before.
//!
//! Activities begin one at a time, under [`names::admission_lock`]. An announcement can be late, so a tab finds out what
//! runs from the locks that are held.

use futures_util::future::{FutureExt, RemoteHandle, pending};
use wasm_bindgen_futures::spawn_local;

use crate::control::Control;
use crate::page::experiment_note::unfinished_experiment;
use crate::state::PageState;
use browser::clock::{cluster_ms, wall_ms, within};
use browser::lock::{self, Held, LockState, Mode};
use model::account::list::Deed;
use model::api::speed::Disturbance;
use model::protocol::names::{self, TabId};
use model::settings::activity::{Activity, ActivityId, Kind};
use model::settings::layers::Message;
use model::{ApiError, Change, Code, Update};
use storage::registry::RegistryError;

/// How long to wait for the exclusive lock, or for a rival's lock. An activity that has just ended can still hold these,
/// and after each experiment, other tabs take the exclusive lock for a moment to look for changes to undo.
const RELEASE_WAIT_MS: u32 = 2_000;
/// How long to wait while other activities are being admitted.
const ADMISSION_WAIT_MS: u32 = 5 * RELEASE_WAIT_MS;

#[derive(Clone, Copy)]
pub struct Activities {
    page: &'static PageState,
    control: Option<&'static Control>,
}

/// Its activity ends when it is dropped.
pub struct Guard {
    pub(crate) activities: Activities,
    pub id: ActivityId,
    /// The task that holds its lock, if the cluster has other tabs.
    _lock: Option<RemoteHandle<()>>,
    exclusive_lock: Option<Held>,
    has_moved: std::cell::Cell<bool>,
}

impl Activities {
    pub(crate) fn new(page: &'static PageState, control: Option<&'static Control>) -> Self {
        Self { page, control }
    }

    /// This tab's id. A client of etcd has none.
    pub fn tab(self) -> TabId {
        let connection = self.control.and_then(|control| control.peers.connection());
        connection
            .map(|connection| connection.tabs.tab.clone())
            .unwrap_or_default()
    }

    /// # Errors
    /// `BUSY` if something runs that excludes this kind, in any tab.
    pub(crate) fn check(self, kind: &Kind) -> Result<(), ApiError> {
        self.page.layers().admit(&self.tab(), kind)
    }

    /// What uses the cluster now, in any tab, besides the speed test with this id.
    pub(crate) fn disturbances_of(self, speed_test: &ActivityId) -> Vec<Disturbance> {
        let layers = self.page.layers();
        let keeps_writing = self.control.is_some_and(|control| control.counter.is_on());
        layers
            .activities()
            .iter()
            .filter(|activity| activity.id != *speed_test)
            .map(|activity| Disturbance::from(&activity.kind))
            .chain(keeps_writing.then_some(Disturbance::KeepWriting))
            .collect()
    }

    /// Begins an activity, and announces it to all tabs.
    ///
    /// # Errors
    /// `BUSY` as for [`Self::check`], or if an exclusive activity doesn't get the exclusive lock.
    pub(crate) async fn begin(self, kind: Kind) -> Result<Guard, ApiError> {
        self.begin_with(kind, Mode::Wait).await
    }

    /// Like [`Self::begin`], but continues an experiment that another tab runs, by stealing the exclusive lock.
    pub(crate) async fn take_over(self, kind: Kind) -> Result<Guard, ApiError> {
        self.begin_with(kind, Mode::Steal).await
    }

    async fn begin_with(self, kind: Kind, mode: Mode) -> Result<Guard, ApiError> {
        self.page.ready().await?;
        self.check(&kind)?;
        let _admission = self.take_admission_lock().await?;
        let lock_holders = self.lock_holders().await?;
        self.check_lock_holders(&kind, &lock_holders).await?;
        let exclusive_lock = self.take_exclusive_lock(&kind, mode).await?;
        let activity =
            self.page
                .settings
                .borrow_mut()
                .begin(wall_ms(), &self.tab(), kind, &lock_holders);
        let lock = self.hold_lock(&activity).await?;
        let id = activity.id.clone();
        if let Some(control) = self.control.filter(|_| activity.kind.is_load()) {
            control.record(Deed::Load);
        }
        self.publish(Message::Activity(activity));
        Ok(Guard {
            activities: self,
            id,
            _lock: lock,
            exclusive_lock,
            has_moved: false.into(),
        })
    }

    /// The control of a cluster that other tabs share. A simulated cluster and a client of etcd need no locks.
    fn shared_control(self) -> Option<&'static Control> {
        self.control.filter(|_| !self.page.capabilities.time)
    }

    async fn take_admission_lock(self) -> Result<Option<Held>, ApiError> {
        if self.shared_control().is_none() {
            return Ok(None);
        }
        let name = names::admission_lock(&self.page.name);
        let answer = within(lock::acquire(&name, Mode::Wait), ADMISSION_WAIT_MS).await;
        let message = "Another tab is starting an experiment, a measurement or a load, and doesn't answer. Show that tab or close it.";
        let answer = answer.ok_or_else(|| ApiError::new(Code::Busy, message))?;
        Ok(answer.map_err(RegistryError::from)?)
    }

    /// The activities whose locks are held, in any tab.
    async fn lock_holders(self) -> Result<Vec<Activity>, RegistryError> {
        if self.shared_control().is_none() {
            return Ok(Vec::new());
        }
        let locks = lock::query().await?;
        let held = locks.iter().filter(|(_, state)| *state == LockState::Held);
        Ok(held
            .filter_map(|(name, _)| Activity::from_lock_name(&self.page.name, name))
            .collect())
    }

    /// Fails with `BUSY` if one of these activities excludes this kind, and doesn't end at once.
    async fn check_lock_holders(self, kind: &Kind, holders: &[Activity]) -> Result<(), ApiError> {
        self.check(kind)?;
        // An experiment that has moved away from a frozen tab keeps its lock there. So the exclusive lock decides about experiments.
        for holder in holders
            .iter()
            .filter(|holder| !matches!(holder.kind, Kind::Experiment { .. }))
        {
            if let Err(busy) = holder.admit(kind, &self.tab()) {
                let name = holder.lock_name(&self.page.name);
                within(lock::acquire(&name, Mode::Shared), RELEASE_WAIT_MS)
                    .await
                    .ok_or(busy)?
                    .map_err(RegistryError::from)?;
            }
        }
        Ok(())
    }

    /// Returns `None` if this activity doesn't need the lock.
    async fn take_exclusive_lock(self, kind: &Kind, mode: Mode) -> Result<Option<Held>, ApiError> {
        if !kind.is_exclusive() || self.shared_control().is_none() {
            return Ok(None);
        }
        let name = names::faults_lock(&self.page.name);
        let answer = within(lock::acquire(&name, mode), RELEASE_WAIT_MS).await;
        let held = answer.transpose().map_err(RegistryError::from)?.flatten();
        // An experiment whose tab has closed holds no lock. Only another experiment can continue or undo it.
        let unfinished = unfinished_experiment(&self.page.name);
        if held.is_some() && (unfinished.is_none() || !kind.is_measurement()) {
            return Ok(held);
        }
        // The announcement of the lock's holder may have arrived meanwhile, and gives the most exact message.
        self.check(kind)?;
        let message = match unfinished {
            Some(title) => format!(
                "The experiment “{title}” has not ended yet. End it first, in the tab that shows it."
            ),
            None => {
                "Another measurement or experiment of this cluster has not ended yet.".to_owned()
            }
        };
        Err(ApiError::new(Code::Busy, message))
    }

    async fn hold_lock(
        self,
        activity: &Activity,
    ) -> Result<Option<RemoteHandle<()>>, RegistryError> {
        let Some(control) = self.shared_control() else {
            return Ok(None);
        };
        let name = activity.lock_name(&self.page.name);
        let mut held = lock::acquire(&name, Mode::Wait).await?;
        let hold = async move {
            // In a room, a lock ends with the device's connection.
            while let Some(lock) = held {
                lock.lost().await;
                held = lock::acquire(&name, Mode::Wait).await.unwrap_or_default();
                control.settings.greet();
            }
        };
        let (task, handle) = hold.remote_handle();
        spawn_local(task);
        Ok(Some(handle))
    }

    /// Returns whether the settings in force have changed.
    fn publish(self, message: Message) -> bool {
        if let Some(control) = self.control {
            return control.settings.publish([message]);
        }
        // Only conditions can be refused, and activities on etcd have none.
        _ = self.page.settings.borrow_mut().handle(message);
        self.page.updates.publish(Update::Settings);
        false
    }
}

impl Guard {
    pub fn conditions(&self) -> Change {
        let layers = self.activities.page.layers();
        layers
            .activity(&self.id)
            .map(|activity| activity.conditions.clone())
            .unwrap_or_default()
    }

    /// Replaces its conditions, and waits until all nodes have them.
    ///
    /// # Errors
    /// `CONFLICT` if they can't take effect any more; `BAD_ARGUMENT`; `TIMEOUT` if a node's tab doesn't answer.
    pub async fn set_conditions(&self, conditions: Change) -> Result<(), ApiError> {
        let Activities { page, control } = self.activities;
        let settings = control
            .ok_or_else(|| page.unsupported("Changing settings"))?
            .settings;
        settings.check(&conditions)?;
        let message = page.layers().revise(
            wall_ms(),
            &self.activities.tab(),
            &self.id,
            conditions.clone(),
        )?;
        let has_changed = self.activities.publish(message);
        // Otherwise a frozen tab would hold up an activity that needs nothing of it.
        if has_changed
            || settings
                .differences()
                .here
                .names()
                .any(|name| conditions.has(name))
        {
            settings.sync().await?;
        }
        Ok(())
    }

    /// Whether a visitor has changed a setting during this measurement.
    pub fn is_interrupted(&self) -> bool {
        self.activities.page.layers().is_interrupted(&self.id)
    }

    /// Becomes ready only if another tab steals the exclusive lock, or a room's connection ends.
    pub fn exclusive_lock_lost(&self) -> impl Future<Output = ()> + use<> {
        let lost = self.exclusive_lock.as_ref().map(Held::lost);
        async move {
            match lost {
                Some(lost) => lost.await,
                None => pending().await,
            }
        }
    }

    /// Another tab takes this experiment over. Its conditions stay until then.
    pub fn mark_moved(&self) {
        self.has_moved.set(true);
    }
}

impl Drop for Guard {
    fn drop(&mut self) {
        let activity = self.activities.page.layers().activity(&self.id).cloned();
        match self.activities.control.zip(activity) {
            Some((control, activity)) if self.has_moved.get() => {
                control.settings.end_with_lock(activity)
            }
            _ => {
                _ = self
                    .activities
                    .publish(Message::Ended(self.id.clone(), Some(cluster_ms())))
            }
        }
    }
}
