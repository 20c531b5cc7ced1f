//! The keys that changed last, below the form. All keys are under *Inspect*.

use std::sync::Arc;

use leptos::prelude::*;

use crate::parts::action::{ActionMessage, ActionStatus};
use crate::parts::input::once_per_click;
use crate::parts::reveal::go_to_later;
use crate::parts::visible_text;
use crate::shown::Shown;
use crate::shown::keys::KeySource;
use model::load::test_keys::is_test_key;
use view_model::history::readings::Pair;
use view_model::text::bidi::isolated;
use view_model::text::invisible;

/// How many keys are listed.
const LISTED: usize = 24;

/// What a person wants of a listed key. The form does it.
#[derive(Clone)]
pub enum KeyPress {
    Edit(Arc<Pair>),
    Delete(Arc<Pair>),
}

#[component]
pub fn RecentKeys(
    shown: Shown,
    source: KeySource,
    pressed: RwSignal<Option<KeyPress>>,
) -> impl IntoView {
    let newest = source.newest();
    let action = ActionStatus::passing();
    // The keys of loads and speed tests come last.
    let listed = Memo::new(move |_| {
        let (mut own, mut tests): (Vec<_>, Vec<_>) = newest
            .get()
            .into_iter()
            .partition(|row| !is_test_key(&row.key));
        own.truncate(LISTED);
        tests.truncate(LISTED.saturating_sub(own.len()).max(1));
        (own, tests)
    });
    let count = Memo::new(move |_| {
        shown.status(|s| {
            let leader = s.nodes.iter().find(|n| n.id == s.leader);
            // During an election, the node that has applied most.
            let last = || s.nodes.iter().max_by_key(|n| n.applied);
            leader.or_else(last).map_or(0, |n| n.keys)
        })
    });
    let item = move |first: Arc<Pair>| {
        let row = Memo::new(move |_| {
            newest
                .read()
                .iter()
                .find(|row| row.key == first.key)
                .unwrap_or(&first)
                .clone()
        });
        view! { <KeyRow shown row pressed /> }
    };
    view! {
        <section class="recent" aria-labelledby="recent-title" class:empty=move || count.get() == 0 && newest.with(Vec::is_empty)>
            <div class="head">
                <h2 id="recent-title">"Keys"</h2>
                <span class="count">{move || source.listing().caption(count.get())}</span>
                <button class="quiet" type="button" data-testid="all-keys"
                    on:click=move |_| go_to_later("[data-testid=prefix]")>"All keys"</button>
            </div>
            <ul data-testid="recent-keys" aria-labelledby="recent-title">
                <For each=move || listed.get().0 key=|row| row.key.clone() children=item />
                <Show when=move || !listed.read().1.is_empty() && !shown.is_past()>
                    <li class="test-keys">
                        "Test keys: "
                        <button class="link" type="button" data-testid="delete-test-keys" title="Deletes the keys that loads and speed tests have written"
                            on:click=move |_| action.run(source.delete_test_keys())>"Delete them"</button>
                        <ActionMessage action />
                    </li>
                </Show>
                <For each=move || listed.get().1 key=|row| row.key.clone() children=item />
                {move || (newest.with(Vec::len) >= LISTED && count.get() > LISTED as u64).then(|| view! { <li data-testid="more-keys">"… and more in All keys"</li> })}
            </ul>
        </section>
    }
}

/// It stays the same element while its value changes, so that it keeps the focus and a click.
#[component]
fn KeyRow(
    shown: Shown,
    row: Memo<Arc<Pair>>,
    pressed: RwSignal<Option<KeyPress>>,
) -> impl IntoView {
    let key = row.read_untracked().key.clone();
    let name = isolated(&invisible::plain(&key));
    let title = move || {
        row.with(|row| {
            isolated(&format!(
                "{} = {}",
                invisible::plain(&row.key),
                invisible::plain(&row.value)
            ))
        })
    };
    let press = move |kind: fn(Arc<Pair>) -> KeyPress| {
        once_per_click(move || pressed.set(Some(kind(row.get_untracked()))))
    };
    view! {
        <li>
            <button class="bare" type="button" translate="no" data-testid=format!("edit-key-{key}") title=title on:click=press(KeyPress::Edit)>
                <b><span>{visible_text::data(&key)}</span></b>" = "{move || visible_text::data(&row.read().value)}
            </button>
            <button class="quiet delete" type="button" data-testid=format!("delete-key-{key}") aria-label=format!("Delete {name}") title="Delete this key"
                hidden=move || shown.is_past() on:click=press(KeyPress::Delete)></button>
        </li>
    }
}
