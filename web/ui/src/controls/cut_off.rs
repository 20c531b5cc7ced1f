//! Cuts single nodes off from all others, and reconnects them.

use leptos::prelude::*;

use super::Controls;
use super::selected::Actions;
use model::{ApiError, LinkFault};
use view_model::map::sides::{self, to_reconnect};
use view_model::text::node_names::nodes;

/// One button per node that cuts it off from all others, or reconnects it.
#[component]
pub fn CutOff(controls: Controls, actions: Actions) -> impl IntoView {
    view! {
        <div class="cut-off" role="group" aria-label="Cut off nodes">
            <span class="label">"Cut off node"</span>
            <For each=move || controls.live.members.get() key=|id| *id let:id>
                <CutOffButton controls id actions />
            </For>
        </div>
    }
}

/// With `words`, the button says what it does. Otherwise it shows the node's number.
#[component]
pub fn CutOffButton(
    controls: Controls,
    id: u64,
    actions: Actions,

    #[prop(optional)] words: bool,
) -> impl IntoView {
    let apart = Memo::new(move |_| {
        sides::cut_off(&controls.live.members.get(), &controls.live.faults.read())
    });
    let cut = Memo::new(move |_| apart.with(|a| a.contains(&id)));
    let label = move || {
        if cut.get() {
            format!("Reconnect node {id}")
        } else {
            format!("Cut off node {id}")
        }
    };
    let short = move || match (words, cut.get()) {
        (false, _) => id.to_string(),
        (true, false) => "Cut off".to_owned(),
        (true, true) => "Reconnect".to_owned(),
    };
    let act = move |_| {
        let ids = controls.live.members.get_untracked();
        let apart = apart.get_untracked();
        if cut.get_untracked() {
            actions.run(reconnect(controls, id, ids, apart));
        } else {
            actions.run(cut_off(controls, id, ids));
        }
    };
    view! {
        <button class:toggle=!words type="button" data-testid=format!("cut-off-{id}") title=label
            aria-label=label on:click=act class:on=move || cut.get()>
            {short}
        </button>
    }
}

/// Other links keep their faults.
async fn cut_off(controls: Controls, id: u64, ids: Vec<u64>) -> Result<String, ApiError> {
    let others = ids.into_iter().filter(|other| *other != id);
    let directions = others.flat_map(|other| [(id, other), (other, id)]);
    controls
        .set_links(directions.collect(), LinkFault::CUT)
        .await?;
    Ok(format!("Node {id} is cut off."))
}

async fn reconnect(
    controls: Controls,
    id: u64,
    ids: Vec<u64>,
    apart: Vec<u64>,
) -> Result<String, ApiError> {
    let others = to_reconnect(id, &ids, &apart);
    let directions = others.iter().flat_map(|&other| [(id, other), (other, id)]);
    controls
        .set_links(directions.collect(), LinkFault::default())
        .await?;
    Ok(format!(
        "Node {id} is connected again, to {}.",
        nodes(&others)
    ))
}
