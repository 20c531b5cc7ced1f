//! The one owner of a tab's settings. [`in_force`] computes them from three layers: the defaults, the cluster and a running
//! activity. The cluster's layer has the visitor's own changes, which are stored, and the [`HeldSettings`] of all tabs, which aren't.
//!
//! Only a [`Message`] changes a layer. A tab handles its own messages, and sends them to all others.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{LINK_NAMES, RULE_NAMES, Setting, Settings};
use crate::protocol::names::TabId;
use crate::settings::activity::{Activity, ActivityId, Kind};
use crate::settings::merged::{self, Configured, Stamp};
use crate::{ApiError, Change, Code};

/// How many nodes' reports are kept. Ids grow, so the lowest go first.
const REPORTS_MAX: usize = 256;

/// Each layer overrides those before it. Their values were checked when they were read.
fn in_force(defaults: &Settings, cluster: Change, activity: Change) -> Settings {
    let all = cluster.then(activity);
    defaults.changed(&all).unwrap_or_else(|_| defaults.clone())
}

/// Whether a parameter of the address gives a value to this setting.
fn implies(parameter: &str, setting: &str) -> bool {
    match parameter {
        "rules" => RULE_NAMES.contains(&setting) || setting == "tick_ms",
        "measure" => LINK_NAMES.contains(&setting),
        _ => parameter == setting,
    }
}

pub(super) fn is_live(parameter: &str) -> bool {
    Setting::live().any(|setting| implies(parameter, setting.name))
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Changes of the cluster's settings. Those that a visitor has just `chosen` leave every address.
    Changed {
        changes: Configured,
        chosen: Change,
    },
    Held(HeldSettings),
    /// Their tab has released them or was closed, as this tab has noticed at that time.
    Released {
        since: Stamp,
        at_ms: u64,
    },
    /// It has begun, or has new conditions.
    Activity(Activity),
    /// The time is on the cluster's clock. It is `None` if a tab has only noticed that the activity's lock is free.
    Ended(ActivityId, Option<f64>),
    /// What the nodes of a tab run with.
    Report {
        nodes: Vec<u64>,
        settings: Change,
    },
}

/// Settings that one tab gives to all tabs, such as those of its URL. They override earlier changes for as long as that tab
/// holds their lock.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct HeldSettings {
    pub since: Stamp,
    settings: Change,
}

/// The nodes that run with other settings than this tab, and this tab's values of those settings.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Differences {
    pub nodes: Vec<u64>,
    pub here: Change,
}

pub struct Layers {
    /// As read from the URL. A setting leaves the address only once the cluster has a value for it.
    defaults: Settings,
    /// The cluster's layer: what earlier visits have stored, and what any tab has changed since.
    stored: Change,
    changes: Configured,
    /// The cluster's layer also has these, of all open tabs, but they aren't stored.
    held: Vec<HeldSettings>,
    /// When one of them last began or ended.
    held_changed_ms: u64,
    /// The values that this tab's URL implies, without the settings that a visitor has changed since.
    url: Change,
    activities: Vec<Activity>,
    /// The measurement whose conditions a visitor's change has ended.
    interrupted: Option<ActivityId>,
    newest_ms: u64,
    last_end: Option<(ActivityId, f64)>,
    reports: BTreeMap<u64, Change>,
    current: Settings,
}

impl Layers {
    /// `url` was read from an address with these parameters.
    pub fn new<'a>(url: Settings, parameters: impl Iterator<Item = &'a str>) -> Self {
        let parameters = Vec::from_iter(parameters);
        let is_given = |name: &str| parameters.iter().any(|parameter| implies(parameter, name));
        Self {
            defaults: url.clone(),
            stored: Change::default(),
            changes: Configured::default(),
            held: Vec::new(),
            held_changed_ms: 0,
            url: Change::to(&url).only(|name| is_given(name) && url.why_ignored(name).is_none()),
            activities: Vec::new(),
            interrupted: None,
            newest_ms: 0,
            last_end: None,
            reports: BTreeMap::new(),
            current: url,
        }
    }

    /// The settings in force.
    pub fn get(&self) -> &Settings {
        &self.current
    }

    /// The visitor's own, which return when an activity ends.
    pub fn own(&self) -> Settings {
        self.under(None)
    }

    /// What a visitor's change starts from. It ends a measurement, but not an experiment.
    pub fn editable(&self) -> Settings {
        self.under(self.experiment())
    }

    fn under(&self, activity: Option<&Activity>) -> Settings {
        let conditions = activity.map(|activity| activity.conditions.clone());
        in_force(
            &self.defaults,
            self.cluster(),
            conditions.unwrap_or_default(),
        )
    }

    fn update(&mut self) {
        self.current = self.under(
            self.exclusive()
                .filter(|activity| !self.is_interrupted(&activity.id)),
        );
    }

    fn cluster(&self) -> Change {
        let mut changes = self.changes.clone();
        for held in &self.held {
            changes.set(&held.since, held.settings.clone());
        }
        self.stored.clone().then(changes.all())
    }

    /// The settings that this tab's URL must name, so that a reload changes nothing.
    pub fn to_write_in_url(&self) -> Change {
        // Otherwise `rules` would bring back its own values for these.
        let is_implied = |name: &str| self.url.has("rules") && implies("rules", name);
        self.changes.all().only(is_implied).then(self.url.clone())
    }

    /// The settings that this tab's URL gives to all tabs.
    pub fn of_url(&self) -> Change {
        self.url.clone()
    }

    pub fn is_held(&self, since: &Stamp) -> bool {
        self.held.iter().any(|held| held.since == *since)
    }

    /// When a visitor or a URL last changed a setting, in any tab, in Unix milliseconds. 0 if this tab knows of no change.
    pub fn changed_ms(&self) -> f64 {
        self.changes.newest().max(self.held_changed_ms) as f64
    }

    /// The last activity whose tab has reported its end, and the time of that end.
    pub fn last_end(&self) -> Option<&(ActivityId, f64)> {
        self.last_end.as_ref()
    }

    /// What to store for the next visit.
    pub fn to_store(&self) -> Change {
        Settings::default().less(&self.stored.clone().then(self.changes.all()))
    }

    pub fn activities(&self) -> &[Activity] {
        &self.activities
    }

    pub fn activity(&self, id: &ActivityId) -> Option<&Activity> {
        self.activities.iter().find(|activity| activity.id == *id)
    }

    fn exclusive(&self) -> Option<&Activity> {
        self.activities
            .iter()
            .find(|activity| activity.kind.is_exclusive())
    }

    fn experiment(&self) -> Option<&Activity> {
        self.exclusive()
            .filter(|activity| !activity.kind.is_measurement())
    }

    /// Fails with `BUSY` if something runs that excludes this kind.
    pub fn admit(&self, tab: &str, kind: &Kind) -> Result<(), ApiError> {
        self.activities
            .iter()
            .try_for_each(|running| running.admit(kind, tab))
    }

    /// Gives an id to an activity that [`Self::admit`] has allowed. It runs once its message is handled.
    ///
    /// For an exclusive activity, the caller must hold the exclusive lock, because the message ends any older one.
    /// `lock_holders` are the activities whose locks are held. The id is newer than theirs, even if their messages are still on their way.
    pub fn begin(
        &mut self,
        now_ms: f64,
        tab: &TabId,
        kind: Kind,
        lock_holders: &[Activity],
    ) -> Activity {
        let ids_ms = lock_holders.iter().map(|holder| holder.id.0);
        self.newest_ms = ids_ms.fold(self.newest_ms, u64::max);
        let id = self.stamp(now_ms, tab);
        self.newest_ms = id.0;
        // An experiment that moves here keeps its conditions.
        let moved = self.experiment().filter(|running| running.kind == kind);
        Activity {
            conditions: moved
                .map(|running| running.conditions.clone())
                .unwrap_or_default(),
            revised: id.clone(),
            id,
            kind,
        }
    }

    pub fn is_interrupted(&self, id: &ActivityId) -> bool {
        self.interrupted.as_ref() == Some(id)
    }

    /// Compares this tab with those of these nodes that have reported.
    pub fn differences(&self, nodes: &[u64]) -> Differences {
        let (here, mut found) = (Change::to(&self.current), Differences::default());
        for (id, there) in &self.reports {
            if nodes.contains(id) && *there != here {
                let other = self.current.less(there);
                found.here = found.here.then(here.only(|name| other.has(name)));
                found.nodes.push(*id);
            }
        }
        found
    }

    /// Whether all these nodes have reported the settings that are in force here.
    pub fn confirms(&self, nodes: &[u64]) -> bool {
        let here = Change::to(&self.current);
        nodes
            .iter()
            .all(|id| self.reports.get(id).is_some_and(|there| *there == here))
    }
}

/// These make messages, and change nothing.
impl Layers {
    fn stamp(&self, now_ms: f64, tab: &TabId) -> Stamp {
        merged::stamp(now_ms, self.newest_ms.max(self.changes.newest()), tab)
    }

    /// A visitor's change. Experiments ask people to change their conditions, so that part ends with the experiment.
    pub fn choose(&self, now_ms: f64, tab: &TabId, mut change: Change) -> Vec<Message> {
        let mut messages = Vec::new();
        if let Some(Activity { id, conditions, .. }) = self.experiment() {
            let next = conditions
                .clone()
                .then(change.only(|name| conditions.has(name)));
            messages.extend(self.revise(now_ms, tab, id, next));
            change = change.only(|name| !conditions.has(name));
        }
        let mut changes = self.changes.clone();
        changes.set(&self.stamp(now_ms, tab), change.clone());
        messages.push(Message::Changed {
            changes,
            chosen: change,
        });
        messages
    }

    /// Settings that all tabs have until this one releases them.
    pub fn hold(&self, now_ms: f64, tab: &TabId, settings: Change) -> HeldSettings {
        HeldSettings {
            since: self.stamp(now_ms, tab),
            settings,
        }
    }

    /// Replaces the conditions of an activity.
    ///
    /// # Errors
    /// `CONFLICT` if the new conditions would have no effect, because the activity was replaced or interrupted.
    pub fn revise(
        &self,
        now_ms: f64,
        tab: &TabId,
        id: &ActivityId,
        conditions: Change,
    ) -> Result<Message, ApiError> {
        let refusal = |reason: &str| {
            let message = format!("The temporary settings were not applied, because {reason}.");
            ApiError::new(Code::Conflict, message)
        };
        if self.is_interrupted(id) {
            return Err(refusal("somebody has changed a setting"));
        }
        let activity = self
            .activity(id)
            .ok_or_else(|| refusal("another measurement or experiment has begun"))?;
        Ok(Message::Activity(Activity {
            conditions,
            revised: self.stamp(now_ms, tab),
            ..activity.clone()
        }))
    }

    /// `nodes` are those of this tab.
    pub fn report(&self, nodes: Vec<u64>) -> Message {
        Message::Report {
            nodes,
            settings: Change::to(&self.current),
        }
    }

    /// What a new tab must learn, besides the [`Self::report`].
    pub fn greeting(&self) -> Vec<Message> {
        let changed = Message::Changed {
            changes: self.changes.clone(),
            chosen: Change::default(),
        };
        [changed]
            .into_iter()
            .chain(self.held.iter().cloned().map(Message::Held))
            .chain(self.activities.iter().cloned().map(Message::Activity))
            .collect()
    }
}

/// An error says which value is out of bounds. Then nothing has changed.
impl Layers {
    /// Changes settings that aren't live, because the stored cluster differs from the URL.
    pub fn overrule(&mut self, change: impl Fn(&mut Settings)) {
        change(&mut self.defaults);
        self.update();
    }

    pub fn restore(&mut self, stored: Change) -> Result<(), String> {
        self.defaults.changed(&stored)?;
        self.stored = stored;
        self.update();
        Ok(())
    }

    pub fn handle(&mut self, message: Message) -> Result<(), String> {
        match message {
            Message::Changed { changes, chosen } => self.on_changed(changes, &chosen)?,
            Message::Held(held) => self.on_held(held)?,
            Message::Released { since, at_ms } => {
                self.held.retain(|held| held.since != since);
                self.held_changed_ms = self.held_changed_ms.max(at_ms);
            }
            Message::Activity(activity) => self.on_activity(activity)?,
            Message::Ended(id, at_ms) => {
                self.activities.retain(|activity| activity.id != id);
                self.last_end = at_ms.map(|at_ms| (id, at_ms)).or(self.last_end.take());
            }
            Message::Report { nodes, settings } => {
                self.reports
                    .extend(nodes.into_iter().map(|id| (id, settings.clone())));
                while self.reports.len() > REPORTS_MAX {
                    self.reports.pop_first();
                }
                return Ok(());
            }
        }
        self.update();
        Ok(())
    }

    fn on_changed(&mut self, changes: Configured, chosen: &Change) -> Result<(), String> {
        self.defaults.changed(&changes.all())?;
        let before = self.own();
        self.changes.merge(changes);
        self.url = self.url.only(|name| !chosen.has(name));
        if let Some(running) = self.exclusive()
            && running.kind.is_measurement()
            && !before.less(chosen).is_empty()
        {
            self.interrupted = Some(running.id.clone());
        }
        Ok(())
    }

    fn on_held(&mut self, held: HeldSettings) -> Result<(), String> {
        self.defaults.changed(&held.settings)?;
        if !self.is_held(&held.since) {
            self.newest_ms = self.newest_ms.max(held.since.0);
            self.held_changed_ms = self.held_changed_ms.max(held.since.0);
            self.held.push(held);
        }
        Ok(())
    }

    fn on_activity(&mut self, new: Activity) -> Result<(), String> {
        self.defaults.changed(&new.conditions)?;
        self.newest_ms = self.newest_ms.max(new.revised.0);
        // Exclusive activities get their ids in the order in which they take the exclusive lock, so the older of two has lost it.
        let is_rival = |old: &&mut Activity| {
            old.id == new.id || old.kind.is_exclusive() && new.kind.is_exclusive()
        };
        match self.activities.iter_mut().find(is_rival) {
            Some(old) if (&old.id, &old.revised) < (&new.id, &new.revised) => *old = new,
            Some(_) => {}
            None => self.activities.push(new),
        }
        Ok(())
    }
}
