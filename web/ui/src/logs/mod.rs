//! The logs, one row per node, aligned by index. A cursor chooses an entry to look at.
//!
//! [`scroll`] moves the indices in view for the wheel, the [`overview`], the [`choosers`] and the
//! [`cursor`]. Each [`row`] draws a log, and [`entry`] shows the chosen entry.

mod choosers;
mod cursor;
pub mod entry;
mod overview;
mod pinch;
mod row;
mod scroll;

use leptos::prelude::*;
use leptos::web_sys::WheelEvent;
use leptos::{ev, html};

use self::choosers::Choosers;
use self::cursor::Cursor;
use self::overview::Overview;
use self::row::Row;
use self::scroll::Scroll;
use crate::parts::action::{ActionMessage, ActionStatus};
use crate::parts::visibility::in_sight;
use crate::shown::Shown;
use crate::shown::entry::EntrySelection;
use view_model::logs::window::Window;
use view_model::text::figures::grouped;

#[component]
pub fn Logs(shown: Shown, selection: EntrySelection) -> impl IntoView {
    let panel = NodeRef::<html::Section>::new();
    let rows = NodeRef::<html::Div>::new();
    let follows = shown.follows(in_sight(panel));
    let scroll = Scroll::new(shown, follows);
    let window = scroll.window;
    // The rows have their names on the left, in rem.
    const NAMES: f64 = 1.75;
    let has_commands = Memo::new(move |_| shown.has_commands());
    let fit = move || {
        let width = rows.get_untracked().map_or(0, |r| r.client_width());
        let rem = rem();
        scroll.fit(
            f64::from(width) - NAMES * rem,
            rem,
            has_commands.get_untracked(),
        );
    };
    Effect::new(move |_| {
        rows.track();
        has_commands.track();
        request_animation_frame(fit);
    });
    let resized = window_event_listener(ev::resize, move |_| fit());
    on_cleanup(move || resized.remove());
    let action = ActionStatus::passing();
    let ends = move || {
        let Window { from, to } = window.get();
        format!("{} to {}", grouped(from), grouped(to))
    };
    let wheel = move |event: WheelEvent| {
        let width = rows.get_untracked().map_or(0, |r| r.client_width());
        scroll.wheel(&event, f64::from(width));
    };
    view! {
        <section class="logs" id="pane-logs" aria-labelledby="logs-title" node_ref=panel>
            <div class="head">
                <h2 id="logs-title">"Logs"</h2>
                <span class="count" title="Visible indices" data-testid="logs-range">{ends}</span>
                <Choosers shown scroll selection action />
            </div>
            <div class="scroller" on:wheel=wheel>
                <div class="rows" node_ref=rows>
                    <ol data-testid="logs">
                        <For each=move || shown.ids.get() key=|id| *id let:id>
                            <Row shown id window follows />
                        </For>
                    </ol>
                    <Cursor shown scroll selection />
                </div>
                <Overview scroll />
            </div>
            <p class="legend">
                <span class="pair" title="Each colour is a term. The number is the term, too">
                    <span class="sample terms"></span>"term"
                </span>
                <span class="pair" title="Not known to be committed. All others are">
                    <span class="sample uncommitted"></span>"uncommitted"
                </span>
                <span class="pair" title="The node has applied its log up to here">
                    <span class="sample mark"></span>"applied"
                </span>
                <span class="pair" title="No longer in the log, but in the node's snapshot">
                    <span class="sample folded"></span>"snapshot"
                </span>
                <span class="pair" title="The leader knows that the follower's log is on its disk up to here">
                    <span class="sample match"></span>"match"
                </span>
                <span class="pair" title="The next entry that the leader sends to the follower begins here">
                    <span class="sample next"></span>"next"
                </span>
            </p>
            <ActionMessage action hook="logs-told" />
        </section>
    }
}

/// How many pixels 1 rem has. People can choose larger text.
fn rem() -> f64 {
    let root = document().document_element();
    let style = root.and_then(|it| window().get_computed_style(&it).ok().flatten());
    let size = style.and_then(|it| it.get_property_value("font-size").ok());
    let size = size.and_then(|it| it.trim_end_matches("px").parse().ok());
    size.unwrap_or(16.0)
}
