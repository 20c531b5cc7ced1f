//! What the reader can do with a node after taking over.

use leptos::prelude::*;

use super::reader::Reader;
use crate::widgets::focus::focus_control;
use crate::widgets::size::rem;
use model::lessons::story::scene::Choice;
use model::word;
use view_model::map::ring::Ring;
use view_model::navigation::control::Control;

pub fn close(reader: Reader) {
    if let Some(id) = reader.menu.get_untracked() {
        focus_control(Control::StoryNode(id));
        reader.menu.set(None);
    }
}

/// A button over a node's card. Its menu opens towards the middle of the picture.
#[component]
pub fn NodeMenu(reader: Reader, id: u64, ring: StoredValue<Ring>) -> impl IntoView {
    let (body, width, height) = ring.with_value(|ring| (ring.body(id), ring.width, ring.height));
    view! {
        <div
            class="story-node"
            class:lower={body.middle().y > height / 2.0}
            style=("--across", format!("{:.0}%", 100.0 * body.left / (width - body.right + body.left)))
            style:left=rem(body.left)
            style:top=rem(body.top)
            style:width=rem(body.right - body.left)
            style:height=rem(body.bottom - body.top)
        >
            <Choices reader id />
        </div>
    }
}

#[component]
pub fn Choices(reader: Reader, id: u64) -> impl IntoView {
    let is_open = move || reader.menu.get() == Some(id);
    let button = move |Choice { label, name, .. }| {
        let hook = format!("story-{name}");
        let choose = move |_| {
            close(reader);
            reader.choose(name.clone());
        };
        view! {
            <button type="button" data-testid=hook on:click=choose>
                {label}
            </button>
        }
    };
    let choices = move || {
        reader
            .scene
            .get()
            .choices
            .into_iter()
            .filter(|choice| choice.node == id)
            .map(button)
            .collect_view()
    };
    let toggle = move |event: leptos::ev::MouseEvent| {
        event.stop_propagation();
        // The choices are those of the scene's end.
        reader.show(
            reader
                .scene
                .with(|scene| scene.frames.len().saturating_sub(1)),
        );
        reader.menu.set((!is_open()).then_some(id));
    };
    let label = move || word!("node {id}", id = id);
    view! {
        <button
            class="bare"
            type="button"
            aria-label=label
            aria-expanded=move || is_open().to_string()
            data-testid=Control::StoryNode(id).test_id()
            on:click=toggle
        ></button>
        <Show when=is_open>
            <div class="card raised" role="group" aria-label=label>
                {choices}
            </div>
        </Show>
    }
}
