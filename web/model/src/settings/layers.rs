//! The one owner of a tab's settings. [`in_force`] computes them from four layers: the defaults, the cluster, this tab's URL
//! and a running activity. Only the visitor's own changes are stored. What a URL sets ends with its tab.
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
    Changed {
        changes: Configured,
        chosen: Change,
    },
    UrlOpened(SharedUrl),
    /// Its tab was closed, as this tab has noticed at that time.
    UrlClosed {
        opened: Stamp,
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

/// The settings that one tab's URL gives to all tabs. They override earlier changes for as long as that tab is open.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SharedUrl {
    pub opened: Stamp,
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
    shared_urls: Vec<SharedUrl>,
    /// When one of their tabs was last opened or closed.
    urls_changed_ms: u64,
    /// The values that this tab's URL implies, without the settings that a visitor has changed since.
    url: Change,
    /// The part of the URL that is shared with all tabs. The rest is the URL's layer.
    for_all_tabs: Change,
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
        let implied_by = |is_wanted: fn(&str) -> bool| {
            Change::to(&url).only(|name| {
                let gives = |parameter: &&str| is_wanted(parameter) && implies(parameter, name);
                parameters.iter().any(gives)
            })
        };
        Self {
            defaults: url.clone(),
            stored: Change::default(),
            changes: Configured::default(),
            shared_urls: Vec::new(),
            urls_changed_ms: 0,
            url: implied_by(|_| true),
            for_all_tabs: implied_by(is_for_all_tabs),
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
            self.url.only(|name| !self.for_all_tabs.has(name)),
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
        for url in &self.shared_urls {
            changes.set(&url.opened, url.settings.clone());
        }
        self.stored.clone().then(changes.all())
    }

    /// The settings that this tab's URL must name, so that a reload changes nothing.
    pub fn to_write_in_url(&self) -> Change {
        // Otherwise `rules` would bring back its own values for these.
        let is_implied = |name: &str| self.url.has("rules") && implies("rules", name);
        self.changes.all().only(is_implied).then(self.url.clone())
    }

    pub fn has_shared_url(&self, opened: &Stamp) -> bool {
        self.shared_urls.iter().any(|url| url.opened == *opened)
    }

    /// When a visitor or a URL last changed a setting, in any tab, in Unix milliseconds. 0 if this tab knows of no change.
    pub fn changed_ms(&self) -> f64 {
        self.changes.newest().max(self.urls_changed_ms) as f64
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

    /// The part of this tab's URL that applies to all tabs, if there is any.
    pub fn share_url(&self, now_ms: f64, tab: &TabId) -> Option<SharedUrl> {
        (!self.for_all_tabs.is_empty()).then(|| SharedUrl {
            opened: self.stamp(now_ms, tab),
            settings: self.for_all_tabs.clone(),
        })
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
            .chain(self.shared_urls.iter().cloned().map(Message::UrlOpened))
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
            Message::UrlOpened(url) => self.on_url_opened(url)?,
            Message::UrlClosed { opened, at_ms } => {
                self.shared_urls.retain(|url| url.opened != opened);
                self.urls_changed_ms = self.urls_changed_ms.max(at_ms);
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

    fn on_url_opened(&mut self, url: SharedUrl) -> Result<(), String> {
        self.defaults.changed(&url.settings)?;
        if !self.has_shared_url(&url.opened) {
            self.newest_ms = self.newest_ms.max(url.opened.0);
            self.urls_changed_ms = self.urls_changed_ms.max(url.opened.0);
            self.shared_urls.push(url);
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
