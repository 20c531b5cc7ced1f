//! Draws the [fields](view_model::repeat::fields) of one part of the plan. A change applies at once.

use leptos::prelude::*;
use leptos::web_sys::HtmlSelectElement;

use crate::panels::settings::fields::{NumberField, Switch};
use crate::state::repeating::Repeating;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::signal::set_if_changed;
use view_model::repeat::edit::Edit;
use view_model::repeat::fields::{Choice, Field, Input, Part, fields};

/// `open` follows the part if a change moves it.
#[component]
pub fn Form(repeating: Repeating, part: Part, open: RwSignal<Option<Part>>) -> impl IntoView {
    let all = Memo::new(move |_| fields(&repeating.plan.read(), part));
    view! {
        <For each=move || all.get() key=|field| field.key.hook() let:first>
            <FormField repeating part open all first />
        </For>
    }
}

/// `first` is the field as it was when it appeared. Its label and its kind of input never change.
#[component]
fn FormField(
    repeating: Repeating,
    part: Part,
    open: RwSignal<Option<Part>>,
    all: Memo<Vec<Field>>,
    first: Field,
) -> AnyView {
    let (key, label, hook, input) = (
        first.key,
        first.label,
        first.key.hook(),
        first.input.clone(),
    );
    let field = Memo::new(move |_| {
        all.read()
            .iter()
            .find(|it| it.key == key)
            .unwrap_or(&first)
            .clone()
    });
    let apply = move |value: String| {
        let edited = repeating.edit(&Edit::Enter(part, key, value));
        // Leaving a field applies it, and the same press may already have opened another form.
        if let Ok(moved) = edited
            && open.get_untracked() == Some(part)
        {
            set_if_changed(open, moved);
        }
        std::future::ready(edited.map(|_| String::new()))
    };
    let action = ActionStatus::keeping();
    let value = Memo::new(move |_| field.read().value.clone());
    match input {
        Input::Number { unit } => view! { <NumberField label hook value unit apply /> }.into_any(),
        Input::Switch { .. } => {
            let is_on = Memo::new(move |_| field.read().input == Input::Switch { is_on: true });
            let toggle = Callback::new(move |()| action.run_anyway(apply(String::new())));
            view! { <Switch label hook about=String::new() is_on toggle action /> }.into_any()
        }
        Input::List(_) => {
            let choose = move |event| {
                action.run_anyway(apply(event_target_value(&event)));
                // The plan may have refused the choice, or may spell it differently.
                event_target::<HtmlSelectElement>(&event).set_value(&value.get_untracked());
            };
            let options = move || match &field.read().input {
                Input::List(choices) => options(choices, value),
                _ => Vec::new(),
            };
            view! {
                <div class="setting">
                    <label>
                        <span>{label}</span>
                        <select data-testid=hook on:change=choose>
                            {options}
                        </select>
                    </label>
                    <ActionMessage action />
                </div>
            }
            .into_any()
        }
    }
}

fn options(choices: &[Choice], value: Memo<String>) -> Vec<AnyView> {
    let option = |choice: &Choice| {
        let own = choice.value.clone();
        view! {
            <option value=choice.value.clone() prop:selected=move || *value.read() == own>
                {choice.label.clone()}
            </option>
        }
    };
    let group = |choices: &[Choice]| {
        let options = choices.iter().map(option).collect_view();
        match choices[0].heading {
            "" => options.into_any(),
            heading => view! { <optgroup label=heading>{options}</optgroup> }.into_any(),
        }
    };
    choices
        .chunk_by(|one, next| one.heading == next.heading)
        .map(group)
        .collect()
}
