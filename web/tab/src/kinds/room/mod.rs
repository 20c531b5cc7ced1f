//! A cluster whose nodes run on the devices of a room. `www/room` gives the page channels and locks
//! that reach all of them, so nearly everything works as between tabs. But a node can run only on
//! the device that has its disk.
//!
//! - [`server`]: what the room's program knows and does
//! - `keeper`: runs this device's nodes while it is connected
//! - [`teacher`]: chooses who has a node

mod keeper;
pub mod server;
pub mod teacher;

use std::rc::Rc;

use futures_util::future::{join, ready};
use gloo_timers::callback::Interval;
use gloo_timers::future::TimeoutFuture;

use self::keeper::Keeper;
use self::server::Server;
use super::{ClusterKind, KindFuture, log_guard, tabs};
use crate::control::Control;
use crate::control::backend::Backend;
use crate::control::peers::Peers;
use crate::data::Data;
use crate::leak;
use crate::page::window;
use crate::state::PageState;
use crate::state::capabilities::{Capabilities, Words};
use crate::time::Time;
use model::api::notice::Cause;
use model::settings::{Durability, Settings};
use model::tab::{Event, Kind};
use model::{ApiError, Code, State, Status};
use storage::registry::{self, ClusterRecord};

/// How often to look whether the teacher has begun, in milliseconds.
const BEGUN_LOOK_MS: u32 = 100;
/// How often to ask which nodes run, in milliseconds. A request for a lock would end with the connection to the room.
const LOCKS_EVERY_MS: u32 = 250;

/// With more in flight, a slow network would drop some of it.
const WINDOW_BYTES: usize = 256 << 10;

const CAPABILITIES: Capabilities = Capabilities {
    disks: false,
    reset: false,
    words: Words {
        nodes: "Each node runs on a device in this room.",
        link: "It lets another device in the same network join this room.",
        refusal: "is not possible in a room, where each node's disk is on its own device.",
        ..tabs::CAPABILITIES.words
    },
    ..tabs::CAPABILITIES
};

pub(super) struct RoomCluster {
    control: &'static Control,
    data: &'static Data,
    keeper: &'static Keeper,
}

pub(super) fn prepare(settings: &mut Settings) -> Capabilities {
    server::read_room();
    let room = server::room().unwrap_or_default();
    settings.cluster.clone_from(&room.cluster);
    settings.tick_ms = room.tick_ms;
    settings.salvage = false;
    settings.durability = Durability::Strict;
    registry::remote::keep_at(Rc::new(Server));
    CAPABILITIES
}

impl RoomCluster {
    pub fn new(page: &'static PageState, data: &'static Data, time: &'static Time) -> Self {
        let keeper = leak(Keeper::default());
        let control = Control::new(page, time, keeper);
        window::on_event("tabraftroom", move |_| {
            server::read_room();
            keeper.on_room_changed(control, data);
        });
        Self {
            control,
            data,
            keeper,
        }
    }
}

impl ClusterKind for RoomCluster {
    fn join(&'static self) -> KindFuture<'static, ()> {
        Box::pin(async {
            // Other devices send writes at any time, so this device's nodes wait for the guard.
            let page = self.control.peers.page;
            let (record, ()) = join(record(page), log_guard::wait(page)).await;
            self.control.join(self.data, record?, "")?;
            self.control.follow_nodes();
            let tab = &self.control.peers.tab;
            Interval::new(LOCKS_EVERY_MS, || tab.send(Event::Poll)).forget();
            self.keeper.begin(self.control).await;
            Ok(())
        })
    }

    fn control(&self) -> Option<&'static Control> {
        Some(self.control)
    }

    fn link<'a>(&'a self, _: Option<&'a str>) -> KindFuture<'a, String> {
        Box::pin(ready(Ok(server::room().unwrap_or_default().url.clone())))
    }

    fn status(&self) -> Status {
        let (mut status, room) = (self.control.status(), server::room().unwrap_or_default());
        for node in &mut status.nodes {
            let Some(device) = room.owner(node.id) else {
                continue;
            };
            (node.tab, node.on_device) = (format!("device {}", device.name), true);
            if room.is_connected
                && !device.is_present()
                && node.member
                && node.state == State::Stopped
            {
                let sentence = format!(
                    "Device {} is away. Node {} returns when somebody wakes it and shows its page.",
                    device.name, node.id
                );
                node.set_problem(Code::Unreachable, sentence);
            }
        }
        status
    }
}

impl Backend for Keeper {
    fn kind(&self) -> Kind {
        Kind::Room
    }

    /// A room carries no message above 8 MiB, and the message has headers too.
    fn page_bytes_max(&self) -> Option<u32> {
        Some((8 << 20) - (4 << 10))
    }

    fn window_bytes(&self) -> usize {
        WINDOW_BYTES
    }

    fn disks(&self) -> Option<Vec<u64>> {
        Some(server::room().unwrap_or_default().own_nodes().to_vec())
    }

    fn delegate(
        &self,
        peers: &'static Peers,
        call: &'static str,
        id: u64,
    ) -> Option<KindFuture<'static, ()>> {
        let room = server::room()?;
        let device = room
            .owner(id)
            .filter(|device| device.name != room.me || !room.is_first)?
            .clone();
        let is_removed = peers.state().record.removed.contains(&id);
        Some(Box::pin(async move {
            if is_removed && !device.is_present() {
                // The device may never return. Nothing else can be done with a removed node.
                registry::forget(&peers.page.name, id).await?;
            } else {
                server::call(&device.name, call, (id as f64).into()).await?;
            }
            peers.query_locks().await;
            Ok(())
        }))
    }

    fn on_started(&self, id: u64) {
        self.set_due(id, false);
    }

    fn on_failed(&self, id: u64, code: Code) {
        match code {
            // The worker has lost its connection.
            Code::LockLost | Code::NoLocks => self.set_due(id, true),
            // If the node is still due, its files could not be loaded, or the room hasn't freed its lock yet.
            Code::Panic | Code::AlreadyRunning => {}
            _ => self.set_due(id, false),
        }
    }

    fn check_change_of_members(&self) -> Result<(), ApiError> {
        let may = server::room().is_some_and(|room| room.is_teacher) || server::is_adding();
        let denied = || {
            ApiError::new(
                Code::Denied,
                "In a room, the teacher's page chooses the members.",
            )
        };
        may.then_some(()).ok_or_else(denied)
    }

    fn check_settings(&self, page: &PageState, settings: &Settings) -> Result<(), ApiError> {
        page.check_offered(!settings.salvage, "Reading a crashed leader's disk")
    }
}

/// The cluster begins on the teacher's device. The others wait for that.
async fn record(page: &PageState) -> Result<ClusterRecord, ApiError> {
    let damaged = || ApiError::bad_argument("The room's address is damaged. Scan the QR code.");
    if server::room().ok_or_else(damaged)?.is_teacher {
        return Ok(registry::open_or_create(
            &page.name,
            page.settings().nodes,
            false,
            Durability::Strict,
        )
        .await?);
    }
    loop {
        if let Some(record) = registry::find(&page.name)
            .await?
            .filter(|record| record.complete)
        {
            page.notices.remove_cause(Cause::Room);
            return Ok(record);
        }
        page.notices.add(
            Cause::Room,
            "The cluster begins when the teacher opens the room's page.",
        );
        TimeoutFuture::new(BEGUN_LOOK_MS).await;
    }
}
