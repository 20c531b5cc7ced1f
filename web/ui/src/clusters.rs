//! The menu that is named after the cluster: this browser's other clusters, a new one, and starting over.

use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos::web_sys::{HtmlAnchorElement, MouseEvent};
use wasm_bindgen::JsCast;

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
    let taken = StoredValue::new(Vec::new());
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
            <Show when=is_open><Menu client shown guide taken /></Show>
        </div>
    }
}

/// `taken` are the names that this page has given to new clusters.
#[component]
fn Menu(
    client: Client,
    shown: Shown,
    guide: GuideState,
    taken: StoredValue<Vec<String>>,
) -> impl IntoView {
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
                <a data-testid=format!("cluster-{name}") href=format!("?cluster={name}") target="_blank" rel="noopener" on:click=move |event| follow_link(&event, guide, shown)>{label}</a>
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
        all.retain(|(name, _)| !is_own(name));
        view! {
            <h2 hidden=is_simulated && all.is_empty()>"Clusters in this browser"</h2>
            <ul>
                {(!is_simulated).then(|| row((own.to_owned(), shown.members.read_untracked().len())))}
                {all.iter().cloned().map(row).collect_view()}
            </ul>
            {move || asked.get().map(question)}
            <h2>{if is_simulated { "New simulation" } else { "New cluster" }}</h2>
            <p class="new">{[2, 3, 5].map(|nodes| view! { <NewCluster client shown guide stored taken nodes /> })}</p>
        }
    };
    view! {
        <div class="menu over-map" role="dialog" aria-label="Clusters" hidden=move || stored.read().is_none() on:click:capture=guard_double_clicks()>
            {move || stored.get().map(content)}
            <ActionMessage action hook="clusters-told" />
        </div>
    }
}

#[component]
fn NewCluster(
    client: Client,
    shown: Shown,
    guide: GuideState,
    stored: RwSignal<Option<Vec<(String, usize)>>>,
    taken: StoredValue<Vec<String>>,
    nodes: u64,
) -> impl IntoView {
    let free_name = move || {
        let is_stored = |name: &String| {
            stored
                .read_untracked()
                .iter()
                .flatten()
                .any(|(other, _)| other == name)
                || clusters::was_here(name)
        };
        let mut names = NEW_NAMES
            .map(str::to_owned)
            .into_iter()
            .chain((1..).map(|number| format!("lab{number}")));
        names
            .find(|name| !is_stored(name) && !taken.read_value().contains(name))
            .unwrap_or_default()
    };
    // The name is chosen at the press, because any tab can have made a cluster since the menu opened.
    let follow = move |event: MouseEvent| {
        let name = free_name();
        if let (Some(link), Some(href)) = (event.current_target(), new_link(client, &name, nodes)) {
            link.unchecked_into::<HtmlAnchorElement>().set_href(&href);
        }
        taken.write_value().push(name);
        follow_link(&event, guide, shown);
    };
    let archive = if has_archive(client, nodes) {
        " + archive"
    } else {
        ""
    };
    view! {
        <a data-testid=format!("new-cluster-{nodes}") href=new_link(client, &free_name(), nodes) target="_blank" rel="noopener" on:click=follow>{format!("{nodes} nodes{archive}")}</a>
    }
}

/// One lost disk is enough to end a pair, so it gets an archive if it can.
fn has_archive(client: Client, nodes: u64) -> bool {
    nodes == 2 && client.cluster().page.settings().refuses_archive().is_none()
}

/// A link to a cluster with this one's settings.
fn new_link(client: Client, name: &str, nodes: u64) -> Option<String> {
    let mut settings = client.cluster().page.settings();
    name.clone_into(&mut settings.cluster);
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
