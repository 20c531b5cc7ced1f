//! The moment that the page shows: the present, a moment of the past, a scene of a replay, or a
//! moment of a saved run.
//!
//! [`Shown`], [`keys`] and [`entry`] return only what belongs to that moment, and their fields with
//! live state are private. So views that take nothing else can't contradict each other. [`player`]
//! chooses the moment.

pub mod as_of;
pub mod entry;
pub mod keys;
pub mod player;

use std::sync::Arc;

use leptos::prelude::*;
use tabraft::node::Election;

use crate::live::{Live, sorted_ids};
use client::kinds::facts::NodeFacts;
use client::state::offers::Offers;
use model::activity::Flight;
use model::simulated::Moment;
use model::{FaultyLink, NodeStatus, Status};
use view_model::history::History;
use view_model::history::pace::Pace;
use view_model::replay::Scene;
use view_model::run::Run;
use view_model::run::trace::Letter;

/// A moment of the past.
#[derive(Clone, Debug, PartialEq)]
struct Past {
    /// Milliseconds since the Unix epoch.
    at_ms: f64,
    /// When the cluster was first seen in this state, in milliseconds since the Unix epoch.
    since_ms: f64,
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
    /// What this kind of cluster offers.
    pub offers: Offers,
    /// Ids of all known nodes, ascending. A removed node stays known until it is wiped.
    pub ids: Memo<Vec<u64>>,
    /// Ids of the members, ascending. Changes only with the membership.
    pub members: Memo<Vec<u64>>,
    /// Whether a saved run is shown.
    pub viewing: Memo<bool>,
    /// Whether that run is of another program, and so has a verdict.
    pub foreign: Memo<bool>,
}

impl Shown {
    pub fn new(live: Live, offers: Offers) -> Self {
        let (past, run) = (RwSignal::new(None::<Past>), RwSignal::new(None::<Arc<Run>>));
        let ids = |wanted: fn(&NodeStatus) -> bool| {
            Memo::new(move |_| match &*past.read() {
                Some(past) => sorted_ids(&past.status, wanted),
                None => sorted_ids(&live.status.read(), wanted),
            })
        };
        Self {
            live,
            past,
            run,
            offers,
            ids: ids(|_| true),
            members: ids(|node| node.member),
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
            None => read(&self.live.status.read()),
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

    /// Whether a view should follow updates. While the cluster is busy, only visible views do.
    pub fn follows(self, seen: RwSignal<bool>) -> Memo<bool> {
        Memo::new(move |_| seen.get() || !self.live.busy.get())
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

    /// Whether a node that doesn't run has crashed, as far as this page knows. Otherwise, it was
    /// stopped.
    pub fn has_crashed(self, id: u64) -> bool {
        // The history is recorded with the events.
        self.live.events.track();
        if let Some(known) = self.scene().and_then(|scene| scene.has_crashed(id)) {
            return known;
        }
        let at_ms = self.past_ms().unwrap_or(f64::INFINITY);
        self.history(|history| history.marks.has_crashed(id, at_ms))
    }

    /// How fast this tab's calls were answered.
    pub fn pace(self) -> Pace {
        let past = self.past.read().as_ref().map(|past| past.pace);
        past.unwrap_or_else(|| self.live.pace.get())
    }

    /// A node's election timer and votes. They aren't recorded.
    pub fn timer(self, id: u64) -> Option<Election> {
        let timer = self.live.timers.read().get(&id).copied();
        timer.filter(|_| !self.is_past())
    }

    /// Samples of the messages that were just sent. They aren't recorded. A change of the moment
    /// doesn't bring them again.
    pub fn flights(self) -> Vec<Flight> {
        let flights = self.live.flights.get();
        if untrack(|| self.is_past()) {
            Vec::new()
        } else {
            flights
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

    /// The message that the shown line is about, in the run of another program.
    pub fn letter(self) -> Option<Letter> {
        let run = self.run.get()?;
        let line = run.history.at(self.past_ms()?)?;
        let compare = |letter: &Letter| letter.at_ms.total_cmp(&line.at_ms);
        run.letters
            .get(run.letters.binary_search_by(compare).ok()?)
            .cloned()
    }

    /// Whether the run of another program is shown, and its entries have commands.
    pub fn has_commands(self) -> bool {
        let run = self.run.get();
        let verdict = run.as_ref().and_then(|run| run.verdict.as_ref());
        verdict.is_some_and(|verdict| !verdict.commands.is_empty())
    }

    /// The command of an entry that a node of such a run has.
    pub fn command(self, node: u64, index: u64) -> Option<Arc<str>> {
        let (run, at_ms) = (self.run.get()?, self.past_ms().unwrap_or(f64::INFINITY));
        run.verdict.as_ref()?.commands.get(node, at_ms, index)
    }

    /// The history of the saved run, or what was recorded here.
    fn history<T>(self, read: impl FnOnce(&History) -> T) -> T {
        match self.run.get_untracked() {
            Some(run) => read(&run.history),
            None => read(&self.live.history.read_value()),
        }
    }
}
