//! The table of keys as one node has them, and where other nodes differ. For a moment of the past,
//! it shows what had been read by then, and says how much is known about that moment. [`recent`]
//! shows the keys that changed last.

pub mod recent;

use leptos::html;
use leptos::prelude::*;

use crate::cluster::controls::Controls;
use crate::cluster::controls::read_target::ReplicaChooser;
use crate::state::shown::Shown;
use crate::state::shown::as_of::AsOf;
use crate::state::shown::keys::KeySource;
use crate::widgets::visibility::in_sight;
use crate::widgets::visible_text;
use model::label;
use view_model::keys::cells::cell;
use view_model::keys::compare::Marked;
use view_model::keys::sentences;
use view_model::navigation::control::Control;
use view_model::text::{figures, invisible};

/// Maximum length of a key in the table, in characters. The tooltip has more.
const KEY_SHOWN: usize = 120;

#[component]
pub fn Keys(shown: Shown, controls: Controls, source: KeySource) -> impl IntoView {
    let panel = NodeRef::<html::Section>::new();
    let seen = in_sight(panel);
    Effect::new(move |_| source.seen.set(seen.get()));
    let KeySource {
        prefix,
        choice,
        compares,
        ..
    } = source;
    let looks_back = Memo::new(move |_| shown.is_past());
    let rows = Memo::new(move |_| source.rows());
    let remark = Memo::new(move |_| source.remark());
    let total = Memo::new(move |_| {
        let node = source.node();
        shown.status(|s| {
            let id = node.unwrap_or(s.leader);
            s.nodes.iter().find(|n| n.id == id).map(|n| (id, n.keys))
        })
    });
    let count = move || match total.get() {
        _ if !shown.capabilities.details => String::new(),
        // That node may be an old leader, and the rows may be from another one.
        Some((id, n)) => format!(
            "{} on node {}",
            figures::count(n, "key", "keys"),
            figures::short_id(id)
        ),
        None => String::new(),
    };
    let places = move || 0..rows.with(Vec::len);
    view! {
        <section class="keys" aria-labelledby="keys-title" node_ref=panel>
            <div class="head">
                <h2 class="unseen" id="keys-title">
                    {label!(all_keys)}
                </h2>
                <span class="count">{count}</span>
                <AsOf shown />
            </div>
            <div class="choosers">
                <label class="grow">
                    <span>"Prefix"</span>
                    <input
                        class="data"
                        data-testid=Control::PrefixField.test_id()
                        bind:value=prefix
                        spellcheck="false"
                        autocapitalize="off"
                    />
                </label>
                <ReplicaChooser controls choice of="keys" idle=looks_back is_always_stale=shown.capabilities.time />
            </div>
            {shown.capabilities.details.then(|| view! { <Comparison source /> })}
            <div class="scroll" tabindex="0" role="group" aria-labelledby="keys-title">
                <table data-testid="keys" class:outdated=move || source.is_outdated()>
                    <thead>
                        <tr>
                            <th scope="col">"Key"</th>
                            <th scope="col">"Value"</th>
                            {move || compares.get().then(|| view! { <th scope="col">"Other nodes"</th> })}
                        </tr>
                    </thead>
                    <tbody>
                        <For each=places key=|place| *place let:place>
                            <Row rows place compares />
                        </For>
                    </tbody>
                </table>
            </div>
            <p class="told" data-testid="keys-told" data-claims=move || source.past_claim()>
                {move || match remark.get() {
                    Ok(remark) => visible_text::sentence(&remark),
                    Err(error) => error.message.into_any(),
                }}
            </p>
        </section>
    }
}

/// A switch to compare nodes, and the result.
#[component]
fn Comparison(source: KeySource) -> impl IntoView {
    let compares = source.compares;
    let said = Memo::new(move |_| source.comparison());
    view! {
        <div class="comparison">
            <label class="check">
                <input type="checkbox" data-testid="keys-compare" bind:checked=compares />
                <span>"Mark differences between nodes"</span>
            </label>
            <p
                class="told"
                class:bad=move || said.with(|it| it.1)
                data-testid="keys-compared"
                hidden=move || !compares.get()
            >
                {move || said.with(|it| it.0.clone())}
            </p>
        </div>
    }
}

/// Rows keep their places. Only their text changes.
#[component]
fn Row(rows: Memo<Vec<Marked>>, place: usize, compares: RwSignal<bool>) -> impl IntoView {
    let row = Memo::new(move |_| rows.with(|rows| rows.get(place).cloned()));
    let of =
        move |look: fn(&Marked) -> String| row.with(|it| it.as_ref().map_or(String::new(), look));
    let key = move || of(|it| it.pair.key.clone());
    let there = move || row.with(|it| it.as_ref().is_none_or(|it| it.there));
    let shown_key = move || {
        row.with(|it| {
            it.as_ref()
                .map(|it| visible_text::data(&cell(&it.pair.key, KEY_SHOWN)))
        })
    };
    let shown_value = move || {
        row.with(|it| {
            it.as_ref().map(|it| match it.there {
                true => visible_text::data(&it.pair.value),
                false => "not there".into_any(),
            })
        })
    };
    view! {
        <tr data-key=key>
            <th scope="row" translate="no" title=move || of(|it| invisible::plain(&it.pair.key))>
                {shown_key}
            </th>
            <td translate=move || there().then_some("no") title=move || of(|it| invisible::plain(&it.pair.value))>
                {shown_value}
            </td>
            {move || compares.get().then(|| view! { <Marks row /> })}
        </tr>
    }
}

/// The nodes that differ in this row, as a shape and in words.
#[component]
fn Marks(row: Memo<Option<Marked>>) -> impl IntoView {
    let of =
        move |look: fn(&Marked) -> String| row.with(|it| it.as_ref().map_or(String::new(), look));
    let differs = move || row.with(|it| it.as_ref().is_some_and(|it| !it.marks.is_empty()));
    let words = move || of(sentences::row);
    let claims = |row: &Marked| {
        let marks = row.marks.iter().map(|it| (it.node, it.difference));
        format!("same={} {:?}", row.same, Vec::from_iter(marks))
    };
    let shape = move || match (
        differs(),
        row.with(|it| it.as_ref().is_some_and(|it| it.same)),
    ) {
        (true, _) => "≠ ",
        (_, true) => "= ",
        _ => "",
    };
    view! {
        <td class="marks" data-claims=move || of(claims) class:differs=differs title=move || of(sentences::title)>
            <span aria-hidden="true">{shape}</span>
            {words}
        </td>
    }
}

/// Says where the keys may be if there are none: each address of this machine has its own storage.
#[component]
pub fn OtherAddress(shown: Shown) -> impl IntoView {
    let is_empty = move || {
        !shown.is_past() && shown.status(|status| status.nodes.iter().all(|node| node.keys == 0))
    };
    let other = tab::page::address::other_name().filter(|_| shown.capabilities.disks);
    other.map(|it| {
        view! {
            <p class="hint" data-testid="other-address" hidden=move || !is_empty()>
                {format!("Keys that you wrote at {it} are only at that address.")}
            </p>
        }
    })
}
