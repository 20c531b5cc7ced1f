//! The list *What happened*, at the top of the side column. [`view_model::results`] makes its rows, and [`row`] draws one.

mod anchor;
mod announcer;
mod row;

use leptos::ev::{self, PointerEvent};
use leptos::html;
use leptos::prelude::*;

use self::anchor::Anchor;
use self::announcer::Announcer;
use self::row::ResultRow;
use crate::experiments::measure::Measuring;
use crate::panels::share::{Place, ShareMenu};
use crate::state::results::Results;
use crate::state::shown::player::Player;
use crate::widgets::focus::focus_first;
use crate::widgets::input::matches_media;
use crate::widgets::signal::set_if_changed;
use view_model::results::Input;
use view_model::results::numbers::dropped_count;
use view_model::results::row::{Row, RowId};
use view_model::text::figures::count;

/// In such a window, the list has room for [`ROWS_IN_VIEW`] closed rows, or for one open row.
const LOW_WINDOW: &str = "(min-width: 720px) and (max-height: 719px)";
const ROWS_IN_VIEW: usize = 4;

/// The list takes the place of the welcome, so it stays hidden while the visitor has only changed settings.
#[component]
pub fn ResultList(results: Results, player: Player, measuring: Measuring) -> impl IntoView {
    let shown = player.shown;
    let (current, chosen) = (results.shown, results.chosen);
    // While the pointer aims at the rows, they stay as they are.
    let is_held = RwSignal::new(false);
    let rows = Memo::new(move |held: Option<&Vec<Row>>| match held {
        Some(held) if is_held.get() => held.clone(),
        _ => {
            is_held.track();
            current.get()
        }
    });
    let has_news = move || is_held.get() && *current.read() != *rows.read();
    let newest = Memo::new(move |_| rows.read().last().map(|row| row.id));
    let is_shown = Memo::new(move |_| {
        let is_wanted = |row: &Row| !row.is_only_settings() || Some(row.id) == chosen.get();
        rows.read().iter().any(is_wanted)
    });
    let is_low = RwSignal::new(matches_media(LOW_WINDOW));
    let resizes = window_event_listener(ev::resize, move |_| {
        set_if_changed(is_low, matches_media(LOW_WINDOW))
    });
    on_cleanup(move || resizes.remove());
    // While no row is chosen, the newest one is open, unless the other rows need its room.
    let open = Memo::new(move |_| {
        let has_room = !is_low.get() || rows.read().len() < ROWS_IN_VIEW;
        chosen.get().or(newest.get().filter(|_| has_room))
    });
    let list = NodeRef::<html::Ol>::new();
    let anchor = Anchor::new(list);
    // The newest row when the visitor chose one.
    let seen = RwSignal::new(None::<RowId>);
    Effect::new(move |_| match chosen.get() {
        Some(_) => {
            seen.update(|seen| *seen = seen.or(newest.get_untracked()));
            anchor.reveal();
        }
        None => {
            seen.set(None);
            anchor.release();
        }
    });
    Effect::new(move |_| {
        rows.track();
        anchor.follow();
    });
    Effect::new(move |before: Option<Option<RowId>>| {
        let Some(list) = list.get() else {
            return newest.get();
        };
        if chosen.get_untracked().is_none() {
            // Closing the row that has the keyboard's focus would lose the focus.
            if list.matches(":has(.open :focus-visible)").unwrap_or(false) {
                seen.set(before.flatten());
                chosen.set(before.flatten());
            } else {
                anchor.release();
            }
        }
        newest.get()
    });
    let unseen = Memo::new(move |_| {
        let is_new = |row: &&Row| seen.get().is_some_and(|seen| row.id > seen);
        rows.read().iter().filter(is_new).count()
    });
    let choose = move |id| chosen.update(|chosen| *chosen = (*chosen != Some(id)).then_some(id));
    // A test id must be unique, so only the newest row of each kind has it.
    let newest_with = move |has: fn(&Row) -> bool| {
        Memo::new(move |_| rows.read().iter().rfind(|row| has(row)).map(|row| row.id))
    };
    let failover = newest_with(Row::has_election);
    let installed = newest_with(|row| row.installer().is_some());
    let hook = move |id| match Some(id) {
        id if id == failover.get() => Some("failover"),
        id if id == installed.get() => Some("installed"),
        _ => None,
    };
    let shows_all = RwSignal::new(false);
    let clear = move |_| {
        results.send(Input::Clear);
        shows_all.set(false);
        request_animation_frame(|| _ = focus_first(".guide .main, .guide .page, .write input"));
    };
    let hold = move |event: PointerEvent| {
        let has_moved = event.movement_x() != 0 || event.movement_y() != 0;
        if has_moved && event.pointer_type() != "touch" && !is_held.get_untracked() {
            is_held.set(true);
        }
    };
    let dropped = Memo::new(move |_| dropped_count(&rows.read()) as u64);
    let release = move || is_held.set(false);
    view! {
        <section
            class="result-list"
            class:all=shows_all
            data-testid="results"
            aria-labelledby="results-title"
            hidden=move || !is_shown.get()
        >
            <div class="head">
                <h2 id="results-title">"What happened"</h2>
                <span class="news" data-testid="results-news" hidden=move || !has_news()>
                    "Point elsewhere to see what is new."
                </span>
                <button
                    class="link newer"
                    type="button"
                    data-testid="results-newer"
                    data-live-label
                    title="Closes the row that you have opened, and shows the newest"
                    hidden=move || unseen.get() == 0 || has_news()
                    on:click=move |_| {
                        chosen.set(None);
                        request_animation_frame(|| _ = focus_first(".result-list .line"));
                    }
                >
                    {move || format!("{} new", unseen.get())}
                </button>
                <button
                    class="link others"
                    type="button"
                    data-testid="results-others"
                    data-live-label
                    aria-expanded=move || shows_all.get().to_string()
                    on:click=move |_| {
                        shows_all.update(|all| *all = !*all);
                        chosen.set(None);
                    }
                >
                    {move || match (shows_all.get(), rows.read().len()) {
                        (true, _) => "Show less".to_owned(),
                        (false, 1) => "Show more".to_owned(),
                        (false, count) => format!("Show all {count}"),
                    }}
                </button>
                <ShareMenu place=Place::List />
                <button
                    class="link"
                    type="button"
                    data-testid="results-clear"
                    title="Removes all rows except writes that are still open. The cluster stays as it is."
                    hidden=shown.viewing
                    on:click=clear
                >
                    {model::label!(clear)}
                </button>
            </div>
            <ol node_ref=list on:pointermove=hold on:pointerleave=move |_| release()>
                <For each=move || Vec::from_iter(rows.read().iter().rev().map(|row| row.id)) key=|id| *id let:id>
                    <ResultRow
                        row=Memo::new(move |last: Option<&Row>| {
                            let row = rows.read().iter().find(|row| row.id == id).cloned();
                            row.or(last.cloned()).expect("a row is first drawn while it is listed")
                        })
                        is_open=Memo::new(move |_| open.get() == Some(id))
                        is_chosen=Memo::new(move |_| chosen.get() == Some(id))
                        hook=Signal::derive(move || hook(id))
                        choose=move || choose(id)
                        on_action=release
                        player
                        measuring
                    />
                </For>
            </ol>
            <p class="dropped" data-testid="results-dropped" hidden=move || dropped.get() == 0>
                {move || format!("{} dropped to make room.", count(dropped.get(), "older row was", "older rows were"))}
            </p>
        </section>
        <Announcer rows=results.rows />
    }
}
