//! The buttons and forms that act on nodes and links.
//!
//! They always act on the present, so they need to know it: a button says *Restart* if its node is
//! stopped now. Only this folder can read that from [`Controls`]. Views just pass it on.
//!
//! - [`verb`] runs the actions on a node. [`card_buttons`], [`verb_button`] and [`node_menu`] have their buttons, and
//!   [`question`] asks before destructive ones. [`add_nodes`] adds nodes, and [`close_tab`] ends
//!   a tab. [`windows`] opens and closes the nodes' windows.
//! - [`link_buttons`] and [`link_list`] change single links; [`sides`] separates
//!   nodes. [`actions`] runs what a menu offers, and closes the menu.
//! - [`snapshot`] takes snapshots and compacts logs. [`archive`] lists, breaks and wipes the archive.
//! - [`loss`] asks before new nodes replace all old ones. [`backups`] offers backups in such questions.
//! - [`configure`] changes settings. [`stop_time`] leads to a simulated copy.
//! - [`read_target`] chooses the node to ask, and [`simulation`] changes the single events of a
//!   simulated cluster.

pub mod actions;
pub mod add_nodes;
pub mod archive;
pub mod backups;
pub mod card_buttons;
pub mod close_tab;
pub mod configure;
pub mod link_buttons;
pub mod link_list;
pub mod loss;
pub mod node_menu;
pub mod question;
pub mod read_target;
pub mod sides;
pub mod simulation;
mod snapshot;
pub mod stop_time;
mod verb;
pub mod verb_button;
pub mod windows;

use leptos::prelude::*;

use crate::state::live::{Client, Live, Reports};
use crate::state::results::Results;
use crate::widgets::action::{ActionStatus, Said};
use model::archive::RestoreStep;
use model::label;
use model::recording::event::EventCode;
use model::settings::Settings;
use model::settings::activity::{Activity, Kind};
use model::settings::layers::Differences;
use model::{Actor, ApiError, Change, ClusterAction, LinkFault, Work};
use tab::page::address::{self, for_host};
use view_model::history::moment::PRESENT;
use view_model::map::ways::Ways;
use view_model::nodes::allowed_verbs::{Access, AllowedVerbs};
use view_model::nodes::verb::Verb;
use view_model::summary::Help;

/// Acts on the cluster. Cheap to copy.
#[derive(Clone, Copy)]
pub struct Controls {
    pub client: Client,
    live: Live,
    pub results: Results,
    pub settings: RwSignal<Settings>,
    /// See [`Reports`].
    pub editable: RwSignal<Settings>,
    pub differences: RwSignal<Differences>,
    pub activities: RwSignal<Vec<Activity>>,
    /// The long operation that is in progress.
    pub work: RwSignal<Option<Work>>,
    /// Is set to the node that the write in the form should go to now.
    pub put_at: RwSignal<Option<u64>>,
    /// The write that is in the form, such as "city = Oslo". The form sets it, and a node's menu shows it.
    pub typed_write: RwSignal<Option<String>>,
}

/// Acts on one node.
#[derive(Clone, Copy)]
pub struct NodeControls {
    controls: Controls,
    pub id: u64,
    allowed: Memo<AllowedVerbs>,
}

impl Controls {
    pub fn new(client: Client, live: Live, reports: Reports, results: Results) -> Self {
        Self {
            results,
            client,
            live,
            settings: reports.settings,
            editable: reports.editable,
            differences: reports.differences,
            activities: reports.activities,
            work: reports.work,
            put_at: RwSignal::new(None),
            typed_write: RwSignal::new(None),
        }
    }

    pub fn node(self, id: u64) -> NodeControls {
        let (cluster, capabilities) = (self.client.cluster(), self.client.capabilities());
        let access = Access {
            has_tabs: capabilities.disks,
            has_disk: cluster
                .control()
                .is_ok_and(|control| control.disks.is_local(id)),
            can_wipe: !capabilities.time,
            can_change_members: self.can_change_members(),
        };
        let allowed =
            Memo::new(move |_| AllowedVerbs::new(&self.live.status_with_wiped(), id, access));
        NodeControls {
            controls: self,
            id,
            allowed,
        }
    }

    /// Does what helps the cluster, and shows the result at `action`.
    pub fn help(self, action: ActionStatus, help: Help) {
        let (cluster, silence) = (self.client.cluster(), || Said::from(String::new()));
        action.run(async move {
            let control = cluster.control()?;
            let repairs = |is_wanted: fn(&ClusterAction) -> bool| {
                Vec::from_iter(control.faults().repairs().into_iter().filter(is_wanted))
            };
            let actions = match help {
                Help::Start(id) => vec![ClusterAction::Restart(id)],
                Help::CrashAndStart(id) => {
                    vec![ClusterAction::Crash(id), ClusterAction::Restart(id)]
                }
                Help::Resume(id) => vec![ClusterAction::Resume(id)],
                Help::StartAll => repairs(|it| matches!(it, ClusterAction::Restart(_))),
                Help::RepairDisks(_) => repairs(|it| matches!(it, ClusterAction::Disk { .. })),
                Help::Heal => vec![ClusterAction::HealAll],
                Help::RepairArchive => vec![ClusterAction::RepairArchive],
                Help::Restore => vec![ClusterAction::Restore(RestoreStep::Start)],
                Help::Replace(id) => return self.run(Verb::Replace, id, action).await,
                Help::Reopen(id) => {
                    return self.run(Verb::OpenTab, id, action).await.map(|_| silence());
                }
                Help::OpenWindow(id) => return control.windows.show(id).await.map(|()| silence()),
                Help::ClearLinks => {
                    return self.configure(Change::clear_links()).await.map(Said::from);
                }
                Help::Reload => {
                    tab::page::window::reload();
                    return Ok(silence());
                }
                Help::Continue(_) if cluster.page.capabilities.time => {
                    let mut settings = cluster.page.settings();
                    settings.nodes = self.live.members.read_untracked().len() as u64;
                    address::open(&address::with(
                        &[vec![("engine", "sim".to_owned())], settings.unusual()].concat(),
                    )?);
                    return Ok(silence());
                }
                Help::Continue(_) => {
                    self.client.act(ClusterAction::ContinueWithRest).await?;
                    return Ok("New nodes continue.".to_owned().into());
                }
            };
            control.act_all(Actor::Visitor, &actions).await?;
            Ok(silence())
        });
    }

    async fn run(self, verb: Verb, id: u64, action: ActionStatus) -> Result<Said, ApiError> {
        let cluster = self.client.cluster();
        if verb == Verb::OpenTab
            && let Ok(url) = for_host(&cluster.page.name, id)
        {
            // Browsers don't tell whether they have blocked it.
            action.advise(format!("If no tab opens, allow pop-ups or open {url}"));
        }
        let was_wiped = self.live.history.read_value().is_wiped(id, PRESENT);
        let said = verb::run(verb, self, id).await?;
        // Nothing of it is left to look at, so it leaves the list.
        if was_wiped && matches!(verb, Verb::Replace | Verb::Remove) {
            self.client.act(ClusterAction::WipeIfDown(id)).await?;
        }
        Ok(said)
    }

    /// Says what runs. `is_guided` leaves out experiments, which the guide shows.
    pub fn what_runs(self, is_guided: bool) -> Option<String> {
        let (tab, activities) = (
            self.client.cluster().activities.tab(),
            self.activities.read(),
        );
        let is_shown = |activity: &&Activity| match activity.kind {
            Kind::Experiment { .. } => is_guided,
            // The badge says it.
            Kind::Measurement { by_hand } => !by_hand && activity.tab() == tab,
            Kind::Load | Kind::SpeedTest => false,
            // It is too short to read about.
            Kind::KeyDeletion => true,
        };
        Some(
            activities
                .iter()
                .find(|activity| !is_shown(activity))?
                .sentence(&tab),
        )
    }

    /// Whether a measurement in any tab causes the faults, and repairs them.
    pub fn is_measuring(self) -> bool {
        self.activities
            .read()
            .iter()
            .any(|activity| activity.kind == Kind::Measurement { by_hand: false })
    }

    /// From now on, passes each node in [`Self::put_at`] to `put`, while that form `is_shown`.
    pub fn on_put_at(self, is_shown: impl Fn() -> bool + 'static, put: impl Fn(u64) + 'static) {
        Effect::new(move |_| {
            if let Some(id) = self.put_at.get().filter(|_| is_shown()) {
                self.put_at.write_untracked().take();
                untrack(|| put(id));
            }
        });
    }

    pub fn stop_load(self) {
        self.client.cluster().load.stop();
    }

    pub fn can_change_members(self) -> bool {
        self.client.capabilities().control
            && self
                .client
                .cluster()
                .room()
                .is_none_or(|room| room.is_teacher)
    }

    pub fn voters(self) -> usize {
        self.live.status.read().newest_quorum().voters().len()
    }

    /// Whether pages restart crashed nodes by themselves.
    pub fn revives(self) -> bool {
        self.client.capabilities().disks && self.settings.read().revives(self.voters())
    }

    /// From now on, says at `action` why a crashed node is back. That is over before anybody can see it.
    pub fn report_revivals(self, action: ActionStatus) {
        let last = Memo::new(move |_| {
            let events = self.live.events.read();
            events
                .iter()
                .find(|event| event.code == Some(EventCode::Revived))
                .map(|event| (event.seq, event.node))
        });
        Effect::new(move |_| {
            if let Some((_, id)) = last
                .get()
                .filter(|_| !action.is_past() && self.live.endurance.read_untracked().is_none())
            {
                action.say(format!("Node {id} crashed, and the page restarted it from its disk. To keep a node down, click it and press “{}”.", label!(shut_down)));
            }
        });
    }

    /// The present state of a link.
    fn ways(self, pair: (u64, u64)) -> Memo<Ways> {
        Memo::new(move |_| Ways::new(pair, &self.live.faults.read()))
    }

    /// Gives all these directions, from sender to receiver, the same fault.
    async fn set_links(
        self,
        directions: Vec<(u64, u64)>,
        fault: LinkFault,
    ) -> Result<(), ApiError> {
        self.client
            .act(ClusterAction::links(directions, fault))
            .await
            .map(drop)
    }
}

impl NodeControls {
    async fn run(self, verb: Verb, action: ActionStatus) -> Result<Said, ApiError> {
        self.controls.run(verb, self.id, action).await
    }

    fn allows(self, verb: Verb) -> bool {
        self.allowed.read().contains(verb)
    }
}
