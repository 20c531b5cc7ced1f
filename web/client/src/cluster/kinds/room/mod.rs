//! A cluster whose nodes run on the devices of a room. `www/room` gives the page channels and locks that reach all of
//! them, so nearly everything works as between tabs. But a node can run only on the device that has its disk.
//!
//! - [`server`]: what the room's program knows and does
//! - `keeper`: runs this device's nodes while it is connected
//! - [`teacher`]: chooses who has a node

mod keeper;
pub mod server;
pub mod teacher;

use std::rc::Rc;

use futures_util::future::{LocalBoxFuture, ready};
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use self::keeper::Keeper;
use self::server::{Room, Server};
use super::{ClusterKind, Offers, Words, tabs, unsupported};
use crate::cluster::nodes::{self, Nodes};
use crate::cluster::notices::Cause;
use crate::cluster::{Cluster, WeakCluster};
use crate::workers::hosting::Heard;
use model::settings::Settings;
use model::{ApiError, Code, FaultyLink, State, Status};
use storage::registry::{self, ClusterRecord};

/// How often to look whether the teacher has begun, in milliseconds.
const BEGUN_LOOK_MS: u32 = 100;

/// With more in flight, a slow network would drop some of it.
const FLIGHT_BYTES_MAX: usize = 256 << 10;

const OFFERS: Offers = Offers {
    disks: false,
    reset: false,
    words: Words {
        nodes: "Each node is a real database replica that runs on a device in this room.",
        link: "It lets another device in the same network join this room.",
        refusal: "is not possible in a room, where each node's disk is on its own device.",
        ..tabs::OFFERS.words
    },
    ..tabs::OFFERS
};

pub struct RoomCluster {
    nodes: Rc<nodes::Inner>,
    keeper: Rc<Keeper>,
    cluster: WeakCluster,
}

impl RoomCluster {
    pub fn new(settings: &mut Settings, cluster: &WeakCluster) -> Self {
        let keeper = Keeper::new(cluster);
        let room = server::room().unwrap_or_default();
        settings.cluster.clone_from(&room.cluster);
        settings.tick_ms = room.tick_ms;
        settings.salvage = false;
        registry::remote::keep_at(Rc::new(Server));
        Self {
            nodes: nodes::Inner::new(cluster),
            keeper,
            cluster: cluster.clone(),
        }
    }
}

impl ClusterKind for RoomCluster {
    fn offers(&self) -> Offers {
        OFFERS
    }

    fn join<'a>(&'a self, cluster: &'a Cluster) -> LocalBoxFuture<'a, Result<(), ApiError>> {
        Box::pin(async move {
            let nodes = cluster.nodes()?;
            let record = record(&nodes).await?;
            nodes.join(&record, None)?;
            nodes.watch_locks();
            spawn_local(tabs::count_page());
            self.keeper.begin(&nodes).await;
            Ok(())
        })
    }

    fn status(&self) -> Status {
        let mut status = self.nodes.status();
        let room = server::room().unwrap_or_default();
        for node in &mut status.nodes {
            let Some(device) = room.owner(node.id) else {
                continue;
            };
            node.tab = format!("device {}", device.name);
            if room.is_connected
                && !device.is_present()
                && node.member
                && node.state == State::Stopped
            {
                node.problem_code = Code::Unreachable.name().to_owned();
                node.problem = format!(
                    "Device {} is away. Node {} returns when somebody wakes it and shows its page.",
                    device.name, node.id
                );
            }
        }
        status
    }

    fn link<'a>(
        &'a self,
        _: &'a Cluster,
        _: Option<&'a str>,
    ) -> LocalBoxFuture<'a, Result<String, ApiError>> {
        Box::pin(ready(Ok(server::room().unwrap_or_default().url.clone())))
    }

    fn faults(&self) -> Vec<FaultyLink> {
        self.nodes.faults()
    }

    fn end(&self) {
        self.nodes.hosting.end();
    }

    fn nodes(&self) -> Option<&Rc<nodes::Inner>> {
        Some(&self.nodes)
    }

    fn has_disk(&self, id: u64) -> bool {
        server::room().is_some_and(|it| it.own_nodes().contains(&id))
    }

    fn delegate(
        &self,
        call: &'static str,
        id: u64,
    ) -> Option<LocalBoxFuture<'_, Result<(), ApiError>>> {
        let (room, nodes) = (server::room()?, self.cluster.nodes()?);
        let device = room
            .owner(id)
            .filter(|it| it.name != room.me || !room.is_first)?
            .clone();
        let is_removed = self.nodes.view.borrow().record().removed.contains(&id);
        Some(Box::pin(async move {
            match is_removed && !device.is_present() {
                // The device may never return. Nothing else can be done with a removed node.
                true => registry::forget(nodes.name(), id).await?,
                false => drop(server::call(&device.name, call, (id as f64).into()).await?),
            }
            nodes.look_at_locks().await;
            Ok(())
        }))
    }

    fn flight_bytes_max(&self) -> usize {
        FLIGHT_BYTES_MAX
    }

    fn interpret(&self, heard: Heard) -> Heard {
        self.keeper.interpret(heard)
    }

    fn check_change_of_members(&self) -> Result<(), ApiError> {
        match server::room().is_some_and(|it| it.is_teacher) || server::is_adding() {
            true => Ok(()),
            false => Err(ApiError::new(
                Code::Denied,
                "In a room, the teacher's page chooses the members.",
            )),
        }
    }

    fn check_settings(&self, settings: &Settings) -> Result<(), ApiError> {
        match settings.salvage {
            true => Err(unsupported(format!("Salvage {}", OFFERS.words.refusal))),
            false => Ok(()),
        }
    }
}

/// The cluster begins on the teacher's device. The others wait for that.
async fn record(nodes: &Nodes) -> Result<ClusterRecord, ApiError> {
    let damaged =
        || ApiError::bad_argument("The room's address was damaged on its way. Scan the QR code.");
    if server::room().ok_or_else(damaged)?.is_teacher {
        return Ok(registry::open_or_create(nodes.name(), nodes.named_settings().nodes).await?);
    }
    loop {
        if let Some(record) = registry::find(nodes.name()).await?.filter(|it| it.complete) {
            nodes.end_notice(Cause::Room);
            return Ok(record);
        }
        nodes.notice_while(
            Cause::Room,
            "The cluster begins when the teacher opens the room's page.",
        );
        TimeoutFuture::new(BEGUN_LOOK_MS).await;
    }
}

impl Cluster {
    /// The room and its devices, if the cluster is in one.
    pub fn room(&self) -> Option<Room> {
        server::room().map(Rc::unwrap_or_clone)
    }
}
