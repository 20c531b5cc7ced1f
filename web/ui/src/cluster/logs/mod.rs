//! The logs, one row per node, aligned by index. A cursor chooses an entry to look at.
//!
//! [`scroll`] moves the indices in view for the wheel, the [`overview`], the [`choosers`] and the
//! [`cursor`]. Each [`row`] draws a log below the [`indices`], and [`entry`] shows the chosen entry.
//! [`tally`] counts the copies of a write.

mod choosers;
mod cursor;
mod drawn;
pub mod entry;
mod indices;
mod overview;
pub mod row;
mod scroll;
mod tally;

use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::WheelEvent;

use self::choosers::Choosers;
use self::cursor::Cursor;
use self::drawn::has_row;
use self::indices::Indices;
use self::overview::Overview;
use self::row::Row;
use self::scroll::Scroll;
use self::tally::Tally;
use crate::cluster::details::LOGS_DETAILS;
use crate::state::shown::Shown;
use crate::state::shown::entry::EntrySelection;
use crate::state::shown::marked::Marked;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::size::{scale, size_of};
use crate::widgets::visibility::in_sight;
use view_model::logs::window::Window;
use view_model::text::figures::grouped;

/// `named` is the entry that the guide speaks of, and `labels` are its names for the nodes.
/// `is_covered` says that another view has taken their place. `children` are at the end of the title's row.
#[component]
pub fn Logs(
    shown: Shown,
    selection: EntrySelection,
    named: RwSignal<Option<u64>>,
    labels: RwSignal<Vec<String>>,
    details: RwSignal<bool>,
    marked: Marked,
    is_covered: Memo<bool>,
    children: Children,
) -> impl IntoView {
    let panel = NodeRef::<html::Section>::new();
    let track = NodeRef::<html::Div>::new();
    let would_follow = shown.follows(in_sight(panel));
    let follows = Memo::new(move |_| would_follow.get() && !is_covered.get());
    let size = size_of(track);
    let scroll = Scroll::new(shown, follows, size);
    let window = scroll.window;
    let named = Memo::new(move |_| match shown.scene() {
        Some(scene) => scene.write.map(|it| it.index),
        None => marked
            .lost
            .get()
            .map(|(index, _)| index)
            .or(named.get())
            .filter(|_| !shown.viewing.get()),
    });
    // The guide may name an entry before the logs have it.
    let is_there = Memo::new(move |_| {
        named
            .get()
            .is_some_and(|index| index <= scroll.kept.get().last)
    });
    Effect::new(move |before: Option<Option<u64>>| {
        is_there.track();
        match (named.get(), before.flatten()) {
            (Some(index), _) => scroll.reveal(index),
            (None, Some(_)) => scroll.to_end(),
            (None, None) => {}
        }
        named.get()
    });
    Effect::new(move |_| {
        let Window { from, to } = window.get();
        let wants_commands = scroll.has_commands.get() && !is_covered.get();
        shown.want_commands(wants_commands.then_some((from, to)));
    });
    let outline = move || {
        let index = named.get()?;
        let (left, width) = scroll.columns.get().place(index, index)?;
        let name = if marked.lost.get().is_some_and(|(lost, _)| lost == index) {
            "lost-entry"
        } else {
            "named-entry"
        };
        Some(view! {
            <i
                class=name
                data-testid=name
                data-index=named
                style:left=format!("{left:.3}%")
                style:width=format!("{width:.3}%")
            ></i>
        })
    };
    // Only figures of the paper have labels.
    let is_figure = move || !labels.read().is_empty() && !details.get();
    // Until there is a second term, "t2" in each cell would only raise questions.
    let hides_terms = move || {
        !shown.is_paper.get()
            && !shown.is_puzzle
            && !shown.foreign.get()
            && !details.get()
            && shown.status(|status| {
                status
                    .nodes
                    .iter()
                    .all(|node| node.terms.iter().all(|(_, term)| *term == status.term))
            })
    };
    let ids = Memo::new(move |_| {
        let mut ids = shown.ids.get();
        shown.status(|status| ids.retain(|id| status.node(*id).is_some_and(has_row)));
        ids
    });
    let action = ActionStatus::passing();
    let ends = move || {
        let Window { from, to } = window.get();
        format!("{} to {}", grouped(from), grouped(to))
    };
    let wheel = move |event: WheelEvent| scroll.wheel(&event, size.get_untracked().0 * scale());
    view! {
        <section class="logs" aria-labelledby="logs-title" node_ref=panel>
            <div class="head">
                <h2 id="logs-title">"Logs"</h2>
                <p class="subtitle">
                    {move || if is_figure() { "the term of each entry" } else { "each node's list of writes" }}
                </p>
                <Tally shown />
                <ActionMessage action hook="logs-told" />
                <p class="hint" data-testid="logs-note" hidden=move || !shown.is_sampled()>
                    "Under load, the rows show different moments"
                </p>
                <div class="choosers" id=LOGS_DETAILS hidden=move || !details.get()>
                    <p class="legend">
                        <span title="The node has applied its log up to here">
                            <i class="sample mark"></i>
                            "applied"
                        </span>
                        <span title="matchIndex: the leader knows that this log matches up to here">
                            <i class="sample match"></i>
                            "match"
                        </span>
                        <span title="nextIndex: the next entry that the leader sends">
                            <i class="sample next"></i>
                            "next"
                        </span>
                        <span title="Visible indices" data-testid="logs-range">
                            {ends}
                        </span>
                    </p>
                    <Choosers shown scroll selection action />
                </div>
                {children()}
            </div>
            <div
                class="scroller"
                class:detailed=details
                class:one-term=hides_terms
                class:only-terms=is_figure
                on:wheel=wheel
            >
                <div class="columns" node_ref=track>
                    <Indices scroll size named />
                </div>
                <div class="rows">
                    <ol data-testid="logs">
                        <For each=move || ids.get() key=|id| *id let:id>
                            <Row shown id labels scroll follows marked />
                        </For>
                    </ol>
                    <div class="outline">{outline}</div>
                    <Cursor shown scroll selection />
                </div>
                <Overview scroll />
            </div>
        </section>
    }
}
