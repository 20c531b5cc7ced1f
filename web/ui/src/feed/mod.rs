//! Turns the cluster's updates into signals. Nothing else does.
//!
//! Updates arrive as fast as the cluster works: ten statuses per second from each node, and
//! thousands of events and answers under load. All of them arrive on the thread that also runs the
//! client. So an update only sets a mark ([`schedule`]), and an animation frame reads the marks:
//! statuses at most 10 times per second, events at most 4 times, and both less often while the
//! cluster is busy. After a slow frame, the next one waits three times as long as that frame took,
//! up to a limit, because the client on this thread comes first.
//!
//! [`recorder`] records [`history`], [`marks`], [`rates`] and [`readings`] of keys from what is shown
//! here. [`run`] saves them as a file, and [`viewing`] opens such a file, or a [`trace`] of another program. [`as_of`] marks what shows the
//! past. [`replay`] shows an [`election`] or a [`write`](mod@write) in slow motion, as [`scene`]s, once the
//! whole [`program`] is there.

pub mod as_of;
mod foreign;
pub mod program;
pub mod recorder;
pub mod replay;
pub mod viewing;
pub mod visibility;

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use tabraft::check::journal::Standing;
use tabraft::node::Election;

use self::recorder::Moment;
use browser::clock;
use client::cluster::Cluster;
use client::cluster::kinds::Offers;
use client::cluster::kinds::facts::NodeFacts;
use model::activity::Flight;
use model::reset::Stage;
use model::settings::Settings;
use model::speed::{Figures, Load};
use model::{Event, FaultyLink, NodeStatus, Status, Work, simulated};
use view_model::history::pace::Pace;
use view_model::history::{History, events};
use view_model::replay::election::Elections;
use view_model::run::Run;
use view_model::schedule::Due;

const PACE_EVERY: Duration = Duration::from_millis(500);
/// Hidden tabs get no animation frames, so they use a timer.
const HIDDEN_EVERY: Duration = Duration::from_millis(500);
/// After a frame, drawing pauses for `REST` times as long as the frame took, but at most for
/// `REST_MAX_MS`.
const REST: f64 = 3.0;
const REST_MAX_MS: f64 = 200.0;

/// The cluster and everything known about it, as signals. Cheap to copy into every component.
#[derive(Clone, Copy)]
pub struct Feed {
    cluster: StoredValue<Cluster, LocalStorage>,
    /// What this kind of cluster offers.
    pub offers: Offers,
    /// The time of a simulated cluster.
    pub virtual_time: RwSignal<Option<simulated::Moment>>,
    /// What is known of the nodes besides their status.
    pub facts: RwSignal<Vec<NodeFacts>>,
    pub status: RwSignal<Status>,
    /// Ids of all known nodes, ascending. A removed node stays known until it is wiped.
    pub ids: Memo<Vec<u64>>,
    /// Ids of the members, ascending. Changes only with the membership.
    pub members: Memo<Vec<u64>>,
    pub faults: RwSignal<Vec<FaultyLink>>,
    pub notices: RwSignal<Vec<String>>,
    /// Newest first.
    pub events: RwSignal<VecDeque<Arc<Event>>>,
    /// Messages between nodes during about the last quarter of a second.
    pub flights: RwSignal<Vec<Flight>>,
    /// The election timer and votes of each node.
    pub timers: RwSignal<BTreeMap<u64, Election>>,
    pub elections: StoredValue<Elections>,
    /// How many elections were won since the page was opened.
    pub elected: RwSignal<u64>,
    pub pace: RwSignal<Pace>,
    /// Whether the cluster is busy, so that views are updated less often.
    pub busy: RwSignal<bool>,
    /// The latest result of `bench`.
    pub measured: RwSignal<Option<(Load, Figures)>>,
    /// The current settings. Any tab can change them.
    pub settings: RwSignal<Settings>,
    /// A long operation in progress.
    pub work: RwSignal<Option<Work>>,
    /// The live judge's verdict on the operations of this tab's clients.
    pub standing: RwSignal<Standing>,
    /// What the signals above have shown so far, for the timeline.
    pub history: StoredValue<History>,
    /// The moment in the history that the views show, or `None` for the present.
    pub past: RwSignal<Option<Moment>>,
    /// The saved run that is shown instead of the live cluster, if any. `past` is then a moment in
    /// that run.
    pub run: RwSignal<Option<Arc<Run>>>,
    /// Whether a saved run is shown.
    pub viewing: Memo<bool>,
    /// What is said while such a run is being read.
    pub reading: RwSignal<Option<String>>,
    /// Whether that run is of another program, and so has a verdict.
    pub foreign: Memo<bool>,
    /// The progress of a full reset, once one has begun.
    pub reset: RwSignal<Option<Stage>>,
    /// The open experiment.
    pub experiment: RwSignal<Option<String>>,
    /// Whether the guide waits for an action. The map must show the present then.
    pub guide_asks: RwSignal<bool>,
    /// The current step of the open experiment.
    pub guide_step: RwSignal<usize>,
    /// The key that was typed for the last write.
    pub typed: StoredValue<String>,
    /// Whether the tools cover the lab.
    pub tools: RwSignal<bool>,
    /// Whether hidden views are drawn, too. Their code is in the part of the program that is loaded later.
    pub draws_all: RwSignal<bool>,
    /// `ids` and `members` at the moment that is shown.
    pub shown_ids: Memo<Vec<u64>>,
    pub shown_members: Memo<Vec<u64>>,
}

impl Feed {
    /// Subscribes to the cluster for the lifetime of the page.
    pub fn new(cluster: Cluster) -> Self {
        let status = RwSignal::new(cluster.status());
        let ids = Memo::new(move |_| status.with(|s| ids_of(s, |_| true)));
        let members = Memo::new(move |_| status.with(|s| ids_of(s, |n| n.member)));
        let past = RwSignal::new(None::<Moment>);
        let then = move |wanted: fn(&NodeStatus) -> bool| {
            past.with(|p| p.as_ref().map(|p| ids_of(&p.status, wanted)))
        };
        let run = RwSignal::new(None::<Arc<Run>>);
        let told = cluster.events(0);
        let mut events = VecDeque::new();
        events::add(&mut events, told.clone());
        let feed = Self {
            cluster: StoredValue::new_local(cluster.clone()),
            offers: cluster.offers(),
            virtual_time: RwSignal::new(cluster.moment()),
            facts: RwSignal::new(Vec::new()),
            status,
            ids,
            members,
            faults: RwSignal::new(cluster.faults()),
            notices: RwSignal::new(cluster.notices()),
            events: RwSignal::new(events),
            flights: RwSignal::new(Vec::new()),
            timers: RwSignal::new(BTreeMap::new()),
            elections: StoredValue::new(Elections::default()),
            elected: RwSignal::new(0),
            pace: RwSignal::new(Pace::default()),
            busy: RwSignal::new(false),
            settings: RwSignal::new(cluster.settings().clone()),
            work: RwSignal::new(cluster.progress()),
            standing: RwSignal::new(cluster.standing()),
            history: StoredValue::new(History::default()),
            past,
            run,
            viewing: Memo::new(move |_| run.with(Option::is_some)),
            reading: RwSignal::new(None),
            foreign: Memo::new(move |_| {
                run.with(|run| run.as_ref().is_some_and(|it| it.verdict.is_some()))
            }),
            reset: RwSignal::new(cluster.reset_stage()),
            measured: RwSignal::new(None),
            experiment: RwSignal::new(cluster.settings().experiment),
            guide_asks: RwSignal::new(false),
            guide_step: RwSignal::new(0),
            typed: StoredValue::new(String::new()),
            tools: RwSignal::new(false),
            draws_all: program::whole(),
            shown_ids: Memo::new(move |_| then(|_| true).unwrap_or_else(|| ids.get())),
            shown_members: Memo::new(move |_| then(|n| n.member).unwrap_or_else(|| members.get())),
        };
        feed.record_events(&told);
        feed.history
            .update_value(|h| h.is_fine = cluster.offers().time);
        feed.keep_recording();
        feed.serve_runs();

        let marks = Rc::new(RefCell::new(Due::default()));
        let metered = marks.clone();
        set_interval(
            move || {
                let now = clock::ticking_ms();
                let (pace, tally) = {
                    let meter = &mut metered.borrow_mut().meter;
                    (meter.pace(now), meter.tally())
                };
                feed.record_rate(PACE_EVERY, tally);
                if feed.pace.with_untracked(|shown| *shown != pace) {
                    feed.pace.set(pace);
                }
            },
            PACE_EVERY,
        );
        cluster.subscribe(Box::new(move |update| {
            // Nobody sees them.
            if matches!(update, model::Update::Activity(..)) && document().hidden() {
                return;
            }
            // Handle these at once: a hidden tab may not draw a frame for a long time.
            if matches!(update, model::Update::Reset) {
                return feed.reset.set(feed.cluster().reset_stage());
            }
            if matches!(update, model::Update::Moment) {
                return feed.virtual_time.set(feed.cluster().moment());
            }
            if let model::Update::Jumped { keeps_ms, past } = update {
                marks.borrow_mut().forget();
                return feed.jump(*keeps_ms, past);
            }
            if let model::Update::Measured(load, figures) = update {
                return feed.measured.set(Some((*load, *figures)));
            }
            let now = clock::ticking_ms();
            let call_frame = marks.borrow_mut().note(update, now);
            if call_frame {
                soon(feed, marks.clone());
            }
        }));
        feed
    }

    pub fn cluster(&self) -> Cluster {
        self.cluster.get_value()
    }

    /// Reads the current settings, which another tab may have changed.
    pub fn look_at_settings(&self) {
        let cluster = self.cluster();
        let next = cluster.settings().clone();
        if self.settings.with_untracked(|known| *known != next) {
            self.settings.set(next);
        }
    }

    /// A node's status as the views show it, or an unknown status if the node is gone. It doesn't
    /// change while `follows` is false.
    pub fn node(&self, id: u64, follows: Memo<bool>) -> Memo<NodeStatus> {
        let feed = *self;
        Memo::new(move |before: Option<&NodeStatus>| {
            if let (false, Some(before)) = (follows.get(), before) {
                return before.clone();
            }
            feed.shown(|s| {
                let found = s.nodes.iter().find(|n| n.id == id);
                found.cloned().unwrap_or_else(|| NodeStatus::unknown(id))
            })
        })
    }
}

fn soon(feed: Feed, marks: Rc<RefCell<Due>>) {
    if document().hidden() {
        let unseen = move || {
            show(feed, &marks);
            drawn(feed, marks);
        };
        return set_timeout(unseen, HIDDEN_EVERY);
    }
    let now = clock::ticking_ms();
    let wait_ms = marks.borrow().wait_ms(now);
    if wait_ms >= 1.0 {
        let later = Duration::from_millis(wait_ms as u64);
        // The tab may be hidden by then.
        set_timeout(move || soon(feed, marks), later);
    } else {
        frame(feed, marks);
    }
}

fn frame(feed: Feed, marks: Rc<RefCell<Due>>) {
    request_animation_frame(move || {
        let began = clock::ticking_ms();
        show(feed, &marks);
        // The browser lays out and paints the page before it runs this.
        let ended = move || {
            let now = clock::ticking_ms();
            let rest = (REST * (now - began)).min(REST_MAX_MS);
            marks.borrow_mut().rests_until = now + rest;
            drawn(feed, marks);
        };
        set_timeout(ended, Duration::ZERO);
    });
}

/// Schedules another frame if anything is left or new.
fn drawn(feed: Feed, marks: Rc<RefCell<Due>>) {
    let left = marks.borrow().left();
    marks.borrow_mut().called = left;
    if left {
        soon(feed, marks);
    }
}

/// Sets the signals that are due.
fn show(feed: Feed, marks: &RefCell<Due>) {
    let now = clock::ticking_ms();
    let (status, events, flights, faults, notices, work, judged) = {
        let mut due = marks.borrow_mut();
        let (status, events, flights) = due.take_turn(now);
        (
            status,
            events,
            flights,
            std::mem::take(&mut due.faults),
            std::mem::take(&mut due.notices),
            std::mem::take(&mut due.work),
            std::mem::take(&mut due.judged),
        )
    };
    let cluster = feed.cluster();
    let (timers, steps) = {
        let mut due = marks.borrow_mut();
        // Forget nodes that are gone.
        feed.ids
            .with_untracked(|ids| due.elections.retain(|id, _| ids.contains(id)));
        (due.elections.clone(), std::mem::take(&mut due.steps))
    };
    if feed.timers.with_untracked(|shown| *shown != timers) {
        feed.timers.set(timers);
    }
    if !steps.is_empty() {
        let won = feed.elections.try_update_value(|all| all.add(&steps));
        if won == Some(true) {
            feed.elected.update(|n| *n += 1);
        }
    }
    if status {
        let next = cluster.status();
        let busy = {
            let effort = &mut marks.borrow_mut().effort;
            effort.look(now, &next);
            effort.busy
        };
        if feed.busy.get_untracked() != busy {
            feed.busy.set(busy);
        }
        if feed.status.with_untracked(|shown| *shown != next) {
            feed.status.set(next);
        }
        let facts = cluster.facts();
        if feed.facts.with_untracked(|shown| *shown != facts) {
            feed.facts.set(facts);
        }
        feed.look_at_settings();
    }
    if faults {
        feed.faults.set(cluster.faults());
    }
    if status || faults {
        feed.record();
    }
    if notices {
        feed.notices.set(cluster.notices());
    }
    if work {
        feed.work.set(cluster.progress());
    }
    if judged {
        let next = cluster.standing();
        if feed.standing.with_untracked(|shown| *shown != next) {
            feed.standing
                .with_untracked(|shown| feed.record_standing(shown, &next));
            feed.standing.set(next);
        }
    }
    if !flights.is_empty() {
        feed.flights.set(flights.into_iter().collect());
    }
    if !events.is_empty() {
        feed.record_events(&events);
        feed.events.update(|list| events::add(list, events));
    }
}

/// Ids of the nodes that `wanted` selects, ascending.
fn ids_of(status: &Status, wanted: impl Fn(&NodeStatus) -> bool) -> Vec<u64> {
    let nodes = status.nodes.iter().filter(|n| wanted(n));
    let mut ids: Vec<u64> = nodes.map(|n| n.id).collect();
    ids.sort_unstable();
    ids
}
