//! Notices about the page itself: a bad URL parameter, no IndexedDB, full storage.

use leptos::html;
use leptos::prelude::*;

use crate::state::live::Client;
use crate::widgets::focus::focus;
use crate::widgets::linked_text::linked;
use model::api::notice::Notice;

#[component]
pub fn Notices(client: Client, notices: RwSignal<Vec<Notice>>) -> impl IntoView {
    let list = NodeRef::<html::Section>::new();
    let dismiss = move |n: usize| {
        client.cluster().page.notices.dismiss(n);
        notices.set(client.cluster().page.notices.list());
        // The button that had the focus is gone. From here, the next one is one Tab away.
        focus(list.get_untracked().as_ref());
    };
    view! {
        <section
            class="notices"
            aria-label="Notices"
            aria-live="polite"
            tabindex="-1"
            data-testid="notices"
            node_ref=list
        >
            {move || {
                let notices = notices.get().into_iter().enumerate();
                notices
                    .map(|(n, Notice { cause, text })| {
                        let label = format!("Dismiss: {text}");
                        view! {
                            <p class="notice" data-claims=format!("{cause:?}")>
                                <span>{linked(&text)}</span>
                                <button type="button" aria-label=label on:click=move |_| dismiss(n)>
                                    "Dismiss"
                                </button>
                            </p>
                        }
                    })
                    .collect_view()
            }}
        </section>
    }
}
