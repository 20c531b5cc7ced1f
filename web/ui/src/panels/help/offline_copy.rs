//! Lets the visitor store the page for offline use, and remove that copy.

use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::state::navigation::Navigation;
use crate::widgets::action::{ActionMessage, ActionStatus};
use tab::page::offline_copy;
use view_model::navigation::panel::Panel;

const NOT_STORED: &str = "This page needs its server to open, and may need it to start nodes. An offline copy removes that need, but \
    can disturb experiments in which you kill a tab's process or cut the power.";
const STORED: &str = "This browser has an offline copy, so the page works without its server. Remove the copy before you \
    kill a tab's process or cut the power, because it can disturb such experiments. Your data stays, but the page then opens \
    only while its server runs.";

/// A part of *About*. It is shown only if this page can be stored.
#[component]
pub fn OfflineCopy() -> impl IntoView {
    let navigation = Navigation::get();
    let action = ActionStatus::keeping();
    let is_stored = RwSignal::new(None::<bool>);
    let look = move || async move { is_stored.set(offline_copy::is_stored().await) };
    // Another tab may have changed it.
    Effect::new(move |_| {
        if navigation.panel() == Some(Panel::About) {
            action.forget_result();
            spawn_local(look());
        }
    });
    let has_copy = move || is_stored.get() == Some(true);
    let toggle = move |_| {
        if action.is_waiting() {
            return;
        }
        let removes = has_copy();
        action.run_anyway(async move {
            let (outcome, sentence) = match removes {
                true => (offline_copy::remove().await, "The copy is removed."),
                false => (offline_copy::store().await, "The page is stored."),
            };
            look().await;
            outcome.map(|()| sentence.to_owned())
        });
    };
    view! {
        <Show when=move || is_stored.read().is_some()>
            <div class="part">
                <h3>"Offline use"</h3>
                <p>{move || if has_copy() { STORED } else { NOT_STORED }}</p>
                <p>
                    <button
                        type="button"
                        data-testid=move || if has_copy() { "remove-offline-copy" } else { "store-offline-copy" }
                        aria-disabled=move || action.is_waiting().then_some("true")
                        on:click=toggle
                    >
                        {move || if has_copy() { "Remove the offline copy" } else { "Store for offline use" }}
                    </button>
                </p>
                <ActionMessage action hook="offline-copy-told" />
            </div>
        </Show>
    }
}
