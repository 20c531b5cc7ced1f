//! What can be done with a node, a link or a message. It is beside the map, so that it covers nothing there.

use leptos::html;
use leptos::prelude::*;

use super::label::tab;
use crate::controls::Controls;
use crate::controls::cut_off::CutOffButton;
use crate::controls::link_buttons::LinkMenu;
use crate::controls::selected::{Actions, Selected, Selection};
use crate::controls::simulation::EventActions;
use crate::controls::verb_button::MenuVerbs;
use crate::nodes::role::NodeRole;
use crate::parts::action::{ActionMessage, ActionStatus};
use crate::parts::focus::{focus, focus_first};
use crate::parts::input::on_escape;
use crate::parts::reveal::go_to;
use crate::shown::Shown;
use model::simulated::Coming;
use view_model::nodes::look::Look;
use view_model::text::node_names::name;

/// The menu that is open, if any. It closes when an action has succeeded, and `below` says what was done.
#[component]
pub fn Menu(
    shown: Shown,
    controls: Controls,
    selected: Selected,
    below: ActionStatus,
) -> impl IntoView {
    let is_member = move |id: u64| shown.members.with(|all| all.contains(&id));
    move || {
        let it = selected.get().filter(|_| !shown.viewing.get())?;
        let is_there = match it {
            Selection::Node(id) => is_member(id),
            Selection::Link(a, b) => is_member(a) && is_member(b),
            Selection::Message(_) | Selection::Split => true,
        };
        if !is_there {
            return None;
        }
        let actions = Actions {
            selected,
            inside: ActionStatus::keeping(),
            below,
        };
        let (title, inside) = match it {
            Selection::Node(id) => {
                let inside = view! { <NodeMenu shown controls id actions /> }.into_any();
                (format!("Node {}", name(id)), inside)
            }
            Selection::Link(a, b) => {
                let inside = view! { <LinkMenu controls pair=(a, b) actions /> };
                (format!("Link {a}–{b}"), inside.into_any())
            }
            Selection::Message(id) => {
                let event = untrack(|| coming(shown, id))?;
                let (_, flight) = event.flight?;
                let title = format!("From node {} to node {}", flight.from, flight.to);
                let inside = view! { <MessageMenu shown controls event selected /> }.into_any();
                (title, inside)
            }
            Selection::Split => return None,
        };
        Some(view! { <Popover title selected>{inside}</Popover> })
    }
}

#[component]
fn Popover(title: String, selected: Selected, children: Children) -> impl IntoView {
    let label = title.clone();
    let close = NodeRef::<html::Button>::new();
    // A link's form begins with a choice, which changes nothing by itself. A node's menu begins with actions.
    Effect::new(move |_| {
        let close = close.get();
        if !focus_first(".menu select") {
            focus(close.as_ref());
        }
    });
    let escape = on_escape(move || selected.close());
    view! {
        <div class="menu over-map" role="dialog" aria-label=label data-testid="map-menu" on:keydown=escape>
            <div class="head">
                <h2>{title}</h2>
                <button type="button" aria-label="Close" data-testid="map-menu-close" node_ref=close
                    on:click=move |_| selected.close()>"×"</button>
            </div>
            {children()}
        </div>
    }
}

fn coming(shown: Shown, id: u64) -> Option<Coming> {
    shown.simulation(|moment| {
        let mut coming = moment.events.coming.iter();
        coming.find(|it| it.id == id).cloned()
    })
}

/// A message of a simulated cluster. The menu closes when it has arrived.
#[component]
fn MessageMenu(
    shown: Shown,
    controls: Controls,
    event: Coming,
    selected: Selected,
) -> impl IntoView {
    let id = event.id;
    let is_there = Memo::new(move |_| coming(shown, id).is_some());
    Effect::new(move |_| {
        if !is_there.get() {
            selected.close();
        }
    });
    let then = Callback::new(move |()| selected.close());
    view! {
        <p>{event.what}</p>
        <p class="hint">{event.exactly}</p>
        <EventActions controls id is_message=true then />
    }
}

#[component]
fn NodeMenu(shown: Shown, controls: Controls, id: u64, actions: Actions) -> impl IntoView {
    let node = shown.node(id, Memo::new(|_| true));
    let look = Memo::new(move |_| node.with(Look::from_node));
    let about = move || {
        node.with(|n| {
            let place = match tab(n, shown) {
                none if none.is_empty() => none,
                tab => format!("It runs in {tab}. "),
            };
            match n.last_index {
                0 => format!("{place}Its log is empty."),
                last => format!(
                    "{place}Its log ends at entry {last}. Entries up to {} are committed.",
                    n.commit
                ),
            }
        })
    };
    let show_row = move |_| {
        actions.selected.leave();
        go_to(&format!("[data-testid=more-{id}]"));
    };
    view! {
        <NodeRole shown id look />
        <p class="hint">{about}</p>
        <div class="acts">
            <MenuVerbs node=controls.node(id) actions />
            <CutOffButton controls id actions words=true />
            <button type="button" data-testid=format!("details-{id}") on:click=show_row>
                "In the table"
            </button>
        </div>
        <ActionMessage action=actions.inside />
    }
}
