//! Measures how fast the cluster is on this machine, on request, and compares that with the
//! browser's own costs.

use leptos::prelude::*;

use crate::state::live::Client;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::chooser::{chooser, numbers, sizes};
use crate::widgets::disturbance::DisturbanceWarning;
use model::api::speed::{Figures, Kind, Load};
use view_model::speed::{rows, sentence};
use view_model::text::figures::{duration, grouped};

/// (writes in flight, number of operations): some seconds on most machines.
const OPS: [(u64, u64); 4] = [(1, 300), (16, 3_000), (64, 10_000), (256, 20_000)];
const SIZES: [(u64, &str); 3] = [(16, "16 B"), (256, "256 B"), (4_096, "4 KiB")];
const BUILD: &str = if cfg!(debug_assertions) {
    "This development build is slow. For a fast one, run make serve PROFILE=release."
} else {
    "This page is a release build."
};

#[component]
pub fn Speed(client: Client, measured: RwSignal<Option<(Load, Figures)>>) -> impl IntoView {
    let action = ActionStatus::keeping();
    let kind = RwSignal::new(Kind::Put);
    let in_flight = RwSignal::new(64_u64);
    let size = RwSignal::new(256_u64);
    let busy = RwSignal::new(false);
    let measure = move |_| {
        if busy.get_untracked() || !action.may_act() {
            return;
        }
        let ops = OPS
            .iter()
            .find(|(many, _)| *many == in_flight.get_untracked());
        let load = Load {
            ops: ops.map_or(1_000, |(_, ops)| *ops),
            in_flight: in_flight.get_untracked(),
            value_bytes: size.get_untracked() as usize,
            kind: kind.get_untracked(),
        };
        let cluster = client.cluster();
        busy.set(true);
        action.run(async move {
            let figures = cluster.load.bench(load, true).await;
            // The panel may be gone by now.
            busy.try_set(false);
            Ok(sentence(load, &figures?))
        });
    };
    let kinds = [
        (Kind::Put, "put", "writes"),
        (Kind::Get, "get", "linearizable reads"),
    ];
    let kinds = kinds.map(|(kind, value, name)| (kind, value.to_owned(), name.to_owned()));
    view! {
        <div class="speed" role="group" aria-labelledby="speed-title">
            <div class="head">
                <h3 id="speed-title">"Speed test"</h3>
                <div class="choosers">
                    {chooser("Operation", "speed-kind", kinds, kind)}
                    {chooser("Requests at once", "speed-in-flight", numbers(&OPS.map(|(many, _)| many)), in_flight)}
                    {chooser("Value size", "speed-size", sizes(&SIZES), size)}
                    <button
                        type="button"
                        data-testid="measure"
                        aria-disabled=move || busy.get().then_some("true").or_else(|| action.disabled())
                        on:click=measure
                    >
                        "Run"
                    </button>
                </div>
            </div>
            <p class="hint">
                "Writes keys under "<code translate="no">"tabraft/bench/…"</code>
                " and compares the speed with IndexedDB alone. "{BUILD}
            </p>
            {move || {
                measured
                    .get()
                    .map(|(load, figures)| view! { <Bars load figures name=client.capabilities().words.measured /> })
            }}
            <ActionMessage action hook="speed-told" />
        </div>
    }
}

/// Bars for the operations per second. The longest one fills the width.
#[component]
fn Bars(load: Load, figures: Figures, name: &'static str) -> impl IntoView {
    let rows = rows(load, &figures, name);
    let most = rows.iter().map(|row| row.per_second).fold(1.0, f64::max);
    view! {
        <DisturbanceWarning figures />
        <table class="bars" data-testid="speed-bars">
            <thead>
                <tr>
                    <th scope="col">"What"</th>
                    <th scope="col" class="figure">
                        "Per second"
                    </th>
                    <th scope="col" class="figure">
                        "Median latency"
                    </th>
                    <th scope="col" class="figure">
                        "p99"
                    </th>
                    <td></td>
                </tr>
            </thead>
            <tbody>
                {rows
                    .into_iter()
                    .map(|row| {
                        view! {
                            <tr>
                                <th scope="row">{row.what}</th>
                                <td class="figure" translate="no">
                                    {grouped(row.per_second as u64)}
                                </td>
                                <td class="figure" translate="no">
                                    {duration(row.p50_ms)}
                                </td>
                                <td class="figure" translate="no">
                                    {row.p99_ms.map(duration)}
                                </td>
                                <td class="length">
                                    <span
                                        class="bar-of"
                                        style:width=format!("{:.1}%", 100.0 * row.per_second / most)
                                    ></span>
                                </td>
                            </tr>
                        }
                    })
                    .collect_view()}
            </tbody>
        </table>
    }
}
