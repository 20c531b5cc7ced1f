//! Offers backups inside a question about something that destroys data.

use leptos::prelude::*;

use super::Controls;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::progress::Working;
use crate::widgets::save::save;
use view_model::summary::loss::Source;

/// One button for each of the `sources`, which by default are those that the cluster has now. It shows nothing in a kind of
/// cluster that has no backups.
#[component]
pub fn Backups(
    controls: Controls,
    #[prop(optional)] sources: Option<Vec<Source>>,
) -> impl IntoView {
    let action = ActionStatus::keeping();
    let sources = Memo::new(move |_| {
        sources.clone().unwrap_or_else(|| {
            let has_archive = controls.live.archive.read().is_some();
            Source::all(&controls.live.status_with_wiped(), has_archive)
        })
    });
    let button = move |source: Source| {
        let node = match source {
            Source::Cluster => None,
            Source::Disk(id) => Some(id),
        };
        let hook = node.map_or_else(|| "back-up".to_owned(), |id| format!("back-up-{id}"));
        view! {
            <button
                type="button"
                data-testid=hook
                on:click=move |_| action.run_anyway(save(controls.client.cluster(), node))
            >
                {source.label()}
            </button>
        }
    };
    view! {
        <Show when=move || controls.client.capabilities().disks && !sources.read().is_empty()>
            <div class="backups">
                <div class="acts">
                    <span>"Before that:"</span>
                    {move || sources.get().into_iter().map(button).collect_view()}
                </div>
                <ActionMessage action hook="back-up-told" />
                <Working work=controls.work />
            </div>
        </Show>
    }
}
