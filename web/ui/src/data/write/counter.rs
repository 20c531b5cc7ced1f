//! *Keep writing*: its switch, its rate, a bar for each second, and how many writes were committed or lost.

use leptos::prelude::*;

use crate::state::live::Client;
use crate::state::load_form::LoadForm;
use crate::state::shown::Shown;
use crate::widgets::action::{ActionMessage, ActionStatus};
use model::experiments::ledger::Ledger;
use model::experiments::write_rate::WriteRate;
use model::{ClusterAction, label};
use view_model::counter::seconds::Bar;
use view_model::counter::{Doubt, Verdict, details, total};
use view_model::summary::{Help, Summary};

#[component]
pub fn Counter(
    client: Client,
    shown: Shown,
    ledger: RwSignal<Ledger>,
    summary: Memo<Summary>,
    #[prop(optional)] offers_rates: bool,
) -> impl IntoView {
    let action = ActionStatus::passing();
    let is_on = Memo::new(move |_| ledger.read().is_on);
    let switch = move |is_on| {
        action.run(async move {
            let switching = client.cluster().control()?.counter.switching(is_on);
            client.act(switching).await?;
            Ok(String::new())
        })
    };
    let doubt = Memo::new(move |last: Option<&Doubt>| {
        let is_majority_lost =
            matches!(summary.read().help, Some(Help::Continue(_) | Help::Restore));
        last.copied()
            .unwrap_or_default()
            .next(&ledger.read(), is_majority_lost)
    });
    let verdict = Memo::new(move |_| {
        doubt
            .get()
            .verdict(&ledger.read(), browser::clock::wall_ms())
    });
    let total = Memo::new(move |_| total(&ledger.read(), verdict.get()));
    let tone = move || match verdict.get() {
        Verdict::Lost(_) => "bad",
        _ if ledger.read().is_waiting => "warn",
        Verdict::NoneLost => "good",
        _ => "",
    };
    let seconds = shown.seconds_of_writes();
    let claims = move || {
        ledger.with(|ledger| {
            format!(
                "on={} saved={} lost={} {:?} {:?}",
                ledger.is_on,
                ledger.saved,
                ledger.lost,
                seconds.read().cause,
                verdict.get()
            )
        })
    };
    let is_explained = RwSignal::new(false);
    let bars = Memo::new(move |_| seconds.read().bars.clone());
    let bar = |bar: Bar| {
        view! { <i class:waits=bar == Bar::Downtime class:skipped=bar == Bar::Unknown class:lost=bar == Bar::Lost></i> }
    };
    view! {
        <div class="counter" class:past=move || shown.is_past() data-testid="counter" data-claims=claims>
            <button
                class="bare"
                type="button"
                role="switch"
                aria-checked=move || is_on.get().to_string()
                aria-disabled=move || action.disabled()
                data-testid="keep-writing"
                title="Adds 1 to the key “count” every second, and checks that no committed number is lost"
                on:click=move |_| switch(!is_on.get_untracked())
            >
                {label!(keep_writing)}
            </button>
            {move || (offers_rates && is_on.get()).then(|| view! { <Rate client ledger action /> })}
            <Show when=move || { is_on.get() || ledger.read().saved > 0 || ledger.read().ticked_ms() > 0.0 }>
                <button
                    class=move || format!("bare total {}", tone())
                    type="button"
                    data-testid="counter-verdict"
                    data-live-label
                    hidden=move || total.read().is_empty()
                    aria-expanded=move || is_explained.get().to_string()
                    on:click=move |_| is_explained.update(|is_open| *is_open = !*is_open)
                >
                    {total}
                </button>
                <p class="seconds" aria-hidden="true">
                    {move || bars.get().into_iter().map(bar).collect_view()}
                </p>
                <p class="wait" data-testid="counter-downtime">{move || seconds.read().remark.clone()}</p>
                <p class="explained" data-testid="counter-details" hidden=move || !is_explained.get()>
                    {move || is_explained.get().then(|| details(&ledger.read()))}
                </p>
            </Show>
            <ActionMessage action />
        </div>
    }
}

/// The last choice leads to the load generator, which writes far faster.
#[component]
fn Rate(client: Client, ledger: RwSignal<Ledger>, action: ActionStatus) -> impl IntoView {
    let (rate, shows_rate_again) = (Memo::new(move |_| ledger.read().rate), Trigger::new());
    let load_form = LoadForm::get();
    let choose = move |event| {
        let value = event_target_value(&event);
        let chosen = WriteRate::ALL
            .into_iter()
            .find(|rate| rate.per_second().to_string() == value);
        match chosen {
            Some(_) => action.run_anyway(async move {
                let switched = client.act(ClusterAction::KeepWriting(chosen)).await;
                shows_rate_again.notify();
                switched.map(|_| String::new())
            }),
            None => {
                shows_rate_again.notify();
                load_form.open();
            }
        }
    };
    let option = |rate: WriteRate| {
        view! { <option value=rate.per_second()>{format!("{} per second", rate.per_second())}</option> }
    };
    view! {
        <select
            aria-label="Rate of writes"
            data-testid="write-rate"
            prop:value=move || {
                shows_rate_again.track();
                rate.get().per_second().to_string()
            }
            on:change=choose
        >
            {WriteRate::ALL.map(option)}
            <option value="load">"More…"</option>
        </select>
    }
}
