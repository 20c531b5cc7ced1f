//! Changes settings in all tabs while the cluster runs.
//!
//! Changes are stored separately from the settings in each tab's URL. They are sent to all tabs, including
//! those opened later. `merged` decides which change to a setting wins when several tabs make one at once.
//! [`saved_settings`] keeps the changes for the next visit.

mod saved_settings;

use super::Nodes;
use crate::page::address;
use browser::clock::wall_ms;
use model::event::Occurrence;
use model::merged::{self, Configured};
use model::names::TabId;
use model::protocol::Word;
use model::settings::{NODES_MAX, Settings, cluster_name};
use model::{ApiError, Change, Update};

/// All changes to the settings.
#[derive(Default)]
pub struct Changed {
    /// Kept from earlier visits.
    kept: Change,
    /// Changes by any tab, as far as this one knows.
    changes: Configured,
    /// When this tab was opened, and the settings that its URL names. These override earlier changes.
    opened_ms: u64,
    named: Vec<String>,
    /// The settings in force, if anything was changed.
    pub settings: Option<Settings>,
}

/// How much of this cluster's name the name of a similar one begins with.
const NAME_KEPT_MAX: usize = 58;

impl Changed {
    /// No changes yet, for a tab that is being opened.
    pub fn since(now_ms: f64, named: Vec<String>) -> Self {
        Self {
            opened_ms: now_ms as u64,
            named,
            ..Self::default()
        }
    }

    /// Applies changes from earlier visits. `address` has the settings of this tab's URL.
    ///
    /// # Errors
    /// Which value is out of bounds. Then nothing is applied.
    pub fn keep(&mut self, kept: Change, address: &Settings) -> Result<(), String> {
        Settings::default().changed(&kept)?;
        self.kept = kept;
        self.apply(address)
    }

    /// Replaces all earlier changes by these settings.
    ///
    /// # Errors
    /// As [`Changed::keep`].
    pub fn adopt(
        &mut self,
        now_ms: f64,
        settings: &Settings,
        address: &Settings,
    ) -> Result<(), String> {
        let newest = self.changes.newest().max(self.opened_ms);
        let stamp = merged::stamp(now_ms, newest, &TabId::new());
        self.changes.set(&stamp, Change::to(settings));
        self.apply(address)
    }

    /// What to keep for the next visit.
    pub fn all(&self) -> Change {
        self.kept.clone().then(self.changes.only(|_, _| true))
    }

    fn apply(&mut self, address: &Settings) -> Result<(), String> {
        let is_named = |name: &str| self.named.iter().any(|named| named == name);
        let kept = self.kept.only(|name| !is_named(name));
        let changes = self
            .changes
            .only(|ms, name| ms >= self.opened_ms || !is_named(name));
        self.settings = Some(address.changed(&kept.then(changes))?);
        Ok(())
    }
}

impl Nodes {
    /// Changes settings in all tabs and for later visits.
    ///
    /// # Errors
    /// `BAD_ARGUMENT`, which names the value that is out of bounds. Then nothing is changed.
    pub async fn configure(&self, change: Change) -> Result<(), ApiError> {
        let joined = self.joined().await?;
        let out_of_bounds = |wanted| ApiError::bad_argument(format!("{wanted}."));
        let before = self.settings();
        let after = before.changed(&change).map_err(out_of_bounds)?;
        self.kind().check_settings(&after)?;
        {
            let mut changed = self.changed().borrow_mut();
            // Also newer than this tab, in case the clock was set back.
            let newest = changed.changes.newest().max(changed.opened_ms);
            let stamp = merged::stamp(wall_ms(), newest, &joined.tabs.tab);
            changed.changes.set(&stamp, change);
            changed
                .apply(self.named_settings())
                .map_err(out_of_bounds)?;
        }
        // Before the other tabs hear of it, because they then store their own settings as well.
        self.keep_settings();
        joined.tabs.say(self.configured_word());
        self.watch_peers();
        self.tell(Update::Status);
        let changes = difference(&before, &self.settings());
        if !changes.is_empty() {
            self.report(0, Occurrence::Configured(changes));
        }
        self.inform_all().await
    }

    /// A URL that opens a similar cluster in another browser: with the same settings and number of voters,
    /// without data, and optionally with an experiment. It has a name of its own, because the other person may
    /// have a cluster with this one's.
    ///
    /// # Errors
    /// `BAD_ARGUMENT`: no experiment can have this name. `BROWSER`.
    pub(in crate::cluster) fn link_to_similar(
        &self,
        experiment: Option<&str>,
    ) -> Result<String, ApiError> {
        let mut settings = self.settings();
        let voters = self.0.view.borrow().voters().len() as u64;
        settings.nodes = voters.clamp(1, NODES_MAX);
        let identity = self.0.joined.get().map_or(0, |it| it.identity);
        let name = &settings.cluster[..settings.cluster.len().min(NAME_KEPT_MAX)];
        settings.cluster = format!("{name}-{}{:04x}", settings.nodes, identity as u16);
        let mut parameters = settings.unusual();
        parameters.retain(|(name, _)| *name != "nodes");
        parameters.extend(experiment_parameter(experiment)?);
        // Text after the link may become a part of the last parameter. A number survives that.
        parameters.push(("nodes", settings.nodes.to_string()));
        address::with(&parameters)
    }

    /// The changes since this tab and the others were opened. May be empty.
    pub(crate) fn configured_word(&self) -> Word {
        Word::Configured(self.changed().borrow().changes.clone())
    }

    pub(crate) fn has_configured(&self) -> bool {
        self.changed().borrow().changes.newest() > 0
    }

    /// Applies settings that another tab has changed.
    pub(crate) fn on_configured(&self, changes: Configured) {
        if let Err(wanted) = Settings::default().changed(&changes.only(|_, _| true)) {
            return self.notice(format!("Settings from another tab were ignored: {wanted}."));
        }
        let before = (self.settings(), self.changed().borrow().all());
        {
            let mut changed = self.changed().borrow_mut();
            changed.changes.merge(changes);
            if let Err(wanted) = changed.apply(self.named_settings()) {
                drop(changed);
                return self.notice(format!("Settings from another tab were ignored: {wanted}."));
            }
        }
        if before.1 != self.changed().borrow().all() {
            // Tabs that change settings at the same time each store their own first, so store the merged
            // ones.
            self.keep_settings();
        }
        if before.0 != self.settings() {
            self.watch_peers();
            self.tell(Update::Status);
            self.inform_here_soon();
        }
    }
}

/// # Errors
/// `BAD_ARGUMENT`: no experiment can have this name.
pub fn experiment_parameter(
    name: Option<&str>,
) -> Result<Option<(&'static str, String)>, ApiError> {
    let name = name.map(cluster_name).transpose().map_err(|wanted| {
        ApiError::bad_argument(format!("The experiment's name must be {wanted}."))
    })?;
    Ok(name.map(|name| ("experiment", name)))
}

/// The settings that differ, with their new values.
fn difference(before: &Settings, after: &Settings) -> Vec<(String, String)> {
    let pairs = before.values().zip(after.values());
    pairs
        .filter(|(before, after)| before != after)
        .map(|(_, (name, value))| (name.to_owned(), value))
        .collect()
}
