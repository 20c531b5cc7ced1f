//! Runs this device's nodes while it is connected. They end with the connection, and start from
//! their disks when it is back. A node that somebody has crashed stays down until somebody starts
//! it, or the page is reloaded.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;

use futures_util::future::join_all;
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use super::server;
use crate::control::Control;
use crate::data::Data;
use browser::clock::within;
use model::Code;
use model::api::notice::Cause;
use model::protocol::messages::TabMessage;
use model::settings::Hosting;
use model::tab::{Command, Placement};

/// How often to check whether a node can start, in milliseconds. The room frees the lock of a
/// silent worker only after some seconds.
const POLL_MS: u32 = 300;
/// How long a start may take, and the pause after one that has failed. It needs the network.
const START_MS: u32 = 30_000;
const RETRY_MS: u32 = 3_000;

const CUT_OFF: &str = "This device has no connection to the room, and keeps trying. \
                       Check the Wi-Fi, and that the teacher's program runs.";

#[derive(Default)]
pub struct Keeper {
    /// The nodes to start as soon as that is possible.
    due: RefCell<BTreeSet<u64>>,
    is_cut_off: Cell<bool>,
    is_first: Cell<bool>,
}

impl Keeper {
    pub async fn begin(&'static self, control: &'static Control) {
        control.peers.query_locks().await;
        self.start_due(control).await;
        control.peers.query_locks().await;
        if control.status().nodes.iter().all(|node| node.here) {
            control.peers.tab.tell(Command::Elect);
        }
        spawn_local(async {
            loop {
                TimeoutFuture::new(POLL_MS).await;
                self.start_due(control).await;
            }
        });
    }

    pub fn set_due(&self, id: u64, is_due: bool) {
        let mut due = self.due.borrow_mut();
        _ = if is_due {
            due.insert(id)
        } else {
            due.remove(&id)
        };
    }

    pub fn on_room_changed(&self, control: &'static Control, data: &Data) {
        let (room, peers) = (server::room().unwrap_or_default(), control.peers);
        let was_cut_off = self.is_cut_off.replace(!room.is_connected);
        if !room.is_connected && !was_cut_off {
            peers.page.notices.add(Cause::Room, CUT_OFF);
            for &id in room.own_nodes() {
                if peers.placement(id).has_worker_here() {
                    peers.tab.tell(Command::Abandon(id));
                    self.set_due(id, true);
                }
            }
        } else if room.is_connected && was_cut_off {
            // Exchange with the others what either side has missed.
            peers.page.notices.remove_cause(Cause::Room);
            data.checker().inspect(|checker| checker.after_gap());
            control.on_message(String::new(), TabMessage::Hello);
            peers.send(TabMessage::Hello);
        }
        peers.configure();
        peers.tab.tell(Command::ReadRecord);
    }

    async fn start_due(&self, control: &Control) {
        let (room, peers) = (server::room().unwrap_or_default(), control.peers);
        let was_first = self.is_first.replace(room.is_first);
        if room.is_first && !was_first && peers.page.settings().host != Hosting::None {
            self.due.borrow_mut().extend(
                room.own_nodes()
                    .iter()
                    .filter(|id| !peers.placement(**id).has_worker_here()),
            );
        }
        let mut ids = peers.state().record.to_run();
        ids.retain(|id| self.due.borrow().contains(id) && !self.is_cut_off.get());
        ids.retain(|id| peers.placement(*id) == Placement::Down);
        let start = async |id| match within(control.nodes.host(id), START_MS).await {
            // The node's row says why it has failed.
            Some(Err(error)) if error.code == Code::Panic => TimeoutFuture::new(RETRY_MS).await,
            Some(_) => {}
            None => peers.tab.tell(Command::Abandon(id)),
        };
        join_all(ids.into_iter().map(start)).await;
    }
}
