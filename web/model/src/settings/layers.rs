//! The one owner of a tab's settings. [`in_force`] computes them from four layers.
//!
//! Only a [`Message`] changes a layer. A tab handles its own messages, and sends them to all others.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{Durability, LINK_NAMES, RULE_NAMES, Setting, Settings};
use crate::protocol::names::TabId;
use crate::settings::activity::{Activity, ActivityId, Kind};
use crate::settings::merged::{self, Configured, Stamp};
use crate::{ApiError, Change, Code};

/// How many nodes' reports are kept. Ids grow, so the lowest go first.
const REPORTS_MAX: usize = 256;

/// Each layer overrides those before it. Their values were checked when they were read.
fn in_force(defaults: &Settings, cluster: Change, address: Change, activity: Change) -> Settings {
    let all = cluster.then(address).then(activity);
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

/// Whether a parameter applies to all tabs, and not only to the nodes of its own.
fn is_for_all_tabs(parameter: &str) -> bool {
    RULE_NAMES
        .iter()
        .chain(&LINK_NAMES)
        .any(|setting| implies(parameter, setting))
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Changes of the cluster's settings. Those that a visitor has just `chosen` leave every address.
    Changed { changes: Configured, chosen: Change },
    /// It has begun, or has new conditions.
    Activity(Activity),
    /// The time is on the cluster's clock. It is `None` if a tab has only noticed that the activity's lock is free.
    Ended(ActivityId, Option<f64>),
    /// What the nodes of a tab run with.
    Report {
        nodes: Vec<u64>,
        settings: Change,
        durability: Durability,
    },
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
    /// The address's layer: the values with which the tab was opened, as far as these parameters imply them.
    opened_with: Change,
    parameters: Vec<String>,
    activities: Vec<Activity>,
    /// The measurement whose conditions a visitor's change has ended.
    interrupted: Option<ActivityId>,
    newest_ms: u64,
    last_end: Option<(ActivityId, f64)>,
    reports: BTreeMap<u64, (Change, Durability)>,
    current: Settings,
}

impl Layers {
    /// `url` was read from an address with these parameters.
    pub fn new<'a>(url: Settings, parameters: impl Iterator<Item = &'a str>) -> Self {
        Self {
            defaults: url.clone(),
            stored: Change::default(),
            changes: Configured::default(),
            opened_with: Change::to(&url),
            parameters: parameters
                .filter(|parameter| is_live(parameter))
                .map(str::to_owned)
                .collect(),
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
            self.address(|_| true),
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
        self.stored.clone().then(self.changes.all())
    }

    fn address(&self, is_wanted: fn(&str) -> bool) -> Change {
        self.opened_with.only(|name| {
            self.parameters
                .iter()
                .any(|parameter| is_wanted(parameter) && implies(parameter, name))
        })
    }

    /// The parameters of settings that are still in this tab's address.
    pub fn parameters(&self) -> &[String] {
        &self.parameters
    }

    /// When a visitor last changed a setting, in any tab, in Unix milliseconds. 0 if this tab knows of no change.
    pub fn changed_ms(&self) -> f64 {
        self.changes.newest() as f64
    }

    /// The last activity whose tab has reported its end, and the time of that end.
    pub fn last_end(&self) -> Option<&(ActivityId, f64)> {
        self.last_end.as_ref()
    }

    /// What to store for the next visit.
    pub fn to_store(&self) -> Change {
        Settings::default().less(&self.cluster())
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
        for (id, (there, _)) in &self.reports {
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
        nodes.iter().all(|id| {
            self.reports
                .get(id)
                .is_some_and(|(there, _)| *there == here)
        })
    }

    /// What these nodes have reported, unless they differ.
    pub fn durability(&self, nodes: &[u64]) -> Option<Durability> {
        let mut all = nodes.iter().filter_map(|id| Some(self.reports.get(id)?.1));
        let first = all.next().unwrap_or(self.current.durability);
        all.all(|other| other == first).then_some(first)
    }
}

/// These make messages, and change nothing.
impl Layers {
    fn stamp(&self, now_ms: f64, tab: &TabId) -> Stamp {
        merged::stamp(now_ms, self.newest_ms.max(self.changes.newest()), tab)
    }

    fn changed(&self, now_ms: f64, tab: &TabId, change: Change, is_choice: bool) -> Message {
        let (chosen, mut changes) = (change.only(|_| is_choice), self.changes.clone());
        changes.set(&self.stamp(now_ms, tab), change);
        Message::Changed { changes, chosen }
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
        messages.push(self.changed(now_ms, tab, change, true));
        messages
    }

    /// Makes this tab's address the cluster's settings, so that a page that it opens needs no parameters.
    pub fn adopt_address(&self, now_ms: f64, tab: &TabId) -> Message {
        self.changed(now_ms, tab, self.address(|_| true), false)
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
            durability: self.current.durability,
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

    /// Gives the cluster those settings of the address that apply to all tabs. Returns the message for the other tabs.
    pub fn open(&mut self, now_ms: f64, tab: &TabId, is_reload: bool) -> Option<Message> {
        let shared = Some(self.address(is_for_all_tabs)).filter(|shared| !shared.is_empty())?;
        let message = self.changed(now_ms, tab, shared.clone(), !is_reload);
        self.changes.set(&self.stamp(now_ms, tab), shared);
        Some(message)
    }

    pub fn handle(&mut self, message: Message) -> Result<(), String> {
        match message {
            Message::Changed { changes, chosen } => self.on_changed(changes, &chosen)?,
            Message::Activity(activity) => self.on_activity(activity)?,
            Message::Ended(id, at_ms) => {
                self.activities.retain(|activity| activity.id != id);
                self.last_end = at_ms.map(|at_ms| (id, at_ms)).or(self.last_end.take());
            }
            Message::Report {
                nodes,
                settings,
                durability,
            } => {
                self.reports.extend(
                    nodes
                        .into_iter()
                        .map(|id| (id, (settings.clone(), durability))),
                );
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
        // What an address gives all tabs must not stay behind the cluster, or a reload would bring it back.
        let shared = self.address(is_for_all_tabs);
        let outdated = self.defaults.less(&self.changes.all());
        let is_outdated = shared
            .names()
            .any(|name| chosen.has(name) || outdated.has(name));
        let gone = shared.only(|_| is_outdated).then(chosen.clone());
        self.parameters
            .retain(|parameter| !gone.names().any(|name| implies(parameter, name)));
        if let Some(running) = self.exclusive()
            && running.kind.is_measurement()
            && !before.less(chosen).is_empty()
        {
            self.interrupted = Some(running.id.clone());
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
