//! The node's menu, and the button that opens it.

use leptos::html;
use leptos::prelude::*;

use crate::controls::NodeControls;
use crate::controls::node_menu::NodeActions;
use crate::controls::selected::{Actions, Selected, Selection};
use crate::parts::action::ActionStatus;
use crate::parts::focus::focus;
use crate::parts::input::guard_double_clicks;

#[component]
pub fn Menu(node: NodeControls, selected: Selected, below: ActionStatus) -> impl IntoView {
    let (id, menu) = (node.id, Selection::Row(node.id));
    let close = NodeRef::<html::Button>::new();
    Effect::new(move |_| focus(close.get().as_ref()));
    view! {
        <button class="opens-form" type="button" data-testid=format!("more-{id}") aria-label="More actions" aria-haspopup="dialog"
            aria-expanded=move || selected.is(menu).to_string() on:click=move |_| selected.toggle(menu)>"⋯"</button>
        <Show when=move || selected.is(menu)>
            <div class="card raised menu over-map" role="dialog" aria-label=format!("Node {id}") on:click:capture=guard_double_clicks()>
                <div class="head">
                    <h2>{format!("Node {id}")}</h2>
                    <button class="quiet close" type="button" aria-label="Close" node_ref=close on:click=move |_| selected.close()>"×"</button>
                </div>
                <NodeActions node actions=Actions { selected, inside: ActionStatus::keeping(), below } />
            </div>
        </Show>
    }
}
