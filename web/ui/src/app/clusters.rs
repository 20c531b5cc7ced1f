//! The menu that is named after the cluster: adding nodes, files, etcd, deleting its data, and this browser's other clusters.

use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos::web_sys::{HtmlAnchorElement, MouseEvent};
use wasm_bindgen::JsCast;

use crate::cluster::controls::Controls;
use crate::cluster::controls::actions::Actions;
use crate::cluster::controls::add_nodes::AddNodes;
use crate::cluster::controls::backups::Backups;
use crate::cluster::controls::question::Question;
use crate::lessons::guide::GuideState;
use crate::lessons::guide::leave::follow_link;
use crate::panels::frame::PanelButton;
use crate::state::live::Client;
use crate::state::navigation::Navigation;
use crate::state::shown::Shown;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::focus::focus_control;
use model::Change;
use model::settings::Durability;
use tab::page::{address, clusters, stored_settings};
use view_model::navigation::control::Control;
use view_model::navigation::open::Menu;
use view_model::navigation::panel::Panel;
use view_model::text::figures::count;

const NEW_NAMES: [&str; 6] = ["alpha", "beta", "gamma", "delta", "sigma", "omega"];

fn size(nodes: usize) -> String {
    if nodes == 0 {
        String::new()
    } else {
        count(nodes as u64, "node", "nodes")
    }
}

/// `below` is the line below the map.
#[component]
pub fn Clusters(
    client: Client,
    shown: Shown,
    controls: Controls,
    guide: GuideState,
    below: ActionStatus,
) -> impl IntoView {
    let navigation = Navigation::get();
    let is_open = Memo::new(move |_| navigation.is_open(Menu::Clusters));
    let actions = Actions::new(below);
    let name = Memo::new(
        move |_| match (shown.viewing.get(), shown.capabilities.time) {
            (true, _) => shown.status(|status| status.cluster.clone()),
            (_, true) => "simulation".to_owned(),
            _ => client.cluster().page.name.clone(),
        },
    );
    view! {
        <div class="clusters">
            <button
                class="opens-form drops"
                type="button"
                data-testid=Control::ClusterMenu.test_id()
                aria-haspopup="dialog"
                aria-controls="cluster-menu"
                title="The cluster's menu"
                aria-expanded=move || is_open.get().to_string()
                on:click=move |_| navigation.toggle_menu(Menu::Clusters)
            >
                <span translate="no">{name}</span>
                <span>
                    {move || {
                        Some(size(shown.members.read().len()))
                            .filter(|size| !size.is_empty())
                            .map(|size| format!(" · {size}"))
                    }}
                </span>
            </button>
            <div
                class="card raised menu over-map"
                id="cluster-menu"
                role="dialog"
                aria-label="Cluster"
                hidden=move || !is_open.get()
            >
                <ClusterActions client shown controls guide actions is_open />
            </div>
        </div>
    }
}

#[component]
fn ClusterActions(
    client: Client,
    shown: Shown,
    controls: Controls,
    guide: GuideState,
    actions: Actions,
    is_open: Memo<bool>,
) -> impl IntoView {
    let (action, can) = (actions.inside, shown.capabilities);
    let own = client.cluster().page.name.as_str();
    let is_own = move |name: &str| name == own && can.disks;
    let stored = RwSignal::new(None::<Vec<(String, usize)>>);
    // The names that this page has given to new clusters.
    let taken = StoredValue::new(Vec::new());
    // Without storage there are none, and simulations still work.
    let list = move || {
        spawn_local(async move { stored.set(Some(clusters::list().await.unwrap_or_default())) })
    };
    // The cluster whose data is about to be deleted.
    let asked = RwSignal::new(None::<String>);
    Effect::new(move |_| {
        asked.set(None);
        if is_open.get() {
            action.forget_result();
            list();
        }
    });
    let delete = move |name: String| {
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
    let question = move |name: String| {
        let (then, verb) = match is_own(&name) {
            true => (
                " Empty nodes then start in the same tabs, with the same settings and with healed links.",
                "Empty the cluster",
            ),
            false => (" To save a backup first, open that cluster.", "Delete"),
        };
        let has_backups = is_own(&name);
        let text = format!("Delete all data of “{name}”?{then}");
        let answer = Callback::new(move |is_confirmed| {
            if is_confirmed {
                delete(name.clone());
            }
            asked.set(None);
            focus_control(Control::ClusterMenu);
        });
        view! {
            <Question text verb hook="cluster" answer>
                {has_backups.then(|| view! { <Backups controls /> })}
            </Question>
        }
    };
    let row = move |(name, nodes): (String, usize)| {
        let (label, hook, about) = (
            name.clone(),
            format!("delete-{name}"),
            format!("Delete {name}"),
        );
        view! {
            <li>
                <a
                    data-testid=format!("cluster-{name}")
                    href=format!("?cluster={name}")
                    target="_blank"
                    rel="noopener"
                    on:click=move |event| follow_link(&event, guide, shown)
                >
                    <span translate="no">{label}</span>
                    " "
                    <small>{size(nodes)}</small>
                </a>
                <button
                    class="quiet"
                    type="button"
                    data-testid=hook
                    aria-label=about
                    on:click=move |_| asked.set(Some(name.clone()))
                >
                    "Delete…"
                </button>
            </li>
        }
    };
    let others = move |mut all: Vec<(String, usize)>| {
        all.retain(|(name, _)| !is_own(name));
        let is_alone = all.is_empty();
        view! {
            <p class="new">
                {if can.time { "New simulation" } else { "New cluster" }}
                <span>{[2, 3, 5].map(|nodes| view! { <NewCluster client shown guide stored taken nodes /> })}</span>
                <small class="about" hidden=!has_archive(client, 2)>
                    "The archive is a shared copy of the committed log. With it, two nodes can recover from a lost disk."
                </small>
            </p>
            <a
                href="?engine=sim&rules=paper&logs=1-1-1-1-1"
                target="_blank"
                rel="noopener"
                data-testid="first-election"
            >
                "Simulate a first election"
                <small>"new tab"</small>
            </a>
            <p class="new" id="other-clusters" hidden=is_alone>
                "Other clusters in this browser"
            </p>
            <ul aria-labelledby="other-clusters">{all.into_iter().map(row).collect_view()}</ul>
        }
    };
    let entry = move |panel, about: &'static str| {
        view! {
            <PanelButton panel on:click=move |_| actions.navigation.leave_menu()>
                "…"
                <small class="about">{about}</small>
            </PanelButton>
        }
    };
    let can_reset = client
        .cluster()
        .room()
        .map_or(can.reset, |room| room.is_teacher);
    let about_etcd = if can.disks {
        "Shows a real etcd cluster, or copies keys to it."
    } else {
        "Signs in to this etcd cluster."
    };
    let about_reset = if client.cluster().room().is_some() {
        "Deletes the room's keys and nodes, on all devices."
    } else {
        "Deletes all that tabraft keeps in this browser."
    };
    view! {
        <div hidden=move || asked.read().is_some()>
            <div class="items">
                <Show when=move || controls.can_change_members() && !shown.viewing.get()>
                    <AddNodes controls actions />
                </Show>
                {entry(Panel::Files, "Keeps what you see here as a file or a link.")}
                {(can.disks || can.users).then(|| entry(Panel::Etcd, about_etcd))}
            </div>
            <div class="items">
                {can
                    .disks
                    .then(|| {
                        view! {
                            <button
                                type="button"
                                data-testid="restart-cluster"
                                hidden=shown.viewing
                                on:click=move |_| asked.set(Some(own.to_owned()))
                            >
                                "Empty this cluster…"
                                <small class="about">"Deletes its data, and starts new nodes."</small>
                            </button>
                        }
                    })} {can_reset.then(|| entry(Panel::Reset, about_reset))}
            </div>
            // These come last, because they are read when the menu opens, and would move the others.
            {(can.disks || can.time)
                .then(|| {
                    view! {
                        <div class="items" hidden=shown.viewing>
                            {move || stored.get().map(others)}
                        </div>
                    }
                })}
        </div>
        {move || asked.get().map(question)}
        <ActionMessage action hook="clusters-told" />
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
    let prepare = move |event: &MouseEvent| {
        let name = free_name();
        if let (Some(link), Some(href)) = (event.current_target(), new_link(client, &name, nodes)) {
            link.unchecked_into::<HtmlAnchorElement>().set_href(&href);
        }
        if shown.capabilities.disks {
            stored_settings::store(&name, None, &client.cluster().page.layers().to_store());
        }
        name
    };
    let follow = move |event: MouseEvent| {
        let name = prepare(&event);
        taken.write_value().push(name);
        follow_link(&event, guide, shown);
    };
    let archive = if has_archive(client, nodes) {
        " + archive"
    } else {
        ""
    };
    view! {
        <a
            class="button"
            data-testid=format!("new-cluster-{nodes}")
            href=new_link(client, &free_name(), nodes)
            target="_blank"
            rel="noopener"
            on:click=follow
            on:auxclick=move |event| _ = prepare(&event)
            on:contextmenu=move |event| _ = prepare(&event)
        >
            {format!("{nodes} nodes{archive}")}
        </a>
    }
}

/// One lost disk is enough to end a pair, so it gets an archive if it can.
fn has_archive(client: Client, nodes: u64) -> bool {
    nodes == 2 && client.capabilities().disks
}

/// A link to a new cluster, with the settings of this tab's URL. The visitor's own settings are stored for the new cluster
/// instead, except for a simulation, which stores nothing.
fn new_link(client: Client, name: &str, nodes: u64) -> Option<String> {
    let mut settings = client.cluster().page.layers().own();
    name.clone_into(&mut settings.cluster);
    settings.nodes = nodes;
    settings.durability = Durability::Strict;
    settings.archive = has_archive(client, nodes);
    let mut parameters = settings.unusual();
    if client.capabilities().time {
        parameters.push(("engine", "sim".to_owned()));
    } else {
        let live = Change::to(&settings);
        parameters.retain(|(name, _)| !live.has(name));
        let url = client.cluster().page.layers().to_write_in_url();
        parameters.extend(url.values().map(|(name, value)| (name, value.to_owned())));
    }
    address::with(&parameters).ok()
}
