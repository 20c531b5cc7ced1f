//! What can be done with a node, a link or a message. It opens below the logs, so that it covers no node and no log.

use leptos::html;
use leptos::prelude::*;

use crate::controls::Controls;
use crate::controls::cut_off::CutOffButton;
use crate::controls::link_buttons::LinkMenu;
use crate::controls::partition::Choice;
use crate::controls::selected::{Actions, Selected, Selection};
use crate::controls::simulation::{EventActions, ExpireTimer};
use crate::controls::verb_button::MenuVerbs;
use crate::parts::action::{ActionMessage, ActionStatus};
use crate::parts::focus::{focus, focus_first};
use crate::parts::input::on_escape;
use crate::parts::reveal::open_tool;
use crate::shown::Shown;
use model::simulated::Coming;
use view_model::text::bidi::isolated;
use view_model::text::node_names::name;

/// The menu that is open, if any. It closes when an action has succeeded, and `below` says what was done.
#[component]
pub fn Menu(
    shown: Shown,
    controls: Controls,
    selected: Selected,
    choice: Choice,
    below: ActionStatus,
) -> impl IntoView {
    let is_member = move |id: u64| shown.members.with(|all| all.contains(&id));
    move || {
        let it = selected.get().filter(|_| !shown.viewing.get())?;
        let is_there = match it {
            Selection::Node(id) => is_member(id),
            Selection::Link(a, b) => is_member(a) && is_member(b),
            Selection::Event(_) | Selection::Split => true,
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
                let inside = view! { <NodeMenu shown controls id actions choice /> }.into_any();
                (format!("Node {}", name(id)), inside)
            }
            Selection::Link(a, b) => {
                let inside = view! { <LinkMenu controls pair=(a, b) actions /> };
                (format!("Link {a}–{b}"), inside.into_any())
            }
            Selection::Event(id) => {
                let event = untrack(|| coming(shown, id))?;
                let title = if event.is_message {
                    "A coming message"
                } else {
                    "A coming event"
                };
                (
                    title.to_owned(),
                    view! { <EventMenu shown controls event selected /> }.into_any(),
                )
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
    shown.coming.read().iter().find(|it| it.id == id).cloned()
}

/// A coming event of a simulated cluster. The menu closes when it has happened.
#[component]
fn EventMenu(shown: Shown, controls: Controls, event: Coming, selected: Selected) -> impl IntoView {
    let id = event.id;
    let is_there = Memo::new(move |_| coming(shown, id).is_some());
    Effect::new(move |_| {
        if !is_there.get() {
            selected.close();
        }
    });
    let then = Callback::new(move |()| selected.close());
    view! {
        <p>{isolated(&event.what)}</p>
        <p class="hint">{isolated(&event.exactly)}</p>
        <EventActions controls id is_message=event.is_message then />
    }
}

#[component]
fn NodeMenu(
    shown: Shown,
    controls: Controls,
    id: u64,
    actions: Actions,
    choice: Choice,
) -> impl IntoView {
    let show_row = move |_| {
        actions.selected.leave();
        open_tool(format!("[data-testid=more-{id}]"));
    };
    view! {
        <div class="verbs">
            <MenuVerbs node=controls.node(id) actions has_tabs=shown.capabilities.disks />
            {shown.capabilities.time.then(|| view! { <ExpireTimer controls id then=move || actions.selected.close() /> })}
        </div>
        <div class="acts">
            <CutOffButton controls id actions words=true />
            <button type="button" data-testid="menu-partition" on:click=move |_| choice.toggle()>"Split network"</button>
            <button type="button" data-testid=format!("details-{id}") title="Its figures, its disk and its membership" on:click=show_row>
                "More"
            </button>
        </div>
        <ActionMessage action=actions.inside />
    }
}
