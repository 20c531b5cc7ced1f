//! Answers the navigation's questions about the page from the page's signals and from the browser.

use leptos::prelude::*;

use crate::state::live::{Client, Live};
use crate::state::shown::player::Player;
use crate::widgets::preference::REPLAYS;
use client::experiments;
use model::recording::event::EventCode;
use view_model::navigation::page::{Cluster, Facts, Lesson, Moment, Page, Subject};
use view_model::replay::{Scene, election, write};

#[derive(Clone, Copy)]
pub struct Surroundings {
    client: Client,
    live: Live,
    pub player: Player,
    pub facts: Memo<Facts>,
    pub replay_speed: RwSignal<f64>,
}

impl Surroundings {
    pub fn new(client: Client, live: Live, player: Player, lesson: Signal<Lesson>) -> Self {
        let shown = player.shown;
        // This searches the events, which change less often than the status.
        let last_closed_tab = Memo::new(move |_| {
            let events = live.events.read();
            let mut newest_first = events.iter();
            let event = newest_first.find(|event| event.code == Some(EventCode::TabClosed))?;
            Some(event.seq)
        });
        let facts = Memo::new(move |_| {
            let is_time_slow = live
                .virtual_time
                .with(|time| !time.plays || time.speed < 1.0);
            Facts {
                cluster: Cluster::new(&live.status.read()),
                lesson: lesson.get(),
                moment: Moment {
                    is_past: shown.is_past(),
                    is_scene: shown.scene().is_some(),
                    is_saved_run: shown.viewing.get(),
                },
                is_node_view: shown.viewed_node.get().is_some(),
                is_busy: live.busy.get(),
                is_measuring: live.measuring.read().is_some(),
                is_slow: is_time_slow || shown.is_paper.get(),
                runs_opened: player.runs_opened.get(),
                last_closed_tab: last_closed_tab.get(),
            }
        });
        Self {
            client,
            live,
            player,
            facts,
            replay_speed: RwSignal::new(1.0),
        }
    }
}

impl Page for Surroundings {
    fn facts(&self) -> Facts {
        self.facts.get()
    }

    fn scenes(&self, subject: Subject) -> Vec<Scene> {
        let history = self.live.history.read_value();
        match subject {
            Subject::LastElection => election::scenes(&history),
            Subject::ElectionWonAt(won_ms) => election::scenes_until(&history, won_ms),
            Subject::Write(index) => write::scenes(&history, index),
        }
    }

    fn is_status_drawn(&self) -> bool {
        let known = Cluster::new(&self.client.cluster().kind.status());
        known.has_same_roles(&self.facts.read().cluster)
    }

    fn has_portable_experiment(&self) -> bool {
        experiments::ongoing().is_some()
    }

    fn allows_automatic_replays(&self) -> bool {
        REPLAYS.is_on().unwrap_or(true)
    }

    fn is_hidden(&self) -> bool {
        document().hidden()
    }

    fn replay_speed(&self) -> f64 {
        self.replay_speed.get()
    }
}
