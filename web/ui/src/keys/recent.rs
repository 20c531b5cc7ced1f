//! The keys that changed last, below the form. All keys are under *Inspect*.

use leptos::prelude::*;

use crate::parts::reveal::go_to_later;
use crate::parts::visible_text;
use crate::shown::Shown;
use crate::shown::keys::KeySource;
use view_model::text::bidi::isolated;
use view_model::text::invisible;

/// How many keys are listed.
const LISTED: usize = 24;

#[component]
pub fn RecentKeys(shown: Shown, source: KeySource) -> impl IntoView {
    let newest = source.newest();
    let count = Memo::new(move |_| {
        shown.status(|s| {
            let leader = s.nodes.iter().find(|n| n.id == s.leader);
            // During an election, the node that has applied most.
            let last = || s.nodes.iter().max_by_key(|n| n.applied);
            leader.or_else(last).map_or(0, |n| n.keys)
        })
    });
    view! {
        <section class="recent" aria-labelledby="recent-title" class:empty=move || count.get() == 0 && newest.with(Vec::is_empty)>
            <div class="head">
                <h2 id="recent-title">"Keys"</h2>
                <span class="count">{move || source.listing().caption(count.get())}</span>
                <button class="quiet" type="button" data-testid="all-keys"
                    on:click=move |_| go_to_later("[data-testid=prefix]")>"All keys"</button>
            </div>
            <ul data-testid="recent-keys" tabindex="0" aria-labelledby="recent-title">
                {move || newest.get().into_iter().take(LISTED).map(|row| view! {
                    <li translate="no"
                        title=isolated(&format!("{} = {}", invisible::plain(&row.key), invisible::plain(&row.value)))>
                        <b><span>{visible_text::data(&row.key)}</span></b>" = "{visible_text::data(&row.value)}
                    </li>
                }).collect_view()}
                {move || (newest.with(Vec::len) >= LISTED && count.get() > LISTED as u64).then(|| view! { <li data-testid="more-keys">"… and more in All keys"</li> })}
            </ul>
        </section>
    }
}
