//! The load generator: its form and live figures.

pub mod speed;

use std::time::Duration;

use leptos::prelude::*;
use leptos::web_sys::SubmitEvent;

use crate::state::live::Client;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::chooser::{chooser, numbers, sizes};
use crate::widgets::signal::set_if_changed;
use browser::beat;
use model::ApiError;
use model::experiments::load::plan::Plan;
use model::experiments::load::{Figures, OperationKind};
use view_model::load::{MIX, errors, is_behind, label, latencies, parse_mix, sentence, shown};
use view_model::text::figures::grouped;

const LOOK_EVERY: Duration = Duration::from_millis(500);

/// Rates to choose from, in operations per second. "As fast as possible" is another choice.
const RATES: [u32; 6] = [10, 50, 200, 1_000, 2_000, 5_000];
const IN_FLIGHT: [u64; 5] = [1, 16, 64, 256, 1_024];
const KEYS: [u64; 4] = [1, 10, 100, 10_000];
const SIZES: [(u64, &str); 4] = [
    (16, "16 B"),
    (256, "256 B"),
    (4_096, "4 KiB"),
    (65_536, "64 KiB"),
];

/// What is chosen and typed in the form.
#[derive(Clone, Copy)]
struct Draft {
    rate: RwSignal<Option<f64>>,
    in_flight: RwSignal<u64>,
    keys: RwSignal<u64>,
    value_bytes: RwSignal<u64>,
    mix: [RwSignal<String>; OperationKind::ALL.len()],
}

impl Draft {
    fn new() -> Self {
        Self {
            rate: RwSignal::new(Some(200.0)),
            in_flight: RwSignal::new(64),
            keys: RwSignal::new(100),
            value_bytes: RwSignal::new(256),
            mix: MIX.map(|percent| RwSignal::new(percent.to_string())),
        }
    }

    fn plan(self) -> Result<Plan, ApiError> {
        Ok(Plan {
            rate: self.rate.get_untracked(),
            in_flight: self.in_flight.get_untracked(),
            mix: parse_mix(&self.mix.map(|typed| typed.get_untracked()))?,
            keys: self.keys.get_untracked(),
            value_bytes: self.value_bytes.get_untracked(),
            seconds: None,
        })
    }
}

#[component]
pub fn Load(client: Client) -> impl IntoView {
    let action = ActionStatus::keeping();
    let draft = Draft::new();
    // A script can start the load, too.
    let figures = RwSignal::new(client.cluster().load.figures());
    let look = move || {
        let next = client.cluster().load.figures();
        let ended = |it: &Option<Figures>| it.as_ref().is_none_or(|it| !it.running);
        if let Some(last) = &next
            && ended(&next)
            && !figures.with_untracked(ended)
        {
            action.say(sentence(last));
        }
        set_if_changed(figures, next);
    };
    beat::every(LOOK_EVERY, look);
    let runs = Memo::new(move |_| figures.with(|it| it.as_ref().is_some_and(|it| it.running)));
    let start = move |event: SubmitEvent| {
        event.prevent_default();
        if runs.get_untracked() {
            return action.refuse("A load is already running. Stop it first.");
        }
        let plan = match draft.plan() {
            Ok(plan) => plan,
            Err(error) => return action.refuse(error.message),
        };
        let cluster = client.cluster();
        action.run(async move {
            cluster.load.start(plan).await?;
            figures.try_set(cluster.load.figures());
            Ok("The load runs until you stop it.".to_owned())
        });
    };
    let stop = move |_| {
        match runs.get_untracked() {
            true => {
                client.cluster().load.stop();
                action.say("Stopping…".to_owned());
            }
            false => action.say("No load is running.".to_owned()),
        };
    };
    view! {
        <section class="load" aria-labelledby="load-title">
            <h3 id="load-title">"Load"</h3>
            <form class="generator" on:submit=start autocomplete="off" aria-labelledby="load-title">
                <Fields draft />
                <div class="acts">
                    <button
                        class="primary"
                        type="submit"
                        data-testid="load-start"
                        aria-disabled=move || runs.get().then_some("true").or_else(|| action.disabled())
                    >
                        "Start"
                    </button>
                    <button
                        type="button"
                        data-testid="load-stop"
                        on:click=stop
                        aria-disabled=move || (!runs.get()).then_some("true")
                    >
                        "Stop"
                    </button>
                </div>
                <Live figures />
                <ActionMessage action hook="load-told" />
            </form>
        </section>
    }
}

#[component]
fn Fields(draft: Draft) -> impl IntoView {
    let rates = RATES.map(|rate| {
        let name = grouped(u64::from(rate));
        (Some(f64::from(rate)), rate.to_string(), name)
    });
    let most = (None, "most".to_owned(), "as fast as possible".to_owned());
    let rates = rates.into_iter().chain([most]);
    view! {
        <div class="choosers">
            {chooser("Operations per second", "load-rate", rates, draft.rate)}
            {chooser("Most requests at once", "load-in-flight", numbers(&IN_FLIGHT), draft.in_flight)}
            {chooser("Number of keys", "load-keys", numbers(&KEYS), draft.keys)}
            {chooser("Value size", "load-size", sizes(&SIZES), draft.value_bytes)}
        </div>
        <p class="hint about">
            "Sends requests until you stop it, and checks that the answers are linearizable. Its keys stay under "
            <code translate="no">"tabraft/load/…"</code>
        </p>
        <fieldset class="choosers mix">
            <legend>"Share of each operation, in percent"</legend>
            {OperationKind::ALL
                .into_iter()
                .zip(draft.mix)
                .map(|(kind, typed)| {
                    view! {
                        <label>
                            <span>{label(kind)}</span>
                            <input
                                class="data few"
                                inputmode="numeric"
                                bind:value=typed
                                data-testid=format!("load-{}", kind.name())
                            />
                        </label>
                    }
                })
                .collect_view()}
        </fieldset>
    }
}

/// Live figures. They have their full width before there is anything to show.
#[component]
fn Live(figures: RwSignal<Option<Figures>>) -> impl IntoView {
    let of = move |tell: fn(&Figures) -> String| {
        move || figures.with(|it| it.as_ref().map_or("–".to_owned(), tell))
    };
    let rate = of(|it| grouped(shown(it).per_second.round() as u64));
    let wanted = of(|it| match it.wanted {
        Some(rate) => format!("(target: {})", grouped(rate as u64)),
        None => "(as fast as possible)".to_owned(),
    });
    let behind = Memo::new(move |_| {
        figures.with(|it| it.as_ref().is_some_and(|it| it.running && is_behind(it)))
    });
    let fact = |name: &'static str, hook: &'static str, value: AnyView| {
        view! {
            <div>
                <dt>{name}</dt>
                <dd translate="no" data-testid=hook>
                    {value}
                </dd>
            </div>
        }
    };
    view! {
        <dl class="live" class:behind=move || behind.get()>
            <div class="rate">
                <dt>"acknowledged per second "<span data-testid="load-wanted">{wanted}</span></dt>
                <dd translate="no" data-testid="load-reached">
                    {rate}
                </dd>
            </div>
            {fact(
                "median latency",
                "load-p50",
                of(|it| latencies(shown(it)).map_or("–".to_owned(), |[p50, _]| p50)).into_any(),
            )}
            {fact(
                "p99 latency",
                "load-p99",
                of(|it| latencies(shown(it)).map_or("–".to_owned(), |[_, p99]| p99)).into_any(),
            )}
            {fact("unanswered", "load-under-way", of(|it| grouped(it.in_flight)).into_any())}
            {fact("acknowledged", "load-done", of(|it| grouped(it.acknowledged)).into_any())}
            {fact("errors", "load-errors", of(errors).into_any())}
            {fact("outcome unknown", "load-unknown", of(|it| grouped(it.unknown)).into_any())}
        </dl>
        <p class="hint behind" hidden=move || !behind.get()>
            "Too many requests are unanswered, so the load stays below its target rate."
        </p>
    }
}
