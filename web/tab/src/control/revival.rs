//! Hosts this tab's [`Revival`], and carries out what it decides.

use std::cell::RefCell;

use gloo_timers::callback::Timeout;
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use super::local::LocalNodes;
use super::peers::Peers;
use browser::clock::{cluster_ms, ticking_ms};
use model::cluster::revival::{Input, Output, Revival, Tab};
use model::protocol::messages::{Order, WorkerCall};
use model::recording::event::Occurrence;

/// How long a node that has started has the disk to itself, in milliseconds.
const READ_RECORD_AFTER_MS: u32 = 100;

pub struct Reviver {
    peers: &'static Peers,
    local: &'static LocalNodes,
    revival: RefCell<Revival>,
}

impl Reviver {
    pub fn new(peers: &'static Peers, local: &'static LocalNodes) -> Self {
        Self {
            peers,
            local,
            revival: RefCell::default(),
        }
    }

    pub fn on_peers(&'static self, input: Input) {
        if input == Input::Changed && self.peers.page.capabilities.disks {
            self.local.deaths.watch(self.peers, &self.local.workers);
        }
        self.handle(input);
    }

    /// Returns whether a node that has failed will be restarted.
    pub fn handle(&'static self, input: Input) -> bool {
        let (peers, workers) = (self.peers, &self.local.workers);
        let outputs = self.revival.borrow_mut().handle(
            &Tab {
                now_ms: ticking_ms(),
                cluster: &peers.state(),
                settings: peers.page.settings.borrow().get(),
                workers: &workers.list(),
                spares: &workers.spare_nodes(),
                disks: peers.backend.disks().as_deref(),
            },
            input,
        );
        let will_restart = matches!(outputs[..], [Output::WillRestart(_)]);
        outputs.into_iter().for_each(|output| self.perform(output));
        will_restart
    }

    fn perform(&'static self, output: Output) {
        let (peers, local, workers) = (self.peers, self.local, &self.local.workers);
        match output {
            Output::Start { id, pinned } => spawn_local(async move {
                self.handle(Input::Started(id, local.start(id, pinned).await));
            }),
            Output::Stop(id) => spawn_local(async move {
                if let Err(error) = workers.call(id, WorkerCall::Stop).await {
                    peers.report(
                        id,
                        Occurrence::NotStopped {
                            reason: error.message,
                        },
                    );
                }
            }),
            Output::SetSpareTimer { ms } => {
                _ = Timeout::new(ms, || _ = self.handle(Input::SpareTimer)).forget()
            }
            Output::KeepSpare(slot, nodes) => {
                // This tab's own nodes are more likely to move than to die. So they are read ahead only
                // if writes would wait for their recovery.
                let is_pair = peers.state().voters().len() == 2;
                let order = |id| {
                    Some(Order {
                        assignment: local.assignment(id).ok()?,
                        read_ahead: is_pair || !workers.has(id),
                    })
                };
                workers.keep_spare(slot, nodes.into_iter().filter_map(order).collect());
            }
            Output::EndSpare(slot) => workers.end_spare(slot),
            // The call is sent at once. If it fails, the election timeout remains.
            Output::Campaign(id) => drop(workers.call(id, WorkerCall::Campaign)),
            Output::AdoptSpare(slot, id) => {
                // This only fails before the page has joined, and then there is no spare.
                _ = local
                    .assignment(id)
                    .map(|assignment| workers.adopt_spare(slot, assignment));
                spawn_local(async move {
                    _ = self.handle(Input::Started(id, workers.started(id).await))
                });
            }
            Output::ReadRecord(id) => spawn_local(async move {
                TimeoutFuture::new(READ_RECORD_AFTER_MS).await;
                peers.read_record().await;
                self.handle(Input::RecordRead(id));
            }),
            Output::Report(id, what) => {
                peers.report_at(id, what, workers.started_ms(id).unwrap_or_else(cluster_ms));
            }
            Output::NotStarted(id, error) => self.local.show_start_error(id, &error),
            Output::WillRestart(_) => {}
        }
    }
}
