//! The entries at the end of the bar. On narrow screens, they fold into one menu with those of *Help*.

use leptos::prelude::*;

use super::shortcuts::{Shortcuts, ShortcutsButton};
use crate::cluster::controls::Controls;
use crate::panels::frame::PanelButton;
use crate::panels::help::HelpEntries;
use crate::state::navigation::Navigation;
use crate::state::shown::Shown;
use model::settings::Behaviour;
use view_model::navigation::control::Control;
use view_model::navigation::open::Menu;
use view_model::navigation::panel::Panel;
use view_model::settings::labels;

#[component]
pub fn Entries(shown: Shown, shortcuts: Shortcuts, controls: Controls) -> impl IntoView {
    let navigation = Navigation::get();
    let is_open = move || navigation.is_open(Menu::Help);
    let opener = move |control: Control, label: &'static str, controls: &'static str| {
        view! {
            <button
                class="quiet opens-form"
                type="button"
                id=control.test_id()
                data-testid=control.test_id()
                aria-controls=controls
                aria-expanded=move || is_open().to_string()
                on:click=move |event| {
                    event.stop_propagation();
                    navigation.toggle_menu(Menu::Help);
                }
            >
                {label}
            </button>
        }
    };
    let behaviour = Memo::new(move |_| controls.editable.read().behaviour());
    let differs = Memo::new(move |_| !controls.differences.read().nodes.is_empty());
    let claims = move || match behaviour.get() {
        _ if differs.get() => "differ",
        Some(behaviour) => behaviour.name(),
        None => "custom",
    };
    let meaning = move || match differs.get() {
        true => "The nodes' settings differ".to_owned(),
        false => format!("Preset: {}", labels::preset(&controls.editable.read())),
    };
    // The past may have had other settings. A cluster's own are read with its members.
    let is_unusual = move || {
        (differs.get() || behaviour.get() != Some(Behaviour::Tabs))
            && !shown.is_past()
            && !shown.members.read().is_empty()
    };
    view! {
        {opener(Control::BarMenu, "Menu", "bar-entries")}
        <div id="bar-entries" class:menu=is_open on:click=move |_| navigation.close_menu()>
            <PanelButton panel=Panel::Measure />
            {shown
                .capabilities
                .control
                .then(|| {
                    view! {
                        <PanelButton panel=Panel::Settings>
                            <span
                                class="unusual"
                                role="img"
                                hidden=move || !is_unusual()
                                data-testid="settings-dot"
                                data-claims=claims
                                aria-label=meaning
                                title=meaning
                            ></span>
                        </PanelButton>
                    }
                })}
            <PanelButton panel=Panel::Inspect />
            {opener(Control::HelpMenu, "Help", "help-entries")}
            <div id="help-entries">
                <HelpEntries>
                    <ShortcutsButton shortcuts />
                </HelpEntries>
            </div>
        </div>
    }
}
