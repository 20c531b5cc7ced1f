//! Passes what happens to the [state machine](view_model::results) of the list *What happened*, and keeps its rows in a signal.

use std::rc::Rc;
use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::state::live::{Client, Live};
use crate::state::shown::player::Player;
use crate::state::unanswered::UnansweredWrites;
use crate::widgets::signal::set_if_changed;
use browser::clock::{cluster_ms, recording_ms};
use model::settings::activity::{Activity, ActivityId, Kind};
use model::{Event, Update};
use tab::Cluster;
use view_model::results::row::{Experiment, Row, RowId, SeriesKind};
use view_model::results::{self, Input};

/// Cheap to copy.
#[derive(Clone, Copy)]
pub struct Results {
    live: Live,
    machine: StoredValue<results::Results>,
    has_input: Trigger,
    /// The rows of the live cluster, oldest first.
    pub rows: RwSignal<Vec<Row>>,
    /// The rows that views show, oldest first: those of the saved recording while one is open, and otherwise the live ones.
    pub shown: Memo<Vec<Row>>,
    /// The row that the visitor has chosen, in the list or in another view. The list opens it, and scrolls to it.
    pub chosen: RwSignal<Option<RowId>>,
}

/// What the last update of the settings has said.
#[derive(Default)]
struct LastUpdate {
    changed_ms: f64,
    /// The title of the experiment that ran, and its id.
    experiment: Option<(String, ActivityId)>,
    /// The newest series of faults, also after its end.
    series: Option<ActivityId>,
}

impl Results {
    /// Follows the cluster for the lifetime of the page, also while a lesson or a node's view hides the list.
    pub fn follow(client: Client, live: Live, player: Player) -> Self {
        let cluster = client.cluster();
        let settings = cluster.page.capabilities.control.then(|| editable(cluster));
        let rows = live.rows;
        let saved = Memo::new(move |_| {
            let run = player.run()?;
            let derive = || results::Results::of_recording(&run.history).rows().to_vec();
            Some(run.rows.clone().unwrap_or_else(derive))
        });
        let me = Self {
            live,
            machine: StoredValue::new(results::Results::new(settings)),
            has_input: Trigger::new(),
            rows,
            shown: Memo::new(move |_| saved.get().unwrap_or_else(|| rows.get())),
            chosen: RwSignal::new(None),
        };
        // Each recording has its own ids.
        Effect::new(move |_| {
            saved.track();
            set_if_changed(me.chosen, None);
        });
        Effect::new(move |_| {
            let is_gone = |id| me.shown.read().iter().all(|row| row.id != id);
            if me.chosen.get().is_some_and(is_gone) {
                me.chosen.set(None);
            }
        });
        for event in cluster.page.events.since(0) {
            me.on_event(&event);
        }
        let last = StoredValue::new(LastUpdate::default());
        cluster
            .page
            .updates
            .subscribe(Rc::new(move |update| match update {
                Update::Event(event) => me.on_event(event),
                Update::Settings => me.on_settings(cluster, &mut last.write_value()),
                Update::Jumped { keeps_ms, .. } => {
                    me.send_at(*keeps_ms, Input::Jumped(editable(cluster)));
                }
                _ => {}
            }));
        spawn_local(async move {
            if cluster.page.ready().await.is_ok() {
                me.send(Input::Joined);
            }
        });
        let writes = UnansweredWrites::get().list;
        Effect::new(move |_| {
            for write in writes.get() {
                me.send_at(write.at_ms, Input::Write(write));
            }
        });
        Effect::new(move |_| {
            live.recorded.track();
            live.wrote.track();
            live.present.track();
            me.has_input.track();
            me.update();
        });
        me
    }

    pub fn send(self, input: Input) {
        self.send_at(recording_ms(), input);
    }

    pub fn began_ms(self) -> f64 {
        self.machine.read_value().began_ms()
    }

    /// The live rows without anything that came after a moment.
    pub fn rows_until(self, to_ms: f64) -> Vec<Row> {
        self.update();
        self.machine
            .read_value()
            .rows_until(to_ms, &self.live.history.read_value())
    }

    /// When the visitor last cleared the live list.
    pub fn cleared_ms(self) -> Option<f64> {
        self.machine.read_value().cleared_ms()
    }

    /// A node that restarts causes an input that repeats the settings. Drawing its crash then would delay its recovery.
    fn send_at(self, at_ms: f64, input: Input) {
        let is_news = !self.machine.read_value().knows(&input);
        self.handle(at_ms, input);
        if is_news {
            self.has_input.notify();
        }
    }

    /// The rows change only with the next update.
    fn handle(self, at_ms: f64, input: Input) {
        let history = self.live.history.read_value();
        self.machine.write_value().handle(at_ms, input, &history);
    }

    /// An event's row waits for the [frame](super::live::updates) that records the event. Drawing a crash at once
    /// would delay the failover, because the client runs on this thread.
    fn on_event(self, event: &Event) {
        if let Some(what) = event.what.clone() {
            self.handle(event.at_ms, Input::Occurred(event.node, what));
        }
    }

    fn on_settings(self, cluster: Cluster, last: &mut LastUpdate) {
        if !cluster.page.capabilities.control {
            return;
        }
        let (changed_ms, activities, own, last_end) = {
            let layers = cluster.page.layers();
            (
                layers.changed_ms(),
                layers.activities().to_vec(),
                layers.own(),
                layers.last_end().cloned(),
            )
        };
        let running = activities.iter().find_map(|activity| match &activity.kind {
            Kind::Experiment { title, .. } => Some((title.clone(), activity)),
            _ => None,
        });
        let revised_ms = running.as_ref().map(|(_, it)| it.revised.0 as f64);
        let running = running.map(|(title, activity)| (title, activity.id.clone()));
        let ran = std::mem::replace(&mut last.experiment, running.clone());
        let end_ms = |id: &ActivityId| Some(last_end.as_ref().filter(|end| end.0 == *id)?.1);
        let is_by_visitor = std::mem::replace(&mut last.changed_ms, changed_ms) != changed_ms;
        // A busy tab hears late of a change, so this is the time that the change itself has.
        let reported_ms = if is_by_visitor {
            Some(changed_ms)
        } else {
            revised_ms.or_else(|| end_ms(&ran.as_ref()?.1))
        };
        let settings = editable(cluster);
        let experiment = running
            .or(ran)
            .filter(|_| !is_by_visitor)
            .map(|(title, _)| {
                if *settings == own {
                    Experiment::Restores(title)
                } else {
                    Experiment::Sets(title)
                }
            });
        // A stamp in a simulation isn't on the simulation's clock.
        let or_now = |at_ms: Option<f64>| {
            at_ms
                .filter(|_| !cluster.page.capabilities.time)
                .unwrap_or_else(cluster_ms)
        };
        let input = Input::Settings {
            settings,
            experiment,
        };
        self.send_at(or_now(reported_ms), input);
        if let Some(at_ms) = last.series.as_ref().and_then(end_ms) {
            last.series = None;
            self.send_at(at_ms, Input::SeriesEnded);
        }
        let (kind, id) = activities.iter().find_map(series_of).unzip();
        self.send_at(or_now(id.map(|id| id.0 as f64)), Input::Series(kind));
        last.series = id.cloned().or(last.series.take());
    }

    #[inline(never)]
    fn update(self) {
        let changed_ms = self.live.history.write_value().points.take_changed_ms();
        let mut machine = self.machine.write_value();
        machine.update(&self.live.history.read_value(), changed_ms);
        if *self.rows.read_untracked() != machine.rows() {
            self.rows.set(machine.rows().to_vec());
        }
    }
}

fn editable(cluster: Cluster) -> Arc<model::settings::Settings> {
    Arc::new(cluster.page.layers().editable())
}

/// The series of faults that an activity is, and its id.
fn series_of(activity: &Activity) -> Option<(SeriesKind, &ActivityId)> {
    let kind = match activity.kind {
        Kind::Measurement { .. } => SeriesKind::Measurement,
        Kind::Experiment {
            is_endurance: true, ..
        } => SeriesKind::Endurance,
        _ => return None,
    };
    Some((kind, &activity.id))
}
