//! The form of settings. A change applies at once, in all tabs.

pub mod break_raft;
pub mod fields;
mod presets;
mod submenu;

use leptos::prelude::*;

use self::fields::{Resets, setting_fields};
use self::presets::Presets;
use self::submenu::{Submenu, Submenus};
use crate::cluster::controls::Controls;
use crate::widgets::action::{ActionMessage, ActionStatus};
use model::settings::{ALL, Settings};
use view_model::settings::{form, labels};

/// Its children are what only this kind of cluster has.
#[component]
pub fn SettingsForm(controls: Controls, viewing: Memo<bool>, children: Children) -> impl IntoView {
    let settings = controls.editable;
    let submenus = Submenus::new();
    let resets = Resets(Trigger::new());
    provide_context(resets);
    let fields = move |group| setting_fields(controls, settings.into(), group, "settings");
    let why_disabled = move |reason: &'static str| {
        view! {
            <p class="hint" hidden=move || !settings.read().is_paper>
                {reason}
            </p>
        }
    };
    let reset_action = ActionStatus::keeping();
    let reset = move |_| {
        resets.0.notify();
        reset_action.run(controls.configure(settings.get_untracked().change_to_defaults()));
    };
    view! {
        <fieldset class="settings" disabled=viewing on:keydown=submenus.on_escape()>
            {submenus.back_button()}
            <div id=submenu::MAIN_ID hidden=move || submenus.is_any_open()>
                <Unequal controls />
                <Presets controls />
                <div class="part">
                    <h3>"Raft extensions, as in etcd"</h3>
                    {fields(form::EXTENSIONS)}
                </div>
                <div class="part">
                    <h3>{form::optimizations_heading(&settings.read_untracked())}</h3>
                    {why_disabled("The paper has no such optimizations. Choose another preset to use them.")}
                    {fields(form::OPTIMIZATIONS)}
                </div>
                <div class="part">
                    <h3>"An extension that etcd lacks"</h3>
                    {fields(form::OWN_EXTENSIONS)}
                </div>
                <div class="part">
                    <h3>"Timing and network"</h3>
                    {fields(form::TIMING)}
                </div>
                {children()}
                <div class="part submenus">{Submenu::ALL.map(|submenu| submenus.opener(submenu))}</div>
                <div class="part">
                    <button
                        class="link"
                        type="button"
                        data-testid="settings-defaults"
                        on:click=reset
                    >
                        "Restore the default settings"
                    </button>
                    <ActionMessage action=reset_action />
                </div>
            </div>
            {submenus.page(Submenu::Snapshots, fields(form::SNAPSHOTS))}
            {submenus
                .page(
                    Submenu::Pauses,
                    view! {
                        {why_disabled(
                            "In the paper, a node neither delays elections nor steps down after a pause. Choose another preset to use these two settings.",
                        )}
                        {fields(form::PAUSES)}
                    }
                        .into_any(),
                )}
            {submenus.page(Submenu::More, view! { <ByAddress settings /> }.into_any())}
        </fieldset>
    }
}

/// Says so if nodes don't run with what the form shows.
#[component]
fn Unequal(controls: Controls) -> impl IntoView {
    let is_measuring = move || {
        controls
            .activities
            .read()
            .iter()
            .any(|activity| activity.kind.is_measurement())
    };
    view! {
        <Show when=is_measuring>
            <p class="part hint">
                "A measurement is running, and may use other settings than these. Changing a setting ends the measurement."
            </p>
        </Show>
        <Show when=move || !controls.differences.read().nodes.is_empty()>
            <p class="part" data-testid="settings-differ">
                {move || view_model::settings::differences(&controls.differences.read())}
            </p>
        </Show>
    }
}

/// Settings that don't change while a page is open, with their parameters.
#[component]
fn ByAddress(settings: RwSignal<Settings>) -> impl IntoView {
    let fixed = ALL
        .iter()
        .filter(|setting| !setting.is_live && setting.name != "cluster");
    view! {
        <h3 id="by-address">"To change these, edit the page's URL"</h3>
        <dl aria-labelledby="by-address" data-testid="settings-by-address">
            {fixed
                .map(|setting| {
                    view! {
                        <div class="setting">
                            <dt>{labels::label(setting)}</dt>
                            <dd translate="no">
                                <code>{move || format!("{}={}", setting.name, setting.get(&settings.read()))}</code>
                            </dd>
                            <dd>{labels::explanation(setting, &settings.read_untracked(), 0)}</dd>
                        </div>
                    }
                })
                .collect_view()}
        </dl>
    }
}
