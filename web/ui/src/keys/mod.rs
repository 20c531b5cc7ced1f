//! The table of keys as one node has them, and where other nodes differ. It shows what
//! [`source`] has read. For a moment of the past, it shows what had been read by then, and says how
//! much is known about that moment.
//!
//! [`recent`] shows the keys that changed last. [`compare`] finds the differences between nodes, and
//! [`sentences`] puts them into words.

mod own;
pub mod recent;
pub mod source;

use std::sync::Arc;

use leptos::html;
use leptos::prelude::*;

use self::source::{Ask, KeySource, Rows};
use crate::feed::Feed;
use crate::feed::as_of::AsOf;
use crate::feed::visibility::in_sight;
use crate::parts::time::time_of_day;
use crate::parts::visible_text;
use crate::write::read_target::ReplicaChooser;
use view_model::history::readings::{Pair, ROWS_MAX, Then};
use view_model::keys::cells::cell;
use view_model::keys::compare::{Marked, Stands};
use view_model::keys::past_remark::words;
use view_model::keys::sentences;
use view_model::text::{figures, invisible};

/// Maximum length of a key in the table, in characters. The tooltip has more.
const KEY_SHOWN: usize = 120;

/// What the table shows for a moment of the past.
#[derive(Clone, Debug, PartialEq)]
struct Past {
    rows: Vec<Arc<Pair>>,
    remark: String,
}

#[component]
pub fn Keys(feed: Feed, source: KeySource) -> impl IntoView {
    let panel = NodeRef::<html::Section>::new();
    let seen = in_sight(panel);
    Effect::new(move |_| source.seen.set(seen.get()));
    let KeySource {
        prefix,
        choice,
        ask,
        shown,
        compares,
        ..
    } = source;

    let past = Memo::new(move |_| {
        let at_ms = feed.keys_ms()?;
        Some(
            prefix.with(|prefix| feed.shown_history(|h| past(h.readings.at(at_ms), at_ms, prefix))),
        )
    });
    let looks_back = Memo::new(move |_| past.with(Option::is_some));
    let rows = Memo::new(move |_| {
        let plain = |rows: &[Arc<Pair>]| rows.iter().cloned().map(Marked::plain).collect();
        if let Some(rows) = past.with(|past| past.as_ref().map(|it| plain(&it.rows))) {
            return rows;
        }
        let compared = match compares.get() {
            true => source.compared.with(|it| it.rows.clone()),
            false => None,
        };
        compared.unwrap_or_else(|| shown.with(|s| plain(&s.rows)))
    });
    let total = Memo::new(move |_| {
        let node = choice.node.get();
        feed.shown(|s| {
            let id = node.unwrap_or(s.leader);
            s.nodes.iter().find(|n| n.id == id).map(|n| n.keys)
        })
    });
    let count = move || match total.get() {
        _ if !feed.offers.details => String::new(),
        Some(n) => figures::count(n, "key", "keys"),
        None => String::new(),
    };
    let outdated = move || {
        let fails = ask.with(|a| a.obstacle.is_some()) || shown.with(|s| s.error.is_some());
        fails && !looks_back.get()
    };
    let places = move || 0..rows.with(Vec::len);
    view! {
        <section class="keys" aria-labelledby="keys-title" node_ref=panel>
            <div class="head">
                <h2 id="keys-title">"All keys"</h2>
                <span class="count">{count}</span>
                <AsOf feed />
            </div>
            <div class="choosers">
                <label class="grow">
                    <span>"Prefix"</span>
                    <input class="data" data-testid="prefix" bind:value=prefix spellcheck="false"
                        autocapitalize="off" />
                </label>
                <ReplicaChooser feed choice of="keys" idle=looks_back />
            </div>
            {feed.offers.details.then(|| view! { <Comparison feed source /> })}
            <div class="scroll" tabindex="0" role="group" aria-labelledby="keys-title">
                <table data-testid="keys" class:outdated=outdated>
                    <thead>
                        <tr>
                            <th scope="col">"Key"</th>
                            <th scope="col">"Value"</th>
                            {move || compares.get().then(|| view! {
                                <th scope="col">"Other nodes"</th>
                            })}
                        </tr>
                    </thead>
                    <tbody>
                        <For each=places key=|place| *place let:place>
                            <Row rows place compares />
                        </For>
                    </tbody>
                </table>
            </div>
            <p class="told" data-testid="keys-told">
                {move || match past.get() {
                    Some(past) => visible_text::sentence(&past.remark),
                    None => remark(ask, shown),
                }}
            </p>
        </section>
    }
}

/// What is known about the keys that begin with `prefix` at a moment.
fn past(then: Then<'_>, at_ms: f64, prefix: &str) -> Past {
    let rows = match then {
        Then::Was(it) | Then::HadBeen(it, _) => &it.rows[..],
        Then::Unread | Then::Forgotten => &[],
    };
    let here = rows.iter().filter(|it| it.key.starts_with(prefix));
    Past {
        rows: here.cloned().collect(),
        remark: words(then, at_ms, prefix, time_of_day),
    }
}

/// A switch to compare nodes, and the result.
#[component]
fn Comparison(feed: Feed, source: KeySource) -> impl IntoView {
    let KeySource {
        compares, compared, ..
    } = source;
    let said = Memo::new(move |_| {
        let node = source.choice.node.get();
        match (compares.get(), feed.past.with(Option::is_some)) {
            (false, _) => (String::new(), false),
            (true, false) => compared.with(|it| (it.sentence.clone(), it.alarm)),
            // For the past, only the digests and the rows of one node are known.
            (true, true) => feed.shown(|s| {
                let stands = Stands::new(&s.nodes, node.unwrap_or(s.leader), None);
                stands.map_or_else(Default::default, |it| (sentences::past(&it), it.alarm()))
            }),
        }
    });
    view! {
        <div class="comparison">
            <label class="check">
                <input type="checkbox" data-testid="keys-compare" bind:checked=compares />
                <span>"Mark differences between nodes"</span>
            </label>
            <p class="told" class:bad=move || said.with(|it| it.1) data-testid="keys-compared"
                hidden=move || !compares.get()>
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
            <td translate=move || there().then_some("no")
                title=move || of(|it| invisible::plain(&it.pair.value))>{shown_value}</td>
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
    let shape = move || match (
        differs(),
        row.with(|it| it.as_ref().is_some_and(|it| it.same)),
    ) {
        (true, _) => "≠ ",
        (_, true) => "= ",
        _ => "",
    };
    view! {
        <td class="marks" class:differs=differs title=move || of(sentences::title)>
            <span aria-hidden="true">{shape}</span>
            {words}
        </td>
    }
}

/// A remark about the rows. An empty table says why it is empty.
fn remark(ask: Memo<Ask>, shown: RwSignal<Rows>) -> AnyView {
    if let Some(why) = ask.with(|a| a.obstacle.clone()) {
        return why.into_any();
    }
    shown.with(|s| match &s.error {
        Some(error) => {
            view! { {error.message.clone()} " " <code translate="no">{error.code.name()}</code> }
                .into_any()
        }
        None if s.more => {
            format!("Only the first {ROWS_MAX} are shown. Type a longer prefix to see others.")
                .into_any()
        }
        None if s.rows.is_empty() && ask.with(|a| a.prefix.is_empty()) => "No keys yet.".into_any(),
        None if s.rows.is_empty() => "No key begins with this prefix.".into_any(),
        None => ().into_any(),
    })
}
