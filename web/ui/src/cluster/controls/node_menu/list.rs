//! Draws the groups and items of a node's menu.

use leptos::ev::SubmitEvent;
use leptos::prelude::*;

use super::OpenMenu;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::visible_text;
use view_model::nodes::menu::submenu::Submenu;
use view_model::nodes::menu::{Action, Group, Item};
use view_model::nodes::verb::Verb;
use view_model::settings::disk_delay_ms;

#[component]
pub(super) fn ItemGroup(menu: OpenMenu, group: Group) -> impl IntoView {
    let items = Memo::new(move |_| menu.facts.read().items(group));
    let row = move |item: Item| match item.action.clone() {
        Action::Verb(Verb::SlowDisk { delay_ms }) => {
            view! { <SlowDisk menu item delay_ms /> }.into_any()
        }
        Action::OpenLesson(url) => view! { <LessonItem item url /> }.into_any(),
        _ => view! { <ItemButton menu item /> }.into_any(),
    };
    view! {
        <div
            role="group"
            aria-label=group.heading()
            hidden=move || items.read().is_empty()
        >
            <h3 aria-hidden="true">{group.heading()}</h3>
            <For
                each=move || items.get()
                key=Item::clone
                children=row
            />
        </div>
    }
}

#[component]
fn ItemButton(menu: OpenMenu, item: Item) -> impl IntoView {
    let Item {
        action,
        test_id,
        label,
        explanation,
        is_permanent,
    } = item;
    let submenu = match action {
        Action::Open(submenu) => Some(submenu),
        _ => None,
    };
    // The form that cuts off several nodes has this action too, and takes its test id while it is shown.
    let is_cut_off = action == Action::CutOff;
    let test_id = move || {
        let is_taken = is_cut_off && menu.submenu.get() == Some(Submenu::Partition);
        (!is_taken).then(|| test_id.clone())
    };
    let is_write = action == Action::SendWrite;
    let label = move || match is_write
        .then(|| menu.node.controls.typed_write.get())
        .flatten()
    {
        Some(write) => view! {
            "Send "
            <code translate="no">{visible_text::data(&write)}</code>
            " to it"
        }
        .into_any(),
        None => label.clone().into_any(),
    };
    view! {
        <button
            class="menu-item"
            class:permanent=is_permanent
            type="button"
            data-testid=test_id
            aria-controls=submenu.map(Submenu::hook)
            on:click=move |_| menu.press(action.clone())
        >
            <span>{label}</span>
            {(!explanation.is_empty()).then(|| view! { <small>{explanation}</small> })}
        </button>
    }
}

/// Opens a new tab, because leaving this one would end the nodes that it hosts.
#[component]
fn LessonItem(item: Item, url: String) -> impl IntoView {
    view! {
        <a
            class="menu-item"
            href=url
            target="_blank"
            rel="noopener"
            data-testid=item.test_id
        >
            <span>{item.label}</span>
            <small>{item.explanation}</small>
        </a>
    }
}

/// The item that slows the disk down, with a field for the delay.
#[component]
fn SlowDisk(menu: OpenMenu, item: Item, delay_ms: u64) -> impl IntoView {
    let typed = RwSignal::new(delay_ms.to_string());
    let action = ActionStatus::keeping();
    let submit = move |event: SubmitEvent| {
        event.prevent_default();
        match disk_delay_ms(&typed.get_untracked()) {
            Ok(delay_ms) => menu.run(Verb::SlowDisk { delay_ms }),
            Err(wanted) => action.refuse(wanted),
        }
    };
    view! {
        <form class="with-field" on:submit=submit>
            <button
                class="menu-item"
                type="submit"
                data-testid=item.test_id
            >
                <span>{item.label}</span>
                <small>{item.explanation}</small>
            </button>
            <input
                data-testid=format!("disk-delay-{}", menu.node.id)
                aria-label="Delay of each disk write, in ms"
                inputmode="numeric"
                autocomplete="off"
                bind:value=typed
            />
            "ms"
        </form>
        <ActionMessage action hook="disk-delay-told" />
    }
}
