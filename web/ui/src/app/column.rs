//! The side column: the guide, and the data below it.

use leptos::prelude::*;

use super::state::AppState;
use crate::app::openers::{DiagramSwitch, TimelineButton};
use crate::cluster::logs::entry::Entry;
use crate::cluster::time_bar::verdict::Findings;
use crate::data::keys::recent::{KeyList, RecentKeys};
use crate::data::write::Write;
use crate::data::write::counter::Counter;
use crate::data::write::judge::Verdict;
use crate::experiments::measure::Measuring;
use crate::experiments::results::ResultList;
use crate::lessons::guide::Guide;
use crate::lessons::narrator::Narrator;
use crate::lessons::puzzle::PuzzlePanel;
use crate::state::navigation::Navigation;
use crate::state::shown::entry::EntrySelection;
use crate::state::shown::keys::KeySource;
use crate::state::shown::marked::Marked;

#[component]
pub fn Column(
    app: AppState,
    marked: Marked,
    keys: KeySource,
    selection: EntrySelection,
    measuring: Measuring,
    diagram: DiagramSwitch,
) -> impl IntoView {
    let AppState {
        client,
        live,
        reports,
        shown,
        player,
        controls,
        guide,
        summary,
        requests,
        ..
    } = app;
    let (capabilities, virtual_time, ledger) = (shown.capabilities, live.virtual_time, live.ledger);
    let navigation = Navigation::get();
    let list = KeyList::default();
    // Whether the visitor has begun to use the cluster.
    let has_begun = Memo::new(move |had| {
        had == Some(&true) || requests.shown.read().is_some() || summary.read().help.is_some()
    });
    view! {
        <div class="column" class:begun=has_begun>
            <Show when=move || shown.foreign.get()>
                <Findings player selection />
            </Show>
            <Show when=move || virtual_time.with(|moment| moment.game.is_some())>
                <PuzzlePanel client virtual_time marked named=guide.entry />
            </Show>
            {(capabilities.control && !shown.is_puzzle)
                .then(|| {
                    view! {
                        <Guide guide client controls player virtual_time summary marked measuring>
                            <Narrator shown guide />
                        </Guide>
                    }
                })}
            {(!capabilities.control)
                .then(|| {
                    view! {
                        <aside class="guide only-results" aria-label="Results">
                            <ResultList results=controls.results player measuring />
                            <p class="hint">"Elections, members that stop answering, and writes without an answer will be listed here."</p>
                            <TimelineButton shown />
                        </aside>
                    }
                })}
            <div class="data-panel">
                <Write
                    client
                    shown
                    controls
                    typed=keys.typed
                    list
                    requests
                    show_steps=move |index| {
                        navigation.leave_timeline();
                        diagram.need();
                        selection.ask(index);
                    }
                />
                {capabilities.disks.then(|| view! { <Counter client shown ledger summary offers_rates=true /> })}
                <RecentKeys shown source=keys list />
                <Verdict shown verdict=reports.verdict ledger />
            </div>
            <Show when=move || !shown.is_puzzle || selection.index().is_some()>
                <Entry shown selection />
            </Show>
        </div>
    }
}
