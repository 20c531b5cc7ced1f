//! The archive below the nodes, the leader's line to it, and the picture of a restore.

use leptos::prelude::*;
use model::archive::{ArchiveState, RestoreStatus, RestoreStep};
use model::worker::inside::Entry;
use view_model::archive::{STEPS, data_line, last_entries, remark, snapshot_line, unreadable};
use view_model::logs::command::entry_text;
use view_model::map::client::archive_line;
use view_model::map::ring::Ring;
use view_model::text::bidi::isolated;
use view_model::text::figures::{grouped, short_id};

use crate::cluster::controls::Controls;
use crate::cluster::controls::archive::{BreakButton, WipeDisksButton};
use crate::state::navigation::Navigation;
use crate::state::shown::Shown;
use crate::widgets::action::ActionStatus;
use crate::widgets::visible_text::data;
use view_model::navigation::control::Control;
use view_model::navigation::open::Menu;

/// How much of the map's width gives room for one letter of the WAL, and for one of the snapshot.
const WAL_LETTER_WIDTH: f64 = 17.5;
const SNAPSHOT_LETTER_WIDTH: f64 = 38.0;
/// A narrow map leaves out the index.
const SNAPSHOT_LETTERS_MIN: usize = 15;

#[component]
pub fn Archive(
    shown: Shown,
    controls: Controls,
    action: ActionStatus,
    size: RwSignal<(f64, f64)>,
) -> impl IntoView {
    let navigation = Navigation::get();
    let state = Memo::new(move |_| shown.archive().map(|status| status.state));
    let restore = Memo::new(move |_| shown.archive()?.restore);
    let step = move || restore.read().as_ref().map(|restore| restore.step);
    let words = move || {
        if shown.is_past() {
            Some("isn't recorded for the past".to_owned())
        } else {
            shown
                .archive_rows()
                .and(shown.archive().as_ref().map(remark))
                .or(Some("is being read…".to_owned()))
        }
    };
    let snapshot = move || {
        let row = shown.archive_rows()?.snapshots.pop()?;
        let is_empty = row
            .content
            .as_ref()
            .is_some_and(|content| content.data.keys == 0);
        let text = row
            .content
            .map_or(unreadable(row.is_newer).to_owned(), |content| {
                snapshot_line(
                    &content,
                    SNAPSHOT_LETTERS_MIN.max((size.get().0 / SNAPSHOT_LETTER_WIDTH) as usize),
                )
            });
        Some(view! {
            <b class=if is_empty { "none" } else { "data" } translate="no">
                {isolated(&text)}
            </b>
            <small>{format!("up to index {}", grouped(row.index))}</small>
        })
    };
    let cell = move |entry: Result<&Entry, &'static str>| {
        match entry {
        Ok(entry) => view! {
            <b
                class=format!("log-entry committed term-{}", shown.term_colours.read().of(entry.term))
                class:minor=entry.key.is_none()
                translate="no"
                title=format!("Entry {} of term {}", entry.index, entry.term)
            >
                {data(&entry_text(entry))}
            </b>
        }.into_any(),
        Err(word) => view! { <b class="log-entry bad">{word}</b> }.into_any(),
    }
    };
    let wal = move || {
        let rows = shown.archive_rows()?;
        let (entries, has_more) = last_entries(&rows, (size.get().0 / WAL_LETTER_WIDTH) as usize);
        Some(view! {
            {has_more.then_some("…")}
            {entries.into_iter().map(cell).collect_view()}
        })
    };
    view! {
        {move || {
            restore
                .get()
                .filter(|restore| restore.step < RestoreStep::Start)
                .map(|restore| view! { <NewNodes shown restore /> })
        }}
        <section
            class="card archive"
            class:fails=move || state.get().is_some_and(|state| state != ArchiveState::Complete)
            aria-labelledby="archive-title"
            data-testid="archive"
            data-claims=move || format!("{:?} step={:?}", state.get().unwrap_or_default(), step())
        >
            <div class="head">
                <h3 id="archive-title">"Archive"</h3>
                <p>{words}</p>
                <div class="acts" class:idle=move || shown.is_past()>
                    <WipeDisksButton controls action />
                    <BreakButton controls action hook="break-archive" />
                    <button
                        class="opens-form"
                        type="button"
                        data-testid=Control::ArchiveButton.test_id()
                        aria-haspopup="dialog"
                        aria-expanded=move || navigation.is_open(Menu::Archive).to_string()
                        on:click=move |_| navigation.toggle_menu(Menu::Archive)
                    >
                        "Look inside"
                    </button>
                </div>
            </div>
            <span class="label">"Snapshot"</span>
            <p class="snapshot" class:used=move || step() == Some(RestoreStep::Snapshot) data-testid="archive-snapshot">
                {snapshot}
            </p>
            <span class="label" title="Write-ahead log: the entries after the snapshot">
                "WAL"
            </span>
            <p class="wal" class:used=move || step() == Some(RestoreStep::Wal) data-testid="archive-wal">
                {wal}
            </p>
        </section>
    }
}

/// Covers the map until the new nodes start.
#[component]
fn NewNodes(shown: Shown, restore: RestoreStatus) -> impl IntoView {
    let card = |id, class: &'static str, word: &'static str, below: String, pairs: String| {
        view! {
            <li class=format!("card {class}") data-testid=format!("restore-node-{id}")>
                <i>{short_id(id)}</i>
                <b>{word}</b>
                <small>{below}</small>
                <p class="data" translate="no">
                    {isolated(&pairs)}
                </p>
            </li>
        }
    };
    let old = move |id| {
        card(
            id,
            "old",
            "shut out",
            if shown.is_wiped(id) {
                "disk is wiped"
            } else {
                ""
            }
            .to_owned(),
            String::new(),
        )
    };
    let new = |id: &u64| match restore.step {
        RestoreStep::ShutOut => card(*id, "new", "new", "disk is empty".to_owned(), String::new()),
        _ => card(
            *id,
            "new loads",
            "new",
            format!("up to index {}", grouped(restore.index)),
            data_line(&restore.data, 22),
        ),
    };
    let steps = STEPS.map(|(step, words)| view! { <li aria-current=(step == restore.step).then_some("step")>{words}</li> });
    view! {
        <div
            class="restoring"
            style=("--source", if restore.step == RestoreStep::Wal { "'↑ WAL'" } else { "'↑ snapshot'" })
        >
            <ol>{steps}</ol>
            <ul>{move || shown.members.get().into_iter().map(old).collect_view()}</ul>
            <ul>{restore.nodes.iter().map(new).collect_view()}</ul>
        </div>
    }
}

#[component]
pub fn ArchiveLine(shown: Shown, ring: StoredValue<Ring>) -> impl IntoView {
    let writer = Memo::new(move |_| {
        Some((
            shown.archive()?.state == ArchiveState::Broken,
            shown.status(|status| status.leader),
        ))
    });
    move || {
        let (is_broken, leader) = writer.get()?;
        let (from, to) = archive_line(&ring.read_value(), leader)?;
        Some(
            view! { <path class="archive-line" class:bad=is_broken d=format!("M{:.0} {:.0}V{:.0}", from.x, from.y, to.y)></path> },
        )
    }
}
