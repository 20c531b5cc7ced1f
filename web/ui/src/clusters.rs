//! The menu that is named after the cluster: this browser's other clusters, a new one, and starting over.

use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::controls::selected::{Selected, Selection};
use crate::guide::GuideState;
use crate::guide::leave::follow_link;
use crate::live::Client;
use crate::parts::action::{ActionMessage, ActionStatus};
use crate::parts::focus::focus_first;
use crate::parts::input::guard_double_clicks;
use crate::shown::Shown;
use client::page::{address, clusters};
use view_model::text::figures::count;

const NEW_NAMES: [&str; 6] = ["alpha", "beta", "gamma", "delta", "sigma", "omega"];

fn size(nodes: usize) -> String {
    if nodes == 0 {
        String::new()
    } else {
        format!(" · {}", count(nodes as u64, "node", "nodes"))
    }
}

#[component]
pub fn Clusters(
    client: Client,
    shown: Shown,
    guide: GuideState,
    selected: Selected,
) -> impl IntoView {
    let is_open = move || selected.is(Selection::Clusters);
    let name = if shown.capabilities.time {
        "simulation"
    } else {
        client.cluster().page.name.as_str()
    };
    view! {
        <div class="clusters" hidden=shown.viewing>
            <button class="opens-form" type="button" data-testid="clusters" aria-haspopup="dialog" title="Other clusters, and starting over"
                aria-expanded=move || is_open().to_string() on:click=move |_| selected.toggle(Selection::Clusters)>
                <span translate="no">{name}</span><span>{move || size(shown.members.read().len())}</span>
            </button>
            <Show when=is_open><Menu client shown guide /></Show>
        </div>
    }
}

#[component]
fn Menu(client: Client, shown: Shown, guide: GuideState) -> impl IntoView {
    let (action, is_simulated) = (ActionStatus::keeping(), shown.capabilities.time);
    let own = client.cluster().page.name.as_str();
    let is_own = move |name: &str| name == own && !is_simulated;
    let stored = RwSignal::new(None::<Vec<(String, usize)>>);
    let list = move || {
        spawn_local(async move {
            // Without storage there are none, and simulations still work.
            stored.try_set(Some(clusters::list().await.unwrap_or_default()));
        })
    };
    list();
    // The cluster whose data is about to be deleted.
    let asked = RwSignal::new(None::<String>);
    let ask = move |name: Option<String>| {
        let next = if name.is_some() {
            "[data-testid=keep-cluster]"
        } else {
            "[data-testid=clusters]"
        };
        action.clear();
        asked.set(name);
        request_animation_frame(move || _ = focus_first(next));
    };
    let delete = move |name: String| {
        ask(None);
        action.run(async move {
            if is_own(&name) {
                client.cluster().control()?.start_over().await?;
            } else {
                clusters::delete(&name).await?;
                list();
            }
            Ok(String::new())
        });
    };
    let link = move |hook: String, href: Option<String>, label: String| {
        view! {
            <a data-testid=hook href=href target="_blank" rel="noopener" on:click=move |event| follow_link(&event, guide, shown)>{label}</a>
        }
    };
    let row = move |(name, nodes): (String, usize)| {
        let label = name.clone() + &size(nodes);
        if is_own(&name) {
            return view! {
                <li><b>{label}</b><button type="button" data-testid="restart-cluster" on:click=move |_| ask(Some(own.to_owned()))>"Start over"</button></li>
            }.into_any();
        }
        let (hook, about) = (format!("delete-{name}"), format!("Delete {name}"));
        view! {
            <li>
                {link(format!("cluster-{name}"), Some(format!("?cluster={name}")), label)}
                <button class="quiet" type="button" data-testid=hook aria-label=about on:click=move |_| ask(Some(name.clone()))>"Delete"</button>
            </li>
        }.into_any()
    };
    let question = move |name: String| {
        let (then, verb) = if is_own(&name) {
            (
                " Empty nodes then start in the same tabs.",
                "Delete and start over",
            )
        } else {
            ("", "Delete")
        };
        view! {
            <div class="question" role="group" aria-labelledby="ask-cluster">
                <p id="ask-cluster">{format!("Delete all data of “{name}”?{then}")}</p>
                <div class="acts">
                    <button class="danger" type="button" data-testid="confirm-cluster" on:click=move |_| delete(name.clone())>{verb}</button>
                    <button type="button" data-testid="keep-cluster" aria-describedby="ask-cluster" on:click=move |_| ask(None)>"Keep"</button>
                </div>
            </div>
        }
    };
    let content = move |mut all: Vec<(String, usize)>| {
        let new = [2, 3, 5].map(|nodes| {
            link(
                format!("new-cluster-{nodes}"),
                new_link(client, &all, nodes),
                format!(
                    "{nodes} nodes{}",
                    if has_archive(client, nodes) {
                        " + archive"
                    } else {
                        ""
                    }
                ),
            )
        });
        all.retain(|(name, _)| !is_own(name));
        view! {
            <h2 hidden=is_simulated && all.is_empty()>"Clusters in this browser"</h2>
            <ul>
                {(!is_simulated).then(|| row((own.to_owned(), shown.members.read_untracked().len())))}
                {all.iter().cloned().map(row).collect_view()}
            </ul>
            {move || asked.get().map(question)}
            <h2>{if is_simulated { "New simulation" } else { "New cluster" }}</h2>
            <p class="new">{new}</p>
        }
    };
    view! {
        <div class="menu over-map" role="dialog" aria-label="Clusters" hidden=move || stored.read().is_none() on:click:capture=guard_double_clicks()>
            {move || stored.get().map(content)}
            <ActionMessage action hook="clusters-told" />
        </div>
    }
}

/// One lost disk is enough to end a pair, so it gets an archive if it can.
fn has_archive(client: Client, nodes: u64) -> bool {
    nodes == 2 && client.cluster().page.settings().refuses_archive().is_none()
}

/// A link to a cluster with this one's settings, and a name that none of the `stored` ones has.
fn new_link(client: Client, stored: &[(String, usize)], nodes: u64) -> Option<String> {
    let mut settings = client.cluster().page.settings();
    let mut names = NEW_NAMES
        .map(str::to_owned)
        .into_iter()
        .chain((1..=stored.len()).map(|number| format!("lab{number}")));
    settings.cluster = names.find(|name| stored.iter().all(|(other, _)| other != name))?;
    settings.nodes = nodes;
    settings.archive = has_archive(client, nodes);
    let mut parameters = settings.unusual();
    parameters.extend(
        client
            .capabilities()
            .time
            .then(|| ("engine", "sim".to_owned())),
    );
    address::with(&parameters).ok()
}
