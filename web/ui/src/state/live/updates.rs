//! Turns the cluster's updates into signals, and records them.
//!
//! Updates arrive as fast as the cluster works: ten statuses per second from each node, and
//! thousands of events and answers under load. All of them arrive on the thread that also runs the
//! client. So an update only sets a mark ([`Due`]), and an animation frame reads the marks:
//! statuses at most 10 times per second, events at most 4 times, and both less often while the
//! cluster is busy. After a slow frame, the next one waits three times as long as that frame took,
//! up to a limit, because the client on this thread comes first.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::mem::take;
use std::rc::Rc;
use std::time::Duration;

use leptos::prelude::*;
use tabraft::check::journal::Standing;

use super::{Live, Reports, sorted_ids, window_status};
use crate::widgets::signal::set_if_changed;
use browser::{beat, clock};
use model::recording::event::EventCode;
use model::recording::message::{Message, MessageKind};
use model::recording::point::{Point, What};
use model::settings::layers::Differences;
use model::{NodeStatus, Role, Status};
use tab::Cluster;
use view_model::history::EVERY_MS;
use view_model::history::points::POINTS_WHILE_DYING;
use view_model::schedule::Due;

const PACE_EVERY: Duration = Duration::from_millis(500);
/// After each change of settings, nodes differ until their tabs have heard of it.
const DIFFERS_AFTER: Duration = Duration::from_secs(1);
/// Hidden tabs get no animation frames, so they use a timer.
const HIDDEN_EVERY: Duration = Duration::from_millis(500);
/// After a frame, drawing pauses for `REST` times as long as the frame took, but at most for
/// `REST_MAX_MS`.
const REST: f64 = 3.0;
const REST_MAX_MS: f64 = 200.0;

struct Updates {
    cluster: Cluster,
    live: Live,
    reports: Reports,
    due: RefCell<Due>,
    /// What has been sent since the last frame.
    sent: RefCell<BTreeMap<(u64, u64), (Message, bool)>>,
    /// The term of the first leader that this page has seen. Its election is no failover.
    first_term: Cell<Option<u64>>,
    /// When [`Self::update_if_hidden`] may run again.
    next_hidden_update_ms: Cell<f64>,
}

/// Keeps the signals up to date for the lifetime of the page. Calls `on_jump` when a simulated
/// cluster has gone to another moment.
pub fn subscribe(cluster: Cluster, live: Live, reports: Reports, on_jump: impl Fn() + 'static) {
    let updates = Rc::new(Updates {
        cluster,
        live,
        reports,
        due: RefCell::default(),
        sent: RefCell::default(),
        first_term: Cell::default(),
        next_hidden_update_ms: Cell::new(0.0),
    });
    updates.note_first_leader();
    // Also records while nothing is drawn: in hidden tabs, and what was skipped because it came too
    // early.
    live.record();
    beat::every(Duration::from_millis(2 * EVERY_MS as u64), move || {
        live.record()
    });
    let metered = updates.clone();
    beat::every(PACE_EVERY, move || metered.measure_pace());
    cluster
        .page
        .updates
        .subscribe(std::rc::Rc::new(move |update| match update {
            // Handle these at once: a hidden tab may not draw a frame for a long time.
            model::Update::Reset => reports.reset.set(updates.cluster.reset.stage()),
            // The next step of the work may block the page.
            model::Update::Progress => reports.work.set(cluster.page.progress.get()),
            model::Update::Writes(report) => {
                live.history.write_value().writes.add(report);
                // Drawing just after a crash would delay the failover. The next frame shows the report then.
                if clock::ticking_ms() >= live.rests_until_ms.get_value() {
                    live.wrote.notify();
                }
            }
            model::Update::Acted(done) => live.history.write_value().actions.add((**done).clone()),
            model::Update::Ledger => {
                if let Some(control) = updates.cluster.kind.control() {
                    live.ledger.set(control.counter.ledger());
                }
            }
            model::Update::Archive => set_if_changed(
                live.archive,
                cluster
                    .kind
                    .control()
                    .and_then(|control| control.archive.status()),
            ),
            model::Update::Endurance => live.endurance.set(
                cluster
                    .kind
                    .control()
                    .and_then(|control| control.endurance.board()),
            ),
            model::Update::Rows => {
                let progress = cluster.measure.progress();
                updates.due.borrow_mut().set_measured(progress.is_some());
                live.measuring.set(progress);
            }
            model::Update::Windows => set_if_changed(live.windows, window_status(&cluster)),
            model::Update::Settings => updates.set_settings(),
            model::Update::Moment => updates.set_moment(),
            model::Update::Measured(load, figures) => reports.measured.set(Some((*load, figures.clone()))),
            model::Update::Jumped { keeps_ms, past } => {
                updates.jump(*keeps_ms, past);
                live.jumped.notify();
                on_jump();
            }
            _ => {
                if let model::Update::Points(points) = update {
                    updates.add_points(points);
                }
                // The first election of new nodes is no failover.
                if matches!(update, model::Update::Event(event) if event.code == Some(EventCode::Restored)) {
                    updates.first_term.set(None);
                }
                if matches!(update, model::Update::Status) {
                    updates.note_first_leader();
                }
                let now = clock::ticking_ms();
                let needs_frame = updates.due.borrow_mut().note(update, now);
                if matches!(update, model::Update::Died | model::Update::Injecting) {
                    live.rests_until_ms.set_value(updates.due.borrow().rests_until);
                }
                if needs_frame {
                    updates.clone().schedule();
                }
                if matches!(update, model::Update::Status)
                    && now >= updates.next_hidden_update_ms.get()
                {
                    updates.update_if_hidden(now);
                }
            }
        }));
}

fn differences(cluster: &Cluster) -> Differences {
    cluster
        .kind
        .control()
        .map(|control| control.settings.differences())
        .unwrap_or_default()
}

impl Updates {
    fn set_settings(&self) {
        let (cluster, reports) = (self.cluster, self.reports);
        let (editable, activities) = {
            let layers = cluster.page.layers();
            (layers.editable(), layers.activities().to_vec())
        };
        let is_measured = activities
            .iter()
            .any(|activity| activity.kind.is_measurement());
        if is_measured != self.due.borrow().effort.is_measured {
            self.due.borrow_mut().set_measured(is_measured);
        }
        set_if_changed(reports.editable, editable);
        set_if_changed(reports.activities, activities);
        let found = differences(&cluster);
        if found.nodes.is_empty() {
            return set_if_changed(reports.differences, found);
        }
        let confirm = move || {
            if differences(&cluster) == found {
                set_if_changed(reports.differences, found);
            }
        };
        set_timeout(confirm, DIFFERS_AFTER);
    }

    fn set_moment(&self) {
        let moment = self.cluster.time.moment();
        // Coming events redraw the diagram at once. The other views must keep up with it.
        if moment.as_ref().is_some_and(|it| !it.coming.is_empty()) {
            let timers = self.due.borrow().elections.clone();
            set_if_changed(self.live.timers, timers);
            set_if_changed(self.live.status, self.cluster.kind.status());
            self.live.redraw();
        }
        self.live.virtual_time.0.set(moment);
    }

    fn measure_pace(self: &Rc<Self>) {
        let now = clock::ticking_ms();
        let pace = self.due.borrow_mut().meter.pace(now);
        let tally = self.due.borrow_mut().meter.tally();
        let (now_ms, every_ms) = (clock::cluster_ms(), PACE_EVERY.as_millis() as f64);
        self.live
            .history
            .write_value()
            .rates
            .add(now_ms, every_ms, tally);
        set_if_changed(self.live.pace, pace);
        let has_load = self.due.borrow_mut().take_load();
        set_if_changed(self.live.has_load, has_load);
        // While time stands still, no status arrives to show that the cluster is no longer busy.
        if self.live.busy.get_untracked() && self.due.borrow_mut().note(&model::Update::Status, now)
        {
            self.clone().schedule();
        }
    }

    fn add_points(&self, points: &[Point]) {
        // Messages that a hidden tab collects for the map would be old when it is shown again.
        let is_visible = !document().hidden();
        for point in points.iter().filter(|_| is_visible) {
            if let What::Sent(it) | What::Lost(it) = &point.what
                && !matches!(it.kind, MessageKind::Client | MessageKind::Read)
            {
                let (mut sent, new) = (self.sent.borrow_mut(), || {
                    (it.clone(), matches!(point.what, What::Lost(_)))
                });
                // The first one says most, unless it is a heartbeat.
                let known = sent.entry((it.from, it.to)).or_insert_with(new);
                if known.0.is_heartbeat() {
                    *known = new();
                }
            }
        }
        self.live.history.write_value().add_points(points.to_vec());
        let now = clock::ticking_ms();
        if self.due.borrow().effort.keeps_dying(now) {
            self.live
                .history
                .write_value()
                .points
                .keep_newest(POINTS_WHILE_DYING);
        }
        if let Some(won) = points
            .iter()
            .rev()
            .find_map(|point| point.became(Role::Leader))
        {
            self.first_term.update(|first| first.or(Some(won.term)));
            self.live
                .elected
                .set(Some(self.first_term.get() != Some(won.term)));
        }
    }

    /// This can't wait for a frame: on a slow machine, the leader can be gone before a new tab draws one.
    fn note_first_leader(&self) {
        if self.first_term.get().is_none() {
            let status = self.cluster.kind.status();
            self.first_term
                .set(status.node(status.leader).map(|leader| leader.term));
        }
    }

    /// Replaces everything after `keeps_ms` by these statuses.
    fn jump(&self, keeps_ms: f64, past: &[(f64, Status)]) {
        let live = self.live;
        self.due.borrow_mut().forget();
        live.history.write_value().rewind(keeps_ms);
        for (at_ms, status) in past {
            live.history.write_value().record(*at_ms, status, &[]);
        }

        live.events
            .update(|list| list.retain(|event| event.at_ms <= keeps_ms));
        live.recorded.notify();
    }

    fn schedule(self: Rc<Self>) {
        if document().hidden() {
            let unseen = move || {
                self.set_signals();
                self.schedule_rest();
            };
            return set_timeout(unseen, HIDDEN_EVERY);
        }
        let now = clock::ticking_ms();
        let wait_ms = self.due.borrow().wait_ms(now);
        // The wait is infinite if nothing is left, because it was shown while the tab was hidden for a moment.
        if wait_ms >= 1.0 && wait_ms.is_finite() {
            // The tab may be hidden by then.
            set_timeout(|| self.schedule(), Duration::from_millis(wait_ms as u64));
        } else {
            set_timeout(|| self.request_frame(), Duration::ZERO);
        }
    }

    /// Keeps a hidden tab's title true. A frame that was requested before the tab was hidden doesn't come, and its
    /// timers may run only once a minute.
    fn update_if_hidden(&self, now_ms: f64) {
        self.next_hidden_update_ms
            .set(now_ms + HIDDEN_EVERY.as_millis() as f64);
        if document().hidden() {
            self.set_signals();
        }
    }

    /// Even an empty frame wakes several threads of the browser. So the statuses of an idle cluster get none.
    fn request_frame(self: Rc<Self>) {
        let is_same = self.cluster.kind.status() == *self.live.status.read_untracked();
        if is_same || document().hidden() {
            self.on_frame();
        } else {
            request_animation_frame(|| self.on_frame());
        }
    }

    fn on_frame(self: Rc<Self>) {
        let began = clock::ticking_ms();
        self.set_signals();
        // The browser lays out and paints the page before it runs this.
        let ended = move || {
            let now = clock::ticking_ms();
            let rested_ms =
                (now + (REST * (now - began)).min(REST_MAX_MS)).max(self.due.borrow().rests_until);
            self.due.borrow_mut().rests_until = rested_ms;
            self.schedule_rest();
        };
        set_timeout(ended, Duration::ZERO);
    }

    /// Schedules another frame if anything is left or new.
    fn schedule_rest(self: Rc<Self>) {
        let left = self.due.borrow().left();
        self.due.borrow_mut().called = left;
        if left {
            self.schedule();
        }
    }

    /// Sets the signals that are due.
    fn set_signals(&self) {
        let Self {
            cluster,
            live,
            reports,
            ..
        } = self;
        let now = clock::ticking_ms();
        let ids = sorted_ids(&live.status.read_untracked(), |_| true);
        let mut due = self.due.borrow_mut();
        let (status, events) = due.take_turn(now);
        let (faults, notices) = (take(&mut due.faults), take(&mut due.notices));
        let verdict = take(&mut due.judged);
        // Forget nodes that are gone.
        due.elections.retain(|id, _| ids.contains(id));
        let timers = due.elections.clone();
        drop(due);

        set_if_changed(live.timers, timers);

        let next = status.then(|| cluster.kind.status());
        if status {
            set_if_changed(reports.settings, cluster.page.settings());
            if !reports.differences.read_untracked().nodes.is_empty() {
                set_if_changed(reports.differences, differences(cluster));
            }
        }
        let next = next.filter(|next| {
            self.due
                .borrow_mut()
                .is_worth_drawing(now, &live.status.read_untracked(), next)
        });
        let status = next.is_some();
        if let Some(next) = next {
            self.due.borrow_mut().effort.look(now, &next);
            let busy = self.due.borrow().effort.busy || self.due.borrow().effort.is_measured;
            set_if_changed(live.busy, busy);
            let hosted = |status: &Status| sorted_ids(status, NodeStatus::is_hosted);
            let has_other_nodes = hosted(&next) != hosted(&live.status.read_untracked());
            set_if_changed(live.status, next);
            // A tab can report a node's settings before this one knows that the node runs.
            if has_other_nodes {
                self.set_settings();
            }
            live.update_present();
            if let Some(control) = cluster.kind.control() {
                set_if_changed(live.starting, control.starting());
            }
            set_if_changed(live.windows, window_status(cluster));
            set_if_changed(live.facts, cluster.kind.facts());
        }
        if faults {
            live.faults.set(cluster.kind.faults());
        }
        if status || faults {
            live.record();
        }
        if notices {
            reports.notices.set(cluster.page.notices.list());
        }
        if verdict {
            self.set_verdict(cluster.data.verdict());
        }
        let has_points = status && self.due.borrow_mut().take_points(now);
        if has_points || status && live.history.read_value().infers_points {
            live.recorded.notify();
        }
        if has_points {
            let sent = self
                .sent
                .take()
                .into_values()
                .filter(|_| !live.busy.get_untracked());
            live.just_sent.set(sent.collect());
        }
        if !events.is_empty() {
            live.add_events(events);
        }
    }

    /// The first contradiction is recorded, too.
    fn set_verdict(&self, next: Standing) {
        let is_first = self.reports.verdict.read_untracked().broken.is_none();
        if let Some(broken) = next.broken.as_ref().filter(|_| is_first) {
            let (now_ms, what) = (clock::cluster_ms(), broken.to_string());
            self.live
                .history
                .write_value()
                .marks
                .contradict(now_ms, &what);
        }
        set_if_changed(self.reports.verdict, next);
    }
}
