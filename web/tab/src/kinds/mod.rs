//! The kinds of cluster. Each has a type that implements [`ClusterKind`], and says what it
//! [`Capabilities`].
//!
//! - `tabs`: nodes in the tabs of this browser
//! - [`room`]: nodes on the devices that `tabraft --share` connects
//! - [`simulated`]: nodes in a simulation, whose time can be stopped
//! - `etcd`: etcd's processes, which this page can only read and write

pub(crate) mod etcd;
pub mod facts;
mod log_guard;
pub mod room;
pub mod simulated;
pub(crate) mod tabs;

use futures_util::future::{LocalBoxFuture, ready};

use self::facts::NodeFacts;
use crate::control::Control;
use crate::data::Data;
use crate::leak;
use crate::state::PageState;
use crate::state::capabilities::Capabilities;
use crate::time::Time;
use model::settings::{Engine, Settings};
use model::tab::Event;
use model::{ApiError, Code, FaultyLink, Status};

type KindFuture<'a, T> = LocalBoxFuture<'a, Result<T, ApiError>>;

/// The defaults are for kinds that have a [`Control`].
pub trait ClusterKind {
    /// Joins the cluster, and connects the page's [`Data`] to it.
    fn join(&'static self) -> KindFuture<'static, ()>;

    fn control(&self) -> Option<&'static Control>;

    /// A URL that opens this cluster or a similar one in another browser, optionally with an
    /// experiment. Fails with `TOO_LARGE` if a simulated run is too long.
    fn link<'a>(&'a self, experiment: Option<&'a str>) -> KindFuture<'a, String>;

    /// Asks every member for its status.
    fn refresh(&self) -> KindFuture<'_, ()> {
        Box::pin(async {
            self.control()
                .ok_or_else(ApiError::closed)?
                .peers
                .refresh()
                .await
        })
    }

    /// The last known status.
    fn status(&self) -> Status {
        self.control().map(Control::status).unwrap_or_default()
    }

    /// What it knows of its nodes besides their status.
    fn facts(&self) -> Vec<NodeFacts> {
        Vec::new()
    }

    fn faults(&self) -> Vec<FaultyLink> {
        self.control()
            .map(|control| control.peers.links.borrow().faults())
            .unwrap_or_default()
    }

    /// Signs in. The name and the password are kept only in memory.
    fn sign_in<'a>(&'a self, _name: &'a str, _password: &'a str) -> KindFuture<'a, ()> {
        let sentence = "Nodes in tabs need no sign-in.";
        Box::pin(ready(Err(ApiError::new(Code::Unsupported, sentence))))
    }

    /// Ends everything that it runs in this page.
    fn end(&self) {
        self.control().inspect(|control| {
            control.peers.tab.send(Event::Close);
            control.disks.reader.close();
        });
    }
}

/// Lets the kind overrule the settings of the URL, and returns what it offers.
pub(crate) fn prepare(settings: &mut Settings) -> Capabilities {
    match settings.engine {
        Engine::Tabs => tabs::prepare(settings),
        Engine::Room => room::prepare(settings),
        Engine::Simulated => simulated::CAPABILITIES,
        Engine::Etcd => etcd::CAPABILITIES,
    }
}

pub(crate) fn create(
    page: &'static PageState,
    data: &'static Data,
    time: &'static Time,
) -> &'static dyn ClusterKind {
    match page.settings().engine {
        Engine::Tabs => tabs::create(page, data, time),
        Engine::Room => leak(room::RoomCluster::new(page, data, time)),
        Engine::Simulated => leak(simulated::SimulatedCluster::new(page, data, time)),
        Engine::Etcd => leak(etcd::EtcdCluster::new(page, data)),
    }
}
