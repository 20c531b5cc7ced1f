//! The guide beside the lab: a [`welcome`], or the open [`lesson`]. The narrator takes their place during a replay.

mod copy_note;
pub mod leave;
mod lesson;
mod obstacle;
pub mod pointer;
mod prediction;
mod simulated;
pub mod terms;
mod tour;
mod trial;
mod welcome;

use leptos::prelude::*;

use self::copy_note::CopyNote;
use self::lesson::Lesson;
use self::simulated::Simulated;
use crate::cluster::controls::Controls;
use crate::experiments::measure::Measuring;
use crate::state::live::{Client, VirtualTime};
use crate::widgets::focus::focus_first;

use self::welcome::Welcome;
use crate::state::shown::marked::Marked;
use crate::state::shown::player::Player;
use crate::widgets::signal::set_if_changed;
use tab::experiments::{self, CHANGED, Experiment};
use view_model::navigation::page;
use view_model::summary::Summary;

/// What the rest of the page knows of the guide.
#[derive(Clone, Copy, Default)]
pub struct GuideState {
    /// The open experiment.
    pub experiment: RwSignal<Option<String>>,
    /// Whether it runs, and its current step.
    pub runs: RwSignal<bool>,
    pub step: RwSignal<usize>,
    /// What the navigation knows of the open experiment.
    lesson: RwSignal<page::Lesson>,
    /// The entry that the step names.
    pub entry: RwSignal<Option<u64>>,
    /// What the running experiment calls the nodes, from node 1 on.
    pub labels: RwSignal<Vec<String>>,
    /// All experiments. Empty until they are loaded.
    pub library: RwSignal<Vec<Experiment>>,
    /// Whether *Learn* is open.
    pub lists: RwSignal<bool>,
    /// Is set whenever an experiment is opened: whether it starts at once.
    begins: RwSignal<bool>,
}

impl GuideState {
    /// The facts about the open experiment that the navigation reacts to.
    pub fn lesson(self) -> Signal<page::Lesson> {
        self.lesson.into()
    }

    /// The title of the open experiment.
    pub fn title(self) -> Option<String> {
        let (id, library) = (self.experiment.get()?, self.library.read());
        Some(library.iter().find(|it| it.id == id)?.title.clone())
    }

    /// Opens an experiment and focuses its main button.
    pub fn open(self, id: Option<String>, begins: bool) {
        self.experiment.set(id);
        self.begins.set(begins);
        self.lists.set(false);
        // Wait until it is drawn.
        request_animation_frame(|| _ = focus_first(".guide .main"));
    }
}

#[component]
pub fn Guide(
    guide: GuideState,
    client: Client,
    controls: Controls,
    player: Player,
    virtual_time: VirtualTime,
    summary: Memo<Summary>,
    marked: Marked,
    measuring: Measuring,
    /// The narrator.
    children: Children,
) -> impl IntoView {
    let library = guide.library;
    let waited = StoredValue::new(None);
    let look = move || {
        set_if_changed(library, experiments::list());
        // It waits until it runs, so it may be announced several times.
        let waiting = experiments::waiting();
        if waiting.is_some() && waiting != waited.get_value() {
            guide.open(waiting.clone(), true);
        }
        waited.set_value(waiting);
    };
    look();
    let changed = window_event_listener_untyped(CHANGED, move |_| look());
    on_cleanup(move || changed.remove());
    let wanted = client.cluster().page.settings().experiment;
    let has_opened_link =
        Memo::new(move |_| virtual_time.with(|_| client.cluster().time.has_opened_link()));
    // Each listing has new links. That alone must not end a run.

    let opened = Memo::new_with_compare(
        move |_| {
            let id = guide.experiment.get()?;
            library.with(|all| all.iter().find(|it| it.id == id).cloned())
        },
        |old, new| {
            let unlinked = |it: &Option<Experiment>| {
                it.clone().map(|it| Experiment {
                    link: String::new(),
                    lesson: String::new(),
                    ..it
                })
            };
            old.map(unlinked) != new.map(unlinked)
        },
    );
    let unknown = move || {
        let unknown = wanted
            .clone()
            .filter(|id| library.with(|all| !all.is_empty() && all.iter().all(|it| it.id != *id)));
        unknown.map(|id| {
            view! {
                <p class="told bad" data-testid="unknown-experiment">
                    {format!("There is no experiment “{id}”.")}
                </p>
            }
        })
    };
    let simulation = client.cluster().page.settings().simulation;
    let is_silent = Memo::new(move |_| player.shown.scene().is_some());
    view! {
        <aside
            class="guide"
            id="experiments"
            aria-label="Guide"
            data-testid="guide"
            data-experiment=guide.experiment
            class:silent=is_silent
        >
            {(!simulation.copy.is_empty()).then(|| view! { <CopyNote controls shown=player.shown simulation /> })}
            <CutShort />
            {unknown}
            {children()}
            {move || match (opened.get(), guide.begins.get()) {
                (Some(it), begins) => {
                    let next = library.with_untracked(|all| after(all, &it.id));
                    view! { <Lesson guide client controls player virtual_time it next begins /> }.into_any()
                }
                (None, _) => {
                    view! {
                        <Welcome
                            client
                            controls
                            guide
                            has_opened_link
                            player
                            measuring
                            summary
                            settings=client.cluster().page.settings()
                            marked
                        />
                    }
                        .into_any()
                }
            }}
            {player.shown.capabilities.time.then(|| view! { <Simulated player /> }.into_any())}
        </aside>
    }
}

/// The experiment after this one in the list.
fn after(all: &[Experiment], id: &str) -> Option<Experiment> {
    let at = all.iter().position(|it| it.id == id)?;
    all[at + 1..].iter().find(|it| !it.elsewhere).cloned()
}

/// Says that the changes of an interrupted experiment are being undone.
#[component]
fn CutShort() -> impl IntoView {
    let title = RwSignal::new(experiments::cut_short());
    let changed = window_event_listener_untyped(experiments::CHANGED, move |_| {
        title.set(experiments::cut_short());
    });
    on_cleanup(move || changed.remove());
    view! {
        <div class="cut-short" role="status" data-testid="cut-short">
            {move || title.get().map(|title| view! { <p>{format!("Undoing the changes of “{title}”…")}</p> })}
        </div>
    }
}
