//! The buttons over a node's card. One opens its menu, and the one over its data opens its inside. Both can be dragged.

use leptos::prelude::*;
use leptos::web_sys::{Element, MouseEvent, PointerEvent};

use super::drag::{Drag, Dropped};
use crate::cluster::controls::Controls;
use crate::cluster::controls::card_buttons::CardButtons;
use crate::cluster::controls::sides::SideChange;
use crate::cluster::nodes::role::word;
use crate::state::navigation::Navigation;
use crate::state::shown::Shown;
use crate::widgets::action::ActionStatus;
use crate::widgets::size::rem;
use view_model::map::ring::Ring;
use view_model::navigation::control::Control;
use view_model::navigation::open::Menu;
use view_model::text::node_names::name;

fn drop_label(change: &SideChange) -> &'static str {
    match change {
        SideChange::CutOffWith(others) if others.is_empty() => "Cut off",
        SideChange::CutOffWith(_) => "Cut off both",
        SideChange::Join(_) => "Join",
    }
}

#[component]
pub fn NodeButtons(
    shown: Shown,
    ring: StoredValue<Ring>,
    controls: Controls,
    action: ActionStatus,
    dropped: Dropped,
) -> impl IntoView {
    let navigation = Navigation::get();
    let ids = Vec::from_iter(ring.read_value().ids());
    let buttons = ids.into_iter().map(|id| {
        let (body, drag) = (ring.read_value().body(id), Drag::default());
        let target = move || drag.target(&ring.read_value(), id);
        let release = move |_| {
            let target = untrack(target);
            drag.end();
            if let Some((place, change)) = target {
                let (SideChange::CutOffWith(side) | SideChange::Join(side)) = &change;
                // The others were on that side before, so the past has it in the same place.
                dropped.set_value(Some((side.first().copied().unwrap_or(id), place)));
                action.run(controls.change_side(id, change));
            }
        };
        let escape = window_event_listener(leptos::ev::keydown, move |event| {
            if event.key() == "Escape" {
                drag.end();
            }
        });
        on_cleanup(move || escape.remove());
        let grab = move |event: PointerEvent| {
            if !shown.viewing.get_untracked() {
                // It fails only if the pointer is gone.
                _ = event_target::<Element>(&event).set_pointer_capture(event.pointer_id());
                drag.press(&event);
            }
        };
        let is_open = move || navigation.inspected_node() == Some(id);
        let switches = move || navigation.inspected_node().is_some_and(|open| open != id);
        let press = move |event: MouseEvent, looks_inside: bool| {
            if event.detail() > 0 && drag.has_moved() {
                return;
            }
            if looks_inside {
                navigation.look_inside(id);
            } else if !shown.viewing.get_untracked() {
                navigation.toggle_menu(Menu::Node(id));
            }
        };
        let words = move |looks_inside: bool| {
            let look = shown.status(|status| status.node(id).map(|node| shown.look(node)));
            let word = look.map_or("", |look| word(shown, id, look));
            let does = if looks_inside { "look inside" } else { "open its menu" };
            format!("Node {}, {word}: {does}", name(id))
        };
        let room_for_buttons = ring.read_value().card.buttons;
        let (is_tab_closed, is_wiped) = (Memo::new(move |_| shown.home(id).is_closed()), Memo::new(move |_| shown.is_wiped(id)));
        let (strip, below) = ring.with_value(|ring| (ring.card.strip, ring.height - body.bottom));
        view! {
            <div
                class:open=is_open
                data-node=id
                style:left=rem(body.left)
                style:top=rem(body.top)
                style:width=rem(body.right - body.left)
                style:height=rem(body.bottom - body.top)
                style=("--strip", rem(strip))
                style=("--below", rem(below))
                style=("--buttons", rem(room_for_buttons))
                on:pointerdown=grab
                on:pointermove=move |event| drag.follow(&event)
                on:pointerup=release
                on:pointercancel=move |_| drag.end()
            >
                <button
                    class="bare"
                    type="button"
                    aria-label=move || words(switches())
                    aria-haspopup=move || (!switches()).then_some("dialog")
                    aria-expanded=move || navigation.is_open(Menu::Node(id)).to_string()
                    hidden=move || shown.viewing.get() && !switches()
                    data-node=id
                    data-testid=Control::NodeCard(id).test_id()
                    class:dragged=move || drag.offset().is_some()
                    style:translate=move || drag.offset()
                    data-drop=move || target().map(|(_, change)| drop_label(&change))
                    on:click=move |event| press(event, untrack(switches))
                ></button>
                {(strip > 0.0)
                    .then(|| {
                        view! {
                            <button
                                class="bare look"
                                type="button"
                                aria-label=move || words(!is_open())
                                aria-describedby=format!("map-data-{id}")
                                data-testid=Control::LookInside(id).test_id()
                                on:click=move |event| press(event, !untrack(is_open))
                            ></button>
                        }
                    })}
                {(room_for_buttons > 0.0).then(|| view! { <CardButtons controls id action is_tab_closed is_wiped /> })}
            </div>
        }
    });
    view! {
        <div class="node-buttons" class:past=move || shown.is_past()>
            {buttons.collect_view()}
        </div>
    }
}
