//! Controls that choose which part of the logs is in view: an index, the newest entries, or all.

use leptos::prelude::*;
use leptos::web_sys::SubmitEvent;

use super::cursor::told_of;
use super::scroll::Scroll;
use crate::state::shown::Shown;
use crate::state::shown::entry::EntrySelection;
use crate::widgets::action::ActionStatus;
use view_model::logs::input::wanted;
use view_model::logs::window::View;

/// Results are shown at `place`.
#[component]
pub fn Choosers(
    shown: Shown,
    scroll: Scroll,
    selection: EntrySelection,
    action: ActionStatus,
) -> impl IntoView {
    let typed = RwSignal::new(String::new());
    let go = move |event: SubmitEvent| {
        event.prevent_default();
        match wanted(&typed.get_untracked(), scroll.kept.get_untracked()) {
            Ok(index) => {
                scroll.centre(index);
                selection.cursor.set(Some(index));
                action.say(untrack(|| told_of(shown, index)));
            }
            Err(why) => action.refuse(why),
        }
    };
    let follows = Memo::new(move |_| scroll.view.get() == View::Newest);
    // Pressed again, it stops following and stays where it is.
    let follow = move |_| {
        let now = scroll.window.get_untracked();
        scroll.view.set(match follows.get_untracked() {
            true => View::From(now.from),
            false => View::Newest,
        });
        action.clear();
    };
    let all = Memo::new(move |_| scroll.view.get() == View::All);
    let choose = move |event| match event_target_value(&event).as_str() {
        "all" => scroll.view.set(View::All),
        _ => scroll.to_newest(),
    };
    view! {
        <div class="choosers">
            <form on:submit=go autocomplete="off">
                <input
                    class="data few"
                    inputmode="numeric"
                    data-testid="logs-index"
                    aria-label="Go to index"
                    placeholder="index"
                    bind:value=typed
                />
                <button type="submit" data-testid="logs-go">
                    "Go"
                </button>
            </form>
            <button
                type="button"
                data-testid="logs-follow"
                on:click=follow
                aria-pressed=move || follows.get().to_string()
                title="Follows the newest entries. Press again to stop"
            >
                "Newest"
            </button>
            <select
                data-testid="logs-window"
                aria-label="Entries in view"
                on:change=choose
                prop:value=move || if all.get() { "all" } else { "tail" }
            >
                <option value="tail">"zoomed in"</option>
                <option value="all">"whole log"</option>
            </select>
        </div>
    }
}
