//! Changes settings in all tabs while the cluster runs, and keeps them for the next visit.
//!
//! Only differences from the defaults are stored. They survive *Start over*, but not the
//! deletion of the cluster. Every tab stores all changes that it knows of. So if several tabs change settings at the
//! same time, the last one to write has all of them.

use super::nodes::Nodes;
use super::peers::Peers;
use crate::error::warn_if_failed;
use crate::page::{address, json};
use browser::clock::wall_ms;
use browser::web_storage;
use model::event::Occurrence;
use model::merged::Configured;
use model::notice::Cause;
use model::protocol::TabMessage;
use model::settings::Settings;
use model::{ApiError, Change};

#[derive(Clone, Copy)]
pub struct LiveSettings {
    pub(super) peers: &'static Peers,
    pub(super) nodes: &'static Nodes,
}

impl LiveSettings {
    /// Fails with `BAD_ARGUMENT`, which names the value that is out of bounds. Then nothing
    /// changes.
    pub async fn configure(self, change: Change) -> Result<(), ApiError> {
        let (peers, page) = (self.peers, self.peers.page);
        let tab = &peers.connected().await?.tabs.tab;
        let out_of_bounds = |wanted| ApiError::bad_argument(format!("{wanted}."));
        let before = page.settings();
        peers
            .backend
            .check_settings(page, &before.changed(&change).map_err(out_of_bounds)?)?;
        page.settings
            .borrow_mut()
            .set(wall_ms(), tab, change)
            .map_err(out_of_bounds)?;
        // Before the other tabs learn of it, because they then store their own settings as well.
        self.store();
        self.send();
        peers.on_state_changed();
        self.update_address(&before);
        let after = page.settings();
        let differing = before
            .values()
            .zip(after.values())
            .filter(|(before, after)| before != after);
        let changes: Vec<_> = differing
            .map(|(_, (name, value))| (name.to_owned(), value))
            .collect();
        if !changes.is_empty() {
            peers.report(0, Occurrence::Configured(changes));
        }
        self.nodes.update_all().await
    }

    /// A simulation keeps its address, because a reload begins it again.
    fn update_address(self, before: &Settings) {
        let page = self.peers.page;
        if before.rules() != page.settings().rules() && !page.capabilities.time {
            address::remove_rules();
        }
    }

    /// Makes the rules that this tab's URL names those of the whole cluster.
    pub(super) fn share_named_rules(self) {
        let settings = &self.peers.page.settings;
        let named = address::current();
        let change = settings
            .borrow()
            .named_rules(|wanted| named.get(wanted).is_some());
        if let Some(connection) = self
            .peers
            .connection()
            .filter(|_| !change.is_empty() && !self.peers.page.capabilities.time)
        {
            // They were checked when the URL was read.
            _ = settings
                .borrow_mut()
                .set(wall_ms(), &connection.tabs.tab, change);
            self.store();
            self.send();
        }
    }

    /// Sends the other tabs all changes that this one knows of.
    pub(super) fn send(self) {
        let changes = self.peers.page.settings.borrow().changes().clone();
        if changes.newest() > 0 {
            self.peers.send(TabMessage::Configured(changes));
        }
    }

    /// Applies the changes that another tab knows of.
    pub(super) fn merge(self, changes: Configured) {
        let page = self.peers.page;
        let before = (page.settings(), page.settings.borrow().to_store());
        if let Err(wanted) = page.settings.borrow_mut().merge(changes) {
            return page.notices.add(
                Cause::SettingsIgnored,
                &format!("Settings from another tab were ignored: {wanted}."),
            );
        }
        if before.1 != page.settings.borrow().to_store() {
            self.store();
        }
        if before.0 != page.settings() {
            self.update_address(&before.0);
            self.peers.on_state_changed();
            self.nodes.update_here_soon();
        }
    }

    /// Applies the settings that were stored for this cluster.
    pub(crate) fn restore(self, identity: u64) {
        let page = self.peers.page;
        let named = address::current().names().map(str::to_owned).collect();
        page.settings.borrow_mut().open(wall_ms(), named);
        let stored = web_storage::local().and_then(|storage| storage.get_item(&self.key()).ok()?);
        let Some(text) = stored
            .as_ref()
            .and_then(|text| text.strip_prefix(&format!("{identity:016x} ")))
        else {
            return;
        };
        match json::from_str(text).map(|change| page.settings.borrow_mut().restore(change)) {
            Some(Ok(())) => {}
            Some(Err(wanted)) => page.notices.add(
                Cause::SettingsIgnored,
                &format!("Settings kept for this cluster were ignored: {wanted}."),
            ),
            None => page.notices.add(
                Cause::SettingsIgnored,
                "Settings kept for this cluster cannot be read.",
            ),
        }
    }

    fn store(self) {
        if let Some(connection) = self
            .peers
            .connection()
            .filter(|_| !self.peers.page.is_closed())
        {
            self.store_for(connection.identity);
        }
    }

    /// Stores the settings for this cluster, or for the one that takes its place.
    pub(super) fn store_for(self, identity: u64) {
        let page = self.peers.page;
        // A cluster in this browser may have the same name as one that isn't.
        let Some(storage) = web_storage::local().filter(|_| page.capabilities.disks) else {
            return;
        };
        let change = Settings::default().less(&page.settings.borrow().to_store());
        let stored = if change.is_empty() {
            storage.remove_item(&self.key())
        } else {
            json::to_string(&change)
                .and_then(|json| storage.set_item(&self.key(), &format!("{identity:016x} {json}")))
        };
        warn_if_failed("store the settings", stored);
    }

    fn key(self) -> String {
        model::storage_keys::local::settings(&self.peers.page.name)
    }
}
