//! The etcd tool: connects, signs in and copies data both ways.

use leptos::prelude::*;
use leptos::web_sys::SubmitEvent;

use crate::state::live::Client;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::disturbance::DisturbanceWarning;
use crate::widgets::progress::Working;
use model::{Work, settings};
use tab::moving::compare::Side;
use tab::moving::{Move, Way};
use tab::page::address;
use view_model::linearizability;
use view_model::text::figures::{count, duration, grouped};

/// The load for comparing both.
const OPS: u64 = 1_000;
const IN_FLIGHT: u64 = 16;
const VALUE_BYTES: usize = 256;

/// How long finding and reading the tabs' leader may take, in milliseconds.
const TIMEOUT_MS: f64 = 60_000.0;

#[component]
pub fn Moving(client: Client, work: RwSignal<Option<Work>>) -> impl IntoView {
    let known = client.cluster().page.settings().endpoints.join(",");
    let local = "http://127.0.0.1:2379".to_owned();
    let endpoints = RwSignal::new(if known.is_empty() { local } else { known });
    let (user, password) = (RwSignal::new(String::new()), RwSignal::new(String::new()));
    let link = Memo::new(move |_| {
        let endpoints = endpoints.with(|text| settings::endpoints(text)).ok()?;
        address::for_etcd(&endpoints).ok()
    });
    // This page may itself be a client of etcd.
    let signs_in = client.capabilities().users;
    let open_words = if signs_in {
        "Open"
    } else {
        "Open it as a page"
    };
    view! {
        <section class="moving">
            <div class="head">
                <p class="hint">
                    {match signs_in {
                        true => "This page is a client of an etcd cluster.",
                        false => "etcd keeps data on several machines. Copy your keys there and back.",
                    }}
                </p>
            </div>
            <div class="choosers">
                <label class="grow">
                    <span>"Endpoints"</span>
                    <input
                        class="data"
                        data-testid="endpoints"
                        bind:value=endpoints
                        spellcheck="false"
                        autocapitalize="off"
                    />
                </label>
                <a
                    data-testid="open-etcd"
                    target=(!signs_in).then_some("_blank")
                    rel="noopener"
                    href=move || link.get()
                >
                    {open_words}
                </a>
            </div>
            <p class="told bad" hidden=move || link.with(Option::is_some)>
                {move || {
                    endpoints
                        .with(|text| settings::endpoints(text).err())
                        .map(|wanted| format!("Endpoints must be {wanted}."))
                }}
            </p>
            {match signs_in {
                true => view! { <SignIn client user password /> }.into_any(),
                false => view! { <Copying client work endpoints user password /> }.into_any(),
            }}
        </section>
    }
}

/// Name and password, for an etcd that requires them.
#[component]
fn Who(user: RwSignal<String>, password: RwSignal<String>) -> impl IntoView {
    view! {
        <label>
            <span>"Name"</span>
            <input
                class="data"
                data-testid="etcd-user"
                bind:value=user
                autocomplete="off"
                spellcheck="false"
                autocapitalize="off"
            />
        </label>
        <label>
            <span>"Password"</span>
            <input class="data" type="password" data-testid="etcd-password" bind:value=password autocomplete="off" />
        </label>
    }
}

/// The results of both under the same load, with the judge's verdict on each.
#[component]
fn Sides(sides: [Side; 2]) -> impl IntoView {
    let row = |(name, side): (&'static str, Side)| {
        let figures = side.figures;
        let cells = [
            grouped(figures.ops_per_second as u64),
            duration(figures.p50_ms),
            duration(figures.p99_ms),
        ];
        view! {
            <tr>
                <th scope="row">{name}</th>
                {cells.map(|cell| view! { <td class="figure">{cell}</td> }).collect_view()}
                <td class="said">{linearizability::sentence(&side.standing)}</td>
            </tr>
        }
    };
    // One warning covers both sides.
    let mut both = sides[0].figures.clone();
    for disturbance in &sides[1].figures.disturbed_by {
        if !both.disturbed_by.contains(disturbance) {
            both.disturbed_by.push(*disturbance);
        }
    }
    let rows = ["tabs", "etcd"].into_iter().zip(sides).map(row);
    view! {
        <DisturbanceWarning figures=both />
        <table class="bars" data-testid="sides">
            <thead>
                <tr>
                    <th scope="col">"Where"</th>
                    <th scope="col" class="figure">
                        "Per second"
                    </th>
                    <th scope="col" class="figure">
                        "Median"
                    </th>
                    <th scope="col" class="figure">
                        "p99"
                    </th>
                    <th scope="col" class="said">
                        "Linearizability"
                    </th>
                </tr>
            </thead>
            <tbody>{rows.collect_view()}</tbody>
        </table>
    }
}

#[component]
fn SignIn(client: Client, user: RwSignal<String>, password: RwSignal<String>) -> impl IntoView {
    let action = ActionStatus::keeping();
    let go = move |event: SubmitEvent| {
        event.prevent_default();
        let (cluster, name) = (client.cluster(), user.get_untracked());
        let secret = password.get_untracked();
        password.set(String::new());
        action.run(async move {
            cluster.kind.sign_in(&name, &secret).await?;
            Ok(format!("Signed in as {name} until you close this page."))
        });
    };
    view! {
        <form on:submit=go autocomplete="off" aria-label="Sign in">
            <p class="hint">"Sign in if etcd requires it. The password isn't stored."</p>
            <div class="choosers">
                <Who user password />
                <button type="submit" data-testid="sign-in">
                    "Sign in"
                </button>
            </div>
            <ActionMessage action hook="sign-in-told" />
        </form>
    }
}

#[component]
fn Copying(
    client: Client,
    work: RwSignal<Option<Work>>,
    endpoints: RwSignal<String>,
    user: RwSignal<String>,
    password: RwSignal<String>,
) -> impl IntoView {
    let action = ActionStatus::keeping();
    let prefix = RwSignal::new(String::new());
    let overwrite = RwSignal::new(false);
    let busy = RwSignal::new(false);
    let sides = RwSignal::new(None::<[Side; 2]>);
    // What the form says, unless an operation is in progress.
    let filled = move || {
        if busy.get_untracked() {
            return None;
        }
        let endpoints = match endpoints.with_untracked(|text| settings::endpoints(text)) {
            Ok(endpoints) => endpoints,
            Err(wanted) => {
                action.refuse(format!("Endpoints must be {wanted}."));
                return None;
            }
        };
        let name = user.get_untracked();
        Some(Move {
            endpoints,
            login: (!name.is_empty()).then(|| (name, password.get_untracked())),
            prefix: prefix.get_untracked(),
            overwrite: overwrite.get_untracked(),
            progress: None,
        })
    };
    let measure = move |_| {
        let (Some(wanted), Ok(moving)) = (filled(), client.cluster().moving()) else {
            return;
        };
        busy.set(true);
        action.run(async move {
            let measured = moving.beside(&wanted, OPS, IN_FLIGHT, VALUE_BYTES).await;
            busy.try_set(false);
            sides.try_set(Some(measured?));
            Ok(format!(
                "{} operations on each, half of them linearizable reads, {IN_FLIGHT} at once.",
                grouped(OPS)
            ))
        });
    };
    let go = move |way: Way| {
        let (Some(wanted), Ok(moving)) = (filled(), client.cluster().moving()) else {
            return;
        };
        busy.set(true);
        action.run(async move {
            let moved = moving.copy(way, &wanted, TIMEOUT_MS).await;
            // The panel may be gone by now.
            busy.try_set(false);
            let moved = moved?;
            let (from, to) = match way {
                Way::ToEtcd => ("the tabs", "etcd"),
                Way::FromEtcd => ("etcd", "the tabs"),
            };
            Ok(format!(
                "{} of {from} as of {} {} in {to}, {} newly written. Both sides have the digest {}.",
                count(moved.tally.pairs, "pair", "pairs"),
                way.counts(),
                grouped(moved.as_of),
                grouped(moved.written),
                moved.tally.digest()
            ))
        });
    };
    let waits = move || busy.get().then_some("true");
    view! {
        <form on:submit=move |event: SubmitEvent| event.prevent_default() autocomplete="off" aria-label="Copy keys">
            <div class="choosers">
                <label class="grow">
                    <span>"Prefix"</span>
                    <input
                        class="data"
                        data-testid="moving-prefix"
                        bind:value=prefix
                        spellcheck="false"
                        autocapitalize="off"
                    />
                </label>
                <Who user password />
                <label class="check">
                    <input type="checkbox" data-testid="overwrite" bind:checked=overwrite />
                    <span>"Overwrite different values"</span>
                </label>
            </div>
            <p class="hint">"Without a prefix, all keys are copied. The password isn't stored."</p>
            <div class="acts">
                <button type="button" data-testid="export-to" aria-disabled=waits on:click=move |_| go(Way::ToEtcd)>
                    "Copy to etcd"
                </button>
                <button type="button" data-testid="import-from" aria-disabled=waits on:click=move |_| go(Way::FromEtcd)>
                    "Copy from etcd"
                </button>
                <button
                    type="button"
                    data-testid="beside"
                    aria-disabled=waits
                    title="Runs the same load on the tabs, then on etcd"
                    on:click=measure
                >
                    "Measure both"
                </button>
            </div>
            <Working work />
            {move || sides.get().map(|sides| view! { <Sides sides /> }.into_any())}
            <ActionMessage action hook="moving-told" />
        </form>
    }
}
