//! The keys that changed last, below the form. All keys are under *Inspect*.

use std::sync::Arc;

use leptos::html;
use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::{FocusEvent, Node};

use crate::state::shown::Shown;
use crate::state::shown::keys::KeySource;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::control::selector;
use crate::widgets::reveal::go_to_later;
use crate::widgets::signal::set_if_changed;
use crate::widgets::visible_text;
use model::label;
use tab::data::store::Pair as StoredPair;
use tabraft::kv::page::Row;
use view_model::history::readings::Pair;
use view_model::keys::edit::{Editable, Obstacle, editable, key_of, quoted_key};
use view_model::keys::places::{LISTED, Places};
use view_model::navigation::control::Control;
use view_model::text::bidi::isolated;
use view_model::text::invisible;

/// What a person wants of a listed key. The form does it.
#[derive(Clone, PartialEq)]
pub enum KeyPress {
    Edit(Editable),
    Delete(String),
    /// The form can't take this row, or not yet. The sentence says why.
    Refused(String),
}

/// What the list of keys tells the form above it.
#[derive(Clone, Copy, Default)]
pub struct KeyList {
    pub pressed: RwSignal<Option<KeyPress>>,
    /// Whether the pointer or the focus is in the list. No row may move then.
    pub is_in_use: RwSignal<bool>,
}

#[component]
pub fn RecentKeys(shown: Shown, source: KeySource, list: KeyList) -> impl IntoView {
    let newest = source.newest();
    let action = ActionStatus::passing();
    let rows = NodeRef::<html::Ul>::new();
    let has_pointer = StoredValue::new(false);
    let contains = move |node: Option<Node>| {
        rows.get_untracked()
            .is_some_and(|rows| rows.contains(node.as_ref()))
    };
    let focused = || document().active_element().map(Node::from);
    let note_use = move |focused: Option<Node>| {
        set_if_changed(list.is_in_use, has_pointer.get_value() || contains(focused));
    };
    let on_pointer = move |is_inside| {
        has_pointer.set_value(is_inside);
        note_use(focused());
    };
    let on_focus_out = move |event: FocusEvent| {
        note_use(event.related_target().and_then(|next| next.dyn_into().ok()));
    };
    let sorted = Memo::new(move |_| Places::sorted(&newest.read()));
    let places = Memo::new(
        move |before: Option<&Places>| match (list.is_in_use.get(), before) {
            (true, Some(before)) => before.follow_without_moving(&sorted.read()),
            _ => sorted.get(),
        },
    );
    // Browsers send no event when a focused button is removed.
    Effect::new(move |_| {
        places.with(|_| ());
        request_animation_frame(move || note_use(focused()));
    });
    let caption = move |count| {
        let mut listing = source.listing();
        listing.is_sorting_paused = *places.read() != *sorted.read();
        listing.caption(count)
    };
    let count = Memo::new(move |_| {
        shown.status(|s| {
            let leader = s.nodes.iter().find(|n| n.id == s.leader);
            // During an election, the node that has applied most.
            let last = || s.nodes.iter().max_by_key(|n| n.applied);
            leader.or_else(last).map_or(0, |n| n.keys)
        })
    });
    let item = move |key: String| {
        let own_key = key.clone();
        let row = Memo::new(move |_| newest.read().iter().find(|row| row.key == own_key).cloned());
        view! { <KeyRow shown source key row pressed=list.pressed /> }
    };
    view! {
        <section
            class="recent"
            aria-labelledby="recent-title"
            class:empty=move || count.get() == 0 && newest.with(Vec::is_empty)
        >
            <div class="head">
                <h2 id="recent-title">"Keys"</h2>
                <span class="count">{move || caption(count.get())}</span>
                <button
                    class="quiet"
                    type="button"
                    data-testid="all-keys"
                    on:click=move |_| go_to_later(selector(&Control::PrefixField))
                >
                    {label!(all_keys)}
                </button>
            </div>
            <ul
                data-testid="recent-keys"
                aria-labelledby="recent-title"
                node_ref=rows
                on:pointerenter=move |_| on_pointer(true)
                on:pointerleave=move |_| on_pointer(false)
                on:focusin=move |_| note_use(focused())
                on:focusout=on_focus_out
            >
                <For each=move || places.get().keys key=String::clone children=item />
                <Show when=move || !places.read().test_keys.is_empty() && !shown.is_past()>
                    <li class="test-keys">
                        "Test keys: "
                        <button
                            class="link"
                            type="button"
                            data-testid="delete-test-keys"
                            title="Deletes the keys that loads and speed tests have written"
                            on:click=move |_| action.run(source.delete_test_keys())
                        >
                            "Delete them"
                        </button> <ActionMessage action />
                    </li>
                </Show>
                <For each=move || places.get().test_keys key=String::clone children=item />
                {move || {
                    (newest.with(Vec::len) >= LISTED && count.get() > LISTED as u64)
                        .then(|| view! { <li data-testid="more-keys">{concat!("… and more in ", label!(all_keys))}</li> })
                }}
            </ul>
        </section>
    }
}

/// It stays the same element while its value changes, so that it keeps the focus and a click.
#[component]
fn KeyRow(
    shown: Shown,
    source: KeySource,
    key: String,
    /// `None` if the key has left the list, and its row only keeps the others in their places.
    row: Memo<Option<Arc<Pair>>>,
    pressed: RwSignal<Option<KeyPress>>,
) -> impl IntoView {
    let name = isolated(&invisible::plain(&key));
    let title = move || {
        let row = row.get()?;
        Some(isolated(&format!(
            "{} = {}",
            invisible::plain(&row.key),
            invisible::plain(&row.value)
        )))
    };
    let tell_form = move |row: &Pair, press: Result<KeyPress, Obstacle>| {
        pressed.set(Some(press.unwrap_or_else(|obstacle| {
            KeyPress::Refused(obstacle.sentence(row))
        })));
    };
    let edit = move |_| {
        let Some(row) = row.get_untracked() else {
            return;
        };
        let stored = source.stored_rows();
        if !stored.iter().any(|it| it.key == row.key && it.is_cut()) {
            return tell_form(&row, editable(&row, &pairs(stored)).map(KeyPress::Edit));
        }
        let key = quoted_key(&row.key);
        let reading = Some(KeyPress::Refused(format!(
            "Reading the whole value of {key}…"
        )));
        pressed.set(reading.clone());
        spawn_local(async move {
            let press = match source.read_whole(&row.key).await {
                Ok(Some(whole)) => editable(&row, &pairs(vec![whole])).map(KeyPress::Edit),
                Ok(None) => Ok(KeyPress::Refused(format!(
                    "The key {key} no longer exists."
                ))),
                Err(error) => Ok(KeyPress::Refused(format!(
                    "The whole value of {key} could not be read. {}",
                    error.message
                ))),
            };
            // The visitor may have pressed another row meanwhile.
            if pressed.try_get_untracked() == Some(reading) {
                tell_form(&row, press);
            }
        });
    };
    let delete = move |_| {
        if let Some(row) = row.get_untracked() {
            let key = key_of(&row, &pairs(source.stored_rows()));
            tell_form(&row, key.map(|key| KeyPress::Delete(key.to_owned())));
        }
    };
    let is_gone = move || row.read().is_none();
    let disabled = move || is_gone().then_some("true");
    let value = move || match &*row.read() {
        Some(row) => view! {
            " = "
            {visible_text::data(&row.value)}
        }
        .into_any(),
        None if shown.is_past() => {
            view! { <small translate="yes">"not listed at this moment"</small> }.into_any()
        }
        None => view! { <small translate="yes">"no longer listed"</small> }.into_any(),
    };
    view! {
        <li class:gone=is_gone>
            <button
                class="bare"
                type="button"
                translate="no"
                data-testid=format!("edit-key-{key}")
                data-live-label
                title=title
                aria-disabled=disabled
                on:click=edit
            >
                <b>
                    <span>{visible_text::data(&key)}</span>
                </b>
                {value}
            </button>
            <button
                class="quiet delete"
                type="button"
                data-testid=format!("delete-key-{key}")
                aria-label=format!("Delete {name}")
                title="Delete this key"
                hidden=move || shown.is_past()
                aria-disabled=disabled
                on:click=delete
            ></button>
        </li>
    }
}

fn pairs(rows: Vec<Row>) -> Vec<StoredPair> {
    rows.into_iter().map(|row| (row.key, row.value)).collect()
}
