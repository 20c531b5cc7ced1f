//! The keys that changed last, next to the logs. All keys are among the tools.

use std::collections::VecDeque;
use std::sync::Arc;

use leptos::prelude::*;

use super::source::KeySource;
use crate::feed::Feed;
use crate::feed::readings::{Pair, ROWS_MAX, Then};
use crate::parts::reveal::go_to;
use crate::parts::{figures, visible_text};
use client::page::address;

/// How many keys are listed.
const LISTED: usize = 24;

/// Brings the rows that are new or have changed to the front, and drops those that are gone. All keys are read together every
/// half second. Of those that changed in between, the one that was typed comes first.
fn arranged(before: &VecDeque<Arc<Pair>>, rows: &[Arc<Pair>], typed: &str) -> VecDeque<Arc<Pair>> {
    let is_known = |row: &&Arc<Pair>| before.iter().any(|it| it == *row);
    let (known, mut new): (Vec<_>, Vec<_>) = rows.iter().partition(is_known);
    new.sort_by_key(|it| it.key == typed);
    let kept = before.iter().filter(|it| known.contains(it));
    new.into_iter().rev().chain(kept).cloned().collect()
}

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
                        title=format!("{} = {}", visible_text::plain(&row.key), visible_text::plain(&row.value))>
                        <b>{visible_text::data(&row.key)}</b>" = "{visible_text::data(&row.value)}
                    </li>
                }).collect_view()}
            </ul>
        </section>
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    #[test]
    fn what_has_changed_comes_first() {
        let pair = |(key, value): &(&str, &str)| {
            Arc::new(Pair {
                key: (*key).to_owned(),
                value: (*value).to_owned(),
            })
        };
        let rows = |all: &[(&str, &str)]| all.iter().map(pair).collect::<Vec<_>>();
        let keys = |all: &VecDeque<Arc<Pair>>| {
            let keys = all.iter().map(|it| it.key.as_str());
            keys.collect::<Vec<_>>().concat()
        };
        let first = arranged(
            &VecDeque::new(),
            &rows(&[("a", "1"), ("b", "1"), ("c", "1")]),
            "",
        );
        assert_eq!(keys(&first), "cba");
        let then = arranged(&first, &rows(&[("a", "2"), ("b", "1"), ("d", "1")]), "");
        assert_eq!(keys(&then), "dab");
        let typed = arranged(&then, &rows(&[("a", "3"), ("b", "2"), ("d", "3")]), "b");
        assert_eq!(keys(&typed), "bda");
        assert_eq!(keys(&arranged(&then, &[], "")), "");

        // More than are listed.
        let names: Vec<String> = (0..60).map(|n| format!("{n:02}")).collect();
        let mut many: Vec<_> = names.iter().map(|it| (it.as_str(), "1")).collect();
        let before = arranged(&VecDeque::new(), &rows(&many), "");
        many[7].1 = "2";
        assert!(keys(&arranged(&before, &rows(&many), "")).starts_with("075958"));
    }
}
