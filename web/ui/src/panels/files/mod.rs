//! What a person can take away or delete: the data and this run as files, a link to a cluster like this
//! one, and everything that tabraft stores in this browser.

mod kept;
pub mod moving;
pub mod open;
pub mod reset;
mod restore;

use leptos::html;
use leptos::prelude::*;

use self::kept::Kept;
use self::open::files_of;
use self::restore::Restore;
use crate::panels::copy_link::{CopyLink, about_link};
use crate::panels::share::ShareItems;
use crate::state::live::Client;
use crate::state::navigation::Navigation;
use crate::widgets::action::{ActionMessage, ActionStatus, Said};
use crate::widgets::progress::Working;
use crate::widgets::save;
use model::Work;
use model::label;
use view_model::navigation::control::Control;
use view_model::navigation::panel::Panel;

/// Saves the cluster's data, and restores it as a new cluster.
#[component]
pub fn ClusterFiles(client: Client, work: RwSignal<Option<Work>>) -> impl IntoView {
    let action = ActionStatus::keeping();
    view! {
        <div class="item" role="group" aria-labelledby="data-title">
            <h3 id="data-title">"The data"</h3>
            <p class="hint">"A backup is a file with all keys and values."</p>
            <div class="acts">
                <button
                    type="button"
                    data-testid="export"
                    aria-disabled=move || action.disabled()
                    on:click=move |_| action.run(save::save(client.cluster(), None))
                >
                    {label!(save_backup)}
                </button>
            </div>
            <ActionMessage action hook="cluster-told" />
            <Working work />
            <Kept client />
        </div>
        <div class="item" role="group" aria-labelledby="restore-title">
            <h3 id="restore-title">"Restore"</h3>
            <Restore client />
        </div>
    }
}

#[component]
pub fn Runs(client: Client) -> impl IntoView {
    let action = ActionStatus::keeping();
    let file = NodeRef::<html::Input>::new();
    let choose = move |_| {
        if let Some(input) = file.get_untracked() {
            // So that the same file can be chosen again.
            input.set_value("");
            input.click();
        }
    };
    let open = move |_| {
        let chosen = file
            .get_untracked()
            .map_or_else(Vec::new, |input| files_of(&input));
        if chosen.is_empty() {
            return;
        }
        let cluster = client.cluster();
        action.run_anyway(async move {
            open::open(&cluster, &chosen).await?;
            Ok(Said::from("The file is shown.".to_owned()))
        });
    };
    // Clears messages about a saved run once it is closed.
    Effect::new(move |before: Option<bool>| {
        let viewing = action.is_refused();
        if before == Some(true) && !viewing {
            action.clear();
        }
        viewing
    });
    let navigation = Navigation::get();
    let is_shown = Memo::new(move |_| navigation.panel() == Some(Panel::Files));
    view! {
        <div class="item" role="group" aria-labelledby="runs-title">
            <h3 id="runs-title">"Open"</h3>
            <p class="hint">"Open or drop a saved recording, or a trace that another Raft has printed, to check it."</p>
            <div class="acts">
                <button type="button" data-testid=Control::OpenRun.test_id() on:click=choose>
                    "Open a recording or trace"
                </button>
                <input
                    type="file"
                    multiple
                    hidden
                    data-testid="run-file"
                    aria-label="A recording or a trace"
                    node_ref=file
                    on:change=open
                />
            </div>
            <ActionMessage action hook="run-told" />
        </div>
        <div class="item" role="group" aria-labelledby="share-title">
            <h3 id="share-title">"What happened"</h3>
            <ShareItems hooks=["copy-steps", "copy-table", "save-run", "saved-told"] is_shown />
        </div>
    }
}

#[component]
pub fn Link(client: Client, experiment: RwSignal<Option<String>>) -> impl IntoView {
    let action = ActionStatus::keeping();
    view! {
        <div class="item" role="group" aria-labelledby="link-title">
            <h3 id="link-title">"A link to this cluster"</h3>
            <p class="hint">{about_link(client)}</p>
            <div class="acts">
                <CopyLink client experiment action hook="share" />
            </div>
            <ActionMessage action hook="share-told" />
        </div>
    }
}
