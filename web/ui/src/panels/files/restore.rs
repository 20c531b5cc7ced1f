//! The form that creates a new cluster from a backup.

use leptos::html;
use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos::web_sys::SubmitEvent;

use super::open::files_of;
use crate::state::live::Client;
use crate::widgets::action::{ActionMessage, ActionStatus, Said};
use model::api::status::NODES_MAX;
use model::settings::cluster_name;
use model::{Code, Restored, label};
use tab::control::snapshots::default_nodes;
use view_model::text::figures;
use view_model::text::number::{self, COUNT};

#[component]
pub fn Restore(client: Client) -> impl IntoView {
    let action = ActionStatus::keeping();
    let file = NodeRef::<html::Input>::new();
    let settings = client.cluster().page.settings();
    let name = RwSignal::new(format!("{}-restored", settings.cluster));
    // The number of nodes is that of the chosen backup, until the visitor types another one.
    let typed_nodes = RwSignal::new(None::<String>);
    let proposed_nodes = RwSignal::new(None::<u64>);
    // The last success, for as long as the form is unchanged.
    let last = StoredValue::new(None::<Restored>);
    let archive = RwSignal::new(settings.archive);
    // The cluster's record decides, not the address.
    let page = client.cluster().page;
    spawn_local(async move {
        _ = page.ready().await;
        archive.try_set(page.settings().archive);
    });

    let chosen = move || {
        file.get_untracked()
            .and_then(|input| files_of(&input).pop())
    };
    let propose = move |_| {
        proposed_nodes.set(None);
        spawn_local(async move {
            if let Some(chosen) = chosen() {
                proposed_nodes.try_set(default_nodes(&chosen).await);
            }
        });
    };
    let go = move |event: SubmitEvent| {
        event.prevent_default();
        if untrack(|| action.is_waiting()) {
            return;
        }
        let Some(chosen) = chosen() else {
            return action.refuse(concat!(
                "Choose a file that “",
                label!(save_backup),
                "” created."
            ));
        };
        let name = match cluster_name(name.get_untracked().trim()) {
            Ok(name) => name,
            Err(wanted) => return action.refuse(format!("The name must be {wanted}.")),
        };
        let typed = typed_nodes.get_untracked();
        let count = typed.map(|text| number::whole(&text, COUNT, &(1..=NODES_MAX)));
        let Ok(count) = count.transpose() else {
            return action.refuse(format!(
                "The number of nodes must be from 1 to {NODES_MAX}."
            ));
        };
        let cluster = client.cluster();
        action.run(async move {
            let archive = Some(archive.get_untracked());
            let control = cluster.control()?;
            let result = control
                .restore_backup(chosen.into(), &name, count, archive)
                .await;
            match (result, last.try_get_value().flatten()) {
                (Ok(restored), _) => {
                    last.try_set_value(Some(restored.clone()));
                    Ok(success("Restored", restored))
                }
                (Err(error), Some(restored))
                    if error.code == Code::ClusterExists && restored.cluster == name =>
                {
                    Ok(success("This backup was already restored", restored))
                }
                (Err(error), _) => Err(error),
            }
        });
    };
    let nodes = move || {
        let proposed = proposed_nodes.get().map(|nodes| nodes.to_string());
        typed_nodes.get().or(proposed).unwrap_or_default()
    };
    view! {
        <form
            class="restore"
            on:submit=go
            on:input=move |_| last.set_value(None)
            autocomplete="off"
            aria-label="Restore a backup"
        >
            <p class="hint">"Creates a cluster from a backup. It never replaces a cluster that has keys."</p>
            <div class="choosers">
                <label class="grow">
                    <span>"File"</span>
                    <input type="file" data-testid="restore-file" node_ref=file on:change=propose />
                </label>
                <label class="grow">
                    <span>"Name of the new cluster"</span>
                    <input
                        class="data"
                        data-testid="restore-name"
                        bind:value=name
                        spellcheck="false"
                        autocapitalize="off"
                    />
                </label>
                <label>
                    <span>"Nodes"</span>
                    <input
                        class="data few"
                        data-testid="restore-nodes"
                        prop:value=nodes
                        on:input=move |event| typed_nodes.set(Some(event_target_value(&event)))
                        inputmode="numeric"
                    />
                </label>
                <label class="check">
                    <input type="checkbox" data-testid="restore-archive" bind:checked=archive />
                    <span>"With an archive"</span>
                </label>
                <button class="primary" type="submit" data-testid="restore-go" aria-disabled=move || action.disabled()>
                    {label!(restore)}
                </button>
            </div>
            <ActionMessage action hook="restore-told" />
        </form>
    }
}

fn success(what: &str, restored: Restored) -> Said {
    let keys = figures::count(restored.keys, "key", "keys");
    Said {
        link: Some((format!("Open cluster {}", restored.cluster), restored.url)),
        ..format!("{what}: {keys} as of index {}.", restored.index).into()
    }
}
