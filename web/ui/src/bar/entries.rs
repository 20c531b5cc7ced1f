//! The entries at the end of the bar. On narrow screens, they fold into one menu with those of *Help*.

use leptos::prelude::*;

use super::shortcuts::{Shortcuts, ShortcutsButton};
use crate::controls::Controls;
use crate::controls::selected::{Selected, Selection};
use crate::help::HelpEntries;
use crate::panel::{OpenPanel, Panel, PanelButton};
use crate::shown::Shown;
use model::settings::Behaviour;

#[component]
pub fn Entries(
    shown: Shown,
    open: OpenPanel,
    selected: Selected,
    shortcuts: Shortcuts,
    controls: Controls,
) -> impl IntoView {
    let is_open = move || selected.is(Selection::Help);
    let opener = move |id: &'static str, label: &'static str, controls: &'static str| {
        view! {
            <button class="quiet opens-form" type="button" id=id data-testid=id aria-controls=controls aria-expanded=move || is_open().to_string()
                on:click=move |event| {
                    event.stop_propagation();
                    selected.toggle(Selection::Help);
                }>{label}</button>
        }
    };
    let behaviour = Memo::new(move |_| controls.editable.read().behaviour());
    let differs = Memo::new(move |_| !controls.differences.read().nodes.is_empty());
    let remark = move || match behaviour.get() {
        _ if differs.get() => " differ".to_owned(),
        Some(behaviour) => format!(" {}", behaviour.name()),
        None => " custom".to_owned(),
    };
    // The past may have had other settings. A cluster's own are read with its members.
    let is_unusual = move || {
        (differs.get() || behaviour.get() != Some(Behaviour::Tabs))
            && !shown.is_past()
            && !shown.members.read().is_empty()
    };
    view! {
        {opener("menu-open", "Menu", "bar-entries")}
        <div id="bar-entries" class:menu=is_open on:click=move |_| selected.close()>
            <PanelButton panel=Panel::Measure open />
            {shown.capabilities.control.then(|| view! {
                <PanelButton panel=Panel::Settings open><small class="pill" hidden=move || !is_unusual() data-claims=remark>{remark}</small></PanelButton>
            })}
            <PanelButton panel=Panel::Inspect open />
            {opener("help-open", "Help", "help-entries")}
            <div id="help-entries"><HelpEntries open><ShortcutsButton shortcuts /></HelpEntries></div>
        </div>
    }
}
