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
use tab::control::snapshots::Defaults;
use tab::page::clusters;
use view_model::restore::proposed_name;
use view_model::text::figures;
use view_model::text::number::{self, COUNT};

#[component]
pub fn Restore(client: Client) -> impl IntoView {
    let action = ActionStatus::keeping();
    let file = NodeRef::<html::Input>::new();
    let open = client.cluster().page.name.as_str();
    // Each field follows the chosen backup, until the visitor enters something else.
    let default_name = RwSignal::new(proposed_name("", open, &[]));
    let defaults = RwSignal::new(None::<Defaults>);
    let typed_name = RwSignal::new(None::<String>);
    let typed_nodes = RwSignal::new(None::<String>);
    let chosen_archive = RwSignal::new(None::<bool>);
    // The last success, for as long as the form is unchanged.
    let last = StoredValue::new(None::<Restored>);

    let chosen = move || {
        file.get_untracked()
            .and_then(|input| files_of(&input).pop())
    };
    let propose = move |_| {
        defaults.set(None);
        typed_name.set(filled(typed_name));
        typed_nodes.set(filled(typed_nodes));
        spawn_local(async move {
            let Some(chosen) = chosen() else { return };
            // If the clusters can't be listed, the restore says why.
            let stored = clusters::list().await.unwrap_or_default();
            let taken = Vec::from_iter(stored.into_iter().map(|(name, _)| name));
            default_name.try_set(proposed_name(&chosen.name(), open, &taken));
            defaults.try_set(Defaults::of_file(&chosen).await);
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
        let name = filled(typed_name).unwrap_or_else(|| default_name.get_untracked());
        let name = match cluster_name(name.trim()) {
            Ok(name) => name,
            Err(wanted) => return action.refuse(format!("The name must be {wanted}.")),
        };
        let count = filled(typed_nodes).map(|text| number::whole(&text, COUNT, &(1..=NODES_MAX)));
        let Ok(count) = count.transpose() else {
            return action.refuse(format!(
                "The number of nodes must be from 1 to {NODES_MAX}."
            ));
        };
        let cluster = client.cluster();
        action.run(async move {
            let archive = chosen_archive.get_untracked();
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
    let default_nodes = move || defaults.get().map(|defaults| defaults.nodes.to_string());
    let nodes = move || typed_nodes.get().or_else(default_nodes).unwrap_or_default();
    let name = move || typed_name.get().unwrap_or_else(|| default_name.get());
    let default_archive = move || defaults.get().is_some_and(|defaults| defaults.archive);
    let archive = move || chosen_archive.get().unwrap_or_else(default_archive);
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
                        prop:value=name
                        placeholder=default_name
                        on:input=move |event| typed_name.set(Some(event_target_value(&event)))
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
                        placeholder=default_nodes
                        on:input=move |event| typed_nodes.set(Some(event_target_value(&event)))
                        inputmode="numeric"
                    />
                </label>
                <label class="check">
                    <input
                        type="checkbox"
                        data-testid="restore-archive"
                        prop:checked=archive
                        on:change=move |event| chosen_archive.set(Some(event_target_checked(&event)))
                    />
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

/// What was typed into a field. An emptied field stands for its default.
fn filled(typed: RwSignal<Option<String>>) -> Option<String> {
    typed.get_untracked().filter(|text| !text.trim().is_empty())
}

fn success(what: &str, restored: Restored) -> Said {
    let keys = figures::count(restored.keys, "key", "keys");
    Said {
        link: Some((format!("Open cluster {}", restored.cluster), restored.url)),
        ..format!("{what}: {keys} as of index {}.", restored.index).into()
    }
}
