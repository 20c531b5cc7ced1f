//! The card *Repeat an experiment*, for a page that was opened by such a link. [`tab::repeat`] runs the steps.

use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::state::live::Client;
use crate::state::navigation::Navigation;
use crate::widgets::action::{ActionMessage, ActionStatus};
use model::Change;
use model::experiments::repeat::{Plan, Progress};
use model::settings::Settings;
use view_model::navigation::panel::Panel;
use view_model::repeat::words::{self, Line};

/// The run of the link's experiment. It outlives the card, which a lesson replaces. The page provides it as a context.
#[derive(Clone, Copy)]
pub struct Repeating {
    client: Client,
    navigation: Navigation,
    progress: RwSignal<Progress>,
}

impl Repeating {
    pub fn provide(client: Client) {
        let progress = RwSignal::new(Progress::Waiting);
        let repeating = Self {
            client,
            navigation: Navigation::get(),
            progress,
        };
        provide_context(repeating);
        if client
            .cluster()
            .repeat
            .is_some_and(|repeat| repeat.is_requested())
        {
            repeating.run();
        }
    }

    fn run(self) {
        let cluster = self.client.cluster();
        if let (Some(repeat), Ok(control)) = (cluster.repeat, cluster.control()) {
            self.progress.set(Progress::Preparing);
            self.navigation.leave_panel();
            self.navigation.open_timeline();
            spawn_local(async move {
                repeat
                    .run(control, &|progress| self.progress.set(progress))
                    .await
            });
        }
    }
}

/// Shows nothing on other pages.
#[component]
pub fn RepeatCard(settings: RwSignal<Settings>) -> impl IntoView {
    let repeating = expect_context::<Repeating>();
    let plan = repeating
        .client
        .cluster()
        .repeat
        .map(|repeat| repeat.plan().clone());
    plan.map(|original| view! { <Card repeating original settings /> }.into_any())
}

/// `original` is the plan without the visitor's settings.
#[component]
fn Card(repeating: Repeating, original: Plan, settings: RwSignal<Settings>) -> impl IntoView {
    let Repeating {
        client,
        navigation,
        progress,
    } = repeating;
    let (introduction, caveat) = (words::introduction(&original), words::caveat(&original));
    let is_running = Memo::new(move |_| progress.read().is_running());
    let is_waiting = Memo::new(move |_| *progress.read() == Progress::Waiting);
    // During a run, the settings are changed by its steps.
    let fixed = Memo::new(move |last: Option<&Change>| match last {
        Some(last) if is_running.get() => last.clone(),
        _ => {
            is_running.track();
            settings.track();
            let cluster = client.cluster();
            let found = cluster.repeat.zip(cluster.control().ok());
            found
                .map(|(repeat, control)| repeat.fixed(control))
                .unwrap_or_default()
        }
    });
    let plan = Memo::new(move |_| original.with_fixed(&fixed.read()));
    let action = ActionStatus::passing();
    let press = move |_| match client.cluster().repeat {
        Some(repeat) if is_running.get_untracked() => repeat.stop(),
        _ => action.run(async move {
            repeating.run();
            Ok(String::new())
        }),
    };
    let label = move || match (is_waiting.get(), is_running.get()) {
        (true, _) => "Run it",
        (_, true) => "Stop",
        _ => "Run it again",
    };
    let shows_steps = RwSignal::new(false);
    let lines = move || {
        let line = move |(position, Line { time, text }): (usize, Line)| {
            let is_current =
                move || (*progress.read() == Progress::Running(position + 1)).then_some("step");
            view! {
                <li aria-current=is_current>
                    <span class="number">{format!("{}.", position + 1)}</span>
                    <span class="when">{time}</span>
                    <span>{text}</span>
                </li>
            }
        };
        words::steps(&plan.read())
            .into_iter()
            .enumerate()
            .map(line)
            .collect_view()
    };
    view! {
        <section class="repeat" class:waiting=is_waiting data-testid="repeat" aria-labelledby="repeat-title">
            <div class="head">
                <h2 id="repeat-title">"Repeat an experiment"</h2>
                <button
                    class="link"
                    type="button"
                    data-testid="repeat-show-steps"
                    hidden=is_waiting
                    aria-expanded=move || shows_steps.get().to_string()
                    on:click=move |_| shows_steps.update(|shows| *shows = !*shows)
                >
                    "Steps"
                </button>
            </div>
            <div
                class="plan"
                data-testid="repeat-steps"
                tabindex="0"
                role="group"
                aria-label="The steps"
                hidden=move || !is_waiting.get() && !shows_steps.get()
            >
                <p>{introduction}</p>
                <ol>
                    <li>
                        <span class="when start">"Start"</span>
                        <span>{move || words::start(&plan.read())}</span>
                    </li>
                    {lines}
                </ol>
                <p class="hint">{caveat}</p>
            </div>
            <p
                class="told"
                class:bad=move || matches!(*progress.read(), Progress::Failed { .. })
                role="status"
                data-testid="repeat-progress"
                data-claims=move || format!("{:?}", *progress.read())
            >
                {move || words::progress(&progress.read(), &plan.read())}
            </p>
            <p class="hint" data-testid="repeat-fixed" hidden=move || is_running.get() || fixed.read().is_empty()>
                {move || words::fixed(&plan.read(), &fixed.read())}
            </p>
            <ActionMessage action />
            <div class="buttons">
                <button
                    class="main"
                    class:primary=is_waiting
                    type="button"
                    data-testid="repeat-run"
                    aria-disabled=move || action.disabled().filter(|_| !is_running.get())
                    on:click=press
                >
                    {label}
                </button>
                <button
                    class="link"
                    type="button"
                    data-testid="repeat-settings"
                    hidden=is_running
                    on:click=move |_| navigation.open_panel(Panel::Settings)
                >
                    "Change a setting first"
                </button>
            </div>
        </section>
    }
}
