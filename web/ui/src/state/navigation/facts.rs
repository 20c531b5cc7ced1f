//! Answers the navigation's questions about the page from the page's signals and from the browser.

use leptos::prelude::*;

use crate::state::live::{Client, Live};
use crate::state::shown::player::Player;
use model::recording::event::EventCode;
use model::{State, Status};
use view_model::navigation::page::{Facts, Lesson, Moment, Page, Subject};
use view_model::replay::Scene;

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
        let facts = Memo::new(move |_| Facts {
            running_nodes: running_nodes(&live.status.read()),
            lesson: lesson.get(),
            moment: Moment {
                is_past: shown.is_past(),
                is_scene: shown.scene().is_some(),
                is_saved_run: shown.viewing.get(),
            },
            is_node_view: shown.viewed_node.get().is_some(),
            is_busy: live.busy.get(),
            is_measuring: live.measuring.read().is_some(),
            runs_opened: player.runs_opened.get(),
            last_closed_tab: last_closed_tab.get(),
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
        Facts {
            // The views' status can be a slow frame behind. A crash from before a replay opened must not end that replay.
            running_nodes: running_nodes(&self.client.cluster().kind.status()),
            ..self.facts.get()
        }
    }

    fn scenes(&self, subject: Subject) -> Vec<Scene> {
        match subject {
            // The list of a saved recording offers its elections.
            Subject::ElectionWonAt(_) => {
                untrack(|| self.player.history(|history| subject.scenes(history)))
            }
            _ => subject.scenes(&self.live.history.read_value()),
        }
    }

    fn replay_speed(&self) -> f64 {
        self.replay_speed.get()
    }
}

fn running_nodes(status: &Status) -> usize {
    status.ids(|node| node.state == State::Running).len()
}
