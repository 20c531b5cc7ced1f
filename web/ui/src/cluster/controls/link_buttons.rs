//! The buttons along the links of the map. A click opens the link's menu. With the keyboard, the
//! button cuts or restores the link.

use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::{HtmlElement, KeyboardEvent, MouseEvent};
use wasm_bindgen::JsCast;

use super::Controls;
use super::actions::Actions;
use super::link_list::Editor;
use crate::state::navigation::Navigation;
use crate::widgets::action::ActionStatus;
use crate::widgets::focus::focus;
use crate::widgets::input::has_modifier;
use crate::widgets::size::rem;
use model::{ApiError, LinkFault};
use view_model::map::ring::Link;
use view_model::navigation::control::Control;
use view_model::navigation::open::Menu;
use view_model::shortcuts::letter;
use view_model::summary::Help;

/// The buttons of all links. They are one stop of the Tab key, and the arrow keys move between
/// them, because nine nodes have 36 links.
#[component]
pub fn LinkButtons(controls: Controls, links: Vec<Link>, action: ActionStatus) -> impl IntoView {
    let navigation = Navigation::get();
    let current = RwSignal::new(0_usize);
    let bar = NodeRef::<html::Div>::new();
    let count = links.len();
    let pairs: Vec<(u64, u64)> = links.iter().map(Link::pair).collect();
    let go = move |event: KeyboardEvent| {
        if has_modifier(&event) {
            return;
        }
        let now = current.get_untracked();
        if letter(&event.key(), &event.code()) == Some('C') {
            if let Some((a, b)) = pairs.get(now) {
                event.prevent_default();
                navigation.open_menu(Menu::Link(*a, *b));
            }
            return;
        }
        let next = match event.key().as_str() {
            "ArrowRight" | "ArrowDown" => (now + 1) % count,
            "ArrowLeft" | "ArrowUp" => (now + count - 1) % count,
            "Home" => 0,
            "End" => count - 1,
            _ => return,
        };
        event.prevent_default();
        let child = bar
            .get_untracked()
            .and_then(|bar| bar.children().item(next as u32));
        focus(
            child
                .and_then(|c| c.dyn_into::<HtmlElement>().ok())
                .as_ref(),
        );
    };
    let buttons = links.into_iter().enumerate().map(|(i, link)| {
        view! { <LinkButton controls link action i current /> }
    });
    view! {
        <div
            class="link-buttons"
            role="toolbar"
            aria-label="Links; arrow keys move between them"
            node_ref=bar
            on:keydown=go
        >
            {buttons.collect_view()}
        </div>
    }
}

#[component]
fn LinkButton(
    controls: Controls,
    link: Link,
    action: ActionStatus,
    i: usize,
    current: RwSignal<usize>,
) -> impl IntoView {
    let navigation = Navigation::get();
    let ways = controls.ways(link.pair());
    let words = move || ways.get().words(link.pair());
    let middle = link.at(0.5);
    let turn = link.degrees();
    let act = move |event: MouseEvent| {
        current.set(i);
        // A click by keyboard or by a screen reader counts no presses of a mouse button.
        match event.detail() {
            0 => action.run(set(controls, link.pair(), !ways.get_untracked().is_cut())),
            _ => navigation.toggle_menu(Menu::Link(link.a, link.b)),
        }
    };
    view! {
        <button
            class="bare"
            type="button"
            title=format!("Link {}–{}", link.a, link.b)
            aria-label=words
            data-cut=move || ways.get().is_cut()
            style:left=rem(middle.x)
            style:top=rem(middle.y)
            style:width=rem(link.length())
            style=("--turn", format!("{turn:.1}deg"))
            data-testid=Control::Link(link.a, link.b).test_id()
            tabindex=move || if current.get() == i { "0" } else { "-1" }
            on:focus=move |_| current.set(i)
            on:click=act
        ></button>
    }
}

/// A link's menu: a button that does the same, and the link's form.
#[component]
pub fn LinkMenu(controls: Controls, pair: (u64, u64), actions: Actions) -> impl IntoView {
    let ways = controls.ways(pair);
    let is_cut = move || ways.get().is_cut();
    let act = move |_| {
        let cut = !ways.get_untracked().is_cut();
        actions.run(set(controls, pair, cut));
    };
    view! {
        <button class="primary" type="button" data-testid="cut-link" on:click=act>
            {move || if is_cut() { "Restore link" } else { "Cut both ways" }}
        </button>
        <Editor controls pair ways menu=actions />
    }
}

/// Cuts or restores both directions of a link.
async fn set(controls: Controls, (a, b): (u64, u64), cut: bool) -> Result<String, ApiError> {
    let fault = if cut {
        LinkFault::CUT
    } else {
        LinkFault::default()
    };
    controls.set_links(vec![(a, b), (b, a)], fault).await?;
    let how = if cut { "is cut" } else { "works again" };
    Ok(format!("The link {a}–{b} {how}."))
}

#[component]
pub fn Heal(controls: Controls, action: ActionStatus) -> impl IntoView {
    let faulty = Memo::new(move |_| controls.live.faults.with(|f| !f.is_empty()));
    view! {
        <button
            type="button"
            class="heal"
            data-testid="heal"
            title="Makes all links work again"
            hidden=move || !faulty.get() || action.is_refused()
            on:click=move |_| controls.help(action, Help::Heal)
        >
            "Heal"
        </button>
    }
}
