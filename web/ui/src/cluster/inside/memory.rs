//! The upper half of the panel: what a crash destroys.

use leptos::prelude::*;

use super::row::{pair, row};
use view_model::inside::Picture;
use view_model::text::figures::{count, grouped};

/// `absence` is a word and a sentence for when there is no picture. `is_unknown` is about the data.
#[component]
pub fn Memory(
    picture: Memo<Picture>,
    absence: Memo<(&'static str, String)>,
    is_unknown: Signal<bool>,
) -> impl IntoView {
    let memory = Memo::new(move |_| picture.read().memory.clone());
    let meter = move || {
        let (part, words) = memory.get()?.next_snapshot?;
        Some(view! {
            <p class="meter" data-testid="next-snapshot">
                {words}
                <i style=("--part", format!("{part:.3}"))></i>
            </p>
        })
    };
    let log = move || {
        memory
            .get()
            .map(|memory| (row(memory.log), row(memory.notes)))
    };
    let pairs = Memo::new(move |_| memory.get().map(|memory| memory.pairs).unwrap_or_default());
    let about = move || {
        let memory = memory.get()?;
        let keys = if is_unknown.get() {
            "not recorded".to_owned()
        } else if memory.keys > memory.pairs.len() as u64 {
            format!("some of {}", count(memory.keys, "key", "keys"))
        } else {
            count(memory.keys, "key", "keys")
        };
        Some(format!(
            "{keys} · applied up to {}",
            grouped(memory.applied)
        ))
    };
    let is_whole = RwSignal::new(false);
    let is_empty = move || memory.read().is_none();
    view! {
        <div class="band memory" class:empty=is_empty role="group" aria-labelledby="memory-title" data-testid="memory">
            <div class="title">
                <h3 id="memory-title">"Memory"</h3>
                <p>"lost in a crash"</p>
                {meter}
            </div>
            {log}
            <div class="line state" hidden=is_empty>
                <span class="name">"Data"</span>
                <div>
                    <div
                        class="pairs"
                        data-testid="memory-data"
                        role="group"
                        aria-label="Pairs in memory"
                        tabindex="0"
                        class:whole=is_whole
                        on:click=move |_| is_whole.update(|it| *it = !*it)
                    >
                        <p>{move || pairs.read().iter().map(|(it, source)| pair(it, *source)).collect_view()}</p>
                    </div>
                    <p class="about">{about}</p>
                </div>
            </div>
            <p class="absence" data-testid="memory-absent" hidden=move || !is_empty()>
                <strong>{move || absence.read().0}</strong>
                " "
                {move || absence.get().1}
            </p>
        </div>
    }
}
