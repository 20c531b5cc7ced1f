//! The selected trial: where its time went, and what doesn't carry over to real servers.

use leptos::prelude::*;

use crate::state::replay::Replay;
use model::experiments::measure::row::{Election, Row, RowId};
use model::experiments::measure::trial::GIVE_UP_TIMEOUTS;
use view_model::measure::words;
use view_model::navigation::replays::ReplayInput;
use view_model::text::figures::grouped;

/// A row, and the place of one of its trials.
pub type Chosen = RwSignal<Option<(RowId, usize)>>;

#[component]
pub fn TrialDetails(
    selected: Memo<Option<(Row, usize)>>,
    chosen: Chosen,
    runs: Memo<bool>,
    children: Children,
) -> impl IntoView {
    let replay = Replay::get();
    let election = Memo::new(move |_| {
        selected
            .get()
            .map(|(row, place)| row.trials[place])
            .filter(|trial| trial.discarded.is_none())?
            .election
    });
    let victory_ms = move || {
        let (row, place) = selected.get().filter(|_| !runs.get())?;
        replay.victory_ms(
            election.get()?.term,
            row.trials[place].at_ms,
            GIVE_UP_TIMEOUTS * row.conditions.timeout_ms as f64,
        )
    };
    let choose = move |event| {
        chosen.set(
            selected
                .get_untracked()
                .map(|(row, _)| row.id())
                .zip(event_target_value(&event).parse().ok()),
        )
    };
    let current = move || {
        selected
            .get()
            .map(|(row, place)| words::trial(place, &row.trials[place]))
    };
    let options = move || {
        let (row, current) = selected.get()?;
        Some(
            row.trials
                .iter()
                .enumerate()
                .map(|(place, trial)| {
                    view! {
                        <option value=place prop:selected=place == current>
                            {words::trial(place, trial)}
                        </option>
                    }
                })
                .collect_view(),
        )
    };
    let notes = move || {
        let (row, place) = selected.get()?;
        let own = words::trial_note(&row.trials[place]);
        Some(
            own.into_iter()
                .chain([words::LEGEND.to_owned()])
                .chain(words::caveats(&row).map(str::to_owned))
                .map(|note| view! { <p class="hint">{note}</p> })
                .collect_view(),
        )
    };
    view! {
        <div class="trial" data-testid="trial" hidden=move || selected.read().is_none()>
            <div class="head">
                <h3>
                    {move || {
                        if election.get().is_some() { "Failover time, step by step" } else { "The selected trial" }
                    }}
                </h3>
                // A screen reader would jump to this list whenever a new trial changes it.
                <Show when=move || !runs.get() fallback=move || view! { <span>{current}</span> }>
                    <select aria-label="Trial of the selected row" data-testid="trial-choice" on:change=choose>
                        {options}
                    </select>
                </Show>
                <button
                    class="link"
                    type="button"
                    data-testid="trial-replay"
                    hidden=move || victory_ms().is_none()
                    on:click=move |_| {
                        _ = untrack(victory_ms).map(|won_ms| replay.send(ReplayInput::OpenElection(won_ms)));
                    }
                >
                    "Replay this election"
                </button>
                {children()}
            </div>
            {move || election.get().map(parts)}
            {notes}
        </div>
    }
}

fn parts(election: Election) -> impl IntoView {
    let all = [
        (
            election.until_campaign_ms,
            "until a node started an election",
        ),
        (election.election_ms, "for the election"),
        (election.rest_ms, "until the next write was acknowledged"),
    ];
    view! {
        <p class="shares" aria-hidden="true">
            {all.map(|(ms, _)| view! { <i style:flex-grow=ms.to_string()></i> })}
        </p>
        <p class="parts">
            {all
                .map(|(ms, what)| {
                    view! {
                        <span>
                            <b>{grouped(ms)}" ms"</b>
                            " "
                            {what}
                            " "
                        </span>
                    }
                })}
        </p>
    }
}
