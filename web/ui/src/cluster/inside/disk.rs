//! The lower half of the panel: the snapshots and the WAL.

use leptos::html;
use leptos::prelude::*;

use super::position::Position;
use super::row::{columns, number_titles, pair, row};
use model::worker::inside::PAIRS_MAX;
use view_model::archive::unreadable;
use view_model::inside::Picture;
use view_model::inside::row::TERM_COLUMN;
use view_model::text::figures::{count, grouped};

/// Above all sequence numbers, and exact in JavaScript.
const NEWEST: u64 = (1 << 53) - 1;

/// `absence` says why no records are drawn, and `old_epoch` is that of a host which has lost the disk.
#[component]
pub fn Disk(
    picture: Memo<Picture>,
    position: Position,
    place: &'static str,
    absence: Memo<String>,
    is_past: Memo<bool>,
    old_epoch: Memo<Option<u64>>,
    records: NodeRef<html::Div>,
    /// An empty row that has the size of the axis.
    ruler: NodeRef<html::Div>,
) -> impl IntoView {
    let wal = Memo::new(move |_| picture.read().wal.clone());
    let snapshots = Memo::new(move |_| picture.read().snapshots.len());
    let has_older =
        move || wal.with(|wal| wal.has_read_older || wal.older > 0 && !position.is_replay());
    let has_gaps =
        move || wal.with(|wal| wal.rows.iter().find_map(|row| row.seq) > Some(wal.older + 1));
    let older = move |_| {
        if untrack(has_older) {
            position.show_records(wal.read_untracked().rows.iter().find_map(|row| row.seq));
        }
    };
    view! {
        <div class="band disk" role="group" aria-labelledby="disk-title" data-testid="disk">
            <div class="title">
                <h3 id="disk-title">"Disk"</h3>
                <p>"survives a crash"<span class="wide">" · "{place}</span></p>
                <p
                    class="owner"
                    data-testid="disk-owner"
                    class:contested=move || old_epoch.get().is_some()
                    title="Each start raises the epoch. Only the worker with the newest epoch may write"
                >
                    {move || old_epoch.get().map(|epoch| view! { <s>{format!("old worker: epoch {epoch}")}</s> })}
                    {move || {
                        picture.read().disk_epoch.map(|epoch| view! { <span>{format!("owner: epoch {epoch}")}</span> })
                    }}
                </p>
            </div>
            <For each=move || 0..snapshots.get() key=|nth| *nth let:nth>
                <Snapshot picture position nth is_past />
            </For>
            <div class="line wal-title">
                <h4 class="name">"WAL"</h4>
                {number_titles()}
                <p>
                    <span class="wide">
                        "the write-ahead log"{move || has_gaps().then_some(" · old records get merged or deleted")}
                    </span>
                    <button
                        class="quiet"
                        type="button"
                        data-testid="older-records"
                        data-repeats
                        on:click=older
                        hidden=move || wal.with(|wal| wal.older + wal.newer == 0)
                        aria-disabled=move || (!has_older()).then_some("true")
                    >
                        {move || format!("▴ {} older", grouped(wal.read().older))}
                    </button>
                    <button
                        class="quiet"
                        type="button"
                        data-testid="newest-records"
                        on:click=move |_| position.show_records(Some(NEWEST))
                        hidden=move || position.before.get().is_none() && wal.read().newer == 0
                        aria-disabled=move || (wal.read().newer == 0).then_some("true")
                    >
                        "▾ newest"
                    </button>
                </p>
            </div>
            <div class="records" node_ref=records>
                <div class="line ruler">
                    <div node_ref=ruler></div>
                </div>
                <div data-testid="records">
                    {move || wal.get().rows.into_iter().map(row).collect_view()}
                    <p class="absence" data-testid="disk-absent" hidden=move || !wal.read().rows.is_empty()>
                        {absence}
                    </p>
                </div>
            </div>
        </div>
    }
}

/// The newest snapshot, or an older one.
#[component]
fn Snapshot(
    picture: Memo<Picture>,
    position: Position,
    nth: usize,
    is_past: Memo<bool>,
) -> impl IntoView {
    let snapshot = Memo::new(move |_| picture.read().snapshots.get(nth).cloned());
    let keys = move || Some(snapshot.get()?.row.content?.data.keys);
    let skipped = move || {
        if position.is_replay() {
            0
        } else {
            u64::from(position.skip_pairs.get())
        }
    };
    let contents = move || {
        let row = snapshot.get()?.row;
        Some(match (row.content, row.damage) {
            (Some(content), _) if content.data.keys == 0 => {
                view! { <span class="hint">{if row.index <= 1 { "empty at first" } else { "no keys" }}</span> }.into_any()
            }
            (Some(content), _) => content
                .data
                .pairs
                .iter()
                .map(|it| pair(it, None))
                .collect_view()
                .into_any(),
            (None, Some(damage)) => {
                view! {
                    <span class="note problem" title=damage>
                        <span>{unreadable(row.is_newer)}</span>
                    </span>
                }
                    .into_any()
            }
            (None, None) => view! { <span class="hint">{if is_past.get() { "not recorded" } else { "reading…" }}</span> }.into_any(),
        })
    };
    let class = move || {
        let it = snapshot.get()?;
        let classes = [
            ("line snapshot", true),
            ("older", it.is_older),
            ("active", it.is_loaded || it.is_from_leader),
            ("damaged", it.row.damage.is_some()),
        ];
        Some(
            Vec::from_iter(
                classes
                    .into_iter()
                    .filter_map(|(class, is_on)| is_on.then_some(class)),
            )
            .join(" "),
        )
    };
    let page = PAIRS_MAX as u64;
    let which = move || match keys()? {
        0 => None,
        keys if keys <= page || skipped() >= keys => {
            Some(format!("{} · ", count(keys, "key", "keys")))
        }
        keys => Some(format!(
            "keys {} to {} of {} · ",
            grouped(skipped() + 1),
            grouped(keys.min(skipped() + page)),
            grouped(keys)
        )),
    };
    let is_at_end = move || keys().is_none_or(|keys| skipped() + page >= keys);
    let is_whole = RwSignal::new(false);
    let turn = move |_| {
        is_whole.set(true);
        position.skip_pairs.set(if untrack(is_at_end) {
            0
        } else {
            (untrack(skipped) + page) as u32
        })
    };
    let name = if nth == 0 { "Snapshot" } else { "Fallback" };
    view! {
        <div
            class=class
            data-testid=if nth == 0 { "disk-snapshot" } else { "disk-fallback" }
            data-index=move || snapshot.get().map(|it| it.row.index)
        >
            <span class="name">{name}</span>
            <div
                class="pairs"
                role="group"
                aria-label=name
                tabindex="0"
                class:whole=is_whole
                on:click=move |_| is_whole.update(|it| *it = !*it)
                style:grid-column=move || snapshot.get().map(|it| columns((TERM_COLUMN, it.last_column)))
            >
                <p>{contents}</p>
            </div>
            <p class="about">
                {move || {
                    snapshot
                        .get()
                        .filter(|it| it.is_from_leader)
                        .map(|_| view! { <strong data-testid="from-leader">"sent by the leader"</strong> })
                }} {(nth > 0).then_some("the older snapshot · ")}{which}{move || snapshot.get().map(|it| it.words())}
                <button
                    class="quiet"
                    type="button"
                    data-testid="next-keys"
                    data-repeats
                    on:click=turn
                    hidden=move || position.is_replay() || skipped() == 0 && is_at_end()
                >
                    {move || if is_at_end() { "first keys" } else { "next keys ›" }}
                </button>
            </p>
        </div>
    }
}
