//! A slim track for the whole of the logs, with a thumb for the part in view. A click or drag moves
//! it. The cursor's keys do the same without a pointer.

use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::PointerEvent;

use super::scroll::Scroll;
use crate::widgets::input::capture_pointer;
use crate::widgets::swipe::own_swipes;
use view_model::logs::window::View;
use view_model::text::figures::grouped;

/// So many pixels at the right mean the newest entry.
const END_PX: i32 = 3;

#[component]
pub fn Overview(scroll: Scroll) -> impl IntoView {
    let track = NodeRef::<html::Div>::new();
    // While dragging: the distance from the window's first entry to the pointer, in entries.
    let held = StoredValue::new(None::<u64>);
    let whole = Memo::new(move |_| scroll.kept.get().with(scroll.window.get()));
    let under = move |event: &PointerEvent| {
        let width = track.get_untracked().map_or(0, |t| t.client_width());
        let part = f64::from(event.offset_x()) / f64::from(width.max(1));
        // A pixel can stand for more entries than are in view.
        let is_end = event.offset_x() >= width - END_PX;
        whole
            .get_untracked()
            .index_at(if is_end { 1.0 } else { part })
    };
    let press = move |event: PointerEvent| {
        if event.button() != 0 {
            return;
        }
        capture_pointer(track.get_untracked(), &event);
        let index = under(&event);
        let window = scroll.window.get_untracked();
        let is_thumb = window.has(index) && scroll.view.get_untracked() != View::All;
        let after = match is_thumb {
            true => index - window.from,
            false => scroll.kept.get_untracked().in_sight / 2,
        };
        held.set_value(Some(after));
        scroll.begin_at(index.saturating_sub(after));
    };
    let drag = move |event: PointerEvent| {
        if let Some(after) = held.get_value() {
            scroll.begin_at(under(&event).saturating_sub(after));
        }
    };
    let release = move |_: PointerEvent| held.set_value(None);
    let thumb = Memo::new(move |_| scroll.window.get().thumb(whole.get()));
    let gone = move || format!("{:.4}", thumb.get().0);
    let part = move || format!("{:.4}", thumb.get().1);
    let title = move || {
        let all = scroll.kept.get();
        let (first, last) = (grouped(all.first), grouped(all.last));
        format!("Entries {first} to {last}. Drag to scroll")
    };
    view! {
        <div
            class="overview"
            aria-hidden="true"
            data-testid="logs-overview"
            node_ref=track
            use:own_swipes
            title=title
            on:pointerdown=press
            on:pointermove=drag
            on:pointerup=release
            on:pointercancel=release
        >
            <i
                class="thumb"
                class:whole={move || thumb.get().1 >= 1.0}
                style=("--gone", gone)
                style=("--part", part)
            ></i>
        </div>
    }
}
