//! The submenu that cuts a node off together with other nodes.

use leptos::prelude::*;

use super::OpenMenu;
use crate::cluster::controls::sides::SideChange;
use view_model::nodes::menu::submenu::Submenu;

#[component]
pub(super) fn PartitionForm(menu: OpenMenu) -> impl IntoView {
    let id = menu.node.id;
    let neighbours = Memo::new(move |_| menu.facts.read().neighbours());
    let ticked = RwSignal::new(Vec::<u64>::new());
    // A ticked node may have left this side since.
    let chosen = move || {
        let mut chosen = neighbours.get();
        chosen.retain(|other| ticked.read().contains(other));
        chosen
    };
    let words = Memo::new(move |_| menu.facts.read().cut_off_with(&chosen()));
    let checkbox = move |other: u64| {
        let toggle = move |event| {
            ticked.write().retain(|node| *node != other);
            if event_target_checked(&event) {
                ticked.write().push(other);
            }
        };
        view! {
            <label class="menu-item check">
                <input
                    type="checkbox"
                    data-testid=format!("with-{other}")
                    prop:checked=move || ticked.read().contains(&other)
                    on:change=toggle
                />
                {format!("Node {other}")}
            </label>
        }
    };
    let cut_off = move |_| {
        if words.read_untracked().is_some() {
            let change = SideChange::CutOffWith(untrack(chosen));
            menu.actions.run(menu.node.controls.change_side(id, change));
        }
    };
    let is_shown = move || menu.submenu.get() == Some(Submenu::Partition);
    let heading = format!("Choose the nodes on node {id}'s side");
    view! {
        <div role="group" aria-label=heading.clone()>
            <h3 aria-hidden="true">{heading.clone()}</h3>
            <For
                each=move || neighbours.get()
                key=|other| *other
                children=checkbox
            />
        </div>
        <div class="submit">
            <button
                class="primary"
                type="button"
                data-testid=move || is_shown().then(|| format!("cut-off-{id}"))
                aria-disabled=move || words.read().is_none().then_some("true")
                on:click=cut_off
            >
                {move || words.get().map_or("Cut off".to_owned(), |(label, _)| label)}
            </button>
            <small role="status">
                {move || words.get().map_or("Leave a node on the other side.".to_owned(), |(_, explanation)| explanation)}
            </small>
        </div>
    }
}
