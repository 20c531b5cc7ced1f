//! Cuts nodes off, or moves one to another side of a partition.

use leptos::prelude::*;

use super::Controls;
use super::actions::Actions;
use model::ApiError;
use view_model::map::sides::{links_to_cut_off, links_to_join, sides};
use view_model::text::node_names::nodes;

/// Of fewer nodes, cutting two off is the same as cutting off the third.
pub const GROUPS_FROM: usize = 4;

/// What happens to a node.
#[derive(Clone)]
pub enum SideChange {
    /// It leaves together with these, in one step, so that no election comes between.
    CutOffWith(Vec<u64>),
    /// It is connected with these only.
    Join(Vec<u64>),
}

impl Controls {
    pub async fn change_side(self, id: u64, change: SideChange) -> Result<String, ApiError> {
        let members = self.live.members.get_untracked();
        let (links, done) = match change {
            SideChange::CutOffWith(mut group) => {
                group.insert(group.partition_point(|other| *other < id), id);
                (
                    links_to_cut_off(&group, &members),
                    format!("Cut off {}.", nodes(&group)),
                )
            }
            SideChange::Join(side) => (
                links_to_join(id, &side, &members),
                format!("Node {id} is connected to {}.", nodes(&side)),
            ),
        };
        self.client.cluster().control()?.links.set(links).await?;
        Ok(done)
    }
}

/// *Cut off* with a choice of nodes to take along, and a button for each other side.
#[component]
pub fn SideButtons(controls: Controls, id: u64, actions: Actions) -> impl IntoView {
    let all = Memo::new(move |_| sides(&controls.live.members.get(), &controls.live.faults.read()));
    let button = move |mut side: Vec<u64>| {
        let is_own = side.contains(&id);
        let has_choice = is_own && side.len() >= GROUPS_FROM;
        side.retain(|other| *other != id);
        let (label, hook) = if is_own {
            ("Cut off".to_owned(), format!("cut-off-{id}"))
        } else {
            (
                format!("Join {}", nodes(&side)),
                format!("join-{}", side[0]),
            )
        };
        let others = Vec::from_iter(side.iter().map(|other| (*other, RwSignal::new(false))));
        let boxes = others.clone().into_iter().map(|(other, is_chosen)| {
            view! {
                <label class="check">
                    <input type="checkbox" data-testid=format!("with-{other}") bind:checked=is_chosen />
                    {format!("node {other}")}
                </label>
            }
        });
        let press = move |_| {
            let chosen = others
                .iter()
                .filter(|(_, is_chosen)| is_chosen.get_untracked());
            let chosen = Vec::from_iter(chosen.map(|(other, _)| *other));
            if !is_own {
                actions.run(controls.change_side(id, SideChange::Join(side.clone())));
            } else if chosen == side {
                actions.inside.refuse("Leave a node on the other side.");
            } else {
                actions.run(controls.change_side(id, SideChange::CutOffWith(chosen)));
            }
        };
        let button = view! {
            <button type="button" data-testid=hook on:click=press>
                {label}
            </button>
        };
        if has_choice {
            view! {
                <div class="together" role="group" aria-label="Cut off">
                    {button}
                    "alone, or together with:"
                    {boxes.collect_view()}
                </div>
            }
            .into_any()
        } else {
            button.into_any()
        }
    };
    move || {
        all.get()
            .into_iter()
            .filter(|side| *side != [id])
            .map(button)
            .collect_view()
    }
}
