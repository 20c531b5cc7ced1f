//! What can be done with a node, a link or a message. The menu of a node or a link opens beside it.

use leptos::html;
use leptos::prelude::*;

use super::fields::MessageFields;
use crate::cluster::controls::Controls;
use crate::cluster::controls::archive::ArchiveMenu;
use crate::cluster::controls::link_buttons::LinkMenu;
use crate::state::shown::marked::Marked;
use view_model::history::moment::PRESENT;
use view_model::paper::figure2;

use crate::cluster::controls::actions::Actions;
use crate::cluster::controls::node_menu::NodeActions;
use crate::cluster::controls::simulation::EventActions;
use crate::state::navigation::Navigation;
use crate::state::shown::Shown;
use crate::widgets::action::ActionStatus;
use crate::widgets::control::selector;
use crate::widgets::focus::{focus, focus_first};
use crate::widgets::input::on_escape;
use crate::widgets::size::{rem, scale};
use model::protocol::simulated::Coming;
use view_model::map::menu::room;
use view_model::map::ring::Area;
use view_model::navigation::control::Control;
use view_model::navigation::open::{Layer, Menu};
use view_model::text::bidi::isolated;
use view_model::text::node_names::name;

/// Makes the title and the content of the forms that lessons open over the map. The page provides it as a context.
#[derive(Clone, Copy)]
pub struct MapForms(pub Callback<Menu, (String, AnyView)>);

/// The menu that is open, if any. It closes when an action has succeeded, and `below` says what was done.
#[component]
pub fn MapMenu(
    shown: Shown,
    controls: Controls,
    marked: Marked,
    /// Notifies when the nodes may have moved.
    redrawn: Trigger,
    below: ActionStatus,
) -> impl IntoView {
    let navigation = Navigation::get();
    let forms = use_context::<MapForms>();
    let is_member = move |id: u64| shown.members.with(|all| all.contains(&id));
    // A menu that is built again loses its focus, its submenu and what was typed into it.
    let open = Memo::new(move |_| {
        let it = navigation
            .menu()
            .filter(|it| !shown.viewing.get() || matches!(it, Menu::Message(_)))?;
        let is_there = match it {
            Menu::Node(id) => is_member(id),
            Menu::Row(id) => shown.ids.read().contains(&id),
            Menu::Link(a, b) => is_member(a) && is_member(b),
            Menu::Archive => !shown.is_past(),
            _ => true,
        };
        is_there.then_some(it)
    });
    move || {
        let it = open.get()?;
        let actions = Actions::new(below);
        let (title, inside) = match it {
            Menu::Node(id) | Menu::Row(id) => {
                let status = shown.node(id, Memo::new(|_| true));
                let inside = view! { <NodeActions node=controls.node(id) actions status /> };
                (format!("Node {}", name(id)), inside.into_any())
            }
            Menu::Link(a, b) => {
                let inside = view! { <LinkMenu controls pair=(a, b) actions /> };
                (format!("Link {a}–{b}"), inside.into_any())
            }
            Menu::Event(id) => {
                let event = untrack(|| coming(shown, id))?;
                let title = event
                    .message
                    .as_ref()
                    .map_or("A coming event".to_owned(), |(_, message)| {
                        figure2::name(message)
                    });
                (
                    title,
                    view! { <EventMenu shown controls event marked /> }.into_any(),
                )
            }
            Menu::Message(at_ms) => {
                let message = shown.message_at(at_ms)?;
                let refused = Memo::new({
                    let message = message.clone();
                    move |_| shown.refusal_of(&message, at_ms)
                });
                (
                    figure2::name(&message),
                    view! { <MessageFields shown message refused is_coming=false /> }.into_any(),
                )
            }
            // These open in the bar, at the list, or in a node's view.
            Menu::Clusters | Menu::Help | Menu::Share | Menu::NodeView(_) => return None,
            Menu::Archive => (
                "Inside the archive".to_owned(),
                view! { <ArchiveMenu controls action=actions.inside /> }.into_any(),
            ),
            Menu::Logs | Menu::Question => forms?.0.run(it),
        };
        Some(view! {
            <Popover title it redrawn>
                {inside}
            </Popover>
        })
    }
}

/// How much of a link's middle stays in view.
const LINK_MIDDLE: f64 = 32.0;

/// Where a node or a link is on the screen, and the room for its menu.
fn measure(it: Menu) -> Option<(Area, Area)> {
    let scale = scale();
    let area = |selector: &str| {
        let found = document()
            .query_selector(selector)
            .ok()??
            .get_bounding_client_rect();
        Some(Area {
            left: found.left() / scale,
            top: found.top() / scale,
            right: found.right() / scale,
            bottom: found.bottom() / scale,
        })
    };
    let button = selector(&Layer::Menu(it).opener());
    let pressed = match it {
        Menu::Node(_) | Menu::Row(_) => area(&button)?,
        Menu::Link(..) => Area::around(area(&button)?.middle(), LINK_MIDDLE, LINK_MIDDLE),
        _ => return None,
    };
    let page = document().document_element()?;
    let screen =
        [page.client_width(), page.client_height()].map(|pixels| f64::from(pixels) / scale);
    Some((pressed, room(pressed, area(".map")?, screen.into())))
}

#[component]
fn Popover(title: String, it: Menu, redrawn: Trigger, children: Children) -> impl IntoView {
    let navigation = Navigation::get();
    let label = title.clone();
    let place = RwSignal::new(measure(it));
    // A link may disappear behind a wall. Its menu then stays where it is.
    let follow = move || {
        if let Some(measured) = measure(it) {
            place.try_set(Some(measured));
        }
    };
    Effect::new(move |_| {
        redrawn.track();
        request_animation_frame(follow);
    });
    for event in ["resize", "scroll"] {
        let listener = window_event_listener_untyped(event, move |_| follow());
        on_cleanup(move || listener.remove());
    }
    let length =
        move |of: fn((Area, Area)) -> f64| move || rem(place.get().map_or(0.0, of).round());
    let close = NodeRef::<html::Button>::new();
    // A node's menu has a header of its own, which changes with its submenus.
    let is_node_menu = matches!(it, Menu::Node(_) | Menu::Row(_));
    // A link's form begins with a choice, which changes nothing by itself.
    Effect::new(move |_| {
        let close = close.get();
        if !focus_first(".map .menu form select, .map .menu textarea") {
            focus(close.as_ref());
        }
    });
    let head = (!is_node_menu).then(|| {
        view! {
            <div class="head">
                <h2>{title}</h2>
                <button
                    class="quiet close"
                    type="button"
                    aria-label="Close"
                    data-testid=Control::CloseMenu.test_id()
                    node_ref=close
                    on:click=move |_| navigation.close_menu()
                >
                    "×"
                </button>
            </div>
        }
    });
    let escape = on_escape(move || navigation.close_menu());
    view! {
        <div
            class="card raised menu over-map"
            class:node-menu=is_node_menu
            class:beside=move || place.read().is_none()
            class:anchored=move || place.read().is_some()
            role="dialog"
            aria-label=label
            data-testid="map-menu"
            on:keydown=escape
            style=("--x", length(|(pressed, _)| pressed.left))
            style=("--y", length(|(pressed, _)| pressed.top))
            style=("--left", length(|(_, room)| room.left))
            style=("--top", length(|(_, room)| room.top))
            style=("--right", length(|(_, room)| room.right))
            style=("--bottom", length(|(_, room)| room.bottom))
        >
            {head}
            {children()}
        </div>
    }
}

fn coming(shown: Shown, id: u64) -> Option<Coming> {
    shown.coming.read().iter().find(|it| it.id == id).cloned()
}

/// A coming event of a simulated cluster. The menu closes when it has happened.
#[component]
fn EventMenu(shown: Shown, controls: Controls, event: Coming, marked: Marked) -> impl IntoView {
    let navigation = Navigation::get();
    let id = event.id;
    let is_there = Memo::new(move |_| coming(shown, id).is_some());
    Effect::new(move |_| {
        if !is_there.get() {
            navigation.close_menu();
        }
    });
    let expected = Memo::new(move |_| coming(shown, id)?.refused);
    Effect::new(move |_| {
        marked
            .expected
            .set(expected.get().map(|refused| (event.node, refused)))
    });
    on_cleanup(move || marked.expected.set(None));
    let fields = event.message.map(|(_, message)| {
        let answered = untrack(|| shown.refusal_of(&message, PRESENT));
        let refused = Memo::new(move |_| expected.get().or(answered));
        view! { <MessageFields shown message refused is_coming=true /> }
    });
    let then = Callback::new(move |()| navigation.close_menu());
    view! {
        <p>{isolated(&event.what)}</p>
        {fields}
        <EventActions controls id is_message=event.is_message then />
    }
}
