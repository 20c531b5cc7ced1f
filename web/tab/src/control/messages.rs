//! Passes each message from another tab to its handle, or to the tab's loop if it is about the placement of nodes.

use super::Control;
use crate::tabs::tab_name;
use browser::clock::advance_recording_to;
use model::protocol::messages::TabMessage;
use model::protocol::names::{self, TabId};
use model::recording::event::Occurrence;
use model::{Event, Update, tab};

impl Control {
    pub(crate) fn on_message(&'static self, from: TabId, message: TabMessage) {
        let peers = self.peers;
        match message {
            TabMessage::Hello => {
                if peers.page.capabilities.disks {
                    tab_name::remember(&peers.page.name, names::tab_name(&from));
                }
                self.links.send();
                self.settings.greet();
                self.windows.greet();
                peers.tab.send(tab::Event::Message(from, message));
            }
            TabMessage::Status(..)
            | TabMessage::Points(_)
            | TabMessage::Hosted { .. }
            | TabMessage::Offer { .. }
            | TabMessage::Accept { .. }
            | TabMessage::Ended { .. }
            | TabMessage::Marking
            | TabMessage::Stopped { .. }
            | TabMessage::Wiped { .. }
            | TabMessage::Restart { .. }
            | TabMessage::Record
            | TabMessage::Call { .. }
            | TabMessage::Result { .. } => peers.tab.send(tab::Event::Message(from, message)),
            TabMessage::Event {
                node,
                term,
                at_ms,
                what,
            } => {
                if let Occurrence::Archive(_) = what {
                    self.archive.on_changed();
                }
                peers.page.events.add(Event::of(node, term, at_ms, &what))
            }
            TabMessage::Acted(done) => {
                self.follow_clock(done.at_ms);
                peers.page.updates.publish(Update::Acted(done));
            }
            TabMessage::Writes(at_ms, report) if peers.page.capabilities.disks => {
                self.follow_clock(at_ms);
                peers.page.updates.publish(Update::Writes(report));
            }
            TabMessage::Heartbeat(sample) => peers.page.updates.publish(Update::Heartbeat(sample)),
            TabMessage::Close { tab } => {
                if peers.connection().is_some_and(|it| it.tabs.tab == tab) {
                    self.nodes.close_this_tab();
                }
            }
            // Devices of a room share no storage.
            TabMessage::Replacing
            | TabMessage::Ledger(_)
            | TabMessage::Window { .. }
            | TabMessage::BringBack { .. }
            | TabMessage::CloseWindows
            | TabMessage::Release { .. }
                if !peers.page.capabilities.disks => {}
            TabMessage::Writes(..) => {}
            TabMessage::Window { node, departure_ms } => {
                self.windows.on_window(from, node, departure_ms)
            }
            TabMessage::BringBack { tab } => self.windows.on_bring_back(tab),
            TabMessage::CloseWindows => self.windows.on_close_windows(),
            TabMessage::Release { ref tab, node } => {
                self.windows.on_release(tab, node);
                peers.tab.send(tab::Event::Message(from, message));
            }
            TabMessage::Replacing => self.on_replacing(),
            TabMessage::Ledger(ledger) => self.counter.on_ledger(ledger),
            TabMessage::Restore(status) => self.archive.on_progress(status),
            TabMessage::Links(links) => self.links.merge(links),
            TabMessage::Settings(message) => self.settings.on_message(message),
        }
    }

    /// If the wall clock was set back, a newer tab would otherwise be behind the older ones. A room has a clock of its own.
    fn follow_clock(&self, at_ms: f64) {
        if self.peers.page.capabilities.disks {
            advance_recording_to(at_ms);
        }
    }
}
