//! The guide beside the lab: a welcome with the list of experiments, or the open [`lesson`].

mod lesson;
mod obstacle;
pub mod pointer;
mod trial;

use leptos::prelude::*;

use self::lesson::Lesson;
use crate::controls::Controls;
use crate::live::{Client, VirtualTime};
use crate::parts::focus::focus_first;
use crate::shown::Shown;
use crate::shown::player::Player;
use client::experiments::{self, CHANGED, Experiment};
use view_model::summary::Summary;

/// The experiment that the welcome's main button starts.
const FIRST: &str = "leader-crash";

/// What the rest of the page knows of the guide.
#[derive(Clone, Copy, Default)]
pub struct GuideState {
    /// The open experiment.
    pub experiment: RwSignal<Option<String>>,
    /// Its current step.
    pub step: RwSignal<usize>,
    /// Whether that waits for an action. The map must show the present then.
    pub asks: RwSignal<bool>,
    /// The test ids of what the step refers to.
    pub pointed: RwSignal<String>,
}

impl GuideState {
    /// Opens an experiment and focuses its main button.
    fn open(self, id: Option<String>) {
        self.experiment.set(id);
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
) -> impl IntoView {
    let library = RwSignal::new(experiments::list());
    let changed = window_event_listener_untyped(CHANGED, move |_| library.set(experiments::list()));
    on_cleanup(move || changed.remove());
    let wanted = client.cluster().page.settings().experiment;
    let chosen = guide.experiment;
    // Whether the experiment that is opened next starts at once.
    let begins = StoredValue::new(false);
    let opened = Memo::new(move |_| {
        let id = chosen.get()?;
        library.with(|all| all.iter().find(|it| it.id == id).cloned())
    });
    let unknown = move || {
        let unknown = wanted
            .clone()
            .filter(|id| library.with(|all| !all.is_empty() && all.iter().all(|it| it.id != *id)));
        unknown.map(|id| {
            view! {
                <p class="told bad">{format!("There is no experiment “{id}”.")}</p>
            }
        })
    };
    view! {
        <aside class="guide" id="experiments" aria-label="Guide" data-testid="guide">
            <CutShort />
            {unknown}
            {move || match opened.get() {
                Some(it) => {
                    let next = library.with_untracked(|all| after(all, &it.id));
                    let begins = begins.try_update_value(std::mem::take).unwrap_or_default();
                    view! { <Lesson guide client controls player virtual_time it next begins /> }.into_any()
                }
                None => view! { <Welcome guide shown=player.shown summary library begins /> }.into_any(),
            }}
        </aside>
    }
}

/// The experiment after this one in the list.
fn after(all: &[Experiment], id: &str) -> Option<Experiment> {
    let at = all.iter().position(|it| it.id == id)?;
    all[at + 1..].iter().find(|it| !it.elsewhere).cloned()
}

#[component]
fn Welcome(
    guide: GuideState,
    shown: Shown,
    summary: Memo<Summary>,
    library: RwSignal<Vec<Experiment>>,
    begins: StoredValue<bool>,
) -> impl IntoView {
    let hint = move || {
        // The main button already leads through that one.
        let is_offered = summary.with(|s| s.guide == Some(FIRST));
        match is_offered || shown.is_past() {
            true => String::new(),
            false => summary.with(|s| s.hint.clone()),
        }
    };
    let start = move |_| {
        begins.set_value(true);
        guide.open(Some(FIRST.to_owned()));
    };
    let more = RwSignal::new(false);
    let of = move |basic: bool| {
        let all = library.get().into_iter();
        all.filter(|it| it.basic == basic).collect::<Vec<_>>()
    };
    view! {
        <div class="page">
            <h2>"A Raft cluster in your browser"</h2>
            <p>
                {shown.offers.words.nodes}
                " The nodes elect a leader, which copies every write to the others. If it crashes, the others elect a new one, and no acknowledged \
                 write is lost."
            </p>
            <h3>"Experiments"</h3>
            <ul class="library">
                <For each=move || of(true) key=|it| it.id.clone() let:it><Choice guide it /></For>
            </ul>
            <button class="disclose" type="button" data-testid="more-experiments" aria-controls="more-experiments"
                aria-expanded=move || more.get().to_string()
                on:click=move |_| more.update(|open| *open = !*open)>
                "More experiments"
            </button>
            <ul class="library" id="more-experiments" hidden=move || !more.get()>
                <For each=move || of(false) key=|it| it.id.clone() let:it><Choice guide it /></For>
            </ul>
            <p class="hint" data-testid="hint">
                {move || (!hint().is_empty()).then_some("Or try this: ")} {hint}
            </p>
        </div>
        <div class="acts">
            <button class="primary main" type="button" data-testid="guide-me" on:click=start>
                "Start with a leader crash"
            </button>
        </div>
    }
}

#[component]
fn Choice(guide: GuideState, it: Experiment) -> impl IntoView {
    let id = it.id.clone();
    view! {
        <li>
            <button type="button" data-testid=format!("experiment-{}", it.id)
                on:click=move |_| guide.open( Some(id.clone()))>
                {it.title}
            </button>
        </li>
    }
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
            {move || title.get().map(|title| view! {
                <p>{format!("The tab of “{title}” has ended. Its changes are being undone.")}</p>
            })}
        </div>
    }
}
