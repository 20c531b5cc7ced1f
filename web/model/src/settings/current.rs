//! The settings in force in a tab. They come from its URL, from earlier visits, and from changes in
//! any tab.
//!
//! What the URL names overrides everything from before the tab was opened: a user who opens a link
//! expects what it says. Overridden settings stay stored.

use super::{RULE_NAMES, Settings};
use crate::Change;
use crate::merged::{self, Configured};
use crate::names::TabId;

/// Its errors say which value is out of bounds. Then nothing has changed.
pub struct CurrentSettings {
    url: Settings,
    /// When this tab was opened, and the settings that its URL names.
    opened_ms: u64,
    named: Vec<String>,
    /// From earlier visits.
    stored: Change,
    changes: Configured,
    current: Settings,
}

impl CurrentSettings {
    pub fn new(url: Settings) -> Self {
        Self {
            current: url.clone(),
            url,
            opened_ms: 0,
            named: Vec::new(),
            stored: Change::default(),
            changes: Configured::default(),
        }
    }

    pub fn get(&self) -> &Settings {
        &self.current
    }

    /// The changes of all tabs, as far as this one knows.
    pub fn changes(&self) -> &Configured {
        &self.changes
    }

    /// What to store for the next visit.
    pub fn to_store(&self) -> Change {
        self.stored.clone().then(self.changes.only(|_, _| true))
    }

    pub fn open(&mut self, now_ms: f64, named: Vec<String>) {
        (self.opened_ms, self.named) = (now_ms as u64, named);
    }

    /// The rules that the URL names, with the tick that goes with them. The other tabs must learn of these.
    pub fn named_rules(&self, is_named: impl Fn(&str) -> bool) -> Change {
        Change::to(&self.url).only(|name| match name {
            "tick_ms" => is_named("rules"),
            _ => RULE_NAMES.contains(&name) && (is_named(name) || is_named("rules")),
        })
    }

    /// Changes settings that aren't live, because the stored cluster differs from the URL.
    pub fn overrule(&mut self, change: impl Fn(&mut Settings)) {
        change(&mut self.url);
        change(&mut self.current);
    }

    pub fn restore(&mut self, stored: Change) -> Result<(), String> {
        self.url.changed(&stored)?;
        self.stored = stored;
        self.apply()
    }

    pub fn set(&mut self, now_ms: f64, tab: &TabId, change: Change) -> Result<(), String> {
        // Also newer than this tab, in case the clock was set back.
        let stamp = merged::stamp(now_ms, self.changes.newest().max(self.opened_ms), tab);
        let mut changes = Configured::default();
        changes.set(&stamp, change);
        self.merge(changes)
    }

    pub fn merge(&mut self, changes: Configured) -> Result<(), String> {
        self.url.changed(&changes.only(|_, _| true))?;
        self.changes.merge(changes);
        self.apply()
    }

    fn apply(&mut self) -> Result<(), String> {
        let is_named = |name: &str| self.named.iter().any(|named| named == name);
        let stored = self.stored.only(|name| !is_named(name));
        let changes = self
            .changes
            .only(|ms, name| ms >= self.opened_ms || !is_named(name));
        self.current = self.url.changed(&stored.then(changes))?;
        Ok(())
    }
}
