//! The form of settings. A change applies at once, in all tabs.

pub mod break_raft;
pub mod fields;

use leptos::prelude::*;

use self::fields::{Resets, SettingField, TIMING};
use crate::cluster::controls::Controls;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::preference::REPLAYS;
use model::Change;
use model::settings::{ALL, Behaviour, Setting, Settings};

const FORM: &str = "settings";

const SNAPSHOTS: &[&str] = &["snapshot_entries", "catchup_entries"];
/// The first of the further settings, because their button names them.
const RULES: &[&str] = &["rules", "pre_vote", "check_quorum"];

/// Its children are what only this kind of cluster has.
#[component]
pub fn SettingsForm(controls: Controls, viewing: Memo<bool>, children: Children) -> impl IntoView {
    let (settings, action, has_more) = (
        controls.editable,
        ActionStatus::keeping(),
        RwSignal::new(false),
    );
    let resets = Resets(Trigger::new());
    provide_context(resets);
    let fields = move |is_wanted: fn(&Setting) -> bool| {
        let offered = Setting::live()
            .filter(|setting| is_wanted(setting) && settings.read_untracked().offers(setting.name));
        offered
            .map(|setting| view! { <SettingField controls setting form=FORM /> })
            .collect_view()
    };
    let current = Memo::new(move |_| settings.read().behaviour());
    let behaviour = move |behaviour: Behaviour| {
        let choose = move |_| {
            action.run(controls.configure(settings.get_untracked().change_to_behaviour(behaviour)))
        };
        view! {
            <label class="choice">
                <input
                    type="radio"
                    name="behaviour"
                    data-testid=format!("behave-{}", behaviour.name())
                    prop:checked=move || current.get() == Some(behaviour)
                    on:change=choose
                />
                <b>{behaviour.label()}</b>
                <span>{behaviour.description()}</span>
            </label>
        }
    };
    let reset = move |_| {
        resets.0.notify();
        action.run(controls.configure(settings.get_untracked().change_to_defaults()));
    };
    let toggle_more = move |event: leptos::ev::MouseEvent| {
        has_more.update(|has| *has = !*has);
        if has_more.get_untracked() {
            let button = event_target::<web_sys::Element>(&event);
            request_animation_frame(move || button.scroll_into_view());
        }
    };
    let switch_replays = move |event| {
        if !REPLAYS.switch(event_target_checked(&event)) {
            action.refuse("The browser cannot store this choice.");
        }
    };
    view! {
        <fieldset class="settings" disabled=viewing>
            <Unequal controls />
            <div class="part" role="radiogroup" aria-labelledby="behaviour-title">
                <h3 id="behaviour-title">
                    "Nodes behave like"
                    <span class="pill warn" data-testid="behave-custom" hidden=move || current.get().is_some()>
                        "Custom"
                    </span>
                </h3>
                {Behaviour::ALL.map(behaviour)}
                <ActionMessage action hook="settings-told" />
            </div>
            <div class="part">{fields(|setting| TIMING.contains(&setting.name))}</div>
            <div class="part">{fields(|setting| SNAPSHOTS.contains(&setting.name))}</div>
            {children()}
            <div class="part ends">
                <button
                    class="quiet disclose"
                    type="button"
                    data-testid="settings-more"
                    aria-controls="settings-more"
                    aria-expanded=move || has_more.get().to_string()
                    on:click=toggle_more
                >
                    "Pre-vote, check quorum, more"
                </button>
                <button class="link" type="button" data-testid="settings-defaults" on:click=reset>
                    "Defaults"
                </button>
            </div>
            <div class="part" id="settings-more" hidden=move || !has_more.get()>
                {fields(|setting| RULES.contains(&setting.name))}
                {fields(|setting| !setting.values.choices().is_empty() && !RULES.contains(&setting.name))}
                {fields(|setting| {
                    setting.values.choices().is_empty() && ![TIMING, SNAPSHOTS].concat().contains(&setting.name)
                })}
                <h3>"In this browser"</h3>
                <label class="check">
                    <input
                        type="checkbox"
                        data-testid="settings-replays"
                        checked=REPLAYS.is_on().unwrap_or(true)
                        on:change=switch_replays
                    />
                    <span>"Open replays automatically in lessons"</span>
                </label>
                <ByAddress settings />
            </div>
        </fieldset>
    }
}

/// Says so if nodes don't run with what the form shows.
#[component]
fn Unequal(controls: Controls) -> impl IntoView {
    let action = ActionStatus::keeping();
    let is_measuring = move || {
        controls
            .activities
            .read()
            .iter()
            .any(|activity| activity.kind.is_measurement())
    };
    let make_equal = move |_| {
        let differing = controls.differences.get_untracked().here;
        action.run(controls.configure(
            Change::to(&controls.editable.get_untracked()).only(|name| differing.has(name)),
        ));
    };
    view! {
        <Show when=is_measuring>
            <p class="part hint">"The measurement sets its own conditions. A change here ends it."</p>
        </Show>
        <Show when=move || !controls.differences.read().nodes.is_empty()>
            <div class="part" data-testid="settings-differ">
                <p>{move || view_model::settings::differences(&controls.differences.read())}</p>
                <button type="button" data-testid="settings-make-equal" on:click=make_equal>
                    "Use these settings for all nodes"
                </button>
                <ActionMessage action />
            </div>
        </Show>
    }
}

/// Settings that don't change while a page is open, with their names in the URL.
#[component]
fn ByAddress(settings: RwSignal<Settings>) -> impl IntoView {
    let fixed = ALL.iter().filter(|it| !it.is_live && it.name != "cluster");
    view! {
        <h3 id="by-address">"Only in the page's address"</h3>
        <dl aria-labelledby="by-address" data-testid="settings-by-address">
            {fixed
                .map(|setting| {
                    view! {
                        <div class="setting">
                            <dt translate="no">
                                <code>{setting.name}</code>
                            </dt>
                            <dd class="data" translate="no">
                                {move || settings.with(|s| setting.get(s))}
                            </dd>
                            <dd>{setting.description}</dd>
                        </div>
                    }
                })
                .collect_view()}
        </dl>
    }
}
