//! The fields of settings. A typed value applies on Enter, or on leaving its field.

use leptos::ev::KeyboardEvent;
use leptos::prelude::*;
use tabraft::node::ELECTION_TICKS;

use crate::cluster::controls::Controls;
use crate::widgets::action::{ActionMessage, ActionStatus};
use model::settings::Setting;
use model::{ApiError, Change};
use view_model::settings::{self, Unit};
use view_model::text::figures::grouped;

/// The settings that both *Settings* and *Measure* show first.
pub const TIMING: &[&str] = &["tick_ms", "link_delay_ms", "link_loss_pct"];

/// `value` is the one in force, and `apply` gets what was typed. A refused text stays, with the reason below it.
#[component]
pub fn NumberField<F: Future<Output = Result<String, ApiError>> + 'static>(
    label: &'static str,
    #[prop(into)] hook: String,
    value: Memo<String>,
    #[prop(into)] unit: Signal<String>,
    #[prop(optional, into)] about: Signal<String>,
    apply: impl Fn(String) -> F + Copy + 'static,
) -> impl IntoView {
    let (action, typed) = (ActionStatus::keeping(), RwSignal::new(None::<String>));
    let discard = move || {
        typed.set(None);
        action.clear();
    };
    let resets = use_context::<Resets>();
    Effect::new(move |_| {
        value.with(|_| ());
        resets.inspect(|resets| resets.0.track());
        discard();
    });
    let change = move |event| {
        let text = event_target_value(&event);
        action.run(async move {
            let done = apply(text.clone()).await?;
            typed.try_update(|typed| typed.take_if(|typed| *typed == text));
            Ok(done)
        });
    };
    let escape = move |event: KeyboardEvent| {
        if event.key() == "Escape" && typed.read_untracked().is_some() {
            event.prevent_default();
            discard();
        }
    };
    let notes = format!("{hook}-notes");
    view! {
        <div class="setting">
            <label>
                <span>{label}</span>
                <input
                    data-testid=hook
                    inputmode="decimal"
                    enterkeyhint="done"
                    autocomplete="off"
                    aria-describedby=notes.clone()
                    style:min-width=move || format!("{}ch", value.read().len() + 2)
                    prop:value=move || typed.get().unwrap_or_else(|| value.get())
                    on:input=move |event| typed.set(Some(event_target_value(&event)))
                    on:change=change
                    on:keydown=escape
                />
                <span class="unit">{unit}</span>
            </label>
            <div class="notes" id=notes.clone() data-testid=notes.clone()>
                <div class="refusal">
                    <ActionMessage action />
                    <p class="kept">{move || format!("It is still {}.", value.get())}</p>
                </div>
                <p>{about}</p>
            </div>
        </div>
    }
}

/// Notifies when all fields of a form should drop what was typed. The form provides it as a context.
#[derive(Clone, Copy)]
pub struct Resets(pub Trigger);

/// The field for a setting. Its test id begins with `form`.
#[component]
pub fn SettingField(controls: Controls, setting: &'static Setting, form: &'static str) -> AnyView {
    let (all, hook) = (
        controls.editable,
        format!("{form}-{}", setting.name.replace('_', "-")),
    );
    let apply = move |typed: String| async move {
        let mut change = Change::default();
        change.set(
            setting,
            settings::parse(&typed, setting, &all.get_untracked())
                .map_err(ApiError::bad_argument)?,
        );
        controls.configure(change).await
    };
    let choices = setting.values.choices();
    if choices.is_empty() {
        let is_timeout = Unit::of(setting, &all.read_untracked()) == Unit::Timeout;
        let unit = Signal::derive(move || match is_timeout {
            true => format!(
                "to {} ms",
                grouped(2 * ELECTION_TICKS as u64 * all.read().tick_ms)
            ),
            false => Unit::of(setting, &all.read()).word().to_owned(),
        });
        let about = Signal::derive(move || match is_timeout {
            true => format!(
                "Heartbeats change with it: every {} ms.",
                grouped(all.read().tick_ms)
            ),
            false => setting.description.to_owned(),
        });
        let value = Memo::new(move |_| settings::format(setting, &all.read()));
        return view! { <NumberField label=setting.label hook value unit about apply /> }
            .into_any();
    }
    let (action, notes) = (ActionStatus::keeping(), format!("{hook}-notes"));
    let option = move |choice| {
        let label = Memo::new(move |_| {
            settings::choice_label(choice, setting, &all.read(), controls.voters())
        });
        view! {
            <option value=choice prop:selected=move || setting.get(&all.read()) == choice>
                {label}
            </option>
        }
    };
    view! {
        <div class="setting">
            <label>
                <span>{setting.label}</span>
                <select
                    data-testid=hook
                    aria-describedby=notes.clone()
                    on:change=move |event| action.run(apply(event_target_value(&event)))
                >
                    {choices.into_iter().map(option).collect_view()}
                </select>
            </label>
            <div id=notes.clone()>
                <ActionMessage action />
                <p>{setting.description}</p>
            </div>
        </div>
    }
    .into_any()
}
