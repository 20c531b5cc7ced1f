//! The fields of settings: numbers, switches and lists. A typed value applies on Enter, or on leaving its field.

use leptos::ev::KeyboardEvent;
use leptos::prelude::*;

use crate::cluster::controls::Controls;
use crate::widgets::action::{ActionMessage, ActionStatus};
use model::settings::{Setting, Settings};
use model::{ApiError, Change};
use view_model::settings::form::{self, Group};
use view_model::settings::{self, Unit, labels};

/// `value` is the one in force, and `apply` gets what was typed. A refused text stays, with the reason below it.
#[component]
pub fn NumberField<F: Future<Output = Result<String, ApiError>> + 'static>(
    label: &'static str,
    #[prop(into)] hook: String,
    value: Memo<String>,
    unit: &'static str,
    #[prop(optional, into)] about: Signal<String>,
    #[prop(optional, into)] disabled: Signal<bool>,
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
                    disabled=disabled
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

/// A setting that is on or off. `action` reports a change that failed.
#[component]
pub fn Switch(
    label: &'static str,
    #[prop(into)] hook: String,
    #[prop(into)] about: Signal<String>,
    #[prop(into)] is_on: Signal<bool>,
    #[prop(optional, into)] disabled: Signal<bool>,
    toggle: Callback<()>,
    action: ActionStatus,
) -> impl IntoView {
    let notes = format!("{hook}-notes");
    view! {
        <div class="setting switched">
            <label for=hook.clone()>{label}</label>
            <button
                class="bare"
                type="button"
                role="switch"
                id=hook.clone()
                data-testid=hook.clone()
                aria-checked=move || is_on.get().to_string()
                aria-describedby=notes.clone()
                disabled=disabled
                on:click=move |_| toggle.run(())
            ></button>
            <div id=notes.clone()>
                <ActionMessage action />
                <p>{about}</p>
            </div>
        </div>
    }
}

/// Notifies when all fields of a form should drop what was typed. The form provides it as a context.
#[derive(Clone, Copy)]
pub struct Resets(pub Trigger);

/// The fields for a group of settings. They show `values`, and their test ids begin with `prefix`.
pub fn setting_fields(
    controls: Controls,
    values: Signal<Settings>,
    group: Group,
    prefix: &'static str,
) -> AnyView {
    let offered = form::offered(group, &values.read_untracked());
    let field = |setting| view! { <SettingField controls values setting prefix /> };
    offered.into_iter().map(field).collect_view().into_any()
}

#[component]
fn SettingField(
    controls: Controls,
    values: Signal<Settings>,
    setting: &'static Setting,
    prefix: &'static str,
) -> AnyView {
    let label = labels::label(setting);
    let hook = format!("{prefix}-{}", setting.name.replace('_', "-"));
    let about = Memo::new(move |_| labels::explanation(setting, &values.read(), controls.voters()));
    let disabled = Memo::new(move |_| form::is_ignored(setting, &values.read()));
    let apply = move |typed: String| async move {
        let value = settings::parse(&typed, setting, &values.get_untracked());
        let mut change = Change::default();
        change.set(setting, value.map_err(ApiError::bad_argument)?);
        controls.configure(change).await
    };
    let choices = setting.values.choices();
    if choices.is_empty() {
        let unit = Unit::of(setting, &values.read_untracked()).word();
        let value = Memo::new(move |_| settings::format(setting, &values.read()));
        return view! { <NumberField label hook value unit about disabled apply /> }.into_any();
    }
    let action = ActionStatus::keeping();
    if form::is_on(setting, &values.read_untracked()).is_some() {
        let is_on = Memo::new(move |_| form::is_on(setting, &values.read()) == Some(true));
        let toggle = Callback::new(move |()| {
            let value = form::toggled(setting, &values.read_untracked());
            action.run(apply(value.to_owned()));
        });
        return view! { <Switch label hook about is_on disabled toggle action /> }.into_any();
    }
    let notes = format!("{hook}-notes");
    let option = move |choice| {
        view! {
            <option value=choice prop:selected=move || form::choice(setting, &values.read()) == choice>
                {labels::choice_label(setting, choice)}
            </option>
        }
    };
    view! {
        <div class="setting">
            <label>
                <span>{label}</span>
                <select
                    data-testid=hook
                    aria-describedby=notes.clone()
                    disabled=disabled
                    on:change=move |event| action.run(apply(event_target_value(&event)))
                >
                    {choices.into_iter().map(option).collect_view()}
                </select>
            </label>
            <div id=notes.clone()>
                <ActionMessage action />
                <p>{about}</p>
            </div>
        </div>
    }
    .into_any()
}
