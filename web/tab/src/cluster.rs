//! Opens the cluster that the page's URL names, with all the tools of tabraft's own page.

use wasm_bindgen_futures::spawn_local;

use crate::activities::Activities;
use crate::control::Control;
use crate::data::Data;
use crate::kinds::room::server::{self, Room};
use crate::kinds::room::teacher::Teacher;
use crate::kinds::{self, ClusterKind};
use crate::load::LoadGenerator;
use crate::measure::Measure;
use crate::moving::Moving;
use crate::page::{address, lesson_cluster, popup, window};
use crate::repeat::Repeat;
use crate::reset::Reset;
use crate::runs::Runs;
use crate::state::PageState;
use crate::time::Time;
use crate::{BasicCluster, leak, workers};
use model::api::notice::Cause;
use model::settings::layers::Layers;
use model::{ApiError, Status};

/// The page's buttons and `window.tabraft` both call these handles.
#[derive(Clone, Copy)]
pub struct Cluster {
    pub page: &'static PageState,
    pub kind: &'static dyn ClusterKind,
    pub data: &'static Data,
    pub time: &'static Time,
    pub activities: Activities,
    pub load: &'static LoadGenerator,
    pub measure: &'static Measure,
    pub runs: &'static Runs,
    pub reset: &'static Reset,
    /// The experiment of the link that has opened this page, if it has one.
    pub repeat: Option<&'static Repeat>,
}

impl Cluster {
    /// Returns at once. Calls wait until the page has joined the cluster.
    pub fn open() -> Self {
        workers::use_start_script();
        let mut address = address::read_and_watch();
        let (mut settings, notices, repeat) = match Repeat::open(&address) {
            Some((settings, repeat)) => {
                // The plan alone decides the cluster and its settings.
                address = Default::default();
                (settings, Vec::new(), repeat.map(leak))
            }
            None => {
                let (settings, notices) = address.settings();
                (settings, notices, None)
            }
        };
        // A node's window may have gone on to another page.
        if settings.own_node().is_none() {
            popup::rename("");
        }
        let capabilities = kinds::prepare(&mut settings);
        window::announce_engine(settings.engine.name());
        let page = leak(PageState::new(
            Layers::new(settings, address.names()),
            capabilities,
        ));
        notices
            .into_iter()
            .for_each(|notice| page.notices.add(Cause::BadParameter, &notice));
        let BasicCluster {
            data,
            kind,
            time,
            reset,
            ..
        } = BasicCluster::open_kind(page, kinds::create);
        let activities = Activities::new(page, kind.control());
        let load = leak(LoadGenerator::new(page, data, activities));
        let runs = leak(Runs::new(page, time));
        reset.on_begin(|| load.stop());
        let measure = leak(Measure::new(page, data, activities, kind.control()));
        measure.watch();
        if repeat.is_some() {
            spawn_local(async {
                _ = page.ready().await;
                lesson_cluster::delete_temporary(&page.name).await;
            });
        }
        Self {
            page,
            kind,
            data,
            time,
            activities,
            load,
            measure,
            runs,
            reset,
            repeat,
        }
    }

    /// The status, after asking every member.
    pub async fn fresh_status(self) -> Result<Status, ApiError> {
        self.page.ready().await?;
        self.kind.refresh().await?;
        Ok(self.kind.status())
    }

    /// Fails with `UNSUPPORTED` if this page can't control the nodes.
    pub fn control(&self) -> Result<&'static Control, ApiError> {
        self.kind
            .control()
            .ok_or_else(|| self.page.unsupported("This"))
    }

    /// Fails like [`Cluster::control`].
    pub fn moving(&self) -> Result<Moving, ApiError> {
        let Self {
            page, data, load, ..
        } = *self;
        let snapshots = self.control()?.snapshots;
        Ok(Moving {
            page,
            data,
            load,
            snapshots,
        })
    }

    /// Fails like [`Cluster::control`].
    pub fn teacher(&self) -> Result<Teacher, ApiError> {
        self.control().map(Teacher::new)
    }

    /// The room and its devices, if the cluster is in one.
    pub fn room(&self) -> Option<Room> {
        server::room().map(std::rc::Rc::unwrap_or_clone)
    }
}
