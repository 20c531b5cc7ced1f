//! The bar at the top: the state of the cluster in words, with a button that helps.

pub mod entries;
pub mod shortcuts;
pub mod summary;
pub mod title;

use std::time::Duration;

use leptos::html;
use leptos::prelude::*;

use crate::cluster::controls::Controls;
use crate::cluster::controls::loss::LossDialog;
use crate::state::shown::Shown;
use crate::state::shown::as_of::AsOf;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::focus::focus_where_it_is;
use crate::widgets::time::time_of_day;
use model::Rest;
use view_model::summary::{Badge, Claim, Help, Left, Summary};

/// A sentence is announced only after it has stayed the same for this long. Otherwise one election
/// would be announced as five changes.
const SETTLED: Duration = Duration::from_millis(700);

#[component]
pub fn Bar(
    shown: Shown,
    controls: Controls,
    summary: Memo<Summary>,
    tab_name: Memo<String>,
    /// Whether an experiment runs. It says itself what to do.
    is_guided: RwSignal<bool>,

    /// The cluster's menu.
    clusters: AnyView,
    /// The entries at its end.
    children: Children,
) -> impl IntoView {
    let is_measuring = Memo::new(move |_| controls.is_measuring());
    let what_runs = Memo::new(move |_| {
        controls
            .what_runs(is_guided.get())
            .filter(|_| !shown.is_past() && !shown.viewing.get())
    });
    let badge = Memo::new(move |_| summary.with(|s| s.badge));
    let text = Memo::new(move |_| summary.with(|s| s.text()));
    // The button acts on the present, so it is hidden while the past is shown.
    let help = Memo::new(
        move |_| match shown.is_past() || is_guided.get() || is_measuring.get() {
            true => None,
            false => summary.with(|s| s.help),
        },
    );
    let action = ActionStatus::passing().until_any_action();
    // Another tab may have solved the problem.
    Effect::new(move |_| {
        help.with(|_| ());
        action.forget_failure();
    });
    let words = NodeRef::<html::P>::new();
    let tab = Memo::new(move |_| {
        if shown.foreign.get() {
            return String::new();
        }
        match (shown.capabilities.words.place, &*tab_name.get()) {
            ("", "") => String::new(),
            ("", name) => format!("tab {name}"),
            (place, _) => place.to_owned(),
        }
    });

    // The tab's name matters once there is another one.
    let has_others = Memo::new(move |had| {
        had == Some(&true)
            || shown.status(|status| {
                status
                    .nodes
                    .iter()
                    .any(|node| !node.tab.is_empty() && !node.here && node.tab != *tab_name.read())
            })
    });
    view! {
        <header class="bar">
            <h1>
                "tabraft " <span class="place" hidden=move || !has_others.get() && shown.capabilities.disks>
                    <span class="tab" data-testid="tab-name">
                        {tab}
                    </span>
                </span>
            </h1>
            {clusters}
            <div class="state">
                <StatusBadge badge is_measuring=move || is_measuring.get() && !shown.is_past() />
                <p
                    class="sentence"
                    data-testid="sentence"
                    data-claims=move || json(&summary.read().claims)
                    tabindex="-1"
                    node_ref=words
                >
                    // Sighted users see the badge; for screen readers its word begins the sentence.
                    <span class="unseen">{move || format!("{}. ", badge.get().word())}</span>
                    <AsOf shown />
                    " "
                    {move || {
                        what_runs
                            .get()
                            .map(|sentence| {
                                view! {
                                    <b data-testid="activity">{sentence}</b>
                                    " "
                                }
                            })
                    }}
                    {text}
                </p>
                <Remedy controls help action words />
                <ActionMessage action />
            </div>
            <nav aria-label="Page">{children()}</nav>
            <Show when=move || !is_measuring.get()>
                <Announcement shown summary />
            </Show>
        </header>
    }
}

#[component]
pub fn StatusBadge(badge: Memo<Badge>, #[prop(into)] is_measuring: Signal<bool>) -> impl IntoView {
    view! {
        <span
            class=move || format!("pill badge {}", class(badge.get()))
            data-testid="badge"
            data-claims=move || format!("{:?}", badge.get())
        >
            <svg viewBox="-8 -8 16 16" aria-hidden="true">
                <path d=move || mark(badge.get())></path>
            </svg>
            <span>{move || if is_measuring.get() { "Measuring" } else { badge.get().word() }}</span>
        </span>
    }
}

/// The button that helps. It is always the same element, whatever it does, so that it keeps the
/// focus.
#[component]
pub fn Remedy(
    controls: Controls,
    help: Memo<Option<Help>>,
    action: ActionStatus,
    words: NodeRef<html::P>,
) -> impl IntoView {
    let button = NodeRef::<html::Button>::new();
    Effect::new(move |_| {
        let idle = help.get().is_none();
        let Some(button) = button.get() else { return };
        let focused = document()
            .active_element()
            .is_some_and(|e| e.is_same_node(Some(&button)));
        if idle && focused {
            focus_where_it_is(words.get_untracked().as_ref());
        }
        button.set_hidden(idle);
    });
    // The data that is left, while the visitor is asked whether new nodes should continue with it.
    let asked = RwSignal::new(None::<Rest>);
    let act = move |_| match help.get_untracked() {
        Some(Help::Continue(_)) => controls.ask_about_rest(action, asked),
        Some(help) => controls.help(action, help),
        None => {}
    };
    let dialog = move |rest: Rest| {
        let left = rest.best.map_or(Left::Nothing, |_| Left::Data);
        let answer = Callback::new(move |is_confirmed| {
            asked.set(None);
            if is_confirmed {
                controls.help(action, Help::Continue(left));
            }
        });
        view! { <LossDialog controls rest answer /> }
    };
    let claims = move || help.get().map(|help| format!("{help:?}"));
    let label = move || help.get().map(Help::label).unwrap_or_default();
    view! {
        <button
            class="primary"
            type="button"
            data-testid="help"
            data-claims=claims
            node_ref=button
            on:click=act
        >
            {label}
        </button>
        {move || asked.get().map(dialog)}
    }
}

/// Announces each settled sentence to screen readers.
#[component]
pub fn Announcement(shown: Shown, summary: Memo<Summary>) -> impl IntoView {
    let settled = RwSignal::new(String::new());
    let line = Memo::new(move |_| {
        let then = shown.past_ms().map(time_of_day);
        let then = then.map_or(String::new(), |time| format!("At {time}: "));
        summary.with(|s| format!("{then}{}. {}", s.badge.word(), s.text()))
    });
    let timer = StoredValue::new(None::<TimeoutHandle>);
    Effect::new(move |_| {
        let line = line.get();
        if let Some(earlier) = timer.get_value() {
            earlier.clear();
        }
        // People who read through the page would find the old sentence beside the new one.
        settled.set(String::new());
        match set_timeout_with_handle(move || _ = settled.try_set(line), SETTLED) {
            Ok(handle) => timer.set_value(Some(handle)),
            Err(error) => leptos::logging::warn!("no timer for announcements: {error:?}"),
        }
    });
    view! {
        <p class="unseen" aria-live="polite" aria-atomic="true">
            {settled}
        </p>
    }
}

/// Browser cases read the claims back into their types.
fn json(claims: &[Claim]) -> Option<String> {
    js_sys::JSON::stringify(&serde_wasm_bindgen::to_value(claims).ok()?)
        .ok()?
        .as_string()
}

fn class(badge: Badge) -> &'static str {
    match badge {
        Badge::Healthy => "good",
        Badge::Degraded | Badge::Electing | Badge::Waiting | Badge::Restoring => "warn",
        Badge::NoQuorum | Badge::Broken => "bad",
        Badge::Starting | Badge::Recorded | Badge::Offline => "off",
    }
}

/// Each badge has its own shape: tick, half, arrows, cross, dots.
fn mark(badge: Badge) -> &'static str {
    match badge {
        Badge::Healthy => "M-5 0-1.5 4 5-4",
        Badge::Degraded | Badge::Waiting => "M0-5.5 6 5H-6ZM0-1.5V1.5",
        Badge::Electing | Badge::Restoring => {
            "M-6 0A6 6 0 0 1 5-3.5M6 0A6 6 0 0 1-5 3.5M5-6.5V-3.5H2M-5 6.5V3.5H-2"
        }
        Badge::NoQuorum | Badge::Broken => "M-4.5-4.5 4.5 4.5M-4.5 4.5 4.5-4.5",
        Badge::Starting | Badge::Recorded | Badge::Offline => "M-5 0H-4.9M0 0H.1M5 0H5.1",
    }
}
