//! A partition that a person chooses: first the side of each node, in a form or on the map, then
//! the cut.

use leptos::ev;
use leptos::prelude::*;
use leptos::web_sys::{Element, PointerEvent, SubmitEvent};
use wasm_bindgen::JsCast;

use super::Controls;
use super::cut_off::CutOff;
use super::selected::{Actions, Selected, Selection};
use crate::live::Live;
use crate::parts::action::ActionStatus;
use crate::parts::input::on_escape;
use view_model::map::sides::{self, Side, Sides, in_words};
use view_model::nodes::look::Look;

/// With fewer nodes, there is no third side.
const THREE: usize = 3;

/// The sides being chosen. The form and the map show and change the same ones.
#[derive(Clone, Copy)]
pub struct Choice {
    live: Live,
    /// Whether a saved run is shown.
    viewing: Memo<bool>,
    selected: Selected,
    sides: RwSignal<Sides>,
    /// The side of the node where a drag on the map began. Other nodes that the pointer reaches
    /// move to that side.
    dragged: StoredValue<Option<Side>>,
}

impl Choice {
    pub fn new(controls: Controls, viewing: Memo<bool>, selected: Selected) -> Self {
        let dragged = StoredValue::new(None);
        window_event_listener(ev::pointerup, move |_| dragged.set_value(None));
        window_event_listener(ev::pointercancel, move |_| dragged.set_value(None));
        Self {
            live: controls.live,
            viewing,
            selected,
            sides: RwSignal::new(Sides::new()),
            dragged,
        }
    }

    pub fn is_open(self) -> bool {
        self.selected.is(Selection::Split) && !self.viewing.get()
    }

    /// The side of a node. Nodes that were added after the choice began are on the second side.
    pub fn side(self, id: u64) -> Side {
        self.sides
            .with(|sides| sides.get(&id).copied().unwrap_or(Side::Second))
    }

    fn put(self, id: u64, side: Side) {
        self.sides.update(|sides| {
            sides.insert(id, side);
        });
    }

    /// Handles a click on a node of the map.
    pub fn turn(self, id: u64) {
        let other = match untrack(|| self.side(id)) {
            Side::First => Side::Second,
            Side::Second | Side::Third => Side::First,
        };
        self.put(id, other);
    }

    pub fn begin_drag(self, id: u64, event: &PointerEvent) {
        // A finger belongs to the element that it touched first. The other nodes must notice it,
        // too.
        let touched = event
            .target()
            .and_then(|target| target.dyn_into::<Element>().ok());
        let touched = touched.filter(|element| element.has_pointer_capture(event.pointer_id()));
        if let Some(Err(error)) =
            touched.map(|element| element.release_pointer_capture(event.pointer_id()))
        {
            leptos::logging::warn!("the finger can't be followed: {error:?}");
        }
        self.dragged.set_value(Some(untrack(|| self.side(id))));
    }

    /// Handles the pointer reaching a node. `pressed` says whether its button is down.
    pub fn drag_to(self, id: u64, pressed: bool) {
        match self.dragged.get_value() {
            Some(side) if pressed => self.put(id, side),
            _ => self.dragged.set_value(None),
        }
    }

    /// Opens the form with the current partition or, if there is none, with the leader in a
    /// minority.
    pub fn toggle(self) {
        if untrack(|| self.selected.is(Selection::Split)) {
            return self.selected.leave();
        }
        let members = self.live.members.get_untracked();
        let in_force = self
            .live
            .faults
            .with_untracked(|faults| sides::in_force(&members, faults));
        let chosen = in_force.unwrap_or_else(|| {
            self.live.status.with_untracked(|status| {
                sides::around(status.leader, &members, &sides::voters(&status.nodes))
            })
        });
        self.sides.set(chosen);
        self.selected.open(Selection::Split);
    }

    /// The sides of the current members.
    fn of_members(self) -> Sides {
        let members = self.live.members.get();
        members.into_iter().map(|id| (id, self.side(id))).collect()
    }
}

#[component]
pub fn PartitionButton(choice: Choice) -> impl IntoView {
    view! {
        <button class="quiet" type="button" data-testid="partition" hidden=choice.viewing
            aria-expanded=move || choice.is_open().to_string() aria-controls="partition"
            on:click=move |_| choice.toggle()>
            "Split network"
        </button>
    }
}

/// The form. It closes after a cut, because it covers other panels. The result is shown at `told`.
#[component]
pub fn PartitionForm(controls: Controls, choice: Choice, told: ActionStatus) -> impl IntoView {
    let actions = Actions {
        selected: choice.selected,
        inside: told,
        below: told,
    };
    let outlook = Memo::new(move |_| {
        let sides = choice.of_members();
        controls
            .live
            .status
            .with(|status| sides::outlook(&sides, &status.nodes))
    });
    let cut = move |event: SubmitEvent| {
        event.prevent_default();
        let groups = sides::groups(&untrack(|| choice.of_members()));
        if groups.len() < 2 {
            return told.refuse("All nodes are on one side. Put at least one on another.");
        }
        let cluster = controls.client.cluster();
        actions.run(async move {
            let groups: Vec<Vec<u64>> = groups.into_iter().map(|(_, ids)| ids).collect();
            let said = format!("Network split: {}.", in_words(&groups));
            cluster.control()?.links.partition(groups).await?;
            Ok(said)
        });
    };
    let escape = on_escape(move || choice.selected.close());
    // The focus may be anywhere, because people choose the sides on the map.
    window_event_listener(ev::keydown, move |event| {
        if untrack(|| choice.is_open()) {
            on_escape(|| choice.selected.close())(event);
        }
    });
    view! {
        <div id="partition" class="over-map" hidden=move || !choice.is_open() on:keydown=escape>
            <Show when=move || choice.is_open()>
                <CutOff controls actions />
                <form class="sides" aria-label="Partition" on:submit=cut>
                    <For each=move || controls.live.members.get() key=|id| *id let:id>
                        <SideOf controls id choice />
                    </For>
                    <p class="hint">
                        "On the map, press a node to change its side, or drag from one node to others."
                    </p>
                    <div class="foot">
                        <p data-testid="partition-outlook" aria-live="polite">{outlook}</p>
                        <button class="primary" type="submit" data-testid="partition-cut">
                            "Cut between the sides"
                        </button>
                    </div>
                </form>
            </Show>
        </div>
    }
}

#[component]
fn SideOf(controls: Controls, id: u64, choice: Choice) -> impl IntoView {
    let role = Memo::new(move |_| {
        controls.live.status.with(|status| {
            let node = status.nodes.iter().find(|node| node.id == id);
            node.map_or("", |node| {
                Look::from_node(node).or_crashed(Look::class, || controls.live.has_crashed(id))
            })
        })
    });
    let radios = Side::ALL.map(|side| {
        let too_few =
            move || side == Side::Third && controls.live.members.with(|ids| ids.len() < THREE);
        view! {
            <label class="check" hidden=too_few>
                <input type="radio" name=format!("side-of-{id}") value=side.number().to_string()
                    data-testid=format!("side-{id}-{}", side.number())
                    prop:checked=move || choice.side(id) == side
                    on:change=move |_| choice.put(id, side) />
                <span>{side.words()} <span aria-hidden="true">" "{side.glyph()}</span></span>
            </label>
        }
    });
    view! {
        <div class="side-of" role="radiogroup" aria-label=move || format!("Node {id}, {}", role.get())>
            <span class="which" aria-hidden="true">
                "Node "{id}" " <span class="label">{role}</span>
            </span>
            {radios.into_iter().collect_view()}
        </div>
    }
}
