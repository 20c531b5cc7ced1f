//! The choice of a preset, which sets the rules and all switches at once.

use leptos::prelude::*;

use crate::cluster::controls::Controls;
use crate::widgets::action::{ActionMessage, ActionStatus};
use model::settings::Behaviour;
use view_model::settings::labels;

#[component]
pub fn Presets(controls: Controls) -> impl IntoView {
    let settings = controls.editable;
    let action = ActionStatus::keeping();
    let current = Memo::new(move |_| settings.read().behaviour());
    // A changed preset isn't checked, so that choosing it again restores it.
    let option = move |preset: Behaviour| {
        let choose = move |_| {
            action.run(controls.configure(settings.get_untracked().change_to_behaviour(preset)))
        };
        view! {
            <label class:closest=move || settings.read().closest_behaviour() == preset>
                <input
                    type="radio"
                    name="behaviour"
                    data-testid=format!("behave-{}", preset.name())
                    prop:checked=move || current.get() == Some(preset)
                    on:change=choose
                />
                <span>{preset.label()}</span>
            </label>
        }
    };
    view! {
        <div class="part preset">
            <h3 id="preset-title">"Preset: nodes behave like"</h3>
            <div
                class="segments"
                role="radiogroup"
                aria-labelledby="preset-title"
                aria-describedby="preset-notes"
                data-testid="settings-rules"
            >
                {Behaviour::ALL.map(option)}
            </div>
            <p class="hint" id="preset-notes">
                <b data-testid="behave-custom" hidden=move || current.get().is_some()>
                    {move || format!("{}. ", labels::preset(&settings.read()))}
                </b>
                {move || current.get().map_or("Choose the preset again to restore it.", labels::preset_explanation)}
            </p>
            <ActionMessage action hook="settings-told" />
        </div>
    }
}
