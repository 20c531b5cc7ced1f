//! The cursor lies over all rows. A click chooses an entry, a drag or a swipe scrolls the rows, and two fingers or the
//! wheel zoom. Keys do all of it.

use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::{KeyboardEvent, MouseEvent, PointerEvent, WheelEvent};

use super::scroll::Scroll;
use crate::state::shown::Shown;
use crate::state::shown::entry::EntrySelection;
use crate::widgets::input::{capture_pointer, has_modifier};
use crate::widgets::pinch::Pinch;
use crate::widgets::swipe::own_swipes;
use view_model::logs::segments::{column_words, entry_words};
use view_model::logs::window::View;
use view_model::text::figures::{grouped, short_id};

/// The id of the slider that chooses an entry, to focus it.
pub const CURSOR: &str = "log-cursor";

/// A press that moves less than this is a click, in pixels.
const STILL: f64 = 6.0;

/// Where a press began.
#[derive(Clone, Copy)]
struct Press {
    x: f64,
    /// The first entry in view.
    from: u64,
    is_drag: bool,
}

/// Describes an entry as the leader has it or, without a leader, the node with the longest log.
pub fn told_of(shown: Shown, index: u64) -> String {
    let words = shown.logs(|s| {
        let leads = s.nodes.iter().find(|n| n.id == s.leader);
        let most = || s.nodes.iter().max_by_key(|n| n.last_index);
        let node = leads.or_else(most)?;
        let mut terms = s.nodes.iter().filter_map(|other| other.term_at(index));
        let differs =
            node.first_index <= index && terms.any(|term| Some(term) != node.term_at(index));
        let whose = differs.then(|| format!(" on node {}", short_id(node.id)));
        Some(entry_words(node, index) + &whose.unwrap_or_default())
    });
    format!("Entry {}: {}", grouped(index), words.unwrap_or_default())
}

#[component]
pub fn Cursor(shown: Shown, scroll: Scroll, selection: EntrySelection) -> impl IntoView {
    let Scroll {
        kept,
        window,
        columns,
        ..
    } = scroll;
    let slider = NodeRef::<html::Div>::new();
    let pointed = RwSignal::new(None::<u64>);
    // The window follows the cursor.
    Effect::new(move |_| {
        if let Some(index) = selection.cursor.get() {
            scroll.reveal(index);
        }
    });
    let pressed = StoredValue::new(None::<Press>);
    let pinch = Pinch::new();
    let part = move |x: f64| {
        let width = slider.get_untracked().map_or(0, |s| s.client_width());
        x / f64::from(width.max(1))
    };
    let under = move |event: &MouseEvent| {
        let index = columns
            .get_untracked()
            .index_at(part(event.offset_x().into()));
        index.min(kept.get_untracked().last)
    };
    let press = move |event: PointerEvent| {
        pinch.press(&event);
        pressed.set_value(Some(Press {
            x: f64::from(event.client_x()),
            from: window.get_untracked().from,
            is_drag: false,
        }));
    };
    let point = move |event: PointerEvent| {
        pointed.set(Some(under(&event)));
        let held = pressed.get_value().filter(|_| event.buttons() & 1 == 1);
        let (Some(held), Some(slider)) = (held, slider.get_untracked()) else {
            return;
        };
        if let Some((apart, between)) = pinch.moved(&event) {
            let x = between - f64::from(event.client_x() - event.offset_x());
            scroll.zoom(1.0 / apart, part(x));
            // What follows is no click, and doesn't scroll from where the first finger was.
            return pressed.set_value(Some(Press {
                x: event.client_x().into(),
                from: window.get_untracked().from,
                is_drag: true,
            }));
        }
        let by = f64::from(event.client_x()) - held.x;
        if !held.is_drag && by.abs() < STILL || scroll.view.get_untracked() == View::All {
            return;
        }
        if !held.is_drag {
            pressed.set_value(Some(Press {
                is_drag: true,
                ..held
            }));
            capture_pointer(Some(&slider), &event);
        }
        let width = f64::from(slider.client_width().max(1));
        let entries = window.with_untracked(|it| it.entries()) as f64 * by / width;
        scroll.begin_at(held.from.saturating_add_signed(-entries.round() as i64));
    };
    let click = move |event: MouseEvent| {
        if !pressed.get_value().is_some_and(|it| it.is_drag) {
            selection.ask(under(&event));
        }
    };
    let wheel = move |event: WheelEvent| {
        let by = (event.delta_y() / 100.0).exp().clamp(0.5, 2.0);
        // Where there is nothing to zoom here, the browser zooms the page.
        if event.ctrl_key() && scroll.zoom(by, part(event.offset_x().into())) {
            event.prevent_default();
        }
    };
    // From the first entry that is kept or in view (compacted ones can be in view) to the newest.
    let first = Memo::new(move |_| kept.get().first.min(window.get().from));
    let last = Memo::new(move |_| kept.get().last);
    // Until an entry is chosen, the cursor is at the newest one in view.
    let value = move || {
        let chosen = selection.cursor.get();
        chosen.unwrap_or_else(|| last.get().min(window.get().to))
    };
    // The chosen entry may have been compacted since, and be out of view.
    let now = move || value().clamp(first.get(), last.get());
    let go = move |to: u64| {
        let to = to.clamp(first.get_untracked(), last.get_untracked());
        selection.cursor.set(Some(to));
    };
    let step = move |by: i64| match selection.cursor.get_untracked() {
        Some(index) => go(index.saturating_add_signed(by)),
        None => go(untrack(value)),
    };
    // Page Up and Page Down move by as many entries as are in view.
    let page = move || kept.get_untracked().in_sight as i64;
    let zoom = move |by: f64| {
        let at = columns.get_untracked().at(untrack(value));
        scroll.zoom(by, at / 100.0);
    };
    let keys = move |event: KeyboardEvent| {
        if has_modifier(&event) {
            return;
        }
        match event.key().as_str() {
            "ArrowLeft" | "ArrowDown" => step(-1),
            "ArrowRight" | "ArrowUp" => step(1),
            "PageDown" => step(-page()),
            "PageUp" => step(page()),
            "Home" => go(kept.get_untracked().first),
            "End" => {
                // From here on it follows the newest entries, however fast the log grows.
                scroll.to_end();
                go(last.get_untracked());
            }
            "+" | "=" => zoom(0.5),
            "-" => zoom(2.0),
            "Enter" | " " => selection.ask(untrack(value)),
            "Escape" if selection.cursor.with_untracked(Option::is_some) => selection.close(),
            _ => return,
        }
        event.prevent_default();
    };
    let text = Memo::new(move |_| told_of(shown, value()));
    let place = Memo::new(move |_| {
        let index = selection.cursor.get()?;
        let (left, width) = columns.get().place(index, index)?;
        Some((format!("{left:.3}%"), format!("{width:.3}%")))
    });
    view! {
        <div
            class="entries"
            id=CURSOR
            role="slider"
            tabindex="0"
            aria-label="Entry of the log"
            data-testid="log-cursor"
            node_ref=slider
            use:own_swipes
            aria-valuemin=first
            aria-valuemax=last
            aria-valuenow=now
            aria-valuetext=text
            title=move || pointed.get().map(|index| shown.logs(|status| column_words(&status.nodes, index)))
            on:pointerdown=press
            on:pointermove=point
            on:click=click
            on:pointerup=move |event| pinch.release(&event)
            on:pointercancel=move |event| pinch.release(&event)
            on:pointerleave=move |_| pointed.set(None)
            on:wheel=wheel
            on:keydown=keys
        >
            {move || {
                place.get().map(|(left, width)| view! { <i class="chosen" style:left=left style:width=width></i> })
            }}
        </div>
    }
}
