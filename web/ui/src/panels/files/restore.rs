//! The form that creates a new cluster from a saved snapshot.

use leptos::html;
use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos::web_sys::SubmitEvent;

use super::open::files_of;
use crate::state::live::Client;
use crate::widgets::action::{ActionMessage, ActionStatus, Said};
use model::api::status::NODES_MAX;
use model::label;
use model::settings::cluster_name;
use view_model::text::figures;
use view_model::text::number::{self, COUNT};

#[component]
pub fn Restore(client: Client) -> impl IntoView {
    let action = ActionStatus::keeping();
    let file = NodeRef::<html::Input>::new();
    let settings = client.cluster().page.settings();
    let name = RwSignal::new(format!("{}-restored", settings.cluster));
    let nodes = RwSignal::new(settings.nodes.to_string());
    let archive = RwSignal::new(settings.archive);
    // The cluster's record decides, not the address.
    let page = client.cluster().page;
    spawn_local(async move {
        _ = page.ready().await;
        archive.try_set(page.settings().archive);
    });

    let go = move |event: SubmitEvent| {
        event.prevent_default();
        let chosen = file
            .get_untracked()
            .and_then(|input| files_of(&input).pop());
        let Some(chosen) = chosen else {
            return action.refuse(concat!(
                "Choose a file that “",
                label!(save_snapshot),
                "” created."
            ));
        };
        let name = match cluster_name(name.get_untracked().trim()) {
            Ok(name) => name,
            Err(wanted) => return action.refuse(format!("The name must be {wanted}.")),
        };
        let Ok(count) = number::whole(&nodes.get_untracked(), COUNT, &(1..=NODES_MAX)) else {
            return action.refuse(format!(
                "The number of nodes must be from 1 to {NODES_MAX}."
            ));
        };
        let cluster = client.cluster();
        action.run(async move {
            let restored = cluster
                .control()?
                .snapshots
                .restore(
                    chosen.into(),
                    &name,
                    Some(count),
                    Some(archive.get_untracked()),
                )
                .await?;
            let keys = figures::count(restored.keys, "key", "keys");
            Ok(Said {
                sentence: format!("Restored: {keys} as of index {}.", restored.index),
                link: Some((format!("Open cluster {}", restored.cluster), restored.url)),
                entry: None,
                next: None,
                is_unchanged: false,
            })
        });
    };
    view! {
        <form class="restore" on:submit=go autocomplete="off" aria-label="Restore from file">
            <p class="hint">"Creates a new cluster from a saved snapshot. This one stays as it is."</p>
            <div class="choosers">
                <label class="grow">
                    <span>"File"</span>
                    <input type="file" data-testid="restore-file" node_ref=file />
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
                    <input class="data few" data-testid="restore-nodes" bind:value=nodes inputmode="numeric" />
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
