//! The archive's buttons, and its menu, which lists what it has.

use leptos::prelude::*;
use leptos::task::spawn_local;
use model::archive::{ARCHIVE, ArchiveState};
use model::worker::inside::{DiskPage, DiskQuery, PAIRS_MAX, RecordRow, SnapshotRow};
use model::{Actor, ClusterAction, Place, Stored};
use view_model::archive::unreadable;
use view_model::logs::command::entry_text;
use view_model::text::figures::{bytes, count, grouped};

use super::Controls;
use super::backups::Backups;
use super::question::Question;
use crate::state::live::archive::RECORDS;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::focus::focus_control;
use crate::widgets::visible_text::data;
use view_model::navigation::control::Control;

impl Controls {
    fn needs_restore(self) -> bool {
        self.live.status.track();
        self.client
            .cluster()
            .control()
            .is_ok_and(|control| control.archive.is_needed())
    }

    fn archive_state(self) -> ArchiveState {
        self.live
            .archive
            .read()
            .as_ref()
            .map(|status| status.state)
            .unwrap_or_default()
    }
}

#[component]
pub fn BreakButton(controls: Controls, action: ActionStatus, hook: &'static str) -> impl IntoView {
    let is_broken = move || controls.archive_state() == ArchiveState::Broken;
    let toggle = move |_| {
        action.run(async move {
            let toggle = match untrack(is_broken) {
                true => ClusterAction::RepairArchive,
                false => ClusterAction::BreakArchive,
            };
            controls.client.act(toggle).await.map(|_| String::new())
        })
    };
    view! {
        <button
            class="break-archive"
            type="button"
            data-testid=hook
            title="A broken archive keeps its data, but no node can reach it"
            on:click=toggle
        >
            {move || if is_broken() { "Repair" } else { "Break" }}
        </button>
    }
}

/// It only acts while the archive has everything.
#[component]
pub fn WipeDisksButton(controls: Controls, action: ActionStatus) -> impl IntoView {
    let members = controls.live.members;
    let wipe = move || {
        action.run(async move {
            let control = controls.client.cluster().control()?;
            control.archive.check_complete().await?;
            // The leader goes last, or the others would begin an election.
            let (mut ids, leader) = (
                members.get_untracked(),
                controls.live.status.read_untracked().leader,
            );
            ids.sort_unstable_by_key(|id| *id == leader);
            let wipes = Vec::from_iter(ids.into_iter().map(ClusterAction::Wipe));
            control
                .act_all(Actor::Visitor, &wipes)
                .await
                .map(|_| String::new())
        })
    };
    let is_asking = RwSignal::new(false);
    let answer = Callback::new(move |is_confirmed| {
        is_asking.set(false);
        focus_control(Control::ArchiveButton);
        if is_confirmed {
            wipe();
        }
    });
    let text = "Crash the nodes and wipe their disks? They can never run again. Writes stop until you restore new nodes from the archive.";
    view! {
        <Show when=move || is_asking.get() && !controls.needs_restore()>
            <Question text verb="Wipe" hook="wipe-disks" answer />
        </Show>
        <button
            class="danger"
            type="button"
            data-testid="wipe-disks"
            // The label depends on the number of members, so the button would move when they become known.
            hidden=move || members.read().is_empty()
            class:idle=move || controls.needs_restore()
            title="Crashes the nodes and wipes their disks. The archive stays"
            on:click=move |_| is_asking.set(true)
        >
            {move || if members.read().len() == 2 { "Wipe both nodes…" } else { "Wipe all nodes…" }}
        </button>
    }
}

#[component]
pub fn ArchiveMenu(controls: Controls, action: ActionStatus) -> impl IntoView {
    let newest = DiskQuery {
        limit: RECORDS,
        ..DiskQuery::default()
    };
    let (query, page) = (RwSignal::new(newest), RwSignal::new(DiskPage::default()));
    Effect::new(move |_| {
        match (
            query.get(),
            controls.live.archive_rows.get(),
            controls.client.cluster().control(),
        ) {
            (query, _, Ok(control)) if query != newest => spawn_local(async move {
                match control.disks.read(ARCHIVE, query).await {
                    Ok(read) => _ = page.try_set(read),
                    Err(error) => action.fail(error),
                }
            }),
            (_, rows, _) => page.set(rows.unwrap_or_default()),
        }
    });
    let keys = move || {
        page.read()
            .snapshots
            .first()
            .and_then(|row| Some(row.content.as_ref()?.data.keys))
            .unwrap_or(0)
    };
    let next_skip = move || {
        Some(query.get().skip_pairs? + PAIRS_MAX as u32).filter(|skip| u64::from(*skip) < keys())
    };
    let older = move || {
        page.with(|page| {
            page.records
                .first()
                .filter(|_| page.older > 1)
                .map(|row| row.seq)
        })
    };
    view! {
        <p>"Replies to clients wait until the archive has the committed entries. That isn't part of Raft."</p>
        <Destroy controls action />
        <ActionMessage action />
        <div class="archive-rows" data-testid="archive-rows">
            {move || {
                page.read().snapshots.first().map_or_else(|| view! { <h3>"No snapshot"</h3> }.into_any(), snapshot)
            }}
            <button
                type="button"
                hidden=move || keys() <= PAIRS_MAX as u64
                data-repeats
                on:click=move |_| {
                    let skip = next_skip().or(Some(0));
                    query.write().skip_pairs = skip;
                }
            >
                {move || if next_skip().is_some() { "Next keys" } else { "First keys" }}
            </button>
            <h3>"Write-ahead log (WAL): the entries after it"</h3>
            <ul>{move || page.read().records.iter().flat_map(record).collect_view()}</ul>
            <button
                type="button"
                hidden=move || older().or(query.get().before).is_none()
                data-repeats
                on:click=move |_| query.write().before = older()
            >
                {move || if older().is_some() { "Older entries" } else { "Newest entries" }}
            </button>
        </div>
    }
}

fn snapshot(row: &SnapshotRow) -> AnyView {
    let about = row
        .content
        .as_ref()
        .map_or(unreadable(row.is_newer).to_owned(), |content| {
            format!(
                "{}, {}",
                count(content.data.keys, "key", "keys"),
                bytes(row.bytes)
            )
        });
    let pairs = row.content.iter().flat_map(|content| &content.data.pairs);
    view! {
        <h3>{format!("Snapshot up to index {}: {about}", grouped(row.index))}</h3>
        <ul>
            {pairs
                .map(|pair| {
                    view! {
                        <li class="data" translate="no">
                            {data(&pair.key)}
                            " = "
                            {data(&pair.value)}
                        </li>
                    }
                })
                .collect_view()}
        </ul>
    }
    .into_any()
}

fn record(row: &RecordRow) -> Vec<AnyView> {
    let Some(content) = &row.content else {
        return vec![view! { <li class="bad">{format!("This record is {}.", unreadable(row.is_newer))}</li> }.into_any()];
    };
    let line = |place: String, text: &str| {
        view! {
            <li>
                <small>{place}</small>
                <span class="data" translate="no">
                    {data(text)}
                </span>
            </li>
        }
        .into_any()
    };
    let skipped = content
        .entries
        .first()
        .filter(|first| first.index > content.first_index);
    let skipped = skipped.map(|first| {
        line(
            format!(
                "index {} to {}",
                grouped(content.first_index),
                grouped(first.index - 1)
            ),
            "…",
        )
    });
    skipped
        .into_iter()
        .chain(content.entries.iter().map(|entry| {
            line(
                format!("index {}, term {}", grouped(entry.index), entry.term),
                &entry_text(entry),
            )
        }))
        .collect()
}

#[derive(Clone, Copy)]
enum Harm {
    Damage,
    Wipe,
}

#[component]
fn Destroy(controls: Controls, action: ActionStatus) -> impl IntoView {
    let asked = RwSignal::new(None::<Harm>);
    let destroy = move |harm| {
        action.run(async move {
            let harming = match harm {
                Harm::Damage => ClusterAction::damage(ARCHIVE, Stored::Wal, Place::Last),
                Harm::Wipe => ClusterAction::WipeArchive,
            };
            controls.client.act(harming).await?;
            Ok(match harm {
                Harm::Damage => "You damaged the archive.",
                Harm::Wipe => "You wiped the archive.",
            }
            .to_owned())
        });
    };
    let question = move |harm| {
        let (what, verb) = match harm {
            Harm::Damage => (
                "Flip a bit in the last record of the archive's WAL?",
                "Damage",
            ),
            Harm::Wipe => ("Wipe the archive?", "Wipe"),
        };
        let then = move || {
            if controls.needs_restore() {
                "Committed writes that no node has are then lost for good."
            } else {
                "When a leader notices, it fills the archive with a new snapshot."
            }
        };
        let answer = Callback::new(move |is_confirmed| {
            asked.set(None);
            focus_control(Control::CloseMenu);
            if is_confirmed {
                destroy(harm);
            }
        });
        view! {
            <Question text=Signal::derive(move || format!("{what} {}", then())) verb hook="archive" answer>
                <Show when=move || controls.needs_restore()>
                    <Backups controls />
                </Show>
            </Question>
        }
    };
    view! {
        <div class="acts">
            <BreakButton controls action hook="menu-break-archive" />
            <button type="button" data-testid="damage-archive" on:click=move |_| asked.set(Some(Harm::Damage))>
                "Damage…"
            </button>
            <button type="button" data-testid="wipe-archive" on:click=move |_| asked.set(Some(Harm::Wipe))>
                "Wipe…"
            </button>
        </div>
        {move || asked.get().map(question)}
    }
}
