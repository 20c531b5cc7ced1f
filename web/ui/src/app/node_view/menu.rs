//! The node's menu, and the button that opens it.

use leptos::html;
use leptos::prelude::*;

use crate::cluster::controls::NodeControls;
use crate::cluster::controls::actions::Actions;
use crate::cluster::controls::node_menu::NodeActions;
use crate::state::navigation::Navigation;
use crate::widgets::action::ActionStatus;
use crate::widgets::focus::focus;
use crate::widgets::input::guard_double_clicks;
use view_model::navigation::control::Control;
use view_model::navigation::open::Menu;

#[component]
pub fn NodeMenu(node: NodeControls, below: ActionStatus) -> impl IntoView {
    let navigation = Navigation::get();
    let (id, menu) = (node.id, Menu::NodeView(node.id));
    let close = NodeRef::<html::Button>::new();
    Effect::new(move |_| focus(close.get().as_ref()));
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
                class="card raised menu over-map"
                role="dialog"
                aria-label=format!("Node {id}")
                on:click:capture=guard_double_clicks()
            >
                <div class="head">
                    <h2>{format!("Node {id}")}</h2>
                    <button
                        class="quiet close"
                        type="button"
                        aria-label="Close"
                        node_ref=close
                        on:click=move |_| navigation.close_menu()
                    >
                        "×"
                    </button>
                </div>
                <NodeActions node actions=Actions::new(below) />
            </div>
        </Show>
    }
}
