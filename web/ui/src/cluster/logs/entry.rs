//! One entry of the log as each node has it. For a moment of the past, only what the page has recorded
//! is shown. The diagram has its steps.

use leptos::prelude::*;

use crate::state::shown::Shown;
use crate::state::shown::entry::EntrySelection;
use crate::widgets::action::ActionMessage;
use crate::widgets::input::on_escape;
use crate::widgets::visible_text;
use view_model::logs::bookkeeping::Bookkeeping;
use view_model::logs::command::description;
use view_model::logs::entry::{known, sentences};
use view_model::text::figures::grouped;

#[component]
pub fn Entry(shown: Shown, selection: EntrySelection) -> impl IntoView {
    let index = Memo::new(move |_| selection.index());
    let answers = Memo::new(move |_| selection.answers());
    let title = move || index.get().map(|index| format!("Entry {}", grouped(index)));
    let step = move |by: i64| {
        if let Some(index) = index.get_untracked() {
            selection.ask(index.saturating_add_signed(by));
        }
    };
    let bookkeeping = Memo::new(move |_| {
        let index = index.get().filter(|_| !shown.foreign.get())?;
        shown.status(|status| {
            status
                .nodes
                .iter()
                .find_map(|node| Bookkeeping::of(index, shown.command(node, index).as_ref()))
        })
    });
    let explanation = move || {
        let kind = bookkeeping.get()?;
        Some(view! {
            <p class="purpose" data-testid="entry-purpose" data-claims=format!("{kind:?}")>
                {kind.explanation()}
            </p>
        })
    };
    let contents = move || {
        let index = index.get()?;
        let told = answers.get().unwrap_or_else(|| {
            shown.status(|status| {
                known(status, index, |node| {
                    Some(description(&shown.command(node, index)?))
                })
            })
        });
        Some(
            sentences(&told)
                .into_iter()
                .map(|it| view! { <p>{visible_text::sentence(&it)}</p> })
                .collect_view(),
        )
    };
    view! {
        <div
            class="entry"
            data-testid="entry"
            data-index=index
            hidden=move || index.get().is_none()
            on:keydown=on_escape(move || selection.close())
        >
            <div class="head">
                <h2>{title}</h2>
                <div class="acts">
                    <button
                        type="button"
                        data-testid="entry-before"
                        aria-label="Previous entry"
                        data-repeats
                        on:click=move |_| step(-1)
                    >
                        "‹"
                    </button>
                    <button type="button" data-testid="entry-after" aria-label="Next entry" data-repeats on:click=move |_| step(1)>
                        "›"
                    </button>
                    <button type="button" data-testid="entry-close" on:click=move |_| selection.close()>
                        "Close"
                    </button>
                </div>
            </div>
            <div
                class="scroll"
                role="region"
                tabindex="0"
                aria-label="The entry on each node"
                data-testid="entry-is"
                data-claims=move || format!("answers={}", answers.read().is_some())
            >
                {explanation}
                {contents}
            </div>
            <Show when=move || !shown.is_past()>
                <ActionMessage action=selection.action hook="entry-told" />
            </Show>
        </div>
    }
}
