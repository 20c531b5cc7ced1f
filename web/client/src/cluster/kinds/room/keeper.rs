//! Runs this device's nodes while it is connected. They end with the connection, and start from their disks when it is
//! back. A node that somebody has crashed stays down until somebody starts it, or the page is reloaded.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::rc::Rc;

use futures_util::future::join_all;
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use super::server;
use crate::cluster::WeakCluster;
use crate::cluster::nodes::Nodes;
use crate::cluster::notices::Cause;
use crate::workers::hosting::Heard;
use browser::clock::within;
use model::protocol::Word;
use model::settings::Hosting;
use model::{Code, Update};

/// How often to look whether a node can start, in milliseconds. The room frees the lock of a silent worker only after
/// some seconds.
const LOOK_MS: u32 = 300;
/// How long a start may take, and how long to wait after one that has failed, in milliseconds. It needs the network.
const START_MS: u32 = 30_000;
const AGAIN_MS: u32 = 3_000;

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
    pub fn new(cluster: &WeakCluster) -> Rc<Self> {
        let keeper = Rc::new(Self::default());
        let (me, cluster) = (keeper.clone(), cluster.clone());
        server::follow(move || {
            if let Some(nodes) = cluster.nodes() {
                me.on_change(nodes);
            }
        });
        keeper
    }

    pub async fn begin(self: &Rc<Self>, nodes: &Nodes) {
        nodes.look_at_locks().await;
        self.start_due(nodes).await;
        nodes.look_at_locks().await;
        if nodes.status().nodes.iter().all(|it| it.here) {
            nodes.elect_at_once();
        }
        let (me, nodes) = (self.clone(), nodes.clone());
        spawn_local(async move {
            loop {
                TimeoutFuture::new(LOOK_MS).await;
                me.start_due(&nodes).await;
            }
        });
    }

    /// A worker that has lost its connection hasn't failed.
    pub fn interpret(&self, heard: Heard) -> Heard {
        let mut due = self.due.borrow_mut();
        match heard {
            Heard::Failed(id, error) if matches!(error.code, Code::LockLost | Code::NoLocks) => {
                due.insert(id);
                Heard::Ended(id)
            }
            // If it is still due, its files could not be loaded.
            Heard::Failed(_, ref error) if error.code == Code::Panic => heard,
            Heard::Started(id) | Heard::Failed(id, _) => {
                due.remove(&id);
                heard
            }
            other => other,
        }
    }

    fn on_change(&self, nodes: Nodes) {
        let room = server::room().unwrap_or_default();
        match (
            self.is_cut_off.replace(!room.is_connected),
            room.is_connected,
        ) {
            (false, false) => self.cut_off(&nodes, room.own_nodes()),
            (true, true) => catch_up(&nodes),
            _ => {}
        }
        nodes.tell(Update::Status);
        spawn_local(async move { nodes.read_record().await });
    }

    fn cut_off(&self, nodes: &Nodes, own: &[u64]) {
        nodes.notice_while(Cause::Room, CUT_OFF);
        for &id in own {
            if nodes.0.hosting.terminate(id) {
                self.due.borrow_mut().insert(id);
                nodes.on_worker(Heard::Ended(id));
            }
        }
    }

    async fn start_due(&self, nodes: &Nodes) {
        let room = server::room().unwrap_or_default();
        let was_first = self.is_first.replace(room.is_first);
        if room.is_first && !was_first && nodes.named_settings().host != Hosting::None {
            let idle = room
                .own_nodes()
                .iter()
                .filter(|id| !nodes.0.hosting.has(**id));
            self.due.borrow_mut().extend(idle);
        }
        let ids: Vec<u64> = {
            let (view, due) = (nodes.0.view.borrow(), self.due.borrow());
            let is_free = |id: &u64| !view.is_running(*id) && !nodes.0.hosting.has(*id);
            let wanted = view.record().to_run().into_iter().filter(is_free);
            wanted
                .filter(|id| due.contains(id) && !self.is_cut_off.get())
                .collect()
        };
        let start = async |id| match within(nodes.host(id, false, false), START_MS).await {
            // The node's row says why it has failed.
            Some(Err(error)) if error.code == Code::Panic => TimeoutFuture::new(AGAIN_MS).await,
            Some(_) => {}
            None => _ = nodes.0.hosting.terminate(id),
        };
        join_all(ids.into_iter().map(start)).await;
    }
}

/// Exchanges with the others what either side has missed.
fn catch_up(nodes: &Nodes) {
    nodes.end_notice(Cause::Room);
    nodes.after_gap();
    nodes.on_word(String::new(), Word::Hello);
    if let Some(joined) = nodes.0.joined.get() {
        joined.tabs.say(Word::Hello);
    }
}
