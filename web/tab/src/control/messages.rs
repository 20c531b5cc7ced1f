//! Passes messages from other tabs and events of this tab's workers to the handles.

use wasm_bindgen_futures::spawn_local;

use super::Control;
use super::local::reply_within;
use crate::tabs::tab_name;
use crate::workers::WorkerEvent;
use model::cluster::revival;
use model::protocol::messages::{Action, TabMessage};
use model::protocol::names::{self, TabId};
use model::recording::event::Occurrence;
use model::recording::point::Point;
use model::recording::telemetry::Timer;
use model::{Code, Event, Update};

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
                // Otherwise the new tab would offer to start these nodes.
                let lost = peers.state().lost_disks();
                for (node, problem) in lost {
                    peers.send(TabMessage::Ended {
                        node,
                        problem: Some(problem),
                    });
                }
                let own = peers.connection().map(|it| &it.tabs.tab);
                let mut ended = peers.state().listed();
                ended.retain(|id| {
                    let state = peers.state();
                    !state.is_running(*id) && state.tab_of(*id) == own
                });
                for node in ended {
                    peers.send(TabMessage::Hosted { node });
                }
            }
            TabMessage::Hosted { node } => {
                peers.watch_tab(&from);
                peers.state.borrow_mut().on_hosted(node, from);
            }
            TabMessage::Status(mut status, telemetry, as_of) => {
                (status.as_of, status.disk_fault) = (as_of, telemetry.disk_fault);
                status.set_preview(telemetry.preview);
                let id = status.id;
                let timer = Timer {
                    term: status.term,
                    role: status.role,
                    election: telemetry.election,
                };
                peers.watch_tab(&from);
                peers.on_status(from, *status);
                peers.page.updates.publish(Update::Timer(id, timer));
            }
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
            TabMessage::Ended { node, problem } => {
                peers.state.borrow_mut().on_ended(node, problem);
                peers.on_state_changed();
            }
            TabMessage::Stopped { node, stopped } => {
                peers.state.borrow_mut().set_stopped(node, stopped);
                peers.on_state_changed();
            }
            TabMessage::Wiped { node, at_ms } => {
                peers.forget_node(node, at_ms);
                peers.retarget_and_publish();
            }
            TabMessage::Heartbeat(sample) => peers.page.updates.publish(Update::Heartbeat(sample)),
            TabMessage::Points(points) => {
                if let Some(own) = points.iter().find(|point| point.state.is_some()) {
                    peers.watch_epoch(own.node, own.turn.epoch);
                }
                if points.first().is_some_and(Point::is_tab_end) {
                    peers.page.updates.publish(Update::Died);
                }
                peers.page.updates.publish(Update::Points(points));
            }
            TabMessage::Close { tab } => {
                if peers.connection().is_some_and(|it| it.tabs.tab == tab) {
                    self.local.close_tab();
                }
            }
            TabMessage::Restart { tab, node } => {
                if peers.connection().is_some_and(|own| own.tabs.tab == tab) {
                    // If the node fails, all tabs hear of it.
                    spawn_local(async move {
                        if !peers.state().record.members.contains(&node) {
                            peers.read_record().await;
                        }
                        _ = self.nodes.start(node).await
                    });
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
            TabMessage::Window { node, departure_ms } => {
                self.windows.on_window(from, node, departure_ms)
            }
            TabMessage::BringBack { tab } => self.windows.on_bring_back(tab),
            TabMessage::CloseWindows => self.windows.on_close_windows(),
            TabMessage::Release { tab, node } => self.windows.on_release(&tab, node),
            TabMessage::Replacing => self.on_replacing(),
            TabMessage::Ledger(ledger) => self.counter.on_ledger(ledger),
            TabMessage::Restore(status) => self.archive.on_progress(status),
            TabMessage::Links(links) => self.links.merge(links),
            TabMessage::Settings(message) => self.settings.on_message(message),
            TabMessage::Record => spawn_local(peers.read_record()),
            TabMessage::Call {
                id,
                node,
                action,
                timeout_ms,
            } if self.local.workers.has(node) => {
                spawn_local(self.on_call(from, id, node, action, timeout_ms));
            }
            TabMessage::Call { .. } => {}
            TabMessage::Result { to, id, result } => {
                peers
                    .connection()
                    .inspect(|connection| connection.tabs.on_reply(&to, id, result));
            }
        }
    }

    /// Carries out another tab's call, if this tab hosts the node.
    async fn on_call(
        &'static self,
        to: TabId,
        id: u64,
        node: u64,
        action: Action,
        timeout_ms: u32,
    ) {
        if !self.local.is_host(node).await {
            return;
        }
        // Reply a little early. Otherwise the other tab would think that this one is frozen.
        let timeout_ms = timeout_ms - timeout_ms / 10;
        let result = reply_within(node, self.perform(node, action), timeout_ms).await;
        self.peers.send(TabMessage::Result { to, id, result });
    }

    pub(super) fn on_worker_event(&'static self, id: u64, event: WorkerEvent) {
        match self.peers.backend.on_worker_event(id, event) {
            WorkerEvent::Waiting => self.local.set_waiting(
                id,
                &format!("Waiting for another tab to hand over node {id}."),
            ),
            WorkerEvent::Started => {
                self.local.on_started(id);
                self.settings.report();
            }
            WorkerEvent::Ended => self.local.on_ended(id, None),
            WorkerEvent::Failed(error, _) if error.code == Code::Removed => {
                // If this fails, the node reports its removal again when it is next started.
                spawn_local(
                    self.members
                        .record_removal(id, model::cluster::membership::TIMEOUT_MS),
                );
                self.local.on_ended(id, None);
            }
            WorkerEvent::Failed(mut error, end) => {
                if self.reviver.handle(revival::Input::Failed(id, error.code)) {
                    error.message += " The node restarts by itself.";
                }
                self.local.on_ended(id, Some((error, end)));
            }
            WorkerEvent::Overslept { ms, end } => self.local.reopen(id, ms, end),
            WorkerEvent::SpareTook(slot) => {
                _ = self.reviver.handle(revival::Input::SpareTook(slot, id))
            }
        }
    }
}
