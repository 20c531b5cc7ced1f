//! Connects the [layers](model::settings::layers) of settings to the other tabs, the nodes, the address and the storage.
//!
//! Every tab stores all changes that it knows of. So if several tabs change settings at the same time, the last one to
//! write has all of them.

use std::pin::pin;

use futures_channel::oneshot;
use futures_util::future::{pending, select};
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use super::nodes::Nodes;
use super::peers::Peers;
use crate::page::{address, reload, stored_settings};
use browser::clock::wall_ms;
use browser::lock::{self, Mode};
use model::api::notice::Cause;
use model::api::status::NODES_MAX;
use model::protocol::messages::TabMessage;
use model::protocol::names;
use model::recording::event::Occurrence;
use model::settings::activity::{Activity, Kind};
use model::settings::ignored;
use model::settings::layers::{Differences, HeldSettings, Message};
use model::settings::merged::Stamp;
use model::{ApiError, Change, Update};

/// How long the conditions of a portable experiment outlast its tab, so that the next tab can take it over.
const TAKE_OVER_MS: u32 = 3_000;

#[derive(Clone, Copy)]
pub struct LiveSettings {
    pub(super) peers: &'static Peers,
    pub(super) nodes: &'static Nodes,
}

/// The settings that [`LiveSettings::hold`] has applied. They end when this is dropped, or when its tab ends.
pub struct Hold {
    _release: oneshot::Sender<()>,
}

impl LiveSettings {
    /// A visitor's change. Fails with `BAD_ARGUMENT`, which names the value that is out of bounds. Then nothing changes.
    pub(super) async fn configure(self, change: Change) -> Result<(), ApiError> {
        let tab = &self.peers.connected().await?.tabs.tab;
        self.check(&change)?;
        let messages = self.peers.page.layers().choose(wall_ms(), tab, change);
        self.publish(messages);
        self.sync().await
    }

    pub(crate) fn check(self, change: &Change) -> Result<(), ApiError> {
        let page = self.peers.page;
        let next = page
            .settings()
            .changed(change)
            .map_err(|wanted| ApiError::bad_argument(format!("{wanted}.")))?;
        self.peers.backend.check_settings(page, &next)
    }

    /// Waits until every running node has what was published.
    pub(crate) async fn sync(self) -> Result<(), ApiError> {
        self.nodes.update_all().await
    }

    pub fn differences(self) -> Differences {
        self.peers
            .page
            .layers()
            .differences(&Vec::from_iter(self.peers.state().running()))
    }

    /// Applies messages in all tabs. Returns whether the settings in force have changed.
    pub(crate) fn publish(self, messages: impl IntoIterator<Item = Message>) -> bool {
        let before = self.peers.page.settings();
        for message in messages {
            // Before the other tabs learn of it, because they then store their own settings as well.
            self.apply(message.clone());
            self.peers.send(TabMessage::Settings(message));
        }
        let after = self.peers.page.settings();
        let differing = before
            .values()
            .zip(after.values())
            .filter(|(before, after)| before != after);
        let changes = Vec::from_iter(differing.map(|(_, (name, value))| (name.to_owned(), value)));
        if !changes.is_empty() {
            self.peers.report(0, Occurrence::Configured(changes));
        }
        before != after
    }

    pub(super) fn on_message(self, message: Message) {
        if let Message::Activity(activity) = &message
            && self.peers.page.layers().activity(&activity.id).is_none()
        {
            self.end_with_lock(activity.clone());
        }
        if let Message::Held(held) = &message
            && !self.peers.page.layers().is_held(&held.since)
        {
            spawn_local(self.release_with_lock(held.since.clone()));
        }
        self.apply(message);
    }

    /// Ends the settings that another tab holds, once their lock is free.
    async fn release_with_lock(self, since: Stamp) {
        drop(lock::acquire(&self.lock_name(&since), Mode::Shared).await);
        self.release(since);
    }

    fn release(self, since: Stamp) {
        let at_ms = wall_ms() as u64;
        self.apply(Message::Released { since, at_ms });
    }

    fn lock_name(self, (since_ms, tab): &Stamp) -> String {
        names::held_settings_lock(&self.peers.page.name, *since_ms, tab)
    }

    /// Ends an activity in this tab once nobody holds its lock.
    pub(crate) fn end_with_lock(self, activity: Activity) {
        spawn_local(async move {
            let name = activity.lock_name(&self.peers.page.name);
            drop(lock::acquire(&name, Mode::Shared).await);
            if let Kind::Experiment {
                is_portable: true, ..
            } = activity.kind
            {
                TimeoutFuture::new(TAKE_OVER_MS).await;
            }
            self.apply(Message::Ended(activity.id, None));
        });
    }

    fn apply(self, message: Message) {
        let page = self.peers.page;
        let (before, stored, url) = {
            let layers = page.layers();
            (
                layers.get().clone(),
                layers.to_store(),
                layers.to_write_in_url(),
            )
        };
        if let Err(wanted) = page.settings.borrow_mut().handle(message) {
            return page.notices.add(
                Cause::SettingsIgnored,
                &format!("Settings from another tab were ignored: {wanted}."),
            );
        }
        if stored != page.layers().to_store() {
            self.store();
        }
        let next_url = page.layers().to_write_in_url();
        // A simulation keeps its address, because a reload begins it again.
        if next_url != url && !page.capabilities.time {
            address::set_settings(&next_url);
        }
        if before != page.settings() {
            self.peers.configure();
            self.report();
        }
        page.updates.publish(Update::Settings);
    }

    /// Tells all tabs what this one's nodes run with.
    pub(super) fn report(self) {
        let nodes = self.peers.tab.get().here();
        if !nodes.is_empty() {
            let message = self.peers.page.layers().report(nodes);
            self.apply(message.clone());
            self.peers.send(TabMessage::Settings(message));
        }
    }

    /// Keeps the URL's `nodes` true. A simulation keeps its URL, because a reload begins it again.
    pub(super) fn on_members(self) {
        if !self.peers.page.capabilities.time {
            address::update_size(self.size());
        }
    }

    /// Answers a new tab.
    pub(crate) fn greet(self) {
        let messages = self.peers.page.layers().greeting();
        messages
            .into_iter()
            .for_each(|message| self.peers.send(TabMessage::Settings(message)));
        self.report();
    }

    /// Gives the settings of the URL to all tabs, for as long as this tab is open.
    pub(super) fn open(self) {
        let page = self.peers.page;
        if !page.capabilities.time {
            self.follow_record();
        }
        let settings = page.layers().of_url();
        if settings.is_empty() {
            page.updates.publish(Update::Settings);
        } else {
            std::mem::forget(self.hold(settings));
        }
    }

    /// A cluster gets its size and its archive when it is created. Says so if the URL asks for something else.
    fn follow_record(self) {
        let page = self.peers.page;
        let url = address::current();
        let ignore = |name: &str, value: &str, reason: &str| {
            let notice = ignored::notice(name, value, reason);
            page.notices.add(Cause::BadParameter, &notice);
        };
        let size = self.size();
        let asked = page.settings().nodes;
        // A restore can change the size, and then reloads all tabs.
        if asked != size
            && url.get("nodes") == Some(asked.to_string().as_str())
            && reload::is_new_visit()
        {
            let reason = format!("this cluster already exists, and its size is {size}");
            ignore("nodes", &asked.to_string(), &reason);
        }
        if url.get("archive") == Some("off") && page.settings().archive {
            ignore("archive", "off", "this cluster was created with an archive");
        }
        page.settings
            .borrow_mut()
            .overrule(|settings| settings.nodes = size);
        self.on_members();
    }

    /// The number of members, as a valid value of `nodes`.
    fn size(self) -> u64 {
        (self.peers.state().record.members.len() as u64).clamp(1, NODES_MAX)
    }

    /// Applies temporary settings in all tabs, without storing them. Returns `None` if this tab hasn't joined its cluster.
    pub fn hold(self, settings: Change) -> Option<Hold> {
        let tab = &self.peers.connection()?.tabs.tab;
        let held = self.peers.page.layers().hold(wall_ms(), tab, settings);
        self.apply(Message::Held(held.clone()));
        let (release, released) = oneshot::channel();
        spawn_local(async move {
            select(pin!(self.announce_while_locked(&held)), released).await;
            self.release(held.since);
        });
        Some(Hold { _release: release })
    }

    /// Takes the lock of these settings, and tells the other tabs. It never returns, and holds the lock until it is dropped.
    async fn announce_while_locked(self, held: &HeldSettings) {
        let name = self.lock_name(&held.since);
        // In a room, the lock is lost whenever the connection is.
        while let Ok(Some(lock)) = lock::acquire(&name, Mode::Wait).await {
            self.peers
                .send(TabMessage::Settings(Message::Held(held.clone())));
            lock.lost().await;
        }
        pending().await
    }

    /// Applies the settings that were stored for this cluster.
    pub(crate) fn restore(self, identity: u64) {
        let page = self.peers.page;
        let problem = match stored_settings::load(&page.name, identity)
            .map(|change| page.settings.borrow_mut().restore(change))
        {
            Some(Ok(())) => return,
            Some(Err(wanted)) => format!("were ignored: {wanted}"),
            None => "cannot be read".to_owned(),
        };
        page.notices.add(
            Cause::SettingsIgnored,
            &format!("Settings kept for this cluster {problem}."),
        );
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
        if page.capabilities.disks {
            let settings = page.layers().to_store();
            stored_settings::store(&page.name, Some(identity), &settings);
        }
    }
}
