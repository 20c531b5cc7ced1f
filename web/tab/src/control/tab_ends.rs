//! Notices when another tab is closed, reloaded or left, and ends all its nodes in the record.
//!
//! The browser releases the locks of these nodes one by one, so each tab holds a lock of its own. It takes that
//! lock before it hosts a node.

use wasm_bindgen_futures::spawn_local;

use super::peers::Peers;
use browser::clock::wall_ms;
use browser::lock::{self, Mode};
use model::protocol::messages::TabMessage;
use model::protocol::names::{self, TabId};
use model::recording::event::Occurrence;
use model::recording::point::{Ending, Point, What};
use model::{Event, Update};

impl Peers {
    /// Holds this tab's lock until the page ends.
    pub async fn hold_tab_lock(&self) {
        let Some(connection) = self.connection() else {
            return;
        };
        let name = names::alive_lock_of_tab(&self.page.name, &connection.tabs.tab);
        // Without locks, no node can start here, and that is reported.
        if let Ok(held) = lock::acquire(&name, Mode::Wait).await {
            crate::leak(held);
        }
    }

    /// Waits for the end of a tab that holds its lock, unless this page does so already.
    pub(super) fn watch_tab(&'static self, tab: &TabId) {
        let is_own = self.connection().is_none_or(|it| it.tabs.tab == *tab);
        if is_own || !self.page.capabilities.disks || self.watched_tabs.borrow().contains(tab) {
            return;
        }
        let tab = tab.clone();
        self.watched_tabs.borrow_mut().push(tab.clone());
        spawn_local(async move {
            let name = names::alive_lock_of_tab(&self.page.name, &tab);
            if lock::acquire(&name, Mode::Shared).await.is_ok() {
                self.watched_tabs.borrow_mut().retain(|it| *it != tab);
                self.record_tab_end(&tab);
                self.page.updates.publish(Update::TabEnded(tab));
            }
        });
    }

    fn record_tab_end(&self, tab: &str) {
        let (now_ms, nodes) = (wall_ms(), self.state.borrow_mut().on_tab_closed(tab));
        let ends = nodes
            .iter()
            .filter_map(|(id, epoch)| Some(end(now_ms, *id, (*epoch)?)));
        self.page.updates.publish(Update::Died);
        self.page.updates.publish(Update::Points(ends.collect()));
        let what = Occurrence::TabClosed(names::tab_name(tab).to_owned());
        for (id, _) in nodes {
            self.page.events.add(Event::of(id, 0, now_ms, &what));
        }
    }

    /// Tells the other tabs when these nodes end with this one. The message may be lost. But the browser sometimes
    /// releases a tab's locks only after the cluster has reacted to the silence of its nodes.
    pub fn announce_tab_end(&self, hosted: &[u64]) {
        let now_ms = wall_ms();
        let end_of = |id: &u64| Some(end(now_ms, *id, self.running_epoch(*id)?));
        if self.page.capabilities.disks && !hosted.is_empty() {
            self.send(TabMessage::Points(
                hosted.iter().filter_map(end_of).collect(),
            ));
        }
    }
}

fn end(at_ms: f64, id: u64, epoch: u64) -> Point {
    Point::new(at_ms, id, epoch, What::Ended(Ending::TabClosed))
}
