//! The link to a simulated copy of the cluster, whose time stands still.
//! It usually opens in this tab. A real cluster keeps its data, and *Back* starts its nodes again.

use leptos::prelude::*;
use model::label;

use super::Controls;
use client::kinds::simulated::stopped_copy_link;

#[component]
pub fn StopTime(controls: Controls) -> impl IntoView {
    let link = move || {
        stopped_copy_link(
            &controls.settings.read(),
            &controls.live.status.read(),
            &controls.live.faults.read(),
            |id| controls.live.has_crashed(id),
        )
        .ok()
    };
    // Statuses change many times per second, so the address is made only when somebody reaches for it.
    let href = RwSignal::new(Some("?engine=sim".to_owned()));
    let update = move || href.set(untrack(link));
    // If this tab's nodes ended, the others would go on without them before their disks are copied.
    let needs_new_tab = Memo::new(move |_| {
        let status = controls.live.status.read();
        let has = |here| {
            status
                .nodes
                .iter()
                .any(|node| node.is_hosted() && node.here == here)
        };
        has(true) && has(false)
    });
    let title = move || match needs_new_tab.get() {
        true => "Opens a simulated copy in a new tab, to go step by step",
        false => "Opens a simulated copy, to go step by step",
    };
    view! {
        <a
            class="button leaves stop-time"
            data-testid="stop-time"
            href=href
            on:pointerdown=move |_| update()
            on:focus=move |_| update()
            on:click:target=move |event| event.target().set_href(&untrack(link).unwrap_or_default())
            target=move || needs_new_tab.get().then_some("_blank")
            rel="noopener"
            title=title
        >
            {label!(stop_time)}
        </a>
    }
}
