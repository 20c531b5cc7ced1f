//! Sets up a row, or starts the rows of a question.

use leptos::prelude::*;

use super::Measuring;
use crate::parts::action::{ActionMessage, ActionStatus};
use crate::parts::copy_link::copy;
use crate::parts::focus::focus_first;
use crate::parts::input::once_per_click;
use crate::settings::fields::{NumberField, SettingField, TIMING};
use crate::shown::Shown;
use client::measure::rows;
use model::ApiError;
use model::measure::fault::{Failure, Fault, Who};
use model::measure::plan::{Plan, Planned, Question, SetUp, TRIALS};
use model::settings::{Behaviour, Setting};
use view_model::measure::words;
use view_model::settings::{disk_delay_ms, whole};
use view_model::text::number;

const FORM: &str = "measure";

/// Leads to a field whose text was refused, if there is one. A measurement would use its old value.
fn focus_refused_field() -> bool {
    focus_first("#measure .setting:has(.bad) input")
}

#[component]
pub fn Form(measuring: Measuring, shown: Shown) -> impl IntoView {
    let Measuring {
        client,
        controls,
        set_up,
        action,
        progress,
        ..
    } = measuring;
    let is_by_hand = Memo::new(move |_| set_up.read().who.is_none());
    let only_writes = move || is_by_hand.get() && measuring.question.get().is_none();
    let is_locked = Memo::new(move |_| measuring.runs() || shown.viewing.get());
    let is_sound = move || {
        shown.is_past()
            || shown.faults(|links| shown.status(|status| Fault::find(status, links).is_empty()))
    };
    let press = move || {
        if untrack(|| measuring.runs()) {
            return client.cluster().measure.stop();
        }
        if focus_refused_field() {
            return;
        }
        let SetUp {
            who,
            fault,
            trials,
            delay_ms,
            ..
        } = set_up.get_untracked();
        let mut plan =
            Vec::from_iter(who.map(|who| Planned::new(Failure::new(who, fault, delay_ms), trials)));
        let nodes = shown.members.read_untracked().len();
        let knows_noise = rows::list()
            .iter()
            .any(|row| (row.failure.fault, row.conditions.nodes) == (Fault::None, nodes));
        if who.is_some() && fault != Fault::None && !knows_noise {
            let noise = Planned::nothing_fails();
            plan.insert(
                0,
                Planned {
                    trials: noise.trials.min(trials),
                    ..noise
                },
            );
        }
        measuring.start(Plan {
            rows: plan,
            question: None,
        });
    };
    let start_by_hand = move |_| {
        if !is_locked.get_untracked() {
            set_up.write().who = None;
            press();
        }
    };
    let stage = Memo::new(move |_| {
        let progress = progress.get()?;
        Some(match progress.total {
            _ if progress.is_stopping => "cleaning up…".to_owned(),
            Some(total) => format!("trial {} of {total}", total.min(progress.done + 1)),
            None => format!("waiting for failure {}", progress.done + 1),
        })
    });
    let copy_link = move |_| {
        let model::LinkFault {
            delay_ms: link_delay_ms,
            loss_pct,
            ..
        } = controls.editable.read_untracked().all_links;
        let set_up = SetUp {
            link_delay_ms,
            loss_pct,
            ..set_up.get_untracked()
        };
        action.run_anyway(async move {
            Ok(copy(format!(
                "{}&measure={set_up}",
                client.cluster().kind.link(None).await?
            ))
            .await)
        });
    };
    let question = move |(place, question): (usize, Question)| {
        view! {
            <button class="link" type="button" data-testid=format!("question-{place}") aria-disabled=move || is_locked.get().then_some("true")
                aria-current=move || (measuring.question.get() == Some((question, Fault::Crash))).then_some("true")
                on:click=move |_| if !focus_refused_field() { measuring.ask(question, Fault::Crash) }>{words::question(question, Fault::Crash)}</button>
        }
    };
    view! {
        <fieldset class="part settings" class:asked=move || measuring.question.get().is_some() disabled=is_locked>
            <p class="hint">{move || match only_writes() {
                true => "The page only writes. Each failure that you cause becomes a trial, also a closed tab.",
                false => "The page keeps writing, causes the failure, and repairs it. Then it reads every write back.",
            }}</p>
            <div class="part own-row">
                <FailureFields set_up is_by_hand />
                <b>{move || measuring.question.get().map(|(question, fault)| words::question(question, fault))}</b>
            </div>
            <BehaviourField measuring />
            {Setting::live().filter(|setting| TIMING.contains(&setting.name)).map(|setting| view! { <SettingField controls setting form=FORM /> }).collect_view()}
        </fieldset>
        <div class="start">
            <button class="primary" type="button" data-testid="measure-start" aria-disabled=move || action.disabled() on:click=once_per_click(press)>
                {move || if measuring.runs() { "Stop" } else { "Start" }}
            </button>
            <span class="hint" role="status" data-testid="measure-stage">{stage}</span>
            <button type="button" data-testid="measure-link" title="It opens this set-up, ready to start" hidden=is_locked on:click=copy_link>"Copy link"</button>
            <ActionMessage action hook="measure-told" />
            <p class="hint" hidden=move || is_locked.get() || is_by_hand.get() || is_sound()>"It first repairs the faults that the cluster has now."</p>
            <Show when=only_writes><MoveLeader measuring shown /></Show>
        </div>
        <div class="part questions">
            <h3>"Or start from a question"</h3>
            {Question::ALL.into_iter().enumerate().map(question).collect_view()}
            <button class="link" type="button" data-testid="question-by-hand" aria-disabled=move || is_locked.get().then_some("true")
                on:click=start_by_hand>"What if I close a tab myself?"</button>
        </div>
    }
}

#[component]
fn FailureFields(set_up: RwSignal<SetUp>, is_by_hand: Memo<bool>) -> impl IntoView {
    let subjects = [
        (Some(Who::Leader), "The leader"),
        (Some(Who::Follower), "A follower"),
        (None, "By hand"),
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
                       unit: &str,
                       field: fn(&mut SetUp) -> &mut u64,
                       parse: fn(&str) -> Result<u64, String>| {
        let apply = move |typed: String| async move {
            *field(&mut set_up.write()) = parse(&typed).map_err(ApiError::bad_argument)?;
            Ok(String::new())
        };
        view! { <NumberField label hook unit=unit.to_owned() value=Memo::new(move |_| field(&mut set_up.get()).to_string()) apply /> }
    };
    view! {
        <div class="failure">
            <select data-testid="measure-who" aria-label="Who fails" on:change=choose_who>
                {subjects.map(|(who, label)| view! { <option value=who.map_or(SetUp::BY_HAND, Who::name) prop:selected=move || set_up.read().who == who>{label}</option> })}
            </select>
            <select data-testid="measure-fault" aria-label="Fault" hidden=is_by_hand on:change=choose_fault>
                {Fault::ALL.map(|fault| view! { <option value=fault.name() prop:selected=move || set_up.read().fault == fault>{words::verb(fault)}</option> })}
            </select>
        </div>
        <Show when=move || !is_by_hand.get()>
            <Show when=move || set_up.read().fault == Fault::SlowDisk>{number("Delay of each disk write", "measure-disk-delay", "ms", |set_up| &mut set_up.delay_ms, disk_delay_ms)}</Show>
            {number("Trials", "measure-trials", "", |set_up| &mut set_up.trials, |typed| whole(typed, number::COUNT, &TRIALS))}
        </Show>
    }
}

/// Unlike in *Settings*, the timeout stays, so that only one condition changes.
#[component]
fn BehaviourField(measuring: Measuring) -> impl IntoView {
    let (controls, action) = (measuring.controls, ActionStatus::keeping());
    let current = Memo::new(move |_| controls.editable.read().behaviour());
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
                    {Behaviour::ALL.map(|behaviour| view! { <option value=behaviour.name() prop:selected=move || current.get() == Some(behaviour)>{behaviour.label()}</option> })}
                    <option value="" hidden disabled prop:selected=move || current.get().is_none()>"Custom"</option>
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
    let press = move || {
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
            <button class="link" type="button" data-testid="measure-move" on:click=once_per_click(press)>"Move the leader to another tab"</button>
        </p>
        <ActionMessage action />
    }
}
