//! The one guard of measurements, experiments, loads and speed tests. [`model::activity`] says which may run together.
//!
//! An activity holds a lock. Its conditions are never stored, and end with that lock in every tab, so they need no undo.

use futures_util::future::{FutureExt, RemoteHandle};
use wasm_bindgen_futures::spawn_local;

use crate::control::Control;
use crate::state::PageState;
use browser::clock::wall_ms;
use browser::lock::{self, Mode};
use model::activity::{ActivityId, Kind};
use model::names::{self, TabId};
use model::settings::layers::Message;
use model::{ApiError, Change, Update};
use storage::registry::RegistryError;

#[derive(Clone, Copy)]
pub struct Activities {
    page: &'static PageState,
    control: Option<&'static Control>,
}

/// Its activity ends when it is dropped.
pub struct Guard {
    activities: Activities,
    pub id: ActivityId,
    /// The task that holds its lock, if the cluster has other tabs.
    _lock: Option<RemoteHandle<()>>,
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

    /// Fails like [`Self::check`].
    pub(crate) async fn begin(self, kind: Kind) -> Result<Guard, ApiError> {
        self.page.ready().await?;
        let activity = self
            .page
            .settings
            .borrow_mut()
            .begin(wall_ms(), &self.tab(), kind)?;
        let lock = self.hold_lock(&activity.id).await?;
        // Another one may have begun meanwhile.
        self.check(&activity.kind)?;
        let id = activity.id.clone();
        self.publish(Message::Activity(activity));
        Ok(Guard {
            activities: self,
            id,
            _lock: lock,
            has_moved: false.into(),
        })
    }

    async fn hold_lock(self, id: &ActivityId) -> Result<Option<RemoteHandle<()>>, RegistryError> {
        let Some(control) = self.control.filter(|_| !self.page.capabilities.time) else {
            return Ok(None);
        };
        let name = names::activity_lock(&self.page.name, id);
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
        );
        let has_changed = message.is_some_and(|message| self.activities.publish(message));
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
            _ => _ = self.activities.publish(Message::Ended(self.id.clone())),
        }
    }
}
