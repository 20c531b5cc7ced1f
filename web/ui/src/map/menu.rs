//! What can be done with a node, a link or a message. It is beside the map, so that it covers nothing there.

use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::KeyboardEvent;

use super::cut_off::{CutOffButton, apart};
use super::label::tab;
use super::link_list::Editor;
use super::links::{CutButton, Ways};
use super::selected::{Actions, Selected, Selection};
use crate::feed::Feed;
use crate::nodes::role::NodeRole;
use crate::parts::action::{ActionMessage, ActionStatus};
use crate::parts::event_actions::EventActions;
use crate::parts::focus::{focus, focus_first};
use crate::parts::reveal::go_to;
use crate::parts::verb::run;
use crate::parts::verb_button::common_verbs;
use model::simulated::Coming;
use view_model::nodes::allowed_verbs::AllowedVerbs;
use view_model::nodes::look::Look;
use view_model::nodes::verb::Verb;
use view_model::text::node_names::name;

/// The menu that is open, if any. It closes when an action has succeeded, and `below` says what was done.
#[component]
pub fn Menu(feed: Feed, selected: Selected, below: ActionStatus) -> impl IntoView {
    let is_member = move |id: u64| feed.shown_members.with(|all| all.contains(&id));
    move || {
        let it = selected.get().filter(|_| !feed.viewing.get())?;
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
                let inside = view! { <NodeMenu feed id actions /> }.into_any();
                (format!("Node {}", name(id)), inside)
            }
            Selection::Link(a, b) => {
                let pair = (a, b);
                let ways = Ways::memo(feed, pair);
                let inside = view! {
                    <CutButton feed pair ways actions />
                    <Editor feed pair ways menu=actions />
                };
                (format!("Link {a}–{b}"), inside.into_any())
            }
            Selection::Message(id) => {
                let event = coming(feed, id)?;
                let (_, flight) = event.flight?;
                let title = format!("From node {} to node {}", flight.from, flight.to);
                let inside = view! { <MessageMenu feed event selected /> }.into_any();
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
    let escape = move |event: KeyboardEvent| {
        if event.key() == "Escape" && !event.default_prevented() {
            event.prevent_default();
            selected.close();
        }
    };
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

fn coming(feed: Feed, id: u64) -> Option<Coming> {
    feed.virtual_time.with_untracked(|t| {
        let mut coming = t.iter().flat_map(|t| &t.events.coming);
        coming.find(|it| it.id == id).cloned()
    })
}

/// A message of a simulated cluster. The menu closes when it has arrived.
#[component]
fn MessageMenu(feed: Feed, event: Coming, selected: Selected) -> impl IntoView {
    let id = event.id;
    let is_there = Memo::new(move |_| {
        feed.virtual_time.with(|t| {
            let mut coming = t.iter().flat_map(|t| &t.events.coming);
            coming.any(|it| it.id == id)
        })
    });
    Effect::new(move |_| {
        if !is_there.get() {
            selected.close();
        }
    });
    let then = Callback::new(move |()| selected.close());
    view! {
        <p>{event.what}</p>
        <p class="hint">{event.exactly}</p>
        <EventActions feed id is_message=true then />
    }
}

#[component]
fn NodeMenu(feed: Feed, id: u64, actions: Actions) -> impl IntoView {
    let node = feed.node(id, Memo::new(|_| true));
    let look = Memo::new(move |_| node.with(Look::from_node));
    let allowed = Memo::new(move |_| feed.status.with(|s| AllowedVerbs::new(s, id)));
    let apart = apart(feed);
    let verbs = common_verbs(allowed).map(|verb| view! { <VerbItem feed allowed verb actions /> });
    let about = move || {
        node.with(|n| {
            let place = match tab(n, feed) {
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
        <NodeRole feed id look />
        <p class="hint">{about}</p>
        <div class="acts">
            {verbs.into_iter().collect_view()}
            <CutOffButton feed id actions apart words=true />
            <button type="button" data-testid=format!("details-{id}") on:click=show_row>
                "In the table"
            </button>
        </div>
        <ActionMessage action=actions.inside />
    }
}

/// A button for a verb that can be undone, so it doesn't ask first. If the verb doesn't apply, it says why.
#[component]
fn VerbItem(
    feed: Feed,
    allowed: Memo<AllowedVerbs>,
    verb: Signal<Verb>,
    actions: Actions,
) -> impl IntoView {
    let id = allowed.with_untracked(|s| s.id);
    let obstacle = Memo::new(move |_| allowed.with(|s| s.obstacle(verb.get())));
    let act = move |_| {
        if let Some(why) = obstacle.get_untracked() {
            return actions.inside.say(format!("Node {id} {why}."));
        }
        let (verb, cluster) = (verb.get_untracked(), feed.cluster());
        actions.take(async move {
            let said = run(verb, cluster, id).await?;
            Ok(done(verb, id).unwrap_or(said))
        });
    };
    view! {
        <button type="button" on:click=act
            data-testid=move || format!("{}-{id}", verb.get().hook())
            title=move || verb.get().meaning()
            aria-disabled=move || obstacle.get().map(|_| "true")>
            {move || verb.get().label()}
        </button>
    }
}

/// What a verb did, as a whole sentence: outside of the menu, nothing else names the node.
fn done(verb: Verb, id: u64) -> Option<String> {
    let did = match verb {
        Verb::Crash => "has crashed",
        Verb::Stop => "has stopped",
        Verb::Start => "has started",
        Verb::Pause => "is paused",
        Verb::Resume => "continues",
        _ => return None,
    };
    Some(format!("Node {id} {did}."))
}
