//! The moment that the page shows: the present, a moment of the past, a scene of a replay, or a
//! moment of a saved run.
//!
//! [`Shown`], [`keys`] and [`entry`] return only what belongs to that moment, and their fields with
//! live state are private. So views that take nothing else can't contradict each other. [`player`]
//! chooses the moment.

pub mod as_of;
pub mod entry;
pub mod heartbeats;
pub mod keys;
pub mod marked;
pub mod player;

use std::sync::Arc;

use leptos::prelude::*;
use tabraft::node::{Election, Refused, Rules};

use crate::state::live::{Live, sorted_ids};
use crate::widgets::visibility::page_visible;
use model::archive::ArchiveStatus;
use model::cluster::windows::WindowStatus;
use model::protocol::simulated::{Coming, Moment};
use model::recording::command::Command;
use model::recording::message::Message;
use model::recording::point::{Ending, What};
use model::recording::preview::Preview;
use model::recording::telemetry::Heartbeat;
use model::settings::Settings;
use model::worker::inside::DiskPage;
use model::{FaultyLink, NodeStatus, Status};
use tab::kinds::facts::NodeFacts;
use tab::state::capabilities::Capabilities;
use view_model::counter::seconds::Seconds;
use view_model::history::History;
use view_model::history::moment::PRESENT;
use view_model::history::pace::Pace;
use view_model::map::frames::Home;
use view_model::nodes::look::Look;
use view_model::paper::differences;
use view_model::paper::refusals;
use view_model::replay::{Delivery, Scene};
use view_model::run::Run;
use view_model::run::trace::commands::brief;
use view_model::term_colours::TermColours;

/// A moment of the past.
#[derive(Clone, Debug, PartialEq)]
struct Past {
    /// Milliseconds since the Unix epoch.
    at_ms: f64,
    status: Arc<Status>,
    faults: Arc<[FaultyLink]>,
    pace: Pace,
    /// The scene of a replay that is shown, if any.
    scene: Option<Arc<Scene>>,
}

/// The cluster at the moment that is shown. Cheap to copy.
#[derive(Clone, Copy)]
pub struct Shown {
    live: Live,
    /// `None` for the present.
    past: RwSignal<Option<Past>>,
    /// The saved run that is shown instead of the live cluster, if any. `past` is then a moment in
    /// that run.
    run: RwSignal<Option<Arc<Run>>>,
    heartbeats: RwSignal<(u32, Vec<Heartbeat>)>,
    /// Whether anybody can see the views of the cluster.
    pub is_visible: Memo<bool>,
    /// The node whose view takes their place.
    pub viewed_node: Memo<Option<u64>>,
    /// What this kind of cluster offers.
    pub capabilities: Capabilities,
    /// Ids of all known nodes, ascending. A removed node stays known until it is wiped.
    pub ids: Memo<Vec<u64>>,
    /// Ids of the members, ascending. Changes only with the membership.
    pub members: Memo<Vec<u64>>,
    /// Whether a saved run is shown.
    pub viewing: Memo<bool>,
    /// Whether that run is of another program, and so has a verdict.
    pub foreign: Memo<bool>,
    /// The next events of a simulated cluster. The past has none.
    pub coming: Memo<Vec<Coming>>,
    /// Whether the live cluster is shown, and has the paper's rules now.
    pub is_paper: Memo<bool>,
    /// Whether the live cluster adds neither pre-vote nor check quorum to them.
    pub has_only_paper_rules: Memo<bool>,
    pub is_puzzle: bool,
    /// Whether the live cluster is shown, and has an archive.
    pub has_archive: Memo<bool>,
    pub term_colours: Memo<TermColours>,
}

impl Shown {
    pub fn new(live: Live, capabilities: Capabilities, settings: RwSignal<Settings>) -> Self {
        let (past, run) = (RwSignal::new(None::<Past>), RwSignal::new(None::<Arc<Run>>));
        let ids = |wanted: fn(&NodeStatus) -> bool| {
            Memo::new(move |_| match &*past.read() {
                Some(past) => sorted_ids(&past.status, wanted),
                None => sorted_ids(&live.present.read(), wanted),
            })
        };
        let (is_page_visible, viewed_node) = (
            page_visible(),
            Memo::new(move |_| live.windows.read().viewed),
        );
        Self {
            live,
            past,
            run,
            heartbeats: RwSignal::default(),
            is_visible: Memo::new(move |_| is_page_visible.get() && viewed_node.get().is_none()),
            viewed_node,
            has_archive: Memo::new(move |_| settings.read().archive && run.with(Option::is_none)),
            capabilities,
            is_paper: Memo::new(move |_| settings.read().is_paper && run.with(Option::is_none)),
            has_only_paper_rules: Memo::new(move |_| settings.read().rules() == Rules::PAPER),
            is_puzzle: settings.read_untracked().simulation.puzzle.is_some(),
            term_colours: Memo::new(move |before: Option<&TermColours>| {
                let mut colours = before.cloned().unwrap_or_default();
                match &*past.read() {
                    Some(past) => colours.separate(&past.status.nodes),
                    None => colours.separate(&live.present.read().nodes),
                }
                colours
            }),
            ids: ids(|_| true),
            members: ids(|node| node.member),
            coming: Memo::new(move |_| {
                let is_present = past.with(Option::is_none);
                live.virtual_time.with(|moment| {
                    if is_present {
                        moment.coming.clone()
                    } else {
                        Vec::new()
                    }
                })
            }),
            viewing: Memo::new(move |_| run.with(Option::is_some)),
            foreign: Memo::new(move |_| {
                run.read().as_ref().is_some_and(|run| run.verdict.is_some())
            }),
        }
    }

    pub fn is_past(self) -> bool {
        self.past.with(Option::is_some)
    }

    /// Milliseconds since the Unix epoch, or `None` for the present.
    pub fn past_ms(self) -> Option<f64> {
        Some(self.past.read().as_ref()?.at_ms)
    }

    /// The scene of a replay, if one is shown.
    pub fn scene(self) -> Option<Arc<Scene>> {
        self.past.read().as_ref()?.scene.clone()
    }

    pub fn status<T>(self, read: impl FnOnce(&Status) -> T) -> T {
        match &*self.past.read() {
            Some(past) => read(&past.status),
            None => read(&self.live.present.read()),
        }
    }

    /// A node's status, or an unknown status if the node is gone. It doesn't change while `follows`
    /// is false.
    pub fn node(self, id: u64, follows: Memo<bool>) -> Memo<NodeStatus> {
        Memo::new(move |before: Option<&NodeStatus>| {
            if let (false, Some(before)) = (follows.get(), before) {
                return before.clone();
            }
            let found =
                self.status(|status| status.nodes.iter().find(|node| node.id == id).cloned());
            found.unwrap_or_else(|| NodeStatus::unknown(id))
        })
    }

    /// Whether a view should follow updates. None does in a hidden tab, and while the cluster is
    /// busy, only those in the window do.
    pub fn follows(self, seen: RwSignal<bool>) -> Memo<bool> {
        Memo::new(move |_| self.is_visible.get() && (seen.get() || !self.live.busy.get()))
    }

    /// What only this kind of cluster knows of a node, such as its name. It isn't recorded, so it
    /// is the same at every moment.
    pub fn facts(self, id: u64) -> NodeFacts {
        let all = self.live.facts.read();
        all.iter()
            .find(|facts| facts.node == id)
            .cloned()
            .unwrap_or_default()
    }

    /// The one-way links that don't work properly.
    pub fn faults<T>(self, read: impl FnOnce(&[FaultyLink]) -> T) -> T {
        match &*self.past.read() {
            Some(past) => read(&past.faults),
            None => read(&self.live.faults.read()),
        }
    }

    /// The archive isn't recorded, so the past has neither its status nor its rows.
    pub fn archive(self) -> Option<ArchiveStatus> {
        self.live.archive.get().filter(|_| !self.is_past())
    }

    pub fn archive_rows(self) -> Option<DiskPage> {
        self.live.archive_rows.get().filter(|_| !self.is_past())
    }

    /// The nodes that are being started. That isn't recorded, so the past has none.
    pub fn starting(self) -> Vec<u64> {
        if self.is_past() {
            Vec::new()
        } else {
            self.live.starting.get()
        }
    }

    /// The nodes' windows aren't recorded either.
    pub fn windows(self) -> WindowStatus {
        if self.is_past() {
            WindowStatus::default()
        } else {
            self.live.windows.get()
        }
    }

    pub fn look(self, node: &NodeStatus) -> Look {
        match Look::from_node(node) {
            Look::Stopped if self.starting().contains(&node.id) => Look::Starting,
            Look::Unknown
                if self.has_data() && (node.here || self.starting().contains(&node.id)) =>
            {
                Look::Starting
            }
            look => look,
        }
    }

    /// Why a node doesn't run, as far as this page knows.
    pub fn ending(self, id: u64) -> Ending {
        self.track_points();
        let at_ms = self.past_ms().unwrap_or(PRESENT);
        self.history(|history| history.ending(id, at_ms))
    }

    /// Whether a node's disk is wiped, as far as this page knows.
    pub fn is_wiped(self, id: u64) -> bool {
        self.track_points();
        let at_ms = self.past_ms().unwrap_or(PRESENT);
        self.history(|history| history.is_wiped(id, at_ms))
    }

    /// See [`History::is_sampled`].
    pub fn is_sampled(self) -> bool {
        self.track_points();
        let at_ms = self.past_ms().unwrap_or(PRESENT);
        self.history(|history| history.is_sampled(at_ms))
    }

    /// The status in which wiped members count as lost.
    pub fn with_wiped(self, status: &Status) -> Status {
        let mut status = status.clone();
        status.mark_wiped(|id| self.is_wiped(id));
        status
    }

    /// The tab in which a node runs, or ran last.
    pub fn home(self, id: u64) -> Home {
        let nodes = |read: &dyn Fn(&NodeStatus) -> bool| {
            self.status(|status| {
                status
                    .nodes
                    .iter()
                    .find(|it| read(it))
                    .map(|it| it.tab.clone())
            })
        };
        let hosted = nodes(&|it| it.id == id && !it.tab.is_empty());
        self.track_points();
        let at_ms = self.past_ms().unwrap_or(PRESENT);
        let end_ms = self
            .history(|history| history.tab_end_ms(id, at_ms))
            .filter(|_| hosted.is_none());
        let tab = hosted.unwrap_or_else(|| self.history(|history| history.tab_of(id, at_ms)));
        let is_here = end_ms.is_none()
            && !self.viewing.get()
            && nodes(&|it| it.here && it.tab == tab).is_some();
        Home {
            tab,
            end_ms,
            is_reloaded: end_ms.is_some_and(|ms| self.history(|history| history.is_reload(ms))),
            is_here,
            is_device: nodes(&|node| node.on_device).is_some(),
        }
    }

    /// Makes the caller run again when the history has new points, marks or commands.
    pub fn track_points(self) {
        if self.run.with(Option::is_none) {
            self.live.recorded.track();
        }
    }

    /// Makes the caller run again when a simulated cluster has gone to another moment.
    pub fn track_jumps(self) {
        self.live.jumped.track();
    }

    /// The bars of *Keep writing*. Like its switch, they are about the present.
    pub fn seconds_of_writes(self) -> Memo<Seconds> {
        let live = self.live;
        Memo::new(move |_| {
            let ledger = live.ledger.read();
            if !ledger.is_on && ledger.ticked_ms() == 0.0 {
                return Seconds::default();
            }
            live.wrote.track();
            Seconds::new(
                &live.history.read_value(),
                &live.rows.read(),
                &ledger,
                browser::clock::recording_ms(),
            )
        })
    }

    /// How fast this tab's calls were answered.
    pub fn pace(self) -> Pace {
        let past = self.past.read().as_ref().map(|past| past.pace);
        past.unwrap_or_else(|| self.live.pace.get())
    }

    /// A node's election timer and votes. They aren't recorded, and may arrive before or after the points of their election.
    pub fn timer(self, node: &NodeStatus) -> Option<Election> {
        let timer = *self.live.timers.read().get(&node.id)?;
        let is_current = (timer.term, timer.role) == (node.term, node.role) && !self.is_past();
        is_current.then_some(timer.election)
    }

    /// Samples of the messages that were just sent, and whether each was lost. A change of the moment
    /// doesn't bring them again.
    pub fn just_sent(self) -> Vec<(Message, bool)> {
        let sent = self.live.just_sent.get();
        if untrack(|| self.is_past()) {
            Vec::new()
        } else {
            sent
        }
    }

    /// The state of a simulated cluster. It isn't recorded, so for the past this is the default of
    /// `T`.
    pub fn simulation<T: Default>(self, read: impl FnOnce(&Moment) -> T) -> T {
        if self.is_past() {
            return T::default();
        }
        self.live.virtual_time.with(read)
    }

    /// The messages that a moment of the past is about.
    pub fn messages(self) -> Vec<(Message, Delivery)> {
        if let Some(scene) = self.scene() {
            return scene.messages.clone();
        }
        let of_point = |history: &History, at_ms: f64| {
            let point = history
                .points
                .until(at_ms)
                .next()
                .filter(|it| it.at_ms == at_ms)?;
            Some((
                point.message()?.clone(),
                if matches!(point.what, What::Lost(_)) {
                    Delivery::Lost
                } else {
                    Delivery::InFlight
                },
            ))
        };
        self.past_ms()
            .and_then(|at_ms| self.history(|history| of_point(history, at_ms)))
            .into_iter()
            .collect()
    }

    /// Whether the moment is the arrival of a message.
    pub fn is_arrival(self) -> bool {
        let arrives = |at_ms| {
            self.history(|history| {
                let last = history.points.until(at_ms).next();
                last.is_some_and(|point| matches!(point.what, What::Received(_)))
            })
        };
        self.scene().is_none() && self.past_ms().is_some_and(arrives)
    }

    /// The refusals whose reasons are in view, each with its node. Newest first.
    pub fn refusals(self) -> Vec<(u64, Refused)> {
        self.track_points();
        let at_ms = self.past_ms().unwrap_or(PRESENT);
        self.history(|history| refusals::standing(history, at_ms))
    }

    /// The node that has answered a write after the client had sent it to another one.
    pub fn retry(self, index: u64) -> Option<u64> {
        self.track_points();
        self.history(|history| differences::retry(history, index))
    }

    /// The message of the point at this time.
    pub fn message_at(self, at_ms: f64) -> Option<Message> {
        self.history(|history| history.points.until(at_ms).next()?.message().cloned())
    }

    /// When a message was sent.
    pub fn departure_ms(self, message: &Message) -> Option<f64> {
        let is_same = |it: &Message| {
            (it.from, it.to, it.kind, it.sent)
                == (message.from, message.to, message.kind, message.sent)
        };
        self.history(|history| {
            Some(
                history
                    .points
                    .iter()
                    .rfind(|point| {
                        point.node == message.from && point.message().is_some_and(is_same)
                    })?
                    .at_ms,
            )
        })
    }

    /// Why the message that has a point at this time was refused, or says no.
    pub fn refusal_of(self, message: &Message, at_ms: f64) -> Option<Refused> {
        self.track_points();
        self.history(|history| refusals::of_message(history, message, at_ms))
    }

    /// Whether entries have commands. Those of another program's run may have none.
    pub fn has_commands(self) -> bool {
        let run = self.run.get();
        let verdict = run.as_ref().and_then(|run| run.verdict.as_ref());
        verdict.is_none_or(|verdict| !verdict.commands.is_empty())
    }

    /// The command of an entry that a node has, if it is known.
    pub fn command(self, node: &NodeStatus, index: u64) -> Option<Command> {
        self.track_points();
        let run = self.run.get();
        match run.as_ref().and_then(|run| run.verdict.as_ref()) {
            Some(verdict) => verdict
                .commands
                .get(node.id, self.past_ms().unwrap_or(PRESENT), index)
                .map(|it| Command::Text(brief(&it))),
            None => self.history(|history| history.commands.get(node, index)),
        }
    }

    /// Whether the nodes are tabraft's own, which report their data.
    pub fn has_data(self) -> bool {
        self.capabilities.control && !self.foreign.get()
    }

    /// Whether people can open the inside of a node.
    pub fn has_inside(self) -> bool {
        self.has_data() && !self.is_puzzle
    }

    /// The data in a node's memory, if it runs and that is known.
    pub fn data(self, node: &NodeStatus) -> Option<Arc<Preview>> {
        self.track_points();
        // A busy node's answer to `status()` has no preview. In the present, its last one stays until the next.
        let last = || {
            node.preview
                .clone()
                .filter(|_| node.is_hosted() && !self.is_past())
        };
        self.history(|history| history.previews.get(node))
            .or_else(last)
    }

    /// Says which entries are in view, if there is room for their commands.
    pub fn want_commands(self, entries: Option<(u64, u64)>) {
        self.live.entries_in_view.set_value(entries);
    }

    /// The history of the saved run, or what was recorded here.
    fn history<T>(self, read: impl FnOnce(&History) -> T) -> T {
        match self.run.get_untracked() {
            Some(run) => read(&run.history),
            None => read(&self.live.history.read_value()),
        }
    }
}
