//! Sets up a row, or starts the rows of a question.

use leptos::prelude::*;

use super::Measuring;
use crate::panels::settings::fields::{NumberField, setting_fields};
use crate::panels::share::{Place, ShareMenu};
use crate::state::shown::Shown;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::focus::focus_first;
use model::ApiError;
use model::experiments::fault::{Failure, Fault, Who};
use model::experiments::measure::plan::{Plan, Planned, Question};
use model::experiments::set_up::{SetUp, TRIALS};
use model::label;
use model::settings::{Behaviour, Settings};
use tab::measure::rows;
use view_model::measure::{repairs, words};
use view_model::navigation::panel::Panel;
use view_model::settings::form::TIMING;
use view_model::settings::{disk_delay_ms, labels, whole};
use view_model::text::number;

const FORM: &str = "measure";

/// Leads to a field whose text was refused, if there is one. A measurement would use its old value.
fn focus_refused_field() -> bool {
    focus_first("#measure .setting:has(.bad) input")
}

/// The row that the form describes. The first comparison with this many nodes also measures the machine's noise.
fn own_plan(measuring: Measuring, shown: Shown) -> Plan {
    let SetUp {
        who,
        fault,
        trials,
        delay_ms,
        ..
    } = measuring.set_up.get();
    let mut rows =
        Vec::from_iter(who.map(|who| Planned::new(Failure::new(who, fault, delay_ms), trials)));
    let nodes = shown.members.read().len();
    let knows_noise = || {
        rows::list()
            .iter()
            .any(|row| (row.failure.fault, row.conditions.nodes) == (Fault::None, nodes))
    };
    if who.is_some() && fault != Fault::None && !knows_noise() {
        let noise = Planned::nothing_fails();
        rows.insert(
            0,
            Planned {
                trials: noise.trials.min(trials),
                ..noise
            },
        );
    }
    Plan {
        rows,
        question: None,
    }
}

fn start(measuring: Measuring, shown: Shown) {
    if !focus_refused_field() {
        measuring.start(untrack(|| own_plan(measuring, shown)));
    }
}

#[component]
pub fn Form(measuring: Measuring, shown: Shown) -> impl IntoView {
    let Measuring {
        controls, set_up, ..
    } = measuring;
    let is_by_hand = Memo::new(move |_| set_up.read().who.is_none());
    let only_writes = Memo::new(move |_| is_by_hand.get() && measuring.question.get().is_none());
    let is_locked = Memo::new(move |_| measuring.runs() || shown.viewing.get());
    // A question changes the settings from trial to trial.
    let values = Signal::derive(move || {
        if measuring.runs() {
            controls.settings.get()
        } else {
            controls.editable.get()
        }
    });
    view! {
        <fieldset class="part settings" class:asked=move || measuring.question.get().is_some() disabled=is_locked>
            <div class="part own-row">
                <FailureFields set_up is_by_hand />
                <b>{move || measuring.question.get().map(|(question, fault)| words::question(question, fault))}</b>
            </div>
            <BehaviourField measuring values />
            {setting_fields(controls, values, TIMING, FORM)}
        </fieldset>
        <Start measuring shown is_locked only_writes />
        <Questions measuring shown is_locked />
    }
}

#[component]
fn Start(
    measuring: Measuring,
    shown: Shown,
    is_locked: Memo<bool>,
    only_writes: Memo<bool>,
) -> impl IntoView {
    let Measuring {
        client,
        controls,
        action,
        progress,
        ..
    } = measuring;
    let press = move |_| {
        if untrack(|| measuring.runs()) {
            client.cluster().measure.stop()
        } else {
            start(measuring, shown)
        }
    };
    let stage = Memo::new(move |_| {
        let progress = progress.get()?;
        Some(match progress.total {
            _ if progress.is_stopping => "cleaning up…".to_owned(),
            Some(total) => format!("trial {} of {total}", total.min(progress.done + 1)),
            None => format!("failures measured: {}", progress.done),
        })
    });
    let estimate = move || match progress.get() {
        _ if only_writes.get() || measuring.navigation.panel() != Some(Panel::Measure) => None,
        Some(progress) => {
            (!progress.is_stopping).then(|| format!("{} left", words::about(progress.left_ms)))
        }
        None => Some(words::about(
            own_plan(measuring, shown).estimate_ms(&controls.editable.read()),
        )),
    };
    let method = move || {
        if only_writes.get() {
            "While the measurement runs, the page keeps writing. Crash a node, cut a link or close a tab."
        } else if measuring.question.get().is_some() {
            "The trials use their own settings, which this form shows. Your settings return afterwards."
        } else {
            "In each trial, the page causes the failure while it writes, repairs it, and checks that no write was lost."
        }
    };
    let repair_notice = Memo::new(move |_| {
        if measuring.runs() {
            repairs::report(&client.cluster().measure.repaired())
        } else if only_writes.get() {
            // *Start* repairs nothing if the visitor causes the failures.
            measuring.announce_repairs("A question below")
        } else {
            measuring.announce_repairs("Measuring")
        }
    });
    view! {
        <div class="start">
            <button
                class="primary"
                type="button"
                data-testid="measure-start"
                aria-disabled=move || action.disabled()
                on:click=press
            >
                {move || if measuring.runs() { "Stop" } else { label!(start) }}
            </button>
            <span class="hint run-stage">
                <span role="status" data-testid="measure-stage">
                    {stage}
                </span>
                <span data-testid="measure-estimate">{estimate}</span>
            </span>
            <span class="shares" hidden=is_locked>
                <ShareMenu place=Place::Measure />
            </span>
            <div class="notes" role="group" aria-label="About this measurement" tabindex="0">
                <p class="hint repairs" data-testid="measure-repairs" hidden=move || repair_notice.read().is_none()>
                    {repair_notice}
                </p>
                <Show when=move || only_writes.get()>
                    <MoveLeader measuring shown />
                </Show>
                <ActionMessage action hook="measure-told" />
                <p class="hint method">{method}</p>
            </div>
        </div>
    }
}

#[component]
fn Questions(measuring: Measuring, shown: Shown, is_locked: Memo<bool>) -> impl IntoView {
    let disabled = move || is_locked.get().then_some("true");
    let question = move |(place, question): (usize, Question)| {
        let estimate = move || {
            let settings = measuring.controls.editable.read();
            format!(
                "Takes {}",
                words::about(
                    question
                        .plan(&settings, Fault::Crash)
                        .estimate_ms(&settings)
                )
            )
        };
        let ask = move || {
            if !focus_refused_field() {
                measuring.ask(question, Fault::Crash)
            }
        };
        view! {
            <button
                class="link"
                type="button"
                data-testid=format!("question-{place}")
                aria-disabled=disabled
                title=estimate
                aria-current=move || (measuring.question.get() == Some((question, Fault::Crash))).then_some("true")
                on:click=move |_| ask()
            >
                {words::question(question, Fault::Crash)}
            </button>
        }
    };
    let start_by_hand = move |_| {
        if !is_locked.get_untracked() {
            measuring.set_up.write().who = None;
            start(measuring, shown);
        }
    };
    view! {
        <div class="part questions">
            <h3>"Or measure the answer to a question"</h3>
            {Question::ALL.into_iter().enumerate().map(question).collect_view()}
            <button
                class="link"
                type="button"
                data-testid="question-by-hand"
                aria-disabled=disabled
                on:click=start_by_hand
            >
                "What if I close a tab myself?"
            </button>
        </div>
    }
}

#[component]
fn FailureFields(set_up: RwSignal<SetUp>, is_by_hand: Memo<bool>) -> impl IntoView {
    let subjects = [
        (Some(Who::Leader), "The leader"),
        (Some(Who::Follower), "A follower"),
        (None, "I cause the failures myself"),
    ];
    let choose_who = move |event| {
        set_up.write().who = Who::ALL
            .into_iter()
            .find(|who| who.name() == event_target_value(&event))
    };
    let choose_fault = move |event| {
        if let Some(fault) = Fault::ALL
            .into_iter()
            .find(|fault| fault.name() == event_target_value(&event))
        {
            set_up.write().fault = fault;
        }
    };
    let number = move |label,
                       hook: &'static str,
                       unit: &'static str,
                       field: fn(&mut SetUp) -> &mut u64,
                       parse: fn(&str) -> Result<u64, String>| {
        let apply = move |typed: String| async move {
            *field(&mut set_up.write()) = parse(&typed).map_err(ApiError::bad_argument)?;
            Ok(String::new())
        };
        view! {
            <NumberField
                label
                hook
                unit
                value=Memo::new(move |_| field(&mut set_up.get()).to_string())
                apply
            />
        }
    };
    view! {
        <div class="failure">
            <select data-testid="measure-who" aria-label="Who fails" on:change=choose_who>
                {subjects
                    .map(|(who, label)| {
                        view! {
                            <option
                                value=who.map_or(SetUp::BY_HAND, Who::name)
                                prop:selected=move || set_up.read().who == who
                            >
                                {label}
                            </option>
                        }
                    })}
            </select>
            <select data-testid="measure-fault" aria-label="Fault" hidden=is_by_hand on:change=choose_fault>
                {Fault::ALL
                    .map(|fault| {
                        view! {
                            <option value=fault.name() prop:selected=move || set_up.read().fault == fault>
                                {words::verb(fault)}
                            </option>
                        }
                    })}
            </select>
        </div>
        <p class="hint" data-testid="measure-meaning">
            {move || words::meaning(if is_by_hand.get() { Fault::ClosedTab } else { set_up.read().fault })}
        </p>
        <Show when=move || !is_by_hand.get() fallback=|| view! { <div class="setting"></div> }>
            <Show when=move || {
                set_up.read().fault == Fault::SlowDisk
            }>
                {number(
                    "Delay of each disk write",
                    "measure-disk-delay",
                    "ms",
                    |set_up| &mut set_up.delay_ms,
                    disk_delay_ms,
                )}
            </Show>
            {number(
                "Number of trials",
                "measure-trials",
                "",
                |set_up| &mut set_up.trials,
                |typed| whole(typed, number::COUNT, &TRIALS),
            )}
        </Show>
    }
}

/// Unlike in *Settings*, the timeout stays, so that only one condition changes.
#[component]
fn BehaviourField(measuring: Measuring, values: Signal<Settings>) -> impl IntoView {
    let (controls, action) = (measuring.controls, ActionStatus::keeping());
    let current = Memo::new(move |_| values.read().behaviour());
    let choose = move |event| {
        if let Some(behaviour) = Behaviour::ALL
            .into_iter()
            .find(|behaviour| behaviour.name() == event_target_value(&event))
        {
            action.run(
                controls.configure(
                    controls
                        .editable
                        .get_untracked()
                        .change_only_behaviour(behaviour),
                ),
            );
        }
    };
    view! {
        <div class="setting conditions">
            <label>
                <span>"Nodes behave like"</span>
                <select data-testid="measure-behaviour" on:change=choose>
                    {Behaviour::ALL
                        .map(|behaviour| {
                            view! {
                                <option value=behaviour.name() prop:selected=move || current.get() == Some(behaviour)>
                                    {behaviour.label()}
                                </option>
                            }
                        })}
                    <option value="" hidden disabled prop:selected=move || current.get().is_none()>
                        {move || current.get().is_none().then(|| labels::preset(&values.read()))}
                    </option>
                </select>
            </label>
            <ActionMessage action />
        </div>
    }
}

/// Closing this tab would end the measurement, so the leader needs another one.
#[component]
fn MoveLeader(measuring: Measuring, shown: Shown) -> impl IntoView {
    let action = ActionStatus::keeping();
    let is_here =
        move || shown.status(|status| status.node(status.leader).is_some_and(|leader| leader.here));
    let press = move |_| {
        action.run(async move {
            measuring
                .client
                .cluster()
                .measure
                .move_leader()
                .await
                .map(|()| String::new())
        })
    };
    view! {
        <p class="hint" hidden=move || !is_here()>
            "The leader runs in this tab, which must stay open. "
            <button class="link" type="button" data-testid="measure-move" on:click=press>
                "Move the leader to another tab"
            </button>
        </p>
        <ActionMessage action />
    }
}
