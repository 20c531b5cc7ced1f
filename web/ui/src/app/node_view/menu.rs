//! The node's menu, and the button that opens it.

use leptos::prelude::*;
use leptos::web_sys::{Element, FocusEvent};
use wasm_bindgen::JsCast;

use crate::cluster::controls::NodeControls;
use crate::cluster::controls::actions::Actions;
use crate::cluster::controls::node_menu::NodeActions;
use crate::state::navigation::Navigation;
use crate::widgets::action::ActionStatus;
use view_model::navigation::control::Control;
use view_model::navigation::open::Menu;

#[component]
pub fn NodeMenu(node: NodeControls, below: ActionStatus) -> impl IntoView {
    let navigation = Navigation::get();
    let (id, menu) = (node.id, Menu::NodeView(node.id));
    // The menu fills the window, so it would hide any other control that gets the focus.
    let close_if_left = move |event: FocusEvent| {
        let next = event
            .related_target()
            .and_then(|next| next.dyn_into::<Element>().ok());
        if next.is_some_and(|next| matches!(next.closest(".menu"), Ok(None))) {
            navigation.leave_menu();
        }
    };
    view! {
        <button
            class="opens-form"
            type="button"
            data-testid=Control::MoreActions(id).test_id()
            aria-label="More actions"
            aria-haspopup="dialog"
            aria-expanded=move || navigation.is_open(menu).to_string()
            on:click=move |_| navigation.toggle_menu(menu)
        >
            "⋯"
        </button>
        <Show when=move || navigation.is_open(menu)>
            <div
                class="menu over-map node-menu"
                role="dialog"
                aria-label=format!("Node {id}")
                on:focusout=close_if_left
            >
                <NodeActions node actions=Actions::new(below) />
            </div>
        </Show>
    }
}
