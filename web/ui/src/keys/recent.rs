//! The keys that changed last, next to the logs. All keys are among the tools.

use std::collections::VecDeque;
use std::sync::Arc;

use leptos::prelude::*;

use super::source::KeySource;
use crate::feed::Feed;
use crate::parts::reveal::go_to;
use crate::parts::visible_text;
use client::page::address;
use view_model::history::readings::{Pair, ROWS_MAX, Then};
use view_model::keys::recent::arranged;
use view_model::text::{figures, invisible};

/// How many keys are listed.
const LISTED: usize = 24;

#[component]
pub fn RecentKeys(feed: Feed, source: KeySource) -> impl IntoView {
    let newest = Memo::new(move |before: Option<&VecDeque<Arc<Pair>>>| {
        let none = VecDeque::new();
        let typed = feed.typed.get_value();
        let rows = source.shown.with(|it| [&it.rows[..], &it.own].concat());
        arranged(before.unwrap_or(&none), &rows, &typed)
    });
    let rows = move || -> Vec<Arc<Pair>> {
        match feed.keys_ms() {
            None => newest.with(|it| it.iter().take(LISTED).cloned().collect()),
            Some(at_ms) => feed.shown_history(|h| match h.readings.at(at_ms) {
                Then::Was(it) | Then::HadBeen(it, _) => {
                    it.rows.iter().take(LISTED).cloned().collect()
                }
                Then::Unread | Then::Forgotten => Vec::new(),
            }),
        }
    };
    let count = Memo::new(move |_| {
        feed.shown(|s| {
            let leader = s.nodes.iter().find(|n| n.id == s.leader);
            // During an election, the node that has applied most.
            let last = || s.nodes.iter().max_by_key(|n| n.applied);
            leader.or_else(last).map_or(0, |n| n.keys)
        })
    });
    view! {
        <section class="recent" id="pane-keys" aria-labelledby="recent-title">
            <div class="head">
                <h2 id="recent-title">"Keys"</h2>
                <span class="count">
                    {move || match count.get() {
                        _ if !feed.offers.details => String::new(),
                        1 => "1 in total, newest first".to_owned(),
                        n if source.shown.with(|it| it.more) => {
                            format!("{} in total: yours and the first {ROWS_MAX}", figures::grouped(n))
                        }
                        n => format!("{} in total, newest first", figures::grouped(n)),
                    }}
                </span>
                <button type="button" data-testid="all-keys"
                    on:click=move |_| _ = go_to("[data-testid=prefix]")>"All keys"</button>
            </div>
            {(feed.offers.disks).then(|| view! {
                <p class="hint" data-testid="other-address"
                    hidden=move || count.get() != 0 || feed.past.with(Option::is_some) || feed.ids.with(Vec::is_empty)>
                    {address::other_name().map(|it| format!("Miss your keys? Try {it}"))}
                </p>
            })}
            <ul data-testid="recent-keys" tabindex="0" aria-labelledby="recent-title">
                {move || rows().into_iter().map(|row| view! {
                    <li translate="no"
                        title=format!("{} = {}", invisible::plain(&row.key), invisible::plain(&row.value))>
                        <b>{visible_text::data(&row.key)}</b>" = "{visible_text::data(&row.value)}
                    </li>
                }).collect_view()}
            </ul>
        </section>
    }
}
